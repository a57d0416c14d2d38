// A message of MQTT as one of AMQP 0-9-1, and back, with the names that RabbitMQ gives their
// properties. What the other protocol cannot express is left out. Pure.

import { isUtf8 } from 'node:buffer'
import type { FieldValue } from '@samsa/proto/amqp/field-table'
import { textOf } from '@samsa/proto/amqp/field-values'
import { shortStringBytesMax } from '@samsa/proto/amqp/limits'
import { type Message as AmqpMessage, expirationMs } from '@samsa/proto/amqp/message'
import { bytesOfText, textOfBytes } from '@samsa/proto/amqp/strings'
import { stringBytesMax, userPropertiesMax } from '@samsa/proto/mqtt/limits'
import type { Message, UserProperty } from '@samsa/proto/mqtt/message'
import { isValidName, isValidString } from '@samsa/proto/mqtt/names'
import { swapSeparators } from '@samsa/proto/mqtt/rules'

const qosHeader = 'x-mqtt-publish-qos'
const replyHeader = 'x-opt-reply-to-topic'
const correlationHeader = 'x-correlation-id'
/** A consumer gets all headers in one frame, and many clients take no more than 128 KiB. */
const headerBytesMax = 100 * 1024

export const isShort = (text: string | Buffer) => Buffer.byteLength(text) <= shortStringBytesMax

export function toAmqp(message: Message, exchange: string): AmqpMessage {
  const { name, payload: body, qos } = message
  const { contentType, correlationData, responseTopic, expirySeconds } = message.properties
  const headers = new Map<string, FieldValue>([[qosHeader, { type: 'b', value: qos }]])
  let bytes = 0
  const add = (key: string, field: FieldValue & { readonly value: Buffer }) => {
    bytes += 6 + Buffer.byteLength(key) + field.value.length
    if (bytes <= headerBytesMax && isShort(key) && !headers.has(key)) headers.set(key, field)
  }
  const addText = (key: string, text: string) => add(key, { type: 'S', value: Buffer.from(text) })
  const isLong = correlationData !== undefined && !isShort(correlationData)
  if (isLong) add(correlationHeader, { type: 'x', value: correlationData })
  if (responseTopic !== undefined) addText(replyHeader, swapSeparators(responseTopic))
  for (const [key, text] of message.properties.userProperties ?? []) addText(key, text)
  const properties = {
    headers,
    deliveryMode: qos === 0 ? 1 : 2,
    contentType: contentType !== undefined && isShort(contentType) ? contentType : undefined,
    correlationId: correlationData && !isLong ? textOfBytes(correlationData) : undefined,
    expiration: expirySeconds ? String(expirySeconds * 1000) : undefined,
  }
  return { exchange, routingKey: swapSeparators(name), properties, body }
}

export function fromAmqp({ body: payload, properties }: AmqpMessage, name: string): Message {
  const { headers = new Map<string, FieldValue>(), contentType, correlationId } = properties
  const userProperties: UserProperty[] = []
  for (const [key, field] of headers) {
    const isOwn = key === qosHeader || key === replyHeader || key === correlationHeader
    const text = isOwn ? null : plainText(field)
    if (text === null || !isValidString(key) || !isValidString(text)) continue
    if (userProperties.push([key, text]) === userPropertiesMax) break
  }
  const long = headers.get(correlationHeader)?.value
  const correlation = correlationId === undefined ? long : bytesOfText(correlationId)
  const isData = Buffer.isBuffer(correlation) && correlation.length <= stringBytesMax
  const reply = swapSeparators(textOf(headers.get(replyHeader)) ?? '')
  const ttlMs = properties.expiration === undefined ? null : expirationMs(properties.expiration)
  const converted = {
    userProperties,
    contentType: contentType !== undefined && isValidString(contentType) ? contentType : undefined,
    correlationData: isData ? correlation : undefined,
    responseTopic: isValidName(reply) ? reply : undefined,
    // MQTT's 0 would be no expiry.
    expirySeconds: ttlMs === null ? undefined : Math.max(1, Math.ceil(ttlMs / 1000)),
  }
  return { name, payload, qos: 1, retain: false, properties: converted }
}

/** Null for lists, tables and bytes: BCC is a list, and must not be shown. */
function plainText({ type, value }: FieldValue): string | null {
  if (type === 'S') return isUtf8(value) ? value.toString() : null
  return typeof value === 'object' || type === 'D' ? null : String(value)
}
