// The records of __share_group_state in Kafka's own format (KIP-932): the whole state of a share
// partition, and what has changed since. A key starts with an int16 that says which of the two it
// is (broker/coordinator/share/state-records.ts), a value with its schema version (versioned.ts).

import { message } from '../wire/message.ts'
import { array, int8, int16, int32, int64, nullable, string, tagged, uuid } from '../wire/types.ts'

const ofSharePartition = { groupId: string, topicId: uuid, partition: int32 }
const keyVersions = { versions: '0', flexible: 'none' } as const
const valueVersions = { versions: '0', flexible: '0+' } as const

/** The int16 in front of a key. */
export const shareStateRecordTypes = { snapshot: 0, update: 1 } as const

const stateBatches = array({
  firstOffset: int64,
  lastOffset: int64,
  // 0: available; 2: acknowledged; 3: archiving (KIP-1191); 4: archived.
  deliveryState: int8,
  deliveryCount: int16,
  // For records in the archiving state, the dead-letter reason; 0: unknown.
  samsaReason: tagged(10_000, int8, { default: 0 }),
  // For available records, the wall time of their retry; 0: at once.
  samsaDueMs: tagged(10_001, int64, { default: 0 }),
  // For available records, the deliveries that ended without an acknowledgement.
  samsaInterruptions: tagged(10_002, int16, { default: 0 }),
})

// KIP-1226: finished offsets at or above the start offset.
const deliveryCompleteCount = tagged(0, int32, { default: -1 })

// No record from this offset on was delivered. 0: no mark; -1: unchanged.
const samsaDeliveryMark = tagged(10_000, int64, { default: -1 })

// The deliveries up to wall times that count for a rate limit. Empty: unchanged.
const samsaRecentDeliveries = tagged(10_001, array({ count: int32, endMs: int64 }))

// The members that may hold records below the mark. Null: not known, or unchanged.
const samsaHolders = tagged(10_002, nullable(array(string)), { default: null })

export const shareSnapshotKey = message(
  { name: 'ShareSnapshotKey', ...keyVersions },
  ofSharePartition,
)

export const shareSnapshotValue = message(
  { name: 'ShareSnapshotValue', ...valueVersions },
  {
    snapshotEpoch: int32,
    stateEpoch: int32,
    leaderEpoch: int32,
    startOffset: int64,
    deliveryCompleteCount,
    createTimestamp: int64,
    writeTimestamp: int64,
    stateBatches,
    samsaDeliveryMark,
    samsaRecentDeliveries,
    samsaHolders,
  },
)

export const shareUpdateKey = message({ name: 'ShareUpdateKey', ...keyVersions }, ofSharePartition)

export const shareUpdateValue = message(
  { name: 'ShareUpdateValue', ...valueVersions },
  {
    snapshotEpoch: int32,
    leaderEpoch: int32,
    // -1: unchanged.
    startOffset: int64,
    deliveryCompleteCount,
    stateBatches,
    samsaDeliveryMark,
    samsaRecentDeliveries,
    samsaHolders,
  },
)
