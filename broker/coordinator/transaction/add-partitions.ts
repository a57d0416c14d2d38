// AddPartitionsToTxn and AddOffsetsToTxn: add partitions to a transaction, requested by the client
// or by the broker that it writes to (KIP-890). Verification only checks whether they were added.

import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import { responseErrorOf } from '../group/write-errors.ts'
import type { AddPartitionsEvent, ProducerIdAndEpoch, VerifyPartitionsEvent } from './events.ts'
import { mayRecover, recoveryError } from './recovery.ts'
import type { Step } from './step.ts'
import {
  countOf,
  epochMax,
  includesAll,
  isPrepared,
  type Transaction,
  union,
} from './transaction.ts'

/** Partitions of one transaction: about what fits in a record of 1 MiB, which limits Kafka. */
const partitionsPerTransactionMax = 250_000

export function addPartitions(step: Step, event: AddPartitionsEvent): void {
  const { token, transactionalId, knowsAbortableError } = event
  const entry = step.state.entries.get(transactionalId)
  const known = entry?.transaction ?? null
  const error = refusalOf(known, event, 'UNKNOWN_PRODUCER_ID')
  if (error !== null || entry === undefined || known === null) {
    return step.respond(token, error ?? 'INVALID_PRODUCER_ID_MAPPING')
  }
  const isOngoing = known.state === 'Ongoing'
  if (isOngoing && includesAll(known.partitions, event.partitions)) {
    return step.respond(token, 'NONE')
  }
  const partitions = union(known.partitions, event.partitions)
  if (countOf(partitions) > partitionsPerTransactionMax) {
    return step.respond(token, 'POLICY_VIOLATION')
  }
  const lastUpdateMs = step.now.wallMs
  const startMs = isOngoing ? known.startMs : lastUpdateMs
  const clientVersion = Math.max(event.clientVersion, isOngoing ? known.clientVersion : 0)
  const since = { partitions, startMs, lastUpdateMs, clientVersion }
  const begun: Transaction = { ...known, ...since, knowsAbortableError, state: 'Ongoing' }
  step.write(entry, begun, (later, failure) => {
    later.respond(token, failure === null ? 'NONE' : responseErrorOf(failure))
  })
}

export function verifyPartitions(step: Step, event: VerifyPartitionsEvent): void {
  const known = step.state.entries.get(event.transactionalId)?.transaction ?? null
  const error = refusalOf(known, event, 'TRANSACTION_ABORTABLE')
  if (error !== null || known === null) {
    const refusal = error ?? 'INVALID_PRODUCER_ID_MAPPING'
    return step.respond(event.token, { type: 'refused', error: refusal })
  }
  step.respond(event.token, { type: 'known', partitions: known.partitions })
}

function refusalOf(
  known: Transaction | null,
  { producerId, producerEpoch }: ProducerIdAndEpoch,
  abortError: KafkaErrorName,
): KafkaErrorName | null {
  if (known === null) return 'INVALID_PRODUCER_ID_MAPPING'
  if (mayRecover(known, { producerId, producerEpoch })) return recoveryError(known, abortError)
  const isPrepare = isPrepared(known)
  // The producer already knows the id for its next transaction.
  const isNext = isPrepare && producerId === known.nextProducerId && producerEpoch === 0
  if (isNext) return 'CONCURRENT_TRANSACTIONS'
  if (known.producerId !== producerId) return 'INVALID_PRODUCER_ID_MAPPING'
  if (known.producerEpoch !== producerEpoch) return 'PRODUCER_FENCED'
  // The highest epoch is reserved for markers: a transaction in it could not be fenced.
  if (producerEpoch === epochMax) return 'PRODUCER_FENCED'
  return isPrepare ? 'CONCURRENT_TRANSACTIONS' : null
}
