// Takes of single records from large batches: what they get, and what they read for it.

import { takenRecords } from '@samsa/broker/protocols/shared/taken-records'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { expect, it, vi } from 'vitest'
import { loaded, openSharePartitions } from '../../../../support/share-partition.ts'

const count = 500

async function start(compression: 'none' | 'gzip', isEnabled: boolean, isOrdered = false) {
  const opened = await openSharePartitions(
    { offsetReset: { type: 'earliest' }, isOrdered },
    { isEnabled },
  )
  const records = Array.from({ length: count }, (_, at) => {
    const bytes = Buffer.from(String(at))
    return {
      key: bytes,
      value: bytes,
      timestampMs: 1_000 + at,
      headers: [{ key: 'h', value: bytes }],
    }
  })
  await opened.partition.produce(count, encodeBatch(records, { compression }))
  const shares = await loaded(opened.sharePartitions)
  const allocate = vi.fn((sizeBytes: number) => Buffer.allocUnsafe(sizeBytes))
  const take = (recordsMax: number) =>
    shares.take({
      owner: 1,
      memberId: '',
      recordsMax,
      batchSize: recordsMax,
      isRecordLimited: true,
      maxBytes: 1 << 20,
      allocate,
      sendsFiles: false,
      isDecoded: true,
      isNeeded: () => true,
    })
  return { shares, take, allocate, records, log: opened.partition }
}

it.each([
  ['none', false, false],
  ['gzip', false, false],
  ['none', true, false],
  ['gzip', true, true],
] as const)('reads a batch once for all its takes (%s, queue %s, ordered %s)', async (...terms) => {
  const { shares, take, allocate, records } = await start(terms[0], terms[1], terms[2])
  let readCount: number | undefined
  for (let offset = 0; offset < 20; offset++) {
    const taken = await take(1)
    readCount ??= allocate.mock.calls.length
    expect(taken.batches.length).toBeLessThan(100)
    const expected = { records: [{ ...records[offset], offset }], deliveryCounts: [1] }
    expect(await takenRecords(shares, 1, taken)).toMatchObject(expected)
  }
  expect(allocate).toHaveBeenCalledTimes(readCount ?? 0)
})

it('also takes the records that have come since the read that is kept', async () => {
  const { take, log } = await start('none', true)
  await take(count)
  await log.produce(2)
  await take(1)
  await log.produce(1)
  expect((await take(2)).records).toBe(2)
})

it('gives back what a response has no room for', async () => {
  const { shares, take } = await start('gzip', false)
  const { records } = await takenRecords(shares, 1, await take(5), { records: 2, bytes: 1_000 })
  expect(records.map(({ offset }) => offset)).toEqual([0, 1])
  expect((await take(1)).ranges).toEqual([{ firstOffset: 2, lastOffset: 2, deliveryCount: 1 }])
})

it('finishes offsets whose records are not in their batch', async () => {
  const { shares, take, records } = await start('none', false)
  const taken = await take(3)
  const batches = encodeBatch([{ key: null, value: null, ...records[0], offset: 1 }])
  const found = await takenRecords(shares, 1, { ...taken, batches })
  expect([found.records.length, found.isDamaged, shares.deliveries?.locked]).toEqual([1, false, 1])
})
