// `samsa group describe`: shows committed offset, lag and assigned member for each partition of a
// group, and the group's own configs. For a share group it shows start offsets instead.

import type { Cluster } from '@samsa/kafka-client/cluster'
import { type Config, describeConfigs } from '@samsa/kafka-client/configs'
import { isUnknownTopic, KafkaError, StoppedError } from '@samsa/kafka-client/errors'
import {
  describeGroup,
  fetchOffsets,
  type GroupDescription,
  type GroupMember,
} from '@samsa/kafka-client/groups'
import { latestTimestamp, listOffsets, type TopicPartition } from '@samsa/kafka-client/offsets'
import { pause } from '@samsa/kafka-client/retry'
import { fetchShareOffsets } from '@samsa/kafka-client/share-groups'
import { defineClientCommand } from '../command/client-command.ts'
import { type Io, write } from '../command/io.ts'
import { flag } from '../command/options.ts'
import { UsageError } from '../errors.ts'
import { printJson, printTable } from '../format/print.ts'

const watchIntervalMs = 2_000

interface PartitionRow extends TopicPartition {
  readonly committedOffset: number | null
  readonly logEndOffset: number | null
  readonly lag: number | null
  readonly memberId: string | null
  readonly clientId: string | null
  readonly host: string | null
  /** For a share group: all members assigned to the partition. */
  readonly memberIds?: readonly string[]
}

interface GroupView {
  readonly group: GroupDescription
  readonly partitions: readonly PartitionRow[]
  readonly configs: readonly Config[]
}

export const groupDescribe = defineClientCommand({
  positionals: '<group>...',
  positionalsMin: 1,
  options: {
    members: flag('Show the members with their partitions instead of the offsets.'),
    watch: flag('Show them again every two seconds, until stopped.'),
  },
  async run({ options, positionals, cluster, io, json }) {
    if (options.watch && json) throw new UsageError('give one of --watch and --json')
    const views: GroupView[] = []
    for (const groupId of positionals) views.push(await viewOf(cluster, groupId))
    if (json) {
      return await printJson(
        io,
        views.map(({ group, partitions, configs }) => ({
          ...group,
          partitions,
          configs: Object.fromEntries(configs.map(({ name, value }) => [name, value])),
        })),
      )
    }
    await printViews(io, views, options.members)
    if (options.watch) await watch({ positionals, cluster, io, members: options.members })
  },
})

interface Watched {
  readonly positionals: readonly string[]
  readonly cluster: Cluster
  readonly io: Io
  readonly members: boolean
}

/** Prints the groups periodically: redrawn in place on a terminal, otherwise appended. */
async function watch({ positionals, cluster, io, members }: Watched): Promise<void> {
  const before = io.stdoutIsTerminal === true ? '\x1b[H\x1b[2J' : '\n'
  try {
    for (;;) {
      await pause(watchIntervalMs, io.signal)
      const views: GroupView[] = []
      for (const groupId of positionals) views.push(await viewOf(cluster, groupId))
      await write(io.stdout, before)
      await printViews(io, views, members)
    }
  } catch (error) {
    // Stopping is the normal way to end.
    if (!(error instanceof StoppedError)) throw error
  }
}

async function printViews(io: Io, views: readonly GroupView[], members: boolean): Promise<void> {
  for (const [index, view] of views.entries()) {
    if (index > 0) await write(io.stdout, '\n')
    await printView(io, view, members)
  }
}

async function viewOf(cluster: Cluster, groupId: string): Promise<GroupView> {
  const group = await describeGroup(cluster, groupId)
  const configs = await ownConfigs(cluster, groupId)
  if (group.type === 'share') {
    return { group, partitions: await sharePartitions(cluster, group), configs }
  }
  const committed = await fetchOffsets(cluster, groupId, null)
  const owners = new Map<string, GroupMember>()
  for (const member of group.members) {
    for (const owned of member.partitions) owners.set(keyOf(owned), member)
  }
  const offsets = new Map(committed.map((one) => [keyOf(one), one.offset]))
  const assigned = group.members.flatMap(({ partitions }) => partitions)
  const all = new Map([...committed, ...assigned].map((one) => [keyOf(one), one]))
  const ends = await endOffsets(cluster, [...all.values()])
  const partitions = [...all].map(([key, { topic, partition }]) => {
    const committedOffset = offsets.get(key) ?? null
    const logEndOffset = ends.get(key) ?? null
    const owner = owners.get(key)
    const isKnown = committedOffset !== null && logEndOffset !== null
    return {
      topic,
      partition,
      committedOffset,
      logEndOffset,
      lag: isKnown ? Math.max(0, logEndOffset - committedOffset) : null,
      memberId: owner?.memberId ?? null,
      clientId: owner?.clientId ?? null,
      host: owner?.host ?? null,
    }
  })
  return { group, partitions: partitions.sort(byTopicPartition), configs }
}

