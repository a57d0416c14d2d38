// What a producer may send: every field of a batch forged in turn, and the error for it.

import * as batch from '@samsa/proto/record/batch'
import { encodeBatch, type RecordInput } from '@samsa/proto/record/batch-builder'
import { encodeEndTransactionMarker } from '@samsa/proto/record/control-batch'
import { BadRecordsError, RecordError } from '@samsa/proto/record/record-error'
import { batchRecords } from '@samsa/proto/record/records'
import { type ProduceRules, validateProduced } from '@samsa/proto/record/validate'
import { describe, expect, it } from 'vitest'

const nowMs = 1_700_000_000_000
const records: RecordInput[] = [1, 2, 3].map((index) => ({
  key: Buffer.from(`key-${index}`),
  value: Buffer.from(`value-${index}`),
  timestampMs: nowMs + index,
}))

/** A valid batch, modified and given a matching checksum. */
function changed(change: (bytes: Buffer) => void, bytes = encodeBatch(records)): Buffer {
  change(bytes)
  batch.updateCrc(bytes, 0)
  return bytes
}

function errorOf(bytes: Buffer, rules?: ProduceRules): string {
  try {
    validateProduced(bytes, rules)
  } catch (error) {
    if (error instanceof RecordError) return `${error.kafkaError}: ${error.message}`
    throw error
  }
  return 'accepted'
}

function badRecordsOf(bytes: Buffer, rules: ProduceRules): BadRecordsError {
  try {
    validateProduced(bytes, rules)
  } catch (error) {
    if (error instanceof BadRecordsError) return error
    throw error
  }
  throw new Error('the batch was accepted')
}

