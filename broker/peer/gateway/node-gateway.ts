// A node's gateway: owns its services, and at most one connection to and one from each node.

import type { Hello } from '@samsa/proto/grpc/gen/gateway'
import { connectionSetupMs } from '@samsa/proto/grpc/options'
import { assert } from '../../runtime/assert.ts'
import type { Clock } from '../../runtime/clock.ts'
import { YoungMemory } from '../../runtime/young-memory.ts'
import { PeerWarnings } from '../peer-warnings.ts'
import { type Carrier, Connection, type ConnectionOptions, type Served } from './connection.ts'
import { FrameCarrier, type Stream, type StreamEvents } from './frames.ts'
import { reconnectMs } from './limits.ts'
import type { Gateway, Link, Links, Payload, Service } from './service.ts'
import type { Declaration } from './shapes.ts'

export interface NodeGatewayOptions extends Omit<ConnectionOptions, 'isOutgoing' | 'services'> {
  readonly clusterId: () => string
  /** Null if the node has no address. */
  readonly dial: (nodeId: number, events: StreamEvents) => Stream | null
  readonly clock: Clock
}

export class NodeGateway implements Gateway {
  readonly #options: NodeGatewayOptions
  readonly #services = new Map<string, Served>()
  readonly #outgoing = new Map<number, Connection>()
  readonly #incoming = new Map<number, Connection>()
  readonly #dialedMs = new Map<number, number>()
  readonly #memory = new YoungMemory()
  readonly #warnings: PeerWarnings
  #isClosed = false

  constructor(options: NodeGatewayOptions) {
    this.#options = options
    this.#warnings = new PeerWarnings({
      ...options,
      failing: 'the stream for queues between two nodes fails',
      working: 'the stream for queues between two nodes works again',
    })
  }

  serve<Message extends Payload, Request extends Payload, Response extends Payload>(
    declaration: Declaration<Message, Request, Response>,
    service: Service<Message, Request, Response>,
  ): Links<Message, Request, Response> {
    const { name } = declaration
    assert(!this.#services.has(name), `${name} is served once`)
    if (!this.#isClosed) this.#services.set(name, { declaration, service })
    return { linkTo: (nodeId) => this.#to(nodeId).link(name) as Link<Message, Request, Response> }
  }

  #to(nodeId: number): Connection {
    const known = this.#outgoing.get(nodeId)
    if (known?.isLost === false) return known
    const created = nodeId === this.#options.nodeId ? this.#toItself() : this.#connect(nodeId)
    this.#outgoing.set(nodeId, created)
    if (this.#isClosed) created.lose()
    return created
  }

  #optionsFor(nodeId: number, isOutgoing: boolean): ConnectionOptions {
    return { ...this.#options, nodeId, isOutgoing, services: this.#services }
  }

  #toItself(): Connection {
    const { nodeId, timers } = this.#options
    // After a handler's failure, the same message may fail again at once, and without end.
    const { promise: ready, resolve } = Promise.withResolvers<void>()
    const timer = this.#outgoing.has(nodeId) ? timers.schedule(reconnectMs, resolve) : null
    if (timer === null) resolve()
    const carrierTo = (other: () => Connection): Carrier => ({
      hasRoom: true,
      isWithinNode: true,
      // `receive` never throws.
      post: (envelope) => void ready.then(() => other().receive(envelope)),
      close: () => {
        timer?.cancel()
        other().lose()
      },
    })
    const [toFar, toNear] = [carrierTo(() => far), carrierTo(() => near)]
    const near: Connection = new Connection(this.#optionsFor(nodeId, true), toFar)
    const far: Connection = new Connection(this.#optionsFor(nodeId, false), toNear)
    return near
  }

  #connect(toId: number): Connection {
    const { nodeId: fromId, clusterId, dial, clock, timers } = this.#options
    let stream: Stream | null = null
    const carrier = new FrameCarrier(this.#optionsFor(toId, true), this.#memory, () => {
      timer.cancel()
      stream?.cancel()
    })
    const { connection } = carrier
    const events: StreamEvents = {
      // Nothing is sent before the answer to the hello: a stream that was given up meanwhile could
      // otherwise bring its messages after those of the next one.
      onFrame: (frame) => {
        if (carrier.isStarted || stream === null) return carrier.receive(frame)
        timer.cancel()
        this.#warnings.worked(toId)
        carrier.start(stream)
      },
      onEnd: (reason) => {
        if (!connection.isLost) this.#warnings.failed(toId, { reason })
        connection.lose()
      },
    }
    const sinceMs = clock.monotonicMs() - (this.#dialedMs.get(toId) ?? Number.NEGATIVE_INFINITY)
    let timer = timers.schedule(Math.max(0, reconnectMs - sinceMs), () => {
      this.#dialedMs.set(toId, clock.monotonicMs())
      timer = timers.schedule(connectionSetupMs, () => events.onEnd('the node does not answer'))
      stream = dial(toId, events)
      if (stream === null) events.onEnd('the node has no gRPC endpoint')
      else stream.write({ hello: { clusterId: clusterId(), fromId, toId } })
    })
    return connection
  }

  /** `isNode`: whether the caller may act as that node. */
  accept(stream: Stream, isNode: (nodeId: number) => boolean): StreamEvents {
    /** Null once the stream is refused. */
    let carrier: FrameCarrier | null | undefined
    const timer = this.#options.timers.schedule(connectionSetupMs, () => stream.cancel())
    return {
      onFrame: (frame) => {
        if (carrier !== undefined) return carrier?.receive(frame)
        timer.cancel()
        const { hello } = frame
        carrier = hello && this.#admits(hello, isNode) ? this.#welcome(stream, hello) : null
        if (carrier === null) stream.cancel()
      },
      onEnd: () => {
        timer.cancel()
        carrier?.connection.lose()
      },
    }
  }

  #admits({ clusterId, fromId, toId }: Hello, isNode: (nodeId: number) => boolean): boolean {
    const isForThis = clusterId === this.#options.clusterId() && toId === this.#options.nodeId
    if (isForThis && fromId !== toId && isNode(fromId)) return !this.#isClosed
    const reason = isForThis ? 'the caller is not that node' : 'it is for another node or cluster'
    this.#warnings.failed(fromId, { reason })
    return false
  }

  #welcome(stream: Stream, { fromId }: Hello): FrameCarrier {
    this.#incoming.get(fromId)?.lose()
    const carrier = new FrameCarrier(this.#optionsFor(fromId, false), this.#memory, () => {
      this.#incoming.delete(fromId)
      stream.cancel()
    })
    this.#incoming.set(fromId, carrier.connection)
    stream.write({})
    carrier.start(stream)
    return carrier
  }

  close(): void {
    this.#isClosed = true
    this.#services.clear()
    for (const each of [...this.#outgoing.values(), ...this.#incoming.values()]) each.lose()
  }
}
