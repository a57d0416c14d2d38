// Mirrors and their topics in the metadata: their replay, and what they forbid to clients.

import { Refusal } from '../decision.ts'
import { MetadataRecordError } from '../errors.ts'
import type { MetadataDraft } from '../image/draft.ts'
import {
  type ConfigOverrides,
  isMirrored,
  type MetadataImage,
  type MirrorImage,
  mirrorStates,
} from '../image.ts'
import { copiedUsersMax } from '../limits.ts'
import type { RecordOf } from '../records/record.ts'

/** Only such a mirror stands in for the whole source, and can have all its ACLs. */
export function isOfAllTopics({ pattern }: Pick<MirrorImage, 'pattern'>): boolean {
  return /^\^?\.[*+]\$?$/.test(pattern)
}

export function withUserMarks(mirror: MirrorImage | undefined, added: readonly string[]): string[] {
  return [...new Set([...(mirror?.userMarks ?? []), ...added])].slice(0, copiedUsersMax)
}

/** Configs of a mirror topic that concern brokers or the bucket, and so belong to each cluster itself. */
export function isOwnConfig(name: string): boolean {
  return /^(remote|table)\.|^local\.retention\.|\.replication\.throttled\.replicas$/.test(name)
}

export function refuseIfMirrored(image: MetadataImage, topic: string): void {
  if (!isMirrored(image, topic)) return
  const why = `Topic ${topic} is a mirror: change it at the source, or run samsa mirror promote.`
  throw new Refusal('POLICY_VIOLATION', why)
}

export function checkMirroredConfigs(
  image: MetadataImage,
  topic: string,
  { before, after }: { readonly before: ConfigOverrides; readonly after: ConfigOverrides },
): void {
  const followed = [...before.keys(), ...after.keys()].filter((name) => !isOwnConfig(name))
  if (followed.some((name) => before.get(name) !== after.get(name))) refuseIfMirrored(image, topic)
}

export function replayMirror(draft: MetadataDraft, record: RecordOf<'mirror'>): void {
  const { type: _, isRemoved, access, ...mirror } = record
  if (isRemoved) draft.mirrors.delete(mirror.name)
  // A view would keep the whole batch or snapshot in memory.
  else draft.mirrors.set(mirror.name, { ...mirror, access: Buffer.from(access) })
}

export function replayMirrorTopic(draft: MetadataDraft, record: RecordOf<'mirrorTopic'>): void {
  const { type: _, isRemoved, ...topic } = record
  const state = mirrorStates.find((known) => known === topic.state)
  if (state === undefined) {
    throw new MetadataRecordError(`mirror topic ${topic.name} has the unknown state ${topic.state}`)
  }
  if (isRemoved) draft.mirrorTopics.delete(topic.name)
  else draft.mirrorTopics.set(topic.name, { ...topic, state })
}
