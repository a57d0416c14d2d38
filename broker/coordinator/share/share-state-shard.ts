// The share coordinator's core for one partition of `__share_group_state` (KIP-932): the state of
// each share partition, as its records define it. Events in, effects out. No clock, I/O, timers or
// randomness inside: the same events give the same effects. A share partition's state changes when
// its record is durable. It has one write in progress at a time; requests meanwhile are queued.

import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import { DecodeError } from '@samsa/proto/wire/errors'
import { assert, assertNever } from '../../runtime/assert.ts'
import { responseErrorOf } from '../group/write-errors.ts'
import type { ClockReadings, Core, RespondEffect, WriteEffect } from '../led-shard.ts'
import type { KeyValueRecord } from '../partition-writer.ts'
import { mergePages } from './batch-pages.ts'
import {
  refusedState,
  type StateEvent,
  type StateRequest,
  type StateResult,
  type StoredState,
  textOfKey,
} from './events.ts'
import { mergeBatches } from './merge-batches.ts'
import { type Change, changed, extraUpdates, type PagedState, stateOf } from './paged-state.ts'
import type { SharePartitionKey } from './persister.ts'
import { completeCountOf } from './position.ts'
import {
  decodeSnapshot,
  decodeStateKey,
  decodeUpdate,
  type Snapshot,
  snapshotRecord,
  stateTombstone,
  updateRecord,
} from './state-records.ts'

/** Snapshots of idle share partitions in one `tidy`, per partition of `__share_group_state`. */
const coldSnapshotsMax = 1_000

export interface ShareStateConfig {
  /** Updates of a share partition before its whole state is written again. */
  readonly updatesPerSnapshot: number
  readonly coldPartitionSnapshotIntervalMs: number
}

export interface ShardContext {
  readonly now: ClockReadings
  readonly config: ShareStateConfig
  readonly hasPartition: (topicId: string, partition: number) => boolean
}

export type StateEffect =
  | RespondEffect
  | WriteEffect
  /** Reports a problem with the loaded records. */
  | { readonly type: 'report'; readonly problem: string }

/** A snapshot merged with the updates that followed it. */
interface Known extends Omit<Snapshot, 'batches'>, PagedState {
  readonly updates: number
  /** A lower bound of the log offset of the last snapshot. */
  readonly snapshotFrom: number
}

interface Entry {
  readonly key: SharePartitionKey
  /** Null if nothing is stored, or the last record is a tombstone. */
  known: Known | null
  /** The last snapshot, or a later update, could not be decoded. */
  isUnreadable: boolean
  /** The write in progress. */
  write: PendingWrite | null
}

interface PendingWrite {
  readonly known: Known | null
  readonly responses: { readonly token: number; readonly response: StateResult } | null
  readonly next: StateRequest[]
}

export class ShareStateShard implements Core {
  readonly #entries = new Map<string, Entry>()
  readonly #writes = new Map<number, Entry>()
  /** Offset of the last record that is known to be in the log. */
  #lastOffset = -1
  #nextWriteId = 1

  replay(record: KeyValueRecord, _transactionOf: number | null, offset: number): void {
    this.#lastOffset = offset
    const decoded = decodeStateKey(record.key)
    if (decoded === undefined) return
    const entry = this.#entryOf(decoded.key)
    try {
      if (decoded.type === 'update') replayUpdate(entry, record.value)
      else replaySnapshot(entry, record.value, offset)
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error
      entry.isUnreadable = true
    }
    if (entry.known === null && !entry.isUnreadable) this.#entries.delete(textOfKey(decoded.key))
  }

  subjectOf(): null {
    return null
  }

  /** Does nothing: the entry marks unreadable state, and a later snapshot repairs it. */
  forget(): void {}

  step(event: StateEvent, { now, config, hasPartition }: ShardContext): StateEffect[] {
    const effects: StateEffect[] = []
    this.#dispatch({ now, config, hasPartition, effects }, event)
    return effects
  }

  /** By the text of their keys: whether the stored state can be read. */
  *stored(): Generator<[key: string, isReadable: boolean]> {
    for (const [key, { isUnreadable }] of this.#entries) yield [key, !isUnreadable]
  }

  /** The first offset that the log must keep; null if that is unknown. */
  neededFrom(): number | null {
    if (this.#lastOffset < 0) return null
    let from = this.#lastOffset + 1
    for (const { known, isUnreadable } of this.#entries.values()) {
      // It is unknown which records an unreadable entry needs.
      if (isUnreadable) return null
      if (known !== null) from = Math.min(from, known.snapshotFrom)
    }
    return from
  }

  #dispatch(step: Step, event: StateEvent): void {
    switch (event.type) {
      case 'written':
        return this.#onWritten(step, event)
      case 'loaded':
        this.#reportUnreadable(step)
        return this.#cleanUp(step)
      case 'tidy':
        return this.#cleanUp(step)
      default:
        return this.#onRequest(step, event)
    }
  }

  #onRequest(step: Step, request: StateRequest): void {
    const entry = this.#entryOf(request.key)
    if (entry.write !== null) entry.write.next.push(request)
    else this.#respond(step, entry, request)
    this.#dropEmpty(entry)
  }

