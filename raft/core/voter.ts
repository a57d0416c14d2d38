// One voter of the quorum: a state machine from (time, input) to effects. Decides whom it follows
// and when it starts an election; leadership.ts has its work as a leader, following.ts as a
// follower. Never waits, reads no clock, does no I/O; throws only when an invariant is broken.

import { AllowedSilence } from './allowed-silence.ts'
import { assert, assertNever } from './assert.ts'
import { Ballot } from './ballot.ts'
import { isVoter, votersOf } from './configuration.ts'
import { Durability } from './durability.ts'
import type { Effect } from './effects.ts'
import { ElectionTimer } from './election-timer.ts'
import { Following } from './following.ts'
import type { Input } from './inputs.ts'
import { Leadership } from './leadership.ts'
import { RaftLog } from './log.ts'
import type { Message, RequestVote, Vote } from './messages.ts'
import { allowedSilenceMaxMs, checkOptions, type RaftOptions } from './options.ts'
import { Outbox } from './outbox.ts'
import type { VoterParts } from './parts.ts'
import { rules as productionRules, type Rules } from './rules.ts'
import { type VoterStatus, voterStatus } from './status.ts'
import { Suspicions } from './suspicions.ts'
import type { LogIndex, RestoredState, SnapshotDescriptor, Term, VoterId } from './types.ts'

interface Candidacy {
  readonly type: 'preCandidate' | 'candidate'
  /** This election was started by a leadership transfer, so leases do not apply. */
  readonly isTransfer: boolean
  readonly votes: Map<VoterId, boolean>
}

type Role =
  | { readonly type: 'follower' }
  | Candidacy
  | { readonly type: 'leader'; readonly leadership: Leadership }

export interface VoterSetup {
  readonly id: VoterId
  readonly options: RaftOptions
  readonly restored: RestoredState
  readonly nowMs: number
  /** Uniform in [0, 1), and differs between voters. */
  readonly random: () => number
  readonly checksum: (bytes: Buffer) => number
  /** Replaced only by tests. */
  readonly rules?: Rules
}

export class Voter {
  readonly id: VoterId
  readonly #parts: VoterParts
  readonly #ballot: Ballot
  readonly #following: Following
  readonly #electionTimer: ElectionTimer
  readonly #suspicions = new Suspicions()
  #role: Role = { type: 'follower' }
  #leader: VoterId | null = null
  #nowMs: number
  #followed: VoterStatus['followed'] = null
  /** A leader reported down and not heard from since; elections do not wait for its vote. */
  #downPeer: VoterId | null = null
  #readyTerm: Term = 0

  constructor(setup: VoterSetup) {
    const { id, options, restored, rules = productionRules } = setup
    checkOptions(options)
    this.id = id
    this.#nowMs = setup.nowMs
    const usualMs = options.electionTimeoutMinMs
    const allowedSilence = new AllowedSilence({ usualMs, maxMs: allowedSilenceMaxMs })
    this.#electionTimer = new ElectionTimer(options, setup.random, allowedSilence)
    const ballot = new Ballot(restored.hardState, restored.damaged)
    const log = new RaftLog(restored)
    assert(log.last.term <= ballot.term, 'no entry is of a later term than the voter')
    const durability = new Durability(log.lastIndex)
    const outbox = new Outbox({ log, durability, rules, hardState: () => ballot.hardState })
    ballot.onChange(() => outbox.ballotChanged())
    if (restored.damaged) outbox.ballotChanged()
    this.#ballot = ballot
    this.#parts = { id, options, rules, log, durability, outbox, allowedSilence }
    this.#following = new Following(this.#parts, setup.checksum)
    const others = [...votersOf(log.configuration)].filter((voter) => voter !== id)
    if (others.length === 0) this.#electionTimer.expire(this.#nowMs)
    else this.#electionTimer.restart(this.#nowMs)
    // Before the first input: a snapshot must be restored before this voter can start an election.
    this.#apply()
  }

  /** Processes one input and returns the effects. */
  step(nowMs: number, input: Input): Effect[] {
    return this.stepAll(nowMs, [input])
  }

  /**
   * Processes several inputs at once, so that they share one persist and fewer, fuller messages.
   */
  stepAll(nowMs: number, inputs: readonly Input[]): Effect[] {
    // A clock that goes back could only affect timers.
    this.#nowMs = Math.max(this.#nowMs, nowMs)
    this.#discountOwnStall()
    for (const input of inputs) this.#take(input)
    this.#finish()
    return this.#parts.outbox.take()
  }

