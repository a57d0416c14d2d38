// Changes of the quorum, made by its leader. A new voter first receives the log as a learner and
// gets its vote when it has caught up; a removed one that is connected stays as an observer, which
// is a Raft learner. Changes run one at a time, each with a deadline.

import { nodeIdOf, type VoterId } from '@samsa/raft/core/types'
import type { RaftClock } from '@samsa/raft/driver/clock'
import { LostLeadershipError, NotLeaderError, RefusedError } from '@samsa/raft/driver/errors'
import type { RaftNode } from '@samsa/raft/driver/raft-node'
import { ControllerError } from '../errors.ts'

const changeWithinMs = 30_000
/** Interval for checking a new voter's progress and for retrying a refused change. */
const retryMs = 20
/**
 * Members that answered within this time count as connected; heartbeats are answered several times
 * a second.
 */
const connectedWithinMs = 1_000
/** Observers silent for this long are removed; a live one asks to be added again. */
const observerSilenceMaxMs = 30_000
const observerCheckMs = 5_000
/** Limit of observers, well above what a quorum needs. */
const observersMax = 20

export class Membership {
  readonly #node: RaftNode
  readonly #clock: RaftClock
  /** The previous change; the next one starts after it. Never rejects. */
  #last: Promise<unknown> = Promise.resolve()
  #stopWatching: () => void = () => undefined

  constructor(node: RaftNode, clock: RaftClock) {
    this.#node = node
    this.#clock = clock
  }

