// Deals with records that were written under another recovery of the quorum, whose leader epochs
// are far from those of this one (controller/recovery/epochs.ts). None of them is ever cut off.

import type { Logger } from '@samsa/base/logger'
import type { MetadataImage } from '@samsa/controller/image'
import { epochBefore } from '@samsa/controller/recovery/epochs'
import type { Outcome, RaiseLeaderEpoch } from '@samsa/controller/requests'
import type { PartitionLog } from '../../log/partition-log.ts'
import type { Timers } from '../../runtime/clock.ts'
import type { PartitionContext } from './partition-context.ts'

const retryMs = 1000

type Epochs = Pick<PartitionLog, 'latestEpoch' | 'logEndOffset' | 'endOffsetForEpoch'>

/** Whether a follower's cut would drop all that another recovery has written to its log. */
export function dropsOtherRecovery(
  log: Epochs,
  { leaderEpoch, firstDropped }: { leaderEpoch: number; firstDropped: number },
): boolean {
  const { latestEpoch, logEndOffset } = log
  const isOther = latestEpoch <= epochBefore(leaderEpoch) || leaderEpoch <= epochBefore(latestEpoch)
  if (!isOther || firstDropped >= logEndOffset || epochBefore(latestEpoch) < 0) return false
  return firstDropped <= log.endOffsetForEpoch(epochBefore(latestEpoch)).endOffset
}

export interface EpochRaiserOptions {
  readonly image: () => MetadataImage
  readonly raiseLeaderEpoch: (request: RaiseLeaderEpoch) => Promise<Outcome>
  readonly timers: Timers
  readonly logger: Logger
}

export function epochRaiser(
  options: EpochRaiserOptions,
): NonNullable<PartitionContext['raiseEpoch']> {
  const { image, raiseLeaderEpoch, timers, logger } = options
  return ({ topic, topicId, partition, latestEpoch: logEpoch }, { leaderEpoch, isOver }) => {
    if (image().recoveredAtMs === 0 || leaderEpoch > epochBefore(logEpoch)) return false
    const fields = { topic, partition, leaderEpoch, logEpoch }
    logger.warn(fields, 'the leader has records of another recovery, and waits for a later epoch')
    const call = async () => {
      if (isOver()) return
      const request = { topicId, partitionIndex: partition, leaderEpoch, logEpoch }
      await raiseLeaderEpoch(request).catch((error: unknown) => {
        logger.debug({ ...fields, error }, 'the leader epoch was not raised')
      })
      if (!isOver()) timers.schedule(retryMs, () => void call())
    }
    // It reports its own errors.
    void call()
    return true
  }
}
