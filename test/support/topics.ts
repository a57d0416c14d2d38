// Creates topics through the Kafka protocol, for tests that need a topic and are not about the
// request that creates it.

import { KafkaClient } from './kafka-client.ts'

export interface TopicShape {
  readonly partitions?: number
  readonly replicationFactor?: number
  /** Replaces the two counts: one partition on these brokers, of which the first leads. */
  readonly replicas?: readonly number[]
  readonly configs?: Readonly<Record<string, string>>
  readonly timeoutMs?: number
}

/** Resolves with the broker's answer for the topic, also if that is a refusal. */
export async function askForTopic(client: KafkaClient, name: string, shape: TopicShape = {}) {
  const { partitions = 1, replicationFactor = 1, replicas, timeoutMs = 10_000 } = shape
  const placement =
    replicas === undefined
      ? { numPartitions: partitions, replicationFactor, assignments: [] }
      : {
          numPartitions: -1,
          replicationFactor: -1,
          assignments: [{ partitionIndex: 0, brokerIds: replicas }],
        }
  const configs = Object.entries(shape.configs ?? {}).map(([key, value]) => ({ name: key, value }))
  const { topics } = await client.send('createTopics', 7, {
    topics: [{ name, ...placement, configs }],
    timeoutMs,
  })
  const [response] = topics
  if (response === undefined) throw new Error(`${name}: no answer`)
  return response
}

/** Throws if the broker refuses the topic. */
export async function createTopic(
  client: KafkaClient,
  name: string,
  shape: TopicShape = {},
): Promise<{ readonly name: string; readonly topicId: string }> {
  const { errorCode, errorMessage, topicId } = await askForTopic(client, name, shape)
  if (errorCode !== 0) throw new Error(`${name}: error ${errorCode}, ${errorMessage}`)
  return { name, topicId }
}

/** Uses a connection of its own, and resolves with the topic's name. */
export async function createTopicAt(
  port: number,
  name: string,
  shape: TopicShape = {},
): Promise<string> {
  const client = await KafkaClient.connect({ port })
  try {
    return (await createTopic(client, name, shape)).name
  } finally {
    await client.close()
  }
}
