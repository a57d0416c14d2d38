// Handles producers whose transaction was aborted without them, if no other producer has taken over
// the id: they can abort and continue (KIP-360, KIP-588). EndTxn cannot give a
// new epoch to clients below transaction version 2, so after a timeout they keep theirs, also in
// the markers. This is done only if partitions are verified (KIP-890), which refuses their further
// writes until they have aborted.

import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import type { ProducerIdAndEpoch } from './events.ts'
import { epochPerTransactionSince, noEpoch, type Transaction } from './transaction.ts'

/** clientVersion of an abort whose markers have the producer's own epoch, lastProducerEpoch. */
export const keepsEpoch = 1

function isAbort({ state }: Transaction): boolean {
  return state === 'PrepareAbort' || state === 'CompleteAbort'
}

/**
 * Whether the transaction of this producer was aborted by its timeout or by its own InitProducerId.
 */
export function mayRecover(
  known: Transaction,
  { producerId, producerEpoch }: ProducerIdAndEpoch,
): boolean {
  if (producerEpoch === noEpoch || !isAbort(known)) return false
  if (known.clientVersion >= epochPerTransactionSince) return false
  return known.producerId === producerId && known.lastProducerEpoch === producerEpoch
}

/**
 * The error for such a producer. Most hear that they are fenced, as from Kafka: Kafka Streams
 * starts anew on that, and ends on any other error. For librdkafka it is the other way round, so it
 * gets `abortError`, which makes the sender of this request abort.
 */
export function recoveryError(known: Transaction, abortError: KafkaErrorName): KafkaErrorName {
  return known.knowsAbortableError ? abortError : 'PRODUCER_FENCED'
}

export function epochOfMarkers(ended: Transaction): number {
  const isKept = isAbort(ended) && ended.clientVersion === keepsEpoch
  return isKept ? ended.lastProducerEpoch : ended.producerEpoch
}

/** The producer has aborted, too, and continues with its epoch; null if it cannot. */
export function resumed(known: Transaction, lastUpdateMs: number): Transaction | null {
  if (known.clientVersion !== keepsEpoch) return null
  const { lastProducerEpoch: producerEpoch } = known
  return { ...known, producerEpoch, lastProducerEpoch: noEpoch, clientVersion: 0, lastUpdateMs }
}
