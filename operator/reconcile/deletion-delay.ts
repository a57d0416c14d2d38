// How long a deleted resource waits for a successor. To rename a resource, some tools create the
// new one first and others prune the old one first.

import type { ObjectMeta } from '../resources/resource.ts'
import { deletionDelaySeconds } from '../resources/shared.ts'

/** By the time in the resource, so that a restart of the operator does not begin it again. */
export function isDeletionDue(
  { deletionTimestamp = '' }: ObjectMeta,
  nowMs: number,
  delaySeconds = deletionDelaySeconds,
): boolean {
  return delaySeconds === 0 || nowMs >= Date.parse(deletionTimestamp) + delaySeconds * 1_000
}
