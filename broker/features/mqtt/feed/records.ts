// A message as a record, and back: the name is the key, the payload the value, and the rest are
// headers. A stored format, which Kafka's clients also read and write. Pure.

import { isUtf8 } from 'node:buffer'
import { stringBytesMax, userPropertiesMax } from '@samsa/proto/mqtt/limits'
import {
  type Message,
  type MessageProperties,
  noProperties,
  type Qos,
  type UserProperty,
} from '@samsa/proto/mqtt/message'
import { isValidName, isValidString } from '@samsa/proto/mqtt/names'
import { ttlHeader } from '@samsa/proto/record/queue-headers'
import type { RecordHeader } from '@samsa/proto/record/record-cursor'
import type { DecodedRecord } from '@samsa/proto/record/records'
import { expiryMs, ttlOf } from '../../../queues/share-partition/select/expiry.ts'
import type { LogMessage } from './types.ts'

export const headerNames = {
  qos: 'mqtt.qos',
  retain: 'mqtt.retain',
  clientId: 'mqtt.client-id',
  payloadFormat: 'mqtt.payload-format',
  contentType: 'content-type',
  responseTopic: 'mqtt.response-topic',
  correlationData: 'mqtt.correlation-data',
} as const

/** With these a device could pose as another, or cancel another's delayed record. */
const reserved = /^(?:mqtt\.|amqp\.|x-|__|content-type$)/i
const escapePrefix = 'mqtt.user.'
/** The broker's notes on a message of AMQP, among them its BCC. */
const hidden = ['amqp.routing', 'amqp.types']
const expirySecondsMax = 0xffff_ffff

const header = (key: string, text: string): RecordHeader => ({ key, value: Buffer.from(text) })
const qosHeader = (qos: Qos) => header(headerNames.qos, String(qos))
const qosHeaders = [qosHeader(0), qosHeader(1), qosHeader(2)] as const
const retainHeader = header(headerNames.retain, '1')
const empty = Buffer.alloc(0)

export interface MessageRecord {
  readonly key: Buffer
  readonly value: Buffer | null
  readonly headers: readonly RecordHeader[]
  readonly timestampMs: number
}

export function toRecord(message: Message, clientId: string, timestampMs: number): MessageRecord {
  const headers = [qosHeaders[message.qos], header(headerNames.clientId, clientId)]
  if (message.retain) headers.push(retainHeader)
  if (message.properties !== noProperties) addProperties(headers, message.properties)
  // A deletion is a tombstone, which also a topic that demands a schema takes.
  const value = message.retain && message.payload.length === 0 ? null : message.payload
  return { key: Buffer.from(message.name), value, headers, timestampMs }
}

function addProperties(headers: RecordHeader[], properties: MessageProperties): void {
  const { expirySeconds, correlationData, userProperties = [] } = properties
  // As in Mosquitto, 0 is no expiry.
  if (expirySeconds) headers.push(header(ttlHeader, String(expirySeconds * 1000)))
  for (const name of ['payloadFormat', 'contentType', 'responseTopic'] as const) {
    const value = properties[name]
    if (value !== undefined) headers.push(header(headerNames[name], String(value)))
  }
  if (correlationData) headers.push({ key: headerNames.correlationData, value: correlationData })
  for (const [name, value] of userProperties) {
    headers.push(header(reserved.test(name) ? escapePrefix + name : name, value))
  }
}

/** At least what the record takes in a batch: its parts, their lengths, and its other fields. */
export function recordBytes({ key, value, headers }: MessageRecord): number {
  let bytes = 32 + key.length + (value?.length ?? 0)
  for (const one of headers) bytes += 6 + Buffer.byteLength(one.key) + (one.value?.length ?? 0)
  return bytes
}

/** Leaves out the headers that MQTT cannot express: a Kafka producer can write anything. */
export function toMessage(
  { offset, timestampMs, value: payload, headers }: Omit<DecodedRecord, 'key'>,
  name: string,
  topic: string,
): LogMessage {
  let qos: Qos = 1
  let retain = false
  let publisher = ''
  let ttlMs = Number.POSITIVE_INFINITY
  let properties: Properties | undefined
  for (const { key, value } of headers) {
    if (value === null) continue
    if (key === headerNames.qos) qos = isDigit(value, 0) ? 0 : isDigit(value, 2) ? 2 : 1
    else if (key === headerNames.clientId) publisher = value.toString()
    else if (key === headerNames.retain) retain = isDigit(value, 1) || value.toString() === 'true'
    else if (key === ttlHeader) ttlMs = ttlOf(value.toString())
    else if (!hidden.includes(key)) properties = withProperty(properties ?? {}, key, value)
  }
  if (Number.isFinite(ttlMs)) properties = { ...properties, expirySeconds: secondsOf(ttlMs) }
  return {
    name,
    payload: payload ?? empty,
    qos,
    retain,
    properties: properties ?? noProperties,
    topic,
    offset,
    publisher,
    expiresAtMs: expiryMs(timestampMs, ttlMs),
  }
}

type Properties = {
  -readonly [Name in Exclude<keyof MessageProperties, 'userProperties'>]?: MessageProperties[Name]
} & { userProperties?: UserProperty[] }

const isDigit = (value: Buffer, digit: number) => value.length === 1 && value[0] === 0x30 + digit
const secondsOf = (ms: number) => Math.min(Math.ceil(ms / 1000), expirySecondsMax)

function withProperty(properties: Properties, key: string, value: Buffer): Properties {
  if (value.length > stringBytesMax) return properties
  if (key === headerNames.correlationData) return { ...properties, correlationData: value }
  const text = value.toString()
  if (!isUtf8(value) || !isValidString(text)) return properties
  if (key === headerNames.payloadFormat) properties.payloadFormat = Number(text === '1')
  else if (key === headerNames.contentType) properties.contentType = text
  else if (key === headerNames.responseTopic) {
    if (isValidName(text)) properties.responseTopic = text
  } else {
    const name = key.startsWith(escapePrefix) ? key.slice(escapePrefix.length) : key
    properties.userProperties ??= []
    const { userProperties: pairs } = properties
    if (isValidString(name) && pairs.length < userPropertiesMax) pairs.push([name, text])
  }
  return properties
}

/** With the seconds that remain: the same object while they are the same. Null once expired. */
export function unexpired(message: LogMessage, nowMs: number): LogMessage | null {
  const { expiresAtMs, properties } = message
  if (properties.expirySeconds === undefined) return message
  if (expiresAtMs <= nowMs) return null
  const expirySeconds = secondsOf(expiresAtMs - nowMs)
  if (expirySeconds >= properties.expirySeconds) return message
  return { ...message, properties: { ...properties, expirySeconds } }
}
