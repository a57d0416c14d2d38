// Encodes the response to a Produce request of the fast path (produce-request.ts) without errors,
// versions 9 to 13, without the schema of proto/kafka/produce.ts. A property test compares the two.
// The size is known in advance, so the bytes are stored directly, without a `Writer`.

import type { Append } from '../../../../log/partition-log.ts'
import type { FastPathProduce } from './produce-request.ts'

const frameSizeBytes = 4
/** Size, correlation id, tagged fields; after the topics: throttle time, tagged fields. */
const fixedBytes = frameSizeBytes + 4 + 1 + 4 + 1
const partitionBytes = 33

/** Returns one chunk, size field included. `appends` are those of all batches, in request order. */
export function encodePlain(
  { correlationId, topics }: FastPathProduce,
  appends: readonly Append[],
): Buffer[] {
  let size = fixedBytes + countBytes(topics.length) + appends.length * partitionBytes
  for (const { named, batches } of topics) size += named.length + countBytes(batches.length) + 1
  const target = Buffer.allocUnsafe(size)
  let at = putInt32(target, 0, size - frameSizeBytes)
  at = putInt32(target, at, correlationId)
  target[at++] = 0
  at = putCount(target, at, topics.length)
  let next = 0
  for (const { named, batches } of topics) {
    target.set(named, at)
    at = putCount(target, at + named.length, batches.length)
    for (const { index } of batches) at = putPartition(target, at, index, appends[next++] as Append)
    target[at++] = 0
  }
  // No throttle time, no tagged fields.
  at = putInt32(target, at, 0)
  target[at] = 0
  return [target]
}

function putPartition(target: Buffer, start: number, index: number, append: Append): number {
  let at = putInt32(target, start, index)
  // No error.
  target[at++] = 0
  target[at++] = 0
  at = putInt64(target, at, append.baseOffset)
  at = putInt64(target, at, append.logAppendTimeMs)
  at = putInt64(target, at, append.logStartOffset)
  // No record errors, no message, no tagged fields.
  at = putCount(target, at, 0)
  target[at++] = 0
  target[at++] = 0
  return at
}

/** Two bytes hold 16,382 elements, far more than a plain request may have. */
function countBytes(count: number): number {
  return count + 1 < 0x80 ? 1 : 2
}

/** The length of a compact array: the count plus one, as a varint. */
function putCount(target: Buffer, at: number, count: number): number {
  const value = count + 1
  if (value < 0x80) {
    target[at] = value
    return at + 1
  }
  target[at] = value | 0x80
  target[at + 1] = value >>> 7
  return at + 2
}

/** Stores the low 32 bits. */
function putInt32(target: Buffer, at: number, value: number): number {
  target[at] = value >>> 24
  target[at + 1] = value >>> 16
  target[at + 2] = value >>> 8
  target[at + 3] = value
  return at + 4
}

function putInt64(target: Buffer, at: number, value: number): number {
  return putInt32(target, putInt32(target, at, Math.floor(value / 2 ** 32)), value)
}
