// Runs in tiny pages, compared with a plain array that has one cell per offset.

import { RunPages } from '@samsa/broker/queues/share-partition/run-pages'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'

interface Run {
  first: number
  last: number
  value: number
}

const rank = ({ value }: Run) => value
const step = fc.record({
  kind: fc.constantFrom('push', 'push', 'update', 'update', 'update', 'drop'),
  at: fc.nat(60),
  size: fc.integer({ min: 1, max: 9 }),
  value: fc.nat(3),
})

function absorb(run: Run, next: Run): boolean {
  if (run.value === next.value) run.last = next.last
  return run.value === next.value
}

it('has the fewest runs for its cells, and finds them by offset and by rank', async () => {
  const property = fc.property(fc.array(step, { maxLength: 60, size: 'max' }), (steps) => {
    const pages = new RunPages(absorb, 2)
    const cells: number[] = []
    let start = 0
    for (const { kind, at, size, value } of steps) {
      if (kind === 'push') {
        pages.push({ first: cells.length, last: cells.length + size - 1, value })
        cells.push(...Array.from({ length: size }, () => value))
      } else if (kind === 'update') {
        pages.update({ first: at, last: at + size - 1 }, (run) => (run.value = value))
        cells.fill(value, at, at + size)
      } else {
        pages.remove({ first: start, last: start + size - 1 }, () => undefined)
        start = Math.min(cells.length, start + size)
      }
      const runs: Run[] = []
      for (const [offset, cell] of [...cells.entries()].slice(start)) {
        const [before, run] = [runs.at(-1), { first: offset, last: offset, value: cell }]
        if (before === undefined || !absorb(before, run)) runs.push(run)
      }
      const found = [pages.all(), pages.count, pages.at(at), [...pages.select(rank)]]
      const atOffset = runs.find(({ last }) => last >= at)
      const wanted = [runs, runs.length, atOffset, runs.filter((run) => run.value === 0)]
      expect(JSON.stringify(found)).toBe(JSON.stringify(wanted))
      expect(pages.lowest(rank)).toBe(Math.min(...runs.map(rank)))
    }
  })
  await fc.assert(property, { numRuns: 100 })
})
