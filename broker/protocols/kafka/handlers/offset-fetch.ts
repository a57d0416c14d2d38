// OffsetFetch (key 9), versions 1-10: the committed offsets of groups. All topics if none are given
// (v2), KIP-320 leader epochs (v5), KIP-447 require_stable (v7), several groups (KIP-709, v8),
// KIP-848 member epochs (v9, not checked for classic groups), topic ids instead of names (v10). A
// partition without an offset has -1 and no error.
// Differs from Kafka: also returns the lag in records, if the request asks for it in Samsa's tagged
// field `samsaLag`.

import { forEachLimited } from '@samsa/base/limited-tasks'
import type { MetadataImage } from '@samsa/controller/image'
import { errorCodes } from '@samsa/proto/kafka/errors'
import { saturated } from '@samsa/proto/wire/int64'
import { zeroUuid } from '@samsa/proto/wire/types'
import { mapInTimeSlices } from '../../../runtime/time-slices.ts'
import type { Services } from '../services.ts'
import type { Handler, RequestContext, RequestOf, ResponseOf } from './handler.ts'
import { distinct } from './shared/distinct.ts'

type RequestedGroup = RequestOf<'offsetFetch'>['groups'][number]
type RequestedTopic = NonNullable<RequestedGroup['topics']>[number]
type ResponseGroup = NonNullable<ResponseOf<'offsetFetch'>['groups']>[number]
type ResponseTopic = ResponseGroup['topics'][number]

const severalGroupsSince = 8
const topLevelErrorSince = 2
const topicIdsSince = 10
/** Each takes a request to every leader of its partitions. */
const concurrentLagTopicsMax = 50

export const offsetFetch: Handler<'offsetFetch'> = async (request, services, context) => {
  const { requireStable } = request
  if (context.apiVersion < severalGroupsSince) return fetchOldForm(request, services, context)
  // As in Kafka, a request may name a group several times with different topics.
  const requested = await distinct(request.groups, (group) => JSON.stringify(group))
  const groups = await mapInTimeSlices(requested, (group) =>
    fetchGroup(group, requireStable, services, context),
  )
  return { groups: request.samsaLag ? await withLags(groups, services) : groups }
}

/** Asks once for each topic, however many of the groups read it. */
async function withLags(
  groups: readonly ResponseGroup[],
  { metadata, groupCounts }: Services,
): Promise<ResponseGroup[]> {
  const { topicsByName } = metadata()
  const lags = new Map<object, number | null | undefined>()
  const byTopic = Map.groupBy(
    groups.flatMap(({ topics }) => topics),
    ({ name }) => topicsByName.get(name ?? ''),
  )
  await forEachLimited([...byTopic], concurrentLagTopicsMax, async ([topic, read]) => {
    if (topic === undefined) return
    const rows = read.flatMap((one) => one.partitions).filter((row) => row.committedOffset >= 0)
    const positions = rows.map(({ partitionIndex: partition, committedOffset }) => {
      return { partition, offset: saturated(committedOffset) }
    })
    const counted = await groupCounts.lags(topic, positions)
    for (const [at, row] of rows.entries()) lags.set(row, counted[at])
  })
  return groups.map((group) => {
    const topics = group.topics.map((topic) => {
      const partitions = topic.partitions.map((row) => ({ ...row, samsaLag: lags.get(row) ?? -1 }))
      return { ...topic, partitions }
    })
    return { ...group, topics }
  })
}

async function fetchGroup(
  requested: RequestedGroup,
  requireStable: boolean,
  services: Services,
  context: RequestContext,
): Promise<ResponseGroup> {
  if (context.apiVersion < topicIdsSince) {
    return services.groups.fetchOffsets(requested, { requireStable }, context)
  }
  const image = services.metadata()
  const known = requested.topics?.flatMap((topic) => withName(topic, image)) ?? null
  const unknown = requested.topics?.filter(({ topicId }) => !image.topicsById.has(topicId)) ?? []
  const group = { ...requested, topics: known }
  const response = await services.groups.fetchOffsets(group, { requireStable }, context)
  if (response.errorCode !== errorCodes.NONE) return response
  const topics = response.topics.flatMap((topic) => withId(topic, image))
  return { ...response, topics: [...topics, ...unknown.map(unknownTopic)] }
}

function withName(topic: RequestedTopic, image: MetadataImage): RequestedTopic[] {
  const name = image.topicsById.get(topic.topicId)?.name
  return name === undefined ? [] : [{ ...topic, name }]
}

/** A deleted topic has no id, so it is left out. */
function withId(topic: ResponseTopic, image: MetadataImage): ResponseTopic[] {
  const topicId = image.topicsByName.get(topic.name ?? '')?.id
  return topicId === undefined ? [] : [{ ...topic, topicId }]
}

function unknownTopic({ topicId, partitionIndexes }: RequestedTopic): ResponseTopic {
  return { topicId, partitions: failed(partitionIndexes, errorCodes.UNKNOWN_TOPIC_ID) }
}

function failed(partitionIndexes: readonly number[], errorCode: number) {
  return partitionIndexes.map((partitionIndex) => ({
    partitionIndex,
    committedOffset: -1,
    committedLeaderEpoch: -1,
    metadata: '',
    errorCode,
  }))
}

/** A single group: its error is repeated for each partition in v1, and given once from v2 on. */
async function fetchOldForm(
  request: RequestOf<'offsetFetch'>,
  services: Services,
  context: RequestContext,
): Promise<ResponseOf<'offsetFetch'>> {
  const requested = request.topics?.map((topic) => ({ ...topic, topicId: zeroUuid })) ?? null
  const group = { groupId: request.groupId, memberId: null, memberEpoch: -1, topics: requested }
  const { requireStable } = request
  const response = await services.groups.fetchOffsets(group, { requireStable }, context)
  const errorCode = response.errorCode ?? errorCodes.NONE
  if (errorCode !== errorCodes.NONE && context.apiVersion < topLevelErrorSince) {
    const topics = (request.topics ?? []).map(({ name, partitionIndexes }) => ({
      name,
      partitions: failed(partitionIndexes, errorCode),
    }))
    return { topics }
  }
  const topics = response.topics.map(({ name = '', partitions }) => ({ name, partitions }))
  return { errorCode, topics }
}
