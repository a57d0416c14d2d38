// Bugs to inject into a voter, its driver or its disk. The simulator must detect each one, or it
// would also miss the same bug in the product.

import { type Rules, rules } from '@samsa/raft/core/rules'
import type { Configuration } from '@samsa/raft/core/types'
import type { Faults } from './faults.ts'
import type { DiskFlaws } from './model-disk.ts'

export interface Mutation {
  readonly rules?: Partial<Rules>
  readonly flaws?: DiskFlaws
  /** The driver sends without waiting for the disk. */
  readonly ignoresAfter?: boolean
  /** A leader answers reads for as long as its own clock says that it leads. */
  readonly readsByTheClock?: boolean
  /** A wiped disk comes back with its old identity. */
  readonly wipesKeepIdentity?: boolean
  /** Faults that expose the bug fastest, for bugs that the default mix is slow to find. */
  readonly faults?: Partial<Faults>
}

export interface NumberedMutation extends Mutation {
  /** Number of the invariant that it is meant to break (see checker.ts). */
  readonly breaks: number
  /**
   * The invariant's number or the assertion's text that reports it, if not `breaks`: another check
   * may fail first.
   */
  readonly reportedAs?: number | string
}

/** Short appends and crashes between any two effects: produces figure 8 of the Raft paper. */
const figureEight: Partial<Faults> = {
  nodeCount: 3,
  voterCount: 3,
  durationMs: 8_000,
  appendBytesMax: 1,
  inflightAppendsMax: 1,
  delayMaxMs: 50,
  diskMaxMs: 1,
  proposeEveryMs: 50,
  effectCrashChance: 0.03,
  lossChance: 0,
  duplicateChance: 0,
  partitionEveryMs: 0,
  crashEveryMs: 0,
  pauseEveryMs: 0,
  clockJumpEveryMs: 0,
  transferEveryMs: 0,
  membershipEveryMs: 0,
  damageEveryMs: 0,
  wipeEveryMs: 0,
  readEveryMs: 0,
  snapshotEveryEntries: 0,
}

/** Leaders are paused, then get requests on resuming, before they learn what they missed. */
const stalledLeaders: Partial<Faults> = {
  nodeCount: 3,
  voterCount: 3,
  durationMs: 8_000,
  appendBytesMax: 2_000,
  delayMaxMs: 10,
  readEveryMs: 5,
  proposeEveryMs: 20,
  partitionEveryMs: 2_500,
  pauseEveryMs: 800,
  crashEveryMs: 0,
  clockJumpEveryMs: 0,
  membershipEveryMs: 0,
  damageEveryMs: 0,
  wipeEveryMs: 0,
}

/** Clocks jump, so that old messages appear recent. */
const wildClocks: Partial<Faults> = {
  ...stalledLeaders,
  pauseEveryMs: 0,
  partitionEveryMs: 700,
  clockJumpEveryMs: 300,
  // Disabled because they end leases early even with correct clocks.
  falseAlarmEveryMs: 0,
  tellsOfCrashes: false,
  transferEveryMs: 0,
  driftMax: 0,
}

/** Disks lose entries repeatedly. */
const bitRot: Partial<Faults> = {
  nodeCount: 3,
  voterCount: 3,
  damageEveryMs: 200,
  wipeEveryMs: 0,
  membershipEveryMs: 0,
  snapshotEveryEntries: 0,
}

/** Disks are lost while voters lag behind and elections are frequent. */
const lostDisks: Partial<Faults> = {
  ...bitRot,
  damageEveryMs: 0,
  wipeEveryMs: 1_000,
  partitionEveryMs: 400,
  crashEveryMs: 400,
}

/** Many single-message snapshots, most of them delayed. */
const lateSnapshots: Partial<Faults> = {
  snapshotEveryEntries: 5,
  trailingEntries: 0,
  snapshotChunkBytes: 4_096,
  reorders: true,
  duplicateChance: 0.5,
  lossChance: 0.2,
  delayMaxMs: 200,
}

/** Drops the outgoing voters, as if the membership change were already complete. */
function onlyNew(configuration: Configuration): Configuration {
  return { ...configuration, outgoing: [] }
}

export const mutations = {
  'a vote is sent before it is durable': {
    breaks: 4,
    rules: { gate: (message) => (message.type === 'vote' ? 'none' : rules.gate(message)) },
  },
  'an acknowledgement is sent before it is durable': {
    breaks: 4,
    rules: { gate: (message) => (message.type === 'appended' ? 'ballot' : rules.gate(message)) },
  },
  'the driver sends without waiting for the disk': { breaks: 4, ignoresAfter: true },
  'the disk ignores flushes': { breaks: 3, reportedAs: 4, flaws: { lies: true } },
  'two votes in one term': {
    breaks: 1,
    reportedAs: 'a leader has voted for itself',
    rules: { mayVote: () => true },
  },
  'half of the votes are enough': {
    breaks: 1,
    rules: {
      wins: ({ voters }, granted) => voters.filter(granted).length >= voters.length / 2,
    },
  },
  'a vote for a log that is behind': { breaks: 2, rules: { isUpToDate: () => true } },
  'an entry of an earlier term is committed by counting': {
    breaks: 2,
    rules: { mayCommit: () => true },
    faults: figureEight,
  },
  'votes are given within the lease': { breaks: 5, rules: { holdsLease: () => false } },
  'a joint quorum needs only the new majority': {
    breaks: 6,
    reportedAs: 2,
    rules: {
      wins: (configuration, granted) => rules.wins(onlyNew(configuration), granted),
      reached: (configuration, valueOf) => rules.reached(onlyNew(configuration), valueOf),
    },
  },
  'appends are accepted without checking the previous entry': {
    breaks: 2,
    rules: { continues: () => true },
  },
  'reads are answered without asking the quorum': {
    breaks: 10,
    rules: { readConfirmed: () => true },
    faults: stalledLeaders,
  },
  'a damaged voter votes at once': {
    breaks: 9,
    rules: { hasHealed: () => true },
    faults: bitRot,
  },
  'an older snapshot replaces the log': {
    breaks: 8,
    reportedAs: 'a snapshot never lowers the commit index',
    rules: { isAheadOfCommit: () => true },
    faults: lateSnapshots,
  },
  'received snapshots are not checked': {
    breaks: 8,
    reportedAs: 'a snapshot is restored as it was made',
    rules: { chunkIntact: () => true },
    flaws: { trustsSnapshots: true },
  },
  'a wiped disk keeps its voter id': { breaks: 7, wipesKeepIdentity: true, faults: lostDisks },
  'a restart forgets the last term and vote': { breaks: 3, flaws: { forgetsBallot: true } },
  'a leader without a quorum stays leader': { breaks: 5, rules: { hasLostQuorum: () => false } },
  'a leader serves reads on a lease by its own clock': {
    breaks: 11,
    readsByTheClock: true,
    faults: wildClocks,
  },
} satisfies Record<string, NumberedMutation>
