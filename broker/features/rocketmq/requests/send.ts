// Stores a message or a batch, in the order of the connection. Creates a topic that is missing.

import { randomInt } from 'node:crypto'
import type { TopicImage } from '@samsa/controller/image'
import { refuse } from '@samsa/proto/rocketmq/codes'
import { plainBody } from '@samsa/proto/rocketmq/compression'
import { bodyBytesMax } from '@samsa/proto/rocketmq/limits'
import {
  decodeBatch,
  decodeProperties,
  offsetMessageId,
  type Properties,
  type SentMessage,
} from '@samsa/proto/rocketmq/message'
import { checkAuthor } from '../../../protocols/shared/rules/appends.ts'
import { inTimeSlices } from '../../../runtime/time-slices.ts'
import { isTransactional, prepareRecord } from '../cluster/held.ts'
import { defaultQueuesMax, reconsumeTimesDefault } from '../limits.ts'
import { delayOf } from '../messages/holds.ts'
import { locatorOf, type Queue } from '../messages/locator.ts'
import { deadLetterPrefix, groupOfRetries, topicNameOf } from '../messages/names.ts'
import { type Birth, type NewRecord, recordOf } from '../messages/records.ts'
import { type Call, type Reply } from '../remoting/call.ts'
import { checkedName, queueOf } from '../rights.ts'

interface SendHeader {
  readonly producerGroup: string
  readonly topic: string
  readonly defaultTopicQueueNums: number
  readonly queueId: number
  readonly sysFlag: number
  readonly bornTimestamp: number
  readonly flag: number
  readonly properties: Properties
  readonly reconsumeTimes: number
  readonly maxReconsumeTimes: number
  readonly isBatch: boolean
}

/** Messages that the node's producer has taken, and that are not yet stored. */
interface Started {
  readonly queue: Queue
  readonly offsets: Promise<number[]>
  /** Of a transactional message, whose id names it by this instead of its offset. */
  readonly nonce?: number | undefined
  readonly recallHandle?: string | undefined
}

export async function send(call: Call): Promise<Reply> {
  const { connection, rocketMq } = call
  const sinceMs = rocketMq.services.clock.monotonicMs()
  const sent = sendHeaderOf(call)
  const started = await connection.inOrder(start(call, sent))
  const { queue, nonce } = started
  const offsets = await started.offsets
  const bytes = call.command.body.length
  rocketMq.stats.sent(queue.topic.name, { messages: offsets.length, bytes }, sinceMs)
  const idOf = (offset: number) =>
    offsetMessageId(connection.session.storeHost, locatorOf(queue, nonce ?? Math.max(offset, 0)))
  return {
    fields: {
      msgId: offsets.map(idOf).join(),
      queueId: queue.partition,
      queueOffset: offsets[0],
      transactionId: sent.properties.get('UNIQ_KEY'),
      recallHandle: started.recallHandle,
      MSG_REGION: 'DefaultRegion',
      TRACE_ON: true,
    },
  }
}

/** The second version of the request has a single letter as the name of each field. */
export function sendHeaderOf(call: Call): SendHeader {
  const isLong = call.name === 'SEND_MESSAGE' || call.name === 'SEND_REPLY_MESSAGE'
  return {
    producerGroup: call.text(isLong ? 'producerGroup' : 'a'),
    topic: call.text(isLong ? 'topic' : 'b'),
    defaultTopicQueueNums: call.integer(isLong ? 'defaultTopicQueueNums' : 'd', 0),
    queueId: call.integer(isLong ? 'queueId' : 'e'),
    sysFlag: call.integer(isLong ? 'sysFlag' : 'f', 0),
    bornTimestamp: call.integer(isLong ? 'bornTimestamp' : 'g'),
    flag: call.integer(isLong ? 'flag' : 'h', 0) | 0,
    properties: decodeProperties(call.text(isLong ? 'properties' : 'i', '')),
    reconsumeTimes: call.integer(isLong ? 'reconsumeTimes' : 'j', 0) | 0,
    maxReconsumeTimes: call.integer(isLong ? 'maxReconsumeTimes' : 'l', reconsumeTimesDefault),
    isBatch: call.name === 'SEND_BATCH_MESSAGE' || call.text(isLong ? 'batch' : 'm', '') === 'true',
  }
}

async function start(call: Call, sent: SendHeader): Promise<Started> {
  const { rocketMq, command } = call
  call.demandWrite(sent.topic)
  checkBodySize(call)
  await throttle(call)
  const { flag, properties } = sent
  const body = await plainBody(command.body, sent.sysFlag)
  if (body !== command.body) call.hold(body.length)
  const propertiesText = command.fields.get('i') ?? command.fields.get('properties') ?? ''
  call.quota.charge('produceBytes', body.length + propertiesText.length)
  if (!sent.isBatch && (await isGivenUp(call, sent))) return deadLetter(call, sent, body)
  const topic = rocketMq.topics.find(sent.topic) ?? (await created(call, sent))
  const queue = queueOf(topic, sent.queueId < 0 ? randomInt(topic.partitions.length) : sent.queueId)
  if (sent.isBatch) return inTimeSlices(startBatch(call, sent, queue, body))
  const message = { flag, properties, body }
  const group = isTransactional(message)
    ? checkedName('a group', properties.get('PGROUP') ?? sent.producerGroup)
    : null
  if (group === null) awaitReply(call, message)
  const target = { ...queue, name: sent.topic }
  const birth = birthOf(call, sent)
  const context = group === null ? birth : { ...birth, halfProperties: { PGROUP: group } }
  const { record, nonce, recallHandle } = await prepareRecord(call, target, message, context)
  // Checks go to a producer of the group, and this one's first heartbeat may come only in 30 s.
  if (group !== null) call.connection.session.addProducer(group)
  return { queue, offsets: append(call, sent, queue, record), nonce, recallHandle }
}

