// A connection that notes all that it is sent, and acknowledges as it is told. Its codec is
// mqtt-packet. What the standards leave to the server, such as packet ids, is not noted.

import { connect, type Socket } from 'node:net'
import { generate, type IPublishPacket, type Packet, parser } from 'mqtt-packet'
import { host } from '../../../support/mqtt/broker.ts'
import { patienceMs, type Version } from '../../../support/mqtt/raw-client.ts'
import { isJob } from './names.ts'
import type { Acks } from './steps.ts'

export interface Delivery {
  readonly name: string
  readonly payload: string
  readonly qos: number
  readonly retain?: boolean
  /** With DUP: whether the packet id is that of the first attempt. */
  readonly dup?: 'same id' | 'other id'
  readonly ids?: readonly number[]
  readonly properties?: Readonly<Record<string, unknown>>
}

/** What a client has seen. The order between the two lists is the server's choice. */
export interface Seen {
  readonly responses: readonly string[]
  readonly deliveries: readonly Delivery[]
}

/** Packet ids from here on are those of barriers, whose answers are not noted. */
export const quietId = 0xff00

export class Observer {
  readonly version: Version
  /** The last number that each marker's name has brought. */
  readonly markers = new Map<string, number>()
  isClosed = false
  packetCount = 0
  #seen = { responses: [] as string[], deliveries: [] as Delivery[] }
  #acks: Acks = 'all'
  #heldBack: Packet[] = []
  /** The reason code of each answer that nobody has asked for yet. */
  readonly #answered = new Map<string, number>()
  readonly #awaitingRelease = new Set<number>()
  readonly #unsent: Buffer[] = []
  readonly #socket: Socket
  readonly #root: string
  readonly #payloads: Map<number, string>
  #wake = () => {}

