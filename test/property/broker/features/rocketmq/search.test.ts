// The index of keys on a real log, with tiny pieces: whatever happens to the log and to the index's
// files, a search finds what a list of all records has.

import { derivedId } from '@samsa/broker/features/rocketmq/messages/records'
import type { SearchCall } from '@samsa/broker/features/rocketmq/search/calls'
import { Indexer } from '@samsa/broker/features/rocketmq/search/indexer'
import { LogSearch } from '@samsa/broker/features/rocketmq/search/log-search'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import * as fc from 'fast-check'
import { expect, it, vi } from 'vitest'
import { appendAll, openLog, openManager, topicId } from '../../../../support/disk/log-fixture.ts'
import { MemoryDisk } from '../../../../support/disk/memory-disk.ts'

vi.mock('@samsa/broker/features/rocketmq/search/limits', async (original) => ({
  ...(await original<object>()),
  pieceWordsMax: 3,
  unindexedBytesMax: 500,
  readBytes: 2_000,
  stepRecords: { first: 8, max: 64 },
}))

interface Written {
  readonly offset: number
  readonly timestampMs: number
  readonly keys: readonly string[]
  readonly id: string
  readonly batchEnd: number
}

const startMs = 1_699_000_000_000
const decompress = () => Promise.reject(new Error('no batch is that large'))

async function scene() {
  const disk = new MemoryDisk()
  const manager = await openManager(disk)
  const log = await openLog(manager, { indexIntervalBytes: 100, segmentBytes: 20_000 })
  const failures: unknown[] = []
  const indexer = new Indexer({
    lookUps: { decompressorOf: () => decompress },
    onFailed: (_, error) => failures.push(error),
  })
  const replica = { log, isLeader: true }
  let [written, epoch, serial] = [[] as Written[], 0, 0]
  return {
    disk,
    log,
    written: () => written,
    files: () => disk.files().filter((path) => path.includes('/keys.')),
    /** Of RocketMQ's producers, or of Kafka's with one key and without an id. */
    async append(count: number, isForeign: boolean, compression: 'none' | 'gzip' = 'none') {
      const records = Array.from({ length: count }, (_, at) => {
        const [offset, number] = [log.logEndOffset + at, serial++]
        const keys = isForeign ? [`key-${number % 97}`] : [`key-${number % 97}`, `own-${number}`]
        const id = isForeign ? derivedId(topicId, 0, offset) : `id-${number}`
        const timestampMs = startMs + ((number * 7) % 100)
        written.push({ offset, timestampMs, keys, id, batchEnd: log.logEndOffset + count })
        const headers = Object.entries(isForeign ? {} : { KEYS: keys.join(' '), UNIQ_KEY: id })
        return {
          key: Buffer.from(keys[0] ?? ''),
          value: Buffer.from('key-1 is not my key'),
          timestampMs,
          headers: headers.map(([key, value]) => ({ key, value: Buffer.from(value) })),
        }
      })
      await appendAll(log, [encodeBatch(records, { compression })], epoch)
    },
    async index() {
      indexer.want(replica, 'bucket')
      await indexer.idle
      expect(failures).toEqual([])
    },
    async sweep() {
      indexer.sweep([replica])
      await indexer.idle
    },
    async truncate(offset: number) {
      await log.truncateTo(offset)
      log.updateHighWatermark(log.logEndOffset)
      written = written.filter((one) => one.batchEnd <= offset)
      epoch++
    },
    async trim(offset: number) {
      await log.deleteRecords(offset)
      written = written.filter((one) => one.offset >= offset)
    },
    async find(terms: Partial<SearchCall>, isLate = () => false) {
      const all = { beginMs: 0, endMs: 2 ** 52, beforeOffset: 2 ** 52, countMax: 1_000 }
      const call = { topicId, partition: 0, by: 'any', text: '', durationMs: 0, ...all, ...terms }
      const led = { log, decompress, waitingAmong: async () => [] }
      const search = new LogSearch(led, call as SearchCall, isLate)
      const { places, problem } = await search.run()
      return { offsets: places.map(({ offset }) => offset), problem, scanned: search.scannedBytes }
    },
    close: () => manager.close(),
  }
}

const share = fc.integer({ min: 0, max: 99 })
const appends = fc.record({
  type: fc.constant('append' as const),
  count: fc.integer({ min: 1, max: 90 }),
  isForeign: fc.boolean(),
  compression: fc.constantFrom('none' as const, 'gzip' as const),
})
const steps = fc.oneof(
  { arbitrary: appends, weight: 4 },
  { arbitrary: fc.record({ type: fc.constant('index' as const) }), weight: 3 },
  fc.record({ type: fc.constantFrom('truncate' as const, 'trim' as const), share }),
  fc.record({ type: fc.constantFrom('zero' as const, 'cut' as const), share }),
)

