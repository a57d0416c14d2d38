// Decides a failing back: topics and settings that were this cluster's own become a mirror's. Logs
// are cut in a new leader epoch, so followers cut theirs as after any election. Pure.

import { namesTopic } from '../acls.ts'
import { type RemoteLog, remoteLogKey } from '../bucket/fields.ts'
import { cleared } from '../bucket/state.ts'
import { type Decision, decided, Refusal } from '../decision.ts'
import {
  configKey,
  isFollowing,
  isMirrored,
  type MetadataImage,
  type MirrorImage,
} from '../image.ts'
import type { NewRecord } from '../records/record.ts'
import type { Outcome } from '../requests.ts'
import { mqttRetainedTopic } from '../topic-names.ts'
import { topicsOfMirror } from './changes.ts'
import { groupsIn, mqttRulesKey } from './configs.ts'
import type { RejoinTopic } from './methods.ts'
import { isOfAllTopics } from './state.ts'

const unfinished = 'its failing back has not ended: run samsa mirror create --fail-back again'

function refuse(why: string): never {
  throw new Refusal('INVALID_REQUEST', why)
}

function mirrorOf(image: MetadataImage, name: string): MirrorImage {
  const mirror = image.mirrors.get(name)
  return isFollowing(mirror) ? mirror : refuse(`Mirror ${name} does not follow a source.`)
}

/** Whether the topic is this cluster's own, or one that the mirror has stopped. */
export function mayRejoin(image: MetadataImage, mirror: string, topic: string): boolean {
  const known = image.mirrorTopics.get(topic)
  const isStopped = known?.mirror === mirror && known.state === 'stopped'
  return image.topicsByName.has(topic) && (isStopped || !isMirrored(image, topic))
}

/** Null if the log can be cut. What a tiered log has uploaded is final; a backup is made anew. */
export function whyNotTruncatable(
  { remoteLogs }: MetadataImage,
  topicPartition: { readonly topicId: string; readonly partition: number },
  offset: number,
): string | null {
  const remote = remoteLogs.get(remoteLogKey(topicPartition))
  if (!remote?.isTiered || !isBeyond(remote, offset)) return null
  return 'its tier in the bucket has records that the source lacks: delete it to mirror it anew'
}

function isBeyond({ startOffset, endOffset }: RemoteLog, offset: number): boolean {
  return Math.max(startOffset, endOffset) > offset
}

export function rejoinTopic(
  image: MetadataImage,
  { cuts: provided, ...desired }: RejoinTopic,
): Decision<Outcome> {
  return decided(() => {
    const { name, mirror } = desired
    mirrorOf(image, mirror)
    const [topic, known] = [image.topicsByName.get(name), image.mirrorTopics.get(name)]
    // A request that is repeated must not cut again.
    if (provided !== null && known?.mirror === mirror && known.state === 'mirroring') return []
    if (topic === undefined || !mayRejoin(image, mirror, name))
      refuse(`Topic ${name} cannot fail back.`)
    const rejoined = { type: 'mirrorTopic', ...desired, isRejoined: true } as const
    if (provided === null) return [{ ...rejoined, state: 'stopped', reason: unfinished }]
    if (known?.state !== 'stopped' || !known.isRejoined) refuse(`Topic ${name} is still writable.`)
    if (new Set(provided.map(({ partition }) => partition)).size !== topic.partitions.length) {
      refuse(`Topic ${name} has ${topic.partitions.length} partitions now.`)
    }
    const cuts = provided.map(({ partition, offset }) => {
      const { leader = -1, leaderEpoch = 0 } = topic.partitions[partition] ?? {}
      const why = whyNotTruncatable(image, { topicId: topic.id, partition }, offset)
      if (why !== null) refuse(`Partition ${partition} of ${name}: ${why}.`)
      if (leader < 0 || offset < 0) refuse(`Partition ${partition} of ${name} has no leader.`)
      return { partition, offset, leader, leaderEpoch: leaderEpoch + 1 }
    })
    const changes = cuts.flatMap(({ partition, offset, leader }): NewRecord[] => {
      const backup = image.remoteLogs.get(remoteLogKey({ topicId: topic.id, partition }))
      const change = {
        type: 'partitionChange',
        topicId: topic.id,
        partitionId: partition,
        leader,
      } as const
      // A leader would fetch from its backup what it has just cut.
      if (backup === undefined || !isBeyond(backup, offset)) return [change]
      return [{ type: 'remoteLog', ...cleared(backup, image.offset + 1) }, change]
    })
    return [{ ...rejoined, cuts, state: 'mirroring', reason: '' }, ...changes]
  })
}

/** The ACLs, quotas and configs that no other mirror follows. */
export function settingsToTakeOver(
  image: MetadataImage,
  mirror: Pick<MirrorImage, 'name' | 'pattern'>,
  topics: ReadonlySet<string>,
) {
  const { name } = mirror
  // A mirror of some topics brings no other ACLs, so it must not remove them.
  const acls = [...image.accessControlEntries.values()].filter(
    (acl) => isOfAllTopics(mirror) || namesTopic(acl, topics),
  )
  const others = [...image.mirrors.values()].filter((one) => one.name !== name && isFollowing(one))
  const free = (keys: Iterable<string>, field: 'aclIds' | 'quotaKeys' | 'configKeys') => {
    const taken = new Set(others.flatMap((one) => one[field]))
    return [...keys].filter((key) => !taken.has(key))
  }
  const groups = groupsIn(image.configs.keys()).map((group) => configKey('group', group))
  const hasMqtt = image.mirrorTopics.get(mqttRetainedTopic)?.mirror === name
  return {
    aclIds: free(
      new Set([...(image.mirrors.get(name)?.aclIds ?? []), ...acls.map(({ id }) => id)]),
      'aclIds',
    ),
    quotaKeys: free(image.clientQuotas.keys(), 'quotaKeys'),
    configKeys: free(hasMqtt ? [...groups, mqttRulesKey] : groups, 'configKeys'),
  }
}

/** Otherwise an ACL that the source has removed since the failover would be back in force. */
export function takeOverSettings(image: MetadataImage, name: string): Decision<Outcome> {
  return decided(() => {
    const mirror = mirrorOf(image, name)
    const topics = new Set(topicsOfMirror(image, name).map((topic) => topic.name))
    const { configKeys, ...rights } = settingsToTakeOver(image, mirror, topics)
    return [{ type: 'mirror', ...mirror, configKeys, ...(mirror.followsRights && rights) }]
  })
}
