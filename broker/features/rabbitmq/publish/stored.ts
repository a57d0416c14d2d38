// What the broker stores with a message for routing it again, in headers of its record. Consumers
// do not get those headers, and publishers cannot set them. This is a stored format. Pure.

import type { FieldValue } from '@samsa/proto/amqp/field-table'
import { textField } from '@samsa/proto/amqp/field-values'
import { frameBytesMax } from '@samsa/proto/amqp/limits'
import type { Message } from '@samsa/proto/amqp/message'
import {
  type MessageRecord,
  messageToRecord,
  type RecordOrigin,
  recordToMessage,
} from '@samsa/proto/amqp/records'
import { textHeader } from '@samsa/proto/record/delay'
import { ttlHeader } from '@samsa/proto/record/queue-headers'
import { copyOverheadBytes } from './limits.ts'
import { keysIn } from './routing-keys.ts'

export interface Routed extends Message {
  /** The queues that have given the message up since a client last published or rejected it. */
  readonly path?: readonly string[]
  /** Its queues may have it already, so consumers get it as redelivered. */
  readonly isRepeat?: boolean
}

const notesHeader = 'amqp.routing'
const repeatHeader = 'amqp.repeat'
/** Above what a frame of keys takes as JSON, so that they cannot push out the path. */
const notesCharsMax = 8 * frameBytesMax

export function storedRecord(message: Routed): MessageRecord {
  const record = withNotes(message)
  if (message.isRepeat !== true) return record
  return { ...record, headers: [...record.headers, textHeader(repeatHeader, 1)] }
}

export function isRepeat({ headers }: MessageRecord): boolean {
  return headers.some(({ key }) => key === repeatHeader)
}

function withNotes(message: Routed): MessageRecord {
  const { path = [], properties } = message
  if (path.length === 0 && properties.headers?.has('BCC') !== true) return messageToRecord(message)
  const record = messageToRecord(withHeader(message, 'BCC', null))
  const value = Buffer.from(JSON.stringify({ path, bcc: keysIn(message, 'BCC') }))
  return { ...record, headers: [...record.headers, { key: notesHeader, value }] }
}

export function storedMessage(record: MessageRecord, origin: RecordOrigin): Routed {
  const notes = headerText(record, notesHeader)
  const path = listIn(notes, 'path')
  const message = { ...recordToMessage(record, origin), path, isRepeat: isRepeat(record) }
  const bcc = listIn(notes, 'bcc').map(textField)
  return bcc.length === 0 ? message : withHeader(message, 'BCC', { type: 'A', value: bcc })
}

export function headerText({ headers }: MessageRecord, name: string): string {
  return headers.find(({ key }) => key === name)?.value?.toString() ?? ''
}

/** The record's headers, with a time to live of at most `ttlMs`. */
export function headersWithTtl(record: MessageRecord, ttlMs: number): MessageRecord['headers'] {
  const own = headerText(record, ttlHeader)
  if (own !== '' && Number(own) <= ttlMs) return record.headers
  return [...record.headers.filter(({ key }) => key !== ttlHeader), textHeader(ttlHeader, ttlMs)]
}

/** Null removes it. */
export function withHeader(message: Routed, name: string, value: FieldValue | null): Routed {
  const headers = new Map(message.properties.headers)
  if (value === null) headers.delete(name)
  else headers.set(name, value)
  return { ...message, properties: { ...message.properties, headers } }
}

/** A Kafka producer can write anything into the header. */
function listIn(json: string, name: string): string[] {
  if (json === '' || json.length > notesCharsMax) return []
  try {
    const list = (JSON.parse(json) as Record<string, unknown>)[name]
    return Array.isArray(list) ? list.filter((item) => typeof item === 'string') : []
  } catch {
    return []
  }
}

/** About what a copy of the record takes in memory. */
export function sizeOf(record: MessageRecord): number {
  return copyOverheadBytes + contentBytes(record)
}

export function contentBytes({ value, headers }: MessageRecord): number {
  let bytes = value?.length ?? 0
  for (const header of headers) bytes += header.key.length + (header.value?.length ?? 0)
  return bytes
}

/** With a value and headers in memory of their own. */
export function copyOf<Input extends MessageRecord>(record: Input): Input {
  const headers = record.headers.map(({ key, value }) => ({
    key,
    value: value && Buffer.from(value),
  }))
  return { ...record, headers, value: record.value && Buffer.from(record.value) }
}
