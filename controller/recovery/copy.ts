// A copy of the metadata outside of the quorum, as parts for a stream and as a file. Pure.
//
//   magic "SAMSAMC1" | CopyParts of proto/grpc/metadata-copies.proto | crc u32

import { crc32 } from 'node:zlib'
import { CopyHeader, type CopyHeaderInit, CopyPart } from '@samsa/proto/grpc/gen/metadata-copies'
import { MetadataRecordError } from '../errors.ts'
import { encodedSnapshot, imageOfSnapshot } from '../image/snapshot.ts'
import type { MetadataImage } from '../image.ts'

const magic = Buffer.from('SAMSAMC1')
/** About a millisecond of encoding. */
const partBytes = 16 * 1024

export interface MetadataCopy {
  readonly header: CopyHeader
  /** May be iterated more than once. */
  readonly records: Iterable<Buffer>
}

/** Its records are encoded when they are read. */
export function copyOf(image: MetadataImage, more: CopyHeaderInit): MetadataCopy {
  const { clusterId, recoveredAtMs, foundedAtMs, offset, topicsById } = image
  const topicCount = topicsById.size
  const header = { clusterId, recoveredAtMs, foundedAtMs, offset, topicCount, ...more }
  const records = offset < 0 ? [] : { [Symbol.iterator]: () => encodedSnapshot(image) }
  return { header: withDefaults(header), records }
}

export function withHeader(copy: MetadataCopy, changes: CopyHeaderInit): MetadataCopy {
  return { header: withDefaults({ ...copy.header, ...changes }), records: copy.records }
}

function withDefaults(header: CopyHeaderInit): CopyHeader {
  return CopyHeader.decode(CopyHeader.encode(header).finish())
}

export function imageOfCopy({ header, records }: MetadataCopy): MetadataImage {
  return imageOfSnapshot(records, header.offset, -1)
}

/**
 * Positive if `a` is the newer. Copies have only committed records, except imported ones: of those,
 * the log that would have won Kafka's next election is the newest.
 */
export function compareCopies(a: CopyHeader, b: CopyHeader): number {
  const byEpoch = a.isImported && b.isImported ? a.epoch - b.epoch : 0
  return a.recoveredAtMs - b.recoveredAtMs || byEpoch || a.offset - b.offset
}

export function* copyParts({ header, records }: MetadataCopy): Generator<Buffer, void> {
  yield CopyPart.encode({ header }).finish() as Buffer
  let part: Buffer[] = []
  let bytes = 0
  for (const record of records) {
    part.push(record)
    bytes += record.length
    if (bytes < partBytes) continue
    yield CopyPart.encode({ records: part }).finish() as Buffer
    part = []
    bytes = 0
  }
  if (part.length > 0) yield CopyPart.encode({ records: part }).finish() as Buffer
}

export function copyOfParts(parts: Buffer): MetadataCopy {
  const { header, records } = CopyPart.decode(parts)
  if (header === null) throw new MetadataRecordError('a copy of the metadata has no header')
  return { header, records }
}

/** Yields after each part, so that a large copy can be encoded in time slices. */
export function* encodeCopyFile(copy: MetadataCopy): Generator<void, Buffer, void> {
  const chunks: Buffer[] = [magic]
  let checksum = crc32(magic)
  for (const part of copyParts(copy)) {
    chunks.push(part)
    checksum = crc32(part, checksum)
    yield
  }
  const end = Buffer.alloc(4)
  end.writeUInt32BE(checksum)
  return Buffer.concat([...chunks, end])
}

export function decodeCopyFile(bytes: Buffer): MetadataCopy {
  if (!magic.equals(bytes.subarray(0, magic.length))) {
    throw new MetadataRecordError('it is no copy of the metadata, or a newer version wrote it')
  }
  if (bytes.readUInt32BE(bytes.length - 4) !== crc32(bytes.subarray(0, -4))) {
    throw new MetadataRecordError('the copy of the metadata is damaged')
  }
  return copyOfParts(bytes.subarray(magic.length, -4))
}
