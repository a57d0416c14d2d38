// The keys and contents of a remote log's objects; the store adds checksums or encryption. Pure.
//
//   CLUSTER/TOPIC/PARTITION/data-OFFSET-SEQUENCE-RANDOM   batches | index | its length, int32
//   CLUSTER/TOPIC/PARTITION/page-SEQUENCE-RANDOM          entries of older data objects
//   CLUSTER/TOPIC/PARTITION/manifest-SEQUENCE-RANDOM      pages, later objects, the last state

import { epochStarts, type RemoteLog, type Span, spanFields } from '@samsa/controller/bucket/fields'
import { decodeVersioned, encodeVersioned } from '@samsa/proto/kafka/versioned'
import { type Decoded, message } from '@samsa/proto/wire/message'
import { array, bytes, int32, int64, string, tagged } from '@samsa/proto/wire/types'

const version = 0
const versions = { versions: '0', flexible: '0+' }

/** Of a data object, or of a page. They ascend, and leave gaps only where the log has some. */
export interface Entry extends Span {
  readonly key: string
  readonly baseOffset: number
  /** The keys that it takes to read all of it; '' stands for plain objects. Empty if not known. */
  readonly keyIds: string[]
}

const entries = array({
  key: string,
  baseOffset: int64,
  ...spanFields,
  keyIds: tagged(0, array(string)),
})

const page = message({ name: 'RemotePage', ...versions }, { objects: entries })

const manifest = message(
  { name: 'RemoteManifest', ...versions },
  {
    startOffset: int64,
    endOffset: int64,
    pages: entries,
    objects: entries,
    epochs: epochStarts,
    /** Records from here on may still wait for their delivery at the end. */
    heldFrom: int64,
    /** A snapshot at the end; empty if it is not known. */
    producers: bytes,
    /** Of the transactions that the last object leaves open, only these were aborted. */
    abortedProducers: array(int64),
  },
)

export type Manifest = Decoded<typeof manifest>
export type Contents = Pick<Manifest, 'pages' | 'objects'>

const index = message(
  { name: 'RemoteIndex', ...versions },
  {
    positions: array({ offset: int64, position: int32 }),
    /** All that overlap the object, wherever their markers are. */
    aborted: array({
      producerId: int64,
      firstOffset: int64,
      lastOffset: int64,
      lastStableOffset: int64,
    }),
  },
)

export type DataIndex = Decoded<typeof index>
export type DataObject = DataIndex & { readonly records: Buffer }

export const encodeManifest = (value: Manifest) => [encodeVersioned(manifest, value, version)]
export const decodeManifest = (content: Buffer) => decodeVersioned(manifest, content)

export function encodePage(objects: readonly Entry[]): Buffer[] {
  return [encodeVersioned(page, { objects }, version)]
}

export function decodePage(content: Buffer): Contents {
  return { pages: [], ...decodeVersioned(page, content) }
}

export function encodeData({ records, ...rest }: DataObject): Buffer[] {
  const encoded = encodeVersioned(index, rest, version)
  const length = Buffer.alloc(4)
  length.writeInt32BE(encoded.length)
  return [records, encoded, length]
}

export function decodeData(content: Buffer): DataObject {
  const end = content.length - 4 - content.readInt32BE(content.length - 4)
  return { records: content.subarray(0, end), ...decodeVersioned(index, content.subarray(end, -4)) }
}

export function emptyManifest(offset: number): Manifest {
  const offsets = { startOffset: offset, endOffset: offset, heldFrom: offset }
  const state = { epochs: [], producers: Buffer.alloc(0), abortedProducers: [] }
  return { ...offsets, pages: [], objects: [], ...state }
}

export function abortedBeyond(endOffset: number, aborted: Readonly<DataIndex['aborted']>) {
  return aborted.filter(({ lastOffset }) => lastOffset >= endOffset).map((txn) => txn.producerId)
}

export function spanOf(spans: readonly Span[]): Span {
  const sum = { endOffset: 0, bytes: 0, objectCount: 0, retainedMs: -1 }
  let maxTimestamp: Span['maxTimestamp'] = -1
  for (const span of spans) {
    sum.endOffset = span.endOffset
    sum.bytes += span.bytes
    sum.objectCount += span.objectCount
    sum.retainedMs = Math.max(sum.retainedMs, span.retainedMs)
    if (span.maxTimestamp > maxTimestamp) maxTimestamp = span.maxTimestamp
  }
  return { ...sum, maxTimestamp }
}

/** So that keys sort by their numbers. */
export const padded = (number: number) => String(number).padStart(16, '0')

/** `cluster` is a name in the bucket (controller/bucket/name.ts). */
export function folderOf(cluster: string, { folder }: Pick<RemoteLog, 'folder'>): string {
  return `${cluster}/${folder}/`
}

/** The cluster that has written the object. */
export function ownerOf(key: string): string {
  return key.slice(0, key.indexOf('/'))
}

/** Whether its manifest is still that of the cluster that it was restored from. */
export function isInherited(cluster: string, { manifest: key }: RemoteLog): boolean {
  return key !== '' && !key.startsWith(`${cluster}/`)
}

/** Null for a key that is not ours. `offset` is null for manifests and pages. */
export function parseKey(key: string): { sequence: number; offset: number | null } | null {
  const [, offset, sequence] = /\/(?:data-(\d{16})|page|manifest)-(\d{16})-[\w-]+$/.exec(key) ?? []
  if (sequence === undefined) return null
  return { sequence: Number(sequence), offset: offset === undefined ? null : Number(offset) }
}
