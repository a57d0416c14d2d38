// Fetches the offsets of many groups, share groups too: a hundred groups per request to their
// coordinator, or one per request with brokers before Kafka 3.0.

import { errorCodes } from '@samsa/proto/kafka/errors'
import { saturated } from '@samsa/proto/wire/int64'
import { ClientError } from '../client-error.ts'
import type { Cluster } from '../cluster.ts'
import { progressIn } from '../queues/share-backlog.ts'
import { groupByTopic, type TopicPartition } from '../records/offsets.ts'
import { type ListedGroup, offsetVersionMax } from './groups.ts'

export interface GroupOffset extends TopicPartition {
  /** The committed offset, or a share group's start offset; null if it cannot be read now. */
  readonly offset: number | null
  /** The records that the group has yet to process, if the broker reports them. */
  readonly lag?: number | null
  /** Of a share group: see ShareProgress. */
  readonly letters?: number | null
  readonly metadata?: string | null
  /** With `withStates`: a share partition's encoded state, if the broker tells it. */
  readonly state?: Buffer
}

type Found = Map<string, readonly GroupOffset[]>

interface Wishes {
  readonly requireStable: boolean
  readonly withStates: boolean
  readonly withLag: boolean
}

const groupsInRequest = 100
const stableSince = 7
const manyGroupsSince = 8

/**
 * A group that cannot be read now, or not by this user, is left out. With `requireStable`, an
 * offset that an open transaction may change is null. `withLag` has Samsa count the records.
 */
export async function offsetsOfGroups(
  cluster: Cluster,
  groups: readonly ListedGroup[],
  { requireStable = false, withStates = false, withLag = false } = {},
): Promise<Found> {
  const found: Found = new Map()
  const wishes = { requireStable, withStates, withLag }
  const byCoordinator = Map.groupBy(groups, ({ coordinator }) => coordinator)
  const responses = [...byCoordinator].map(async ([coordinator, coordinated]) => {
    for (let from = 0; from < coordinated.length; from += groupsInRequest) {
      const part = coordinated.slice(from, from + groupsInRequest)
      const shared = part.filter(({ type }) => type.toLowerCase() === 'share')
      const others = part.filter((one) => !shared.includes(one)).map(({ groupId }) => groupId)
      if (others.length > 0) await readPart(cluster, coordinator, others, found, wishes)
      if (shared.length > 0) await readShared(cluster, coordinator, shared, found, wishes)
    }
  })
  for (const one of await Promise.allSettled(responses)) {
    if (one.status === 'rejected' && !(one.reason instanceof ClientError)) throw one.reason
  }
  return found
}

async function readShared(
  cluster: Cluster,
  coordinator: number,
  groups: readonly ListedGroup[],
  found: Found,
  { withStates: samsaStates, withLag: samsaBacklog }: Wishes,
): Promise<void> {
  let requested: SharedQuery[] = groups.map(({ groupId }) => ({ groupId, topics: null }))
  const known = new Map<string, Map<string, GroupOffset>>()
  // A response has only as many states as fit, so the others are asked for while that helps.
  for (let before = Infinity; requested.length > 0;) {
    const body = { groups: requested, samsaStates, samsaBacklog }
    const { response } = await cluster.toBroker(coordinator, 'describeShareGroupOffsets', body)
    for (const group of response.groups) {
      const offsets = known.get(group.groupId) ?? new Map<string, GroupOffset>()
      if (group.errorCode === errorCodes.NONE) known.set(group.groupId, offsets)
      const states = group.topics.flatMap(({ partitions }) => partitions.map((p) => p.samsaState))
      for (const [index, one] of progressIn(group).entries()) {
        if (one.offset === null && one.error === null) continue
        const state = states[index] ?? null
        const told = state?.length === 0 ? { offset: null, state } : state && { state }
        offsets.set(`${one.topic} ${one.partition}`, { ...one, ...told })
      }
    }
    const lacking = [...known].flatMap(([groupId, offsets]) =>
      [...offsets.values()].flatMap((one) => (one.state?.length === 0 ? { ...one, groupId } : [])),
    )
    requested = lacking.length < before ? queriesFor(lacking) : []
    before = lacking.length
  }
  for (const [groupId, offsets] of known) found.set(groupId, [...offsets.values()])
}

interface SharedQuery {
  readonly groupId: string
  readonly topics: { topicName: string; partitions: number[] }[] | null
}

function queriesFor(all: readonly (TopicPartition & { groupId: string })[]): SharedQuery[] {
  return Array.from(
    Map.groupBy(all, ({ groupId }) => groupId),
    ([groupId, own]) => ({
      groupId,
      topics: groupByTopic(own).map(([topicName, of]) => ({
        topicName,
        partitions: of.map(({ partition }) => partition),
      })),
    }),
  )
}

async function readPart(
  cluster: Cluster,
  coordinator: number,
  groupIds: readonly string[],
  found: Found,
  wishes: Wishes,
): Promise<void> {
  const { requireStable, withLag: samsaLag } = wishes
  const [first = '', ...rest] = groupIds
  const { response, version } = await cluster.toBroker(
    coordinator,
    'offsetFetch',
    (agreed) =>
      agreed >= manyGroupsSince
        ? {
            groups: groupIds.map((groupId) => ({ groupId, topics: null })),
            requireStable,
            samsaLag,
          }
        : { groupId: first, topics: null, requireStable: requireStable && agreed >= stableSince },
    { versionMax: offsetVersionMax },
  )
  const answered = version >= manyGroupsSince ? response.groups : [{ ...response, groupId: first }]
  for (const { groupId, errorCode, topics } of answered) {
    if (errorCode === errorCodes.NONE) found.set(groupId, committedIn(topics))
  }
  if (version < manyGroupsSince && rest.length > 0) {
    await readPart(cluster, coordinator, rest, found, wishes)
  }
}

interface TopicInResponse {
  readonly name: string
  readonly partitions: readonly {
    readonly partitionIndex: number
    readonly committedOffset: bigint | number
    readonly metadata: string | null
    readonly errorCode: number
    readonly samsaLag?: number
  }[]
}

function committedIn(topics: readonly TopicInResponse[]): GroupOffset[] {
  return topics.flatMap(({ name, partitions }) =>
    partitions.flatMap(
      ({ partitionIndex, committedOffset, metadata, errorCode, samsaLag = -1 }): GroupOffset[] => {
        if (errorCode === errorCodes.UNSTABLE_OFFSET_COMMIT) {
          return [{ topic: name, partition: partitionIndex, offset: null }]
        }
        const offset = saturated(committedOffset)
        if (errorCode !== errorCodes.NONE || offset < 0) return []
        return [
          {
            topic: name,
            partition: partitionIndex,
            offset,
            metadata,
            ...(samsaLag >= 0 && { lag: samsaLag }),
          },
        ]
      },
    ),
  )
}
