// proto/native, if built, accepts everything that clients write without a fallback. The fuzz target
// packed-batches checks that it accepts nothing else.

import { closeSync, openSync, readFileSync } from 'node:fs'
import { crc32, gzipSync } from 'node:zlib'
import { batchField, batchHeaderBytes } from '@samsa/proto/record/batch'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { compressionIds } from '@samsa/proto/record/compression/codecs'
import { native } from '@samsa/proto/record/native'
import { compressFrameSync } from 'lz4-napi'
import { compressSync as snappyRaw } from 'snappy'
import { describe, expect, it } from 'vitest'
import { expectFigure } from '../../../support/conformance/figures.ts'
import { batchOf, blockEnds } from '../../../support/lz4-blocks.ts'

const file = new URL('./kafka-4.3.1-batches.json', import.meta.url)
const golden = JSON.parse(readFileSync(file, 'utf8')) as { [name: string]: string }
const codecs = ['none', 'gzip', 'snappy', 'lz4', 'zstd'] as const
const mebibyte = 1024 * 1024
const records = Array.from({ length: 1_000 }, (_, index) => ({
  key: Buffer.from(`key-${index}`),
  value: Buffer.from(`{"id":${index},"name":"customer ${index % 77}"}`),
  timestampMs: 1_700_000_000_000 + ((index * 7) % 1_000),
}))
const plain = encodeBatch(records)
const content = plain.subarray(batchHeaderBytes)

const { checkRecords } = native

interface Rules {
  readonly decompressedBytesLimit?: number
  readonly timeMin?: number
  readonly timeMax?: number
  readonly keysRequired?: boolean
}

/** The largest record timestamp; NaN if the records are not accepted. */
function check(batch: Buffer, rules: Rules): number | undefined {
  const { decompressedBytesLimit = mebibyte, timeMin = -10, timeMax = 2 ** 40 } = rules
  return checkRecords?.(
    batch,
    decompressedBytesLimit,
    timeMin,
    timeMax,
    rules.keysRequired ?? false,
  )
}

const latest = (batch: Buffer) => check(batch, {})

function packed(like: Buffer, codec: number, content: Buffer): Buffer {
  const batch = Buffer.concat([like.subarray(0, batchHeaderBytes), content])
  batch.writeInt16BE(codec, batchField.attributes)
  return batch
}

