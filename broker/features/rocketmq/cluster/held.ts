// Turns a message that was sent by either protocol into its record, which is a held record if the
// message is delayed or transactional, and recalls timed messages. Keeps no state. All functions
// throw a RocketMqError.

import { randomInt } from 'node:crypto'
import { rocketMqChecksTopic } from '@samsa/controller/topic-names'
import { delayHeaders } from '@samsa/proto/record/delay'
import type { RecordHeader } from '@samsa/proto/record/record-cursor'
import { refuse } from '@samsa/proto/rocketmq/codes'
import type { SentMessage } from '@samsa/proto/rocketmq/message'
import { ensureOwnTopic } from '../../../protocols/shared/rules/topics.ts'
import { recallKey } from '../config.ts'
import { headersBytesMax } from '../limits.ts'
import {
  type Delay,
  delayOf,
  dueProperty,
  heldName,
  recallHandle,
  recallOf,
} from '../messages/holds.ts'
import { offsetSpan } from '../messages/locator.ts'
import { brokerName } from '../messages/names.ts'
import { type Birth, header, type NewRecord, recordOf, type Source } from '../messages/records.ts'
import { checkedName, queueOf, type Rights } from '../rights.ts'
import type { RocketMq } from '../rocketmq.ts'

type Target = Pick<Source, 'topic' | 'partition' | 'name'>

export interface PreparedRecord {
  readonly record: NewRecord
  /** Of a timed message, if recalls are enabled. */
  readonly recallHandle?: string | undefined
  /** Of a transactional message: the random number that its id has in place of an offset. */
  readonly nonce?: number | undefined
}

interface Hold extends Omit<PreparedRecord, 'record'> {
  readonly headers: readonly RecordHeader[]
}

export interface SendContext extends Birth {
  /** Added to a transactional message, for its checks: the producer's group or namespace. */
  readonly halfProperties?: Readonly<Record<string, string>> | undefined
}

export function isTransactional({ properties }: Pick<SentMessage, 'properties'>): boolean {
  return properties.get('TRAN_MSG') === 'true'
}

/** Changes the properties of a message that is held. The caller appends the record. */
export async function prepareRecord(
  call: Rights,
  target: Target,
  message: SentMessage,
  context: SendContext,
): Promise<PreparedRecord> {
  const { config, services } = call.rocketMq
  let hold: Hold
  if (isTransactional(message)) {
    hold = await holdHalf(call.rocketMq, target, message)
    for (const entry of Object.entries(context.halfProperties ?? {})) {
      message.properties.set(...entry)
    }
  } else {
    const delay = delayOf(message.properties, config.delayLevelsMs, services.clock.nowMs())
    if (delay === null) return { record: recordOf(message, context) }
    hold = await holdDelayed(call, target, message, delay)
  }
  const record = recordOf(message, context)
  record.headers.push(...hold.headers)
  return { record, nonce: hold.nonce, recallHandle: hold.recallHandle }
}

async function holdDelayed(
  { caller, rocketMq: { config, topics } }: Rights,
  { topic, partition, name }: Target,
  { properties }: SentMessage,
  delay: Delay,
): Promise<Hold> {
  await topics.allowDelays(caller, topic)
  const [messageId, dueMs] = [properties.get('UNIQ_KEY'), delay.dueMs]
  if (dueMs !== undefined) properties.set(dueProperty, String(dueMs))
  if (!config.isRecallEnabled || messageId === undefined || dueMs === undefined) {
    return { headers: [delay.header] }
  }
  const nonce = randomInt(offsetSpan)
  return {
    headers: [delay.header, header(delayHeaders.id, heldName(messageId, nonce))],
    recallHandle: recallHandle({ topic: name, partition, dueMs, messageId, nonce }, brokerName),
  }
}

async function holdHalf(
  { services, config }: RocketMq,
  { topic, partition, name }: Target,
  { properties, body }: SentMessage,
): Promise<Hold> {
  const { holdsRecords, deliveryQuestions } = services.topicConfig(topic.name)
  if (!holdsRecords || deliveryQuestions.topic !== rocketMqChecksTopic) {
    refuse(
      'MESSAGE_ILLEGAL',
      `the topic ${topic.name} takes no transactional messages: set its configs ` +
        `queue.enable=true and delivery.questions.topic=${rocketMqChecksTopic}`,
    )
  }
  // RocketMQ's clients drop the delay level of a transactional message, so it is no error.
  properties.delete('DELAY')
  if (delayOf(properties, config.delayLevelsMs, services.clock.nowMs()) !== null) {
    refuse('MESSAGE_ILLEGAL', 'a transactional message cannot be delayed')
  }
  const messageId = checkedName('the id of a transactional message', properties.get('UNIQ_KEY'))
  await ensureOwnTopic(services, { name: rocketMqChecksTopic })
  // A check has a copy of the message.
  if (body.length + headersBytesMax > services.topicConfig(rocketMqChecksTopic).maxMessageBytes) {
    const fix = `raise max.message.bytes of ${rocketMqChecksTopic}`
    refuse('MESSAGE_ILLEGAL', `the message is too large for its checks: ${fix}`)
  }
  properties.set('REAL_TOPIC', name).set('REAL_QID', String(partition))
  const nonce = randomInt(offsetSpan)
  return { nonce, headers: [header(delayHeaders.half, heldName(messageId, nonce))] }
}

/** Check it before a commit, rollback or recall: another topic would deliver that record. */
export function holdsRecords({ services }: RocketMq, topic: string): boolean {
  return services.topicConfig(topic).holdsRecords && !services.config().internalTopics.has(topic)
}

/** Resolves with the id of the message. */
export async function recallMessage(call: Rights, named: string, handle: string): Promise<string> {
  const { config, services, queues } = call.rocketMq
  if (!config.isRecallEnabled) refuse('NO_PERMISSION', `recalls need ${recallKey}=true`)
  const { topic, partition, dueMs, messageId, nonce } = recallOf(handle)
  const queue = queueOf(call.topic('WRITE', topic), partition)
  if (topic !== named || !holdsRecords(call.rocketMq, queue.topic.name)) {
    refuse('ILLEGAL_OPERATION', 'the recall handle is not for this topic')
  }
  const isDue = () => services.clock.nowMs() >= dueMs
  if (isDue()) refuse('ILLEGAL_OPERATION', 'the message is due, and cannot be recalled')
  const name = heldName(messageId, nonce)
  const headers = [header(delayHeaders.id, name), header(delayHeaders.cancel, 'yes')]
  await queues.append(queue, { key: null, value: null, headers })
  if (isDue()) refuse('ILLEGAL_OPERATION', 'the message fell due meanwhile, and may be delivered')
  return messageId
}
