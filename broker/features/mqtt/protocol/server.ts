// The server of MQTT, on TCP and in WebSockets. Owns the connections, their budgets and timer.

import type { IncomingHttpHeaders } from 'node:http'
import type { Socket } from 'node:net'
import type { Message } from '@samsa/proto/mqtt/message'
import { Outgoing } from '@samsa/proto/mqtt/outgoing'
import { type MqttError, reasons } from '@samsa/proto/mqtt/reasons'
import { isLocalOrigin } from '../../../access/security/http/origins.ts'
import { Arrivals } from '../../../network/arrivals.ts'
import type { Peer, ProtocolServer } from '../../../network/protocol-server.ts'
import { WebSocketAcceptor } from '../../../network/web-socket.ts'
import { pageRefusal } from '../../../protocols/shared/page-refusal.ts'
import { ByteBudget } from '../../../runtime/byte-budget.ts'
import { YoungMemory } from '../../../runtime/young-memory.ts'
import { MqttConnection } from './connection.ts'
import type { MqttOptions, NodeContext } from './context.ts'
import {
  drainEveryMs,
  drainedPerStepMax,
  inputFreeBytes,
  loggedPerMinuteMax,
  tickMs,
} from './limits.ts'
import { reasonName, registerMqttMetrics } from './metrics.ts'
import { Traffic } from './traffic.ts'

export class MqttServer implements ProtocolServer {
  readonly #node: NodeContext
  readonly #acceptor: WebSocketAcceptor
  readonly #connections = new Set<MqttConnection>()
  /** Its subscribers get a message one after the other, so the last one is cache enough. */
  #outgoing: Outgoing | null = null
  /** By event and reason. */
  readonly #logged = new Map<string, { minute: number; count: number }>()
  #timer: { cancel(): void } | null = null

  constructor(options: MqttOptions) {
    const { timers } = options.services
    const { memory, socketRequestMaxBytes: messageBytesMax } = options.services.config()
    const arrivals = (bytesMax: number) =>
      new Arrivals({ bytesMax, freeBytes: inputFreeBytes, messageBytesMax }, timers)
    const connected = () => [...this.#connections].filter((one) => one.isConnected).length
    const totals = registerMqttMetrics(options.mqtt.registry, connected)
    const traffic = new Traffic(totals)
    options.mqtt.sysStats.add(() => ({ ...traffic.counts(), 'clients/connected': connected() }))
    this.#node = {
      ...options,
      arrivals: arrivals(memory.network.largeFrameBytes),
      firstArrivals: arrivals(memory.network.ordinaryFrameBytes),
      unanswered: new ByteBudget(memory.queuedRequestBytes),
      youngMemory: memory.limitBytes === null ? null : new YoungMemory(),
      totals,
      traffic,
      onEnded: (error, client) => this.#onEnded(error, client),
      onDropped: (error, message) => this.#onDropped(error, message),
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
        return isLocal || isLibrary(headers) ? null : pageRefusal(services, headers, peer)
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
    for (const connection of [...this.#connections].slice(0, drainedPerStepMax)) {
      this.#connections.delete(connection)
      connection.drain()
    }
    if (this.#connections.size === 0) return
    this.#timer = this.#node.services.timers.schedule(drainEveryMs, () => this.drain())
  }

  #onEnded({ reason, message }: MqttError, client: object): void {
    const { logger, totals } = this.#node
    const name = reasonName(reason)
    totals.closes[name] = (totals.closes[name] ?? 0) + 1
    const shouldLog = this.#shouldLog(`ended ${reason}`) && reason !== reasons.serverShuttingDown
    const fields = { ...client, reason: message.slice(0, 1000) }
    logger[shouldLog ? 'info' : 'debug'](fields, 'an MQTT client was refused or disconnected')
  }

  #onDropped({ reason, message }: MqttError, dropped: object): void {
    const { logger, totals } = this.#node
    totals.messages.dropped++
    const level = this.#shouldLog(`dropped ${reason}`) ? 'warn' : 'debug'
    const fields = { ...dropped, reason: message.slice(0, 1000) }
    logger[level](fields, 'an MQTT message was dropped, and its client cannot be told')
  }

  #shouldLog(kind: string): boolean {
    const minute = Math.floor(this.#node.services.clock.monotonicMs() / 60_000)
    const before = this.#logged.get(kind)
    const count = before?.minute === minute ? before.count + 1 : 1
    this.#logged.set(kind, { minute, count })
    return count <= loggedPerMinuteMax
  }

  #outgoingOf(message: Message): Outgoing {
    if (this.#outgoing?.message !== message) this.#outgoing = new Outgoing(message)
    return this.#outgoing
  }

  #tick(): void {
    const { services } = this.#node
    this.#timer = services.timers.schedule(tickMs, () => this.#tick())
    this.#outgoing = null
    this.#node.traffic.tick(tickMs)
    for (const connection of this.#connections) {
      if (connection.isOver) this.#connections.delete(connection)
      else connection.tick()
    }
  }
}

/** Paho names the server as its origin. So can a page, but it cannot leave out User-Agent. */
function isLibrary({ origin = '', host, 'user-agent': agent }: IncomingHttpHeaders): boolean {
  const named = URL.parse(origin)?.hostname
  return agent === undefined && named !== undefined && named === URL.parse(`ws://${host}`)?.hostname
}
