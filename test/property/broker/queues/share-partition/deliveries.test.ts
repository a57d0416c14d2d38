// The core of a share partition behaves like a plain list of offsets under random events: reads,
// valid and invalid acknowledgements, lock expiries, ended sessions, failed writes, an advancing
// log start, leader changes, and what the dispatcher of a queue does.

import { areWellFormed } from '@samsa/broker/queues/share-partition/acknowledgements'
import { Deliveries } from '@samsa/broker/queues/share-partition/deliveries'
import type { FoundRecords } from '@samsa/broker/queues/share-partition/types'
import { isFinal } from '@samsa/broker/queues/share-partition/window'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { comparable, entriesOf, ModelPartition, ModelStore } from './model.ts'

const kinds = [
  'fetch',
  'fetch',
  'finish',
  'finish',
  'time',
  'write',
  'stored',
  'failed',
  'letters',
] as const
const rareKinds = ['ack', 'acks', 'leave', 'logStart', 'elect'] as const
const queueKinds = ['accept', 'reject', 'requeue', 'unseen', 'claim', 'drop', 'purge'] as const

const event = fc.record({
  kind: fc.oneof(
    { weight: 20, arbitrary: fc.constantFrom(...kinds) },
    { weight: 3, arbitrary: fc.constantFrom(...rareKinds) },
    { weight: 4, arbitrary: fc.constantFrom(...queueKinds) },
  ),
  owner: fc.integer({ min: 1, max: 3 }),
  at: fc.nat(30),
  size: fc.integer({ min: 1, max: 12 }),
  types: fc.array(fc.nat(4), { minLength: 1, maxLength: 12 }),
})

const setting = fc.record({
  recordLockDurationMs: fc.constant(100),
  deliveryCountLimit: fc.integer({ min: 2, max: 7 }),
  recordLocksMax: fc.integer({ min: 3, max: 25 }),
  mayRenew: fc.boolean(),
  deadLetters: fc.constantFrom(null, {
    topic: 'dlq.t',
    copiesRecords: false,
    takesExpired: false,
    archivesOnFailure: false,
  }),
  // The first delay is already at the maximum, so the backoff is deterministic.
  releaseBackoff: fc.constantFrom(null, { isExponential: false, firstMs: 1_000, maxMs: 70 }),
})

/** Batches of five offsets; some are not there, as after compaction. */
function read(from: number, size: number, missing: number): FoundRecords {
  const end = from + size
  const batches = []
  for (let first = from - (from % 5); first < end; first += 5) {
    if ((first / 5) % 7 !== missing) batches.push({ first, last: first + 4 })
  }
  return { from, end: Math.max(end, (batches.at(-1)?.last ?? 0) + 1), batches }
}

type Event = typeof event extends fc.Arbitrary<infer Value> ? Value : never
type Settings = typeof setting extends fc.Arbitrary<infer Value> ? Value : never

class Both {
  deliveries = new Deliveries(0)
  model = new ModelPartition(0)
  readonly #store = new ModelStore()
  readonly #settings: Settings
  #nowMs = 0
  #writing: ReturnType<Deliveries['beginWrite']> = null

  constructor(settings: Settings) {
    this.#settings = settings
  }

