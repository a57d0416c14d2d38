// Accepts client connections on all listeners. Owns the open connections, also those in a PROXY
// header or a TLS handshake, and their limits: number, number per address, rate, idle time. Knows
// nothing of the protocol; requests go to the given service, or sockets to the listener's server.

import type { Socket } from 'node:net'
import { setInterval, setTimeout } from '@samsa/base/timers'
import type { NetworkBudgets } from '../config/memory-budgets.ts'
import { callerHost } from '../runtime/address.ts'
import { ByteBudget } from '../runtime/byte-budget.ts'
import { type BoundServer, listen } from './accept.ts'
import { ChunkPool } from './chunk-pool.ts'
import { Connection, type ConnectionService } from './connection.ts'
import type { ConnectionRates } from './connection-rates.ts'
import { FrameBudgets } from './frame-budget.ts'
import { FrameError } from './frame-reader.ts'
import {
  fleetBacklogMin,
  heldConnectionMaxMs,
  heldConnectionsMax,
  idleCheckMaxMs,
  idleChecksPerTimeout,
  probeAfterMs,
} from './limits.ts'
import type { ProtocolServer } from './protocol-server.ts'
import type { ProxyAcceptor } from './proxy-acceptor.ts'
import type { Origin } from './proxy-header.ts'
import type { TlsAcceptor } from './tls-acceptor.ts'
import type { UnreadBudget } from './unread.ts'

export interface ListenerOptions {
  readonly name: string
  readonly host: string
  readonly port: number
  /** The node's other brokers listen there too, and the system spreads the connections. */
  readonly isShared?: boolean | undefined
  /** For a listener behind a load balancer that speaks the PROXY protocol. */
  readonly proxy?: ProxyAcceptor | undefined
  /** Null for a plaintext listener. */
  readonly tls: TlsAcceptor | null
  /**
   * The principal of a new connection, in Kafka's form. If it throws, the connection is refused.
   */
  readonly principalOf: (socket: Socket) => string
  /** For a protocol other than Kafka's. */
  readonly server?: ProtocolServer | undefined
  /** Of a side port: how far it is below the listener's own, which is the one to tell clients. */
  readonly portsBelow?: number
}

export interface ServerOptions {
  readonly listeners: readonly ListenerOptions[]
  readonly backlog: number
  readonly frameBytesMax: number
  readonly requestBytesMax: number
  readonly budgets: NetworkBudgets
  readonly unread: UnreadBudget
  readonly connectionsMax: () => number
  readonly connectionsPerIpMax: (host: string) => number
  readonly connectionsPerListenerMax: (listener: string) => number
  readonly rates: ConnectionRates
  readonly idleMaxMs: number
  readonly service: ConnectionService
  readonly monotonicMs: () => number
  /** Called whenever the number that `connectionsMax` limits has changed. */
  readonly onSocketCount?: (count: number) => void
  /** Called before the first frame is read. */
  readonly onConnectionOpened?: (connection: Connection) => void
  readonly onConnectionClosed: (connection: Connection, cause: Error | null) => void
  readonly onConnectionRefused: (refusal: Refusal) => void
}

/** A connection that was closed before its first frame. */
export interface Refusal {
  /** A connection limit, the PROXY protocol, or the TLS handshake or certificate. */
  readonly by: 'limit' | 'proxy' | 'tls'
  readonly listener: string
  readonly host: string
  readonly reason: string
}

export class NetworkServer {
  readonly pool: ChunkPool
  readonly budget: ByteBudget
  readonly unread: UnreadBudget
  readonly frameBudgets: FrameBudgets
  readonly #options: ServerOptions
  readonly #connections = new Set<Connection>()
  /** Connections that a listener's own server has. */
  readonly #handedOver = new Set<Socket>()
  /** Connections whose PROXY header or TLS handshake is under way. */
  readonly #handshakes = new Set<Socket>()
  /**
   * Connections delayed by a rate limit, before they proceed or are refused; not read meanwhile.
   */
  readonly #held = new Map<Socket, NodeJS.Timeout>()
  /** All of the above. */
  #socketCount = 0
  readonly #countByHost = new Map<string, number>()
  readonly #countByListener = new Map<string, number>()
  readonly #bound = new Map<string, BoundServer>()
  #idleTimer: NodeJS.Timeout | null = null
  #state: 'closed' | 'open' | 'yet to open' = 'yet to open'

