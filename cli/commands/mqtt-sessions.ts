// `samsa mqtt clients`, `subscriptions` and `end-session`: the sessions of MQTT's clients.

import { endSession, mqttItems, type SessionInfo } from '@samsa/kafka-client/mqtt'
import { neverExpires } from '@samsa/proto/mqtt/message'
import { printable } from '@samsa/proto/text'
import { defineClientCommand } from '../command/client-command.ts'
import { confirm, yesOption } from '../command/confirm.ts'
import { write } from '../command/io.ts'
import { printJson, printTable } from '../format/print.ts'
import type { Column } from '../format/table.ts'

const search = { positionals: '[text]', positionalsMax: 1, options: {} }
const searchNote =
  'With a text, only clients whose id or user contains it. Needs Describe on the cluster.'

function stateOf({ principal, connection }: SessionInfo): string {
  if (principal === '') return 'shared'
  return connection === null ? 'offline' : 'connected'
}

const clientColumns: readonly Column<SessionInfo>[] = [
  { title: 'CLIENT', value: ({ clientId }) => printable(clientId) },
  { title: 'USER', value: ({ principal }) => printable(principal.replace(/^User:/, '')) },
  { title: 'STATE', value: stateOf },
  { title: 'HOST', value: ({ connection }) => connection?.host ?? null },
  { title: 'BROKER', value: ({ connection }) => connection?.nodeId ?? null },
  { title: 'SUBSCRIPTIONS', value: ({ subscriptions }) => subscriptions.length },
  { title: 'UNACKED', value: ({ inFlight }) => inFlight },
  { title: 'QUEUED-AT-MOST', value: ({ queued }) => queued },
  {
    title: 'EXPIRY',
    value: ({ expirySeconds }) => (expirySeconds === neverExpires ? 'never' : `${expirySeconds}s`),
  },
]

export const mqttClients = defineClientCommand({
  ...search,
  notes: `${searchNote}
EXPIRY is how long a session outlives its connection. For a client that is far behind, messages
that it will skip count as queued, too. A shared subscription has a row of its own.`,
  async run({ positionals: [text = ''], cluster, io, json }) {
    const sessions = await mqttItems(cluster, 'sessions', text)
    await (json ? printJson(io, sessions) : printTable(io, clientColumns, sessions))
  },
})

export const mqttSubscriptions = defineClientCommand({
  ...search,
  notes: searchNote,
  async run({ positionals: [text = ''], cluster, io, json }) {
    const sessions = await mqttItems(cluster, 'sessions', text)
    const clients = sessions.filter((session) => stateOf(session) !== 'shared')
    const rows = clients.flatMap(({ clientId, subscriptions }) =>
      subscriptions.map(({ filter, qos }) => ({ clientId, filter, qos })),
    )
    const columns: Column<(typeof rows)[number]>[] = [
      { title: 'CLIENT', value: ({ clientId }) => printable(clientId) },
      { title: 'FILTER', value: ({ filter }) => printable(filter) },
      { title: 'QOS', value: ({ qos }) => qos },
    ]
    await (json ? printJson(io, rows) : printTable(io, columns, rows))
  },
})

export const mqttEndSession = defineClientCommand({
  positionals: '<client-id>',
  positionalsMin: 1,
  positionalsMax: 1,
  options: { yes: yesOption },
  notes: `Its will is published. The client can connect again, unless its user is removed first.
Needs Alter on the cluster.`,
  async run(invocation) {
    const { positionals, cluster, io, json } = invocation
    const [clientId = ''] = positionals
    await confirm(invocation, () => [
      `Client ${clientId} will lose its connection, subscriptions and queued messages.`,
    ])
    await endSession(cluster, clientId)
    if (json) await printJson(io, { clientId, ended: true })
    else await write(io.stdout, `session of ${clientId} ended\n`)
  },
})
