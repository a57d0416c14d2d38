// The entry point for client batches: no batch overtakes a large one, wherever it is checked, and
// the topic's replica requirements apply to all.

import { randomBytes } from 'node:crypto'
import { type BatchCheck, checkBatch } from '@samsa/broker/log/append/batch-check'
import type { AppendOptions, PartitionLog } from '@samsa/broker/log/partition-log'
import { ClientAppends } from '@samsa/broker/partition/io/client-appends'
import type { Leading } from '@samsa/broker/partition/replica/leading'
import { BrokerError } from '@samsa/broker/runtime/errors'
import { decodeRecords } from '@samsa/proto/record/records'
import { beforeEach, describe, expect, it, vi } from 'vitest'
import { batchOf, openLog, openManager, readFrom } from '../../../../support/disk/log-fixture.ts'
import { MemoryDisk } from '../../../../support/disk/memory-disk.ts'

/** Batch checks that complete when the test says so. */
class Checks {
  readonly #waiting: (() => void)[] = []

  get count(): number {
    return this.#waiting.length
  }

  check(batch: Buffer, check: BatchCheck): Promise<Buffer> {
    const told = Promise.withResolvers<void>()
    this.#waiting.push(told.resolve)
    return told.promise.then(() => checkBatch(Buffer.from(batch), check))
  }

  finishOne(): void {
    this.#waiting.shift()?.()
  }
}

const large = (name: string) =>
  batchOf([name, Buffer.alloc(1_000_000, name)], { compression: 'gzip' })
const small = (name: string) => batchOf([name])

let log: PartitionLog
let leading: Leading
let checks: Checks
let appends: ClientAppends
let mayWrite: boolean
let unsure: Promise<void> | null
const produced: [string, number, number][] = []

beforeEach(async () => {
  log = await openLog(await openManager(new MemoryDisk()))
  const append = (batch: Buffer, origin: AppendOptions['origin'], options: object) =>
    log.append(batch, { ...options, origin, leaderEpoch: 0 })
  leading = { log, append, isUnderMinIsr: false, isr: [1], isrSizeMin: 2 } as unknown as Leading
  checks = new Checks()
  produced.length = 0
  const onProduced = (...one: [string, number, number]) => void produced.push(one)
  mayWrite = true
  unsure = null
  const contact = { mayWrite: () => mayWrite, untilSure: () => unsure }
  appends = new ClientAppends({ largeBatches: checks, onProduced, ...contact })
})

async function firstValues(): Promise<string[]> {
  await log.flush()
  log.updateHighWatermark(log.logEndOffset)
  const { records } = await readFrom(log, 0, 10_000_000)
  return Array.from(decodeRecords(records), ({ value }) => value?.toString() ?? '').filter(
    (value) => value.length < 10,
  )
}

it('keeps the order, and excuses the gap, when schemas cannot be checked at first', async () => {
  const schemaValidation = [{ part: 'value', strategy: '', decodes: false }] as const
  Object.defineProperty(log, 'config', { value: { ...log.config, schemaValidation } })
  const checkSchemas = vi.fn(() => new Promise<void>((resolve) => setImmediate(resolve)))
  appends = new ClientAppends({
    largeBatches: checks,
    onProduced() {},
    mayWrite: () => true,
    checkSchemas,
  })
  const send = async (baseSequence: number) => {
    const batch = batchOf([`${baseSequence}`], { producerId: 1, producerEpoch: 0, baseSequence })
    return appends.append(leading, { batch, acks: 'leader' })
  }
  await send(0)
  checkSchemas.mockRejectedValueOnce(new BrokerError('NOT_ENOUGH_REPLICAS', 'no registry'))
  const refused = { reason: { kafkaError: 'NOT_ENOUGH_REPLICAS' } }
  expect(await Promise.allSettled([1, 2].map(send))).toMatchObject([refused, refused])
  const [first, ...others] = [1, 2, 3].map(send)
  await first
  await Promise.all([...others, send(4)])
  expect(await firstValues()).toEqual(['0', '1', '2', '3', '4'])
})

