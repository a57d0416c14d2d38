// Lowers the positions of groups and share groups in a backup to the ends of the restored logs.
// New records get the offsets beyond those ends, and a group must not take them for read. Pure.

import { decodeGroupRecordKey } from '@samsa/proto/kafka/group-records'
import { offsetRecord, readClassicRecord } from './group/records.ts'
import { loweredPosition } from './share/position.ts'
import {
  decodeSnapshot,
  decodeStateKey,
  decodeUpdate,
  snapshotRecord,
  type Update,
  updateRecord,
} from './share/state-records.ts'

/** Returns the new value; null if it stays. Throws a DecodeError. */
export type PositionLowering = (
  record: { readonly key: Buffer; readonly value: Buffer },
  endOf: (topic: string, partition: number) => number,
) => Buffer | null

/** Topics are named by their names. */
export const loweredOffset: PositionLowering = ({ key, value }, endOf) => {
  const record = readClassicRecord(decodeGroupRecordKey(key), value)
  if (record?.type !== 'offset' || record.value === null) return null
  const offset = endOf(record.key.topic, record.key.partition)
  if (record.value.offset <= offset) return null
  return offsetRecord(record.groupId, record.key, { ...record.value, offset, leaderEpoch: -1 })
    .value
}

/** Topics are named by their ids. */
export const loweredShareState: PositionLowering = (record, endOf) => {
  const decoded = decodeStateKey(record.key)
  if (decoded === undefined) return null
  const { key, type } = decoded
  const end = endOf(key.topicId, key.partition)
  if (type === 'update') {
    const update = lowered(decodeUpdate(record.value), end)
    return update && updateRecord(key, update).value
  }
  const snapshot = lowered(decodeSnapshot(record.value), end)
  return snapshot && snapshotRecord(key, snapshot).value
}

function lowered<State extends Update>(state: State, end: number): State | null {
  const position = loweredPosition(state, end)
  const deliveryCompleteCount = state.startOffset >= end ? 0 : -1
  return position && { ...state, ...position, deliveryCompleteCount }
}
