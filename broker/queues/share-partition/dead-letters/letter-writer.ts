// Writes the dead letters of one share partition (KIP-1191), a batch at a time, and retries until
// each is committed, or a few times if the group allows losing them. The producer id is the same on
// every leader, so a new leader learns from the dead-letter topic which letters its predecessor
// wrote last. Owns that producer; the share partition archives the records afterwards.

import { createHash } from 'node:crypto'
import { backoffMs } from '@samsa/base/backoff'
import { batchHeaderBytes } from '@samsa/proto/record/batch'
import { encodeBatch, type RecordInput } from '@samsa/proto/record/batch-builder'
import { digestProducerId } from '@samsa/proto/record/digest-producers'
import { jobGroupOf } from '@samsa/proto/record/jobs'
import type { DeadLetterSettings, ShareGroupSettings } from '../../../config/share-groups.ts'
import type { Persister, SharePartitionKey } from '../../../coordinator/share/persister.ts'
import type { DecompressBatch, PartitionLog } from '../../../log/partition-log.ts'
import type { AppendedOnce, AppendOnceRequest } from '../../../partition/io/append-once.ts'
import type { Clock, Timers } from '../../../runtime/clock.ts'
import { BrokerError } from '../../../runtime/errors.ts'
import {
  deadJobBytesMax,
  deadLetterAttemptsMax,
  deadLetterBytesMax,
  deadLetterHopsMax,
  deadLetterRetryMsMax,
  deadLettersPerBatchMax,
  retryMs,
} from '../limits.ts'
import type { ShareMetrics } from '../share-metrics.ts'
import type { OffsetRange } from '../types.ts'
import type { Run } from '../window.ts'
import {
  acceptable,
  deadLetter,
  hopsOf,
  type Origin,
  type Original,
  offsetsIn,
} from './dead-letter.ts'
import { originals } from './originals.ts'

export interface DeadLetterTopic {
  readonly id: string
  readonly partitions: number
  /** max.message.bytes */
  readonly batchBytesMax: number
  /** Whether headers can hold or expire its records: queue.enable, delivery.target. */
  readonly isQueue: boolean
}

export interface DeadLetterTopics {
  /** Returns the topic, created if that is allowed; or a text that says why it cannot be used. */
  find(name: string): Promise<DeadLetterTopic | string>
  /** Whether records of the topic may be dead letters themselves, also forwarded ones. */
  hasDeadLetters(name: string): boolean
  /** Rejects if the batch is refused or the outcome is unknown. */
  append(request: AppendOnceRequest): Promise<AppendedOnce>
  /** Reports a failed attempt to write a group's dead letters. */
  onProblem(group: string, topic: string, problem: string): void
}

export interface DeadLetterWriterOptions {
  readonly key: SharePartitionKey
  /** Distinguishes the state from a reinitialized one: both may give up the same offsets. */
  readonly stateEpoch: number
  readonly topic: string
  readonly partition: { readonly leaderEpoch: number }
  readonly persister: Pick<Persister, 'read'>
  readonly log: PartitionLog
  readonly decompressBatch: DecompressBatch
  readonly settings: () => Pick<ShareGroupSettings, 'deadLetters' | 'deliveryCountLimit'>
  readonly topics: DeadLetterTopics
  readonly clock: Clock
  readonly timers: Timers
  readonly metrics: ShareMetrics
  readonly errorOf?: (offset: number) => string | undefined
}

export type Due = Pick<Run, 'first' | 'last' | 'deliveries' | 'reason'>

/** Letters are changed only after their topic has refused them: see `acceptable`. */
type Form = 'copied' | 'acceptable'

/** A batch of dead letters and the offsets that it covers, including those that get no letter. */
interface Letters {
  readonly records: RecordInput[]
  readonly ranges: OffsetRange[]
}

/** The optional members are those of a queue's writer, which goes on around refused letters. */
export interface LetterWriter extends Pick<DeadLetterWriter, 'write' | 'close'> {
  readonly refusedCount?: number
  /** Returns the records whose letters it no longer tries to write. */
  dropRefused?(): readonly OffsetRange[]
  /** More letters may have become due during `write`. */
  onChange?(): void
}

