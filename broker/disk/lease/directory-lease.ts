// Holds the lease of one directory: renews it until it is released, and checks that writes happen
// within it. A late renewal pauses writes until the lease is acquired again. If another process has
// taken it meanwhile, all further writes fail.

import { setTimeout } from '@samsa/base/timers'
import { assertNever } from '../../runtime/assert.ts'
import { DirectoryLockedError } from '../directory-lock.ts'
import { isDiskFull } from '../disk-errors.ts'
import type { HolderIdentity } from './holder-identity.ts'
import { LeaseCore, type LeaseOutcome, type LeaseStep, type LeaseTimes } from './lease-core.ts'
import { LeaseFiles, type LeaseOperations } from './lease-files.ts'

/** Smaller differences are clock drift, which the lease times allow for. */
const jumpMinMs = 1_000

export class LeaseLostError extends Error {
  override readonly name = 'LeaseLostError'
}

/**
 * The lease expires if the disk stalls for 7 s, when writes are blocked anyway. Taking over from an
 * unresponsive machine takes 12.5 s.
 */
export const leaseTimes: LeaseTimes = { leaseMs: 10_000, renewMs: 3_000, watchMs: 12_500 }

export interface LeaseOptions {
  /** Of this process, for this directory. Null if unknown. */
  readonly identity: HolderIdentity | null
  readonly times: LeaseTimes
  /** Called once if another process's lease has to be waited for. */
  readonly onWait: (holder: string) => void
  /** Defaults to the real file system. */
  readonly operations?: LeaseOperations
}

interface Waiter {
  readonly resolve: () => void
  readonly reject: (error: Error) => void
}

export class DirectoryLease {
  readonly #path: string
  readonly #options: LeaseOptions
  readonly #core: LeaseCore
  readonly #files: LeaseFiles
  /** Reset when the first acquisition begins. */
  #clock = new HolderClock()
  /** Copy of the core's expiry time; read before and after each write. */
  #untilMs = Number.NEGATIVE_INFINITY
  #waiters: Waiter[] = []
  #end: Error | null = null
  #isReleased = false
  #isSettled = false
  #stopWaiting = () => {}
  #running: Promise<void> = Promise.resolve()
  #hasWaited = false
  /** When lease operations began to fail; null while they succeed. */
  #refusedSinceMs: number | null = null
  #lose: (error: Error) => void = () => {}
  /** Resolves when the lease is lost to another process or a lasting disk error; not on release. */
  readonly lost = new Promise<Error>((resolve) => {
    this.#lose = resolve
  })

  private constructor(path: string, options: LeaseOptions) {
    this.#path = path
    this.#options = options
    this.#core = new LeaseCore(options.times)
    this.#files = new LeaseFiles(path, options.operations)
  }

  /** Rejects with a DirectoryLockedError if a live process holds the lease. */
  static async take(path: string, options: LeaseOptions): Promise<DirectoryLease> {
    const lease = new DirectoryLease(path, options)
    let step = lease.#core.next({ kind: 'begin' }, performance.now())
    while (!lease.#core.wasHeld) {
      if (step.do === 'take') lease.#clock = new HolderClock()
      // A failed start loses nothing, so disk errors go to the caller.
      const outcome = await lease.#execute(step)
      step = lease.#core.next(outcome, performance.now())
    }
    lease.#untilMs = lease.#core.untilMs
    lease.#running = lease.#keep(step)
    return lease
  }

  get formerMayWrite(): boolean {
    return this.#core.formerMayWrite
  }

  /** See `DirectoryLock`. */
  settled(): void {
    this.#isSettled = true
  }

  /** Checked before and after each write. */
  isHeld(): boolean {
    return this.#clock.nowMs() < this.#untilMs
  }

