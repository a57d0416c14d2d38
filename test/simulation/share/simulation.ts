// Share group guarantees under faults: writes that fail or only appear to, locks that expire during
// a write, and leader changes. No record is lost, has two owners at once, or is redelivered after
// its acceptance was confirmed.

import { Deliveries } from '@samsa/broker/queues/share-partition/deliveries'
import * as fc from 'fast-check'
import { ModelStore } from '../../property/broker/queues/share-partition/model.ts'
import { Violation } from '../shared/violation.ts'

const settings = {
  recordLockDurationMs: 100,
  deliveryCountLimit: 5,
  recordLocksMax: 40,
  mayRenew: true,
}
const batchSize = 5

const usual = ['produce', 'fetch', 'fetch', 'accept', 'accept', 'write', 'stored'] as const
const trouble = ['release', 'reject', 'time', 'leave', 'failed', 'unsure', 'elect'] as const

const event = fc.record({
  kind: fc.oneof(
    { weight: 3, arbitrary: fc.constantFrom(...usual) },
    { weight: 1, arbitrary: fc.constantFrom(...trouble) },
  ),
  owner: fc.integer({ min: 1, max: 3 }),
  size: fc.integer({ min: 1, max: 15 }),
})

export const events = fc.array(event, { maxLength: 150, size: 'max' })

export type Event = typeof event extends fc.Arbitrary<infer Value> ? Value : never

/** Deliberate leader bugs, each with the check that must detect it. */
export const mistakes = {
  'answers an accept before it is stored': 'is finished, and comes again',
  'skips the gaps in the stored state': 'is lost',
  'ends locks too early': 'has an owner, and is given to another',
} as const
export type Mistake = keyof typeof mistakes

export interface Report {
  readonly records: number
  readonly deliveries: number
}

interface Held {
  readonly owner: number
  readonly untilMs: number
}

class Group {
  #leader = new Deliveries(0)
  readonly #store = new ModelStore()
  #nowMs = 0
  #logEnd = 0
  #writing: ReturnType<Deliveries['beginWrite']> = null
  #writes = 0
  /** The holder of each offset, from the consumers' point of view. */
  readonly #held = new Map<number, Held>()
  /** Acceptances that were sent, by the write that their answer waits for. */
  readonly #asked = new Map<number, number[]>()
  readonly #finished = new Set<number>()
  /** Offsets that a member accepted or rejected, whether or not it got a response. */
  readonly #dealtWith = new Set<number>()
  readonly #deliveries = new Map<number, number>()
  readonly #mistake: Mistake | null

  constructor(mistake: Mistake | null) {
    this.#mistake = mistake
  }

  apply({ kind, owner, size }: Event): void {
    const nowMs = this.#nowMs
    switch (kind) {
      case 'produce':
        this.#logEnd += batchSize
        return
      case 'fetch':
        return void this.#fetch(owner, size)
      case 'accept':
        return this.#acknowledge(owner, size, 1)
      case 'release':
        return this.#acknowledge(owner, size, 2)
      case 'reject':
        return this.#acknowledge(owner, size, 3)
      case 'time':
        this.#nowMs += size * 10
        return this.#expireLocks()
      case 'leave':
        this.#leader.release(owner, nowMs, settings)
        for (const [offset, held] of this.#held) {
          if (held.owner === owner) this.#held.delete(offset)
        }
        return
      case 'write':
        return this.#beginWrite()
      case 'stored':
      case 'failed':
      case 'unsure':
        return this.#endWrite(kind)
      case 'elect':
        // The write in flight may still have been stored.
        if (this.#writing !== null && size % 2 === 0) this.#store.write(this.#writing)
        this.#writing = null
        this.#asked.clear()
        this.#held.clear()
        this.#writes = 0
        this.#leader = this.#load()
    }
  }

  #expireLocks(): void {
    const earlyMs = this.#mistake === 'ends locks too early' ? 50 : 0
    this.#leader.expireLocks(this.#nowMs + earlyMs, settings)
  }

