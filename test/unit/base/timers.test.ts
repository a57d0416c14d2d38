// Timers longer than Node's maximum delay, on a fake clock that overflows as Node does.

import { delay, setInterval, setTimeout, systemTimers } from '@samsa/base/timers'
import { timedOut, withTimeout } from '@samsa/base/with-timeout'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'

const dayMs = 86_400_000
/** A long delay is split into whole-millisecond steps, each up to 1 ms too long. */
const roundingMs = 20

beforeEach(() => {
  vi.useFakeTimers()
})
afterEach(() => {
  vi.useRealTimers()
})

it.each([0, 5, 2 ** 31 - 1, 2 ** 31, 30 * dayMs, 400 * dayMs])(
  'a timer of %i ms fires once, when it is due',
  (delayMs) => {
    const action = vi.fn()
    setTimeout(action, delayMs)
    vi.advanceTimersByTime(Math.max(0, delayMs - 1))
    expect(action).toHaveBeenCalledTimes(delayMs === 0 ? 1 : 0)
    vi.advanceTimersByTime(1 + roundingMs)
    expect(action).toHaveBeenCalledTimes(1)
    vi.advanceTimersByTime(2 * delayMs)
    expect(action).toHaveBeenCalledTimes(1)
  },
)

it.each([1_000, 30 * dayMs])('an interval of %i ms fires each time it is due', (intervalMs) => {
  const action = vi.fn()
  const timer = setInterval(action, intervalMs)
  vi.advanceTimersByTime(intervalMs - 1)
  expect(action).toHaveBeenCalledTimes(0)
  vi.advanceTimersByTime(2 * intervalMs + roundingMs)
  expect(action).toHaveBeenCalledTimes(3)
  clearInterval(timer)
  vi.advanceTimersByTime(2 * intervalMs)
  expect(action).toHaveBeenCalledTimes(3)
})

it.each([30 * dayMs, Number.MAX_SAFE_INTEGER, Number.POSITIVE_INFINITY])(
  'a timer of %d ms can be cancelled after 29 days',
  (delayMs) => {
    const action = vi.fn()
    const timer = setTimeout(action, delayMs)
    vi.advanceTimersByTime(29 * dayMs)
    expect(vi.getTimerCount()).toBe(1)
    clearTimeout(timer)
    expect(vi.getTimerCount()).toBe(0)
    expect(action).not.toHaveBeenCalled()
  },
)

it('a long pause ends early when its signal aborts', async () => {
  vi.useRealTimers()
  const abort = new AbortController()
  const pause = delay(30 * dayMs, abort.signal)
  abort.abort()
  await expect(pause).rejects.toThrow('aborted')
})

it('withTimeout gives the result or the error of quick work, and leaves no timer', async () => {
  expect(await withTimeout(Promise.resolve('done'), dayMs, systemTimers)).toBe('done')
  await expect(
    withTimeout(Promise.reject(new Error('failed')), dayMs, systemTimers),
  ).rejects.toThrow('failed')
  expect(vi.getTimerCount()).toBe(0)
})

it('withTimeout ends the wait for slow work, whose later error is not unhandled', async () => {
  const work = Promise.withResolvers()
  const onResult = vi.fn()
  const waiting = withTimeout(work.promise, 100, systemTimers).then(onResult)
  await vi.advanceTimersByTimeAsync(99)
  expect(onResult).not.toHaveBeenCalled()
  await vi.advanceTimersByTimeAsync(1)
  await waiting
  expect(onResult).toHaveBeenCalledWith(timedOut)
  work.reject(new Error('too late'))
})
