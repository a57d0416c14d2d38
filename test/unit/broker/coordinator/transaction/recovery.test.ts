// A producer whose transaction took longer than its timeout aborts or asks for its next epoch, and
// goes on, unless it was replaced (KIP-360, KIP-588, KIP-890).

import { beforeEach, describe, expect, it } from 'vitest'
import { transactionRecord } from '../../../../../broker/coordinator/transaction/records.ts'
import { type Producer, TransactionDriver } from '../../../../support/transaction-driver.ts'

let d: TransactionDriver

beforeEach(() => {
  d = new TransactionDriver()
})

const id = 'tx'

/** Returns a producer whose transaction is aborted, with its markers still unwritten. */
function timeOut(): Producer {
  const producer = d.begin(id, { timeoutMs: 1_000 })
  d.add(id, producer, 0)
  d.nowMs += 1_000
  d.feed({ type: 'abortTimedOut' })
  expect(d.known(id)?.state).toBe('PrepareAbort')
  return producer
}

/** Advances the stored producer epoch to this value. */
function skipTo(producerEpoch: number): void {
  d.begin(id)
  const known = d.known(id)
  if (known === null) throw new Error('the producer that began is not known')
  d.log.push(transactionRecord({ ...known, producerEpoch }))
  d.fail()
}

const abortable = { error: 'TRANSACTION_ABORTABLE' }
const unknown = { error: 'UNKNOWN_PRODUCER_ID' }
const concurrent = { error: 'CONCURRENT_TRANSACTIONS' }
const fenced = { error: 'PRODUCER_FENCED' }

describe('a producer whose transaction timed out', () => {
  it('aborts it, and goes on with an epoch beyond that of the markers', () => {
    const producer = timeOut()
    expect(d.end(id, producer, 'abort')).toMatchObject(concurrent)
    expect(d.writeMarkers()).toMatchObject([{ producerEpoch: 1, isCommit: false }])
    const next = { error: 'NONE', producerId: 1000, producerEpoch: 2 }
    expect(d.end(id, producer, 'abort')).toEqual(next)
    expect(d.end(id, producer, 'abort')).toEqual(next)
    d.fail()
    expect(d.end(id, producer, 'abort')).toEqual(next)
    const later = { producerId: 1000, producerEpoch: 2 }
    expect(d.add(id, later, 0)).toBe('NONE')
    expect(d.end(id, producer, 'abort')).toMatchObject(fenced)
    expect(d.end(id, later, 'commit')).toMatchObject({ error: 'NONE', producerEpoch: 3 })
  })

  it('is told to abort if it commits, and that it is fenced if it writes', () => {
    const producer = timeOut()
    for (const _ of ['before the markers', 'after them']) {
      expect(d.end(id, producer, 'commit')).toMatchObject(abortable)
      expect(d.add(id, producer, 1)).toBe(fenced.error)
      expect(d.verify(id, producer, 0)).toMatchObject(fenced)
      d.writeMarkers()
    }
    expect(d.known(id)).toMatchObject({ state: 'CompleteAbort', producerEpoch: 1 })
  })

  it('gets its next epoch from InitProducerId, also on a retry after a failover', () => {
    const producer = timeOut()
    expect(d.init(id, { expected: producer })).toMatchObject(concurrent)
    d.fail()
    d.writeMarkers()
    const next = { error: 'NONE', producerId: 1000, producerEpoch: 2 }
    expect(d.init(id, { expected: producer })).toEqual(next)
    d.fail()
    expect(d.init(id, { expected: producer })).toEqual(next)
  })

  it('is fenced once a new producer has taken its transactional id', () => {
    const producer = timeOut()
    d.writeMarkers()
    expect(d.init(id)).toMatchObject({ error: 'NONE', producerEpoch: 2 })
    for (const version of [0, 2]) {
      expect(d.end(id, producer, 'abort', version)).toMatchObject(fenced)
      expect(d.end(id, producer, 'commit', version)).toMatchObject(fenced)
    }
    expect(d.add(id, producer, 0)).toBe(fenced.error)
    expect(d.init(id, { expected: producer })).toMatchObject(fenced)
  })

  it('cannot use its old epoch to fence a newer producer', () => {
    const producer = timeOut()
    d.writeMarkers()
    d.end(id, producer, 'abort')
    const other = d.begin(id)
    d.add(id, other, 0)
    expect(d.end(id, producer, 'abort')).toMatchObject(fenced)
    expect(d.init(id, { expected: producer })).toMatchObject(fenced)
    expect(d.known(id)?.state).toBe('Ongoing')
  })

  it.each([32_765, 32_766])('gets a new producer id on abort after epoch %i', (last) => {
    skipTo(last - 1)
    const producer = timeOut()
    expect(producer.producerEpoch).toBe(last)
    d.writeMarkers()
    const next = { error: 'NONE', producerId: 1001, producerEpoch: 0 }
    expect(d.end(id, producer, 'abort')).toEqual(next)
    expect(d.end(id, producer, 'abort')).toEqual(next)
    expect(d.add(id, { producerId: 1001, producerEpoch: 0 }, 0)).toBe('NONE')
    expect(d.init(id, { expected: producer })).toMatchObject(fenced)
  })

  it.each([32_765, 32_766])('gets a new id from InitProducerId after epoch %i', (last) => {
    skipTo(last - 1)
    const producer = timeOut()
    d.writeMarkers()
    const next = { error: 'NONE', producerId: 1001, producerEpoch: 0 }
    expect(d.init(id, { expected: producer })).toEqual(next)
    expect(d.init(id, { expected: producer })).toEqual(next)
  })
})

