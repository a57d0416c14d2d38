// The page of a queue of RabbitMQ's clients: counts, rates, bindings, consumers and dead letters.
// Its messages are on the page of its topic, and its partitions on that of its share group.

import { h, type JSX } from 'preact'
import { useState } from 'preact/hooks'
import type { BindingInfo, ConsumerInfo, GroupView, QueueDescription } from '../../model.ts'
import { pathTo } from '../address.ts'
import { Dialog, field, useDialog } from '../parts/dialog.ts'
import { empty, failure, link, loading, name, stats, tabs, useTitle } from '../parts/elements.ts'
import { Table } from '../parts/table.ts'
import { send, useApi } from '../server.ts'
import { count, visible } from '../text/format.ts'
import { counts, countText, kindOf, queueTable, rates, rateText } from './queues.ts'

const freshMs = 5_000

export interface QueueProps {
  readonly vhost: string
  readonly queue: string
  readonly part: string | undefined
  readonly mayChange: boolean
}

const parts = [
  { id: 'bindings', title: 'Bindings', view: bindingTable },
  { id: 'consumers', title: 'Consumers', view: consumerTable },
  { id: 'dead-letters', title: 'Dead letters', view: deadLetterTable },
  { id: 'settings', title: 'Settings', view: settingTable },
]

export function Queue({ vhost, queue, part = 'bindings', mayChange }: QueueProps): JSX.Element {
  useTitle(queue)
  const page = pathTo('queues', vhost, queue)
  const path = `/api${page}`
  const { data, error, reload } = useApi<QueueDescription>(path, freshMs)
  const { dialog, open } = useDialog()
  if (data === undefined) return error === undefined ? loading() : h('div', null, failure(error))
  const ready = data.queue.messages_ready
  const button = (title: string, view: typeof Purge, style: string) => {
    const onClick = () => open((onClose) => h(view, { queue, path, ready, onClose, reload }))
    return h('button', { type: 'button', class: style, onClick }, title)
  }
  return h(
    'div',
    null,
    h(
      'div',
      { class: 'title' },
      h('h1', null, h('a', { href: '/queues', class: 'parent' }, 'Queues'), name(queue)),
      h('span', { class: 'space' }),
      mayChange &&
        data.queue.type !== 'stream' && [
          button('Redrive', Redrive, ''),
          button('Purge', Purge, 'quiet danger-text'),
        ],
    ),
    failure(error),
    h(Summary, data),
    tabs(parts, part, page),
    parts.find(({ id }) => id === part)?.view(data),
    dialog,
  )
}

function Summary({ queue, deadLetterQueues }: QueueDescription): JSX.Element {
  const { samsa_store: store, message_stats: messageStats } = queue
  const groupPath = store && queue.type !== 'stream' ? `/api${pathTo('groups', store.group)}` : null
  const group = useApi<GroupView>(groupPath, freshMs)
  const held = group.data?.backlog?.held
  const dead = deadLetterQueues.reduce((sum, { messages = Number.NaN }) => sum + messages, 0)
  return stats([
    ...counts.map(({ title, key }) => ({ label: title, value: countText(queue[key]) })),
    ...(held === undefined ? [] : [{ label: 'Delayed', value: count(held) }]),
    ...(deadLetterQueues.length === 0
      ? []
      : [{ label: 'Dead letters', value: countText(Number.isNaN(dead) ? undefined : dead) }]),
    ...rates.map(({ title, key }) => ({ label: title, value: rateText(messageStats?.[key]) })),
    { label: 'Virtual host', value: name(queue.vhost) },
    { label: 'Messages', value: store ? link(store.topic, 'topics', store.topic) : kindOf(queue) },
    ...(store && group.data
      ? [{ label: 'Share group', value: link(store.group, 'groups', store.group) }]
      : []),
  ])
}

function bindingTable({ bindings }: QueueDescription): JSX.Element {
  const argumentsOf = (row: BindingInfo) => JSON.stringify(row.arguments).replace(/^\{\}$/, '–')
  return h(Table<BindingInfo>, {
    label: 'Bindings',
    rows: bindings,
    keyOf: (row) => JSON.stringify(row),
    columns: [
      {
        title: 'Exchange',
        cell: ({ source }) => (source === '' ? h('i', { class: 'none' }, 'default') : name(source)),
        sort: ({ source }) => source,
      },
      {
        title: 'Routing key',
        cell: (row) => name(row.routing_key),
        sort: (row) => row.routing_key,
      },
      { title: 'Arguments', cell: (row) => name(argumentsOf(row)), class: 'wide', isExtra: true },
    ],
  })
}

