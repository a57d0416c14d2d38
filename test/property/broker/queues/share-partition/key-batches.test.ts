// Batches of a key (key-order.ts) under stored locks that end in any order, and new leaders.

import { Deliveries } from '@samsa/broker/queues/share-partition/deliveries'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { freshSeed } from '../../../../support/fresh-seed.ts'

const settings = {
  recordLockDurationMs: 1_000,
  deliveryCountLimit: Infinity,
  recordLocksMax: 1_000,
  mayRenew: true,
  isOrdered: true,
}

const step = fc.oneof(
  fc.record({
    type: fc.constant('take' as const),
    count: fc.integer({ min: 1, max: 8 }),
    isBatch: fc.boolean(),
    span: fc.integer({ min: 1, max: 40 }),
  }),
  fc.record({
    type: fc.constantFrom('accept' as const, 'unseen' as const, 'hide' as const),
    at: fc.nat(),
  }),
  fc.record({ type: fc.constantFrom('expire' as const, 'elect' as const) }),
)

class Group {
  readonly keys: readonly (string | null)[]
  readonly finished = new Set<number>()
  /** The delivery count by offset. */
  readonly locks = new Map<number, number>()
  core = new Deliveries(0)
  nowMs = 1_000

  constructor(keys: readonly (string | null)[]) {
    this.keys = keys
  }

  store(): void {
    while (this.core.beginWrite() !== null) this.core.endWrite(true, this.nowMs, settings)
  }

  /** Returns the offsets, of a read of `span` records. */
  take(recordsMax: number, takesBatches: boolean, span: number): number[] {
    const { core, keys, nowMs } = this
    const from = core.fetchOffset(settings) ?? keys.length
    if (from >= keys.length) return []
    const end = Math.min(keys.length, from + span)
    const known = keys.flatMap((key, at) =>
      key !== null && at >= from && at < end ? [[at, key] as const] : [],
    )
    const found = {
      from,
      end,
      batches: [{ first: from, last: end - 1 }],
      keys: { byOffset: new Map(known), end },
    }
    const request = {
      owner: -10,
      nowMs,
      recordsMax,
      batchSize: recordsMax,
      isRecordLimited: true,
      takesBatches,
    }
    const { ranges } = core.acquire(found, request, settings)
    const offsets = ranges.flatMap(({ firstOffset: first, lastOffset: last, deliveryCount }) => {
      const stored = core.storeLocks(
        -10,
        [{ first, last }],
        { endMs: nowMs + 500, isLease: false },
        settings,
      )
      for (const offset of stored) this.locks.set(offset, deliveryCount)
      return [...stored]
    })
    for (const offset of offsets) {
      const isBefore = (key: string | null, at: number) =>
        key !== null && key === keys[offset] && at < offset
      const open = keys.flatMap((key, at) =>
        isBefore(key, at) && !this.finished.has(at) ? at : [],
      )
      expect(open.filter((at) => !takesBatches || !offsets.includes(at))).toEqual([])
    }
    return offsets
  }

  change(type: 'accept' | 'unseen' | 'hide', offset: number): void {
    const record = { offset, deliveryCount: this.locks.get(offset) ?? 0 }
    const change = type === 'hide' ? { endMs: this.nowMs, isLease: false } : type
    const wasHeld = this.core.changeStoredLock(record, change, settings)
    if (type === 'accept') expect(wasHeld).toBe(true)
    if (type === 'accept') this.finished.add(offset)
    this.locks.delete(offset)
    this.pass(2)
  }

  pass(ms: number): void {
    this.nowMs += ms
    this.core.expireLocks(this.nowMs, settings)
  }

  elect(): void {
    const batches = this.core.runs.map(({ first, last, state, deliveries, dueMs }) => {
      const deliveryState = state === 'acknowledged' || state === 'archived' ? 2 : 0
      return {
        firstOffset: first,
        lastOffset: last,
        deliveryState,
        deliveryCount: deliveries,
        dueMs,
      } as const
    })
    const takeover = { nowMs: this.nowMs, logEnd: this.keys.length, settings }
    this.core = Deliveries.load({ startOffset: this.core.startOffset, batches }, takeover)
  }
}

it('a record goes out only with all unfinished ones before it of its key, and none stays', async () => {
  const keys = fc.array(fc.constantFrom('a', 'a', 'b', 'c', null), { maxLength: 30, size: 'max' })
  const holds = fc.property(keys, fc.array(step, { maxLength: 60, size: 'max' }), (all, steps) => {
    const group = new Group(all)
    for (const one of steps) {
      const locked = [...group.locks.keys()]
      if (one.type === 'take') group.take(one.count, one.isBatch, one.span)
      else if (one.type === 'expire') group.pass(300)
      else if (one.type === 'elect') group.elect()
      else if ('at' in one && locked.length > 0)
        group.change(one.type, locked[one.at % locked.length] ?? 0)
      group.store()
    }
    group.pass(1_000)
    for (let round = 0; round <= 2 * all.length; round++) {
      for (const offset of group.take(5, true, 40)) group.change('accept', offset)
      group.store()
    }
    expect(group.finished.size).toBe(all.length)
  })
  await fc.assert(holds, { seed: freshSeed, numRuns: 500 })
})

it('a batch has the records of a read in their order, up to its size', () => {
  expect(new Group(['a', 'a', 'b', null, 'a', 'b', 'a']).take(6, true, 7)).toEqual([
    0, 1, 2, 3, 4, 5,
  ])
})
