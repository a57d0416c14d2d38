// Keeps the leader epochs of two recoveries apart, which may have served without knowing of each
// other: replicas tell by the epochs alone where their logs differ. Pure.

import { type Decision, decided, Refusal } from '../decision.ts'
import { partitionRecord } from '../image/snapshot.ts'
import type { BrokerId, MetadataImage } from '../image.ts'
import type { Outcome, RaiseLeaderEpoch } from '../requests.ts'

/** Far more elections or registrations than a copy is ever behind. */
export const epochGap = 10_000

/** A prime, so that ids such as 100, 200 and 300 differ in their remainders. */
const founderRanges = 31
/** Two recoveries on one controller differ by chance. */
const ranges = 32 * founderRanges
const epochMax = 2 ** 31 - 1

/** The time that names a recovery. Each controller has milliseconds of its own. */
export function foundingTime(founderId: BrokerId, leastMs: number): number {
  return Math.ceil(leastMs / founderRanges) * founderRanges + (founderId % founderRanges)
}

/** How far a recovery moves the leader epochs. */
export function leaderEpochJump(recoveredAtMs: number): number {
  return epochGap * (1 + (recoveredAtMs % ranges))
}

/** The latest epoch that is surely of an earlier recovery than this one. */
export function epochBefore(epoch: number): number {
  return epoch - epochGap / 2
}

/** For a leader whose log has records of another recovery: the epochs of a log must not fall. */
export function raiseLeaderEpoch(
  image: MetadataImage,
  { topicId, partitionIndex, leaderEpoch, logEpoch }: RaiseLeaderEpoch,
): Decision<Outcome> {
  return decided(() => {
    const partition = image.topicsById.get(topicId)?.partitions[partitionIndex]
    if (partition?.leaderEpoch !== leaderEpoch) {
      throw new Refusal('FENCED_LEADER_EPOCH', 'The leadership has ended.')
    }
    // Halfway to the next range, which a third recovery may have used.
    const raised = logEpoch + epochGap / 2
    if (logEpoch <= leaderEpoch || raised > epochMax - epochGap) {
      throw new Refusal('INVALID_REQUEST', `The leader epoch cannot follow ${logEpoch}.`)
    }
    const partitionEpoch = partition.partitionEpoch + 1
    return [partitionRecord(topicId, { ...partition, leaderEpoch: raised, partitionEpoch })]
  })
}
