// Chooses the faults of a seed and their intensity. Each seed enables only a subset: many runs with
// different faults reach more states than one run in which everything fails at once.

import type { Random } from '../shared/random.ts'

/**
 * How brokers lose data. `kill`: no loss; any number of brokers may be killed at any time. `power`:
 * unflushed data is lost, on one broker at a time. `flushed`: unflushed data is lost, but every
 * write is flushed before it counts, so any number of brokers may lose power.
 */
export type LossMode = 'kill' | 'power' | 'flushed'

export interface Faults {
  readonly durationMs: number
  readonly brokerCount: number
  readonly partitionCount: number
  readonly replicationFactor: number
  readonly minInsyncReplicas: number
  readonly lossMode: LossMode
  readonly lagTimeMaxMs: number
  readonly delayMaxMs: number
  readonly diskMaxMs: number
  readonly metadataDelayMaxMs: number
  /** Mean times between events; 0 for never. */
  readonly partitionEveryMs: number
  readonly streamBreakEveryMs: number
  readonly crashEveryMs: number
  /** Applies to brokers that are down. */
  readonly restartEveryMs: number
  readonly pauseEveryMs: number
  readonly shutdownEveryMs: number
  readonly controllerChangeEveryMs: number
  readonly controllerPauseEveryMs: number
  /** Live brokers are fenced. */
  readonly wrongFenceEveryMs: number
  readonly reassignEveryMs: number
  readonly electEveryMs: number
  readonly deleteRecordsEveryMs: number
  /** Records are also deleted up to offsets inside batches. */
  readonly deletesWithinBatches: boolean
  readonly silentDeathChance: number
  /** Per controller request or response. */
  readonly askLossChance: number
  readonly askTwiceChance: number
  readonly askDelayMaxMs: number
  /** Chance of a crash at each outgoing effect of a broker. */
  readonly effectCrashChance: number
  readonly producerCount: number
  readonly produceEveryMs: number
  readonly inFlightMax: number
  /** Share of produce requests that use acks=1. */
  readonly leaderAcksShare: number
  readonly consumerCount: number
  /** Brokers replicate over the product's streams instead of the model's. */
  readonly overWire: boolean
}

export function drawFaults(random: Random): Faults {
  const often = (lowMs: number, highMs: number, chance: number) =>
    random.chance(chance) ? random.between(lowMs, highMs) : 0
  const brokerCount = random.pick([3, 3, 4, 5])
  const deleteRecordsEveryMs = often(200, 2_000, 0.3)
  const lossMode = random.pick(['kill', 'kill', 'power', 'flushed'] as const)
  const replicationFactor = random.chance(0.85) ? 3 : random.pick([2, Math.min(brokerCount, 4)])
  return {
    durationMs: random.integer(3_000, 7_000),
    brokerCount,
    partitionCount: random.integer(1, 3),
    replicationFactor,
    // A record with a single copy does not survive that disk's data loss.
    minInsyncReplicas: random.chance(0.9) || lossMode === 'power' ? 2 : 1,
    lossMode,
    lagTimeMaxMs: random.pick([150, 400, 1_500]),
    delayMaxMs: random.pick([1, 5, 20, 80]),
    diskMaxMs: random.pick([0.5, 3, 15, 60]),
    metadataDelayMaxMs: random.pick([2, 20, 200]),
    partitionEveryMs: often(200, 3_000, 0.6),
    streamBreakEveryMs: often(20, 500, 0.5),
    crashEveryMs: often(150, 2_000, 0.7),
    restartEveryMs: 300,
    pauseEveryMs: often(400, 3_000, 0.4),
    shutdownEveryMs: often(500, 3_000, 0.4),
    controllerChangeEveryMs: often(200, 2_000, 0.4),
    controllerPauseEveryMs: often(400, 2_000, 0.3),
    wrongFenceEveryMs: often(100, 1_500, 0.4),
    reassignEveryMs: often(300, 2_000, 0.4),
    electEveryMs: often(100, 1_000, 0.4),
    deleteRecordsEveryMs,
    deletesWithinBatches: random.chance(0.5),
    silentDeathChance: random.chance(0.4) ? 0.5 : 0,
    askLossChance: random.chance(0.4) ? random.between(0, 0.4) : 0,
    askTwiceChance: random.chance(0.4) ? random.between(0, 0.5) : 0,
    askDelayMaxMs: random.pick([1, 20, 500]),
    effectCrashChance: random.chance(0.4) ? random.between(0, 0.004) : 0,
    producerCount: random.integer(1, 3),
    produceEveryMs: random.between(5, 80),
    // A replica created from a later log start does not know earlier producers, and accepts any
    // sequence from an unknown producer.
    inFlightMax: deleteRecordsEveryMs === 0 ? random.pick([1, 5]) : 1,
    leaderAcksShare: random.chance(0.4) ? 0.4 : 0,
    consumerCount: random.integer(1, 3),
    overWire: random.chance(0.5),
  }
}
