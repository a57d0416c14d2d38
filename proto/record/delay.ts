// The headers of delayed records: the delivery time, the id by which a record can be replaced or
// cancelled until then, and the commit or rollback of half messages, which are held (stored but not
// delivered) until their producer decides. See docs/guides/delayed-messages.md. Reads stored
// records, whose meaning must never change; queue-headers.ts gives produced ones that form. Of
// several headers with one name the last counts, as with Kafka's lastHeader.

import { RecordError } from './record-error.ts'
import type { Timestamp } from './timestamp.ts'

export const delayHeaders = {
  /** Milliseconds since 1970. */
  deliverAt: 'x-deliver-at',
  /** Milliseconds from the append on; wins over x-deliver-at. */
  delayMs: 'x-delay-ms',
  /** A later record with the same id in the same partition replaces the held one. */
  id: 'x-delay-id',
  /** With x-delay-id: cancels the held record of that id; is itself never delivered. */
  cancel: 'x-delay-cancel',
  /** A half message: held until a record in its partition commits or rolls back this id. */
  half: 'x-half-id',
  commit: 'x-half-commit',
  rollback: 'x-half-rollback',
  /** On a copy that asks the producer to decide: the id, and where the response must go. */
  question: 'x-half-question',
  questionTopic: 'x-half-topic',
  questionPartition: 'x-half-partition',
  /** Set on delivery: the timestamp that the producer gave. */
  createdAt: 'x-created-at',
} as const

export interface Delay {
  readonly deliverAtMs: number | null
  readonly delayMs: number | null
  readonly id: Buffer | null
  readonly isCancel: boolean
  readonly half: HalfMessage | null
  /** The record is the delivered copy of a delayed one. */
  readonly isDelivered: boolean
}

/** A half message, or the record that commits it or rolls it back. */
export interface HalfMessage {
  readonly kind: 'half' | 'commit' | 'rollback'
  readonly id: Buffer
}

interface Header {
  readonly key: string
  readonly value: Buffer | null
}

const undelayed: Delay = {
  deliverAtMs: null,
  delayMs: null,
  id: null,
  isCancel: false,
  half: null,
  isDelivered: false,
}

/** Throws INVALID_RECORD for an invalid header. */
export function delayOf(headers: readonly Header[]): Delay {
  let delay = undelayed
  for (const { key, value } of headers) {
    if (!key.startsWith('x-')) continue
    if (key === delayHeaders.createdAt) delay = { ...delay, isDelivered: true }
    else if (key === delayHeaders.deliverAt) delay = { ...delay, deliverAtMs: msOf(key, value) }
    else if (key === delayHeaders.delayMs) delay = { ...delay, delayMs: msOf(key, value) }
    else if (key === delayHeaders.id) delay = { ...delay, id: value }
    else if (key === delayHeaders.cancel) delay = { ...delay, isCancel: true }
    else if (key === delayHeaders.half) delay = { ...delay, half: halfOf('half', key, value) }
    else if (key === delayHeaders.commit) delay = { ...delay, half: halfOf('commit', key, value) }
    else if (key === delayHeaders.rollback) {
      delay = { ...delay, half: halfOf('rollback', key, value) }
    }
  }
  if (delay.isCancel && delay.id === null) {
    throw new RecordError('INVALID_RECORD', `${delayHeaders.cancel} needs ${delayHeaders.id}`)
  }
  const { deliverAtMs, delayMs, id, half } = delay
  if (half !== null && (deliverAtMs !== null || delayMs !== null || id !== null)) {
    throw new RecordError('INVALID_RECORD', 'a half message cannot have a delay, nor its decision')
  }
  return delay
}

/** Null for invalid headers, which records from before the topic had a target may have. */
export function knownDelay(headers: readonly Header[]): Delay | null {
  try {
    return delayOf(headers)
  } catch (error) {
    if (error instanceof RecordError) return null
    throw error
  }
}

function halfOf(kind: HalfMessage['kind'], key: string, value: Buffer | null): HalfMessage {
  if (value !== null && value.length > 0) return { kind, id: value }
  throw new RecordError('INVALID_RECORD', `${key} has no value`)
}

/** When to deliver a record, given the time of its append; 0: at once. */
export function dueMs({ delayMs, deliverAtMs }: Delay, appendedMs: number): number {
  if (delayMs !== null) return appendedMs + delayMs
  return deliverAtMs ?? 0
}

/**
 * Whether a record with these headers is hidden from consumers where it was written. That includes
 * some that seem due at once: one that may replace another, and one with a delivery time, because
 * the clock at the append may be ahead.
 */
export function isHeldBack(delay: Delay, appendedMs: number): boolean {
  const { isCancel, half, id, deliverAtMs, isDelivered } = delay
  if (isCancel || half !== null || dueMs(delay, appendedMs) > appendedMs) return true
  return (id !== null || deliverAtMs !== null) && !isDelivered
}

/** Not a cancel or a decision, which are never delivered. */
export function isMessage({ isCancel, half }: Delay): boolean {
  return !isCancel && (half === null || half.kind === 'half')
}

const timeHeaders: readonly string[] = [delayHeaders.delayMs, delayHeaders.deliverAt]

interface DeliveryTimes {
  readonly appendedMs: number
  readonly createdMs: Timestamp
  /** It is before the due time for a job that was promoted. */
  readonly nowMs?: number
}

/** The headers of a delivered record: none would delay it again, here or in a mirror. */
export function deliveredHeaders(
  original: readonly Header[],
  { appendedMs, createdMs, nowMs = Infinity }: DeliveryTimes,
): Header[] {
  const atMs = dueMsOf(original, appendedMs)
  const getsTime = atMs > nowMs || original.some(({ key }) => key === delayHeaders.delayMs)
  const headers = original.filter(
    ({ key }) => key !== delayHeaders.half && (!getsTime || !timeHeaders.includes(key)),
  )
  if (getsTime) headers.push(textHeader(delayHeaders.deliverAt, Math.min(atMs, Math.floor(nowMs))))
  // A record that went through several topics keeps its first time.
  if (!headers.some(({ key }) => key === delayHeaders.createdAt)) {
    headers.push(textHeader(delayHeaders.createdAt, createdMs))
  }
  return headers
}

function dueMsOf(headers: readonly Header[], appendedMs: number): number {
  const delay = knownDelay(headers)
  return delay === null ? appendedMs : dueMs(delay, appendedMs)
}

export function textHeader(key: string, value: Timestamp): Header {
  return { key, value: Buffer.from(String(value)) }
}

function msOf(key: string, value: Buffer | null): number {
  const text = value?.toString('latin1') ?? ''
  if (/^\d{1,15}$/.test(text)) return Number(text)
  const shown = JSON.stringify(text.slice(0, 40))
  throw new RecordError('INVALID_RECORD', `${key} is ${shown}, not a number of milliseconds`)
}
