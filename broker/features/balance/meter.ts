// Measures this broker: the time of its main thread, and the traffic of its partitions. Owns the
// latest samples. The logs count for themselves, so only a sample looks at all partitions.

import { leaderWeight } from '@samsa/kafka-client/plan/traffic'
import type { MeasuredBroker, PartitionTraffic } from '@samsa/proto/kafka/describe-load'
import type { LogActivity } from '../../log/partition-log.ts'
import type { Partition } from '../../partition/replica/partition.ts'
import type { ThreadTimes } from '../../runtime/thread-times.ts'
import { samplesPerWindow } from './limits.ts'

/** Only the busiest are reported, which bounds the work of the broker that decides. */
const reportedPartitionsMax = 1_000

export interface Stats extends Pick<MeasuredBroker, 'cpuFraction' | 'busyFraction'> {
  readonly partitions: readonly (PartitionTraffic & { readonly sizeBytes: number })[]
}

interface Sample {
  readonly from: ThreadTimes
  /** Followers are included, so that a new leader knows the writes at once. */
  readonly activities: ReadonlyMap<Partition, LogActivity>
}

export class Meter {
  readonly #times: () => ThreadTimes
  readonly #samples: Sample[] = []
  #last: ThreadTimes

  constructor(times: () => ThreadTimes) {
    this.#times = times
    this.#last = times()
  }

  sample(partitions: Iterable<Partition>): void {
    const activities = new Map<Partition, LogActivity>()
    for (const partition of partitions) {
      const activity = partition.log?.takeActivity?.()
      if (activity) activities.set(partition, activity)
    }
    const from = this.#last
    this.#last = this.#times()
    this.#samples.push({ from, activities })
    if (this.#samples.length > samplesPerWindow) this.#samples.shift()
  }

  /** Over the latest `count` samples. */
  fractions(count = samplesPerWindow): Omit<Stats, 'partitions'> {
    const [from, to] = [this.#samples.slice(-count)[0]?.from ?? this.#last, this.#last]
    const fractionOf = (ms: number) => Math.min(1, ms / Math.max(1, to.atMs - from.atMs))
    const cpuFraction = fractionOf(to.cpuMs - from.cpuMs)
    // The event loop counts the kernel's work in its poll as idle.
    return { cpuFraction, busyFraction: Math.max(cpuFraction, fractionOf(to.busyMs - from.busyMs)) }
  }

  /** Null if there is no sample, or the latest is older than `ageMaxMs`. */
  stats(ageMaxMs: number): Stats | null {
    const [first] = this.#samples
    if (first === undefined || this.#times().atMs - this.#last.atMs > ageMaxMs) return null
    const seconds = Math.max(1, this.#last.atMs - first.from.atMs) / 1000
    const rates = new Map<Partition, LogActivity>()
    for (const { activities } of this.#samples) {
      for (const [partition, activity] of activities) {
        if (!partition.isLeader) continue
        const rate = rates.get(partition) ?? { writes: 0, writtenBytes: 0, reads: 0, readBytes: 0 }
        for (const field of fields) rate[field] += activity[field] / seconds
        rates.set(partition, rate)
      }
    }
    const partitions = Array.from(rates, ([{ topic, index, log }, rate]) => {
      return { topic, index, ...rate, sizeBytes: log?.sizeBytes ?? 0 }
    })
    partitions.sort((a, b) => leaderWeight(b) - leaderWeight(a))
    return { ...this.fractions(), partitions: partitions.slice(0, reportedPartitionsMax) }
  }
}

const fields = ['writes', 'writtenBytes', 'reads', 'readBytes'] as const
