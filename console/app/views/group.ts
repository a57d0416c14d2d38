// The page of one group: members, assigned partitions, and lag by partition and over time.

import { h, type JSX } from 'preact'
import { useState } from 'preact/hooks'
import type {
  ConfigRow,
  GroupPartition,
  GroupView,
  History,
  QueueDescription,
  StoredQueue,
} from '../../model.ts'
import { goTo, pathTo } from '../address.ts'
import { Chart } from '../parts/chart.ts'
import { Dialog, useDialog } from '../parts/dialog.ts'
import {
  empty,
  failure,
  link,
  loading,
  name as nameOf,
  notKnown,
  ribbon,
  type Stat,
  stats,
  tabs,
  useTitle,
  whileFresh,
} from '../parts/elements.ts'
import { warning } from '../parts/preview.ts'
import { useScheduleStats } from '../parts/schedules.ts'
import { queueStats, useStoredQueues } from '../parts/stored-queues.ts'
import { Table } from '../parts/table.ts'
import { send, useApi } from '../server.ts'
import { count, counted, lagText, lagTrend, short, visible } from '../text/format.ts'
import { uncommittedText } from '../text/words.ts'
import { groupState } from './groups.ts'
import { MoveOffsets } from './move-offsets.ts'
import { Settings } from './settings.ts'

const freshMs = 5_000

const standInText =
  "The one member stands for all of the group's RocketMQ consumers, which divide the partitions " +
  'among themselves. mqadmin consumerConnection lists them.'

/** Of a share group's messages; the dead ones are shown with their letters. */
const states = [
  { key: 'ready', title: 'Ready' },
  { key: 'locked', title: 'Unacked' },
  { key: 'held', title: 'Delayed' },
] as const

export interface GroupProps {
  readonly name: string
  readonly part: string | undefined
  readonly mayChange: boolean
}

export function Group({ name, part = 'partitions', mayChange }: GroupProps): JSX.Element {
  useTitle(name)
  const path = `/api${pathTo('groups', name)}`
  const { data, error, reload } = useApi<GroupView>(path, freshMs)
  const series = `lag:${name}`
  const history = useApi<History>(`/api/history?series=${encodeURIComponent(series)}`, freshMs)
  const { dialog, open } = useDialog()
  const stored = useStoredQueues({ group: name, isLikely: false })
  const [queue] = stored.queues
  const isIdle = data?.members.length === 0
  // Not opened with `open`, which keeps the initial props: the dialog must see members leave.
  const [isMoving, setMoving] = useState(false)
  const move = () => setMoving(true)
  const remove = () => open((onClose) => h(DeleteGroup, { name, onClose }))
  return h(
    'div',
    null,
    h(
      'div',
      { class: 'title' },
      h('h1', null, h('a', { href: '/groups', class: 'parent' }, 'Consumer groups'), nameOf(name)),
      data === undefined ? null : groupState(data.state, queue !== undefined),
      h('span', { class: 'space' }),
      // The cluster neither resets nor deletes the group of a queue.
      mayChange && data !== undefined && stored.isSettled && queue === undefined
        ? [
            data.operations?.includes('Read') === false
              ? null
              : h('button', { type: 'button', onClick: move }, 'Reset offsets'),
            isIdle && data.operations?.includes('Delete') !== false
              ? h(
                  'button',
                  { type: 'button', class: 'quiet danger-text', onClick: remove },
                  'Delete',
                )
              : null,
          ]
        : null,
    ),
    failure(error ?? (data === undefined ? undefined : history.error)),
    data === undefined
      ? error === undefined
        ? loading()
        : null
      : h(Summary, { group: data, queue, history: history.data, series }),
    data === undefined ? null : partOf(data, part, mayChange),
    isMoving
      ? h(MoveOffsets, { group: name, isIdle, onClose: () => setMoving(false), onDone: reload })
      : null,
    dialog,
  )
}

interface SummaryProps {
  readonly group: GroupView
  readonly queue: StoredQueue | undefined
  readonly history: History | undefined
  readonly series: string
}

