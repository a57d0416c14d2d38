// The tabs of the page Queues for the exchanges, bindings and connections of RabbitMQ's clients.

import { h, type JSX } from 'preact'
import type { BindingInfo, ConnectionInfo, ExchangeInfo } from '../../model.ts'
import { pathTo } from '../address.ts'
import { empty, failure, link, loading, name, nameFilter, state } from '../parts/elements.ts'
import { argumentsText, exchangeLink } from '../parts/exchanges.ts'
import { type Column, Table } from '../parts/table.ts'
import { useApi } from '../server.ts'
import { count, duration, visible } from '../text/format.ts'

const freshMs = 10_000

interface List<R> {
  readonly label: string
  readonly path: string
  readonly columns: readonly Column<R>[]
  /** The texts in which the filter searches. */
  readonly namesOf: (row: R) => readonly string[]
  readonly none: string
}

function useList<R>(
  list: List<R>,
  query: URLSearchParams,
  keep?: (row: R) => boolean,
): JSX.Element {
  const { label, path, columns, namesOf, none } = list
  const { data, error } = useApi<readonly R[]>(path, freshMs)
  if (data === undefined) return failure(error) ?? loading()
  const find = query.get('find') ?? ''
  const all = keep ? data.filter(keep) : data
  const rows = all.filter((row) =>
    namesOf(row).some((one) => one.toLowerCase().includes(find.toLowerCase())),
  )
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
      ? h(Table<R>, { label, columns, rows, keyOf: (row) => JSON.stringify(row) })
      : all.length === 0
        ? empty(`No ${label.toLowerCase()} to show.`, none)
        : empty(`Nothing matches “${find}”.`),
  )
}

const vhostColumn: Column<{ readonly vhost: string }> = {
  title: 'Virtual host',
  isExtra: true,
  cell: ({ vhost }) => name(vhost),
  sort: ({ vhost }) => vhost,
}

const argumentsColumn: Column<Pick<BindingInfo, 'arguments'>> = {
  title: 'Arguments',
  isExtra: true,
  cell: (row) => name(argumentsText(row.arguments)),
}

const exchanges: List<ExchangeInfo> = {
  label: 'Exchanges',
  path: '/api/exchanges',
  namesOf: (row) => [row.name || 'default'],
  none: 'An exchange is listed for users who may describe it.',
  columns: [
    {
      title: 'Exchange',
      class: 'wide',
      cell: (row) => exchangeLink(row.vhost, row.name),
      sort: (row) => row.name,
    },
    vhostColumn,
    { title: 'Type', cell: ({ type }) => visible(type), sort: ({ type }) => type },
    { title: 'Features', isExtra: true, cell: featuresOf },
    argumentsColumn,
  ],
}

function featuresOf({ durable, auto_delete, internal, policy }: ExchangeInfo): string {
  const all = [
    durable ? 'durable' : 'transient',
    auto_delete && 'auto-delete',
    internal && 'internal',
    policy && `policy ${visible(policy)}`,
  ]
  return all.filter(Boolean).join(', ')
}

const bindings: List<BindingInfo> = {
  label: 'Bindings',
  path: '/api/bindings',
  namesOf: (row) => [row.source, row.routing_key, row.destination],
  none: 'A binding is listed for users who may describe both of its ends.',
  columns: [
    {
      title: 'Exchange',
      cell: (row) => exchangeLink(row.vhost, row.source),
      sort: (row) => row.source,
    },
    {
      title: 'Routing key',
      cell: (row) => name(row.routing_key || '–'),
      sort: (row) => row.routing_key,
    },
    {
      title: 'Destination',
      cell: ({ vhost, destination, destination_type: type }) =>
        type === 'queue'
          ? link(destination, 'queues', vhost, destination)
          : [exchangeLink(vhost, destination), h('span', { class: 'tag' }, 'exchange')],
      sort: (row) => row.destination,
    },
    vhostColumn,
    argumentsColumn,
  ],
}

function clientOf({ user_provided_name: given }: ConnectionInfo): string {
  return typeof given === 'string' ? given : ''
}

const connections: List<ConnectionInfo> = {
  label: 'Connections',
  path: '/api/connections',
  namesOf: (row) => [row.name, row.user, clientOf(row)],
  none: 'These are AMQP and STOMP clients. Those of other users need Describe on the cluster.',
  columns: [
    {
      title: 'Client',
      cell: (row) => [
        name(`${row.peer_host}:${row.peer_port}`),
        clientOf(row) && [' ', h('small', { class: 'name' }, visible(clientOf(row)))],
      ],
      sort: (row) => row.name,
    },
    { title: 'User', cell: ({ user }) => name(user), sort: ({ user }) => user },
    vhostColumn,
    {
      title: 'State',
      cell: (row) => state(row.state === 'running' ? 'good' : 'warn', row.state),
      sort: (row) => row.state,
    },
    {
      title: 'Protocol',
      class: 'whole',
      isExtra: true,
      cell: ({ protocol, ssl }) => `${protocol}${ssl ? ', TLS' : ''}`,
    },
    { title: 'Node', isExtra: true, cell: ({ node }) => name(node), sort: ({ node }) => node },
    {
      title: 'Channels',
      isNumber: true,
      isExtra: true,
      cell: ({ channels }) => count(channels),
      sort: ({ channels }) => channels,
    },
    {
      title: 'Connected for',
      isNumber: true,
      isExtra: true,
      cell: (row) => duration(Date.now() - row.connected_at),
      sort: (row) => -row.connected_at,
    },
  ],
}

interface Props {
  readonly query: URLSearchParams
}

export function Exchanges({ query }: Props): JSX.Element {
  return useList(exchanges, query)
}

export function Connections({ query }: Props): JSX.Element {
  return useList(connections, query)
}

/** All but those of the default exchange; or, with `exchange` and `vhost`, those from and to one. */
export function Bindings({ query }: Props): JSX.Element {
  const vhost = query.get('vhost')
  const exchange = query.get('exchange') ?? ''
  const list = useList(bindings, query, (row) => {
    if (vhost === null) return row.source !== ''
    const isTarget = row.destination_type === 'exchange' && row.destination === exchange
    return row.vhost === vhost && (row.source === exchange || isTarget)
  })
  const scope =
    vhost === null
      ? 'The default exchange also routes to each queue by its name.'
      : [
          'Bindings from and to ',
          exchange === '' ? 'the default exchange' : name(exchange),
          ' in the virtual host ',
          name(vhost),
          '. ',
          h('a', { href: pathTo('queues', 'bindings') }, 'Show all'),
        ]
  return h('div', null, h('p', { class: 'hint' }, scope), list)
}
