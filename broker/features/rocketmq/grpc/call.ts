// One gRPC call after its log-in, as its handler sees it. Owns the memory that the call holds.

import type { Resource } from '@samsa/proto/grpc/gen/rocketmq'
import type { Codec } from '@samsa/proto/grpc/service'
import type { Peer } from '../../../network/protocol-server.ts'
import type { Http2Wire as Wire } from '../../../protocols/grpc/listener/http2-wire.ts'
import type { ConnectionQuota, Use } from '../../../protocols/shared/rules/quota.ts'
import type { ByteBudget } from '../../../runtime/byte-budget.ts'
import { pause } from '../../../runtime/pause.ts'
import { grpcRequestBytesMax, nameCharsMax } from '../limits.ts'
import { defaultTopic } from '../messages/names.ts'
import { Rights } from '../rights.ts'
import type { RocketMq } from '../rocketmq.ts'
import type { Leases } from './leases.ts'
import { refuse } from './status.ts'

export interface KnownConsumer {
  /** Null once the consumer has been admitted. */
  readonly refused: { readonly group: string; readonly topic: string | null } | null
}

/** The connection of a call. */
export interface CallHost {
  readonly rocketMq: RocketMq
  readonly peer: Peer
  readonly quota: ConnectionQuota
  readonly leases: Leases
  /** By the id of a client with a Telemetry stream: subscribes it to a topic's checks. */
  readonly publishers: Map<string, (topic: string) => void>
  /** By the id of a client: what its settings have said, if it is a consumer. */
  readonly consumers: Map<string, KnownConsumer>
}

export interface Method {
  /** The call may wait for long, so it counts in `kept`, where it cannot make sends fail. */
  readonly waits?: true
  handle(call: Call): Promise<void>
}

export interface CallParts {
  readonly wire: Wire
  readonly name: string
  readonly principal: string
  readonly budget: ByteBudget
  /** Aborts when the call has ended, or the connection is about to. */
  readonly signal: AbortSignal
}

/** Go's producer adds all headers again for each attempt, and Node joins their values. */
export function firstHeader(wire: Wire, name: string): string {
  return wire.header(name).split(', ', 1)[0] ?? ''
}

const timeoutUnitsMs: Record<string, number> = { H: 36e5, M: 6e4, S: 1e3, m: 1, u: 1e-3, n: 1e-6 }

export class Call extends Rights {
  readonly connection: CallHost
  readonly wire: Wire
  readonly signal: AbortSignal
  readonly clientId: string
  readonly #budget: ByteBudget
  #heldBytes = 0

  constructor(connection: CallHost, { wire, name, principal, budget, signal }: CallParts) {
    const { host, listener } = connection.peer
    super(connection, { principal, host, listener }, name)
    this.connection = connection
    this.wire = wire
    this.signal = signal
    this.clientId = firstHeader(wire, 'x-mq-client-id').slice(0, nameCharsMax)
    this.#budget = budget
  }

  /** Node's client calls itself HTTP. */
  get language(): string {
    const language = firstHeader(this.wire, 'x-mq-language')
    return language === 'HTTP' ? 'NODE_JS' : language
  }

  /** Node's client has its namespace in the resources of only some requests. */
  namespaceOf(resource: Resource | null): string {
    return resource?.resourceNamespace || firstHeader(this.wire, 'x-mq-namespace')
  }

  /** As in the remoting protocol, a namespace is the first part of a name. */
  nameOf(resource: Resource | null): string {
    const namespace = this.namespaceOf(resource)
    const name = resource?.name ?? ''
    if (namespace === '' || name === '') return name
    const [, prefix = '', rest] = /^(%DLQ%|%RETRY%)?(.*)$/s.exec(name) ?? []
    return `${prefix}${namespace}%${rest}`
  }

  /** Whether a producer would create the topic. Throws unless the caller may describe it. */
  isCreatable(name: string): boolean {
    const { autoCreateTopicsEnable, internalTopics } = this.rocketMq.services.config()
    const isReserved =
      internalTopics.has(this.topicName('DESCRIBE', name)) ||
      name.startsWith('%') ||
      name === defaultTopic
    return autoCreateTopicsEnable && !isReserved
  }

  /** How long the caller waits for the whole call. */
  get timeoutMs(): number {
    const [, amount, unit = ''] = /^(\d{1,8})(\w)$/.exec(this.wire.header('grpc-timeout')) ?? []
    const unitMs = timeoutUnitsMs[unit]
    return unitMs === undefined ? Infinity : Number(amount) * unitMs
  }

  /** The only request of the call. */
  async request<T>(codec: Codec<never, T>): Promise<T> {
    return decoded(codec, await this.requestBytes(grpcRequestBytesMax))
  }

  async requestBytes(bytesMax: number): Promise<Buffer> {
    const bytes =
      (await this.wire.read(bytesMax)) ?? refuse('BAD_REQUEST', 'the call has no request')
    this.hold(bytes.length)
    return bytes
  }

  send<T>(codec: Codec<T, unknown>, message: T): void {
    this.wire.write(codec.encode(message).finish(true) as Buffer, () => undefined)
  }

  /** Counts the bytes until `release`. Refuses the call if the node has no memory for it. */
  hold(bytes: number): void {
    if (this.#budget.isSpent) refuse('TOO_MANY_REQUESTS', 'too many requests wait at this node')
    this.#budget.take(bytes)
    this.#heldBytes += bytes
  }

  release(): void {
    this.#budget.give(this.#heldBytes)
    this.#heldBytes = 0
  }

  /** Waits as the quotas demand. */
  async throttle(use: Use): Promise<void> {
    for (let waitMs = this.quota.waitMs(use); waitMs > 0; waitMs = this.quota.waitMs(use)) {
      if (this.signal.aborted) refuse('TOO_MANY_REQUESTS', "the user's quota is used up")
      await pause(this.rocketMq.services.timers, waitMs, this.signal)
    }
  }
}

export function decoded<T>(codec: Pick<Codec<never, T>, 'decode'>, bytes: Buffer): T {
  try {
    return codec.decode(bytes)
  } catch {
    return refuse('BAD_REQUEST', 'the request cannot be decoded')
  }
}
