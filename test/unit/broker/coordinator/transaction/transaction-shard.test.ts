// The transaction coordinator's core: allowed requests, decisions, and recovery after a failure
// (KIP-98, KIP-360, KIP-890).

import { beforeEach, describe, expect, it } from 'vitest'
import { type Producer, TransactionDriver, topicT } from '../../../../support/transaction-driver.ts'

let d: TransactionDriver

beforeEach(() => {
  d = new TransactionDriver()
})

const id = 'tx'
const state = () => d.known(id)?.state

/** Uses up all epochs but the last. */
function exhaust(): Producer {
  let producer = d.begin(id)
  for (;;) {
    if (producer.producerEpoch === 32_766) return producer
    producer = d.begin(id)
  }
}

describe('a producer', () => {
  it('gets an id, and a higher epoch each time', () => {
    expect(d.init(id)).toEqual({ error: 'NONE', producerId: 1000, producerEpoch: 0 })
    expect(d.init(id)).toEqual({ error: 'NONE', producerId: 1000, producerEpoch: 1 })
    expect(d.init('other')).toEqual({ error: 'NONE', producerId: 1001, producerEpoch: 0 })
  })

  it('needs a transaction timeout above 0 and within the maximum', () => {
    const refused = { error: 'INVALID_TRANSACTION_TIMEOUT' }
    expect(d.init(id, { timeoutMs: 0 })).toMatchObject(refused)
    expect(d.init(id, { timeoutMs: 900_001 })).toMatchObject(refused)
    expect(d.init(id, { timeoutMs: 900_000 })).toMatchObject({ error: 'NONE' })
  })

  it('is told to retry while no producer ids are available', () => {
    d.noProducerIds = true
    expect(d.init(id)).toMatchObject({ error: 'COORDINATOR_LOAD_IN_PROGRESS', producerId: -1 })
    d.noProducerIds = false
    expect(d.init(id)).toMatchObject({ error: 'NONE' })
  })

  it('gets no id if the write fails', () => {
    d.holdWrites = true
    expect(d.init(id)).toBeUndefined()
    d.endWrite('NOT_ENOUGH_REPLICAS')
    expect(d.responses.get(1)).toMatchObject({ error: 'COORDINATOR_NOT_AVAILABLE' })
    expect(d.known(id)).toBeNull()
  })

  it('fences the previous producer of its transactional id', () => {
    const old = d.begin(id)
    d.begin(id)
    expect(d.add(id, old, 0)).toBe('PRODUCER_FENCED')
    expect(d.end(id, old, 'commit')).toMatchObject({ error: 'PRODUCER_FENCED' })
    expect(d.init(id, { expected: old })).toMatchObject({ error: 'PRODUCER_FENCED' })
  })

  it('aborts the previous producer’s open transaction before it gets its epoch', () => {
    const old = d.begin(id)
    d.add(id, old, 0)
    expect(d.init(id)).toMatchObject({ error: 'CONCURRENT_TRANSACTIONS' })
    expect(state()).toBe('PrepareAbort')
    expect(d.init(id)).toMatchObject({ error: 'CONCURRENT_TRANSACTIONS' })
    expect(d.writeMarkers()).toMatchObject([{ producerEpoch: 1, isCommit: false }])
    expect(d.init(id)).toEqual({ error: 'NONE', producerId: 1000, producerEpoch: 2 })
  })

  it('can bump its own epoch, and retry if the response was lost (KIP-360)', () => {
    const first = d.begin(id)
    const next = { error: 'NONE', producerId: 1000, producerEpoch: 1 }
    expect(d.init(id, { expected: first })).toEqual(next)
    expect(d.init(id, { expected: first })).toEqual(next)
    expect(d.init(id, { expected: { producerId: 7, producerEpoch: 1 } })).toMatchObject({
      error: 'PRODUCER_FENCED',
    })
  })

  it('may end its own open transaction by asking for its next epoch (KIP-360)', () => {
    const first = d.begin(id)
    d.add(id, first, 0)
    expect(d.init(id, { expected: first })).toMatchObject({ error: 'CONCURRENT_TRANSACTIONS' })
    d.writeMarkers()
    const next = { error: 'NONE', producerId: 1000, producerEpoch: 2 }
    expect(d.init(id, { expected: first })).toEqual(next)
    expect(d.init(id, { expected: first })).toEqual(next)
  })

  it('can retry an epoch bump after a coordinator failover (KIP-360)', () => {
    const first = d.begin(id)
    const next = { error: 'NONE', producerId: 1000, producerEpoch: 1 }
    expect(d.init(id, { expected: first })).toEqual(next)
    d.fail()
    expect(d.init(id, { expected: first })).toEqual(next)
    const producer = { producerId: 1000, producerEpoch: 1 }
    d.add(id, producer, 0)
    expect(d.init(id, { expected: producer })).toMatchObject({ error: 'CONCURRENT_TRANSACTIONS' })
    d.fail()
    d.writeMarkers()
    expect(d.init(id, { expected: producer })).toEqual({ ...next, producerEpoch: 3 })
  })

  it('cannot bump its epoch after another producer took over (KIP-360)', () => {
    const first = d.begin(id)
    d.begin(id)
    expect(d.init(id, { expected: first })).toMatchObject({ error: 'PRODUCER_FENCED' })
    d.fail()
    expect(d.init(id, { expected: first })).toMatchObject({ error: 'PRODUCER_FENCED' })
  })

  it('that is fenced does not end the transaction of its successor', () => {
    const old = d.begin(id)
    const current = d.begin(id)
    d.add(id, current, 0)
    expect(d.init(id, { expected: old })).toMatchObject({ error: 'PRODUCER_FENCED' })
    expect(state()).toBe('Ongoing')
  })

  it('gets another id once the epochs are used up', () => {
    const last = exhaust()
    expect(d.init(id)).toEqual({ error: 'NONE', producerId: 1001, producerEpoch: 0 })
    expect(d.add(id, last, 0)).toBe('INVALID_PRODUCER_ID_MAPPING')
  })
})

