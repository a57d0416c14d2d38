// The page of a connector: its state, tasks, errors and config, and the actions on them.

import { h, type JSX } from 'preact'
import type { ConnectorView, InstanceStatus, TaskStatus } from '../../connect/types.ts'
import { pathTo } from '../address.ts'
import { Dialog, useDialog } from '../parts/dialog.ts'
import { failure, loading, name, state, stats, type Tone, useTitle } from '../parts/elements.ts'
import { type Column, Table } from '../parts/table.ts'
import { send, useApi } from '../server.ts'
import { counted, visible } from '../text/format.ts'
import { EditConnector } from './edit-connector.ts'

export const freshMs = 5_000

const tones: Readonly<Record<string, Tone>> = {
  RUNNING: 'good',
  FAILED: 'bad',
  UNASSIGNED: 'warn',
  RESTARTING: 'warn',
}

function stateOf(text: string): JSX.Element {
  return state(tones[text] ?? 'quiet', visible(text.toLowerCase()))
}

/** Connect calls a connector RUNNING even if all of its tasks have failed. */
export function summaryOf(own: string, taskStates: readonly string[]): JSX.Element {
  const failed = taskStates.filter((one) => one === 'FAILED').length
  if (failed > 0) return state('bad', `${counted(failed, 'task')} failed`)
  if (own !== 'RUNNING') return stateOf(own)
  if (taskStates.length === 0) return state('warn', 'no tasks')
  return stateOf(taskStates.find((one) => one !== 'RUNNING') ?? own)
}

interface Action {
  readonly label: string
  readonly route: string
  readonly preview: string
  readonly body?: object
}

function actionsOf({ status, tasks }: ConnectorView): Action[] {
  const hasFailed = [status, ...tasks].some((one) => one.state === 'FAILED')
  const restartFailed = {
    label: 'Restart failed',
    route: 'restart',
    body: { onlyFailed: true },
    preview: 'The failed tasks will restart, and so will the connector if it has failed.',
  }
  return [
    ['PAUSED', 'STOPPED'].includes(status.state)
      ? { label: 'Resume', route: 'resume', preview: 'The tasks will continue from their offsets.' }
      : {
          label: 'Pause',
          route: 'pause',
          preview: 'The tasks will copy no records until the connector is resumed.',
        },
    ...(hasFailed ? [restartFailed] : []),
    {
      label: 'Restart',
      route: 'restart',
      preview: 'The connector and all of its tasks will restart from their committed offsets.',
    },
  ]
}

export interface ConnectorProps {
  readonly connector: string
  readonly mayChange: boolean
}

export function Connector({ connector, mayChange }: ConnectorProps): JSX.Element {
  useTitle(visible(connector))
  const path = pathTo('api', 'connectors', connector)
  const { data, error, reload } = useApi<ConnectorView>(path, freshMs)
  const { dialog, open } = useDialog()
  const parent = h('a', { href: '/connectors', class: 'parent' }, 'Connectors')
  const title = (...buttons: JSX.Element[]) =>
    h(
      'div',
      { class: 'title' },
      h('h1', null, parent, name(connector)),
      h('span', { class: 'space' }),
      ...buttons,
    )
  if (data === undefined) return h('div', null, title(), failure(error) ?? loading())
  const button = ({ label, route, preview, body = {} }: Action) => {
    const onAction = () => send(`${path}/${route}`, body).finally(reload)
    const props = { title: `${label}: ${visible(connector)}`, action: label, preview, onAction }
    const onClick = () => open((onClose) => h(Dialog, { ...props, onClose }))
    return h('button', { key: label, type: 'button', class: 'quiet', onClick }, label)
  }
  const edit = () => open((onClose) => h(EditConnector, { path, view: data, reload, onClose }))
  const taskStates = data.tasks.map((task) => task.state)
  const mayAlter = mayChange && data.mayAlter
  const buttons = [
    ...actionsOf(data).map(button),
    h('button', { key: 'edit', type: 'button', onClick: edit }, 'Edit config'),
  ]
  return h(
    'div',
    null,
    title(...(mayAlter ? buttons : [])),
    failure(error),
    stats([
      { label: 'State', value: summaryOf(data.status.state, taskStates) },
      { label: 'Type', value: visible(data.type) },
      { label: 'Worker', value: name(data.status.worker ?? '–') },
    ]),
    traceOf('The connector', data.status),
    h('section', null, h('h2', null, 'Tasks'), taskTable(data.tasks, mayAlter ? button : null)),
    data.tasks.map((task) => traceOf(`Task ${task.id}`, task)),
    h('section', null, h('h2', null, 'Config'), configTable(data)),
    dialog,
  )
}

function taskTable(tasks: readonly TaskStatus[], button: ((action: Action) => JSX.Element) | null) {
  if (tasks.length === 0) return h('p', { class: 'hint' }, 'The connector has no tasks.')
  const columns: Column<TaskStatus>[] = [
    { title: 'Task', cell: ({ id }) => id },
    { title: 'State', cell: (task) => stateOf(task.state) },
    { title: 'Worker', isExtra: true, cell: ({ worker }) => name(worker ?? '–') },
  ]
  if (button !== null) {
    const preview = 'The task will restart from its committed offsets.'
    const cell = ({ id }: TaskStatus) =>
      button({ label: `Restart task ${id}`, route: 'restart-task', body: { task: id }, preview })
    columns.push({ title: 'Actions', class: 'action', cell })
  }
  return h(Table<TaskStatus>, { label: 'Tasks', columns, rows: tasks, keyOf: ({ id }) => `${id}` })
}

/** The root cause is on the last line with "Caused by"; the whole trace opens on a click. */
function traceOf(subject: string, { trace }: InstanceStatus): JSX.Element | null {
  if (trace === null) return null
  const lines = trace.split('\n')
  const cause = lines.findLast((line) => line.startsWith('Caused by: ')) ?? lines[0] ?? ''
  return h(
    'details',
    { key: subject, class: 'failure stack-trace' },
    h('summary', null, `${subject} has failed: ${visible(cause.replace('Caused by: ', ''))}`),
    h('pre', { tabIndex: 0 }, visible(trace, true)),
  )
}

type Entry = readonly [key: string, value: string | null]

function configTable({ config }: ConnectorView): JSX.Element {
  return h(Table<Entry>, {
    label: 'Config',
    rows: Object.entries(config),
    keyOf: ([key]) => key,
    sorted: 'Key',
    columns: [
      { title: 'Key', cell: ([key]) => name(key), sort: ([key]) => key, class: 'wide' },
      {
        title: 'Value',
        cell: ([, value]) => (value === null ? h('i', null, 'null') : name(value)),
      },
    ],
  })
}
