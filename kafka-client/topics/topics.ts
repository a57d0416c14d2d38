// Creates and deletes topics and adds partitions, by requests to the controller that are retried
// after temporary errors. Creating and deleting return one outcome for each topic.

import { errorCodes } from '@samsa/proto/kafka/errors'
import type { Cluster } from '../cluster.ts'
import { KafkaError } from '../errors.ts'

export interface NewTopic {
  readonly name: string
  /** -1: the broker's default. */
  readonly partitions: number
  readonly replicationFactor: number
  /** Broker ids of each partition, in order; empty: the cluster chooses. */
  readonly assignments: readonly (readonly number[])[]
  readonly configs: readonly (readonly [name: string, value: string])[]
}

export interface TopicOutcome {
  readonly name: string
  readonly error: KafkaError | undefined
}

export async function createTopics(
  cluster: Cluster,
  topics: readonly NewTopic[],
  validateOnly: boolean,
): Promise<TopicOutcome[]> {
  return await retryThrottled(cluster, topics, async (left) => {
    const response = await cluster.toController('createTopics', {
      topics: left.map((topic) => ({
        name: topic.name,
        numPartitions: topic.assignments.length > 0 ? -1 : topic.partitions,
        replicationFactor: topic.assignments.length > 0 ? -1 : topic.replicationFactor,
        assignments: topic.assignments.map((brokerIds, partitionIndex) => ({
          partitionIndex,
          brokerIds,
        })),
        configs: topic.configs.map(([name, value]) => ({ name, value })),
      })),
      timeoutMs: cluster.requestTimeoutMs,
      validateOnly,
    })
    return response.topics
  })
}

export async function deleteTopics(
  cluster: Cluster,
  names: readonly string[],
): Promise<TopicOutcome[]> {
  const topics = names.map((name) => ({ name }))
  return await retryThrottled(cluster, topics, async (left) => {
    const response = await cluster.toController('deleteTopics', (version) => ({
      ...(version >= 6
        ? { topics: left.map(({ name }) => ({ name, topicId: zeroTopicId })) }
        : { topicNames: left.map(({ name }) => name) }),
      timeoutMs: cluster.requestTimeoutMs,
    }))
    return response.responses
  })
}

/**
 * Repeats the request for topics that were refused by a quota. Cluster waits for the response's
 * throttle time before it sends the next request.
 */
async function retryThrottled<T extends { readonly name: string }>(
  cluster: Cluster,
  topics: readonly T[],
  call: (left: readonly T[]) => Promise<readonly ItemOutcome[]>,
): Promise<TopicOutcome[]> {
  const found = new Map<string, TopicOutcome>()
  const isThrottled = ({ error }: TopicOutcome) => error?.kafkaError === 'THROTTLING_QUOTA_EXCEEDED'
  try {
    await cluster.retrying(async () => {
      const left = topics.filter(({ name }) => {
        const known = found.get(name)
        return known === undefined || isThrottled(known)
      })
      const answered = await call(left)
      throwIfNotController(answered)
      for (const outcome of outcomes(answered)) found.set(outcome.name, outcome)
      const throttled = [...found.values()].find(isThrottled)
      if (throttled?.error !== undefined) throw throttled.error
    })
  } catch (error) {
    // Some topics may have succeeded: return the separate outcomes.
    if (![...found.values()].some((outcome) => outcome.error === error)) throw error
  }
  return topics.flatMap(({ name }) => found.get(name) ?? [])
}

export async function addPartitions(cluster: Cluster, name: string, count: number): Promise<void> {
  await cluster.retrying(async () => {
    const { results } = await cluster.toController('createPartitions', {
      topics: [{ name, count, assignments: null }],
      timeoutMs: cluster.requestTimeoutMs,
      validateOnly: false,
    })
    const [outcome] = outcomes(results)
    if (outcome?.error !== undefined) throw outcome.error
  })
}

/** Waits until the cluster's metadata has a leader for every partition of these topics. */
export async function waitForLeaders(cluster: Cluster, names: readonly string[]): Promise<void> {
  const check = async () => {
    for (const topic of await cluster.refresh(names)) {
      const leaderless = topic.partitions.find(({ leader }) => leader < 0)
      if (leaderless === undefined && topic.partitions.length > 0) continue
      throw new KafkaError(errorCodes.LEADER_NOT_AVAILABLE, `topic ${topic.name}`)
    }
  }
  // The topics exist, so a broker that does not know one is only behind.
  await cluster.retrying(check, { unknownTopicTimeoutMs: cluster.requestTimeoutMs })
}

const zeroTopicId = 'AAAAAAAAAAAAAAAAAAAAAA'

interface ItemOutcome {
  readonly name: string | null
  readonly errorCode: number
  readonly errorMessage: string | null
}

function throwIfNotController(items: readonly ItemOutcome[]): void {
  const refused = items.find(({ errorCode }) => errorCode === errorCodes.NOT_CONTROLLER)
  if (refused !== undefined) throw new KafkaError(refused.errorCode, `topic ${refused.name ?? ''}`)
}

function outcomes(items: readonly ItemOutcome[]): TopicOutcome[] {
  return items.map(({ name, errorCode, errorMessage }) => ({
    name: name ?? '',
    error:
      errorCode === 0 ? undefined : new KafkaError(errorCode, `topic ${name ?? ''}`, errorMessage),
  }))
}
