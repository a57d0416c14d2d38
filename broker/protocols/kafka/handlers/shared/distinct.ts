// Removes duplicates from a request: a name takes a few bytes, but its result may take megabytes,
// so repeated names must not multiply the response.

import { mapInTimeSlices } from '../../../../runtime/time-slices.ts'

export async function distinct<T>(
  items: readonly T[],
  keyOf: (item: T) => string | number,
): Promise<readonly T[]> {
  if (items.length < 2) return items
  const byKey = new Map<string | number, T>()
  await mapInTimeSlices(items, (item) => {
    const key = keyOf(item)
    if (!byKey.has(key)) byKey.set(key, item)
  })
  return [...byKey.values()]
}

/**
 * For requests that refuse duplicates: keeps at most two equal items, which is enough to detect
 * them.
 */
export async function atMostTwice<T>(
  items: readonly T[],
  keyOf: (item: T) => string,
): Promise<readonly T[]> {
  const counts = new Map<string, number>()
  const kept: T[] = []
  await mapInTimeSlices(items, (item) => {
    const key = keyOf(item)
    const count = (counts.get(key) ?? 0) + 1
    counts.set(key, count)
    if (count <= 2) kept.push(item)
  })
  return kept
}