  #load(): Deliveries {
    const stored = this.#store.read()
    const [first] = stored.batches
    if (this.#mistake !== 'skips the gaps in the stored state' || first === undefined) {
      return Deliveries.load(stored)
    }
    return Deliveries.load({ ...stored, startOffset: first.firstOffset })
  }

  #fetch(owner: number, recordsMax: number): number {
    const from = this.#leader.fetchOffset(settings)
    if (from === null || from >= this.#logEnd) return 0
    const end = Math.min(this.#logEnd, from - (from % batchSize) + 2 * batchSize)
    const batches = []
    for (let first = from - (from % batchSize); first < end; first += batchSize) {
      batches.push({ first, last: first + batchSize - 1 })
    }
    const request = { owner, nowMs: this.#nowMs, recordsMax, batchSize, isRecordLimited: false }
    const { ranges, records } = this.#leader.acquire({ from, end, batches }, request, settings)
    for (const { firstOffset, lastOffset } of ranges) {
      for (let offset = firstOffset; offset <= lastOffset; offset++) this.#give(offset, owner)
    }
    return records
  }

  #give(offset: number, owner: number): void {
    const held = this.#held.get(offset)
    const isHeld = held !== undefined && held.untilMs > this.#nowMs
    if (isHeld) throw new Violation(`${offset} has an owner, and is given to another`)
    if (this.#finished.has(offset)) throw new Violation(`${offset} is finished, and comes again`)
    this.#held.set(offset, { owner, untilMs: this.#nowMs + settings.recordLockDurationMs })
    this.#deliveries.set(offset, (this.#deliveries.get(offset) ?? 0) + 1)
  }

  #acknowledge(owner: number, size: number, type: number): void {
    const offsets = [...this.#held.keys()]
      .filter((offset) => this.#held.get(offset)?.owner === owner)
      .toSorted((a, b) => a - b)
      .slice(0, size)
    for (const offset of offsets) {
      const batch = { firstOffset: offset, lastOffset: offset, acknowledgeTypes: [type] }
      const { error, write } = this.#leader.acknowledge(owner, [batch], this.#nowMs, settings)
      if (type !== 2) this.#dealtWith.add(offset)
      if (error !== null) continue
      // No other member may get the record before the response: a failed write gives it back.
      if (type !== 1) continue
      if (this.#mistake === 'answers an accept before it is stored') this.#finished.add(offset)
      const asked = this.#asked.get(write) ?? []
      this.#asked.set(write, asked)
      asked.push(offset)
    }
  }

  #beginWrite(): void {
    if (this.#writing !== null) return
    this.#writing = this.#leader.beginWrite()
    if (this.#writing !== null) this.#writes++
  }

  #endWrite(kind: 'stored' | 'failed' | 'unsure'): void {
    if (this.#writing === null) return
    if (kind !== 'failed') this.#store.write(this.#writing)
    this.#writing = null
    this.#leader.endWrite(kind === 'stored', this.#nowMs, settings)
    for (const offset of this.#asked.get(this.#writes) ?? []) {
      if (kind === 'stored') this.#finished.add(offset)
    }
    this.#asked.delete(this.#writes)
    // Releases have completed too; nothing else frees a held record.
    const acquired = new Set<number>()
    for (const { first, last, state } of this.#leader.runs) {
      if (state !== 'acquired') continue
      for (let offset = first; offset <= last; offset++) acquired.add(offset)
    }
    if (kind !== 'stored') return
    for (const offset of this.#held.keys()) if (!acquired.has(offset)) this.#held.delete(offset)
  }

  /** With no more faults, all remaining records are delivered and accepted. */
  settle(): Report {
    for (let round = 0; round < 200; round++) {
      this.apply({ kind: 'stored', owner: 1, size: 1 })
      this.apply({ kind: 'time', owner: 1, size: 11 })
      for (let records = 1; records > 0;) records = this.#fetch(1, 500)
      this.apply({ kind: 'accept', owner: 1, size: 1000 })
      this.apply({ kind: 'write', owner: 1, size: 1 })
    }
    for (let offset = 0; offset < this.#logEnd; offset++) {
      const wasGivenUp = (this.#deliveries.get(offset) ?? 0) >= settings.deliveryCountLimit
      if (!this.#dealtWith.has(offset) && !wasGivenUp) throw new Violation(`${offset} is lost`)
    }
    const { startOffset } = this.#leader
    if (startOffset !== this.#logEnd) throw new Violation(`the start stays at ${startOffset}`)
    const deliveries = [...this.#deliveries.values()].reduce((sum, count) => sum + count, 0)
    return { records: this.#logEnd, deliveries }
  }
}

/** Throws a Violation if a guarantee is broken. */
export function simulate(happening: readonly Event[], mistake: Mistake | null = null): Report {
  const group = new Group(mistake)
  for (const one of happening) group.apply(one)
  return group.settle()
}
