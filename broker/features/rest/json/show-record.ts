// A stored record as the members of a JSON object, on one line. Pure. Keys and values have the same
// forms as in a batch that is written, so a record that was read can be written again.

import { isUtf8 } from 'node:buffer'
import type { RecordHeader } from '@samsa/proto/record/record-cursor'
import type { DecodedRecord } from '@samsa/proto/record/records'
import { jsonIn } from './scan.ts'

export const formats = ['json', 'text', 'base64'] as const
export type Format = (typeof formats)[number]

export interface PartitionRecord extends DecodedRecord {
  readonly partition: number
}

/** What a schema has made of a key or value: JSON, or the reason why it could not. */
export type Decoded = Partial<Record<'key' | 'value', Buffer | string>>

export function showRecord(record: PartitionRecord, format: Format, decoded: Decoded = {}): string {
  const { partition, offset, timestampMs, headers } = record
  const key = showPart('key', record.key, format, decoded.key)
  const value = showPart('value', record.value, format, decoded.value)
  const position = `"partition":${partition},"offset":${offset},"timestamp":${timestampMs}`
  return `${position},${key},${value},${showHeaders(headers)}`
}

const fieldNames = {
  key: { json: 'keyJson', text: 'key' },
  value: { json: 'value', text: 'valueText' },
}

export function showPart(
  part: keyof Decoded,
  bytes: Buffer | null,
  format: Format,
  decoded?: Buffer | string,
): string {
  if (bytes === null) return `"${part}":null`
  if (typeof decoded === 'string') return undecoded(part, bytes, decoded)
  const source = decoded ?? (format === 'json' && part === 'value' ? bytes : null)
  const json = source && jsonIn(source)
  // A null of JSON would pass for a tombstone.
  if (json !== null && (decoded !== undefined || json.kind !== 'null')) {
    return `"${fieldNames[part].json}":${json.toString()}`
  }
  if (decoded !== undefined) return undecoded(part, bytes, 'it names a schema, but is not JSON')
  if (format === 'base64' || !isUtf8(bytes)) return inBase64(part, bytes)
  return `"${fieldNames[part].text}":${JSON.stringify(bytes.toString())}`
}

const inBase64 = (part: string, bytes: Buffer) => `"${part}Base64":"${bytes.toString('base64')}"`

function undecoded(part: string, bytes: Buffer, reason: string): string {
  return `${inBase64(part, bytes)},"${part}Error":${JSON.stringify(reason)}`
}

/** Of several headers with one name the last counts, as with Kafka's lastHeader. */
function showHeaders(headers: readonly RecordHeader[]): string {
  if (headers.length === 0) return '"headers":{}'
  const [texts, others]: [string[], string[]] = [[], []]
  for (const [key, value] of new Map(headers.map((one) => [one.key, one.value]))) {
    const isText = value === null || isUtf8(value)
    const shown = JSON.stringify(value?.toString(isText ? 'utf8' : 'base64') ?? null)
    const list = isText ? texts : others
    list.push(`${JSON.stringify(key)}:${shown}`)
  }
  return `"headers":{${texts.join()}}${others.length > 0 ? `,"headersBase64":{${others.join()}}` : ''}`
}
