// Applies the records of a consumer group to the state. The stored state of such groups only
// changes here, both while loading and later. Returns a function that undoes the change, in case
// the write fails.

import {
  applyAssignment,
  applyFields,
  applyGroupEpoch,
  applyToGroup,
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
    case 'regex': {
      const before = group.regexes.get(record.regex) ?? null
      group.setRegex(record.regex, record.value)
      return () => group.setRegex(record.regex, before)
    }
    case 'partitionMetadata':
      return applyFields(group, { hasPartitionMetadata: record.value !== null })
    default:
      return applyAssignment(group, record, newMember, noCurrent)
  }
}

const noCurrent = {
  memberEpoch: leaveEpoch,
  previousMemberEpoch: leaveEpoch,
  state: 'Stable',
  assigned: noPartitions,
  pendingRevocation: noPartitions,
} as const
