// The clients of one scenario. Each new connection goes to the next node, so on a cluster the
// publisher, a subscriber and its successor are on three nodes.

import { randomUUID } from 'node:crypto'
import { connect } from 'node:net'
import type { Duplex } from 'node:stream'
import type { IConnectPacket } from 'mqtt-packet'
import { expect } from 'vitest'
import { type Broker, host } from './broker.ts'
import { type Delivery, RawClient, type Received, type Version } from './raw-client.ts'

/** The versions in which a scenario plays, each with the requirements that it checks there. */
export type Requirements = Partial<Record<Version, string>> & {
  /** What Mosquitto 2.0.20 does instead. The scenario is left out there. */
  readonly mosquitto?: string
}
export type Scenario = (
  name: string,
  requirements: Requirements,
  play: (scene: Scene) => Promise<void>,
) => void

export interface ConnectOptions extends Partial<IConnectPacket> {
  readonly isPersistent?: boolean
  /** An index. */
  readonly node?: number
}
export type Client = RawClient & { readonly connack: Received<'connack'> }

export class Scene {
  readonly broker: Broker
  readonly version: Version
  /** What `~` stands for in names, filters and client ids. */
  readonly root = randomUUID().slice(0, 8)
  readonly #isPersistent: boolean
  readonly #clients: RawClient[] = []
  #publisher: Client | undefined

  constructor(broker: Broker, version: Version, isPersistent = false) {
    this.broker = broker
    this.version = version
    this.#isPersistent = isPersistent
  }

  async play(steps: (scene: Scene) => Promise<void>): Promise<void> {
    try {
      await steps(this)
    } finally {
      for (const { stream } of this.#clients) stream.destroy()
    }
  }

  /** Sends nothing yet. */
  open(to: number | Duplex = this.#clients.length, version = this.version): RawClient {
    const { ports } = this.broker
    const stream =
      typeof to === 'number'
        ? connect({ host, port: ports[to % ports.length] ?? 0, noDelay: true })
        : to
    const client = new RawClient(stream, version, this.root)
    this.#clients.push(client)
    return client
  }

  connectPacket(options: ConnectOptions = {}): IConnectPacket {
    const { isPersistent = this.#isPersistent, protocolVersion = this.version } = options
    const { clientId = `~${this.#clients.length}`, will } = options
    return {
      cmd: 'connect',
      protocolId: protocolVersion === 3 ? 'MQIsdp' : 'MQTT',
      protocolVersion,
      clean: !isPersistent,
      ...options,
      clientId: clientId.replace('~', this.root),
      properties: { ...(isPersistent && { sessionExpiryInterval: 3_600 }), ...options.properties },
      ...(will && { will: { qos: 1, ...will, topic: will.topic.replace('~', this.root) } }),
    }
  }

  async connect(options: ConnectOptions = {}): Promise<Client> {
    const client = this.open(options.node, options.protocolVersion)
    client.send(this.connectPacket(options))
    const connack = await client.next('connack')
    expect(connack.reasonCode ?? connack.returnCode, connack.properties?.reasonString).toBe(0)
    return Object.assign(client, { connack })
  }

  /** Starts or resumes the persistent session with the id `~`. */
  resume(options: ConnectOptions = {}): Promise<Client> {
    return this.connect({ clientId: '~', isPersistent: true, ...options })
  }

  async subscriber(filter = '~/#', options: Parameters<RawClient['subscribe']>[1] = {}) {
    const client = await this.connect()
    expect(await client.subscribe(filter, options)).toBe(options.qos ?? 1)
    return client
  }

  async publisher(): Promise<Client> {
    if (this.#publisher?.stream.destroyed !== false)
      this.#publisher = await this.connect({ node: 0 })
    return this.#publisher
  }

  async publish(...message: Parameters<RawClient['publish']>): Promise<void> {
    await (await this.publisher()).publish(...message)
  }

  /** Sends all at once, at QoS 1. */
  async publishAll(messages: readonly Parameters<RawClient['message']>[]): Promise<void> {
    const publisher = await this.publisher()
    const window = Math.min(500, publisher.connack.properties?.receiveMaximum ?? 500)
    for (let at = 0; at < messages.length; at += window) {
      const packets = messages.slice(at, at + window).map((one) => publisher.message(...one))
      publisher.send(...packets)
      for (const packet of packets) await publisher.accepted('puback', packet)
    }
  }

  /** These messages or payloads and no more: a marker that is published afterwards comes next. */
  async receives(client: RawClient, expected: readonly (string | Partial<Delivery>)[]) {
    for (const one of expected) {
      expect(await client.take()).toMatchObject([typeof one === 'string' ? { payload: one } : one])
    }
    const topic = `end/~/${this.#clients.indexOf(client)}`
    await client.subscribe(topic)
    await this.publish(topic, 'end')
    expect(await client.take()).toMatchObject([{ topic, payload: 'end' }])
  }

  /** The server closes; in 5.0 its last packet is a DISCONNECT with one of these codes. */
  async isDisconnected(client: RawClient, ...codes: readonly number[]): Promise<void> {
    const last = { cmd: 'disconnect', reasonCode: expect.toBeOneOf([...codes]) as number }
    const unread = await client.closed()
    // The standard allows a close without it, which Mosquitto often does.
    if (this.broker.isMosquitto && unread.length === 0) return
    expect(unread).toMatchObject(this.version === 5 ? [last] : [])
    expect(unread).not.toHaveProperty('0.properties.sessionExpiryInterval')
  }

  /** Waits by the server's clock, for a delayed will. */
  async passes(seconds: number): Promise<void> {
    const watcher = await this.subscriber('clock/~')
    const will = { topic: 'clock/~', payload: 'due', properties: { willDelayInterval: seconds } }
    await (await this.connect({ protocolVersion: 5, isPersistent: true, will })).drop()
    await watcher.take()
  }
}

export function numbers(count: number): string[] {
  return Array.from({ length: count }, (_, index) => String(index))
}
