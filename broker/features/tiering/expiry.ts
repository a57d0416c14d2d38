// Decides where retention.ms and retention.bytes let a tiered log start, over both tiers. Needs the
// store only to find a start within the bucket: during an outage, expired records still leave the
// disks.

import type { Span } from '@samsa/controller/bucket/fields'
import { unfinishedFrom } from '../../log/partition-log.ts'
import { hasGap, type LedLog, stateOf, uploadedEndOf } from './context.ts'

/** May be below the present start. For `finished` see `unfinishedFrom`. */
export async function retainedStart(
  led: LedLog,
  hasStore: boolean,
  finished?: number,
): Promise<number> {
  const { log, store } = led
  const { cleanupPolicy, retentionMs, retentionBytes, holdsRecords } = log.config
  const state = stateOf(led)
  if (state?.isTiered !== true) return log.expiredEnd(finished)
  // What the gap hides is unknown, and so it is not expired.
  if (!cleanupPolicy.delete || hasGap(state, log)) return state.startOffset
  const oldestMs = retentionMs < 0 ? Number.NEGATIVE_INFINITY : store.clock.nowMs() - retentionMs
  let overBytes =
    retentionBytes < 0
      ? -1
      : state.bytes + (await log.bytesFrom(uploadedEndOf(state))) - retentionBytes
  const isExpired = (span: Span) =>
    span.endOffset <= state.startOffset || span.retainedMs < oldestMs || span.bytes <= overBytes
  let start = state.startOffset
  if (state.first === null || isExpired(state)) start = uploadedEndOf(state)
  else if (hasStore && isExpired(state.first)) {
    const contents = await store.manifests.contents(state.manifest)
    for await (const entry of store.manifests.objects(contents, () => true)) {
      if (!isExpired(entry)) break
      overBytes -= entry.bytes
      start = entry.endOffset
    }
  }
  // On the disk the rules of a plain log apply, which also keep the held records.
  if (start >= log.logStartOffset) {
    const onDisk = Math.max(log.logStartOffset, await log.expiredEnd(finished))
    start = holdsRecords ? onDisk : Math.max(start, onDisk)
  }
  return Math.max(state.startOffset, Math.min(start, unfinishedFrom(log, finished)))
}