it('finds what the log has, through truncations, deletions and damaged files', async () => {
  const property = fc.property(
    fc.array(steps, { minLength: 8, maxLength: 20 }),
    share,
    async (all, pick) => {
      const one = await scene()
      const { log, disk } = one
      for (const step of all) {
        const at = (part: number) =>
          log.logStartOffset + Math.floor(((log.logEndOffset - log.logStartOffset) * part) / 100)
        if (step.type === 'append') await one.append(step.count, step.isForeign, step.compression)
        else if (step.type === 'index') await one.index()
        else if (step.type === 'truncate') await one.truncate(at(step.share))
        else if (step.type === 'trim') await one.trim(at(step.share))
        else {
          for (const path of one.files().slice(-1)) {
            const file = await disk.open(path, 'update')
            if (step.type === 'cut') await file.truncate(step.share * 10_000)
            else await file.write([Buffer.alloc(2 ** 20)], step.share * 10_000)
            await file.close()
          }
        }
        const written = one.written().toReversed()
        const sought = written[Math.floor((written.length * pick) / 100)]
        const key = sought?.keys[0] ?? 'key-1'
        const withKey = written.filter(({ keys }) => keys.includes(key))
        const expected = (list: Written[]) => ({
          offsets: list.map(({ offset }) => offset),
          problem: null,
        })
        expect(await one.find({ by: 'key', text: key })).toMatchObject(expected(withKey))
        const terms = {
          beginMs: startMs + 20,
          endMs: startMs + 70,
          beforeOffset: at(80),
          countMax: 2,
        }
        const within = withKey
          .filter(({ timestampMs }) => timestampMs >= terms.beginMs && timestampMs <= terms.endMs)
          .filter(({ offset }) => offset < terms.beforeOffset)
        expect(await one.find({ text: key, ...terms })).toMatchObject(expected(within.slice(0, 2)))
        if (sought === undefined) continue
        expect(await one.find({ by: 'id', text: sought.id })).toMatchObject(expected([sought]))
        expect(await one.find({ by: 'key', text: sought.id })).toMatchObject(expected([]))
      }
      await one.close()
    },
  )
  await fc.assert(property, { numRuns: 15 })
}, 120_000)

it('reads only the pieces with the key, and drops the files of deleted records', async () => {
  const one = await scene()
  for (const _ of Array(10)) await one.append(20, false)
  expect((await one.find({ text: 'own-0' })).scanned).toBeGreaterThan(one.log.sizeBytes - 1)
  await one.index()
  const count = one.files().length
  expect(count).toBeGreaterThan(1)
  const read = vi.spyOn(one.log, 'read')
  expect(await one.find({ text: 'own-0' })).toEqual({ offsets: [0], problem: null, scanned: 0 })
  expect(await one.find({ text: 'absent' })).toEqual({ offsets: [], problem: null, scanned: 0 })
  expect(read).toHaveBeenCalledTimes(1)
  await one.trim(195)
  await one.sweep()
  expect(one.files()).toHaveLength(1)
  await one.close()
})

it('does not trust the index of records that another leader has replaced', async () => {
  const one = await scene()
  await one.append(20, false)
  await one.index()
  await one.truncate(0)
  await one.append(30, false)
  expect(one.files()).toHaveLength(1)
  expect((await one.find({ text: 'own-25' })).offsets).toEqual([5])
  await one.close()
})

it('has read the newest records when its time runs out, and says that it gave up', async () => {
  const one = await scene()
  for (const _ of Array(20)) await one.append(10, true)
  let checks = 0
  const found = await one.find({ text: 'key-1' }, () => ++checks > 3)
  expect(found).toMatchObject({ offsets: [195], problem: expect.stringContaining('search again') })
  await one.close()
})

it('names a damaged batch, and finds its records once it is repaired', async () => {
  const one = await scene()
  for (const _ of Array(5)) await one.append(10, false)
  const path = one.disk.files().find((name) => name.endsWith('.log')) ?? ''
  const position = (await one.disk.readFile(path)).indexOf('own-12')
  const put = async (text: string) => {
    const file = await one.disk.open(path, 'update')
    await file.write([Buffer.from(text)], position)
    await file.close()
  }
  await put('x')
  await one.index()
  const problem = 'its batch at offset 10 is damaged'
  expect(await one.find({ text: 'own-12' })).toMatchObject({ offsets: [], problem })
  await put('o')
  expect(await one.find({ text: 'own-12' })).toEqual({ offsets: [12], problem: null, scanned: 0 })
  await one.close()
})