  /** When the next tick is due at the latest. */
  get nextDeadlineMs(): number {
    return this.#role.type === 'leader'
      ? this.#role.leadership.nextDeadlineMs
      : this.#electionTimer.dueMs
  }

  get status(): VoterStatus {
    const leadership = this.#role.type === 'leader' ? this.#role.leadership : null
    const { log, durability } = this.#parts
    return voterStatus({
      ballot: this.#ballot,
      role: this.#role.type,
      leader: this.#leader,
      followed: this.#followed,
      log,
      durability,
      leadership,
      allowedSilenceMs: this.#parts.allowedSilence.ms(this.#nowMs),
    })
  }

  /** Describes a snapshot of the state at `index`; null where none can be taken. */
  describeSnapshot(index: LogIndex): Omit<SnapshotDescriptor, 'sizeBytes' | 'checksum'> | null {
    const { log } = this.#parts
    const term = log.termAt(index)
    if (index > log.applied || index <= (log.snapshot?.index ?? 0) || term === undefined)
      return null
    const configuration = log.configurationAt(index)
    // Before it has learned of a quorum, a new voter has no state that another could start from.
    return configuration.voters.length === 0 ? null : { index, term, configuration }
  }

  /** Older snapshots that followers may still request. */
  get snapshotsInUse(): readonly SnapshotDescriptor[] {
    if (this.#role.type !== 'leader') return []
    const inUse: SnapshotDescriptor[] = []
    for (const { transfer } of this.#role.leadership.progress.values()) {
      if (transfer !== null) inUse.push(transfer.snapshot)
    }
    return inUse
  }

  /**
   * The driver steps a voter by its deadline. When the deadline is long past, this process itself
   * stalled, and messages of the others may be waiting unread; the stall must not count as their
   * silence.
   */
  #discountOwnStall(): void {
    const stalledMs = this.#nowMs - this.nextDeadlineMs
    if (stalledMs < this.#parts.options.heartbeatMs / 2) return
    if (this.#role.type !== 'leader') return this.#electionTimer.postpone(this.#nowMs, stalledMs)
    this.#role.leadership.discountStall(stalledMs)
    // For the followers it was a silence.
    this.#parts.allowedSilence.silenceEnded(this.#nowMs, stalledMs)
  }

  #take(input: Input): void {
    const { outbox, durability } = this.#parts
    const leadership = this.#role.type === 'leader' ? this.#role.leadership : null
    switch (input.type) {
      case 'tick':
        return this.#tick()
      case 'message':
        return this.#receive(input.from, input.message)
      case 'durable':
        return durability.durable(input.token)
      case 'propose': {
        if (leadership !== null) return leadership.propose(input)
        const { requestId } = input
        const leader = this.#leader
        return outbox.emit({ type: 'proposalRefused', requestId, reason: 'notLeader', leader })
      }
      case 'read': {
        if (leadership !== null) return leadership.read(input.requestId)
        const { requestId } = input
        const leader = this.#leader
        return outbox.emit({ type: 'readRefused', requestId, reason: 'notLeader', leader })
      }
      case 'changeMembership': {
        if (leadership !== null) return leadership.changeMembership(input, this.#nowMs)
        const { requestId } = input
        const leader = this.#leader
        return outbox.emit({ type: 'membershipRefused', requestId, reason: 'notLeader', leader })
      }
      case 'transferLeadership': {
        if (leadership !== null) return leadership.transferLeadership(input.to, this.#nowMs)
        const to = input.to ?? null
        return outbox.emit({ type: 'transferEnded', to, reason: 'this voter does not lead' })
      }
      case 'peerDown':
        return this.#peerDown(input.peer)
      case 'campaign':
        return this.#role.type === 'follower' ? this.#startPreVote() : undefined
      case 'snapshotTaken':
        return this.#snapshotTaken(input.snapshot)
      case 'snapshotChunkWritten':
        return this.#following.chunkWritten(input, this.#currentLeader)
      case 'snapshotUnreadable':
        return leadership?.snapshotUnreadable(input.to, input.index)
      default:
        return assertNever(input)
    }
  }

  get #currentLeader(): { readonly id: VoterId; readonly term: Term } | null {
    return this.#leader === null ? null : { id: this.#leader, term: this.#ballot.term }
  }

  #tick(): void {
    if (this.#role.type === 'leader') {
      const { leadership } = this.#role
      const reason = leadership.tick(this.#nowMs)
      if (reason === null) return
      this.#suspicions.followersGivenUp(leadership.term, leadership.silentFollowers(this.#nowMs))
      this.#follow(null, reason)
    } else if (this.#nowMs >= this.#electionTimer.dueMs) {
      this.#suspicions.leaderGivenUp()
      this.#startPreVote()
    }
  }

  /**
   * Forgets a leader that is down, and with it the lease that blocks votes. Leases only prevent
   * needless elections (dissertation, 6.4.1): a false alarm cannot make two leaders.
   */
  #peerDown(peer: VoterId): void {
    this.#suspicions.peerDown(peer)
    if (this.#role.type !== 'follower' || this.#leader !== peer) return
    this.#setLeader(null)
    this.#downPeer = peer
    this.#electionTimer.leaderIsDown(this.#nowMs)
  }

  /** A voter that lost part of its log must not lead until it has caught up. */
  get #mayStandForElection(): boolean {
    const { log } = this.#parts
    return this.#isElectable && this.#ballot.damagedInTerm === null && log.toRestore === null
  }

  /**
   * True also when an uncommitted change removes this voter: it may be the only one that has the
   * change in its log, and then the remaining voters could not win against it (dissertation,
   * 4.2.2).
   */
  get #isElectable(): boolean {
    const { log } = this.#parts
    const inForce = log.configurationAt(Math.min(log.commit, log.configurationIndex))
    return isVoter(log.configuration, this.id) || isVoter(inForce, this.id)
  }

