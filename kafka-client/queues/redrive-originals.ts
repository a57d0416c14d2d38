// Finds the message that a dead letter stands for: its copy in the letter, or the record in its
// topic.

import {
  deadLetterHeaders,
  headerText,
  restored,
  sourceTopicId,
  standInKey,
} from '@samsa/proto/record/dead-letter'
import type { Cluster } from '../cluster.ts'
import { KafkaError } from '../errors.ts'
import { readRecord } from '../records/record-pages.ts'
import type { ReadRecord } from '../records/records.ts'
import { type Config, describeConfigs } from '../topics/configs.ts'

export type Original = Pick<ReadRecord, 'key' | 'value' | 'headers' | 'partition'>

const ofLetters: ReadonlySet<string> = new Set(Object.values(deadLetterHeaders))

export function sourceOf(headers: ReadRecord['headers']): string {
  return headerText(headers, deadLetterHeaders.topic) ?? ''
}

/** Null if the letter has no copy, and its topic no longer has the record. */
export async function originalOf(cluster: Cluster, letter: ReadRecord): Promise<Original | null> {
  const topic = sourceOf(letter.headers)
  const partition = Number(headerText(letter.headers, deadLetterHeaders.partition))
  const offset = Number(headerText(letter.headers, deadLetterHeaders.offset))
  const key = letter.key?.equals(standInKey(topic, partition, offset)) === true ? null : letter.key
  const headers = restored(letter.headers.filter((header) => !ofLetters.has(header.key)))
  const topicId = sourceTopicId(letter.headers)
  const isCopied = topicId === null && (key !== null || letter.value !== null || headers.length > 0)
  if (isCopied) return { key, value: letter.value, headers, partition }
  const { id, partitions } = await cluster.topic(topic)
  const isThere = partitions[partition] !== undefined && Number.isSafeInteger(offset)
  if (!isThere || (topicId !== null && topicId !== id)) return null
  const found = await readRecord(cluster, topic, { partition, offset })
  if (found === undefined) return null
  // Up to format 2 letters name no topic id: only a newer record shows that the topic was
  // recreated.
  if (topicId === null && found.timestampMs > letter.timestampMs) return null
  return { ...found, headers: restored(found.headers) }
}

/** Whether headers can hold or expire the topic's records; also if that cannot be found out. */
export async function mayBeQueue(cluster: Cluster, topic: string): Promise<boolean> {
  const configs = await readableConfigs(cluster, topic)
  return configs?.some(({ source }) => source === 'topic') ?? true
}

/** queue.enable and delivery.target; null without the right to read them, which is optional. */
export async function readableConfigs(cluster: Cluster, name: string): Promise<Config[] | null> {
  try {
    const names = ['queue.enable', 'delivery.target']
    return await describeConfigs(cluster, { type: 'topic', name }, names)
  } catch (error) {
    if (error instanceof KafkaError && error.kafkaError === 'TOPIC_AUTHORIZATION_FAILED')
      return null
    throw error
  }
}
