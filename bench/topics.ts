// Creates the bench's topics, waits for their leaders, and deletes them afterwards.

import { setTimeout as delay } from 'node:timers/promises'
import { errorByCode } from '@samsa/proto/kafka/errors'
import { zeroUuid } from '@samsa/proto/wire/types'
import { KafkaClient } from '../test/support/kafka-client.ts'

const timeoutMs = 60_000
const pollMs = 50

export interface TopicPlace {
  readonly topicId: string
  /** Port of the leader of each partition. */
  readonly leaderPorts: readonly number[]
}

interface TopicShape {
  partitions: number
  replicas: number
  configs?: Readonly<Record<string, string>>
}

/** Resolves when all replicas are in sync. */
export async function createTopic(
  port: number,
  name: string,
  { partitions, replicas, configs = {} }: TopicShape,
): Promise<TopicPlace> {
  const client = await KafkaClient.connect({ port })
  try {
    const minInSync = { name: 'min.insync.replicas', value: String(Math.max(1, replicas - 1)) }
    const size = { numPartitions: partitions, replicationFactor: replicas, assignments: [] }
    const more = Object.entries(configs).map(([key, value]) => ({ name: key, value }))
    const topic = { name, ...size, configs: [minInSync, ...more] }
    const { topics } = await client.send('createTopics', 7, { topics: [topic], timeoutMs })
    const code = topics[0]?.errorCode ?? 0
    if (code !== 0) throw new Error(`${name} was not made: ${errorByCode(code).name}`)
    const endMs = performance.now() + timeoutMs
    for (;;) {
      const place = await placeOf(client, name, { partitions, replicas })
      if (place !== undefined) return place
      if (performance.now() > endMs) throw new Error(`${name} does not come to be in sync`)
      await delay(pollMs)
    }
  } finally {
    await client.close()
  }
}

async function placeOf(
  client: KafkaClient,
  name: string,
  { partitions, replicas }: TopicShape,
): Promise<TopicPlace | undefined> {
  const request = { topics: [{ name }], allowAutoTopicCreation: false }
  const { topics, brokers } = await client.send('metadata', 12, request)
  const [topic] = topics
  const ready = (topic?.partitions ?? []).filter(({ isrNodes }) => isrNodes.length === replicas)
  if (topic === undefined || ready.length !== partitions) return undefined
  const portOf = new Map(brokers.map(({ nodeId, port }) => [nodeId, port]))
  const leaderPorts = ready
    .toSorted((a, b) => a.partitionIndex - b.partitionIndex)
    .flatMap(({ leaderId }) => portOf.get(leaderId) ?? [])
  return leaderPorts.length === partitions ? { topicId: topic.topicId, leaderPorts } : undefined
}

export async function deleteTopic(port: number, name: string): Promise<void> {
  const client = await KafkaClient.connect({ port })
  try {
    const request = { topics: [{ name, topicId: zeroUuid }], timeoutMs }
    const { responses } = await client.send('deleteTopics', 6, request)
    const code = responses[0]?.errorCode ?? 0
    if (code !== 0) throw new Error(`${name} was not deleted: ${errorByCode(code).name}`)
  } finally {
    await client.close()
  }
}
