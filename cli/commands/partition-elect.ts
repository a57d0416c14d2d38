// `samsa partition elect`: elects preferred leaders or, for partitions without a leader, any live
// replica.

import { counted } from '@samsa/kafka-client/counted'
import {
  describePartitions,
  type ElectionType,
  electLeaders,
  type PartitionState,
} from '@samsa/kafka-client/topics/partitions'
import { isChosen, parsePartitions } from '../command/arguments.ts'
import { defineClientCommand } from '../command/client-command.ts'
import { confirm, yesOption } from '../command/confirm.ts'
import { write } from '../command/io.ts'
import { flag } from '../command/options.ts'
import { note, printJson, printTable } from '../format/print.ts'
import { throwRefused } from './partition-moves.ts'
import { executeHint, executeOptions } from './partition-options.ts'
import { checkChoices } from './partition-survey.ts'

export const partitionElect = defineClientCommand({
  positionals: '[topic[:partitions]]...',
  options: {
    unclean: flag(
      'Let replicas lead that are not in sync: RECORDS THAT WERE ACKNOWLEDGED ARE LOST.',
    ),
    ...executeOptions,
    yes: { ...yesOption, help: 'As --execute; on a terminal, --unclean does not ask first.' },
  },
  notes: `Shows the partitions that need an election; --execute starts it. The preferred leader of
a partition is its first replica. --unclean applies only to partitions without a leader.

Examples:
  samsa partition elect --execute
  samsa partition elect orders:3 --unclean --execute`,
  async run(invocation) {
    const { options, positionals, cluster, io, json } = invocation
    const choices = positionals.map(parsePartitions)
    const topics = [...new Set(choices.map(({ topic }) => topic))]
    const all = await describePartitions(cluster, topics.length === 0 ? null : topics)
    checkChoices(all, choices)
    const type: ElectionType = options.unclean ? 'unclean' : 'preferred'
    const requested = all.filter((one) => isChosen(choices, one) && needsElection(one, type))
    if (!json) {
      if (requested.length === 0)
        return await write(io.stdout, 'every partition has the right leader\n')
      await printTable(io, columns(type), requested)
    }
    const carriesOut = (options.execute || options.yes) && requested.length > 0
    if (carriesOut && options.unclean) {
      const count = counted(requested.length, 'partition')
      await confirm(invocation, () => [`This may lose acknowledged records of ${count}.`])
    }
    const results = carriesOut ? await electLeaders(cluster, type, requested) : null
    if (json) {
      await printJson(io, {
        partitions: requested,
        elected: results?.elected ?? [],
        refused: (results?.refused ?? []).map(({ topic, index, error }) => ({
          topic,
          index,
          error: error.kafkaError,
        })),
      })
    } else if (results === null) {
      await note(io, executeHint)
    } else {
      await write(io.stdout, `${counted(results.elected.length, 'leader')} elected\n`)
    }
    throwRefused(results?.refused ?? [])
  },
})

export function needsElection(partition: PartitionState, type: ElectionType): boolean {
  const { leader, replicas } = partition
  return type === 'unclean' ? leader < 0 : leader !== replicas[0]
}

function columns(type: ElectionType) {
  return [
    { title: 'PARTITION', value: ({ topic, index }: PartitionState) => `${topic}-${index}` },
    { title: 'LEADER', value: ({ leader }: PartitionState) => (leader < 0 ? 'none' : leader) },
    ...(type === 'preferred'
      ? [{ title: 'PREFERRED', value: ({ replicas }: PartitionState) => replicas[0] ?? null }]
      : []),
    { title: 'REPLICAS', value: ({ replicas }: PartitionState) => replicas.join(',') },
    { title: 'IN SYNC', value: ({ isr }: PartitionState) => isr.join(',') },
  ]
}
