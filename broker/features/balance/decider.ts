// Decides in each round whether anything moves. A core: no clock and no I/O. It acts only on stats
// of a whole window in which nothing else has changed the cluster, and so sees the effect of each
// step before the next. Owns that count of rounds, and the partitions that rest after a move.

import { counted } from '@samsa/kafka-client/counted'
import { leaderWeight } from '@samsa/kafka-client/plan/traffic'
import type { BalanceStatus } from '@samsa/proto/kafka/describe-load'
import { type BalanceConfig, modeKey } from './config.ts'
import { samplesPerWindow } from './limits.ts'
import { dominantPartition, isStarved, leaderMoves, replicaMoves } from './moves.ts'
import type { BrokerFacts, ClusterFacts, Moves, PartitionFacts } from './types.ts'

/** A moved partition stays for this many rounds: ten minutes by default. */
export const restRounds = 60
/**
 * Only a gap between brokers that noise cannot explain starts moves. Further steps close smaller
 * ones, as a broker that is left just below the threshold would be busy again at the next peak.
 */
const gapsMin = { first: 0.2, further: 0.08 }
const furtherStepsMax = 3
/** The load is even when no broker exceeds the mean by more than this factor. */
const evenFactor = 1.1
/** Leaders with less than this fraction of the traffic may change without spoiling the stats. */
const negligibleFraction = 0.05

export interface Observation extends ClusterFacts {
  /** Counts the intervals, also those in which the cluster was not observed. */
  readonly round: number
  /** Changes with the active controller, and with each start of a broker. */
  readonly membership: string
  /** Why the stats are incomplete, or who else is changing the cluster; null if neither. */
  readonly obstacle: string | null
}

export interface Decision extends BalanceStatus {
  readonly moves?: Moves
}

export const calm: BalanceStatus = { state: 'calm', message: 'No broker is busy.' }

const nameOf = ({ topic, index }: PartitionFacts) => `${topic}-${index}`

export class Decider {
  #last: Observation | null = null
  #steadyRounds = 0
  #furtherSteps = 0
  /** The round of each partition's last move. */
  readonly #resting = new Map<string, number>()

  /** Whether it needs further observations although no broker is busy. */
  get isUnfinished(): boolean {
    return this.#furtherSteps > 0
  }

  decide(seen: Observation, config: BalanceConfig): Decision {
    const obstacle = seen.obstacle ?? displacedLeaders(seen)
    const isSteady = obstacle === null && this.#last !== null && continues(this.#last, seen)
    this.#steadyRounds = isSteady ? this.#steadyRounds + 1 : 0
    this.#last = obstacle === null ? seen : null
    if (obstacle !== null) {
      this.#furtherSteps = 0
      return { state: 'waiting', message: `Nothing moves while ${obstacle}.` }
    }
    const busy = seen.brokers
      .filter(({ busyFraction }) => busyFraction >= config.busyFraction)
      .sort((a, b) => b.cpuFraction - a.cpuFraction)
    if (busy.length === 0 && !this.isUnfinished) return calm
    if (this.#steadyRounds <= samplesPerWindow) {
      return { state: 'watching', message: 'The load is measured before anything moves.' }
    }
    const rested = this.#withoutResting(seen)
    const uneven = aboveMean(seen, config)
    const overloaded = uneven.filter((one) => busy.includes(one))
    const step = findStep(rested, overloaded, gapsMin.first, config)
    if (step !== null) return this.#take(step, seen.round, furtherStepsMax)
    const further = this.isUnfinished ? findStep(rested, uneven, gapsMin.further, config) : null
    if (further !== null) return this.#take(further, seen.round, this.#furtherSteps - 1)
    this.#furtherSteps = 0
    const [busiest] = busy
    if (busiest === undefined) return calm
    if (this.#resting.size === 0 || findStep(seen, overloaded, gapsMin.first, config) === null) {
      return whyNothingHelps(seen, busiest, config)
    }
    const message = `Broker ${busiest.id} is busy, but its partitions have moved a short while ago.`
    return { state: 'waiting', message }
  }

