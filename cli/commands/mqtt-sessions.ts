// `samsa mqtt clients` and `subscriptions`: the sessions of MQTT's clients.

import { printable } from '@samsa/base/text'
import type { Cluster } from '@samsa/kafka-client/cluster'
import { mqttItems, type SessionInfo } from '@samsa/kafka-client/mqtt'
import { isPattern, matchesPattern } from '@samsa/kafka-client/topics/topic-names'
import { neverExpires } from '@samsa/proto/mqtt/message'
import { defineClientCommand } from '../command/client-command.ts'
import { printJson, printTable } from '../format/print.ts'
import type { Column } from '../format/table.ts'
import { formatTime } from '../units.ts'

const search = { positionals: '[client-id|text|pattern]', positionalsMax: 1, options: {} }
const searchNote = `With a text, only clients whose id or user contains it, in any case. With
* or ?, also those whose id matches it as a pattern. Needs Describe on the cluster.`

async function findSessions(cluster: Cluster, text: string): Promise<SessionInfo[]> {
  if (!isPattern(text)) return await mqttItems(cluster, 'sessions', text)
  // The brokers search for a text, so they get the longest one that every match contains.
  const [longest = ''] = text.split(/[*?]/).sort((a, b) => b.length - a.length)
  return (await mqttItems(cluster, 'sessions', longest)).filter(
    ({ clientId, principal }) =>
      matchesPattern(clientId, text) || clientId.includes(text) || principal.includes(text),
  )
}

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
  {
    title: 'OFFLINE-SINCE',
    value: ({ offlineMs }) => (offlineMs === null ? null : formatTime(Date.now() - offlineMs)),
  },
]

export const mqttClients = defineClientCommand({
  ...search,
  notes: `${searchNote}
EXPIRY is how long a session outlives its connection. For a client that is far behind, messages
that it will skip count as queued, too. A shared subscription has a row of its own.`,
  async run({ positionals: [text = ''], cluster, io, json }) {
    const sessions = await findSessions(cluster, text)
    await (json ? printJson(io, sessions) : printTable(io, clientColumns, sessions))
  },
})

export const mqttSubscriptions = defineClientCommand({
  ...search,
  notes: searchNote,
  async run({ positionals: [text = ''], cluster, io, json }) {
    const sessions = await findSessions(cluster, text)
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
