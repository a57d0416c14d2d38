// Connects the group coordinator to its partitions, configs and the authorizer.

import { randomUUID } from 'node:crypto'
import type { Logger } from '@samsa/base/logger'
import { isPlacedAsKafka } from '@samsa/controller/features'
import { configOverrides, isRestingQueue, type MetadataImage } from '@samsa/controller/image'
import { offsetsTopic } from '@samsa/controller/topic-names'
import type { Authorizer } from '../access/authorization/authorizer.ts'
import type { CurrentConfig } from '../config/current-config.ts'
import { consumerGroupSettings, streamsGroupSettings } from '../config/group-configs.ts'
import { shareGroupSettings } from '../config/share-groups.ts'
import { groupConfig } from '../coordinator/group/group-config.ts'
import { GroupCoordinator } from '../coordinator/group/group-coordinator.ts'
import type { GroupTopics } from '../coordinator/group/group-topics.ts'
import type { LedGroups } from '../coordinator/group/led-groups.ts'
import type { Persister } from '../coordinator/share/persister.ts'
import { features } from '../features/table.ts'
import { InternalTopic } from '../partition/io/internal-topic.ts'
import type { ReplicaManager } from '../partition/replica/replica-manager.ts'
import type { Timers } from '../runtime/clock.ts'
import type { Patterns } from '../runtime/pattern-thread/patterns.ts'
import { systemClock } from '../runtime/system-time.ts'

export interface GroupsOptions {
  readonly config: CurrentConfig
  readonly image: () => MetadataImage
  readonly topics: () => GroupTopics
  readonly authorizer: Authorizer | null
  readonly patterns: Patterns
  readonly persister: Persister
  readonly onLoaded: (led: LedGroups) => void
  readonly replicas: () => ReplicaManager
  readonly heapBytesMax: number
  readonly timers: Timers
  readonly logger: Logger
}

const whenFull = {
  members: {
    message: 'group members are refused for lack of memory',
    hint:
      'find the clients with very many members or very large subscriptions ' +
      '(samsa group describe) and stop them, spread the groups over more brokers, ' +
      'or give the node a heap of 2 GiB (NODE_OPTIONS=--max-old-space-size=2048) if it has less',
  },
  offsets: {
    message: 'new groups and offsets are refused for lack of memory',
    hint:
      'delete unused groups (samsa group delete), lower offsets.retention.minutes, ' +
      'or give the node a larger heap (NODE_OPTIONS=--max-old-space-size=MiB)',
  },
}

export function makeGroups(options: GroupsOptions): GroupCoordinator {
  const { config, image, authorizer, logger } = options
  const topic = () => image().topicsByName.get(offsetsTopic)
  const served = new Set<string>(config.broker.listenerProtocols.values())
  const lastingProtocols = new Map(
    features
      .flatMap(({ listeners = [] }) => listeners.filter((one) => one.hasLastingGroups))
      .map(({ protocol }) => [protocol, served.has(protocol)]),
  )
  return new GroupCoordinator({
    config: () => {
      const { broker } = config
      const now = image()
      const overrides = (groupId: string) => configOverrides(now, 'group', groupId)
      const settings = {
        consumer: (groupId: string) => consumerGroupSettings(broker, overrides(groupId)),
        streams: (groupId: string) => streamsGroupSettings(broker, overrides(groupId)),
        share: (groupId: string) => shareGroupSettings(broker, overrides(groupId)),
      }
      return groupConfig(broker, settings, lastingProtocols)
    },
    topics: () => options.topics().view(),
    mayDescribe: ({ principal, clientHost }, name) => {
      const caller = { principal, host: clientHost.slice(1) }
      return authorizer?.allows(caller, 'DESCRIBE', 'TOPIC', name) ?? true
    },
    matchPattern: options.patterns.match,
    persister: options.persister,
    onLoaded: options.onLoaded,
    isOfQueue: (groupId) => image().queuesByGroup.has(groupId) && !isRestingQueue(image(), groupId),
    partitionCount: () => topic()?.partitions.length ?? config.broker.offsetsTopicNumPartitions,
    isPlacedAsKafka: () => isPlacedAsKafka(image()),
    writer: new InternalTopic(topic, options.replicas),
    clock: systemClock,
    timers: options.timers,
    newUuid: randomUUID,
    heapBytesMax: options.heapBytesMax,
    onFull: (budget, shortage) => {
      const { message, hint } = whenFull[budget]
      logger.warn({ ...shortage, hint }, message)
    },
    onFault: (partition, error) =>
      logger.error({ topic: offsetsTopic, partition, error }, 'groups are not served'),
  })
}
