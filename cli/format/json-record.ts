// Reads a record as kafka-client/records/json-record.ts writes it: a JSON object, with binary data
// in `keyBase64` and `valueBase64`.

import { isUtf8 } from 'node:buffer'
import { visible } from '@samsa/base/text'
import type { Header, NewRecord } from '@samsa/kafka-client/records/records'
import type { Timestamp } from '@samsa/proto/record/timestamp'
import { CommandError } from '../errors.ts'

type Fields = Readonly<Record<string, unknown>>

const knownFields: ReadonlySet<string> = new Set([
  'topic',
  'partition',
  'offset',
  'timestamp',
  'deliveryCount',
  'headers',
  'key',
  'keyBase64',
  'keyJson',
  'value',
  'valueBase64',
  'valueJson',
])

const headerFields: ReadonlySet<string> = new Set(['key', 'value', 'valueBase64'])

/** Throws unless the bytes are UTF-8, as JSON must be: decoding would replace the others. */
export function checkedJson(bytes: Buffer): Buffer {
  if (isUtf8(bytes)) return bytes
  throw new CommandError('not UTF-8, as JSON must be: save it as UTF-8, or convert it by iconv')
}

export function readJsonRecord(bytes: Buffer): NewRecord {
  const fields = parseObject(checkedJson(bytes).toString())
  refuseUnknown(fields, knownFields)
  return {
    key: readBytes(fields, 'key'),
    value: readBytes(fields, 'value'),
    headers: readHeaders(fields.headers),
    timestampMs: readTimestamp(fields, bytes),
    partition: readInteger(fields, 'partition'),
  }
}

function refuseUnknown(fields: Fields, known: ReadonlySet<string>): void {
  const unknown = Object.keys(fields).find((name) => !known.has(name))
  if (unknown !== undefined) throw new CommandError(`unknown field '${visible(unknown)}'`)
}

function parseObject(text: string): Fields {
  let parsed: unknown
  try {
    parsed = JSON.parse(text)
  } catch (error) {
    throw new CommandError(`not JSON: ${(error as Error).message}`)
  }
  if (typeof parsed === 'object' && parsed !== null && !Array.isArray(parsed))
    return parsed as Fields
  throw new CommandError('not a JSON object')
}

function readBytes(fields: Fields, name: string): Buffer | null {
  const text = fields[name]
  const base64 = fields[`${name}Base64`]
  if (text !== undefined && base64 !== undefined) {
    throw new CommandError(`both '${name}' and '${name}Base64'`)
  }
  if (typeof base64 === 'string') return fromBase64(base64, name)
  if (base64 !== undefined) throw new CommandError(`'${name}Base64' is not a string`)
  if (text === undefined && `${name}Json` in fields) {
    throw new CommandError(`'${name}Json' is only a copy for readers: give the text in '${name}'`)
  }
  if (text === undefined || text === null) return null
  if (typeof text === 'string') return Buffer.from(wellFormed(text, name))
  // An object or number was probably meant as its JSON text, but such a guess would not round-trip.
  throw new CommandError(
    `'${name}' is neither a string nor null; --format line sends each line as it is`,
  )
}

/** Either alphabet of RFC 4648, with or without padding, on one line or several. */
function fromBase64(text: string, name: string): Buffer {
  const digits = text.replace(/[\r\n]/g, '').replace(/={1,2}$/, '')
  if (digits.length % 4 !== 1 && !/[^\w+/-]/.test(digits)) return Buffer.from(digits, 'base64')
  throw new CommandError(`'${name}Base64' is not base64; text belongs in '${name}'`)
}

function wellFormed(text: string, name: string): string {
  if (text.isWellFormed()) return text
  throw new CommandError(`'${name}' has half of a surrogate pair, which UTF-8 cannot hold`)
}

function readInteger(fields: Fields, name: string): number | undefined {
  const value = fields[name]
  if (value === undefined) return undefined
  if (typeof value === 'number' && Number.isSafeInteger(value) && value >= 0) return value
  throw new CommandError(`'${name}' is not a whole number from 0`)
}

/** JSON.parse rounds large numbers such as nanoseconds, so this reads the digits itself. */
function readTimestamp(fields: Fields, bytes: Buffer): Timestamp | undefined {
  const { timestamp } = fields
  if (typeof timestamp !== 'number' || Number.isSafeInteger(timestamp)) {
    return readInteger(fields, 'timestamp')
  }
  let digits = ''
  const visit = (key: string, value: unknown, context?: { readonly source?: string }) => {
    if (key === 'timestamp') digits = context?.source ?? ''
    return value
  }
  JSON.parse(bytes.toString(), visit)
  if (/^\d{1,19}$/.test(digits) && BigInt(digits) < 2n ** 63n) return BigInt(digits)
  throw new CommandError("'timestamp' is not a whole number from 0 of 64 bits")
}

function readHeaders(provided: unknown): Header[] {
  if (provided === undefined) return []
  if (!Array.isArray(provided)) return headersOfObject(provided)
  return provided.map((header: unknown) => {
    const fields = typeof header === 'object' && header !== null ? (header as Fields) : {}
    if (typeof fields.key !== 'string') throw new CommandError("a header has no string 'key'")
    refuseUnknown(fields, headerFields)
    return { key: wellFormed(fields.key, 'key'), value: readBytes(fields, 'value') }
  })
}

/** The short form {"trace": "1"}, for headers with distinct names. */
function headersOfObject(provided: unknown): Header[] {
  if (typeof provided !== 'object' || provided === null) {
    throw new CommandError("'headers' is neither an array nor an object")
  }
  return Object.keys(provided).map((key) => ({
    key: wellFormed(key, 'headers'),
    value: readBytes(provided as Fields, key),
  }))
}
