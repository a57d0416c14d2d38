// Reads the committed records of any partition from its leader, for all protocols of this node.
// Owns the reads in progress and the pages that they leave: readers of one offset share one call,
// also at the end of a log, where a wait at the leader cannot be cancelled.

import { LimitedTasks } from '@samsa/base/limited-tasks'
import type { PartitionImage } from '@samsa/controller/image'
import type { DecompressBatch } from '../../log/partition-log.ts'
import type { ReadCall, TopicIdPartition } from '../../peer/gateway/leader.ts'
import { Leaders, type LeadersOptions } from '../../peer/gateway/leaders.ts'
import { readWaitMsMax } from '../../peer/gateway/limits.ts'
import type { AnyPartition } from '../../peer/gateway/partitions.ts'
import { assert } from '../../runtime/assert.ts'
import { InFlightMap } from '../../runtime/in-flight-map.ts'
import { nextIteration } from '../../runtime/time-slices.ts'
import type { ReadCache, Shelf } from './cache.ts'
import { concurrentReadsMax, readBytes, watchPatienceMs } from './limits.ts'
import { openPage, type Page } from './page.ts'

export interface Position extends TopicIdPartition {
  readonly offset: number
}

/**
 * It has the offset that was asked for, or is empty at the end of the log. It begins later if
 * retention has deleted that offset, and lies before it if the log has lost its end.
 */
export interface LogPage extends Page {
  /** As the leader has last told them, which may have been after the page was read. */
  readonly log: { readonly startOffset: number; readonly endOffset: number }
  /** The log went on after the page when that was read. */
  readonly hasMore: boolean
}

export interface ReadTerms extends Partial<Pick<ReadCall, 'maxBytes' | 'containing'>> {
  /** The longest wait at the end of the log. An empty page may come earlier. */
  readonly waitMs?: number
  /** A cached page that has fewer records is not used if the log may have grown since. */
  readonly recordsWanted?: number
  /** Attempts are repeated until then, by default for 30 s. There is at least one. */
  readonly deadlineMs?: number | undefined
}

export interface ReaderOptions extends LeadersOptions, Pick<AnyPartition, 'read'> {
  readonly cache: ReadCache
  readonly decompressorOf: (topicId: string) => DecompressBatch
}

/** A partition under one leader. Another leader may have other records at the same offsets. */
class KnownLog {
  startOffset = 0
  /** Null until the leader has answered. */
  knownEnd: number | null = null
  readonly pages: Shelf<LogPage> = []
  /** Both by offset. */
  readonly reads = new InFlightMap<number, Promise<LogPage>>()
  readonly waits = new InFlightMap<number, Promise<LogPage>>()
  /** The request for the end that is not sent yet. */
  nextEnd: Promise<number> | null = null
  readonly led: PartitionImage

  constructor(led: PartitionImage) {
    this.led = led
  }

  get endOffset(): number {
    return this.knownEnd ?? 0
  }
}

/** Whether a read at the offset has had nothing to tell. */
export const isEmptyAt = ({ from, to, damagedTo }: Page, offset: number) =>
  from === offset && to === offset && damagedTo === null

export class PartitionReader {
  readonly #options: ReaderOptions
  readonly #leaders: Leaders
  /** By topic id and partition. */
  readonly #logs = new Map<string, Map<number, KnownLog>>()
  /** By leader, so that one that hangs holds up no other. */
  readonly #turns = new Map<number, LimitedTasks>()
  readonly #watchers = new InFlightMap<string, Set<() => void>>()

  constructor(options: ReaderOptions) {
    this.#options = options
    this.#leaders = new Leaders(options)
  }

