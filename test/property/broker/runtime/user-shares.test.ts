// Shares of a budget: what one user gets alone, what stays for others, and the bound on all.

import { MemoryShares, UserShares } from '@samsa/broker/runtime/user-shares'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'

function fill(take: () => boolean): number {
  let count = 0
  while (take()) count++
  return count
}

it('gives a single user the whole budget, and a second one a fifth as much', async () => {
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: 500 }), (budget) => {
      const shares = new UserShares(budget)
      const taken = ['ann', 'bob'].map((user) => fill(() => shares.tryTake(user, 1)))
      expect(taken).toEqual([budget, Math.floor(budget / 5)])
    }),
  )
})

it('refuses nothing within the budget, and never exceeds it by more than a quarter', async () => {
  const step = fc.tuple(fc.constantFrom('a', 'b', 'c', 'd'), fc.integer({ min: -60, max: 100 }))
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 200, size: 'max' }), (steps) => {
      const shares = new UserShares(400)
      for (const [user, amount] of steps) {
        const fits = shares.total + amount <= 400
        if (amount <= 0) shares.give(user, Math.min(-amount, shares.heldBy(user)))
        else expect(shares.tryTake(user, amount) || !fits).toBe(true)
        expect(shares.total).toBeLessThanOrEqual(500)
      }
    }),
  )
})

it('counts loaded state towards the share of its user, and finds what has gone', () => {
  const state = new Map([['ann', 100]])
  const shares = new MemoryShares({
    bytesMax: 100,
    count: (add) => {
      for (const [user, bytes] of state) add(user, bytes)
    },
  })
  const taken = (user: string, monotonicMs: number) =>
    fill(() => {
      if (!shares.admit(user, 1, { monotonicMs })) return false
      state.set(user, (state.get(user) ?? 0) + 1)
      return true
    })
  expect([taken('ann', 0), taken('bob', 0)]).toEqual([0, 20])
  state.clear()
  expect(taken('ann', 5000)).toBe(100)
})
