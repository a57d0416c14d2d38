// `samsa group describe`: shows committed offset, lag and assigned member for each partition of a
// group, and the group's own configs. For a share group it shows start offsets instead, and its
// messages by state. Fails after printing if a partition cannot be read.

import { printable } from '@samsa/base/text'
import type { Cluster } from '@samsa/kafka-client/cluster'
import { counted } from '@samsa/kafka-client/counted'
import { KafkaError, StoppedError } from '@samsa/kafka-client/errors'
import {
  type GroupLag,
  logRangesOf,
  partitionLags,
  sumOfLags,
  topicsOf,
} from '@samsa/kafka-client/groups/group-lag'
import {
  describeGroup,
  fetchOffsets,
  type GroupDescription,
  type GroupMember,
} from '@samsa/kafka-client/groups/groups'
import type { QueueInfo } from '@samsa/kafka-client/queues/queues'
import {
  type Backlog,
  backlogOf,
  type DeadLetterTopic,
  deadLetterTopicOf,
  lettersOf,
  shareProgress,
} from '@samsa/kafka-client/queues/share-backlog'
import type { TopicPartition } from '@samsa/kafka-client/records/offsets'
import {
  endsOf,
  retryUntilComplete,
  type UnreadablePartition,
  unreadableError,
} from '@samsa/kafka-client/records/unread'
import { pause } from '@samsa/kafka-client/retry'
import { type Config, describeConfigs } from '@samsa/kafka-client/topics/configs'
import { defineClientCommand } from '../command/client-command.ts'
import { type Io, write } from '../command/io.ts'
import { groupNames } from '../command/name-sources.ts'
import { selectNames } from '../command/named-things.ts'
import { flag } from '../command/options.ts'
import { QueueOwners, queueLabel, queueRef } from '../command/queue-owners.ts'
import { UsageError } from '../errors.ts'
import { note, printJson, printTable } from '../format/print.ts'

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
  readonly backlog?: Backlog | null
}

interface Queue {
  readonly backlog: Backlog | null
  /** `letters`: those of this group that were not redriven; null if they were not counted. */
  readonly deadLetters: (DeadLetterTopic & { readonly letters: number | null }) | null
}

interface GroupView {
  readonly group: GroupDescription
  readonly partitions: readonly PartitionRow[]
  readonly configs: readonly Config[]
  readonly unread: readonly UnreadablePartition[]
  /** Of a share group. */
  readonly queue: Queue | null
  /** The queue of RabbitMQ's clients that a share group belongs to. */
  readonly owner?: QueueInfo | undefined
  /** Of a consumer group, with the partitions of its topics that have no row. */
  readonly lag?: GroupLag
}

