// Ends transactions: by EndTxn, by a newer producer, or after their timeout. The decision is
// written first and is final. Then the markers are sent, and the transaction is complete when all
// have been written. From transaction version 2 on, each end increases the epoch, so that delayed
// requests cannot affect the next transaction (KIP-890).

import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import { responseErrorOf } from '../group/write-errors.ts'
import type { EndTransactionEvent, ProducerIdAndEpoch } from './events.ts'
import { epochOfMarkers, keepsEpoch, mayRecover, recoveryError, resumed } from './recovery.ts'
import { type AfterWrite, type Entry, refusedProducer, type Step } from './step.ts'
import {
  countOf,
  epochAfter,
  epochPerTransactionSince,
  isEpochExhausted,
  isPrepared,
  noEpoch,
  noPartitions,
  noProducerId,
  type TopicPartitions,
  type Transaction,
} from './transaction.ts'

export function endTransaction(step: Step, event: EndTransactionEvent): void {
  const entry = step.state.entries.get(event.transactionalId)
  const known = entry?.transaction
  const refuse = (error: KafkaErrorName) => step.respond(event.token, refusedProducer(error))
  if (entry === undefined || known === undefined || known === null) {
    return refuse('INVALID_PRODUCER_ID_MAPPING')
  }
  const verdict = verdictOn(known, event, step.now.wallMs)
  if (verdict.type === 'refused') return refuse(verdict.error)
  if (verdict.type === 'done') {
    return step.respond(event.token, { error: 'NONE', ...producerAfter(known) })
  }
  const respond =
    (ended: Transaction): AfterWrite =>
    (later, error) => {
      later.respond(
        event.token,
        error === null
          ? { error: 'NONE', ...producerAfter(ended) }
          : refusedProducer(responseErrorOf(error)),
      )
    }
  if (verdict.type === 'resume') return step.write(entry, verdict.as, respond(verdict.as))
  const ended = prepared(step, event, known)
  if (ended !== null) prepare(step, entry, ended, respond(ended))
}

/** The producer id and epoch for the next transaction. */
function producerAfter({ producerId, producerEpoch, nextProducerId }: Transaction) {
  if (nextProducerId === noProducerId) return { producerId, producerEpoch }
  return { producerId: nextProducerId, producerEpoch: 0 }
}

type Verdict =
  | { readonly type: 'end' }
  /** The transaction has already ended with the requested outcome. */
  | { readonly type: 'done' }
  /** The transaction was aborted by its timeout; the producer continues with its epoch. */
  | { readonly type: 'resume'; readonly as: Transaction }
  | { readonly type: 'refused'; readonly error: KafkaErrorName }

function refused(error: KafkaErrorName): Verdict {
  return { type: 'refused', error }
}

function verdictOn(known: Transaction, event: EndTransactionEvent, nowMs: number): Verdict {
  const isV2 = event.clientVersion >= epochPerTransactionSince
  if (!mayRecover(known, event)) return isV2 ? decideV2(known, event) : decide(known, event)
  // Kafka's response to such a commit in version 2, INVALID_TXN_STATE, is fatal for every client.
  const error = isV2 ? 'TRANSACTION_ABORTABLE' : recoveryError(known, 'UNKNOWN_PRODUCER_ID')
  if (event.isCommit) return refused(error)
  if (isPrepared(known)) return refused('CONCURRENT_TRANSACTIONS')
  if (isV2) return { type: 'end' }
  const as = resumed(known, nowMs)
  return as === null ? refused(error) : { type: 'resume', as }
}

/** For clients that keep their epoch across transactions. */
function decide(known: Transaction, event: EndTransactionEvent): Verdict {
  if (known.producerId !== event.producerId) return refused('INVALID_PRODUCER_ID_MAPPING')
  if (known.producerEpoch !== event.producerEpoch) return refused('PRODUCER_FENCED')
  return known.state === 'Ongoing' ? { type: 'end' } : decideRetry(known, event)
}

