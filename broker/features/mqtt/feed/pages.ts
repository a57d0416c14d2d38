// Parses a read of a partition into a page of messages, and keeps the latest pages for other
// readers.

import { isUtf8 } from 'node:buffer'
import { isValidName } from '@samsa/proto/mqtt/names'
import { isHeldBack, knownDelay } from '@samsa/proto/record/delay'
import { RecordCursor } from '@samsa/proto/record/record-cursor'
import { recordTimestamp } from '@samsa/proto/record/records'
import type { DecompressBatch } from '../../../log/partition-log.ts'
import type { ReadResponse } from '../../../peer/gateway/leader.ts'
import { foundRecords } from '../../../queues/share-partition/found-records.ts'
import {
  type BatchReader,
  readBatches,
} from '../../../queues/share-partition/select/read-batches.ts'
import type { Clock } from '../../../runtime/clock.ts'
import { cachedMs, cachedPagesMax, headerBytes, messageBytes, pageBytesMax } from './limits.ts'
import { isName, type Naming } from './naming.ts'
import { toMessage } from './records.ts'
import type { Source } from './routes.ts'
import type { LogMessage, Page, SourceId } from './types.ts'

export interface ParsedPage extends Page {
  readonly source: SourceId
  /** The log went on after it. */
  readonly hasMore: boolean
  /** About what it keeps in memory. */
  readonly sizeBytes: number
}

export interface ParseOptions {
  readonly naming: Naming
  /** The page ends at this offset, even within a batch. */
  readonly until?: number | undefined
  readonly decompressBatch: DecompressBatch
  /** With delivery.target, the leader does not hide the records that wait. */
  readonly hasTarget: boolean
  readonly onUnreadable: (offset: number) => void
}

export async function parsePage(
  { id: source, topic }: Source,
  response: ReadResponse,
  { naming, until, decompressBatch, hasTarget, onUnreadable }: ParseOptions,
): Promise<ParsedPage> {
  const { offset: from, nextOffset, bytes } = response
  const [records] = bytes
  const messages: LogMessage[] = []
  let [to, bufferBytes, parsedBytes] = [nextOffset, records.length, 0]
  if (until !== undefined && until > from) to = Math.min(to, until)
  const reader: BatchReader = {
    isKnown: ({ first }) => first >= to,
    leave: ({ first }) => onUnreadable(first),
    *read({ first, at }, payload) {
      if (payload.buffer !== records.buffer) bufferBytes += payload.length
      for (const cursor = new RecordCursor(payload); cursor.next(); ) {
        const offset = first + cursor.offsetDelta
        if (cursor.count % 1024 === 0) yield
        if (offset < from) continue
        if (offset >= to) return
        if (parsedBytes >= pageBytesMax) {
          to = offset
          return
        }
        const timestampMs = recordTimestamp(cursor, records, at)
        const record = { offset, timestampMs, value: cursor.value(), headers: cursor.headers() }
        const delay = hasTarget ? knownDelay(record.headers) : null
        if (delay !== null && isHeldBack(delay, Number(timestampMs))) continue
        const key = keyText(cursor)
        if (isName(naming, topic, key, offset)) messages.push(toMessage(record, key, topic))
        else if (offset >= naming.origin) {
          const message = toMessage(record, topic, topic)
          messages.push(isValidName(key) ? { ...message, key } : message)
        }
        const { recordStart, recordEnd, headerCount } = cursor
        parsedBytes += recordEnd - recordStart + messageBytes + headerCount * headerBytes
      }
    },
  }
  await readBatches(
    foundRecords(from, { ...response, records }).batches,
    records,
    reader,
    decompressBatch,
  )
  const hasMore = to < response.endOffset
  return { source, from, to, messages, hasMore, sizeBytes: bufferBytes + parsedBytes }
}

/** Empty unless the record has a key in UTF-8. */
function keyText({ payload, keyStart, keySize }: RecordCursor): string {
  const end = keyStart + Math.max(0, keySize)
  const text = payload.toString('utf8', keyStart, end)
  return text.includes('\ufffd') && !isUtf8(payload.subarray(keyStart, end)) ? '' : text
}

/** The part of a page within a range that begins in it, or before it. */
export function partOf(page: Page, range: Pick<Page, 'from' | 'to'>): Page {
  const { messages } = page
  if (range.from >= page.to || (range.from <= page.from && range.to >= page.to)) return page
  const from = Math.max(page.from, range.from)
  const to = Math.max(from, Math.min(page.to, range.to))
  const indexOf = (offset: number) => firstWhere(messages, (one) => one.offset >= offset)
  return { from, to, messages: messages.slice(indexOf(from), indexOf(to)) }
}

/** A binary search; the length if no item passes. */
export function firstWhere<Item>(items: readonly Item[], test: (item: Item) => boolean): number {
  let [low, high] = [0, items.length]
  while (low < high) {
    const middle = (low + high) >>> 1
    if (test(items[middle] as Item)) high = middle
    else low = middle + 1
  }
  return low
}

export class PageCache {
  readonly #bytesMax: number
  readonly #clock: Clock
  #entries: { readonly page: ParsedPage; readonly untilMs: number }[] = []
  #sizeBytes = 0
  /** No page goes beyond them, so readers at the end of a log need no search. */
  readonly #ends = new Map<SourceId, number>()

  constructor(bytesMax: number, clock: Clock) {
    this.#bytesMax = bytesMax
    this.#clock = clock
  }

  find(id: SourceId, offset: number): Page | undefined {
    if (offset >= (this.#ends.get(id) ?? 0)) return undefined
    const found = this.#entries.findLast(
      ({ page: { source, from, to } }) => offset < to && from <= offset && source === id,
    )
    return found && this.#clock.monotonicMs() <= found.untilMs ? found.page : undefined
  }

  /** The new page stays, whatever its size. */
  add(page: ParsedPage): void {
    while (this.#sizeBytes > this.#bytesMax || this.#entries.length >= cachedPagesMax) {
      this.#sizeBytes -= this.#entries.shift()?.page.sizeBytes ?? 0
    }
    this.#entries.push({ page, untilMs: this.#clock.monotonicMs() + cachedMs })
    this.#sizeBytes += page.sizeBytes
    this.#ends.set(page.source, Math.max(page.to, this.#ends.get(page.source) ?? 0))
  }

  clear(): void {
    this.#entries = []
    this.#ends.clear()
    this.#sizeBytes = 0
  }
}
