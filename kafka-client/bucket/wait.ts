// Waits for the brokers' work on the bucket, and tells what for.

import { systemTimers } from '@samsa/base/timers'
import { timedOut, withTimeout } from '@samsa/base/with-timeout'
import { isRetriable, KafkaError } from '../errors.ts'
import { backoffMs, pause } from '../retry.ts'

export interface Wait {
  readonly text: string
  readonly pendingBytes?: number
}

export interface WaitOptions {
  readonly timeoutMs: number
  readonly signal: AbortSignal
  readonly onWait: (waits: readonly Wait[]) => void
}

/** Repeats `step` until it returns nothing. Resolves with what was left when the time was up. */
export async function waitUntilDone(
  step: () => Promise<readonly Wait[]>,
  { timeoutMs, signal, onWait }: WaitOptions,
): Promise<readonly Wait[]> {
  const endMs = performance.now() + timeoutMs
  let waits: readonly Wait[] = [{ text: 'an answer of the brokers' }]
  for (let attempt = 0; performance.now() < endMs; attempt++) {
    const stepping = step().catch(asWait)
    const result = await withTimeout(stepping, endMs - performance.now(), systemTimers)
    if (result === timedOut) break
    waits = result
    if (waits.length === 0) break
    onWait(waits)
    await pause(backoffMs(attempt), signal)
  }
  return waits
}

function asWait(error: Error): Wait[] {
  // Another broker has backed up the metadata at the same time.
  const isOvertaken = error instanceof KafkaError && error.kafkaError === 'FENCED_STATE_EPOCH'
  if (!isOvertaken && !isRetriable(error)) throw error
  return [{ text: error instanceof KafkaError ? error.reason : error.message }]
}