  #respond(step: Step, entry: Entry, request: StateRequest): void {
    const { token, key } = request
    const now = step.now.wallMs
    const error = refusalOf(step, entry, request)
    if (error !== null) return respond(step, token, refusedState(error))
    const { known } = entry
    switch (request.type) {
      case 'initialize':
        return this.#write(
          step,
          entry,
          this.#snapshot(known, initialState(known, request), now),
          request,
        )
      case 'write': {
        assert(known !== null, 'the share state exists before a write')
        // Only reads raise the leader epoch.
        const change = { ...request.write, leaderEpoch: -1 }
        return this.#update(step, entry, { known, change, request })
      }
      case 'read': {
        assert(known !== null, 'the share state exists before a read')
        const { leaderEpoch } = request
        if (leaderEpoch === -1 || leaderEpoch === known.leaderEpoch) {
          return respond(step, token, responseTo(request, known).response)
        }
        // The previous leader is fenced once the new epoch is stored.
        const change = {
          leaderEpoch,
          startOffset: -1,
          deliveryCompleteCount: known.deliveryCompleteCount,
          batches: [],
        }
        return this.#update(step, entry, { known, change, request })
      }
      case 'readSummary':
        return respond(step, token, { error: null, state: known === null ? none : stateOf(known) })
      case 'delete':
        if (known === null && !entry.isUnreadable) {
          return respond(step, token, { error: null, state: null })
        }
        return this.#push(step, entry, {
          record: stateTombstone(key),
          known: null,
          responses: { token, response: { error: null, state: null } },
        })
      default:
        return assertNever(request)
    }
  }

  /** Writes an update, or a snapshot after `updatesPerSnapshot` updates. */
  #update(
    step: Step,
    entry: Entry,
    { known, change, request }: { known: Known; change: Change; request: StateRequest },
  ): void {
    const after = changed(known, change)
    if (known.updates >= step.config.updatesPerSnapshot + extraUpdates(after)) {
      return this.#write(step, entry, this.#snapshot(known, after, step.now.wallMs), request)
    }
    const { leaderEpoch, startOffset, deliveryCompleteCount } = after
    this.#push(step, entry, {
      record: updateRecord(entry.key, {
        snapshotEpoch: known.snapshotEpoch,
        leaderEpoch,
        startOffset: startOffset === known.startOffset ? -1 : startOffset,
        deliveryCompleteCount,
        deliveryMark: change.deliveryMark ?? -1,
        ...(change.holders && { holders: change.holders }),
        recentDeliveries: change.recentDeliveries ?? [],
        batches: mergeBatches([], change.batches, startOffset),
      }),
      known: { ...known, ...after, updates: known.updates + 1 },
      responses: responseTo(request, after),
    })
  }

  /** Writes a snapshot. */
  #write(step: Step, entry: Entry, known: Known, request: StateRequest | null): void {
    this.#push(step, entry, {
      record: snapshotRecord(entry.key, { ...known, batches: known.pages.flat() }),
      known,
      responses: request === null ? null : responseTo(request, known),
    })
  }

  #snapshot(before: Known | null, state: PagedState, nowMs: number): Known {
    return {
      ...state,
      snapshotEpoch: before === null ? 0 : before.snapshotEpoch + 1,
      createdMs: nowMs,
      writtenMs: nowMs,
      updates: 0,
      snapshotFrom: this.#lastOffset + 1,
    }
  }

  #push(
    step: Step,
    entry: Entry,
    { record, known, responses }: Omit<PendingWrite, 'next'> & { readonly record: KeyValueRecord },
  ): void {
    assert(entry.write === null, 'one write at a time for a share partition')
    const writeId = this.#nextWriteId++
    entry.write = { known, responses, next: [] }
    this.#writes.set(writeId, entry)
    step.effects.push({ type: 'write', writeId, records: [record], divisible: false })
  }

  #onWritten(step: Step, event: StateEvent & { type: 'written' }): void {
    const { writeId, error, lastOffset } = event
    const entry = this.#writes.get(writeId)
    assert(entry !== undefined && entry.write !== null, 'a write ends once')
    this.#writes.delete(writeId)
    const { known, responses, next } = entry.write
    entry.write = null
    if (error === null) {
      this.#lastOffset = Math.max(this.#lastOffset, lastOffset ?? -1)
      entry.known = known
      entry.isUnreadable = false
    }
    if (responses !== null) {
      const { token, response } = responses
      respond(step, token, error === null ? response : refusedState(responseErrorOf(error)))
    }
    for (const request of next) this.#onRequest(step, request)
    this.#dropEmpty(entry)
  }

  #cleanUp(step: Step): void {
    const { now, config, hasPartition } = step
    let snapshots = 0
    for (const entry of this.#entries.values()) {
      const { key, known, write } = entry
      if (write !== null || (known === null && !entry.isUnreadable)) continue
      if (!hasPartition(key.topicId, key.partition)) {
        this.#push(step, entry, { record: stateTombstone(key), known: null, responses: null })
        continue
      }
      if (known === null || entry.isUnreadable || snapshots === coldSnapshotsMax) continue
      // Only a snapshot far behind the log's end prevents pruning. After a round of snapshots all
      // are among the last `size` records, so none of them triggers another round.
      const holdsUp = this.#lastOffset - known.snapshotFrom > 2 * this.#entries.size
      const ageMs = now.wallMs - known.writtenMs
      if (!holdsUp || ageMs < config.coldPartitionSnapshotIntervalMs) continue
      snapshots++
      const { createdMs } = known
      this.#write(step, entry, { ...this.#snapshot(known, known, now.wallMs), createdMs }, null)
    }
  }

  #reportUnreadable({ effects }: Step): void {
    const keys = [...this.#entries].filter(([, { isUnreadable }]) => isUnreadable)
    const [first] = keys
    if (first === undefined) return
    const problem =
      `the state of ${keys.length} share partitions cannot be read, ${first[0]} for one: they are ` +
      'refused until their offsets are set again, and no state records are deleted'
    effects.push({ type: 'report', problem })
  }

  #entryOf(key: SharePartitionKey): Entry {
    const text = textOfKey(key)
    const present = this.#entries.get(text)
    if (present !== undefined) return present
    const entry: Entry = { key, known: null, isUnreadable: false, write: null }
    this.#entries.set(text, entry)
    return entry
  }

  /** Removes an entry without state, so that requests for unknown keys use no memory. */
  #dropEmpty(entry: Entry): void {
    const { key, known, isUnreadable, write } = entry
    if (known !== null || isUnreadable || write !== null) return
    const text = textOfKey(key)
    // The entry may have been replaced, if the share partition was initialized again meanwhile.
    if (this.#entries.get(text) === entry) this.#entries.delete(text)
  }
}

