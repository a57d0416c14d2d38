// Waits for a condition with a deadline; the suites use this instead of sleeps.

import { setTimeout as delay } from 'node:timers/promises'

export interface WaitOptions {
  what: string
  timeoutMs: number
  /** Polling interval; use a longer one if polling puts load on the system under test. */
  everyMs?: number
}

/** Polls until `probe` returns something other than undefined or false, and returns it. */
export async function waitFor<T>(
  probe: () => T | undefined | false | Promise<T | undefined | false>,
  options: WaitOptions,
): Promise<T> {
  const deadlineMs = performance.now() + options.timeoutMs
  for (;;) {
    const value = await probe()
    if (value !== undefined && value !== false) return value
    if (performance.now() > deadlineMs) {
      throw new Error(`waited ${options.timeoutMs} ms for ${options.what}`)
    }
    await delay(options.everyMs ?? 50)
  }
}
