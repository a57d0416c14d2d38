// What a worker tells brokers of its prefetched records, by a fake clock.

import { type Arrived, Prefetched } from '@samsa/client/prefetched'
import { type AcknowledgementInit, AcknowledgeType } from '@samsa/proto/grpc/gen/storage'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'

// Only these, because what earlier files have left running in this process may set timeouts.
beforeEach(() => void vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval', 'performance'] }))
afterEach(() => void vi.useRealTimers())

const names = {
  [AcknowledgeType.ACKNOWLEDGE_RENEW]: 'renew',
  [AcknowledgeType.ACKNOWLEDGE_START]: 'start',
  [AcknowledgeType.ACKNOWLEDGE_DEFER]: 'defer',
  [AcknowledgeType.ACKNOWLEDGE_RETURN]: 'return',
} as Record<number, string>

/** Ten records. The broker refuses the acknowledgement that is named `refused`. */
function prefetched({ deliveryCount = 1, refused = '' } = {}) {
  const told: string[] = []
  const link = {
    taken: vi.fn(),
    acknowledge: async ({ type, firstOffset, lastOffset }: AcknowledgementInit) => {
      told.push(`${names[type ?? 0]} ${firstOffset}-${lastOffset}`)
      if (told.at(-1) === refused) throw new Error('refused')
    },
  }
  const onReturned = vi.fn()
  const buffer = new Prefetched<Arrived>({ onChange: () => undefined, onReturned })
  buffer.add(
    Array.from({ length: 10 }, (_, at) => {
      const lock = { topicId: 't', partition: 0, firstOffset: at, lastOffset: at, deliveryCount }
      return { link, lock, lockDurationMs: 30_000 }
    }),
  )
  const work = async (count: number, eachMs: number) => {
    const offsets: number[] = []
    while (offsets.length < count) {
      const next = buffer.take()
      if (next !== undefined) offsets.push(next.lock.firstOffset)
      await vi.advanceTimersByTimeAsync(next === undefined ? 0 : eachMs)
    }
    return offsets
  }
  return { buffer, told, work, link, onReturned }
}

it('starts slow jobs one by one, and returns those that wait as long as a lock lasts', async () => {
  const { buffer, told, work, link, onReturned } = prefetched()
  await work(3, 11_000)
  expect(told).toEqual(['start 0-0', 'start 1-1', 'start 2-2', 'return 3-9'])
  expect(buffer.isShort).toBe(true)
  expect(link.taken).toHaveBeenCalledTimes(10)
  expect(onReturned).toHaveBeenCalledTimes(1)
  expect(vi.getTimerCount()).toBe(0)
})

it('starts fast jobs together, and defers the rest when one is slow', async () => {
  const { told, work } = prefetched()
  await work(3, 1)
  await work(1, 5_000)
  expect(told).toEqual(['start 0-0', 'start 1-2', 'start 3-6', 'defer 4-6'])
  expect(await work(1, 0)).toEqual([4])
  expect(told.at(-1)).toBe('start 4-4')
})

it('is short of records while a fast application could start more than it has', async () => {
  const [fast, slow] = [prefetched(), prefetched()]
  await fast.work(7, 1)
  fast.buffer.take()
  expect(fast.buffer.isShort).toBe(true)
  await slow.work(7, 50)
  slow.buffer.take()
  expect(slow.buffer.isShort).toBe(false)
})

it('starts each redelivered record alone', async () => {
  const { told, work } = prefetched({ deliveryCount: 2 })
  await work(3, 1)
  expect(told).toEqual(['start 0-0', 'start 1-1', 'start 2-2'])
})

it('hands out no record whose start is refused', async () => {
  const { work } = prefetched({ refused: 'start 1-2' })
  expect(await work(3, 1)).toEqual([0, 3, 4])
})
