// A share partition under the dispatcher of a queue.

import type { ShareGroupSettings } from '@samsa/broker/config/share-groups'
import type {
  OpenQueue,
  QueueRules,
  QueueUser,
} from '@samsa/broker/queues/share-partition/dispatch-types'
import { openQueue } from '@samsa/broker/queues/share-partition/open-queue'
import { StrictPriorities } from '@samsa/broker/queues/share-partition/select/strict-priorities'
import type { TopicImage } from '@samsa/controller/image'
import { describe, expect, it, vi } from 'vitest'
import { queueBatch } from '../../../../support/queue-records.ts'
import {
  loaded,
  openSharePartitions,
  settled,
  sharedTopic,
  takeFrom,
} from '../../../../support/share-partition.ts'

const topicPartition = { groupId: 'group', topic: sharedTopic as unknown as TopicImage, index: 0 }
const range = (first: number, last = first) => [{ first, last }]

async function stage(given: Partial<QueueRules> = {}, settings: Partial<ShareGroupSettings> = {}) {
  const parts = await openSharePartitions(settings)
  // As on a real node, the two clocks differ.
  const startMs = parts.time.nowMs()
  vi.spyOn(parts.time, 'monotonicMs').mockImplementation(() => parts.time.nowMs() - startMs)
  const none = { deliveryLimit: Infinity, ttlMs: Infinity, priorityMax: 0, hasDeadLetters: true }
  const rules = { ...none, ...given }
  const letters: string[] = []
  const user = {
    settings: () => rules,
    credit: () => 0,
    onChange: vi.fn(),
    writeDeadLetters: vi.fn<QueueUser['writeDeadLetters']>(async (records) => {
      letters.push(...records.map(({ offset, reason }) => `${offset} ${reason}`))
      return []
    }),
  }
  const open = async () => {
    const opened = openQueue(parts.sharePartitions, topicPartition, user)
    if (typeof opened === 'string') throw new Error(opened)
    await settled()
    return opened
  }
  const queue = await open()
  queue.resume()
  const send = (...all: Record<string, string>[]) =>
    parts.partition.produce(0, queueBatch(all.map((headers) => ({ headers }))))
  return { ...parts, queue, open, send, user, letters }
}

/** As `first-last:deliveries`. */
async function take(queue: OpenQueue, count = 100): Promise<string> {
  const { ranges } = await queue.take(count, 1 << 20)
  return ranges.map((one) => `${one.firstOffset}-${one.lastOffset}:${one.deliveryCount}`).join(' ')
}

it('keeps locks for good, and requeues without limit to the old place', async () => {
  const { queue, partition, time } = await stage()
  await partition.produce(3)
  expect(await take(queue, 2)).toBe('0-1:1')
  time.advance(86_400_000)
  for (let count = 2; count < 30; count++) {
    queue.settle(range(1), 'requeue')
    expect(await take(queue, 1)).toBe(`1-1:${count}`)
  }
  queue.settle(range(0), 'unseen')
  expect(await take(queue)).toBe('0-0:1 2-2:1')
})

it("requeues after the group's retry delays, also at a new leader, up to the limit", async () => {
  const staged = await stage({ deliveryLimit: 3 }, { retryDelaysMs: [1000, 60_000] })
  const { queue, partition, time, open, letters } = staged
  await partition.produce(2)
  await take(queue, 1)
  queue.settle(range(0), 'requeue')
  expect(await take(queue)).toBe('1-1:1')
  expect(queue.counts()).toMatchObject({ ready: 0, paused: 1, locked: 1 })
  time.advance(1100)
  expect(await take(queue)).toBe('0-0:2')
  queue.settle(range(0), 'requeue')
  queue.settle(range(1), 'accept')
  await queue.stored()
  partition.resign()
  partition.elect()
  const next = await open()
  next.resume()
  time.advance(59_000)
  expect(await take(next)).toBe('')
  time.advance(3000)
  expect(await take(next)).toBe('0-0:3')
  next.settle(range(0), 'requeue')
  await expect.poll(() => letters).toEqual(['0 delivery_limit'])
})

