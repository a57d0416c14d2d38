// A group's limits hold under any events, also across leaders, and they hold nothing back for good.

import { partOfLimits } from '@samsa/broker/config/share-groups'
import { fetchRecords } from '@samsa/broker/queues/share-partition/fetch-records'
import type { SharePartition } from '@samsa/broker/queues/share-partition/share-partition'
import { SharePartitions } from '@samsa/broker/queues/share-partition/share-partitions'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import {
  loaded,
  openSharePartitions,
  settled,
  takeFrom,
} from '../../../../support/share-partition.ts'
import { turns } from '../../../../support/turns.ts'

interface Limits {
  readonly concurrencyMax?: number
  readonly keyConcurrency?: number
  readonly rate?: { max: number; windowMs: number } | null
}

const lockMs = 30_000

async function openGroup({ concurrencyMax = Infinity, keyConcurrency = 0, rate = null }: Limits) {
  const opened = await openSharePartitions({
    limits: { isPaused: false, concurrencyMax, rate },
    isOrdered: keyConcurrency > 0,
    keyConcurrency: Math.max(1, keyConcurrency),
    hasConnectionLocks: true,
    hasHandover: true,
    marksDeliveries: true,
    deliveryCountLimit: Infinity,
  })
  const { time, partition, options } = opened
  // As in a cluster, a write outlasts the read that has caused it.
  const write = opened.persister.write.bind(opened.persister)
  opened.persister.write = (key, changes) => turns(1).then(() => write(key, changes))
  let settings = opened.settings
  const shares = new SharePartitions({ ...options, settings: () => settings })
  let shared: SharePartition = await loaded(shares)
  const keys: string[] = []
  const running = new Set<number>()
  const done = new Set<number>()
  const dueMs = new Map<number, number>()
  const startsMs: number[] = []

  function onDelivered(offset: number): void {
    const nowMs = time.nowMs()
    expect(settings.limits?.isPaused).toBe(false)
    expect(done.has(offset) || running.has(offset)).toBe(false)
    expect(nowMs).toBeGreaterThanOrEqual(dueMs.get(offset) ?? 0)
    running.add(offset)
    startsMs.push(nowMs)
    expect(running.size).toBeLessThanOrEqual(concurrencyMax)
    const ofKey = [...running].filter((one) => keys[one] === keys[offset])
    expect(ofKey.length).toBeLessThanOrEqual(keyConcurrency || Infinity)
    const recent = startsMs.filter((atMs) => atMs > nowMs - (rate?.windowMs ?? 0))
    expect(recent.length).toBeLessThanOrEqual(rate?.max ?? Infinity)
  }

  const renew = (offset: number) =>
    shared.acknowledge(1, [{ firstOffset: offset, lastOffset: offset, acknowledgeTypes: [4] }])

  return {
    ...opened,
    keys,
    running,
    done,
    startsMs,
    async add(added: readonly string[]) {
      keys.push(...added)
      const timestampMs = time.nowMs()
      const records = added.map((key) => ({ key: Buffer.from(key), value: null, timestampMs }))
      await partition.produce(added.length, encodeBatch(records))
    },
    /** Twice, because the first take may only cause a write. */
    async take(count: number) {
      for (let round = 0; round < 2 && shared.isReady; round++) {
        const { offsets } = await takeFrom(shared, count, 1, { isRecordLimited: false })
        offsets.forEach(onDelivered)
        await settled()
        if (offsets.length > 0) return
      }
    },
    /** A fetch that only a wake-up ends. */
    async wait() {
      const request = {
        owner: 1,
        memberId: 'm',
        partitions: [shared],
        rotation: { next: 0 },
        recordsMax: 9,
        batchSize: 9,
        isRecordLimited: true,
        sendsFiles: false,
        minBytes: 1,
        maxBytes: 1 << 20,
        waitMaxMs: 1e9,
        allocatableBytes: () => 1 << 20,
        allocate: (sizeBytes: number) => Buffer.allocUnsafe(sizeBytes),
        isNeeded: () => true,
        release() {},
        signal: new AbortController().signal,
      }
      const taken = await fetchRecords(request, { clock: time, timers: time })
      for (const { firstOffset, lastOffset } of taken.get(shared)?.ranges ?? []) {
        for (let offset = firstOffset; offset <= lastOffset; offset++) onDelivered(offset)
      }
    },
    async finish(offset: number) {
      running.delete(offset)
      done.add(offset)
      const batch = { firstOffset: offset, lastOffset: offset, acknowledgeTypes: [1] }
      expect(await shared.acknowledge(1, [batch])).toBeNull()
    },
    async putBack(offset: number, delayMs: number) {
      running.delete(offset)
      dueMs.set(offset, time.nowMs() + delayMs)
      for (const step of [{ type: 'defer' }, { type: 'return', delayMs }] as const) {
        const all = { ...step, owner: 1, first: offset, last: offset }
        shared.change((core, now, nowMs) => core.takeStep(all, nowMs, now))
      }
      await shared.stored()
    },
    async pause(isPaused: boolean) {
      settings = { ...settings, limits: { concurrencyMax, rate, isPaused } }
      shares.onConfigsChanged('group')
      await settled()
    },
    async advance(ms: number) {
      time.advance(ms)
      await settled()
    },
    /** The worker claims what it has. */
    async elect() {
      partition.resign()
      partition.elect()
      shared = await loaded(shares)
      for (const offset of running) expect(await renew(offset)).toBeNull()
    },
  }
}

