// The limit on the producers of all logs of a node.

import { producerBytes, producerKeptMsMin, producersHeapFraction } from '@samsa/broker/log/limits'
import type { AppendOptions, PartitionLog } from '@samsa/broker/log/partition-log'
import { expect, it, onTestFinished } from 'vitest'
import {
  batchOf,
  FakeTime,
  type OpenOptions,
  openLog,
  openManager,
  RecordingLogger,
  sequencedBatch,
} from '../../../../support/disk/log-fixture.ts'
import { MemoryDisk } from '../../../../support/disk/memory-disk.ts'

const asClient = { leaderEpoch: 0, origin: 'client' } as const
const refusal = expect.objectContaining({ kafkaError: 'NOT_ENOUGH_REPLICAS' })

/** Opens two logs on a node with memory for `producersMax` producers. */
async function open(producersMax: number, options: OpenOptions = {}, disk = new MemoryDisk()) {
  const heapBytesMax = (producersMax * producerBytes) / producersHeapFraction
  const manager = await openManager(disk, { ...options, heapBytesMax })
  onTestFinished(() => manager.close())
  return { manager, one: await openLog(manager), other: await openLog(manager, {}, 1) }
}

function write(log: PartitionLog, producerId: number, sequence = 0, as: AppendOptions = asClient) {
  return log.append(sequencedBatch({ producerId, sequence }), as)
}

it('at the limit, refuses new client producers in any log, and serves all others', async () => {
  const logger = new RecordingLogger()
  const { one, other } = await open(2, { logger })
  write(one, 1)
  write(other, 1)
  expect(() => write(one, 2)).toThrow(refusal)
  expect(() => write(other, 2)).toThrow(refusal)
  expect(write(one, 1)).toMatchObject({ duplicate: true, baseOffset: 0 })
  expect(write(one, 1, 1).baseOffset).toBe(1)
  expect(one.append(batchOf(['no producer id']), asClient).baseOffset).toBe(2)
  expect(write(one, 3, 0, { ...asClient, isBackground: true }).baseOffset).toBe(3)
  expect(write(one, 4, 0, { ...asClient, origin: 'coordinator' }).baseOffset).toBe(4)
  const warnings = logger.all.filter(({ level }) => level === 'warn')
  expect(warnings).toMatchObject([{ message: 'new producers are refused for lack of memory' }])
})

it('admits producers a minute after the expiry is lowered, keeping batch order', async () => {
  const time = new FakeTime()
  const config = { producerIdExpirationMs: 86_400_000 }
  const { one } = await open(1, { time, config })
  write(one, 1)
  expect(() => write(one, 2, 1)).toThrow(refusal)
  config.producerIdExpirationMs = 30_000
  time.advance(60_000)
  expect(() => write(one, 2, 0)).toThrow(refusal)
  time.advance(1_000)
  // It was in flight behind the refused one.
  expect(() => write(one, 2, 1)).toThrow(refusal)
  time.advance(1_000)
  expect([write(one, 2, 0).baseOffset, write(one, 2, 1).baseOffset]).toEqual([1, 2])
})

it('counts producers that it did not admit, such as those of a follower', async () => {
  const time = new FakeTime()
  const { one, other } = await open(100, { time })
  write(one, 0)
  for (let id = 1; id < 100; id++) write(other, id, 0, { ...asClient, origin: 'coordinator' })
  time.advance(1_000)
  expect(() => write(one, 100)).toThrow(refusal)
})

it('counts a producer whose transaction is being verified exactly once', async () => {
  const time = new FakeTime()
  const { one } = await open(2, { time })
  const guardOf = (producerId: number) => one.guardFor({ producerId, epoch: 0, sequence: 0 })
  const guard = guardOf(1)
  guardOf(2)
  time.advance(1_000)
  expect(() => guardOf(3)).toThrow(refusal)
  expect(() => write(one, 3)).toThrow(refusal)
  expect(guardOf(1)).toBe(guard)
  const first = sequencedBatch({ producerId: 1, sequence: 0, isTransactional: true })
  expect(one.append(first, { ...asClient, guard }).baseOffset).toBe(0)
})

it('at the limit, forgets the verifications that no client retries', async () => {
  const time = new FakeTime()
  const { one } = await open(2, { time })
  const guardOf = (producerId: number) => one.guardFor({ producerId, epoch: 0, sequence: 0 })
  const retried = guardOf(1)
  guardOf(2)
  time.advance(producerKeptMsMin)
  guardOf(1)
  expect(() => guardOf(3)).toThrow(refusal)
  time.advance(1_000)
  expect(guardOf(3)).not.toBeNull()
  expect(guardOf(1)).toBe(retried)
})

it('loads all producers at start-up, even beyond the limit', async () => {
  const disk = new MemoryDisk()
  const before = await open(3, {}, disk)
  for (const id of [1, 2, 3]) await write(before.one, id).written
  await before.manager.close()
  const { one } = await open(1, {}, disk)
  expect([1, 2, 3].map((id) => write(one, id).duplicate)).toEqual([true, true, true])
  expect(() => write(one, 4)).toThrow(refusal)
})

it('keeps the memory of a producer whose first batch was refused for its sequence', async () => {
  const time = new FakeTime()
  const { one, other } = await open(100, { time })
  for (let id = 0; id < 99; id++) write(other, id)
  time.advance(1_000)
  // Refused once as a first batch with a sequence gap; the producer keeps the last of the memory.
  expect(() => write(one, 1, 1)).toThrow(refusal)
  time.advance(1_000)
  expect(() => write(one, 2, 0)).toThrow(refusal)
  time.advance(1_000)
  expect(() => write(one, 2, 1)).toThrow(refusal)
  expect([write(one, 1, 0).baseOffset, write(one, 1, 1).baseOffset]).toEqual([0, 1])
})

it('at the limit, forgets first batches that no client resends, keeping batch order', async () => {
  const time = new FakeTime()
  const { one } = await open(2, { time })
  for (const id of [1, 2]) expect(() => write(one, id, 7)).toThrow(refusal)
  time.advance(1_000)
  expect(() => write(one, 3, 0)).toThrow(refusal)
  time.advance(producerKeptMsMin)
  expect(() => write(one, 3, 0)).toThrow(refusal)
  time.advance(1_000)
  expect(() => write(one, 3, 1)).toThrow(refusal)
  expect([write(one, 3, 0).baseOffset, write(one, 3, 1).baseOffset]).toEqual([0, 1])
})

it('at the limit, evicts idle producers with old records, as on a new replica', async () => {
  const time = new FakeTime()
  const { one } = await open(4, { time })
  const old = { sequence: 0, timestampMs: time.now - 2 * 86_400_000 }
  const batches = {
    idle: { ...old, producerId: 1 },
    inTransaction: { ...old, producerId: 2, isTransactional: true },
    recent: { sequence: 0, timestampMs: time.now, producerId: 3 },
    busy: { ...old, producerId: 4 },
  }
  const { busy, ...early } = batches
  for (const batch of Object.values(early)) one.append(sequencedBatch(batch), asClient)
  time.advance(producerKeptMsMin)
  one.append(sequencedBatch(busy), asClient)
  expect(() => write(one, 5)).toThrow(refusal)
  expect([1, 2, 3, 4].filter((id) => one.lastBatchOf(id) === null)).toEqual([1])
  time.advance(1_000)
  expect(write(one, 5).baseOffset).toBe(4)
})
