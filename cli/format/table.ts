// Formats tables: columns as wide as their widest cell, numbers right-aligned.

import { printable } from '@samsa/base/text'
import type { Paint, Tone } from './colour.ts'

export interface Column<Row> {
  readonly title: string
  readonly value: (row: Row) => string | number | null
  /** The cell's colour, if colours are enabled; null for the default. */
  readonly tone?: (row: Row) => Tone | null
}

/** Shown for unknown values, so that every row has the same number of words. */
const unknownCell = '-'

export function formatTable<Row>(
  columns: readonly Column<Row>[],
  rows: readonly Row[],
  paint: Paint = (_, text) => text,
): string {
  const cells = rows.map((row) => columns.map((column) => cellOf(column.value(row))))
  const numeric = columns.map(
    (column) => rows.length > 0 && rows.every((row) => typeof column.value(row) !== 'string'),
  )
  const widths = columns.map((column, index) =>
    cells.reduce((width, row) => Math.max(width, (row[index] ?? '').length), column.title.length),
  )
  const lineOf = (row: readonly string[], toneOf: (index: number) => Tone | null) => {
    const last = row.length - 1
    const padded = row.map((cell, index) => {
      const space = ' '.repeat((widths[index] ?? 0) - cell.length)
      const tone = toneOf(index)
      const shown = tone === null ? cell : paint(tone, cell)
      // Padding goes outside the colour codes; the last cell gets no trailing padding.
      return numeric[index] === true ? space + shown : shown + (index === last ? '' : space)
    })
    return padded.join('  ').trimEnd()
  }
  const titles = columns.map(({ title }) => title)
  const lines = rows.map((row, at) => {
    return lineOf(cells[at] ?? [], (index) => columns[index]?.tone?.(row) ?? null)
  })
  return `${[lineOf(titles, () => 'quiet'), ...lines].join('\n')}\n`
}

function cellOf(value: string | number | null): string {
  if (value === null || value === '') return unknownCell
  // A line break in a name would forge a row.
  return printable(String(value))
}
