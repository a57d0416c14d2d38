// Leader election by a Lease. A leader that cannot renew it in time stops well before another can
// take over: it counts from the start of its last successful request, the others from when they saw
// the renewal, each by its own monotonic clock. Clocks of two machines are never compared. The
// times have the proportions of client-go: of 15 s, the leader may act for 10 s without a renewal,
// and waits 5 s for a response.

import type { Timers } from '../timers.ts'
import type { KubeClient } from './client.ts'
import { isConflict, isNotFound, KubeUnreachableError } from './errors.ts'
import { kinds, type Lease } from './objects.ts'

export interface LeaseOptions {
  readonly client: KubeClient
  readonly namespace: string
  readonly name: string
  /** Unique for each start of the process. */
  readonly identity: string
  /** How long others wait after the last renewal that they saw. */
  readonly durationMs: number
  readonly renewMs: number
  readonly timers: Timers
  readonly wallMs: () => number
  readonly random: () => number
  readonly onElected: () => void
  /**
   * Called when leadership ends: normally before another process can be elected, but later if this
   * one was suspended or the lease was overwritten. The process must stop its work, or end.
   */
  readonly onLost: (reason: string) => void
  readonly onError: (error: unknown) => void
}

/** Fraction of the lease duration in which the leader may act; the rest lets its requests end. */
const renewFraction = 2 / 3
/** Request timeout as a fraction of the lease duration; leaves time for a second request. */
const responseFraction = 1 / 3

/** The last seen version of another process's lease, and its expiry by our clock. */
interface Observed {
  readonly resourceVersion: string
  readonly untilMs: number
}

export class LeaderLease {
  readonly #options: LeaseOptions
  #held: Lease | null = null
  #heldUntilMs = 0
  #observed: Observed | null = null
  #expiry: { cancel(): void } | null = null
  #next: { cancel(): void } | null = null
  #attempt: Promise<void> = Promise.resolve()
  #closed = false

  constructor(options: LeaseOptions) {
    this.#options = options
  }

  get isLeader(): boolean {
    return this.#held !== null && this.#options.timers.nowMs() < this.#heldUntilMs
  }

  start(): void {
    this.#attempt = this.#take()
  }

  /** Releases the lease, so that the next leader need not wait. */
  async close(): Promise<void> {
    this.#closed = true
    this.#next?.cancel()
    await this.#attempt
    const held = this.#held
    this.#lose('stopping')
    if (held === null) return
    const { client, onError } = this.#options
    const spec = { ...held.spec, holderIdentity: '', leaseDurationSeconds: 1 }
    const released: Lease = { ...held, spec }
    await this.#call((signal) => client.replace(kinds.lease, released, signal)).catch(onError)
  }

