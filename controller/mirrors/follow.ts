// Decides how topics, ACLs and quotas follow a mirror's source. A mirror changes and removes only
// what it has made itself. Each decision answers with what it had to leave out, and why. Pure.

import { isSubnet } from '@samsa/proto/acl-hosts'
import { nodeCount } from '@samsa/proto/node-brokers'
import { aclKey, createAcls, isDenial } from '../acls.ts'
import { alterClientQuotas } from '../client-quota-changes.ts'
import { quotaEntityKey } from '../client-quotas.ts'
import { configRecord } from '../configs.ts'
import { type DecideContext, type Decision, outcomeOf, Refusal } from '../decision.ts'
import { isUpgradeFinalized } from '../features.ts'
import { configOverrides, isFollowing, type MetadataImage, type MirrorImage } from '../image.ts'
import { recordsPerRequestMax } from '../limits.ts'
import { addPartitions, refuseExcess } from '../partitions.ts'
import type { NewRecord } from '../records/record.ts'
import type { AclBinding, FollowRights, FollowTopics, SourceTopic } from '../requests.ts'
import { Room } from '../room.ts'
import { checkedConfigs, createTopics } from '../topics.ts'
import { isOwnConfig, withUserMarks } from './state.ts'

export function followTopics(
  image: MetadataImage,
  { mirror, topics }: FollowTopics,
  context: DecideContext,
): Decision<string[]> {
  const records: NewRecord[] = []
  const response: string[] = []
  if (!isFollowing(image.mirrors.get(mirror))) return { records, response }
  const room = new Room(image)
  for (const topic of new Map(topics.map((one) => [one.name, one])).values()) {
    const { error, message } = outcomeOf(() => {
      const follow = image.mirrorTopics.has(topic.name) ? changedTopic : newTopic
      const more = follow(image, mirror, topic, context)
      refuseExcess(records.length + more.length)
      if (!context.configRules.isInternalTopic(topic.name)) room.takeForPartitions(more)
      records.push(...more)
    })
    if (error !== 'NONE') response.push(`topic ${topic.name}: ${message ?? error}`)
  }
  return { records, response }
}

function newTopic(
  image: MetadataImage,
  mirror: string,
  { name, sourceTopicId, isWhole, partitionCount, replicationFactor, configs }: SourceTopic,
  context: DecideContext,
): NewRecord[] {
  const possible = Math.min(replicationFactor, nodeCount(image.brokers.values()))
  const topic = {
    name,
    numPartitions: partitionCount,
    replicationFactor: Math.max(context.replicationFactorDefault, possible),
    assignments: [],
    configs,
  }
  const { records, response } = createTopics(
    image,
    { topics: [topic], validateOnly: false },
    context,
  )
  for (const { error, message } of response) if (error !== 'NONE') throw new Refusal(error, message)
  const state = 'mirroring'
  return [
    ...records,
    { type: 'mirrorTopic', name, mirror, sourceTopicId, isWhole, state, reason: '' },
  ]
}

function changedTopic(
  image: MetadataImage,
  mirror: string,
  topic: SourceTopic,
  context: DecideContext,
): NewRecord[] {
  const { name, partitionCount: count } = topic
  const known = image.mirrorTopics.get(name)
  const isSame = known?.mirror === mirror && known.sourceTopicId === topic.sourceTopicId
  if (!isSame || (known.state !== 'mirroring' && known.state !== 'paused')) return []
  const records: NewRecord[] = []
  if (count > (image.topicsByName.get(name)?.partitions.length ?? 0)) {
    addPartitions(image, { name, count, assignments: null }, context, { records, recordCount: 0 })
  }
  const before = configOverrides(image, 'topic', name)
  const after = checkedConfigs({ image, pending: new Map() }, topic, context)
  for (const key of new Set([...before.keys(), ...after.keys()])) {
    if (isOwnConfig(key) || before.get(key) === after.get(key)) continue
    records.push(configRecord({ type: 'topic', name }, key, after.get(key) ?? null))
  }
  return records
}

