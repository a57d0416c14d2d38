// Applies the records of a share group to the state. The stored state of such groups only changes
// here, both while loading and later. Returns a function that undoes the change, in case the write
// fails.

import {
  applyAssignment,
  applyFields,
  applyGroupEpoch,
  applyToGroup,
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
    case 'statePartitions':
      return applyFields(group, { statePartitions: record.value ?? noState })
    default:
      return applyAssignment(group, record, newShareMember, noCurrent)
  }
}

const noCurrent = { memberEpoch: -1, previousMemberEpoch: -1, assigned: noPartitions } as const
