// `samsa queue list` and `samsa queue describe`: show the queues of RabbitMQ's clients.

import {
  type BindingInfo,
  type ConsumerInfo,
  describeQueue,
  listQueues,
  type QueueInfo,
} from '@samsa/kafka-client/queues'
import { visible } from '@samsa/proto/text'
import { defineClientCommand } from '../command/client-command.ts'
import { write } from '../command/io.ts'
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
  positionals: '',
  options: { vhost: text('NAME', 'Only the queues of this virtual host.') },
  notes: `A count is - while it is not known. Short-lived queues are in memory, and have no topic.
'samsa group list' shows the share groups of Kafka's clients.`,
  async run({ options, cluster, io, json }) {
    const queues = await listQueues(cluster, options.vhost)
    await (json ? printJson(io, queues) : printTable(io, queueColumns('QUEUE'), queues))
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
  positionals: '<queue>',
  positionalsMin: 1,
  positionalsMax: 1,
  options: { vhost: vhostOption },
  async run({ options: { vhost }, positionals: [name = ''], cluster, io, json }) {
    const description = await describeQueue(cluster, { vhost, name })
    if (json) return await printJson(io, description)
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
  },
})