// Without a compiler there is nothing to test.
describe.runIf(checkRecords !== undefined)('records are checked in C', () => {
  it.each(codecs)('as Kafka compresses them: %s', (codec) => {
    expect(latest(Buffer.from(golden[codec] ?? '', 'hex'))).toBe(3_000_000_000)
    if (codec === 'none') return
    expect(latest(Buffer.from(golden[`${codec}-large`] ?? '', 'hex'))).toBe(0)
  })

  it.each(codecs)('as Samsa compresses them: %s, up to the size limit', (compression) => {
    const batch = encodeBatch(records, { compression })
    expect(latest(batch)).toBe(999)
    expect(check(batch, { decompressedBytesLimit: content.length })).toBe(999)
    if (compression === 'none') return
    const tooMuch = check(batch, { decompressedBytesLimit: content.length - 1 })
    expect(tooMuch).toBe(Number.POSITIVE_INFINITY)
  })

  it('as Go and other clients compress them: LZ4 with checksums, raw snappy', () => {
    const checksums = { contentChecksum: true, blockChecksums: true }
    expect(latest(packed(plain, compressionIds.lz4, compressFrameSync(content, checksums)))).toBe(
      999,
    )
    expect(latest(packed(plain, compressionIds.snappy, snappyRaw(content)))).toBe(999)
  })

  // Java's reader refuses blocks that depend on earlier blocks.
  it.each([
    { blocks: 'stand alone', flags: 0x68, isTaken: true },
    { blocks: 'may depend on each other', flags: 0x48, isTaken: false },
  ])('in LZ4 frames with a content size, if blocks $blocks: $isTaken', ({ flags, isTaken }) => {
    const short = encodeBatch([{ key: null, value: Buffer.alloc(64, 'abcdefgh') }])
    const content = short.subarray(batchHeaderBytes)
    const size = Buffer.alloc(8)
    size.writeUInt32LE(content.length)
    const [first, second] = [content.subarray(0, -57), content.subarray(-57)]
    const rest = [[first.length, 0, 0, 0x80], first, [57, 0, 0, 0x80], second, [0, 0, 0, 0]]
    const taken = Array.from({ length: 256 }, (_, checksum) => {
      const header = [Buffer.from([4, 0x22, 0x4d, 0x18, flags, 0x40]), size, [checksum]]
      const frame = Buffer.concat([...header, ...rest].map((part) => Buffer.from(part)))
      return packed(short, compressionIds.lz4, frame)
    }).filter((batch) => !Number.isNaN(latest(batch)))
    expect(taken).toHaveLength(isTaken ? 1 : 0)
  })

  it.each(blockEnds)("but not an LZ4 block whose ending Java's readers refuse: %o", (end) => {
    expect(Number.isNaN(latest(batchOf(end)))).toBe(!end.isTaken)
  })

  it('but not accepted if truncated, in two frames, or against the topic rules', () => {
    const batch = encodeBatch(records, { compression: 'zstd' })
    const frame = batch.subarray(batchHeaderBytes)
    expect(latest(batch.subarray(0, -1))).toBeNaN()
    expect(latest(batch.subarray(0, 60))).toBeNaN()
    expect(latest(packed(plain, compressionIds.zstd, Buffer.concat([frame, frame])))).toBeNaN()
    expect(check(batch, { timeMax: 998 })).toBeNaN()
    expect(check(batch, { timeMin: 1 })).toBeNaN()
    const keyless = encodeBatch([{ key: null, value: null }])
    expect(check(keyless, { keysRequired: true })).toBeNaN()
    expect(check(keyless, {})).toBe(0)
  })

  it('and a snappy block that falsely claims a huge size is not accepted', () => {
    const claim = Buffer.from([0xff, 0xff, 0xff, 0xff, 0x07, 0x04, 0x61, 0x62])
    expect(latest(packed(plain, compressionIds.snappy, claim))).toBeNaN()
  })

  it('and the memory for a 256 MiB gzip bomb is released afterwards', () => {
    const size = 256 * mebibyte
    const bomb = packed(plain, compressionIds.gzip, gzipSync(Buffer.alloc(size), { level: 1 }))
    const before = process.memoryUsage.rss()
    expect(check(bomb, { decompressedBytesLimit: size })).toBeNaN()
    // The memory belongs to the C code, so only a measurement shows that it is returned.
    const keptMiB = (process.memoryUsage.rss() - before) / mebibyte
    console.log(`${keptMiB.toFixed(0)} MiB kept after unpacking ${size / mebibyte} MiB`)
    expectFigure(keptMiB, size / mebibyte / 2, 'MiB kept')
    expect(latest(encodeBatch(records, { compression: 'gzip' }))).toBe(999)
  })

  it('and invalid arguments throw a TypeError', () => {
    const call = checkRecords as unknown as (...args: unknown[]) => number
    expect(() => call(plain, mebibyte)).toThrow(TypeError)
    expect(() => call(plain, -1, 0, 0, false)).toThrow(TypeError)
    expect(() => call('text', 1, 0, 0, false)).toThrow(TypeError)
  })
})

describe.runIf(native.heldMs !== undefined)('native.heldMs', () => {
  it('grows by a million each time the thread waits', () => {
    const before = native.heldMs?.() ?? 0
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1)
    expect((native.heldMs?.() ?? 0) - before).toBeGreaterThanOrEqual(1_000_000)
  })

  it('also counts work shorter than a scheduler tick', () => {
    const bytes = Buffer.alloc(100_000)
    const times = Array.from({ length: 50 }, () => {
      crc32(bytes)
      return native.heldMs?.() ?? 0
    })
    expect(new Set(times).size).toBe(times.length)
  })
})

describe.runIf(native.readCached !== undefined)('a read from the page cache', () => {
  it.each([false, true])('writes nothing beyond its buffer (recent: %s)', (isRecent) => {
    const descriptor = openSync(file, 'r')
    const memory = Buffer.alloc(32)
    const read = (start: number, length: number, position = 0) =>
      native.readCached?.(descriptor, memory.subarray(8, 16), start, length, position, isRecent)
    expect([read(0, 9), read(1, 8), read(-1, 2), read(0, -1), read(0, 8, -1)]).toEqual([
      0, 0, 0, 0, 0,
    ])
    expect(memory).toEqual(Buffer.alloc(32))
    closeSync(descriptor)
  })
})