function Summary({ group, queue, history, series }: SummaryProps): JSX.Element {
  const { backlog, partitions: all, lagPerSecond: perSecond } = group
  const { lag = 0, isPartial = false } = group.lag ?? {}
  const isKnown = group.lag !== null
  const topics = new Set(all.map(({ topic }) => topic))
  const isJobQueue = group.type.toLowerCase() === 'share' && topics.size === 1
  const schedules = useScheduleStats(isJobQueue ? all[0]?.topic : undefined)
  const jobQueue = queue ? undefined : [...topics].find((one) => group.groupId === `${one}.queue`)
  const queuePath = queue ? `/api${pathTo('queues', queue.vhost, queue.name)}` : null
  const consumers = useApi<QueueDescription>(queuePath, freshMs).data?.queue.consumers
  const hasMembers = group.members.length > 0 || (queue !== undefined && consumers !== 0)
  return h(
    'div',
    null,
    stats([
      ...queueStats(queue ? [queue] : []),
      {
        label: 'Lag',
        value: isKnown ? lagText({ lag, isPartial }) : '–',
        tone: isPartial ? 'warn' : isKnown && lag === 0 ? 'good' : 'quiet',
      },
      ...(backlog === null
        ? []
        : states.map(({ title, key }) => ({ label: title, value: count(backlog[key]) }))),
      ...(group.deadLetters === null ? [] : [deadLetters(group.deadLetters, backlog?.dead ?? 0)]),
      ...(jobQueue ? [{ label: 'Jobs', value: link('By state', 'topics', jobQueue, 'jobs') }] : []),
      ...schedules,
      {
        label: 'Lag trend',
        value: isKnown ? whileFresh(lagTrend({ lag, isPartial, perSecond, hasMembers })) : '–',
      },
      ...(queue
        ? [
            {
              label: 'Queue consumers',
              value: consumers === undefined ? notKnown : count(consumers),
            },
          ]
        : []),
      { label: queue ? 'Kafka members' : 'Members', value: count(group.members.length) },
      { label: 'Topics', value: count(topics.size) },
      { label: 'Type', value: visible(group.type === '' ? 'Consumer' : group.type) },
      ...(group.protocol === '' ? [] : [{ label: 'Assignor', value: visible(group.protocol) }]),
      {
        label: 'Coordinator',
        value: link(`Broker ${group.coordinator}`, 'nodes', group.coordinator),
      },
    ]),
    group.protocol === 'rocketmq' ? h('p', { class: 'hint' }, standInText) : null,
    group.lag?.deletedUnread
      ? h(
          'p',
          { class: 'failure' },
          `Deleted before the group read them: ${counted(group.lag.deletedUnread, 'message')}.`,
        )
      : null,
    group.lag?.uncommitted ? h('p', { class: 'hint' }, uncommittedText(group.lag)) : null,
    h(Chart, {
      title: 'Lag',
      history,
      format: short,
      lines: [{ series, label: 'messages', color: '--lag' }],
    }),
  )
}

/** `coming`: messages that are given up, and whose letters are not written yet. */
function deadLetters(
  { topic, records, letters }: NonNullable<GroupView['deadLetters']>,
  coming: number,
): Stat {
  const most = records === null ? 'missing or unreadable' : `up to ${count(records + coming)}`
  const many = letters === null ? most : count(letters + coming)
  const value = h('span', null, link(topic, 'topics', topic), ` ${many}`)
  return { label: 'Dead letters', value, tone: records === null ? 'warn' : 'quiet' }
}

function partOf(group: GroupView, part: string, mayChange: boolean): JSX.Element {
  return h(
    'div',
    null,
    tabs(
      [
        { id: 'partitions', title: 'Partitions', count: group.partitions.length },
        { id: 'members', title: 'Members', count: group.members.length },
        { id: 'settings', title: 'Configuration' },
      ],
      part,
      pathTo('groups', group.groupId),
    ),
    part === 'partitions' ? partitions(group) : null,
    part === 'members' ? members(group) : null,
    part === 'settings' ? h(GroupSettings, { group, mayChange }) : null,
  )
}

/** The configs for the group's type. A classic group has none: its members send their own. */
function GroupSettings({
  group: { groupId, type },
  mayChange,
}: {
  readonly group: GroupView
  readonly mayChange: boolean
}): JSX.Element | null {
  const path = `/api${pathTo('configs', 'group', groupId)}`
  const { data, error, reload } = useApi<readonly ConfigRow[]>(path)
  if (data === undefined) return error === undefined ? loading() : failure(error)
  const kind = type.toLowerCase()
  const configs = data.filter(({ name: one }) => {
    return one.startsWith(`${kind}.`) || (kind === 'share' && one.startsWith('errors.'))
  })
  if (configs.length === 0 && data.length > 0) {
    return empty(
      'This type of group has no configuration on the cluster.',
      'Configs such as session.timeout.ms are set in its consumers.',
    )
  }
  return h(Settings, { type: 'group', name: groupId, configs, mayChange, onDone: reload })
}

