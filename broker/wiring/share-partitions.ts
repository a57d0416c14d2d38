// Connects the share partitions of a broker to its replicas, the store of their state, and the
// configs of their groups.

import type { Logger } from '@samsa/base/logger'
import { isUpgradeFinalized, shareVersion } from '@samsa/controller/features'
import { configKey, type MetadataImage } from '@samsa/controller/image'
import { shareStateTopic } from '@samsa/controller/topic-names'
import type { CurrentConfig } from '../config/current-config.ts'
import type { Persister } from '../coordinator/share/persister.ts'
import { heapBytesMax } from '../node/heap-limit.ts'
import type { LookUps } from '../partition/io/look-up.ts'
import type { ReplicaManager } from '../partition/replica/replica-manager.ts'
import type { ControllerClient } from '../peer/controller-client.ts'
import type { ReadCache } from '../queues/read/cache.ts'
import { SettingsCache } from '../queues/share-groups/settings-cache.ts'
import type { DeadLetterTopics } from '../queues/share-partition/dead-letters/letter-writer.ts'
import {
  SharePartitions,
  type SharePartitionsOptions,
} from '../queues/share-partition/share-partitions.ts'
import type { Timers } from '../runtime/clock.ts'
import { systemClock } from '../runtime/system-time.ts'

const groupKey = configKey('group', '')

export interface SharePartitionsWiring {
  readonly image: () => MetadataImage
  readonly replicas: ReplicaManager
  readonly lookUps: LookUps
  readonly readCache: ReadCache
  readonly persister: Persister
  readonly createState: SharePartitionsOptions['createState']
  readonly onPurged: NonNullable<SharePartitionsOptions['onPurged']>
  readonly deadLetters: DeadLetterTopics
  readonly timers: Timers
  readonly logger: Logger
}

export function makeSharePartitions(
  config: CurrentConfig,
  { image, logger, ...parts }: SharePartitionsWiring,
): SharePartitions {
  const ofQueues = new SettingsCache({ areQueues: true })
  const ofOthers = new SettingsCache({ areQueues: false })
  return new SharePartitions({
    ...parts,
    // V8's own limit, which follows NODE_OPTIONS, is exact enough here.
    heapBytesMax: heapBytesMax(''),
    isQueue: ({ groupId, topicId }) => image().queuesByGroup.get(groupId)?.topicId === topicId,
    storesHolders: () => isUpgradeFinalized(image()),
    stateBytesMax: () => {
      const { maxMessageBytes, segmentBytes } = config.topic(shareStateTopic)
      return Math.min(maxMessageBytes, segmentBytes)
    },
    settings: (groupId, topic, isKept) => {
      const isQueue =
        isKept || (topic !== undefined && config.topic(topic).backlog?.groups.includes(groupId))
      return (isQueue ? ofQueues : ofOthers).of(groupId, config.broker, image())
    },
    partitionCount: (topic) => image().topicsByName.get(topic)?.partitions.length ?? 1,
    queue: (topic) => config.topic(topic).queue,
    sessionsMax: () => config.broker.shareGroups.maxShareSessions,
    clock: systemClock,
    onRefused: ({ groupId, topicId, partition }, error) => {
      const topic = image().topicsById.get(topicId)?.name ?? topicId
      const fields = { groupId, topic, partition, error }
      logger.warn(fields, 'a share group gets nothing of a partition: its state is not there')
    },
  })
}

/**
 * Tells the share partitions of changed configs, and closes them when share.version is turned off.
 * Returns a function that also closes them, for the shutdown of the broker.
 */
export function followMetadata(
  client: Pick<ControllerClient, 'subscribe'>,
  sharePartitions: SharePartitions,
): () => Promise<void> {
  const unsubscribe = client.subscribe(({ features }, { featuresChanged, changedConfigs }) => {
    for (const key of changedConfigs) {
      if (key.startsWith(groupKey)) sharePartitions.onConfigsChanged(key.slice(groupKey.length))
    }
    if (featuresChanged && (features.get(shareVersion.name) ?? 0) < 1) sharePartitions.close()
  })
  return async () => {
    unsubscribe()
    sharePartitions.close()
  }
}
