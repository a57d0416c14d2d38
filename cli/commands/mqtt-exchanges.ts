// `samsa mqtt exchanges`, `add-exchange` and `remove-exchange`: the rules that join MQTT's names to
// the exchanges of AMQP and STOMP.

import { printable } from '@samsa/base/text'
import { changeExchangeRules, type ExchangeRule, listExchangeRules } from '@samsa/kafka-client/mqtt'
import { callManagement } from '@samsa/kafka-client/queues/queues'
import { defineClientCommand } from '../command/client-command.ts'
import type { Io } from '../command/io.ts'
import { refuseStar } from '../command/names.ts'
import { integer, text, withDefault } from '../command/options.ts'
import { CommandError } from '../errors.ts'
import { printJson, printTable } from '../format/print.ts'
import type { Column } from '../format/table.ts'

async function printRules(io: Io, json: boolean, rules: readonly ExchangeRule[]): Promise<void> {
  const columns: Column<ExchangeRule>[] = [
    { title: 'POSITION', value: (rule) => rules.indexOf(rule) + 1 },
    { title: 'FILTER', value: ({ filter }) => filter },
    { title: 'EXCHANGE', value: ({ exchange }) => printable(exchange) },
    { title: 'VHOST', value: ({ vhost }) => printable(vhost) },
  ]
  await (json ? printJson(io, rules) : printTable(io, columns, rules))
}

export const mqttExchanges = defineClientCommand({
  positionals: '',
  options: {},
  notes: `The first rule that matches an MQTT topic gives the exchange. The message is also stored
in a Kafka topic: see 'samsa mqtt rules'.`,
  async run({ cluster, io, json }) {
    await printRules(io, json, await listExchangeRules(cluster))
  },
})

export const mqttAddExchange = defineClientCommand({
  positionals: '<filter> <exchange>',
  positionalsMin: 2,
  positionalsMax: 2,
  options: {
    vhost: withDefault(text('NAME', "The exchange's virtual host."), '/'),
    position: integer('N', 'Its place among the rules; by default the last.', { min: 1 }),
  },
  notes: `What clients of MQTT publish under the filter is routed by the exchange, with dots for
slashes, and what others publish to the exchange reaches MQTT's subscribers. A right on either side
is enough for that. The exchange must exist. A rule with the same filter is replaced.

Example:
  samsa mqtt add-exchange '#' amq.topic`,
  async run({ options, positionals, cluster, io, json }) {
    const [[filter = '', exchange = ''], { vhost }] = [positionals, options]
    refuseStar(filter)
    const url = `/api/exchanges/${encodeURIComponent(vhost)}/${encodeURIComponent(exchange)}`
    const found = await callManagement<{ type: string; internal: boolean }>(cluster, 'GET', url)
    if (found.internal || found.type === 'x-delayed-message') {
      throw new CommandError(`the exchange ${exchange} is internal or delayed: choose another`)
    }
    const rules = await changeExchangeRules(cluster, (before) => {
      const former = before.findIndex((rule) => rule.filter === filter) + 1
      const position = options.position ?? (former || before.length + 1)
      const others = before.filter((rule) => rule.filter !== filter)
      return others.toSpliced(position - 1, 0, { filter, exchange, vhost })
    })
    await printRules(io, json, rules)
  },
})

export const mqttRemoveExchange = defineClientCommand({
  positionals: '<filter>',
  positionalsMin: 1,
  positionalsMax: 1,
  options: {},
  notes: 'The exchange stays, and so does what queues and sessions have got.',
  async run({ positionals: [filter], cluster, io, json }) {
    const rules = await changeExchangeRules(cluster, (before) => {
      const others = before.filter((rule) => rule.filter !== filter)
      if (others.length < before.length) return others
      throw new CommandError(
        `no rule has the filter '${filter}'; 'samsa mqtt exchanges' lists them`,
      )
    })
    await printRules(io, json, rules)
  },
})
