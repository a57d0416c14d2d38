// Subscriptions by pattern (KIP-848). led-groups.ts matches patterns against all topics, separately
// from heartbeats, because this is slow with many topics. The result is stored, and changes the
// group's subscriptions if it differs.

import { Changes } from '../changes.ts'
import { commitChanges } from '../commit-changes.ts'
import type { RegexesResolvedEvent, Requester } from '../events.ts'
import type { Step } from '../step.ts'
import { changeConsumer } from './apply.ts'
import type { ConsumerGroup } from './consumer-group.ts'
import { type ConsumerMember, regexOf } from './consumer-member.ts'
import { metadataHash } from './metadata-hash.ts'
import { refreshEpoch } from './subscription.ts'

/** Minimum interval between two resolutions of a group's patterns, as in Kafka. */
const refreshIntervalMsMin = 10_000

/**
 * How the member's subscription changed; 'resolved' if that needs a new assignment at once:
 * the member leaves topics of its old pattern, or those of its new one are known.
 */
export type RegexChange = 'none' | 'changed' | 'resolved'

/** Call this after the changed member has been stored in the group. */
export function onRegexChange(
  changes: Changes,
  group: ConsumerGroup,
  { before, after }: { before: ConsumerMember; after: ConsumerMember },
): RegexChange {
  if (before.subscribedRegex === after.subscribedRegex) return 'none'
  const hadTopics = (group.regexes.get(before.subscribedRegex)?.topics.size ?? 0) > 0
  dropUnused(changes, group, regexOf(before))
  const regex = regexOf(after)
  return hadTopics || (regex !== null && group.regexes.has(regex)) ? 'resolved' : 'changed'
}

/** Removes the result of a pattern that no member subscribes to any more. */
export function dropUnused(changes: Changes, group: ConsumerGroup, regex: string | null): void {
  if (regex === null || group.regexMembers.has(regex) || !group.regexes.has(regex)) return
  changeConsumer(changes, { type: 'regex', groupId: group.groupId, regex, value: null })
}

/**
 * Starts resolving the group's patterns, if that is due. As in Kafka, this caller's rights decide
 * for the whole group: topics that it may not describe are not matched.
 */
export function refreshRegexes(step: Step, group: ConsumerGroup, requester: Requester): void {
  const { regexMembers, regexes, groupId } = group
  if (regexMembers.size === 0 || group.resolvingRegexes) return
  let lastMs = Number.NEGATIVE_INFINITY
  let lastVersion = Number.NEGATIVE_INFINITY
  for (const { timestampMs, version } of regexes.values()) {
    lastMs = Math.max(lastMs, timestampMs)
    lastVersion = Math.max(lastVersion, version)
  }
  const nowMs = step.now.wallMs
  if (nowMs <= lastMs + refreshIntervalMsMin) return
  const isDue =
    regexMembers.size !== regexes.size ||
    lastVersion < step.topics.createdVersion ||
    nowMs > lastMs + step.config.consumer.regexRefreshIntervalMs
  if (!isDue) return
  group.resolvingRegexes = true
  const { principal, clientHost } = requester
  step.effects.push({
    type: 'resolveRegexes',
    groupId,
    regexes: [...regexMembers.keys()],
    requester: { principal, clientHost },
  })
}

export function onRegexesResolved(step: Step, event: RegexesResolvedEvent): void {
  const { groupId, version } = event
  const group = step.state.groups.get(groupId)
  if (group?.type !== 'consumer') return
  group.resolvingRegexes = false
  if (group.deletionWriteId !== null) return
  const changes = new Changes(step.state, groupId)
  let differs = false
  for (const [regex, topics] of event.matches) {
    if (!group.regexMembers.has(regex)) continue
    const before = group.regexes.get(regex)?.topics ?? new Set<string>()
    if (!sameTopics(before, topics)) differs = true
    const value = { topics, version, timestampMs: step.now.wallMs }
    changeConsumer(changes, { type: 'regex', groupId, regex, value })
  }
  const hash = metadataHash(group.subscribedTopics, step.topics)
  refreshEpoch(step, changes, { group, must: differs || hash !== group.metadataHash })
  commitChanges(step, changes, null)
}

function sameTopics(a: ReadonlySet<string>, b: ReadonlySet<string>): boolean {
  if (a.size !== b.size) return false
  for (const topic of a) if (!b.has(topic)) return false
  return true
}
