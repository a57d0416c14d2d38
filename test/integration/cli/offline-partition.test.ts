// How commands report a partition whose leader is up but cannot use its log, although the metadata
// shows it as healthy.

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { runSamsaAt } from '../../support/cli/run-cli.ts'
import { keyFile } from '../../support/disk/encryption.ts'
import { startTestNode, type TestNode } from '../../support/node.ts'

let node: TestNode
let folder = ''

const run = (args: readonly string[], input = '') => runSamsaAt(node.port, args, { input })

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'samsa-keys-'))
  const keys = join(folder, 'keys')
  writeFileSync(keys, keyFile('old'))
  node = await startTestNode([
    'samsa.log.encryption.enable=true',
    `samsa.log.encryption.key.file=${keys}`,
  ])
  await run(['topic', 'create', 'locked', '--partitions', '1'])
  await run(['produce', '--topic', 'locked'], 'secret\n')
  writeFileSync(keys, keyFile('new'))
  await node.restart()
  await run(['topic', 'create', 'sound', '--partitions', '1'])
})
afterAll(async () => {
  await node?.close()
  rmSync(folder, { recursive: true, force: true })
})

it('samsa cluster status --check fails for a partition offline at its leader', async () => {
  const problem = '1 partition offline at the leader, whose log says why'
  expect(await run(['cluster', 'status', '--check'])).toMatchObject({
    code: 1,
    stdout: expect.stringContaining(`\n${problem}\n`),
    stderr: expect.stringContaining(problem),
  })
})

it('samsa topic describe marks only the offline partition as unavailable', async () => {
  const { code, stdout } = await run(['topic', 'describe'])
  expect(code).toBe(0)
  expect(stdout).toMatch(/topic locked.*\n.*\n *0 +1 \(offline\) +1 +1 +- +- +- +-\n/)
  expect(stdout).toMatch(/topic sound.*\n.*\n *0 +1 +1 +1 +- +0 +0 +0 B\n/)
  const unavailable = await run(['topic', 'describe', '--unavailable', '--json'])
  expect(JSON.parse(unavailable.stdout)).toMatchObject([
    { name: 'locked', partitions: [{ leader: 1, offline: [1], logEndOffset: null }] },
  ])
})
