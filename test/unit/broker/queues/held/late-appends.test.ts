// Appends that take effect after their sender has stopped waiting: an abandoned delivery, and the
// journal entry of a replaced HoldLeader. Runs on a real log and index.

import type { AppendOnceRequest } from '@samsa/broker/partition/io/append-once'
import { HoldIndexes } from '@samsa/broker/queues/held/hold-indexes'
import { HoldLeader, type HoldLeaderOptions } from '@samsa/broker/queues/held/hold-leader'
import { IndexFeed } from '@samsa/broker/queues/held/index-feed'
import { journalBatch } from '@samsa/broker/queues/held/journal'
import { Targets } from '@samsa/broker/queues/held/targets'
import { BrokerError } from '@samsa/broker/runtime/errors'
import { producerId } from '@samsa/proto/record/batch'
import { decodeRecords } from '@samsa/proto/record/records'
import { expect, it, onTestFinished, vi } from 'vitest'
import {
  appendAll,
  batchOf,
  FakeTime,
  openLog,
  openManager,
  topicId,
} from '../../../../support/disk/log-fixture.ts'
import { MemoryDisk } from '../../../../support/disk/memory-disk.ts'

/** A partition that appends as append-once.ts does. */
class Target {
  readonly values: string[] = []
  readonly #lastOffsets = new Map<number, number>()

  append({ records, afterOffset }: AppendOnceRequest) {
    const last = this.#lastOffsets.get(producerId(records, 0)) ?? -1
    if (last !== afterOffset) return { lastOffset: last, other: Buffer.alloc(0) }
    for (const { value } of decodeRecords(records)) this.values.push(String(value))
    this.#lastOffsets.set(producerId(records, 0), this.values.length - 1)
    return { lastOffset: this.values.length - 1, other: null }
  }
}

async function openHoldLog() {
  const time = new FakeTime()
  const log = await openLog(await openManager(new MemoryDisk(), { time }), {
    messageTimestampType: 'LogAppendTime',
  })
  const target = new Target()
  const append = vi.fn(async (request: AppendOnceRequest) => target.append(request))
  const indexes = new HoldIndexes()
  const feed = new IndexFeed({
    partition: { log },
    indexes: {
      call: async (request) => indexes.respond({ ...request, path: ':memory:' }) as never,
    },
    isOwn: false,
    questions: () => ({ firstMs: 0, intervalMs: 0, max: 0 }),
    closed: Promise.resolve(),
  })
  const journal = (batch: Buffer) => log.append(batch, { leaderEpoch: 0, origin: 'coordinator' })
  const committed = async () => {
    log.updateHighWatermark(log.logEndOffset)
    return null
  }
  let lastId = 0
  const nextProducerId = vi.fn(async () => ++lastId)
  const topic = { id: topicId, partitions: [{}] }
  const lead = () => {
    const leader = new HoldLeader({
      leading: { index: 0, log, append: journal, committed, whenCaughtUp: async () => null },
      feed,
      targets: new Targets({ append, exists: () => true, timers: time }),
      destinations: () => [{ isQuestion: false, topic, batchBytesMax: 1 << 20, only: null }],
      nextProducerId,
      reachedMs: () => time.now,
      timers: time,
      onFault: (error: unknown) => expect.fail(String(error)),
      onRefused: () => undefined,
    } as unknown as HoldLeaderOptions)
    onTestFinished(() => leader.end())
    return leader
  }
  /** Lets time pass until `check` no longer throws. */
  const until = (check: () => void) =>
    vi.waitFor(
      () => {
        time.advance(100)
        check()
      },
      { interval: 5, timeout: 4_000 },
    )
  return { log, feed, target, append, journal, nextProducerId, lead, until }
}

const tooLarge = new BrokerError('MESSAGE_TOO_LARGE', 'max.message.bytes was lowered')

it('delivers the next part if an attempt arrives after its retry was refused', async () => {
  const { log, target, append, lead, until } = await openHoldLog()
  append.mockRejectedValueOnce(new Error('no answer')).mockRejectedValueOnce(tooLarge)
  await appendAll(log, [batchOf(['late'])])
  const leader = lead()
  await until(() => expect(append).toHaveBeenCalledTimes(2))
  target.append(append.mock.calls[0]?.[0] ?? expect.unreachable())
  await appendAll(log, [batchOf(['next'])])
  leader.wake()
  await until(() => expect(target.values).toEqual(['late', 'next']))
})

it('keeps its producer id if every attempt was answered', async () => {
  const { log, target, append, nextProducerId, lead, until } = await openHoldLog()
  append.mockRejectedValueOnce(tooLarge)
  await appendAll(log, [batchOf(['a', 'b'])])
  lead()
  await until(() => expect(target.values).toEqual(['a', 'b']))
  expect(nextProducerId).toHaveBeenCalledOnce()
})

it('delivers a record only once if its journal entry is still queued at the start', async () => {
  const { log, feed, target, journal, lead, until } = await openHoldLog()
  await appendAll(log, [batchOf(['a'])])
  await feed.catchUp()
  const place = { topicId, partition: 1, isQuestion: false }
  const part = { ...place, producerId: 99, afterOffset: -1, offsets: [0], postponed: [] }
  journal(journalBatch([part], 0))
  lead()
  await until(() => expect(feed.status?.pending).toBe(0))
  // A part that this leader has missed would be sent by the next one.
  expect(await feed.call({ type: 'parts', path: feed.path })).toEqual([])
  expect(target.values).toEqual(['a'])
})
