// What `samsa dev` shows of the nodes' logs in a terminal, and the file that has the rest.

import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { LogFile } from '@samsa/cli/serve/log-file'
import { LogSummary } from '@samsa/cli/serve/log-summary'
import { expect, it, onTestFinished } from 'vitest'

const line = (level: string, msg: string, fields = {}) =>
  JSON.stringify({ level, time: 'now', node: 2, ...fields, msg })

it('shows warnings, errors and crashes as text, and nothing else', () => {
  const shown = (text: string) => new LogSummary().shown(text, 0)
  expect(shown(line('info', 'the ISR has grown'))).toBe(null)
  expect(shown('node-2 | samsa ready: node 2')).toBe(null)
  const fields = { topic: 'a\u001b[2J', error: { message: 'no space', stack: 'at x' } }
  expect(shown(`node-2 | ${line('warn', 'cannot write', fields)}`)).toEqual({
    level: 'warning',
    text: 'node 2: cannot write (topic: a\\u001b[2J, error: no space)',
  })
  expect(shown(line('fatal', 'the end'))).toEqual({ level: 'error', text: 'the end' })
  expect(shown('node-2 | TypeError: x')).toEqual({ level: 'other', text: 'node-2 | TypeError: x' })
})

it('counts repetitions of a warning instead of showing them', () => {
  const summary = new LogSummary()
  const at = (timeMs: number) => summary.shown(line('warn', 'no leader'), timeMs)?.text
  expect([0, 1, 2, 60_000].map(at)).toEqual([
    'no leader',
    undefined,
    undefined,
    'no leader [2 more like this in the log]',
  ])
})

it('keeps the log file and one predecessor within their limit', () => {
  const folder = mkdtempSync(join(tmpdir(), 'samsa-log-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const path = join(folder, 'dev.log')
  const file = new LogFile(path, 4)
  for (const text of 'abcde') file.append(text)
  file.close()
  expect([`${path}.1`, path].map((one) => readFileSync(one, 'utf8'))).toEqual(['c\nd\n', 'e\n'])
})