const limits = fc.record({
  concurrencyMax: fc.constantFrom(Infinity, 1, 2, 5),
  keyConcurrency: fc.constantFrom(0, 1, 2, 3),
  rate: fc.option(
    fc.record({ max: fc.integer({ min: 1, max: 70 }), windowMs: fc.constantFrom(50, 1e3, 6e4) }),
  ),
})
const step = fc.record({
  type: fc.constantFrom(
    ...(['add', 'add', 'take', 'take', 'take', 'finish', 'finish', 'advance'] as const),
    ...(['putBack', 'pause', 'elect'] as const),
  ),
  keys: fc.array(fc.constantFrom('a', 'a', 'b', 'c'), { minLength: 1, maxLength: 8 }),
  number: fc.integer({ min: 1, max: 9 }),
  ms: fc.constantFrom(1, 20, 49, 700, 1e3, lockMs),
})

it('never exceeds a limit, and delivers everything in the end', async () => {
  const steps = fc.array(step, { minLength: 10, maxLength: 60 })
  const property = fc.property(limits, steps, async (given, history) => {
    const group = await openGroup(given)
    for (const { type, keys, number, ms } of history) {
      const offset = [...group.running][number % group.running.size]
      if (type === 'add') await group.add(keys)
      else if (type === 'take') await group.take(number)
      else if (type === 'advance') await group.advance(ms)
      else if (type === 'pause') await group.pause(number < 4)
      else if (type === 'elect') await group.elect()
      else if (offset !== undefined) await group[type](offset, ms)
    }
    await group.pause(false)
    for (let round = 0; round < 400 && group.done.size < group.keys.length; round++) {
      for (const offset of group.running) await group.finish(offset)
      await group.advance(62_000)
      await group.take(100)
    }
    expect(group.done.size).toBe(group.keys.length)
  })
  await fc.assert(property, { numRuns: 40 })
})

it('lets out all that a rate allows, and wakes a waiting fetch for each window', async () => {
  const group = await openGroup({ rate: { max: 9, windowMs: 60_000 } })
  await group.add(Array.from({ length: 30 }, () => 'a'))
  await group.wait()
  const second = group.wait()
  await group.advance(59_999)
  expect(group.running.size).toBe(9)
  await group.advance(1_002)
  await second
  expect(group.running.size).toBe(18)
})

it('gives a new leader only the rest of the allowance', async () => {
  const group = await openGroup({ rate: { max: 5, windowMs: 3_600_000 } })
  await group.add(['a', 'a', 'a'])
  await group.take(10)
  await group.elect()
  await group.advance(lockMs)
  await group.add(['a', 'a', 'a', 'a'])
  await group.take(10)
  expect(group.running.size).toBe(5)
})

it('wakes a waiting fetch when the pause ends', async () => {
  const group = await openGroup({})
  await group.pause(true)
  await group.add(['a'])
  const waiting = group.wait()
  await group.advance(lockMs)
  await group.pause(false)
  await waiting
  expect([...group.running]).toEqual([0])
})

it('runs other keys beside a key with a long backlog, and its next as one ends', async () => {
  const group = await openGroup({ keyConcurrency: 2, concurrencyMax: 4 })
  await group.add([...Array.from({ length: 500 }, () => 'a'), 'b'])
  await group.take(10)
  expect([...group.running]).toEqual([0, 1, 500])
  await group.finish(1)
  await group.take(10)
  expect([...group.running]).toEqual([0, 500, 2])
})

it('divides a limit among the partitions without a rest', async () => {
  const counts = fc.integer({ min: 1, max: 50 })
  await fc.assert(
    fc.property(counts, fc.nat(1000), (count, more) => {
      const all = { isPaused: false, concurrencyMax: count + more, rate: null }
      const parts = Array.from({ length: count }, (_, index) => partOfLimits(all, { index, count }))
      expect(parts.reduce((sum, part) => sum + part.concurrencyMax, 0)).toBe(count + more)
    }),
  )
})
