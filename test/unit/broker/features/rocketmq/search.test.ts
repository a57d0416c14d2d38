// The search for messages, in a log whose every read takes a second.

import { type Query, Search } from '@samsa/broker/features/rocketmq/admin/node/search'
import { openPage } from '@samsa/broker/queues/read/page'
import type { TopicImage } from '@samsa/controller/image'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { expect, it, vi } from 'vitest'

const endOffset = 20_000
const batchRecords = 1_000

async function find(offsets: readonly number[], terms: Partial<Query>) {
  let nowMs = 0
  const read = async (_: unknown, offset: number) => {
    nowMs += 1_000
    const baseOffset = offset - (offset % batchRecords)
    const records = Array.from({ length: batchRecords }, (_, at) => {
      return { key: null, value: null, timestampMs: baseOffset + at }
    })
    const stored = { nextOffset: baseOffset + batchRecords, abortedTransactions: null }
    return openPage(offset, { ...stored, records: encodeBatch(records, { baseOffset }) }, vi.fn())
  }
  const options = {
    queues: { read, offsets: async () => ({ startOffset: 0, endOffset }) },
    services: {
      clock: { monotonicMs: () => nowMs, nowMs: () => nowMs },
    },
  }
  const search = new Search(options as unknown as ConstructorParameters<typeof Search>[0])
  const { matches, hasGivenUp } = await search.find({
    topic: { partitions: [{}] } as unknown as TopicImage,
    beginMs: 0,
    endMs: Number.MAX_SAFE_INTEGER,
    containing: undefined,
    matches: ({ offset }) => offsets.includes(offset),
    countMax: 64,
    countWanted: 64,
    deadlineMs: 60_000,
    ...terms,
  })
  return { offsets: matches.map(({ record }) => record.offset), hasGivenUp }
}

it('finds each record once, also where its steps meet', async () => {
  const offsets = [0, 7_711, 7_712, 15_903, 15_904, 19_999]
  expect(await find(offsets, {})).toEqual({ offsets, hasGivenUp: false })
})

it('has read the newest records when its time runs out, and says that it gave up', async () => {
  const found = await find([5, 19_000], { deadlineMs: 6_000 })
  expect(found).toEqual({ offsets: [19_000], hasGivenUp: true })
})

it('keeps the newest matches, and stops when it has enough', async () => {
  const terms = { countMax: 2, countWanted: 2, deadlineMs: 6_000 }
  const found = await find([5, 17_000, 18_000, 19_000], terms)
  expect(found).toEqual({ offsets: [18_000, 19_000], hasGivenUp: false })
})
