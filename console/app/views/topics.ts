// The list of topics, sortable and filtered by a part of the name, and the dialog for a new topic.

import { h, type JSX } from 'preact'
import { useState } from 'preact/hooks'
import type { TopicRow } from '../../model.ts'
import { goTo, pathTo, setQuery } from '../address.ts'
import { Dialog, field, useDialog } from '../parts/dialog.ts'
import { empty, failure, link, loading, state, useTitle } from '../parts/elements.ts'
import { type Column, Table } from '../parts/table.ts'
import { send, useAnswer } from '../server.ts'
import { count, short, size, visible } from '../text/format.ts'

const freshMs = 10_000

const columns: readonly Column<TopicRow>[] = [
  {
    title: 'Topic',
    cell: ({ name }) => link(name, 'topics', name),
    sort: ({ name }) => name,
    class: 'wide',
  },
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
    isNumber: true,
    cell: ({ recordsIn }) =>
      recordsIn === null || recordsIn === 0
        ? h('span', { class: 'none' }, '–')
        : `${short(recordsIn)}/s`,
    sort: ({ recordsIn }) => recordsIn,
  },
]

function stateOf({ leaderless, outOfSync }: TopicRow): JSX.Element {
  if (leaderless > 0) return state('bad', `${leaderless} without a leader`)
  return outOfSync > 0 ? state('warn', `${outOfSync} under-replicated`) : state('good', 'healthy')
}

export interface TopicsProps {
  readonly query: URLSearchParams
  readonly mayChange: boolean
}

export function Topics({ query, mayChange }: TopicsProps): JSX.Element {
  useTitle('Topics')
  const { data, error } = useAnswer<readonly TopicRow[]>('/api/topics', freshMs)
  const { dialog, open } = useDialog()
  const find = query.get('find') ?? ''
  const isInternal = query.get('internal') === '1'
  if (data === undefined) return error === undefined ? loading() : h('div', null, failure(error))
  const wanted = find.toLowerCase()
  const rows = data.filter((one) => {
    return (isInternal || !one.isInternal) && one.name.toLowerCase().includes(wanted)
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
      h('input', {
        type: 'search',
        value: find,
        placeholder: 'Filter by name',
        'aria-label': 'Filter by name',
        onInput: (event: Event) =>
          setQuery({ find: (event.target as HTMLInputElement).value }, { replace: true }),
      }),
      h(
        'label',
        { class: 'check' },
        h('input', {
          type: 'checkbox',
          checked: isInternal,
          onChange: () => setQuery({ internal: isInternal ? null : '1' }, { replace: true }),
        }),
        'Show internal topics',
      ),
    ),
    rows.length > 0
      ? h(Table<TopicRow>, {
          label: 'Topics',
          columns,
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

const nouns = { partitions: 'partition', copies: 'copy' }

function many(typed: string, what: keyof typeof nouns): string {
  if (typed === '') return `the cluster’s default number of ${what}`
  return `${typed} ${typed === '1' ? nouns[what] : what}`
}

function NewTopic({ onClose }: { readonly onClose: () => void }): JSX.Element {
  const [name, setName] = useState('')
  const [partitions, setPartitions] = useState('')
  const [copies, setCopies] = useState('')
  const numberOf = (text: string) => (text === '' ? -1 : Number(text))
  const shape = `${many(partitions, 'partitions')} and ${many(copies, 'copies')}`
  const body = {
    name,
    partitions: numberOf(partitions),
    replicationFactor: numberOf(copies),
    configs: [],
  }
  return h(
    Dialog,
    {
      title: 'New topic',
      action: name === '' ? 'Create' : `Create ${name}`,
      preview: name === '' ? null : `${visible(name)} will have ${shape}.`,
      onClose,
      onAction: async () => {
        await send('/api/topics', body)
        goTo(pathTo('topics', name))
      },
    },
    field({
      label: 'Name',
      value: name,
      onInput: setName,
      isRequired: true,
      hint: 'Letters, digits, dots, hyphens and underscores',
    }),
    field({
      label: 'Partitions',
      value: partitions,
      onInput: setPartitions,
      type: 'number',
      hint: 'More let more consumers of a group read at once. Empty: the default of the cluster',
    }),
    field({
      label: 'Copies',
      value: copies,
      onInput: setCopies,
      type: 'number',
      hint: 'Replication factor. Empty: the default of the cluster',
    }),
  )
}
