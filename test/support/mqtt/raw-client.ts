// A client of MQTT that sends any bytes and shows every packet. Its codec is mqtt-packet, so that a
// mistake in ours cannot hide itself.

import type { Duplex } from 'node:stream'
import { generate, type IPublishPacket, type ISubscription, type Packet, parser } from 'mqtt-packet'

/** 3.1, 3.1.1 and 5.0, as CONNECT numbers them. */
export type Version = 3 | 4 | 5
export type Received<C extends Packet['cmd']> = Extract<Packet, { cmd: C }> & { messageId: number }
export type Delivery = Received<'publish'> & { payload: string }
type Response = 'puback' | 'pubrec' | 'pubrel' | 'pubcomp'

export const patienceMs = 60_000

export class RawClient {
  readonly stream: Duplex
  /** All that has arrived. */
  readonly chunks: Buffer[] = []
  readonly #version: Version
  readonly #root: string
  readonly #unread: Packet[] = []
  #lastId = 0
  #error: Error | undefined
  #wake = () => {}

  /** `~` in names and filters stands for `root`, which keeps concurrent tests apart. */
  constructor(stream: Duplex, version: Version, root = '~') {
    this.stream = stream
    this.#version = version
    this.#root = root
    const packets = parser({ protocolVersion: version })
    packets.on('packet', (packet) => this.#unread.push(packet))
    packets.on('error', (error: Error) => (this.#error = error))
    stream.on('data', (bytes: Buffer) => {
      this.chunks.push(bytes)
      packets.parse(bytes)
      this.#wake()
    })
    for (const event of ['error', 'end']) stream.on(event, () => stream.destroy())
    stream.on('close', () => this.#wake())
  }

  encode(...packets: readonly (Packet | Buffer)[]): Buffer {
    const options = { protocolVersion: this.#version }
    return Buffer.concat(packets.map((one) => ('cmd' in one ? generate(one, options) : one)))
  }

  /** In one write. */
  send(...packets: readonly (Packet | Buffer)[]): void {
    this.stream.write(this.encode(...packets))
  }

  /** Messages and other packets each have their order, but may overtake each other. */
  async next<C extends Packet['cmd']>(cmd: C): Promise<Received<C>> {
    const find = () =>
      this.#unread.findIndex((one) => (one.cmd === 'publish') === (cmd === 'publish'))
    await this.#until(cmd, () => find() >= 0)
    const [packet] = this.#unread.splice(find(), 1)
    if (packet?.cmd !== cmd) throw new Error(`expected ${cmd}, got ${shown(packet)}`)
    return packet as Received<C>
  }

  /** Waits for the server to close, and returns the unread packets. */
  async closed(): Promise<Packet[]> {
    await this.#until('the close', () => this.stream.destroyed)
    return this.#unread
  }

  async #until(what: string, isMet: () => boolean): Promise<void> {
    const endMs = performance.now() + patienceMs
    while (this.#error === undefined && !isMet()) {
      if (this.stream.destroyed || performance.now() >= endMs) {
        const why = this.stream.destroyed ? 'closed' : 'timed out'
        throw new Error(`${why} before ${what}; unread: ${shown(this.#unread.slice(-3))}`)
      }
      const timer = setTimeout(() => this.#wake(), endMs - performance.now())
      await new Promise<void>((resolve) => (this.#wake = resolve))
      clearTimeout(timer)
    }
    if (this.#error !== undefined) throw this.#error
  }

  /** Returns the packets that are unread when the answer arrives. */
  async ping(): Promise<Packet[]> {
    this.send({ cmd: 'pingreq' })
    await this.next('pingresp')
    return this.#unread
  }

  /** A PUBLISH, by default at QoS 1. */
  message(name: string, payload: string | Buffer, more: Partial<IPublishPacket> = {}) {
    const [topic, messageId] = [name.replace('~', this.#root), ++this.#lastId]
    const flags = { qos: 1, dup: false, retain: false } as const
    return { cmd: 'publish' as const, topic, payload, messageId, ...flags, ...more }
  }

  async publish(name: string, payload: string | Buffer, more: Partial<IPublishPacket> = {}) {
    const packet = this.message(name, payload, more)
    this.send(packet)
    if (packet.qos > 0) await this.accepted(packet.qos === 1 ? 'puback' : 'pubrec', packet)
    if (packet.qos === 2) await this.release(packet)
  }

  async release(packet: { messageId: number }): Promise<void> {
    this.respond('pubrel', packet)
    await this.accepted('pubcomp', packet)
  }

  async accepted(cmd: Response, { messageId }: { messageId: number }): Promise<void> {
    const response = await this.next(cmd)
    if (response.messageId === messageId && (response.reasonCode ?? 0) < 0x80) return
    throw new Error(`expected success for ${messageId}, got ${shown(response)}`)
  }

  respond(cmd: Response, { messageId }: { messageId: number }, reasonCode = 0): void {
    this.send({ cmd, messageId, reasonCode })
  }

  /** By default at QoS 1. Returns the reason code. */
  async subscribe(filter: string, { id, ...more }: Partial<ISubscription> & { id?: number } = {}) {
    this.send({
      cmd: 'subscribe',
      messageId: ++this.#lastId,
      subscriptions: [{ topic: filter.replace('~', this.#root), qos: 1, ...more }],
      ...(id !== undefined && { properties: { subscriptionIdentifier: id } }),
    })
    return (await this.next('suback')).granted[0]
  }

  unsubscribe(...filters: readonly string[]) {
    const unsubscriptions = filters.map((filter) => filter.replace('~', this.#root))
    this.send({ cmd: 'unsubscribe', messageId: ++this.#lastId, unsubscriptions })
    return this.next('unsuback')
  }

  /** The next message, which stays unacknowledged. Its payload has a character for each byte. */
  async hold(): Promise<Delivery> {
    const packet = await this.next('publish')
    const topic = packet.topic.replace(this.#root, '~')
    return { ...packet, topic, payload: packet.payload.toString('latin1') }
  }

  async acknowledge(message: Delivery): Promise<void> {
    if (message.qos > 0) this.respond(message.qos === 1 ? 'puback' : 'pubrec', message)
    if (message.qos < 2) return
    await this.accepted('pubrel', message)
    this.respond('pubcomp', message)
  }

  /** Receives and acknowledges. */
  async take(count = 1): Promise<Delivery[]> {
    const messages: Delivery[] = []
    while (messages.length < count) {
      const message = await this.hold()
      await this.acknowledge(message)
      messages.push(message)
    }
    return messages
  }

  async disconnect(more: Partial<Received<'disconnect'>> = {}): Promise<void> {
    this.send({ cmd: 'disconnect', ...more })
    await this.closed()
  }

  /** Closes without DISCONNECT. */
  async drop(): Promise<void> {
    this.stream.end()
    await this.closed()
  }
}

function shown(value: unknown): string {
  return JSON.stringify(value).slice(0, 600)
}

/** A short packet from its first byte and its fields. A string has a character for each byte. */
export function frame(first: number, ...fields: readonly (number | string)[]): Buffer {
  const body = fields.flatMap((field) =>
    typeof field === 'number' ? field : [0, field.length, ...Buffer.from(field, 'latin1')],
  )
  return Buffer.from([first, body.length, ...body])
}
