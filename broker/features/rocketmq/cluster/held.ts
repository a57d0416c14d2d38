// Makes the delayed and transactional messages of either protocol held records, and recalls timed
// ones. Keeps no state. All functions throw a RocketMqError.

import { randomInt } from 'node:crypto'
import { rocketMqChecksTopic } from '@samsa/controller/topic-names'
import { delayHeaders } from '@samsa/proto/record/delay'
import type { RecordHeader } from '@samsa/proto/record/record-cursor'
import { refuse } from '@samsa/proto/rocketmq/codes'
import type { SentMessage } from '@samsa/proto/rocketmq/message'
import { ensureOwnTopic } from '../../../protocols/shared/rules/topics.ts'
import { recallKey } from '../config.ts'
import { headersBytesMax } from '../limits.ts'
import { delayOf, dueProperty, heldName, recallHandle, recallOf } from '../messages/holds.ts'
import { offsetSpan } from '../messages/locator.ts'
import { brokerName } from '../messages/names.ts'
import { header, type Source } from '../messages/records.ts'
import { checkedName, queueOf, type Rights } from '../rights.ts'
import type { RocketMq } from '../rocketmq.ts'

type Target = Pick<Source, 'topic' | 'partition' | 'name'>

/** What a message needs to be held. The record must be made after it, and get its headers. */
export interface Hold {
  readonly headers: readonly RecordHeader[]
  readonly recallHandle?: string
  /** Of a transactional message. */
  readonly nonce?: number
}

/** Has no headers if the message is due. */
export async function delay(
  { caller, rocketMq: { config, services, topics } }: Rights,
  { topic, partition, name }: Target,
  { properties }: SentMessage,
): Promise<Hold> {
  const found = delayOf(properties, config.delayLevelsMs, services.clock.nowMs())
  if (found === null) return { headers: [] }
  await topics.allowDelays(caller, topic)
  const [messageId, dueMs] = [properties.get('UNIQ_KEY'), found.dueMs]
  if (dueMs !== undefined) properties.set(dueProperty, String(dueMs))
  if (!config.isRecallEnabled || messageId === undefined || dueMs === undefined) {
    return { headers: [found.header] }
  }
  const nonce = randomInt(offsetSpan)
  return {
    headers: [found.header, header(delayHeaders.id, heldName(messageId, nonce))],
    recallHandle: recallHandle({ topic: name, partition, dueMs, messageId, nonce }, brokerName),
  }
}

/** Adds the properties that checks need, except the producer group. */
export async function makeHalf(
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
  // Clients remove a level themselves.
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

/** Any other topic would show the record of a decision to its consumers. */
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
