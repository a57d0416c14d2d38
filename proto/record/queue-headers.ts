// Reads the queue headers of a produced record as people write them, and gives them their plain
// form: names in lower case, numbers as digits. A leader stores that form, and only that form
// counts in stored records (delay.ts), so they mean the same to every replica and release. Pure.

import { delayHeaders, delayOf } from './delay.ts'
import type { RecordHeader } from './record-cursor.ts'
import { RecordError } from './record-error.ts'

/** Longer values are no number that a header of ours can take. */
const bytesMax = 64

const decimal = /^[+-]?\d+(?:\.\d*)?(?:e[+-]?\d{1,3})?$/i
/** RFC 3339. Without a zone, a time would mean something else on each machine. */
const dateTime = /^(\d{4}-\d\d-\d\d)[T ]\d\d:\d\d(?::\d\d(?:\.\d{1,9})?)?(?:Z|[+-]\d\d:\d\d)$/i

/** As seconds, these are the years 2001 to 5138; as milliseconds, 1970 to 1973. */
const seconds = { min: 1e9, max: 1e11 }

/** A record's time to live in share groups, in milliseconds after its timestamp. */
export const ttlHeader = 'x-ttl-ms'
/** 0 to 9: share groups get records with a higher one first. */
export const priorityHeader = 'x-priority'

const priorityMax = 9
/** Stored numbers have at most 15 digits. */
const msMax = 1e15 - 1

interface Kind {
  /** Completes "it must be". */
  readonly requested: string
  /** The plain value; undefined if the value has no clear meaning. */
  readonly plain: (value: Buffer) => Buffer | number | undefined
  /** A null value is allowed. */
  readonly mayBeNull?: boolean
  /** Applications have headers of this name too, so their spelling stays beside the plain one. */
  readonly keepsSpelling?: boolean
}

/** Rounds up: nothing is delivered, or expires, early. */
function wholeMs(ms: number | null): number | undefined {
  return ms === null || ms < 0 || ms > msMax ? undefined : Math.ceil(ms)
}

const duration: Kind = {
  requested: 'a number of milliseconds, 0 or more',
  plain: (value) => wholeMs(numberIn(value)),
}
const time: Kind = {
  requested: 'milliseconds since 1970, or a time such as 2030-01-31T18:00:00Z',
  plain: (value) => wholeMs(timeMsIn(value)),
}
const priority: Kind = {
  requested: `a whole number from 0 to ${priorityMax}`,
  plain: (value) => {
    const number = numberIn(value) ?? -1
    return Number.isInteger(number) && number >= 0 ? Math.min(number, priorityMax) : undefined
  },
}
const name: Kind = { requested: 'a name', plain: (value) => (value.length > 0 ? value : undefined) }
const cancel: Kind = {
  requested: 'yes, or left out',
  plain: (value) => (/^(?:false|no|0)$/i.test(textIn(value) ?? '') ? undefined : value),
}

const kinds: ReadonlyMap<string, Kind> = new Map([
  [delayHeaders.delayMs, duration],
  [delayHeaders.deliverAt, time],
  [delayHeaders.id, { ...name, mayBeNull: true }],
  [delayHeaders.cancel, { ...cancel, mayBeNull: true }],
  [delayHeaders.half, name],
  [delayHeaders.commit, name],
  [delayHeaders.rollback, name],
  [ttlHeader, { ...duration, mayBeNull: true, keepsSpelling: true }],
  [priorityHeader, { ...priority, mayBeNull: true, keepsSpelling: true }],
])

const halfNames: readonly string[] = [delayHeaders.half, delayHeaders.commit, delayHeaders.rollback]

/**
 * Returns the headers in plain form: the same array if they have it. Throws INVALID_RECORD with the
 * reason if one has no clear meaning. `forShareGroups` includes the time to live and the priority.
 */
