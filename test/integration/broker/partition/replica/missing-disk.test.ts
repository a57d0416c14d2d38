// A node with two disks starts without one of them: a partition whose only replica is there waits
// for the disk, until an operator accepts the loss of its records.

import { mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { runSamsaAt } from '../../../../support/cli/run-cli.ts'
import { startTestNode, type TestNode } from '../../../../support/node.ts'

let node: TestNode | null = null
let dir = ''
let first = ''
let second = ''

async function stop(): Promise<void> {
  await node?.close()
  node = null
}

async function start(...logDirs: string[]): Promise<void> {
  await stop()
  node = await startTestNode([`log.dirs=${logDirs.join()}`, `metadata.log.dir=${dir}/metadata`])
}

const samsa = (command: string, input = '') =>
  runSamsaAt(`127.0.0.1:${node?.port}`, command.split(' '), { input })

async function records(): Promise<string> {
  return (await samsa('consume --topic orders --from-beginning --until-end')).stdout
}

async function isLeaderless(): Promise<boolean> {
  const { stdout } = await samsa('partition elect orders --unclean --json')
  return (JSON.parse(stdout) as { partitions: unknown[] }).partitions.length > 0
}

const elect = () => samsa('partition elect orders --unclean --execute')
const patiently = { timeout: 10_000 }

/** A file in the place of the directory cannot be opened as one. */
function takeOffline(path: string): void {
  renameSync(path, `${path}.away`)
  writeFileSync(path, '')
}

beforeEach(async () => {
  dir = mkdtempSync(join(tmpdir(), 'samsa-missing-disk-'))
  first = join(dir, 'disk1')
  second = join(dir, 'disk2')
  await start(second)
  await samsa('topic create orders --partitions 1')
  await samsa('produce --topic orders', 'kept\n')
  await start(first, second)
  await stop()
})

afterEach(async () => {
  await stop()
  rmSync(dir, { recursive: true })
})

it('waits for a disk that is offline, also when the other one is new', async () => {
  takeOffline(second)
  rmSync(first, { recursive: true })
  await start(first, second)
  expect(await isLeaderless()).toBe(true)
  expect((await elect()).code).toBe(1)
  await stop()
  rmSync(second)
  renameSync(`${second}.away`, second)
  await start(first, second)
  expect(await records()).toBe('kept\n')
})

it('waits for a disk that is left out of log.dirs', async () => {
  await start(first)
  await start(first)
  expect(await isLeaderless()).toBe(true)
  await start(first, second)
  expect(await records()).toBe('kept\n')
})

it('finds a replica that was moved by hand to the remaining disk', async () => {
  renameSync(join(second, 'orders-0'), join(first, 'orders-0'))
  await start(first)
  await vi.waitFor(async () => expect(await isLeaderless()).toBe(false), patiently)
  expect(await records()).toBe('kept\n')
})

it('starts the partition of a replaced disk empty at an unclean election', async () => {
  rmSync(second, { recursive: true })
  await start(first, second)
  expect(await isLeaderless()).toBe(true)
  expect(await elect()).toMatchObject({ code: 0 })
  await samsa('produce --topic orders', 'new\n')
  expect(await records()).toBe('new\n')
})
