// What a leader stores, and refuses, of the records for a topic with queue features.

import { type BatchCheck, checkBatch } from '@samsa/broker/log/append/batch-check'
import type { LogConfig } from '@samsa/broker/log/log-config'
import { withoutHeld } from '@samsa/broker/log/read/held-records'
import {
  baseSequence,
  compressionId,
  hasKeyedNames,
  isHolding,
  isTransactional,
  producerId,
} from '@samsa/proto/record/batch'
import { checkCrc } from '@samsa/proto/record/batches'
import { compressionIds } from '@samsa/proto/record/compression/codecs'
import { decodeRecords } from '@samsa/proto/record/records'
import { describe, expect, it } from 'vitest'
import { logConfig } from '../../../../support/disk/log-fixture.ts'
import { type QueueRecord, queueBatch, startMs } from '../../../../support/queue-records.ts'

const off: LogConfig = { ...logConfig, holdsRecords: true, deliveryDelayMaxMs: 1e9 }
const queue: LogConfig = { ...off, queue: { ...off.queue, isEnabled: true } }
const later: LogConfig = { ...off, deliveryTarget: 'jobs', messageTimestampType: 'LogAppendTime' }

const check = (config: LogConfig, batch: Buffer, more: Partial<BatchCheck> = {}) =>
  checkBatch(batch, { origin: 'client', config, nowMs: startMs, ...more })
const terms = (target: LogConfig | null) => ({ target })
const batchWith = (...all: NonNullable<QueueRecord['headers']>[]) =>
  queueBatch(all.map((headers) => ({ headers })))
const headersIn = (batch: Buffer) =>
  Array.from(decodeRecords(batch), ({ headers }) =>
    Object.fromEntries(headers.map(({ key, value }) => [key, String(value)])),
  )

function refusalOf(config: LogConfig, batch: Buffer, more: Partial<BatchCheck> = {}): unknown {
  try {
    return check(config, batch, more)
  } catch (error) {
    return error
  }
}

describe('queue headers', () => {
  it('are stored in plain form, in a batch that is otherwise the same', () => {
    const records = [
      { value: 'a', timestampMs: startMs - 7 },
      { value: 'b', headers: { 'x-ttl-ms': '500.0', 'x-priority': '10' } },
    ]
    const producer = { producerId: 7, producerEpoch: 1, baseSequence: 3, isTransactional: true }
    const stored = check(queue, queueBatch(records, { ...producer, compression: 'lz4' }))
    checkCrc(stored, 0)
    expect(headersIn(stored)).toEqual([{}, { 'x-ttl-ms': '500', 'x-priority': '9' }])
    expect([...decodeRecords(stored)]).toMatchObject([
      { value: Buffer.from('a'), timestampMs: startMs - 7 },
      { value: Buffer.from('b'), timestampMs: startMs },
    ])
    expect([producerId(stored, 0), baseSequence(stored, 0)]).toEqual([7, 3])
    expect(isTransactional(stored, 0)).toBe(true)
    expect(compressionId(stored, 0)).toBe(compressionIds.lz4)
  })

  it('hold a record back however they are written', () => {
    const inAnHour = String(startMs / 1000 + 3600)
    const batch = batchWith({ 'X-Delay-Ms': '5' }, { 'x-deliver-at': inAnHour }, { a: 'b' })
    expect(headersIn(withoutHeld(check(queue, batch)))).toEqual([{ a: 'b' }])
  })

  it('are refused with each record and its reason', () => {
    const batch = batchWith({}, { 'x-ttl-ms': 'soon' }, {}, { 'x-delay-ms': '2000000000' })
    const records = [
      { index: 1, message: expect.stringContaining('x-ttl-ms is "soon"') },
      { index: 3, message: expect.stringContaining('delivery.delay.max.ms') },
    ]
    for (const config of [queue, later]) {
      expect(refusalOf(config, batch)).toMatchObject({
        kafkaError: 'INVALID_RECORD',
        message: expect.stringContaining('record 1 of the batch: x-ttl-ms'),
        cause: { records },
      })
    }
  })

  it('are not read on other topics, and stay as they are in copies of stored records', () => {
    const odd = { 'X-Delay-Ms': '5', 'x-ttl-ms': '500.0', 'x-priority': 'high' }
    expect(check(logConfig, batchWith(odd))).toEqual(batchWith(odd))
    expect(check(queue, batchWith(odd), { isCopy: true })).toEqual(batchWith(odd))
  })

  it("replace by name beside an application's own x-created-at", () => {
    const own = { 'x-delay-id': 'a', 'x-created-at': '2020-01-01' }
    expect(isHolding(check(queue, batchWith(own)), 0)).toBe(true)
    const delivered = { ...own, 'x-deliver-at': String(startMs - 1) }
    expect(isHolding(check(queue, batchWith(delivered)), 0)).toBe(false)
  })
})