  /** Null if the partition does not exist. Rejects with a BrokerError. */
  async read(position: Position, terms: ReadTerms = {}): Promise<LogPage | null> {
    const attempt = (led: PartitionImage) =>
      this.#share(this.#logOf(position, led), position, terms)
    return (
      this.cached(position, terms.recordsWanted) ??
      (await this.#leaders.call(position, attempt, terms.deadlineMs))
    )
  }

  cached({ topicId, partition, offset }: Position, recordsWanted = 1): LogPage | undefined {
    const log = this.#logs.get(topicId)?.get(partition)
    if (log === undefined || offset < log.startOffset) return undefined
    const page = this.#options.cache.find(log.pages, offset)
    return page && (page.hasMore || page.to - offset >= recordsWanted) ? page : undefined
  }

  /** As far as this node knows. */
  isAtEnd({ topicId, partition, offset }: Position): boolean {
    return offset >= (this.#logs.get(topicId)?.get(partition)?.knownEnd ?? Infinity)
  }

  /** Past all that was confirmed before the call. Otherwise like `read`. */
  endOf(place: TopicIdPartition, deadlineMs?: number): Promise<number | null> {
    const ask = async (log: KnownLog) => {
      await nextIteration()
      log.nextEnd = null
      const beyond = { ...place, offset: Number.MAX_SAFE_INTEGER }
      return (await this.#call(log, beyond, { maxBytes: 0 })).endOffset
    }
    const attempt = (led: PartitionImage) => {
      const log = this.#logOf(place, led)
      log.nextEnd ??= ask(log)
      return log.nextEnd
    }
    return this.#leaders.call(place, attempt, deadlineMs)
  }

  /** Calls `onChange` once, when a read has something to tell. Returns a function that cancels. */
  watch(position: Position, onChange: () => void): () => void {
    const key = `${position.topicId}:${position.partition}:${position.offset}`
    const known = this.#watchers.get(key)
    const watchers = (known ?? new Set()).add(onChange)
    const wait = async () => {
      this.#watchers.set(key, watchers)
      while (watchers.size > 0) {
        const deadlineMs = this.#options.clock.monotonicMs() + watchPatienceMs
        // The readers meet the error in their own reads.
        const page = await this.read(position, { waitMs: readWaitMsMax, deadlineMs }).catch(
          () => {},
        )
        if (!page || !isEmptyAt(page, position.offset)) break
      }
      this.#watchers.delete(key)
      if (!this.#leaders.isClosed) for (const watcher of watchers) watcher()
    }
    // It never rejects.
    if (known === undefined) void wait()
    return () => watchers.delete(onChange)
  }

  async #share(log: KnownLog, position: Position, terms: ReadTerms): Promise<LogPage> {
    const { offset } = position
    if (terms.containing !== undefined) return this.#load(log, position, terms)
    const waits = (terms.waitMs ?? 0) > 0 && this.isAtEnd(position)
    const running = waits ? log.waits : log.reads
    const joined = await running.get(offset)
    // A read that began before this one may have missed a record that was confirmed in between.
    if (joined && (waits || !isEmptyAt(joined, offset))) return joined
    const load = async () =>
      this.cached(position, terms.recordsWanted) ??
      (await this.#load(log, position, waits ? terms : { ...terms, waitMs: 0 }))
    const reading =
      running.get(offset) ??
      (waits ? load() : this.#turnsAt(log.led.leader).run(load)).finally(() =>
        running.delete(offset),
      )
    running.set(offset, reading)
    return reading
  }

  async #load(log: KnownLog, position: Position, terms: ReadTerms): Promise<LogPage> {
    const { cache, decompressorOf } = this.#options
    const { offset, endOffset, bytes, ...read } = await this.#call(log, position, terms)
    const opened = await openPage(offset, { ...read, records: bytes[0] }, (batch) =>
      decompressorOf(position.topicId)(batch),
    )
    const page = { ...opened, log, hasMore: opened.to < endOffset }
    const isStuck = page.to === offset && page.hasMore && page.damagedTo === null
    assert(!isStuck, 'a read before the end of a log has made no progress')
    const isWhole = terms.containing === undefined
    if (isWhole && page.to > offset && !this.#leaders.isClosed) cache.add(log.pages, page)
    return page
  }

  async #call(log: KnownLog, { topicId, partition, offset }: Position, terms: ReadTerms) {
    const { maxBytes = readBytes, waitMs = 0, containing } = terms
    const call = { topicId, partition, offset, maxBytes, waitMs, containing, committed: true }
    const response = await this.#options.read(call)
    // Other records will get the offsets that the log has lost.
    const hasLostEnd = response.endOffset <= offset && response.endOffset < log.endOffset
    if (hasLostEnd) this.#options.cache.forget(log.pages)
    log.knownEnd = Math.max(response.endOffset, hasLostEnd ? 0 : log.endOffset)
    log.startOffset = response.startOffset
    return response
  }

  #logOf({ topicId, partition }: TopicIdPartition, led: PartitionImage): KnownLog {
    const logs = this.#logs.get(topicId) ?? new Map<number, KnownLog>()
    const known = logs.get(partition)
    const log = known?.led.leaderEpoch === led.leaderEpoch ? known : new KnownLog(led)
    this.#logs.set(topicId, logs.set(partition, log))
    return log
  }

  #turnsAt(leader: number): LimitedTasks {
    const turns = this.#turns.get(leader) ?? new LimitedTasks(concurrentReadsMax)
    this.#turns.set(leader, turns)
    return turns
  }

  onMetadata(): void {
    const { topicsById } = this.#options.image()
    for (const [topicId, logs] of this.#logs) {
      const partitions = topicsById.get(topicId)?.partitions
      if (partitions === undefined) this.#logs.delete(topicId)
      for (const [index, { led }] of logs) {
        if (partitions?.[index]?.leaderEpoch !== led.leaderEpoch) logs.delete(index)
      }
    }
    this.#leaders.onMetadata()
  }

  close(): void {
    this.#leaders.close()
  }
}