describe('a transaction', () => {
  it('is completed although one of its topics was added without partitions', () => {
    const producer = d.begin(id)
    const partitions = new Map([
      ['t', new Set([0])],
      ['u', new Set<number>()],
    ])
    const asked = { ...producer, transactionalId: id, clientVersion: 2, partitions }
    d.feed({ type: 'addPartitions', knowsAbortableError: false, token: 0, ...asked })
    d.end(id, producer, 'commit')
    // Markers are reported partition by partition.
    const { producerId, producerEpoch } = d.markers[0] ?? producer
    const written = { producerId, producerEpoch, partitions: topicT([0]) }
    d.feed({ type: 'markersWritten', transactionalId: id, ...written })
    expect(state()).toBe('CompleteCommit')
  })

  it('begins with its first partition, and is over when all markers are written', () => {
    const producer = d.begin(id)
    expect(d.add(id, producer, 0, 1)).toBe('NONE')
    expect(d.add(id, producer, 2)).toBe('NONE')
    expect(state()).toBe('Ongoing')
    expect(d.end(id, producer, 'commit')).toMatchObject({ error: 'NONE' })
    expect(state()).toBe('PrepareCommit')
    const [sent] = d.markers.splice(0)
    const { producerId, producerEpoch } = sent ?? { producerId: -1, producerEpoch: -1 }
    const of = { type: 'markersWritten', transactionalId: id, producerId, producerEpoch } as const
    d.feed({ ...of, partitions: new Map([['t', new Set([0, 2])]]) })
    expect(state()).toBe('PrepareCommit')
    d.feed({ ...of, partitions: new Map([['t', new Set([1])]]) })
    expect(state()).toBe('CompleteCommit')
  })

  it('accepts no partitions while its markers are being written', () => {
    const producer = d.begin(id)
    d.add(id, producer, 0)
    const { producerEpoch = -1 } = d.end(id, producer, 'commit') ?? {}
    expect(d.add(id, { ...producer, producerEpoch }, 0)).toBe('CONCURRENT_TRANSACTIONS')
    d.writeMarkers()
    expect(d.add(id, { ...producer, producerEpoch }, 0)).toBe('NONE')
  })

  it('is verified by partition, producer id and epoch', () => {
    const producer = d.begin(id)
    d.add(id, producer, 0)
    const response = d.verify(id, producer, 0, 1)
    expect(response).toEqual({ type: 'known', partitions: new Map([['t', new Set([0])]]) })
    const other = { producerId: 5, producerEpoch: 0 }
    const mapping = { type: 'refused', error: 'INVALID_PRODUCER_ID_MAPPING' }
    expect(d.verify(id, other, 0)).toEqual(mapping)
    expect(d.verify('none', producer, 0)).toEqual(mapping)
    expect(d.verify(id, { ...producer, producerEpoch: 3 }, 0)).toMatchObject({
      error: 'PRODUCER_FENCED',
    })
  })

  it('cannot be committed in state Empty', () => {
    const producer = d.begin(id)
    expect(d.end(id, producer, 'commit')).toMatchObject({ error: 'INVALID_TXN_STATE' })
    expect(d.end(id, producer, 'commit', 0)).toMatchObject({ error: 'INVALID_TXN_STATE' })
  })

  it('is decided once: requests that come meanwhile wait for the record', () => {
    const producer = d.begin(id)
    d.add(id, producer, 0)
    d.holdWrites = true
    d.end(id, producer, 'abort', 0)
    d.end(id, producer, 'commit', 0)
    d.endWrite()
    const [abort, commit] = [...d.responses.values()].slice(-2)
    expect(abort).toMatchObject({ error: 'NONE' })
    expect(commit).toMatchObject({ error: 'INVALID_TXN_STATE' })
    expect(d.markers).toMatchObject([{ isCommit: false }])
  })

  it('stays open if the write of its decision fails', () => {
    const producer = d.begin(id)
    d.add(id, producer, 0)
    d.holdWrites = true
    d.end(id, producer, 'commit')
    d.endWrite('NOT_ENOUGH_REPLICAS')
    expect([...d.responses.values()].at(-1)).toMatchObject({ error: 'COORDINATOR_NOT_AVAILABLE' })
    expect(state()).toBe('Ongoing')
    expect(d.markers).toEqual([])
  })

  it('retries a failed write of its CompleteCommit record', () => {
    const producer = d.begin(id)
    d.add(id, producer, 0)
    d.end(id, producer, 'commit')
    d.holdWrites = true
    d.writeMarkers()
    d.endWrite('NOT_ENOUGH_REPLICAS')
    expect(d.retries).toEqual([id])
    d.feed({ type: 'completeAgain', transactionalId: id })
    d.endWrite()
    expect(state()).toBe('CompleteCommit')
  })

  it('has a limit on its partitions', () => {
    const producer = d.begin(id)
    const add = (from: number) =>
      d.add(id, producer, ...Array.from({ length: 50_000 }, (_, index) => from + index))
    for (let from = 0; from < 250_000; from += 50_000) expect(add(from)).toBe('NONE')
    expect(d.add(id, producer, 250_000)).toBe('POLICY_VIOLATION')
  }, 30_000)
})

