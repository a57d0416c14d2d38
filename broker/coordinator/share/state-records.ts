// The state of share partitions as records of `__share_group_state`, in the versions that Apache
// Kafka 4.3.1 writes. Owns no state.

import {
  shareSnapshotKey,
  shareSnapshotValue,
  shareStateRecordTypes,
  shareUpdateKey,
  shareUpdateValue,
} from '@samsa/proto/kafka/share-state-records'
import { decodeVersioned, encodeVersioned } from '@samsa/proto/kafka/versioned'
import { DecodeError } from '@samsa/proto/wire/errors'
import type { Decoded } from '@samsa/proto/wire/message'
import { Reader } from '@samsa/proto/wire/reader'
import { Writer } from '@samsa/proto/wire/writer'
import type { KeyValueRecord } from '../partition-writer.ts'
import type {
  RecentDeliveries,
  SharePartitionKey,
  StateBatch,
  StoredDeliveryState,
} from './persister.ts'

const version = 0

export interface Snapshot {
  readonly snapshotEpoch: number
  readonly stateEpoch: number
  readonly leaderEpoch: number
  readonly startOffset: number
  readonly deliveryCompleteCount: number
  /** -1 or absent: none, or unchanged. */
  readonly deliveryMark?: number
  /** Absent: not known, or unchanged. */
  readonly holders?: readonly string[]
  /** Empty or absent: none, or unchanged. */
  readonly recentDeliveries?: readonly RecentDeliveries[]
  readonly createdMs: number
  readonly writtenMs: number
  readonly batches: readonly StateBatch[]
}

export type Update = Pick<
  Snapshot,
  | 'snapshotEpoch'
  | 'leaderEpoch'
  | 'startOffset'
  | 'deliveryCompleteCount'
  | 'deliveryMark'
  | 'holders'
  | 'recentDeliveries'
  | 'batches'
>

export function snapshotRecord(key: SharePartitionKey, snapshot: Snapshot): KeyValueRecord {
  return { key: keyOf(shareStateRecordTypes.snapshot, key), value: encodeSnapshot(snapshot) }
}

export function encodeSnapshot(snapshot: Snapshot): Buffer {
  const { createdMs: createTimestamp, writtenMs: writeTimestamp, batches, ...rest } = snapshot
  const value = {
    ...rest,
    createTimestamp,
    writeTimestamp,
    stateBatches: storedOf(batches),
    samsaDeliveryMark: rest.deliveryMark ?? -1,
    samsaRecentDeliveries: rest.recentDeliveries ?? [],
    samsaHolders: rest.holders ?? null,
  }
  return encodeVersioned(shareSnapshotValue, value, version)
}

export function updateRecord(key: SharePartitionKey, update: Update): KeyValueRecord {
  const { snapshotEpoch, leaderEpoch, startOffset, deliveryCompleteCount } = update
  const stateBatches = storedOf(update.batches)
  const value = {
    snapshotEpoch,
    leaderEpoch,
    startOffset,
    deliveryCompleteCount,
    samsaDeliveryMark: update.deliveryMark ?? -1,
    samsaRecentDeliveries: update.recentDeliveries ?? [],
    samsaHolders: update.holders ?? null,
    stateBatches,
  }
  return {
    key: keyOf(shareStateRecordTypes.update, key),
    value: encodeVersioned(shareUpdateValue, value, version),
  }
}

/** Removes the share partition, with its snapshot and its updates. */
export function stateTombstone(key: SharePartitionKey): KeyValueRecord {
  return { key: keyOf(shareStateRecordTypes.snapshot, key), value: null }
}

/** The keys of both kinds of records have the same fields. */
function keyOf(recordType: number, key: SharePartitionKey): Buffer {
  const writer = new Writer()
  writer.int16(recordType)
  shareSnapshotKey.encode(writer, key, version)
  return writer.toBuffer()
}

export interface DecodedKey {
  readonly type: 'snapshot' | 'update'
  readonly key: SharePartitionKey
}

/** Returns undefined for an unknown record type. Throws DecodeError for a damaged key. */
export function decodeStateKey(bytes: Buffer): DecodedKey | undefined {
  const reader = new Reader(bytes)
  const recordType = reader.int16()
  if (recordType === shareStateRecordTypes.snapshot) {
    return { type: 'snapshot', key: shareSnapshotKey.decode(reader, version) }
  }
  if (recordType === shareStateRecordTypes.update) {
    return { type: 'update', key: shareUpdateKey.decode(reader, version) }
  }
  return undefined
}

/** Throws DecodeError if the value cannot be decoded. */
export function decodeSnapshot(bytes: Buffer): Snapshot {
  const { createTimestamp, writeTimestamp, ...rest } = decodeVersioned(shareSnapshotValue, bytes)
  return { ...renamed(rest), createdMs: createTimestamp, writtenMs: writeTimestamp }
}

/** Throws DecodeError if the value cannot be decoded. */
export function decodeUpdate(bytes: Buffer): Update {
  return renamed(decodeVersioned(shareUpdateValue, bytes))
}

function renamed<Value extends ReturnType<typeof shareUpdateValue.decode>>(value: Value) {
  const {
    stateBatches,
    samsaDeliveryMark,
    samsaRecentDeliveries: recent,
    samsaHolders: holders,
    ...rest
  } = value
  const state = { ...rest, deliveryMark: samsaDeliveryMark, batches: batchesOf(stateBatches) }
  if (holders !== null) Object.assign(state, { holders })
  return recent.length === 0 ? state : { ...state, recentDeliveries: recent }
}

function storedOf(batches: readonly StateBatch[]) {
  // Field by field: a rest pattern is slow, and a snapshot can have 400,000.
  return batches.map(
    ({ firstOffset, lastOffset, deliveryState, deliveryCount, reason, dueMs, interruptions }) => ({
      firstOffset,
      lastOffset,
      deliveryState,
      deliveryCount,
      samsaReason: reason ?? 0,
      samsaDueMs: dueMs ?? 0,
      samsaInterruptions: interruptions ?? 0,
    }),
  )
}

function batchesOf(stored: Decoded<typeof shareUpdateValue>['stateBatches']): StateBatch[] {
  return stored.map((one) => {
    const { firstOffset, lastOffset, deliveryState, deliveryCount } = one
    if (!isStored(deliveryState)) {
      throw new DecodeError(`records in delivery state ${deliveryState}`, 0)
    }
    const batch = { firstOffset, lastOffset, deliveryState, deliveryCount }
    if (one.samsaInterruptions > 0) Object.assign(batch, { interruptions: one.samsaInterruptions })
    if (one.samsaDueMs > 0) return Object.assign(batch, { dueMs: one.samsaDueMs })
    return one.samsaReason > 0 ? { ...batch, reason: one.samsaReason } : batch
  })
}

function isStored(state: number): state is StoredDeliveryState {
  return state === 0 || state === 2 || state === 3 || state === 4
}
