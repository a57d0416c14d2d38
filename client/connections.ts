// The connections to brokers, one for each address, and the routes over them. On a client listener,
// the route to a broker is direct if the broker has answered at its address, and else leads through
// any other, which relays the calls. Owns the connections; callers must not close them.

import {
  type CallProperties,
  Channel,
  type ChannelCredentials,
  Client,
  connectivityState,
} from '@grpc/grpc-js'
import { backoffMs } from '@samsa/base/backoff'
import { setInterval } from '@samsa/base/timers'
import { type Address, addressText } from '@samsa/proto/address'
import { callUnary } from '@samsa/proto/grpc/calls'
import { Storage } from '@samsa/proto/grpc/gen/storage'
import { clientIdKey, nodeKey } from '@samsa/proto/grpc/metadata'
import { brokerChannelOptions } from '@samsa/proto/grpc/options'
import { errorOfCall, SamsaError, tlsProblemOf } from './errors.ts'
import {
  checkEveryMs,
  flowControlWindowBytes,
  reachAgainMs,
  reachTimeoutMs,
  reachWaitMs,
  setupMsFirst,
  setupMsMax,
} from './limits.ts'
import { pause } from './retry.ts'
import { Security } from './security.ts'
import { tlsFailed, type Warn } from './warnings.ts'

/** Parses 'host:port' addresses, given as an array or separated by commas. */
export function parseBootstrap(bootstrap: string | readonly string[]): string[] {
  const parts = typeof bootstrap === 'string' ? bootstrap.split(',') : bootstrap
  if (!Array.isArray(parts) || parts.some((part) => typeof part !== 'string')) {
    throw new SamsaError('INVALID_REQUEST', "bootstrap must have addresses: 'localhost:19092'")
  }
  const addresses = parts.map((part) => part.trim()).filter((part) => part !== '')
  for (const address of addresses) {
    if (!/^(?:\[[^\]]+\]|[^:[\]]+):\d{1,5}$/.test(address)) {
      throw new SamsaError('INVALID_REQUEST', `'${address}' is not an address: write host:port`)
    }
  }
  if (addresses.length === 0) throw new SamsaError('INVALID_REQUEST', 'bootstrap has no address')
  return addresses
}

export interface ConnectionsOptions {
  readonly security: Security
  readonly bootstrap: readonly string[]
  readonly clientId?: string | undefined
  readonly warn?: Warn
}

interface NodeAddress extends Address {
  readonly nodeId: number
}

/** Whether the client gets through to an address that a broker advertises. */
interface Reach {
  isReached: boolean
  readonly triedAtMs: number
  readonly tried: Promise<void>
}

/** Of an address, since it was last connected. */
interface Trouble {
  /** Counted by the checks, so that a blocked event loop adds nothing. */
  connectingMs: number
  timeouts: number
  hasWarned: boolean
}

interface Stream {
  cancel(): void
  once(event: 'status', listener: () => void): unknown
}

export class Connections {
  readonly security: Security
  readonly #options: ConnectionsOptions
  readonly #closing = new AbortController()
  /** By address. */
  readonly #channels = new Map<string, Channel>()
  readonly #reaches = new Map<string, Reach>()
  /** Ports of the Kafka protocol in `bootstrap`, and the gRPC listeners beside them. */
  readonly #redirections = new Map<string, string>()
  /** By route. */
  readonly #clients = new Map<string, Client>()
  readonly #nodes = new Map<string, { readonly nodeId: number; readonly address: string | null }>()
  readonly #troubles = new Map<string, Trouble>()
  readonly #streams = new Set<Stream>()
  #checking: NodeJS.Timeout | undefined
  /** Null unless the brokers relay. */
  #clusterId: string | null = null
  #waitsForReach = true
  #nextEntry = 0

  constructor(options?: ConnectionsOptions | ChannelCredentials) {
    this.#options =
      options !== undefined && 'security' in options
        ? options
        : { security: new Security({ credentials: options }), bootstrap: [] }
    this.security = this.#options.security
    this.security.onTokenDue = () => this.#showToken()
  }

