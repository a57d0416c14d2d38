// Stores a producer's messages, ends its transactions, and recalls its timed messages.

import { randomInt } from 'node:crypto'
import type { TopicImage } from '@samsa/controller/image'
import { addressText } from '@samsa/proto/address'
import {
  Encoding,
  EndTransactionRequest,
  type Message,
  MessageType,
  RecallMessageRequest,
  RecallMessageResponse,
  SendMessageRequest,
  SendMessageResponse,
  type SendResultEntryInit,
  StatusResponse,
  TransactionResolution,
} from '@samsa/proto/grpc/gen/rocketmq'
import { protobuf } from '@samsa/proto/grpc/protobuf'
import { delayHeaders } from '@samsa/proto/record/delay'
import { partitionOfKey } from '@samsa/proto/record/murmur2'
import { plainBody } from '@samsa/proto/rocketmq/compression'
import { bodyBytesMax, plainBytesMax } from '@samsa/proto/rocketmq/limits'
import { sysFlags } from '@samsa/proto/rocketmq/message'
import { checkAuthor } from '../../../protocols/shared/rules/appends.ts'
import { holdsRecords, prepareRecord, recallMessage } from '../cluster/held.ts'
import { grpcItemsMax, grpcRequestBytesMax } from '../limits.ts'
import { partsOfHeldName } from '../messages/holds.ts'
import { header } from '../messages/records.ts'
import { type Call, decoded } from './call.ts'
import {
  groupProperty,
  msOf,
  namespaceProperty,
  sentProperties,
  transactionIdOf,
} from './messages.ts'
import { ok, refuse } from './status.ts'

export async function send(call: Call): Promise<void> {
  const { topics, queues, stats, services } = call.rocketMq
  const bytes = await call.requestBytes(bodyBytesMax + grpcRequestBytesMax)
  const sinceMs = services.clock.monotonicMs()
  // Checked before decoding, because many small fields take a hundred times their size as objects.
  if (bytes.length > grpcRequestBytesMax && decoded(besideBodies, bytes) > grpcRequestBytesMax) {
    refuse('PAYLOAD_TOO_LARGE', `all but the bodies exceed ${grpcRequestBytesMax} bytes`)
  }
  const { messages } = decoded(SendMessageRequest, bytes)
  const name = call.nameOf(messages[0]?.topic ?? null)
  if (messages.length === 0 || messages.length > grpcItemsMax) {
    refuse('MESSAGE_CORRUPTED', `a request must have 1 to ${grpcItemsMax} messages`)
  }
  if (messages.some((one) => call.nameOf(one.topic) !== name)) {
    refuse('MESSAGE_CORRUPTED', 'the messages of a request must have one topic')
  }
  call.demandWrite(name)
  const topic =
    topics.find(name) === undefined && call.isCreatable(name)
      ? await call.topicOrNew(name, services.config().numPartitions)
      : call.topic('WRITE', name)
  await call.throttle('produceBytes')
  call.quota.charge('produceBytes', bytes.length)
  await decompress(call, messages)
  const prepared = []
  for (const message of messages) prepared.push(await prepare(call, { topic, name }, message))
  for (const { record } of prepared) {
    checkAuthor(call.rocketMq.services, call.caller, { ...record, topic: topic.name })
  }
  const entries = await Promise.all(
    prepared.map(async ({ queue, record, entry }) => {
      return { ...entry, offset: await queues.append(queue, record) }
    }),
  )
  stats.sent(topic.name, { messages: entries.length, bytes: bytes.length }, sinceMs)
  call.send(SendMessageResponse, { status: ok, entries })
}

/** The size of a SendMessageRequest without the bodies of its messages. */
const besideBodies = {
  decode(bytes: Uint8Array): number {
    const tags = { message: 10, body: 34 }
    const reader = protobuf.Reader.create(bytes)
    let rest = bytes.length
    while (reader.pos < reader.len) {
      const tag = reader.uint32()
      const size = tag === tags.message ? reader.uint32() : 0
      if (tag !== tags.message) reader.skipType(tag & 7)
      for (const end = reader.pos + size; reader.pos < end;) {
        const [from, inner] = [reader.pos, reader.uint32()]
        reader.skipType(inner & 7)
        if (inner === tags.body) rest -= reader.pos - from - 2
      }
    }
    return rest
  },
}

