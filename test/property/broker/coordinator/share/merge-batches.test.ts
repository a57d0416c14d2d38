// Merged batches compared with a plain array that has one cell per offset.

import { type BatchPages, mergePages } from '@samsa/broker/coordinator/share/batch-pages'
import { mergeBatches } from '@samsa/broker/coordinator/share/merge-batches'
import type { StateBatch } from '@samsa/broker/coordinator/share/persister'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'

const offsets = 40

const batch = fc
  .record({
    firstOffset: fc.nat(offsets - 1),
    length: fc.integer({ min: 1, max: 12 }),
    deliveryState: fc.constantFrom(0 as const, 2 as const, 3 as const, 4 as const),
    deliveryCount: fc.nat(3),
    dueMs: fc.nat(1),
  })
  .map(({ firstOffset, length, ...rest }): StateBatch => {
    return { firstOffset, lastOffset: Math.min(offsets, firstOffset + length) - 1, ...rest }
  })
const startOffset = fc.integer({ min: -1, max: offsets })

/** An offset's delivery count, state and due time as one number; the higher rank wins. */
const rank = ({ deliveryCount, deliveryState, dueMs = 0 }: StateBatch) =>
  deliveryCount * 100 + deliveryState * 10 + dueMs

function cellsOf(batches: readonly StateBatch[], start: number): (number | undefined)[] {
  const cells = Array.from<number | undefined>({ length: offsets })
  for (const each of batches) {
    for (let offset = each.firstOffset; offset <= each.lastOffset; offset++) {
      if (offset >= start) cells[offset] = Math.max(cells[offset] ?? 0, rank(each))
    }
  }
  return cells
}

it('merges into the fewest batches that keep the winning state of each offset', async () => {
  await fc.assert(
    fc.property(fc.array(batch), fc.array(batch), startOffset, (before, changed, start) => {
      const stored = mergeBatches([], before, -1)
      const merged = mergeBatches(stored, changed, start)
      expect(cellsOf(merged, -1)).toEqual(cellsOf([...before, ...changed], start))
      for (const [index, next] of merged.entries()) {
        expect(next.lastOffset).toBeGreaterThanOrEqual(next.firstOffset)
        const previous = merged[index - 1]
        if (previous === undefined) continue
        expect(next.firstOffset).toBeGreaterThan(previous.lastOffset)
        const isNeighbour = next.firstOffset === previous.lastOffset + 1
        expect(isNeighbour && rank(next) === rank(previous)).toBe(false)
      }
    }),
    { numRuns: 2_000 },
  )
})

it('has the same result in pages', async () => {
  const spread = fc.tuple(batch, fc.nat(4)).map(([one, part]) => {
    const by = part * offsets
    return { ...one, firstOffset: one.firstOffset + by, lastOffset: one.lastOffset + by }
  })
  const writes = fc.array(fc.array(spread, { maxLength: 4 }), { maxLength: 40, size: 'max' })
  const property = fc.property(writes, fc.constantFrom(1, 2, 8), (all, pageBatches) => {
    let pages: BatchPages = []
    for (const [start, changed] of all.entries()) {
      const whole = mergeBatches(pages.flat(), changed, start)
      pages = mergePages(pages, changed, start, { pageBatches })
      expect(JSON.stringify(pages.flat())).toBe(JSON.stringify(whole))
    }
  })
  await fc.assert(property, { numRuns: 100 })
})
