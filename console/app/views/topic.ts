// The page of one topic, with tabs for its records, partitions, readers, settings and access, and
// for its jobs, its undelivered records, its schedules and its table if it can have any.

import { h, type JSX } from 'preact'
import { useState } from 'preact/hooks'
import type { History, PartitionRow, StoredQueue, TopicView } from '../../model.ts'
import { goTo, pathTo } from '../address.ts'
import { Chart } from '../parts/chart.ts'
import { useDialog } from '../parts/dialog.ts'
import {
  empty,
  failure,
  link,
  loading,
  name as nameOf,
  notKnown,
  ribbon,
  stats,
  tabs,
  useTitle,
  whileFresh,
} from '../parts/elements.ts'
import { Schedules } from '../parts/schedules.ts'
import { queueStats, useStoredQueues } from '../parts/stored-queues.ts'
import { type Column, Table } from '../parts/table.ts'
import { useApi } from '../server.ts'
import { count, lagText, short, size } from '../text/format.ts'
import { retentionText } from '../text/words.ts'
import { Held } from './held.ts'
import { Jobs } from './jobs.ts'
import { placeColumns, sizeColumn } from './partitions.ts'
import { Purge } from './purge.ts'
import { Records } from './records.ts'
import { ChangeReplicas, Reassignments } from './replicas.ts'
import { Settings } from './settings.ts'
import { TopicAccess } from './topic-access.ts'
import { AddPartitions, DeleteTopic } from './topic-changes.ts'
import { TopicTable } from './topic-table.ts'

export interface TopicProps {
  readonly name: string
  readonly part: string | undefined
  readonly query: URLSearchParams
  readonly mayChange: boolean
}

const freshMs = 10_000

export function Topic({ name, part = 'records', query, mayChange }: TopicProps): JSX.Element {
  useTitle(name)
  const path = `/api${pathTo('topics', name)}`
  const { data, error, reload } = useApi<TopicView>(path, freshMs)
  const { dialog, open } = useDialog()
  const { queues } = useStoredQueues(data ? { topic: name, isLikely: mayBeOfQueue(data) } : null)
  // The key of the tabs that load their own data, so that they load it again after a change.
  const [key, setChanges] = useState(0)
  if (data === undefined && error !== undefined) {
    return h(
      'div',
      null,
      title(name),
      failure(error),
      h('p', null, h('a', { href: '/topics' }, 'All topics')),
    )
  }
  const changed = () => {
    reload()
    setChanges((old) => old + 1)
  }
  return h(
    'div',
    null,
    h(
      'div',
      { class: 'title' },
      title(name),
      h('span', { class: 'space' }),
      mayChange && data !== undefined ? actions(data, queues, open, changed) : null,
    ),
    data === undefined ? loading() : summary(data, queues),
    tabs(
      [
        { id: 'records', title: 'Messages' },
        ...(part === 'jobs' || hasJobs(data) ? [{ id: 'jobs', title: 'Jobs' }] : []),
        ...(part === 'held' || holdsBack(data) ? [{ id: 'held', title: 'Delayed' }] : []),
        ...(part === 'schedules' || hasSchedules(data)
          ? [{ id: 'schedules', title: 'Schedules' }]
          : []),
        ...(part === 'table' || hasTable(data) ? [{ id: 'table', title: 'Table' }] : []),
        { id: 'partitions', title: 'Partitions', count: data?.partitions.length ?? 0 },
        { id: 'readers', title: 'Consumers', ...(data?.readers && { count: data.readers.length }) },
        { id: 'settings', title: 'Configuration' },
        { id: 'access', title: 'ACLs' },
      ],
      part,
      pathTo('topics', name),
    ),
    failure(error),
    part === 'records'
      ? h(Records, {
          key,
          topic: name,
          partitions: data?.partitions.length ?? 1,
          query,
          mayChange: mayChange && has(data, 'Write'),
          hasRegistry: data?.hasRegistry === true,
        })
      : null,
    part === 'jobs'
      ? h(Jobs, { key, topic: name, query, mayChange: mayChange && has(data, 'Write') })
      : null,
    part === 'held'
      ? h(Held, { key, topic: name, query, mayChange: mayChange && has(data, 'Write') })
      : null,
    part === 'schedules' ? h(Schedules, { key, topic: name }) : null,
    part === 'table' ? h(TopicTable, { key, topic: name }) : null,
    part === 'partitions'
      ? h(Reassignments, { key, topic: name, mayChange, onDone: reload })
      : null,
    part === 'partitions' && data !== undefined ? h(Partitions, { topic: data }) : null,
    part === 'readers' && data !== undefined ? readers(data) : null,
    part === 'settings' && data !== undefined
      ? h(Settings, {
          type: 'topic',
          name,
          configs: data.configs,
          mayChange: mayChange && has(data, 'AlterConfigs'),
          onDone: reload,
        })
      : null,
    part === 'access' ? h(TopicAccess, { topic: name }) : null,
    dialog,
  )
}

