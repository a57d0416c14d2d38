// Chooses the brokers of each partition: removes replicas from brokers that may not hold any, sets
// the replication factor, spreads replicas over racks and machines, then balances their number and,
// as far as possible, their traffic and bytes. Each step makes as few changes as it can.

import { nearest, sortedBy } from './by-measure.ts'
import type { Item, Layout, Measure } from './layout.ts'
import { PlanError, type PlanPartition } from './model.ts'

/**
 * As fractions of the mean: by how much the fullest broker may exceed the emptiest, and how much a
 * swap must gain to be worth the copying. Traffic varies, and leaders balance the rest of it.
 */
const tolerances = {
  sizeBytes: { gapMax: 0.05, gainMin: 0.01 },
  traffic: { gapMax: 0.2, gainMin: 0.02 },
}
/** Swaps for bytes may take a broker's traffic this far from the mean: well within its tolerance. */
const trafficSlack = 0.05

/**
 * During a move within a node, two of its brokers have a replica. The one that stays is listed
 * first.
 */
export function keepOnePerNode(layout: Layout): void {
  for (const item of layout.items) {
    const kept = item.replicas.filter((id, at, all) => layout.isApart(id, all.slice(0, at)))
    if (item.isMovable && kept.length < item.replicas.length) layout.setReplicas(item, kept)
  }
}

/**
 * Moves replicas off brokers that are not in `keepers`, or just removes them if the partition has
 * enough others.
 */
export function vacateOtherBrokers(
  layout: Layout,
  keepers: readonly number[],
  replicationFactorOf: (partition: PlanPartition) => number = () => Number.POSITIVE_INFINITY,
): void {
  const keeping = new Set(keepers)
  for (const item of layout.items) {
    if (!item.isMovable) continue
    const replicationFactor = replicationFactorOf(item.partition)
    for (const broker of item.replicas.filter((id) => !keeping.has(id))) {
      const others = item.replicas.filter((id) => id !== broker)
      if (others.length >= replicationFactor) layout.setReplicas(item, others)
      else layout.replace(item, broker, bestTarget(layout, item, others))
    }
  }
}

/** Sets the number of replicas of every movable partition. */
export function resize(
  layout: Layout,
  replicationFactorOf: (partition: PlanPartition) => number,
): void {
  for (const item of layout.items) {
    if (!item.isMovable) continue
    const replicationFactor = replicationFactorOf(item.partition)
    while (item.replicas.length < replicationFactor) {
      const added = bestTarget(layout, item, item.replicas)
      layout.setReplicas(item, [...item.replicas, added])
    }
    while (item.replicas.length > replicationFactor) {
      const dropped = leastNeededReplica(layout, item)
      layout.setReplicas(
        item,
        item.replicas.filter((id) => id !== dropped),
      )
    }
  }
}

/**
 * The target with the fewest replicas on a node without `others`, preferably also in a rack and on
 * a machine without them.
 */
function bestTarget(layout: Layout, item: Item, others: readonly number[]): number {
  const racks = new Set(others.map((id) => layout.rackOf(id)))
  const candidates = layout.targets.filter(
    (id) => !item.replicas.includes(id) && layout.isApart(id, others),
  )
  const [best] = candidates.sort(
    (a, b) =>
      Number(racks.has(layout.rackOf(a))) - Number(racks.has(layout.rackOf(b))) ||
      Number(layout.sharesMachine(a, others)) - Number(layout.sharesMachine(b, others)) ||
      byLoad(layout, a, b),
  )
  if (best !== undefined) return best
  const { topic, index } = item.partition
  const nodes = new Set(layout.targets.map((id) => layout.nodeOf(id))).size
  const what = nodes < layout.targets.length ? 'nodes' : 'brokers'
  throw new PlanError(`${topic}-${index} needs more ${what} than the ${nodes} that it may be on`)
}

/**
 * The replica to remove: not the leader if possible, then one out of sync, one in a rack with
 * several, one on a machine with several, one on the fullest broker.
 */