describe('queue.enable=false', () => {
  it.each([{ 'x-delay-ms': '5' }, { 'x-half-id': 'a' }])('refuses %j', (headers) => {
    expect(() => check(off, batchWith(headers))).toThrow('set queue.enable=true')
  })

  it('holds cancels and decisions back, and reads no other header', () => {
    const other = { 'x-priority': 'high' }
    const batch = batchWith({ 'x-delay-id': 'a', 'x-delay-cancel': '' }, other, {
      'x-half-commit': 'b',
    })
    expect(headersIn(withoutHeld(check(off, batch)))).toEqual([other])
  })
})

describe('a record that is accepted for later', () => {
  const delayed = (bytes: number) => ({ value: 'x'.repeat(bytes), headers: { 'x-delay-ms': '5' } })
  const tooLarge = { kafkaError: 'MESSAGE_TOO_LARGE', cause: { records: [{ index: 0 }] } }

  it('fits its own topic with the headers of its delivery, to the byte', () => {
    const headers = { 'x-deliver-at': String(startMs + 5), 'x-created-at': String(startMs) }
    const maxMessageBytes = queueBatch([{ ...delayed(900), headers }]).length
    const small = { ...queue, maxMessageBytes }
    expect(isHolding(check(small, queueBatch([delayed(900)])), 0)).toBe(true)
    expect(refusalOf(small, queueBatch([delayed(901)]))).toMatchObject(tooLarge)
  })

  it('fits its target, in the compression that it is stored with there', () => {
    const target = { ...logConfig, maxMessageBytes: 1_000 }
    const packed = () => queueBatch([delayed(5_000)], { compression: 'gzip' })
    const undelayed = queueBatch([{ value: 'x'.repeat(920) }])
    expect(refusalOf(later, undelayed, { hold: terms(target) })).toMatchObject(tooLarge)
    expect(refusalOf(later, packed(), { hold: terms(target) })).toBeInstanceOf(Buffer)
    const unpacking = terms({ ...target, compressionType: 'uncompressed' })
    expect(refusalOf(later, packed(), { hold: unpacking })).toMatchObject(tooLarge)
  })

  it('has a key if its target is compacted; a cancel needs none', () => {
    const hold = terms({ ...logConfig, cleanupPolicy: { compact: true, delete: false } })
    const batch = batchWith({ 'x-delay-id': 'a', 'x-delay-cancel': '1' }, {})
    expect(refusalOf(later, batch, { hold })).toMatchObject({
      cause: { records: [{ index: 1, message: expect.stringContaining('needs a key') }] },
    })
  })
})

it('marks names as counting per key', () => {
  const named = () => batchWith({ 'x-half-id': 'a' })
  for (const config of [queue, later]) {
    const stored = check(config, named(), { hold: terms(null) })
    checkCrc(stored, 0)
    expect(hasKeyedNames(stored, 0)).toBe(true)
    expect(hasKeyedNames(withoutHeld(stored), 0)).toBe(config === later)
  }
})
