// Commands whose stdout is closed by its reader (`| head`): exit code 0 still means that the work
// is done.

import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { type CliOptions, runSamsaAt } from '../../support/cli/run-cli.ts'
import { startTestNode, type TestNode } from '../../support/node.ts'

const closed = { outputError: 'EPIPE' }
let node: TestNode
let dir = ''

const samsa = (line: string, options: CliOptions = {}) =>
  runSamsaAt(node.port, line.split(' '), options)

beforeAll(async () => {
  dir = mkdtempSync(join(tmpdir(), 'samsa-closed-'))
  node = await startTestNode([`log.dirs=${join(dir, 'disk1')},${join(dir, 'disk2')}`])
  await samsa('topic create orders --partitions 4')
  await samsa('produce -t orders', { input: 'a\n' })
})
afterAll(async () => {
  await node?.close()
  rmSync(dir, { recursive: true })
})

it.each(['topic list', 'partition directories', 'consume -t orders --from-beginning --quiet'])(
  'a closed stdout does not fail %s',
  async (line) => expect(await samsa(line, closed)).toMatchObject({ code: 0, stderr: '' }),
)

it('executes a plan if stdout is closed, but not if it fails with ENOSPC', async () => {
  const line = 'partition directories orders --to disk2'
  expect(await samsa(`${line} --execute`, { outputError: 'ENOSPC' })).toMatchObject({ code: 1 })
  expect((await samsa(line)).stdout).not.toContain('nothing to move')
  expect(await samsa(`${line} --execute`, closed)).toMatchObject({ code: 0 })
  expect((await samsa(line)).stdout).toContain('nothing to move')
})

it('deletes all named groups although stdout is closed', async () => {
  for (const group of ['one', 'two']) await samsa(`group reset ${group} --topic orders --to latest`)
  expect((await samsa('group list')).stdout).toContain('two')
  expect(await samsa('group delete one two', closed)).toMatchObject({ code: 0 })
  expect((await samsa('group list')).stdout).not.toContain('two')
})

it('exits with 1 on a partial failure although stdout is closed', async () => {
  expect(await samsa('topic create fresh orders', closed)).toMatchObject({ code: 1 })
  expect(await samsa('topic delete fresh unknown', closed)).toMatchObject({ code: 1 })
})
