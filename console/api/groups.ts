// Routes for groups of all types: members, assigned partitions, lag, deletion, and offset resets
// with a preview.

import { listOf, objectOf, text, wholeNumber } from '@samsa/base/json-shape'
import { KafkaError } from '@samsa/kafka-client/errors'
import { deletionEffects, partitionsOfTopics } from '@samsa/kafka-client/groups/group-changes'
import {
  logRangesOf,
  partitionLags,
  sumOfLags,
  topicsOf,
} from '@samsa/kafka-client/groups/group-lag'
import {
  deleteGroup,
  describeGroup,
  fetchOffsets,
  type GroupDescription,
  type ListedGroup,
  resetOffsets,
  whyGroupsMayLack,
} from '@samsa/kafka-client/groups/groups'
import {
  backlogOf,
  deadLetterTopicOf,
  lettersOf,
  type ShareProgress,
  shareProgress,
} from '@samsa/kafka-client/queues/share-backlog'
import { isShareGroup, resetShareOffsets } from '@samsa/kafka-client/queues/share-groups'
import type { TopicPartition } from '@samsa/kafka-client/records/offsets'
import { positionsAt } from '@samsa/kafka-client/records/positions-at'
import { parseTarget } from '@samsa/kafka-client/records/target'
import { HttpError } from '../http/errors.ts'
import { fieldsOf } from '../http/fields.ts'
import { type Call, change, get, query, type Route } from '../http/routes.ts'
import type { GroupPartition, GroupRow, GroupView, OffsetMove } from '../model.ts'
import { brokersDown, groupsOf } from './outage.ts'
import { ownOperations } from './own-rights.ts'
import { latestSurvey, maySeeTrend } from './visibility.ts'

export const groupRoutes: readonly Route[] = [
  get('/api/groups', list),
  get('/api/missing-groups', missing),
  get('/api/groups/:group', view),
  get('/api/groups/:group/deletion', ({ cluster, names }) =>
    deletionEffects(cluster, names.group ?? ''),
  ),
  query('/api/groups/:group/moves', previewMoves),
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
  const lags = (await latestSurvey(call)) === undefined ? undefined : watch?.summary?.lags
  const groups = await groupsOf(call)
  // Leave out offsets of topics that this user may not see, as the brokers do.
  const topics = isOther && lags !== undefined ? await seen.topics() : null
  const rows = groups.map(async ({ groupId, type, protocolType, state, coordinator }) => {
    const read = lags?.get(groupId)?.filter(({ topic }) => topics?.has(topic) ?? true)
    const { lag = null, isPartial = false } = read?.length ? sumOfLags(read) : {}
    return {
      groupId,
      type,
      protocol: protocolType,
      state,
      coordinator,
      lag,
      isPartial,
      lagPerSecond: await trendOf(call, groupId),
      topics: read?.map(({ topic }) => topic) ?? null,
    }
  })
  return await Promise.all(rows)
}

async function missing(call: Call): Promise<{ reason: string | null }> {
  const down = brokersDown(await latestSurvey(call))
  if (down === null) return { reason: await whyGroupsMayLack(call.cluster) }
  return { reason: `groups may be missing: ${down}` }
}

async function trendOf(call: Call, groupId: string): Promise<number | null> {
  return (await maySeeTrend(call, groupId)) ? (call.watch?.lagPerSecond(groupId) ?? null) : null
}