  #take(moves: Moves, round: number, furtherSteps: number): Decision {
    for (const { partition } of moves.moves) this.#resting.set(nameOf(partition), round)
    this.#furtherSteps = furtherSteps
    this.#last = null
    const what = counted(moves.moves.length, moves.kind === 'leaders' ? 'leader' : 'replica')
    return { state: 'moving', message: `Moving ${what} to relieve broker ${moves.busyId}.`, moves }
  }

  #withoutResting(seen: Observation): Observation {
    for (const [name, round] of this.#resting) {
      if (seen.round - round >= restRounds) this.#resting.delete(name)
    }
    const partitions = seen.partitions.map(
      (one): PartitionFacts => (this.#resting.has(nameOf(one)) ? { ...one, freedom: 'none' } : one),
    )
    return { ...seen, partitions }
  }
}

/** Without those that are not even a quarter as busy as the threshold: then the load has gone. */
function aboveMean({ brokers }: ClusterFacts, config: BalanceConfig): BrokerFacts[] {
  const fed = brokers.filter((one) => !isStarved(one))
  const mean = fed.reduce((sum, one) => sum + one.cpuFraction, 0) / fed.length
  return brokers
    .filter(({ cpuFraction }) => cpuFraction > evenFactor * mean)
    .filter(({ busyFraction }) => busyFraction >= config.busyFraction / 4)
    .sort((a, b) => b.cpuFraction - a.cpuFraction)
}

/** Replicas move only if no leader can, and never for a small gap. */
function findStep(
  cluster: ClusterFacts,
  busy: readonly BrokerFacts[],
  gapMin: number,
  { mode, throttleBytesPerSecond }: BalanceConfig,
): Moves | null {
  if (busy.length === 0) return null
  const goal = { busyIds: busy.map(({ id }) => id), gapMin }
  const moves = leaderMoves(cluster, goal)
  if (moves !== null || mode !== 'replicas') return moves
  return replicaMoves(cluster, { ...goal, gapMin: gapsMin.first }, throttleBytesPerSecond)
}

function areNegligible(
  partitions: readonly PartitionFacts[],
  isMeant: (partition: PartitionFacts) => boolean,
): boolean {
  const weightOf = (some: readonly PartitionFacts[]) =>
    some.reduce((sum, one) => sum + leaderWeight(one), 0)
  return weightOf(partitions.filter(isMeant)) <= negligibleFraction * weightOf(partitions)
}

/** After a restart a broker seems to have room, until its own leaders return. */
function displacedLeaders({ partitions }: Observation): string | null {
  if (areNegligible(partitions, ({ leader, replicas }) => leader !== replicas[0])) return null
  return 'leaders are not on their preferred replicas; samsa partition elect --execute returns them'
}

/** Whether both observations are of the same brokers with the same leaders, without a gap. */
function continues(last: Observation, seen: Observation): boolean {
  if (seen.round !== last.round + 1 || seen.membership !== last.membership) return false
  const leaders = new Map(seen.partitions.map((one) => [nameOf(one), one.leader]))
  return areNegligible(
    last.partitions,
    (one) => (leaders.get(nameOf(one)) ?? one.leader) !== one.leader,
  )
}

function whyNothingHelps(
  cluster: ClusterFacts,
  broker: BrokerFacts,
  { mode }: BalanceConfig,
): BalanceStatus {
  const subject = `Broker ${broker.id} is busy`
  if (isStarved(broker)) {
    const message =
      `${subject}, but gets only ${Math.round(100 * broker.cpuFraction)}% of a core: ` +
      'give it a full one, and check its machine and its disks.'
    return { state: 'starved', message }
  }
  const partition = dominantPartition(cluster, broker.id)
  if (partition !== undefined) {
    const message =
      `${subject} with ${nameOf(partition)}, which would keep any broker busy: ` +
      'spread its records over more partitions.'
    return { state: 'one-partition', message }
  }
  const setting = mode === 'replicas' ? '' : `, or set ${modeKey}=replicas`
  const message =
    `${subject}, and no broker with room can take its partitions: add a broker if all are busy, ` +
    `and run samsa partition rebalance${setting}.`
  return { state: 'no-room', message }
}
