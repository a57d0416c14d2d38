// Reads the jobs and notes at given offsets of a log that this node leads.

import type { JobRecord } from '@samsa/proto/record/jobs'
import { type PartitionLog, wholeLog } from '../../log/partition-log.ts'
import { readForConsumer, readStored, visibleEnd } from '../../partition/io/read.ts'
import type { Leading } from '../../partition/replica/leading.ts'
import type { BrokerServices } from '../../protocols/shared/services.ts'
import { notesIn, type StoredNote } from '../../queues/held/job-notes.ts'
import type { NotedJob } from '../../queues/held/job-states.ts'
import { openPage, type Page, sizeOf } from '../../queues/read/page.ts'
import type { OffsetRange } from '../../queues/share-partition/types.ts'
import { pageBytesMax, readsPerPageMax, searchPageBytes } from './limits.ts'

type Services = Pick<BrokerServices, 'lookUps'>
type ReaderServices = Pick<BrokerServices, 'lookUps' | 'readCache'>

export interface StoredJob extends JobRecord {
  readonly timestampMs: number
}

interface Terms {
  /** Also reads delayed jobs. */
  readonly isStored?: boolean
  readonly committed?: boolean
  readonly maxBytes?: number
}

const allocate = (sizeBytes: number) => Buffer.allocUnsafe(sizeBytes)

export async function readPage(
  { lookUps }: Services,
  log: PartitionLog,
  terms: Terms & { readonly offset: number },
) {
  const defaults = { maxBytes: searchPageBytes, minOneBatch: true, committed: true, allocate }
  const read = await readForConsumer(log, { ...defaults, ...terms })
  const page = await openPage(terms.offset, read, lookUps.decompressorOf(log))
  return { page, batches: read.records }
}

/**
 * The records in these ascending ranges, up to a page. `next` is the first offset that was not
 * looked at, or null if that is none.
 */
export async function readRanges(
  services: Services,
  log: PartitionLog,
  ranges: readonly OffsetRange[],
  { limit, ...terms }: Terms & { readonly limit: number },
): Promise<{ records: StoredJob[]; next: number | null }> {
  const records: StoredJob[] = []
  const end = visibleEnd(log, terms.committed ?? true)
  let [offset, bytes, reads] = [0, 0, 0]
  let page: Page | null = null
  for (const { first, last } of ranges) {
    offset = Math.max(offset, first, wholeLog(log).logStartOffset)
    while (offset <= last && offset < end) {
      if (page === null || offset >= page.to) {
        if (reads++ === readsPerPageMax + limit) return { records, next: offset }
        page = (await readPage(services, log, { ...terms, offset })).page
      }
      for (const one of page.records(offset)) {
        if (one.offset > last) break
        if (records.length === limit || bytes >= pageBytesMax) return { records, next: one.offset }
        records.push({ ...one, partition: log.partition, timestampMs: Number(one.timestampMs) })
        bytes += sizeOf(one)
      }
      // No worker can read a damaged batch either.
      offset = Math.min(last + 1, Math.max(page.damagedTo ?? page.to, offset + 1))
    }
  }
  return { records, next: null }
}

/**
 * For offsets in any order, of which the next is often near the last. The readers of a leadership
 * share their pages: a worker that takes one job at a time comes back to the same batch.
 */
export class JobReader {
  readonly #services: ReaderServices
  readonly #leading: Leading
  #notes = { at: -1, all: [] as StoredNote[] }

  constructor(services: ReaderServices, leading: Leading) {
    this.#services = services
    this.#leading = leading
  }

  /** Null if the log has no such record. */
  async record(offset: number, { isStored = false } = {}): Promise<StoredJob | null> {
    const [{ readCache }, { log }] = [this.#services, this.#leading]
    if (offset < wholeLog(log).logStartOffset || offset >= log.highWatermark) return null
    const shelf = readCache.shelfOf<Page>(this.#leading, isStored ? 'stored jobs' : 'jobs')
    let page = readCache.find(shelf, offset)
    if (page === undefined) {
      const terms = { offset, isStored, committed: false, maxBytes: 1 }
      page = (await readPage(this.#services, log, terms)).page
      if (page.to > offset) readCache.add(shelf, page)
    }
    const [one] = page.records(offset)
    if (one?.offset !== offset) return null
    return { ...one, partition: log.partition, timestampMs: Number(one.timestampMs) }
  }

  /** In the order of the log. Lacks those that retention has deleted. */
  async notes({ offset, notes }: NotedJob): Promise<StoredNote[]> {
    const found: StoredNote[] = []
    for (const at of [...new Set(notes)].sort((a, b) => a - b)) {
      found.push(...(await this.batch(at)).filter((note) => note.offset === offset))
    }
    return found
  }

  /** All notes of the batch at this offset. */
  async batch(at: number): Promise<readonly StoredNote[]> {
    if (at < wholeLog(this.#leading.log).logStartOffset) return []
    if (at !== this.#notes.at) {
      const { records } = await readStored(this.#leading.log, { offset: at, maxBytes: 1 })
      this.#notes = { at, all: records.length === 0 ? [] : notesIn(records, 0) }
    }
    return this.#notes.all
  }
}