async function decompress(call: Call, messages: readonly Message[]): Promise<void> {
  if (messages.reduce((sum, { body }) => sum + body.length, 0) > bodyBytesMax) {
    refuse('MESSAGE_BODY_TOO_LARGE', `the bodies exceed ${bodyBytesMax} bytes`)
  }
  let sizeBytes = 0
  for (const message of messages) {
    if (message.systemProperties?.bodyEncoding === Encoding.GZIP) {
      const body = await plainBody(message.body, sysFlags.compressed)
      call.hold(body.length)
      call.quota.charge('produceBytes', Math.max(0, body.length - message.body.length))
      message.body = body
    }
    if (message.body.length === 0) refuse('MESSAGE_BODY_EMPTY', 'a message must have a body')
    sizeBytes += message.body.length
    if (sizeBytes > plainBytesMax) {
      refuse('MESSAGE_BODY_TOO_LARGE', `decompressed, the bodies exceed ${plainBytesMax} bytes`)
    }
  }
}

async function prepare(call: Call, to: { topic: TopicImage; name: string }, message: Message) {
  const { connection } = call
  const { services } = call.rocketMq
  const system = message.systemProperties ?? refuse('ILLEGAL_MESSAGE_ID', 'the message has no id')
  const { messageId, messageType } = system
  if (messageType > MessageType.TRANSACTION) {
    refuse('UNSUPPORTED', 'Samsa supports neither lite topics nor priorities for RocketMQ')
  }
  const { deliveryDelayMaxMs: delayMsMax } = services.topicConfig(to.topic.name)
  if (msOf(system.deliveryTimestamp) - services.clock.nowMs() > delayMsMax) {
    refuse('ILLEGAL_DELIVERY_TIME', `a delay may be up to ${delayMsMax} ms (delivery.delay.max.ms)`)
  }
  const properties = sentProperties(message, system)
  const [group, count] = [properties.get(groupProperty), to.topic.partitions.length]
  // RocketMQ's clients each hash a message group differently, so the node does it, as Kafka's do.
  const partition = group ? partitionOfKey(Buffer.from(group), count) : randomInt(count)
  const queue = { ...to, partition }
  const sent = { flag: 0, properties, body: message.body }
  const namespace = messageType === MessageType.TRANSACTION && call.namespaceOf(message.topic)
  const { record, nonce, recallHandle } = await prepareRecord(call, queue, sent, {
    bornTimestamp: msOf(system.bornTimestamp),
    bornHost: addressText(connection.peer),
    reconsumeTimes: 0,
    halfProperties: namespace ? { [namespaceProperty]: namespace } : undefined,
  })
  if (nonce !== undefined) connection.publishers.get(call.clientId)?.(to.topic.name)
  const transactionId =
    nonce === undefined ? null : transactionIdOf(partition, { messageId, nonce })
  const entry: SendResultEntryInit = {
    status: ok,
    messageId,
    transactionId,
    recallHandle: recallHandle ?? null,
  }
  return { queue, record, entry }
}

const decisions: Readonly<Record<number, string>> = {
  [TransactionResolution.COMMIT]: delayHeaders.commit,
  [TransactionResolution.ROLLBACK]: delayHeaders.rollback,
}

/** The first decision counts, and a later one changes nothing. */
export async function endTransaction(call: Call): Promise<void> {
  const { topic: resource, transactionId, resolution } = await call.request(EndTransactionRequest)
  const topic = call.topic('WRITE', call.nameOf(resource))
  const [, index, name = ''] = /^(\d{1,9})\.(.{1,300})$/s.exec(transactionId) ?? []
  const partition = Number(index)
  const isKnown = topic.partitions[partition] !== undefined && partsOfHeldName(name) !== null
  if (!isKnown || !holdsRecords(call.rocketMq, topic.name)) {
    refuse('INVALID_TRANSACTION_ID', 'the topic has no transaction with this id')
  }
  const decision = decisions[resolution]
  if (decision !== undefined) {
    const record = { key: null, value: null, headers: [header(decision, name)] }
    await call.rocketMq.queues.append({ topic, partition }, record)
  }
  call.send(StatusResponse, { status: ok })
}

export async function recall(call: Call): Promise<void> {
  const { topic, recallHandle } = await call.request(RecallMessageRequest)
  const messageId = await recallMessage(call, call.nameOf(topic), recallHandle)
  call.send(RecallMessageResponse, { status: ok, messageId })
}
