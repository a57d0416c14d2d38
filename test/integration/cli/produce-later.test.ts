// `samsa produce` with delayed delivery and with record expiry.

import { afterAll, beforeAll, expect, it } from 'vitest'
import { type CliOptions, runSamsaAt } from '../../support/cli/run-cli.ts'
import { startTestNode, type TestNode } from '../../support/node.ts'

let node: TestNode

beforeAll(async () => {
  node = await startTestNode()
  await samsa(['topic', 'create', 'mails', '--partitions', '3'])
  const later = ['--config', 'delivery.target=mails', '--partitions', '3']
  await samsa(['topic', 'create', 'mails.later', ...later])
})
afterAll(() => node?.close())

const samsa = (args: readonly string[], options: CliOptions = {}) =>
  runSamsaAt(node.port, args, options)

const produce = (...args: string[]) => ['produce', '--topic', 'mails.later', '--quiet', ...args]

it('sends records that are delivered later, unless they are replaced or cancelled', async () => {
  const later = (input: string, name: string, ...when: string[]) =>
    samsa(produce('--delay-id', name, ...when), { input: `${input}\n` })
  expect(await later('old', 'a', '--delay', '1h')).toMatchObject({ code: 0 })
  expect(await later('cancelled', 'b', '--delay', '3s')).toMatchObject({ code: 0 })
  expect(await samsa(produce('--cancel', 'b'))).toMatchObject({ code: 0 })
  const soon = new Date(Date.now() + 3_000).toISOString()
  expect(await later('new', 'a', '--deliver-at', soon)).toMatchObject({ code: 0 })
  await samsa(produce('--delay', '4s'), { input: 'last\n' })
  const read = ['consume', '--topic', 'mails', '--from-beginning', '-n', '2', '--quiet']
  expect((await samsa([...read, '--timeout', '30s'])).stdout).toBe('new\nlast\n')
})

it('says that --delay and --expire need queue.enable, and sets the queue headers', async () => {
  const mails = ['produce', '--topic', 'mails']
  const delayed = await samsa([...mails, '--delay', '1h'], { input: 'x\n' })
  expect(delayed.code).not.toBe(0)
  expect(delayed.stderr).toContain('queue.enable=true')
  const expiring = await samsa([...mails, '--expire', '10m'], { input: 'x\n' })
  expect(expiring.stderr).toContain('queue.enable=true')
  await samsa(['config', 'set', '--topic', 'mails', 'queue.enable=true'])
  const all = ['--expire', '10m', '--priority', '9', '--tag', 'a', '--routing-key', 'b.c']
  expect(await samsa([...mails, ...all], { input: 'x\n' })).toMatchObject({ code: 0 })
  const shown = ['consume', '--topic', 'mails', '--from', '-1h', '--show', 'headers', '-n', '3']
  expect((await samsa([...shown, '--timeout', '10s'])).stdout).toContain(
    'x-ttl-ms:600000,x-priority:9,x-tag:a,x-routing-key:b.c',
  )
})

it.each([
  [['--delay', '1h', '--deliver-at', '2030-01-01'], 'give one of'],
  [['--delay-id', 'a'], '--delay-id goes with'],
  [['--cancel', 'a', '--delay', '1h'], '--cancel goes alone'],
  [['--deliver-at', 'tomorrow'], 'write 2026-'],
])('explains %j', async (options, fix) => {
  const { code, stderr } = await samsa(produce(...options), { input: '' })
  expect(code).toBe(2)
  expect(stderr).toContain(fix)
})
