// Parses a read of a stream into a page of records, and keeps the pages that were used last.

import { RecordCursor } from '@samsa/proto/record/record-cursor'
import { recordTimestamp } from '@samsa/proto/record/records'
import type { DecompressBatch } from '../../log/partition-log.ts'
import type { ReadResponse } from '../../peer/gateway/leader.ts'
import type { QueueMessage } from '../push/types.ts'
import { foundRecords } from '../share-partition/found-records.ts'
import { type BatchReader, readBatches } from '../share-partition/select/read-batches.ts'
import { cachedPagesMax, headerBytes, pageBytesMax, recordBytes } from './limits.ts'

export interface Page {
  /** It has all records between these offsets; `to` is exclusive. */
  readonly from: number
  readonly to: number
  readonly records: readonly QueueMessage[]
  /** It ends before a batch that cannot be read. */
  readonly isCutOff: boolean
  /** About what it keeps in memory. */
  readonly sizeBytes: number
}

/** `from` is the offset that was asked for, which retention may have deleted. */
export async function parsePage(
  from: number,
  response: ReadResponse,
  decompressBatch: DecompressBatch,
): Promise<Page> {
  const [batches] = response.bytes
  const records: QueueMessage[] = []
  let [to, isCutOff] = [response.nextOffset, false]
  let [bufferBytes, parsedBytes] = [batches.buffer.byteLength, recordBytes]
  const reader: BatchReader = {
    isKnown: ({ first }) => first >= to || isCutOff,
    leave({ first }) {
      while ((records.at(-1)?.offset ?? -1) >= first) records.pop()
      to = Math.max(first, from)
      isCutOff = true
    },
    *read({ first, last, at }, payload) {
      if (payload.buffer !== batches.buffer) {
        bufferBytes += payload.length
        if (records.length > 0 && bufferBytes > pageBytesMax) parsedBytes = pageBytesMax
      }
      let next = Math.max(first, response.offset)
      for (const cursor = new RecordCursor(payload); cursor.next(); ) {
        const offset = first + cursor.offsetDelta
        if (cursor.count % 256 === 0) yield
        // The records of a compressed batch may have been appended without a check.
        if (offset < next || offset > last) continue
        if (parsedBytes >= pageBytesMax) {
          to = offset
          return
        }
        next = offset + 1
        records.push({
          offset,
          timestampMs: Number(recordTimestamp(cursor, batches, at)),
          partition: 0,
          deliveryCount: 1,
          key: cursor.key(),
          value: cursor.value(),
          headers: cursor.headers(),
        })
        parsedBytes += recordBytes + cursor.headerCount * headerBytes
      }
    },
  }
  const found = foundRecords(response.offset, { ...response, records: batches })
  await readBatches(found.batches, batches, reader, decompressBatch)
  return { from, to, records, isCutOff, sizeBytes: bufferBytes + parsedBytes }
}

/** The index of the first record at or after the offset. */
export function indexIn({ records }: Page, offset: number): number {
  let [low, high] = [0, records.length]
  while (low < high) {
    const middle = (low + high) >>> 1
    if ((records[middle] as QueueMessage).offset < offset) low = middle + 1
    else high = middle
  }
  return low
}

export class PageCache {
  readonly #bytesMax: number
  /** With the id of its topic; the least recently used first. */
  readonly #all = new Map<Page, string>()
  readonly #byTopic = new Map<string, Set<Page>>()
  #sizeBytes = 0

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax
  }

  find(topicId: string, offset: number): Page | undefined {
    for (const page of this.#byTopic.get(topicId) ?? []) {
      if (offset < page.from || offset >= page.to) continue
      this.#remove(page)
      this.add(topicId, page)
      return page
    }
    return undefined
  }

  /** The new page stays, whatever its size. */
  add(topicId: string, page: Page): void {
    for (const [oldest] of this.#all) {
      if (this.#sizeBytes + page.sizeBytes <= this.#bytesMax) break
      this.#remove(oldest)
    }
    const pages = this.#byTopic.get(topicId) ?? new Set<Page>()
    const [oldest] = pages
    if (oldest !== undefined && pages.size >= cachedPagesMax) this.#remove(oldest)
    this.#byTopic.set(topicId, pages.add(page))
    this.#all.set(page, topicId)
    this.#sizeBytes += page.sizeBytes
  }

  forget(topicId: string): void {
    for (const page of this.#byTopic.get(topicId) ?? []) this.#remove(page)
    this.#byTopic.delete(topicId)
  }

  #remove(page: Page): void {
    this.#byTopic.get(this.#all.get(page) ?? '')?.delete(page)
    this.#all.delete(page)
    this.#sizeBytes -= page.sizeBytes
  }
}
