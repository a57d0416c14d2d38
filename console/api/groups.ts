// Routes for groups of all types: members, assigned partitions, lag, deletion, and offset resets
// with a preview.

import { describeConfigs } from '@samsa/kafka-client/configs'
import { KafkaError } from '@samsa/kafka-client/errors'
import {
  type CommittedOffset,
  deleteGroup,
  describeGroup,
  fetchOffsets,
  type GroupDescription,
  type ListedGroup,
  resetOffsets,
} from '@samsa/kafka-client/groups'
import { logEnds } from '@samsa/kafka-client/log-ends'
import {
  earliestTimestamp,
  latestTimestamp,
  type TopicPartition,
} from '@samsa/kafka-client/offsets'
import { positionsAt } from '@samsa/kafka-client/places'
import {
  fetchShareOffsets,
  isShareGroup,
  resetShareOffsets,
} from '@samsa/kafka-client/share-groups'
import { parseTarget } from '@samsa/kafka-client/target'
import { HttpError } from '../http/errors.ts'
import { listField, numberField, textField } from '../http/fields.ts'
import { ask, type Call, change, get, type Route } from '../http/routes.ts'
import type { GroupPartition, GroupRow, GroupView, OffsetMove } from '../model.ts'
import { lastLook, maySeeTrend } from './sight.ts'

export const groupRoutes: readonly Route[] = [
  get('/api/groups', list),
  get('/api/groups/:group', view),
  ask('/api/groups/:group/moves', previewMoves),
  change(
    '/api/groups/:group/offsets',
    { action: 'move-offsets', fields: ['moves.topic', 'moves.partition', 'moves.to'] },
    moveOffsets,
  ),
  {
    ...change('/api/groups/:group', { action: 'delete-group' }, async ({ cluster, names }) => {
      await deleteGroup(cluster, names.group ?? '')
    }),
    method: 'DELETE',
  },
]

async function list(call: Call): Promise<GroupRow[]> {
  const { watch, isOther, seen } = call
  const groups = await seen.groups()
  const lags = (await lastLook(call)) === undefined ? undefined : watch?.summary?.lags
  // Leave out offsets of topics that this user may not see, as the brokers do.
  const topics = isOther && lags !== undefined ? await seen.topics() : null
  const rows = groups.map(async ({ groupId, type, protocolType, state, coordinator }) => {
    const read = lags?.get(groupId)?.filter(({ topic }) => topics?.has(topic) ?? true)
    return {
      groupId,
      type,
      protocol: protocolType,
      state,
      coordinator,
      lag: read?.length ? read.reduce((sum, { lag }) => sum + lag, 0) : null,
      lagPerSecond: await trendOf(call, groupId),
      topics: read?.map(({ topic }) => topic) ?? null,
    }
  })
  return await Promise.all(rows)
}

async function trendOf(call: Call, groupId: string): Promise<number | null> {
  return (await maySeeTrend(call, groupId)) ? (call.watch?.lagPerSecond(groupId) ?? null) : null
}

async function view(call: Call): Promise<GroupView> {
  const { cluster, names, seen } = call
  const groupId = names.group ?? ''
  const listed = (await seen.groups()).find((one) => one.groupId === groupId)
  const group = await describeAny(cluster, groupId, listed)
  const committed = await offsetsOf(cluster, group)
  const owners = new Map(
    group.members.flatMap(({ memberId, partitions }) =>
      partitions.map((one): [string, string] => [keyOf(one), memberId]),
    ),
  )
  const offsets = new Map(committed.map((one) => [keyOf(one), one.offset]))
  const assigned = group.members.flatMap(({ partitions }) => partitions)
  const all = new Map([...committed, ...assigned].map((one) => [keyOf(one), one]))
  const ends = await endsOf(cluster, [...all.values()])
  const partitions = [...all].map(([key, { topic, partition }]): GroupPartition => {
    const at = offsets.get(key) ?? null
    const end = ends.get(key) ?? null
    const lag = at === null || end === null ? null : Math.max(0, end - at)
    return { topic, partition, committed: at, end, lag, memberId: owners.get(key) ?? null }
  })
  return {
    groupId,
    type: listed?.type ?? '',
    state: group.state,
    protocol: group.protocol,
    coordinator: group.coordinator,
    lagPerSecond: await trendOf(call, groupId),
    members: group.members.map(({ partitions: owned, ...member }) => {
      return { ...member, partitions: owned.length }
    }),
    partitions: partitions.toSorted(
      (a, b) => a.topic.localeCompare(b.topic) || a.partition - b.partition,
    ),
    deadLetters: group.type === 'share' ? await deadLettersOf(cluster, groupId) : null,
  }
}

