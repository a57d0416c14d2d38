// The page Queues. Its first tab lists the queues of RabbitMQ's clients, and share groups, which
// link to their own page.

import { h, type JSX } from 'preact'
import type { QueueRow } from '../../model.ts'
import { pathTo } from '../address.ts'
import {
  code,
  empty,
  failure,
  link,
  loading,
  name,
  nameFilter,
  notKnown,
  tabs,
  useTitle,
} from '../parts/elements.ts'
import { type Column, Table } from '../parts/table.ts'
import { useApi } from '../server.ts'
import { count, short } from '../text/format.ts'
import { Bindings, Connections, Exchanges } from './routing.ts'

const freshMs = 5_000

export const counts = [
  { title: 'Ready', key: 'messages_ready' },
  { title: 'Unacked', key: 'messages_unacknowledged' },
  { title: 'Consumers', key: 'consumers' },
] as const

export const rates = [
  { title: 'Incoming', key: 'publish_details' },
  { title: 'Delivered', key: 'deliver_get_details' },
  { title: 'Acked', key: 'ack_details' },
] as const

export function countText(value: number | undefined): string {
  return value === undefined ? notKnown : count(value)
}

export function rateText(details: { readonly rate: number } | undefined): string {
  return details === undefined ? '–' : `${short(details.rate)}/s`
}

export function kindOf(row: QueueRow): string {
  if (row.vhost === null) return 'share group'
  if (row.type === 'stream') return 'stream'
  return row.samsa_store === null ? 'in memory' : 'stored'
}

const columns: readonly Column<QueueRow>[] = [
  {
    title: 'Queue',
    cell: (row) =>
      link(row.name, ...(row.vhost === null ? ['groups'] : ['queues', row.vhost]), row.name),
    sort: (row) => row.name,
    class: 'wide',
  },
  {
    title: 'Virtual host',
    isExtra: true,
    cell: ({ vhost }) => (vhost === null ? '–' : name(vhost)),
    sort: ({ vhost }) => vhost,
  },
  { title: 'Type', isExtra: true, cell: kindOf, sort: kindOf },
  ...counts.map(({ title, key }) => ({
    title,
    isNumber: true,
    isExtra: key === 'consumers',
    cell: (row: QueueRow) => countText(row[key]),
    sort: (row: QueueRow) => row[key] ?? null,
  })),
  ...rates.map(({ title, key }) => ({
    title,
    isNumber: true,
    isExtra: true,
    cell: (row: QueueRow) => rateText(row.message_stats?.[key]),
    sort: (row: QueueRow) => row.message_stats?.[key]?.rate ?? null,
  })),
]

export function queueTable(label: string, rows: readonly QueueRow[]): JSX.Element {
  const keyOf = (row: QueueRow) => JSON.stringify([row.vhost, row.name])
  return h(Table<QueueRow>, { label, columns, rows, keyOf, sorted: '-Ready' })
}

const parts = [
  { id: 'list', title: 'Queues', view: QueueList },
  { id: 'exchanges', title: 'Exchanges', view: Exchanges },
  { id: 'bindings', title: 'Bindings', view: Bindings },
  { id: 'connections', title: 'Connections', view: Connections },
]

interface QueuesProps {
  readonly part: string | undefined
  readonly query: URLSearchParams
}

export function Queues({ part, query }: QueuesProps): JSX.Element {
  const {
    id = 'list',
    title = 'Queues',
    view = QueueList,
  } = parts.find((one) => one.id === part) ?? {}
  useTitle(title)
  return h(
    'div',
    null,
    h('h1', null, 'Queues'),
    tabs(parts, id, pathTo('queues')),
    h(view, { query }),
  )
}

function QueueList({ query }: { readonly query: URLSearchParams }): JSX.Element {
  const { data, error } = useApi<readonly QueueRow[]>('/api/queues', freshMs)
  if (data === undefined) return error === undefined ? loading() : h('div', null, failure(error))
  const find = query.get('find') ?? ''
  const rows = data.filter((row) => row.name.toLowerCase().includes(find.toLowerCase()))
  return h(
    'div',
    null,
    failure(error),
    h(
      'div',
      { class: 'filters' },
      nameFilter(find),
      h('span', { class: 'muted' }, count(rows.length)),
    ),
    rows.length > 0
      ? queueTable('Queues', rows)
      : data.length === 0
        ? empty(
            'No queues yet.',
            'Connect an AMQP or STOMP client, start a share consumer, or run ',
            code('samsa import --rabbitmq definitions.json'),
          )
        : empty(`No queue matches “${find}”.`, h('a', { href: '/queues' }, 'Show all')),
  )
}