describe('EndTxn of a client that keeps its epoch', () => {
  it('can be retried, but not with the opposite result', () => {
    const producer = d.begin(id)
    d.add(id, producer, 0)
    expect(d.end(id, producer, 'commit', 0)).toEqual({ error: 'NONE', ...producer })
    expect(d.end(id, producer, 'commit', 0)).toMatchObject({ error: 'CONCURRENT_TRANSACTIONS' })
    expect(d.end(id, producer, 'abort', 0)).toMatchObject({ error: 'INVALID_TXN_STATE' })
    d.writeMarkers()
    expect(d.end(id, producer, 'commit', 0)).toMatchObject({ error: 'NONE' })
    expect(d.end(id, producer, 'abort', 0)).toMatchObject({ error: 'INVALID_TXN_STATE' })
  })
})

describe('EndTxn of a client whose epoch rises with each transaction', () => {
  it('always has an epoch for its markers: no transaction begins in the highest epoch', () => {
    const last = exhaust()
    d.add(id, last, 0)
    d.init(id)
    expect(d.writeMarkers()).toMatchObject([{ producerEpoch: 32_767 }])
    expect(d.add(id, { ...last, producerEpoch: 32_767 }, 0)).toBe('PRODUCER_FENCED')
  })

  it('returns the next epoch, and the same one on a retry', () => {
    const producer = d.begin(id)
    d.add(id, producer, 0)
    const next = { error: 'NONE', producerId: 1000, producerEpoch: 1 }
    expect(d.end(id, producer, 'commit')).toEqual(next)
    expect(d.end(id, producer, 'commit')).toMatchObject({ error: 'CONCURRENT_TRANSACTIONS' })
    expect(d.writeMarkers()).toMatchObject([{ producerEpoch: 1, transactionVersion: 2 }])
    expect(d.end(id, producer, 'commit')).toEqual(next)
    expect(d.end(id, producer, 'abort')).toMatchObject({ error: 'INVALID_TXN_STATE' })
  })

  it('gets CONCURRENT_TRANSACTIONS while the previous transaction is completing', () => {
    const first = d.begin(id)
    d.add(id, first, 0)
    d.end(id, first, 'commit')
    const second = { ...first, producerEpoch: 1 }
    expect(d.end(id, second, 'abort')).toMatchObject({ error: 'CONCURRENT_TRANSACTIONS' })
    d.writeMarkers()
    expect(d.end(id, second, 'abort')).toMatchObject({ error: 'NONE', producerEpoch: 2 })
  })

  it('that arrives late does not end the next transaction', () => {
    const first = d.begin(id)
    d.add(id, first, 0)
    const { producerEpoch = -1 } = d.end(id, first, 'commit') ?? {}
    d.writeMarkers()
    const second = { ...first, producerEpoch }
    d.add(id, second, 1)
    expect(d.end(id, first, 'commit')).toMatchObject({ error: 'PRODUCER_FENCED' })
    expect(state()).toBe('Ongoing')
  })

  it('bumps the epoch on an abort without a transaction, to fence late requests', () => {
    const producer = d.begin(id)
    expect(d.end(id, producer, 'abort')).toMatchObject({ error: 'NONE', producerEpoch: 1 })
    expect(state()).toBe('CompleteAbort')
    const next = { ...producer, producerEpoch: 1 }
    expect(d.end(id, next, 'abort')).toMatchObject({ error: 'NONE', producerEpoch: 2 })
  })

  it('moves on to another id once the epochs are used up', () => {
    const last = exhaust()
    d.add(id, last, 0)
    const next = { error: 'NONE', producerId: 1001, producerEpoch: 0 }
    expect(d.end(id, last, 'commit')).toEqual(next)
    expect(d.add(id, { producerId: 1001, producerEpoch: 0 }, 0)).toBe('CONCURRENT_TRANSACTIONS')
    expect(d.writeMarkers()).toMatchObject([{ producerId: 1000, producerEpoch: 32_767 }])
    expect(d.end(id, last, 'commit')).toEqual(next)
    expect(d.add(id, { producerId: 1001, producerEpoch: 0 }, 0)).toBe('NONE')
  })

  it('of a producer that was fenced is not answered as if it had aborted', () => {
    const old = d.begin(id)
    d.add(id, old, 0)
    d.init(id)
    expect(d.end(id, old, 'abort')).toMatchObject({ error: 'PRODUCER_FENCED' })
    d.writeMarkers()
    expect(d.end(id, old, 'abort')).toMatchObject({ error: 'PRODUCER_FENCED' })
  })
})

