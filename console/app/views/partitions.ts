// Lists of partitions across topics: the page of those with a problem, and the table that a
// broker's page shares with it.

import { h, type JSX } from 'preact'
import type { PartitionList, PartitionProblem, PlacedPartition } from '../../model.ts'
import {
  empty,
  failure,
  link,
  loading,
  state,
  tabs,
  useTitle,
  whileFresh,
} from '../parts/elements.ts'
import { type Column, Table } from '../parts/table.ts'
import { useApi } from '../server.ts'
import { counted, size } from '../text/format.ts'

const freshMs = 5_000

const titles: Readonly<Record<PartitionProblem, string>> = {
  underReplicated: 'Under-replicated',
  belowMinInsync: 'Below min.insync.replicas',
  leaderless: 'Without a leader',
  offline: 'Offline at the leader',
}

export function ProblemPartitions(props: { readonly part: string | undefined }): JSX.Element {
  const { part = 'underReplicated' } = props
  useTitle('Partitions')
  const path = `/api/partitions?problem=${encodeURIComponent(part)}`
  const { data, error } = useApi<PartitionList>(path, freshMs)
  const parent = h('a', { href: '/', class: 'parent' }, 'Overview')
  return h(
    'div',
    null,
    h('div', { class: 'title' }, h('h1', null, parent, 'Partitions with problems')),
    tabs(
      Object.entries(titles).map(([id, title]) => ({ id, title })),
      part,
      '/partitions',
    ),
    failure(error),
    data === undefined && error === undefined ? loading() : null,
    data === undefined ? null : partitionTable(data, 'No partition has this problem.'),
  )
}

export function partitionTable({ rows, hidden, more }: PartitionList, none: string): JSX.Element {
  if (rows.length + hidden === 0) return whileFresh(empty(none), empty('Unknown.'))
  const note = (many: number, why: string) => {
    return many === 0
      ? null
      : h('p', { class: 'hint' }, `${counted(many, 'more partition')} ${why}.`)
  }
  return h(
    'div',
    null,
    h(Table<PlacedPartition>, {
      label: 'Partitions',
      rows,
      keyOf: ({ topic, index }) => `${topic}-${index}`,
      columns,
    }),
    note(more, 'not listed: samsa topic describe shows all'),
    note(hidden, 'in topics that you may not see'),
  )
}

type Placed = Omit<PlacedPartition, 'topic'>

export const placeColumns: readonly Column<Placed>[] = [
  { title: 'Partition', cell: ({ index }) => index, sort: ({ index }) => index },
  {
    title: 'Leader',
    cell: ({ leader }) =>
      leader < 0 ? state('bad', 'none') : link(String(leader), 'nodes', leader),
    sort: ({ leader }) => leader,
  },
  { title: 'Replicas', cell: replicasOf },
]

export const sizeColumn: Column<Placed> = {
  title: 'Size',
  isNumber: true,
  cell: ({ bytes }) => (bytes === null ? '–' : size(bytes)),
  sort: ({ bytes }) => bytes,
}

const columns: readonly Column<PlacedPartition>[] = [
  {
    title: 'Topic',
    class: 'wide',
    cell: ({ topic }) => link(topic, 'topics', topic, 'partitions'),
    sort: ({ topic }) => topic,
  },
  ...placeColumns,
  sizeColumn,
]

/** Those out of sync are marked by a word, not by colour alone. */
function replicasOf({ replicas, isr, offline }: Placed): JSX.Element {
  return h(
    'span',
    { class: 'copies' },
    replicas.map((id) => {
      const what = offline.includes(id) ? 'offline' : isr.includes(id) ? '' : 'out of sync'
      const tone = what === '' ? '' : what === 'offline' ? 'down' : 'behind'
      return h(
        'span',
        { key: id, class: tone },
        id,
        what === '' ? null : h('small', null, ` ${what}`),
      )
    }),
  )
}
