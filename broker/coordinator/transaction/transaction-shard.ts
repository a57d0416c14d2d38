// The core of the transaction coordinator for one partition of `__transaction_state`: changes its
// state by events and returns effects. Pure: no clock, I/O, timers or randomness. It can be dropped
// at any time: everything that it has acknowledged is in the partition's records, and the next
// coordinator completes what they decided.

import { assert, assertNever } from '../../runtime/assert.ts'
import type { MemoryBudget } from '../../runtime/memory-budget.ts'
import type { ClockReadings, Core } from '../led-shard.ts'
import type { KeyValueRecord } from '../partition-writer.ts'
import { addPartitions, verifyPartitions } from './add-partitions.ts'
import {
  abortTimedOut,
  completeAgain,
  endTransaction,
  markersWritten,
  removeExpired,
  sendMarkers,
} from './end-transaction.ts'
import type { TransactionEvent, TransactionRequest } from './events.ts'
import { initProducer, transactionalIdBytes } from './init-producer.ts'
import { decodeTransactionRecord, transactionOfRecord } from './records.ts'
import { type Effect, Step, type TransactionShardState } from './step.ts'
import { isPrepared, type Transaction } from './transaction.ts'
import type { TransactionConfig } from './transaction-config.ts'

export class TransactionShard implements Core {
  readonly state: TransactionShardState = {
    entries: new Map(),
    writes: new Map(),
    nextWriteId: 1,
  }

  replay(record: KeyValueRecord): void {
    const decoded = decodeTransactionRecord(record)
    if (decoded === undefined) return
    const { transactionalId, transaction } = decoded
    const { entries } = this.state
    if (transaction === null) entries.delete(transactionalId)
    else entries.set(transactionalId, { transaction, write: null, markersDue: new Map() })
  }

  subjectOf(record: KeyValueRecord): string | null {
    return transactionOfRecord(record)
  }

  forget(transactionalId: string): void {
    this.state.entries.delete(transactionalId)
  }

  step(
    event: TransactionEvent,
    now: ClockReadings,
    config: TransactionConfig,
    memory: MemoryBudget,
  ): Effect[] {
    const step = new Step(this.state, now, config, memory)
    this.#dispatch(step, event)
    return step.effects
  }

  countBytes(): number {
    let bytes = 0
    for (const id of this.state.entries.keys()) bytes += transactionalIdBytes(id)
    return bytes
  }

  *transactions(): Generator<Transaction> {
    for (const { transaction } of this.state.entries.values()) {
      if (transaction !== null) yield transaction
    }
  }

  #dispatch(step: Step, event: TransactionEvent): void {
    switch (event.type) {
      case 'written':
        return this.#onWritten(step, event)
      case 'loaded':
        return resume(step)
      case 'markersWritten':
        return markersWritten(step, event)
      case 'completeAgain':
        return completeAgain(step, event.transactionalId)
      case 'abortTimedOut':
        return abortTimedOut(step)
      case 'removeExpired':
        return removeExpired(step)
      default:
        return this.#onRequest(step, event)
    }
  }

  #onRequest(step: Step, event: TransactionRequest): void {
    // Queries are answered from the durable state; other requests wait for the write in progress.
    const write = step.state.entries.get(event.transactionalId)?.write ?? null
    const isQuestion = event.type === 'verifyPartitions' || event.type === 'describe'
    if (write !== null && !isQuestion) {
      write.next.push(event)
      return
    }
    switch (event.type) {
      case 'initProducer':
        return initProducer(step, event)
      case 'addPartitions':
        return addPartitions(step, event)
      case 'verifyPartitions':
        return verifyPartitions(step, event)
      case 'endTransaction':
        return endTransaction(step, event)
      case 'describe': {
        const entry = step.state.entries.get(event.transactionalId)
        return step.respond(event.token, entry?.transaction ?? null)
      }
      default:
        return assertNever(event)
    }
  }

  #onWritten(step: Step, { writeId, error }: TransactionEvent & { type: 'written' }): void {
    const written = step.state.writes.get(writeId)
    assert(written !== undefined, 'a write ends once')
    step.state.writes.delete(writeId)
    const { entry } = written
    const { write } = entry
    assert(write !== null, 'a write is under way until it ends')
    entry.write = null
    write.after(step, error)
    for (const waiting of write.next) this.#dispatch(step, waiting)
  }
}

/** Continues transactions whose end was decided and not completed. */
function resume(step: Step): void {
  step.memory.onLoaded()
  for (const entry of step.state.entries.values()) {
    const known = entry.transaction
    if (known !== null && isPrepared(known)) sendMarkers(step, entry, known)
  }
}
