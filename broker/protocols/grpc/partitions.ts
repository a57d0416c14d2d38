// Finds the requested partition if this broker leads it; otherwise the error names the leader and
// its address, on the listener that the caller uses.

import type { MetadataImage, PartitionImage, TopicImage } from '@samsa/controller/image'
import { offsetsTopic } from '@samsa/controller/topic-names'
import type { Address } from '@samsa/proto/address'
import type { LeaderInit } from '@samsa/proto/grpc/gen/storage'
import { errorByCode } from '@samsa/proto/kafka/errors'
import type { Partition } from '../../partition/replica/partition.ts'
import { StorageError } from './failure.ts'
import type { Services } from './services.ts'

export interface PartitionName {
  readonly topic: string
  /** Empty: any topic with the name. */
  readonly topicId: string
  readonly partition: number
}

export type PartitionServices = Pick<Services, 'metadata' | 'replicas' | 'lookUps'>

export function ledPartition(
  services: PartitionServices,
  name: PartitionName,
  listener: string,
): Partition {
  const topic = topicNamed(services.metadata(), name)
  const found = services.replicas.leader(topic, name.partition)
  if (typeof found !== 'string') return found
  const text = `${name.topic}-${name.partition}: ${texts.get(found) ?? found}`
  throw new StorageError(found, text, {
    context: { leader: leaderOf(services.metadata(), topic.partitions[name.partition], listener) },
  })
}

const texts: ReadonlyMap<string, string> = new Map([
  ['NOT_LEADER_OR_FOLLOWER', 'this broker does not lead it'],
  ['UNKNOWN_TOPIC_OR_PARTITION', 'the topic has no such partition'],
])

export function topicNamed(
  image: MetadataImage,
  { topic: name, topicId }: Pick<PartitionName, 'topic' | 'topicId'>,
): TopicImage {
  if (name === '' && topicId === '') throw new StorageError('INVALID_REQUEST', 'no topic is named')
  const topic = topicId === '' ? image.topicsByName.get(name) : image.topicsById.get(topicId)
  if (topic === undefined && topicId !== '') {
    throw new StorageError('UNKNOWN_TOPIC_ID', `there is no topic with the id ${topicId}`)
  }
  if (topic === undefined) {
    throw new StorageError('UNKNOWN_TOPIC_OR_PARTITION', `there is no topic ${name}`)
  }
  if (name !== '' && topic.name !== name) {
    throw new StorageError('INCONSISTENT_TOPIC_ID', `the topic with id ${topicId} is not ${name}`)
  }
  return topic
}

/** Null if the partition has no leader. */
export function leaderOf(
  image: MetadataImage,
  partition: PartitionImage | undefined,
  listener: string,
): LeaderInit | null {
  if (partition === undefined || partition.leader < 0) return null
  const { leader: nodeId, leaderEpoch } = partition
  return { nodeId, leaderEpoch, ...grpcAddress(image, nodeId, listener) }
}

/** The partition whose leader is the group's coordinator; undefined before the first group. */
export function groupPartition(
  { metadata, groups }: Pick<Services, 'metadata' | 'groups'>,
  groupId: string,
): PartitionImage | undefined {
  return metadata().topicsByName.get(offsetsTopic)?.partitions[groups.led.partitionFor(groupId)]
}

/** An error of the group coordinator; NOT_COORDINATOR names the right one. */
export function groupError(
  services: Pick<Services, 'metadata' | 'groups'>,
  { groupId, listener }: { readonly groupId: string; readonly listener: string },
  response: { readonly errorCode: number; readonly errorMessage?: string | null | undefined },
): StorageError {
  const { name, text } = errorByCode(response.errorCode)
  const keeper = name === 'NOT_COORDINATOR' ? groupPartition(services, groupId) : undefined
  const context = { leader: leaderOf(services.metadata(), keeper, listener) }
  return new StorageError(name, response.errorMessage ?? text, { context })
}

/** The address that a broker advertises for a listener; empty and 0 if it is not alive or has none. */
export function grpcAddress(image: MetadataImage, nodeId: number, listener: string): Address {
  const broker = image.brokers.get(nodeId)
  const endpoint = broker?.endpoints.find((one) => one.listener === listener)
  if (broker === undefined || broker.fenced || endpoint === undefined) return { host: '', port: 0 }
  return { host: endpoint.host, port: endpoint.port }
}
