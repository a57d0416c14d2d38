// Retries failed requests after growing pauses; errors.ts defines which errors are worth it. Every
// wait ends early when the user stops the command.

import { backoffMs as doubledMs, jittered } from '@samsa/base/backoff'
import { delay } from '@samsa/base/timers'
import { isRetriable, isUnknownTopic, StoppedError } from './errors.ts'
import { backoffFirstMs, backoffMaxMs, newTopicTimeoutMs } from './limits.ts'

export interface RetryOptions {
  readonly timeoutMs: number
  readonly signal: AbortSignal
  /** How long to retry when a topic is unknown: brokers learn of new topics with a delay. */
  readonly unknownTopicTimeoutMs?: number
  /** Called before each retry, to refresh the metadata. */
  readonly beforeRetry?: () => Promise<void>
}

/**
 * Runs `action` until it succeeds, fails permanently, or the time is up; then throws the last
 * error.
 */
export async function withRetries<T>(action: () => Promise<T>, options: RetryOptions): Promise<T> {
  const startMs = performance.now()
  const retryTimeoutMs = options.unknownTopicTimeoutMs ?? newTopicTimeoutMs
  const tryAgain = async () => {
    await options.beforeRetry?.()
    return await action()
  }
  for (let attempt = 0; ; attempt++) {
    throwIfStopped(options.signal)
    try {
      return await unlessStopped(attempt === 0 ? action() : tryAgain(), options.signal)
    } catch (error) {
      const pauseMs = backoffMs(attempt)
      const boundMs = isUnknownTopic(error)
        ? Math.min(retryTimeoutMs, options.timeoutMs)
        : options.timeoutMs
      if (!isRetriable(error) || performance.now() + pauseMs > startMs + boundMs) throw error
      await pause(pauseMs, options.signal)
    }
  }
}

/** A random pause whose average doubles with each attempt, up to a limit. */
export function backoffMs(attempt: number): number {
  return jittered(doubledMs(attempt, [backoffFirstMs, backoffMaxMs]))
}

/** Resolves early, without an error, when the signal aborts. */
export async function pauseQuietly(durationMs: number, signal: AbortSignal): Promise<void> {
  await delay(durationMs, signal).catch(() => undefined)
}

export async function pause(durationMs: number, signal: AbortSignal): Promise<void> {
  try {
    await delay(durationMs, signal)
  } catch {
    throw new StoppedError()
  }
}

/** Rejects early when the user stops the command. */
async function unlessStopped<T>(action: Promise<T>, signal: AbortSignal): Promise<T> {
  let stop = () => {}
  const stopped = new Promise<never>((_, reject) => {
    stop = () => reject(new StoppedError())
    signal.addEventListener('abort', stop, { once: true })
  })
  try {
    return await Promise.race([action, stopped])
  } finally {
    signal.removeEventListener('abort', stop)
  }
}

export function throwIfStopped(signal: AbortSignal): void {
  if (signal.aborted) throw new StoppedError()
}
