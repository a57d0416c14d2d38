// Regression tests for share partition bugs of Apache Kafka. Those for share sessions are in
// handlers/share-fetch.test.ts.

import { Deliveries } from '@samsa/broker/queues/share-partition/deliveries'
import { describe, expect, it } from 'vitest'

const settings = {
  recordLockDurationMs: 100,
  deliveryCountLimit: 5,
  recordLocksMax: 20,
  mayRenew: true,
}
const types = { accept: 1, release: 2, reject: 3 }

/** A group that reads a log of batches of ten records. */
class Group {
  readonly deliveries: Deliveries
  nowMs = 0

  constructor(deliveries = new Deliveries(0)) {
    this.deliveries = deliveries
  }

  /** Returns the offset ranges that the member acquires. */
  fetch(owner: number, recordsMax = 10, batches = 1): [number, number][] {
    const from = this.deliveries.fetchOffset(settings)
    if (from === null) return []
    const first = from - (from % 10)
    const found = Array.from({ length: batches }, (_, index) => ({
      first: first + 10 * index,
      last: first + 10 * index + 9,
    }))
    const request = { owner, nowMs: this.nowMs, recordsMax, batchSize: 10, isRecordLimited: false }
    const read = { from, end: first + 10 * batches, batches: found }
    const { ranges } = this.deliveries.acquire(read, request, settings)
    return ranges.map(({ firstOffset, lastOffset }) => [firstOffset, lastOffset])
  }

  say(owner: number, type: keyof typeof types, first: number, last = first): string | null {
    const batch = { firstOffset: first, lastOffset: last, acknowledgeTypes: [types[type]] }
    return this.deliveries.acknowledge(owner, [batch], this.nowMs, settings).error
  }

  store(isStored = true): void {
    expect(this.deliveries.beginWrite()).not.toBeNull()
    this.deliveries.endWrite(isStored, this.nowMs, settings)
  }

  wait(ms: number): number {
    this.nowMs += ms
    return this.deliveries.expireLocks(this.nowMs, settings)
  }

  states(): string[] {
    return this.deliveries.runs.map(({ first, last, state }) => `${first}-${last} ${state}`)
  }
}

describe('a share partition', () => {
  // KAFKA-18084
  it('does not deliver a record whose release is still being written', () => {
    const group = new Group()
    group.fetch(1)
    group.say(1, 'release', 0, 9)
    group.deliveries.beginWrite()
    expect(group.fetch(2)).toEqual([[10, 19]])
    expect(group.say(1, 'accept', 0)).toBe('INVALID_RECORD_STATE')
    group.deliveries.endWrite(true, 0, settings)
    expect(group.fetch(2)).toEqual([[0, 9]])
  })

  // KAFKA-19476
  it('does not revive records deleted from the log during a state write', () => {
    for (const isStored of [true, false]) {
      const group = new Group()
      group.fetch(1)
      group.say(1, 'release', 0, 9)
      group.deliveries.beginWrite()
      group.deliveries.logStartsAt(5)
      group.deliveries.endWrite(isStored, 200, settings)
      expect(group.deliveries.startOffset).toBe(5)
      expect(group.states()).toEqual(['5-9 available'])
    }
  })

  // KAFKA-19476
  it('frees a record whose lock expired during a state write that failed', () => {
    const group = new Group()
    group.fetch(1)
    group.say(1, 'accept', 0, 9)
    group.deliveries.beginWrite()
    expect(group.wait(150)).toBe(0)
    group.deliveries.endWrite(false, group.nowMs, settings)
    expect(group.fetch(2)).toEqual([[0, 9]])
  })

  it('keeps the lock timer of a record whose state write failed before the timeout', () => {
    const group = new Group()
    group.fetch(1)
    group.say(1, 'accept', 0, 9)
    group.store(false)
    expect(group.deliveries.nextLockEndMs).toBe(100)
    expect(group.wait(100)).toBe(10)
  })

  // KAFKA-19476
  it('does not redeliver an accepted record when its lock would have expired', () => {
    const group = new Group()
    group.fetch(1)
    group.say(1, 'accept', 3, 5)
    group.store()
    expect(group.wait(1000)).toBe(7)
    expect(group.fetch(2)).toEqual([
      [0, 2],
      [6, 9],
    ])
  })

  // KAFKA-18494
  it('redelivers unfinished records after a leader change', () => {
    const batches = [
      { firstOffset: 20, lastOffset: 29, deliveryState: 2, deliveryCount: 1 } as const,
    ]
    const group = new Group(Deliveries.load({ startOffset: 0, batches }))
    expect(group.deliveries.startOffset).toBe(0)
    expect(group.fetch(1, 10, 2)).toEqual([[0, 9]])
    group.say(1, 'accept', 0, 9)
    group.store()
    expect(group.deliveries.startOffset).toBe(10)
    expect(group.fetch(1)).toEqual([[10, 19]])
    group.say(1, 'accept', 10, 19)
    group.store()
    expect(group.deliveries.startOffset).toBe(30)
  })

  // KAFKA-19808
  it('delivers only the released records while the window is full', () => {
    const group = new Group()
    group.fetch(1)
    group.fetch(1)
    expect(group.fetch(2)).toEqual([])
    group.say(1, 'release', 4, 5)
    group.store()
    expect(group.fetch(2, 10, 3)).toEqual([[4, 5]])
    expect(group.fetch(2)).toEqual([])
    expect(group.deliveries.endOffset).toBe(20)
  })

  // KAFKA-19630
  it('drops all batches below the log start offset', () => {
    const group = new Group()
    group.fetch(1)
    group.fetch(1)
    group.say(1, 'release', 0, 19)
    group.store()
    group.deliveries.logStartsAt(15)
    expect(group.states()).toEqual(['15-19 available'])
    group.deliveries.logStartsAt(40)
    expect(group.fetch(1)).toEqual([[40, 49]])
  })

  // KAFKA-20034
  it('writes deliveryCompleteCount as soon as it has a start offset', () => {
    const group = new Group()
    group.deliveries.logStartsAt(7)
    const write = { startOffset: 7, deliveryCompleteCount: 0, batches: [] }
    expect(group.deliveries.beginWrite()).toEqual(write)
  })

  // KAFKA-20672
  it('after a crash, finishes the records that awaited their dead letters', () => {
    const batches = [{ firstOffset: 0, lastOffset: 4, deliveryState: 3, deliveryCount: 5 } as const]
    const deliveries = Deliveries.load({ startOffset: 0, batches })
    expect(deliveries.startOffset).toBe(0)
    const due = deliveries.dueLetters()
    expect(due).toMatchObject([{ first: 0, last: 4 }])
    deliveries.endLetters(due)
    expect(deliveries.startOffset).toBe(5)
  })
})
