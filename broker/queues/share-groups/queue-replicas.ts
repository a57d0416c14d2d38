// What a change of a queue needs of other brokers before it is confirmed: that they know its
// declaration, or have synced the end of its messages. Serves the same calls. Keeps no state.

import { timedOut, withTimeout } from '@samsa/base/with-timeout'
import type { MetadataImage, TopicImage } from '@samsa/controller/image'
import { shareStateTopic } from '@samsa/controller/topic-names'
import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import type { SharePartitionKey } from '../../coordinator/share/persister.ts'
import type { ReplicaManager } from '../../partition/replica/replica-manager.ts'
import type { BrokerCalls } from '../../peer/broker-calls.ts'
import type { ControllerClient } from '../../peer/controller-client.ts'
import type { Timers } from '../../runtime/clock.ts'
import type { SharePartitions } from '../share-partition/share-partitions.ts'
import { retry } from './queue-groups.ts'

/** Each resolves with null, or with the error that has lasted for about ten seconds. */
export interface QueueReplicas {
  /** Until the leaders of the topic know what this broker knows now. */
  catchUp(topic: string): Promise<KafkaErrorName | null>
  /**
   * Acknowledgements are not synced, because a lost one only repeats a delivery. This syncs what is
   * stored of a share partition, on all replicas that can become its coordinator.
   */
  syncState(key: SharePartitionKey): Promise<KafkaErrorName | null>
  /** Finishes all messages of a queue, also those that consumers have, and syncs that. */
  empty(queue: Omit<SharePartitionKey, 'partition'>): Promise<KafkaErrorName | null>
}

export interface QueueReplicasOptions {
  readonly image: () => MetadataImage
  readonly client: Pick<ControllerClient, 'subscribe'>
  readonly calls: BrokerCalls
  readonly replicas: Pick<ReplicaManager, 'find'>
  readonly sharePartitions: Pick<SharePartitions, 'purge'>
  readonly statePartitionOf: (key: SharePartitionKey) => number
  readonly timers: Timers
}

/** The pauses double, so together they outlast the failure of a broker. */
const lastPauseMs = 5_120
const again = 'COORDINATOR_NOT_AVAILABLE'

export function serveQueueReplicas(options: QueueReplicasOptions): QueueReplicas {
  const { image, calls, timers } = options
  /** `ask` is called for each attempt, and so finds new leaders. */
  const ofAll = (ask: () => Promise<KafkaErrorName>[]) => {
    const attempt = async () => {
      const errors = await Promise.all(
        ask().map((answer) => answer.catch((): KafkaErrorName => again)),
      )
      return errors.find((error) => error !== 'NONE') ?? 'NONE'
    }
    return retry(timers, attempt, lastPauseMs)
  }
  const syncState = (key: SharePartitionKey) =>
    ofAll(() => {
      const topic = image().topicsByName.get(shareStateTopic)
      if (topic === undefined) return [Promise.resolve(again)]
      const replica = { topicId: topic.id, partition: options.statePartitionOf(key) }
      const isr = topic.partitions[replica.partition]?.isr ?? []
      return (isr.length === 0 ? [-1] : isr).map((id) => calls.call(id, 'syncReplica', replica))
    })
  serve(options, syncState)
  return {
    syncState,
    catchUp(name) {
      const { offset } = image()
      // A later leader learns the metadata in order, and so its leadership after the offset.
      const leaders = () => leadersOf(image().topicsByName.get(name)).filter((id) => id >= 0)
      return ofAll(() => [...new Set(leaders())].map((id) => calls.call(id, 'catchUp', offset)))
    },
    empty: ({ groupId, topicId }) =>
      ofAll(() =>
        leadersOf(image().topicsById.get(topicId)).map((id, partition) =>
          calls.call(id, 'emptyShare', { groupId, topicId, partition }),
        ),
      ),
  }
}

function leadersOf(topic: TopicImage | undefined): number[] {
  return topic?.partitions.map(({ leader }) => leader) ?? []
}

function serve(options: QueueReplicasOptions, syncState: QueueReplicas['syncState']): void {
  const { image, client, calls, replicas, sharePartitions, timers } = options
  calls.serve('catchUp', async (offset) => {
    if (image().offset >= offset) return 'NONE'
    const { promise, resolve } = Promise.withResolvers<void>()
    const unsubscribe = client.subscribe((next) => next.offset >= offset && resolve())
    const result = await withTimeout(promise, lastPauseMs, timers).finally(unsubscribe)
    return result === timedOut ? 'REQUEST_TIMED_OUT' : 'NONE'
  })
  calls.serve('syncReplica', async ({ topicId, partition }) => {
    const log = replicas.find(topicId, partition)?.log
    if (!log) return again
    await log.flush()
    return 'NONE'
  })
  calls.serve('emptyShare', async ({ groupId, topicId, partition }) => {
    const topic = image().topicsById.get(topicId)
    const purged = await sharePartitions.purge(groupId, topic, partition, { isEnding: true })
    if (typeof purged === 'string') return again
    return (await syncState({ groupId, topicId, partition })) ?? 'NONE'
  })
}
