// Identifies a prefix of a segment without reading its records: by a checksum of its index entries
// and of its last batch's header. As in replication, a batch's offset and leader epoch determine
// all batches before it.

import { batchField, batchHeaderBytes } from '@samsa/proto/record/batch'
import { crc32c } from '@samsa/proto/record/crc32c'
import { scanChunkBytes } from '../limits.ts'
import type { LogFile } from '../segment/open-files.ts'
import type { Segment, SegmentPrefix } from '../segment/segment.ts'
import { scanBatches } from '../segment/segment-scan.ts'

/** Null if the files have no such prefix. */
export async function fingerprintOf(
  segment: Segment,
  prefix: SegmentPrefix,
  lastBatchPosition: number,
): Promise<number | null> {
  if (prefix.baseOffset !== segment.baseOffset) return null
  if (prefix.sizeBytes > segment.writtenBytes || lastBatchPosition >= prefix.sizeBytes) return null
  let checksum = 0
  const scan = await scanBatches({
    file: segment.file,
    from: lastBatchPosition,
    to: prefix.sizeBytes,
    nextOffset: segment.baseOffset,
    checkCrc: true,
    onBatch: (buffer, at) => {
      // Without the batch's own checksum, which would tell something about encrypted records.
      checksum = crc32c(buffer, at, at + batchField.crc, checksum)
      checksum = crc32c(buffer, at + batchField.attributes, at + batchHeaderBytes, checksum)
    },
  })
  if (scan.position !== prefix.sizeBytes) return null
  const indexes = [
    [segment.offsetIndex.entries, prefix.offsetEntries],
    [segment.timeIndex.entries, prefix.timeEntries],
    [segment.transactionIndex, prefix.transactionEntries],
  ] as const
  for (const [index, count] of indexes) {
    if (count > index.count) return null
    for await (const piece of piecesOf(index.file, count * index.entryBytes)) {
      checksum = crc32c(piece, 0, piece.length, checksum)
    }
  }
  return checksum
}

async function* piecesOf(file: LogFile, sizeBytes: number): AsyncGenerator<Buffer> {
  const buffer = Buffer.allocUnsafe(Math.min(sizeBytes, scanChunkBytes))
  for (let position = 0; position < sizeBytes; position += buffer.length) {
    const length = Math.min(buffer.length, sizeBytes - position)
    yield buffer.subarray(0, await file.use((open) => open.read(buffer, 0, length, position)))
  }
}
