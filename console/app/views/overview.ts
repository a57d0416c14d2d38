// The Overview page: the cluster's health in one sentence, problems with their fixes, charts of the
// last hours, the nodes, the doctor's findings, and recent events.

import { h, type JSX } from 'preact'
import type {
  Event,
  Findings,
  History,
  LastingProblem,
  LoadView,
  Overview as View,
} from '../../model.ts'
import { Chart } from '../parts/chart.ts'
import {
  failure,
  link,
  loading,
  ribbon,
  sentence,
  state,
  type Tone,
  useTitle,
  whileFresh,
} from '../parts/elements.ts'
import { lazyView } from '../parts/lazy-view.ts'
import { Table } from '../parts/table.ts'
import { ServerError } from '../response.ts'
import { type Loaded, useApi } from '../server.ts'
import { count, duration, short, size, time, visible } from '../text/format.ts'

const FindingList = lazyView(async () => (await import('./findings.ts')).FindingList)

const freshMs = 5_000
/** Brokers take a sample no more often. */
const loadFreshMs = 10_000
/** The age from which a survey is dated; those of a large cluster are far apart. */
const reportedAgeMs = 30_000

export function Overview(): JSX.Element {
  useTitle('Overview')
  const { data, error } = useApi<View>('/api/overview', freshMs)
  const series = ['recordsIn', 'recordsOut', 'bytesIn', 'bytesOut', 'lag', 'lagAtLeast', 'disk']
    .map((one) => `series=${one}`)
    .join('&')
  const history = useApi<History>(data === undefined ? null : `/api/history?${series}`, freshMs)
  // Only after the first view, which shows that this user may describe the cluster.
  const findings = useApi<Findings>(history.data === undefined ? null : '/api/findings', freshMs)
  const load = useApi<LoadView>(history.data === undefined ? null : '/api/load', loadFreshMs)
  if (data === undefined) return error === undefined ? loading() : refused(error)
  return h(
    'div',
    { class: 'overview' },
    failure(error ?? (data.watchedSinceMs === null ? undefined : history.error)),
    whileFresh(
      headline(data, findings.data),
      h('section', { class: 'headline' }, h('h1', null, 'Cluster status unknown')),
    ),
    data.watchedSinceMs === null ? unwatched() : charts(history.data),
    h(
      'div',
      { class: 'columns' },
      h(
        'div',
        null,
        nodes(data, load.error === undefined ? load.data : undefined),
        first(data),
        risks(findings),
      ),
      changes(data),
    ),
  )
}

function refused(error: Error): JSX.Element {
  const isForbidden = error instanceof ServerError && error.status === 403
  return h(
    'div',
    null,
    h('h1', null, 'Overview'),
    failure(error),
    !isForbidden
      ? null
      : h(
          'p',
          { class: 'hint' },
          'The overview needs the Describe permission on the cluster. You can still open your ',
          h('a', { href: '/topics' }, 'topics'),
          ' and ',
          h('a', { href: '/groups' }, 'groups'),
          '.',
        ),
  )
}

function headline(
  {
    problems,
    health,
    internalTopics,
    nodes,
    groups,
    mayLackGroups,
    reassigning,
    hints,
    watchedSinceMs,
    surveyedMs,
  }: View,
  findings: Findings | undefined,
): JSX.Element {
  const critical = findings?.diagnosis?.findings.filter(({ severity }) => severity === 'critical')
  const brokers = nodes.filter(({ roles }) => roles.includes('broker'))
  const nodeCount = new Set(brokers.map(nodeOf)).size
  const onNodes = nodeCount < brokers.length ? ` on ${plural(nodeCount, 'node')}` : ''
  const ageMs = Date.now() - surveyedMs
  const facts = [
    plural(brokers.length, 'broker') + onNodes,
    plural(health.topics - internalTopics, 'topic') +
      (internalTopics === 0 ? '' : ` (and ${count(internalTopics)} internal)`),
    plural(health.partitions, 'partition'),
    mayLackGroups
      ? groups === 0
        ? 'groups unknown'
        : `at least ${plural(groups, 'group')}`
      : plural(groups, 'group'),
    ...(reassigning > 0 ? [`${plural(reassigning, 'partition')} being reassigned`] : []),
    ...(ageMs > reportedAgeMs ? [`as of ${duration(ageMs)} ago`] : []),
  ].join(' · ')
  const isWell = problems.length === 0
  const title = isWell ? 'Cluster is healthy' : sentence(problems[0]?.text ?? '').replace(/\.$/, '')
  return h(
    'section',
    { class: `headline ${isWell ? 'good' : 'bad'}`, 'aria-live': 'polite' },
    h('h1', null, title),
    h('p', { class: 'facts' }, facts),
    isWell
      ? null
      : h(
          'ul',
          { class: 'problems' },
          problems.map((one) => problemOf(one, watchedSinceMs)),
        ),
    isWell && critical?.length
      ? h(
          'p',
          { class: 'bad' },
          `But there ${critical.length === 1 ? 'is' : 'are'} `,
          h('a', { href: '#findings' }, plural(critical.length, 'critical risk')),
          '.',
        )
      : null,
    hints.map((hint) => h('p', { key: hint, class: 'hint' }, visible(hint))),
  )
}

