// Answers the admin operations of the console's search, for callers who may read the topic.

import type { TopicImage } from '@samsa/controller/image'
import type { FindMessages, FoundMessages, ReadMessage } from '@samsa/proto/message-search'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import type { DecodedRecord } from '@samsa/proto/record/records'
import { Caller, type Identity } from '../../../protocols/shared/rules/caller.ts'
import type { BrokerServices } from '../../../protocols/shared/services.ts'
import { BrokerError } from '../../../runtime/errors.ts'
import { consoleSearchMs } from './limits.ts'
import type { Search } from './search.ts'

interface Parts {
  readonly services: BrokerServices
  readonly search: Search
}

export async function findMessages(
  { services, search }: Parts,
  { topic, text, beginMs, endMs, limit, before }: FindMessages,
  who: Identity,
): Promise<FoundMessages> {
  const { matches, isFull, problem } = await search.find({
    topic: readable(services, topic, who),
    by: 'any',
    text,
    beginMs,
    endMs,
    before: new Map(before),
    countMax: limit,
    durationMs: consoleSearchMs,
  })
  const messages = matches.map(({ queue, record, isWaiting }) => {
    return { partition: queue.partition, isWaiting, batch: batchOf(record) }
  })
  return { messages, isFull, problem }
}

export async function readMessage(
  { services, search }: Parts,
  { topic: name, partition, offset }: ReadMessage,
  who: Identity,
): Promise<string | null> {
  const topic = readable(services, name, who)
  if (topic.partitions[partition] === undefined) return null
  const record = await search.messageAt({ topic, partition }, offset)
  return record === undefined ? null : batchOf(record)
}

function readable(services: BrokerServices, name: string, who: Identity): TopicImage {
  new Caller(services, who, 'DescribeCluster').require('READ', 'TOPIC', name)
  const topic = services.metadata().topicsByName.get(name)
  if (topic !== undefined) return topic
  throw new BrokerError('UNKNOWN_TOPIC_OR_PARTITION', `the topic ${name} does not exist`)
}

function batchOf(record: DecodedRecord): string {
  return encodeBatch([record], { baseOffset: record.offset }).toString('base64')
}
