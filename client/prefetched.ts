// The records that a worker has received, and its application has not taken. A broker neither
// counts their deliveries nor lets their locks expire until they are started. So a record is handed
// out only once the broker has confirmed its start: one that crashes the process always counts.

import { setInterval } from '@samsa/base/timers'
import { AcknowledgeType } from '@samsa/proto/grpc/gen/storage'
import type { Lock } from './kept-locks.ts'
import { startAheadMs, startStaleMs } from './limits.ts'
import type { WorkLink } from './work-link.ts'

export interface Arrived {
  readonly link: Pick<WorkLink, 'acknowledge' | 'taken'>
  readonly lock: Lock
  readonly lockDurationMs: number
}

export interface PrefetchedOptions {
  /** Called when `take` may have another result. */
  readonly onChange: () => void
  /** Called when records have waited so long that they were left to other workers. */
  readonly onReturned: () => void
  /** That time, if it is shorter than a lock. */
  readonly waitMsMax?: number | undefined
}

interface Entry<T> {
  readonly arrived: T
  /** When it came. */
  readonly sinceMs: number
  isStarted: boolean
}

export class Prefetched<T extends Arrived> {
  readonly #options: PrefetchedOptions
  #entries: Entry<T>[] = []
  #isStarting = false
  /** When the last start was confirmed, and how many of its records were taken. */
  #startedMs = 0
  #takenCount = 0
  /** How many records the next start may name. */
  #startCount = 1
  #timer: NodeJS.Timeout | null = null

  constructor(options: PrefetchedOptions) {
    this.#options = options
  }

  /** Whether the application could take more records with its next start than there are. */
  get isShort(): boolean {
    return this.#entries.length < this.#startCount
  }

  add(records: readonly T[]): void {
    const sinceMs = performance.now()
    for (const arrived of records) this.#entries.push({ arrived, sinceMs, isStarted: false })
    this.#timer ??= setInterval(() => this.#tend(), startStaleMs).unref()
  }

  /** The next record for the application; undefined if it must wait for `onChange`, or for more. */
  take(): T | undefined {
    if (this.#isStarting) return undefined
    this.#deferIfStale()
    const [next] = this.#entries
    if (next === undefined || !next.isStarted) {
      this.#measure()
      // It never rejects.
      if (next !== undefined) void this.#start()
      return undefined
    }
    this.#entries.shift()
    this.#takenCount++
    next.arrived.link.taken()
    return next.arrived
  }

  /** Forgets records whose locks are in doubt. They are delivered again. */
  drop(applies: (arrived: T) => boolean): void {
    this.#remove(this.#entries.filter(({ arrived }) => applies(arrived)))
  }

  /** Call before the streams end, which returns the records. */
  close(): void {
    this.#defer()
    this.#entries = []
    this.#stopTimer()
  }

  /** Each start costs a round trip, so a fast application gets several records for one. */
  #measure(): void {
    if (this.#takenCount === 0) return
    const eachMs = (performance.now() - this.#startedMs) / this.#takenCount
    const most = Math.max(this.#startCount, 2 * this.#takenCount)
    this.#startCount = Math.max(1, Math.min(most, Math.floor(startAheadMs / eachMs)))
    this.#takenCount = 0
  }

  async #start(): Promise<void> {
    // A record that has come before starts alone: it may be the one that crashes its workers.
    const some = this.#entries.slice(0, this.#startCount)
    const apart = some.findIndex(({ arrived }) => arrived.lock.deliveryCount > 1)
    const chosen = some.slice(0, apart < 0 ? some.length : Math.max(1, apart))

    for (const entry of chosen) entry.isStarted = true
    this.#isStarting = true
    await this.#acknowledge(chosen, AcknowledgeType.ACKNOWLEDGE_START)
    this.#isStarting = false
    this.#startedMs = performance.now()
    this.#options.onChange()
  }

  #deferIfStale(): void {
    if (this.#entries[0]?.isStarted && performance.now() - this.#startedMs > startStaleMs) {
      this.#defer()
    }
  }

  #defer(): void {
    const started = this.#entries.filter(({ isStarted }) => isStarted)
    for (const entry of started) entry.isStarted = false
    // It never rejects.
    void this.#acknowledge(started, AcknowledgeType.ACKNOWLEDGE_DEFER)
  }

  #tend(): void {
    const [oldest] = this.#entries
    if (oldest === undefined) return this.#stopTimer()
    if (this.#isStarting) return
    this.#deferIfStale()
    const waitMsMax = Math.min(this.#options.waitMsMax ?? Infinity, oldest.arrived.lockDurationMs)
    if (performance.now() - oldest.sinceMs > waitMsMax) this.returnAll()
  }

  /** A slow or hung application must not keep records from others. All go, to keep their order. */
  returnAll(): void {
    this.#defer()
    const unseen = this.#entries
    // It never rejects.
    void this.#acknowledge(unseen, AcknowledgeType.ACKNOWLEDGE_RETURN)
    this.#remove(unseen)
    this.#options.onReturned()
  }

  /** Forgets the records that a broker refuses: this worker no longer has their locks. */
  async #acknowledge(entries: readonly Entry<T>[], type: number): Promise<void> {
    const told = rangesOf(entries).map(({ link, lock, members }) =>
      link.acknowledge({ ...lock, type }).catch(() => this.#remove(members)),
    )
    await Promise.all(told)
  }

  #remove(entries: readonly Entry<T>[]): void {
    const gone = new Set(entries)
    for (const entry of this.#entries) if (gone.has(entry)) entry.arrived.link.taken()
    this.#entries = this.#entries.filter((entry) => !gone.has(entry))
  }

  #stopTimer(): void {
    if (this.#timer !== null) clearInterval(this.#timer)
    this.#timer = null
  }
}

interface Range<T> {
  readonly link: Arrived['link']
  lock: Lock
  readonly members: Entry<T>[]
}

/** Joins neighbours, so that one acknowledgement names them. */
function rangesOf<T extends Arrived>(entries: readonly Entry<T>[]): Range<T>[] {
  const ranges: Range<T>[] = []
  for (const entry of entries) {
    const { link, lock } = entry.arrived
    const last = ranges.at(-1)
    if (last?.link === link && continues(last.lock, lock)) {
      last.lock = { ...last.lock, lastOffset: lock.lastOffset }
      last.members.push(entry)
    } else ranges.push({ link, lock, members: [entry] })
  }
  return ranges
}

function continues(before: Lock, next: Lock): boolean {
  return (
    before.topicId === next.topicId &&
    before.partition === next.partition &&
    before.deliveryCount === next.deliveryCount &&
    before.lastOffset + 1 === next.firstOffset
  )
}
