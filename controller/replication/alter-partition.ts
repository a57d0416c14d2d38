// Decides AlterPartition: a leader changes the ISR of its partitions (KIP-497). Each member has the
// broker epoch in which it caught up, so that a broker restarted since does not count as in sync
// (KIP-903). Same order of checks and same errors as Kafka; each partition has its own result.
// Unlike in Kafka, INELIGIBLE_REPLICA raises the partition epoch, which makes the refusal final.

import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import { checkedEpoch } from '../broker-epoch.ts'
import type { DecideContext, Decision } from '../decision.ts'
import type { MetadataImage, PartitionImage } from '../image.ts'
import type { NewRecord } from '../records/record.ts'
import type { AlterPartition, AlterPartitionItem, AlterPartitionResult } from '../requests.ts'
import { changePartition, leaderAfter } from './partition-change.ts'
import {
  directoryOfReplica,
  isOnline,
  partitionContextOf,
  unassignedDirectory,
} from './partition-context.ts'

interface Problem {
  readonly error: KafkaErrorName
  readonly message: string | null
}

export function alterPartition(
  image: MetadataImage,
  request: AlterPartition,
  { topicDefaults }: DecideContext,
): Decision<AlterPartitionResult[]> {
  checkedEpoch(image, request.brokerId, request.brokerEpoch)
  const records: NewRecord[] = []
  const altered = new Set<PartitionImage>()
  const response = request.partitions.map((item): AlterPartitionResult => {
    const { topicId, partitionIndex } = item
    const result = (error: KafkaErrorName, message: string | null = null) => {
      return { topicId, partitionIndex, error, message }
    }
    const topic = image.topicsById.get(topicId)
    if (topic === undefined) return result('UNKNOWN_TOPIC_ID')
    const partition = topic.partitions[partitionIndex]
    if (partition === undefined) return result('UNKNOWN_TOPIC_OR_PARTITION')
    const problem = altered.has(partition)
      ? { error: 'INVALID_REQUEST' as const, message: 'Duplicate partition.' }
      : problemOf(image, request, item, partition)
    if (problem?.error === 'INELIGIBLE_REPLICA') {
      // The leader now stops waiting for the replicas that it wanted to add. An earlier attempt may
      // still arrive when they are eligible again, but lagging. An empty change outdates it.
      records.push({ type: 'partitionChange', topicId, partitionId: partitionIndex })
      altered.add(partition)
    }
    if (problem !== null) return result(problem.error, problem.message)
    altered.add(partition)
    const context = partitionContextOf(image, topic, topicDefaults)
    const change = changePartition(
      partition,
      {
        isr: item.newIsr.map(({ brokerId }) => brokerId),
        recovering: item.recovering,
        isHandedOver: item.handsOver === true,
      },
      context,
    )
    if (change !== null) records.push(change)
    // The change completed a reassignment that excludes the leader; it is committed, and the old
    // leader must refresh its metadata.
    if (leaderAfter(change, partition.leader) !== partition.leader) {
      return result('NEW_LEADER_ELECTED')
    }
    return result('NONE')
  })
  return { records, response }
}

function problemOf(
  image: MetadataImage,
  request: AlterPartition,
  item: AlterPartitionItem,
  partition: PartitionImage,
): Problem | null {
  const { leaderEpoch, partitionEpoch, leader } = partition
  // The leader has a later epoch than this controller, so there must be a newer controller.
  if (item.leaderEpoch > leaderEpoch || item.partitionEpoch > partitionEpoch) {
    return problem('NOT_CONTROLLER', null)
  }
  if (item.leaderEpoch < leaderEpoch) {
    return problem('FENCED_LEADER_EPOCH', `The leader epoch is ${leaderEpoch}.`)
  }
  if (request.brokerId !== leader) {
    return problem('INVALID_REQUEST', `The leader is ${leader}, not ${request.brokerId}.`)
  }
  if (item.partitionEpoch < partitionEpoch) {
    return problem('INVALID_UPDATE_VERSION', `The partition epoch is ${partitionEpoch}.`)
  }
  return invalidIsr(item, partition) ?? ineligible(image, request, partition, item)
}

function invalidIsr(item: AlterPartitionItem, partition: PartitionImage): Problem | null {
  const isr = item.newIsr.map(({ brokerId }) => brokerId)
  if (new Set(isr).size !== isr.length || !isr.every((id) => partition.replicas.includes(id))) {
    return problem('INVALID_REQUEST', `The ISR [${isr.join(', ')}] is not a set of replicas.`)
  }
  if (!isr.includes(partition.leader)) {
    return problem('INVALID_REQUEST', `The ISR [${isr.join(', ')}] lacks the leader.`)
  }
  if (item.recovering && isr.length > 1) {
    return problem('INVALID_REQUEST', 'The ISR grows only once the leader has recovered.')
  }
  if (item.recovering && !partition.recovering) {
    return problem('INVALID_REQUEST', 'The leader had recovered.')
  }
  return null
}

function ineligible(
  image: MetadataImage,
  request: AlterPartition,
  partition: PartitionImage,
  { newIsr }: AlterPartitionItem,
): Problem | null {
  for (const { brokerId, brokerEpoch } of newIsr) {
    const broker = image.brokers.get(brokerId)
    const why = (() => {
      if (broker === undefined) return 'not registered'
      // A leader in controlled shutdown needs another replica to join the ISR as its successor.
      if (broker.inControlledShutdown && brokerId !== request.brokerId) return 'shutting down'
      if (broker.fenced) return 'fenced'
      const directoryId = directoryOfReplica(partition, brokerId) ?? unassignedDirectory
      if (!isOnline(broker, directoryId)) return 'without the disk of the replica'
      // -1: unknown to the leader; accepted, as in Kafka.
      if (brokerEpoch === -1 || brokerEpoch === broker.epoch) return null
      return `at broker epoch ${broker.epoch}, not ${brokerEpoch}`
    })()
    if (why !== null) return problem('INELIGIBLE_REPLICA', `Broker ${brokerId} is ${why}.`)
  }
  return null
}

function problem(error: KafkaErrorName, message: string | null): Problem {
  return { error, message }
}
