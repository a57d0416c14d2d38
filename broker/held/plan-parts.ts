// Divides what is due among the partitions of the target: with a key where a producer would put it,
// without one where there is room. Pure. Records for one partition keep the order of their due
// times.

import type { DueRecord } from './hold-index.ts'

export interface PlannedPart {
  readonly partition: number
  readonly offsets: readonly number[]
}

export interface Room {
  readonly partitionCount: number
  /** Where all records go, whatever their keys; null: that is open. */
  readonly only: number | null
  /** Partitions that take nothing at the moment: nothing with a key for them is due. */
  readonly busy: readonly number[]
  /** Where records without a key go, if it is free; then to the next one. */
  readonly first: number
  /** Of the records of one part; a larger record goes alone. */
  readonly bytesMax: number
  /** By partition: the most records of its part, if there is a limit. */
  readonly limits: ReadonlyMap<number, number>
}

interface Filling {
  readonly offsets: number[]
  bytes: number
  /** Whatever comes later for this partition must not overtake. */
  isFull: boolean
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

/** All that are free, from the first on. */
function freePartitions({ partitionCount, busy, first }: Room): number[] {
  const taken = new Set(busy)
  const all = Array.from({ length: partitionCount }, (_, index) => (first + index) % partitionCount)
  return all.filter((partition) => !taken.has(partition))
}
