// The bounds of the cache of downloads, and the turns of its readers.

import { spanOf } from '@samsa/broker/features/tiering/log/formats'
import { cacheIdleMs, kept } from '@samsa/broker/features/tiering/log/limits'
import { ObjectCache } from '@samsa/broker/features/tiering/log/object-cache'
import { DownloadingError } from '@samsa/broker/log/log-errors'
import { expect, it } from 'vitest'
import { FakeTime } from '../../../../../support/fake-time.ts'
import { fetchFrom, seenIn } from '../../../../../support/tiering/contents.ts'
import { inTransaction, range, scene, tiered } from '../../../../../support/tiering/scene.ts'
import { turns } from '../../../../../support/turns.ts'

const MiB = 1024 * 1024
const entryOf = (key: string, bytes = MiB) => ({
  ...spanOf([]),
  key,
  baseOffset: 0,
  bytes,
  keyIds: [],
})

function cacheOf(bytesMax: number) {
  const time = new FakeTime()
  const downloaded: string[] = []
  const freed: string[] = []
  const cache = new ObjectCache({
    clock: time,
    timers: time,
    bytesMax: () => bytesMax,
    free: ({ records }) => freed.push(String(records)),
    download: async ({ key }) => {
      downloaded.push(key)
      return { records: Buffer.from(key), positions: [], aborted: [] }
    },
  })
  const pass = async (ms: number) => {
    await turns(1)
    time.advance(ms)
    await turns(1)
  }
  return { cache, downloaded, freed, pass }
}

it('downloads once, in order, and only when a reader has made room', async () => {
  const { cache, downloaded, freed, pass } = cacheOf(2 * MiB)
  const loads = ['a', 'a', 'b', 'c', 'd'].map((key) => cache.load(entryOf(key)))
  await pass(kept.unreadMs / 2)
  expect(downloaded).toEqual(['a', 'b'])
  cache.wasRead(entryOf('b'), { isFinished: true })
  await pass(0)
  expect([downloaded, freed]).toEqual([['a', 'b', 'c'], ['b']])
  await pass(kept.unreadMs / 2)
  await Promise.all(loads)
  expect([cache.bytes, freed]).toEqual([2 * MiB, ['b', 'a']])
})

it('ends the turn of a reader that never finishes', async () => {
  const { cache, downloaded, pass } = cacheOf(MiB)
  await cache.load(entryOf('a'))
  const waiting = cache.load(entryOf('b'))
  for (let ms = 0; ms < kept.unreadMs; ms += 100) {
    expect(downloaded).toEqual(['a'])
    cache.wasRead(entryOf('a'), { isFinished: false })
    await pass(100)
  }
  expect(downloaded).toEqual(['a', 'b'])
  await waiting
})

it('takes an object that is larger than itself, and frees it when idle', async () => {
  const { cache, freed, pass } = cacheOf(MiB)
  await cache.load(entryOf('large', 3 * MiB))
  await pass(cacheIdleMs)
  expect([cache.bytes, freed]).toEqual([0, ['large']])
})

it('reads ahead into half of its room', async () => {
  const { cache, downloaded, pass } = cacheOf(4 * MiB)
  for (const key of 'abcd') cache.loadAhead(entryOf(key))
  await pass(0)
  expect(downloaded).toEqual(['a', 'b'])
})

it(
  'serves more readers than it has room for, also across aborted objects',
  scene(tiered, async (s) => {
    s.config = { ...s.config, cacheBytes: 1, pendingReadsMax: 3 }
    await s.produce(10)
    for (const sequence of range(0, 10)) await s.produce(1, inTransaction(7, sequence))
    await s.end(7, 'abort')
    await s.produce(5)
    await s.settle()
    const readFrom = async (from: number) => {
      const seen: number[] = []
      for (let offset = from, fetches = 0; offset < 26 && fetches < 500; fetches++) {
        try {
          const read = await fetchFrom(s.leader.log, offset, { isNonBlocking: true, maxBytes: 1 })
          seen.push(...seenIn(read, offset).map((row) => row.offset))
          offset = read.nextOffset
        } catch (error) {
          if (!(error instanceof DownloadingError)) throw error
          await error.arrival
        }
        await s.world.sleep(20)
      }
      expect(seen).toEqual([...range(0, 10), ...range(21, 26)].filter((offset) => offset >= from))
    }
    await Promise.all([0, 3, 6, 9, 12, 15, 22].map(readFrom))
    expect(s.leader.store.reads.misses).toBeGreaterThan(10)
  }),
)
