// `samsa queue create`: declares durable queues for RabbitMQ's clients, and binds them.

import { printable } from '@samsa/base/text'
import type { Cluster } from '@samsa/kafka-client/cluster'
import { callManagement, findQueue, ManagementError } from '@samsa/kafka-client/queues/queues'
import { parsePair } from '../command/arguments.ts'
import { defineClientCommand } from '../command/client-command.ts'
import { write } from '../command/io.ts'
import { queueNames } from '../command/name-sources.ts'
import { withNameSuggestion } from '../command/named-things.ts'
import {
  choice,
  duration,
  integer,
  type OptionTable,
  repeated,
  text,
  type Values,
} from '../command/options.ts'
import { CommandError, UsageError } from '../errors.ts'
import { note, printJson } from '../format/print.ts'
import { vhostOption } from './queue-list.ts'

const createOptions = {
  vhost: vhostOption,
  type: choice(['classic', 'quorum', 'stream'], "x-queue-type; if left out, the vhost's default."),
  messageTtl: duration('TIME', 'x-message-ttl: how long a message may wait, as 30s or 7d.'),
  maxLength: integer('COUNT', 'x-max-length: the most messages that may be ready.'),
  deadLetterQueue: text('QUEUE', 'An existing queue that gets rejected and expired messages.'),
  argument: repeated('NAME=VALUE', 'Any other argument, as x-max-priority=5.'),
  bind: repeated('EXCHANGE[=KEY]', 'Bind the queue to an existing exchange, with a routing key.'),
} satisfies OptionTable

export const queueCreate = defineClientCommand({
  positionals: '<name>...',
  positionalsMin: 1,
  options: createOptions,
  notes: `The queue is durable. As in AMQP, a queue that exists with the same arguments is accepted,
and one with other arguments is an error. Clients that declare the queue must give the same
arguments. The value of --argument is a whole number, true or false if it looks so, else text;
double quotes around it make it text.

Every virtual host has the exchanges amq.direct, amq.fanout and amq.topic. Declare any other
exchange first, with an AMQP client or the management API.

Examples:
  samsa queue create emails.dead
  samsa queue create emails --dead-letter-queue emails.dead --bind 'amq.topic=order.*'`,
  async run({ options, positionals, cluster, io, json }) {
    const { vhost, deadLetterQueue } = options
    const table = argumentsOf(options)
    const source = queueNames(cluster, vhost)
    // Dead letters for a missing queue would be dropped without a sign.
    if (deadLetterQueue !== undefined) {
      const queue = { vhost, name: deadLetterQueue }
      await withNameSuggestion(source, deadLetterQueue, () => findQueue(cluster, queue))
    }
    const bindings = options.bind.map(bindingOf)
    for (const { exchange } of bindings) await requireExchange(cluster, vhost, exchange)
    const existing = new Set(await source.list())
    const rows: object[] = []
    for (const name of positionals) {
      await callApi(cluster, 'PUT', ['queues', vhost, name], { durable: true, arguments: table })
      for (const { exchange, key } of bindings) {
        const path = ['bindings', vhost, 'e', exchange, 'q', name]
        await callApi(cluster, 'POST', path, { routing_key: key })
      }
      const created = !existing.has(name)
      const { samsa_store: store, type } = await findQueue(cluster, { vhost, name })
      rows.push({ vhost, name, created, topic: store?.topic ?? null })
      const outcome = created ? 'created' : 'exists already'
      if (!json) await write(io.stdout, `queue ${printable(name)} ${outcome}\n`)
      if (created && store?.is_adopted) {
        const isView = 'x-topic' in table || type === 'stream'
        const effect = isView ? 'whose retention applies to it' : 'which now keeps its messages'
        await note(io, `it reads the existing topic ${store.topic}, ${effect}`)
      }
    }
    if (json) await printJson(io, rows)
  },
})

function callApi(cluster: Cluster, method: string, path: readonly string[], body?: object) {
  return callManagement(cluster, method, `/api/${path.map(encodeURIComponent).join('/')}`, body)
}

async function requireExchange(cluster: Cluster, vhost: string, name: string): Promise<void> {
  try {
    await callApi(cluster, 'GET', ['exchanges', vhost, name])
  } catch (error) {
    if (!(error instanceof ManagementError && error.message.startsWith('no exchange'))) throw error
    const fix = 'declare it with an AMQP client or the management API, or bind to amq.topic'
    throw new CommandError(`${error.message}; ${fix}`, 1, { cause: error })
  }
}

function bindingOf(input: string): { exchange: string; key: string } {
  const [exchange, key] = input.includes('=') ? parsePair('--bind', input) : [input, '']
  return { exchange, key }
}

function argumentsOf(options: Values<typeof createOptions>): Record<string, unknown> {
  const named: [string, unknown][] = [
    ['x-queue-type', options.type],
    ['x-message-ttl', options.messageTtl],
    ['x-max-length', options.maxLength],
    ['x-dead-letter-exchange', options.deadLetterQueue && ''],
    ['x-dead-letter-routing-key', options.deadLetterQueue],
  ]
  const table = new Map(named.filter(([, value]) => value !== undefined))
  for (const [name, value] of options.argument.map((pair) => parsePair('--argument', pair))) {
    if (table.has(name)) throw new UsageError(`the argument ${name} is given twice`)
    table.set(name, typedValue(value))
  }
  return Object.fromEntries(table)
}

function typedValue(input: string): string | number | boolean {
  if (/^-?\d{1,15}$/.test(input)) return Number(input)
  if (input === 'true' || input === 'false') return input === 'true'
  return input.replace(/^"(.*)"$/s, '$1')
}
