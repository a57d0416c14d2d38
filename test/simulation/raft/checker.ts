// Checks the invariants of a simulated quorum. Sees every effect, message and disk, but not the
// voters' logic. Invariant numbers: 1 election safety; 2 log matching, leader completeness, no
// committed entry overwritten; 3 terms, commit and applied indexes never decrease, and states are
// equal; 4 nothing is sent before it is durable; 5 a leader without a quorum steps down, one with a
// quorum is not disrupted; 6 membership changes; 7 votes after a lost disk; 8 snapshots match the
// leader's state; 9 votes after damage; 10 reads of a replaced leader; 11 those with a wrong clock.

import { hasQuorum } from '@samsa/raft/core/configuration'
import type { Persist } from '@samsa/raft/core/effects'
import type { Message } from '@samsa/raft/core/messages'
import type { Configuration, Entry, LogPosition, VoterId } from '@samsa/raft/core/types'
import { violated } from '../shared/violation.ts'
import type { ModelDisk } from './model-disk.ts'
import { entryDigest, type StateMachine } from './state-machine.ts'

interface Committed {
  readonly term: number
  /** Term in which it was first known to be committed: leaders of later terms must have it. */
  readonly inTerm: number
  readonly digest: string
  hash: number | null
}

interface Written {
  readonly term: number
  readonly previousTerm: number
  readonly digest: string
}

/** The last committed entry on a disk before it was wiped (invariant 7) or damaged (9). */
interface Loss {
  readonly invariant: 7 | 9
  readonly had: LogPosition
}

/** A voter's log after all persist effects so far, durable or not. */
export class LogMirror {
  base: LogPosition
  entries: Entry[]

  constructor(base: LogPosition, entries: readonly Entry[]) {
    this.base = base
    this.entries = [...entries]
  }

  get lastIndex(): number {
    return this.base.index + this.entries.length
  }

  entryAt(index: number): Entry | undefined {
    return this.entries[index - this.base.index - 1]
  }

  termAt(index: number): number | undefined {
    return index === this.base.index ? this.base.term : this.entryAt(index)?.term
  }

  persist({ snapshot, truncateFrom, entries }: Persist): void {
    if (snapshot !== undefined) {
      this.base = { index: snapshot.index, term: snapshot.term }
      this.entries = []
    }
    if (truncateFrom !== undefined) this.entries.length = truncateFrom - this.base.index - 1
    for (const entry of entries) this.entries.push(entry)
  }

  compact(throughIndex: number): void {
    if (throughIndex <= this.base.index) return
    const term = this.termAt(throughIndex) ?? 0
    this.entries = this.entries.slice(throughIndex - this.base.index)
    this.base = { index: throughIndex, term }
  }
}

/** The parts of a voter that the checker inspects. */
export interface Watched {
  readonly id: VoterId
  readonly disk: ModelDisk
  readonly mirror: LogMirror
  readonly machine: StateMachine
  readonly voter: { readonly status: { readonly term: number } } | null
}

export class Checker {
  readonly #leaders = new Map<number, VoterId>()
  readonly #committed: (Committed | undefined)[] = []
  readonly #written: Written[][] = []
  /** The latest term that each voter has sent in a message. */
  readonly #saidTerm = new Map<VoterId, number>()
  /** Voters that lost acknowledged entries to a wipe or damage. They still count as having them. */
  readonly #losses = new Map<VoterId, Loss[]>()
  /** The end of each candidate's log, by term and candidate. */
  readonly #candidates = new Map<string, LogPosition>()
  committedMax = 0
  /** The highest term that has had a leader. */
  ledTermMax = 0

  /** Call before the disk is changed. */
  loses({ id, disk }: Watched, cause: 'wipe' | 'damage'): void {
    let index = Math.min(disk.lastIndex, this.committedMax)
    while (index > disk.base.index && disk.termAt(index) !== this.committedTermAt(index)) index--
    const had = { index, term: this.committedTermAt(index) ?? 0 }
    const loss: Loss = { invariant: cause === 'wipe' ? 7 : 9, had }
    this.#losses.set(id, [...(this.#losses.get(id) ?? []), loss])
    if (cause === 'wipe') this.#saidTerm.delete(id)
  }

  committedTermAt(index: number): number | undefined {
    return this.#committed[index]?.term
  }

  persisted({ id, mirror }: Watched, persist: Persist): void {
    const { truncateFrom, entries } = persist
    if (truncateFrom !== undefined) this.#checkTruncation(id, mirror, truncateFrom)
    mirror.persist(persist)
    for (const entry of entries) {
      const previousTerm = mirror.termAt(entry.index - 1)
      if (previousTerm !== undefined) this.#checkWritten(id, entry, previousTerm)
    }
  }

