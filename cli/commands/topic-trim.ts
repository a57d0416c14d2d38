// `samsa topic trim`: deletes the oldest records of a topic, up to an offset or a time.

import type { Cluster } from '@samsa/kafka-client/cluster'
import { counted } from '@samsa/kafka-client/counted'
import {
  earliestTimestamp,
  latestTimestamp,
  listOffsets,
  type TopicPartition,
} from '@samsa/kafka-client/records/offsets'
import { positionsAt } from '@samsa/kafka-client/records/positions-at'
import { parseTarget, type Target } from '@samsa/kafka-client/records/target'
import { deleteRecords } from '@samsa/kafka-client/topics/delete-records'
import { type PartitionChoice, parsePartitions } from '../command/arguments.ts'
import { defineClientCommand } from '../command/client-command.ts'
import { confirm, yesOption } from '../command/confirm.ts'
import { flag, required, text } from '../command/options.ts'
import { CommandError } from '../errors.ts'
import { note, printJson, printTable } from '../format/print.ts'

interface Trim {
  readonly topic: string
  readonly partition: number
  readonly from: number
  readonly to: number
}

export const topicTrim = defineClientCommand({
  positionals: '<topic[:partitions]>...',
  positionalsMin: 1,
  options: {
    before: required(
      text('WHERE', 'The first record to keep: end, an offset, a time, -7d, or -N for the last N.'),
    ),
    dryRun: flag('Only show what would be deleted.'),
    yes: yesOption,
  },
  notes: `Deleted records can be restored only from a bucket ('samsa topic restore'). Consumers that
had not read them go on at the new start.

Examples:
  samsa topic trim orders --before=-7d --dry-run
  samsa topic trim orders:0,2 --before 120000`,
  async run(invocation) {
    const { options, positionals, cluster, io, json } = invocation
    const target = parseTarget('--before', options.before)
    const partitions = await chosenPartitions(cluster, positionals.map(parsePartitions))
    const trims = await trimsTo(cluster, target, partitions)
    const changed = trims.filter(({ from, to }) => to > from)
    if (!options.dryRun && changed.length > 0) {
      await confirm(invocation, () => lossesOf(changed))
      await deleteRecords(
        cluster,
        changed.map(({ topic, partition, to }) => ({ topic, partition, offset: to })),
      )
    }
    if (json) return await printJson(io, trims)
    await printTable<Trim>(
      io,
      [
        { title: 'TOPIC', value: ({ topic }) => topic },
        { title: 'PARTITION', value: ({ partition }) => partition },
        { title: 'START', value: ({ from }) => from },
        { title: 'NEW START', value: ({ to }) => to },
      ],
      trims,
    )
    if (options.dryRun) await note(io, 'nothing was deleted (--dry-run)')
  },
})

/** Counted by offsets, of which compacted records and markers of transactions have some. */
function lossesOf(trims: readonly Trim[]): string[] {
  return [...Map.groupBy(trims, ({ topic }) => topic)].map(([topic, own]) => {
    const records = own.reduce((sum, { from, to }) => sum + to - from, 0)
    return `This deletes up to ${counted(records, 'record')} of topic ${topic}.`
  })
}

/**
 * Computes what would be deleted. An offset beyond a partition's end is refused, as in Kafka: a
 * time in seconds or another partition's offset would otherwise delete all records.
 */
export async function trimsTo(
  cluster: Cluster,
  target: Target,
  partitions: readonly TopicPartition[],
): Promise<Trim[]> {
  const at = async (timestamp: number) =>
    await listOffsets(
      cluster,
      partitions.map((one) => ({ ...one, timestamp })),
    )
  if (target.kind === 'offset') {
    const short = (await at(latestTimestamp)).find(({ offset }) => offset < target.offset)
    if (short !== undefined) {
      throw new CommandError(
        `nothing was deleted: partition ${short.topic}-${short.partition} ends at ` +
          `${short.offset}, before offset ${target.offset}; --before end deletes all records`,
      )
    }
  }
  const starts = await at(earliestTimestamp)
  const positions = await positionsAt(cluster, target, partitions, 'read_uncommitted')
  return positions.map(({ topic, partition, offset }, index) => {
    const from = starts[index]?.offset ?? 0
    return { topic, partition, from, to: Math.max(from, offset) }
  })
}

async function chosenPartitions(
  cluster: Cluster,
  choices: readonly PartitionChoice[],
): Promise<TopicPartition[]> {
  const chosen = new Map<string, TopicPartition>()
  for (const { topic, indexes } of choices) {
    const all = (await cluster.topic(topic)).partitions.map(({ index }) => index)
    for (const partition of indexes ?? all) {
      if (!all.includes(partition)) {
        throw new CommandError(`topic ${topic} has no partition ${partition}`)
      }
      chosen.set(`${topic}-${partition}`, { topic, partition })
    }
  }
  return [...chosen.values()]
}