function risks({ data, error, reload }: Loaded<Findings>): JSX.Element {
  return h(
    'section',
    { id: 'findings', tabIndex: -1 },
    h('h2', null, 'Risks'),
    failure(error),
    data && h(FindingList, { findings: data, reload }),
  )
}

function problemOf(
  { key, text, fix, link: path, sinceMs, isOlder }: LastingProblem,
  watchedMs: number | null,
): JSX.Element {
  const lasts = duration(Date.now() - sinceMs)
  const since = watchedMs === null ? '' : isOlder ? `for at least ${lasts}` : `for ${lasts}`
  return h(
    'li',
    { key },
    h('b', null, visible(sentence(text))),
    h('span', { class: 'since' }, since),
    path === null
      ? null
      : h('a', { href: path }, path.startsWith('/nodes') ? 'Show broker' : 'Show partitions'),
    h('p', null, fix),
  )
}

function plural(value: number, what: string): string {
  return `${count(value)} ${what}${value === 1 ? '' : 's'}`
}

function unwatched(): JSX.Element {
  return h(
    'p',
    { class: 'hint' },
    'To get charts, give the console its own user: set sasl.username and sasl.password in the file of --command-config.',
  )
}

const perSecond = (value: number) => `${short(value)}/s`

function charts(history: History | undefined): JSX.Element {
  return h(
    'section',
    { class: 'charts', 'aria-label': 'Charts' },
    h(Chart, {
      title: 'Message rate',
      history,
      format: perSecond,
      lines: [
        { series: 'recordsIn', label: 'in', color: '--in' },
        { series: 'recordsOut', label: 'out', color: '--out' },
      ],
    }),
    h(Chart, {
      title: 'Throughput',
      history,
      format: (value) => `${size(value)}/s`,
      lines: [
        { series: 'bytesIn', label: 'in', color: '--in' },
        { series: 'bytesOut', label: 'out (est.)', color: '--out' },
      ],
    }),
    h(Chart, {
      title: 'Consumer lag',
      history,
      format: short,
      lines: [
        { series: 'lag', label: 'messages', color: '--lag' },
        ...(history?.series.lagAtLeast?.some(Boolean)
          ? [{ series: 'lagAtLeast', label: 'or more', color: '--disk' } as const]
          : []),
      ],
    }),
    h(Chart, {
      title: 'Disk usage',
      history,
      format: size,
      lines: [{ series: 'disk', label: 'used', color: '--disk' }],
    }),
  )
}

const tones: Readonly<Record<View['nodes'][number]['state'], Tone>> = {
  up: 'good',
  fenced: 'bad',
  down: 'bad',
  controller: 'quiet',
}

function nodeOf({ id, parentNodeId }: View['nodes'][number]): number {
  return parentNodeId ?? id
}

function nodes({ nodes: all, disks, controller }: View, load: LoadView | undefined): JSX.Element {
  const cpu = new Map(load?.brokers.map(({ id, cpuFraction }) => [id, cpuFraction]))
  const cpuColumn = {
    title: 'CPU',
    isNumber: true,
    isExtra: true,
    cell: ({ id }: { id: number }) =>
      cpu.has(id) ? `${Math.round(100 * (cpu.get(id) ?? 0))}%` : '–',
    sort: ({ id }: { id: number }) => cpu.get(id) ?? -1,
  }
  const hasFurtherBrokers = all.some((one) => nodeOf(one) !== one.id)
  const { state: balance = 'calm', message = '' } = load?.status ?? {}
  const disk = new Map(disks.map((one) => [one.broker, one]))
  return h(
    'section',
    null,
    h('h2', null, 'Nodes'),
    h(Table<View['nodes'][number]>, {
      label: 'Nodes',
      rows: all,
      keyOf: ({ id }) => String(id),
      columns: [
        ...(hasFurtherBrokers ? [{ title: 'Node', cell: nodeOf, sort: nodeOf }] : []),
        {
          title: hasFurtherBrokers ? 'Broker' : 'Node',
          cell: ({ id, roles }) => (roles.includes('broker') ? link(String(id), 'nodes', id) : id),
          sort: ({ id }) => id,
        },
        {
          title: 'Status',
          cell: (node) => [
            state(tones[node.state], node.state),
            node.id === controller ? h('span', { class: 'tag' }, 'active controller') : null,
          ],
        },
        {
          title: 'Address',
          isExtra: true,
          cell: ({ address }) => h('span', { class: 'name' }, address),
        },
        ...(cpu.size === 0 ? [] : [cpuColumn]),
        {
          title: 'Leader partitions',
          isNumber: true,
          cell: ({ leaders }) => count(leaders),
          sort: ({ leaders }) => leaders,
        },
        {
          title: 'Out-of-sync replicas',
          isNumber: true,
          cell: ({ outOfSync }) =>
            outOfSync === 0
              ? h('span', { class: 'none' }, '0')
              : h('b', { class: 'bad' }, count(outOfSync)),
          sort: ({ outOfSync }) => outOfSync,
        },
        {
          title: 'Disk usage',
          isExtra: true,
          class: 'disk',
          cell: ({ id }) => diskOf(disk.get(id)),
        },
      ],
    }),
    balance === 'calm' || balance === 'off' ? null : h('p', { class: 'hint' }, visible(message)),
  )
}

