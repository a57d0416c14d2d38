// The group coordinator behind a local node's handlers, with its topic in memory. Does what node.ts
// does when partitions of `__consumer_offsets` get a leader and when topics are deleted.

import { offsetsTopic } from '@samsa/controller/topic-names'
import {
  consumerGroupSettings,
  streamsGroupSettings,
} from '../../../broker/config/group-configs.ts'
import { shareGroupSettings } from '../../../broker/config/share-groups.ts'
import { groupConfig } from '../../../broker/coordinator/group/group-config.ts'
import { GroupCoordinator } from '../../../broker/coordinator/group/group-coordinator.ts'
import { GroupTopics } from '../../../broker/coordinator/group/group-topics.ts'
import { type LocalNode, startLocalNode } from '../admin/local-node.ts'
import { FakeTime } from '../fake-time.ts'
import { matchPattern } from '../match-pattern.ts'
import { MemoryPartitionWriter } from '../memory-partition-writer.ts'
import { MemoryPersister } from './memory-persister.ts'

export interface LocalGroups extends LocalNode {
  readonly groups: GroupCoordinator
  readonly time: FakeTime
  readonly writer: MemoryPartitionWriter
  readonly persister: MemoryPersister
}

export async function startLocalGroups(overrides: readonly string[]): Promise<LocalGroups> {
  const time = new FakeTime()
  const writer = new MemoryPartitionWriter()
  const persister = new MemoryPersister()
  let uuids = 0
  const groups: GroupCoordinator = new GroupCoordinator({
    config: () => {
      const broker = node.services.config()
      return groupConfig(broker, {
        consumer: () => consumerGroupSettings(broker, new Map()),
        streams: () => streamsGroupSettings(broker, new Map()),
        share: () => shareGroupSettings(broker, new Map()),
      })
    },
    topics: () => new GroupTopics(node.services.metadata()).view(),
    mayDescribe: () => true,
    matchPattern,
    persister,
    partitionCount: () => node.services.config().offsetsTopicNumPartitions,
    writer,
    clock: time,
    timers: time,
    newUuid: () => `0-0-0-0-${++uuids}`,
    heapBytesMax: Number.POSITIVE_INFINITY,
    onFull: () => undefined,
    onFault: (_, error) => {
      throw error
    },
  })
  const node = await startLocalNode({ overrides, services: { groups } })
  node.controller.subscribe((image, delta) => {
    groups.onTopicsDeleted(delta.deletedTopics)
    for (const { index, leaderEpoch } of image.topicsByName.get(offsetsTopic)?.partitions ?? []) {
      void groups.led.onElected(index, leaderEpoch)
    }
  })
  return { ...node, groups, time, writer, persister }
}
