// Compressed batches are validated in C if the native code is built, and those it rejects are
// rechecked in TypeScript. Both must agree on any damage to the records or the compressed stream,
// even when all checksums are correct.

import { batchField, batchHeaderBytes, updateCrc } from '@samsa/proto/record/batch'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { RecordError } from '@samsa/proto/record/record-error'
import { recompressed } from '@samsa/proto/record/repack'
import {
  decompressProduced,
  type ProduceRules,
  validateProduced,
} from '@samsa/proto/record/validate'
import { compressFrameSync } from 'lz4-napi'
import type { Random } from '../../simulation/shared/random.ts'
import { mutate, noise } from '../engine/mutate.ts'
import { BrokenPromiseError, type Target } from '../engine/target.ts'

const timestampMs = 1_700_000_000_000
const compressions = ['none', 'gzip', 'snappy', 'lz4', 'zstd'] as const
const decompressedBytesLimit = 64 * 1024
const words = ['"id":', '"customer"', 'order.created', '{', '}', ',', '0', '0000', '"name":"', '"']

export const packedBatches: Target = {
  name: 'packed-batches',
  shortRuns: 2_000,
  async open() {
    return {
      make: (random) => {
        const batch = packed(random)
        if (random.chance(0.3)) return batch
        const content = mutate(random, batch.subarray(batchHeaderBytes))
        return withLength(Buffer.concat([batch.subarray(0, batchHeaderBytes), content]))
      },
      run(input) {
        requireSameVerdict(input, { decompressedBytesMax: decompressedBytesLimit })
        const [timestampMin, timestampMax] = [timestampMs, timestampMs + 1_000]
        requireSameVerdict(input, {
          decompressedBytesMax: decompressedBytesLimit,
          keysRequired: true,
          timestampMin,
          timestampMax,
        })
      },
      close: () => Promise.resolve(),
    }
  },
}

function packed(random: Random): Buffer {
  const records = Array.from({ length: random.integer(1, 60) }, (_, index) => ({
    key: random.chance(0.05) ? null : Buffer.from(String(index)),
    value: random.chance(0.05) ? null : random.chance(0.1) ? noise(random, 300) : text(random),
    timestampMs: timestampMs + (random.chance(0.01) ? random.pick([-1, 2 ** 51]) : index),
    headers: random.chance(0.1) ? [{ key: 'h', value: random.pick([null, text(random)]) }] : [],
  }))
  const plain = encodeBatch(records)
  const content = plain.subarray(batchHeaderBytes)
  const inside = random.chance(0.3) ? mutate(random, content) : content
  const compression = random.pick(compressions)
  if (compression !== 'lz4' || random.chance(0.5)) {
    return recompressed(plain, inside, { compression, level: undefined })
  }
  // Adds content and block checksums, as Go clients do.
  const header = recompressed(plain, inside, { compression, level: undefined })
  const frame = compressFrameSync(inside, { contentChecksum: true, blockChecksums: true })
  return withLength(Buffer.concat([header.subarray(0, batchHeaderBytes), frame]))
}

function text(random: Random): Buffer {
  const parts = Array.from({ length: random.integer(0, 150) }, () => random.pick(words))
  return Buffer.from(parts.join(''))
}

function withLength(batch: Buffer): Buffer {
  batch.writeInt32BE(batch.length - batchField.leaderEpoch, batchField.batchLength)
  updateCrc(batch, 0)
  return batch
}

function requireSameVerdict(input: Buffer, rules: ProduceRules): void {
  const quick = verdict(input, (batch) => validateProduced(batch, rules))
  const whole = verdict(input, (batch) => decompressProduced(batch, rules))
  // A batch damaged beyond the size limit may be rejected with either error.
  const isPastLimit = quick === 'MESSAGE_TOO_LARGE' && whole === 'CORRUPT_MESSAGE'
  if (quick === whole || isPastLimit) return
  throw new BrokenPromiseError(`one way it is ${quick}, the other way ${whole}`)
}

/** The accepted batch, or the error. */
function verdict(input: Buffer, check: (batch: Buffer) => unknown): string {
  // An exactly sized buffer, so that a read past its end is detected.
  const batch = Buffer.from(new Uint8Array(input).buffer)
  try {
    check(batch)
    return batch.toString('latin1')
  } catch (error) {
    if (error instanceof RecordError) return error.kafkaError
    throw error
  }
}
