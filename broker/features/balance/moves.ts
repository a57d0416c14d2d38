// Finds moves that relieve a busy broker. Pure. Each broker's measured processor time is divided
// among its partitions by their traffic, which predicts what a move takes from one broker and gives
// to another. A move must leave the receiver below where the giver was, so none is worth undoing.

import { Layout } from '@samsa/kafka-client/plan/layout'
import { followerWeight, leaderWeight } from '@samsa/kafka-client/plan/traffic'
import type { BrokerFacts, ClusterFacts, Move, Moves, PartitionFacts } from './types.ts'

// The fractions were chosen with test/property/broker/features/balance.
/**
 * A move may take this fraction of the gap between two brokers. Half would be ideal, and a
 * partition that costs more than predicted must still not turn the gap around.
 */
const gapFractionMax = 0.6
/** Moves are made only if the busy broker loses this fraction of its load. */
const gainMin = { leaders: 0.03, replicas: 0.05 }
/** No move makes a broker busier than this. */
const busyFractionMax = 0.9
/** Clients look up each new leader, and a copy competes with them: further moves come later. */
const movesMax = { leaders: 200, replicas: 20 }
/** A broker that has got leaders can pass others on, to brokers that the busy one cannot reach. */
const passes = 3

/** Its thread always has work, but gets less than half of that time on a core. */
export function isStarved({ cpuFraction, busyFraction }: BrokerFacts): boolean {
  return busyFraction >= 0.8 && cpuFraction < busyFraction / 2
}

export interface Goal {
  /** The brokers to relieve, the busiest first. */
  readonly busyIds: readonly number[]
  /** Two brokers that differ by less than this fraction of the busier one count as even. */
  readonly gapMin: number
}

interface Load {
  readonly broker: BrokerFacts
  readonly led: PartitionFacts[]
  /** The sum of the weights of its replicas. */
  weight: number
  /** The predicted fraction of a core. */
  cpu: number
}

/** Without starved brokers: their processor time tells what they get, not what they need. */
function loadsOf({ brokers, partitions }: ClusterFacts): Map<number, Load> {
  const loads = new Map<number, Load>()
  for (const broker of brokers) {
    if (isStarved(broker)) continue
    loads.set(broker.id, { broker, led: [], weight: 0, cpu: broker.cpuFraction })
  }
  for (const partition of partitions.toSorted((a, b) => leaderWeight(b) - leaderWeight(a))) {
    loads.get(partition.leader)?.led.push(partition)
    for (const id of partition.replicas) {
      const load = loads.get(id)
      if (load !== undefined) load.weight += weightOn(id, partition)
    }
  }
  return loads
}

function weightOn(brokerId: number, partition: PartitionFacts): number {
  return brokerId === partition.leader ? leaderWeight(partition) : followerWeight(partition)
}

const cpuPerWeight = ({ broker, weight }: Load) => broker.cpuFraction / Math.max(1, weight)

function accepts(to: Load, from: Load, cpu: number, { gapMin }: Goal): boolean {
  const gap = from.cpu - to.cpu
  const busyFraction = to.broker.busyFraction + (to.cpu - to.broker.cpuFraction) + cpu
  const hasRoom = busyFraction <= busyFractionMax
  return hasRoom && gap >= gapMin * from.cpu && cpu <= gapFractionMax * gap
}

function shift(cpu: number, from: Load, to: Load): void {
  from.cpu -= cpu
  to.cpu += cpu
}

function hasGained({ broker, cpu }: Load, fraction: number): boolean {
  return cpu < (1 - fraction) * broker.cpuFraction
}