describe('validateProduced', () => {
  it('accepts what the builder makes, in every compression', () => {
    for (const compression of ['none', 'gzip', 'snappy', 'lz4', 'zstd'] as const) {
      expect(errorOf(encodeBatch(records, { compression }))).toBe('accepted')
    }
  })

  it('accepts a batch of an idempotent and of a transactional producer', () => {
    const producer = { producerId: 0, producerEpoch: 0, baseSequence: 0 }
    expect(errorOf(encodeBatch(records, producer))).toBe('accepted')
    expect(errorOf(encodeBatch(records, { ...producer, isTransactional: true }))).toBe('accepted')
  })

  it('leaves a valid batch unchanged', () => {
    const bytes = encodeBatch(records)
    const before = bytes.toString('hex')
    validateProduced(bytes)
    expect(bytes.toString('hex')).toBe(before)
  })

  it('refuses a records field without a batch, with part of one, and with two', () => {
    const bytes = encodeBatch(records)
    expect(errorOf(Buffer.alloc(0))).toMatch(/^INVALID_RECORD: there is no record batch/)
    expect(errorOf(bytes.subarray(0, 60))).toMatch(/^CORRUPT_MESSAGE: 60 bytes/)
    expect(errorOf(bytes.subarray(0, -1))).toMatch(/^CORRUPT_MESSAGE: record batch claims/)
    expect(errorOf(Buffer.concat([bytes, bytes]))).toMatch(/^INVALID_RECORD: .* more than one/)
  })

  it('refuses other magics and lengths below a header', () => {
    const oldMagic = changed((bytes) => bytes.writeInt8(1, batch.batchField.magic))
    expect(errorOf(oldMagic)).toMatch(/^INVALID_RECORD: record batch has magic 1/)
    for (const length of [-(2 ** 31), -2, 0, 48]) {
      const bytes = encodeBatch(records)
      bytes.writeInt32BE(length, batch.batchField.batchLength)
      expect(errorOf(bytes)).toMatch(/^CORRUPT_MESSAGE: record batch has length/)
    }
    const longest = encodeBatch(records)
    longest.writeInt32BE(2 ** 31 - 1, batch.batchField.batchLength)
    expect(errorOf(longest)).toMatch(/^CORRUPT_MESSAGE: record batch claims 2147483659/)
  })

  it('refuses a batch in which any bit after the checksum differs', () => {
    const sound = encodeBatch(records)
    for (let position = batch.batchField.crc; position < sound.length; position++) {
      const bytes = Buffer.from(sound)
      bytes[position] = (bytes[position] ?? 0) ^ 0x10
      expect(errorOf(bytes)).toMatch(/^CORRUPT_MESSAGE: record batch has checksum/)
    }
  })

  it('accepts any leader epoch, which is outside the checksum', () => {
    const bytes = encodeBatch(records)
    batch.setLeaderEpoch(bytes, 0, 77)
    expect(errorOf(bytes)).toBe('accepted')
  })

  it('refuses control batches and header fields that only a broker may set', () => {
    const marker = encodeEndTransactionMarker(
      { type: 'commit', coordinatorEpoch: 0 },
      { producerId: 1, producerEpoch: 0, timestampMs: nowMs },
    )
    expect(errorOf(marker)).toMatch(/^INVALID_RECORD: a client must not write control/)
    const appendTime = encodeBatch(records, { logAppendTimeMs: nowMs })
    expect(errorOf(appendTime)).toMatch(/^INVALID_TIMESTAMP: a client must not set the timestamp/)
    const horizon = encodeBatch(records, { deleteHorizonMs: nowMs })
    expect(errorOf(horizon)).toMatch(/^INVALID_RECORD: a client must not set a delete horizon/)
    const offset = encodeBatch(records, { baseOffset: 7 })
    expect(errorOf(offset)).toMatch(/^INVALID_RECORD: record batch begins at offset 7/)
  })

  it('refuses compressions that Kafka does not define', () => {
    for (const id of [5, 6, 7]) {
      const bytes = changed((bytes) => bytes.writeInt16BE(id, batch.batchField.attributes))
      expect(errorOf(bytes)).toMatch(/^UNSUPPORTED_COMPRESSION_TYPE: /)
    }
  })

  it('refuses counts that do not fit the offsets or the records', () => {
    for (const count of [-(2 ** 31), -1, 0, 2, 4, 2 ** 31 - 1]) {
      const bytes = changed((bytes) => bytes.writeInt32BE(count, batch.batchField.recordCount))
      expect(errorOf(bytes)).toMatch(/^INVALID_RECORD: record batch claims/)
    }
    for (const count of [1, 2, 4, 2 ** 31 - 1]) {
      const bytes = changed((bytes) => {
        bytes.writeInt32BE(count, batch.batchField.recordCount)
        bytes.writeInt32BE(count - 1, batch.batchField.lastOffsetDelta)
      })
      expect(errorOf(bytes)).toBe(`INVALID_RECORD: the batch claims ${count}, holds 3`)
    }
  })

  it('refuses non-consecutive offsets within the batch', () => {
    const gap = records.map((record, index) => ({ ...record, offset: index * 2 }))
    const bytes = encodeBatch(gap, { lastOffset: 2 })
    expect(errorOf(bytes)).toBe('INVALID_RECORD: record 1 of the batch has offset 2')
  })

  it('refuses a missing or invalid producer id, epoch or sequence', () => {
    expect(errorOf(encodeBatch(records, { isTransactional: true }))).toMatch(/^INVALID_RECORD/)
    expect(errorOf(encodeBatch(records, { producerId: 5 }))).toMatch(/^INVALID_RECORD/)
    const noSequence = encodeBatch(records, { producerId: 5, producerEpoch: 0 })
    expect(errorOf(noSequence)).toMatch(/^INVALID_RECORD: .* no producer epoch or sequence/)
    const hugeId = changed((bytes) => bytes.writeInt32BE(2 ** 31 - 1, batch.batchField.producerId))
    expect(errorOf(hugeId)).toMatch(/^INVALID_RECORD: the producer id is out of range/)
  })

  it('refuses records that do not fill their length or the batch', () => {
    const first = batch.batchHeaderBytes
    const size = encodeBatch(records).readInt8(first)
    for (const length of [size - 2, size + 2, -2, 0, 126]) {
      const bytes = changed((bytes) => bytes.writeInt8(length, first))
      expect(errorOf(bytes)).toMatch(/^INVALID_RECORD: record \d of the batch/)
    }
  })

  it('refuses records without keys in a compacted topic, compressed or not', () => {
    const keyless = [...records, { key: null, value: null, timestampMs: nowMs }]
    for (const compression of ['none', 'lz4'] as const) {
      const bytes = encodeBatch(keyless, { compression })
      expect(errorOf(bytes)).toBe('accepted')
      expect(errorOf(bytes, { keysRequired: true })).toMatch(
        /^INVALID_RECORD: 1 of 4 .* needs a key/,
      )
    }
    expect(errorOf(encodeBatch(records), { keysRequired: true })).toBe('accepted')
  })

  it('refuses timestamps outside the bounds of the topic', () => {
    const min = { timestampMin: nowMs + 2 }
    const max = { timestampMax: nowMs + 2 }
    for (const compression of ['none', 'zstd'] as const) {
      expect(errorOf(encodeBatch(records, { compression }), min)).toMatch(/^INVALID_TIMESTAMP/)
      expect(errorOf(encodeBatch(records, { compression }), max)).toMatch(/^INVALID_TIMESTAMP/)
    }
    const within = { timestampMin: nowMs + 1, timestampMax: nowMs + 3 }
    expect(errorOf(encodeBatch(records), within)).toBe('accepted')
    const untimed = encodeBatch([{ key: null, value: null }])
    expect(errorOf(untimed, within)).toBe('accepted')
  })

  it('lists the records that caused a batch to be refused', () => {
    const times = [nowMs, -1, 5, nowMs, nowMs + 100]
    const mixed = times.map((timestampMs, index) => {
      const key = index === 3 ? null : Buffer.from('key')
      return { key, value: null, timestampMs }
    })
    const bounds = { timestampMin: nowMs - 10, timestampMax: nowMs + 10 }
    for (const compression of ['none', 'gzip', 'snappy', 'lz4', 'zstd'] as const) {
      const refused = badRecordsOf(encodeBatch(mixed, { compression }), {
        ...bounds,
        keysRequired: true,
      })
      expect(refused.kafkaError).toBe('INVALID_TIMESTAMP')
      expect(refused.records).toEqual([
        { index: 2, message: expect.stringContaining('timestamp 5 is not between') },
        { index: 3, message: expect.stringContaining('needs a key') },
        { index: 4, message: expect.stringContaining(`timestamp ${nowMs + 100} is not`) },
      ])
    }
    const keyless = badRecordsOf(encodeBatch(mixed), { keysRequired: true })
    expect(keyless.kafkaError).toBe('INVALID_RECORD')
    expect(keyless.records.map(({ index }) => index)).toEqual([3])
  })

  it('lists at most 1,000 bad records', () => {
    const many = Array.from({ length: 1500 }, () => ({ key: null, value: null }))
    const refused = badRecordsOf(encodeBatch(many), { keysRequired: true })
    expect(refused.records).toHaveLength(1000)
    expect(refused.message).toMatch(/^1500 of 1500/)
  })

  it.each([
    ['the first record’s', nowMs + 1],
    ['the last record’s', nowMs + 2],
    ['none', -1],
    ['far in the future', nowMs * 2],
  ])('corrects a max timestamp that is %s', (_, claimed) => {
    const unsorted = [1, 3, 2].map((index) => ({
      key: null,
      value: null,
      timestampMs: nowMs + index,
    }))
    for (const compression of ['none', 'gzip', 'snappy', 'lz4', 'zstd'] as const) {
      const sound = encodeBatch(unsorted, { compression })
      const bytes = changed(
        (bytes) => batch.writeInt64(bytes, claimed, batch.batchField.maxTimestamp),
        Buffer.from(sound),
      )
      expect(errorOf(bytes)).toBe('accepted')
      expect(bytes.toString('hex')).toBe(sound.toString('hex'))
    }
  })

  it('accepts timestamps over the whole 64-bit range', () => {
    const nanoseconds = 1_700_000_000_123_456_789n
    const [lowest, highest] = [-(2n ** 63n), 2n ** 63n - 1n]
    for (const times of [
      [nanoseconds, nanoseconds + 1n, nanoseconds - 1n],
      [nowMs, nanoseconds, -1],
      [lowest, highest, 0],
      [highest, lowest],
    ]) {
      const bytes = encodeBatch(
        times.map((timestampMs) => ({ key: null, value: null, timestampMs })),
      )
      const largest = times.reduce((one, other) => (one > other ? one : other))
      batch.writeInt64(bytes, 0, batch.batchField.maxTimestamp)
      batch.updateCrc(bytes, 0)
      validateProduced(bytes)
      expect(batch.maxTimestamp(bytes, 0)).toBe(largest)
      expect(Array.from(batchRecords(bytes), ({ timestampMs }) => timestampMs)).toEqual(times)
      expect(errorOf(bytes, { timestampMax: nowMs })).toMatch(/^INVALID_TIMESTAMP/)
    }
  })

  it('refuses a compressed batch that is corrupt or decompresses beyond the limit', () => {
    const damaged = changed(
      (bytes) => bytes.fill(0xff, batch.batchHeaderBytes),
      encodeBatch(records, { compression: 'gzip' }),
    )
    expect(errorOf(damaged)).toMatch(/^CORRUPT_MESSAGE: cannot decompr/)
    const large = [{ key: null, value: Buffer.alloc(100_000) }]
    for (const compression of ['gzip', 'snappy', 'lz4', 'zstd'] as const) {
      const packed = encodeBatch(large, { compression })
      expect(errorOf(packed, { decompressedBytesMax: 10_000 })).toMatch(/^MESSAGE_TOO_LARGE/)
    }
  })
})
