// A topic's records: newest first or from a time or offset, filtered by text or key, or live. The
// selected record opens beside the list. All of this state is in the URL.

import { h, type JSX } from 'preact'
import { useLayoutEffect, useState } from 'preact/hooks'
import type { Preview, RecordRow } from '../../model.ts'
import { pathTo, setQuery } from '../address.ts'
import { useDialog } from '../parts/dialog.ts'
import { empty, failure, loading } from '../parts/elements.ts'
import { useTyped } from '../parts/typed.ts'
import type { RecordDraft } from '../text/draft.ts'
import { count, size, time, visible } from '../text/format.ts'
import { type Pages, usePages } from './pages.ts'
import { RecordPanel } from './record-panel.ts'
import { SendRecord } from './send-record.ts'

export interface RecordsProps {
  readonly topic: string
  readonly partitions: number
  readonly query: URLSearchParams
  readonly mayChange: boolean
  readonly hasRegistry: boolean
}

const asked = ['from', 'partition', 'find', 'key'] as const

const skipped =
  'Records came faster than they can be shown, so the list has started over with the newest. ' +
  'To read the others, turn Live off and choose Older records.'

export function Records(props: RecordsProps): JSX.Element {
  const { topic, partitions, query, mayChange, hasRegistry } = props
  const { dialog, open } = useDialog()
  const question = new URLSearchParams({ limit: '50' })
  for (const name of asked) {
    const value = query.get(name)
    if (value !== null) question.set(name, value)
  }
  const isBack = (query.get('from') ?? 'newest') === 'newest'
  const isLive = isBack && query.get('live') === '1'
  const path = `/api${pathTo('topics', topic)}/records?${question.toString()}`
  const pages = usePages(path, isBack, isLive)
  const chosen = query.get('record')
  question.set('limit', String(pages.rows.length))
  const file = `/api${pathTo('topics', topic)}/lines?${question.toString()}`
  const send = (draft: RecordDraft | null) =>
    open((onClose) =>
      h(SendRecord, {
        topic,
        partitions,
        hasRegistry,
        draft,
        onClose,
        onDone: () => setQuery({ from: null, live: '1' }),
      }),
    )
  return h(
    'div',
    { class: 'records' },
    h(Filters, {
      query,
      partitions,
      isBack,
      isLive,
      onSend: mayChange ? () => send(null) : null,
    }),
    failure(pages.error),
    pages.hasSkipped ? h('p', { class: 'hint' }, skipped) : null,
    pages.damaged.map((one) => h('p', { key: one, class: 'failure' }, one)),
    h(
      'div',
      { class: chosen === null ? 'reading' : 'reading open' },
      h('div', { class: 'list' }, list(pages, chosen, topic), foot(pages, isBack, file)),
      chosen === null
        ? null
        : h(RecordPanel, {
            topic,
            place: chosen,
            rows: pages.rows,
            onAgain: mayChange ? send : null,
          }),
    ),
    dialog,
  )
}

interface FiltersProps {
  readonly query: URLSearchParams
  readonly partitions: number
  readonly isBack: boolean
  readonly isLive: boolean
  readonly onSend: (() => void) | null
}

function Filters({ query, partitions, isBack, isLive, onSend }: FiltersProps): JSX.Element {
  const from = query.get('from') ?? 'newest'
  const kind =
    from === 'newest' || from === 'oldest' ? from : /^\d+$/.test(from) ? 'offset' : 'time'
  const start = kind === 'time' ? localTime(from) : kind === 'offset' ? from : ''
  const [shown, setShown] = useState(kind)
  const [place, setPlace] = useState(start)
  useLayoutEffect(() => {
    setShown(kind)
    setPlace(start)
  }, [kind, start])
  const [find, setFind] = useTyped(query.get('find') ?? '')
  const [key, setKey] = useTyped(query.get('key') ?? '')
  const apply = (event?: Event) => {
    event?.preventDefault()
    const at = shown === 'time' ? new Date(place) : null
    const chosen =
      shown === 'newest' || (shown !== 'oldest' && place === '')
        ? null
        : shown === 'oldest'
          ? shown
          : at === null
            ? place
            : Number.isNaN(at.getTime())
              ? null
              : at.toISOString()
    setQuery({ from: chosen, find, key, record: null })
  }
  const choose = (event: Event) => {
    const value = (event.target as HTMLSelectElement).value
    setShown(value)
    // Clear the input, or an offset such as 37 would be read as a time (the year 2037).
    setPlace('')
    if (value === 'newest' || value === 'oldest')
      setQuery({ from: value === 'newest' ? null : value, record: null })
  }
  const onPlace = (event: Event) => setPlace((event.target as HTMLInputElement).value)
  return h(
    'form',
    { class: 'filters', onSubmit: apply },
    h(
      'select',
      { 'aria-label': 'Where to begin', value: shown, onChange: choose },
      h('option', { value: 'newest' }, 'Newest first'),
      h('option', { value: 'oldest' }, 'From the beginning'),
      h('option', { value: 'time' }, 'From a time'),
      h('option', { value: 'offset' }, 'From an offset'),
    ),
    shown === 'time'
      ? h('input', {
          type: 'datetime-local',
          step: 1,
          'aria-label': 'Time',
          value: place,
          onInput: onPlace,
        })
      : null,
    shown === 'offset'
      ? h('input', {
          type: 'number',
          min: 0,
          'aria-label': 'Offset',
          placeholder: 'Offset',
          value: place,
          onInput: onPlace,
        })
      : null,
    partitions > 1
      ? h(
          'select',
          {
            'aria-label': 'Partition',
            value: query.get('partition') ?? '',
            onChange: (event: Event) =>
              setQuery({ partition: (event.target as HTMLSelectElement).value, record: null }),
          },
          h('option', { value: '' }, 'All partitions'),
          Array.from({ length: partitions }, (_, index) =>
            h('option', { key: index, value: String(index) }, `Partition ${index}`),
          ),
        )
      : null,
    h('input', {
      type: 'search',
      placeholder: 'Text in the record',
      'aria-label': 'Text in the record',
      value: find,
      onInput: (event: Event) => setFind((event.target as HTMLInputElement).value),
    }),
    h('input', {
      type: 'search',
      placeholder: 'Whole key',
      'aria-label': 'Whole key',
      value: key,
      onInput: (event: Event) => setKey((event.target as HTMLInputElement).value),
    }),
    h('button', { type: 'submit' }, 'Find'),
    h('span', { class: 'space' }),
    isBack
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
    onSend === null ? null : h('button', { type: 'button', onClick: onSend }, 'Send a record'),
  )
}

