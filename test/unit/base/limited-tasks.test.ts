// Tasks with limited concurrency: a failing task also frees its slot.

import { FairTasks, forEachLimited, LimitedTasks } from '@samsa/base/limited-tasks'
import { expect, it } from 'vitest'

it('runs tasks in order up to the limit, and frees the slot of a failed task', async () => {
  const tasks = new LimitedTasks(2)
  const begun: number[] = []
  const ends: PromiseWithResolvers<undefined>[] = []
  const all = [0, 1, 2, 3].map((index) => {
    ends[index] = Promise.withResolvers()
    return tasks.run(async () => {
      begun.push(index)
      await ends[index]?.promise
      return index
    })
  })
  const settled = Promise.allSettled(all)
  expect(begun).toEqual([0, 1])
  ends[1]?.reject(new Error('the disk is full'))
  await expect(all[1]).rejects.toThrow('the disk is full')
  expect(begun).toEqual([0, 1, 2])
  for (const end of ends) end.resolve(undefined)
  expect((await settled).map(({ status }) => status)).toEqual([
    'fulfilled',
    'rejected',
    'fulfilled',
    'fulfilled',
  ])
  // The slots are free again.
  void tasks.run(() => Promise.resolve(begun.push(4)))
  void tasks.run(() => Promise.resolve(begun.push(5)))
  expect(begun.slice(-2)).toEqual([4, 5])
})

it('forEachLimited runs each item once, in order, and up to the limit at a time', async () => {
  const begun: number[] = []
  let running = 0
  let most = 0
  await forEachLimited([0, 1, 2, 3, 4], 2, async (item) => {
    begun.push(item)
    most = Math.max(most, ++running)
    await new Promise(setImmediate)
    running--
  })
  expect({ begun, most, running }).toEqual({ begun: [0, 1, 2, 3, 4], most: 2, running: 0 })
})

it('forEachLimited starts no more after a failure, and waits for the running tasks', async () => {
  const ended: number[] = []
  const all = forEachLimited([0, 1, 2, 3], 2, async (item) => {
    if (item === 1) throw new Error('the disk has failed')
    await new Promise(setImmediate)
    ended.push(item)
  })
  await expect(all).rejects.toThrow('the disk has failed')
  expect(ended).toEqual([0])
})

it('lets the keys of fair tasks take turns, and frees the slots of failed ones', async () => {
  const tasks = new FairTasks(2)
  const begun: string[] = []
  const run = (name: string) =>
    tasks.run(name.slice(0, 1), async () => {
      begun.push(name)
      throw new Error('the disk is full')
    })
  const all = ['a1', 'a2', 'a3', 'a4', 'a5', 'b1', 'b2', 'c1'].map(run)
  expect(begun.splice(0)).toEqual(['a1', 'a2'])
  await Promise.allSettled(all)
  expect(begun.splice(0)).toEqual(['a3', 'b1', 'c1', 'a4', 'b2', 'a5'])
  const later = ['d1', 'd2', 'd3'].map(run)
  expect(begun).toEqual(['d1', 'd2'])
  await Promise.allSettled(later)
})