describe('appends of clients', () => {
  it('are synchronous for a small batch', async () => {
    const append = appends.append(leading, { batch: small('a'), acks: 'leader' })
    expect(append).toMatchObject({ baseOffset: 0 })
    expect(produced).toEqual([['events', small('a').length, 1]])
  })

  it('keep their order behind a large batch that is checked asynchronously', async () => {
    const batches = [small('a'), large('b'), small('c'), large('d'), small('e')]
    const begun = batches.map((batch) => appends.append(leading, { batch, acks: 'leader' }))
    expect(begun.map((one) => one instanceof Promise)).toEqual([false, true, true, true, true])
    expect(checks.count).toBe(1)
    checks.finishOne()
    await begun[2]
    await expect.poll(() => checks.count).toBe(1)
    checks.finishOne()
    const appended = await Promise.all(begun.map((one) => Promise.resolve(one)))
    const offsets = appended.map(({ baseOffset }) => baseOffset)
    expect(offsets).toEqual([0, 1, 3, 4, 6])
    expect(await firstValues()).toEqual(['a', 'b', 'c', 'd', 'e'])
  })

  it('continue after a refused batch', async () => {
    const damaged = batchOf([randomBytes(100_000)], { compression: 'lz4' })
    damaged[100] = (damaged[100] ?? 0) ^ 1
    const refused = appends.append(leading, { batch: damaged, acks: 'leader' })
    const next = appends.append(leading, { batch: small('b'), acks: 'leader' })
    checks.finishOne()
    await expect(refused).rejects.toMatchObject({ kafkaError: 'CORRUPT_MESSAGE' })
    expect(await next).toMatchObject({ baseOffset: 0 })
  })

  it('are refused if the broker lost the controllers while they waited', async () => {
    const batches = [large('a'), small('b')]
    const begun = batches.map((batch) => appends.append(leading, { batch, acks: 'leader' }))
    mayWrite = false
    checks.finishOne()
    for (const one of begun) {
      await expect(one).rejects.toMatchObject({ kafkaError: 'NOT_LEADER_OR_FOLLOWER' })
    }
    expect(log.logEndOffset).toBe(0)
  })

  it.each([
    [true, [{ value: { baseOffset: 0 } }, { value: { baseOffset: 1 } }]],
    [false, [{ status: 'rejected' }, { status: 'rejected' }]],
  ])('wait in order while it is unsure whether it leads: %s', async (leads, outcomes) => {
    const { promise, resolve } = Promise.withResolvers<void>()
    unsure = promise
    const first = appends.append(leading, { batch: small('a'), acks: 'leader' })
    unsure = null
    const second = appends.append(leading, { batch: small('b'), acks: 'leader' })
    expect(produced).toEqual([])
    mayWrite = leads
    resolve()
    expect(await Promise.allSettled([first, second])).toMatchObject(outcomes)
  })

  it('do not wait for that if followers have to confirm them', () => {
    unsure = Promise.withResolvers<void>().promise
    const request = { batch: small('a'), acks: 'all' } as const
    Object.assign(leading, { isr: [1, 2] })
    expect(appends.append(leading, request)).toMatchObject({ baseOffset: 0 })
    Object.assign(leading, { isr: [1] })
    expect(appends.append(leading, request)).toBeInstanceOf(Promise)
  })

  it('are refused below min.insync.replicas only with acks=all', async () => {
    const request = { batch: small('a'), acks: 'all' } as const
    Object.assign(leading, { isUnderMinIsr: true })
    expect(() => appends.append(leading, request)).toThrow('min.insync.replicas is 2')
    expect(appends.append(leading, { ...request, acks: 'leader' })).toMatchObject({
      baseOffset: 0,
    })
  })
})

describe('a sequence gap', () => {
  const numbered = (baseSequence: number, producerId = 7, bytes = 1) => {
    const options = { producerId, producerEpoch: 0, baseSequence, compression: 'gzip' } as const
    return batchOf([Buffer.alloc(bytes)], options)
  }
  const send = async (batch: Buffer) => {
    try {
      const append = appends.append(leading, { batch, acks: 'all' })
      checks.finishOne()
      await append
      return 'NONE'
    } catch (error) {
      return (error as BrokerError).kafkaError
    }
  }
  const refuseOnce = async (batch: Buffer) => {
    mayWrite = false
    expect(await send(batch)).toBe('NOT_LEADER_OR_FOLLOWER')
    mayWrite = true
  }

  beforeEach(async () => {
    expect(await send(numbered(0))).toBe('NONE')
  })

  it('after a refused batch is retriable, and the resent batches are written', async () => {
    await refuseOnce(numbered(1))
    expect(await send(numbered(2))).toBe('NOT_ENOUGH_REPLICAS')
    expect(await send(numbered(3, 7, 1_000_000))).toBe('NOT_ENOUGH_REPLICAS')
    for (const sequence of [1, 2]) expect(await send(numbered(sequence))).toBe('NONE')
    expect(await send(numbered(3, 7, 1_000_000))).toBe('NONE')
    await log.flush()
    expect(log.logEndOffset).toBe(4)
  })

  it('is retriable again if the earlier batch is refused again', async () => {
    for (let round = 0; round < 3; round++) {
      await refuseOnce(numbered(1))
      expect(await send(numbered(2))).toBe('NOT_ENOUGH_REPLICAS')
    }
  })

  it('is reported if the refused batch is not resent', async () => {
    await refuseOnce(numbered(1))
    expect(await send(numbered(2))).toBe('NOT_ENOUGH_REPLICAS')
    expect(await send(numbered(2))).toBe('OUT_OF_ORDER_SEQUENCE_NUMBER')
  })

  it('is reported at once if the refused batch had another producer or partition', async () => {
    await refuseOnce(numbered(1, 8))
    const elsewhere = { topicId: log.topicId, partition: log.partition + 1 }
    appends.onRefused(elsewhere, numbered(1), new BrokerError('NOT_LEADER_OR_FOLLOWER', ''))
    expect(await send(numbered(2))).toBe('OUT_OF_ORDER_SEQUENCE_NUMBER')
  })

  it('is reported at once after a batch refused with a non-retriable error', async () => {
    appends.onRefused(log, numbered(1), new BrokerError('MESSAGE_TOO_LARGE', ''))
    expect(await send(numbered(2))).toBe('OUT_OF_ORDER_SEQUENCE_NUMBER')
  })
})
