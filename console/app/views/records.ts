// A topic's records: newest first or from a time or offset, filtered by time, text, key or fields,
// or live. The selected record opens beside the list. All of this state is in the URL.

import { h, type JSX } from 'preact'
import { useLayoutEffect, useState } from 'preact/hooks'
import type { RedriveResult } from '../../model.ts'
import { setQuery } from '../address.ts'
import { checkbox, useDialog } from '../parts/dialog.ts'
import { failure } from '../parts/elements.ts'
import { useTyped } from '../parts/typed.ts'
import type { RecordDraft } from '../text/draft.ts'
import { counted, localTime, visible } from '../text/format.ts'
import { unreadText } from '../text/words.ts'
import { usePages } from './pages.ts'
import { footer, list } from './record-list.ts'
import { RecordPanel } from './record-panel.ts'
import { type Letter, Redrive } from './redrive.ts'
import { SendRecord } from './send-record.ts'
import { useTimeRange } from './time-range.ts'

export interface RecordsProps {
  readonly topic: string
  readonly partitions: number
  readonly query: URLSearchParams
  readonly mayChange: boolean
  readonly hasRegistry: boolean
}

const parameters = [
  'from',
  'partition',
  'find',
  'key',
  'lookup',
  'field',
  'columns',
  'since',
  'until',
  'late',
  'isolation',
] as const

const skipped =
  'Messages arrived faster than they can be shown, so the list skipped to the newest. ' +
  'To see the others, turn Live off and choose Load older.'

export function Records(props: RecordsProps): JSX.Element {
  const { topic, partitions, query, mayChange, hasRegistry } = props
  const { dialog, open } = useDialog()
  const question = new URLSearchParams({ limit: '50' })
  for (const name of parameters) {
    const value = query.get(name)
    if (value !== null) question.set(name, value)
  }
  const isBack = (query.get('from') ?? 'newest') === 'newest'
  const isRanged = query.has('since') || query.has('until')
  const isLookUp = query.has('lookup')
  const mayBeLive = isBack && !query.has('until') && !isLookUp
  const isLive = mayBeLive && query.get('live') === '1'
  const pages = usePages({ topic, question: question.toString(), isBack, isLive })
  const chosen = query.get('record')
  const [notice, setNotice] = useState('')
  const send = (draft: RecordDraft | null) =>
    open((onClose) =>
      h(SendRecord, {
        topic,
        partitions,
        hasRegistry,
        draft,
        onClose,
        onDone: () => {
          setNotice(question.size > 1 ? 'The message was produced. The search may hide it.' : '')
          setQuery({ from: null, until: null, lookup: null, live: '1' })
        },
      }),
    )
  const again = (what: RecordDraft | Letter) => {
    if ('form' in what) return send(what)
    const onDone = ({ sent, rest }: RedriveResult) => {
      const others = rest === null ? '' : ` Others still wait: ${visible(rest)}.`
      setNotice(`Redriven: ${counted(sent, 'dead letter')}.${others}`)
      pages.again()
    }
    open((onClose) => h(Redrive, { topic, letter: what, onClose, onDone }))
  }
  return h(
    'div',
    { class: 'records' },
    h(Filters, {
      query,
      partitions,
      mayBeLive,
      isLive,
      onSend: mayChange ? () => send(null) : null,
      onAgain: pages.again,
    }),
    failure(pages.error),
    notice === '' ? null : h('p', { class: 'hint', role: 'alert' }, notice),
    pages.hasSkipped ? h('p', { class: 'hint' }, skipped) : null,
    pages.unread.length === 0
      ? null
      : h(
          'p',
          { class: 'failure', role: 'alert' },
          `${unreadText(pages.unread)} `,
          h('button', { type: 'button', onClick: pages.again }, 'Reload'),
        ),
    passedOver(pages.last?.passedOver ?? 0),
    pages.damaged.map((one) => h('p', { key: one, class: 'failure' }, one)),
    h(
      'div',
      { class: chosen === null ? 'reading' : 'reading open' },
      h(
        'div',
        { class: 'list' },
        list(pages, { chosen, topic, isRanged, isLookUp }),
        footer(pages, { isBack, topic, isRanged }),
      ),
      chosen === null
        ? null
        : h(RecordPanel, {
            topic,
            position: chosen,
            rows: pages.rows,
            onAgain: mayChange ? again : null,
          }),
    ),
    dialog,
  )
}

function passedOver(records: number): JSX.Element | null {
  if (records === 0) return null
  return h(
    'p',
    { class: 'hint' },
    `${counted(records, 'later message')} ${records === 1 ? 'was' : 'were'} not read. A producer can give one a timestamp in this range. `,
    h('button', { type: 'button', onClick: () => setQuery({ late: '1' }) }, 'Search them too'),
  )
}

interface FiltersProps {
  readonly query: URLSearchParams
  readonly partitions: number
  readonly mayBeLive: boolean
  readonly isLive: boolean
  readonly onSend: (() => void) | null
  /** Search was chosen, and the question is the same. */
  readonly onAgain: () => void
}