  /** Resolves once the lease is held, reacquired if necessary; rejects if it has ended for good. */
  held(): Promise<void> {
    if (this.#end !== null) return Promise.reject(this.#end)
    if (this.isHeld()) return Promise.resolve()
    // Do not wait seconds for the next renewal, except as a back-off after a disk error.
    if (this.#refusedSinceMs === null) this.#stopWaiting()
    return new Promise((resolve, reject) => {
      this.#waiters.push({ resolve, reject })
    })
  }

  /**
   * Runs `work` under the lease. If the lease expires meanwhile, resolves only once it is
   * reacquired with no other holder in between.
   */
  async during<T>(work: () => Promise<T>): Promise<T> {
    if (!this.isHeld()) await this.held()
    const result = await work()
    if (!this.isHeld()) await this.held()
    return result
  }

  /** Frees the lease for other processes at once. Nothing may be written afterwards. */
  async release(): Promise<void> {
    if (this.#isReleased) return this.#running
    this.#isReleased = true
    this.#stopWaiting()
    await this.#running
    const isOurs = this.#end === null
    this.#finish(new LeaseLostError(`${this.#path} was given back`))
    // If the release is not recorded, the next process waits until the lease has expired.
    const formerMayWrite = this.formerMayWrite && !this.#isSettled
    const { generation } = this.#core
    if (isOurs) await this.#files.release(generation, formerMayWrite).catch(() => undefined)
  }

  async #keep(first: LeaseStep): Promise<void> {
    let step = first
    while (!this.#isReleased && step.do !== 'end') {
      const outcome = await this.#attempt(step)
      if (outcome === null) return
      step = this.#core.next(outcome, this.#clock.nowMs())
      this.#untilMs = this.#core.untilMs
      if (this.isHeld()) for (const { resolve } of this.#waiters.splice(0)) resolve()
    }
    if (step.do === 'end') {
      this.#fail(new LeaseLostError(`another process has taken ${this.#path} over`))
    }
  }

  /** Null if the disk has failed permanently. */
  async #attempt(step: LeaseStep): Promise<LeaseOutcome | null> {
    try {
      const outcome = await this.#execute(step)
      if (step.do !== 'wait') this.#refusedSinceMs = null
      return outcome
    } catch (error) {
      // A network disk may need some seconds after the machine wakes up. A full disk is retried
      // indefinitely.
      this.#refusedSinceMs ??= performance.now()
      const refusedMs = performance.now() - this.#refusedSinceMs
      const hasHadTime = refusedMs >= this.#options.times.leaseMs
      const isLasting = hasHadTime && !this.isHeld() && !isDiskFull(error)
      const hasCreated = step.do === 'take' && this.#files.newestCreated === step.generation
      if (!isLasting) return { kind: 'failed', hasCreated }
      this.#fail(error instanceof Error ? error : new Error(String(error)))
      return null
    }
  }

  async #execute(step: LeaseStep): Promise<LeaseOutcome> {
    switch (step.do) {
      case 'look':
        return this.#poll()
      case 'take': {
        const { formerMayWrite } = this.#core
        const identity = this.#options.identity?.text ?? ''
        const isOurs = await this.#files.take(step.generation, {
          identity,
          formerMayWrite,
        })
        return { kind: isOurs ? 'taken' : 'taken by another' }
      }
      case 'renew':
        return { kind: (await this.#files.renew(step.generation)) ? 'renewed' : 'gone' }
      case 'wait':
        await this.#wait(step.ms)
        return { kind: 'waited' }
      case 'end':
        throw new DirectoryLockedError(this.#path)
      default:
        return assertNever(step)
    }
  }

  async #poll(): Promise<LeaseOutcome> {
    const found = await this.#files.newest()
    if (found === null) return { kind: 'seen', lease: null }
    const isFree = found.isReleased || this.#options.identity?.hasEnded(found.identity) === true
    if (!isFree && !this.#core.wasHeld && !this.#hasWaited) {
      this.#hasWaited = true
      this.#options.onWait(found.holder)
    }
    return { kind: 'seen', lease: { ...found, isFree } }
  }

  #wait(ms: number): Promise<void> {
    return new Promise((resolve) => {
      const timer = setTimeout(resolve, ms)
      // Renewals must not keep an otherwise idle process alive.
      if (this.#core.wasHeld) timer.unref()
      this.#stopWaiting = () => {
        clearTimeout(timer)
        resolve()
      }
    })
  }

  #fail(error: Error): void {
    this.#finish(error)
    this.#lose(error)
  }

  #finish(error: Error): void {
    this.#end ??= error
    this.#untilMs = Number.NEGATIVE_INFINITY
    for (const { reject } of this.#waiters.splice(0)) reject(this.#end)
  }
}

/**
 * The clock of a lease's holder. Unlike Linux's monotonic clock it includes time spent in suspend,
 * detected as a forward jump of the system clock. If the system clock is set forward for another
 * reason, the lease expires early and is reacquired. A process that waits for a lease must not use
 * this clock: it would take over too early.
 */
export class HolderClock {
  readonly #monotonicMs: () => number
  readonly #systemMs: () => number
  #sleptMs = 0
  /** System clock minus monotonic clock, at the start or the last jump. */
  #aheadMs: number

  /** The clock equals the monotonic time until the machine is first suspended. */
  constructor(monotonicMs = () => performance.now(), systemMs = () => Date.now()) {
    this.#monotonicMs = monotonicMs
    this.#systemMs = systemMs
    this.#aheadMs = systemMs() - monotonicMs()
  }

  nowMs(): number {
    const monotonicMs = this.#monotonicMs()
    const aheadMs = this.#systemMs() - monotonicMs
    const jumpMs = aheadMs - this.#aheadMs
    if (Math.abs(jumpMs) >= jumpMinMs) {
      this.#aheadMs = aheadMs
      this.#sleptMs += Math.max(0, jumpMs)
    }
    return monotonicMs + this.#sleptMs
  }
}
