// Sorts partitions by their size or traffic, and finds those near a given amount, for the steps
// that balance these.

import { firstWhere } from '@samsa/base/search'
import type { Item, Measure } from './layout.ts'

/** Candidates returned by each lookup: several, as the nearest ones may not be movable. */
const nearbyMax = 16

/** Sorted by the measure, then by name, so that plans are deterministic. */
export function sortedBy(measure: Measure, items: readonly Item[]): Item[] {
  return [...items].sort(
    (a, b) =>
      a[measure] - b[measure] ||
      (a.partition.topic < b.partition.topic
        ? -1
        : Number(a.partition.topic > b.partition.topic)) ||
      a.partition.index - b.partition.index,
  )
}

/** The items closest to an amount, in a list that is sorted by the measure. */
export function nearest(
  measure: Measure,
  sorted: readonly Item[],
  amount: number,
): readonly Item[] {
  const low = firstWhere(sorted, (item) => item[measure] >= amount)
  return sorted.slice(Math.max(0, low - nearbyMax / 2), low + nearbyMax / 2)
}
