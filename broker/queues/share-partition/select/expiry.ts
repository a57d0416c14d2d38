// A record expires at its timestamp plus the smaller of its own time to live and its topic's. Pure.

import type { Timestamp } from '@samsa/proto/record/timestamp'

/** Header with a record's time to live, in milliseconds after its timestamp. */
export const ttlHeader = 'x-ttl-ms'

const digitsMax = 15

/** Parses the header's value; infinite if it is missing or not an integer of up to 15 digits. */
export function ttlOf(text: string | null): number {
  if (text === null || text.length === 0 || text.length > digitsMax) return Number.POSITIVE_INFINITY
  for (let index = 0; index < text.length; index++) {
    const code = text.charCodeAt(index)
    if (code < 0x30 || code > 0x39) return Number.POSITIVE_INFINITY
  }
  return Number(text)
}

/** A record without a timestamp does not expire. */
export function isExpired(timestamp: Timestamp, ttlMs: number, nowMs: number): boolean {
  return timestamp >= 0 && Number(timestamp) + ttlMs < nowMs
}
