// The stored batches of a share partition, in pages, so that a write copies only those that it
// changes. Pure and immutable.

import { firstWhere } from '@samsa/base/search'
import { mergeBatches } from './merge-batches.ts'
import type { StateBatch } from './persister.ts'

/** Ascending; no page is empty. */
export type BatchPages = readonly (readonly StateBatch[])[]

const pageBatchesDefault = 128
const none: readonly StateBatch[] = []

/** Has the same result as `mergeBatches`. */
export function mergePages(
  pages: BatchPages,
  changed: readonly StateBatch[],
  startOffset: number,
  { pageBatches = pageBatchesDefault } = {},
): BatchPages {
  const merged = [...pages]
  const rewrite = (from: number, to: number, changes: readonly StateBatch[]) => {
    const batches = mergeBatches(none.concat(...merged.slice(from, to + 1)), changes, startOffset)
    merged.splice(from, to - from + 1, ...paged(batches, pageBatches))
  }
  if ((merged[0]?.[0]?.firstOffset ?? startOffset) < startOffset)
    rewrite(0, pageAt(merged, startOffset), [])
  // With their neighbours, which they may join.
  const spans: { from: number; to: number; changes: StateBatch[] }[] = []
  for (const change of mergeBatches([], changed, startOffset)) {
    const [at, to] = [pageAt(merged, change.firstOffset - 1), pageAt(merged, change.lastOffset + 1)]
    const from = at > 0 && (merged[at]?.length ?? 0) < pageBatches / 4 ? at - 1 : at
    const span = spans.at(-1)
    if (span === undefined || span.to < from) spans.push({ from, to, changes: [change] })
    else {
      span.to = to
      span.changes.push(change)
    }
  }
  // From the end, so that the positions of the others stay.
  for (const { from, to, changes } of spans.toReversed()) rewrite(from, to, changes)
  return merged
}

/** The last page that begins at the offset or before; else the first. */
function pageAt(pages: BatchPages, offset: number): number {
  return Math.max(0, firstWhere(pages, (page) => (page[0]?.firstOffset ?? offset) > offset) - 1)
}

/** Divides the items evenly among the fewest pages of at most this size. */
export function paged<Item>(items: readonly Item[], sizeMax: number): Item[][] {
  const size = Math.ceil(items.length / Math.ceil(items.length / sizeMax))
  const pages: Item[][] = []
  for (let at = 0; at < items.length; at += size) pages.push(items.slice(at, at + size))
  return pages
}