  /** `payloads` are those of the packet ids, and pass from a client's connection to its next. */
  constructor(port: number, version: Version, root: string, payloads = new Map<number, string>()) {
    this.version = version
    this.#root = root
    this.#payloads = payloads
    const packets = parser({ protocolVersion: version })
    packets.on('packet', (packet) => this.#onPacket(packet))
    packets.on('error', ({ message }: Error) => this.#seen.responses.push(`unreadable: ${message}`))
    this.#socket = connect({ host, port, noDelay: true })
    this.#socket.on('data', (bytes: Buffer) => {
      // After an error the parser drops the rest of its input. Mosquitto causes one in 3.1, by a
      // SUBACK without a code.
      if (version === 3) for (const byte of bytes) packets.parse(Buffer.of(byte))
      else packets.parse(bytes)
      this.#wake()
    })
    for (const event of ['error', 'end']) this.#socket.on(event, () => this.destroy())
    this.#socket.on('close', () => {
      this.isClosed = true
      this.#seen.responses.push('closed')
      this.#wake()
    })
  }

  send(...packets: readonly (Packet | Buffer)[]): void {
    const options = { protocolVersion: this.version }
    const bytes = packets.map((one) => ('cmd' in one ? generate(one, options) : one))
    if (this.#unsent.length === 0) queueMicrotask(() => this.#flush())
    this.#unsent.push(...bytes)
  }

  /** System calls are most of a sequence's cost. */
  #flush(): void {
    const bytes = Buffer.concat(this.#unsent.splice(0))
    if (this.#socket.writable && bytes.length > 0) this.#socket.write(bytes)
  }

  /** Also ends when the connection does. */
  async until(what: string, isMet: () => boolean): Promise<void> {
    if (this.isClosed || isMet()) return
    const { promise, resolve, reject } = Promise.withResolvers<void>()
    const timer = setTimeout(() => reject(new Error(`waited in vain for ${what}`)), patienceMs)
    this.#wake = () => (this.isClosed || isMet() ? resolve() : undefined)
    await promise.finally(() => clearTimeout(timer))
  }

  /** Returns its reason code. */
  async respond(cmd: Packet['cmd'], messageId = 0): Promise<number> {
    const key = `${cmd} ${messageId}`
    await this.until(key, () => this.#answered.has(key))
    const code = this.#answered.get(key) ?? 0x80
    this.#answered.delete(key)
    return code
  }

  /** Both brokers carry out an UNSUBSCRIBE after all packets before it, unlike a PINGREQ. */
  async roundTrip(): Promise<void> {
    this.send({ cmd: 'unsubscribe', messageId: quietId, unsubscriptions: ['end/none'] })
    await this.respond('unsuback', quietId)
  }

  /** Waits for the PUBREL of each PUBREC. */
  released(): Promise<void> {
    return this.until('PUBREL', () => this.#awaitingRelease.size === 0)
  }

  closed(): Promise<void> {
    return this.until('the close', () => false)
  }

  /** Without DISCONNECT. */
  end(): void {
    this.#flush()
    this.#socket.end()
  }

  destroy(): void {
    this.#socket.destroy()
  }

  /** Since the last call. */
  takeSeen(): Seen {
    const seen = this.#seen
    this.#seen = { responses: [], deliveries: [] }
    return seen
  }

  setAcks(acks: Acks): void {
    this.#acks = acks
    for (const packet of this.#heldBack.splice(0)) this.#acknowledge(packet)
  }

  #acknowledge(packet: Packet, isForced = false): void {
    if (!isForced && this.#acks !== 'all' && this.#acks !== packet.cmd) {
      return void this.#heldBack.push(packet)
    }
    if (packet.cmd === 'pubrec') this.#awaitingRelease.add(packet.messageId ?? 0)
    this.send(packet)
  }

  #onPacket(packet: Packet): void {
    const { cmd, messageId = 0 } = packet
    if (packet.cmd === 'publish') return this.#onDelivery(packet)
    if (cmd === 'pubrel') {
      const payload = this.#payloads.get(messageId)
      if (!this.#awaitingRelease.delete(messageId)) this.#seen.responses.push(`pubrel ${payload}`)
      this.packetCount++
      return this.#acknowledge({ cmd: 'pubcomp', messageId }, isJob(payload ?? 'jobs/'))
    }
    const { reasonCode, returnCode, granted, sessionPresent, properties } = packet as Fields
    const code = reasonCode ?? returnCode ?? 0
    this.#answered.set(`${cmd} ${messageId}`, code)
    if (messageId >= quietId) return
    const codes = (granted ?? [code]).map((one) => `0x${one.toString(16)}`)
    const notes = [sessionPresent && 'present', properties?.assignedClientIdentifier && 'assigned']
    this.#seen.responses.push([cmd, ...codes, ...notes.filter(Boolean)].join(' '))
  }

  #onDelivery({ topic, payload: bytes, qos, retain, dup, messageId = 0, ...rest }: IPublishPacket) {
    const name = topic.replace(this.#root, '~')
    const payload = bytes.toString('latin1').replace(/\.{9,}/, (dots) => ` and ${dots.length} dots`)
    if (name.startsWith('end/')) {
      this.markers.set(name, Number(payload))
      return
    }
    const {
      subscriptionIdentifier: ids,
      messageExpiryInterval: left,
      ...more
    } = rest.properties ?? {}
    // The seconds that are left depend on the load.
    const properties = {
      ...more,
      ...(left !== undefined && { hoursLeft: Math.round(left / 3600) }),
    }
    const isSame = this.#payloads.get(messageId) === `${name} ${payload}`
    this.packetCount++
    this.#seen.deliveries.push({
      name,
      payload,
      qos,
      ...(retain && { retain }),
      ...(dup && { dup: isSame ? 'same id' : 'other id' }),
      ...(ids !== undefined && { ids: [ids].flat().sort((a, b) => a - b) }),
      ...(Object.keys(properties).length > 0 && { properties }),
    })
    if (qos === 0) return
    this.#payloads.set(messageId, `${name} ${payload}`)
    // Which member of a group gets a message is the server's choice, so none keeps one.
    this.#acknowledge({ cmd: qos === 1 ? 'puback' : 'pubrec', messageId }, isJob(name))
  }
}

interface Fields {
  readonly reasonCode?: number
  readonly returnCode?: number
  readonly granted?: readonly number[]
  readonly sessionPresent?: boolean
  readonly properties?: { readonly assignedClientIdentifier?: string }
}
