// The two budgets of memory that all shards of a group coordinator share.

import { MemoryBudget, type Shortage } from '../../runtime/memory-budget.ts'
import { membersBytesMax, membersHeapFraction, offsetsHeapFraction } from './limits.ts'
import { MemberMemory } from './member-memory.ts'
import { countOffsetsBytes } from './offsets/count-memory.ts'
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
