// A broker's part in each step of a failing back; kafka-client/mirror/fail-back.ts has their order.

import { aclKey } from '@samsa/controller/acls'
import { quotaEntityKey } from '@samsa/controller/client-quotas'
import { isFollowing, type MetadataImage, type MirrorImage } from '@samsa/controller/image'
import { groupsIn } from '@samsa/controller/mirrors/configs'
import { describedDefinition } from '@samsa/controller/mirrors/definitions'
import { mayRejoin, settingsToTakeOver } from '@samsa/controller/mirrors/rejoin'
import type { Outcome } from '@samsa/controller/requests'
import { offsetsTopic } from '@samsa/controller/topic-names'
import { definitionKey } from '@samsa/controller/topology/definitions'
import { ClientError } from '@samsa/kafka-client/client-error'
import { throwIfError } from '@samsa/kafka-client/errors'
import { reportsOfFirst } from '@samsa/kafka-client/mirror/requests'
import type { MirrorChange, Tail } from '@samsa/proto/kafka/mirrors'
import { zeroUuid } from '@samsa/proto/wire/types'
import type { MirrorContext } from './context.ts'
import { definitionsToTakeOver } from './definition-changes.ts'
import { sendDefinitions } from './followed-definitions.ts'
import { LocalGroup } from './local-group.ts'
import { loweredTo } from './position.ts'
import type { Source } from './source.ts'
import { readGroupConfigs } from './source-configs.ts'
import type { Extras } from './source-extras.ts'
import { listTopics } from './source-metadata.ts'
import type { SourceRights } from './source-rights.ts'

export interface FailBack {
  readonly source: Source
  readonly settings: Pick<MirrorImage, 'name' | 'pattern'>
  readonly extras: Extras | null
  readonly context: MirrorContext
}

/** The source's topics that this cluster has as its own, or that the mirror has stopped. */
export async function rejoiningTopics({ source, settings, extras, context }: FailBack) {
  const { all, matching } = await listTopics(source, { ...settings, extras }, context)
  const topics = all.filter(
    ({ name }) => matching.has(name) && mayRejoin(context.metadata(), settings.name, name),
  )
  // Such a source may only be behind: its original would be cut, and nobody could write to either.
  const theirs = (await reportsOfFirst(source.cluster)).flatMap((mirror) => mirror.topics)
  const mirrored = new Set(theirs.flatMap(({ name, state }) => (state === 'promoted' ? [] : name)))
  const copy = topics.find(({ name }) => mirrored.has(name))
  if (copy === undefined) return topics
  throw new ClientError(`its topic ${copy.name} is still a mirror: promote it there first`)
}

function toTakeOver(image: MetadataImage, mirror: string, topics: ReadonlySet<string>) {
  const others = [...image.mirrors.values()].filter(
    (one) => one.name !== mirror && isFollowing(one),
  )
  return definitionsToTakeOver(image.definitions, {
    otherMirrorIds: others.map(({ id }) => id),
    topics,
  })
}

/** What the mirror would remove, because the source does not have it. */
export async function onlyHere(
  { source, settings, extras, context }: FailBack,
  topics: ReadonlySet<string>,
  rights: SourceRights | null,
): Promise<string[]> {
  const image = context.metadata()
  const { aclIds, quotaKeys, configKeys } = settingsToTakeOver(image, settings, topics)
  const acls = new Set(rights?.acls.map(aclKey))
  const quotas = new Set(rights?.quotas.map(({ entity }) => quotaEntityKey(entity)))
  const { groups } = await readGroupConfigs(source, extras?.followedGroups ?? [], context.config())
  const configured = new Set(groups?.map(({ name }) => name))
  const defined = new Set(extras?.definitions.map(definitionKey))
  return [
    ...(rights ? aclIds : [])
      .flatMap((id) => image.accessControlEntries.get(id) ?? [])
      .filter((entry) => !acls.has(aclKey(entry)))
      .map(({ principal, resourceName }) => `an ACL of ${principal} on ${resourceName}`),
    ...(rights ? quotaKeys : [])
      .filter((key) => !quotas.has(key))
      .map((key) => image.clientQuotas.get(key)?.entity ?? [])
      .map(
        (entity) =>
          `the quotas of ${entity.map((one) => `${one.type} ${one.name ?? '(default)'}`).join(', ')}`,
      ),
    ...(groups ? groupsIn(configKeys) : [])
      .filter((name) => !configured.has(name))
      .map((name) => `the configs of group ${name}`),
    ...(extras ? toTakeOver(image, settings.name, topics) : [])
      .filter((one) => !defined.has(definitionKey(one)))
      .map(describedDefinition),
  ]
}

/** Makes the topics read-only. */
export async function hold(failBack: FailBack, names: readonly string[]): Promise<Outcome[]> {
  const { settings, extras, context } = failBack
  const topics = (await rejoiningTopics(failBack)).filter(({ name }) => names.includes(name))
  const outcomes: Outcome[] = []
  for (const { name, id: sourceTopicId } of topics) {
    const topic = { mirror: settings.name, name, sourceTopicId, isWhole: extras !== null }
    outcomes.push(await context.controller.rejoinTopic({ ...topic, cuts: null }))
  }
  return outcomes
}

/** From then on the queues rest, and the mirror may move their positions. */
export function takeOverDefinitions({ name, topics }: MirrorChange, context: MirrorContext) {
  const definitions = toTakeOver(context.metadata(), name, new Set(topics))
  return sendDefinitions(context, { mirror: name, takesOver: true }, definitions)
}

/**
 * Takes the groups that this broker coordinates back to what both logs have; beyond that, they
 * would skip the source's records. Returns the partitions of `__consumer_offsets` that it has done.
 */
export async function rewindGroups(tails: readonly Tail[], context: MirrorContext) {
  const { groups, nodeId } = context
  await context.createOffsetsTopic()
  const partitions = context.metadata().topicsByName.get(offsetsTopic)?.partitions ?? []
  const led = partitions.filter(({ index, leader }) => leader === nodeId && groups.led.at(index))
  const listed = groups.listGroups({ statesFilter: [], typesFilter: [] })
  throwIfError(listed.errorCode ?? 0, 'the groups here')
  const ends = new Map(tails.map((one) => [`${one.topic} ${one.partition}`, one.commonEnd]))
  const { signal } = new AbortController()
  for (const { groupId, groupType: type = '' } of listed.groups) {
    const group = new LocalGroup({ groupId, type }, context, signal)
    // Also those below the end: they may name a lost epoch.
    const moves = (await group.positions()).flatMap((one) => {
      const end = ends.get(`${one.topic} ${one.partition}`)
      return end === undefined || one.offset < 0 ? [] : loweredTo(one, end)
    })
    if (!(await group.move(moves))) throw new ClientError(`group ${groupId} has members: stop them`)
  }
  return led.map(({ index }) => index)
}

export async function cutTopics({ name: mirror, tails }: MirrorChange, context: MirrorContext) {
  const outcomes: Outcome[] = []
  for (const [name, own] of Map.groupBy(tails, ({ topic }) => topic)) {
    const { sourceTopicId = zeroUuid, isWhole = false } =
      context.metadata().mirrorTopics.get(name) ?? {}
    const cuts = own.map(({ partition, cutOffset }) => ({ partition, offset: cutOffset }))
    outcomes.push(
      await context.controller.rejoinTopic({ mirror, name, sourceTopicId, isWhole, cuts }),
    )
  }
  return outcomes
}