/** A repeated request succeeds only if it asks for the same outcome. */
function decideRetry({ state }: Transaction, { isCommit }: EndTransactionEvent): Verdict {
  if (state === (isCommit ? 'CompleteCommit' : 'CompleteAbort')) return { type: 'done' }
  if (state === (isCommit ? 'PrepareCommit' : 'PrepareAbort')) {
    return refused('CONCURRENT_TRANSACTIONS')
  }
  return refused('INVALID_TXN_STATE')
}

/**
 * For transaction version 2: a request with the current epoch ends a new transaction, and one with
 * the previous epoch is a retry.
 */
function decideV2(known: Transaction, event: EndTransactionEvent): Verdict {
  const { producerId, producerEpoch, isCommit } = event
  const wasBumped = known.clientVersion >= epochPerTransactionSince
  const isLastEpoch = wasBumped && known.lastProducerEpoch === producerEpoch
  const isRotationRetry =
    isLastEpoch && known.previousProducerId === producerId && known.producerEpoch === 0
  // The producer already knows its next epoch, and ends its next transaction before this one is
  // complete.
  const next = producerAfter(known)
  const isNext = next.producerId === producerId && next.producerEpoch === producerEpoch
  if (isPrepared(known) && wasBumped && isNext) return refused('CONCURRENT_TRANSACTIONS')
  if (known.producerId !== producerId && !isRotationRetry) {
    return refused('INVALID_PRODUCER_ID_MAPPING')
  }
  const isComplete = known.state === 'CompleteCommit' || known.state === 'CompleteAbort'
  if (isLastEpoch && (isPrepared(known) || isComplete)) return decideRetry(known, event)
  if (known.producerEpoch !== producerEpoch) return refused('PRODUCER_FENCED')
  if (known.state === 'Ongoing') return { type: 'end' }
  if (isPrepared(known)) return refused('PRODUCER_FENCED')
  // No transaction is open. An abort still bumps the epoch, which fences delayed requests.
  return isCommit ? refused('INVALID_TXN_STATE') : { type: 'end' }
}

/** The state to write for EndTxn; null if it needs a new producer id and has none (yet). */
function prepared(step: Step, event: EndTransactionEvent, known: Transaction): Transaction | null {
  const { isCommit, clientVersion } = event
  const lastUpdateMs = step.now.wallMs
  const isOngoing = known.state === 'Ongoing'
  const ended: Transaction = {
    ...known,
    state: isCommit ? 'PrepareCommit' : 'PrepareAbort',
    partitions: isOngoing ? known.partitions : noPartitions,
    startMs: isOngoing ? known.startMs : lastUpdateMs,
    lastUpdateMs,
    clientVersion,
  }
  // The producer has used its epoch, so a retried InitProducerId must not return it again.
  if (clientVersion < epochPerTransactionSince) return { ...ended, lastProducerEpoch: noEpoch }
  const bumped = {
    producerEpoch: epochAfter(known.producerEpoch),
    lastProducerEpoch: event.producerEpoch,
  }
  if (!isEpochExhausted(known.producerEpoch)) return { ...ended, ...bumped }
  const nextProducerId = step.needProducerId(event)
  return nextProducerId === undefined ? null : { ...ended, ...bumped, nextProducerId }
}

/**
 * Aborts an open transaction because another producer replaces it, or `by` continues with a new
 * epoch (KIP-360). The epoch of these markers is never given to a producer, so delayed ones cannot
 * end a later transaction.
 */
export function prepareFence(
  step: Step,
  entry: Entry,
  known: Transaction,
  by: ProducerIdAndEpoch | null,
  onWritten: AfterWrite,
): void {
  const lastProducerEpoch = by === null ? noEpoch : by.producerEpoch
  prepare(step, entry, fenced(step, known, { lastProducerEpoch, clientVersion: 0 }), onWritten)
}

function fenced(
  step: Step,
  known: Transaction,
  how: Pick<Transaction, 'lastProducerEpoch' | 'clientVersion'>,
): Transaction {
  const producerEpoch = epochAfter(known.producerEpoch)
  return { ...known, ...how, state: 'PrepareAbort', producerEpoch, lastUpdateMs: step.now.wallMs }
}

