// Rebuilds a shard from the records of its partition, oldest first. A later record replaces earlier
// ones with the same key.

import type { KeyValueRecord } from '../partition-writer.ts'
import { ClassicGroup } from './classic/classic-group.ts'
import { loadedGroup } from './classic/load.ts'
import { kindOf } from './kinds.ts'
import { readGroupRecord } from './read-record.ts'
import type { ShardState } from './shard-state.ts'
import type { Step } from './step.ts'

/** Throws DecodeError for an unreadable record, because the group must not be served without it. */
export function replay(
  state: ShardState,
  record: KeyValueRecord,
  transactionOf: number | null = null,
): void {
  const decoded = readGroupRecord(record)
  switch (decoded.type) {
    case 'offset': {
      const { groupId, key, value } = decoded
      if (transactionOf !== null) {
        if (value !== null) state.pendingOffsets.add(transactionOf, groupId, [{ ...key, value }])
        return
      }
      state.pendingOffsets.supersede(groupId, key)
      const offsets = state.offsetsOf(groupId)
      if (value !== null) offsets.put(key, value)
      else offsets.remove(key)
      if (offsets.isEmpty) state.offsets.delete(groupId)
      return
    }
    case 'group': {
      const { groupId, metadata } = decoded
      // A classic group's tombstone must not remove a group of another kind with the same id.
      const before = state.classicGroup(groupId)
      if (metadata !== null) state.groups.set(groupId, loadedGroup(groupId, metadata, before))
      else if (before !== undefined) state.groups.delete(groupId)
      return
    }
    case 'change':
      decoded.apply(state)
      return
    case 'other':
      return
  }
}

/** Called after the last record: starts the timers of groups. */
export function onLoaded(step: Step): void {
  const { groups, offsets } = step.state
  step.offsetMemory.onLoaded()
  for (const groupId of offsets.keys()) {
    // Groups that only commit offsets have no record of their own.
    if (!groups.has(groupId)) groups.set(groupId, new ClassicGroup(groupId, null))
  }
  for (const group of groups.values()) kindOf(group).onLoaded(step, group)
}
