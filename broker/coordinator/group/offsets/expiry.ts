// Finds expired offsets (KIP-211). Offsets of subscribed topics never expire. Retention starts when
// a classic group becomes empty, and in all other cases with the commit. A classic group with
// members keeps all offsets while it is rebalancing, or if its subscriptions are unknown. A group
// of a lasting protocol keeps them until it is deleted.

import type { Group } from '../group.ts'
import { kindOf } from '../kinds.ts'
import type { Step } from '../step.ts'
import type { CommittedOffset, GroupOffsets, OffsetKey } from './offset-store.ts'

export function expiredKeys(group: Group, offsets: GroupOffsets, step: Step): OffsetKey[] {
  const countsFrom = kindOf(group).offsets?.retentionStart(group) ?? null
  if (countsFrom === null) return []
  const nowMs = step.now.wallMs
  const inFlight = offsets.partitionsInFlight()
  const keys: OffsetKey[] = []
  for (const [topic, partitions] of offsets.topics()) {
    if (group.isSubscribedTo(topic)) continue
    for (const [partition, committed] of partitions) {
      if (isLasting(group, committed, step)) continue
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

/**
 * An empty group that 0.4.0 has stored does not tell whose it is. Its offset is kept if the clients
 * of a lasting protocol are served here and may have committed it: they know no leader epochs.
 */
function isLasting(group: Group, { leaderEpoch }: CommittedOffset, { config }: Step): boolean {
  if (group.type !== 'classic' || !group.usesConsumerProtocol) return false
  const name = group.protocolName ?? group.lastProtocolName
  if (name !== null) return config.lastingProtocols.has(name)
  return leaderEpoch < 0 && [...config.lastingProtocols.values()].includes(true)
}
