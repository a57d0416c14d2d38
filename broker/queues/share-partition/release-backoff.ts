// How long a released record waits before it is delivered again (KIP-1395). Pure.

import type { ReleaseBackoff } from '../../config/share-groups.ts'
import type { Run } from './window.ts'

/**
 * Fraction of the delay, up or down, so that records released together do not all return at once.
 */
const jitter = 0.2

export function releaseDelayMs(
  { first, deliveries }: Pick<Run, 'first' | 'deliveries'>,
  { isExponential, firstMs, maxMs }: ReleaseBackoff,
): number {
  const delayMs = isExponential ? firstMs * 2 ** Math.max(0, deliveries - 1) : firstMs
  const factor = 1 + jitter * (2 * spread(first + deliveries) - 1)
  return Math.round(Math.min(delayMs * factor, maxMs))
}

/**
 * When a retry is due. Rounded up by at most 1/32 of the delay, so that neighbours which fail one
 * after the other, as during an outage, are one run.
 */
export function retryDueMs(
  { deliveries, delayMs: requestedMs }: Pick<Run, 'deliveries' | 'delayMs'>,
  delaysMs: readonly number[],
  nowMs: number,
): number {
  const delayMs = requestedMs || (delaysMs[Math.min(deliveries, delaysMs.length) - 1] ?? 0)
  const granularityMs = 2 ** Math.max(0, Math.floor(Math.log2(delayMs)) - 5)
  return Math.ceil((nowMs + delayMs) / granularityMs) * granularityMs
}

/** Hashes a number to a value between 0 and 1. */
function spread(value: number): number {
  return (Math.imul(value, 0x9e37_79b1) >>> 0) / 2 ** 32
}
