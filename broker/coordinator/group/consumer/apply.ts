// Applies the records of a consumer group to the state. The stored state of such groups only
// changes here, both while loading and later. Returns a function that undoes the change, in case
// the write fails.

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
import { leaveEpoch } from '../member-epochs.ts'
import type { ShardState } from '../shard-state.ts'
import { ConsumerGroup } from './consumer-group.ts'
import { newMember } from './consumer-member.ts'
import { type ConsumerGroupRecord, encodeConsumerRecord } from './consumer-records.ts'
import { noPartitions } from './partitions.ts'

/** Writes the record and applies it to the group. */
export function changeConsumer(changes: Changes, record: ConsumerGroupRecord): void {
  changes.add([encodeConsumerRecord(record)], applyConsumerRecord(changes.state, record))
}

export function applyConsumerRecord(state: ShardState, record: ConsumerGroupRecord): Undo {
  return applyToGroup(state, record, {
    isOf: (group) => group.type === 'consumer',
    make: (groupId) => new ConsumerGroup(groupId),
    apply: (group) => applyTo(state, group, record),
  })
}

function applyTo(state: ShardState, group: ConsumerGroup, record: ConsumerGroupRecord): Undo {
  switch (record.type) {
    case 'epoch':
      return applyGroupEpoch(state, group, record.value)
    case 'targetEpoch':
      return applyTargetEpoch(group, record.value)
    case 'member':
      return replaceMember(group, record.memberId, (before) =>
        record.value === null
          ? null
          : { ...(before ?? newMember(record.memberId)), ...record.value },
      )
    case 'current':
      return applyCurrent(group, record)
    case 'target':
      return applyEntry(group.targets, record.memberId, record.value)
    case 'regex': {
      const before = group.regexes.get(record.regex) ?? null
      group.setRegex(record.regex, record.value)
      return () => group.setRegex(record.regex, before)
    }
    case 'partitionMetadata':
      return applyFields(group, { hasPartitionMetadata: record.value !== null })
    default:
      return assertNever(record)
  }
}

function applyCurrent(
  group: ConsumerGroup,
  { memberId, value }: ConsumerGroupRecord & { type: 'current' },
): Undo {
  if (value === null && !group.members.has(memberId)) return nothing
  const current = value ?? {
    memberEpoch: leaveEpoch,
    previousMemberEpoch: leaveEpoch,
    state: 'Stable' as const,
    assigned: noPartitions,
    pendingRevocation: noPartitions,
  }
  return replaceMember(group, memberId, (before) => ({
    ...(before ?? newMember(memberId)),
    ...current,
  }))
}
