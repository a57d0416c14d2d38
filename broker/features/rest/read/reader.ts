// Reads the partitions of a topic for one request. Owns its offsets, and which partitions may have
// records beyond them. A partition without a leader does not hold up the others.

import type { TopicImage } from '@samsa/controller/image'
import type { BrokerServices } from '../../../protocols/shared/services.ts'
import { isFull, type Room, takeRecords } from '../../../queues/read/page.ts'
import type { PartitionReader } from '../../../queues/read/reader.ts'
import { BrokerError } from '../../../runtime/errors.ts'
import { pause } from '../../../runtime/pause.ts'
import { refuse, topicGone } from '../errors.ts'
import type { PartitionRecord } from '../json/show-record.ts'
import { partitionsPerReaderMax, patienceMs } from '../limits.ts'
import { type Offsets, offsetsIn } from './cursor.ts'

export interface ReaderOptions {
  readonly services: Pick<BrokerServices, 'metadata' | 'clock' | 'timers'>
  readonly reads: PartitionReader
  readonly topic: TopicImage
  /** Empty for all, also those that are added later. */
  readonly partitions: readonly number[]
}

export class Reader {
  readonly offsets: Offsets = new Map()
  readonly #options: ReaderOptions
  /** In the order of their turns. */
  readonly #due = new Set<number>()
  /** Those that a watch has made due. */
  readonly #woken = new Set<number>()
  readonly #failed = new Set<number>()
  readonly #watches = new Map<number, () => void>()
  readonly #wakers = new Set<() => void>()

  constructor(options: ReaderOptions) {
    this.#options = options
  }

  get topic(): TopicImage {
    return this.#options.topic
  }

  get isDue(): boolean {
    return this.#due.size > 0
  }

  /** `from` is earliest, latest, an offset or a cursor. Partitions that a cursor lacks are new. */
  async begin(from: string): Promise<void> {
    const { topic, services } = this.#options
    const partitions = this.#partitions()
    const given = givenOffsets(from, topic, partitions)
    const deadlineMs = given === null ? services.clock.monotonicMs() + patienceMs : 0
    const ends = await Promise.all(
      partitions.map(async (partition) => {
        const end = this.#endOf(partition, deadlineMs)
        return given === null ? end : end.catch(() => -1)
      }),
    )
    // Or a client that always finds records in the first partition would never get the others.
    const first = Math.floor(Math.random() * partitions.length)
    for (const [at, partition] of partitions.entries()) {
      this.offsets.set(partition, (given === null ? ends[at] : given.get(partition)) ?? 0)
    }
    for (const step of partitions.keys()) {
      const at = (first + step) % partitions.length
      const partition = partitions[at] ?? 0
      if (this.offsets.get(partition) !== ends[at]) this.#due.add(partition)
    }
  }

  async #endOf(partition: number, deadlineMs: number): Promise<number> {
    const { topic, reads } = this.#options
    const end = await reads.endOf({ topicId: topic.id, partition }, deadlineMs)
    if (end === null) throw topicGone()
    return end
  }

  #partitions(): readonly number[] {
    const { topic, partitions: chosen, services } = this.#options
    const count = services.metadata().topicsById.get(topic.id)?.partitions.length
    if (count === undefined) throw topicGone()
    if (chosen.some((partition) => partition >= count)) {
      refuse('noPartition', `${topic.name} has the partitions 0 to ${count - 1}`)
    }
    if ((chosen.length || count) > partitionsPerReaderMax) {
      const fix = 'divide them among readers by the parameter partition'
      refuse('invalid', `a reader takes at most ${partitionsPerReaderMax} partitions: ${fix}`)
    }
    return chosen.length > 0 ? [...new Set(chosen)] : Array.from({ length: count }, (_, at) => at)
  }

  /** The next records of the partitions that are due; there may be none. */
  async read(room: Room): Promise<PartitionRecord[]> {
    const records: PartitionRecord[] = []
    for (const partition of Array.from(this.#due)) {
      if (isFull(room)) break
      this.#due.delete(partition)
      try {
        records.push(...(await this.#readOne(partition, room)))
        this.#failed.delete(partition)
      } catch (error) {
        if (!(error instanceof BrokerError)) throw error
        this.#failed.add(partition)
      }
    }
    return records
  }

  async #readOne(partition: number, room: Room): Promise<PartitionRecord[]> {
    const { topic, reads } = this.#options
    const offset = this.offsets.get(partition) ?? 0
    // One who was told of records takes those that are here, and comes back for more.
    const terms = { deadlineMs: 0, recordsWanted: this.#woken.delete(partition) ? 1 : room.records }
    const page = await reads.read({ topicId: topic.id, partition, offset }, terms)
    if (page === null) throw topicGone()
    const { records, nextOffset } = takeRecords(page, offset, room)
    if (page.damagedTo !== null && records.length === 0) {
      refuse('failed', `the batch at offset ${page.to} of partition ${partition} cannot be read`)
    }
    this.offsets.set(partition, nextOffset)
    if (nextOffset < page.log.endOffset) this.#due.add(partition)
    return records.map(({ offset, timestampMs, key, value, headers }) => {
      return { partition, offset, timestampMs, key, value, headers }
    })
  }

  /** The next reads return these records again. */
  giveBack(records: readonly PartitionRecord[]): void {
    for (const { partition, offset } of records.toReversed()) {
      this.offsets.set(partition, offset)
      this.#due.add(partition)
    }
  }

  /** Until a partition is due. */
  async wait(durationMs: number, signal: AbortSignal): Promise<void> {
    const { topic, reads, services } = this.#options
    for (const partition of this.#partitions()) {
      if (this.offsets.has(partition)) continue
      this.offsets.set(partition, 0)
      this.#due.add(partition)
    }
    if (this.isDue || durationMs <= 0) return
    for (const [partition, offset] of this.offsets) {
      if (this.#watches.has(partition)) continue
      const cancel = reads.watch({ topicId: topic.id, partition, offset }, () => {
        this.#watches.delete(partition)
        this.#woken.add(partition)
        this.#due.add(partition)
        for (const wake of this.#wakers) wake()
      })
      this.#watches.set(partition, cancel)
    }
    await pause(services.timers, durationMs, signal, this.#wakers)
  }

  /**
   * Call before a client is told that there are no records. Makes the partitions due whose reads
   * have failed, once their leaders answer. Rejects if one does not.
   */
  async recover(): Promise<void> {
    const deadlineMs = this.#options.services.clock.monotonicMs() + patienceMs
    const failed = [...this.#failed]
    await Promise.all(failed.map((partition) => this.#endOf(partition, deadlineMs)))
    for (const partition of failed) {
      this.#watches.get(partition)?.()
      this.#watches.delete(partition)
      this.#due.add(partition)
    }
  }

  /** Throws if the last read of a partition has failed. */
  checkComplete(): void {
    const [partition] = this.#failed
    if (partition !== undefined) refuse('unavailable', `partition ${partition} cannot be read now`)
  }

  close(): void {
    for (const cancel of this.#watches.values()) cancel()
  }
}

/** Null for `latest`. */
function givenOffsets(from: string, topic: TopicImage, partitions: readonly number[]) {
  if (from === 'latest') return null
  if (from === 'earliest') return new Map<number, number>()
  if (!/^\d{1,15}$/.test(from)) return offsetsIn(from, topic)
  if (partitions.length > 1) refuse('invalid', 'an offset needs a single partition: name one')
  return new Map(partitions.map((partition) => [partition, Number(from)]))
}