export const groupDescribe = defineClientCommand({
  positionals: '<group|pattern>...',
  positionalsMin: 1,
  options: {
    members: flag('Show the members with their partitions instead of the offsets.'),
    watch: flag('Show them again every two seconds, until stopped.'),
  },
  notes: `A share group's messages are ready (waiting for a member), locked (with a member),
held (delayed, undecided or in their backoff) or dead (given up, and not redriven).
A partition that cannot be read is shown without its lag, and the command fails.`,
  async run({ options, positionals: args, cluster, io, json }) {
    if (options.watch && json) throw new UsageError('give one of --watch and --json')
    const { names: positionals } = await selectNames(groupNames(cluster), args)
    const views: GroupView[] = []
    const isWhole = ({ unread }: GroupView) => unread.length === 0
    for (const groupId of positionals) {
      views.push(await retryUntilComplete(cluster, () => viewOf(cluster, groupId), isWhole))
    }
    if (json) {
      await printJson(
        io,
        views.map(({ group, partitions, configs, queue, owner, lag }) => ({
          ...group,
          ...queue,
          ...(owner && { queue: queueRef(owner) }),
          ...(lag && { lag: lag.lag, isLagPartial: lag.isPartial }),
          partitions,
          configs: Object.fromEntries(configs.map(({ name, value }) => [name, value])),
        })),
      )
    } else {
      await printViews(io, views, options.members)
    }
    if (options.watch) return await watch({ positionals, cluster, io, members: options.members })
    const unread = views.flatMap((view) => view.unread)
    if (unread.length > 0 && (json || !options.members)) throw unreadableError(unread)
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
  const before = Buffer.from(io.stdoutIsTerminal === true ? '\x1b[H\x1b[2J' : '\n')
  try {
    for (;;) {
      await pause(watchIntervalMs, io.signal)
      const views: GroupView[] = []
      for (const groupId of positionals) views.push(await viewOf(cluster, groupId))
      await write(io.stdout, before)
      await printViews(io, views, members)
      const unread = views.flatMap((view) => view.unread)
      if (unread.length > 0) await note(io, unreadableError(unread).message)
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
    const { lag } = view
    if (members || lag === undefined) continue
    if (lag.deletedUnread > 0) {
      await note(io, `deleted before the group read them: ${counted(lag.deletedUnread, 'record')}`)
    }
    if (lag.uncommitted === 0) continue
    const records = counted(lag.uncommittedRecords, 'record')
    const where = `${counted(lag.uncommitted, 'partition')} without a committed offset`
    await note(io, `the lag is at least ${lag.lag}: it leaves out up to ${records} in ${where}`)
  }
}

async function viewOf(cluster: Cluster, groupId: string): Promise<GroupView> {
  const group = await describeGroup(cluster, groupId)
  const configs = await ownConfigs(cluster, groupId)
  if (group.type === 'share') {
    const owner = (await QueueOwners.of(cluster)).ofGroup(groupId)
    return { group, configs, owner, ...(await shareView(cluster, group)) }
  }
  const committed = await fetchOffsets(cluster, groupId, null, { withLag: true })
  const owners = new Map<string, GroupMember>()
  for (const member of group.members) {
    for (const owned of member.partitions) owners.set(keyOf(owned), member)
  }
  const offsets = new Map(committed.map((one) => [keyOf(one), one.offset]))
  const assigned = group.members.flatMap(({ partitions }) => partitions)
  const all = new Map([...committed, ...assigned].map((one) => [keyOf(one), one]))
  const { offsets: ends, unread } = await endsOf(cluster, [...all.values()])
  const position = { offsets: committed, assigned: assigned.map(({ topic }) => topic) }
  const logs = await logRangesOf(cluster, topicsOf(position))
  const lags = new Map(partitionLags(position, logs).map((one) => [keyOf(one), one]))
  const partitions = [...all].map(([key, { topic, partition }]) => {
    const committedOffset = offsets.get(key) ?? null
    const logEndOffset = ends.get(key) ?? null
    const owner = owners.get(key)
    const isKnown = committedOffset !== null && logEndOffset !== null
    const counted = lags.get(key)
    return {
      topic,
      partition,
      committedOffset,
      logEndOffset,
      lag: isKnown && counted?.isPartial === false ? counted.lag : null,
      memberId: owner?.memberId ?? null,
      clientId: owner?.clientId ?? null,
      host: owner?.host ?? null,
    }
  })
  const lag = sumOfLags([...lags.values()])
  return { group, partitions: partitions.sort(byTopicPartition), configs, unread, queue: null, lag }
}

/** A share partition may have several members: shows the first and the number of others. */
async function shareView(
  cluster: Cluster,
  { groupId, members }: GroupDescription,
): Promise<Omit<GroupView, 'group' | 'configs'>> {
  const progress = await shareProgress(cluster, groupId)
  const ends = await endsOf(cluster, progress)
  const rows = progress.map(({ topic, partition, offset, lag, backlog }): PartitionRow => {
    const key = keyOf({ topic, partition })
    const owners = members.filter(({ partitions }) => partitions.some((one) => keyOf(one) === key))
    const [first] = owners
    const logEndOffset = ends.offsets.get(key) ?? null
    const owner = { memberId: first?.memberId ?? null, clientId: first?.clientId ?? null }
    const row = { topic, partition, committedOffset: offset, logEndOffset, lag, ...owner }
    const memberIds = owners.map(({ memberId }) => memberId)
    return { ...row, host: first?.host ?? null, memberIds, backlog }
  })
  const failed = [...progress.filter(({ error }) => error !== null), ...ends.unread]
  const topic = await deadLetterTopicOf(cluster, groupId)
  const deadLetters = topic && { ...topic, letters: lettersOf(progress) }
  return {
    partitions: rows.sort(byTopicPartition),
    unread: [...new Map(failed.map((one) => [keyOf(one), one])).values()],
    queue: { backlog: backlogOf(progress), deadLetters },
  }
}

/** '31 ready, 2 locked, 10 held, 3 dead (in dlq.mails)'; '' if nothing of it is known. */
function messagesText({ backlog, deadLetters }: Queue): string {
  const parts =
    backlog === null
      ? []
      : (['ready', 'locked', 'held'] as const).map((state) => `${backlog[state]} ${state}`)
  if (deadLetters !== null) {
    const { topic, records, letters } = deadLetters
    const coming = backlog?.dead ?? 0
    const most = records === null ? 'an unknown number' : `up to ${records + coming}`
    parts.push(`${letters === null ? most : letters + coming} dead (in ${topic})`)
  }
  return parts.join(', ')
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

async function printView(
  io: Io,
  { group, partitions, configs, queue, owner }: GroupView,
  members: boolean,
): Promise<void> {
  const { groupId, state, protocol, coordinator } = group
  const assignor = protocol === '' ? '' : `, assignor ${protocol}`
  const title = `group ${groupId}: ${state}${assignor}, coordinator ${coordinator}`
  await write(io.stdout, `${printable(title)}\n`)
  if (owner !== undefined) {
    const consumers = "its consumers are not members: 'samsa queue describe' shows them"
    await note(io, `the group belongs to queue ${queueLabel(owner)}; ${consumers}`)
  }
  if (protocol === 'rocketmq') {
    const consumers = "'mqadmin consumerConnection' lists them"
    await note(io, `the one member stands for all of the group's RocketMQ consumers: ${consumers}`)
  }
  const settings = configs.map(({ name, value }) => `${name}=${value ?? ''}`).join(', ')
  if (settings !== '') await write(io.stdout, `configs: ${printable(settings)}\n`)
  const messages = queue === null ? '' : messagesText(queue)
  if (messages !== '') await write(io.stdout, `messages: ${messages}\n`)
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