/** Falls back to the ListGroups entry, without members, for types that describeGroup lacks. */
async function describeAny(
  cluster: Call['cluster'],
  groupId: string,
  listed: ListedGroup | undefined,
): Promise<GroupDescription> {
  try {
    return await describeGroup(cluster, groupId)
  } catch (error) {
    const isOther = error instanceof KafkaError && error.kafkaError === 'GROUP_ID_NOT_FOUND'
    if (!isOther || listed === undefined) throw error
    const { type, state, coordinator } = listed
    return { groupId, type, state, protocol: '', coordinator, members: [] }
  }
}

/** Committed offsets; for a share group, which commits none, its start offsets (KIP-932). */
async function offsetsOf(
  cluster: Call['cluster'],
  { groupId, type }: Pick<GroupDescription, 'groupId' | 'type'>,
): Promise<readonly Pick<CommittedOffset, 'topic' | 'partition' | 'offset'>[]> {
  if (type !== 'share') return await fetchOffsets(cluster, groupId, null)
  return (await fetchShareOffsets(cluster, groupId)).flatMap(({ topic, partition, offset }) => {
    return offset === null ? [] : [{ topic, partition, offset }]
  })
}

/** End offsets by partition. Deleted topics have none, though a group may have offsets in them. */
async function endsOf(
  cluster: Call['cluster'],
  partitions: readonly TopicPartition[],
): Promise<ReadonlyMap<string, number>> {
  const topics = [...new Set(partitions.map(({ topic }) => topic))]
  const leaders = new Map(
    (await cluster.listTopics(topics)).flatMap(({ name, partitions: all }) =>
      all.map(({ index, leader }): [string, number] => [`${name}-${index}`, leader]),
    ),
  )
  const led = partitions.flatMap(({ topic, partition }) => {
    const leader = leaders.get(`${topic}-${partition}`)
    return leader === undefined ? [] : [{ topic, partition, leader }]
  })
  return (await logEnds(cluster, led, latestTimestamp)).offsets
}

async function deadLettersOf(
  cluster: Call['cluster'],
  groupId: string,
): Promise<GroupView['deadLetters']> {
  try {
    const resource = { type: 'group', name: groupId } as const
    const configs = await describeConfigs(cluster, resource, [deadLetterConfig])
    const topic = configs.find(({ name }) => name === deadLetterConfig)?.value ?? ''
    if (topic === '') return null
    const led = (await cluster.listTopics([topic])).flatMap(({ partitions }) =>
      partitions.map(({ index, leader }) => ({ topic, partition: index, leader })),
    )
    if (led.length === 0) return { topic, records: null }
    const sum = async (timestamp: number) => {
      const { offsets } = await logEnds(cluster, led, timestamp)
      return [...offsets.values()].reduce((total, one) => total + one, 0)
    }
    return { topic, records: (await sum(latestTimestamp)) - (await sum(earliestTimestamp)) }
  } catch (error) {
    // The rest of the group is still shown if the user may not see the dead letters.
    if (error instanceof KafkaError) return null
    throw error
  }
}

const deadLetterConfig = 'errors.deadletterqueue.topic.name'

async function previewMoves({ cluster, names, fields }: Call): Promise<OffsetMove[]> {
  const target = parseTarget('to', textField(fields, 'to'))
  const topic = typeof fields.topic === 'string' && fields.topic !== '' ? fields.topic : null
  const groupId = names.group ?? ''
  const type = (await isShareGroup(cluster, groupId)) ? 'share' : ''
  const committed = await offsetsOf(cluster, { groupId, type })
  const from = new Map(committed.map((one) => [keyOf(one), one.offset]))
  // A topic that the group has not read yet may be named, too.
  const partitions: readonly TopicPartition[] =
    topic === null
      ? committed
      : (await cluster.refresh([topic])).flatMap(({ partitions: all }) =>
          all.map(({ index }) => ({ topic, partition: index })),
        )
  if (partitions.length === 0) {
    throw new HttpError(409, 'the group has committed nothing: name a topic')
  }
  const places = await positionsAt(cluster, target, partitions, 'read_uncommitted')
  return places.map(({ topic: name, partition, offset }) => {
    const at = from.get(`${name}-${partition}`) ?? null
    return { topic: name, partition, from: at, to: offset }
  })
}

async function moveOffsets({ cluster, names, fields }: Call): Promise<void> {
  const groupId = names.group ?? ''
  const { members, type } = await describeGroup(cluster, groupId)
  if (members.length > 0) {
    const what = members.length === 1 ? 'a member' : `${members.length} members`
    throw new HttpError(409, `${groupId} has ${what}: stop its consumers, then move the offsets`)
  }
  const offsets = listField(fields, 'moves', 10_000).map((one) => ({
    topic: textField(one, 'topic'),
    partition: numberField(one, 'partition'),
    offset: numberField(one, 'to'),
  }))
  if (type === 'share') await resetShareOffsets(cluster, groupId, offsets)
  else await resetOffsets(cluster, groupId, offsets)
}

function keyOf({ topic, partition }: TopicPartition): string {
  return `${topic}-${partition}`
}
