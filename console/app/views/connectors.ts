// The list of Kafka Connect's connectors. This file and those of a connector's page are loaded
// only when the tab is opened.

import { h, type JSX } from 'preact'
import type { ConnectorRow } from '../../connect/types.ts'
import { empty, failure, link, loading, name, nameFilter, useTitle } from '../parts/elements.ts'
import { type Column, Table } from '../parts/table.ts'
import { useApi } from '../server.ts'
import { count } from '../text/format.ts'
import { Connector, freshMs, summaryOf } from './connector.ts'

export interface ConnectProps {
  readonly name: string | undefined
  readonly query: URLSearchParams
  readonly mayChange: boolean
}

export function Connect({ name: connector, query, mayChange }: ConnectProps): JSX.Element {
  return connector === undefined
    ? h(Connectors, { query })
    : h(Connector, { key: connector, connector, mayChange })
}

const tasksIn = ({ taskStates }: ConnectorRow, desired: string) =>
  taskStates.filter((one) => one === desired).length

const columns: readonly Column<ConnectorRow>[] = [
  {
    title: 'Connector',
    cell: (row) => link(row.name, 'connectors', row.name),
    sort: (row) => row.name,
    class: 'wide',
  },
  {
    title: 'State',
    cell: (row) => summaryOf(row.state, row.taskStates),
    sort: (row) => (tasksIn(row, 'FAILED') > 0 ? 'FAILED' : row.state),
  },
  { title: 'Type', isExtra: true, cell: (row) => row.type, sort: (row) => row.type },
  {
    title: 'Class',
    isExtra: true,
    cell: ({ className }) => name(className?.split('.').at(-1) ?? '–'),
    sort: (row) => row.className,
  },
  {
    title: 'Running tasks',
    isNumber: true,
    cell: (row) => `${tasksIn(row, 'RUNNING')} of ${row.taskStates.length}`,
  },
]

function Connectors({ query }: { readonly query: URLSearchParams }): JSX.Element {
  useTitle('Connectors')
  const { data, error } = useApi<readonly ConnectorRow[]>('/api/connectors', freshMs)
  const title = (...more: JSX.Element[]) =>
    h('div', { class: 'title' }, h('h1', null, 'Connectors'), ...more)
  if (data === undefined) return h('div', null, title(), failure(error) ?? loading())
  const find = query.get('find') ?? ''
  const rows = data.filter((row) => row.name.toLowerCase().includes(find.toLowerCase()))
  const keyOf = (row: ConnectorRow) => row.name
  return h(
    'div',
    null,
    title(h('span', { class: 'muted' }, count(rows.length))),
    failure(error),
    h('div', { class: 'filters' }, nameFilter(find)),
    rows.length > 0
      ? h(Table<ConnectorRow>, { label: 'Connectors', columns, rows, keyOf, sorted: 'Connector' })
      : data.length === 0
        ? empty('No connectors yet.', 'Create a connector through the REST API of Kafka Connect.')
        : empty(`No connector matches “${find}”.`, h('a', { href: '/connectors' }, 'Show all')),
  )
}
