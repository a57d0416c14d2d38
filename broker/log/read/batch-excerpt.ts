// Reads a range of bytes from a stored batch without the rest of it, for a reader that knows where
// its records lie. Checks nothing but bounds: the batch's checksum does not hold for an excerpt.

import {
  batchField,
  batchHeaderBytes,
  batchLengthOverheadBytes,
  batchSize,
  lastOffset,
} from '@samsa/proto/record/batch'
import type { Excerpt } from '../partition-log.ts'
import type { Segment } from '../segment/segment.ts'

/** With the default index.interval.bytes, each batch starts this close to an index entry. */
const searchedBytes = 4096 + batchHeaderBytes

export async function readExcerpt(segment: Segment, excerpt: Excerpt): Promise<Buffer | null> {
  const { position } = await segment.offsetIndex.lookup(excerpt.lastOffset)
  if (position < 0) return null
  return segment.file.use(async (file) => {
    const near = Buffer.allocUnsafe(searchedBytes)
    const count = await file.read(near, 0, searchedBytes, position)
    const at = findHeader(near.subarray(0, count), excerpt.lastOffset)
    if (at < 0 || batchHeaderBytes + excerpt.end > batchSize(near, at)) return null
    const size = excerpt.end - excerpt.start
    const batch = Buffer.allocUnsafe(batchHeaderBytes + size)
    near.copy(batch, 0, at, at + batchHeaderBytes)
    batch.writeInt32BE(batch.length - batchLengthOverheadBytes, batchField.batchLength)
    const from = position + at + batchHeaderBytes + excerpt.start
    return (await file.read(batch, batchHeaderBytes, size, from)) === size ? batch : null
  })
}

function findHeader(bytes: Buffer, requestedLastOffset: number): number {
  for (let at = 0; at + batchHeaderBytes <= bytes.length; at += batchSize(bytes, at)) {
    if (batchSize(bytes, at) < batchHeaderBytes) break
    if (lastOffset(bytes, at) === requestedLastOffset) return at
  }
  return -1
}
