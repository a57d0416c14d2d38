// Records behind one that is never finished: whatever their outcomes, they are delivered, and the
// window and the stored state stay small.

import { mergeBatches } from '@samsa/broker/coordinator/share/merge-batches'
import type { StateBatch } from '@samsa/broker/coordinator/share/persister'
import { Deliveries } from '@samsa/broker/queues/share-partition/deliveries'
import type { DeliverySettings } from '@samsa/broker/queues/share-partition/types'
import { describe, expect, it } from 'vitest'

const [accept, release, reject] = [1, 2, 3]
const plain = {
  recordLockDurationMs: 100,
  deliveryCountLimit: 5,
  recordLocksMax: 2000,
  mayRenew: true,
}
const deadLetters = {
  topic: 'dlq.t',
  copiesRecords: false,
  takesExpired: false,
  archivesOnFailure: false,
}
const readRecords = 500

interface Work {
  readonly settings?: DeliverySettings
  readonly isFiltered?: (offset: number) => boolean
  readonly outcome?: (offset: number, deliveries: number) => number
}

/** A leader, the share coordinator's state, and a member that keeps offset 0. */
class Queue {
  leader = new Deliveries(0)
  stored = { startOffset: 0, deliveryCompleteCount: 0, batches: [] as StateBatch[] }
  storedBatchesMax = 0
  readonly delivered = new Set<number>()
  readonly letters: number[] = []
  readonly #work: Required<Work>

  constructor(work: Work) {
    this.#work = { settings: plain, isFiltered: () => false, outcome: () => accept, ...work }
  }

  /** Works until `count` records were delivered behind the stuck one, or no more come. */
  work(count: number): void {
    while (this.delivered.size < count && this.#fetch()) {
      this.store()
      const due = this.leader.dueLetters().map(({ first, last }) => ({ first, last }))
      if (due.length === 0) continue
      for (const { first, last } of due) {
        for (let offset = first; offset <= last; offset++) this.letters.push(offset)
      }
      this.leader.endLetters(due)
      this.store()
    }
  }

  store(): void {
    const write = this.leader.beginWrite()
    if (write === null) return
    const batches = mergeBatches(this.stored.batches, write.batches, write.startOffset)
    this.stored = { ...write, batches }
    this.storedBatchesMax = Math.max(this.storedBatchesMax, batches.length)
    this.leader.endWrite(true, 0, this.#work.settings)
  }

  #fetch(): boolean {
    const { settings, isFiltered, outcome } = this.#work
    const from = this.leader.fetchOffset(settings)
    if (from === null) return false
    const batches = Array.from({ length: readRecords }, (_, index) => {
      const range = { first: from + index, last: from + index }
      return isFiltered(range.first) ? { ...range, skipReason: 'unfiltered' as const } : range
    })
    const request = { owner: 1, nowMs: 0, recordsMax: 500, batchSize: 500, isRecordLimited: true }
    const found = { from, end: from + readRecords, batches }
    const { ranges } = this.leader.acquire(found, request, settings)
    for (const { firstOffset, lastOffset, deliveryCount } of ranges) {
      for (let offset = Math.max(firstOffset, 1); offset <= lastOffset; offset++) {
        this.delivered.add(offset)
        const acknowledgeTypes = [outcome(offset, deliveryCount)]
        const batch = { firstOffset: offset, lastOffset: offset, acknowledgeTypes }
        this.leader.acknowledge(1, [batch], 0, settings)
      }
    }
    return ranges.length > 0
  }
}

const rejectsTenth = (offset: number) => (offset % 10 === 0 ? reject : accept)
const isOdd = (offset: number) => offset % 2 === 1

