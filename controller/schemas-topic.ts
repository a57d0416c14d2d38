// Protects `_schemas` once the built-in registry has claimed it. Until then it is an ordinary
// topic, which another registry may use.

import { Refusal } from './decision.ts'
import { type ConfigOverrides, configOverrides, type MetadataImage } from './image.ts'
import { schemasTopic } from './topic-names.ts'

export const claimConfig = 'samsa.schema.registry.enable'

/** Set with the claim. A lost record would give its id away again, so each write is synced. */
export const claimedConfigs = {
  [claimConfig]: true,
  'cleanup.policy': 'compact',
  'unclean.leader.election.enable': false,
  'min.insync.replicas': 2,
  'flush.messages': 1,
  'max.message.bytes': 8 * 1024 * 1024,
  'segment.bytes': 32 * 1024 * 1024,
}

export const schemasReplicas = 3

export const claimedMessage =
  `Topic ${schemasTopic} belongs to the built-in schema registry. ` +
  `To take it away, set its config ${claimConfig}=false.`

/** Null if nobody has decided. */
export function claimIn(configs: ConfigOverrides): boolean | null {
  const value = configs.get(claimConfig)
  return value === undefined ? null : value.trim().toLowerCase() === 'true'
}

export function isClaimed(image: MetadataImage, topic: string): boolean {
  return topic === schemasTopic && claimIn(configOverrides(image, 'topic', topic)) === true
}

export function refuseIfClaimed(image: MetadataImage, topic: string): void {
  if (isClaimed(image, topic)) throw new Refusal('POLICY_VIOLATION', claimedMessage)
}

/** If it was made before all brokers had joined, it gets its other replicas later. */
export function schemasReplicaTargets(image: MetadataImage) {
  const desired = { topic: schemasTopic, replicationFactor: schemasReplicas }
  return isClaimed(image, schemasTopic) ? [desired] : []
}

export function checkClaim(
  topic: string,
  { before, after: configs }: { readonly before: ConfigOverrides; readonly after: ConfigOverrides },
): void {
  // Tools that replace all configs of a topic would drop the claim, and compaction with it.
  if (claimIn(before) === true && claimIn(configs) === null) {
    throw new Refusal('POLICY_VIOLATION', claimedMessage)
  }
  if (claimIn(configs) !== true) return
  if (topic === schemasTopic && configs.get('cleanup.policy')?.trim() === 'compact') return
  const why = `${claimConfig}=true is only for the topic ${schemasTopic}, and needs`
  throw new Refusal('INVALID_CONFIG', `${why} cleanup.policy=compact, so that no schema is lost.`)
}
