// What a reader of single records sees of transactions.

import { decompressedRecords } from '@samsa/broker/protocols/grpc/batches-to-records'
import { batchOfRecords } from '@samsa/broker/protocols/grpc/records-to-batch'
import { encodeReadResponse } from '@samsa/broker/protocols/grpc/response-encoding'
import { ReadResponse } from '@samsa/proto/grpc/gen/storage'
import { type BatchOptions, encodeBatch } from '@samsa/proto/record/batch-builder'
import { encodeEndTransactionMarker } from '@samsa/proto/record/control-batch'
import { decodeRecords } from '@samsa/proto/record/records'
import { describe, expect, it } from 'vitest'

const batch = (baseOffset: number, value: string, options: BatchOptions = {}) =>
  encodeBatch([{ key: null, value: Buffer.from(value), timestampMs: 5 }], {
    baseOffset,
    ...options,
  })

const transactional = (producerId: number): BatchOptions => {
  return { producerId, producerEpoch: 0, baseSequence: 0, isTransactional: true }
}

const marker = (baseOffset: number, producerId: number, type: 'abort' | 'commit') =>
  encodeEndTransactionMarker(
    { type, coordinatorEpoch: 0 },
    { baseOffset, producerId, producerEpoch: 0, timestampMs: 5 },
  )

function valuesOf(
  batches: Buffer,
  aborted: readonly { producerId: number; firstOffset: number }[] | null,
): (string | undefined)[] {
  const options = { fromOffset: 0, endOffset: 1000, responseBytes: 1 << 20, aborted }
  return [...decompressedRecords(batches, options)].flatMap(({ content, nextOffset }) =>
    ReadResponse.decode(encodeReadResponse({ progress: { nextOffset }, content })).records.map(
      ({ value }) => value?.toString(),
    ),
  )
}

describe('unpacking', () => {
  const log = Buffer.concat([
    batch(0, 'plain'),
    batch(1, 'undone', transactional(7)),
    batch(2, 'done', transactional(8)),
    batch(3, 'undone too', transactional(7)),
    marker(4, 7, 'abort'),
    marker(5, 8, 'commit'),
    batch(6, 'again', transactional(7)),
    marker(7, 7, 'commit'),
  ])

  it('leaves out aborted transactions up to their marker, and all markers', () => {
    const aborted = [{ producerId: 7, firstOffset: 1 }]
    expect(valuesOf(log, aborted)).toEqual(['plain', 'done', 'again'])
  })

  it('includes records of aborted transactions for read_uncommitted', () => {
    expect(valuesOf(log, null)).toEqual(['plain', 'undone', 'done', 'undone too', 'again'])
  })

  it('preserves timestamps of the whole 64-bit range, in a form that appends accept', () => {
    const times = [-(2n ** 63n), -1, 5, 2 ** 53 - 1, 2n ** 53n, 1_700_000_000_123_456_789n]
    const stored = encodeBatch(
      times.map((timestampMs) => ({ key: null, value: null, timestampMs })),
    )
    const options = { fromOffset: 0, endOffset: 9, responseBytes: 1 << 20, aborted: null }
    const [{ content } = { content: Buffer.alloc(0) }] = decompressedRecords(stored, options)
    // A response carries its records in the same field as an append request.
    const taken = batchOfRecords(content, { batchBytesMax: 1 << 20, nowMs: 0 })
    expect(Array.from(decodeRecords(taken), ({ timestampMs }) => timestampMs)).toEqual(times)
  })

  it('returns no records for a lone transaction marker', () => {
    expect(valuesOf(marker(0, 7, 'abort'), [])).toEqual([])
  })
})
