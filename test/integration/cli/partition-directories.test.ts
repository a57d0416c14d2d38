// `samsa partition directories` against a node with three log directories: what it shows, and what
// it moves.

import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { type CliOptions, runSamsa, runSamsaAt, succeeded } from '../../support/cli/run-cli.ts'
import { startTestNode, type TestNode } from '../../support/node.ts'

const value = 'x'.repeat(1000)

interface Shown {
  readonly replicas: readonly {
    readonly topic: string
    readonly index: number
    readonly path: string
    readonly moving: { readonly to: string } | null
  }[]
}

let node: TestNode
let dir = ''
let directories: string[] = []

const samsa = async (args: readonly string[], options: CliOptions = {}) =>
  succeeded(await runSamsaAt(node.port, args, options), 'no error line').stdout

async function failing(args: readonly string[]): Promise<string> {
  const result = await runSamsaAt(node.port, args)
  expect(result.code).toBeGreaterThan(0)
  return result.stderr
}

async function pathsOf(topic: string): Promise<string[]> {
  const text = await samsa(['partition', 'directories', topic, '--json'])
  return (JSON.parse(text) as Shown).replicas.map(({ path }) => path)
}

beforeAll(async () => {
  dir = mkdtempSync(join(tmpdir(), 'samsa-directories-'))
  directories = ['disk1', 'disk2', 'disk3'].map((name) => join(dir, name))
  node = await startTestNode([`log.dirs=${directories.join(',')}`])
  await samsa(['topic', 'create', 'orders', '--partitions', '6'])
  const lines = Array.from({ length: 300 }, (_, index) => `${index}:${value}\n`).join('')
  await samsa(['produce', '--topic', 'orders', '--key-separator', ':', '--quiet'], { input: lines })
})
afterAll(async () => {
  await node?.close()
  rmSync(dir, { recursive: true })
})

it('shows the directories, and where replicas are', async () => {
  const text = await samsa(['partition', 'directories'])
  expect(text).toMatch(/BROKER +DIRECTORY +REPLICAS +DATA +FREE/)
  for (const path of directories) expect(text).toContain(path)
  expect(text).toMatch(/orders-5 +1 +\S+disk\d/)
})

it('moves the named partitions to a directory given by the end of its path', async () => {
  const args = ['partition', 'directories', 'orders:0-2', '--to', 'disk2']
  expect(await samsa(args)).toMatch(/to move, .* to copy/)
  expect(new Set(await pathsOf('orders')).size).toBe(3)
  expect(await samsa([...args, '--throttle', '100MB', '--execute'])).toMatch(/replicas? moved/)
  expect(new Set(await pathsOf('orders:0-2'))).toEqual(new Set([directories[1]]))
  expect(await samsa(args)).toContain('nothing to move')
  const limits = await samsa(['config', 'get', '--broker', '1', '--json'])
  expect(limits).not.toContain('100000000')
})

it('empties a directory, and spreads replicas over all of them', async () => {
  await samsa(['partition', 'directories', '--empty', 'disk1', '--execute'])
  const emptied = await samsa(['partition', 'directories', '--json'])
  expect((JSON.parse(emptied) as Shown).replicas.map(({ path }) => path)).not.toContain(
    directories[0],
  )
  const plan = JSON.parse(await samsa(['partition', 'directories', '--spread', '--json'])) as {
    moves: { to: string }[]
  }
  expect(plan.moves.map(({ to }) => to)).toContain(directories[0])
  await samsa(['partition', 'directories', '--spread', '--execute'])
  expect(await samsa(['partition', 'directories', '--spread'])).toContain('nothing to move')
  expect(new Set(await pathsOf('orders')).size).toBe(3)
  const read = await samsa(['consume', '--topic', 'orders', '--from-beginning', '--until-end'])
  expect(read.split('\n').filter((line) => line.endsWith(value)).length).toBe(300)
})

it('shows a move in progress, and cancels it', async () => {
  const [before] = await pathsOf('orders:0')
  const target = directories.find((path) => path !== before) ?? ''
  const args = ['partition', 'directories', 'orders:0', '--to', target]
  await samsa([...args, '--execute', '--throttle', '1kB', '--no-wait'])
  expect(await samsa(['partition', 'directories', 'orders:0'])).toContain(`${target} (`)
  expect(await samsa(['partition', 'directories', 'orders', '--cancel'])).toBe(
    '1 move taken back\n',
  )
  expect(await pathsOf('orders:0')).toEqual([before])
})

it('warns that the throttle stays when the command is interrupted', async () => {
  const [before] = await pathsOf('orders:1')
  const target = directories.find((path) => path !== before) ?? ''
  const args = ['partition', 'directories', 'orders:1', '--to', target, '--execute']
  const address = ['--bootstrap-server', `127.0.0.1:${node.port}`]
  const stop = new AbortController()
  const watched = runSamsa([...args, '--throttle', '1kB', ...address], { signal: stop.signal })
  await expect
    .poll(async () => await samsa(['partition', 'directories', 'orders:1']), { timeout: 20_000 })
    .toContain(`${target} (`)
  stop.abort()
  const { code, stderr } = await watched
  expect(code).toBe(1)
  const removal = 'config set --broker 1 --delete replica.alter.log.dirs.io.max.bytes.per.second'
  expect(stderr).toContain(`the limit stays until it is removed: samsa ${removal}`)
  await samsa(removal.split(' '))
  await samsa(['partition', 'directories', 'orders', '--cancel'])
})

it('explains an unknown directory, topic or broker, and a missing action', async () => {
  const unknown = await failing(['partition', 'directories', '--to', 'disk9'])
  expect(unknown).toContain(`broker 1 has no log directory disk9: there is ${directories[0]}`)
  expect(await failing(['partition', 'directories', '--execute'])).toContain('say what to do')
  expect(await failing(['partition', 'directories', 'nobody'])).toContain(
    'there is no topic nobody',
  )
  expect(await failing(['partition', 'directories', '--brokers', '7'])).toContain('broker 7')
})
