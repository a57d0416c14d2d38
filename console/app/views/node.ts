// The page of one broker: its state and problems, with tabs for its partitions, log directories
// and configuration.

import { h, type JSX } from 'preact'
import type { BrokerView, ConfigRow } from '../../model.ts'
import { pathTo } from '../address.ts'
import {
  empty,
  failure,
  loading,
  name,
  notKnown,
  sentence,
  state,
  stats,
  tabs,
  useTitle,
  whileFresh,
} from '../parts/elements.ts'
import { Table } from '../parts/table.ts'
import { useApi } from '../server.ts'
import { count, size, visible } from '../text/format.ts'
import { partitionTable } from './partitions.ts'
import { Settings } from './settings.ts'

const freshMs = 10_000

export interface NodeProps {
  readonly id: string
  readonly part: string | undefined
  readonly mayChange: boolean
}

export function Node({ id, part = 'partitions', mayChange }: NodeProps): JSX.Element {
  useTitle(`Broker ${id}`)
  const { data, error } = useApi<BrokerView>(`/api${pathTo('brokers', id)}`, freshMs)
  const status = data?.node.state
  return h(
    'div',
    null,
    h(
      'div',
      { class: 'title' },
      h('h1', null, h('a', { href: '/', class: 'parent' }, 'Overview'), `Broker ${visible(id)}`),
      status === undefined ? null : state(status === 'up' ? 'good' : 'bad', status),
    ),
    failure(error),
    data === undefined ? (error === undefined ? loading() : null) : summary(data),
    // The configuration takes another permission than the rest, so the tabs stay after a failure.
    tabs(
      [
        { id: 'partitions', title: 'Partitions', ...(data && { count: data.node.replicas }) },
        { id: 'directories', title: 'Log directories' },
        { id: 'settings', title: 'Configuration' },
      ],
      part,
      pathTo('nodes', id),
    ),
    part === 'partitions' && data !== undefined
      ? partitionTable(data.partitions, 'This broker has no partitions.')
      : null,
    part === 'directories' && data !== undefined ? directories(data) : null,
    part === 'settings' ? h(BrokerSettings, { id, mayChange }) : null,
  )
}

function summary({ node, isController, problems }: BrokerView): JSX.Element {
  const { address, rack, roles, leaders, outOfSync, usedBytes } = node
  const role = (one: string) => (one === 'controller' && isController ? 'active controller' : one)
  const notices = problems.map(({ key, text, fix }) => {
    return h('li', { key }, h('b', { class: 'bad' }, visible(sentence(text))), h('p', null, fix))
  })
  return h(
    'div',
    null,
    stats([
      { label: 'Address', value: name(address ?? notKnown) },
      ...(rack === null ? [] : [{ label: 'Rack', value: name(rack) }]),
      { label: 'Roles', value: roles.map(role).join(', ') },
      { label: 'Leader partitions', value: count(leaders) },
      {
        label: 'Out-of-sync replicas',
        value: whileFresh(count(outOfSync)),
        tone: outOfSync === 0 ? 'quiet' : 'warn',
      },
      { label: 'Disk usage', value: usedBytes === null ? notKnown : size(usedBytes) },
    ]),
    notices.length === 0 ? null : whileFresh(h('ul', { class: 'problems' }, notices), null),
  )
}

function directories({ directories: working, node }: BrokerView): JSX.Element {
  if (working === null)
    return empty('The log directories are unknown.', 'The broker does not answer.')
  const failed = node.failedDirs.map((path) => {
    return { path, totalBytes: -1, usableBytes: -1, isFull: false }
  })
  const sized = (bytes: number) => (bytes < 0 ? '–' : size(bytes))
  return h(Table<(typeof working)[number]>, {
    label: 'Log directories',
    rows: [...working, ...failed],
    keyOf: ({ path }) => path,
    columns: [
      { title: 'Path', class: 'wide', cell: ({ path }) => name(path) },
      {
        title: 'Status',
        cell: ({ path, isFull }) => {
          if (node.failedDirs.includes(path)) return state('bad', 'failed')
          return isFull ? state('bad', 'full') : state('good', 'online')
        },
      },
      { title: 'Free space', isNumber: true, cell: ({ usableBytes }) => sized(usableBytes) },
      { title: 'Disk size', isNumber: true, cell: ({ totalBytes }) => sized(totalBytes) },
    ],
  })
}

function BrokerSettings({ id, mayChange }: Omit<NodeProps, 'part'>): JSX.Element | null {
  const path = `/api${pathTo('configs', 'broker', id)}`
  const { data, error, reload } = useApi<readonly ConfigRow[]>(path)
  if (data === undefined) return error === undefined ? loading() : failure(error)
  return h(Settings, { type: 'broker', name: id, configs: data, mayChange, onDone: reload })
}
