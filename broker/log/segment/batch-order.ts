// Detects damage that has raised a batch's base offset, which the checksum does not cover. It looks
// like a gap that compaction left, but the batch then reaches into the offsets of the next one.

import { baseOffset, batchHeaderBytes, batchSize, lastOffset } from '@samsa/proto/record/batch'
import type { Segment } from './segment.ts'
import type { SegmentRead } from './segment-reader.ts'

/** `following`: the segment after the one that was read, if there is one. */
export async function overlapsNext(
  { records, endPosition }: SegmentRead,
  { segment, following }: { readonly segment: Segment; readonly following: Segment | undefined },
): Promise<boolean> {
  if (records.length === 0) return false
  let last = -1
  for (let at = 0; at < records.length; at += batchSize(records, at)) {
    if (baseOffset(records, at) <= last) return true
    last = lastOffset(records, at)
  }
  if (following !== undefined && following.baseOffset <= last) return true
  if (endPosition + batchHeaderBytes > segment.writtenBytes) return false
  const header = Buffer.alloc(batchHeaderBytes)
  await segment.file.use((file) => file.read(header, 0, header.length, endPosition))
  return baseOffset(header, 0) <= last
}
