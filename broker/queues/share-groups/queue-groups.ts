// Creates and deletes the share groups that exist without members, as those of queues. Both go
// through the group's coordinator, which would otherwise replace the state when a member joins.

import { backoffMs } from '@samsa/base/backoff'
import { configOverrides, type MetadataImage } from '@samsa/controller/image'
import type { RecordOf } from '@samsa/controller/records/record'
import { offsetsTopic } from '@samsa/controller/topic-names'
import { namedGroups } from '@samsa/controller/topology/state'
import { errorByCode, errorCodes, type KafkaErrorName } from '@samsa/proto/kafka/errors'
import { keepsMessages } from '../../config/queues.ts'
import type { GroupCaller, GroupCoordinator } from '../../coordinator/group/group-coordinator.ts'
import type { SharePartitionKey } from '../../coordinator/share/persister.ts'
import type { StatePersister } from '../../coordinator/share/state-persister.ts'
import type { BrokerCalls } from '../../peer/broker-calls.ts'
import type { ControllerClient } from '../../peer/controller-client.ts'
import type { Timers } from '../../runtime/clock.ts'
import { pause } from '../../runtime/pause.ts'
import type { LoadOptions } from '../share-partition/load.ts'
import { isPassing } from '../share-partition/store-errors.ts'

export interface QueueGroupsOptions {
  readonly image: () => MetadataImage
  readonly client: Pick<ControllerClient, 'subscribe'>
  readonly calls: BrokerCalls
  readonly groups: GroupCoordinator
  readonly persister: Pick<StatePersister, 'readSummary'>
  readonly createOffsetsTopic: () => Promise<unknown>
  readonly timers: Timers
}

/** The first group of a cluster waits for its coordinator; after this the leader tries again. */
const retryMsMax = 640
const unavailable = 'COORDINATOR_NOT_AVAILABLE'

/** The caller of the requests that the broker itself makes to its group coordinator. */
export function brokerCaller(signal = new AbortController().signal): GroupCaller {
  return { apiVersion: 0, clientId: null, clientHost: '', principal: '', signal }
}

/** Returns the function that creates a state from any node. */
export function serveQueueGroups(options: QueueGroupsOptions): LoadOptions['createState'] {
  const { calls, groups, timers } = options
  calls.serve('createShareState', async ({ groupId, topicId, partition }) => {
    return errorByCode(await createHere(options, { groupId, topicId, partition })).name
  })
  calls.serve('checkShareGroupId', async ({ groupId }) => {
    return errorByCode(await groups.checkShareGroupId(groupId, brokerCaller())).name
  })
  deleteWithQueues(options)
  return (key) => retry(timers, () => create(options, key).catch((): KafkaErrorName => unavailable))
}

/** Whether a group of another kind has the id. False, too, if no coordinator can tell. */
export async function isGroupIdTaken(
  options: QueueGroupsOptions,
  groupId: string,
): Promise<boolean> {
  const { image, calls, timers } = options
  if (!image().topicsByName.has(offsetsTopic)) return false
  const check = () => calls.call(coordinatorOf(options, groupId), 'checkShareGroupId', { groupId })
  return (await retry(timers, check).catch(() => null)) === 'INCONSISTENT_GROUP_PROTOCOL'
}

/** Repeats an attempt while its error may pass. Resolves with the last error, or null. */
export async function retry(
  timers: Timers,
  attempt: () => Promise<KafkaErrorName>,
  lastPauseMs = retryMsMax,
): Promise<KafkaErrorName | null> {
  for (let retries = 0; ; retries++) {
    const retryMs = backoffMs(retries, [10, Infinity])
    const error = await attempt()
    if (error === 'NONE') return null
    if (!isPassing(error) || retryMs > lastPauseMs) return error
    await pause(timers, retryMs)
  }
}

function coordinatorOf({ calls, groups }: QueueGroupsOptions, groupId: string): number {
  return calls.leaderOf(offsetsTopic, groups.led.partitionFor(groupId))
}

async function create(
  options: QueueGroupsOptions,
  key: SharePartitionKey,
): Promise<KafkaErrorName> {
  const { image, calls } = options
  if (!image().topicsById.has(key.topicId)) return 'UNKNOWN_TOPIC_OR_PARTITION'
  if (!image().topicsByName.has(offsetsTopic)) await options.createOffsetsTopic()
  return calls.call(coordinatorOf(options, key.groupId), 'createShareState', key)
}

/** Resolves with Kafka's error code. */
async function createHere(
  { image, groups, persister }: QueueGroupsOptions,
  key: SharePartitionKey,
) {
  const topicName = image().topicsById.get(key.topicId)?.name
  // This node may have older metadata.
  if (topicName === undefined) return errorCodes[unavailable]
  const stored = await persister.readSummary(key)
  if (typeof stored === 'string') return errorCodes[stored]
  if (stored.startOffset >= 0) return errorCodes.NONE
  const topics = [{ topicName, partitions: [{ partitionIndex: key.partition, startOffset: -1 }] }]
  const { errorCode, responses } = await groups.alterShareOffsets(
    { groupId: key.groupId, topics },
    brokerCaller(),
    { isFirstState: true },
  )
  return errorCode || (responses[0]?.partitions[0]?.errorCode ?? errorCodes[unavailable])
}

/**
 * Every node asks its own coordinator. A group that has members, or no coordinator at that moment,
 * stays as an ordinary share group. One of another kind was never the queue's.
 */
function deleteWithQueues({ client, image, groups }: QueueGroupsOptions): void {
  const deleteOwn = async (groupId: string) => {
    const errorCode = await groups.checkShareGroupId(groupId, brokerCaller())
    if (errorCode === errorCodes.NONE) await groups.deleteGroups([groupId], brokerCaller())
  }
  // A new group would begin at the start of a topic that stays, and get the old messages again.
  const outlives = (queue: RecordOf<'queue'> | undefined) => {
    if (queue === undefined || !image().topicsById.has(queue.topicId)) return false
    const named = namedGroups(configOverrides(image(), 'topic', queue.topic))
    return keepsMessages(queue) || named.includes(queue.groupId)
  }
  let known = image().queuesByGroup
  client.subscribe(({ queuesByGroup }) => {
    if (queuesByGroup === known) return
    const gone = [...queuesByGroup.keysChangedSince(known)].filter(
      (id) => !queuesByGroup.has(id) && !outlives(known.get(id)),
    )
    known = queuesByGroup
    // After the other subscribers, which give the coordinator this image. It never rejects.
    queueMicrotask(() => void Promise.all(gone.map(deleteOwn)))
  })
}
