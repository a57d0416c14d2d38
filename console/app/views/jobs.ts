// The jobs of a job queue by state, a panel with all of one job, and the dialog that retries,
// promotes or removes it. The state, the page and the job are in the URL.

import { h, type JSX } from 'preact'
import type { GroupView, JobChange, JobPage, JobState, JobView, ListedState } from '../../model.ts'
import { pathTo, setQuery } from '../address.ts'
import { Dialog, useDialog } from '../parts/dialog.ts'
import {
  empty,
  failure,
  loading,
  name as nameOf,
  state,
  stats,
  type Tone,
} from '../parts/elements.ts'
import { type Column, Table } from '../parts/table.ts'
import { useTyped } from '../parts/typed.ts'
import { send, useApi } from '../server.ts'
import { fromBase64, textOf } from '../text/bytes.ts'
import { count, duration, time, visible } from '../text/format.ts'

export interface JobsProps {
  readonly topic: string
  readonly query: URLSearchParams
  readonly mayChange: boolean
}

const freshMs = 3_000

const titles: Readonly<Record<ListedState, string>> = {
  waiting: 'Waiting',
  active: 'Active',
  delayed: 'Delayed',
  'waiting-children': 'Waiting for children',
  completed: 'Completed',
  failed: 'Failed',
}
const tones: Partial<Record<JobState, Tone>> = { completed: 'good', failed: 'bad', unknown: 'warn' }

const changes: Readonly<Record<JobChange, { readonly label: string; readonly effect: string }>> = {
  retry: { label: 'Retry', effect: 'The job is added again, with new attempts.' },
  promote: { label: 'Run now', effect: 'The job goes to a worker without waiting for its time.' },
  remove: {
    label: 'Remove',
    effect: 'The job is removed, and its id is free. This cannot be undone.',
  },
}

function changesOf({ state: now }: JobView): JobChange[] {
  if (now === 'failed') return ['retry', 'remove']
  if (now === 'delayed') return ['promote', 'remove']
  return now === 'active' ? [] : ['remove']
}

type Buttons = (job: JobView) => JSX.Element[]

export function Jobs({ topic, query, mayChange }: JobsProps): JSX.Element {
  const path = `/api${pathTo('topics', topic)}/jobs`
  const [shown, cursor, id] = [
    query.get('state') ?? 'waiting',
    query.get('cursor'),
    query.get('job'),
  ]
  const asked = new URLSearchParams({ state: shown, cursor: cursor ?? '' })
  const page = useApi<JobPage>(`${path}?${asked.toString()}`, freshMs)
  const one = useApi<JobView>(
    id === null ? null : `${path}/one?id=${encodeURIComponent(id)}`,
    freshMs,
  )
  const group = useApi<GroupView>(`/api${pathTo('groups', `${topic}.queue`)}`, freshMs)
  const mayPause = group.data?.operations?.includes('AlterConfigs') ?? true
  const { dialog, open } = useDialog()
  const act = async (job: JobView, change: JobChange) => {
    await send(`${path}/${change}`, { id: job.id })
    if (change === 'remove' && job.id === id) setQuery({ job: null })
    for (const { reload } of [page, one, group]) reload()
  }
  const buttons: Buttons = (job) =>
    (mayChange ? changesOf(job) : []).map((change) => {
      const { label, effect: preview } = changes[change]
      const isDanger = change === 'remove'
      const props = { title: `${label}: job ${visible(job.id)}`, action: label, preview, isDanger }
      const onClick = () =>
        open((onClose) => h(Dialog, { ...props, onClose, onAction: () => act(job, change) }))
      const tone = isDanger ? 'quiet danger-text' : 'quiet'
      return h('button', { type: 'button', class: tone, onClick }, label)
    })
  return h(
    'div',
    null,
    h(Pause, { path, mayChange: mayChange && mayPause }),
    h(Filter, { shown, id: id ?? '', group: group.data }),
    failure(page.error),
    h(
      'div',
      { class: id === null ? 'reading' : 'reading open' },
      h(
        'div',
        { class: 'list' },
        page.data === undefined ? !page.error && loading() : list(page.data, shown, buttons),
        cursor !== null && pageButton('First page', null),
        page.data?.cursor && pageButton('Next page', page.data.cursor),
      ),
      id !== null && panel(id, one, buttons),
    ),
    dialog,
  )
}

function Pause({ path, mayChange }: { path: string; mayChange: boolean }): JSX.Element | null {
  const { data, reload } = useApi<{ isPaused: boolean }>(`${path}/paused`, freshMs)
  const { dialog, open } = useDialog()
  if (data === undefined) return null
  const [action, preview] = data.isPaused
    ? ['Resume', 'The workers get jobs again.']
    : ['Pause', 'The workers finish their jobs, and get no others. Jobs can still be added.']
  const onAction = async () => {
    await send(`${path}/${action.toLowerCase()}`, {})
    reload()
  }
  const props = { title: `${action} the queue`, action, preview, onAction }
  const onClick = () => open((onClose) => h(Dialog, { ...props, onClose }))
  return h(
    'div',
    { class: 'filters' },
    data.isPaused && state('warn', 'The queue is paused'),
    mayChange && h('button', { type: 'button', class: 'quiet', onClick }, action),
    dialog,
  )
}

