// Sorts the names in a partition's folder into segments, producer snapshots and leftovers. Pure.

import { temporarySuffix } from '../../disk/atomic-file.ts'
import { deletedSuffix, fileSuffix, parseOffsetFileName } from '../file-names.ts'

/** The names of a segment's files; null for an index that is missing. */
export interface SegmentNames {
  readonly baseOffset: number
  readonly log: string
  offsetIndex: string | null
  timeIndex: string | null
  transactionIndex: string | null
}

export interface LogListing {
  /** Ordered by offset. */
  readonly segments: readonly Readonly<SegmentNames>[]
  readonly snapshotOffsets: readonly number[]
  /** Files that were being written or awaited deletion, and indexes without a segment. */
  readonly leftovers: readonly string[]
}

export function listLog(names: readonly string[]): LogListing {
  const files = names.map(parseOffsetFileName)
  const segments = new Map<number, SegmentNames>()
  names.forEach((name, index) => {
    const file = files[index]
    if (file?.suffix === fileSuffix.log)
      segments.set(file.offset, withoutIndexes(file.offset, name))
  })
  const snapshotOffsets: number[] = []
  const leftovers: string[] = []
  names.forEach((name, index) => {
    const file = files[index]
    if (!file) {
      if (name.endsWith(deletedSuffix) || name.endsWith(temporarySuffix)) leftovers.push(name)
      return
    }
    const segment = segments.get(file.offset)
    if (file.suffix === fileSuffix.producerSnapshot) snapshotOffsets.push(file.offset)
    else if (segment === undefined) leftovers.push(name)
    else if (file.suffix === fileSuffix.offsetIndex) segment.offsetIndex = name
    else if (file.suffix === fileSuffix.timeIndex) segment.timeIndex = name
    else if (file.suffix === fileSuffix.transactionIndex) segment.transactionIndex = name
  })
  const ordered = [...segments.values()].sort((a, b) => a.baseOffset - b.baseOffset)
  return { segments: ordered, snapshotOffsets, leftovers }
}

function withoutIndexes(baseOffset: number, log: string): SegmentNames {
  return { baseOffset, log, offsetIndex: null, timeIndex: null, transactionIndex: null }
}
