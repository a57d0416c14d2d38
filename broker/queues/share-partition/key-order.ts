// Order by key: a record is blocked until the one before it with the same key is finished, and that
// is stored. Pure. Owns the chains of unfinished records, as far as their keys were read. They are
// not stored: a new leader reads the keys of the unfinished records again.

import { blockedFractionMax } from './limits.ts'
import type { FoundRecords, OffsetRange } from './types.ts'
import { isFinal, type Run, sizeOf, type Window, where } from './window.ts'

interface Link {
  readonly offset: number
  readonly key: string
  before: Link | null
  after: Link | null
}

const blocked = where(({ state }) => state === 'blocked')

export class KeyOrder {
  readonly #window: Window
  readonly #links = new Map<number, Link>()
  readonly #lastOfKey = new Map<string, Link>()
  #end = 0
  /** Finished records that the next leader would deliver again. */
  #unstored: OffsetRange[] = []
  /** Those that the write in progress stores. */
  #storing: OffsetRange[] = []

  constructor(window: Window) {
    this.#window = window
    window.onFinished = ({ first, last, deliveries, isUnwritten }) => {
      const range = { first, last: deliveries > 0 ? last : Math.min(last, this.#end - 1) }
      const ranges = isUnwritten ? this.#unstored : this.#storing
      if (range.last >= first) ranges.push(range)
    }
  }

  get size(): number {
    return this.#links.size
  }

  /** Records from this offset on have unknown keys, and must not be delivered. */
  get end(): number {
    return this.#end
  }

  /** Where to read more keys; null if that has to wait. */
  nextOffset(logStart: number): number | null {
    // An unknown key would not block the records that follow.
    const isUnknown = ({ last }: OffsetRange) => last >= this.#end
    if (this.#unstored.some(isUnknown) || this.#storing.some(isUnknown)) return null
    const offset = Math.max(this.#end, this.#window.start, logStart)
    const run = this.#window.at(offset)
    const next = run !== undefined && isFinal(run.state) ? run.last + 1 : offset
    return this.#hasRoomAt(next) ? next : null
  }

  #hasRoomAt(offset: number): boolean {
    const { end, runCount, runsMax, counts } = this.#window
    if (this.size >= runsMax || counts.blocked >= runsMax * blockedFractionMax) return false
    return offset < end || runCount < runsMax
  }

  /** Blocks the records that must wait. Returns the part of the read whose keys are known. */
  admit(found: FoundRecords, logStart: number): FoundRecords {
    const next = this.nextOffset(logStart)
    if (found.keys !== undefined && next !== null && found.from <= next) {
      let { end } = found.keys
      for (const [offset, key] of found.keys.byOffset) {
        if (offset < next) continue
        if (!this.#hasRoomAt(offset)) end = offset
        if (offset >= end) break
        this.#add(offset, key)
      }
      this.#end = Math.max(next, end)
    }
    const end = Math.min(found.end, this.#end)
    const batches = found.batches
      .filter(({ first }) => first < end)
      .map((range) => (range.last < end ? range : { ...range, last: end - 1 }))
    return { ...found, end, batches }
  }

  #add(offset: number, key: string): void {
    const window = this.#window
    if (isFinal(window.at(offset)?.state ?? 'available')) return
    const before = this.#lastOfKey.get(key) ?? null
    const link: Link = { offset, key: before?.key ?? key, before, after: null }
    this.#links.set(offset, link)
    this.#lastOfKey.set(key, link)
    if (before === null) return
    before.after = link
    if (offset >= window.end) window.extendTo(offset)
    window.update(offset, offset, block)
  }

  get awaitsWrite(): boolean {
    return this.#unstored.length > 0
  }

  onWriteBegun(): void {
    this.#storing = this.#storing.concat(this.#unstored)
    this.#unstored = []
  }

  onStored(): void {
    for (const range of this.#storing.splice(0)) {
      const { first, last } = range
      if (sizeOf(range) <= this.size) for (let at = first; at <= last; at++) this.#remove(at)
      else for (const at of this.#links.keys()) if (at >= first && at <= last) this.#remove(at)
    }
  }

  #remove(offset: number): void {
    const link = this.#links.get(offset)
    if (link === undefined) return
    this.#links.delete(offset)
    const { key, before, after } = link
    if (before !== null) before.after = after
    if (after !== null) after.before = before
    else if (before !== null) this.#lastOfKey.set(key, before)
    else this.#lastOfKey.delete(key)
    if (before === null && after !== null) this.#window.update(after.offset, after.offset, unblock)
  }

  /** The group no longer wants order. */
  close(): void {
    this.#window.onFinished = null
    this.#window.updateEach(this.#window.select(blocked), unblock)
  }
}

function block(run: Run): void {
  // No member can have got a reserved record whose predecessor is unfinished.
  if (run.state !== 'available' && run.state !== 'reserved') return
  run.state = 'blocked'
  run.lockEndMs = 0
}

function unblock(run: Run): void {
  if (run.state === 'blocked') run.state = 'available'
}
