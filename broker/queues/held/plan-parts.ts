// Divides due delayed records into parts, one batch for each partition of their target topic: keyed
// records as a producer would, others to a partition with room. Pure. Records for one partition
// keep the order of their due times.

import type { DueRecord } from './due-search.ts'

export interface PlannedPart {
  readonly partition: number
  readonly offsets: readonly number[]
}

export interface Room {
  readonly partitionCount: number
  /** The partition for all records, whatever their keys; null if any may be used. */
  readonly only: number | null
  /** Partitions that cannot take another part now; the due records include none keyed to them. */
  readonly busy: readonly number[]
  /** The first partition to try for records without a key; the following ones come next. */
  readonly first: number
  /** Maximum total size of a part's records; a larger record is sent alone. */
  readonly bytesMax: number
  /** Maximum number of records in a part, for partitions that have such a limit. */
  readonly limits: ReadonlyMap<number, number>
}

interface Filling {
  readonly offsets: number[]
  bytes: number
  /** Set once a record does not fit, so that later records cannot overtake it. */
  isFull: boolean
}

/** Whether no partition that may be used can take another part now. */
export function isFull({ partitionCount, only, busy }: Room): boolean {
  return only === null ? busy.length >= partitionCount : busy.includes(only)
}

export function planParts(due: readonly DueRecord[], room: Room): PlannedPart[] {
  const { partitionCount, only, bytesMax, limits } = room
  const parts = new Map<number, Filling>()
  const put = (partition: number, { offset, sizeBytes }: DueRecord): boolean => {
    const part = parts.get(partition) ?? { offsets: [], bytes: 0, isFull: false }
    parts.set(partition, part)
    part.isFull ||= part.bytes > 0 && part.bytes + sizeBytes > bytesMax
    part.isFull ||= part.offsets.length >= (limits.get(partition) ?? Number.POSITIVE_INFINITY)
    if (part.isFull) return false
    part.offsets.push(offset)
    part.bytes += sizeBytes
    return true
  }
  const free = freePartitions(room)
  for (const entry of due) {
    if (only !== null) put(only, entry)
    else if (entry.keyHash !== null) put(entry.keyHash % partitionCount, entry)
    else while (free.length > 0 && !put(free[0] as number, entry)) free.shift()
  }
  const filled = [...parts].filter(([, { offsets }]) => offsets.length > 0)
  return filled.map(([partition, { offsets }]) => ({ partition, offsets }))
}

/** The partitions that are not busy, in order from `first` on. */
function freePartitions({ partitionCount, busy, first }: Room): number[] {
  const taken = new Set(busy)
  const all = Array.from({ length: partitionCount }, (_, index) => (first + index) % partitionCount)
  return all.filter((partition) => !taken.has(partition))
}
