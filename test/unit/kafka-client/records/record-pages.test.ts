// Pages of records from several partitions: in the order of time, none twice and none left out.

import { type Kept, merged, readPage, readRecord } from '@samsa/kafka-client/records/record-pages'
import { errorCodes } from '@samsa/proto/kafka/errors'
import { setBaseOffset } from '@samsa/proto/record/batch'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import * as fc from 'fast-check'
import { afterEach, describe, expect, it, vi } from 'vitest'
import { keylessBatch } from '../../../support/batches.ts'
import { fakeCluster, fakeTopic } from '../../../support/fake-cluster.ts'

const kept = (partition: number, offset: number, timestampMs: number): Kept<string> => {
  return { partition, offset, timestampMs, record: `${partition}-${offset}` }
}

describe('a page', () => {
  it('has the earliest records of all partitions, and the offsets to continue from', () => {
    const reads = new Map([
      [0, { kept: [kept(0, 5, 10), kept(0, 6, 40)], next: 7 }],
      [1, { kept: [kept(1, 0, 20), kept(1, 1, 30)], next: 2 }],
    ])
    const { records, next } = merged(reads, { isBack: false, limit: 3 })
    expect(records.map(({ record }) => record)).toEqual(['0-5', '1-0', '1-1'])
    expect([...next]).toEqual([
      [0, 6],
      [1, 2],
    ])
  })

  it('goes back in time from the newest', () => {
    const reads = new Map([
      [0, { kept: [kept(0, 6, 40), kept(0, 5, 10)], next: 5 }],
      [1, { kept: [kept(1, 1, 30), kept(1, 0, 20)], next: 0 }],
    ])
    const { records, next } = merged(reads, { isBack: true, limit: 2 })
    expect(records.map(({ record }) => record)).toEqual(['0-6', '1-1'])
    expect([...next]).toEqual([
      [0, 6],
      [1, 1],
    ])
  })

  it('returns each record once, whatever the timestamps', async () => {
    const times = fc.array(fc.array(fc.integer({ min: 0, max: 9 }), { maxLength: 12 }), {
      maxLength: 4,
    })
    await fc.assert(
      fc.property(times, fc.integer({ min: 1, max: 5 }), (partitions, limit) => {
        const at = new Map(partitions.map((_, partition) => [partition, 0]))
        const seen: string[] = []
        const all = partitions.reduce((sum, one) => sum + one.length, 0)
        for (let round = 0; round <= all && seen.length < all; round++) {
          const reads = new Map(
            partitions.map((stamps, partition) => {
              const from = at.get(partition) ?? 0
              const part = stamps
                .slice(from, from + limit)
                .map((ms, n) => kept(partition, from + n, ms))
              return [partition, { kept: part, next: from + part.length }]
            }),
          )
          const { records, next } = merged(reads, { isBack: false, limit })
          expect(records.length).toBeGreaterThan(0)
          seen.push(...records.map(({ record }) => record))
          for (const [partition, offset] of next) at.set(partition, offset)
        }
        expect(seen).toHaveLength(all)
        expect(new Set(seen).size).toBe(all)
      }),
    )
  })
})

