// Bugs to inject into partition replication. The simulator must detect each one, or it would also
// miss the same bug in the product.

import type { Faults } from './faults.ts'
import type { Flaw } from './flaws.ts'

export interface Mutation {
  readonly flaws: readonly Flaw[]
  /** Faults that expose the bug fastest, for bugs that the default mix is slow to find. */
  readonly faults?: Partial<Faults>
  /** Seed to start from, to save time: earlier seeds did not expose the bug when tried. */
  readonly firstSeed?: number
}

/** Baseline to which a mutation adds only the faults that it needs. */
const calm: Partial<Faults> = {
  durationMs: 5_000,
  delayMaxMs: 1,
  diskMaxMs: 3,
  metadataDelayMaxMs: 2,
  produceEveryMs: 10,
  partitionEveryMs: 0,
  streamBreakEveryMs: 0,
  crashEveryMs: 0,
  pauseEveryMs: 0,
  shutdownEveryMs: 0,
  controllerChangeEveryMs: 0,
  controllerPauseEveryMs: 0,
  wrongFenceEveryMs: 0,
  reassignEveryMs: 0,
  electEveryMs: 0,
  deleteRecordsEveryMs: 0,
  silentDeathChance: 0,
  effectCrashChance: 0,
  askLossChance: 0,
  askTwiceChance: 0,
}

const powerCuts: Partial<Faults> = {
  ...calm,
  lossMode: 'power',
  minInsyncReplicas: 2,
  crashEveryMs: 150,
  restartEveryMs: 30,
  diskMaxMs: 15,
}

/** A broker may have restarted by the time its request reaches the controller. */
const slowController: Partial<Faults> = { ...powerCuts, askDelayMaxMs: 950 }

/** Losing one replica leaves too few in sync. */
const twoReplicas: Partial<Faults> = { ...powerCuts, brokerCount: 3, replicationFactor: 2 }

/** Frequent leader changes that brokers learn of late; some records are only on the leader. */
const manyElections: Partial<Faults> = {
  ...calm,
  electEveryMs: 60,
  wrongFenceEveryMs: 120,
  metadataDelayMaxMs: 200,
  delayMaxMs: 20,
  diskMaxMs: 10,
  produceEveryMs: 5,
  leaderAcksShare: 0.4,
  overWire: false,
}

export const mutations = {
  'a restarted broker leads before registering': { flaws: ['starts early'], faults: powerCuts },
  'records are committed below min.insync.replicas': { flaws: ['ignores min.insync.replicas'] },
  'records count as replicated once they are sent': {
    flaws: ['counts what is sent'],
    faults: { overWire: false },
  },
  'a follower accepts messages for an earlier subscription': {
    flaws: ['takes old follows'],
    faults: { ...manyElections, delayMaxMs: 80, metadataDelayMaxMs: 20 },
    firstSeed: 5380,
  },
  'a leader accepts followers of another leader epoch': {
    flaws: ['follows any epoch'],
    faults: manyElections,
  },
  'commits do not wait for a replica joining the ISR': { flaws: ['drops additions'] },
  'replicas join the ISR before they have caught up': { flaws: ['adds every replica'] },
  'leader epochs never increase': { flaws: ['one leader epoch'] },
  'acks=all is answered before replication': { flaws: ['acks early'] },
  'diverging logs are treated as matching': { flaws: ['logs always agree'] },
  'followers truncate to their high watermark': { flaws: ['cuts to the high watermark'] },
  'truncation keeps stale producer state': { flaws: ['keeps producers of what is cut'] },
  'appends count before they are written': { flaws: ['acks unwritten'] },
  'the disk ignores flushes': { flaws: ['flushes nothing'], faults: { lossMode: 'flushed' } },
  'uncommitted records are visible': { flaws: ['shows the log end'] },
  'a broker with a stale broker epoch joins the ISR': {
    flaws: ['any broker epoch'],
    faults: slowController,
    firstSeed: 80,
  },
  'an ISR change with a stale partition epoch is accepted': {
    flaws: ['any partition epoch'],
    firstSeed: 116,
  },
  'an unclean restart is treated as clean': { flaws: ['clean restarts'], faults: twoReplicas },
  'a leader comes from outside the ISR': { flaws: ['unclean elections'] },
} satisfies Record<string, Mutation>
