// Formats records in the formats that record-input.ts reads, or with chosen fields or a template.
// The caller writes them.

import { writeJsonRecord } from '@samsa/kafka-client/records/json-record'
import type { ReadRecord } from '@samsa/kafka-client/records/records'
import { writeLengthPrefixed } from './length-prefixed.ts'
import type { RecordFormat } from './record-formats.ts'
import { headersText, parseTemplate } from './template.ts'

/** Fields that can be shown on a line. */
export const shownFields = [
  'topic',
  'partition',
  'offset',
  'timestamp',
  'deliveries',
  'headers',
  'key',
  'value',
] as const
export type ShownField = (typeof shownFields)[number]

export interface OutputOptions {
  readonly delimiter: Buffer
  readonly keySeparator: Buffer | undefined
  readonly headers: boolean
  readonly nullText: Buffer | undefined
  /** Fields before the value; with `value` among them, the whole line. */
  readonly show: readonly ShownField[]
  /** Layout of a text line; takes precedence over `show` and the separators. */
  readonly template?: Buffer | undefined
}

export type RecordFormatter = (record: ReadRecord) => Buffer | string

export function recordFormatter(format: RecordFormat, options: OutputOptions): RecordFormatter {
  if (format === 'json') return writeJsonRecord
  if (format === 'length-prefixed') return (record) => writeLengthPrefixed(record, options.headers)
  const { nullText = empty, template } = options
  if (template !== undefined) {
    const formatted = parseTemplate(template)
    return (record) => formatted(record, nullText)
  }
  if (options.show.includes('value')) return (record) => formatFields(record, options)
  return (record) => formatLine(record, options)
}

const tab = Buffer.from('\t')
const empty = Buffer.alloc(0)

function formatLine(record: ReadRecord, options: OutputOptions): Buffer {
  const { delimiter, keySeparator, headers, nullText = empty, show } = options
  const parts: Buffer[] = []
  for (const field of show) parts.push(fieldBytes(record, field, nullText), tab)
  if (headers) parts.push(headersText(record, nullText), tab)
  if (keySeparator !== undefined) parts.push(record.key ?? nullText, keySeparator)
  parts.push(record.value ?? nullText, delimiter)
  return Buffer.concat(parts)
}

function formatFields(record: ReadRecord, options: OutputOptions): Buffer {
  const { delimiter, nullText = empty, show } = options
  const fields = show.flatMap((field, index) => [
    ...(index > 0 ? [tab] : []),
    fieldBytes(record, field, nullText),
  ])
  return Buffer.concat([...fields, delimiter])
}

function fieldBytes(record: ReadRecord, field: ShownField, nullText: Buffer): Buffer {
  if (field === 'value' || field === 'key') return record[field] ?? nullText
  if (field === 'headers') return headersText(record, nullText)
  if (field === 'deliveries') return Buffer.from(String(record.deliveryCount ?? 1))
  return Buffer.from(String(field === 'timestamp' ? record.timestampMs : record[field]))
}
