// `samsa group reset`: moves a group without members to another position in the log, limited to its
// start and end. Sets the committed offsets or, for a share group, the start offsets.

import { assertNever } from '@samsa/kafka-client/assert-never'
import type { Cluster } from '@samsa/kafka-client/cluster'
import { counted } from '@samsa/kafka-client/counted'
import { KafkaError } from '@samsa/kafka-client/errors'
import { partitionsOfTopics } from '@samsa/kafka-client/groups/group-changes'
import {
  describeGroup,
  fetchOffsets,
  type GroupDescription,
  resetOffsets,
} from '@samsa/kafka-client/groups/groups'
import { fetchShareOffsets, resetShareOffsets } from '@samsa/kafka-client/queues/share-groups'
import {
  earliestTimestamp,
  latestTimestamp,
  listOffsets,
  type TopicPartition,
} from '@samsa/kafka-client/records/offsets'
import { parseTarget, type Target } from '@samsa/kafka-client/records/target'
import { defineClientCommand } from '../command/client-command.ts'
import { confirm, yesOption } from '../command/confirm.ts'
import { flag, integers, repeated, required, text } from '../command/options.ts'
import { CommandError } from '../errors.ts'
import { note, printJson, printTable } from '../format/print.ts'

/** A group's offset in a partition; null if it has none yet. */
interface Known extends TopicPartition {
  readonly offset: number | null
}

interface Move extends TopicPartition {
  readonly from: number | null
  readonly to: number
}

export const groupReset = defineClientCommand({
  positionals: '<group>',
  positionalsMin: 1,
  positionalsMax: 1,
  options: {
    topic: repeated('NAME', 'A topic to reset; without it, all in which the group has an offset.'),
    partitions: integers('LIST', 'Only these partitions, as 0,3-5.'),
    to: required(
      text(
        'WHERE',
        'earliest, latest, an offset, a time (2026-01-31T12:00:00Z, or -1h for an hour ago), ' +
          'or +N/-N to shift by N records.',
      ),
    ),
    dryRun: flag('Only show what would be done.'),
    yes: yesOption,
  },
  notes: `Examples:
  samsa group reset billing --topic orders --to earliest
  samsa group reset billing --to=-1h --dry-run
  samsa group reset billing --to=-100`,
  async run(invocation) {
    const { options, positionals, cluster, io, json } = invocation
    const [groupId = ''] = positionals
    const target = parseTarget('--to', options.to)
    const group = await groupOrNull(cluster, groupId)
    if (!options.dryRun) refuseMembers(group)
    const isShare = group?.type === 'share'
    const committed = isShare
      ? await shareOffsets(cluster, groupId)
      : await fetchOffsets(cluster, groupId, null)
    // There is nothing to shift in a partition without an offset, unless its topic is named.
    const all =
      options.topic.length === 0 && target.kind === 'shift'
        ? committed
        : await partitionsOfTopics(
            cluster,
            options.topic.length > 0 ? options.topic : committed.map(({ topic }) => topic),
          )
    const partitions = all.filter(
      ({ partition }) => options.partitions?.includes(partition) ?? true,
    )
    if (partitions.length === 0) {
      throw new CommandError(`group ${groupId} has no offsets to reset: name topics by --topic`)
    }
    const moves = await movesTo(cluster, target, partitions, committed)
    if (!options.dryRun) {
      await confirm(invocation, () => lossesOf(groupId, moves))
      const offsets = moves.map(({ topic, partition, to }) => ({ topic, partition, offset: to }))
      if (isShare) await resetShareOffsets(cluster, groupId, offsets)
      else await resetOffsets(cluster, groupId, offsets)
    }
    if (json) return await printJson(io, moves)
    await printTable<Move>(
      io,
      [
        { title: 'TOPIC', value: ({ topic }) => topic },
        { title: 'PARTITION', value: ({ partition }) => partition },
        { title: 'FROM', value: ({ from }) => from },
        { title: 'TO', value: ({ to }) => to },
      ],
      moves,
    )
    if (options.dryRun) await note(io, 'nothing was changed (--dry-run)')
  },
})

function lossesOf(groupId: string, moves: readonly Move[]): string[] {
  const distances = moves.flatMap(({ from, to }) => (from === null || from === to ? [] : to - from))
  if (distances.length === 0) return []
  const first = moves.filter(({ from }) => from === null).length
  const records = (sign: number) =>
    counted(
      distances.reduce((sum, one) => sum + Math.max(0, sign * one), 0),
      'record',
    )
  return [
    `This replaces ${counted(distances.length, 'offset')} of group ${groupId}: ` +
      `it skips ${records(1)}, and reads ${records(-1)} again.`,
    ...(first === 0 ? [] : [`It also sets a first offset in ${counted(first, 'partition')}.`]),
  ]
}

/** Resetting offsets creates the group if it does not exist. */
async function groupOrNull(cluster: Cluster, groupId: string): Promise<GroupDescription | null> {
  try {
    return await describeGroup(cluster, groupId)
  } catch (error) {
    if (error instanceof KafkaError && error.kafkaError === 'GROUP_ID_NOT_FOUND') return null
    throw error
  }
}

/** The broker refuses this as well, but only with an error about an unknown member. */
function refuseMembers(group: GroupDescription | null): void {
  if (group === null || group.members.length === 0) return
  const { groupId, members, state } = group
  throw new CommandError(
    `group ${groupId} is ${state} with ${members.length} member(s): stop them first; ` +
      "'samsa group describe --members' names them",
  )
}

async function shareOffsets(cluster: Cluster, groupId: string): Promise<Known[]> {
  const offsets = await fetchShareOffsets(cluster, groupId)
  return offsets.map(({ topic, partition, offset }) => ({ topic, partition, offset }))
}

async function movesTo(
  cluster: Cluster,
  target: Target,
  partitions: readonly TopicPartition[],
  committed: readonly Known[],
): Promise<Move[]> {
  const at = (timestamp: number) =>
    listOffsets(
      cluster,
      partitions.map(({ topic, partition }) => ({ topic, partition, timestamp })),
    )
  const starts = await at(earliestTimestamp)
  const ends = await at(latestTimestamp)
  const byTime = target.kind === 'time' ? await at(target.timeMs) : []
  return partitions.map(({ topic, partition }, index) => {
    const start = starts[index]?.offset ?? 0
    const end = ends[index]?.offset ?? 0
    const from =
      committed.find((one) => one.topic === topic && one.partition === partition)?.offset ?? null
    const found = byTime[index]?.offset ?? -1
    const requested = requestedOffset(target, { start, end, from, found })
    return { topic, partition, from, to: Math.min(end, Math.max(start, requested)) }
  })
}

function requestedOffset(
  target: Target,
  at: { start: number; end: number; from: number | null; found: number },
): number {
  switch (target.kind) {
    case 'earliest':
      return at.start
    case 'latest':
      return at.end
    case 'offset':
      return target.offset
    case 'shift':
      // Without a committed offset, shift from the end, where consumers start by default.
      return (at.from ?? at.end) + target.by
    case 'time':
      return at.found < 0 ? at.end : at.found
    default:
      return assertNever(target)
  }
}
