// Tells the logs that this broker leads how far their queue.groups have finished, for retention.
// Only stored positions count. Followers delete what their leader has deleted.

import type { Persister } from '../../coordinator/share/persister.ts'
import { wholeLog } from '../../log/partition-log.ts'
import type { Partition } from '../../partition/replica/partition.ts'

export async function updateFinished(
  partition: Pick<Partition, 'leading'>,
  persister: Pick<Persister, 'readSummary'>,
): Promise<void> {
  const { leading } = partition
  const groups = leading?.log.config.backlog?.groups
  if (leading === null || groups === undefined) return
  const { log, topicId, index } = leading
  if (wholeLog(log).logStartOffset >= log.logEndOffset) return
  const summaries = await Promise.all(
    groups.map((groupId) => persister.readSummary({ groupId, topicId, partition: index }, -1)),
  )
  if (partition.leading !== leading) return
  const starts = summaries.map((one) => (typeof one === 'string' ? -1 : one.startOffset))
  // A position beyond the end is from before an unclean election, and about other records.
  const isKnown = starts.every((start) => start >= 0 && start <= log.logEndOffset)
  log.finished = isKnown ? { groups, offset: Math.min(...starts) } : null
}
