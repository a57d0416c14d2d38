// Retention of a led partition with queue.groups, or in which a feature keeps positions: asks for
// those, and at once moves the log's start past what is both finished and expired. No position is
// kept, since it can be reset. Followers get the new start, and their retention removes the files.

import { remoteLogKey } from '@samsa/controller/bucket/fields'
import type { MetadataImage } from '@samsa/controller/image'
import type { Persister } from '../../coordinator/share/persister.ts'
import type { LocalLog } from '../../log/local-log.ts'
import { type PartitionLog, wholeLog } from '../../log/partition-log.ts'
import type { Leading } from '../../partition/replica/leading.ts'
import type { Partition } from '../../partition/replica/partition.ts'

/** Where a log may start, of which the records before `expiredEnd` have expired. Never beyond. */
export type NeededFrom = (log: PartitionLog, expiredEnd: number) => Promise<number>

export interface TieredRetention {
  /** Applies retention to a tiered log, at most up to `endOffset` and to what is needed. */
  expire(leading: Leading, endOffset: number, neededFrom: NeededFrom): Promise<void>
}

export async function deleteFinished(
  partition: Pick<Partition, 'leading'>,
  persister: Pick<Persister, 'readSummary'>,
  tiering: TieredRetention | undefined,
  neededFrom: NeededFrom = async (_, expiredEnd) => expiredEnd,
): Promise<void> {
  const { leading } = partition
  if (leading === null) return
  const log = leading.log as LocalLog
  const { config, topicId, logEndOffset } = log
  const isEmpty = Math.min(log.logStartOffset, wholeLog(log).logStartOffset) >= logEndOffset
  if ((config.backlog === null && !config.isKept) || isEmpty) return
  const startOf = async (groupId: string) => {
    const stored = await persister.readSummary({ groupId, topicId, partition: log.partition }, -1)
    // A position beyond the end is from before an unclean election, and about other records.
    const isKnown = typeof stored !== 'string' && stored.startOffset <= log.logEndOffset
    return isKnown ? stored.startOffset : -1
  }
  const finished = Math.min(...(await Promise.all((config.backlog?.groups ?? []).map(startOf))))
  const isCurrent = () => partition.leading === leading && log.config === config
  if (!isCurrent()) return
  if (config.tiering !== null) return tiering?.expire(leading, finished, neededFrom)
  const expired = await log.expiredEnd(finished)
  if (expired <= log.logStartOffset) return
  const end = await neededFrom(log, expired)
  if (end <= log.logStartOffset || !isCurrent()) return
  // The start moves even if a full disk has no room for its checkpoint.
  await log.deleteRecords(end).finally(() => leading.logStartMoved())
}

/** The first offset from which the records up to `to` have at most `bytesMax`. */
export async function firstWithin(
  log: PartitionLog,
  { remoteLogs }: MetadataImage,
  to: number,
  bytesMax: number,
): Promise<number> {
  const remote = remoteLogs.get(remoteLogKey(log))
  // What only the bucket has is estimated, so that nothing is downloaded.
  const offsetBytes = remote ? remote.bytes / Math.max(1, remote.endOffset - remote.startOffset) : 0
  const fits = async (from: number) => {
    const local = Math.max(from, Math.min(to, log.logStartOffset))
    const onDisk = local < to ? await log.bytesWithin(local, to, bytesMax + 1) : 0
    return (local - from) * offsetBytes + onDisk <= bytesMax
  }
  let [low, high] = [wholeLog(log).logStartOffset, to]
  // The start first, which nearly always fits.
  for (let probe = low; low < high; probe = Math.floor((low + high) / 2)) {
    if (await fits(probe)) high = probe
    else low = probe + 1
  }
  return low
}
