// The list of topics, sortable and filtered by a part of the name.

import { h, type JSX } from 'preact'
import type { StoredQueue, TopicRow } from '../../model.ts'
import { pathTo, setQuery } from '../address.ts'
import { checkbox, useDialog } from '../parts/dialog.ts'
import { empty, failure, link, loading, nameFilter, state, useTitle } from '../parts/elements.ts'
import { queueLinks, useStoredQueues } from '../parts/stored-queues.ts'
import { type Column, Table } from '../parts/table.ts'
import { useApi } from '../server.ts'
import { count, short, size } from '../text/format.ts'
import { NewTopic } from './new-topic.ts'

const freshMs = 10_000

const nameColumn: Column<TopicRow> = {
  title: 'Topic',
  cell: ({ name }) => link(name, 'topics', name),
  // Names that begin with an underscore are those that programs have chosen, and come last.
  sort: ({ name }) => `${Number(name.startsWith('_'))} ${name}`,
  class: 'wide',
}

function queueColumn(queues: ReadonlyMap<string, readonly StoredQueue[]>): Column<TopicRow> {
  return {
    title: 'Queue',
    isExtra: true,
    cell: ({ name }) => queueLinks(queues.get(name) ?? []),
    sort: ({ name }) => queues.get(name)?.[0]?.name ?? null,
  }
}

const columns: readonly Column<TopicRow>[] = [
  {
    title: 'Status',
    cell: stateOf,
    sort: ({ leaderless, outOfSync }) => -(leaderless * 1e6 + outOfSync),
  },
  {
    title: 'Partitions',
    isNumber: true,
    cell: ({ partitions }) => count(partitions),
    sort: ({ partitions }) => partitions,
  },
  {
    title: 'Replicas',
    isNumber: true,
    isExtra: true,
    cell: ({ replicas }) => replicas,
    sort: ({ replicas }) => replicas,
  },
  {
    title: 'Size',
    isNumber: true,
    cell: ({ bytes }) => (bytes === null ? '–' : size(bytes)),
    sort: ({ bytes }) => bytes,
  },
  {
    title: 'Messages in',
    isExtra: true,
    isNumber: true,
    cell: ({ recordsIn }) =>
      recordsIn === null || recordsIn === 0
        ? h('span', { class: 'none' }, '–')
        : `${short(recordsIn)}/s`,
    sort: ({ recordsIn }) => recordsIn,
  },
]

function stateOf({ name, leaderless, outOfSync }: TopicRow): JSX.Element {
  if (leaderless + outOfSync === 0) return state('good', 'healthy')
  const problem =
    leaderless > 0
      ? state('bad', `${leaderless} without a leader`)
      : state('warn', `${outOfSync} under-replicated`)
  return h('a', { href: pathTo('topics', name, 'partitions') }, problem)
}

export interface TopicsProps {
  readonly query: URLSearchParams
  readonly mayChange: boolean
}

export function Topics({ query, mayChange }: TopicsProps): JSX.Element {
  useTitle('Topics')
  const { data, error } = useApi<readonly TopicRow[]>('/api/topics', freshMs)
  const { dialog, open } = useDialog()
  const isLikely = data?.some(({ name }) => /^_(queue|vhost)\./.test(name))
  const stored = useStoredQueues(isLikely === undefined ? null : { isLikely })
  const queues = Map.groupBy(stored.queues, ({ topic }) => topic)
  const find = query.get('find') ?? ''
  const isInternal = query.get('internal') === '1'
  if (data === undefined) return error === undefined ? loading() : h('div', null, failure(error))
  const search = find.toLowerCase()
  const rows = data.filter((one) => {
    const named = [one, ...(queues.get(one.name) ?? [])]
    const isFound = named.some(({ name }) => name.toLowerCase().includes(search))
    return (isInternal || !one.isInternal) && isFound
  })
  const create = () => open((onClose) => h(NewTopic, { onClose }))
  const button = mayChange
    ? h('button', { type: 'button', class: 'main', onClick: create }, 'Create topic')
    : null
  const isNone = data.every((one) => one.isInternal)
  return h(
    'div',
    null,
    h(
      'div',
      { class: 'title' },
      h('h1', null, 'Topics'),
      h('span', { class: 'muted' }, count(rows.length)),
      h('span', { class: 'space' }),
      button,
    ),
    failure(error),
    h(
      'div',
      { class: 'filters' },
      nameFilter(find),
      checkbox('Show internal topics', isInternal, () =>
        setQuery({ internal: isInternal ? null : '1' }, { replace: true }),
      ),
    ),
    rows.length > 0
      ? h(Table<TopicRow>, {
          label: 'Topics',
          columns: [nameColumn, ...(queues.size > 0 ? [queueColumn(queues)] : []), ...columns],
          rows,
          keyOf: (row) => row.name,
          sorted: 'Topic',
        })
      : isNone && find === ''
        ? empty(
            'No topics yet.',
            'Create one here, or produce to a new one: ',
            h('code', null, 'echo hello | samsa produce --topic greetings'),
          )
        : empty(`No topic matches “${find}”.`, h('a', { href: '/topics' }, 'Show all')),
    dialog,
  )
}
