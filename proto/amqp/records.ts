// Converts a message to a record and back without loss, and any Kafka record to a message. The body
// is the value, and all else is in headers: see docs/reference/RABBITMQ.md. This is a stored
// format. Pure; the results share their bytes with the input.

import { isUtf8 } from 'node:buffer'
import { delayHeaders } from '../record/delay.ts'
import { priorityHeader, ttlHeader } from '../record/queue-headers.ts'
import type { RecordHeader } from '../record/record-cursor.ts'
import type { FieldTable, FieldValue } from './field-table.ts'
import { longField } from './field-values.ts'
import { fieldToHeader, headerToField, integerIn, longIn } from './header-fields.ts'
import { frameBytesMax, shortStringBytesMax } from './limits.ts'
import {
  expirationMs,
  type Message,
  type Properties,
  type Property,
  persistentDeliveryMode,
  propertyTable,
} from './message.ts'
import { bytesOfText, textOfBytes } from './strings.ts'

export interface MessageRecord {
  readonly key: Buffer | null
  readonly value: Buffer | null
  readonly headers: readonly Readonly<RecordHeader>[]
}

/** Where a record was read. Only records of Kafka's producers show it. */
export interface RecordOrigin {
  readonly queue: string
  readonly partition: number
  readonly offset: number
}

/** Every published message has it, which tells it from a Kafka producer's record. */
const exchangeHeader = 'amqp.exchange'
const routingKeyHeader = 'x-routing-key'
/** The types of the application's headers that are not strings, as in `I:retries,t:urgent`. */
const typesHeader = 'amqp.types'
/** Precedes the name of an application's header on which Samsa would act. */
const escapePrefix = 'amqp.header.'

const ownHeaders: ReadonlySet<string> = new Set([
  ...Object.values(delayHeaders),
  ttlHeader,
  priorityHeader,
  routingKeyHeader,
  'content-type',
])
const propertyByHeader: ReadonlyMap<string, Property> = new Map(
  propertyTable.map((property) => [property.header, property]),
)
const recordPriorityMax = 9
const noBytes = Buffer.alloc(0)

export function messageToRecord(message: Message): MessageRecord {
  const { properties } = message
  const headers = [
    header(exchangeHeader, message.exchange),
    header(routingKeyHeader, message.routingKey),
  ]
  for (const property of propertyTable) {
    const value = properties[property.name]
    if (typeof value === 'object') addTable(headers, value)
    else if (value !== undefined) headers.push(header(property.header, value))
  }
  const { expiration, priority = 0 } = properties
  const ttlMs = expiration === undefined ? null : expirationMs(expiration)
  if (ttlMs !== null) headers.push(header(ttlHeader, ttlMs))
  if (priority > 0) headers.push(header(priorityHeader, Math.min(priority, recordPriorityMax)))
  return { key: null, value: message.body, headers }
}

function header(key: string, value: string | number | bigint): RecordHeader {
  return { key, value: value === '' ? noBytes : bytesOfText(String(value)) }
}

function addTable(headers: RecordHeader[], table: FieldTable): void {
  const types = []
  for (const [name, field] of table) {
    const isOwn = ownHeaders.has(name.toLowerCase()) || /^(?:amqp|__dlq)\./.test(name)
    headers.push({ key: isOwn ? escapePrefix + name : name, value: fieldToHeader(field) })
    if (field.type !== 'S' && field.type !== 'V') types.push(`${field.type}:${listed(name)}`)
  }
  // Clients tell an empty table from none.
  if (types.length > 0 || table.size === 0) headers.push(header(typesHeader, types.join(',')))
}

function listed(name: string): string {
  return name.replace(/[%,]/g, encodeURIComponent)
}

/** Never fails: what AMQP cannot express, such as a name of over 255 bytes, is left out. */
export function recordToMessage(record: MessageRecord, origin: RecordOrigin): Message {
  const isPublished = record.headers.some(({ key }) => key === exchangeHeader)
  const properties: Properties = isPublished ? {} : { deliveryMode: persistentDeliveryMode }
  let exchange = ''
  let routingKey = origin.queue
  let types: Buffer | null = null
  const others: RecordHeader[] = []
  for (const { key, value } of record.headers) {
    const property = propertyByHeader.get(key)
    if (key === exchangeHeader) exchange = shortText(value) ?? exchange
    else if (key === routingKeyHeader) routingKey = shortText(value) ?? routingKey
    else if (key === typesHeader) types = value
    else if (property !== undefined) setProperty(properties, property, shortText(value))
    else if (key.startsWith(escapePrefix))
      others.push({ key: key.slice(escapePrefix.length), value })
    else if (!isPublished || !(ownHeaders.has(key) || key.startsWith('amqp.'))) {
      others.push({ key, value })
    }
  }
  if (others.length > 0 || types !== null || !isPublished) {
    const table = tableOf(others, types, isPublished)
    if (!isPublished) {
      if (record.key !== null) table.set('x-kafka-key', untyped(record.key))
      table.set('x-kafka-partition', { type: 'I', value: origin.partition })
      table.set('x-kafka-offset', longField(origin.offset))
    }
    properties.headers = table
  }
  return { exchange, routingKey, properties, body: record.value ?? noBytes }
}

function shortText(value: Buffer | null): string | undefined {
  return value === null || value.length > shortStringBytesMax ? undefined : textOfBytes(value)
}

function setProperty(properties: Properties, property: Property, text: string | undefined): void {
  if (text === undefined) return
  if (property.type === 'text') properties[property.name] = text
  else if (property.type === 'octet') properties[property.name] = integerIn(text, 'B')
  else if (property.type === 'seconds') properties.timestamp = longIn(text)
}

function tableOf(
  headers: readonly RecordHeader[],
  typeList: Buffer | null,
  isPublished: boolean,
): Map<string, FieldValue> {
  const table = new Map<string, FieldValue>()
  if (headers.length === 0) return table
  const entries = typeList?.toString().split(',', frameBytesMax)
  const types = new Map(entries?.map((entry) => [entry.slice(2), entry.slice(0, 1)]))
  // No more is decoded than a frame could carry. As text, a float takes four times its bytes.
  let bytesLeft = 4 * frameBytesMax
  for (const { key, value } of headers) {
    const bytes = 2 + key.length + (value?.length ?? 0)
    if (Buffer.byteLength(key) > shortStringBytesMax || bytes > bytesLeft) continue
    bytesLeft -= bytes
    if (value === null) {
      table.set(key, { type: 'V', value })
      continue
    }
    const type = types.get(listed(key)) ?? (isPublished ? 'S' : null)
    table.set(key, (type === null ? null : headerToField(type, value)) ?? untyped(value))
  }
  return table
}

function untyped(value: Buffer): FieldValue {
  return { type: isUtf8(value) ? 'S' : 'x', value }
}