interface Step extends ShardContext {
  readonly effects: StateEffect[]
}

const none: StoredState = {
  stateEpoch: 0,
  leaderEpoch: 0,
  startOffset: -1,
  deliveryCompleteCount: -1,
  batches: [],
}

function respond({ effects }: Step, token: number, response: StateResult): void {
  effects.push({ type: 'respond', token, response })
}

function responseTo({ type, token }: StateRequest, known: PagedState) {
  return {
    token,
    response: { error: null, state: stateOf(known, { withBatches: type === 'read' }) },
  }
}

/** Replaces any earlier state, but keeps the leader epoch, so that old leaders stay fenced. */
function initialState(
  known: Known | null,
  { stateEpoch, startOffset, progress = { batches: [] } }: StateRequest & { type: 'initialize' },
): PagedState {
  const leaderEpoch = known?.leaderEpoch ?? 0
  const deliveryCompleteCount = startOffset === -1 ? -1 : completeCountOf(progress.batches)
  const empty = { stateEpoch, leaderEpoch, startOffset, deliveryCompleteCount, pages: [] }
  return changed(empty, { ...empty, ...progress })
}

/** Returns the error that refuses the request, or null. An epoch of -1 is not checked. */
function refusalOf(step: Step, entry: Entry, request: StateRequest): KafkaErrorName | null {
  const { key, known, isUnreadable } = entry
  if (request.type === 'delete') return null
  if (request.type === 'initialize') {
    const { stateEpoch } = request
    if (known !== null && stateEpoch !== -1 && stateEpoch < known.stateEpoch) {
      return 'FENCED_STATE_EPOCH'
    }
  } else if (isUnreadable) {
    return 'UNKNOWN_SERVER_ERROR'
  }
  if (request.type === 'read' || request.type === 'write') {
    if (known === null) return 'INVALID_REQUEST'
    const epochs = request.type === 'write' ? request.write : request
    const { leaderEpoch } = epochs
    if (leaderEpoch !== -1 && leaderEpoch < known.leaderEpoch) return 'FENCED_LEADER_EPOCH'
    const stateEpoch = 'stateEpoch' in epochs ? epochs.stateEpoch : -1
    // A higher state epoch comes from a deleted group with the same name. Kafka would accept it.
    if (stateEpoch !== -1 && stateEpoch !== known.stateEpoch) return 'FENCED_STATE_EPOCH'
  }
  return step.hasPartition(key.topicId, key.partition) ? null : 'UNKNOWN_TOPIC_OR_PARTITION'
}

/** Throws DecodeError if the value cannot be decoded. */
function replaySnapshot(entry: Entry, value: Buffer | null, offset: number): void {
  // A snapshot or tombstone replaces all earlier state of the share partition.
  entry.known = null
  entry.isUnreadable = false
  if (value === null) return
  const { batches, ...snapshot } = decodeSnapshot(value)
  const pages = mergePages([], batches, snapshot.startOffset)
  entry.known = { ...snapshot, pages, updates: 0, snapshotFrom: offset }
}

/** Throws DecodeError if the value cannot be decoded. */
function replayUpdate(entry: Entry, value: Buffer | null): void {
  const { known } = entry
  // The snapshot that it updates was deleted, or is unreadable and the entry is already marked.
  if (known === null || value === null) return
  const update = decodeUpdate(value)
  entry.known = { ...known, ...changed(known, update), updates: known.updates + 1 }
}