  /** Never rejects. */
  async #take(): Promise<void> {
    const { timers, renewMs, random, onError } = this.#options
    const startedMs = timers.nowMs()
    try {
      await this.#tryOnce()
    } catch (error) {
      if (!isConflict(error)) onError(error)
    }
    if (this.#closed) return
    // Random, so that two candidates do not keep competing in step. After a timeout the next
    // request follows at once.
    const nextMs = startedMs + renewMs * (0.8 + 0.4 * random())
    this.#next = timers.schedule(Math.max(0, nextMs - timers.nowMs()), () => {
      this.#attempt = this.#take()
    })
  }

  async #tryOnce(): Promise<void> {
    if (this.#held !== null) return this.#renew(this.#held)
    const present = await this.#poll()
    if (this.#isFree(present)) await this.#write(present)
  }

  async #renew(held: Lease): Promise<void> {
    try {
      return await this.#write(held)
    } catch (error) {
      // Changed by someone else, or by an earlier request of ours whose response was lost.
      if (!isConflict(error) && !isNotFound(error)) throw error
      const now = await this.#poll()
      // It has expired meanwhile: a new election is needed.
      if (this.#held === null) throw error
      if (now !== null && now.spec?.holderIdentity !== this.#options.identity) {
        return this.#lose('another operator took the lease')
      }
      await this.#write(now)
    }
  }

  #poll(): Promise<Lease | null> {
    const { client, namespace, name } = this.#options
    return this.#call((signal) => client.get<Lease>(kinds.lease, namespace, name, signal))
  }

  async #write(before: Lease | null): Promise<void> {
    const { client, timers } = this.#options
    const requestedAtMs = timers.nowMs()
    const ownLease = this.#ownLease(before)
    const written = await this.#call((signal) =>
      before === null
        ? client.create<Lease>(kinds.lease, ownLease, signal)
        : client.replace<Lease>(kinds.lease, ownLease, signal),
    )
    this.#hold(written, requestedAtMs)
  }

  /** Rejects after a timeout; the request may still be carried out. */
  #call<T>(request: (signal: AbortSignal) => Promise<T>): Promise<T> {
    const { timers, durationMs } = this.#options
    const requestTimeoutMs = Math.round(durationMs * responseFraction)
    const giveUp = new AbortController()
    return new Promise((resolve, reject) => {
      const timer = timers.schedule(requestTimeoutMs, () => {
        const error = new KubeUnreachableError(
          `no answer about the lease in ${requestTimeoutMs} ms`,
        )
        reject(error)
        giveUp.abort(error)
      })
      void request(giveUp.signal)
        .then(resolve, reject)
        .finally(() => timer.cancel())
    })
  }

  /**
   * Whether the lease can be taken now. If another holder's lease was deleted, its remaining time
   * must still pass.
   */
  #isFree(lease: Lease | null): boolean {
    const { identity, timers, durationMs } = this.#options
    const nowMs = timers.nowMs()
    if (lease === null) return this.#observed === null || nowMs >= this.#observed.untilMs
    const { holderIdentity = '', leaseDurationSeconds = 0 } = lease.spec ?? {}
    if (holderIdentity === '' || holderIdentity === identity) return true
    const resourceVersion = lease.metadata.resourceVersion ?? ''
    if (this.#observed?.resourceVersion !== resourceVersion) {
      const theirsMs = Math.max(leaseDurationSeconds * 1000, durationMs)
      this.#observed = { resourceVersion, untilMs: nowMs + theirsMs }
    }
    return nowMs >= this.#observed.untilMs
  }

  #ownLease(before: Lease | null): Lease {
    const { namespace, name, identity, durationMs, wallMs } = this.#options
    const now = microTime(wallMs())
    const isRenewal = before?.spec?.holderIdentity === identity
    const transitions = before?.spec?.leaseTransitions ?? 0
    return {
      apiVersion: kinds.lease.apiVersion,
      kind: kinds.lease.kind,
      metadata: before?.metadata ?? { name, namespace },
      spec: {
        ...before?.spec,
        holderIdentity: identity,
        leaseDurationSeconds: Math.ceil(durationMs / 1000),
        renewTime: now,
        acquireTime: isRenewal ? (before?.spec?.acquireTime ?? now) : now,
        leaseTransitions: isRenewal || before === null ? transitions : transitions + 1,
      },
    }
  }

  #hold(lease: Lease, requestedAtMs: number): void {
    const { durationMs, timers, onElected } = this.#options
    const heldUntilMs = requestedAtMs + durationMs * renewFraction
    const leftMs = heldUntilMs - timers.nowMs()
    // This process was suspended before it saw the response: another may have the lease.
    if (leftMs <= 0) return this.#lose('the answer was seen too late')
    // The lease expired while waiting for the response, and no timer has reported it yet.
    if (timers.nowMs() >= this.#heldUntilMs) this.#lose('the lease could not be renewed')
    const isNew = this.#held === null
    this.#held = lease
    this.#heldUntilMs = heldUntilMs
    this.#expiry?.cancel()
    this.#expiry = timers.schedule(leftMs, () => this.#lose('the lease could not be renewed'))
    if (isNew && !this.#closed) onElected()
  }

  #lose(reason: string): void {
    this.#expiry?.cancel()
    if (this.#held === null) return
    this.#held = null
    this.#observed = null
    this.#options.onLost(reason)
  }
}

/** Kubernetes' MicroTime requires six digits for fractions of a second. */
export function microTime(wallMs: number): string {
  return new Date(wallMs).toISOString().replace('Z', '000Z')
}
