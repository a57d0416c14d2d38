// The page of MQTT: clients, subscriptions, retained messages and rules. The brokers search and
// page the lists, as a fleet is too large to load.

import { h, type JSX } from 'preact'
import type {
  MqttExchangeRule,
  MqttPage,
  MqttRule,
  RetainedInfo,
  SessionInfo,
} from '../../model.ts'
import { setQuery } from '../address.ts'
import { Dialog, useDialog } from '../parts/dialog.ts'
import {
  code,
  empty,
  failure,
  link,
  loading,
  name,
  state,
  tabs,
  useTitle,
} from '../parts/elements.ts'
import { type Column, Table } from '../parts/table.ts'
import { useTyped } from '../parts/typed.ts'
import { send, useApi } from '../server.ts'
import { count, duration, size, visible } from '../text/format.ts'

const freshMs = 5_000
const neverExpires = 0xffff_ffff

export interface MqttProps {
  readonly part: string | undefined
  readonly query: URLSearchParams
  readonly mayChange: boolean
}

interface List<Item, Row> {
  readonly label: string
  readonly path: string
  readonly search: string
  /** How the search works, for one that has found nothing. */
  readonly searchHint?: string
  readonly rowsOf: (item: Item) => readonly Row[]
  readonly keyOf: (row: Row) => string
  readonly columns: readonly Column<Row>[]
  /** Removes the row with a key. */
  readonly removal?: { readonly path: string; readonly action: string; readonly preview: string }
}

const ofSessions = { path: '/api/mqtt/sessions', search: 'Client id or user' }

const Clients = listView<SessionInfo, SessionInfo>({
  ...ofSessions,
  label: 'Clients',
  rowsOf: (session) => [session],
  keyOf: ({ clientId }) => clientId,
  columns: [
    { title: 'Client id', cell: ({ clientId }) => name(clientId), class: 'wide' },
    { title: 'State', cell: stateOf },
    { title: 'User', isExtra: true, cell: (row) => name(row.principal.replace(/^User:/, '')) },
    { title: 'Address', isExtra: true, cell: (row) => row.connection?.host ?? '–' },
    { title: 'Broker', isExtra: true, cell: (row) => row.connection?.nodeId ?? '–' },
    {
      title: 'Expiry',
      isExtra: true,
      cell: (row) =>
        row.expirySeconds === neverExpires ? 'never' : duration(row.expirySeconds * 1000),
    },
    {
      title: 'Offline for',
      isExtra: true,
      cell: ({ offlineMs }) => (offlineMs === null ? '–' : duration(offlineMs)),
    },
    { title: 'Unacked', isNumber: true, isExtra: true, cell: (row) => count(row.inFlight) },
    { title: 'Queued, at most', isNumber: true, isExtra: true, cell: (row) => count(row.queued) },
  ],
  removal: {
    path: 'end',
    action: 'End session',
    preview:
      'The client will lose its connection, subscriptions and queued messages, and its will is ' +
      'published. It can connect again.',
  },
})

function stateOf({ principal, connection }: SessionInfo): JSX.Element {
  if (connection !== null) return state('good', 'connected')
  return state('quiet', principal === '' ? 'shared' : 'offline')
}

const Subscriptions = listView<SessionInfo, { clientId: string; filter: string; qos: number }>({
  ...ofSessions,
  label: 'Subscriptions',
  rowsOf: ({ clientId, principal, subscriptions }) =>
    principal === '' ? [] : subscriptions.map((one) => ({ ...one, clientId })),
  keyOf: ({ clientId, filter }) => `${clientId}\n${filter}`,
  columns: [
    { title: 'Client id', cell: ({ clientId }) => name(clientId), class: 'wide' },
    { title: 'Filter', cell: ({ filter }) => name(filter), class: 'wide' },
    { title: 'QoS', isNumber: true, cell: ({ qos }) => qos },
  ],
})

const Retained = listView<RetainedInfo, RetainedInfo>({
  label: 'Retained messages',
  path: '/api/mqtt/retained',
  search: 'Name or filter, as sensors/#',
  searchHint: 'The search takes a whole name, or a filter such as sensors/# or sensors/+/state.',
  rowsOf: (message) => [message],
  keyOf: (row) => row.name,
  columns: [
    { title: 'Name', cell: (row) => name(row.name), class: 'wide' },
    { title: 'Payload', cell: payloadOf, class: 'wide' },
    {
      title: 'Topic',
      isExtra: true,
      class: 'whole',
      cell: ({ topic }) => link(topic, 'topics', topic),
    },
    { title: 'QoS', isNumber: true, isExtra: true, cell: ({ qos }) => qos },
    { title: 'Size', isNumber: true, isExtra: true, cell: (row) => size(row.sizeBytes) },
  ],
  removal: {
    path: 'delete',
    action: 'Delete message',
    preview: 'New subscribers will not get it any more. Present ones will get an empty message.',
  },
})

