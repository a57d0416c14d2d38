// Thousands of hold logs on a node: few of their indexes have a file, and fewer a connection.

import { mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { HoldIndexes } from '@samsa/broker/queues/held/hold-indexes'
import { type Indexes, IndexFeed } from '@samsa/broker/queues/held/index-feed'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { afterEach, beforeEach, expect, it } from 'vitest'
import { appendAll, batchOf, openLog, openManager } from '../../../../support/disk/log-fixture.ts'
import { MemoryDisk } from '../../../../support/disk/memory-disk.ts'

const questions = { firstMs: 1, intervalMs: 1, max: 1 }
const names = ['a', 'b', 'c', 'd', 'e']
let directory: string
let indexes: HoldIndexes

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'samsa-indexes-'))
  indexes = new HoldIndexes(2)
})
afterEach(() => {
  for (const name of names) indexes.respond({ type: 'close', path: join(directory, name) })
  rmSync(directory, { recursive: true })
})

const open = (name: string) =>
  indexes.respond({ type: 'open', path: join(directory, name), isNew: false })

function hold(name: string, baseOffset: number, given: Record<string, string>) {
  const headers = Object.entries(given).map(([key, value]) => ({ key, value: Buffer.from(value) }))
  const records = [{ key: null, value: null, headers }]
  const batches = encodeBatch(records, { baseOffset, logAppendTimeMs: 1 })
  const how = { isOwn: false, questions, logStartOffset: 0, passed: null }
  return indexes.respond({ type: 'fold', path: join(directory, name), batches, ...how })
}

it('makes no file for a queue that holds no record, also when its start moves', async () => {
  const queue = { isEnabled: true, traceSampleRate: 0, ttlMs: -1 }
  const log = await openLog(await openManager(new MemoryDisk()), {
    queue,
    holdsRecords: true,
  })
  const call = async (request: Parameters<Indexes['call']>[0]) =>
    indexes.respond({ ...request, path: join(directory, 'a') })
  const feed = new IndexFeed({
    partition: { log },
    indexes: { call } as Indexes,
    isOwn: true,
    questions: () => questions,
    closed: Promise.resolve(),
  })
  await appendAll(log, [batchOf(['a', 'b'])])
  await log.deleteRecords(1)
  await feed.catchUp()
  expect(await feed.call({ type: 'parts', path: feed.path })).toEqual([])
  expect(log.keepFrom).toBe(2)
  expect(readdirSync(directory)).toEqual([])

  const headers = [{ key: 'x-delay-ms', value: Buffer.from('60000') }]
  await appendAll(log, [encodeBatch([{ key: null, value: null, headers }], {})])
  await feed.catchUp()
  expect(feed.status).toMatchObject({ pending: 1, firstOffset: 2 })
  expect(readdirSync(directory)).toContain('a')
})

it('keeps the records and counts of more indexes than it has connections', () => {
  for (const name of names) open(name)
  for (const offset of [0, 1, 2]) {
    for (const name of names)
      hold(name, offset, { 'x-delay-ms': '5', 'x-delay-id': `${offset % 2}` })
  }
  // SQLite removes its write-ahead log when the connection closes.
  expect(readdirSync(directory).filter((file) => file.endsWith('-wal'))).toHaveLength(2)
  for (const name of names) {
    expect(open(name)).toMatchObject({ position: { offset: 3 }, pending: 2, cancelled: 1 })
  }
})

it('does not go on with an index whose file has gone while it had no connection', () => {
  for (const name of names) {
    open(name)
    hold(name, 0, { 'x-delay-ms': '5' })
  }
  rmSync(join(directory, 'a'))
  expect(() => hold('a', 1, { 'x-delay-ms': '5' })).toThrow('changed or removed')
  expect(open('a')).toMatchObject({ position: { offset: 0 }, pending: 0 })
})
