// Requested elections: ElectLeaders (KIP-183 preferred, KIP-460 unclean), and the periodic return
// of leadership to preferred replicas.

import type { DecideContext, Decision, TopicDefaults } from '../decision.ts'
import { outcomeOf, Refusal } from '../decision.ts'
import {
  type BrokerId,
  hasOfflineDirectory,
  type MetadataImage,
  type PartitionImage,
  type TopicImage,
} from '../image.ts'
import { electionsPerRebalanceMax } from '../limits.ts'
import type { NewRecord } from '../records/record.ts'
import type { ElectLeaders, ElectLeadersResult } from '../requests.ts'
import {
  changePartition,
  electsPreferred,
  leaderAfter,
  noLeader,
  type PartitionChange,
  type PartitionContext,
} from './partition-change.ts'
import { isActive, partitionContextOf } from './partition-context.ts'

type ElectionType = ElectLeaders['electionType']

export function electLeaders(
  image: MetadataImage,
  { electionType, partitions }: ElectLeaders,
  { topicDefaults }: DecideContext,
): Decision<ElectLeadersResult[]> {
  const records: NewRecord[] = []
  const seen = new Set<PartitionImage>()
  const results: ElectLeadersResult[] = []
  const requested = partitions ?? everyPartition(image)
  for (const { topic: name, partitionIndex } of requested) {
    const outcome = outcomeOf(() => {
      const topic = image.topicsByName.get(name)
      if (topic === undefined) throw unknown(`No such topic as ${name}`)
      const partition = topic.partitions[partitionIndex]
      if (partition === undefined) throw unknown(`No such partition as ${name}-${partitionIndex}`)
      // A repeated partition was already elected by its first occurrence.
      if (seen.has(partition)) throw new Refusal('ELECTION_NOT_NEEDED', null)
      records.push(electLeader(image, { topic, partition, electionType }, topicDefaults))
      seen.add(partition)
    })
    if (partitions === null && outcome.error === 'ELECTION_NOT_NEEDED') continue
    results.push({ topic: name, partitionIndex, ...outcome })
  }
  return { records, response: results }
}

function* everyPartition(image: MetadataImage) {
  for (const { name, partitions } of image.topicsByName.values()) {
    for (const { index } of partitions) yield { topic: name, partitionIndex: index }
  }
}

function unknown(message: string): Refusal {
  return new Refusal('UNKNOWN_TOPIC_OR_PARTITION', message)
}

interface RequestedElection {
  readonly topic: TopicImage
  readonly partition: PartitionImage
  readonly electionType: ElectionType
}

function electLeader(
  image: MetadataImage,
  { topic, partition, electionType }: RequestedElection,
  defaults: TopicDefaults,
): PartitionChange {
  const preferred = electionType === 'preferred'
  const [preferredLeader = noLeader] = partition.replicas
  const satisfied = preferred ? partition.leader === preferredLeader : partition.leader !== noLeader
  if (satisfied) throw new Refusal('ELECTION_NOT_NEEDED', null)
  const context = partitionContextOf(image, topic, defaults)
  const directories = preferred ? new Map() : newHome(image, partition, context)
  const change = changePartition(partition, { election: electionType, directories }, context)
  const elected = preferred
    ? electsPreferred(change, partition)
    : leaderAfter(change, partition.leader) !== noLeader
  if (change !== null && elected) return change
  throw new Refusal(
    preferred ? 'PREFERRED_LEADER_NOT_AVAILABLE' : 'ELIGIBLE_LEADERS_NOT_AVAILABLE',
    null,
  )
}

/**
 * When the disks of all replicas are gone, an unclean election starts one of them again, empty. Not
 * on a broker with an offline directory, which may hold the replica (KIP-858).
 */
function newHome(
  image: MetadataImage,
  partition: PartitionImage,
  { lacksDirectory, directoryOf }: PartitionContext,
): ReadonlyMap<BrokerId, string> {
  if (!partition.replicas.every((id) => lacksDirectory(partition, id))) return new Map()
  const brokerId = partition.replicas.find((id) => {
    const broker = image.brokers.get(id)
    return broker !== undefined && isActive(broker) && !hasOfflineDirectory(broker)
  })
  return new Map(brokerId === undefined ? [] : [[brokerId, directoryOf(brokerId)]])
}

export interface Rebalanced {
  readonly elections: number
  /** Whether the limit was reached and more elections may be due. */
  readonly more: boolean
}

/** Elects the preferred replica wherever it can lead, up to the limit of one round. */
export function rebalanceLeaders(
  image: MetadataImage,
  { topicDefaults }: Pick<DecideContext, 'topicDefaults'>,
): Decision<Rebalanced> {
  const records: NewRecord[] = []
  for (const topic of image.topicsById.values()) {
    const notPreferred = topic.partitions.filter(({ leader, replicas }) => leader !== replicas[0])
    if (notPreferred.length === 0) continue
    const context = partitionContextOf(image, topic, topicDefaults)
    for (const partition of notPreferred) {
      if (partition.handover !== undefined) continue
      const change = changePartition(partition, { election: 'preferred' }, context)
      if (change === null || !electsPreferred(change, partition)) continue
      records.push(change)
      if (records.length < electionsPerRebalanceMax) continue
      return { records, response: { elections: records.length, more: true } }
    }
  }
  return { records, response: { elections: records.length, more: false } }
}