describe('a producer without KIP-890 epoch bumps whose transaction timed out', () => {
  beforeEach(() => {
    d.clientVersion = 0
  })

  it('aborts it, and keeps its epoch', () => {
    const producer = timeOut()
    expect(d.end(id, producer, 'abort')).toMatchObject(concurrent)
    d.fail()
    expect(d.writeMarkers()).toMatchObject([{ producerEpoch: 0, transactionVersion: 1 }])
    expect(d.end(id, producer, 'abort')).toEqual({ error: 'NONE', ...producer })
    d.fail()
    expect(d.end(id, producer, 'abort')).toEqual({ error: 'NONE', ...producer })
    expect(d.add(id, producer, 0)).toBe('NONE')
    expect(d.end(id, producer, 'commit')).toEqual({ error: 'NONE', ...producer })
  })

  it('is told that it is fenced if it commits or writes before it has aborted', () => {
    const producer = timeOut()
    for (const _ of ['before the markers', 'after them']) {
      expect(d.end(id, producer, 'commit')).toMatchObject(fenced)
      expect(d.add(id, producer, 1)).toBe(fenced.error)
      expect(d.verify(id, producer, 0)).toMatchObject(fenced)
      d.writeMarkers()
    }
    expect(d.end(id, producer, 'abort')).toEqual({ error: 'NONE', ...producer })
  })

  it('is told to abort instead if its client needs that, also by the next coordinator', () => {
    d.knowsAbortableError = true
    const producer = timeOut()
    for (const _ of ['before the markers', 'after them']) {
      d.fail()
      expect(d.end(id, producer, 'commit')).toMatchObject(unknown)
      expect(d.add(id, producer, 1)).toBe(unknown.error)
      expect(d.verify(id, producer, 0)).toMatchObject(abortable)
      d.writeMarkers()
    }
    expect(d.init(id, { expected: producer })).toMatchObject({ error: 'NONE', producerEpoch: 2 })
  })

  it('is fenced by the markers if partition verification is off', () => {
    d.config = { ...d.config, verifiesPartitions: false }
    d.knowsAbortableError = true
    const producer = timeOut()
    expect(d.writeMarkers()).toMatchObject([{ producerEpoch: 1 }])
    expect(d.end(id, producer, 'abort')).toMatchObject(unknown)
    expect(d.init(id, { expected: producer })).toMatchObject({ error: 'NONE', producerEpoch: 2 })
  })

  it('is fenced once a new producer has taken its transactional id', () => {
    const producer = timeOut()
    d.writeMarkers()
    expect(d.init(id)).toMatchObject({ error: 'NONE', producerEpoch: 2 })
    expect(d.end(id, producer, 'abort')).toMatchObject(fenced)
    expect(d.add(id, producer, 0)).toBe(fenced.error)
  })
})

it('a late request from an epoch that has been superseded is fenced', () => {
  d.clientVersion = 0
  const first = d.begin(id)
  const second = { producerId: 1000, producerEpoch: 1 }
  expect(d.init(id, { expected: first })).toMatchObject(second)
  d.add(id, second, 0)
  d.end(id, second, 'abort')
  d.writeMarkers()
  expect(d.end(id, first, 'abort')).toMatchObject(fenced)
  expect(d.init(id, { expected: first })).toMatchObject(fenced)
  expect(d.add(id, second, 0)).toBe('NONE')
})

it('EndTxn with epoch -1 is fenced', () => {
  const producer = d.begin(id)
  d.add(id, producer, 0)
  d.end(id, producer, 'abort', 0)
  d.writeMarkers()
  expect(d.end(id, { ...producer, producerEpoch: -1 }, 'abort')).toMatchObject(fenced)
  expect(d.add(id, producer, 0)).toBe('NONE')
})