export class DeadLetterWriter {
  readonly #options: DeadLetterWriterOptions
  readonly #origin: Origin
  readonly #producerId: number
  readonly #leaderEpoch: number
  /** Where the last batch went, and its last offset. */
  #last = { topicId: '', partition: 0, offset: -1 }
  #isClosed = false
  #endPause = () => {}

  constructor(options: DeadLetterWriterOptions) {
    const { key, topic, stateEpoch } = options
    this.#options = options
    this.#origin = { group: key.groupId, topic, topicId: key.topicId, partition: key.partition }
    this.#producerId = producerIdOf(key, stateEpoch)
    this.#leaderEpoch = options.partition.leaderEpoch
  }

  /**
   * Resolves with the records that can be archived: their dead letters are committed, or they get
   * none. Empty once the writer is closed.
   */
  async write(runs: readonly Due[]): Promise<readonly OffsetRange[]> {
    const { settings, topics, metrics } = this.#options
    // Copied, because the window keeps changing its runs: merged ones would overlap.
    const due = runs.map((run) => ({ ...run }))
    for (let failures = 0; !this.#isClosed;) {
      const { deadLetters } = settings()
      if (deadLetters === null || deadLetters.topic === this.#origin.topic) return due
      metrics.of(this.#origin.group).deadLetterWrites++
      const result = await this.#attempt(due, deadLetters)
      if (typeof result !== 'string') return result
      if (this.#isClosed) break
      failures++
      metrics.of(this.#origin.group).failedDeadLetterWrites++
      topics.onProblem(this.#origin.group, deadLetters.topic, result)
      if (deadLetters.archivesOnFailure && failures >= deadLetterAttemptsMax) return due
      await this.#pause(backoffMs(failures - 1, [retryMs, deadLetterRetryMsMax]))
    }
    return []
  }

  close(): void {
    this.#isClosed = true
    this.#endPause()
  }

  #pause(delayMs: number): Promise<void> {
    return new Promise((resolve) => {
      if (this.#isClosed) return resolve()
      const timer = this.#options.timers.schedule(delayMs, resolve)
      this.#endPause = () => {
        timer.cancel()
        resolve()
      }
    })
  }

  /** Returns the finished ranges, or a text that says why the attempt failed. */
  async #attempt(
    due: readonly Due[],
    settings: DeadLetterSettings,
    form: Form = 'copied',
  ): Promise<readonly OffsetRange[] | string> {
    const { topics, metrics } = this.#options
    try {
      const topic = await topics.find(settings.topic)
      if (typeof topic === 'string') return topic
      const letters = await this.#build(due, settings, topic, form)
      if (letters.records.length === 0) return letters.ranges
      const producer = { producerId: this.#producerId, producerEpoch: 0, baseSequence: 0 }
      const records = encodeBatch(letters.records, producer)
      const target = { topicId: topic.id, partition: this.#origin.partition % topic.partitions }
      // Up to three tries: the first may return an earlier leader's batch, and the second may
      // report that this batch is no longer in the log.
      for (let tries = 0; tries < 3 && !this.#isClosed; tries++) {
        const afterOffset = this.#lastAt(target)
        const { lastOffset, other } = await topics.append({ ...target, records, afterOffset })
        const done = other === null ? letters.ranges : among(due, offsetsIn(other, this.#origin))
        const refusal = done.length === 0 ? await this.#refusal() : null
        if (refusal !== null) return refusal
        this.#last = { ...target, offset: lastOffset }
        if (other === null) metrics.of(this.#origin.group).deadLetters += letters.records.length
        if (done.length > 0) return done
      }
      return 'another node writes them, too'
    } catch (error) {
      if (!(error instanceof BrokerError)) return String(error)
      const isInvalid = error.kafkaError === 'INVALID_RECORD' && form === 'copied'
      if (isInvalid) return this.#attempt(due, settings, 'acceptable')
      return `${error.kafkaError}: ${error.message}`
    }
  }

  /**
   * Returns a reason to stop if the state store refuses this leader. An unknown batch may come from
   * a newer leader that has already written these letters; only the store knows if there is one.
   */
  async #refusal(): Promise<string | null> {
    const { persister, key } = this.#options
    const state = await persister.read(key, this.#leaderEpoch)
    return typeof state === 'string' ? `${state}: another node may lead the partition` : null
  }

  #lastAt({ topicId, partition }: Pick<AppendOnceRequest, 'topicId' | 'partition'>): number {
    const { offset, ...target } = this.#last
    return target.topicId === topicId && target.partition === partition ? offset : -1
  }

  async #build(
    due: readonly Due[],
    { copiesRecords }: DeadLetterSettings,
    { batchBytesMax, isQueue: isForQueue }: DeadLetterTopic,
    form: Form,
  ): Promise<Letters> {
    const { clock, log, decompressBatch, topics, settings, errorOf } = this.#options
    const mayHaveHops = topics.hasDeadLetters(this.#origin.topic)
    const letters: Letters = { records: [], ranges: [] }
    const bytesMax = Math.min(batchBytesMax, deadLetterBytesMax) - batchHeaderBytes
    // A queue deletes the original soon, so its letter is all that is left of a job.
    const isJob = this.#origin.group === jobGroupOf(this.#origin.topic)
    const letterBytesMax = Math.max(batchBytesMax, isJob ? deadJobBytesMax : 0) - batchHeaderBytes
    const timestampMs = clock.nowMs()
    let bytes = 0
    const isRead = copiesRecords || mayHaveHops
    const found = new Ascending(isRead ? originals(log, due, decompressBatch) : null)
    for (const { first, last, deliveries, reason } of due) {
      const guessed = deliveries >= settings().deliveryCountLimit ? 'delivery_limit' : 'rejected'
      for (let offset = first; offset <= last; offset++) {
        const read = await found.at(offset)
        // On other topics the header comes from a client, and is ignored.
        const hops = (mayHaveHops ? hopsOf(read?.headers ?? []) : 0) + 1
        const givenUp = { offset, deliveries, reason: reason ?? guessed, error: errorOf?.(offset) }
        const letterOf = (original: Original | null) => {
          const built = deadLetter(this.#origin, givenUp, { original, hops, isForQueue })
          return form === 'copied' ? built : acceptable(built, this.#origin, offset)
        }
        let letter = letterOf(copiesRecords ? read : null)
        // If too large, drop the copy: the headers still locate the original.
        if (sizeOf(letter) > letterBytesMax) letter = letterOf(null)
        bytes += sizeOf(letter)
        const isFull = bytes > bytesMax || letters.records.length === deadLettersPerBatchMax
        if (isFull && letters.records.length > 0) return letters
        // More hops mean that topics pass their dead letters around in a cycle.
        if (hops <= deadLetterHopsMax) letters.records.push({ ...letter, timestampMs })
        letters.ranges.push({ first: offset, last: offset })
      }
    }
    return letters
  }
}

/** Looks at all due records: an earlier leader may have begun its batch at any of them. */
function among(due: readonly Due[], offsets: ReadonlySet<number>): OffsetRange[] {
  return [...offsets]
    .filter((offset) => due.some(({ first, last }) => offset >= first && offset <= last))
    .map((offset) => ({ first: offset, last: offset }))
}

function producerIdOf(
  { groupId, topicId, partition }: SharePartitionKey,
  stateEpoch: number,
): number {
  const text = `${groupId}:${topicId}:${partition}:${stateEpoch}`
  return digestProducerId(createHash('sha256').update(text).digest())
}

/** An upper bound of the record's size in a batch. */
export function sizeOf({ key, value, headers = [] }: RecordInput): number {
  const partBytes = 5
  let size = 30 + (key?.length ?? 0) + (value?.length ?? 0)
  for (const { key: name, value: text } of headers) {
    size += 2 * partBytes + Buffer.byteLength(name) + (text?.length ?? 0)
  }
  return size
}

/** Looks up records in a stream that is ordered by offset. Ask for ascending offsets only. */
class Ascending {
  readonly #source: AsyncGenerator<readonly [offset: number, Original], void, void> | null
  #next: readonly [offset: number, Original] | null = null
  #isOver: boolean

  constructor(source: AsyncGenerator<readonly [offset: number, Original], void, void> | null) {
    this.#source = source
    this.#isOver = source === null
  }

  async at(offset: number): Promise<Original | null> {
    while (!this.#isOver && (this.#next?.[0] ?? -1) < offset) {
      const result = await this.#source?.next()
      if (result === undefined || result.done === true) this.#isOver = true
      else this.#next = result.value
    }
    return this.#next?.[0] === offset ? this.#next[1] : null
  }
}
