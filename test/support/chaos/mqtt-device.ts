// A client of MQTT 5.0 that keeps its side of a session from one connection to the next, exactly as
// the standard says: so every loss or repeat that it sees is the server's.

import { connect, type Socket } from 'node:net'
import { generate, type IPublishPacket, type Packet, parser } from 'mqtt-packet'

const version = { protocolVersion: 5 } as const
const keepAliveSeconds = 20
/** Codes that blame the client. No fault may cause them. */
const neverCodes = [0x81, 0x82, 0x83, 0x85, 0x86, 0x87, 0x90, 0x93, 0x95, 0x99]

export interface DeviceOptions {
  readonly clientId: string
  readonly isPersistent: boolean
  readonly filter?: string
  onSubscribed?(): void
  onMessage?(message: IPublishPacket): void
  onAccepted?(payload: string): void
  /** The server has refused a packet, or ended the connection. */
  onError?(detail: string): void
  complain(detail: string): void
}

export class MqttDevice {
  readonly options: DeviceOptions
  /** PUBLISH, or PUBREL in its place, by packet id and in the order of sending. */
  readonly unfinished = new Map<number, Packet>()
  readonly #unreleased = new Set<number>()
  #socket: Socket | undefined
  #isAccepted = false
  #hasSession = false
  #isSubscribed = false
  #published = 0

  constructor(options: DeviceOptions) {
    this.options = options
  }

  /** Resolves when the connection has ended, with whether the server had accepted it. */
  async connect(address: string, will?: { topic: string; payload: string }): Promise<boolean> {
    const [host = '', port] = address.split(':')
    const socket = connect({ host, port: Number(port), noDelay: true })
    this.#socket = socket
    this.#isAccepted = false
    const { clientId, isPersistent } = this.options
    const packets = parser(version)
      .on('packet', (packet) => socket.destroyed || this.#receive(packet))
      .on('error', (error) => this.options.complain(`${clientId}: ${String(error)}`))
    const silence = setTimeout(() => socket.destroy(), keepAliveSeconds * 1_000)
    const pings = setInterval(() => this.#send({ cmd: 'pingreq' }), keepAliveSeconds * 250)
    socket.on('error', () => socket.destroy())
    socket.on('end', () => this.options.onError?.(`${clientId} was disconnected`))
    socket.on('data', (bytes: Buffer) => {
      silence.refresh()
      packets.parse(bytes)
    })
    socket.write(
      generate({
        cmd: 'connect',
        ...version,
        clientId,
        clean: !isPersistent,
        keepalive: keepAliveSeconds,
        properties: { sessionExpiryInterval: isPersistent ? 0xffff_ffff : 0, receiveMaximum: 100 },
        ...(will && { will: { ...will, qos: 2 } }),
      }),
    )
    await new Promise((resolve) => socket.on('close', resolve))
    clearTimeout(silence)
    clearInterval(pings)
    return this.#isAccepted
  }

  drop(): void {
    this.#socket?.destroy()
  }

  publish(message: Pick<IPublishPacket, 'topic' | 'payload' | 'qos' | 'retain'>): void {
    // Few ids, so that a server which remembers one for too long loses a message.
    let messageId = 1 + (this.#published++ % 50)
    while (this.unfinished.has(messageId)) messageId++
    this.unfinished.set(messageId, { cmd: 'publish', ...message, messageId, dup: true })
    this.#send({ cmd: 'publish', ...message, messageId, dup: false })
  }

  #send(packet: Packet): void {
    if (this.#isAccepted && this.#socket?.writable) this.#socket.write(generate(packet, version))
  }

  #receive(packet: Packet): void {
    const { cmd, messageId = 0 } = packet
    const { options } = this
    const code = Number(
      cmd === 'suback' ? packet.granted[0] : 'reasonCode' in packet && packet.reasonCode,
    )
    if (neverCodes.includes(code))
      options.complain(`${options.clientId} got ${JSON.stringify(packet)}`)
    if (code >= 0x80 && cmd !== 'pubcomp')
      options.onError?.(`${options.clientId} got ${cmd} ${code}`)
    if (cmd === 'pubcomp') this.unfinished.delete(messageId)
    else if (cmd === 'pubrel') {
      this.#unreleased.delete(messageId)
      this.#send({ cmd: 'pubcomp', messageId })
    } else if (code >= 0x80) this.drop()
    else if (cmd === 'connack') this.#resume(packet.sessionPresent)
    else if (cmd === 'suback') {
      this.#isSubscribed = true
      options.onSubscribed?.()
    } else if (cmd === 'publish') {
      if (packet.qos < 2 || !this.#unreleased.has(messageId)) options.onMessage?.(packet)
      if (packet.qos === 2) this.#unreleased.add(messageId)
      this.#send({ cmd: packet.qos === 2 ? 'pubrec' : 'puback', messageId })
    } else if (cmd === 'puback' || cmd === 'pubrec') {
      const sent = this.unfinished.get(messageId)
      if (sent?.cmd === 'publish') options.onAccepted?.(String(sent.payload))
      else options.complain(`${options.clientId} got a ${cmd} for no message`)
      if (cmd === 'puback') this.unfinished.delete(messageId)
      else {
        this.unfinished.set(messageId, { cmd: 'pubrel', messageId })
        this.#send({ cmd: 'pubrel', messageId })
      }
    }
  }

  #resume(isPresent: boolean): void {
    const { clientId, isPersistent, filter } = this.options
    if (!isPresent) {
      if (this.#hasSession) this.options.complain(`${clientId} has lost its session`)
      this.#isSubscribed = false
      this.#unreleased.clear()
    }
    this.#hasSession = isPersistent
    this.#isAccepted = true
    if (filter !== undefined && !this.#isSubscribed) {
      this.#send({
        cmd: 'subscribe',
        messageId: 65_535,
        subscriptions: [{ topic: filter, qos: 2 }],
      })
    }
    for (const packet of this.unfinished.values()) this.#send(packet)
  }
}
