// Decides whether a group or a commit has room in memory. A commit that replaces an offset with one
// that is not larger has room at the limit, so that running consumers go on.

import { pendingReserveFraction } from '../limits.ts'
import type { Step } from '../step.ts'
import {
  groupBytes,
  offsetBytes,
  pendingGroupBytes,
  protocolTypeBytes,
  topicBytes,
} from './offset-sizes.ts'
import type { OffsetChange } from './offset-store.ts'

export function admitNewGroup(step: Step, groupId: string): boolean {
  return step.offsetMemory.admit(groupBytes(groupId), step.now)
}

export function admitProtocolType(step: Step, before: string | null, type: string): boolean {
  return step.offsetMemory.admit(protocolTypeBytes(type) - protocolTypeBytes(before), step.now)
}

export function admitOffset(step: Step, groupId: string, change: OffsetChange): boolean {
  return step.offsetMemory.admit(growthOf(step, groupId, change), step.now)
}

/**
 * A pending offset is kept beside the committed one that it will replace, once per transaction, so
 * it always takes memory. If it is no larger than the committed one, it may use a reserve above the
 * limit.
 */
export function admitPendingOffset(step: Step, groupId: string, change: OffsetChange): boolean {
  const { offsetMemory: memory, now } = step
  const share = growthOf(step, groupId, change) > 0 ? 1 : 1 + pendingReserveFraction
  const bytes = pendingGroupBytes(groupId) + changeBytes(change)
  return memory.admit(bytes, now, memory.bytesMax * share)
}

function growthOf(step: Step, groupId: string, change: OffsetChange): number {
  const before = step.state.offsets.get(groupId)?.get(change.topic, change.partition)
  if (before === undefined) return changeBytes(change)
  return offsetBytes(change.value) - offsetBytes(before)
}

/** Size of an offset plus its topic's entry, which is also about the size of a pending offset. */
export function changeBytes({ topic, value }: OffsetChange): number {
  return topicBytes(topic) + offsetBytes(value)
}
