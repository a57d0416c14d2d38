// Finds expired offsets (KIP-211). Retention starts when the group becomes empty; for topics that a
// stable consumer group no longer subscribes to, and for consumers without a group, with the
// commit. Groups that are rebalancing or have an unknown protocol keep all offsets.

import { kindOf } from '../kinds.ts'
import type { Group } from '../shard-state.ts'
import type { Step } from '../step.ts'
import type { GroupOffsets, OffsetKey } from './offset-store.ts'

export function expiredKeys(group: Group, offsets: GroupOffsets, step: Step): OffsetKey[] {
  const countsFrom = kindOf(group).offsets?.retentionStart(group) ?? null
  if (countsFrom === null) return []
  const nowMs = step.now.wallMs
  const inFlight = offsets.partitionsInFlight()
  const keys: OffsetKey[] = []
  for (const [topic, partitions] of offsets.topics()) {
    if (group.isSubscribedTo(topic)) continue
    for (const [partition, committed] of partitions) {
      const expiresMs =
        committed.expireTimestampMs === -1
          ? countsFrom(committed) + step.config.offsetsRetentionMs
          : committed.expireTimestampMs
      if (nowMs < expiresMs || inFlight.get(topic)?.has(partition) === true) continue
      if (step.state.pendingOffsets.has(group.groupId, { topic, partition })) continue
      keys.push({ topic, partition })
    }
  }
  return keys
}
