// A client that follows the standard, with its sockets. It notes what its application gets, and
// what the server does wrong on a connection.

import type { Delivery, Message, Qos, Subscription } from '@samsa/proto/mqtt/message'
import type { MqttError } from '@samsa/proto/mqtt/reasons'
import type {
  AckType,
  ClientSession,
  ClientSocket,
  ConnectRequest,
} from '../../../broker/features/mqtt/session/types.ts'
import { SimulatedProcess } from '../shared/simulated-process.ts'
import type { Cluster, Node } from './cluster.ts'

export function message(name: string, text: string, qos: Qos = 1, retain = false): Message {
  return { name, payload: Buffer.from(text), qos, retain, properties: {} }
}

export class Device {
  readonly cluster: Cluster
  readonly id: string
  readonly sockets: Socket[] = []
  readonly got: (Message & Delivery & { text: string; socket: Socket })[] = []
  readonly complaints: string[] = []
  /** Its own QoS 2 by packet id; null after PUBREC. */
  readonly publishing = new Map<number, Message | null>()
  readonly refused: string[] = []
  /** The server's QoS 2 before PUBREL. */
  readonly held = new Set<number>()

  constructor(cluster: Cluster, id: string) {
    this.cluster = cluster
    this.id = id
  }

  get socket(): Socket {
    return this.sockets.at(-1) as Socket
  }

  get texts(): string[] {
    return this.got.map(({ text }) => text)
  }

  /** An earlier socket stays open at the server, as after a broken network. */
  connect(nodeId: number, given: Partial<ConnectRequest> = {}, principal = 'User:a'): Socket {
    const actor = { clientId: this.id, principal, host: 'host', listener: 'MQTT' }
    const defaults = { actor, cleanStart: false, expirySeconds: 3_600, receiveMax: 10, will: null }
    this.sockets.push(new Socket(this, this.cluster.node(nodeId), { ...defaults, ...given }))
    return this.socket
  }

  publish(published: Message): void {
    let packetId = 1
    while (this.publishing.has(packetId)) packetId++
    this.publishing.set(packetId, published)
    this.socket.transmit(packetId)
  }
}

export class Socket implements ClientSocket {
  readonly node: Node
  readonly request: ConnectRequest
  hasRoom = true
  /** Set when the server accepts it. */
  isPresent: boolean | undefined
  /** Set when the server ends it. */
  reason: number | undefined
  wasInUse = false
  granted: readonly number[] = []
  isClosed = false
  #hasConnack = false
  readonly #device: Device
  readonly #session: ClientSession
  readonly #unacked = new Set<number>()
  readonly #toServer: (act: () => void) => void
  readonly #toClient: (act: () => void) => void

  constructor(device: Device, node: Node, request: ConnectRequest) {
    const { cluster } = device
    const up = cluster.pipe(node.process)
    const down = cluster.pipe(new SimulatedProcess(device.id, cluster.events))
    this.node = node
    this.request = request
    this.#device = device
    this.#toServer = (act) => up(() => this.isOpen && act())
    this.#toClient = (act) => down(() => this.isOpen && device.socket === this && act())
    this.#session = node.sessions.connect(request, this)
  }

  get isOpen(): boolean {
    return !this.isClosed && this.node.process.isAlive
  }

  get isConnected(): boolean {
    return this.isOpen && this.#hasConnack
  }

  accept(isPresent: boolean): void {
    this.isPresent = isPresent
    this.#toClient(() => {
      this.#hasConnack = true
      if (!isPresent) this.#device.held.clear()
      for (const packetId of this.#device.publishing.keys()) this.transmit(packetId)
    })
  }

  deliver(delivered: Message, delivery: Delivery): boolean {
    const { complaints, held, got } = this.#device
    const { qos, packetId } = delivery
    if (this.#unacked.has(packetId)) complaints.push(`id ${packetId} is in use`)
    if (qos > 0 && this.#unacked.add(packetId).size > this.request.receiveMax) {
      complaints.push('Receive Maximum is exceeded')
    }
    this.#toClient(() => {
      const text = String(delivered.payload)
      if (qos < 2 || !held.has(packetId))
        got.push({ ...delivered, ...delivery, text, socket: this })
      if (qos === 2) held.add(packetId)
      if (qos > 0) this.#acknowledge(qos === 1 ? 'puback' : 'pubrec', packetId)
    })
    return true
  }

  release(packetId: number): void {
    this.#toClient(() => {
      this.#device.held.delete(packetId)
      this.#acknowledge('pubcomp', packetId)
    })
  }

  #acknowledge(type: AckType, packetId: number): void {
    this.#toServer(() => {
      if (type !== 'pubrec') this.#unacked.delete(packetId)
      this.#session.acknowledge(type, packetId, 0)
    })
  }

  /** Sends the PUBLISH or PUBREL of the device's message. */
  transmit(packetId: number): void {
    const { publishing, refused } = this.#device
    const published = publishing.get(packetId)
    const onResponse = ([reason]: readonly number[]) =>
      this.#toClient((): void => {
        if (published && reason !== 0) refused.push(String(published.payload))
        if (!published || reason !== 0) return void publishing.delete(packetId)
        publishing.set(packetId, null)
        this.transmit(packetId)
      })
    this.#toServer(() => {
      if (published) this.#session.publishOnce(packetId, published, onResponse)
      else this.#session.release(packetId, onResponse)
    })
  }

  subscribe(
    filters: string | string[],
    options: Partial<Subscription> = {},
    onGranted?: () => void,
  ): void {
    const plain = { noLocal: false, retainAsPublished: false, identifier: 0 }
    const terms = { ...plain, qos: 2, retainHandling: 0, ...options } as const
    const subscriptions = [filters].flat().map((filter) => ({ ...terms, filter }))
    this.#toServer(() =>
      this.#session.subscribe(subscriptions, (granted) => {
        this.granted = granted
        if (this.isOpen) onGranted?.()
      }),
    )
  }

  unsubscribe(filter: string): void {
    this.#toServer(() => this.#session.unsubscribe([filter], () => {}))
  }

  block(durationMs: number): void {
    this.hasRoom = false
    this.node.process.after(durationMs, () => {
      this.hasRoom = true
      if (this.isConnected) this.#session.onRoom()
    })
  }

  end({ reason }: MqttError): void {
    if (!this.isOpen) return
    this.reason = reason
    this.wasInUse = this.#device.socket === this
    this.close()
  }

  handOver(error: MqttError): void {
    this.#toServer(() => this.end(error))
  }

  close(sendsWill = true): void {
    if (this.isClosed) return
    this.isClosed = true
    this.node.process.after(0, () => this.#session.close({ sendsWill }))
  }
}
