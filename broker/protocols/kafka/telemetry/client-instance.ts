// The state of a client instance (KIP-714): its subscription, and when it may request and push
// again. Pure: times are passed in, in milliseconds on the monotonic clock.

import { crc32c } from '@samsa/proto/record/crc32c'

/** The properties that subscriptions match clients by. */
export interface ClientTraits {
  readonly clientInstanceId: string
  readonly clientId: string
  readonly softwareName: string
  readonly softwareVersion: string
  readonly sourceAddress: string
  readonly sourcePort: number
}

/** The combination of all subscriptions that match a client. */
export interface ClientSubscription {
  /** Prefixes of metric names; a single '*' means all. */
  readonly metrics: readonly string[]
  readonly pushIntervalMs: number
}

/** The previous request's error; after 'asked-anew' the subscription may be requested at once. */
export type LastError = 'none' | 'asked-anew' | 'other'

export class ClientInstance {
  readonly traits: ClientTraits
  readonly subscription: ClientSubscription
  readonly subscriptionId: number
  /** Version of the subscriptions that it was built from. */
  readonly version: number
  isTerminating = false
  lastError: LastError = 'none'
  expiresAtMs = 0
  #lastGetMs = Number.NEGATIVE_INFINITY
  #lastPushMs = Number.NEGATIVE_INFINITY

  constructor(traits: ClientTraits, subscription: ClientSubscription, version: number) {
    this.traits = traits
    this.subscription = subscription
    this.subscriptionId = subscriptionIdOf(subscription, traits.clientInstanceId)
    this.version = version
  }

  /** Whether it may request its subscription now; records the time, unless it is an early retry. */
  mayGet(nowMs: number): boolean {
    const lastMs = Math.max(this.#lastGetMs, this.#lastPushMs)
    if (nowMs - lastMs < this.subscription.pushIntervalMs) return this.lastError === 'asked-anew'
    this.#lastGetMs = nowMs
    return true
  }

  /**
   * Whether it may push now; if so, records the push. The first push after a subscription may come
   * early, because clients spread theirs.
   */
  mayPush(nowMs: number): boolean {
    const isFirst = this.#lastGetMs > this.#lastPushMs
    if (!isFirst && nowMs - this.#lastPushMs < this.subscription.pushIntervalMs) return false
    this.#lastPushMs = nowMs
    return true
  }
}

/**
 * The subscription id: depends on the content, like Kafka's, as CRC-32C combined with a hash of the
 * client's id.
 */
function subscriptionIdOf({ metrics, pushIntervalMs }: ClientSubscription, id: string): number {
  const text = Buffer.from(`[${metrics.join(', ')}]${pushIntervalMs}`)
  return (crc32c(text) | 0) ^ hashOf(id)
}

/** Java's hash code of a UUID. */
function hashOf(uuid: string): number {
  const bytes = Buffer.from(uuid, 'base64url')
  let hash = 0
  for (let at = 0; at + 4 <= bytes.length; at += 4) hash ^= bytes.readInt32BE(at)
  return hash
}
