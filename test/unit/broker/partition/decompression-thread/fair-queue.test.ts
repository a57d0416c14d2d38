// The unpacking thread's queue: a producer of many large batches does not delay the others.

import { FairQueue } from '@samsa/broker/partition/decompression-thread/fair-queue'
import { expect, it } from 'vitest'

/** Submits all pieces while the first is running, and returns the order in which they ran. */
async function orderOf(pieces: readonly (readonly [name: string, cost: number])[]) {
  const queue = new FairQueue()
  const order: string[] = []
  let mostAtOnce = 0
  let underWay = 0
  const runs = pieces.map(([name, cost]) =>
    queue.run({ client: name.charCodeAt(0), cost }, async () => {
      mostAtOnce = Math.max(mostAtOnce, ++underWay)
      order.push(name)
      await Promise.resolve()
      underWay--
    }),
  )
  await Promise.all(runs)
  expect(mostAtOnce).toBe(1)
  return order
}

it('serves clients in turn, even if one queued a lot of work first', async () => {
  const pieces = [
    ['a1', 10],
    ['a2', 10],
    ['a3', 10],
    ['b1', 10],
    ['c1', 10],
    ['b2', 10],
  ] as const
  expect(await orderOf(pieces)).toEqual(['a1', 'b1', 'c1', 'a2', 'b2', 'a3'])
})

it('weights work by its cost', async () => {
  const pieces = [
    ['a1', 30],
    ['a2', 30],
    ['b1', 10],
    ['b2', 10],
    ['b3', 10],
    ['b4', 10],
  ] as const
  expect(await orderOf(pieces)).toEqual(['a1', 'b1', 'b2', 'b3', 'a2', 'b4'])
})

it('does not let clients that come back after each turn overtake one that waits', async () => {
  const queue = new FairQueue()
  const order: number[] = []
  const run = (client: number) => queue.run({ client, cost: 10 }, async () => order.push(client))
  const comesBack = async (client: number) => {
    for (let turn = 0; turn < 3; turn++) await run(client)
  }
  await Promise.all([run(1), comesBack(2), comesBack(3), run(1)])
  expect(order).toEqual([1, 2, 3, 1, 2, 3, 2, 3])
})

it('goes on after work that failed', async () => {
  const queue = new FairQueue()
  const turn = { client: 1, cost: 1 }
  const failed = queue.run(turn, () => Promise.reject(new Error('broken')))
  const next = queue.run(turn, async () => 'done')
  await expect(failed).rejects.toThrow('broken')
  expect(await next).toBe('done')
})