describe('behind a stuck record', () => {
  it.each<[string, Work]>([
    ['all are accepted', {}],
    ['one in ten is rejected', { outcome: rejectsTenth }],
    ['a filter passes every second one', { isFiltered: isOdd }],
    [
      'every second one is accepted on its second delivery',
      { outcome: (offset, deliveries) => (isOdd(offset) && deliveries === 1 ? release : accept) },
    ],
  ])('50,000 are delivered with a small state if %s', (_, work) => {
    const queue = new Queue(work)
    queue.work(50_000)
    expect(queue.delivered.size).toBeGreaterThanOrEqual(50_000)
    expect(queue.leader.startOffset).toBe(0)
    expect(queue.leader.runs.length).toBeLessThanOrEqual(readRecords + 2)
    expect(queue.storedBatchesMax).toBeLessThanOrEqual(readRecords + 2)
  })

  it('50,000 are delivered, and only the rejected ones get dead letters', () => {
    const queue = new Queue({ settings: { ...plain, deadLetters }, outcome: rejectsTenth })
    queue.work(50_000)
    expect(queue.delivered.size).toBeGreaterThanOrEqual(50_000)
    expect(queue.letters).toEqual([...queue.delivered].filter((offset) => offset % 10 === 0))
  })

  it('delivery does not stop, however many records are accepted', () => {
    const queue = new Queue({ isFiltered: isOdd })
    queue.work(60_000)
    expect(queue.delivered.size).toBeGreaterThanOrEqual(60_000)
  })

  const backsOff = { ...plain, releaseBackoff: { isExponential: false, firstMs: 50, maxMs: 50 } }

  it('delivery goes on past more records in backoff than may be locked', () => {
    const queue = new Queue({ settings: backsOff, outcome: () => release })
    queue.work(30_000)
    expect(queue.leader.delayed).toBeGreaterThanOrEqual(30_000)
  })

  it('delivery pauses at 10,000 single records in backoff, until their pauses end', () => {
    const outcome = (offset: number, deliveries: number) => {
      return isOdd(offset) && deliveries === 1 ? release : accept
    }
    const queue = new Queue({ settings: backsOff, outcome })
    queue.work(30_000)
    expect(queue.leader.delayed).toBe(10_000)
    queue.leader.expireLocks(50, backsOff)
    queue.work(21_000)
    expect(queue.delivered.size).toBeGreaterThanOrEqual(21_000)
  })

  it('delivery pauses at 20,000 adjacent records whose pauses end at different times', () => {
    const leader = new Deliveries(0)
    const request = { owner: 1, nowMs: 0, recordsMax: 500, batchSize: 500, isRecordLimited: true }
    for (let from = 0; from < 30_000 && leader.fetchOffset(backsOff) !== null; from += 500) {
      const batches = [{ first: from, last: from + 499 }]
      leader.acquire({ from, end: from + 500, batches }, request, backsOff)
      const released = Array.from({ length: 500 }, (_, index) => from + index).map((offset) => {
        return {
          firstOffset: offset,
          lastOffset: offset,
          acknowledgeTypes: [release],
          delayMs: offset + 1,
        }
      })
      leader.acknowledge(1, released, 0, backsOff)
      leader.beginWrite()
      leader.endWrite(true, 0, backsOff)
    }
    expect(leader.delayed).toBe(20_000)
    leader.expireLocks(1, backsOff)
    expect(leader.fetchOffset(backsOff)).toBe(0)
  })

  it('all finished records count for the lag, and a new leader delivers none of them', () => {
    const queue = new Queue({ outcome: rejectsTenth })
    queue.work(10_000)
    const { endOffset } = queue.leader
    expect(queue.stored.deliveryCompleteCount).toBe(endOffset - 1)
    expect(Deliveries.load(queue.stored).runs).toMatchObject([
      { first: 0, last: 0, state: 'available' },
      { first: 1, last: endOffset - 1, state: 'archived' },
    ])
  })

  it('a stored state with alternating outcomes is merged by the next write', () => {
    const queue = new Queue({})
    queue.stored.batches = Array.from({ length: 6_000 }, (_, index) => ({
      firstOffset: index + 1,
      lastOffset: index + 1,
      deliveryState: isOdd(index) ? 4 : 2,
      deliveryCount: index % 3,
    }))
    queue.leader = Deliveries.load(queue.stored)
    queue.leader.giveUp({ first: 6_001, last: 6_001 }, 'unfiltered', plain)
    queue.store()
    expect(queue.stored.batches).toEqual([
      { firstOffset: 1, lastOffset: 6_001, deliveryState: 4, deliveryCount: 2 },
    ])
  })
})