function Filters(props: FiltersProps): JSX.Element {
  const { query, partitions, mayBeLive, isLive, onSend, onAgain } = props
  const from = query.get('from') ?? 'newest'
  const kind =
    from === 'newest' || from === 'oldest' ? from : /^\d+$/.test(from) ? 'offset' : 'time'
  const start = kind === 'time' ? localTime(from) : kind === 'offset' ? from : ''
  const [shown, setShown] = useState(kind)
  const [position, setSelected] = useState(start)
  useLayoutEffect(() => {
    setShown(kind)
    setSelected(start)
  }, [kind, start])
  const isCommitted = query.get('isolation') === 'read_committed'
  const [find, setFind] = useTyped(query.get('find') ?? '')
  const [key, setKey] = useTyped(query.get('key') ?? '')
  const [lookup, setLookup] = useTyped(query.get('lookup') ?? '')
  const [field, setField] = useTyped(query.get('field') ?? '')
  const [columns, setColumns] = useTyped(query.get('columns') ?? '')
  // Every choice also applies what is typed, so that the list is never of other boxes than shown.
  const search = (changes: Record<string, string | null>) => {
    // The index lists committed messages, newest first.
    const fixed = lookup.trim() === '' ? {} : { from: null, isolation: null }
    const all = { find, key, lookup: lookup.trim(), field, columns, ...changes, ...fixed }
    const isSame = Object.entries(all).every(
      ([name, value]) => (query.get(name) ?? '') === (value ?? ''),
    )
    if (isSame) onAgain()
    else setQuery({ ...all, record: null })
  }
  const range = useTimeRange(query, search)
  const apply = (event?: Event) => {
    event?.preventDefault()
    const at = shown === 'time' ? new Date(position) : null
    const chosen =
      shown === 'newest' || (shown !== 'oldest' && position === '')
        ? null
        : shown === 'oldest'
          ? shown
          : at === null
            ? position
            : Number.isNaN(at.getTime())
              ? null
              : at.toISOString()
    search({ from: chosen, ...range.typed })
  }
  const choose = (event: Event) => {
    const value = (event.target as HTMLSelectElement).value
    setShown(value)
    // Clear the input, or an offset such as 37 would be read as a time (the year 2037).
    setSelected('')
    if (value === 'newest' || value === 'oldest')
      search({ from: value === 'newest' ? null : value })
  }
  const onPosition = (event: Event) => setSelected((event.target as HTMLInputElement).value)
  return h(
    'form',
    { class: 'filters', onSubmit: apply },
    h(
      'select',
      {
        'aria-label': 'Start offset',
        value: shown,
        disabled: query.has('lookup'),
        onChange: choose,
      },
      h('option', { value: 'newest' }, 'Newest first'),
      h('option', { value: 'oldest' }, 'Oldest first'),
      h('option', { value: 'time' }, 'From timestamp'),
      h('option', { value: 'offset' }, 'From offset'),
    ),
    shown === 'time'
      ? h('input', {
          type: 'datetime-local',
          step: 1,
          'aria-label': 'Timestamp',
          value: position,
          onInput: onPosition,
        })
      : null,
    shown === 'offset'
      ? h('input', {
          type: 'number',
          min: 0,
          'aria-label': 'Offset',
          placeholder: 'Offset',
          value: position,
          onInput: onPosition,
        })
      : null,
    range.element,
    partitions > 1
      ? h(
          'select',
          {
            'aria-label': 'Partition',
            value: query.get('partition') ?? '',
            onChange: (event: Event) =>
              search({ partition: (event.target as HTMLSelectElement).value }),
          },
          h('option', { value: '' }, 'All partitions'),
          Array.from({ length: partitions }, (_, index) =>
            h('option', { key: index, value: String(index) }, `Partition ${index}`),
          ),
        )
      : null,
    query.has('lookup')
      ? null
      : checkbox('Committed only', isCommitted, () =>
          search({ isolation: isCommitted ? null : 'read_committed' }),
        ),
    h('span', { class: 'space' }),
    mayBeLive
      ? h(
          'button',
          {
            type: 'button',
            class: isLive ? 'live on' : 'live',
            'aria-pressed': isLive,
            onClick: () => setQuery({ live: isLive ? null : '1' }, { replace: true }),
          },
          'Live',
        )
      : null,
    onSend === null ? null : h('button', { type: 'button', onClick: onSend }, 'Produce message'),
    h(
      'div',
      { class: 'search' },
      searchBox('Search text', 'Search key, value and headers', find, setFind),
      searchBox('Exact key', 'Exact key', key, setKey),
      searchBox('Key or id', 'Key or id, by index', lookup, setLookup),
      searchBox('Field filter', 'Filter: country = DE and total > 100', field, setField),
      searchBox('Columns', 'Columns: country, total', columns, setColumns),
      h('button', { type: 'submit' }, 'Search'),
    ),
  )
}

function searchBox(
  label: string,
  placeholder: string,
  value: string,
  set: (value: string) => void,
): JSX.Element {
  const onInput = (event: Event) => set((event.target as HTMLInputElement).value)
  return h('input', {
    type: 'search',
    'aria-label': label,
    placeholder,
    value,
    onInput,
    spellcheck: false,
  })
}
