// Chooses the preferred leader of each partition among its replicas: balances the number of leaders
// as evenly as possible, then their traffic or bytes without changing the numbers. Copies no data.

import { nearest, sortedBy } from './by-measure.ts'
import type { Item, Layout, Measure } from './layout.ts'

/**
 * As fractions of the mean: by how much two brokers may differ in what they lead, and how much an
 * exchange must gain. Traffic varies from minute to minute, which should not make a new plan.
 */
const tolerances = {
  sizeBytes: { gapMax: 0.05, gainMin: 0 },
  traffic: { gapMax: 0.1, gainMin: 0.002 },
}

/**
 * Passes leaderships along chains of brokers, from one that leads more to one that leads at least
 * two fewer, until no such chain exists. The distribution is then optimal (optimal semi-matchings,
 * Harvey and others, 2006).
 */
export function evenLeaders(layout: Layout): void {
  for (;;) {
    const order = [...layout.targets].sort((a, b) => leads(layout, b) - leads(layout, a) || a - b)
    if (!order.some((broker) => passLeadership(layout, broker))) return
  }
}

function leads(layout: Layout, broker: number): number {
  return layout.load(broker).led.size
}

interface Step {
  readonly item: Item
  readonly from: number
}

/**
 * Finds a chain that starts at this broker and passes leaderships along it; false when there is
 * none.
 */
function passLeadership(layout: Layout, start: number): boolean {
  const most = leads(layout, start)
  const targets = new Set(layout.targets)
  const cameBy = new Map<number, Step | null>([[start, null]])
  for (const broker of cameBy.keys()) {
    for (const item of layout.load(broker).led) {
      if (!item.isMovable) continue
      for (const next of item.replicas) {
        if (cameBy.has(next) || !targets.has(next)) continue
        cameBy.set(next, { item, from: broker })
        if (leads(layout, next) > most - 2) continue
        applyChain(layout, cameBy, next)
        return true
      }
    }
  }
  return false
}

function applyChain(layout: Layout, cameBy: ReadonlyMap<number, Step | null>, end: number): void {
  let to = end
  for (;;) {
    const step = cameBy.get(to)
    if (step === undefined || step === null) return
    layout.prefer(step.item, to)
    to = step.from
  }
}

/**
 * Swaps leaderships between two brokers as long as that balances their traffic. Without traffic,
 * the bytes stand for it.
 */
export function evenLeaderLoad(layout: Layout): void {
  const { targets } = layout
  const measure = layout.hasTraffic ? 'traffic' : 'sizeBytes'
  const sum = targets.reduce((total, id) => total + layout.load(id).asLeader[measure], 0)
  const mean = sum / Math.max(1, targets.length)
  for (let exchange = 0; exchange < layout.items.length; exchange++) {
    if (!exchangeOne(layout, measure, mean)) return
  }
}

function exchangeOne(layout: Layout, measure: Measure, mean: number): boolean {
  const { gapMax, gainMin } = tolerances[measure]
  const amountOf = (id: number) => layout.load(id).asLeader[measure]
  const order = [...layout.targets].sort((a, b) => amountOf(a) - amountOf(b) || a - b)
  for (const full of order.toReversed()) {
    for (const empty of order) {
      const gap = amountOf(full) - amountOf(empty)
      if (gap <= gapMax * mean) break
      const pair = bestExchange(layout, measure, { full, empty, gap, gainMin: gainMin * mean })
      if (pair === undefined) continue
      layout.prefer(pair.down, empty)
      layout.prefer(pair.up, full)
      return true
    }
  }
  return false
}

function bestExchange(
  layout: Layout,
  measure: Measure,
  { full, empty, gap, gainMin }: { full: number; empty: number; gap: number; gainMin: number },
): { down: Item; up: Item } | undefined {
  const canLead = (broker: number) => (item: Item) =>
    item.isMovable && item.replicas.includes(broker)
  const downs = sortedBy(measure, [...layout.load(full).led].filter(canLead(empty)))
  const ups = sortedBy(measure, [...layout.load(empty).led].filter(canLead(full)))
  let best: { down: Item; up: Item } | undefined
  let least = gap - gainMin
  for (const down of downs) {
    for (const up of nearest(measure, ups, down[measure] - gap / 2)) {
      const left = Math.abs(gap - 2 * (down[measure] - up[measure]))
      if (left >= least) continue
      best = { down, up }
      least = left
    }
  }
  return best
}