it('a new leader waits for claims, and marks what nobody claims', async () => {
  const { queue, partition, open, sharePartitions } = await stage()
  await partition.produce(4)
  await take(queue)
  queue.settle(range(1), 'accept')
  expect(await queue.stored()).toBe(true)
  partition.resign()
  partition.elect()
  const next = await open()
  expect((await takeFrom(await loaded(sharePartitions))).offsets).toEqual([])
  expect(next.claim([...range(0, 2), ...range(90)])).toEqual([...range(0), ...range(2)])
  next.resume()
  await partition.produce(1)
  expect(await take(next)).toBe('3-3:2 4-4:1')
  expect(await queue.stored()).toBe(false)
})

it('delivers nothing before the mark is stored, and repeats failed writes', async () => {
  const { queue, partition, persister, time } = await stage()
  await partition.produce(1)
  const outage = async <T>(work: () => Promise<T>) => {
    persister.error = 'NOT_COORDINATOR'
    const done = work()
    expect(await Promise.race([done, settled().then(settled)])).toBeUndefined()
    persister.error = null
    time.advance(1_000)
    return await done
  }
  expect(await outage(() => take(queue))).toBe('0-0:1')
  await outage(() => {
    queue.settle(range(0), 'accept')
    return queue.stored()
  })
  expect(persister.store.startOffset).toBe(1)
})

it('expires only the head, says when, and is quiet otherwise', async () => {
  const { queue, send, time, user, letters } = await stage()
  await send({ 'x-ttl-ms': '500' }, { 'x-ttl-ms': '10' }, {})
  time.advance(100)
  user.onChange.mockClear()
  await queue.trim()
  expect([queue.counts().ready, user.onChange.mock.calls]).toEqual([3, []])
  time.advance(401)
  await settled()
  expect(user.onChange).toHaveBeenCalled()
  await queue.trim()
  await expect.poll(() => letters).toEqual(['0 expired', '1 expired'])
})

it('leaves earlier records their time to live', async () => {
  const earlierTtl = { untilMs: 2_000, ttlMs: Infinity }
  const { queue, partition, letters } = await stage({ ttlMs: 10, earlierTtl })
  await partition.produce(0, queueBatch([{ timestampMs: 2_001 }, { timestampMs: 2_000 }]))
  expect(await take(queue)).toBe('1-1:1')
  await expect.poll(() => letters).toEqual(['0 expired'])
})

it('gives a record with a time to live of 0 only to a consumer that waits', async () => {
  const { queue, send, time, letters } = await stage({ ttlMs: 0 })
  await send({}, {})
  time.advance(5)
  expect(await take(queue, 1)).toBe('0-0:1')
  await queue.trim()
  queue.settle(range(0), 'requeue')
  expect(await take(queue)).toBe('')
  await expect.poll(() => letters.toSorted()).toEqual(['0 expired', '1 expired'])
})

it('drops and purges around locks, and keeps a record until its letter is written', async () => {
  const { queue, partition, sharePartitions, user, letters, time, deadLetters } = await stage()
  await partition.produce(6)
  await take(queue, 1)
  user.writeDeadLetters.mockRejectedValueOnce(new Error('no leader'))
  expect((await loaded(sharePartitions)).dropHead(2)).toBe(2)
  expect(queue.purge()).toBe(3)
  expect(queue.counts()).toMatchObject({ ready: 0, locked: 1 })
  await expect.poll(() => deadLetters.problems).toBe(1)
  time.advance(1_000)
  await expect.poll(() => letters).toEqual(['1 maxlen', '2 maxlen'])
})