export function plainHeaders(
  headers: readonly RecordHeader[],
  { forShareGroups }: { readonly forShareGroups: boolean },
): readonly RecordHeader[] {
  let plain: RecordHeader[] | null = null
  let half: string | null = null
  for (const [index, header] of headers.entries()) {
    const key = header.key[1] === '-' ? header.key.toLowerCase() : header.key
    const kind = kinds.get(key)
    if (kind === undefined || (kind.keepsSpelling === true && !forShareGroups)) {
      plain?.push(header)
      continue
    }
    if (halfNames.includes(key)) {
      if (half !== null && half !== key) refuse(`${half} and ${key} exclude each other`)
      half = key
    }
    const value = plainValue(header, kind)
    if (key === header.key && value === header.value) {
      plain?.push(header)
      continue
    }
    plain ??= headers.slice(0, index)
    const isKept = key !== header.key && kind.keepsSpelling === true
    if (isKept) plain.push(header)
    // A record that is produced again has the plain header already.
    if (!isKept || headers[index + 1]?.key !== key) plain.push({ key, value })
  }
  return plain ?? headers
}

function plainValue({ key, value }: RecordHeader, kind: Kind): Buffer | null {
  if (value === null) {
    return kind.mayBeNull === true
      ? null
      : refuse(`${key} has no value: it must be ${kind.requested}`)
  }
  const plain = kind.plain(value)
  if (plain === undefined) return refuse(`${key} is ${shown(value)}: it must be ${kind.requested}`)
  if (typeof plain !== 'number') return plain
  const digits = String(plain)
  return value.toString('latin1') === digits ? value : Buffer.from(digits)
}

/**
 * On a topic that delivers to itself, x-created-at marks a delivered record, whose name replaces
 * nothing. Beside a name without a time it is the application's own header: a delay of a
 * millisecond makes that record replace the one that waits.
 */
export function replacing(headers: readonly RecordHeader[]): readonly RecordHeader[] {
  const { isDelivered, id, isCancel, deliverAtMs, delayMs } = delayOf(headers)
  if (!isDelivered || id === null || isCancel || deliverAtMs !== null || delayMs) return headers
  return [...headers, { key: delayHeaders.delayMs, value: Buffer.from('1') }]
}

function shown(value: Buffer): string {
  if (value.length === 0) return 'empty'
  const start = value.subarray(0, 40)
  return textIn(start) === null ? `0x${start.toString('hex')}` : JSON.stringify(start.toString())
}

function refuse(reason: string): never {
  throw new RecordError('INVALID_RECORD', reason)
}

/** The value without white space and JSON's or a shell's quotes; null if it is not short text. */
function textIn(value: Buffer): string | null {
  if (value.length > bytesMax || value.some(isControlByte)) return null
  const text = value.toString().trim()
  // Decoding has replaced bytes that are not UTF-8.
  if (text.includes('\ufffd')) return null
  return /^(["'])(.*)\1$/.exec(text)?.[2]?.trim() ?? text
}

function isControlByte(byte: number): boolean {
  return byte < 0x20 && byte !== 0x09 && byte !== 0x0a && byte !== 0x0d
}

/** A decimal number as text, or the 4 or 8 bytes of Java's Integer or Long. */
function numberIn(value: Buffer): number | null {
  const text = textIn(value)
  if (text !== null) return decimal.test(text) ? Number(text) : null
  if (value.length !== 4 && value.length !== 8) return null
  // Far more likely a small number with its lowest byte first than a huge, round one.
  const half = value.length / 2
  if (value.readUIntBE(0, half) > 0 && value.readUIntBE(half, half) === 0) return null
  return value.length === 4 ? value.readInt32BE() : Number(value.readBigInt64BE())
}

/** Milliseconds since 1970, from a number of milliseconds or seconds, or from a date with a zone. */
function timeMsIn(value: Buffer): number | null {
  const number = numberIn(value)
  if (number !== null) return number >= seconds.min && number < seconds.max ? number * 1000 : number
  const [text, day] = dateTime.exec(textIn(value) ?? '') ?? []
  if (text === undefined || day === undefined) return null
  const ms = Date.parse(text.toUpperCase().replace(' ', 'T'))
  // Date.parse turns February 30 into a day in March.
  return Number.isNaN(ms) || !new Date(day).toISOString().startsWith(day) ? null : ms
}