/** The busiest topics, and the groups with the largest lag and with dead letters. */
function first({ busiest, behind, dead, rates, isLagWhole }: View): JSX.Element {
  const none = (text: string | null) => {
    return h('p', { class: 'muted' }, whileFresh(text ?? 'Unknown.', 'Unknown.'))
  }
  const most = busiest[0]?.recordsIn ?? 1
  const worst = Math.max(1, ...behind.map(({ lagMax }) => lagMax))
  return h(
    'div',
    { class: 'pair' },
    h(
      'section',
      null,
      h('h2', null, 'Busiest topics'),
      busiest.length === 0 ? none(rates === null ? null : 'No incoming messages.') : null,
      h(
        'ol',
        { class: 'ranks' },
        busiest.map(({ name, recordsIn }) =>
          h(
            'li',
            { key: name },
            link(name, 'topics', name),
            ribbon([{ share: recordsIn / most, kind: 'in' }]),
            h('span', { class: 'number' }, perSecond(recordsIn)),
          ),
        ),
      ),
    ),
    h(
      'section',
      null,
      h('h2', null, 'Groups with the highest lag'),
      behind.length === 0 ? none(isLagWhole ? 'No group has lag.' : null) : null,
      h(
        'ol',
        { class: 'ranks' },
        behind.map(({ groupId, lag, isPartial, lagMax }) =>
          h(
            'li',
            { key: groupId },
            link(groupId, 'groups', groupId),
            ribbon([{ share: lagMax / worst, kind: 'lag' }]),
            h(
              'span',
              { class: 'number' },
              lagMax > lag
                ? `${count(lag)} to ${count(lagMax)}`
                : `${isPartial ? '≥ ' : ''}${count(lag)}`,
            ),
          ),
        ),
      ),
    ),
    dead.length === 0 ? null : deadLetters(dead),
  )
}

function deadLetters(dead: View['dead']): JSX.Element {
  const most = dead[0]?.letters ?? 1
  return h(
    'section',
    null,
    h('h2', null, 'Dead letters and dead jobs'),
    h(
      'ol',
      { class: 'ranks' },
      dead.map(({ groupId, letters }) =>
        h(
          'li',
          { key: groupId },
          link(groupId, 'groups', groupId),
          ribbon([{ share: letters / most, kind: 'lag' }]),
          h('span', { class: 'number' }, count(letters)),
        ),
      ),
    ),
  )
}

function diskOf(disk: View['disks'][number] | undefined): JSX.Element | string {
  if (disk === undefined) return '–'
  const { usedBytes, usableBytes } = disk
  if (usableBytes === null) return size(usedBytes)
  const share = usedBytes / Math.max(1, usedBytes + usableBytes)
  return h(
    'span',
    { class: 'use' },
    ribbon([{ share, kind: share > 0.85 ? 'full' : 'data' }]),
    `${size(usedBytes)}, ${size(usableBytes)} free`,
  )
}

function changes({ events, watchedSinceMs }: View): JSX.Element {
  const since = watchedSinceMs === null ? null : time(watchedSinceMs, Date.now())
  return h(
    'section',
    { class: 'events' },
    h('h2', null, 'Recent events'),
    events.length === 0
      ? h(
          'p',
          { class: 'muted' },
          since === null
            ? 'Events need the console’s own user, as charts do.'
            : whileFresh(`No events since ${since}.`, 'Unknown.'),
        )
      : h('ol', null, events.slice(0, 30).map(changeOf)),
  )
}

function changeOf({ timeMs, kind, text, link: path }: Event, index: number): JSX.Element {
  const shown = visible(sentence(text).replace(/\.$/, ''))
  return h(
    'li',
    { key: `${timeMs}-${index}`, class: kind },
    h('time', null, time(timeMs, Date.now())),
    path === null ? h('span', null, shown) : h('a', { href: path }, shown),
  )
}
