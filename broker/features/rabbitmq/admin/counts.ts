// Asks the leaders of queues for their counts, and derives rates from earlier answers. Nothing is
// sampled unless somebody asks.

import { forEachLimited } from '@samsa/base/limited-tasks'
import type { MessageStats } from '@samsa/proto/kafka/management'
import type { QueueSpec, QueueStats, Queues } from '../../../queues/push/types.ts'
import type { Clock, Timers } from '../../../runtime/clock.ts'
import { BrokerError } from '../../../runtime/errors.ts'
import { pause } from '../../../runtime/pause.ts'
import { concurrentCountsMax, responseTimeoutMs } from './limits.ts'

export const totals = [
  ['publish', 'published'],
  ['deliver_get', 'delivered'],
  ['redeliver', 'redelivered'],
  ['ack', 'acked'],
  ['dead_letter', 'deadLettered'],
] as const

/** The times over which a rate is measured. */
const spanMsMin = 1_000
const spanMsMax = 120_000

interface Sample {
  readonly atMs: number
  readonly stats: QueueStats
  readonly rates: MessageStats | null
  /** Of its length, per second. */
  readonly growth: number | null
}

export type Counted = Omit<Sample, 'atMs'>

export class Counts {
  readonly #queues: Pick<Queues, 'stats'>
  readonly #time: { readonly clock: Clock; readonly timers: Timers }
  readonly #samples = new WeakMap<QueueSpec, Sample>()

  constructor(queues: Pick<Queues, 'stats'>, time: { clock: Clock; timers: Timers }) {
    this.#queues = queues
    this.#time = time
  }

  /** Lacks the queues whose leaders do not answer. */
  async of(queues: readonly QueueSpec[]): Promise<Map<QueueSpec, Counted>> {
    const counted = new Map<QueueSpec, Counted>()
    await forEachLimited(queues, Math.min(queues.length, concurrentCountsMax), async (queue) => {
      try {
        const stats = await this.#queues.stats(queue.id, responseTimeoutMs)
        counted.set(queue, { ...this.#sample(queue, stats), stats })
      } catch (error) {
        if (!(error instanceof BrokerError)) throw error
      }
    })
    return counted
  }

  /** Asks again after a second if a rate is not known yet. */
  async withRates(queues: readonly QueueSpec[]): Promise<Map<QueueSpec, Counted>> {
    const first = await this.of(queues)
    if ([...first.values()].every(({ rates }) => rates !== null)) return first
    // Timers can be early by the clock.
    await pause(this.#time.timers, spanMsMin + 20)
    return this.of([...first.keys()])
  }

  #sample(queue: QueueSpec, stats: QueueStats): Sample {
    const atMs = this.#time.clock.monotonicMs()
    const last = this.#samples.get(queue)
    if (last !== undefined && atMs - last.atMs < spanMsMin) return last
    const rates = last === undefined ? null : ratesOf(last.stats, stats, atMs - last.atMs)
    const growth =
      last && rates ? ((lengthOf(stats) - lengthOf(last.stats)) * 1_000) / (atMs - last.atMs) : null
    const sample = { atMs, stats, rates, growth }
    this.#samples.set(queue, sample)
    return sample
  }
}

export function lengthOf({ ready, unacked, paused, refused }: QueueStats): number {
  return ready + unacked + paused + refused
}

function ratesOf(from: QueueStats, to: QueueStats, spanMs: number): MessageStats | null {
  // Totals start again at a new leader.
  if (spanMs > spanMsMax || totals.some(([, key]) => to[key] < from[key])) return null
  const rates: MessageStats = {}
  for (const [name, key] of totals) {
    rates[`${name}_details`] = { rate: ((to[key] - from[key]) * 1_000) / spanMs }
  }
  return rates
}
