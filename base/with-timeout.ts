// Limits the wait for a promise.

import type { Timers } from './timers.ts'

export const timedOut = Symbol('timed out')

/** The result of `work`, or `timedOut` if it has not settled in time; the work then goes on. */
export async function withTimeout<Result>(
  work: Promise<Result>,
  timeoutMs: number,
  timers: Timers,
): Promise<Result | typeof timedOut> {
  const { promise: timeout, resolve } = Promise.withResolvers<typeof timedOut>()
  const timer = timers.schedule(timeoutMs, () => resolve(timedOut))
  try {
    return await Promise.race([work, timeout])
  } finally {
    timer.cancel()
  }
}