  /**
   * Starts a pre-vote, which shows whether an election would be won without disturbing the others
   * (dissertation, 9.6).
   */
  #startPreVote(): void {
    this.#electionTimer.restart(this.#nowMs)
    this.#follow(null, '')
    if (!this.#mayStandForElection) return
    this.#role = { type: 'preCandidate', isTransfer: false, votes: new Map([[this.id, true]]) }
    this.#requestVotes(this.#ballot.term + 1, true, false)
  }

  #campaign(isTransfer: boolean): void {
    assert(this.#role.type !== 'leader', 'a leader does not stand')
    this.#electionTimer.restartForElection(this.#nowMs)
    this.#setLeader(null)
    this.#ballot.enter(this.#ballot.term + 1)
    this.#ballot.vote(this.id)
    this.#role = { type: 'candidate', isTransfer, votes: new Map() }
    this.#requestVotes(this.#ballot.term, false, isTransfer)
  }

  #requestVotes(term: Term, preVote: boolean, transfer: boolean): void {
    const { log, outbox } = this.#parts
    const { index: lastIndex, term: lastTerm } = log.last
    for (const to of votersOf(log.configuration)) {
      if (to === this.id) continue
      outbox.send(to, { type: 'requestVote', term, lastIndex, lastTerm, preVote, transfer })
    }
  }

  #noteFalseSuspicion(peer: VoterId, message: Message): void {
    const { allowedSilence, outbox } = this.#parts
    const silentMs = this.#suspicions.heard(peer, message, this.#nowMs)
    if (silentMs === null || !allowedSilence.recordFalseSuspicion(this.#nowMs, silentMs)) return
    const allowedSilenceMs = allowedSilence.ms(this.#nowMs)
    outbox.emit({ type: 'misjudged', peer, silentMs, allowedSilenceMs })
  }

  #receive(from: VoterId, message: Message): void {
    this.#noteFalseSuspicion(from, message)
    if (from === this.#downPeer) this.#downPeer = null
    if (message.type === 'requestVote') return this.#voteRequested(from, message)
    if (message.type === 'vote') return this.#voted(from, message)
    if (message.term < this.#ballot.term) return this.#refuseEarlierTerm(from, message)
    if (message.term > this.#ballot.term) this.#enter(message.term, `term ${message.term} began`)
    switch (message.type) {
      case 'append':
        this.#hearLeader(from)
        return this.#following.append(from, message)
      case 'heartbeat':
        this.#parts.allowedSilence.adopt(this.#nowMs, message.allowedSilenceMs ?? 0)
        this.#hearLeader(from)
        return this.#following.heartbeat(from, message)
      case 'snapshotChunk':
        this.#hearLeader(from)
        return this.#following.snapshotChunk(from, message)
      case 'timeoutNow':
        if (this.#role.type === 'follower' && this.#mayStandForElection) this.#campaign(true)
        return
      case 'laterTerm':
        return
      case 'appended':
      case 'appendRejected':
      case 'heartbeatAck':
      case 'snapshotProgress':
        return this.#onResponse(from, message)
      default:
        return assertNever(message)
    }
  }

  #onResponse(
    from: VoterId,
    message: Extract<
      Message,
      { type: 'appended' | 'appendRejected' | 'heartbeatAck' | 'snapshotProgress' }
    >,
  ): void {
    if (this.#role.type !== 'leader') return
    const { leadership } = this.#role
    switch (message.type) {
      case 'appended':
        return leadership.appended(from, message, this.#nowMs)
      case 'appendRejected':
        return leadership.appendRejected(from, message, this.#nowMs)
      case 'heartbeatAck':
        return leadership.heartbeatAck(from, message, this.#nowMs)
      case 'snapshotProgress': {
        const { index, receivedBytes } = message
        return leadership.snapshotProgress(from, index, receivedBytes, this.#nowMs)
      }
    }
  }

  /**
   * Answers a leader of an earlier term with LaterTerm. A leader that was only ignored would go on
   * in its old term (etcd's stuck follower).
   */
  #refuseEarlierTerm(from: VoterId, message: Message): void {
    const isLeaders =
      message.type === 'append' || message.type === 'heartbeat' || message.type === 'snapshotChunk'
    if (isLeaders) this.#parts.outbox.send(from, { type: 'laterTerm', term: this.#ballot.term })
  }

  /** Gives up the current role and enters a later term. */
  #enter(term: Term, reason: string): void {
    this.#ballot.enter(term)
    this.#follow(null, reason)
  }

  #hearLeader(from: VoterId): void {
    assert(this.#role.type !== 'leader', `${from} leads term ${this.#ballot.term} too`)
    assert(
      this.#leader === null || this.#leader === from,
      `${from} and ${this.#leader} both lead term ${this.#ballot.term}`,
    )
    const heardMs = this.#leader === from ? this.#followed?.heardMs : undefined
    const silentMs = heardMs === undefined ? null : this.#nowMs - heardMs
    this.#follow(from, '')
    this.#followed = { leader: from, heardMs: this.#nowMs }
    this.#suspicions.leaderHeard(from, this.#nowMs)
    this.#electionTimer.leaderHeard(this.#nowMs, silentMs)
  }

  #follow(leader: VoterId | null, reason: string): void {
    const role = this.#role
    this.#role = { type: 'follower' }
    if (role.type === 'leader') {
      const { term } = role.leadership
      this.#parts.outbox.emit({ type: 'steppedDown', term, reason })
      this.#electionTimer.restart(this.#nowMs)
      role.leadership.end(leader)
      this.#followed = null
    }
    this.#setLeader(leader)
  }

  #setLeader(leader: VoterId | null): void {
    if (this.#leader === leader) return
    this.#leader = leader
    this.#parts.outbox.emit({ type: 'leaderChanged', term: this.#ballot.term, leader })
  }

  #voteRequested(from: VoterId, message: RequestVote): void {
    const { log, outbox, rules } = this.#parts
    const { term, preVote } = message
    if (!message.transfer && this.#isUnderLease) return
    if (term > this.#ballot.term && !preVote) this.#enter(term, `${from} stands in term ${term}`)
    const own = this.#ballot.term
    const mayVote = preVote
      ? term > own
      : term === own && rules.mayVote(this.#ballot.votedFor, this.#leader, from)
    const candidate = { index: message.lastIndex, term: message.lastTerm }
    const isUpToDate = rules.isUpToDate(candidate, log.last)
    const granted = mayVote && isUpToDate && this.#ballot.damagedInTerm === null
    if (granted && !preVote) {
      this.#ballot.vote(from)
      this.#electionTimer.restartForElection(this.#nowMs)
    }
    const responseTerm = granted ? term : own
    outbox.send(from, { type: 'vote', term: responseTerm, preVote, granted })
  }

  /**
   * Whether the leader's lease blocks votes: one that has a quorum is not replaced, one that has
   * none steps down by itself.
   */
  get #isUnderLease(): boolean {
    const { rules } = this.#parts
    const leaseMs = this.#electionTimer.leaseMs(this.#nowMs)
    if (this.#role.type === 'leader') return rules.holdsLease(0, leaseMs)
    if (this.#leader === null || this.#followed === null) return false
    return rules.holdsLease(this.#nowMs - this.#followed.heardMs, leaseMs)
  }

  #voted(from: VoterId, message: Vote): void {
    const { granted, preVote, term } = message
    const requestedTerm = preVote && granted ? this.#ballot.term + 1 : this.#ballot.term
    if (!granted && term > this.#ballot.term) return this.#enter(term, `term ${term} began`)
    const role = this.#role
    if (term !== requestedTerm || role.type !== (preVote ? 'preCandidate' : 'candidate')) return
    role.votes.set(from, granted)
  }

  #finish(): void {
    this.#countVotes()
    if (this.#role.type === 'leader') {
      const { leadership } = this.#role
      // A commit can end a joint change, and the smaller quorum may then commit more.
      while (leadership.advanceCommit()) leadership.leaveJointIfDue(this.#nowMs)
      leadership.leaveJointIfDue(this.#nowMs)
    }
    this.#apply()
    this.#healIfDue()
    if (this.#role.type === 'leader') this.#finishLeadership(this.#role.leadership)
  }

  #countVotes(): void {
    const role = this.#role
    if (role.type !== 'preCandidate' && role.type !== 'candidate') return
    const { log, rules, durability } = this.#parts
    // This voter's own vote counts once it is durable.
    const isOwnDurable = durability.ballotToken <= durability.durableToken
    const isCounted = !this.#parts.outbox.isBallotDirty && isOwnDurable
    if (role.type === 'candidate' && isCounted) role.votes.set(this.id, true)
    if (rules.wins(log.configuration, (id) => role.votes.get(id) === true)) {
      if (role.type === 'preCandidate') {
        this.#campaign(role.isTransfer)
        this.#countVotes()
      } else this.#becomeLeader()
    } else if (!rules.wins(log.configuration, (id) => this.#mayStillVote(role, id))) {
      // The election cannot be won any more; the timer starts the next one.
      this.#role = { type: 'follower' }
      if (role.type === 'candidate') this.#electionTimer.electionLost(this.#nowMs)
    }
  }

  #mayStillVote({ votes }: Candidacy, id: VoterId): boolean {
    return votes.get(id) !== false && id !== this.#downPeer
  }

  #becomeLeader(): void {
    const { term } = this.#ballot
    assert(this.#ballot.votedFor === this.id, 'a leader has voted for itself')
    this.#following.discardIncoming()
    this.#parts.outbox.emit({ type: 'becameLeader', term })
    this.#setLeader(this.id)
    this.#role = { type: 'leader', leadership: new Leadership(this.#parts, term, this.#nowMs) }
    // Announces the new leader by a heartbeat at once.
    this.#role.leadership.tick(this.#nowMs)
  }

  #finishLeadership(leadership: Leadership): void {
    if (this.#readyTerm !== leadership.term && this.#parts.log.applied >= leadership.firstIndex) {
      this.#readyTerm = leadership.term
      const { term, firstIndex: index } = leadership
      this.#parts.outbox.emit({ type: 'leaderReady', term, index })
    }
    leadership.replicate(this.#nowMs)
    leadership.respondToReads()
    if (!leadership.isRemoved) return
    leadership.transferBeforeLeaving(this.#nowMs)
    this.#follow(null, 'removed from the quorum')
  }

  /** Emits entries that are committed and durable on this voter's own disk. */
  #apply(): void {
    const { log, durability, outbox } = this.#parts
    const snapshot = log.toRestore
    if (snapshot !== null) {
      if (durability.durableIndex < snapshot.index) return
      outbox.emit({ type: 'restoreSnapshot', snapshot })
      log.appliedTo(snapshot.index)
    }
    const through = Math.min(log.commit, durability.durableIndex)
    if (through <= log.applied) return
    const entries = log.range(log.applied + 1, through)
    log.appliedTo(through)
    outbox.emit({ type: 'apply', entries })
    for (const entry of entries) {
      if (entry.type !== 'configuration') continue
      const { index, configuration } = entry
      outbox.emit({ type: 'configurationApplied', index, configuration })
    }
  }

  #healIfDue(): void {
    const { log, rules } = this.#parts
    const { damagedInTerm } = this.#ballot
    if (damagedInTerm === null || log.applied < log.commit) return
    if (rules.hasHealed(damagedInTerm, log.termAt(log.commit))) this.#ballot.healed()
  }

  #snapshotTaken(snapshot: SnapshotDescriptor): void {
    const { log, outbox, options } = this.#parts
    // A snapshot received meanwhile may be newer.
    if (snapshot.index <= (log.snapshot?.index ?? 0)) return
    log.snapshotTaken(snapshot)
    const inTransfer =
      this.#role.type === 'leader'
        ? this.#role.leadership.oldestTransferIndex
        : Number.POSITIVE_INFINITY
    const beforeTrailing = Math.max(
      snapshot.index - options.trailingEntries,
      log.indexBefore(snapshot, options.inflightBytesMax),
    )
    const throughIndex = Math.min(beforeTrailing, inTransfer)
    if (throughIndex < log.firstIndex) return
    log.compact(throughIndex)
    outbox.emit({ type: 'compactLog', throughIndex })
  }
}
