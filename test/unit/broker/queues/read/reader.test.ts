// The reader against a leader whose log the test writes, and whose answers it can hold back.

import type { ReadCall } from '@samsa/broker/peer/gateway/leader'
import { ReadCache } from '@samsa/broker/queues/read/cache'
import { concurrentReadsMax } from '@samsa/broker/queues/read/limits'
import { PartitionReader, type ReadTerms } from '@samsa/broker/queues/read/reader'
import type { MetadataImage } from '@samsa/controller/image'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { expect, it, onTestFinished, vi } from 'vitest'
import { FakeTime } from '../../../../support/fake-time.ts'
import { turns } from '../../../../support/turns.ts'

const place = { topicId: 'id', partition: 0 }

/** The log has a record for each letter. */
function start(letters: string) {
  const topic = { partitions: [{ leader: 1, leaderEpoch: 0 }] }
  const topicsById = new Map([['id', topic]])
  const log = { letters, startOffset: 0, calls: 0, isHeld: false, held: [] as (() => void)[] }
  const hold = () => new Promise<void>((resolve) => log.held.push(resolve))
  const answer = async (call: ReadCall) => {
    log.calls++
    if (call.waitMs > 0 && call.offset === log.letters.length) await hold()
    const { startOffset, letters: all } = log
    const [offset, endOffset] = [
      Math.max(startOffset, Math.min(call.offset, all.length)),
      all.length,
    ]
    const records = Array.from(all.slice(offset), (one) => ({ key: null, value: Buffer.from(one) }))
    const batch =
      records.length > 0 ? encodeBatch(records, { baseOffset: offset }) : Buffer.alloc(0)
    if (log.isHeld) await hold()
    const bounds = { offset, startOffset, endOffset, nextOffset: endOffset }
    return { ...bounds, abortedTransactions: null, bytes: [batch] as const }
  }
  const time = new FakeTime()
  const reader = new PartitionReader({
    image: () => ({ topicsById }) as unknown as MetadataImage,
    clock: time,
    timers: time,
    read: answer,
    cache: new ReadCache(time),
    decompressorOf: vi.fn(),
  })
  onTestFinished(() => reader.close())
  const read = async (offset: number, terms?: ReadTerms) => {
    const page = await reader.read({ ...place, offset }, terms)
    return page && Array.from(page.records(offset), ({ value }) => String(value)).join('')
  }
  const release = async () => {
    log.isHeld = false
    for (const go of log.held.splice(0)) go()
    await turns(3)
  }
  return { reader, read, log, release, topic, topicsById }
}

it('serves all readers of a page by one call', async () => {
  const { read, log } = start('abc')
  expect(await Promise.all([read(0), read(0)])).toEqual(['abc', 'abc'])
  expect([await read(2), log.calls]).toEqual(['c', 1])
})

it('asks again for one who wants more than a page at the end has', async () => {
  const { read, log } = start('ab')
  await read(0)
  log.letters = 'abc'
  expect([await read(0, { recordsWanted: 2 }), await read(0, { recordsWanted: 3 })]).toEqual([
    'ab',
    'abc',
  ])
})

it('tells nobody of the end by a read that began before a record was confirmed', async () => {
  const { read, log, release } = start('')
  log.isHeld = true
  const early = read(0)
  await turns(1)
  log.letters = 'a'
  const late = read(0)
  await release()
  expect([await early, await late]).toEqual(['', 'a'])
})

it('has one wait at the leader for all, whose page they then share', async () => {
  const { reader, read, log, release } = start('a')
  await read(0)
  const [stays, leaves] = [vi.fn(), vi.fn()]
  reader.watch({ ...place, offset: 1 }, leaves)()
  reader.watch({ ...place, offset: 1 }, stays)
  const waiting = read(1, { waitMs: 1_000 })
  await turns(2)
  log.letters = 'ab'
  await release()
  expect([await waiting, await read(1), log.calls]).toEqual(['b', 'b', 2])
  expect([stays.mock.calls.length, leaves.mock.calls.length]).toEqual([1, 0])
})

it('serves no record that it knows to be deleted or lost', async () => {
  const { reader, read, log } = start('abc')
  await read(0)
  log.startOffset = 1
  await reader.endOf(place)
  expect(await read(0)).toBe('bc')
  log.letters = 'ab'
  expect([await reader.endOf(place), await read(1)]).toEqual([2, 'b'])
})

it('waits at an end that has gone back, instead of asking again and again', async () => {
  const { reader, read, log } = start('abc')
  await reader.endOf(place)
  log.letters = 'ab'
  await read(2, { waitMs: 1_000 })
  expect(reader.isAtEnd({ ...place, offset: 2 })).toBe(true)
})

it('serves no page of a former leader, or of a deleted topic', async () => {
  const { reader, read, log, topic, topicsById } = start('old')
  await read(0)
  log.letters = 'new'
  topic.partitions = [{ leader: 2, leaderEpoch: 1 }]
  reader.onMetadata()
  expect(await read(0)).toBe('new')
  topicsById.clear()
  reader.onMetadata()
  expect(await read(0)).toBeNull()
})

it('has few reads at a leader, and serves those that wait from their pages', async () => {
  const { read, log, release } = start('a'.repeat(1_000))
  log.isHeld = true
  const reads = Array.from({ length: 1_000 }, (_, offset) => read(offset))
  await turns(2)
  await release()
  expect((await Promise.all(reads)).map((text) => text?.length)).toEqual(
    reads.map((_, at) => 1_000 - at),
  )
  expect(log.calls).toBe(concurrentReadsMax)
})
