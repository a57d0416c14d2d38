// Applies the records of a streams group to the state. The stored state of such groups only changes
// here, both while loading and later. Returns a function that undoes the change, in case the write
// fails.

import { assertNever } from '../../../runtime/assert.ts'
import {
  applyEntry,
  applyFields,
  applyTargetEpoch,
  applyToGroup,
  nothing,
  removeGroup,
  replaceMember,
  type Undo,
} from '../apply-record.ts'
import type { Changes } from '../changes.ts'
import type { ShardState } from '../shard-state.ts'
import { StreamsGroup } from './streams-group.ts'
import { newStreamsMember } from './streams-member.ts'
import {
  encodeStreamsRecord,
  type GroupMetadata,
  type StreamsGroupRecord,
} from './streams-records.ts'
import { noTasks } from './tasks.ts'

/** Writes the record and applies it to the group. */
export function changeStreams(changes: Changes, record: StreamsGroupRecord): void {
  changes.add([encodeStreamsRecord(record)], applyStreamsRecord(changes.state, record))
}

export function applyStreamsRecord(state: ShardState, record: StreamsGroupRecord): Undo {
  return applyToGroup(state, record, {
    isOf: (group) => group.type === 'streams',
    make: (groupId) => new StreamsGroup(groupId),
    apply: (group) => applyTo(state, group, record),
  })
}

function applyTo(state: ShardState, group: StreamsGroup, record: StreamsGroupRecord): Undo {
  switch (record.type) {
    case 'metadata':
      return applyMetadata(state, group, record.value)
    case 'topology':
      return applyFields(group, { topology: record.value })
    case 'targetEpoch':
      return applyTargetEpoch(group, record.value)
    case 'target':
      return applyEntry(group.targets, record.memberId, record.value)
    case 'member':
      return replaceMember(group, record.memberId, (before) =>
        record.value === null
          ? null
          : { ...(before ?? newStreamsMember(record.memberId)), ...record.value },
      )
    case 'current': {
      const { memberId, value } = record
      if (value === null && !group.members.has(memberId)) return nothing
      return replaceMember(group, memberId, (before) => ({
        ...(before ?? newStreamsMember(memberId)),
        ...(value ?? noCurrent),
      }))
    }
    default:
      return assertNever(record)
  }
}

/** Epochs and assignment of a member that is about to be removed. */
const noCurrent = {
  memberEpoch: -1,
  previousMemberEpoch: -1,
  state: 'Stable',
  assigned: noTasks,
  pendingRevocation: noTasks,
} as const

function applyMetadata(state: ShardState, group: StreamsGroup, value: GroupMetadata | null): Undo {
  if (value === null) return removeGroup(state, group)
  const { epoch: groupEpoch, metadataHash, validatedTopologyEpoch, assignmentConfigs } = value
  return applyFields(group, { groupEpoch, metadataHash, validatedTopologyEpoch, assignmentConfigs })
}
