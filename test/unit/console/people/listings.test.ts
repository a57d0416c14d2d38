// Cluster-wide listings are queued.

import { listingTurnMs } from '@samsa/console/limits'
import { Listings } from '@samsa/console/people/listings'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'

beforeEach(() => vi.useFakeTimers())
afterEach(() => vi.useRealTimers())

it('a listing begins when the one before has ended, also by an error', async () => {
  const listings = new Listings()
  const first = Promise.withResolvers<void>()
  const next = vi.fn(async () => 'next')
  const all = Promise.allSettled([listings.run(() => first.promise), listings.run(next)])
  await vi.advanceTimersByTimeAsync(listingTurnMs - 1)
  expect(next).not.toHaveBeenCalled()
  first.reject(new Error('refused'))
  expect(await all).toMatchObject([{ reason: { message: 'refused' } }, { value: 'next' }])
})

it('a slow listing delays the next by at most listingTurnMs', async () => {
  const listings = new Listings()
  const slow = Promise.withResolvers<string>()
  const [first, next] = [listings.run(() => slow.promise), listings.run(async () => 'next')]
  await vi.advanceTimersByTimeAsync(listingTurnMs)
  expect(await next).toBe('next')
  slow.resolve('slow')
  expect(await first).toBe('slow')
})