describe('a dead letter that is refused', () => {
  /** Each letter of `targets` is a record that goes to that target. */
  async function refusing(targets: string, hasChanged?: () => boolean) {
    const staged = await stage()
    const full = new Set<string>('a')
    const written: string[] = []
    staged.user.writeDeadLetters.mockImplementation(async (records, blocked) =>
      records.flatMap(({ offset, isRepeat }) => {
        const obstacle = targets[offset] ?? ''
        if (full.has(obstacle) || blocked.has(obstacle)) {
          return [{ offset, obstacle, why: 'full', ...(hasChanged && { hasChanged }) }]
        }
        written.push(`${obstacle}${offset}${isRepeat ? '*' : ''}`)
        return []
      }),
    )
    await staged.partition.produce(targets.length)
    await take(staged.queue)
    const passing = (count: number) => async () => {
      staged.time.advance(60_000)
      await settled()
      expect(written).toHaveLength(count)
    }
    const until = (count: number) => vi.waitFor(passing(count), { timeout: 20_000, interval: 1 })
    return { ...staged, full, written, until }
  }

  it('holds up only later ones for its target, and is counted', async () => {
    const { queue, full, written, until } = await refusing('ababab')
    queue.settle(range(0, 2), 'reject')
    await expect.poll(() => written).toEqual(['b1'])
    full.clear()
    queue.settle(range(3, 5), 'reject')
    await expect.poll(() => written).toEqual(['b1', 'b3', 'b5'])
    expect(queue.counts()).toMatchObject({ ready: 0, locked: 0, refused: 3 })
    await until(6)
    expect(written.slice(3)).toEqual(['a0', 'a2', 'a4'])
    expect(queue.counts().refused).toBe(0)
  })

  it('for its content is not tried again until something has changed', async () => {
    let hasChanged = false
    const { queue, full, user, time, until } = await refusing('aa', () => hasChanged)
    queue.settle(range(0, 1), 'reject')
    await expect.poll(() => queue.counts().refused).toBe(2)
    for (let step = 0; step < 5; step++) await settled().then(() => time.advance(60_000))
    expect(user.writeDeadLetters).toHaveBeenCalledOnce()
    full.clear()
    hasChanged = true
    await until(2)
  })

  it('goes with a purge', async () => {
    const { queue, persister } = await refusing('aa')
    queue.settle(range(0, 1), 'reject')
    await expect.poll(() => queue.counts().refused).toBe(2)
    expect([queue.purge(), await queue.stored()]).toEqual([2, true])
    expect([queue.counts().refused, persister.store.startOffset]).toEqual([0, 2])
  })

  it('is written by the next leader, as a possible repeat', async () => {
    const { queue, partition, open, full, written } = await refusing('a')
    queue.settle(range(0), 'reject')
    await expect.poll(() => queue.counts().refused).toBe(1)
    partition.resign()
    full.clear()
    partition.elect()
    const next = await open()
    next.resume()
    await expect.poll(() => written).toEqual(['a0*'])
  })
})

it('reads a batch once for consumers that take one record at a time', async () => {
  const { queue, partition } = await stage()
  await partition.produce(20)
  const read = vi.spyOn(partition.log, 'read')
  for (let offset = 0; offset < 20; offset++) {
    expect(await take(queue, 1)).toBe(`${offset}-${offset}:1`)
    await queue.trim()
  }
  expect(read).toHaveBeenCalledTimes(1)
})

it('keeps priorities strictly, up to the highest of the queue', async () => {
  const { queue, send } = await stage({ priorityMax: 10 })
  const priorities = [0, 9, 10, 200, ...Array.from({ length: 20 }, () => 1)]
  await send(
    ...priorities.map((one) => ({
      'x-priority': `${Math.min(one, 9)}`,
      'amqp.priority': `${one}`,
    })),
  )
  expect([await take(queue), await take(queue)]).toEqual(['2-3:1', '1-1:1'])
  for (let at = 4; at < 24; at++) expect(await take(queue, 1)).toBe(`${at}-${at}:1`)
  expect(await take(queue)).toBe('0-0:1')
})

it('finds a high priority behind more records of a lower one than it tracks', () => {
  const log = [1, 1, 1, 2, 1, 0, 2, 2, 1, 3]
  const strict = new StrictPriorities(3, 2)
  const order: number[] = []
  for (let turn = 0; turn < 20; turn++) {
    for (let offset = strict.end; offset < log.length; offset++)
      strict.add(offset, log[offset] ?? 0)
    strict.markScannedTo(log.length)
    order.push(...(strict.next(1, (offset) => (order.includes(offset) ? 'done' : 'free')) ?? []))
  }
  expect(order).toEqual([9, 3, 6, 7, 0, 1, 2, 4, 8])
})
