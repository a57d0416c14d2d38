// `samsa queue list` and `samsa queue describe`: show the queues of RabbitMQ's clients.

import { visible } from '@samsa/base/text'
import {
  type BindingInfo,
  type ConsumerInfo,
  describeQueue,
  listQueues,
  type QueueDescription,
  type QueueInfo,
} from '@samsa/kafka-client/queues/queues'
import { defineClientCommand } from '../command/client-command.ts'
import { type Io, write } from '../command/io.ts'
import { queueNames } from '../command/name-sources.ts'
import { forEachName, matchesAny, selectNames } from '../command/named-things.ts'
import { text, withDefault } from '../command/options.ts'
import { note, printJson, printTable } from '../format/print.ts'
import type { Column } from '../format/table.ts'

export const vhostOption = withDefault<string>(text('NAME', "The queue's virtual host."), '/')

const queueColumns = (title: string): Column<QueueInfo>[] => [
  { title: 'VHOST', value: ({ vhost }) => visible(vhost) },
  { title, value: ({ name }) => visible(name) },
  { title: 'READY', value: (queue) => queue.messages_ready ?? null },
  { title: 'UNACKED', value: (queue) => queue.messages_unacknowledged ?? null },
  { title: 'CONSUMERS', value: (queue) => queue.consumers ?? null },
  { title: 'TOPIC', value: (queue) => queue.samsa_store?.topic ?? null },
]

export const queueList = defineClientCommand({
  positionals: '[queue|pattern]...',
  options: { vhost: text('NAME', 'Only the queues of this virtual host.') },
  notes: `A count is - while it is not known. Short-lived queues are in memory, and have no topic.
'samsa group list' shows the share groups of Kafka's clients. In JSON, each field has its name in
RabbitMQ's management API, and also one in camelCase.

Example:
  samsa queue list 'emails*'`,
  async run({ options, positionals, cluster, io, json }) {
    const all = await listQueues(cluster, options.vhost)
    const queues = all.filter(({ name }) => matchesAny(name, positionals))
    await (json
      ? printJson(io, withCamelCase(queues))
      : printTable(io, queueColumns('QUEUE'), queues))
  },
})

const bindingColumns: readonly Column<BindingInfo>[] = [
  { title: 'EXCHANGE', value: ({ source }) => visible(source) || '(default)' },
  { title: 'ROUTING-KEY', value: (binding) => visible(binding.routing_key) },
  { title: 'ARGUMENTS', value: (binding) => visible(JSON.stringify(binding.arguments)) },
]

const consumerColumns: readonly Column<ConsumerInfo>[] = [
  { title: 'CONSUMER', value: (consumer) => visible(consumer.consumer_tag) },
  { title: 'USER', value: (consumer) => visible(consumer.channel_details.user) },
  { title: 'PREFETCH', value: (consumer) => consumer.prefetch_count },
  { title: 'CHANNEL', value: (consumer) => consumer.channel_details.name },
]

export const queueDescribe = defineClientCommand({
  positionals: '<queue|pattern>...',
  positionalsMin: 1,
  options: { vhost: vhostOption },
  async run({ options: { vhost }, positionals, cluster, io, json }) {
    const source = queueNames(cluster, vhost)
    const { names, isSingle } = await selectNames(source, positionals)
    const all = await forEachName(source, names, (name) => describeQueue(cluster, { vhost, name }))
    if (json) return await printJson(io, withCamelCase(isSingle ? all[0] : all))
    for (const [index, description] of all.entries()) {
      if (index > 0) await write(io.stdout, '\n')
      await printDescription(io, description)
    }
  },
})

async function printDescription(io: Io, description: QueueDescription): Promise<void> {
  const { queue, bindings, consumers, deadLetterQueues } = description
  const settings = (title: string, values: object) =>
    write(io.stdout, `\n${visible(`${title}: ${JSON.stringify(values)}`)}\n`)
  const section = async <Row>(columns: readonly Column<Row>[], rows: readonly Row[]) => {
    if (rows.length === 0) return
    await write(io.stdout, '\n')
    await printTable(io, columns, rows)
  }
  await printTable(io, queueColumns('QUEUE'), [queue])
  await settings('arguments', queue.arguments)
  if (queue.policy) await settings(`policy ${queue.policy}`, queue.effective_policy_definition)
  await section(bindingColumns, bindings)
  await section(consumerColumns, consumers ?? [])
  await section(queueColumns('DEAD-LETTER-QUEUE'), deadLetterQueues)
  if (queue.messages_dlx) {
    await note(
      io,
      `dead letters that wait for a queue that has refused them: ${queue.messages_dlx}`,
    )
  }
  if (consumers === null) await note(io, 'the consumers are not known: a broker does not answer')
}

/** Their keys are a user's, or those of RabbitMQ's arguments. */
const verbatimFields = new Set(['arguments', 'effective_policy_definition'])

/** Adds the names that other commands would use; scripts rely on RabbitMQ's, so those stay. */
function withCamelCase(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withCamelCase)
  if (typeof value !== 'object' || value === null) return value
  const added = Object.entries(value).map(([key, field]) => [
    key.replaceAll(/_([a-z])/g, (_, letter: string) => letter.toUpperCase()),
    verbatimFields.has(key) ? field : withCamelCase(field),
  ])
  return { ...value, ...Object.fromEntries(added) }
}
