// Keeps the indexes of this node's logs, in the background. The logs take turns, one run at a time,
// so the memory is that of one run. Owns the logs that wait for a turn; only it writes runs.

import { type PartitionLog, wholeLog } from '../../../log/partition-log.ts'
import type { LookUps } from '../../../partition/io/look-up.ts'
import { buildRun } from './build-run.ts'
import { unindexedBytesMax } from './limits.ts'
import type { Range } from './run.ts'
import { listRuns, stretchesOf } from './run-files.ts'

/** What a turn indexes, after it has removed stale files. Only a leader reads the bucket. */
const reaches = ['nothing', 'disk', 'bucket'] as const
export type Reach = (typeof reaches)[number]

export interface Replica {
  readonly log: PartitionLog | null
  readonly isLeader: boolean
}

export interface IndexerOptions {
  readonly lookUps: Pick<LookUps, 'decompressorOf'>
  /** The replica's next turn tries again. */
  readonly onFailed: (log: PartitionLog, error: unknown) => void
}

export class Indexer {
  readonly #options: IndexerOptions
  readonly #waiting = new Map<Replica, Reach>()
  /** As of a log's last turn: where its first run ends, and its last. */
  readonly #ends = new WeakMap<PartitionLog, { first: number; last: number; directory: string }>()
  #working: Promise<void> | null = null
  #isClosed = false

  constructor(options: IndexerOptions) {
    this.#options = options
  }

  /** Resolves when no log has work left. Never rejects. */
  get idle(): Promise<void> {
    return this.#working ?? Promise.resolve()
  }

  want(replica: Replica, reach: Reach): void {
    const known = this.#waiting.get(replica) ?? reach
    this.#waiting.set(replica, reaches.indexOf(known) > reaches.indexOf(reach) ? known : reach)
    this.#working ??= Promise.resolve().then(() => this.#work())
  }

  /** A log without an index costs one listing of its folder. */
  sweep(replicas: Iterable<Replica>): void {
    for (const replica of replicas) {
      const { log } = replica
      if (log === null) continue
      const firstEnd = this.#ends.get(log)?.first ?? 1
      if (wholeLog(log).logStartOffset >= firstEnd) this.want(replica, 'nothing')
    }
  }

  close(): Promise<void> {
    this.#isClosed = true
    return this.idle
  }

  async #work(): Promise<void> {
    for (const [replica, reach] of this.#waiting) {
      this.#waiting.delete(replica)
      const { log, isLeader } = replica
      if (this.#isClosed || log?.online !== true) continue
      const isStopped = () => this.#isClosed || replica.log !== log
      try {
        const now = reach === 'bucket' && !isLeader ? 'disk' : reach
        if (await this.#turn(log, now, isStopped)) this.want(replica, reach)
      } catch (error) {
        if (!isStopped()) this.#options.onFailed(log, error)
      }
    }
    this.#working = null
  }

  /** Resolves with whether it has indexed anything. */
  async #turn(log: PartitionLog, reach: Reach, isStopped: () => boolean): Promise<boolean> {
    const { directory, lastStableOffset: to } = log
    const start = wholeLog(log).logStartOffset
    const from = reach === 'bucket' ? start : Math.max(start, log.logStartOffset)
    const known = this.#ends.get(log)
    if (reach === 'disk' && known?.directory === directory && known.last <= to) {
      if (!(await isLarge(log, { from: Math.max(from, known.last), to }))) return false
    }
    const { runs, stale } = await listRuns(log)
    for (const path of stale) await log.disk.remove(path)
    const first = runs[0]?.to ?? Number.POSITIVE_INFINITY
    this.#ends.set(log, { first, last: 0, directory })
    if (reach === 'nothing' || log.isDiskFull) return false
    for (const gap of stretchesOf(runs, { from, to })) {
      if (gap.run !== null || !(await isLarge(log, gap))) continue
      const source = { log, decompress: this.#options.lookUps.decompressorOf(log) }
      await buildRun(source, { ...gap, after: runs.find((run) => run.to === gap.from), isStopped })
      return true
    }
    this.#ends.set(log, { first, last: runs.at(-1)?.to ?? 0, directory })
    return false
  }
}

async function isLarge(log: PartitionLog, { from, to }: Range): Promise<boolean> {
  if (from >= to) return false
  return (await wholeLog(log).bytesWithin(from, to, unindexedBytesMax)) >= unindexedBytesMax
}
