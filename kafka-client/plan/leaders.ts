// Chooses the preferred leader of each partition among its replicas: balances the number of leaders
// as evenly as possible, then their bytes without changing the numbers. Copies no data.

import { nearSize, sortedBySize } from './by-size.ts'
import type { Item, Layout } from './layout.ts'

/** The bytes that two brokers lead may differ by this fraction of the mean. */
const bytesTolerance = 0.05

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
 * Swaps leaderships of different sizes between two brokers as long as that balances their bytes.
 */
export function evenLeaderBytes(layout: Layout): void {
  const { targets } = layout
  const sumBytes = targets.reduce((sum, id) => sum + layout.load(id).leaderBytes, 0)
  const gapMaxBytes = (bytesTolerance * sumBytes) / Math.max(1, targets.length)
  for (let exchange = 0; exchange < layout.items.length; exchange++) {
    if (!exchangeOne(layout, gapMaxBytes)) return
  }
}

function exchangeOne(layout: Layout, gapMaxBytes: number): boolean {
  const bytesOf = (id: number) => layout.load(id).leaderBytes
  const order = [...layout.targets].sort((a, b) => bytesOf(a) - bytesOf(b) || a - b)
  for (const full of order.toReversed()) {
    for (const empty of order) {
      const gapBytes = bytesOf(full) - bytesOf(empty)
      if (gapBytes <= gapMaxBytes) break
      const pair = bestExchange(layout, { full, empty, gapBytes })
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
  { full, empty, gapBytes }: { full: number; empty: number; gapBytes: number },
): { down: Item; up: Item } | undefined {
  const canLead = (broker: number) => (item: Item) =>
    item.isMovable && item.replicas.includes(broker)
  const downs = sortedBySize([...layout.load(full).led].filter(canLead(empty)))
  const ups = sortedBySize([...layout.load(empty).led].filter(canLead(full)))
  let best: { down: Item; up: Item } | undefined
  let leastBytes = gapBytes
  for (const down of downs) {
    for (const up of nearSize(ups, down.partition.sizeBytes - gapBytes / 2)) {
      const movedBytes = down.partition.sizeBytes - up.partition.sizeBytes
      const left = Math.abs(gapBytes - 2 * movedBytes)
      if (left >= leastBytes) continue
      best = { down, up }
      leastBytes = left
    }
  }
  return best
}
