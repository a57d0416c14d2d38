// Timers of any length, for every package: given more than 24.8 days, Node's own fire at once, and
// intervals every millisecond. These return Node's timer objects, so clearTimeout and unref work as
// usual. Nothing else in the source uses the globals.

import { setTimeout as nodeDelay } from 'node:timers/promises'

/** The longest delay that Node's timers accept: 24.8 days. */
const nodeMsMax = 2 ** 31 - 1

/** Splits a delay into equal steps that Node's timers accept; the count may be Infinity. */
function stepsOf(totalMs: number): { readonly count: number; readonly eachMs: number } {
  const count = Math.max(1, Math.ceil(totalMs / nodeMsMax))
  return {
    count,
    eachMs: count === Number.POSITIVE_INFINITY ? nodeMsMax : Math.ceil(totalMs / count),
  }
}

export function setTimeout(action: () => void, delayMs: number): NodeJS.Timeout {
  if (delayMs <= nodeMsMax) return globalThis.setTimeout(action, Math.max(delayMs, 0))
  const { count, eachMs } = stepsOf(delayMs)
  let left = count
  const timer = globalThis.setTimeout(() => {
    if (--left > 0) timer.refresh()
    else action()
  }, eachMs)
  return timer
}

export function setInterval(action: () => void, intervalMs: number): NodeJS.Timeout {
  if (intervalMs <= nodeMsMax) return globalThis.setInterval(action, Math.max(intervalMs, 0))
  const { count, eachMs } = stepsOf(intervalMs)
  let left = count
  return globalThis.setInterval(() => {
    if (--left > 0) return
    left = count
    action()
  }, eachMs)
}

/** Resolves after that time; rejects with an AbortError when the signal aborts first. */
export async function delay(durationMs: number, signal: AbortSignal): Promise<void> {
  const { count, eachMs } = stepsOf(durationMs)
  for (let left = count; left > 0; left--) await nodeDelay(eachMs, undefined, { signal })
}

/** Timers on monotonic time. Cancelling twice, or after it fired, does nothing. */
export interface Timers {
  schedule(delayMs: number, action: () => void): { cancel(): void }
}

export const systemTimers: Timers = {
  schedule(delayMs, action) {
    const timer = setTimeout(action, delayMs)
    return { cancel: () => clearTimeout(timer) }
  },
}
