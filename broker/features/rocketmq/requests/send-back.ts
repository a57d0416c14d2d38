// Takes back a message that a consumer could not process: a copy goes to the group's retries with
// the next delay level, or after the last retry to its dead letters.

import type { DecodedRecord } from '@samsa/proto/record/records'
import { refuse } from '@samsa/proto/rocketmq/codes'
import { offsetMessageId, type StoredMessage } from '@samsa/proto/rocketmq/message'
import { sizeOf } from '../../../queues/read/page.ts'
import { reconsumeTimesDefault } from '../limits.ts'
import { levelDelay } from '../messages/holds.ts'
import { deadLetterPrefix, retryPrefix, topicNameOf } from '../messages/names.ts'
import { copyOf, type NewRecord } from '../messages/records.ts'
import type { Call, Reply } from '../remoting/call.ts'
import { throttle } from './send.ts'
import { findStored } from './stored.ts'

const firstRetryLevel = 3

export async function sendBack(call: Call): Promise<Reply> {
  const { config, totals, stats } = call.rocketMq
  const group = call.group('READ', call.text('group'))
  await throttle(call)
  const found = await findStored(call, {
    locator: call.locator('offset'),
    topic: call.text('originTopic', ''),
    group,
    messageId: call.text('originMsgId', ''),
  })
  // The client then sends its own copy.
  const { record, message } = found ?? refuse('SYSTEM_ERROR', 'the message is not stored any more')
  const { properties, reconsumeTimes, storeHost, commitLogOffset } = message
  const askedLevel = call.integer('delayLevel', 0)
  const timesMax = call.integer('maxReconsumeTimes', reconsumeTimesDefault)
  const isDead = askedLevel < 0 || reconsumeTimes >= timesMax
  const wanted = askedLevel || firstRetryLevel + Math.max(reconsumeTimes, 0)
  const level = isDead ? 0 : Math.min(wanted, config.delayLevelsMs.length)
  const originId = properties.get('ORIGIN_MESSAGE_ID')
  const added = new Map<string, string>()
    .set('RETRY_TOPIC', properties.get('RETRY_TOPIC') ?? message.topic)
    .set('ORIGIN_MESSAGE_ID', originId ?? offsetMessageId(storeHost, commitLogOffset))
    .set('DELAY', String(level))
  await store(call, group, copyOf(record, message, added), isDead ? null : level)
  totals.messages[isDead ? 'dead_lettered' : 'retried']++
  stats.sentBack(topicNameOf(added.get('RETRY_TOPIC') ?? ''), group)
  return {}
}

/** Moves a retry that the member may not read behind the others. That counts as no attempt. */
export function putOff(call: Call, group: string, record: DecodedRecord, message: StoredMessage) {
  const next = Math.max(firstRetryLevel, (Number(message.properties.get('DELAY')) || 0) + 1)
  const level = Math.min(Math.floor(next), call.rocketMq.config.delayLevelsMs.length)
  const before = { ...message, reconsumeTimes: message.reconsumeTimes - 1 }
  return store(call, group, copyOf(record, before, new Map([['DELAY', String(level)]])), level)
}

/** Without a delay level, the copy is a dead letter. */
async function store(call: Call, group: string, copy: NewRecord, level: number | null) {
  const { topics, queues, config } = call.rocketMq
  if (level !== null) copy.headers.push(levelDelay(level, config.delayLevelsMs).header)
  call.quota.charge('produceBytes', sizeOf(copy))
  const topic = await call.groupTopic((level === null ? deadLetterPrefix : retryPrefix) + group)
  if (level !== null) await topics.allowDelays(call.caller, topic)
  await queues.append({ topic, partition: 0 }, copy)
}