describe('a coordinator that takes over', () => {
  it('writes the markers of a commit that was decided but not completed', () => {
    const producer = d.begin(id)
    d.add(id, producer, 0, 1)
    d.end(id, producer, 'commit')
    d.fail()
    expect(state()).toBe('PrepareCommit')
    expect(d.writeMarkers()).toMatchObject([
      { isCommit: true, producerEpoch: 1, partitions: new Map([['t', new Set([0, 1])]]) },
    ])
    expect(d.end(id, producer, 'commit')).toMatchObject({ error: 'NONE', producerEpoch: 1 })
  })

  it('keeps a transaction open whose decision was not stored', () => {
    const producer = d.begin(id)
    d.add(id, producer, 0)
    d.holdWrites = true
    d.end(id, producer, 'commit')
    d.holdWrites = false
    d.fail()
    expect(state()).toBe('Ongoing')
    expect(d.end(id, producer, 'abort')).toMatchObject({ error: 'NONE' })
    expect(d.markers).toMatchObject([{ isCommit: false }])
  })

  it('completes a transaction that only lacked its CompleteCommit record', () => {
    const producer = d.begin(id)
    d.add(id, producer, 0)
    d.end(id, producer, 'commit')
    d.holdWrites = true
    d.writeMarkers()
    d.holdWrites = false
    d.fail()
    d.writeMarkers()
    expect(state()).toBe('CompleteCommit')
  })

  it('ignores written markers of another producer epoch', () => {
    const producer = d.begin(id)
    d.add(id, producer, 0)
    d.end(id, producer, 'commit')
    d.feed({
      type: 'markersWritten',
      transactionalId: id,
      producerId: 1000,
      producerEpoch: 0,
      partitions: new Map([['t', new Set([0])]]),
    })
    expect(state()).toBe('PrepareCommit')
  })
})