export function followRights(
  image: MetadataImage,
  request: FollowRights,
  { newUuid }: DecideContext,
): Decision<string[]> {
  const mirror = image.mirrors.get(request.mirror)
  if (!isFollowing(mirror) || !mirror.followsRights) return { records: [], response: [] }
  const acls = followAcls(image, mirror, request, newUuid)
  const quotas = followQuotas(image, mirror, request)
  const records = [...acls.records, ...quotas.records]
  const userMarks = withUserMarks(mirror, request.userMarks)
  if (records.length > 0 || userMarks.length > mirror.userMarks.length) {
    const owned = { aclIds: acls.owned, quotaKeys: quotas.owned, userMarks }
    records.push({ type: 'mirror', ...mirror, ...owned })
  }
  return { records, response: [...acls.refused, ...quotas.refused] }
}

interface Followed {
  readonly records: readonly NewRecord[]
  readonly owned: readonly string[]
  readonly refused: readonly string[]
}

function followAcls(
  image: MetadataImage,
  { aclIds }: MirrorImage,
  { acls }: FollowRights,
  newUuid: () => string,
): Followed {
  const desired = new Set(acls.map(aclKey))
  const present = new Set([...image.accessControlEntries.values()].map(aclKey))
  const missing = acls.filter((acl) => !present.has(aclKey(acl)))
  // While a denial has to wait, access must not widen: it would exceed that at the source.
  const isDenialWaiting =
    !isUpgradeFinalized(image) && missing.some((acl) => isDenial(acl) && isSubnet(acl.host))
  // The rest follows in the next rounds. Denials have the lower code, and so come first.
  const bindings = missing
    .filter((acl) => isDenial(acl) || !isDenialWaiting)
    .sort((a, b) => a.permissionType - b.permissionType)
    .slice(0, recordsPerRequestMax)
  const own = aclIds.flatMap((id) => image.accessControlEntries.get(id) ?? [])
  const stays = (entry: AclBinding) =>
    desired.has(aclKey(entry)) || (isDenialWaiting && isDenial(entry))
  const gone = own.filter((entry) => !stays(entry))
  const { records, response } = createAcls(image, { bindings }, newUuid, { isCopy: true })
  return {
    records: [
      ...records,
      ...gone.map(({ id }) => ({ type: 'removeAccessControlEntry', id }) as const),
    ],
    owned: [
      ...own.filter(stays).map(({ id }) => id),
      ...records.flatMap((record) => (record.type === 'accessControlEntry' ? record.id : [])),
    ],
    refused: response.flatMap(({ error, message }, index) =>
      error === 'NONE' ? [] : `an ACL of ${bindings[index]?.principal}: ${message}`,
    ),
  }
}

function followQuotas(
  image: MetadataImage,
  { quotaKeys }: MirrorImage,
  { quotas }: FollowRights,
): Followed {
  const own = new Set(quotaKeys)
  const desired = new Map(quotas.map((quota) => [quotaEntityKey(quota.entity), quota]))
  const owned = [...desired.keys()].filter((key) => own.has(key) || !image.clientQuotas.has(key))
  const alterations = [...new Set([...own, ...owned])].flatMap((entityKey) => {
    const before = image.clientQuotas.get(entityKey)
    const { entity = before?.entity, values = [] } = desired.get(entityKey) ?? {}
    const removals = [...(before?.values.keys() ?? [])]
      .filter((key) => values.every((one) => one.key !== key))
      .map((key) => ({ key, value: 0, remove: true }))
    const ops = [...values.map((one) => ({ ...one, remove: false })), ...removals]
    return entity === undefined ? [] : [{ entity, ops }]
  })
  const { records, response } = alterClientQuotas(image, { alterations, validateOnly: false })
  const refused = response.flatMap(({ error, message }) =>
    error === 'NONE' ? [] : `a quota: ${message}`,
  )
  return { records, owned, refused }
}
