// The rules for nodes that run several brokers (samsa.brokers): which node a broker belongs to, and
// what follows from the registration of one. Pure.

import { brokerIdsOf, brokersPerNodeMax, nodeOf, sharedNode } from '@samsa/proto/node-brokers'
import type { BrokerId, MetadataImage } from './image.ts'
import type { NewRecord } from './records/record.ts'
import { nodeOfId, partitionsOn } from './replication/partition-context.ts'
import { isReassigning } from './replication/reassignments.ts'
import type { BrokerRegistration } from './requests.ts'

/** Why the id cannot be one of this node; null if it can. Replicas were placed by its node. */
export function nodeProblem(
  image: MetadataImage,
  { brokerId: id, parentNodeId }: BrokerRegistration,
): string | null {
  const existing = image.brokers.get(id)
  if (existing !== undefined) {
    if (existing.parentNodeId === parentNodeId) return null
    const other = parentNodeId === undefined ? 'this node' : `node ${parentNodeId}`
    const owner =
      nodeOf(existing) === id ? 'a node of its own' : `a part of node ${nodeOf(existing)}`
    return (
      `Broker ${id} is registered as ${owner}, so ${other} cannot use that id. Give one of the ` +
      `nodes another node.id, or move the replicas away and run samsa cluster unregister ${id}.`
    )
  }
  if (parentNodeId === undefined) return null
  const refusal = `Node ${parentNodeId} cannot run broker ${id}`
  if (image.controllers.has(id)) {
    return `${refusal}: a controller has that id. Give the node another node.id.`
  }
  // An unregistered broker of that id may have left replicas behind.
  const nodeAfter = (one: BrokerId) => (one === id ? parentNodeId : nodeOfId(image, one))
  for (const { topic, partition } of partitionsOn(image, id)) {
    if (isReassigning(partition) || sharedNode(partition.replicas, nodeAfter) === null) continue
    return (
      `${refusal}: it would have two replicas of ${topic.name}-${partition.index}. Move those of ` +
      `the former broker ${id} away with samsa partition rebalance.`
    )
  }
  return null
}

/** Unregisters the brokers that a node no longer runs, unless replicas would be lost with them. */
export function shrinkRecords(
  image: MetadataImage,
  { brokerId, brokerCount }: BrokerRegistration,
): NewRecord[] {
  if (brokerCount === undefined) return []
  const running = brokerIdsOf(brokerId, Math.min(brokerCount, brokersPerNodeMax))
  return [...image.brokers.values()]
    .filter(({ id, parentNodeId }) => parentNodeId === brokerId && !running.includes(id))
    .filter(({ id, fenced }) => fenced && !image.replicasByBroker.has(id))
    .map(({ id, epoch }) => ({ type: 'unregisterBroker', brokerId: id, brokerEpoch: epoch }))
}
