// Creates and deletes the share groups that exist without members, as those of queues. Both go
// through the group's coordinator, which would otherwise replace the state when a member joins.

import { offsetsTopic } from '@samsa/controller/topic-names'
import { callUnary } from '@samsa/proto/grpc/calls'
import { ShareGroups, type ShareGroupsHandlers } from '@samsa/proto/grpc/gen/share-leaders'
import { errorByCode, errorCodes, type KafkaErrorName } from '@samsa/proto/kafka/errors'
import type { SharePartitionKey } from '../coordinator/share/persister.ts'
import { autoCreateTopics } from '../protocols/shared/auto-create.ts'
import type { LoadOptions } from '../queues/share-partition/load.ts'
import { isPassing } from '../queues/share-partition/store-errors.ts'
import { systemTimers as timers } from '../runtime/system-time.ts'
import type { BrokerParts } from './parts.ts'

const timeoutMs = 10_000
/** The first group of a cluster waits for its coordinator; after this the leader tries again. */
const retryMsMax = 640
const unavailable = 'COORDINATOR_NOT_AVAILABLE'

function caller() {
  const { signal } = new AbortController()
  return { apiVersion: 0, clientId: null, clientHost: '', principal: '', signal }
}

/** Call before the gRPC server starts. Returns the function that creates a state from any node. */
export function serveShareGroups(parts: BrokerParts): LoadOptions['createState'] {
  const handlers: ShareGroupsHandlers = {
    createState: ({ request: { groupId, topicId, partition } }, done) => {
      createHere(parts, { groupId, topicId, partition }).then(
        (errorCode) => done(null, { errorCode }),
        () => done(null, { errorCode: errorCodes[unavailable] }),
      )
    },
    checkGroupId: ({ request: { groupId } }, done) => {
      parts.coordinators.groups.checkShareGroupId(groupId, caller()).then(
        (errorCode) => done(null, { errorCode }),
        () => done(null, { errorCode: errorCodes[unavailable] }),
      )
    },
  }
  parts.grpc.add(ShareGroups, handlers)
  deleteWithQueues(parts)
  return (key) => patiently(() => create(parts, key).catch((): KafkaErrorName => unavailable))
}

/** Whether a group of another kind has the id. False, too, if no coordinator can tell. */
export async function isGroupIdTaken(parts: BrokerParts, groupId: string): Promise<boolean> {
  const { nodeId, image, brokers, coordinators } = parts
  if (!image().topicsByName.has(offsetsTopic)) return false
  const check = async () => {
    const leader = coordinatorOf(parts, groupId)
    if (leader === nodeId) return coordinators.groups.checkShareGroupId(groupId, caller())
    const { checkGroupId } = ShareGroups
    return (await callUnary(brokers.of(leader), checkGroupId, { groupId }, { timeoutMs })).errorCode
  }
  // The node of an earlier release does not know the call.
  const error = await patiently(async () => errorByCode(await check()).name).catch(() => null)
  return error === 'INCONSISTENT_GROUP_PROTOCOL'
}

async function patiently(ask: () => Promise<KafkaErrorName>): Promise<KafkaErrorName | null> {
  for (let retryMs = 10; ; retryMs *= 2) {
    const error = await ask()
    if (error === 'NONE') return null
    if (!isPassing(error) || retryMs > retryMsMax) return error
    await new Promise<void>((resolve) => timers.schedule(retryMs, resolve))
  }
}

function coordinatorOf({ image, coordinators }: BrokerParts, groupId: string): number {
  const index = coordinators.groups.led.partitionFor(groupId)
  return image().topicsByName.get(offsetsTopic)?.partitions[index]?.leader ?? -1
}

async function create(parts: BrokerParts, key: SharePartitionKey): Promise<KafkaErrorName> {
  const { nodeId, image, config, client, brokers } = parts
  if (!image().topicsById.has(key.topicId)) return 'UNKNOWN_TOPIC_OR_PARTITION'
  if (!image().topicsByName.has(offsetsTopic)) {
    const services = { config: () => config.broker, metadata: image, controller: client, timers }
    await autoCreateTopics(services, [offsetsTopic])
  }
  const leader = coordinatorOf(parts, key.groupId)
  if (leader === nodeId) return errorByCode(await createHere(parts, key)).name
  const answer = await callUnary(brokers.of(leader), ShareGroups.createState, key, { timeoutMs })
  return errorByCode(answer.errorCode).name
}

/** Resolves with Kafka's error code. */
async function createHere({ image, coordinators }: BrokerParts, key: SharePartitionKey) {
  const topicName = image().topicsById.get(key.topicId)?.name
  // This node may have older metadata.
  if (topicName === undefined) return errorCodes[unavailable]
  const stored = await coordinators.shareState.persister.readSummary(key)
  if (typeof stored === 'string') return errorCodes[stored]
  if (stored.startOffset >= 0) return errorCodes.NONE
  const topics = [{ topicName, partitions: [{ partitionIndex: key.partition, startOffset: -1 }] }]
  const { errorCode, responses } = await coordinators.groups.alterShareOffsets(
    { groupId: key.groupId, topics },
    caller(),
    { isFirstState: true },
  )
  return errorCode || (responses[0]?.partitions[0]?.errorCode ?? errorCodes[unavailable])
}

/**
 * Every node asks its own coordinator. A group that has members, or no coordinator at that moment,
 * stays as an ordinary share group. One of another kind was never the queue's.
 */
function deleteWithQueues({ client, image, coordinators }: BrokerParts): void {
  const { groups } = coordinators
  const deleteOwn = async (groupId: string) => {
    const errorCode = await groups.checkShareGroupId(groupId, caller())
    if (errorCode === errorCodes.NONE) await groups.deleteGroups([groupId], caller())
  }
  let known = image().queuesByGroup
  client.subscribe(({ queuesByGroup }) => {
    if (queuesByGroup === known) return
    const gone = [...queuesByGroup.keysChangedSince(known)].filter((id) => !queuesByGroup.has(id))
    known = queuesByGroup
    // After the other subscribers, which give the coordinator this image. It never rejects.
    queueMicrotask(() => void Promise.all(gone.map(deleteOwn)))
  })
}
