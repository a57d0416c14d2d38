// Tables of commands: the same text for people and for pipes, coloured for people alone.

import { stripVTControlCharacters } from 'node:util'
import { paintFor } from '@samsa/cli/format/colour'
import { type Column, formatTable } from '@samsa/cli/format/table'
import { expect, it } from 'vitest'

interface Row {
  readonly name: string
  readonly lag: number
  readonly state: string
}
const columns: readonly Column<Row>[] = [
  { title: 'GROUP', value: ({ name }) => name },
  { title: 'LAG', value: ({ lag }) => lag, tone: ({ lag }) => (lag > 0 ? 'warn' : null) },
  { title: 'STATE', value: ({ state }) => state, tone: () => 'good' },
]
const rows = [
  { name: 'billing', lag: 12, state: 'Stable' },
  { name: 'shop', lag: 0, state: '' },
]
const text = 'GROUP    LAG  STATE\nbilling   12  Stable\nshop       0  -\n'

const tableFor = (stdoutIsTerminal: boolean, env: Record<string, string> = {}) =>
  formatTable(columns, rows, paintFor({ stdoutIsTerminal, env }))

it('a table has colours on a terminal, which do not shift its columns', () => {
  const shown = tableFor(true)
  expect(shown).toContain('\u001b[33m12')
  expect(stripVTControlCharacters(shown)).toBe(text)
})

it('a table has no colours in a pipe, with NO_COLOR, or with TERM=dumb', () => {
  expect(tableFor(false)).toBe(text)
  expect(tableFor(true, { NO_COLOR: '1' })).toBe(text)
  expect(tableFor(true, { TERM: 'dumb' })).toBe(text)
  expect(tableFor(true, { NO_COLOR: '' })).not.toBe(text)
})
