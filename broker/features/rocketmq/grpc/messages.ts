// gRPC's messages in the form of the remoting protocol, and back. The properties are those that
// RocketMQ's proxy uses, so the consumers of each protocol understand the other's producers. Pure.

import { hash } from 'node:crypto'
import {
  Encoding,
  type Message,
  type MessageInit,
  MessageType,
  type ResourceInit,
  type SystemProperties,
  type SystemPropertiesInit,
  TelemetryCommand,
  type Time,
} from '@samsa/proto/grpc/gen/rocketmq'
import { deadLetterHeaders } from '@samsa/proto/record/dead-letter'
import { propertiesBytesMax } from '@samsa/proto/rocketmq/limits'
import type { Properties, StoredMessage } from '@samsa/proto/rocketmq/message'
import type { Forward } from '../calls.ts'
import { nameCharsMax } from '../limits.ts'
import { type HeldName, heldName } from '../messages/holds.ts'
import { rocketMqNameOf } from '../messages/names.ts'
import type { Source } from '../messages/records.ts'
import { type CodeName, refuse } from './status.ts'

/** An application can neither set nor see these. */
const systemNames: ReadonlySet<string> = new Set(
  `TRACE_ON MSG_REGION KEYS TAGS WAIT DELAY RETRY_TOPIC REAL_TOPIC REAL_QID TRAN_MSG PGROUP
  MIN_OFFSET MAX_OFFSET BUYER_ID ORIGIN_MESSAGE_ID TRANSFER_FLAG CORRECTION_FLAG RECONSUME_TIME
  UNIQ_KEY MAX_RECONSUME_TIMES CONSUME_START_TIME POP_CK POP_CK_OFFSET 1ST_POP_TIME DUP_INFO
  TRAN_PREPARED_QUEUE_OFFSET EXTEND_UNIQ_INFO INSTANCE_ID CORRELATION_ID REPLY_TO_CLIENT TTL
  ARRIVE_TIME PUSH_REPLY_TIME CLUSTER MSG_TYPE INNER_MULTI_QUEUE_OFFSET TIMER_DELAY_MS
  TIMER_DELAY_SEC TIMER_DELIVER_MS TIMER_ENQUEUE_MS TIMER_DEQUEUE_MS TIMER_ROLL_TIMES TIMER_OUT_MS
  TIMER_DEL_UNIQKEY TIMER_DELAY_LEVEL __BORNHOST BORN_TIMESTAMP DLQ_ORIGIN_TOPIC
  DLQ_ORIGIN_MESSAGE_ID`.split(/\s+/),
)
export const groupProperty = '__SHARDINGKEY'
export const namespaceProperty = 'INSTANCE_ID'
const md5 = 2
/** The end of the year 9999, as for google.protobuf.Timestamp. */
const timeMsMax = 253_402_300_799_999

export function timeOf(ms: number): Time {
  const seconds = Math.floor(ms / 1000)
  return { seconds, nanos: 1e6 * Math.floor(ms - 1000 * seconds) }
}

export function msOf(time: Time | null): number {
  const ms = time === null ? 0 : 1000 * time.seconds + Math.floor(time.nanos / 1e6)
  return Math.max(-timeMsMax, Math.min(ms, timeMsMax))
}