  /** Call when a broker has said that it relays calls. */
  useRelays(clusterId: string): void {
    this.#clusterId = clusterId
  }

  /** The name of the route to a broker, for `to`; null if there is none. */
  routeTo({ nodeId, host, port }: NodeAddress): string | null {
    const address = port > 0 ? addressText({ host, port }) : null
    if (this.#clusterId === null) return address
    const route = address === null ? `broker ${nodeId}` : `broker ${nodeId} (${address})`
    this.#nodes.set(route, { nodeId, address })
    // An error names a broker by its address, which may be out of reach.
    const isOwn = address !== null && !this.#options.bootstrap.includes(address)
    if (isOwn) this.#nodes.set(address, { nodeId, address })
    return route
  }

  /** Returns the client for a route, or for 'host:port'. */
  to(route: string): Client {
    if (this.#closing.signal.aborted) {
      throw new SamsaError('NETWORK_EXCEPTION', 'the client is closed')
    }
    const client = this.#clients.get(route) ?? this.#client(() => this.#wayOf(route))
    this.#clients.set(route, client)
    return client
  }

  /** Has the stream end with the client, which closing its channel would not do. */
  own<Opened extends Stream>(stream: Opened): Opened {
    this.#streams.add(stream)
    stream.once('status', () => this.#streams.delete(stream))
    return stream
  }

  /** Whether calls on this route have a connection, which answers pings. */
  isConnected(route: string): boolean {
    return this.#stateOf(this.#wayOf(route).address) === connectivityState.READY
  }

  /** Waits a moment for the direct connection, because a relayed stream stays relayed. */
  async prepare(route: string): Promise<void> {
    const address = this.#nodes.get(route)?.address ?? null
    if (address === null) return
    const reach = this.#reachOf(address)
    const leftMs = reach.triedAtMs + reachWaitMs - performance.now()
    if (reach.isReached || !this.#waitsForReach || leftMs <= 0) return
    const tried = new AbortController()
    const isSilent = await Promise.race([reach.tried, pause(leftMs, tried.signal).then(() => true)])
    tried.abort()
    // Behind a load balancer the other brokers will be silent, too.
    if (isSilent === true)
      this.#waitsForReach = [...this.#reaches.values()].some((one) => one.isReached)
  }

  /** Asks at this very address, with the client's log-in. */
  async clusterIdAt(address: string): Promise<string> {
    const client = this.#client(() => ({ address }))
    const options = { timeoutMs: reachTimeoutMs, signal: this.#closing.signal }
    return (await callUnary(client, Storage.describeTopics, { topics: [''] }, options)).clusterId
  }

  redirect(from: string, to: string): void {
    this.#redirections.set(from, to)
    this.#drop(from)
  }

  #wayOf(route: string): { readonly address: string; readonly nodeId?: number } {
    const node = this.#nodes.get(route)
    if (node === undefined) return { address: this.#redirections.get(route) ?? route }
    const { nodeId, address } = node
    const isDirect =
      address !== null &&
      this.#reachOf(address).isReached &&
      this.#stateOf(address) !== connectivityState.TRANSIENT_FAILURE
    return { nodeId, address: isDirect ? address : this.#entry() }
  }

  /** An address for relayed calls: one that is connected, or else the next in turn. */
  #entry(): string {
    const given = this.#options.bootstrap.map((one) => this.#redirections.get(one) ?? one)
    const reached = [...this.#reaches].flatMap(([one, { isReached }]) => (isReached ? [one] : []))
    const all = [...given, ...reached]
    const ready = all.find((one) => this.#stateOf(one) === connectivityState.READY)
    return ready ?? all[this.#nextEntry++ % all.length] ?? ''
  }

  #reachOf(address: string): Reach {
    const known = this.#reaches.get(address)
    const nowMs = performance.now()
    if (known && (known.isReached || nowMs - known.triedAtMs < reachAgainMs)) return known
    // A name such as localhost may lead to another cluster here.
    const tried = this.clusterIdAt(address)
      .catch(() => null)
      .then((clusterId) => {
        reach.isReached = clusterId === this.#clusterId
        const given = [...this.#options.bootstrap, ...this.#redirections.values()]
        if (!reach.isReached && !given.includes(address)) this.#drop(address)
      })
    const reach = { isReached: false, triedAtMs: nowMs, tried }
    this.#reaches.set(address, reach)
    return reach
  }

  /** A call with the new token lets the open streams of a connection outlive the old one. */
  #showToken(): void {
    for (const address of this.#channels.keys()) {
      if (this.#stateOf(address) !== connectivityState.READY) continue
      // If it fails, the broker ends the streams with the old token, and they are opened again.
      this.clusterIdAt(address).catch(() => undefined)
    }
  }

  /** The way is chosen for each call. */
  #client(way: () => { readonly address: string; readonly nodeId?: number }): Client {
    const { security, clientId } = this.#options
    const callInvocationTransformer = (call: CallProperties<unknown, unknown>) => {
      const { address, nodeId } = way()
      if (nodeId !== undefined) call.metadata.set(nodeKey, String(nodeId))
      if (clientId !== undefined) call.metadata.set(clientIdKey, clientId)
      const callOptions = {
        ...call.callOptions,
        ...(security.call && { credentials: security.call }),
      }
      return { ...call, callOptions, channel: this.#channel(address) }
    }
    const channelOverride = this.#channel(way().address)
    return new Client('', security.channel, { channelOverride, callInvocationTransformer })
  }

  #channel(address: string): Channel {
    const known = this.#channels.get(address)
    if (known !== undefined) return known
    if (this.#closing.signal.aborted) {
      throw new SamsaError('NETWORK_EXCEPTION', 'the client is closed')
    }
    const { credentials, options } = this.security.channelTo(address.replace(/^\[|\]?:\d+$/g, ''))
    const created = new Channel(address, credentials, {
      ...brokerChannelOptions,
      'grpc-node.flow_control_window': flowControlWindowBytes,
      ...options,
    })
    this.#channels.set(address, created)
    this.#checking ??= setInterval(() => {
      for (const one of this.#channels.keys()) this.#check(one)
    }, checkEveryMs).unref()
    return created
  }

  #check(address: string): void {
    const state = this.#stateOf(address)
    if (state === connectivityState.READY) return void this.#troubles.delete(address)
    const trouble = this.#troubles.get(address) ?? {
      connectingMs: 0,
      timeouts: 0,
      hasWarned: false,
    }
    this.#troubles.set(address, trouble)
    // It never rejects.
    if (state === connectivityState.TRANSIENT_FAILURE) void this.#warnOfTls(address, trouble)
    const isConnecting = state === connectivityState.CONNECTING
    trouble.connectingMs = isConnecting ? trouble.connectingMs + checkEveryMs : 0
    if (trouble.connectingMs <= backoffMs(trouble.timeouts, [setupMsFirst, setupMsMax])) return
    // grpc-js would keep its calls waiting for ever. They fail now, and are tried elsewhere.
    this.#drop(address)
    trouble.connectingMs = 0
    trouble.timeouts++
    const reach = this.#reaches.get(address)
    if (reach !== undefined) reach.isReached = false
  }

  /** Calls go on being retried, because another broker may have a good certificate. */
  async #warnOfTls(address: string, trouble: Trouble): Promise<void> {
    if (!this.security.isEncrypted || trouble.hasWarned) return
    // Only a call tells why a channel has failed.
    const problem = await this.clusterIdAt(address).then(
      () => null,
      (error: unknown) => tlsProblemOf(errorOfCall(error)),
    )
    if (problem === null || trouble.hasWarned) return
    trouble.hasWarned = true
    this.#options.warn?.(tlsFailed(address, problem))
  }

  #stateOf(address: string): connectivityState | undefined {
    return this.#channels.get(address)?.getConnectivityState(false)
  }

  /** A channel that cannot connect would try for ever. */
  #drop(address: string): void {
    this.#channels.get(address)?.close()
    this.#channels.delete(address)
  }

  close(): void {
    this.#closing.abort()
    this.security.close()
    clearInterval(this.#checking)
    for (const stream of this.#streams) stream.cancel()
    for (const address of this.#channels.keys()) this.#drop(address)
  }
}