/** Converts an ISO time to local time without a zone, for a datetime-local input. */
function localTime(iso: string): string {
  const at = new Date(iso)
  if (Number.isNaN(at.getTime())) return ''
  return new Date(at.getTime() - at.getTimezoneOffset() * 60_000).toISOString().slice(0, 19)
}

function list(
  { rows, isLoading, last }: Pages,
  chosen: string | null,
  topic: string,
): JSX.Element | null {
  if (rows.length === 0) {
    if (isLoading) return loading()
    if (last === undefined) return null
    return last.scanned === 0 && last.isDone
      ? empty(
          'There are no records here.',
          'Write one: ',
          h('code', null, `echo hello | samsa produce --topic ${topic}`),
        )
      : empty('No record matches so far.', `${count(last.scanned)} were looked at.`)
  }
  return h(
    'table',
    { 'aria-label': 'Records', class: 'record-table' },
    h(
      'thead',
      null,
      h(
        'tr',
        null,
        ['Time', 'Partition', 'Offset', 'Key', 'Value'].map((one) =>
          h('th', { key: one, scope: 'col' }, one),
        ),
      ),
    ),
    h(
      'tbody',
      null,
      rows.map((row) => rowOf(row, chosen)),
    ),
  )
}

function rowOf(row: RecordRow, chosen: string | null): JSX.Element {
  const place = `${row.partition}-${row.offset}`
  const show = () =>
    setQuery({ record: place === chosen ? null : place }, { replace: chosen !== null })
  const query = new URLSearchParams(location.search)
  query.set('record', place)
  return h(
    'tr',
    { key: place, class: place === chosen ? 'chosen' : undefined, onClick: show },
    h('td', { class: 'time' }, time(row.timestampMs, Date.now(), true)),
    h('td', { class: 'number' }, row.partition),
    h(
      'td',
      { class: 'number' },
      h(
        'a',
        {
          href: `${location.pathname}?${query.toString()}`,
          onClick: (event: Event) => event.preventDefault(),
        },
        row.offset,
      ),
    ),
    h('td', { class: 'key' }, previewOf(row.key)),
    h(
      'td',
      { class: 'value' },
      row.value !== null && row.value.bytes > 600 ? h('small', null, size(row.value.bytes)) : null,
      previewOf(row.value),
    ),
  )
}

function previewOf(preview: Preview | null): JSX.Element {
  if (preview === null) return h('i', { class: 'none' }, 'null')
  if (preview.bytes === 0) return h('i', { class: 'none' }, 'empty')
  return h('span', { class: preview.kind }, visible(preview.text))
}

function foot(
  { rows, last, isLoading, isFull, scanned, more }: Pages,
  isBack: boolean,
  file: string,
): JSX.Element | null {
  if (last === undefined) return null
  const looked = scanned > rows.length ? `, ${count(scanned)} looked at` : ''
  const full = 'The list is full. To see more, begin at a time or an offset.'
  const end = isBack ? 'This is the beginning.' : 'This is the end.'
  const about = `${count(rows.length)} shown${looked}`
  return h(
    'div',
    { class: 'foot' },
    h('span', { class: 'muted', role: 'status' }, about),
    isFull || last.isDone
      ? h('span', { class: 'muted' }, isFull ? full : end)
      : h(
          'button',
          { type: 'button', disabled: isLoading, onClick: more },
          isLoading ? 'Looking…' : isBack ? 'Older records' : 'Later records',
        ),
    rows.length === 0
      ? null
      : h(
          'a',
          { href: file, download: '', class: 'button quiet', title: 'As lines of JSON' },
          'Download',
        ),
  )
}