/** Throws a GrpcRefusal. */
export function sentProperties({ userProperties }: Message, system: SystemProperties): Properties {
  const properties: Properties = new Map()
  let sizeBytes = 0
  const set = (code: CodeName, name: string, value: string | null | undefined) => {
    // They separate the properties in the remoting protocol.
    if ([name, value].some((text) => text?.includes('\x01') || text?.includes('\x02'))) {
      refuse(code, `the property ${name} has a control character`)
    }
    if (!value) return
    sizeBytes += Buffer.byteLength(name + value) + 2
    properties.set(name, value)
  }
  for (const { key, value } of userProperties) {
    if (key === '' || systemNames.has(key)) {
      refuse('ILLEGAL_MESSAGE_PROPERTY_KEY', `the name '${key}' is reserved: choose another`)
    }
    set('ILLEGAL_MESSAGE_PROPERTY_KEY', key, value)
  }
  const {
    messageId,
    tag,
    deliveryTimestamp,
    orphanedTransactionRecoveryDuration: immunity,
  } = system
  if (messageId.trim() === '' || messageId.length > nameCharsMax) {
    refuse('ILLEGAL_MESSAGE_ID', `the id of a message must have 1 to ${nameCharsMax} characters`)
  }
  if (tag?.includes('|')) refuse('ILLEGAL_MESSAGE_TAG', 'a tag cannot contain |')
  set('ILLEGAL_MESSAGE_ID', 'UNIQ_KEY', messageId)
  set('ILLEGAL_MESSAGE_TAG', 'TAGS', tag)
  set('ILLEGAL_MESSAGE_KEY', 'KEYS', system.keys.join(' '))
  set('ILLEGAL_MESSAGE_GROUP', groupProperty, system.messageGroup)
  set('BAD_REQUEST', 'TRACE_CONTEXT', system.traceContext)
  set('BAD_REQUEST', '__BORNHOST', system.bornHost)
  if (deliveryTimestamp !== null)
    properties.set('TIMER_DELIVER_MS', String(msOf(deliveryTimestamp)))
  if (system.messageType === MessageType.TRANSACTION) {
    properties.set('TRAN_MSG', 'true')
    if (immunity !== null)
      properties.set('CHECK_IMMUNITY_TIME_IN_SECONDS', String(immunity.seconds))
  }
  if (sizeBytes <= propertiesBytesMax) return properties
  return refuse('MESSAGE_PROPERTIES_TOO_LARGE', `the properties exceed ${propertiesBytesMax} bytes`)
}

export function grpcMessage(
  message: StoredMessage,
  topic: ResourceInit | null,
  delivery: SystemPropertiesInit,
): MessageInit {
  const { properties, body } = message
  const text = (name: string) => properties.get(name) ?? null
  const dueMs = Number(text('TIMER_DELIVER_MS') ?? text('TIMER_OUT_MS'))
  const origin = text('RETRY_TOPIC') ?? text(deadLetterHeaders.topic)
  const messageId = text('UNIQ_KEY')
  return {
    topic,
    body,
    userProperties: [...properties]
      .filter(([key]) => !systemNames.has(key))
      .map(([key, value]) => ({ key, value })),
    systemProperties: {
      tag: text('TAGS'),
      keys: text('KEYS')?.split(' ').filter(Boolean) ?? [],
      messageId,
      // MD5, because the clients expect a CRC-32 in three different formats.
      bodyDigest: { type: md5, checksum: hash('md5', body).toUpperCase() },
      bodyEncoding: Encoding.IDENTITY,
      messageType: typeOf(properties),
      bornTimestamp: instant(message.bornTimestamp),
      bornHost: text('__BORNHOST'),
      storeTimestamp: instant(message.storeTimestamp),
      deliveryTimestamp: dueMs > 0 ? instant(dueMs) : null,
      queueId: message.queueId,
      queueOffset: message.queueOffset,
      messageGroup: text(groupProperty),
      traceContext: text('TRACE_CONTEXT'),
      deadLetterQueue: origin === null ? null : { topic: rocketMqNameOf(origin), messageId },
      ...delivery,
    },
  }
}

/** Clients throw on a time that is out of range, and Kafka's producers can write any. */
function instant(ms: number): Time {
  return timeOf(Math.max(0, Math.min(ms, timeMsMax)))
}

function typeOf(properties: Properties): number {
  if (properties.get('TRAN_MSG') === 'true') return MessageType.TRANSACTION
  const delays = ['DELAY', 'TIMER_DELIVER_MS', 'TIMER_OUT_MS']
  if (delays.some((name) => properties.has(name))) return MessageType.DELAY
  return properties.has(groupProperty) ? MessageType.FIFO : MessageType.NORMAL
}

/** EndTransaction names only the topic, so the id has the partition and the record's name. */
export function transactionIdOf(partition: number, { messageId, nonce }: HeldName): string {
  return `${partition}.${heldName(messageId, nonce)}`
}

export function grpcCheck(stored: StoredMessage, source: Source, held: HeldName): Forward {
  // The application must see the name without its namespace.
  const resourceNamespace = stored.properties.get(namespaceProperty) ?? ''
  const name = source.name.slice(resourceNamespace === '' ? 0 : resourceNamespace.length + 1)
  const message = grpcMessage(stored, { resourceNamespace, name }, { deliveryAttempt: 1 })
  const transactionId = transactionIdOf(source.partition, held)
  const command = { recoverOrphanedTransactionCommand: { message, transactionId } }
  return {
    to: { type: 'publisher', topic: source.topic.name },
    code: 0,
    isOneWay: true,
    fields: {},
    bytes: [TelemetryCommand.encode(command).finish() as Buffer],
  }
}
