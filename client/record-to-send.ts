// Checks what an application sends and converts it to bytes. JavaScript callers have no compiler,
// and a bad record must fail alone, before it joins a batch with others.

import { type Checks, checkedLater, checkOptions } from './arguments.ts'
import { SamsaError } from './errors.ts'
import type { OutgoingRecord } from './partition-queue.ts'

/** Strings are sent as UTF-8. */
export type Bytes = Uint8Array | string

/** Numbers and booleans are sent as text; a header that is undefined is left out. */
export type HeaderValue = Bytes | number | bigint | boolean | null | undefined

export interface RecordToSend {
  readonly topic: string
  /** Chosen by the key if omitted, as in Kafka's clients. */
  readonly partition?: number
  readonly key?: Bytes | null
  readonly value: Bytes | null
  readonly headers?: Readonly<Record<string, HeaderValue>>
  /** The current time if omitted. */
  readonly timestampMs?: number
}

const fields: Checks<RecordToSend> = {
  topic: checkedLater,
  value: checkedLater,
  key: checkedLater,
  headers: checkedLater,
  partition: checkedLater,
  timestampMs: checkedLater,
}

const noHeaders: OutgoingRecord['headers'] = []

/** Throws INVALID_RECORD, or INVALID_REQUEST for an unknown field. */
export function outgoing(record: RecordToSend): OutgoingRecord {
  checkOptions('producer.send', record, fields)
  const { topic, partition, key = null, value, headers } = record
  // Also converts a Date.
  const timestampMs = Math.floor(record.timestampMs ?? Date.now())
  if (typeof topic !== 'string') throw invalid('topic must be a string')
  if (!isInt32(partition ?? 0)) throw invalid('partition must be an integer')
  if (!Number.isSafeInteger(timestampMs)) {
    throw invalid('timestampMs must be a number of milliseconds, such as Date.now()')
  }
  return {
    key: bytesOf('key', key),
    value: bytesOf('value', value),
    headers: headers === undefined || headers === null ? noHeaders : headersOf(headers),
    timestampMs,
  }
}

export function isInt32(value: unknown): value is number {
  return typeof value === 'number' && (value | 0) === value
}

function headersOf(headers: NonNullable<RecordToSend['headers']>): OutgoingRecord['headers'] {
  // The entries of an array or a Map would be sent under their indexes, or not at all.
  if (typeof headers !== 'object' || Symbol.iterator in headers) {
    throw invalid("headers must be an object, such as { source: 'shop' }")
  }
  const converted: { key: string; value: Buffer | null }[] = []
  for (const [key, value] of Object.entries(headers)) {
    if (value === undefined) continue
    if (typeof value === 'number' && !Number.isFinite(value)) {
      throw invalid(`the header ${key} is ${value}`)
    }
    const isScalar = value !== null && ['number', 'bigint', 'boolean'].includes(typeof value)
    converted.push({ key, value: bytesOf(`the header ${key}`, isScalar ? String(value) : value) })
  }
  return converted
}

function bytesOf(what: string, part: unknown): Buffer | null {
  if (typeof part === 'string') return Buffer.from(part)
  if (part === null || Buffer.isBuffer(part)) return part
  if (part instanceof Uint8Array) return Buffer.from(part.buffer, part.byteOffset, part.byteLength)
  const advice = part === undefined ? '' : ': convert it, for example with JSON.stringify'
  throw invalid(`${what} must be a string, a Buffer or null, not ${typeof part}${advice}`)
}

function invalid(text: string): SamsaError {
  return new SamsaError('INVALID_RECORD', text)
}
