// Applies the records of a streams group to the state. The stored state of such groups only changes
// here, both while loading and later. Returns a function that undoes the change, in case the write
// fails.

import {
  applyAssignment,
  applyFields,
  applyToGroup,
  removeGroup,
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
    default:
      return applyAssignment(group, record, newStreamsMember, noCurrent)
  }
}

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