/** Passes leaderships to in-sync replicas; null if that relieves no broker of the goal. */
export function leaderMoves(cluster: ClusterFacts, goal: Goal): Moves | null {
  const loads = loadsOf(cluster)
  const busy = goal.busyIds.flatMap((id) => loads.get(id) ?? [])
  const mean = [...loads.values()].reduce((sum, { cpu }) => sum + cpu, 0) / loads.size
  const moves = new Map<PartitionFacts, Move>()
  for (let pass = 0; pass < passes; pass++) {
    for (const from of [...loads.values()].sort((a, b) => b.cpu - a.cpu)) {
      for (const partition of from.led) {
        if (from.cpu <= mean || moves.size === movesMax.leaders) break
        if (partition.freedom === 'none' || moves.has(partition)) continue
        const to = passLeadership(partition, from, loads, goal)
        if (to === null) continue
        moves.set(partition, {
          partition,
          to: [to, ...partition.replicas.filter((id) => id !== to)],
        })
      }
    }
  }
  // Thousands of small partitions gain little in one step, and yet the next steps add up.
  const isFull = moves.size === movesMax.leaders
  const relieved = busy.find((one) => hasGained(one, isFull ? 0 : gainMin.leaders))
  if (relieved === undefined) return null
  return { kind: 'leaders', busyId: relieved.broker.id, moves: [...moves.values()] }
}

/** Returns the least busy in-sync replica that accepts the partition, and changes both loads. */
function passLeadership(
  partition: PartitionFacts,
  from: Load,
  loads: ReadonlyMap<number, Load>,
  goal: Goal,
): number | null {
  const candidates = partition.isr.flatMap((id) => loads.get(id) ?? [])
  for (const to of candidates.sort((a, b) => a.cpu - b.cpu)) {
    // The two exchange their roles. Following costs at most what the follower was seen to spend.
    const following = Math.min(cpuPerWeight(from), cpuPerWeight(to)) * followerWeight(partition)
    const cpu = cpuPerWeight(from) * leaderWeight(partition) - following
    if (to === from || !accepts(to, from, cpu, goal)) continue
    shift(cpu, from, to)
    return to.broker.id
  }
  return null
}

/** Moves replicas of the busiest broker to one other broker; null if that does not relieve it. */
export function replicaMoves(
  cluster: ClusterFacts,
  goal: Goal,
  bytesPerSecond: number,
): Moves | null {
  const loads = loadsOf(cluster)
  const [busy] = goal.busyIds.flatMap((id) => loads.get(id) ?? [])
  if (busy === undefined) return null
  const busyId = busy.broker.id
  const partitions = cluster.partitions
    .filter(({ freedom, replicas }) => freedom === 'replicas' && replicas.includes(busyId))
    .filter(({ replicas, isr }) => isr.length === replicas.length)
    .sort((a, b) => weightOn(busyId, b) - weightOn(busyId, a))
  // It knows the rules for nodes, racks and machines.
  const layout = new Layout(partitions, { brokers: cluster.brokers, targets: [] })
  for (const to of [...loads.values()].sort((a, b) => a.cpu - b.cpu)) {
    const [from, target] = [{ ...busy }, to.broker.id]
    if (!accepts(to, from, 0, goal)) continue
    const moves: Move[] = []
    // A copy must be faster than the writes, or it never ends.
    let [spareBytes, spareRate] = [to.broker.spareBytes, bytesPerSecond / 2]
    for (const [at, partition] of partitions.entries()) {
      const item = layout.items[at]
      if (item === undefined || moves.length === movesMax.replicas) break
      if (partition.sizeBytes >= spareBytes || partition.writtenBytes > spareRate) continue
      const cpu = cpuPerWeight(from) * weightOn(busyId, partition)
      if (!layout.canReplace(item, busyId, target) || !accepts(to, from, cpu, goal)) continue
      shift(cpu, from, to)
      spareBytes -= partition.sizeBytes
      spareRate -= partition.writtenBytes
      moves.push({ partition, to: partition.replicas.map((id) => (id === busyId ? target : id)) })
    }
    if (hasGained(from, gainMin.replicas)) return { kind: 'replicas', busyId, moves, target }
  }
  return null
}

/** The partition that is more than half of the broker's traffic, if there is one. */
export function dominantPartition(cluster: ClusterFacts, id: number): PartitionFacts | undefined {
  const { led = [], weight = 0 } = loadsOf(cluster).get(id) ?? {}
  return led.find((partition) => leaderWeight(partition) > weight / 2)
}
