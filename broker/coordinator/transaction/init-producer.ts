// InitProducerId for a transactional id: returns a unique producer id and epoch, and ends open
// transactions of earlier producers (KIP-98, KIP-360, KIP-588).

import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import { noRoomError } from '../../runtime/memory-budget.ts'
import { responseErrorOf } from '../group/write-errors.ts'
import { prepareFence } from './end-transaction.ts'
import type { InitProducerEvent, ProducerIdAndEpoch } from './events.ts'
import { type Entry, refusedProducer, type Step } from './step.ts'
import {
  isEpochExhausted,
  noEpoch,
  noPartitions,
  noProducerId,
  noStart,
  type Transaction,
} from './transaction.ts'

/** Transactional ids of one partition of `__transaction_state`. */
const transactionalIdsPerPartitionMax = 100_000

export function initProducer(step: Step, event: InitProducerEvent): void {
  const { transactionalId, timeoutMs, token } = event
  const refuse = (error: KafkaErrorName) => step.respond(token, refusedProducer(error))
  if (timeoutMs <= 0 || timeoutMs > step.config.maxTimeoutMs) {
    return refuse('INVALID_TRANSACTION_TIMEOUT')
  }
  const entry = step.state.entries.get(transactionalId)
  const known = entry?.transaction
  if (entry === undefined || known === undefined || known === null) return begin(step, event)
  if (event.expected !== null && !isLastProducer(known, event.expected))
    return refuse('PRODUCER_FENCED')
  switch (known.state) {
    case 'PrepareCommit':
    case 'PrepareAbort':
      return refuse('CONCURRENT_TRANSACTIONS')
    case 'Ongoing':
      if (event.expected !== null && !isCurrent(known, event.expected)) {
        return refuse('PRODUCER_FENCED')
      }
      // The client retries, and gets another epoch when the transaction has ended.
      return prepareFence(step, entry, known, event.expected, (later, error) => {
        const response = error === null ? 'CONCURRENT_TRANSACTIONS' : responseErrorOf(error)
        later.respond(token, refusedProducer(response))
      })
    default:
      return bumpEpoch(step, event, entry, known)
  }
}

/** Handles a transactional id that is new or has expired. */
function begin(step: Step, event: InitProducerEvent): void {
  const { transactionalId, timeoutMs, token } = event
  const { entries } = step.state
  if (entries.size >= transactionalIdsPerPartitionMax) {
    return step.respond(token, refusedProducer('POLICY_VIOLATION'))
  }
  // Check the memory before a producer id is allocated, so that refused retries waste no ids.
  const bytes = event.allocated === undefined ? transactionalIdBytes(transactionalId) : 0
  if (!step.memory.admit(bytes, step.now)) return step.respond(token, refusedProducer(noRoomError))
  const producerId = step.needProducerId(event)
  if (producerId === undefined) return
  const entry: Entry = { transaction: null, write: null, markersDue: new Map() }
  entries.set(transactionalId, entry)
  const first: Transaction = {
    transactionalId,
    producerId,
    previousProducerId: noProducerId,
    nextProducerId: noProducerId,
    producerEpoch: 0,
    lastProducerEpoch: noEpoch,
    timeoutMs,
    state: 'Empty',
    partitions: noPartitions,
    startMs: noStart,
    lastUpdateMs: step.now.wallMs,
    clientVersion: 0,
    knowsAbortableError: false,
  }
  writeAndRespond(step, event, entry, first)
}

function isCurrent(known: Transaction, { producerId, producerEpoch }: ProducerIdAndEpoch): boolean {
  return producerId === known.producerId && producerEpoch === known.producerEpoch
}

/** Whether the request comes from the last producer with this id, or repeats its request. */
function isLastProducer(known: Transaction, expected: ProducerIdAndEpoch): boolean {
  if (expected.producerId === known.producerId) return true
  const { previousProducerId, producerEpoch, lastProducerEpoch } = known
  const hasNewId = expected.producerId === previousProducerId && producerEpoch === 0
  return hasNewId && expected.producerEpoch === lastProducerEpoch
}

function bumpEpoch(step: Step, event: InitProducerEvent, entry: Entry, known: Transaction): void {
  const { expected, timeoutMs } = event
  const reset = {
    timeoutMs,
    state: 'Empty',
    partitions: noPartitions,
    startMs: noStart,
    lastUpdateMs: step.now.wallMs,
    nextProducerId: noProducerId,
    clientVersion: 0,
  } as const
  const lastProducerEpoch = expected === null ? noEpoch : expected.producerEpoch
  if (expected !== null && !isCurrent(known, expected)) {
    if (expected.producerEpoch !== known.lastProducerEpoch) {
      return step.respond(event.token, refusedProducer('PRODUCER_FENCED'))
    }
    // A retry after a lost response gets the same epoch again, as no other producer came in
    // between. After a transaction the epoch belongs to its markers and is skipped.
    if (known.state === 'Empty') return writeAndRespond(step, event, entry, { ...known, ...reset })
  }
  if (!isEpochExhausted(known.producerEpoch)) {
    const producerEpoch = known.producerEpoch + 1
    return writeAndRespond(step, event, entry, {
      ...known,
      ...reset,
      producerEpoch,
      lastProducerEpoch,
    })
  }
  const producerId = step.needProducerId(event)
  if (producerId === undefined) return
  const rotated = { producerId, previousProducerId: known.producerId, producerEpoch: 0 }
  writeAndRespond(step, event, entry, { ...known, ...reset, ...rotated, lastProducerEpoch })
}

function writeAndRespond(
  step: Step,
  { token }: InitProducerEvent,
  entry: Entry,
  transaction: Transaction,
): void {
  step.write(entry, transaction, (later, error) => {
    if (error !== null && entry.transaction === null) {
      later.state.entries.delete(transaction.transactionalId)
    }
    const { producerId, producerEpoch } = transaction
    later.respond(
      token,
      error === null
        ? { error: 'NONE', producerId, producerEpoch }
        : refusedProducer(responseErrorOf(error)),
    )
  })
}

/**
 * Memory of a transactional id between its transactions. The overhead was measured with 70,000 of
 * them (Node 24); a character may take two bytes.
 */
export function transactionalIdBytes(transactionalId: string): number {
  return 480 + 2 * transactionalId.length
}
