// The counts of a broker's logs. Each is made when it is first asked for, and ends with its log.

import { LimitedTasks } from '@samsa/base/limited-tasks'
import type { FilterSyntax } from '../../../config/filter/syntax.ts'
import type { PartitionLog } from '../../../log/partition-log.ts'
import { compileFilter } from '../../filter/compile.ts'
import type { CountReadsOptions } from './count-reads.ts'
import { LetterCounts } from './letter-counts.ts'
import { RecordCounts } from './record-counts.ts'

/** Of all logs of a broker. */
const concurrentCountReadsMax = 2

interface Counts {
  committed?: RecordCounts
  uncommitted?: RecordCounts
  /** A change of the group's configs makes a new syntax. */
  filtered?: WeakMap<FilterSyntax, RecordCounts>
  letters?: LetterCounts
}

export class LogCounts {
  readonly #options: CountReadsOptions
  readonly #logs = new WeakMap<PartitionLog, Counts>()

  constructor({ lookUps, clock, timers }: Omit<CountReadsOptions, 'turns'>) {
    this.#options = { lookUps, clock, timers, turns: new LimitedTasks(concurrentCountReadsMax) }
  }

  /** Groups without a filter share one count. */
  records(log: PartitionLog, committed: boolean, syntax: FilterSyntax | null = null): RecordCounts {
    const [counts, level] = [this.#of(log), committed ? 'committed' : 'uncommitted'] as const
    if (syntax !== null) {
      counts.filtered ??= new WeakMap()
      const filtered =
        counts.filtered.get(syntax) ??
        new RecordCounts(log, committed, { ...this.#options, filter: compileFilter(syntax) })
      counts.filtered.set(syntax, filtered)
      return filtered
    }
    counts[level] ??= new RecordCounts(log, committed, this.#options)
    return counts[level]
  }

  letters(log: PartitionLog): LetterCounts {
    const counts = this.#of(log)
    counts.letters ??= new LetterCounts(log, this.#options)
    return counts.letters
  }

  /**
   * Of a consumer group, whose isolation level no broker knows. Aborted records are no work. Those
   * behind an open transaction are, so that a transaction which hangs shows as lag.
   */
  async lag(log: PartitionLog, offset: number): Promise<number> {
    const { lastStableOffset: stable, highWatermark: end } = log
    const [decided, open] = await Promise.all([
      this.records(log, true).records(offset, stable),
      stable < end ? this.records(log, false).records(Math.max(offset, stable), end) : 0,
    ])
    return decided + open
  }

  #of(log: PartitionLog): Counts {
    const counts = this.#logs.get(log) ?? {}
    this.#logs.set(log, counts)
    return counts
  }
}
