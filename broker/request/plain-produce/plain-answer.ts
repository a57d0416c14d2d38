// Encodes the response to a Produce request of the fast path (plain-request.ts) without errors,
// versions 9 to 13, without the schema of proto/kafka/produce.ts. A property test compares the two.

import { Writer } from '@samsa/proto/wire/writer'
import type { Append } from '../../log/partition-log.ts'
import type { PlainProduce } from './plain-request.ts'

const frameSizeBytes = 4
/** Initial buffer size: a response with one topic of a short name, and each partition in it. */
const answerBytes = 64
const partitionBytes = 33

/** Returns one chunk, size field included. `appends` are those of all batches, in request order. */
export function encodePlain(
  { correlationId, topics }: PlainProduce,
  appends: readonly Append[],
): Buffer[] {
  const writer = new Writer(answerBytes + appends.length * partitionBytes)
  writer.int32(0)
  writer.int32(correlationId)
  writer.unsignedVarint(0)
  writer.length(topics.length, true)
  let next = 0
  for (const { named, batches } of topics) {
    writer.bytes(named)
    writer.length(batches.length, true)
    for (const { index } of batches) writePartition(writer, index, appends[next++] as Append)
    writer.unsignedVarint(0)
  }
  // No throttle time, no tagged fields.
  writer.int32(0)
  writer.unsignedVarint(0)
  const chunks = writer.finish()
  Writer.patchInt32(chunks, 0, writer.size - frameSizeBytes)
  return chunks
}

function writePartition(writer: Writer, index: number, append: Append): void {
  writer.int32(index)
  writer.int16(0)
  writer.int64(append.baseOffset)
  writer.int64(append.logAppendTimeMs)
  writer.int64(append.logStartOffset)
  // No record errors, no message, no tagged fields.
  writer.length(0, true)
  writer.length(-1, true)
  writer.unsignedVarint(0)
}