export function checkBodySize({ command }: Call): void {
  if (command.body.length <= bodyBytesMax) return
  refuse('MESSAGE_ILLEGAL', `the body has more than ${bodyBytesMax} bytes`)
}

/** Waits as the quota of producers demands. */
export async function throttle(call: Call): Promise<void> {
  const { connection } = call
  for (let waitMs = call.quota.waitMs('produceBytes'); waitMs > 0;) {
    // Storing it at once would let a producer escape its quota by closing after each message.
    if (connection.isEnding) refuse('SYSTEM_BUSY', "the user's producer_byte_rate is used up")
    await connection.waiters.wait(waitMs)
    waitMs = call.quota.waitMs('produceBytes')
  }
}

function created(call: Call, sent: SendHeader): Promise<TopicImage> {
  if (groupOfRetries(sent.topic) !== null) return call.groupTopic(sent.topic)
  const count = Math.min(sent.defaultTopicQueueNums, defaultQueuesMax)
  const { numPartitions } = call.rocketMq.services.config()
  return call.topicOrNew(sent.topic, count > 0 ? count : numPartitions)
}

function birthOf({ connection }: Call, { bornTimestamp, reconsumeTimes }: SendHeader): Birth {
  return { bornTimestamp, reconsumeTimes, bornHost: connection.session.address }
}

function checkRecord(call: Call, { topic }: SendHeader, { headers }: NewRecord): void {
  // A consumer sends a retry as a copy of another user's message, so it may name that author.
  if (groupOfRetries(topic) !== null) return
  checkAuthor(call.rocketMq.services, call.caller, { headers, topic: topicNameOf(topic) })
}

function append(call: Call, sent: SendHeader, queue: Queue, record: NewRecord): Promise<number[]> {
  checkRecord(call, sent, record)
  return awaitedLater(call.rocketMq.queues.append(queue, record).then((offset) => [offset]))
}

/** It may reject before `send` gets to it, which Node would take for unhandled. */
function awaitedLater<T>(promise: Promise<T>): Promise<T> {
  promise.catch(() => undefined)
  return promise
}

function* startBatch(call: Call, sent: SendHeader, queue: Queue, batch: Buffer) {
  const { queues, config, services } = call.rocketMq
  const birth = birthOf(call, sent)
  const records: NewRecord[] = []
  for (const message of decodeBatch(batch)) {
    const { properties } = message
    const delay = delayOf(properties, config.delayLevelsMs, services.clock.nowMs())
    if (delay !== null) refuse('MESSAGE_ILLEGAL', 'a batch cannot have delayed messages')
    const record = recordOf(message, birth)
    checkRecord(call, sent, record)
    records.push(record)
    yield
  }
  if (records.length === 0) refuse('MESSAGE_ILLEGAL', 'the batch is empty')
  if (isTransactional(sent)) refuse('MESSAGE_ILLEGAL', 'a batch cannot be transactional')
  // In one step, so that their offsets follow each other.
  const offsets = Promise.all(records.map((record) => queues.append(queue, record)))
  return { queue, offsets: awaitedLater(offsets) }
}

function awaitReply({ connection, command }: Call, { properties }: SentMessage): void {
  const correlationId = properties.get('CORRELATION_ID')
  // A consumer that sends a request back for a retry does not wait for its reply.
  if (!properties.has('REPLY_TO_CLIENT') || properties.has('RETRY_TOPIC')) return
  const ttl = Number(properties.get('TTL'))
  // Go's client gives its timeout in whole seconds, rounded down; the others give milliseconds.
  const waitMs = command.language === 'GO' ? (ttl + 1) * 1000 : ttl
  if (!(waitMs > 0) || correlationId === undefined) return
  connection.session.awaitReply(checkedName('a correlation id', correlationId), waitMs)
}

/**
 * Whether a message for a group's retries goes to its dead letters instead. An orderly consumer,
 * which is known by its locks, retries in its own process and sends a message only to give it up.
 */
async function isGivenUp({ rocketMq }: Call, sent: SendHeader): Promise<boolean> {
  const group = groupOfRetries(sent.topic)
  if (group === null) return false
  if (sent.reconsumeTimes > sent.maxReconsumeTimes) return true
  return (await rocketMq.groups.call(group, { type: 'locks' })).queues.length > 0
}

async function deadLetter(call: Call, sent: SendHeader, body: Buffer): Promise<Started> {
  const { totals } = call.rocketMq
  const topic = await call.groupTopic(deadLetterPrefix + groupOfRetries(sent.topic))
  sent.properties.delete('DELAY')
  totals.messages.dead_lettered++
  const queue = { topic, partition: 0 }
  const record = recordOf({ ...sent, body }, birthOf(call, sent))
  return { queue, offsets: append(call, sent, queue, record) }
}
