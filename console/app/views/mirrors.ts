// The Mirrors page: how far each topic is behind its source, and what keeps it from following.

import { h, type JSX } from 'preact'
import type { MirrorRow, MirrorsView, MirrorTopicRow } from '../../model.ts'
import { empty, failure, link, loading, state, useTitle } from '../parts/elements.ts'
import { Table } from '../parts/table.ts'
import { useApi } from '../server.ts'
import { count, counted, visible } from '../text/format.ts'

const freshMs = 5_000
const linesMax = 20

export function Mirrors(): JSX.Element {
  useTitle('Mirrors')
  const { data, error } = useApi<MirrorsView>('/api/mirrors', freshMs)
  if (data === undefined) return error === undefined ? loading() : h('div', null, failure(error))
  return h(
    'div',
    null,
    h('div', { class: 'title' }, h('h1', null, 'Mirrors')),
    failure(error),
    data.mirrors.length === 0
      ? empty('No mirrors.', 'samsa mirror create follows the topics of another cluster.')
      : data.mirrors.map(section),
  )
}

function section(mirror: MirrorRow): JSX.Element {
  const { name, source, pattern, problems, leftOut, usersWithoutPassword: users } = mirror
  const lines = (all: readonly string[]) =>
    all.slice(0, linesMax).map((line) => h('p', { class: 'facts' }, visible(line)))
  return h(
    'section',
    { key: name },
    h('h2', null, name),
    lines([
      mirror.state === 'mirroring' ? `Follows ${pattern} of ${source}.` : `It is ${mirror.state}.`,
    ]),
    problems.length === 0
      ? null
      : h(
          'div',
          { class: 'headline bad' },
          h('h3', null, counted(problems.length, 'problem')),
          lines(problems),
        ),
    topicTable(mirror),
    lines(users.length === 0 ? [] : [`Users who need a password here: ${users.join(', ')}`]),
    lines(leftOut.map((what) => `Left out: ${what}`)),
  )
}

function topicTable({ name: mirror, topics }: MirrorRow): JSX.Element {
  return h(Table<MirrorTopicRow>, {
    label: `Topics of mirror ${mirror}`,
    rows: topics,
    keyOf: ({ name }) => name,
    sorted: 'Topic',
    columns: [
      {
        title: 'Topic',
        cell: ({ name }) => link(name, 'topics', name),
        sort: ({ name }) => name,
        class: 'wide',
      },
      { title: 'State', cell: (row) => state(toneOf(row), row.state), sort: (row) => row.state },
      {
        title: 'Partitions',
        isNumber: true,
        isExtra: true,
        cell: (row) => count(row.partitionCount),
      },
      {
        title: 'Lag',
        isNumber: true,
        cell: ({ lag }) => (lag === null ? '–' : count(lag)),
        sort: ({ lag }) => lag,
      },
    ],
  })
}

function toneOf(row: MirrorTopicRow) {
  if (row.state === 'promoted') return 'quiet'
  if (row.problem !== null) return 'bad'
  return row.state === 'mirroring' && row.lag !== null ? 'good' : 'warn'
}
