// Retries with growing random pauses.

import { backoffMs as doubledMs, jittered } from '@samsa/base/backoff'
import { setTimeout } from '@samsa/base/timers'
import { errorOfCall } from './errors.ts'
import { backoffFirstMs, backoffMaxMs } from './limits.ts'

/** A random pause whose average doubles with each attempt, up to a limit. */
export function backoffMs(attempt: number): number {
  return jittered(doubledMs(attempt, [backoffFirstMs, backoffMaxMs]))
}

/** Resolves early, without an error, when the signal aborts. */
export function pause(durationMs: number, signal: AbortSignal): Promise<void> {
  if (signal.aborted) return Promise.resolve()
  return new Promise((resolve) => {
    const end = () => {
      clearTimeout(timer)
      signal.removeEventListener('abort', end)
      resolve()
    }
    const timer = setTimeout(end, durationMs)
    signal.addEventListener('abort', end)
  })
}

/** Runs `action` until it succeeds, fails permanently, the time is up, or the signal aborts. */
export async function withRetries<T>(
  options: { readonly timeoutMs: number; readonly signal: AbortSignal },
  action: (attempt: number) => Promise<T>,
): Promise<T> {
  const endMs = performance.now() + options.timeoutMs
  for (let attempt = 0; ; attempt++) {
    try {
      return await action(attempt)
    } catch (cause) {
      const error = errorOfCall(cause)
      const pauseMs = backoffMs(attempt)
      const isLate = performance.now() + pauseMs > endMs
      if (!error.retriable || isLate || options.signal.aborted) throw error
      await pause(pauseMs, options.signal)
    }
  }
}
