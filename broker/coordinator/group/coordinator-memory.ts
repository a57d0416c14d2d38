// The two budgets of memory that all shards of a group coordinator share.

import { MemoryBudget, type Shortage } from '../../runtime/memory-budget.ts'
import { kindOf } from './kinds.ts'
import { membersBytesMax, membersHeapFraction, offsetsHeapFraction } from './limits.ts'
import { MemberMemory } from './member-memory.ts'
import { changeBytes } from './offsets/offset-memory.ts'
import { groupBytes, pendingGroupBytes } from './offsets/offset-sizes.ts'
import type { OffsetChange } from './offsets/offset-store.ts'
import type { ShardState } from './shard-state.ts'

export interface CoordinatorMemory {
  readonly members: MemberMemory
  /** Covers the offsets, and the groups without their members. */
  readonly offsets: MemoryBudget
}

export interface CoordinatorMemoryOptions {
  /** The limit of the heap; each budget is a share of it. */
  readonly heapBytesMax: number
  /** A request was refused; called at most once a minute for each budget. */
  readonly onFull: (budget: keyof CoordinatorMemory, shortage: Shortage) => void
}

export function coordinatorMemory(
  shards: () => readonly ShardState[],
  { heapBytesMax, onFull }: CoordinatorMemoryOptions,
): CoordinatorMemory {
  return {
    members: new MemberMemory(
      () => shards().flatMap(({ groups }) => [...groups.values()]),
      Math.min(membersBytesMax, Math.floor(heapBytesMax * membersHeapFraction)),
      (shortage) => onFull('members', shortage),
    ),
    offsets: new MemoryBudget({
      count: () => shards().reduce((bytes, state) => bytes + countOffsetsBytes(state), 0),
      bytesMax: Math.floor(heapBytesMax * offsetsHeapFraction),
      onFull: (shortage) => onFull('offsets', shortage),
    }),
  }
}

/**
 * Counts the memory of a shard's groups without their members, of its committed offsets and of
 * those pending in open transactions. Includes the commits that are being written.
 */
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