function has(topic: TopicView | undefined, operation: string): boolean {
  return topic?.operations?.includes(operation) !== false
}

type Open = ReturnType<typeof useDialog>['open']

function actions(
  topic: TopicView,
  queues: readonly StoredQueue[],
  open: Open,
  onDone: () => void,
): JSX.Element[] {
  const { name, readers: groups } = topic
  const partitions = topic.partitions.length
  const button = (text: string, dialog: Parameters<Open>[0], tone = '') => {
    return h(
      'button',
      { type: 'button', class: `quiet ${tone}`, onClick: () => open(dialog) },
      text,
    )
  }
  const reassigned = () => {
    onDone()
    goTo(pathTo('topics', name, 'partitions'))
  }
  const replicas = button('Change replicas', (onClose) =>
    h(ChangeReplicas, { topic, onClose, onDone: reassigned }),
  )
  if (topic.isInternal) return [replicas]
  const grow = button('Add partitions', (onClose) =>
    h(AddPartitions, { name, partitions, onClose, onDone }),
  )
  const mayGrow = has(topic, 'Alter') && !queues.some(({ ownsTopic }) => ownsTopic)
  const harmless = mayGrow ? [grow, replicas] : [replicas]
  if (!has(topic, 'Delete')) return harmless
  return [
    ...harmless,
    button(
      'Purge',
      (onClose) => h(Purge, { topic: name, partitions, onClose, onDone }),
      'danger-text',
    ),
    button(
      'Delete',
      (onClose) =>
        h(DeleteTopic, {
          name,
          messages: messagesIn(topic.partitions),
          readers: groups ?? [],
          isTiered: topic.tiers !== null,
          onClose,
        }),
      'danger-text',
    ),
  ]
}

/** The topics that queues and streams create have this config of their own, and few others do. */
function mayBeOfQueue({ configs }: TopicView): boolean {
  return configs.some(({ name, value, source }) => {
    return name === 'compression.type' && value === 'producer' && source === 'topic'
  })
}

function holdsBack(topic: TopicView | undefined): boolean {
  return (topic?.configs ?? []).some(({ name, value }) =>
    name === 'queue.enable' ? value === 'true' : name === 'delivery.target' && Boolean(value),
  )
}

function hasJobs(topic: TopicView | undefined): boolean {
  const valueOf = (config: string) => topic?.configs?.find(({ name }) => name === config)?.value
  const groups = valueOf('queue.groups')?.split(',') ?? []
  return valueOf('queue.enable') === 'true' && groups.includes(`${topic?.name}.queue`)
}

function hasSchedules(topic: TopicView | undefined): boolean {
  return (topic?.configs ?? []).some(({ name, value }) => name === 'queue.schedules' && value)
}

/** A table that was turned off is still there, until it is dropped. */
function hasTable(topic: TopicView | undefined): boolean {
  return (topic?.configs ?? []).some(({ name, source }) => {
    return name === 'table.enable' && source === 'topic'
  })
}

function title(name: string): JSX.Element {
  return h('h1', null, h('a', { href: '/topics', class: 'parent' }, 'Topics'), nameOf(name))
}

function summary(
  { partitions, configs, tiers }: TopicView,
  queues: readonly StoredQueue[],
): JSX.Element {
  const sum = (of: (one: PartitionRow) => number | null) => {
    return partitions.reduce((total, one) => total + (of(one) ?? 0), 0)
  }
  const config = (name: string) => configs.find((one) => one.name === name)?.value ?? null
  const behind = partitions.filter(({ isr, replicas, end }) => {
    return end === null || isr.length < replicas.length
  }).length
  // A partition that cannot be read is missing from the sums.
  const least = (isWhole: boolean) => (isWhole ? '' : 'at least ')
  const sized = partitions.filter(({ bytes }) => bytes !== null).length
  const bytes = least(sized === partitions.length) + size(sum((one) => one.bytes))
  const tier = (label: string, tierBytes: number) => {
    return { label, value: least(tiers?.reportedCount === partitions.length) + size(tierBytes) }
  }
  return stats([
    ...queueStats(queues),
    { label: 'Messages', value: messagesIn(partitions) ?? notKnown },
    ...(sized > 0 && !tiers ? [{ label: 'Size', value: bytes }] : []),
    ...(tiers ? [tier('Local', tiers.localBytes), tier('Remote', tiers.remoteBytes)] : []),
    { label: 'Replicas', value: Math.min(...partitions.map(({ replicas }) => replicas.length)) },
    {
      label: 'Partitions in sync',
      value: whileFresh(
        behind === 0 ? 'all' : `${partitions.length - behind} of ${partitions.length}`,
      ),
      tone: behind === 0 ? 'quiet' : 'warn',
    },
    ...(config('delivery.target')
      ? [
          {
            label: 'Delivers to',
            value: link(config('delivery.target') ?? '', 'topics', config('delivery.target') ?? ''),
          },
        ]
      : []),
    {
      label: config('queue.groups') ? 'Retention of finished messages' : 'Retention',
      value: retentionText({
        policy: config('cleanup.policy'),
        ms: config('retention.ms'),
        bytes: config('retention.bytes'),
      }),
    },
  ])
}

