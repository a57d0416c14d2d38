// Order by key: a record is blocked until the one before it with the same key is finished, and that
// is stored; with a concurrency, until fewer than so many before it are left. Pure. Owns the chains
// of unfinished records, as far as their keys were read. They are not stored: a new leader reads
// the keys of the unfinished records again. A member that works in order may get a *batch*: the
// first record of a key together with those behind it.

import { firstWhere } from '@samsa/base/search'
import { blockedFractionMax } from './limits.ts'
import type { FoundRecords, OffsetRange } from './types.ts'
import { isFinal, type Run, sizeOf, type Window, where } from './window.ts'

/** Adjacent records of one key, so that a burst of any length takes the memory of one record. */
interface Link {
  /** Beyond `last` once all its records are removed. */
  first: number
  last: number
  readonly key: string
  before: Link | null
  after: Link | null
}

const blocked = where(({ state }) => state === 'blocked')

export class KeyOrder {
  readonly concurrency: number
  readonly #window: Window
  /** Ascending. Empty ones stay until they are half of all. */
  #links: Link[] = []
  #size = 0
  readonly #lastOfKey = new Map<string, Link>()
  #end = 0
  /** Finished records that the next leader would deliver again. */
  #unstored: OffsetRange[] = []
  /** Those that the write in progress stores. */
  #storing: OffsetRange[] = []
  /** Records have gone out behind unfinished ones, and are not blocked when their locks end. */
  #hasBatches = false

  constructor(window: Window, concurrency = 1) {
    this.concurrency = concurrency
    this.#window = window
    window.onFinished = ({ first, last, deliveries, isUnwritten }) => {
      const range = { first, last: deliveries > 0 ? last : Math.min(last, this.#end - 1) }
      const ranges = isUnwritten ? this.#unstored : this.#storing
      if (range.last >= first) ranges.push(range)
    }
  }

  get size(): number {
    return this.#size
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
    const { end, runCount, runsMax } = this.#window
    const waiting = this.#size - this.#lastOfKey.size
    if (this.#size >= runsMax || waiting >= runsMax * blockedFractionMax) return false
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
    if (this.#hasBatches) this.#blockAgain(this.#within(found.from, end))
    const batches = found.batches
      .filter(({ first }) => first < end)
      .map((range) => (range.last < end ? range : { ...range, last: end - 1 }))
    return { ...found, end, batches }
  }

  #add(offset: number, key: string): void {
    const window = this.#window
    if (isFinal(window.at(offset)?.state ?? 'available')) return
    const before = this.#lastOfKey.get(key) ?? null
    const isFree = this.#placesAfter(before) > 0
    if (before?.last === offset - 1) before.last = offset
    else {
      const link = { first: offset, last: offset, key: before?.key ?? key, before, after: null }
      this.#insert(link, this.#links.length)
    }
    if (isFree) return
    // An earlier leader has delivered it in a batch.
    if (window.at(offset)?.deliveries) this.#hasBatches = true
    if (offset >= window.end) window.extendTo(offset)
    window.update(offset, offset, block)
  }

  /**
   * While `take` runs, the records of an admitted read are free if all before them with the same
   * key are. `take` must acquire in the order of offsets, and takes up to `count` records.
   */
  inBatches<T>({ from, end }: FoundRecords, count: number, take: () => T): T {
    if (this.concurrency > 1) return take()
    const [opened, whole] = [[] as Link[], new Set<Link>()]
    let left = count
    for (const link of this.#within(from, end)) {
      if (left <= 0) break
      if (link.before === null ? link.first < from : !whole.has(link.before)) continue
      const readyEnd = this.#readyEnd(link.first, Math.min(link.last + 1, end, link.first + left))
      this.#window.update(link.first, Math.min(readyEnd, this.#window.end) - 1, unblock)
      left -= readyEnd - link.first
      opened.push(link)
      if (readyEnd > link.last) whole.add(link)
    }
    const taken = take()
    this.#hasBatches = true
    this.#blockAgain(opened)
    return taken
  }

  /** The first offset before `end` that is locked, paused or finished, or else `end`. */
  #readyEnd(from: number, end: number): number {
    for (let offset = from; offset < end;) {
      const run = this.#window.at(offset)
      if (run === undefined) break
      if (run.state !== 'available' && run.state !== 'blocked') return offset
      offset = run.last + 1
    }
    return end
  }

  #blockAgain(links: Iterable<Link>): void {
    const window = this.#window
    for (const { first, last, before } of links) {
      const from = Math.max(window.start, first + Math.max(0, this.#placesAfter(before)))
      const run = window.at(from)
      if (from > last || (run?.state === 'blocked' && run.last >= last)) continue
      if (last >= window.end) window.extendTo(last)
      window.update(from, last, block)
    }
  }

  /** The links with records from `from` on and before `end`. */
  *#within(from: number, end: number): Generator<Link, void> {
    for (let index = this.#indexOf(from); ; index++) {
      const link = this.#links[index]
      if (link === undefined || Math.min(link.first, link.last) >= end) return
      if (link.first <= link.last) yield link
    }
  }

  /** How many records of the key may be delivered beside those of this link and earlier ones. */
  #placesAfter(last: Link | null): number {
    let places = this.concurrency
    for (let link = last; link !== null && places > 0; link = link.before) places -= sizeOf(link)
    return places
  }

  /** Call with the link that follows removed records. */
  #unblockFrom(first: Link | null): void {
    let places = first === null ? 0 : this.#placesAfter(first.before)
    for (let link = first; link !== null && places > 0; link = link.after) {
      const last = Math.min(link.last, link.first + places - 1, this.#window.end - 1)
      this.#window.update(link.first, last, unblock)
      places -= sizeOf(link)
    }
  }

  #insert(link: Link, index: number): void {
    this.#links.splice(index, 0, link)
    this.#size++
    if (link.before !== null) link.before.after = link
    if (link.after !== null) link.after.before = link
    else this.#lastOfKey.set(link.key, link)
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
      for (let index = this.#indexOf(range.first); ; index++) {
        const link = this.#links[index]
        if (link === undefined || Math.min(link.first, link.last) > range.last) break
        if (link.first <= link.last) this.#remove(range, link, index)
      }
    }
    if (this.#links.length > 2 * this.#size) {
      this.#links = this.#links.filter(({ first, last }) => first <= last)
    }
  }

  /** Of the first link that does not end before the offset. */
  #indexOf(offset: number): number {
    return firstWhere(this.#links, ({ last }) => last >= offset)
  }

  /** Takes the range out of a link that it overlaps. */
  #remove({ first, last }: OffsetRange, link: Link, index: number): void {
    if (first > link.first) {
      const rest = { ...link, first: last + 1, before: link }
      link.last = first - 1
      if (rest.first <= rest.last) this.#insert(rest, index + 1)
      return this.#unblockFrom(link.after)
    }
    link.first = Math.min(last, link.last) + 1
    const next = link.first <= link.last ? link : link.after
    if (next !== link) this.#unlink(link)
    this.#unblockFrom(next)
  }

  #unlink({ key, before, after }: Link): void {
    this.#size--
    if (before !== null) before.after = after
    if (after !== null) after.before = before
    else if (before !== null) this.#lastOfKey.set(key, before)
    else this.#lastOfKey.delete(key)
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