describe('expiration', () => {
  it('aborts a transaction that exceeds its timeout', () => {
    const producer = d.begin(id, { timeoutMs: 1_000 })
    d.add(id, producer, 0)
    d.nowMs += 999
    d.feed({ type: 'abortTimedOut' })
    expect(state()).toBe('Ongoing')
    d.nowMs += 1
    d.feed({ type: 'abortTimedOut' })
    expect(state()).toBe('PrepareAbort')
    d.writeMarkers()
    expect(state()).toBe('CompleteAbort')
    expect(d.init(id)).toMatchObject({ error: 'NONE', producerEpoch: 2 })
  })

  it('counts from the first partition of a transaction, also after a failover', () => {
    const producer = d.begin(id, { timeoutMs: 1_000 })
    d.nowMs += 5_000
    d.add(id, producer, 0)
    d.nowMs += 900
    d.add(id, producer, 1)
    d.fail()
    d.nowMs += 99
    d.feed({ type: 'abortTimedOut' })
    expect(state()).toBe('Ongoing')
    d.nowMs += 1
    d.feed({ type: 'abortTimedOut' })
    expect(state()).toBe('PrepareAbort')
  })

  it('removes an idle transactional id, but not one with an open transaction', () => {
    const producer = d.begin(id)
    d.begin('idle')
    d.add(id, producer, 0)
    d.nowMs += d.config.idExpirationMs
    d.feed({ type: 'removeExpired' })
    expect(d.known('idle')).toBeNull()
    expect(d.log.at(-1)?.value).toBeNull()
    expect(state()).toBe('Ongoing')
    d.fail()
    expect(d.known('idle')).toBeNull()
    expect(d.add('idle', producer, 0)).toBe('INVALID_PRODUCER_ID_MAPPING')
  })
})

describe('at the limit of memory', () => {
  const long = (letter: string) => letter.repeat(20_000)

  it('new ids are refused and known ones served, until some have expired', () => {
    d.limitMemory(100_000)
    const errors = ['a', 'b', 'c'].map((letter) => d.init(long(letter))?.error)
    expect(errors).toEqual(['NONE', 'NONE', 'COORDINATOR_NOT_AVAILABLE'])
    expect([d.log.length, d.nextProducerId]).toEqual([2, 1_002])
    d.nowMs += d.config.idExpirationMs
    const producer = d.begin(long('a'))
    expect(d.add(long('a'), producer, 0)).toBe('NONE')
    d.feed({ type: 'removeExpired' })
    expect(d.init(long('c'))?.error).toBe('NONE')
  })

  it('all stored ids are loaded, and count towards the limit at once', () => {
    for (const letter of ['a', 'b', 'c']) d.begin(long(letter))
    const stored = d.log.splice(0)
    d.limitMemory(100_000)
    d.fail()
    d.begin('early')
    d.log.push(...stored)
    d.fail()
    expect([d.init(long('c'))?.error, d.init('new')?.error]).toEqual([
      'NONE',
      'COORDINATOR_NOT_AVAILABLE',
    ])
  })
})
