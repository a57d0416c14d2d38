// State machine of the lease on a directory that several machines can reach; the lease is stored in
// that directory. Pure: takes the outcome of the last step and the time, and returns the next step.
// Each acquisition exclusively creates a new generation, so no two holders share one. Clocks of
// different processes are never compared: a claimant must see the lease unchanged for longer than
// it lasts, by its own clock.

import { assert, assertNever } from '../../runtime/assert.ts'

export interface LeaseTimes {
  /** How long a holder may write, counted from the start of its last renewal. */
  readonly leaseMs: number
  readonly renewMs: number
  /** Time without a renewal before a takeover; longer than `leaseMs` to allow for clock drift. */
  readonly watchMs: number
}

/** The newest lease in the directory, as read from its file. */
export interface SeenLease {
  readonly generation: number
  /** Changes with each renewal. */
  readonly beat: number
  /** Released, or its holder has certainly ended. */
  readonly isFree: boolean
  /**
   * Its holder took over from a process that may still write, and may not have handled that yet.
   */
  readonly formerMayWrite: boolean
}

export type LeaseStep =
  | { readonly do: 'look' }
  /**
   * Create this generation, which must not exist. It is valid only if no later one exists
   * afterwards: the holder of a later one may have removed an earlier file of this generation.
   */
  | { readonly do: 'take'; readonly generation: number }
  | { readonly do: 'renew'; readonly generation: number }
  | { readonly do: 'wait'; readonly ms: number }
  /** Another process has it: `refused` before it was ever held here, `lost` after. */
  | { readonly do: 'end'; readonly why: 'refused' | 'lost' }

/** Result of the previous step. */
export type LeaseOutcome =
  | { readonly kind: 'begin' | 'waited' | 'taken' | 'taken by another' | 'renewed' | 'gone' }
  | { readonly kind: 'seen'; readonly lease: SeenLease | null }
  /** A disk error. `hasCreated`: the generation's file exists, but the rest of `take` failed. */
  | { readonly kind: 'failed'; readonly hasCreated: boolean }

export class LeaseCore {
  readonly #times: LeaseTimes
  /** This process's generation; 0 before the first acquisition. */
  #generation = 0
  #untilMs = Number.NEGATIVE_INFINITY
  /** When the current step began. */
  #beganMs = 0
  /** Another process's lease, and since when it has been seen unchanged. */
  #watched: { readonly lease: SeenLease; readonly sinceMs: number } | null = null
  #taking: Extract<LeaseStep, { do: 'take' }> | null = null
  #formerMayWrite = false

  constructor(times: LeaseTimes) {
    this.#times = times
  }

  /** Expiry time: writes that begin and end before it are valid. */
  get untilMs(): number {
    return this.#untilMs
  }

  get wasHeld(): boolean {
    return this.#generation > 0
  }

  get generation(): number {
    return this.#generation
  }

  /**
   * The holder of an earlier lease that expired unreleased may wake up and complete a pending
   * write. Passed on from holder to holder until one of them has handled it.
   */
  get formerMayWrite(): boolean {
    return this.#formerMayWrite
  }

  next(outcome: LeaseOutcome, nowMs: number): LeaseStep {
    const step = this.#decide(outcome, nowMs)
    this.#beganMs = nowMs
    this.#taking = step.do === 'take' ? step : null
    return step
  }

  #decide(outcome: LeaseOutcome, nowMs: number): LeaseStep {
    switch (outcome.kind) {
      case 'begin':
        return { do: 'look' }
      case 'seen':
        return this.wasHeld ? this.#decideGone(outcome.lease) : this.#judge(outcome.lease, nowMs)
      case 'taken':
        return this.#taken(nowMs)
      case 'taken by another':
        return this.wasHeld ? { do: 'end', why: 'lost' } : { do: 'look' }
      case 'renewed':
        return this.#renewed(nowMs)
      case 'gone':
        return { do: 'look' }
      case 'failed':
        if (outcome.hasCreated) this.#halfTaken()
        return { do: 'wait', ms: this.#times.renewMs }
      case 'waited':
        return this.wasHeld ? this.#proceed(nowMs) : { do: 'look' }
      default:
        return assertNever(outcome)
    }
  }

  /** Takes a lease that is free or has expired, and never one that is being renewed. */
  #judge(lease: SeenLease | null, nowMs: number): LeaseStep {
    if (lease === null) return { do: 'take', generation: 1 }
    const { generation } = lease
    const take = { do: 'take', generation: generation + 1 } as const
    if (lease.isFree) {
      this.#formerMayWrite = lease.formerMayWrite
      return take
    }
    const { renewMs, watchMs } = this.#times
    const before = this.#watched
    if (before === null) {
      this.#watched = { lease, sinceMs: nowMs }
      return { do: 'wait', ms: renewMs / 2 }
    }
    const isSame = before.lease.generation === generation && before.lease.beat === lease.beat
    if (!isSame) return { do: 'end', why: 'refused' }
    // Reading the lease may have taken long, so count only up to the start of the read.
    const leftMs = before.sinceMs + watchMs - this.#beganMs
    if (leftMs > 0) return { do: 'wait', ms: Math.min(leftMs, renewMs / 2) }
    this.#formerMayWrite = true
    return take
  }

  #taken(nowMs: number): LeaseStep {
    assert(this.#taking !== null, 'a lease is taken only after a request')
    this.#generation = this.#taking.generation
    this.#untilMs = this.#beganMs + this.#times.leaseMs
    return this.#pause(nowMs)
  }

  /**
   * The check for a later generation did not finish, so this one grants no time and the next one is
   * taken. A retry of the same one would find its file and mistake it for another process's.
   */
  #halfTaken(): void {
    assert(this.#taking !== null, 'a lease is half taken only after a request')
    this.#generation = this.#taking.generation
    this.#untilMs = Number.NEGATIVE_INFINITY
  }

  /** A late renewal grants no time: another process may have taken the lease before it. */
  #renewed(nowMs: number): LeaseStep {
    if (nowMs >= this.#untilMs) return this.#takeAgain()
    this.#untilMs = this.#beganMs + this.#times.leaseMs
    return this.#pause(nowMs)
  }

  #pause(nowMs: number): LeaseStep {
    return { do: 'wait', ms: Math.max(0, this.#beganMs + this.#times.renewMs - nowMs) }
  }

  #proceed(nowMs: number): LeaseStep {
    if (nowMs >= this.#untilMs) return this.#takeAgain()
    return { do: 'renew', generation: this.#generation }
  }

  /**
   * If this succeeds there was no other holder in between, so all writes since expiry are valid.
   */
  #takeAgain(): LeaseStep {
    return { do: 'take', generation: this.#generation + 1 }
  }

  /** Our file is gone. Claimants never remove the newest one: without a later one, retake it. */
  #decideGone(lease: SeenLease | null): LeaseStep {
    const isLost = lease !== null && lease.generation > this.#generation
    return isLost ? { do: 'end', why: 'lost' } : this.#takeAgain()
  }
}
