// How each client is told that its producer epoch is no longer valid.

import type { KafkaErrorName } from '@samsa/proto/kafka/errors'

/**
 * Whether a client that adds to its transaction with this version of AddPartitionsToTxn or
 * AddOffsetsToTxn is told to abort after a timeout, where others are fenced. librdkafka uses
 * version 0; Java's client, and so Kafka Streams, has not since its release 2.0.
 */
export function knowsAbortableError(apiVersion: number): boolean {
  return apiVersion === 0
}

/** Maps PRODUCER_FENCED to INVALID_PRODUCER_EPOCH for clients older than the error (KIP-588). */
export function fencedError(error: KafkaErrorName): KafkaErrorName {
  return error === 'PRODUCER_FENCED' ? 'INVALID_PRODUCER_EPOCH' : error
}