function leastNeededReplica(layout: Layout, { replicas, partition }: Item): number {
  const racks = replicas.map((id) => layout.rackOf(id))
  const isInSync = (id: number) => partition.inSync?.includes(id) ?? true
  const isLastOfRack = (id: number) =>
    racks.filter((rack) => rack === layout.rackOf(id)).length === 1
  const [first] = [...replicas].sort(
    (a, b) =>
      Number(a === partition.leader) - Number(b === partition.leader) ||
      Number(isInSync(a)) - Number(isInSync(b)) ||
      Number(isLastOfRack(a)) - Number(isLastOfRack(b)) ||
      Number(layout.sharesMachine(b, replicas)) - Number(layout.sharesMachine(a, replicas)) ||
      byLoad(layout, b, a),
  )
  if (first === undefined) throw new PlanError('a partition must have a replica')
  return first
}

function byLoad(layout: Layout, a: number, b: number): number {
  const [x, y] = [layout.load(a), layout.load(b)]
  return x.items.size - y.items.size || x.sizeBytes - y.sizeBytes || a - b
}

/** Spreads each partition over as many racks as possible. */
export function spreadRacks(layout: Layout): void {
  for (const item of layout.items) {
    if (!item.isMovable) continue
    for (;;) {
      const used = new Set(item.replicas.map((id) => layout.rackOf(id)))
      const [to] = layout.targets
        .filter((id) => !used.has(layout.rackOf(id)) && layout.isApart(id, item.replicas))
        .sort((a, b) => byLoad(layout, a, b))
      const from = item.replicas.findLast(
        (id) =>
          item.replicas.filter((other) => layout.rackOf(other) === layout.rackOf(id)).length > 1,
      )
      if (to === undefined || from === undefined) break
      layout.replace(item, from, to)
    }
  }
}

/** Spreads each partition over as many machines as possible, without giving up a rack. */
export function spreadMachines(layout: Layout): void {
  for (const item of layout.items) {
    // From the end, so that the preferred leader stays.
    for (const from of item.replicas.toReversed()) {
      if (!layout.sharesMachine(from, item.replicas)) continue
      const [to] = layout.targets
        .filter((id) => !layout.sharesMachine(id, item.replicas))
        .filter((id) => layout.canReplace(item, from, id))
        .sort((a, b) => byLoad(layout, a, b))
      if (to !== undefined) layout.replace(item, from, to)
    }
  }
}

/** Moves replicas from brokers to others that have at least two fewer, while that is possible. */
export function evenCounts(layout: Layout): void {
  while (moveSome(layout)) {
    // Each move reduces a difference between two brokers, so the loop ends.
  }
}

function moveSome(layout: Layout): boolean {
  const order = [...layout.targets].sort((a, b) => byLoad(layout, a, b))
  for (const over of order.toReversed()) {
    for (const under of order) {
      const gap = layout.load(over).items.size - layout.load(under).items.size
      if (gap < 2) break
      // Move only part of the difference at once, as other brokers may give and take replicas, too.
      const count = Math.max(1, Math.floor(gap / (2 * layout.targets.length)))
      if (moveBetween(layout, { over, under, count })) return true
    }
  }
  return false
}

/**
 * Moves up to `count` replicas: each time one of the topic that `over` has the most of compared to
 * `under`, and of the size that balances bytes best.
 */
function moveBetween(
  layout: Layout,
  { over, under, count }: { over: number; under: number; count: number },
): boolean {
  const [from, to] = [layout.load(over), layout.load(under)]
  const choices = new Map<string, Item[]>()
  for (const item of [...from.items].filter((one) => layout.canReplace(one, over, under))) {
    const ofTopic = choices.get(item.partition.topic)
    if (ofTopic === undefined) choices.set(item.partition.topic, [item])
    else ofTopic.push(item)
  }
  const excess = new Map<string, number>()
  const tally = (topic: string, by: number) => excess.set(topic, (excess.get(topic) ?? 0) + by)
  for (const { partition } of from.items) tally(partition.topic, 1)
  for (const { partition } of to.items) tally(partition.topic, -1)
  for (const [topic, items] of choices) choices.set(topic, sortedBy('sizeBytes', items))
  let moved = 0
  for (; moved < count && choices.size > 0; moved++) {
    const topic = largest(choices.keys(), (one) => excess.get(one) ?? 0)
    const items = choices.get(topic) ?? []
    const item = takeNearest(items, Math.max(0, (from.sizeBytes - to.sizeBytes) / 2))
    layout.replace(item, over, under)
    tally(topic, -2)
    if (items.length === 0) choices.delete(topic)
  }
  return moved > 0
}

