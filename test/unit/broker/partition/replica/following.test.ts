// A followed partition on a real log: which batches it accepts after an append has failed, and
// which truncations it warns of.

import { describe, expect, it, vi } from 'vitest'
import { batchOf } from '../../../../support/disk/log-fixture.ts'
import { imageWith, LoneBroker, quiet } from '../../../../support/replica/lone-broker.ts'

type Asked = LoneBroker['follows'][number]

const batchAt = (baseOffset: number) =>
  batchOf([`record ${baseOffset}`], { baseOffset, leaderEpoch: 0 })

it('ignores batches sent after a refused one, and requests that one again', async () => {
  const broker = await LoneBroker.open()
  await broker.start(imageWith([{ leader: 2 }]))
  await quiet()
  const send = (records: Buffer) => {
    const asked = broker.follows.at(-1)
    asked?.subscriber.onData(asked.follow, { records, highWatermark: 0, logStartOffset: 0 })
  }
  const damaged = batchAt(1)
  damaged.writeUInt8(0xff, damaged.length - 2)
  for (const records of [batchAt(0), damaged, batchAt(2)]) send(records)
  await quiet()
  expect(broker.progress).toEqual([1])

  broker.time.advance(1_000)
  await quiet()
  expect(broker.follows.map(({ logEndOffset }) => logEndOffset)).toEqual([0, 1])
  for (const records of [batchAt(1), batchAt(2)]) send(records)
  await quiet()
  expect(broker.progress).toEqual([1, 3])
})

it('does not keep a whole receive buffer for each small batch that waits for the disk', async () => {
  const broker = await LoneBroker.open()
  await broker.start(imageWith([{ leader: 2 }]))
  await quiet()
  const { subscriber, follow } = broker.follows[0] as Asked
  const appends = vi.spyOn(await broker.partition(0).openLog(), 'appendAsFollower')
  const buffers = [0, 1, 2, 3].map((offset) => {
    const batch = batchAt(offset)
    const received = Buffer.allocUnsafeSlow(offset === 3 ? 2 * batch.length : 512 * 1024)
    const records = received.subarray(0, batch.copy(received))
    subscriber.onData(follow, { records, highWatermark: 0, logStartOffset: 0 })
    return received.buffer
  })
  const isKept = appends.mock.calls.map(([{ buffer }], index) => buffer === buffers[index])
  expect(isKept).toEqual([true, false, false, true])
  await quiet()
  expect(broker.progress).toEqual([4])
})

describe('a follower with three records', () => {
  const outOfRange = (logStartOffset: number) => (asked: Asked) => {
    const refusal = { error: 'OFFSET_OUT_OF_RANGE', logStartOffset, logEndOffset: 9 } as const
    asked.subscriber.onRefused(asked.follow, refusal)
  }
  const diverging = (endOffset: number) => (asked: Asked) =>
    asked.subscriber.onDiverging(asked.follow, 0, endOffset)

  // A leader without records of the follower's last epoch answers OFFSET_OUT_OF_RANGE, so the whole
  // log is dropped when a leader changes during the first write to a partition.
  it.each([
    ['all, none committed', 0, 0, outOfRange(0), 0, 'info'],
    ['all, the committed ones deleted before', 2, 2, outOfRange(2), 2, 'info'],
    ['those above the high watermark', 0, 1, diverging(1), 1, 'info'],
    ['all, one committed', 0, 1, outOfRange(0), 0, 'warn'],
    ['all, which the leader has deleted', 0, 3, outOfRange(7), 7, 'warn'],
    ['a committed one', 0, 2, diverging(1), 1, 'warn'],
  ] as const)('drops %s', async (_which, logStartOffset, highWatermark, respond, end, level) => {
    const broker = await LoneBroker.open()
    await broker.start(imageWith([{ leader: 2, leaderEpoch: 1 }]))
    await quiet()
    const asked = broker.follows[0] as Asked
    const records = Buffer.concat([0, 1, 2].map(batchAt))
    asked.subscriber.onData(asked.follow, { records, highWatermark, logStartOffset })
    await quiet()
    respond(asked)
    await quiet()
    expect(broker.follows.map(({ logEndOffset }) => logEndOffset)).toEqual([0, end])
    const cuts = broker.logger.all.filter(({ message }) => /^the log is (cut|kept)/.test(message))
    expect(cuts).toMatchObject([{ level, fields: { from: 3, to: end, highWatermark } }])
  })
})

it.each([
  ['cuts', 1, /^the log is cut/],
  ['keeps as a stray', 0, /^the log is kept/],
])('%s a whole log after a failing back in epoch %i', async (_what, leaderEpoch, message) => {
  const broker = await LoneBroker.open()
  const image = imageWith([{ leader: 2, leaderEpoch: 1 }])
  const cuts = [{ partition: 0, offset: 0, leaderEpoch }]
  await broker.start({ ...image, mirrorTopics: new Map([['events', { cuts } as never]]) })
  await quiet()
  const { subscriber, follow } = broker.follows[0] as Asked
  subscriber.onData(follow, { records: batchAt(0), highWatermark: 1, logStartOffset: 0 })
  await quiet()
  subscriber.onDiverging(follow, 0, 0)
  await quiet()
  const said = broker.logger.all.filter((one) => /^the log is (cut|kept)/.test(one.message))
  expect(said).toMatchObject([{ message: expect.stringMatching(message) }])
})
