// The follower's side of replication: handles appends, heartbeats and snapshot chunks, and answers
// them. The caller has checked that the message is from the current leader.

import { assert } from './assert.ts'
import type { Append, Heartbeat, SnapshotChunk } from './messages.ts'
import type { VoterParts } from './parts.ts'
import {
  type Entry,
  type SnapshotDescriptor,
  sameSnapshot,
  type Term,
  type VoterId,
} from './types.ts'

interface Incoming {
  readonly snapshot: SnapshotDescriptor
  receivedBytes: number
  /** `receivedBytes` after the chunk that is being written; null when no write is under way. */
  writingTo: number | null
}

export class Following {
  readonly #parts: VoterParts
  readonly #checksum: (bytes: Buffer) => number
  #incoming: Incoming | null = null

  constructor(parts: VoterParts, checksum: (bytes: Buffer) => number) {
    this.#parts = parts
    this.#checksum = checksum
  }

  append(from: VoterId, message: Append): void {
    const { log, outbox, rules } = this.#parts
    const { term, previousIndex, previousTerm, entries } = message
    // Up to the commit index the logs are equal; the start of this one may have been compacted.
    const isKnown =
      previousIndex <= log.commit || rules.continues(log.termAt(previousIndex), previousTerm)
    if (!isKnown) {
      const hint = log.lastAgreeing({ index: previousIndex, term: previousTerm })
      outbox.send(from, {
        type: 'appendRejected',
        term,
        rejectedIndex: previousIndex,
        hintIndex: hint.index,
        hintTerm: hint.term,
      })
      return
    }
    for (const entry of entries) this.#take(entry)
    const matchIndex = Math.max(previousIndex + entries.length, log.commit)
    this.#commitTo(Math.min(message.commit, matchIndex))
    outbox.send(from, { type: 'appended', term, matchIndex })
  }

  #take(entry: Entry): void {
    const { log, outbox } = this.#parts
    if (entry.index <= log.commit) {
      const ownTerm = log.termAt(entry.index)
      assert(
        ownTerm === undefined || ownTerm === entry.term,
        `committed entry ${entry.index} is of term ${ownTerm}, not ${entry.term}`,
      )
      return
    }
    if (entry.index <= log.lastIndex) {
      if (log.termAt(entry.index) === entry.term) return
      outbox.truncateFrom(entry.index)
    }
    log.append(entry)
  }

  #commitTo(index: number): void {
    const { log } = this.#parts
    if (index > log.commit) log.commitTo(index)
  }

  heartbeat(from: VoterId, message: Heartbeat): void {
    const { outbox, log } = this.#parts
    // The leader sends a commit index that this log has acknowledged. Only damage could have
    // removed those entries since, and then this voter is in a later term, where this heartbeat is
    // refused.
    assert(message.commit <= log.lastIndex, 'a heartbeat commits only acknowledged entries')
    this.#commitTo(message.commit)
    outbox.send(from, { type: 'heartbeatAck', term: message.term, round: message.round })
  }

  snapshotChunk(from: VoterId, message: SnapshotChunk): void {
    const { log, outbox, rules } = this.#parts
    const { snapshot, term } = message
    if (!rules.isAheadOfCommit(snapshot.index, log.commit)) {
      outbox.send(from, { type: 'appended', term, matchIndex: log.commit })
      return
    }
    if (log.termAt(snapshot.index) === snapshot.term) {
      log.commitTo(snapshot.index)
      outbox.send(from, { type: 'appended', term, matchIndex: snapshot.index })
      return
    }
    // The disk holds one received snapshot at a time; the leader repeats an unanswered chunk.
    if (log.toRestore !== null) return
    this.#takeChunk(from, message)
  }

  #takeChunk(from: VoterId, { snapshot, term, position, bytes, checksum }: SnapshotChunk): void {
    const { outbox, rules } = this.#parts
    if (typeof this.#incoming?.writingTo === 'number') return
    const isCurrent = this.#incoming !== null && sameSnapshot(this.#incoming.snapshot, snapshot)
    const receivedBytes = isCurrent ? (this.#incoming?.receivedBytes ?? 0) : 0
    const isIntact = rules.chunkIntact(this.#checksum(bytes), checksum)
    if (position !== receivedBytes || !isIntact) {
      const index = snapshot.index
      outbox.send(from, { type: 'snapshotProgress', term, index, receivedBytes })
      return
    }
    if (!isCurrent) this.discardIncoming()
    const writingTo = position + bytes.length
    this.#incoming = { snapshot, receivedBytes, writingTo }
    const last = writingTo >= snapshot.sizeBytes
    outbox.emit({ type: 'writeSnapshotChunk', snapshot, position, bytes, last })
  }

  discardIncoming(): void {
    if (this.#incoming === null) return
    this.#parts.outbox.emit({ type: 'discardSnapshot', snapshot: this.#incoming.snapshot })
    this.#incoming = null
  }

  /** A snapshot chunk was written to disk; `leader` gets the acknowledgement. */
  chunkWritten(
    written: { snapshot: SnapshotDescriptor; receivedBytes: number; intact: boolean },
    leader: { readonly id: VoterId; readonly term: Term } | null,
  ): void {
    const { snapshot, receivedBytes, intact } = written
    const incoming = this.#incoming
    if (incoming === null || !sameSnapshot(incoming.snapshot, snapshot)) return
    // The write belongs to an earlier transfer that was discarded.
    if (incoming.writingTo !== receivedBytes) return
    incoming.writingTo = null
    incoming.receivedBytes = receivedBytes
    if (!intact) this.discardIncoming()
    else if (receivedBytes >= snapshot.sizeBytes) return this.#install(snapshot, leader)
    if (leader === null) return
    this.#parts.outbox.send(leader.id, {
      type: 'snapshotProgress',
      term: leader.term,
      index: snapshot.index,
      receivedBytes: intact ? receivedBytes : 0,
    })
  }

  #install(
    snapshot: SnapshotDescriptor,
    leader: { readonly id: VoterId; readonly term: Term } | null,
  ): void {
    const { log, outbox, rules } = this.#parts
    const isNeeded =
      rules.isAheadOfCommit(snapshot.index, log.commit) &&
      log.termAt(snapshot.index) !== snapshot.term
    if (!isNeeded) this.discardIncoming()
    else {
      this.#incoming = null
      outbox.replaceLog(snapshot)
    }
    if (leader === null) return
    const matchIndex = Math.max(log.commit, isNeeded ? snapshot.index : 0)
    outbox.send(leader.id, { type: 'appended', term: leader.term, matchIndex })
  }
}