function pageButton(label: string, cursor: string | null): JSX.Element {
  return h('button', { type: 'button', onClick: () => setQuery({ cursor }) }, label)
}

interface FilterProps {
  readonly shown: string
  readonly id: string
  /** Undefined for a user who may not describe the group. */
  readonly group: GroupView | undefined
}

function Filter({ shown, id, group }: FilterProps): JSX.Element {
  const [typed, setTyped] = useTyped(id)
  const { ready: waiting, locked: active, held: delayed } = group?.backlog ?? {}
  const counts: Readonly<Record<string, number | null | undefined>> = {
    waiting,
    active,
    delayed,
    failed: group?.deadLetters?.letters,
  }
  const submit = (event: Event) => {
    event.preventDefault()
    setQuery({ job: typed })
  }
  return h(
    'form',
    { class: 'filters', onSubmit: submit },
    Object.entries(titles).map(([name, title]) => {
      const onClick = () => setQuery({ state: name, cursor: null })
      const number = counts[name]
      return h(
        'button',
        {
          type: 'button',
          class: name === shown ? '' : 'quiet',
          'aria-pressed': name === shown,
          onClick,
        },
        typeof number === 'number' ? `${title} ${count(number)}` : title,
      )
    }),
    h('input', {
      type: 'search',
      value: typed,
      placeholder: 'Exact id',
      'aria-label': 'Job id',
      onInput: (event: Event) => setTyped((event.target as HTMLInputElement).value),
    }),
    h('button', { type: 'submit' }, 'Find'),
  )
}

function list({ jobs, cursor }: JobPage, shown: string, buttons: Buttons): JSX.Element {
  if (jobs.length === 0) return empty(`No ${shown} jobs${cursor === null ? '' : ' on this page'}.`)
  const line = (text: string | null) => (text ? nameOf(text.split('\n', 1)[0] ?? '') : '–')
  const linkTo = ({ id }: JobView) => {
    const query = new URLSearchParams(location.search)
    query.set('job', id)
    return h('a', { href: `?${query.toString()}`, class: 'name' }, visible(id))
  }
  const columns: Column<JobView>[] = [
    { title: 'Id', cell: linkTo },
    { title: 'Name', isExtra: true, cell: ({ name }) => line(name) },
    {
      title: { delayed: 'Due', completed: 'Finished', failed: 'Finished' }[shown] ?? 'Added',
      isExtra: true,
      cell: (job) => timeOf(job.runAt ?? job.finishedOn ?? job.timestamp) ?? '–',
    },
    { title: 'Attempts', isNumber: true, isExtra: true, cell: ({ attempts }) => attempts },
    { title: 'Progress', isExtra: true, cell: ({ progress }) => line(progress) },
    {
      title: shown === 'completed' ? 'Result' : 'Error',
      class: 'wide',
      cell: ({ result, error }) => line(result ?? error),
    },
    { title: 'Action', class: 'action', isExtra: true, cell: buttons },
  ]
  return h(Table<JobView>, { label: 'Jobs', rows: jobs, keyOf: ({ id }) => id, columns })
}

function panel(
  id: string,
  { data: job, error }: { data?: JobView | undefined; error?: Error | undefined },
  buttons: Buttons,
): JSX.Element {
  const close = () => setQuery({ job: null })
  return h(
    'aside',
    { class: 'panel', 'aria-label': 'Job' },
    h(
      'header',
      null,
      h('h2', null, nameOf(id), job?.name && h('small', null, visible(job.name))),
      h('span', { class: 'space' }),
      job && buttons(job),
      h('button', { type: 'button', class: 'quiet', 'aria-label': 'Close', onClick: close }, '✕'),
    ),
    failure(error),
    job === undefined ? !error && loading() : details(job),
  )
}

function details(job: JobView): JSX.Element {
  const { processedOn, finishedOn, valueBase64, headers } = job
  const figures = {
    State: state(tones[job.state] ?? 'quiet', job.state),
    Attempts: count(job.attempts),
    Added: timeOf(job.timestamp),
    Due: timeOf(job.runAt),
    Started: timeOf(processedOn),
    Finished: timeOf(finishedOn),
    Duration: processedOn && finishedOn ? duration(finishedOn - processedOn) : null,
  }
  const data = valueBase64 && textOf(fromBase64(valueBase64), true)
  const texts = {
    Error: job.error,
    Result: job.result,
    Progress: job.progress,
    [data === undefined ? 'Data in Base64' : 'Data']: data ?? valueBase64,
    'Order key': job.orderKey,
    Headers: Object.keys(headers).length === 0 ? null : JSON.stringify(headers, null, 2),
  }
  return h(
    'div',
    null,
    stats(Object.entries(figures).flatMap(([label, value]) => (value ? { label, value } : []))),
    Object.entries(texts).map(
      ([title, text]) =>
        text !== null &&
        h(
          'div',
          { class: 'bytes' },
          h('h3', null, title),
          h('pre', { tabIndex: 0 }, visible(text, true)),
        ),
    ),
  )
}

function timeOf(ms: number | null): string | null {
  return ms === null ? null : time(ms, Date.now())
}
