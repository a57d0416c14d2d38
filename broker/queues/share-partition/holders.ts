// The members that may hold records of a share partition. They are stored with the delivery mark
// and before their first delivery, so that a new leader knows whom its reservation waits for. Pure.

import { holdersMax } from './limits.ts'

/** Stands for all that cannot tell a new leader when they have claimed their records. */
const anonymous = ''

export class Holders {
  /** False while a node of the cluster would keep an outdated list. */
  readonly #isStorable: () => boolean
  /** Member ids, by owner. */
  readonly #members = new Map<number, string>()
  /** Those of earlier leaders that have not claimed their records yet. */
  readonly #awaited = new Set<string>()
  #awaitedUntilMs = Infinity
  /** Anonymous holders are listed at least until then; null: there are none. */
  #anonymousUntilMs: number | null = null
  /** Each change of the list has a number. */
  #version = 0
  #writing = 0
  #stored = 0
  #needed = 0

  constructor(isStorable: () => boolean = () => false) {
    this.#isStorable = isStorable
  }

  /** For a reservation. Without a stored list, anybody may have records. */
  await(stored: readonly string[] = [anonymous], untilMs: number): void {
    for (const id of stored) this.#awaited.add(id)
    this.#awaitedUntilMs = untilMs
  }

  /** Without a reservation, the stored members have nothing. */
  discard(stored: readonly string[] = []): void {
    if (stored.length > 0) this.#version++
  }

  /** When the reservation ends by itself. */
  get awaitedUntilMs(): number {
    return this.#awaitedUntilMs
  }

  /** Whether deliveries wait until the list is stored. */
  get isBehind(): boolean {
    return this.#stored < this.#needed && this.#isStorable()
  }

  get awaitsWrite(): boolean {
    return this.#writing < this.#version && this.#isStorable()
  }

  /** Call before a delivery. `untilMs` spares an anonymous holder a write before each. */
  cover(owner: number, memberId: string | undefined, untilMs: number): void {
    if (this.#add(owner, memberId, untilMs)) this.#needed = ++this.#version
  }

  /** Returns whether the list has grown. */
  #add(owner: number, memberId: string | undefined, untilMs: number): boolean {
    if (this.#members.has(owner)) return false
    if (memberId !== undefined && this.#members.size < holdersMax) {
      this.#members.set(owner, memberId)
      return true
    }
    const isNew = this.#anonymousUntilMs === null
    this.#anonymousUntilMs = untilMs
    return isNew
  }

  /** The member has claimed all its records. Returns true if nobody else is awaited. */
  onClaimed(owner: number, memberId: string, nowMs: number): boolean {
    if (!this.#awaited.delete(memberId)) return false
    this.#add(owner, memberId, nowMs)
    if (this.#awaited.size > 0) return false
    this.#awaitedUntilMs = Infinity
    return true
  }

  /** The owner's locks have ended. */
  remove(owner: number): void {
    if (this.#members.delete(owner)) this.#version++
  }

  expire(nowMs: number): void {
    if (nowMs < this.#awaitedUntilMs) return
    this.#awaitedUntilMs = Infinity
    this.#awaited.clear()
    // They may have claimed records without saying that those were all.
    this.#anonymousUntilMs ??= nowMs
    this.#version++
  }

  /** Drops the anonymous holders once their time is over, unless they have locks. */
  prune(nowMs: number, lockOwners: () => Iterable<number>, untilMs: number): void {
    if (this.#anonymousUntilMs === null || nowMs < this.#anonymousUntilMs) return
    this.#anonymousUntilMs = untilMs
    for (const owner of lockOwners()) if (!this.#members.has(owner)) return
    this.#anonymousUntilMs = null
    this.#version++
  }

  /** Returns the list for a write; undefined if the store has it. */
  onWriteBegun(): string[] | undefined {
    if (this.#stored === this.#version || !this.#isStorable()) return undefined
    this.#writing = this.#version
    const ids = new Set([...this.#awaited, ...this.#members.values()])
    if (this.#anonymousUntilMs !== null) ids.add(anonymous)
    // Each new leader could add as many.
    return ids.size > 2 * holdersMax ? [anonymous] : [...ids]
  }

  onStored(): void {
    this.#stored = this.#writing
  }
}