  apply({ kind, owner, at, size, types }: Event): void {
    const [settings, nowMs] = [this.#settings, this.#nowMs]
    const first = this.model.start + at - 3
    switch (kind) {
      case 'fetch':
        return this.#fetch({ owner, size, missing: at % 7, isRecordLimited: at > 15 })
      case 'finish':
        return this.#finish(at, size, types)
      case 'ack':
        return this.#acknowledge(owner, first, first + size - 1, types.slice(0, 1))
      case 'acks':
        return this.#acknowledge(owner, first, first + types.length - 1, types)
      case 'time':
        this.#nowMs += size * 10
        this.deliveries.expireLocks(this.#nowMs, settings)
        return this.model.expire(this.#nowMs, settings)
      case 'leave':
        this.deliveries.release(owner, nowMs, settings)
        return this.model.release(owner, nowMs, settings)
      case 'write':
        if (this.#writing !== null) return
        this.#writing = this.deliveries.beginWrite()
        if (this.#writing !== null) this.model.beginWrite()
        return
      case 'letters':
        return this.#endLetters(size)
      case 'stored':
      case 'failed':
        return this.#endWrite(kind === 'stored')
      case 'logStart':
        this.deliveries.logStartsAt(first)
        return this.model.logStartsAt(first)
      case 'elect':
        this.#writing = null
        this.deliveries = Deliveries.load(this.#store.read())
        this.model = new ModelPartition(this.#store.startOffset, this.#store.read().batches)
        return
      default:
        return this.#dispatch(kind, { owner, first, size })
    }
  }

  #dispatch(
    kind: (typeof queueKinds)[number],
    { owner, first, size }: { owner: number; first: number; size: number },
  ): void {
    const [{ deliveries, model }, settings] = [this, this.#settings]
    const [ranges, logEnd] = [[{ first, last: first + size - 1 }], model.end + owner]
    if (kind === 'purge') {
      const purged = model.drop(Infinity, logEnd, ['available', 'waiting'], 'archived')
      return expect(deliveries.purge(logEnd)).toBe(purged)
    }
    if (kind === 'drop') {
      const to = settings.deadLetters ? 'archiving' : 'archived'
      const dropped = model.drop(size, logEnd, ['available'], to)
      return expect(deliveries.dropOldest(size, logEnd, settings)).toBe(dropped)
    }
    if (kind === 'claim') deliveries.claim(owner, ranges, Infinity)
    else deliveries.settle(owner, ranges, kind, settings)
    for (let offset = first; offset < first + size; offset++) {
      if (kind === 'claim') model.claim(owner, offset)
      else model.settle(owner, offset, kind, settings)
    }
  }

  #fetch(o: { owner: number; size: number; missing: number; isRecordLimited: boolean }): void {
    const offset = this.deliveries.fetchOffset(this.#settings)
    expect(offset).toBe(this.model.fetchOffset(this.#settings))
    if (offset === null) return
    const found = read(offset, o.size * 2, o.missing)
    const request = { ...o, nowMs: this.#nowMs, recordsMax: o.size, batchSize: 5 }
    const before = this.deliveries.startOffset
    const { ranges, records } = this.deliveries.acquire(found, request, this.#settings)
    const given = ranges.flatMap(({ firstOffset, lastOffset }) =>
      Array.from({ length: lastOffset - firstOffset + 1 }, (_, index) => firstOffset + index),
    )
    expect(given).toEqual(this.model.acquire(found, request, this.#settings))
    expect(records).toBe(given.length)
    const moved = this.deliveries.startOffset > before || this.deliveries.endOffset > offset
    expect(records > 0 || moved, 'a fetch that could have something comes on').toBe(true)
  }

  /** Completes the first `count` dead letters that are due. */
  #endLetters(count: number): void {
    const due = this.deliveries.dueLetters().flatMap(({ first, last }) => {
      return Array.from({ length: last - first + 1 }, (_, index) => first + index)
    })
    expect(due).toEqual(this.model.dueLetters)
    const written = due.slice(0, count)
    if (written.length === 0) return
    this.deliveries.endLetters(written.map((offset) => ({ first: offset, last: offset })))
    this.model.endLetters(written)
  }

  /** Acknowledges part of an acquired run; `nth` selects the run and the first record. */
  #finish(nth: number, size: number, types: number[]): void {
    const held = this.deliveries.runs.filter(({ state, next }) => {
      return state === 'acquired' && next === null
    })
    const run = held[nth % Math.max(1, held.length)]
    if (run === undefined) return
    const first = Math.min(run.last, run.first + (nth % 3))
    const last = Math.min(run.last, first + size - 1)
    const some = types.slice(0, last - first + 1)
    this.#acknowledge(run.owner, first, last, some.length > last - first ? some : some.slice(0, 1))
  }

  #acknowledge(owner: number, firstOffset: number, lastOffset: number, types: number[]): void {
    const batches = [{ firstOffset, lastOffset, acknowledgeTypes: types }]
    if (!areWellFormed(batches, { mayRenew: true })) return
    const { error } = this.deliveries.acknowledge(owner, batches, this.#nowMs, this.#settings)
    expect(error).toBe(this.model.acknowledge(owner, batches, this.#nowMs, this.#settings))
  }

  #endWrite(isStored: boolean): void {
    if (this.#writing === null) return
    if (isStored) this.#store.write(this.#writing)
    this.#writing = null
    this.deliveries.endWrite(isStored, this.#nowMs, this.#settings)
    this.model.endWrite(isStored, this.#nowMs, this.#settings)
  }

  compare(): void {
    const { deliveries, model } = this
    expect(deliveries.startOffset).toBe(model.start)
    expect(deliveries.endOffset).toBe(model.end)
    expect(deliveries.locks).toBe(model.locks)
    const next = deliveries.fetchOffset(this.#settings) ?? model.logStart
    expect(next, 'the next read is inside the log').toBeGreaterThanOrEqual(model.logStart)
    expect(entriesOf(deliveries.runs)).toEqual(model.entries.map((entry) => comparable(entry)))
    const finished = deliveries.runs.map(({ state }) => isFinal(state))
    const isSplit = finished.some((isDone, index) => isDone && finished[index + 1] === true)
    expect(isSplit, 'finished neighbours are one run').toBe(false)
  }
}

/** A record that was given back unseen lies before new ones, which one run in thousands has. */
const returnedUnseen: [Settings, Event[]] = [
  {
    recordLockDurationMs: 100,
    deliveryCountLimit: 2,
    recordLocksMax: 3,
    mayRenew: false,
    deadLetters: null,
    releaseBackoff: null,
  },
  [
    { kind: 'claim', owner: 2, at: 4, size: 1, types: [0] },
    { kind: 'unseen', owner: 2, at: 0, size: 5, types: [0] },
    { kind: 'fetch', owner: 1, at: 16, size: 1, types: [0] },
  ],
]

it('behaves like a model with one entry per offset under random events', async () => {
  await fc.assert(
    fc.property(setting, fc.array(event, { maxLength: 100, size: 'max' }), (settings, events) => {
      const both = new Both(settings)
      for (const one of events) {
        both.apply(one)
        both.compare()
      }
    }),
    { numRuns: 100, examples: [returnedUnseen] },
  )
})