async function view(call: Call): Promise<GroupView> {
  const { cluster, names } = call
  const groupId = names.group ?? ''
  const listed = (await groupsOf(call)).find((one) => one.groupId === groupId)
  const group = await describeAny(cluster, groupId, listed)
  const committed = await offsetsOf(cluster, group)
  const owners = new Map(
    group.members.flatMap(({ memberId, partitions }) =>
      partitions.map((one): [string, string] => [keyOf(one), memberId]),
    ),
  )
  const backlogs = new Map(committed.map((one) => [keyOf(one), one.backlog]))
  const position = {
    // A share group lists the partitions that it has not begun, too.
    offsets: committed.filter(({ offset, error }) => offset !== null || error !== null),
    assigned: [...committed, ...group.members.flatMap((one) => one.partitions)].map(
      ({ topic }) => topic,
    ),
  }
  const logs = await logRangesOf(cluster, topicsOf(position))
  const lags = partitionLags(position, logs)
  const deadLetters = group.type === 'share' ? await deadLetterTopicOf(cluster, groupId) : null
  const partitions = lags.map((one): GroupPartition => {
    const key = keyOf(one)
    const end = logs.ends.get(key) ?? null
    return {
      topic: one.topic,
      partition: one.partition,
      committed: one.offset,
      end,
      lag: one.isPartial || end === null ? null : one.lag,
      memberId: owners.get(key) ?? null,
      isUnread: one.unreadable > 0,
      lagMax: one.uncommitted > 0 ? one.uncommittedRecords : null,
      backlog: backlogs.get(key) ?? null,
    }
  })
  return {
    groupId,
    type: listed?.type ?? '',
    state: group.state,
    protocol: group.protocol,
    coordinator: group.coordinator,
    lag: lags.length === 0 ? null : sumOfLags(lags),
    lagPerSecond: await trendOf(call, groupId),
    members: group.members.map(({ partitions: owned, ...member }) => {
      return { ...member, partitions: owned.length }
    }),
    partitions: partitions.toSorted(
      (a, b) => a.topic.localeCompare(b.topic) || a.partition - b.partition,
    ),
    backlog: backlogOf(committed),
    deadLetters: deadLetters && { ...deadLetters, letters: lettersOf(committed) },
    operations: await ownOperations(cluster, { resourceType: 'group', resourceName: groupId }),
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
): Promise<readonly ShareProgress[]> {
  if (type === 'share') return await shareProgress(cluster, groupId)
  const committed = await fetchOffsets(cluster, groupId, null, { withLag: true })
  return committed.map(({ topic, partition, offset, lag = null }) => {
    return { topic, partition, offset, lag, backlog: null, letters: null, error: null }
  })
}

async function previewMoves({ cluster, names, fields }: Call): Promise<OffsetMove[]> {
  const target = parseTarget('to', fieldsOf(fields, { to: text }).to)
  const topic = typeof fields.topic === 'string' && fields.topic !== '' ? fields.topic : null
  const groupId = names.group ?? ''
  const type = (await isShareGroup(cluster, groupId)) ? 'share' : ''
  const found = await offsetsOf(cluster, { groupId, type })
  const from = new Map(found.map((one) => [keyOf(one), one.offset]))
  // A topic that the group has not read yet may be named, too.
  const topics = topic === null ? found.map((one) => one.topic) : [topic]
  // The topics may have grown since the console has last seen them.
  if (topics.length > 0) await cluster.refresh([...new Set(topics)])
  const partitions = await partitionsOfTopics(cluster, topics)
  if (partitions.length === 0) {
    throw new HttpError(409, 'the group has no committed offsets: enter a topic')
  }
  const positions = await positionsAt(cluster, target, partitions, 'read_uncommitted')
  return positions.map(({ topic: name, partition, offset }) => {
    const at = from.get(`${name}-${partition}`) ?? null
    return { topic: name, partition, from: at, to: offset }
  })
}

async function moveOffsets({ cluster, names, fields }: Call): Promise<void> {
  const groupId = names.group ?? ''
  const { members, type } = await describeGroup(cluster, groupId)
  if (members.length > 0) {
    const what = members.length === 1 ? 'a member' : `${members.length} members`
    throw new HttpError(409, `${groupId} has ${what}: stop its consumers, then reset the offsets`)
  }
  const move = objectOf({ topic: text, partition: wholeNumber, to: wholeNumber })
  const { moves } = fieldsOf(fields, { moves: listOf(move, 0, 10_000) })
  const offsets = moves.map(({ topic, partition, to }) => ({ topic, partition, offset: to }))
  if (type === 'share') await resetShareOffsets(cluster, groupId, offsets)
  else await resetOffsets(cluster, groupId, offsets)
}

function keyOf({ topic, partition }: TopicPartition): string {
  return `${topic}-${partition}`
}
