// Decides when a voter starts its next election: at a random time after it last heard the leader,
// later where the leader's messages have been late, sooner when the leader is known to be down.

import type { AllowedSilence } from './allowed-silence.ts'
import type { RaftOptions } from './options.ts'

/** A long silence has an effect for one to two windows. */
const windowMs = 15_000
/** Timeouts are at least this many times the longest recent silence. */
const margin = 3
/** Limits the factor, so that a failed machine is still noticed in time. */
const factorMax = 2

export class ElectionTimer {
  readonly #options: RaftOptions
  readonly #random: () => number
  readonly #timeoutScale: ElectionTimeoutScale
  readonly #allowedSilence: AllowedSilence
  #dueMs = 0
  /** Whether the timer was already postponed for a stall of this voter since its last restart. */
  #wasPostponed = false
  /** Whether the timer was last set by a message of the leader. */
  #awaitsLeader = false
  /** Until this time the short delays for a leader that is down apply. */
  #fastElectionUntilMs = Number.NEGATIVE_INFINITY

  /** `random` is uniform in [0, 1), and differs between voters. */
  constructor(options: RaftOptions, random: () => number, allowedSilence: AllowedSilence) {
    this.#allowedSilence = allowedSilence
    this.#options = options
    this.#random = random
    this.#timeoutScale = new ElectionTimeoutScale(options)
  }

  get dueMs(): number {
    return this.#dueMs
  }

  /** Sets the time of the next attempt. */
  restart(nowMs: number): void {
    const { peerDownDelayMaxMs } = this.#options
    if (this.#isFastElection(nowMs)) {
      this.#dueIn(nowMs, peerDownDelayMaxMs / 2, (3 * peerDownDelayMaxMs) / 2)
    } else this.restartForElection(nowMs)
  }

  /**
   * Sets the full election timeout, even if the leader is known to be down: votes count only once
   * durable, and disks can be slow.
   */
  restartForElection(nowMs: number): void {
    const { electionTimeoutMinMs, electionTimeoutMaxMs } = this.#options
    const factor = this.#timeoutScale.factor(nowMs)
    this.#dueIn(nowMs, factor * electionTimeoutMinMs, factor * electionTimeoutMaxMs)
  }

  /** How long after its last message the leader's lease lasts. */
  leaseMs(nowMs: number): number {
    const lateMs = this.#timeoutScale.factor(nowMs) * this.#options.electionTimeoutMinMs
    return Math.max(lateMs, this.#allowedSilence.ms(nowMs))
  }

  /** The election is known to be lost: retry soon when the leader is known to be down. */
  electionLost(nowMs: number): void {
    if (this.#isFastElection(nowMs)) this.restart(nowMs)
  }

  #isFastElection(nowMs: number): boolean {
    return nowMs < this.#fastElectionUntilMs
  }

  #dueIn(nowMs: number, leastMs: number, mostMs: number): void {
    this.#dueMs = nowMs + leastMs + Math.floor(this.#random() * (mostMs - leastMs))
    this.#wasPostponed = false
    this.#awaitsLeader = false
  }

  /**
   * Postpones the election because this voter's own process stalled: messages of the leader may be
   * waiting unread. Only once per restart, so that a voter that is always late still starts an
   * election.
   */
  postpone(nowMs: number, stalledMs: number): void {
    if (this.#wasPostponed) return
    this.#wasPostponed = true
    const { electionTimeoutMinMs } = this.#options
    // `stalledMs` is only the part after the deadline, and the leader may have stalled as well.
    const graceMs = this.#awaitsLeader
      ? Math.max(electionTimeoutMinMs, this.#allowedSilence.ms(nowMs) / 2)
      : Math.min(stalledMs, electionTimeoutMinMs)
    this.#dueMs = Math.max(this.#dueMs, nowMs + graceMs)
  }

  /** Starts the election at once, for a voter that is the whole quorum. */
  expire(nowMs: number): void {
    this.#dueMs = nowMs
  }

  leaderIsDown(nowMs: number): void {
    this.#fastElectionUntilMs = nowMs + 2 * this.#options.electionTimeoutMaxMs
    this.#dueIn(nowMs, 0, this.#options.peerDownDelayMaxMs)
  }

  /** `silentMs`: time since the previous message of the same leader; null for its first. */
  leaderHeard(nowMs: number, silentMs: number | null): void {
    if (silentMs !== null) {
      this.#timeoutScale.silenceEnded(nowMs, silentMs)
      this.#allowedSilence.silenceEnded(nowMs, silentMs)
    }
    this.#fastElectionUntilMs = Number.NEGATIVE_INFINITY
    // Only the wait for a known leader grows: an election without a result is repeated soon.
    const { electionTimeoutMinMs, electionTimeoutMaxMs } = this.#options
    const spreadMs =
      this.#timeoutScale.factor(nowMs) * (electionTimeoutMaxMs - electionTimeoutMinMs)
    const leaseMs = this.leaseMs(nowMs)
    this.#dueIn(nowMs, leaseMs, leaseMs + spreadMs)
    this.#awaitsLeader = true
  }
}

/**
 * Scales election timeouts by how late the leader's messages have recently been: on an overloaded
 * machine heartbeats come late though no voter has failed. Only liveness depends on it, never
 * safety.
 */
export class ElectionTimeoutScale {
  readonly #options: RaftOptions
  #windowEndsMs = Number.NEGATIVE_INFINITY
  #longestMs = 0
  #longestBeforeMs = 0

  constructor(options: RaftOptions) {
    this.#options = options
  }

  /** The leader was heard again after this silence. */
  silenceEnded(nowMs: number, silentMs: number): void {
    this.#rotate(nowMs)
    this.#longestMs = Math.max(this.#longestMs, silentMs)
  }

  #rotate(nowMs: number): void {
    if (nowMs < this.#windowEndsMs) return
    const isNext = nowMs < this.#windowEndsMs + windowMs
    this.#longestBeforeMs = isNext ? this.#longestMs : 0
    this.#longestMs = 0
    this.#windowEndsMs = nowMs + windowMs
  }

  /** Factor for the election timeouts, from 1 to 2. */
  factor(nowMs: number): number {
    this.#rotate(nowMs)
    const longestMs = Math.max(this.#longestMs, this.#longestBeforeMs)
    const factor = (margin * longestMs) / this.#options.electionTimeoutMinMs
    return Math.min(Math.max(factor, 1), factorMax)
  }
}