/** A share partition may have several members: shows the first and the number of others. */
async function sharePartitions(
  cluster: Cluster,
  { groupId, members }: GroupDescription,
): Promise<PartitionRow[]> {
  const offsets = await fetchShareOffsets(cluster, groupId)
  const ends = await endOffsets(cluster, offsets)
  const rows = offsets.map(({ topic, partition, offset, lag }): PartitionRow => {
    const key = keyOf({ topic, partition })
    const owners = members.filter(({ partitions }) => partitions.some((one) => keyOf(one) === key))
    const [first] = owners
    const logEndOffset = ends.get(key) ?? null
    const owner = { memberId: first?.memberId ?? null, clientId: first?.clientId ?? null }
    const row = { topic, partition, committedOffset: offset, logEndOffset, lag, ...owner }
    return { ...row, host: first?.host ?? null, memberIds: owners.map(({ memberId }) => memberId) }
  })
  return rows.sort(byTopicPartition)
}

/**
 * Older Kafka versions have no group configs (introduced with KIP-848) and answer with various
 * errors.
 */
async function ownConfigs(cluster: Cluster, groupId: string): Promise<readonly Config[]> {
  try {
    const configs = await describeConfigs(cluster, { type: 'group', name: groupId }, null)
    return configs.filter(({ source }) => source === 'group')
  } catch (error) {
    if (error instanceof KafkaError) return []
    throw error
  }
}

/**
 * End offsets of the partitions; deleted topics, which a group may still have offsets for, are left
 * out.
 */
async function endOffsets(
  cluster: Cluster,
  partitions: readonly TopicPartition[],
): Promise<Map<string, number>> {
  const ends = new Map<string, number>()
  for (const topic of new Set(partitions.map((one) => one.topic))) {
    const queries = partitions
      .filter((one) => one.topic === topic)
      .map((one) => ({ topic, partition: one.partition, timestamp: latestTimestamp }))
    try {
      const found = await listOffsets(cluster, queries)
      for (const one of found) ends.set(keyOf(one), one.offset)
    } catch (error) {
      if (!isUnknownTopic(error)) throw error
    }
  }
  return ends
}

async function printView(
  io: Io,
  { group, partitions, configs }: GroupView,
  members: boolean,
): Promise<void> {
  const { groupId, state, protocol, coordinator } = group
  const assignor = protocol === '' ? '' : `, assignor ${protocol}`
  const title = `group ${groupId}: ${state}${assignor}, coordinator ${coordinator}\n`
  await write(io.stdout, title)
  const settings = configs.map(({ name, value }) => `${name}=${value ?? ''}`).join(', ')
  if (settings !== '') await write(io.stdout, `configs: ${settings}\n`)
  if (members) {
    return await printTable<GroupMember>(
      io,
      [
        { title: 'MEMBER', value: ({ memberId }) => memberId },
        { title: 'INSTANCE', value: ({ instanceId }) => instanceId },
        { title: 'CLIENT', value: ({ clientId }) => clientId },
        { title: 'HOST', value: ({ host }) => host },
        { title: 'PARTITIONS', value: (member) => member.partitions.map(keyOf).join(',') },
      ],
      group.members,
    )
  }
  await printTable<PartitionRow>(
    io,
    [
      { title: 'TOPIC', value: ({ topic }) => topic },
      { title: 'PARTITION', value: ({ partition }) => partition },
      {
        title: group.type === 'share' ? 'START' : 'COMMITTED',
        value: ({ committedOffset }) => committedOffset,
      },
      { title: 'END', value: ({ logEndOffset }) => logEndOffset },
      {
        title: 'LAG',
        value: ({ lag }) => lag,
        tone: ({ lag }) => (lag === null ? null : lag === 0 ? 'good' : 'warn'),
      },
      { title: 'CLIENT', value: ({ clientId }) => clientId },
      { title: 'HOST', value: ({ host }) => host },
      { title: 'MEMBER', value: memberText },
    ],
    partitions,
  )
}

function memberText({ memberId, memberIds = [] }: PartitionRow): string | null {
  return memberIds.length > 1 ? `${memberId} and ${memberIds.length - 1} more` : memberId
}

function keyOf({ topic, partition }: TopicPartition): string {
  return `${topic}-${partition}`
}

function byTopicPartition(a: TopicPartition, b: TopicPartition): number {
  if (a.topic !== b.topic) return a.topic < b.topic ? -1 : 1
  return a.partition - b.partition
}
