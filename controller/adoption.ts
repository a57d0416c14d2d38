// Decides the adoption of stray logs: a topic with a given id, so that brokers serve the logs that
// wait for it. Only the furthest copy is in sync at first; the others catch up from it.

import { configRecord } from './configs.ts'
import { type DecideContext, type Decision, outcomeOf, Refusal } from './decision.ts'
import { isReservedDirectory, type MetadataImage } from './image.ts'
import { checkAssignment, refuseExcess } from './partitions.ts'
import { skipUsedProducerIds } from './producer-ids.ts'
import type { NewRecord } from './records/record.ts'
import { defaultDirectory, isActive } from './replication/partition-context.ts'
import type { AdoptTopic, AdoptTopicResult } from './requests.ts'
import { Room } from './room.ts'
import { checkedConfigs, checkName } from './topics.ts'

export function adoptTopic(
  image: MetadataImage,
  request: AdoptTopic,
  context: DecideContext,
  nowMs: number,
): Decision<AdoptTopicResult> {
  const { topicId, validateOnly } = request
  const isFree =
    !isReservedDirectory(topicId) &&
    !image.topicsById.has(topicId) &&
    !image.removals.some((removal) => removal.topicId === topicId)
  let records: NewRecord[] = []
  const outcome = outcomeOf(() => {
    checkName(image, request.name)
    if (!isFree && !validateOnly) {
      throw new Refusal('INVALID_REQUEST', `The topic id ${topicId} cannot be used again.`)
    }
    const ofTopic = recordsOf(image, request, context)
    new Room(image).takeForPartitions(ofTopic)
    records = [skipUsedProducerIds(image, nowMs), ...ofTopic]
  })
  const response = { ...outcome, topicId: isFree ? topicId : context.newUuid() }
  return { records: validateOnly ? [] : records, response }
}

function recordsOf(image: MetadataImage, request: AdoptTopic, context: DecideContext): NewRecord[] {
  const { name, topicId } = request
  if (request.replicas.length === 0) throw new Refusal('INVALID_PARTITIONS', 'No partitions.')
  refuseExcess(request.replicas.length)
  const leaderEpoch = Math.max(request.leaderEpoch, context.firstLeaderEpoch(name))
  const records: NewRecord[] = [{ type: 'topic', name, topicId }]
  for (const [key, value] of checkedConfigs({ image, pending: new Map() }, request, context)) {
    records.push(configRecord({ type: 'topic', name }, key, value))
  }
  for (const [partitionId, replicas] of request.replicas.entries()) {
    checkAssignment(image, replicas, null)
    const [leader = -1] = replicas
    if (!isActive(image.brokers.get(leader))) {
      throw new Refusal('INVALID_REPLICA_ASSIGNMENT', `Broker ${leader} is fenced or stopping.`)
    }
    const directories = replicas.map((id) => defaultDirectory(image.brokers.get(id)))
    const roles = { replicas, isr: [leader], leader, leaderEpoch, partitionEpoch: 0 }
    records.push({ type: 'partition', topicId, partitionId, ...roles, directories })
  }
  return records
}
