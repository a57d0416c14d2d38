// Adds replicas to internal topics that were created while the cluster had too few brokers. Pure;
// works on a few partitions at a time, so that a repeated call starts the next ones when earlier
// ones are done.

import { nodeOf } from '@samsa/proto/node-brokers'
import { configRecord } from '../configs.ts'
import type { DecideContext, Decision } from '../decision.ts'
import {
  type BrokerId,
  type BrokerImage,
  configOverrides,
  type MetadataImage,
  type PartitionImage,
  type TopicImage,
} from '../image.ts'
import { machineOf } from '../placement.ts'
import type { NewRecord } from '../records/record.ts'
import { withPartitionChanges } from './config-effects.ts'
import { changePartition, noLeader } from './partition-change.ts'
import { isActive, nodeOfId, partitionContextOf } from './partition-context.ts'
import { isReassigning } from './reassignments.ts'
import { minInsyncReplicasConfig } from './topic-rules.ts'

/** The configured replication of an internal topic. */
export interface ReplicaTarget {
  readonly topic: string
  readonly replicationFactor: number
  /** Set if the topic has its own config for it. */
  readonly minInsyncReplicas?: number
}

/** Partitions copied at the same time, so that client traffic has priority. */
const concurrentCopiesMax = 10

/**
 * Whether every partition has all the replicas that the nodes allow, and none is being
 * reassigned.
 */
export function hasAllReplicas(image: MetadataImage, desired: readonly ReplicaTarget[]): boolean {
  const brokers = [...image.brokers.values()].filter(isActive)
  return desired.every(({ topic, replicationFactor }) => {
    const partitions = image.topicsByName.get(topic)?.partitions ?? []
    return partitions.every((partition) => {
      const { replicas } = partition
      if (isReassigning(partition)) return false
      return (
        replicas.length >= replicationFactor || apartFrom(image, replicas, brokers).length === 0
      )
    })
  })
}

/** The brokers whose nodes have none of the replicas. */
function apartFrom(
  image: MetadataImage,
  replicas: readonly BrokerId[],
  brokers: readonly BrokerImage[],
): BrokerImage[] {
  const used = replicas.map((id) => nodeOfId(image, id))
  return brokers.filter((broker) => !used.includes(nodeOf(broker)))
}

/**
 * Whether replicas were removed between the two images, or reassignments that add some were
 * cancelled.
 */
export function hasLostReplicas(
  before: MetadataImage,
  after: MetadataImage,
  desired: readonly ReplicaTarget[],
): boolean {
  const copiesOf = ({ replicas, removingReplicas }: PartitionImage) =>
    replicas.length - removingReplicas.length
  return desired.some(({ topic: name }) => {
    const [old, topic] = [before.topicsByName.get(name), after.topicsByName.get(name)]
    if (old === topic || old?.id !== topic?.id) return false
    return old?.partitions.some((partition, index) => {
      const present = topic?.partitions[index]
      return present !== undefined && copiesOf(present) < copiesOf(partition)
    })
  })
}

/** The response is the number of partitions that get new replicas. */
export function growInternalTopics(
  image: MetadataImage,
  desired: readonly ReplicaTarget[],
  { topicDefaults }: Pick<DecideContext, 'topicDefaults'>,
): Decision<number> {
  const brokers = [...image.brokers.values()].filter(isActive)
  const records: NewRecord[] = []
  let [begun, underWay] = [0, 0]
  for (const copies of desired) {
    const topic = image.topicsByName.get(copies.topic)
    if (topic === undefined) continue
    const context = partitionContextOf(image, topic, topicDefaults)
    const load = new TopicLoad(topic)
    const changes: NewRecord[] = []
    for (const partition of topic.partitions) {
      if (isReassigning(partition)) {
        underWay++
        continue
      }
      const added = load.choose(image, partition, brokers, copies.replicationFactor)
      if (added.length === 0 || partition.leader === noLeader) continue
      if (underWay + begun >= concurrentCopiesMax) continue
      const replicas = load.add(partition, added)
      const target = { replicas, addingReplicas: added.toSorted((a, b) => a - b) }
      const change = changePartition(partition, target, context)
      if (change === null) continue
      changes.push(change)
      begun++
    }
    if (changes.length > 0) records.push(...minInsyncChange(image, copies), ...changes)
  }
  return withPartitionChanges(image, { records, response: begun }, topicDefaults)
}

/**
 * Raises the topic's min.insync.replicas, which may be lower because it was created with fewer
 * replicas.
 */
function minInsyncChange(
  image: MetadataImage,
  { topic, minInsyncReplicas }: ReplicaTarget,
): NewRecord[] {
  const resource = { type: 'topic', name: topic } as const
  const present = configOverrides(image, 'topic', topic).get(minInsyncReplicasConfig)
  if (minInsyncReplicas === undefined || present === undefined) return []
  if (Number(present) >= minInsyncReplicas) return []
  return [configRecord(resource, minInsyncReplicasConfig, String(minInsyncReplicas))]
}

/** Number of replicas and preferred leaders of one topic on each broker. */
class TopicLoad {
  readonly #held = new Map<BrokerId, number>()
  readonly #led = new Map<BrokerId, number>()

  constructor(topic: TopicImage) {
    for (const { replicas } of topic.partitions) this.#count(replicas, 1)
  }

  /** Chooses brokers for the missing replicas: other racks, other machines, the fewest replicas. */
  choose(
    image: MetadataImage,
    { replicas }: PartitionImage,
    brokers: readonly BrokerImage[],
    replicationFactor: number,
  ): BrokerId[] {
    const holders = brokers.filter(({ id }) => replicas.includes(id))
    const racks = new Set(holders.map(({ rack }) => rack))
    const machines = new Set(holders.map(machineOf))
    let others = apartFrom(image, replicas, brokers)
    const added: BrokerId[] = []
    while (replicas.length + added.length < replicationFactor && others.length > 0) {
      others.sort(
        (a, b) =>
          Number(racks.has(a.rack)) - Number(racks.has(b.rack)) ||
          Number(machines.has(machineOf(a))) - Number(machines.has(machineOf(b))) ||
          (this.#held.get(a.id) ?? 0) - (this.#held.get(b.id) ?? 0) ||
          a.id - b.id,
      )
      const [best] = others
      if (best === undefined) break
      racks.add(best.rack)
      machines.add(machineOf(best))
      added.push(best.id)
      others = apartFrom(image, added, others)
    }
    return added
  }

  /**
   * Returns the new replica list; the broker that is preferred leader of the fewest partitions
   * comes first.
   */
  add({ replicas }: PartitionImage, added: readonly BrokerId[]): BrokerId[] {
    this.#count(replicas, -1)
    const led = (id: BrokerId) => this.#led.get(id) ?? 0
    const all = [...replicas, ...added]
    const leader = all.reduce((best, id) => (led(id) < led(best) ? id : best))
    const ordered = [leader, ...all.filter((id) => id !== leader)]
    this.#count(ordered, 1)
    return ordered
  }

  #count(replicas: readonly BrokerId[], change: 1 | -1): void {
    const add = (counts: Map<BrokerId, number>, id: BrokerId) =>
      counts.set(id, (counts.get(id) ?? 0) + change)
    for (const id of replicas) add(this.#held, id)
    const [leader] = replicas
    if (leader !== undefined) add(this.#led, leader)
  }
}
