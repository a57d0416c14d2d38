// The state of the cluster that a change of partitions depends on: which brokers are active, which
// log directories are online, and which partitions have replicas on a broker.

import { nodeOf } from '@samsa/proto/node-brokers'
import { zeroUuid } from '@samsa/proto/wire/types'
import type { TopicDefaults } from '../decision.ts'
import { isUpgradeFinalized } from '../features.ts'
import {
  type BrokerId,
  type BrokerImage,
  isReservedDirectory,
  lostDirectoryId,
  type MetadataImage,
  type PartitionImage,
  type TopicImage,
} from '../image.ts'
import type { PartitionContext } from './partition-change.ts'
import { topicRules } from './topic-rules.ts'

/** The directory id of a replica while its broker has not chosen one (KIP-858). */
export const unassignedDirectory = zeroUuid

export function isActive(broker: BrokerImage | undefined): boolean {
  return broker !== undefined && !broker.fenced && !broker.inControlledShutdown
}

/** A broker that is not registered counts as a node of its own. */
export function nodeOfId({ brokers }: MetadataImage, id: BrokerId): number {
  return nodeOf(brokers.get(id) ?? { id })
}

/** On how many nodes these brokers are. */
export function nodesAmong(image: MetadataImage, ids: readonly BrokerId[]): number {
  return new Set(ids.map((id) => nodeOfId(image, id))).size
}

/** Whether the broker's log directory is online. */
export function isOnline(broker: BrokerImage, directoryId: string): boolean {
  if (directoryId === lostDirectoryId) return false
  // A broker that lists no directories handles their failures itself.
  if (broker.logDirs.length === 0 || isReservedDirectory(directoryId)) return true
  return broker.logDirs.includes(directoryId)
}

/** The broker's only log directory; with several, the broker chooses one later. */
export function defaultDirectory(broker: BrokerImage | undefined): string {
  const [first, ...others] = broker?.logDirs ?? []
  return first !== undefined && others.length === 0 ? first : unassignedDirectory
}

/** The log directory of the broker's replica; undefined when it has no replica of the partition. */
export function directoryOfReplica(
  partition: PartitionImage,
  brokerId: BrokerId,
): string | undefined {
  return partition.directories[partition.replicas.indexOf(brokerId)]
}

export interface Changed {
  /** Counts as inactive, whatever the image says. */
  readonly without?: BrokerId
  /** Counts as active, whatever the image says. */
  readonly with?: BrokerId
}

/** Valid for the partitions of one topic. */
export function partitionContextOf(
  image: MetadataImage,
  topic: TopicImage,
  defaults: TopicDefaults,
  changed: Changed = {},
): PartitionContext {
  return {
    topicId: topic.id,
    rules: topicRules(image, topic.name, defaults),
    hasHandovers: isUpgradeFinalized(image),
    mayLead: (partition, brokerId) =>
      brokerId !== changed.without &&
      (brokerId === changed.with || isActive(image.brokers.get(brokerId))) &&
      hasOnline(image, partition, brokerId),
    mayStay: (partition, brokerId) =>
      brokerId !== changed.without &&
      image.brokers.get(brokerId)?.fenced === false &&
      hasOnline(image, partition, brokerId),
    lacksDirectory: (partition, brokerId) =>
      image.brokers.has(brokerId) && !hasOnline(image, partition, brokerId),
    nodesAmong: (ids) => nodesAmong(image, ids),
    directoryOf: (brokerId) => defaultDirectory(image.brokers.get(brokerId)),
  }
}

function hasOnline(image: MetadataImage, partition: PartitionImage, brokerId: BrokerId): boolean {
  const broker = image.brokers.get(brokerId)
  const directoryId = directoryOfReplica(partition, brokerId) ?? unassignedDirectory
  return broker !== undefined && isOnline(broker, directoryId)
}

export interface PlacedPartition {
  readonly topic: TopicImage
  readonly partition: PartitionImage
}

/** The partitions with a replica on the broker. */
export function* partitionsOn(
  image: MetadataImage,
  brokerId: BrokerId,
): Generator<PlacedPartition, undefined> {
  for (const [topicId, indexes] of image.replicasByBroker.get(brokerId) ?? []) {
    const topic = image.topicsById.get(topicId)
    for (const index of indexes) {
      const partition = topic?.partitions[index]
      if (topic !== undefined && partition !== undefined) yield { topic, partition }
    }
  }
}
