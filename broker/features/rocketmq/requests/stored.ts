// Finds the message that a client names by its offset in RocketMQ's commit log.

import type { DecodedRecord } from '@samsa/proto/record/records'
import type { StoredMessage } from '@samsa/proto/rocketmq/message'
import { offsetAt, queuesAt } from '../messages/locator.ts'
import { retryPrefix, rocketMqNameOf } from '../messages/names.ts'
import { messageOf } from '../messages/records.ts'
import type { Call } from '../remoting/call.ts'

export interface Sought {
  readonly locator: bigint
  /** RocketMQ's name of the topic that probably has the message. */
  readonly topic?: string
  /** Its retries are searched, too. */
  readonly group?: string
  /** The UNIQ_KEY that the message must have. */
  readonly messageId?: string
  /** A message that is delayed, or a half message, counts too. */
  readonly mayWait?: boolean
}

/** Null if there is none. Refuses a caller who may not read it. */
export async function findStored(
  call: Call,
  { locator, topic: named = '', group, messageId, mayWait = false }: Sought,
): Promise<{ record: DecodedRecord; message: StoredMessage } | null> {
  const { services, topics, queues, search } = call.rocketMq
  const names = group === undefined ? [named] : [named, retryPrefix + group]
  const likely = names.flatMap((name) => topics.find(name) ?? [])
  for (const queue of queuesAt(locator, services.metadata(), likely)) {
    const known = names.find((name) => topics.find(name)?.id === queue.topic.id)
    const name = known ?? rocketMqNameOf(queue.topic.name)
    const offset = offsetAt(locator, (await queues.offsets(queue)).endOffset)
    if (offset < 0) continue
    let record = await queues.recordFrom(queue, offset)
    if (mayWait && record?.offset !== offset) record = await search.messageAt(queue, offset)
    if (record?.offset !== offset) continue
    const message = messageOf(record, call.sourceOf(queue, name))
    if (messageId && messageId !== message.properties.get('UNIQ_KEY')) continue
    call.topicName('READ', name)
    const origin = name.startsWith(retryPrefix) && message.properties.get('RETRY_TOPIC')
    if (origin) call.topicName('READ', origin)
    return { record, message }
  }
  return null
}