function consumerTable({ consumers, queue }: QueueDescription): JSX.Element {
  if (consumers === null) return empty('The consumers are unknown.', 'A broker does not answer.')
  if (consumers.length === 0) {
    return queue.consumers === 0
      ? empty('No consumers.')
      : empty('No consumers to show.', 'Those of other users need Describe on the cluster.')
  }
  return h(Table<ConsumerInfo>, {
    label: 'Consumers',
    rows: consumers,
    keyOf: (row) => `${row.channel_details.name} ${row.consumer_tag}`,
    columns: [
      { title: 'Consumer tag', cell: (row) => name(row.consumer_tag), class: 'wide' },
      { title: 'User', cell: (row) => name(row.channel_details.user) },
      { title: 'Channel', isExtra: true, cell: (row) => name(row.channel_details.name) },
      { title: 'Acks', isExtra: true, cell: (row) => (row.ack_required ? 'manual' : 'automatic') },
      { title: 'Prefetch', isNumber: true, cell: (row) => row.prefetch_count || 'no limit' },
    ],
  })
}

function deadLetterTable({ deadLetterQueues: rows }: QueueDescription): JSX.Element {
  if (rows.length > 0) return queueTable('Dead-letter queues', rows)
  return empty(
    'No dead-letter queue to show.',
    'Rejected and expired messages are dropped unless a dead-letter exchange routes them.',
  )
}

function settingTable({ queue }: QueueDescription): JSX.Element {
  const { durable, auto_delete, exclusive } = queue
  const rowsOf = (source: string, values: object) =>
    Object.entries(values).map(([key, value]) => ({ key, value: JSON.stringify(value), source }))
  const policies = [queue.policy, queue.operator_policy].filter(Boolean).join(', ')
  const rows = [
    ...rowsOf('declaration', { durable, auto_delete, exclusive }),
    ...rowsOf('argument', queue.arguments),
    ...rowsOf(`policy ${policies}`, queue.effective_policy_definition),
  ]
  return h(Table<(typeof rows)[number]>, {
    label: 'Settings',
    rows,
    keyOf: ({ key, source }) => `${source} ${key}`,
    columns: [
      { title: 'Name', cell: ({ key }) => name(key) },
      { title: 'Value', cell: ({ value }) => name(value), class: 'wide' },
      { title: 'Set by', cell: ({ source }) => visible(source), isExtra: true },
    ],
  })
}

interface ChangeProps {
  readonly queue: string
  readonly path: string
  readonly ready: number | undefined
  readonly onClose: () => void
  readonly reload: () => void
}

function Purge({ queue, path, ready, onClose, reload }: ChangeProps): JSX.Element {
  const [typed, setTyped] = useState('')
  return h(
    Dialog,
    {
      title: `Purge queue ${visible(queue)}`,
      action: 'Purge messages',
      isDanger: true,
      isReady: typed === queue,
      preview:
        `All messages that are ready by then will be deleted (now: ${countText(ready)}). ` +
        'Unacknowledged ones stay. This cannot be undone.',
      onClose,
      onAction: () => send(`${path}/purge`, { confirm: typed }).finally(reload),
    },
    field({ label: 'Type the queue name to confirm', value: typed, onInput: setTyped }),
  )
}

function Redrive({ queue, path, ready = 1, onClose, reload }: ChangeProps): JSX.Element {
  const [most, setMost] = useState(String(Math.min(ready, 1_000)))
  return h(
    Dialog,
    {
      title: `Redrive the dead letters in ${visible(queue)}`,
      action: 'Redrive messages',
      isReady: Number(most) > 0,
      preview:
        'This is for a queue that holds the dead letters of others. ' +
        'Each will move to the queue that gave it up last, oldest first. ' +
        'The redrive stops at a message that cannot be sent back.',
      onClose,
      onAction: () => send(`${path}/redrive`, { count: Number(most) }).finally(reload),
    },
    field({ label: 'At most', type: 'number', value: most, onInput: setMost, isRequired: true }),
  )
}
