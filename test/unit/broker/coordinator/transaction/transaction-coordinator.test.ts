// The transaction coordinator on in-memory partitions, as leaderships begin and end.

import { MarkerSender } from '@samsa/broker/coordinator/transaction/marker-sender'
import {
  TransactionCoordinator,
  type TransactionCoordinatorOptions,
} from '@samsa/broker/coordinator/transaction/transaction-coordinator'
import { beforeEach, describe, expect, it } from 'vitest'
import { transactionRecord } from '../../../../../broker/coordinator/transaction/records.ts'
import { FakeTime } from '../../../../support/fake-time.ts'
import { MemoryPartitionWriter, settle } from '../../../../support/memory-partition-writer.ts'

let time: FakeTime
let writer: MemoryPartitionWriter
let coordinator: TransactionCoordinator
let home: number
let faults: unknown[]

beforeEach(() => {
  faults = []
  time = new FakeTime()
  writer = new MemoryPartitionWriter()
  const markers = new MarkerSender({
    leaderOf: () => null,
    send: () => Promise.reject(new Error('nobody is there')),
    clock: time,
    timers: time,
    onFault: () => undefined,
  })
  const options: TransactionCoordinatorOptions = {
    config: () => ({
      maxTimeoutMs: 900_000,
      verifiesPartitions: true,
      idExpirationMs: 60_000,
      abortTimedOutIntervalMs: 10_000,
      removeExpiredIntervalMs: 3_600_000,
    }),
    partitionCount: () => 4,
    writer,
    markers,
    newProducerId: () => Promise.resolve(1_000),
    clock: time,
    timers: time,
    heapBytesMax: 100_000,
    onFull: () => undefined,
    onFault: (_, error) => faults.push(error),
  }
  coordinator = new TransactionCoordinator(options)
  home = coordinator.led.partitionFor('tx')
})

const init = () => coordinator.initProducer({ transactionalId: 'tx', timeoutMs: 1, expected: null })

describe('a coordinator', () => {
  it('does not resume a commit if a later record of its id is unreadable', async () => {
    const decided = transactionRecord({
      transactionalId: 'tx',
      producerId: 1_000,
      previousProducerId: -1,
      nextProducerId: -1,
      producerEpoch: 0,
      lastProducerEpoch: -1,
      timeoutMs: 60_000,
      state: 'PrepareCommit',
      partitions: new Map(),
      startMs: 0,
      lastUpdateMs: 0,
      clientVersion: 0,
      knowsAbortableError: false,
    })
    // The next transaction, in an unknown record version.
    const later = { key: decided.key, value: Buffer.from([0, 99]) }
    await writer.append(home, [decided, later], { timestampMs: 0 })
    await coordinator.led.onElected(home, 5)
    await settle()
    expect(writer.log(home)).toHaveLength(2)
    expect((await init()).error).toBe('UNKNOWN_SERVER_ERROR')
    expect(faults).toHaveLength(1)
  })

  it('writes in the leader epoch that it was elected in, and in no other', async () => {
    await coordinator.led.onElected(home, 5)
    expect((await init()).error).toBe('NONE')
    await coordinator.led.onElected(home, 6)
    expect((await init()).error).toBe('NONE')
    expect(writer.appends.map(({ leaderEpoch }) => leaderEpoch)).toEqual([5, 6])
  })

  it('fails its pending writes when it is elected again', async () => {
    await coordinator.led.onElected(home, 5)
    writer.hold = true
    const first = init()
    await settle()
    await coordinator.led.onElected(home, 6)
    expect((await first).error).toBe('NOT_COORDINATOR')
    writer.hold = false
    // The previous leadership's write may or may not be in the log; the reload handles both.
    expect((await init()).producerEpoch).toBe(0)
  })
})

it('removes expired ids as soon as a new one is refused, in any partition', async () => {
  for (const partition of [0, 1, 2, 3]) await coordinator.led.onElected(partition, 0)
  const initLong = async (letter: string) => {
    const request = { transactionalId: letter.repeat(20_001), timeoutMs: 1, expected: null }
    return (await coordinator.initProducer(request)).error
  }
  expect(await initLong('a')).toBe('NONE')
  time.advance(60_000)
  expect(await initLong('b')).toBe('COORDINATOR_NOT_AVAILABLE')
  time.advance(1_000)
  await settle()
  expect(await initLong('b')).toBe('NONE')
})
