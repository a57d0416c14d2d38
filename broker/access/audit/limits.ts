// Limits of the audit log. Needed because refused clients control the number and content of events.

import type { AuditKind } from './event.ts'

/** A repeated event is logged at once the first time, then once per interval with its count. */
export const repeatMs = 60_000

/**
 * Most different events of a kind that are counted separately. A flood of refusals logs at most 800
 * lines a minute on average, of some 300 bytes each. The limit for changes is high, because making
 * a change costs more than logging it; failed changes have a limit of their own.
 */
export const distinctMax: Readonly<Record<AuditKind, number>> = {
  'log-in': 1_000,
  'failed-log-in': 200,
  denied: 200,
  allowed: 1_000,
  change: 10_000,
}

export const failedChangesMax = 200

/** Events beyond the limits above are grouped by principal and host; this limits the groups. */
export const coarseMax = 200

/** Longest field: a client can choose names of 32 KiB. */
export const fieldCharsMax = 512

/** Lines queued for the topic while it cannot be written. */
export const queuedBytesMax = 4 * 1024 * 1024
export const batchRecordsMax = 1_000
export const retryMs = 1_000