  #checkTruncation(id: VoterId, mirror: LogMirror, from: number): void {
    for (let index = from; index <= mirror.lastIndex; index++) {
      const committed = this.#committed[index]
      if (committed !== undefined && committed.term === mirror.termAt(index)) {
        violated(2, `${id} truncates entry ${index}, which is committed`)
      }
    }
  }

  /** Log matching: entries with the same index and term have the same content and previous term. */
  #checkWritten(id: VoterId, entry: Entry, previousTerm: number): void {
    const { index, term } = entry
    this.#written[index] ??= []
    const known = this.#written[index]?.find((each) => each.term === term)
    const digest = entryDigest(entry)
    if (known === undefined) {
      this.#written[index]?.push({ term, previousTerm, digest })
    } else if (known.digest !== digest || known.previousTerm !== previousTerm) {
      violated(2, `entry ${index} of term ${term} differs at ${id}`)
    }
  }

  becameLeader({ id, mirror }: Watched, term: number): void {
    const other = this.#leaders.get(term)
    if (other !== undefined) violated(1, `${other} and ${id} both lead term ${term}`)
    this.#leaders.set(term, id)
    this.ledTermMax = Math.max(this.ledTermMax, term)
    for (let index = mirror.base.index + 1; index < this.#committed.length; index++) {
      const committed = this.#committed[index]
      if (committed === undefined || committed.inTerm >= term) continue
      if (mirror.termAt(index) !== committed.term) {
        violated(2, `${id} leads term ${term} without committed entry ${index}`)
      }
    }
  }

  /** Called when the voter reports entries up to `to` as committed. */
  committed({ id, mirror, voter }: Watched, from: number, to: number): void {
    const inTerm = voter?.status.term ?? 0
    for (let index = Math.max(from + 1, mirror.base.index + 1); index <= to; index++) {
      const entry = mirror.entryAt(index)
      if (entry === undefined) violated(2, `${id} commits entry ${index}, which it has not`)
      const committed = this.#committed[index]
      const digest = entryDigest(entry)
      if (committed === undefined) {
        this.#committed[index] = { term: entry.term, inTerm, digest, hash: null }
      } else if (committed.digest !== digest) {
        violated(2, `${id} commits another entry ${index} than was committed before`)
      }
    }
    this.committedMax = Math.max(this.committedMax, to)
  }

  /** Checks that a leader's commit is durable on a quorum of disks. */
  committedDurably(
    leader: VoterId,
    position: LogPosition,
    quorums: readonly Configuration[],
    diskOf: (id: VoterId) => ModelDisk | undefined,
  ): void {
    const holds = (id: VoterId) => {
      const disk = diskOf(id)
      if (disk === undefined || this.#losses.has(id)) return true
      return disk.base.index >= position.index || disk.termAt(position.index) === position.term
    }
    if (!quorums.some((configuration) => hasQuorum(configuration, holds))) {
      violated(2, `${leader} commits entry ${position.index}, which no quorum has on disk`)
    }
  }

  applied(watched: Watched, entry: Entry): void {
    const { id, machine } = watched
    this.committed(watched, entry.index - 1, entry.index)
    if (this.#committed[entry.index]?.digest !== entryDigest(entry)) {
      violated(2, `${id} applies another entry ${entry.index} than was committed`)
    }
    machine.apply(entry)
    this.#checkState(3, watched)
  }

  restored(watched: Watched): void {
    this.#checkState(8, watched)
  }

  #checkState(invariant: number, { id, machine }: Watched): void {
    const committed = this.#committed[machine.index]
    if (committed === undefined) {
      return violated(2, `${id} is at ${machine.index}, which was never committed`)
    }
    committed.hash ??= machine.hash
    if (committed.hash !== machine.hash) {
      violated(invariant, `the state of ${id} at ${machine.index} differs`)
    }
  }

  /** Checks that the state an outgoing message promises is already on disk. */
  said({ id, disk }: Watched, to: VoterId, message: Message): void {
    // A pre-vote carries a term that no voter has entered yet.
    if ((message.type === 'requestVote' || message.type === 'vote') && message.preVote) return
    const { term } = message
    const hardState = disk.hardState
    const durableTerm = hardState?.term ?? 0
    if (term > durableTerm) violated(4, `${id} speaks in term ${term} before that is durable`)
    this.#saidTerm.set(id, Math.max(this.#saidTerm.get(id) ?? 0, term))
    if (message.type === 'appended' && disk.lastIndex < message.matchIndex) {
      violated(4, `${id} acknowledges ${message.matchIndex}, its disk ends at ${disk.lastIndex}`)
    }
    const votesFor =
      message.type === 'requestVote' ? id : message.type === 'vote' && message.granted ? to : null
    if (message.type === 'requestVote') {
      this.#candidates.set(`${term} ${id}`, { index: message.lastIndex, term: message.lastTerm })
    }
    if (votesFor === null) return
    this.#checkVoteAfterLoss(id, votesFor, term)
    if (term < durableTerm) return
    if (hardState?.votedFor !== votesFor) {
      violated(4, `${id} votes for ${votesFor} in term ${term} before that is durable`)
    }
  }

  /** A committed entry is safe only while no voter that had it supports a log that is behind it. */
  #checkVoteAfterLoss(id: VoterId, candidate: VoterId, term: number): void {
    const last = this.#candidates.get(`${term} ${candidate}`)
    if (last === undefined) return
    for (const { invariant, had } of this.#losses.get(id) ?? []) {
      if (last.term > had.term || (last.term === had.term && last.index >= had.index)) continue
      violated(invariant, `${id} lost entry ${had.index}, and votes for ${candidate}, who lacks it`)
    }
  }

  restarted(id: VoterId, term: number): void {
    const said = this.#saidTerm.get(id) ?? 0
    if (term < said) violated(3, `${id} comes back in term ${term}, having spoken in ${said}`)
  }
}

/** Tracks a voter's term and indexes, and reports a violation when one decreases. */
export class Ratchet {
  #term = 0
  #commit = 0
  #applied = 0

  check(id: VoterId, now: { term: number; commit: number; applied: number }): void {
    if (now.term < this.#term) violated(3, `the term of ${id} fell to ${now.term}`)
    if (now.commit < this.#commit) violated(3, `the commit index of ${id} fell to ${now.commit}`)
    if (now.applied < this.#applied) violated(3, `what ${id} applied fell to ${now.applied}`)
    this.#term = now.term
    this.#commit = now.commit
    this.#applied = now.applied
  }
}