  constructor(options: ServerOptions) {
    this.#options = options
    this.pool = new ChunkPool(options.budgets, options.unread)
    this.unread = options.unread
    this.budget = new ByteBudget(options.requestBytesMax)
    this.frameBudgets = new FrameBudgets(options.budgets, options.monotonicMs)
  }

  /** Whether all listeners accept clients. */
  get isOpen(): boolean {
    return this.#state === 'open' && this.#bound.size === this.#options.listeners.length
  }

  get listeners(): readonly ListenerOptions[] {
    return this.#options.listeners
  }

  get connectionCount(): number {
    return this.#connections.size + this.#handedOver.size
  }

  /**
   * The port of each listener. A port chosen by the system is bound now; the others refuse
   * connections until `open()`, so that clients turn to another node without delay.
   */
  async ports(): Promise<ReadonlyMap<string, number>> {
    const { listeners } = this.#options
    for (const listener of listeners) if (listener.port === 0) await this.#bind(listener)
    return new Map(listeners.map(({ name, port }) => [name, this.#bound.get(name)?.port ?? port]))
  }

  /** Starts accepting connections. */
  async open(): Promise<void> {
    const { listeners, idleMaxMs } = this.#options
    if (this.#state === 'yet to open') this.#state = 'open'
    for (const listener of listeners) await this.#bind(listener)
    const everyMs = idleMaxMs > 0 ? idleMaxMs / idleChecksPerTimeout : idleCheckMaxMs
    this.#idleTimer = setInterval(() => this.#closeIdle(), Math.min(idleCheckMaxMs, everyMs))
    this.#idleTimer.unref()
  }

  async #bind(listener: ListenerOptions): Promise<void> {
    if (this.#bound.has(listener.name)) return
    const bound = await this.#listen(listener)
    this.#bound.set(listener.name, bound)
    if (this.#state !== 'closed') return
    bound.stop()
    throw new Error('the server was closed while it opened')
  }

  /** A further port with the TLS, log-in and limits of the listener. The caller stops it. */
  openSidePort(listener: ListenerOptions, port: number): Promise<BoundServer> {
    const own = this.#bound.get(listener.name)?.port ?? listener.port
    return this.#listen({ ...listener, port, portsBelow: own - port })
  }

  #listen(listener: ListenerOptions): Promise<BoundServer> {
    const { host, port, server } = listener
    const onSocket = (accepted: Socket) => this.#accept(listener, accepted)
    const backlog = Math.max(this.#options.backlog, server ? fleetBacklogMin : 0)
    return listen({ host, port, backlog, reusePort: listener.isShared, onSocket })
  }

  #accept(listener: ListenerOptions, accepted: Socket): void {
    if (this.#state !== 'open') return void accepted.resetAndDestroy()
    const host = callerHost(accepted)
    if (listener.proxy !== undefined) this.#askProxy(listener, listener.proxy, accepted, host)
    else this.#admit(listener, accepted, { host, port: accepted.remotePort ?? 0 })
  }

  /** Until its header has come, a connection counts for no address: all have the balancer's. */
  #askProxy(listener: ListenerOptions, proxy: ProxyAcceptor, accepted: Socket, host: string): void {
    const { name } = listener
    if (this.#isFull(name)) return this.#refuse(accepted, name, host, 'max.connections')
    this.#count(name, null, 1)
    this.#handshakes.add(accepted)
    proxy.accept(accepted, (outcome) => {
      this.#handshakes.delete(accepted)
      this.#count(name, null, -1)
      if (this.#state !== 'open' || outcome.type === 'empty') return
      if ('origin' in outcome) return this.#admit(listener, accepted, outcome.origin)
      const { reason } = outcome
      this.#options.onConnectionRefused({ by: 'proxy', listener: name, host, reason })
    })
  }

  #admit(listener: ListenerOptions, accepted: Socket, origin: Origin): void {
    const { host } = origin
    const limit = this.#fullLimit(listener.name, host)
    if (limit !== null) return this.#refuse(accepted, listener.name, host, limit)
    const { rates, monotonicMs } = this.#options
    const admission = rates.admit(listener.name, host, monotonicMs())
    const { afterMs } = admission
    const isFull = afterMs > 0 && this.#held.size >= heldConnectionsMax
    if (admission.type === 'refused' || isFull) {
      const why = admission.type === 'refused' ? admission.limit : 'max.connection.creation.rate'
      if (afterMs === 0 || isFull) return this.#refuse(accepted, listener.name, host, why)
      // As in Kafka, the refusal is delayed, so that a client that reconnects at once is slowed
      // down.
      this.#count(listener.name, host, 1)
      this.#hold(accepted, Math.min(afterMs, heldConnectionMaxMs), () => {
        this.#count(listener.name, host, -1)
        this.#refuse(accepted, listener.name, host, why)
      })
      return
    }
    this.#count(listener.name, host, 1)
    if (afterMs === 0) this.#secure(listener, accepted, origin)
    else this.#hold(accepted, afterMs, () => this.#secure(listener, accepted, origin))
  }

  #fullLimit(listener: string, host: string): string | null {
    const fromHost = this.#countByHost.get(host) ?? 0
    if (fromHost >= this.#options.connectionsPerIpMax(host)) return 'max.connections.per.ip'
    return this.#isFull(listener) ? 'max.connections' : null
  }

  #isFull(listener: string): boolean {
    const { connectionsMax, connectionsPerListenerMax } = this.#options
    const toListener = this.#countByListener.get(listener) ?? 0
    return (
      this.#socketCount >= connectionsMax() || toListener >= connectionsPerListenerMax(listener)
    )
  }

  #refuse(accepted: Socket, listener: string, host: string, reason: string): void {
    accepted.destroy()
    this.#options.onConnectionRefused({ by: 'limit', listener, host, reason })
  }

  #hold(accepted: Socket, delayMs: number, proceed: () => void): void {
    const timer = setTimeout(() => {
      this.#held.delete(accepted)
      accepted.off('error', destroy)
      proceed()
    }, delayMs)
    const destroy = () => void accepted.destroy()
    accepted.on('error', destroy)
    this.#held.set(accepted, timer)
  }