function partitions({ partitions: all, members: there, type }: GroupView): JSX.Element {
  if (all.length === 0)
    return empty(
      'No committed offsets or assigned partitions.',
      'They appear when a member starts to consume.',
    )
  const client = new Map(there.map(({ memberId, clientId }) => [memberId, clientId]))
  const most = Math.max(1, ...all.map(({ lag }) => lag ?? 0))
  return h(Table<GroupPartition>, {
    label: 'Group partitions',
    rows: all,
    keyOf: ({ topic, partition }) => `${topic}-${partition}`,
    columns: [
      {
        title: 'Topic',
        cell: ({ topic }) => link(topic, 'topics', topic),
        sort: ({ topic }) => topic,
        class: 'wide',
      },
      {
        title: 'Partition',
        cell: ({ partition }) => partition,
        sort: ({ partition }) => partition,
      },
      {
        title: 'Assigned member',
        isExtra: true,
        cell: ({ memberId }) =>
          memberId === null
            ? h('i', { class: 'none' }, 'unassigned')
            : visible(client.get(memberId) ?? memberId),
        sort: ({ memberId }) => memberId,
      },
      {
        title: type.toLowerCase() === 'share' ? 'Start offset' : 'Committed offset',
        isNumber: true,
        isExtra: true,
        cell: ({ committed }) => (committed === null ? '–' : count(committed)),
        sort: ({ committed }) => committed,
      },
      {
        title: 'End offset',
        isNumber: true,
        isExtra: true,
        cell: ({ end }) => (end === null ? '–' : count(end)),
        sort: ({ end }) => end,
      },
      {
        title: 'Lag',
        isNumber: true,
        cell: lagCell,
        sort: ({ lag }) => lag,
      },
      ...(all.some(({ backlog }) => backlog !== null) ? states : []).map(({ key, title }) => ({
        title,
        isNumber: true,
        isExtra: true,
        cell: ({ backlog }: GroupPartition) => (backlog === null ? '–' : count(backlog[key])),
        sort: ({ backlog }: GroupPartition) => backlog?.[key] ?? null,
      })),
      {
        title: 'Distribution',
        class: 'share',
        cell: ({ lag }) => ribbon([{ share: (lag ?? 0) / most, kind: 'lag' }]),
      },
    ],
  })
}

function lagCell({ lag, lagMax, isUnread }: GroupPartition): string {
  if (isUnread) return notKnown
  if (lagMax !== null) return `up to ${count(lagMax)}`
  return lag === null ? '–' : count(lag)
}

function members({ members: all }: GroupView): JSX.Element {
  if (all.length === 0)
    return empty('No active members.', 'The group keeps its offsets and resumes from them.')
  return h(Table<GroupView['members'][number]>, {
    label: 'Members',
    rows: all,
    keyOf: ({ memberId }) => memberId,
    columns: [
      {
        title: 'Client ID',
        cell: ({ clientId }) => nameOf(clientId),
        sort: ({ clientId }) => clientId,
      },
      { title: 'Host', cell: ({ host }) => nameOf(host), sort: ({ host }) => host },
      {
        title: 'Partitions',
        isNumber: true,
        cell: ({ partitions: owned }) => count(owned),
        sort: ({ partitions: owned }) => owned,
      },
      {
        title: 'Member ID',
        isExtra: true,
        class: 'wide',
        cell: ({ memberId, instanceId }) => nameOf(instanceId ?? memberId),
      },
    ],
  })
}

function DeleteGroup({
  name,
  onClose,
}: {
  readonly name: string
  readonly onClose: () => void
}): JSX.Element {
  const { data: effects, error } = useApi<string[]>(`/api${pathTo('groups', name)}/deletion`)
  return h(Dialog, {
    title: `Delete group ${visible(name)}`,
    action: 'Delete group',
    preview: [
      h('p', null, 'The group will be deleted, with all that it remembers of its progress.'),
      effects?.map(warning) ?? (error === undefined ? loading() : failure(error)),
    ],
    isReady: effects !== undefined || error !== undefined,
    isDanger: true,
    onClose,
    onAction: async () => {
      await send(`/api${pathTo('groups', name)}`, {}, 'DELETE')
      goTo('/groups')
    },
  })
}
