// The stored batches of a share partition, in pages, so that a write copies only those that it
// changes. Pure and immutable.

import { mergeBatches } from './merge-batches.ts'
import type { StateBatch } from './persister.ts'

/** Ascending; no page is empty. */
export type BatchPages = readonly (readonly StateBatch[])[]

const pageBatchesDefault = 256

/** Has the same result as `mergeBatches`. */
export function mergePages(
  pages: BatchPages,
  changed: readonly StateBatch[],
  startOffset: number,
  { pageBatches = pageBatchesDefault } = {},
): BatchPages {
  const changes = mergeBatches([], changed, startOffset)
  const merged: (readonly StateBatch[])[] = []
  /** Adjacent pages that change, and the first of their changes. */
  let open: StateBatch[] = []
  let [from, to] = [0, 0]
  const close = () => {
    const batches = mergeBatches(open, changes.slice(from, to), startOffset)
    const size = Math.ceil(batches.length / Math.ceil(batches.length / pageBatches))
    for (let at = 0; at < batches.length; at += size) merged.push(batches.slice(at, at + size))
    open = []
    from = to
  }
  for (const page of pages) {
    const [first, last] = [page[0]?.firstOffset ?? 0, page.at(-1)?.lastOffset ?? 0]
    const before = to
    while ((changes[to]?.firstOffset ?? Infinity) <= last + 1) to++
    const isTouched = to > before || (changes[to - 1]?.lastOffset ?? -Infinity) >= first - 1
    // New batches at the end join the last page, and small pages their neighbours.
    const joins = page === pages.at(-1) || page.length < pageBatches / 4
    const isTooFew = open.length > 0 && open.length < pageBatches / 4
    if (isTouched || joins || isTooFew || first < startOffset) open.push(...page)
    else {
      if (open.length > 0) close()
      merged.push(page)
    }
  }
  to = changes.length
  close()
  return merged
}
