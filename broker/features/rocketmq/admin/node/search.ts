// Finds records in a topic without an index: it reads all queues from their ends backwards, for a
// limited time. Leaders leave out batches that lack the text. Owns the count of running searches.

import type { TopicImage } from '@samsa/controller/image'
import { forEachLimited } from '@samsa/proto/limited-tasks'
import type { DecodedRecord } from '@samsa/proto/record/records'
import { refuse } from '@samsa/proto/rocketmq/codes'
import { sizeOf } from '../../../../queues/read/page.ts'
import { inTimeSlices } from '../../../../runtime/time-slices.ts'
import type { Queues, QueuesOptions } from '../../cluster/queues.ts'
import type { Queue } from '../../messages/locator.ts'
import {
  concurrentQueuesMax,
  foundBytesMax,
  searchesMax,
  searchReadBytes,
  searchStepRecords,
} from '../limits.ts'

export interface Query {
  readonly topic: TopicImage
  readonly beginMs: number
  readonly endMs: number
  /** A text that the bytes of each match have. */
  readonly containing: string | undefined
  matches(record: DecodedRecord, queue: Queue): boolean
  readonly countMax: number
  /** The search ends with the step that has found this many. */
  readonly countWanted: number
  readonly deadlineMs: number
}

export interface Match {
  readonly queue: Queue
  readonly record: DecodedRecord
}

export interface Found {
  /** Oldest first. */
  readonly matches: readonly Match[]
  /** The time has run out before the start of all queues. */
  readonly hasGivenUp: boolean
}

/** What is left to read of a queue. */
interface Range {
  readonly queue: Queue
  readonly from: number
  to: number
}

const byTime = (a: Match, b: Match) => Number(a.record.timestampMs) - Number(b.record.timestampMs)

export interface SearchOptions extends Pick<QueuesOptions, 'services'> {
  readonly queues: Queues
}

export class Search {
  readonly #options: SearchOptions
  #running = 0

  constructor(options: SearchOptions) {
    this.#options = options
  }

  async find(query: Query): Promise<Found> {
    if (this.#running >= searchesMax) refuse('SYSTEM_BUSY', `${searchesMax} searches are running`)
    this.#running++
    try {
      return await this.#find(query)
    } finally {
      this.#running--
    }
  }

  async #find(query: Query): Promise<Found> {
    const kept = new Newest(query.countMax)
    let ranges = await this.#rangesOf(query)
    const { containing, deadlineMs } = query
    const terms = { maxBytes: searchReadBytes, containing, deadlineMs }
    let step: number = searchStepRecords.first
    for (; ; step = Math.min(2 * step, searchStepRecords.max)) {
      ranges = ranges.filter(({ from, to }) => from < to)
      if (ranges.length === 0 || kept.count >= query.countWanted) break
      for (const range of ranges) {
        const from = Math.max(range.from, range.to - step)
        for (let offset = from; offset < range.to; ) {
          if (this.#options.services.clock.monotonicMs() >= query.deadlineMs) {
            return { matches: kept.matches, hasGivenUp: true }
          }
          const page = await this.#options.queues.read(range.queue, offset, terms)
          if (page.to <= offset) break
          await inTimeSlices(kept.addMatches(page.records(offset), range, query))
          offset = page.to
        }
        range.to = from
      }
    }
    return { matches: kept.matches, hasGivenUp: false }
  }

  async #rangesOf({ topic, beginMs, endMs }: Query): Promise<Range[]> {
    const { queues, services } = this.#options
    const ranges: Range[] = []
    await forEachLimited([...topic.partitions.keys()], concurrentQueuesMax, async (partition) => {
      const queue = { topic, partition }
      const { offset, startOffset, endOffset } = await queues.offsets(queue, beginMs || undefined)
      const hasEnd = endMs < services.clock.nowMs()
      const to = hasEnd ? (await queues.offsets(queue, endMs + 1)).offset : endOffset
      ranges.push({ queue, from: beginMs > 0 ? offset : startOffset, to })
    })
    return ranges
  }
}

/** The latest matches, as many as fit into a response. */
class Newest {
  readonly matches: Match[] = []
  /** With those that were dropped. */
  count = 0
  readonly #countMax: number
  #bytes = 0

  constructor(countMax: number) {
    this.#countMax = countMax
  }

  *addMatches(records: Iterable<DecodedRecord>, { queue, to }: Range, query: Query) {
    const { matches } = this
    for (const record of records) {
      if (record.offset >= to) return
      yield
      const isInTime = record.timestampMs >= query.beginMs && record.timestampMs <= query.endMs
      if (!isInTime || !query.matches(record, queue)) continue
      const match = { queue, record: copied(record) }
      matches.splice(matches.findLastIndex((one) => byTime(one, match) <= 0) + 1, 0, match)
      this.count++
      this.#bytes += sizeOf(record)
      while (matches.length > this.#countMax || (this.#bytes > foundBytesMax && matches[1])) {
        for (const oldest of matches.splice(0, 1)) this.#bytes -= sizeOf(oldest.record)
      }
    }
  }
}

/** A record is a view that would keep its whole batch alive. */
function copied(record: DecodedRecord): DecodedRecord {
  const copy = (bytes: Buffer | null) => bytes && Buffer.from(bytes)
  const headers = record.headers.map(({ key, value }) => ({ key, value: copy(value) }))
  return { ...record, key: copy(record.key), value: copy(record.value), headers }
}
