// A table that sorts by a click on a column header. A long one renders only the rows in and near
// the viewport, so that five thousand topics cost about as much as a hundred.

import { type ComponentChildren, h, type JSX } from 'preact'
import { useEffect, useMemo, useRef, useState } from 'preact/hooks'

export interface Column<R> {
  readonly title: string
  readonly cell: (row: R) => ComponentChildren
  /** The sort key; without it the column is not sortable. */
  readonly sort?: (row: R) => string | number | null
  readonly isNumber?: boolean
  /** Left out on a phone. */
  readonly isExtra?: boolean
  readonly class?: string
}

export interface TableProps<R> {
  readonly label: string
  readonly columns: readonly Column<R>[]
  readonly rows: readonly R[]
  readonly keyOf: (row: R) => string
  /** Title of the initial sort column; with a leading '-' for descending order. */
  readonly sorted?: string
  readonly isMarked?: (row: R) => boolean
}

const rowPx = 33
/** Tables up to this many rows are rendered whole, for printing and the browser's search. */
const wholeMax = 150
const beyondRows = 20

export function Table<R>(props: TableProps<R>): JSX.Element {
  const { label, columns, rows, keyOf, sorted = '', isMarked } = props
  const [order, setOrder] = useState(sorted)
  const body = useRef<HTMLTableSectionElement>(null)
  const all = useMemo(() => inOrder(rows, columns, order), [rows, columns, order])
  const { from, to } = useWindow(body, all.length)
  const space = (count: number) =>
    count > 0 ? h('tr', { 'aria-hidden': 'true', style: { height: `${count * rowPx}px` } }) : null
  return h(
    'div',
    { class: 'table-frame' },
    h(
      'table',
      { 'aria-label': label, 'aria-rowcount': all.length + 1 },
      h(
        'thead',
        null,
        h(
          'tr',
          null,
          columns.map((one) => headOf(one, order, setOrder)),
        ),
      ),
      h(
        'tbody',
        { ref: body },
        space(from),
        all.slice(from, to).map((row, index) =>
          h(
            'tr',
            {
              key: keyOf(row),
              'aria-rowindex': from + index + 2,
              class: isMarked?.(row) === true ? 'marked' : undefined,
            },
            columns.map((one) => h('td', { key: one.title, class: classOf(one) }, one.cell(row))),
          ),
        ),
        space(all.length - to),
      ),
    ),
  )
}

function classOf<R>({ isNumber, isExtra, class: own }: Column<R>): string {
  return [isNumber === true ? 'number' : '', isExtra === true ? 'extra' : '', own ?? '']
    .join(' ')
    .trim()
}

function headOf<R>(
  column: Column<R>,
  order: string,
  setOrder: (order: string) => void,
): JSX.Element {
  const { title, sort, isNumber = false } = column
  const isUp = order === title
  const isDown = order === `-${title}`
  const direction = isUp ? 'ascending' : isDown ? 'descending' : undefined
  const next = isNumber ? (isDown ? title : `-${title}`) : isUp ? `-${title}` : title
  const attributes = {
    key: title,
    scope: 'col',
    class: classOf(column),
    'aria-sort': direction,
  } as const
  if (sort === undefined) return h('th', attributes, title)
  return h('th', attributes, h('button', { type: 'button', onClick: () => setOrder(next) }, title))
}

function inOrder<R>(
  rows: readonly R[],
  columns: readonly Column<R>[],
  order: string,
): readonly R[] {
  const isDown = order.startsWith('-')
  const sort = columns.find(({ title }) => title === (isDown ? order.slice(1) : order))?.sort
  if (sort === undefined) return rows
  const sign = isDown ? -1 : 1
  return rows
    .map((row) => ({ row, by: sort(row) }))
    .toSorted((a, b) => {
      // Null values sort last in both directions.
      if (a.by === null || b.by === null) return Number(a.by === null) - Number(b.by === null)
      if (typeof a.by === 'number' && typeof b.by === 'number') return sign * (a.by - b.by)
      return sign * collator.compare(String(a.by), String(b.by))
    })
    .map(({ row }) => row)
}

const collator = new Intl.Collator('en', { numeric: true })

function useWindow(
  body: { readonly current: HTMLElement | null },
  rows: number,
): { from: number; to: number } {
  const [seen, setSeen] = useState({ from: 0, to: wholeMax })
  useEffect(() => {
    if (rows <= wholeMax) return undefined
    const check = () => {
      const top = body.current?.getBoundingClientRect().top ?? 0
      const first = Math.floor(-top / rowPx) - beyondRows
      // Move the window in steps, so that most scroll events render nothing.
      const from = Math.max(0, Math.floor(first / beyondRows) * beyondRows)
      const to = from + Math.ceil(innerHeight / rowPx / beyondRows + 3) * beyondRows
      setSeen((old) => (old.from === from && old.to === to ? old : { from, to }))
    }
    check()
    addEventListener('scroll', check, { passive: true })
    addEventListener('resize', check)
    return () => {
      removeEventListener('scroll', check)
      removeEventListener('resize', check)
    }
  }, [rows])
  if (rows <= wholeMax) return { from: 0, to: rows }
  const from = Math.min(seen.from, Math.max(0, rows - beyondRows))
  return { from, to: Math.min(rows, Math.max(seen.to, from + beyondRows)) }
}
