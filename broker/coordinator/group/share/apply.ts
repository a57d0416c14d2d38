// Applies the records of a share group to the state. The stored state of such groups only changes
// here, both while loading and later. Returns a function that undoes the change, in case the write
// fails.

import { assertNever } from '../../../runtime/assert.ts'
import {
  applyEntry,
  applyFields,
  applyGroupEpoch,
  applyTargetEpoch,
  applyToGroup,
  nothing,
  replaceMember,
  type Undo,
} from '../apply-record.ts'
import type { Changes } from '../changes.ts'
import { noPartitions } from '../consumer/partitions.ts'
import type { ShardState } from '../shard-state.ts'
import { noState, ShareGroup } from './share-group.ts'
import { newShareMember } from './share-member.ts'
import { encodeShareRecord, type ShareGroupRecord } from './share-records.ts'

/** Writes the record and applies it to the group. */
export function changeShare(changes: Changes, record: ShareGroupRecord): void {
  changes.add([encodeShareRecord(record)], applyShareRecord(changes.state, record))
}

export function applyShareRecord(state: ShardState, record: ShareGroupRecord): Undo {
  return applyToGroup(state, record, {
    isOf: (group) => group.type === 'share',
    make: (groupId) => new ShareGroup(groupId),
    apply: (group) => applyTo(state, group, record),
  })
}

function applyTo(state: ShardState, group: ShareGroup, record: ShareGroupRecord): Undo {
  switch (record.type) {
    case 'epoch':
      return applyGroupEpoch(state, group, record.value)
    case 'targetEpoch':
      return applyTargetEpoch(group, record.value)
    case 'target':
      return applyEntry(group.targets, record.memberId, record.value)
    case 'member':
      return replaceMember(group, record.memberId, (before) =>
        record.value === null
          ? null
          : { ...(before ?? newShareMember(record.memberId)), ...record.value },
      )
    case 'current': {
      const { memberId, value } = record
      if (value === null && !group.members.has(memberId)) return nothing
      return replaceMember(group, memberId, (before) => ({
        ...(before ?? newShareMember(memberId)),
        ...(value ?? noCurrent),
      }))
    }
    case 'statePartitions':
      return applyFields(group, { statePartitions: record.value ?? noState })
    default:
      return assertNever(record)
  }
}

/** Epochs and assignment of a member that is about to be removed. */
const noCurrent = { memberEpoch: -1, previousMemberEpoch: -1, assigned: noPartitions } as const