function Partitions({ topic }: { readonly topic: TopicView }): JSX.Element {
  const series = `topic:${topic.name}`
  const history = useApi<History>(`/api/history?series=${encodeURIComponent(series)}`, freshMs)
  const most = Math.max(1, ...topic.partitions.map(({ start, end }) => (end ?? 0) - (start ?? 0)))
  return h(
    'div',
    null,
    failure(history.error),
    h(Chart, {
      title: 'Message rate',
      history: history.data,
      format: (value) => `${short(value)}/s`,
      lines: [{ series, label: 'in', color: '--in' }],
    }),
    h(Table<PartitionRow>, {
      label: 'Partitions',
      rows: topic.partitions,
      keyOf: ({ index }) => String(index),
      sorted: 'Partition',
      columns: [
        ...placeColumns,
        {
          title: 'Distribution',
          class: 'share',
          isExtra: true,
          cell: ({ start, end }) =>
            ribbon([{ share: ((end ?? 0) - (start ?? 0)) / most, kind: 'data' }]),
        },
        {
          title: 'Messages',
          isNumber: true,
          cell: ({ start, end }) => (end === null ? '–' : count(end - (start ?? 0))),
          sort: ({ start, end }) => (end === null ? null : end - (start ?? 0)),
        },
        {
          title: 'Start offset',
          isNumber: true,
          isExtra: true,
          cell: ({ start }) => (start === null ? '–' : count(start)),
          sort: ({ start }) => start,
        },
        {
          title: 'End offset',
          isNumber: true,
          isExtra: true,
          cell: ({ end }) => (end === null ? '–' : count(end)),
          sort: ({ end }) => end,
        },
        ...sizeColumns(topic),
      ],
    }),
  )
}

function sizeColumns({ tiers }: TopicView): Column<PartitionRow>[] {
  if (tiers === null) return [sizeColumn]
  const reports = new Map(tiers.partitions.map((one) => [one.index, one]))
  const columns = [
    ['Local start', 'localStartOffset', count],
    ['Local', 'localBytes', size],
    ['Remote', 'remoteBytes', size],
  ] as const
  return columns.map(([title, field, format]) => ({
    title,
    isNumber: true,
    isExtra: field !== 'remoteBytes',
    cell: ({ index }) => {
      const report = reports.get(index)
      return report === undefined ? '–' : format(report[field])
    },
    sort: ({ index }) => reports.get(index)?.[field] ?? null,
  }))
}

function readers({ name, readers: all }: TopicView): JSX.Element {
  if (all === null) {
    return empty(
      'The consumers of this topic are unknown.',
      h('a', { href: '/groups' }, 'Each consumer group'),
      ' lists its topics.',
    )
  }
  if (all.length === 0) {
    return empty(
      'No consumer group reads this topic.',
      'Start one: ',
      h('code', null, `samsa consume --topic ${name} --group my-group`),
    )
  }
  return h(Table<NonNullable<TopicView['readers']>[number]>, {
    label: 'Consumers',
    rows: all,
    keyOf: ({ groupId }) => groupId,
    sorted: '-Lag',
    columns: [
      {
        title: 'Group',
        cell: ({ groupId }) => link(groupId, 'groups', groupId),
        sort: ({ groupId }) => groupId,
        class: 'wide',
      },
      {
        title: 'Partitions',
        isNumber: true,
        cell: ({ partitions }) => count(partitions),
        sort: ({ partitions }) => partitions,
      },
      { title: 'Lag', isNumber: true, cell: lagText, sort: ({ lag }) => lag },
    ],
  })
}

/** Null if no partition can be read. */
function messagesIn(partitions: readonly PartitionRow[]): string | null {
  const known = partitions.flatMap(({ start, end }) =>
    start === null || end === null ? [] : end - start,
  )
  if (known.length === 0) return null
  const least = known.length < partitions.length ? 'at least ' : ''
  return least + count(known.reduce((sum, one) => sum + one, 0))
}
