// DescribeShareGroupOffsets (key 90), versions 0-1: the start offsets of share groups, from the
// stored share partition state (KIP-932), and their lag (KIP-1226, v1). A partition without state
// has offset -1.
// Differs from Kafka: nothing known.

import { errorByName, errorCodes, type KafkaErrorName } from '@samsa/proto/kafka/errors'
import { zeroUuid } from '@samsa/proto/wire/types'
import { mapInTimeSlices } from '../../../runtime/time-slices.ts'
import { servesShareGroups } from '../../shared/group-features.ts'
import type { Services } from '../services.ts'
import type { Handler, RequestContext, RequestOf, ResponseOf } from './handler.ts'
import { distinct } from './shared/distinct.ts'

type Asked = RequestOf<'describeShareGroupOffsets'>['groups'][number]
type Described = ResponseOf<'describeShareGroupOffsets'>['groups'][number]
type Topic = Described['topics'][number]
type Row = Topic['partitions'][number]

const notKnown = { startOffset: -1, leaderEpoch: 0, lag: -1, errorCode: errorCodes.NONE }
/** Skips the check of the partition's leader epoch. */
const anyLeader = -1

export const describeShareGroupOffsets: Handler<'describeShareGroupOffsets'> = async (
  request,
  services,
  context,
) => {
  const isServed = servesShareGroups(services)
  // A request may name a group several times with different topics.
  const asked = await distinct(request.groups, (group) => JSON.stringify(group))
  const groups = await mapInTimeSlices(asked, (group) =>
    isServed
      ? describeGroup(group, services, context)
      : Promise.resolve(refused(group.groupId, 'UNSUPPORTED_VERSION')),
  )
  return { groups }
}

function refused(groupId: string, error: KafkaErrorName): Described {
  const errorMessage = errorByName(error).text
  return { groupId, topics: [], errorCode: errorCodes[error], errorMessage }
}

async function describeGroup(
  { groupId, topics }: Asked,
  services: Services,
  context: RequestContext,
): Promise<Described> {
  const named = topics ?? (await topicsWithState(groupId, services, context))
  if (typeof named === 'string') return refused(groupId, named)
  const described = await mapInTimeSlices(named, (topic) => describeTopic(groupId, topic, services))
  return { groupId, topics: described, errorCode: errorCodes.NONE }
}

type NamedTopic = NonNullable<Asked['topics']>[number]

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
  { topicName, partitions }: NamedTopic,
  services: Services,
): Promise<Topic> {
  const topic = services.metadata().topicsByName.get(topicName)
  if (topic === undefined) {
    const rows = partitions.map((partitionIndex) => ({ partitionIndex, ...notKnown }))
    return { topicName, topicId: zeroUuid, partitions: rows }
  }
  const topicId = topic.id
  const read = () =>
    Promise.all(
      partitions.map((partition) =>
        services.sharePersister.readSummary({ groupId, topicId, partition }, anyLeader),
      ),
    )
  let states = await read()
  const measured = () => partitions.filter((_, index) => hasLag(states[index]))
  if (measured().length > 0 && services.topicConfig(topicName).queue.isEnabled) {
    // Records whose time to live (x-ttl-ms, message.ttl.ms) has passed do not count as lag, even if
    // no fetch has noticed that yet.
    await services.settleShares(groupId, topic, measured())
    states = await read()
  }
  const ends = await services.endOffsets(topic, measured())
  const rows = partitions.map((partitionIndex, index): Row => {
    const state = states[index]
    if (state === undefined || typeof state === 'string') return { partitionIndex, ...notKnown }
    const { startOffset, leaderEpoch, deliveryCompleteCount } = state
    const row = { partitionIndex, startOffset, leaderEpoch, errorCode: errorCodes.NONE }
    if (!hasLag(state)) return { ...row, lag: -1 }
    const end = ends.get(partitionIndex) ?? 'UNKNOWN_SERVER_ERROR'
    if (typeof end === 'number') return { ...row, lag: end - startOffset - deliveryCompleteCount }
    const errorMessage = errorByName(end).text
    return { partitionIndex, ...notKnown, errorCode: errorCodes[end], errorMessage }
  })
  return { topicName, topicId, partitions: rows }
}

type Summary = Awaited<ReturnType<Services['sharePersister']['readSummary']>>

/** The lag is unknown until a leader has set the group's start offset. */
function hasLag(state: Summary | undefined): boolean {
  if (state === undefined || typeof state === 'string') return false
  return state.startOffset !== -1 && state.deliveryCompleteCount !== -1
}