describe('a page read backwards', () => {
  const valueBytes = 10_000
  const bytesMax = 100 * valueBytes
  /** Compaction has left the first 2,000 records, which are large, and the very last one. */
  const end = 100_000
  const batchAt = (baseOffset: number) =>
    keylessBatch([Buffer.alloc(valueBytes)], { baseOffset, timestampMs: baseOffset })
  let bytes = 0
  const cluster = fakeCluster({
    topics: [fakeTopic('sparse')],
    responses: {
      fetch: ({ topics: [topic] }: Fetch) => {
        const { partition, fetchOffset } = topic.partitions[0]
        const records = batchAt(fetchOffset < 2_000 ? fetchOffset : end - 1)
        bytes += records.length
        const partitions = [{ partition, errorCode: 0, records, abortedTransactions: null }]
        return { errorCode: 0, responses: [{ topic: 'sparse', partitions }] }
      },
    },
  })

  afterEach(() => vi.useRealTimers())

  it('starts its time limit when the read begins, not while it is queued', async () => {
    vi.useFakeTimers({ toFake: ['performance'] })
    const page = await readPage(cluster, {
      topic: 'sparse',
      partitions: [{ partition: 0, start: 0, end: 100, at: 100 }],
      isBack: true,
      limit: 5,
      isolation: 'read_uncommitted',
      keep: ({ offset }) => offset,
      bytesMax,
      timeMs: 4_000,
      queueRead: async (read) => {
        vi.advanceTimersByTime(10_000)
        return await read()
      },
    })
    expect(page.records.map(({ record }) => record)).toEqual([99, 98, 97, 96, 95])
  })

  it('stops at its byte limit, even if many large records lie beyond a gap', async () => {
    const found: number[] = []
    let at = end
    for (let isDone = false; !isDone;) {
      bytes = 0
      const page = await readPage(cluster, {
        topic: 'sparse',
        partitions: [{ partition: 0, start: 0, end, at }],
        isBack: true,
        limit: 50,
        isolation: 'read_uncommitted',
        keep: ({ offset }) => (offset % 500 === 499 ? offset : undefined),
        bytesMax,
        timeMs: 60_000,
        queueRead: async (read) => await read(),
      })
      expect(bytes).toBeLessThan(bytesMax + 50 * valueBytes)
      found.push(...page.records.map(({ record }) => record))
      at = page.next.get(0) ?? 0
      isDone = page.isDone
    }
    expect(found).toEqual([end - 1, 1_999, 1_499, 999, 499])
  })
})

describe('a log that has become shorter since its range was read', () => {
  const [start, end] = [4, 7]
  const cluster = fakeCluster({
    topics: [fakeTopic('short')],
    responses: {
      listOffsets: () => ({
        topics: [
          { name: 'short', partitions: [{ partitionIndex: 0, errorCode: 0, offset: start }] },
        ],
      }),
      fetch: ({ topics: [topic] }: Fetch) => {
        const { partition, fetchOffset } = topic.partitions[0]
        const records = encodeBatch([{ key: null, value: null, headers: [], timestampMs: 0 }])
        setBaseOffset(records, 0, fetchOffset)
        const answered =
          fetchOffset < start || fetchOffset >= end
            ? { partition, errorCode: errorCodes.OFFSET_OUT_OF_RANGE, records: null }
            : { partition, errorCode: 0, records }
        return { errorCode: 0, responses: [{ topic: 'short', partitions: [answered] }] }
      },
    },
  })

  it.each([
    { isBack: false, at: 1, offsets: [4, 5, 6] },
    { isBack: true, at: 9, offsets: [6, 5, 4] },
  ])('still gives the records that are left: $offsets', async ({ isBack, at, offsets }) => {
    const page = await readPage(cluster, {
      topic: 'short',
      partitions: [{ partition: 0, start: 0, end: 9, at }],
      isBack,
      limit: 50,
      isolation: 'read_uncommitted',
      keep: ({ offset }) => offset,
      bytesMax: 1_000_000,
      timeMs: 60_000,
      queueRead: async (read) => await read(),
    })
    expect(page.records.map(({ record }) => record)).toEqual(offsets)
    expect(page.isDone).toBe(true)
  })

  it('has no record at a deleted offset', async () => {
    expect(await readRecord(cluster, 'short', { partition: 0, offset: 1 })).toBeUndefined()
  })
})

it('retries when Apache Kafka answers a throttled fetch with an empty response', async () => {
  const records = encodeBatch([{ key: null, value: null, headers: [], timestampMs: 0 }])
  const partitions = [{ partition: 0, errorCode: 0, records }]
  let fetches = 0
  const fetch = () =>
    fetches++ === 0
      ? { errorCode: 0, throttleTimeMs: 1, responses: [] }
      : { errorCode: 0, throttleTimeMs: 0, responses: [{ topic: 'limited', partitions }] }
  const cluster = fakeCluster({ topics: [fakeTopic('limited')], responses: { fetch } })
  Object.assign(cluster, { requestTimeoutMs: 60_000 })
  const record = await readRecord(cluster, 'limited', { partition: 0, offset: 0 })
  expect(record).toMatchObject({ offset: 0 })
})

interface Fetch {
  readonly topics: readonly [
    {
      readonly partitions: readonly [{ readonly partition: number; readonly fetchOffset: number }]
    },
  ]
}
