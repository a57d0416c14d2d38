// DescribeShareGroupOffsets (key 90), versions 0-1: the start offsets of share groups, from the
// stored share partition state (KIP-932), and their lag (KIP-1226, v1). A partition without state
// has offset -1.
// Differs from Kafka: also returns how many records are ready, locked, held and dead, if the
// request asks for it in Samsa's tagged field `samsaBacklog`. For `samsaStates` it returns the
// whole states, which mirrors copy.

import { errorByName, errorCodes, type KafkaErrorName } from '@samsa/proto/kafka/errors'
import { zeroUuid } from '@samsa/proto/wire/types'
import { textOfKey } from '../../../coordinator/share/events.ts'
import type { Persister, SharePartitionKey } from '../../../coordinator/share/persister.ts'
import { encodePosition } from '../../../coordinator/share/position.ts'
import { mapInTimeSlices } from '../../../runtime/time-slices.ts'
import { servesShareGroups } from '../../shared/group-features.ts'
import { anyLeader, shareLags } from '../../shared/share-lags.ts'
import type { Services } from '../services.ts'
import type { Handler, RequestContext, RequestOf, ResponseOf } from './handler.ts'
import { distinct } from './shared/distinct.ts'

/** No further state is read for a response that has this much. */
const stateBytesMax = 4 * 1024 * 1024
const readsAtOnce = 8
const askAgain = Buffer.alloc(0)

type RequestedGroup = RequestOf<'describeShareGroupOffsets'>['groups'][number]
type Described = ResponseOf<'describeShareGroupOffsets'>['groups'][number]
type Topic = Described['topics'][number]
type Row = Topic['partitions'][number]

interface DescribeOptions {
  readonly withBacklog: boolean
}

const notKnown = { startOffset: -1, leaderEpoch: 0, lag: -1, errorCode: errorCodes.NONE }

export const describeShareGroupOffsets: Handler<'describeShareGroupOffsets'> = async (
  request,
  services,
  context,
) => {
  const isServed = servesShareGroups(services)
  // A request may name a group several times with different topics.
  const requested = await distinct(request.groups, (group) => JSON.stringify(group))
  const groups = await mapInTimeSlices(requested, (group) =>
    isServed
      ? describeGroup({ ...group, withBacklog: request.samsaBacklog }, services, context)
      : Promise.resolve(refused(group.groupId, 'UNSUPPORTED_VERSION')),
  )
  if (request.samsaStates) await addShareStates(groups, services.sharePersister)
  return { groups }
}

function refused(groupId: string, error: KafkaErrorName): Described {
  const errorMessage = errorByName(error).text
  return { groupId, topics: [], errorCode: errorCodes[error], errorMessage }
}

async function describeGroup(
  { groupId, topics, withBacklog }: RequestedGroup & DescribeOptions,
  services: Services,
  context: RequestContext,
): Promise<Described> {
  const named = topics ?? (await topicsWithState(groupId, services, context))
  if (typeof named === 'string') return refused(groupId, named)
  const described = await mapInTimeSlices(named, (topic) =>
    describeTopic(groupId, { ...topic, withBacklog }, services),
  )
  return { groupId, topics: described, errorCode: errorCodes.NONE }
}

type NamedTopic = NonNullable<RequestedGroup['topics']>[number]

/** Returns no topics for an unknown group. */
async function topicsWithState(
  groupId: string,
  services: Services,
  context: RequestContext,
): Promise<readonly NamedTopic[] | KafkaErrorName> {
  const state = await services.groups.shareState(groupId, context)
  if (state === 'GROUP_ID_NOT_FOUND') return []
  if (typeof state === 'string') return state
  const { topicsById } = services.metadata()
  return Array.from(state, ([topicId, { partitions }]) => ({
    topicName: topicsById.get(topicId)?.name ?? '',
    partitions: [...partitions].sort((a, b) => a - b),
  })).filter(({ topicName }) => topicName !== '')
}

async function describeTopic(
  groupId: string,
  { topicName, partitions, withBacklog }: NamedTopic & DescribeOptions,
  services: Services,
): Promise<Topic> {
  const topic = services.metadata().topicsByName.get(topicName)
  if (topic === undefined) {
    const rows = partitions.map((partitionIndex) => ({ partitionIndex, ...notKnown }))
    return { topicName, topicId: zeroUuid, partitions: rows }
  }
  const letters = withBacklog ? await services.groupCounts.deadLetters(groupId, topicName) : null
  const lags = await shareLags(services, { groupId, topic, partitions, withBacklog })
  const rows = partitions.map((partitionIndex, index): Row => {
    const found = lags[index] ?? null
    if (found === null) return { partitionIndex, ...notKnown }
    if (typeof found === 'string') {
      const errorMessage = errorByName(found).text
      return { partitionIndex, ...notKnown, errorCode: errorCodes[found], errorMessage }
    }
    const { startOffset, leaderEpoch, lag, backlog } = found
    const row = { partitionIndex, startOffset, leaderEpoch, errorCode: errorCodes.NONE }
    return { ...row, lag: lag ?? -1, ...(backlog !== null && { samsaBacklog: backlog }) }
  })
  return { topicName, topicId: topic.id, partitions: rows, samsaDeadLetters: letters ?? -1 }
}

type Group = ResponseOf<'describeShareGroupOffsets'>['groups'][number]

/**
 * Adds the whole stored states to a response of DescribeShareGroupOffsets, for the mirror of
 * another cluster. A state can have megabytes, so a response has each once, while there is room.
 */
export async function addShareStates(groups: readonly Group[], persister: Persister) {
  const rows = groups.flatMap(({ groupId, topics }) =>
    topics.flatMap(({ topicId, partitions }) =>
      partitions
        .filter(({ startOffset }) => startOffset >= 0)
        .map((row) => ({ row, key: { groupId, topicId, partition: row.partitionIndex } })),
    ),
  )
  const done = new Set<string>()
  let bytes = 0
  const read = async (key: SharePartitionKey) => {
    if (bytes >= stateBytesMax || done.has(textOfKey(key))) return askAgain
    done.add(textOfKey(key))
    const state = await persister.read(key, anyLeader)
    const encoded = typeof state === 'string' ? askAgain : encodePosition(state)
    bytes += encoded.length
    return encoded
  }
  const left = rows.values()
  const work = async () => {
    for (const { row, key } of left) Object.assign(row, { samsaState: await read(key) })
  }
  await Promise.all(Array.from({ length: readsAtOnce }, work))
}