function largest(topics: Iterable<string>, valueOf: (topic: string) => number): string {
  let best = ''
  let most = Number.NEGATIVE_INFINITY
  for (const topic of topics) {
    const value = valueOf(topic)
    if (value > most) {
      best = topic
      most = value
    }
  }
  return best
}

/** Removes and returns the item closest to a size, from a list sorted by size. */
function takeNearest(sorted: Item[], sizeBytes: number): Item {
  const distance = ({ partition }: Item) => Math.abs(partition.sizeBytes - sizeBytes)
  const near = nearest('sizeBytes', sorted, sizeBytes)
  const best = near.reduce((a, b) => (distance(b) < distance(a) ? b : a))
  sorted.splice(sorted.indexOf(best), 1)
  return best
}

/** Swaps replicas between full and empty brokers as long as that is worth it; false if it never is. */
export function evenAmounts(layout: Layout, measure: Measure): boolean {
  const means = { sizeBytes: meanOf(layout, 'sizeBytes'), traffic: meanOf(layout, 'traffic') }
  if (means[measure] === 0) return false
  let swaps = 0
  // Limits the number of swaps; gainMin alone bounds it only loosely.
  for (; swaps < layout.items.length && swapOne(layout, measure, means); swaps++) {
    // A swap can allow a move that would have lost a rack before.
    evenCounts(layout)
  }
  return swaps > 0
}

function meanOf(layout: Layout, measure: Measure): number {
  const { targets } = layout
  const sum = targets.reduce((total, id) => total + layout.load(id)[measure], 0)
  return sum / Math.max(1, targets.length)
}

type Means = Readonly<Record<Measure, number>>

function swapOne(layout: Layout, measure: Measure, means: Means): boolean {
  const amountOf = (id: number) => layout.load(id)[measure]
  const order = [...layout.targets].sort((a, b) => amountOf(a) - amountOf(b) || a - b)
  for (const full of order.toReversed()) {
    for (const empty of order) {
      if (amountOf(full) - amountOf(empty) <= tolerances[measure].gapMax * means[measure]) break
      const swap = bestSwap(layout, measure, { full, empty, means })
      if (swap === undefined) continue
      layout.replace(swap.down, full, empty)
      if (swap.up !== null) layout.replace(swap.up, empty, full)
      return true
    }
  }
  return false
}

interface Swap {
  readonly down: Item
  /** null: `full` gives a replica without getting one back, as it also has more of them. */
  readonly up: Item | null
}

/** The swap that brings the two brokers closest. One for bytes must not unbalance the traffic. */
function bestSwap(
  layout: Layout,
  measure: Measure,
  { full, empty, means }: { full: number; empty: number; means: Means },
): Swap | undefined {
  const gap = layout.load(full)[measure] - layout.load(empty)[measure]
  const movable = (from: number, to: number) => {
    const items = [...layout.load(from).items]
    return sortedBy(
      measure,
      items.filter((item) => layout.canReplace(item, from, to)),
    )
  }
  const [downs, ups] = [movable(full, empty), movable(empty, full)]
  const mayGain = (broker: number, traffic: number) => {
    const excess = layout.load(broker).traffic - means.traffic
    return Math.abs(excess + traffic) <= Math.max(Math.abs(excess), trafficSlack * means.traffic)
  }
  const keepsTraffic = measure === 'sizeBytes' && layout.hasTraffic
  let best: Swap | undefined
  let bestGap = gap - tolerances[measure].gainMin * means[measure]
  const consider = (down: Item, up: Item | null) => {
    const moved = down[measure] - (up?.[measure] ?? 0)
    const left = Math.abs(gap - 2 * moved)
    if (moved <= 0 || left >= bestGap) return
    const traffic = down.traffic - (up?.traffic ?? 0)
    if (keepsTraffic && !(mayGain(empty, traffic) && mayGain(full, -traffic))) return
    best = { down, up }
    bestGap = left
  }
  const givesOneMore = layout.load(full).items.size > layout.load(empty).items.size
  for (const down of downs) {
    if (givesOneMore) consider(down, null)
    for (const up of nearest(measure, ups, down[measure] - gap / 2)) consider(down, up)
  }
  return best
}
