// The Backup page: how far the bucket is behind, what it has, and what a restore would lack.

import { type ComponentChildren, h, type JSX } from 'preact'
import type { BackupView, BucketStatus, BucketTopic, DeletedTopic } from '../../model.ts'
import {
  code,
  empty,
  failure,
  link,
  loading,
  name as nameOf,
  sentence,
  state,
  stats,
  useTitle,
  whileFresh,
} from '../parts/elements.ts'
import { type Column, Table } from '../parts/table.ts'
import { useApi } from '../server.ts'
import { counted, duration, size, time, visible } from '../text/format.ts'

const freshMs = 5_000
const problemsMax = 20

export function Backup(): JSX.Element {
  useTitle('Backup')
  const { data, error } = useApi<BackupView>('/api/backup', freshMs)
  if (data === undefined) return error === undefined ? loading() : h('div', null, failure(error))
  return h(
    'div',
    null,
    h('div', { class: 'title' }, h('h1', null, 'Backup')),
    failure(error),
    data.status === null
      ? empty('No bucket.', 'Backups need ', code('samsa.bucket'), ' on all nodes.')
      : contents(data.status, data),
  )
}

function contents(status: BucketStatus, { omissions, restoreNotes }: BackupView): JSX.Element {
  const { bucket, problems, topics, deletedTopics } = status
  const lines = (all: readonly string[]) =>
    all.map((line) => h('p', { class: 'facts' }, sentence(visible(line))))
  const section = (title: string, rows: readonly unknown[], ...body: ComponentChildren[]) =>
    rows.length === 0 ? null : h('section', null, h('h2', null, title), ...body)
  return h(
    'div',
    null,
    summary(status),
    h('p', { class: 'hint' }, 'Bucket: ', nameOf(bucket)),
    section(counted(problems.length, 'problem'), problems, lines(problems.slice(0, problemsMax))),
    section('Not backed up', omissions, lines(omissions)),
    section(
      'Topics',
      topics,
      h(Table<BucketTopic>, {
        label: 'Topics in the bucket',
        rows: topics,
        keyOf: ({ name }) => name,
        sorted: 'Topic',
        columns: topicColumns,
      }),
    ),
    section(
      'Deleted topics',
      deletedTopics,
      h('p', { class: 'hint' }, code('samsa topic restore NAME'), ' brings one back.'),
      h(Table<DeletedTopic>, {
        label: 'Deleted topics',
        rows: deletedTopics,
        keyOf: ({ topicId }) => topicId,
        columns: deletedColumns,
      }),
    ),
    section('Restore', restoreNotes, lines(restoreNotes)),
  )
}

type Size = 'localBytes' | 'remoteBytes' | 'pendingBytes'

const isWhole = (topic: BucketTopic) => topic.reportedCount === topic.partitionCount

function summary({ lagMs, maxLagMs, problems, topics }: BucketStatus): JSX.Element {
  const total = (field: Size) =>
    (topics.every(isWhole) ? '' : 'at least ') +
    size(topics.reduce((sum, topic) => sum + topic[field], 0))
  return stats([
    {
      label: 'Behind',
      value: whileFresh(lagMs === null ? 'not known yet' : duration(lagMs)),
      tone: problems.length > 0 ? 'bad' : lagMs === null ? 'warn' : 'quiet',
    },
    { label: 'Limit', value: duration(maxLagMs) },
    { label: 'Remote', value: total('remoteBytes') },
    { label: 'Pending', value: total('pendingBytes') },
  ])
}

function sizeColumn(title: string, field: Size): Column<BucketTopic> {
  return {
    title,
    isNumber: true,
    isExtra: field !== 'remoteBytes',
    cell: (row) => (isWhole(row) ? size(row[field]) : '–'),
    sort: (row) => row[field],
  }
}

function stateOf({ problem, isPaused, isTiered, lagMs }: BucketTopic): JSX.Element {
  if (problem !== null) return state('bad', 'failing')
  if (isPaused) return state('warn', 'paused')
  if (lagMs === null) return state('warn', 'not known yet')
  return state('good', isTiered ? 'tiered' : 'backed up')
}

const topicColumns: readonly Column<BucketTopic>[] = [
  {
    title: 'Topic',
    cell: ({ name }) => link(name, 'topics', name),
    sort: ({ name }) => name,
    class: 'wide',
  },
  { title: 'State', cell: stateOf },
  sizeColumn('Local', 'localBytes'),
  sizeColumn('Remote', 'remoteBytes'),
  sizeColumn('Pending', 'pendingBytes'),
  {
    title: 'Behind',
    isNumber: true,
    cell: ({ lagMs }) => (lagMs === null ? '–' : duration(lagMs)),
    sort: ({ lagMs }) => lagMs,
  },
]

const deletedColumns: readonly Column<DeletedTopic>[] = [
  { title: 'Topic', cell: ({ name }) => nameOf(name), class: 'wide' },
  { title: 'Id', isExtra: true, cell: ({ topicId }) => topicId },
  { title: 'By', cell: ({ cause }) => cause || 'deletion' },
  { title: 'Remote', isNumber: true, cell: ({ remoteBytes }) => size(remoteBytes) },
  { title: 'Deleted', isExtra: true, cell: ({ deletedAtMs }) => time(deletedAtMs, Date.now()) },
  {
    title: 'Kept until',
    cell: ({ expiresAtMs: atMs }) =>
      atMs === Number.MAX_SAFE_INTEGER ? 'no limit' : time(atMs, Date.now()),
  },
]
