// The ids and states of jobs in the index of a queue's partition.

import { fold } from '@samsa/broker/queues/held/fold'
import { HoldIndex } from '@samsa/broker/queues/held/hold-index'
import { type NoteKind, noteOf, notesBatch } from '@samsa/broker/queues/held/job-notes'
import { batchAttribute, setHoldBits } from '@samsa/proto/record/batch'
import { type BatchOptions, encodeBatch } from '@samsa/proto/record/batch-builder'
import { afterEach, beforeEach, expect, it } from 'vitest'

const questions = { firstMs: 0, intervalMs: 0, max: 0 }
let index: HoldIndex
beforeEach(() => void (index = new HoldIndex(':memory:')))
afterEach(() => index.close())

interface Folding {
  readonly batch?: BatchOptions
  readonly timestampMs?: number
  readonly isCompressing?: boolean
  readonly keptFromMs?: number
  readonly logStartOffset?: number
}

function add(id: string, more: Record<string, string> = {}, folding: Folding = {}): void {
  const { timestampMs = 100, isCompressing = false, keptFromMs = 0, logStartOffset = 0 } = folding
  const entries = Object.entries({ 'job-id': id, ...more })
  const headers = entries.map(([key, value]) => ({ key, value: Buffer.from(value) }))
  const options = { ...folding.batch, baseOffset: index.position.offset }
  const batch = encodeBatch([{ key: null, value: null, headers, timestampMs }], options)
  if ('x-delay-id' in more) setHoldBits(batch, 0, batchAttribute.holding)
  const ids = { isCompressing, nowMs: 1_000, keptFromMs }
  fold(index, batch, { isOwn: true, questions, ids, logStartOffset })
}

function note(kind: NoteKind, offset: number, logStartOffset = 0): void {
  const batch = notesBatch([noteOf(kind, offset, 'any')], 100)
  batch.writeBigInt64BE(BigInt(index.position.offset))
  fold(index, batch, { isOwn: true, questions, logStartOffset })
}

it('frees an id at a cancellation, unless a later job has taken it', () => {
  add('a')
  note('removed', 0)
  expect(index.jobIds.find('a')).toBeNull()
  add('a')
  note('removed', 0)
  expect(index.jobIds.find('a')).toEqual({ offset: 2, timeMs: 100 })
})

it('dates the purged jobs before any retention, and no others', () => {
  for (const id of 'abcde') add(id)
  note('removed', 2)
  const batch = notesBatch([{ ...noteOf('purged', 1, ''), attempt: 3 }], 100)
  batch.writeBigInt64BE(BigInt(index.position.offset))
  fold(index, batch, { isOwn: true, questions })
  const kept = { timeMs: 100 }
  const free = { timeMs: expect.toSatisfy((ms: number) => ms < 0) }
  expect(Array.from('abcde', (id) => index.jobIds.find(id))).toMatchObject([
    kept,
    free,
    null,
    free,
    kept,
  ])
})

it('has a delayed job until it is cancelled, also while it is on its way', () => {
  add('a', { 'x-delay-id': 'a', 'x-delay-ms': '5' })
  const part = { topicId: 't', partition: 0, isQuestion: false, producerId: 1, afterOffset: -1 }
  index.send({ ...part, offsets: [0] }, [], { atMs: 0, intervalMs: 0, max: 0 })
  expect(index.jobIds.find('a')).toMatchObject({ offset: 0, isOnItsWay: true })
  add('a')
  note('removed', 1)
  expect(index.jobIds.find('a')).toBeNull()
})

it('forgets an id only when it is old, and its record has left the log', () => {
  add('old and deleted')
  add('deleted', {}, { timestampMs: 600 })
  add('old')
  for (const id of ['x', 'y']) add(id, {}, { keptFromMs: 500, logStartOffset: 2 })
  const found = ['old and deleted', 'deleted', 'old'].map((id) => index.jobIds.find(id) !== null)
  expect(found).toEqual([false, true, true])
})

it('reads what the topic has compressed, and no transaction', () => {
  add('packed', {}, { batch: { compression: 'gzip' }, isCompressing: true })
  add('open', {}, { batch: { isTransactional: true, producerId: 1, producerEpoch: 0 } })
  expect([index.jobIds.find('packed'), index.jobIds.find('open')]).toMatchObject([
    { offset: 0 },
    null,
  ])
})

it('keeps the id and the state of an old job as long as the log has its last note', () => {
  const noted = () => index.jobStates.find({ ranges: [{ first: 0, last: 0 }] })
  add('slow')
  note('completed', 0)
  add('x', {}, { keptFromMs: 500, logStartOffset: 1 })
  note('completed', 2, 1)
  expect([index.jobIds.find('slow'), noted()]).toMatchObject([{ offset: 0 }, [{ notes: [1] }]])
  add('y', {}, { keptFromMs: 500, logStartOffset: 2 })
  note('completed', 4, 2)
  expect([index.jobIds.find('slow'), noted()]).toEqual([null, []])
})
