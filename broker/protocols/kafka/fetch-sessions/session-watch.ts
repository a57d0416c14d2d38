// Knows which partitions of a wide fetch session need a look, so that a fetch need not check all.
// Owns the session's listeners, which last from fetch to fetch. A partition is marked by anything
// that may concern it; only a look that finds nothing to report removes the mark.

import type { AdvanceListener, Partition } from '../../../partition/replica/partition.ts'
import { lookAtAllMs, sortedPartitionsMax } from './limits.ts'

type Replica = Pick<Partition, 'listen' | 'unlisten'>

/** A partition of the session. */
interface Member {
  /** Partitions are read in ascending order of this. */
  readonly turn: number
}

/**
 * The values that concern all partitions of a fetch, such as its isolation level. They are compared
 * by identity, and any difference needs a look at all.
 */
export type Scope = readonly unknown[]

export class SessionWatch<Requested extends Member> {
  readonly #marked = new Set<Requested>()
  /** Every partition that is not marked has one. */
  readonly #listeners = new Map<Requested, MemberListener<Requested>>()
  /** Fetches in progress: one, and any that it has overtaken. */
  readonly #waits = new Set<AdvanceListener>()
  /** The last complete look at all partitions; the marks are valid only for its scope. */
  #whole: { readonly scope: Scope; readonly atMs: number } | null = null
  #isClosed = false

  get listensToNone(): boolean {
    return this.#listeners.size === 0
  }

  mark(requested: Requested): void {
    this.#marked.add(requested)
  }

  /**
   * The partitions that need a look, in their order. Null if all do: then call `lookedAtAll` after
   * the last one.
   */
  beginLook(scope: Scope, nowMs: number): Requested[] | null {
    const whole = this.#whole
    const isValid = whole !== null && nowMs - whole.atMs < lookAtAllMs && isSame(whole.scope, scope)
    if (isValid && this.#marked.size <= sortedPartitionsMax) {
      return Array.from(this.#marked).sort((a, b) => a.turn - b.turn)
    }
    this.#whole = null
    return null
  }

  lookedAtAll(scope: Scope, nowMs: number): void {
    this.#whole = { scope, atMs: nowMs }
  }

  /**
   * Call in the same synchronous step as the check, so that no change is missed. `replica` is null
   * if the partition is not served to this client.
   */
  looked(requested: Requested, replica: Replica | null, isQuiet: boolean): void {
    if (this.#isClosed) return
    if (isQuiet) this.#marked.delete(requested)
    else this.#marked.add(requested)
    if (this.#listeners.get(requested)?.replica === replica) return
    this.#unlistenTo(requested)
    if (replica === null) return
    const listener = new MemberListener(this, requested, replica)
    this.#listeners.set(requested, listener)
    replica.listen(listener)
  }

  /** The partition has left the session. */
  forget(requested: Requested): void {
    this.#marked.delete(requested)
    this.#unlistenTo(requested)
  }

  /** A fetch waits on the session as on a single partition. */
  listen(wait: AdvanceListener): void {
    this.#waits.add(wait)
  }

  unlisten(wait: AdvanceListener): void {
    this.#waits.delete(wait)
  }

  onAdvance(requested: Requested, bytes: number): void {
    this.#marked.add(requested)
    // The next look listens again. So sessions that clients have abandoned do not slow appends.
    if (this.#waits.size === 0) this.#unlistenTo(requested)
    for (const wait of this.#waits) wait.onAdvance(bytes)
  }

  onUnavailable(requested: Requested): void {
    this.#marked.add(requested)
    // The listener would keep a deleted partition in memory.
    this.#unlistenTo(requested)
    for (const wait of this.#waits) wait.onUnavailable()
  }

  /** Removes all listeners, and wakes waiting fetches, which would hear nothing any more. */
  close(): void {
    this.#isClosed = true
    for (const listener of this.#listeners.values()) listener.replica.unlisten(listener)
    this.#listeners.clear()
    for (const wait of this.#waits) wait.onUnavailable()
  }

  #unlistenTo(requested: Requested): void {
    const listener = this.#listeners.get(requested)
    if (listener === undefined) return
    listener.replica.unlisten(listener)
    this.#listeners.delete(requested)
  }
}

class MemberListener<Requested extends Member> implements AdvanceListener {
  readonly #watch: SessionWatch<Requested>
  readonly #requested: Requested
  readonly replica: Replica

  constructor(watch: SessionWatch<Requested>, requested: Requested, replica: Replica) {
    this.#watch = watch
    this.#requested = requested
    this.replica = replica
  }

  onAdvance(bytes: number): void {
    this.#watch.onAdvance(this.#requested, bytes)
  }

  onUnavailable(): void {
    this.#watch.onUnavailable(this.#requested)
  }

  onStartMoved(): void {
    this.#watch.mark(this.#requested)
  }
}

function isSame(one: Scope, other: Scope): boolean {
  return one.length === other.length && one.every((value, index) => value === other[index])
}
