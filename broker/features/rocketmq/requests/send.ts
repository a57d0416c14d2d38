// Stores a message or a batch, in the order of the connection. Creates a topic that is missing.

import { randomInt } from 'node:crypto'
import type { TopicImage } from '@samsa/controller/image'
import { refuse } from '@samsa/proto/rocketmq/codes'
import { plainBody } from '@samsa/proto/rocketmq/compression'
import { bodyBytesMax } from '@samsa/proto/rocketmq/limits'
import { decodeBatch, offsetMessageId, type SentMessage } from '@samsa/proto/rocketmq/message'
import { checkAuthor } from '../../../protocols/shared/rules/appends.ts'
import { inTimeSlices } from '../../../runtime/time-slices.ts'
import { delay, makeHalf } from '../cluster/held.ts'
import { defaultQueuesMax } from '../limits.ts'
import { delayOf } from '../messages/holds.ts'
import { locatorOf, type Queue } from '../messages/locator.ts'
import { deadLetterPrefix, groupOfRetries, topicNameOf } from '../messages/names.ts'
import { type NewRecord, recordOf } from '../messages/records.ts'
import { type Call, type Reply } from '../remoting/call.ts'
import { checkedName, queueOf } from '../rights.ts'
import { type SendHeader, sendHeaderOf } from './send-header.ts'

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

async function start(call: Call, sent: SendHeader): Promise<Started> {
  const { rocketMq, command } = call
  call.demandWrite(sent.topic)
  if (command.body.length > bodyBytesMax) {
    refuse('MESSAGE_ILLEGAL', `the body has more than ${bodyBytesMax} bytes`)
  }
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
  if (properties.get('TRAN_MSG') === 'true') return startHalf(call, sent, queue, message)
  awaitReply(call, message)
  return startOne(call, sent, queue, message)
}

/** Waits as the quota of producers demands. */
export async function throttle(call: Call): Promise<void> {
  const { connection } = call
  for (let waitMs = call.quota.waitMs('produceBytes'); waitMs > 0;) {
    // Or a producer would escape its quota by a connection for each message.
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

function recordFor(call: Call, sent: SendHeader, message: SentMessage): NewRecord {
  const { bornTimestamp, reconsumeTimes, topic } = sent
  const bornHost = call.connection.session.address
  const record = recordOf(message, { bornTimestamp, reconsumeTimes, bornHost })
  // A retry is the copy of a message that its consumer has got.
  if (groupOfRetries(topic) !== null) return record
  checkAuthor(call.rocketMq.services, call.caller, { ...record, topic: topicNameOf(topic) })
  return record
}

function appended({ rocketMq }: Call, queue: Queue, record: NewRecord): Started {
  const offsets = rocketMq.queues.append(queue, record).then((offset) => [offset])
  return { queue, offsets: awaitedLater(offsets) }
}

/** It may reject before `send` gets to it, which Node would take for unhandled. */
function awaitedLater<T>(promise: Promise<T>): Promise<T> {
  promise.catch(() => undefined)
  return promise
}

async function startOne(call: Call, sent: SendHeader, queue: Queue, message: SentMessage) {
  const { headers, recallHandle } = await delay(call, { ...queue, name: sent.topic }, message)
  const record = recordFor(call, sent, message)
  record.headers.push(...headers)
  return { ...appended(call, queue, record), recallHandle }
}

function* startBatch(call: Call, sent: SendHeader, queue: Queue, batch: Buffer) {
  const { queues, config, services } = call.rocketMq
  const records: NewRecord[] = []
  for (const message of decodeBatch(batch)) {
    const { properties } = message
    const delay = delayOf(properties, config.delayLevelsMs, services.clock.nowMs())
    if (delay !== null) refuse('MESSAGE_ILLEGAL', 'a batch cannot have delayed messages')
    records.push(recordFor(call, sent, message))
    yield
  }
  if (records.length === 0) refuse('MESSAGE_ILLEGAL', 'the batch is empty')
  if (sent.properties.get('TRAN_MSG') === 'true') {
    refuse('MESSAGE_ILLEGAL', 'a batch cannot be transactional')
  }
  // In one step, so that their offsets follow each other.
  const offsets = Promise.all(records.map((record) => queues.append(queue, record)))
  return { queue, offsets: awaitedLater(offsets) }
}

async function startHalf(call: Call, sent: SendHeader, queue: Queue, message: SentMessage) {
  const group = checkedName('a group', message.properties.get('PGROUP') ?? sent.producerGroup)
  const { nonce, headers } = await makeHalf(call.rocketMq, { ...queue, name: sent.topic }, message)
  message.properties.set('PGROUP', group)
  // The first heartbeat may come only in 30 s.
  call.connection.session.addProducer(group)
  const record = recordFor(call, sent, message)
  record.headers.push(...headers)
  return { ...appended(call, queue, record), nonce }
}

function awaitReply({ connection }: Call, { properties }: SentMessage): void {
  const correlationId = properties.get('CORRELATION_ID')
  // A consumer that sends a request back for a retry does not wait for its reply.
  if (!properties.has('REPLY_TO_CLIENT') || properties.has('RETRY_TOPIC')) return
  const waitMs = Number(properties.get('TTL'))
  if (!(waitMs > 0) || correlationId === undefined) return
  connection.session.awaitReply(checkedName('a correlation id', correlationId), waitMs)
}

/** An orderly consumer retries in place, and sends a message to its retries only to give it up. */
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
  return appended(call, { topic, partition: 0 }, recordFor(call, sent, { ...sent, body }))
}
