// Tasks with limited concurrency: a failing task also frees its slot.

import { LimitedTasks } from '@samsa/proto/limited-tasks'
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
