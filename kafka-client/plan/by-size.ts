// Sorts partitions by size and finds those near a given size, for the steps that balance bytes.

import type { Item } from './layout.ts'

/** Candidates returned by each lookup: several, as the nearest ones may not be movable. */
const nearbyMax = 16

/** Sorted by size, then by name, so that plans are deterministic. */
export function sortedBySize(items: readonly Item[]): Item[] {
  return [...items].sort(
    (a, b) =>
      a.partition.sizeBytes - b.partition.sizeBytes ||
      (a.partition.topic < b.partition.topic
        ? -1
        : Number(a.partition.topic > b.partition.topic)) ||
      a.partition.index - b.partition.index,
  )
}

/** The items closest to a size in a list sorted by size. */
export function nearSize(sorted: readonly Item[], sizeBytes: number): readonly Item[] {
  let low = 0
  let high = sorted.length
  while (low < high) {
    const middle = (low + high) >> 1
    if ((sorted[middle]?.partition.sizeBytes ?? 0) < sizeBytes) low = middle + 1
    else high = middle
  }
  return sorted.slice(Math.max(0, low - nearbyMax / 2), low + nearbyMax / 2)
}
