// Turns the records of a page into messages.

import { isUtf8 } from 'node:buffer'
import { firstWhere } from '@samsa/base/search'
import { isValidName } from '@samsa/proto/mqtt/names'
import { isHeldBack, knownDelay } from '@samsa/proto/record/delay'
import { type Span } from '../../../queues/read/cache.ts'
import { sizeOf } from '../../../queues/read/page.ts'
import type { LogPage } from '../../../queues/read/reader.ts'
import { headerBytes, messageBytes, pageBytesMax } from './limits.ts'
import { isName, type Naming } from './naming.ts'
import { toMessage } from './records.ts'
import type { LogMessage, Page } from './types.ts'

export interface ParsedPage extends Page, Span {
  /** The log went on after it. */
  readonly hasMore: boolean
}

export interface ParseOptions {
  readonly topic: string
  readonly naming: Naming
  readonly offset: number
  /** The page ends at this offset, even within a batch. */
  readonly until?: number | undefined
  /** With delivery.target, the leader does not hide the records that wait. */
  readonly hasTarget: boolean
}

/** Passes over a damaged batch. */
export function* parsePage(
  page: LogPage,
  { topic, naming, offset: asked, until = Infinity, hasTarget }: ParseOptions,
): Generator<void, ParsedPage, void> {
  const from = Math.min(Math.max(asked, page.from), page.to)
  const messages: LogMessage[] = []
  let [to, parsedBytes] = [page.damagedTo ?? page.to, 0]
  for (const record of page.records(from)) {
    const { offset, headers } = record
    if ((offset >= until && until > from) || parsedBytes >= pageBytesMax) {
      to = offset
      break
    }
    if (offset % 1024 === 1023) yield
    const delay = hasTarget ? knownDelay(headers) : null
    if (delay !== null && isHeldBack(delay, Number(record.timestampMs))) continue
    const key = textOf(record.key)
    if (isName(naming, topic, key, offset)) messages.push(toMessage(record, key, topic))
    else if (offset >= naming.origin) {
      const message = toMessage(record, topic, topic)
      messages.push(isValidName(key) ? { ...message, key } : message)
    }
    parsedBytes += sizeOf(record) + messageBytes + headers.length * headerBytes
  }
  const hasMore = to < page.log.endOffset
  return { from, to, messages, hasMore, sizeBytes: page.sizeBytes + parsedBytes }
}

/** Empty unless it is in UTF-8. */
function textOf(key: Buffer | null): string {
  const text = key?.toString() ?? ''
  return key !== null && text.includes('\ufffd') && !isUtf8(key) ? '' : text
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
