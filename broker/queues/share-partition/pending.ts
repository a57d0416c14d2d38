// The two steps of an acknowledgement: it is noted in its run, and takes effect or is undone
// when its write ends. Pure.

import { type AckType, outcomeOf } from './acknowledgements.ts'
import { free } from './give-up.ts'
import { unstoredPauseMsMax } from './limits.ts'
import { releaseDelayMs, retryDueMs } from './release-backoff.ts'
import type { DeliverySettings } from './types.ts'
import type { Run } from './window.ts'

interface Pending extends Pick<Run, 'delayMs' | 'write'> {
  readonly type: Exclude<AckType, 'renew'>
  readonly nowMs: number
}

export function beginAcknowledgement(
  run: Run,
  { type, delayMs, write, nowMs }: Pending,
  settings: DeliverySettings,
): void {
  const { retryDelaysMs = null } = settings
  const { state, reason } = outcomeOf(type, run.deliveries, settings)
  run.next = state === 'available' && delayMs > 0 ? 'waiting' : state
  run.delayMs = delayMs
  run.dueMs = 0
  run.reason = reason
  run.write = write
  run.isUnwritten = true
  if (run.next === 'waiting' && (retryDelaysMs !== null || delayMs > unstoredPauseMsMax)) {
    run.dueMs = retryDueMs(run, retryDelaysMs ?? [], nowMs)
  }
}

export function endAcknowledgement(
  run: Run,
  isStored: boolean,
  nowMs: number,
  { releaseBackoff = null, hasHandover = false }: DeliverySettings,
): void {
  if (!isStored && hasHandover) {
    // Repeated, not undone: the write may have been stored after all, and the next leader would go
    // on with the key beside a redelivery. And a lock without a timeout would never end.
    run.write++
    run.isUnwritten = true
    return
  }
  run.write = 0
  const { next, reason, delayMs, dueMs } = run
  run.next = null
  run.delayMs = 0
  run.dueMs = 0
  run.reason = null
  if (!isStored || next === null) return
  free(run, { state: next, reason })
  run.isUnwritten = false
  if (next !== 'waiting') return
  const backoffMs = releaseBackoff === null ? 0 : releaseDelayMs(run, releaseBackoff)
  run.dueMs = dueMs
  run.lockEndMs = dueMs || nowMs + (delayMs || backoffMs)
}
