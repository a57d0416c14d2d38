// Encodes transactions as records of `__transaction_state`, in the versions that Apache Kafka 4.3.1
// writes, and decodes all versions. Tagged fields that Kafka does not have store
// lastProducerEpoch and knowsAbortableError, so that a producer can recover after a change of the
// coordinator.

import { ownTransactionLogValue, transactionLogKey } from '@samsa/proto/kafka/transaction-records'
import { decodeVersioned, encodeVersioned } from '@samsa/proto/kafka/versioned'
import { DecodeError } from '@samsa/proto/wire/errors'
import type { KeyValueRecord } from '../partition-writer.ts'
import { type Transaction, transactionStates } from './transaction.ts'

const keyVersion = 0
/** The first version with the tagged fields of KIP-890. */
const valueVersion = 1

export function transactionRecord(transaction: Transaction): KeyValueRecord {
  const { partitions } = transaction
  const value = {
    producerId: transaction.producerId,
    previousProducerId: transaction.previousProducerId,
    nextProducerId: transaction.nextProducerId,
    producerEpoch: transaction.producerEpoch,
    lastProducerEpoch: transaction.lastProducerEpoch,
    transactionTimeoutMs: transaction.timeoutMs,
    transactionStatus: transactionStates.indexOf(transaction.state),
    // Kafka stores null for an id without a transaction.
    transactionPartitions:
      transaction.state === 'Empty'
        ? null
        : Array.from(partitions, ([topic, ids]) => ({ topic, partitionIds: [...ids] })),
    transactionLastUpdateTimestampMs: transaction.lastUpdateMs,
    transactionStartTimestampMs: transaction.startMs,
    clientTransactionVersion: transaction.clientVersion,
    knowsAbortableError: transaction.knowsAbortableError,
  }
  return {
    key: keyOf(transaction.transactionalId),
    value: encodeVersioned(ownTransactionLogValue, value, valueVersion),
  }
}

export function transactionTombstone(transactionalId: string): KeyValueRecord {
  return { key: keyOf(transactionalId), value: null }
}

function keyOf(transactionalId: string): Buffer {
  return encodeVersioned(transactionLogKey, { transactionalId }, keyVersion)
}

/** The transactional id of an unreadable record; null if the key is unreadable, too. */
export function transactionOfRecord({ key }: KeyValueRecord): string | null {
  try {
    return decodeVersioned(transactionLogKey, key).transactionalId
  } catch (error) {
    if (error instanceof DecodeError) return null
    throw error
  }
}

export interface TransactionRecord {
  readonly transactionalId: string
  /** null removes the transactional id. */
  readonly transaction: Transaction | null
}

/**
 * Undefined for an unknown kind of key. Throws DecodeError for a damaged record, and for an unknown
 * version or state.
 */
export function decodeTransactionRecord(record: KeyValueRecord): TransactionRecord | undefined {
  if (record.key.length >= 2 && record.key.readInt16BE(0) !== keyVersion) return undefined
  const { transactionalId } = decodeVersioned(transactionLogKey, record.key)
  if (record.value === null) return { transactionalId, transaction: null }
  const value = decodeVersioned(ownTransactionLogValue, record.value)
  const state = transactionStates[value.transactionStatus]
  if (state === undefined || state === 'Dead' || state === 'PrepareEpochFence') {
    throw new DecodeError(`a transaction in state ${value.transactionStatus}`, 0)
  }
  const transaction: Transaction = {
    transactionalId,
    producerId: value.producerId,
    previousProducerId: value.previousProducerId,
    nextProducerId: value.nextProducerId,
    producerEpoch: value.producerEpoch,
    lastProducerEpoch: value.lastProducerEpoch,
    timeoutMs: value.transactionTimeoutMs,
    state,
    partitions: new Map(
      (value.transactionPartitions ?? []).map(({ topic, partitionIds }) => [
        topic,
        new Set(partitionIds),
      ]),
    ),
    startMs: value.transactionStartTimestampMs,
    lastUpdateMs: value.transactionLastUpdateTimestampMs,
    clientVersion: value.clientTransactionVersion,
    knowsAbortableError: value.knowsAbortableError,
  }
  return { transactionalId, transaction }
}
