// The account of one quota for a user, client id or both: its balance and metrics.

import { TokenBucket, type TokenBucketOptions } from '../../runtime/token-bucket.ts'
import type { QuotaKey, QuotaMatch } from './quota-table.ts'

const msPerSecond = 1000
/** Metrics show the rate of about the last ten seconds, as in Kafka. */
const rateOverMs = 10_000

export class Account {
  readonly key: QuotaKey
  readonly user: string | null
  readonly clientId: string | null
  /** Last use, on the monotonic clock. */
  usedAtMs: number
  /** The most recent delay. */
  throttleMs = 0
  /** Number of connections that share it. */
  sharers = 0
  readonly #bucket: TokenBucket
  #ratePerMs = 0

  constructor(
    key: QuotaKey,
    { user, clientId }: QuotaMatch,
    bucketOptions: TokenBucketOptions,
    nowMs: number,
    savedSeconds: number,
  ) {
    this.key = key
    this.user = user
    this.clientId = clientId
    this.usedAtMs = nowMs
    this.#bucket = new TokenBucket(bucketOptions, nowMs, savedSeconds)
  }

  get limit(): number {
    return this.#bucket.rate
  }

  change(bucketOptions: TokenBucketOptions, nowMs: number): void {
    this.#bucket.change(bucketOptions, nowMs)
  }

  /** Charges the amount; returns how long to delay the client, in milliseconds. */
  spend(amount: number, nowMs: number): number {
    this.#ratePerMs = this.#rateNow(nowMs) + amount / rateOverMs
    this.usedAtMs = nowMs
    this.#bucket.spend(amount, nowMs)
    this.throttleMs = this.#bucket.waitMs(nowMs)
    return this.throttleMs
  }

  waitMs(nowMs: number): number {
    return this.#bucket.waitMs(nowMs)
  }

  /** Recent rate in units per second. */
  rate(nowMs: number): number {
    return this.#rateNow(nowMs) * msPerSecond
  }

  #rateNow(nowMs: number): number {
    return this.#ratePerMs * Math.exp(-Math.max(0, nowMs - this.usedAtMs) / rateOverMs)
  }
}
