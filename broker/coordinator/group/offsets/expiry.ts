// Finds expired offsets (KIP-211). Offsets of subscribed topics never expire. Retention starts when
// a classic group becomes empty, and in all other cases with the commit. A classic group with
// members keeps all offsets while it is rebalancing, or if its subscriptions are unknown.

import type { Group } from '../group.ts'
import { kindOf } from '../kinds.ts'
import type { Step } from '../step.ts'
import type { GroupOffsets, OffsetKey } from './offset-store.ts'

export function expiredKeys(group: Group, offsets: GroupOffsets, step: Step): OffsetKey[] {
  const countsFrom = kindOf(group).offsets?.retentionStart(group, step.config) ?? null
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