function prepare(step: Step, entry: Entry, ended: Transaction, onWritten: AfterWrite): void {
  step.write(entry, ended, (later, error) => {
    onWritten(later, error)
    if (error === null) sendMarkers(later, entry, ended)
  })
}

/**
 * Sends the markers for all partitions of the transaction. Also called after loading, when it is
 * unknown which ones were written.
 */
export function sendMarkers(step: Step, entry: Entry, ended: Transaction): void {
  // A client may add a topic without partitions, for which no marker is ever reported.
  const due = [...ended.partitions].filter(([, ids]) => ids.size > 0)
  entry.markersDue = new Map(due.map(([topic, ids]) => [topic, new Set(ids)]))
  if (countOf(ended.partitions) === 0) return complete(step, entry, ended)
  const { transactionalId, producerId, partitions } = ended
  step.effects.push({
    type: 'sendMarkers',
    transactionalId,
    producerId,
    producerEpoch: epochOfMarkers(ended),
    isCommit: ended.state === 'PrepareCommit',
    transactionVersion: ended.clientVersion,
    partitions,
  })
}

export function markersWritten(
  step: Step,
  event: {
    readonly transactionalId: string
    readonly producerId: number
    readonly producerEpoch: number
    readonly partitions: TopicPartitions
  },
): void {
  const entry = step.state.entries.get(event.transactionalId)
  const known = entry?.transaction
  if (entry === undefined || known === undefined || known === null || !isPrepared(known)) return
  const { producerId, producerEpoch } = event
  if (known.producerId !== producerId || epochOfMarkers(known) !== producerEpoch) return
  for (const [topic, indexes] of event.partitions) {
    const due = entry.markersDue.get(topic)
    for (const index of indexes) due?.delete(index)
    if (due?.size === 0) entry.markersDue.delete(topic)
  }
  if (entry.markersDue.size === 0 && entry.write === null) complete(step, entry, known)
}

export function completeAgain(step: Step, transactionalId: string): void {
  const entry = step.state.entries.get(transactionalId)
  const known = entry?.transaction
  if (entry === undefined || known === undefined || known === null || !isPrepared(known)) return
  if (entry.markersDue.size === 0 && entry.write === null) complete(step, entry, known)
}

function complete(step: Step, entry: Entry, ended: Transaction): void {
  const isRotated = ended.nextProducerId !== noProducerId
  const completed: Transaction = {
    ...ended,
    ...producerAfter(ended),
    previousProducerId: isRotated ? ended.producerId : ended.previousProducerId,
    nextProducerId: noProducerId,
    state: ended.state === 'PrepareCommit' ? 'CompleteCommit' : 'CompleteAbort',
    partitions: noPartitions,
    lastUpdateMs: step.now.wallMs,
  }
  step.write(entry, completed, (later, error) => {
    if (error === null) return
    const { transactionalId } = ended
    later.effects.push({ type: 'retryCompletion', transactionalId })
  })
}

/** Aborts transactions that exceed their producer's timeout. The producer can start new ones. */
export function abortTimedOut(step: Step): void {
  for (const entry of step.state.entries.values()) {
    const known = entry.transaction
    if (known === null || known.state !== 'Ongoing' || entry.write !== null) continue
    if (known.startMs + known.timeoutMs > step.now.wallMs) continue
    const isV2 = known.clientVersion >= epochPerTransactionSince
    const clientVersion = !isV2 && step.config.verifiesPartitions ? keepsEpoch : 0
    const how = { lastProducerEpoch: known.producerEpoch, clientVersion }
    prepare(step, entry, fenced(step, known, how), () => undefined)
  }
}

/** Removes transactional ids that were unused for the expiration time (KIP-98). */
export function removeExpired(step: Step): void {
  for (const [transactionalId, entry] of step.state.entries) {
    const known = entry.transaction
    if (known === null || entry.write !== null) continue
    if (known.state === 'Ongoing' || isPrepared(known)) continue
    if (known.lastUpdateMs + step.config.idExpirationMs > step.now.wallMs) continue
    step.remove(entry, transactionalId)
  }
}
