// Decides which configs a mirrored topic gets, from those that its source describes. Where a value
// cannot be taken as it is, the topic keeps more records than the source, never fewer. Pure.

import { isOwnConfig } from '@samsa/controller/mirrors/state'
import { rocketMqChecksTopic } from '@samsa/controller/topic-names'
import { acceptedOverrides } from '../../config/alter.ts'
import type { BrokerConfig } from '../../config/broker-config.ts'
import { longMax } from '../../config/definition.ts'
import type { Overrides } from '../../config/layers.ts'
import { topicText } from '../../config/topic-configs.ts'

export interface SourceConfig {
  readonly name: string
  readonly value: string | null
  readonly configSource: number
}

export interface FollowedConfigs {
  readonly configs: Overrides
  /** As `name=value`. */
  readonly leftOut: readonly string[]
  /** Whether the source may hold records back, which a consumer does not get. */
  readonly holdsRecords: boolean
  /** Whether this cluster would deliver them after the promotion. */
  readonly delivers: boolean
}

/** The protocol's code for a config that is set on the topic. */
const ofTopic = 1
const never = String(longMax)

/**
 * These decide which records a topic keeps and takes, so the source's defaults count, too. Each has
 * the value that stands in for one that only the source understands.
 */
const inherited: ReadonlyMap<string, string | null> = new Map([
  ['cleanup.policy', ''],
  ['retention.ms', '-1'],
  ['retention.bytes', '-1'],
  ['delete.retention.ms', never],
  ['max.compaction.lag.ms', never],
  ['min.compaction.lag.ms', never],
  ['max.message.bytes', null],
  ['message.timestamp.type', null],
])
/** A compacted topic always gets these, so that no default of this cluster removes more. */
const ofCompaction = ['cleanup.policy', 'delete.retention.ms', 'min.compaction.lag.ms']
/** These name a topic that this cluster would write to. */
const naming = ['delivery.target', 'delivery.questions.topic']
/** With one of these, Samsa ignores a default of compaction, though it describes it. */
const againstCompaction = ['queue.enable', 'queue.groups', 'delivery.target']

/** For a source that does not tell configs: nothing is deleted, or compacted. */
export const keepingConfigs: Overrides = new Map([
  ['cleanup.policy', 'delete'],
  ['retention.ms', '-1'],
  ['retention.bytes', '-1'],
])

/** `isMirrored` says whether a topic that a config writes to follows, too. */
export function followedConfigs(
  topic: string,
  described: readonly SourceConfig[],
  broker: BrokerConfig,
  isMirrored: (topic: string) => boolean,
): FollowedConfigs {
  const provided = overridesOf(described, broker)
  // Each cluster has its own topic for RocketMQ's checks.
  const isHere = (name: string) => ['', rocketMqChecksTopic].includes(name) || isMirrored(name)
  const isTaken = ([name, value]: [string, string]) => !naming.includes(name) || isHere(value)
  const desired = new Map([...provided].filter(isTaken))
  const accept = () => acceptedOverrides(broker, { type: 'topic', name: topic }, desired)
  const first = accept()
  for (const name of first.refused.keys()) {
    const standIn = inherited.get(name) ?? null
    if (standIn !== null) desired.set(name, standIn)
    // The lower bound must not pass the upper one.
    if (name === 'min.compaction.lag.ms') desired.set('max.compaction.lag.ms', never)
  }
  const configs = first.refused.size === 0 ? first.accepted : accept().accepted
  const leftOut = [...provided]
    .filter(([name, value]) => configs.get(name) !== value)
    .map(([name, value]) => `${name}=${value}`)
  const holding = ['queue.enable', 'delivery.target'].filter((name) => provided.has(name))
  const delivers = holding.every((name) => configs.has(name))
  return { configs, leftOut, holdsRecords: holding.length > 0, delivers }
}

function overridesOf(described: readonly SourceConfig[], broker: BrokerConfig): Overrides {
  const policy = policyOf(described)
  const overrides = new Map<string, string>()
  for (const { name, value: reported, configSource } of described) {
    const value = name === 'cleanup.policy' && reported !== null ? policy.join() : reported
    if (value === null || isOwnConfig(name)) continue
    const differs = inherited.has(name) && value !== topicText(broker, new Map(), name)
    const isPinned = policy.includes('compact') && ofCompaction.includes(name)
    if (configSource !== ofTopic && !differs && !isPinned) continue
    // Redpanda's way to say that tombstones stay.
    overrides.set(name, name === 'delete.retention.ms' && value === '-1' ? never : value)
  }
  return overrides
}

/** The policy that the source applies. */
function policyOf(described: readonly SourceConfig[]): string[] {
  const find = (name: string) => described.find((config) => config.name === name)
  const isSet = (name: string) => find(name)?.configSource === ofTopic
  const policy = (find('cleanup.policy')?.value ?? '').split(',').map((one) => one.trim())
  const isTiered = find('remote.storage.enable')?.value === 'true'
  const mayCompact = isSet('cleanup.policy') || !(isTiered || againstCompaction.some(isSet))
  return mayCompact ? policy : policy.filter((one) => one !== 'compact')
}
