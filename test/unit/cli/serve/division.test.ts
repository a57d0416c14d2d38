// How many brokers a node runs on its machine, and what becomes of the folders of former ones.

import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { nodeLimitFor } from '@samsa/broker/config/memory-budgets'
import { lockDirectory } from '@samsa/broker/disk/directory-lock'
import { brokersOf, removeFormerBrokers } from '@samsa/cli/serve/brokers/division'
import { portsOfBrokers, sharedPort } from '@samsa/cli/serve/node-ports'
import { beforeEach, expect, it } from 'vitest'
import { loadBrokerConfig } from '../../../support/broker-config.ts'

const MiB = 2 ** 20
const logger = { debug() {}, info() {}, warn() {}, error() {} }
let dir = ''
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'samsa-division-'))
  return () => rmSync(dir, { recursive: true })
})

function nodeWith(brokers: string, memoryLimitBytes: number | null = null, ...more: string[]) {
  const overrides = [
    'node.id=2',
    'process.roles=broker',
    'controller.quorum.voters=1@localhost:9093',
    `log.dirs=${dir}/a,${dir}/b`,
    `samsa.brokers=${brokers}`,
    ...more,
  ]
  return loadBrokerConfig({ text: '', overrides, memoryLimitBytes }).config
}
const on = (cores: number) => ({ cores, sharesPorts: true })
const make = (path: string) => mkdirSync(join(dir, path), { recursive: true })

it.each([
  [1, null, 1],
  [2, null, 1],
  [8, null, 7],
  [8, 1_600 * MiB, 3],
  [8, 256 * MiB, 1],
  [96, null, 32],
])('auto runs on %i cores with the limit %s %i brokers', (cores, limitBytes, count) => {
  expect(brokersOf(nodeWith('auto', limitBytes), on(cores))).toHaveLength(count)
})

it.each([
  [1_311, 1],
  [1_312, 2],
  [2_048, 3],
])('auto leaves each broker enough for tables if it has a bucket: %i MiB, %i', (limit, count) => {
  const brokers = brokersOf(nodeWith('auto', limit * MiB, `samsa.bucket=${dir}/bucket`), on(8))
  expect(brokers).toHaveLength(count)
  expect(brokers[0]?.memory.limitBytes).toBeGreaterThanOrEqual(640 * MiB)
})

it('gives each broker what the limit that messages name has promised', () => {
  const limitBytes = nodeLimitFor(640 * MiB, { brokerCount: 3 })
  expect(brokersOf(nodeWith('3', limitBytes), on(8))[2]?.memory.limitBytes).toBe(640 * MiB)
})

it('keeps with auto the brokers that have partitions, on a smaller machine too', () => {
  make('b/brokers/2002/orders-0')
  make('b/brokers/3002/__cluster_metadata-0')
  expect(brokersOf(nodeWith('auto'), on(1)).map(({ nodeId }) => nodeId)).toEqual([2, 1002, 2002])
})

it.each(['orders-0', 'orders-0.0af3-future'])('refuses to leave out a broker with %s', (name) => {
  make(`b/brokers/2002/${name}`)
  for (const count of ['1', '2']) {
    expect(() => brokersOf(nodeWith(count), on(8))).toThrow(/\(2002\): start with samsa.brokers=3/)
  }
})

it('starts with a folder that cannot be read, and does not take it for empty', () => {
  make('b/brokers')
  writeFileSync(join(dir, 'b/brokers/1002'), '')
  expect(brokersOf(nodeWith('2'), on(8))).toHaveLength(2)
  expect(() => brokersOf(nodeWith('1'), on(8))).toThrow('(1002)')
})

it('divides the memory limit, and refuses one that is too small', () => {
  const limits = brokersOf(nodeWith('4', 1_056 * MiB), on(8)).map((one) => one.memory.limitBytes)
  expect(limits).toEqual([256 * MiB, 256 * MiB, 256 * MiB, 256 * MiB])
  expect(() => brokersOf(nodeWith('4', 500 * MiB), on(8))).toThrow(
    'too small for 4 brokers: raise it to 512 MiB',
  )
})

it('names the step when ports of two brokers clash', () => {
  const node = nodeWith(
    '2',
    null,
    'listeners=PLAINTEXT://:9092',
    'samsa.http.listener=0.0.0.0:9102',
  )
  expect(sharedPort(portsOfBrokers(brokersOf(node, on(8))))?.message).toContain(
    'PLAINTEXT in listeners for broker 1002 (samsa.brokers.port.step) have the same port 9102',
  )
})

it('removes the folders of former brokers, but no log that was set aside', async () => {
  const kept = ['a/brokers/1002', 'a/brokers/3002/orders-0.0af3-stray', 'a/brokers/notes']
  for (const path of [...kept, 'a/brokers/2002/orders-0.0af3-delete']) make(path)
  const unlock = await lockDirectory(join(dir, 'a/brokers/2002'))
  await expect(removeFormerBrokers(nodeWith('2'), 2, logger)).rejects.toThrow('is in use')
  await unlock()
  await removeFormerBrokers(nodeWith('2'), 2, logger)
  expect(existsSync(join(dir, 'a/brokers/2002'))).toBe(false)
  expect(kept.filter((path) => !existsSync(join(dir, path)))).toEqual([])
})