  #secure(listener: ListenerOptions, accepted: Socket, origin: Origin): void {
    // It may have ended while a rate limit held it, and would then emit no close event again.
    if (accepted.destroyed) this.#count(listener.name, origin.host, -1)
    else if (listener.tls === null) this.#open(listener, accepted, origin)
    else this.#handshake(listener, listener.tls, accepted, origin)
  }

  #handshake(listener: ListenerOptions, tls: TlsAcceptor, accepted: Socket, origin: Origin): void {
    const { host } = origin
    this.#handshakes.add(accepted)
    accepted.on('error', () => accepted.destroy())
    tls.accept(accepted, {
      onSecure: (socket) => {
        this.#handshakes.delete(accepted)
        this.#open(listener, socket, origin)
      },
      onFailed: (error) => {
        this.#handshakes.delete(accepted)
        accepted.destroy()
        this.#count(listener.name, host, -1)
        const { message: reason } = error
        this.#options.onConnectionRefused({ by: 'tls', listener: listener.name, host, reason })
      },
    })
  }

  #open(listener: ListenerOptions, accepted: Socket, origin: Origin): void {
    const { host } = origin
    let principal: string
    try {
      principal = listener.principalOf(accepted)
    } catch (error) {
      accepted.destroy()
      this.#count(listener.name, host, -1)
      const { message: reason } = error as Error
      this.#options.onConnectionRefused({ by: 'tls', listener: listener.name, host, reason })
      return
    }
    if (listener.server !== undefined) return this.#handOver(listener, accepted, origin, principal)
    const connection = new Connection(accepted, {
      listener: listener.name,
      remote: origin,
      principal,
      pool: this.pool,
      budget: this.budget,
      unread: this.unread,
      frameBudgets: this.frameBudgets,
      frameBytesMax: this.#options.frameBytesMax,
      tlsWriteBytes: this.#options.budgets.tlsWriteBytes,
      service: this.#options.service,
      monotonicMs: this.#options.monotonicMs,
      onClosed: (closed, cause) => this.#forget(closed, host, cause),
    })
    this.#connections.add(connection)
    this.#options.onConnectionOpened?.(connection)
  }

  #handOver(listener: ListenerOptions, socket: Socket, origin: Origin, certified: string): void {
    const { host, port, balancer } = origin
    this.#handedOver.add(socket)
    socket.on('error', destroyItself)
    socket.on('close', () => {
      this.#handedOver.delete(socket)
      this.#count(listener.name, host, -1)
    })
    socket.setKeepAlive(true, probeAfterMs)
    listener.server?.accept(socket, {
      listener: listener.name,
      host,
      port,
      localHost: balancer?.host ?? callerHost({ remoteAddress: socket.localAddress }),
      localPort: (balancer?.port ?? socket.localPort ?? 0) + (listener.portsBelow ?? 0),
      isEncrypted: listener.tls !== null,
      certified,
    })
  }

  #forget(connection: Connection, host: string, cause: Error | null): void {
    this.#connections.delete(connection)
    this.#count(connection.listener, host, -1)
    this.#options.onConnectionClosed(connection, cause)
  }

  #count(listener: string, host: string | null, change: 1 | -1): void {
    if (host !== null) add(this.#countByHost, host, change)
    add(this.#countByListener, listener, change)
    this.#socketCount += change
    this.#options.onSocketCount?.(this.#socketCount)
  }

  #closeIdle(): void {
    const { idleMaxMs } = this.#options
    const nowMs = this.#options.monotonicMs()
    for (const connection of this.#connections) {
      const quietMs = nowMs - connection.lastActiveMs
      if (idleMaxMs > 0 && connection.idle && quietMs > idleMaxMs) connection.close(null)
      else if (this.pool.isFull && connection.isStuck(nowMs)) {
        connection.close(new FrameError('an answer was not taken while memory was short'))
      }
    }
    void this.pool.trim()
  }

  /**
   * Stops accepting; open connections get the responses to their requests within `graceMs`, then
   * are closed.
   */
  async close(graceMs: number): Promise<void> {
    this.#state = 'closed'
    if (this.#idleTimer !== null) clearInterval(this.#idleTimer)
    for (const bound of this.#bound.values()) bound.stop()
    this.#bound.clear()
    for (const [socket, timer] of this.#held) {
      clearTimeout(timer)
      socket.destroy()
    }
    this.#held.clear()
    for (const socket of this.#handshakes) socket.destroy()
    for (const connection of this.#connections) connection.drain()
    for (const server of new Set(this.#options.listeners.map((one) => one.server))) server?.drain()
    const endMs = this.#options.monotonicMs() + graceMs
    while (this.connectionCount > 0 && this.#options.monotonicMs() < endMs) {
      await new Promise<void>((resolve) => setTimeout(resolve, 5))
    }
    for (const connection of this.#connections) connection.close(null)
    for (const socket of this.#handedOver) socket.destroy()
  }
}

function destroyItself(this: Socket): void {
  this.destroy()
}

function add(counts: Map<string, number>, name: string, change: 1 | -1): void {
  const count = (counts.get(name) ?? 0) + change
  if (count <= 0) counts.delete(name)
  else counts.set(name, count)
}
