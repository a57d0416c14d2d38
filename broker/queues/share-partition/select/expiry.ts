// A record expires at its timestamp plus the smaller of its own time to live and its topic's. Pure.

import type { Timestamp } from '@samsa/proto/record/timestamp'

const digitsMax = 15

/** Records with a timestamp up to `untilMs` have this time to live in place of their queue's. */
export interface EarlierTtl {
  readonly untilMs: number
  readonly ttlMs: number
}

/** A stored x-ttl-ms; infinite if it is missing or not in plain form (queue-headers.ts). */
export function ttlOf(text: string | null): number {
  if (text === null || text.length === 0 || text.length > digitsMax) return Number.POSITIVE_INFINITY
  for (let index = 0; index < text.length; index++) {
    const code = text.charCodeAt(index)
    if (code < 0x30 || code > 0x39) return Number.POSITIVE_INFINITY
  }
  return Number(text)
}

/** A record without a timestamp does not expire. */
export function expiryMs(timestamp: Timestamp, ttlMs: number): number {
  return timestamp >= 0 ? Number(timestamp) + ttlMs : Number.POSITIVE_INFINITY
}

export function isExpired(timestamp: Timestamp, ttlMs: number, nowMs: number): boolean {
  return expiryMs(timestamp, ttlMs) < nowMs
}
