// Counts the memory of a shard's groups without their members, of its committed offsets and of
// those pending in open transactions.

import { kindOf } from '../kinds.ts'
import type { ShardState } from '../shard-state.ts'
import { changeBytes } from './offset-memory.ts'
import { groupBytes, pendingGroupBytes } from './offset-sizes.ts'
import type { OffsetChange } from './offset-store.ts'

/** Includes the commits that are being written. */
export function countOffsetsBytes(state: ShardState): number {
  let bytes = 0
  for (const group of state.groups.values()) {
    bytes += groupBytes(group.groupId) + (kindOf(group).memory.keptBytes?.(group) ?? 0)
  }
  for (const offsets of state.offsets.values()) {
    bytes += offsets.committedBytes
    for (const changes of offsets.inFlight.values()) bytes += changesBytes(changes)
  }
  for (const [groupId, pending] of state.pendingOffsets.all()) {
    bytes += pendingGroupBytes(groupId)
    for (const { change } of pending) bytes += changeBytes(change)
  }
  for (const { after } of state.writes.values()) {
    if (after.type === 'transactionalCommitted') bytes += changesBytes(after.changes)
  }
  return bytes
}

function changesBytes(changes: readonly OffsetChange[]): number {
  return changes.reduce((bytes, change) => bytes + changeBytes(change), 0)
}