  /**
   * Adds voters. Existing voters of the same node are replaced if `replaces` is set; otherwise the
   * request is refused.
   */
  add(newcomers: readonly VoterId[], { replaces }: { readonly replaces: boolean }): Promise<void> {
    return this.#runInOrder(async (deadlineMs) => {
      const { voters } = this.#configuration
      const missing = newcomers.filter((id) => !voters.includes(id))
      const nodeIds = new Set(newcomers.map(nodeIdOf))
      const others = voters.filter((id) => nodeIds.has(nodeIdOf(id)) && !newcomers.includes(id))
      const isDuplicate = missing.length === 0 || others.length > 0
      if (!replaces && isDuplicate) {
        const nodes = newcomers.map(nodeIdOf).join(', ')
        throw new ControllerError('DUPLICATE_VOTER', `Node ${nodes} is a voter already.`)
      }
      if (missing.length === 0) return
      await this.#catchUp(missing, deadlineMs)
      const { voters: now, learners } = this.#configuration
      const isOther = (id: VoterId) => !nodeIds.has(nodeIdOf(id))
      const desired = [...now.filter(isOther), ...newcomers]
      await this.#change(desired, learners.filter(isOther), deadlineMs)
    })
  }

  /**
   * Adds an observer, which receives the log without voting. It replaces other observers of the
   * same node.
   */
  observe(newcomer: VoterId): Promise<void> {
    return this.#runInOrder(async (deadlineMs) => {
      const { voters, learners } = this.#configuration
      if (voters.includes(newcomer) || learners.includes(newcomer)) return
      const others = learners.filter((id) => nodeIdOf(id) !== nodeIdOf(newcomer))
      if (others.length >= observersMax) {
        throw new ControllerError('INVALID_REQUEST', `There are ${observersMax} observers already.`)
      }
      await this.#change(voters, [...others, newcomer], deadlineMs)
    })
  }

  /** Periodically removes silent observers while this node leads. */
  watchObservers(): void {
    this.#stopWatching()
    this.#stopWatching = this.#clock.after(observerCheckMs, () => {
      if (this.#node.status.role !== 'leader') return
      this.watchObservers()
      if (this.#silentObservers.length === 0) return
      // A failure is ignored; the next round tries again.
      this.#dropSilentObservers().catch(() => undefined)
    })
  }

  close(): void {
    this.#stopWatching()
  }

  #dropSilentObservers(): Promise<void> {
    return this.#runInOrder(async (deadlineMs) => {
      const { voters, learners } = this.#configuration
      await this.#change(voters, excluding(learners, this.#silentObservers), deadlineMs)
    })
  }

  get #silentObservers(): VoterId[] {
    const { learners, voters } = this.#configuration
    return excluding(learners, voters).filter((id) => !this.#isHeard(id, observerSilenceMaxMs))
  }

  #isHeard(id: VoterId, withinMs: number): boolean {
    const lastMs = this.#node.status.followers.get(id)?.lastContactMs
    return lastMs !== undefined && this.#clock.nowMs() - lastMs <= withinMs
  }

  remove(voter: VoterId): Promise<void> {
    return this.#runInOrder(async (deadlineMs) => {
      while (this.#awaitsFirstResponses(voter)) await this.#pause()
      if (this.#node.status.role !== 'leader') throw notActive()
      const { voters, learners } = this.#configuration
      if (!voters.includes(voter)) {
        throw new ControllerError('VOTER_NOT_FOUND', `${voter} is not a voter.`)
      }
      if (voters.length === 1) {
        throw new ControllerError('INVALID_REQUEST', `${voter} is the last voter.`)
      }
      this.#checkMajorityWithout(voter)
      const isOwn = voter === this.#node.status.leader
      if (isOwn) await this.#transferLeadership()
      const stays = isOwn || this.#isHeard(voter, connectedWithinMs) ? [voter] : []
      await this.#change(excluding(voters, [voter]), [...learners, ...stays], deadlineMs)
    })
  }

  /**
   * Whether the majority without `voter` depends on voters that have not answered this leader yet.
   * Right after an election all voters briefly count as connected, even dead ones.
   */
  #awaitsFirstResponses(voter: VoterId): boolean {
    const { followers, leader } = this.#node.status
    const remaining = excluding(this.#configuration.voters, [voter])
    const heard = remaining.filter((id) => id === leader || this.#isHeard(id, connectedWithinMs))
    const unproven = heard.filter((id) => followers.get(id)?.hasResponded === false)
    return unproven.length > 0 && 2 * (heard.length - unproven.length) <= remaining.length
  }

  /**
   * Throws unless a majority of the remaining voters is connected. A configuration applies once it
   * is appended, so without that majority nothing could be committed, not even its reversal.
   */
  #checkMajorityWithout(voter: VoterId): void {
    const remaining = excluding(this.#configuration.voters, [voter])
    const silent = remaining.filter(
      (id) => id !== this.#node.status.leader && !this.#isHeard(id, connectedWithinMs),
    )
    if (2 * silent.length < remaining.length) return
    throw new ControllerError(
      'INVALID_REQUEST',
      `Without ${voter} the quorum would have no majority: no answer from ${silent.join(', ')}.`,
    )
  }

  /**
   * Transfers leadership before the leader itself is removed, so that there is always a leader; the
   * caller then repeats the request there. If no other voter can take over, the leader removes
   * itself.
   */
  async #transferLeadership(): Promise<void> {
    try {
      await this.#node.transferLeadership()
    } catch (error) {
      if (error instanceof RefusedError) return
      throw asControllerError(error)
    }
    throw notActive()
  }

  get #configuration() {
    return this.#node.status.configuration
  }

  #runInOrder(change: (deadlineMs: number) => Promise<void>): Promise<void> {
    const deadlineMs = this.#clock.nowMs() + changeWithinMs
    const done = this.#last.then(() => {
      if (this.#node.status.role !== 'leader') throw notActive()
      return change(deadlineMs)
    })
    this.#last = done.catch(() => undefined)
    return done
  }

  /** Adds the nodes as learners, and removes them again if they do not start to follow in time. */
  async #catchUp(newcomers: readonly VoterId[], deadlineMs: number): Promise<void> {
    const { voters, learners } = this.#configuration
    const desired = [...new Set([...learners, ...newcomers])]
    if (desired.length > learners.length) await this.#change(voters, desired, deadlineMs)
    const hasBegun = () => {
      const { followers, role } = this.#node.status
      if (role !== 'leader') throw notActive()
      return newcomers.every(
        (id) => (followers.get(id)?.match ?? 0) > 0 && this.#isHeard(id, connectedWithinMs),
      )
    }
    while (!hasBegun()) {
      if (this.#clock.nowMs() < deadlineMs) {
        await this.#pause()
        continue
      }
      const now = this.#configuration
      await this.#change(
        now.voters,
        excluding(now.learners, newcomers),
        deadlineMs + changeWithinMs,
      )
      throw timeoutError(`${newcomers.join(', ')} did not catch up with the metadata log`)
    }
  }

  async #change(
    voters: readonly VoterId[],
    learners: readonly VoterId[],
    deadlineMs: number,
  ): Promise<void> {
    for (;;) {
      try {
        return await this.#node.changeMembership(voters, learners)
      } catch (error) {
        if (!(error instanceof RefusedError)) throw asControllerError(error)
        if (error.reason === 'noChange') return
        if (this.#clock.nowMs() >= deadlineMs)
          throw timeoutError(`the quorum refuses: ${error.reason}`)
      }
      await this.#pause()
    }
  }

  #pause(): Promise<void> {
    return new Promise((resolve) => void this.#clock.after(retryMs, resolve))
  }
}

function excluding(ids: readonly VoterId[], gone: readonly VoterId[]): VoterId[] {
  return ids.filter((id) => !gone.includes(id))
}

function timeoutError(why: string): ControllerError {
  return new ControllerError('REQUEST_TIMED_OUT', `The change of the quorum took too long: ${why}.`)
}

function notActive(): ControllerError {
  return new ControllerError('NOT_CONTROLLER', 'This node is not the active controller.')
}

/** Converts an error of the quorum to a ControllerError. */
export function asControllerError(error: unknown): Error {
  if (error instanceof NotLeaderError || error instanceof LostLeadershipError) return notActive()
  return error instanceof Error ? error : new Error(String(error))
}
