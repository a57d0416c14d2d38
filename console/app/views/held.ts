// The messages that a topic with delivery.target or queue.enable has yet to deliver, and the dialog
// that cancels them by name (the header x-delay-id).

import { h, type JSX } from 'preact'
import type { HeldRow, HeldView } from '../../model.ts'
import { pathTo, setQuery } from '../address.ts'
import { Dialog, useDialog } from '../parts/dialog.ts'
import { empty, failure, loading, name as nameOf, state } from '../parts/elements.ts'
import { type Column, Table } from '../parts/table.ts'
import { useTyped } from '../parts/typed.ts'
import { send, useApi } from '../server.ts'
import { count, counted, time, visible } from '../text/format.ts'
import { unreadText } from '../text/words.ts'

export interface HeldProps {
  readonly topic: string
  readonly query: URLSearchParams
  readonly mayChange: boolean
}

export function Held({ topic, query, mayChange }: HeldProps): JSX.Element {
  const requested = query.get('name') ?? ''
  const path = `/api${pathTo('topics', topic)}/held`
  // Not polled, as the server may have to read each listed record from the log.
  const { data, error, reload } = useApi<HeldView>(`${path}?name=${encodeURIComponent(requested)}`)
  const { dialog, open } = useDialog()
  if (data?.count === null) {
    return empty(
      'This topic does not delay messages.',
      'It has no delivery.target or queue.enable.',
    )
  }
  const cancel = (name: string) => {
    open((onClose) => h(CancelHeld, { path, name, onClose, onDone: reload }))
  }
  return h(
    'div',
    null,
    h(Filter, { requested, onSame: reload }),
    failure(error ?? lackOf(data)),
    data === undefined && error === undefined ? loading() : null,
    data === undefined ? null : list(data, columnsOf(topic, mayChange ? cancel : null), requested),
    dialog,
  )
}

function lackOf(held: HeldView | undefined): Error | undefined {
  const unread = held?.unread ?? []
  return unread.length === 0 ? undefined : new Error(unreadText(unread))
}

interface FilterProps {
  readonly requested: string
  readonly onSame: () => void
}

function Filter({ requested, onSame }: FilterProps): JSX.Element {
  const [typed, setTyped] = useTyped(requested)
  const submit = (event: Event) => {
    event.preventDefault()
    if (typed === requested) onSame()
    else setQuery({ name: typed })
  }
  return h(
    'form',
    { class: 'filters', onSubmit: submit },
    h('input', {
      type: 'search',
      value: typed,
      placeholder: 'Exact name (x-delay-id)',
      'aria-label': 'Message name',
      onInput: (event: Event) => setTyped((event.target as HTMLInputElement).value),
    }),
    h('button', { type: 'submit' }, typed === requested ? 'Refresh' : 'Search'),
  )
}

function list(held: HeldView, columns: readonly Column<HeldRow>[], name: string): JSX.Element {
  const { records } = held
  const isWhole = held.unread.length === 0
  if (records.length === 0) {
    const none =
      name === '' ? 'No delayed messages' : `No delayed messages named “${visible(name)}”`
    if (!isWhole) return empty(`${none} in the partitions that can be read.`)
    return name === ''
      ? empty(`${none}.`, 'All that were sent have been delivered or cancelled.')
      : empty(`${none}.`, 'The name must match exactly.')
  }
  const all = held.count ?? 0
  // The count is of the whole topic, whatever the filter.
  const which = name === '' ? `the next ${records.length}` : 'those with this name'
  const shown = all > records.length ? `; showing ${which}` : ''
  return h(
    'div',
    null,
    h(Table<HeldRow>, {
      label: 'Delayed messages',
      rows: records,
      keyOf: ({ partition, offset }) => `${partition}-${offset}`,
      columns,
    }),
    h(
      'p',
      { class: 'hint' },
      `${isWhole ? '' : 'At least '}${count(all)} not delivered yet${shown}.`,
    ),
  )
}

function columnsOf(topic: string, cancel: ((name: string) => void) | null): Column<HeldRow>[] {
  const action: Column<HeldRow> = {
    title: 'Action',
    class: 'action',
    cell: ({ name, isOnItsWay, isUndecided }) =>
      name === null || isOnItsWay || isUndecided
        ? null
        : h(
            'button',
            { type: 'button', class: 'quiet danger-text', onClick: () => cancel?.(name) },
            'Cancel',
            h('span', { class: 'unseen-narrow' }, '\u00a0delivery'),
          ),
  }
  return [
    { title: 'Due', cell: dueOf },
    { title: 'Name', class: 'wide', cell: ({ name }) => (name === null ? '–' : nameOf(name)) },
    { title: 'Key', isExtra: true, cell: ({ key }) => (key === null ? '–' : nameOf(key)) },
    { title: 'Partition', isNumber: true, isExtra: true, cell: ({ partition }) => partition },
    {
      title: 'Offset',
      isNumber: true,
      cell: ({ partition, offset }) =>
        h('a', { href: `${pathTo('topics', topic)}?record=${partition}-${offset}` }, count(offset)),
    },
    ...(cancel === null ? [] : [action]),
  ]
}

function dueOf({ dueMs, isOnItsWay, isUndecided }: HeldRow): JSX.Element | string {
  if (isUndecided) return state('warn', 'awaiting commit')
  if (isOnItsWay) return state('good', 'delivering')
  return dueMs === 0 ? 'now' : time(dueMs, 0)
}

interface CancelHeldProps {
  readonly path: string
  readonly name: string
  readonly onClose: () => void
  readonly onDone: () => void
}

/** The server lists no more. */
const listedMax = 50

function cancelText(listed: number): string {
  const what = `${counted(listed, 'message')} of this name${listed < listedMax ? '' : ', or more,'}`
  return `${what} will not be delivered, regardless of key. This cannot be undone.`
}

function CancelHeld({ path, name, onClose, onDone }: CancelHeldProps): JSX.Element {
  const { data, error } = useApi<HeldView>(`${path}?name=${encodeURIComponent(name)}`)
  return h(
    Dialog,
    {
      title: `Cancel the delivery of ${visible(name)}`,
      action: 'Do not deliver',
      isReady: data !== undefined,
      preview: data === undefined ? null : cancelText(data.records.length),
      isDanger: true,
      onClose,
      // Reload after a failure too: some messages may have been cancelled, and others delivered.
      onAction: async () => await send(`${path}/cancel`, { name }).finally(onDone),
    },
    failure(error ?? lackOf(data)),
  )
}
