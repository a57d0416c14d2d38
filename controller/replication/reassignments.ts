// Decides AlterPartitionReassignments (KIP-455), which changes the replicas of a partition while it
// is in use. New replicas are added first; the old ones leave once the new ones are in the ISR (see
// completeReassignment in partition-change.ts). Cancelling restores the original replicas; a new
// request replaces the one in progress.

import { type DecideContext, type Decision, outcomeOf, Refusal } from '../decision.ts'
import type { BrokerId, MetadataImage, PartitionImage } from '../image.ts'
import { checkAssignment } from '../partitions.ts'
import type { NewRecord } from '../records/record.ts'
import type {
  AlterReassignments,
  AlterReassignmentsResult,
  PartitionReassignment,
} from '../requests.ts'
import { Room } from '../room.ts'
import {
  changePartition,
  type PartitionChange,
  type PartitionContext,
  type Target,
} from './partition-change.ts'
import { partitionContextOf } from './partition-context.ts'

export function alterReassignments(
  image: MetadataImage,
  request: AlterReassignments,
  { topicDefaults }: DecideContext,
): Decision<AlterReassignmentsResult[]> {
  const records: NewRecord[] = []
  const seen = new Set<PartitionImage>()
  const room = new Room(image)
  const response = request.reassignments.map((reassignment): AlterReassignmentsResult => {
    const { topic: name, partitionIndex } = reassignment
    const outcome = outcomeOf(() => {
      const topic = image.topicsByName.get(name)
      if (topic === undefined) throw unknown(`Unable to find a topic named ${name}.`)
      const partition = topic.partitions[partitionIndex]
      if (partition === undefined) {
        throw unknown(`Unable to find partition ${name}:${partitionIndex}.`)
      }
      if (seen.has(partition)) throw new Refusal('INVALID_REQUEST', 'Duplicate partition.')
      seen.add(partition)
      const { partitionEpoch = -1 } = reassignment
      if (partitionEpoch !== -1 && partitionEpoch !== partition.partitionEpoch) {
        throw new Refusal('INVALID_UPDATE_VERSION', 'The partition has changed meanwhile.')
      }
      const context = partitionContextOf(image, topic, topicDefaults)
      const change =
        reassignment.replicas === null
          ? cancel(reassignment, partition, context)
          : reassign(image, { ...request, replicas: reassignment.replicas }, partition, context)
      room.takeForReplicas(excluding(reassignment.replicas ?? [], partition.replicas))
      if (change !== null) records.push(change)
    })
    return { topic: name, partitionIndex, ...outcome }
  })
  return { records, response }
}

function unknown(message: string): Refusal {
  return new Refusal('UNKNOWN_TOPIC_OR_PARTITION', message)
}

export function isReassigning({ addingReplicas, removingReplicas }: PartitionImage): boolean {
  return addingReplicas.length > 0 || removingReplicas.length > 0
}

function cancel(
  { topic, partitionIndex }: PartitionReassignment,
  partition: PartitionImage,
  context: PartitionContext,
): PartitionChange | null {
  if (!isReassigning(partition)) throw new Refusal('NO_REASSIGNMENT_IN_PROGRESS', null)
  const { addingReplicas } = partition
  const replicas = excluding(partition.replicas, addingReplicas)
  if (replicas.length === 0) {
    throw new Refusal(
      'INVALID_REPLICA_ASSIGNMENT',
      'Invalid replica assignment: addingReplicas contains all replicas.',
    )
  }
  // A reassignment that replaced another one has made the additions of that one permanent.
  if (context.nodesAmong(replicas) < replicas.length) {
    throw new Refusal(
      'INVALID_REPLICA_ASSIGNMENT',
      `Unable to revert partition assignment for ${topic}:${partitionIndex} because two replicas ` +
        'would stay on one node. Reassign the partition instead.',
    )
  }
  const { uncleanElection } = context.rules
  const isr = excluding(partition.isr, addingReplicas)
  const elr = excluding(partition.elr, addingReplicas)
  const target: Target = {
    isr,
    replicas,
    addingReplicas: [],
    removingReplicas: [],
  }
  if (isr.length > 0 || (partition.isr.length === 0 && elr.length > 0)) {
    return changePartition(partition, target, context)
  }
  // No remaining replica holds every committed record. Only an unclean election could cancel, and
  // only if a remaining replica can lead now.
  const leader = replicas.find((id) => context.mayLead(partition, id))
  if (!uncleanElection || leader === undefined) {
    throw new Refusal(
      'INVALID_REPLICA_ASSIGNMENT',
      `Unable to revert partition assignment for ${topic}:${partitionIndex} because ` +
        'it would require an unclean leader election.',
    )
  }
  return changePartition(partition, { ...target, isr: [leader], recovering: true }, context)
}

interface RequestedReassignment {
  readonly replicas: readonly BrokerId[]
  readonly allowReplicationFactorChange: boolean
}

function reassign(
  image: MetadataImage,
  { replicas: requested, allowReplicationFactorChange }: RequestedReassignment,
  partition: PartitionImage,
  context: PartitionContext,
): PartitionChange | null {
  checkAssignment(image, requested, null)
  if (!allowReplicationFactorChange) checkReplicationFactor(partition, requested)
  const original = excluding(partition.replicas, partition.addingReplicas)
  // Replicas added by the previous reassignment that are no longer wanted leave at once, unless no
  // other replica is known to hold every committed record.
  const abandoned = excluding(partition.addingReplicas, requested)
  const isr = excluding(partition.isr, abandoned)
  const holders = partition.isr.length > 0 ? isr : excluding(partition.elr, abandoned)
  const leaving = holders.length > 0 ? abandoned : []
  const staying = excluding(partition.replicas, leaving)
  const removingReplicas = excluding(staying, requested).toSorted((a, b) => a - b)
  return changePartition(
    partition,
    {
      isr: leaving.length > 0 ? isr : partition.isr,
      replicas: [...requested, ...removingReplicas],
      addingReplicas: excluding(requested, original).toSorted((a, b) => a - b),
      removingReplicas,
    },
    context,
  )
}

/** The client can require that the number of replicas stays the same (KIP-860). */
function checkReplicationFactor(partition: PartitionImage, requested: readonly BrokerId[]): void {
  const present = partition.replicas.length - partition.removingReplicas.length
  if (present === requested.length) return
  throw new Refusal(
    'INVALID_REPLICATION_FACTOR',
    `The replication factor is changed from ${present} to ${requested.length}`,
  )
}

function excluding(ids: readonly BrokerId[], others: readonly BrokerId[]): BrokerId[] {
  return ids.filter((id) => !others.includes(id))
}