function payloadOf({ preview }: RetainedInfo): JSX.Element {
  if (preview === null) return h('i', { class: 'none' }, 'binary')
  return h('span', { title: visible(preview) }, name(preview.replace(/^(.{40}).+/su, '$1…')))
}

const parts = [
  { id: 'clients', title: 'Clients', view: Clients },
  { id: 'subscriptions', title: 'Subscriptions', view: Subscriptions },
  { id: 'retained', title: 'Retained', view: Retained },
  { id: 'rules', title: 'Rules', view: Rules },
]

export function Mqtt(props: MqttProps): JSX.Element {
  useTitle('MQTT')
  const { id = 'clients', view = Clients } = parts.find((one) => one.id === props.part) ?? {}
  const title = h('div', { class: 'title' }, h('h1', null, 'MQTT'))
  return h('div', null, title, tabs(parts, id, '/mqtt'), h(view, props))
}

function listView<Item, Row>(list: List<Item, Row>): (props: MqttProps) => JSX.Element {
  const { label, path, search, keyOf, removal } = list
  return ({ query, mayChange }) => {
    const { data, error, reload } = useApi<MqttPage<Item>>(`${path}?${query.toString()}`, freshMs)
    const { dialog, open } = useDialog()
    const columns = [...list.columns]
    if (mayChange && removal !== undefined) {
      const { action, preview } = removal
      const cell = (row: Row) => {
        const title = `${action} ${visible(keyOf(row))}`
        const onAction = () => send(`${path}/${removal.path}`, { name: keyOf(row) }).finally(reload)
        const request = { title, action, preview, isDanger: true, onAction }
        const onClick = () => open((onClose) => h(Dialog, { ...request, onClose }))
        const button = {
          type: 'button',
          class: 'quiet',
          'aria-label': title,
          onClick,
        } as const
        return h('button', button, action)
      }
      columns.push({ title: 'Actions', cell })
    }
    const rows = data?.items.flatMap(list.rowsOf) ?? []
    const table =
      rows.length > 0
        ? h(Table<Row>, { label, columns, rows, keyOf })
        : empty(
            `No ${label.toLowerCase()} to show.`,
            query.has('find') ? (list.searchHint ?? '') : '',
          )
    const controls = h(Controls, { search, query, next: data?.next ?? null })
    const content = data === undefined ? error === undefined && loading() : table
    return h('div', null, controls, failure(error), content, dialog)
  }
}

interface ControlsProps {
  readonly search: string
  readonly query: URLSearchParams
  readonly next: string | null
}

function Controls({ search, query, next }: ControlsProps): JSX.Element {
  const [typed, setTyped] = useTyped(query.get('find') ?? '')
  const onSubmit = (event: Event) => {
    event.preventDefault()
    setQuery({ find: typed, after: null })
  }
  const turn = (title: string, after: string) =>
    h('button', { type: 'button', onClick: () => setQuery({ after }) }, title)
  return h(
    'form',
    { class: 'filters', onSubmit },
    h('input', {
      type: 'search',
      value: typed,
      placeholder: search,
      'aria-label': search,
      onInput: ({ target }: Event) => setTyped((target as HTMLInputElement).value),
    }),
    h('button', { type: 'submit' }, 'Search'),
    query.has('after') && turn('First page', ''),
    next && turn('Next page', next),
  )
}

function Rules(): JSX.Element {
  const { data, error } = useApi<readonly MqttRule[]>('/api/mqtt/rules', freshMs)
  if (data === undefined) return failure(error) ?? loading()
  const hint = ['The first match decides. Add rules by ', code('samsa mqtt add-rule'), '.']
  const table = h(Table<MqttRule>, {
    label: 'Rules',
    rows: data,
    keyOf: (rule) => String(data.indexOf(rule)),
    columns: [
      { title: 'Filter', cell: ({ filter }) => name(filter), class: 'wide' },
      { title: 'Topic', cell: ({ topic }) => link(topic, 'topics', topic) },
      { title: 'Partition by levels', cell: ({ levels }) => levels.join(', ') || 'all' },
    ],
  })
  return h('div', null, failure(error), table, h('p', { class: 'hint' }, hint), h(Exchanges, null))
}

function Exchanges(): JSX.Element | null {
  const { data, error } = useApi<readonly MqttExchangeRule[]>('/api/mqtt/exchanges', freshMs)
  if (data === undefined || data.length === 0) return failure(error) ?? null
  return h(Table<MqttExchangeRule>, {
    label: 'Exchanges',
    rows: data,
    keyOf: (rule) => String(data.indexOf(rule)),
    columns: [
      { title: 'Filter', cell: ({ filter }) => name(filter), class: 'wide' },
      { title: 'To and from the exchange', cell: ({ exchange }) => name(exchange) },
      { title: 'Virtual host', cell: ({ vhost }) => name(vhost) },
    ],
  })
}
