// The headers of dead letters (KIP-1191), and of the records that note which dead letters were
// redriven: sent back to their source topics (kafka-client/queues/redrive.ts). Values are UTF-8
// text. Of several headers of one name the last counts.

import { delayHeaders } from './delay.ts'
import { ttlHeader } from './queue-headers.ts'

/** `.reason` and `.hops` are Samsa's own. */
export const deadLetterHeaders = {
  topic: '__dlq.errors.topic',
  partition: '__dlq.errors.partition',
  offset: '__dlq.errors.offset',
  group: '__dlq.errors.group',
  deliveryCount: '__dlq.errors.delivery.count',
  message: '__dlq.errors.message',
  /** rejected, delivery_limit or expired. */
  reason: '__dlq.errors.reason',
  /** How many dead letters led to this one, itself included. */
  hops: '__dlq.errors.hops',
} as const

/** Samsa's own: a record in the partition of the dead letters. */
export const redrivenHeaders = {
  group: '__dlq.redriven.group',
  /** Offset ranges of the dead letters, such as 4-7,9. */
  offsets: '__dlq.redriven.offsets',
} as const

export type OffsetRange = readonly [first: number, last: number]

/** Parses offset ranges such as '3-5,8'; invalid parts are skipped. */
export function rangesIn(text: string): OffsetRange[] {
  return text.split(',').flatMap((part): OffsetRange[] => {
    const match = /^(\d{1,16})(?:-(\d{1,16}))?$/.exec(part)
    return match === null ? [] : [[Number(match[1]), Number(match[2] ?? match[1])]]
  })
}

export function rangesText(offsets: readonly number[]): string {
  const ranges: [number, number][] = []
  for (const offset of offsets) {
    const last = ranges.at(-1)
    if (last?.[1] === offset - 1) last[1] = offset
    else ranges.push([offset, offset])
  }
  return ranges.map(([first, last]) => (first === last ? first : `${first}-${last}`)).join(',')
}

interface Header {
  readonly key: string
  readonly value: Buffer | null
}

export function headerText(headers: readonly Header[], name: string): string | null {
  return headers.findLast(({ key }) => key === name)?.value?.toString() ?? null
}

/** The key of a letter that has none, for a compacted topic. */
export function standInKey(topic: string, partition: number, offset: number): Buffer {
  return Buffer.from(`${topic}:${partition}:${offset}`)
}

const notCopied = 'The record is not copied. It is in the topic with the id '

/**
 * Marks a letter without a copy, and tells its topic from a later one of the same name. It precedes
 * the `.message` that counts, because the redrive of 0.2.0 takes a header of any other name for a
 * copy, and would send an empty message.
 */
export function notCopiedHeader(topicId: string): Header {
  return { key: deadLetterHeaders.message, value: Buffer.from(notCopied + topicId) }
}

/** Null if the letter has no `notCopiedHeader`. */
export function sourceTopicId(headers: readonly Header[]): string | null {
  const text = headers.find(({ key }) => key === deadLetterHeaders.message)?.value?.toString()
  return text?.startsWith(notCopied) === true ? text.slice(notCopied.length) : null
}

const asidePrefix = '__dlq.original.'

/** The headers by which a topic holds, replaces or expires a record. */
const acting: ReadonlySet<string> = new Set([
  delayHeaders.deliverAt,
  delayHeaders.delayMs,
  delayHeaders.id,
  delayHeaders.cancel,
  delayHeaders.half,
  delayHeaders.commit,
  delayHeaders.rollback,
  ttlHeader,
])

/** Renames the headers that have had their effect, for a topic that would act on them again. */
export function setAside(headers: readonly Header[], more: readonly string[] = []): Header[] {
  return headers.map(({ key, value }) => {
    const name = key.toLowerCase()
    return { key: acting.has(name) || more.includes(name) ? asidePrefix + key : key, value }
  })
}

/** Undoes `setAside`. */
export function restored(headers: readonly Header[]): Header[] {
  return headers.map(({ key, value }) => {
    return { key: key.startsWith(asidePrefix) ? key.slice(asidePrefix.length) : key, value }
  })
}
