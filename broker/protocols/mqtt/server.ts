// The server of MQTT, on TCP and in WebSockets. Owns the connections, their budgets and their timer.

import type { Socket } from 'node:net'
import type { Message } from '@samsa/proto/mqtt/message'
import { Outgoing } from '@samsa/proto/mqtt/outgoing'
import { isLocalOrigin } from '../../access/security/http/origins.ts'
import { Arrivals } from '../../network/arrivals.ts'
import type { Peer, ProtocolServer } from '../../network/protocol-server.ts'
import { WebSocketAcceptor } from '../../network/web-socket.ts'
import { ByteBudget } from '../../runtime/byte-budget.ts'
import { YoungMemory } from '../../runtime/young-memory.ts'
import { pageRefusal } from '../shared/page-refusal.ts'
import { MqttConnection } from './connection.ts'
import type { MqttOptions, NodeContext } from './context.ts'
import { drainEveryMs, drainedAtOnceMax, inputFreeBytes, tickMs } from './limits.ts'
import { registerMqttMetrics } from './metrics.ts'

export class MqttServer implements ProtocolServer {
  readonly #node: NodeContext
  readonly #acceptor: WebSocketAcceptor
  readonly #connections = new Set<MqttConnection>()
  /** Its subscribers get a message one after the other, so the last one is cache enough. */
  #outgoing: Outgoing | null = null
  #timer: { cancel(): void } | null = null

  constructor(options: MqttOptions) {
    const { timers } = options.services
    const { memory, socketRequestMaxBytes: messageBytesMax } = options.services.config()
    const arrivals = (bytesMax: number) =>
      new Arrivals({ bytesMax, freeBytes: inputFreeBytes, messageBytesMax }, timers)
    const connected = () => [...this.#connections].filter((one) => one.isConnected).length
    this.#node = {
      ...options,
      arrivals: arrivals(memory.network.largeFrameBytes),
      firstArrivals: arrivals(memory.network.ordinaryFrameBytes),
      unanswered: new ByteBudget(memory.queuedRequestBytes),
      young: memory.limitBytes === null ? null : new YoungMemory(),
      totals: registerMqttMetrics(options.mqtt.registry, connected),
      outgoing: (message) => this.#outgoingOf(message),
    }
    const protocols = ['mqtt', 'mqttv3.1']
    this.#acceptor = new WebSocketAcceptor({ protocols, messageBytesMax, isBinary: true, timers })
    this.#tick()
  }

  accept(socket: Socket, peer: Peer): void {
    const { services } = this.#node
    this.#acceptor.accept(socket, {
      refusal: (headers) => {
        const isLocal = isLocalOrigin(headers.origin) && services.passwordLogIn.isLocal(peer)
        return isLocal ? null : pageRefusal(services, headers, peer)
      },
      onOpen: (stream) => {
        const connection = new MqttConnection(stream, peer, this.#node)
        this.#connections.add(connection)
        return connection
      },
    })
  }

  drain(): void {
    this.#timer?.cancel()
    this.#acceptor.drain()
    for (const connection of this.#connections.values().take(drainedAtOnceMax)) {
      this.#connections.delete(connection)
      connection.drain()
    }
    if (this.#connections.size === 0) return
    this.#timer = this.#node.services.timers.schedule(drainEveryMs, () => this.drain())
  }

  #outgoingOf(message: Message): Outgoing {
    if (this.#outgoing?.message !== message) this.#outgoing = new Outgoing(message)
    return this.#outgoing
  }

  #tick(): void {
    const { services } = this.#node
    this.#timer = services.timers.schedule(tickMs, () => this.#tick())
    this.#outgoing = null
    let unsentBytes = 0
    for (const { flow } of this.#connections) unsentBytes += flow.unsentBytes
    const isShort = unsentBytes > services.config().memory.network.ampleBytes
    const nowMs = services.clock.nowMs()
    for (const connection of this.#connections) {
      if (connection.isOver) this.#connections.delete(connection)
      else connection.tick(nowMs, isShort)
    }
  }
}
