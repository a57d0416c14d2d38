// `samsa topic list`: lists topics with their partitions and replicas. Into a pipe or a file it
// prints only their names, one per line.

import type { Topic } from '@samsa/kafka-client/cluster'
import { matchesPattern } from '@samsa/kafka-client/topics/topic-names'
import { defineClientCommand } from '../command/client-command.ts'
import { write } from '../command/io.ts'
import { flag, withShortName } from '../command/options.ts'
import { QueueOwners, queueLabel, queuesField } from '../command/queue-owners.ts'
import { note, printJson, printTable } from '../format/print.ts'

export const topicList = defineClientCommand({
  positionals: '[topic|pattern]...',
  options: {
    internal: withShortName('i', flag('Include the internal topics, such as __consumer_offsets.')),
    long: withShortName(
      'l',
      flag('Show partitions and replicas also in a pipe, and replicas in JSON.'),
    ),
  },
  notes: `Into a pipe or a file, only the names are printed. QUEUE names the queues of
RabbitMQ's clients that a topic stores, or that read it.

Example:
  samsa topic list 'orders-*'`,
  async run({ options, positionals, cluster, io, json }) {
    const topics = await cluster.retrying(() => cluster.refresh(null))
    const shown = topics
      .filter(({ isInternal }) => options.internal || !isInternal)
      .filter(
        ({ name }) =>
          positionals.length === 0 || positionals.some((one) => matchesPattern(name, one)),
      )
      .sort((a, b) => (a.name < b.name ? -1 : 1))
    if (json) {
      const owners = options.long ? await QueueOwners.of(cluster) : null
      const rows = shown.map((topic) => ({
        name: topic.name,
        id: topic.id,
        isInternal: topic.isInternal,
        partitions: topic.partitions.length,
        ...(options.long && { replicas: replicasOf(topic).at(0) ?? null }),
        ...(owners && queuesField(topic.name, owners)),
      }))
      return await printJson(io, rows)
    }
    if (!options.long && io.stdoutIsTerminal !== true) {
      return await write(io.stdout, shown.map(({ name }) => `${name}\n`).join(''))
    }
    if (shown.length === 0) {
      const isFiltered = positionals.length > 0
      return await note(
        io,
        isFiltered ? 'no topic matches' : "no topics; 'samsa topic create' makes one",
      )
    }
    const owners = await QueueOwners.of(cluster)
    const queuesOf = ({ name }: Topic) => owners.ofTopic(name).map(queueLabel).join(',')
    await printTable<Topic>(
      io,
      [
        { title: 'TOPIC', value: ({ name }) => name },
        { title: 'PARTITIONS', value: ({ partitions }) => partitions.length },
        { title: 'REPLICAS', value: replicasCell },
        ...(shown.some(queuesOf) ? [{ title: 'QUEUE', value: queuesOf }] : []),
      ],
      shown,
    )
  },
})

/** The numbers of replicas that the partitions have, lowest first; they differ during a move. */
function replicasOf({ partitions }: Topic): number[] {
  return [...new Set(partitions.map(({ replicas }) => replicas.length))].sort((a, b) => a - b)
}

function replicasCell(topic: Topic): string | number | null {
  const counts = replicasOf(topic)
  return counts.length > 1 ? `${counts.at(0)}-${counts.at(-1)}` : (counts.at(0) ?? null)
}
