// The table of records, and below it how much was read, what is missing, and the download.

import { h, type JSX } from 'preact'
import { useState } from 'preact/hooks'
import type { Preview, RecordRow } from '../../model.ts'
import { pathTo, setQuery } from '../address.ts'
import { empty, failure, loading } from '../parts/elements.ts'
import { download } from '../server.ts'
import { count, size, time, visible } from '../text/format.ts'
import type { Pages } from './pages.ts'

interface ListContext {
  readonly topic: string
  /** The list is limited to a time range. */
  readonly isRanged: boolean
}

export function list(
  { rows, isLoading, last, unread }: Pages,
  { chosen, topic, isRanged, isLookUp }: ListContext & { chosen: string | null; isLookUp: boolean },
): JSX.Element | null {
  if (rows.length === 0) {
    if (isLoading) return loading()
    if (last === undefined) return null
    if (last.scanned === 0 && unread.length > 0) return empty('No messages can be read.')
    if (isRanged && last.isDone) return empty('No message matches in this time range.')
    return last.scanned === 0 && last.isDone && !isLookUp
      ? empty(
          'No messages.',
          'Produce one: ',
          h('code', null, `echo hello | samsa produce --topic ${topic}`),
        )
      : empty(last.isDone ? 'No message matches.' : 'No match so far.')
  }
  const columns = last?.columns ?? []
  const notes = rows.filter(({ redriven }) => redriven !== undefined)
  return h(
    'table',
    { 'aria-label': 'Messages', class: 'record-table', style: { '--fields': columns.length } },
    h(
      'thead',
      null,
      h(
        'tr',
        null,
        ['Timestamp', 'Partition', 'Offset', 'Key'].map((one) => h('th', { scope: 'col' }, one)),
        columns.map((one) => h('th', { scope: 'col', class: 'picked', title: one }, visible(one))),
        h('th', { scope: 'col' }, 'Value'),
      ),
    ),
    h(
      'tbody',
      null,
      rows.map((row) => rowOf(row, chosen, isRedriven(row, notes))),
    ),
  )
}

function isRedriven({ partition, offset }: RecordRow, notes: readonly RecordRow[]): boolean {
  const covers = ([first, last]: readonly [number, number]) => offset >= first && offset <= last
  return notes.some((note) => note.partition === partition && note.redriven?.some(covers))
}

function rowOf(row: RecordRow, chosen: string | null, wasRedriven: boolean): JSX.Element {
  const position = `${row.partition}-${row.offset}`
  const show = () =>
    setQuery({ record: position === chosen ? null : position }, { replace: chosen !== null })
  const query = new URLSearchParams(location.search)
  query.set('record', position)
  return h(
    'tr',
    { key: position, class: position === chosen ? 'chosen' : undefined, onClick: show },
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
    h('td', { class: 'key' }, row.redriven ? null : previewOf(row.key)),
    row.fields?.map((text) =>
      h('td', { class: 'picked' }, text === null ? h('i', { class: 'none' }, '–') : visible(text)),
    ),
    h(
      'td',
      { class: 'value' },
      row.transaction === null ? null : h('b', { class: row.transaction }, row.transaction),
      row.value !== null && row.value.bytes > 600 ? h('small', null, size(row.value.bytes)) : null,
      row.isWaiting ? h('b', null, 'waiting') : null,
      wasRedriven ? h('b', null, 'redriven') : null,
      row.redriven ? h('i', { class: 'none' }, 'the note of a redrive') : previewOf(row.value),
    ),
  )
}

export function previewOf(preview: Preview | null): JSX.Element {
  if (preview === null) return h('i', { class: 'none' }, 'null')
  if (preview.bytes === 0) return h('i', { class: 'none' }, 'empty')
  return h('span', { class: preview.kind }, visible(preview.text))
}

export function footer(
  pages: Pages,
  { isBack, topic, isRanged }: ListContext & { readonly isBack: boolean },
): JSX.Element | null {
  const { rows, last, isLoading, isFull, scanned, unread, more } = pages
  if (last === undefined) return null
  const looked = scanned > rows.length ? `, ${count(scanned)} scanned` : ''
  const uncommitted = rows.filter(({ transaction }) => transaction !== null).length
  const among = uncommitted === 0 ? '' : ` (${count(uncommitted)} uncommitted)`
  const full = 'The list is full. To see more, start from a timestamp or an offset.'
  const whole = `No ${isBack ? 'older' : 'newer'} messages${isRanged ? ' in this time range' : ''}.`
  const end = unread.length === 0 ? whole : 'No more can be read.'
  return h(
    'div',
    { class: 'foot' },
    h('span', { class: 'muted', role: 'status' }, `${count(rows.length)} shown${among}${looked}`),
    isFull || last.isDone
      ? h('span', { class: 'muted' }, isFull ? full : end)
      : h(
          'button',
          { type: 'button', disabled: isLoading, onClick: more },
          isLoading ? 'Loading…' : isBack ? 'Load older' : 'Load newer',
        ),
    // The lines of a download are for `samsa produce`, and waiting messages are not due yet.
    rows.length === 0 || rows.some(({ isWaiting }) => isWaiting)
      ? null
      : h(Download, { topic, rows, isAll: last.isDone && !isFull }),
  )
}

interface DownloadProps {
  readonly topic: string
  readonly rows: readonly RecordRow[]
  /** Whether no further message matches. */
  readonly isAll: boolean
}

function Download({ topic, rows, isAll }: DownloadProps): JSX.Element {
  const [isBusy, setBusy] = useState(false)
  const [error, setError] = useState<Error>()
  const save = () => {
    const positions = rows.map(({ partition, offset }) => ({ partition, offset }))
    setBusy(true)
    setError(undefined)
    void download(`/api${pathTo('topics', topic)}/lines`, { places: positions }, `${topic}.jsonl`)
      .catch(setError)
      .finally(() => setBusy(false))
  }
  const title = 'The listed messages as JSON lines, oldest first'
  return h(
    'div',
    null,
    h(
      'button',
      { type: 'button', class: 'quiet', title, disabled: isBusy, onClick: save },
      isAll ? 'Download' : `Download the ${count(rows.length)} shown`,
    ),
    failure(error),
  )
}
