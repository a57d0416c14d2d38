// A message, and its properties on the wire: 16 bits that say which are present, then their values.

import { authorHeader } from '../record/author.ts'
import { Reader } from '../wire/reader.ts'
import { type FieldTable, readTable, writeTable } from './field-table.ts'
import { readShortString } from './strings.ts'
import { AmqpWriter } from './writer.ts'

export interface Message {
  readonly exchange: string
  readonly routingKey: string
  readonly properties: Readonly<Properties>
  readonly body: Buffer
}

/** In wire order: the name, the type, and the header that holds it in a record. */
export const propertyTable = [
  { name: 'contentType', type: 'text', header: 'content-type' },
  { name: 'contentEncoding', type: 'text', header: 'amqp.content-encoding' },
  { name: 'headers', type: 'table', header: 'amqp.types' },
  { name: 'deliveryMode', type: 'octet', header: 'amqp.delivery-mode' },
  { name: 'priority', type: 'octet', header: 'amqp.priority' },
  { name: 'correlationId', type: 'text', header: 'amqp.correlation-id' },
  { name: 'replyTo', type: 'text', header: 'amqp.reply-to' },
  { name: 'expiration', type: 'text', header: 'amqp.expiration' },
  { name: 'messageId', type: 'text', header: 'amqp.message-id' },
  { name: 'timestamp', type: 'seconds', header: 'amqp.timestamp' },
  { name: 'type', type: 'text', header: 'amqp.type' },
  { name: 'userId', type: 'text', header: authorHeader },
  { name: 'appId', type: 'text', header: 'amqp.app-id' },
  { name: 'clusterId', type: 'text', header: 'amqp.cluster-id' },
] as const

export type Property = (typeof propertyTable)[number]

interface PropertyTypes {
  text: string
  table: FieldTable
  octet: number
  seconds: bigint
}

export type Properties = { [P in Property as P['name']]?: PropertyTypes[P['type']] | undefined }

export const persistentDeliveryMode = 2

const firstFlag = 0x8000

export function readProperties(reader: Reader): Properties {
  const properties: Properties = {}
  let flags = reader.uint16()
  if ((flags & 0b11) !== 0) reader.fail('unknown property flags')
  for (const property of propertyTable) {
    const isPresent = (flags & firstFlag) !== 0
    flags <<= 1
    if (!isPresent) continue
    if (property.type === 'text') properties[property.name] = readShortString(reader)
    else if (property.type === 'octet') properties[property.name] = reader.uint8()
    else if (property.type === 'table') properties.headers = readTable(reader)
    else properties.timestamp = reader.bigint64()
  }
  return properties
}

export function writeProperties(writer: AmqpWriter, properties: Readonly<Properties>): void {
  const values = propertyTable.map(({ name }) => properties[name])
  let flags = 0
  for (const value of values) flags = (flags << 1) | (value === undefined ? 0 : 1)
  writer.int16(flags << 2)
  for (const value of values) {
    if (typeof value === 'string') writer.shortString(value)
    else if (typeof value === 'number') writer.int8(value)
    else if (typeof value === 'bigint') writer.int64(value)
    else if (value !== undefined) writeTable(writer, value)
  }
}

/** A compact copy, for keeping a message or passing it to another node. */
export function encodeMessage({ exchange, routingKey, properties, body }: Message): Buffer {
  const writer = new AmqpWriter()
  writer.shortString(exchange)
  writer.shortString(routingKey)
  writeProperties(writer, properties)
  writer.bytes(body)
  return writer.toBuffer()
}

export function decodeMessage(bytes: Buffer): Message {
  const reader = new Reader(bytes)
  return {
    exchange: readShortString(reader),
    routingKey: readShortString(reader),
    properties: readProperties(reader),
    body: reader.bytes(reader.remaining),
  }
}

/** The time to live; null if `expiration` is not a number of milliseconds. */
export function expirationMs(expiration: string): number | null {
  return /^\+?\d{1,15}$/.test(expiration) ? Number(expiration) : null
}
