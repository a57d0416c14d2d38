// Reads the topics of a source with their configs, and finds those that cannot follow. Changes
// nothing.

import { isTiered } from '@samsa/controller/bucket/state'
import { configOverrides, type MetadataImage, type MirrorImage } from '@samsa/controller/image'
import { isOwnConfig } from '@samsa/controller/mirrors/state'
import type { SourceTopic } from '@samsa/controller/requests'
import { schemasTopic } from '@samsa/controller/topic-names'
import { InputError } from '@samsa/kafka-client/client-error'
import type { Topic } from '@samsa/kafka-client/cluster'
import { counted } from '@samsa/kafka-client/counted'
import { KafkaError } from '@samsa/kafka-client/errors'
import { readableHeld } from '@samsa/kafka-client/queues/held'
import { resourceTypes } from '@samsa/kafka-client/topics/configs'
import { errorCodes } from '@samsa/proto/kafka/errors'
import type { MirrorContext } from './context.ts'
import { followedConfigs, keepingConfigs } from './followed-configs.ts'
import { configsPerRequestMax } from './limits.ts'
import { named, type Source } from './source.ts'
import { describe } from './source-configs.ts'
import type { ExtrasRead } from './source-extras.ts'

export interface SourceTopics {
  readonly topics: SourceTopic[]
  /** Those whose held records this cluster would not deliver. */
  readonly holding: string[]
  readonly leftOut: string[]
  readonly problems: string[]
}

type Settings = Pick<MirrorImage, 'name' | 'pattern'> & Omit<ExtrasRead, 'leftOut'>

/** The topics that can be mirrored, and the names of those that the pattern chooses. */
export async function listTopics(source: Source, settings: Settings, context: MirrorContext) {
  const { internalTopics } = context.config()
  const internals = settings.extras?.internalTopics.filter(
    (one) => internalTopics.get(one)?.isMirrored,
  )
  const all = (await source.topics(null)).filter(
    ({ name, isInternal }) =>
      internals?.includes(name) || !(isInternal || internalTopics.has(name)),
  )
  const names = all.map(({ name }) => name)
  const { problem, texts } = await context.matchPattern(settings.pattern, names)
  if (problem !== null) throw new InputError(`the pattern of topics is invalid: ${problem}`)
  return { all, matching: new Set(texts) }
}

/** The topics that the mirror has, and those that it would get; `rejoining` are failing back. */
export async function readTopics(
  source: Source,
  settings: Settings & { readonly rejoining?: ReadonlySet<string> },
  context: MirrorContext,
): Promise<SourceTopics> {
  const { name: mirror, extras, rejoining } = settings
  const { all, matching } = await listTopics(source, settings, context)
  const { mirrorTopics, topicsByName } = context.metadata()
  const { internalTopics } = context.config()
  const found: SourceTopics = { topics: [], holding: [], leftOut: [], problems: [] }
  const chosen = all.filter(({ name }) => {
    if (rejoining?.has(name)) return true
    const known = mirrorTopics.get(name)
    if (known?.mirror === mirror) return known.state === 'mirroring' || known.state === 'paused'
    const isTaken = known !== undefined || topicsByName.has(name)
    if (isTaken && matching.has(name) && !internalTopics.get(name)?.isMirrored) {
      const fix = 'delete it, take it out of the pattern, or use --fail-back'
      found.problems.push(`topic ${name} exists here: ${fix}`)
    }
    return matching.has(name) && !isTaken
  })
  const names = new Set(chosen.map(({ name }) => name))
  const isMirrored = (name: string) => names.has(name) || mirrorTopics.get(name)?.mirror === mirror
  for (const { name, contents } of internalTopics.all().filter((row) => row.isMirrored)) {
    if (!extras?.internalTopics.includes(name) || isMirrored(name)) continue
    const why = topicsByName.has(name) ? 'this cluster has its own' : mustCover(name)
    found.leftOut.push(`${contents}: ${why}`)
  }
  const hasSchemas =
    extras?.internalTopics.includes(schemasTopic) || all.some(({ name }) => name === schemasTopic)
  if (hasSchemas && !matching.has(schemasTopic) && !isMirrored(schemasTopic)) {
    found.leftOut.push(`the schemas of the registry: ${mustCover(schemasTopic)}`)
  }
  const untiered: string[] = []
  const hasConfigs = await source.cluster.serves('describeConfigs')
  if (!hasConfigs) {
    found.leftOut.push('the configs of topics, for which the source has no API: all records stay')
  }
  for (let from = 0; from < chosen.length; from += configsPerRequestMax) {
    const part = chosen.slice(from, from + configsPerRequestMax)
    const requested = part.map(({ name }) => name)
    const results = hasConfigs
      ? await describe(source.cluster, resourceTypes.topic, requested)
      : null
    for (const topic of part) addTopic(topic, { results, settings, isMirrored, context }, found)
    const tiered = (results ?? []).filter(({ configs }) =>
      configs.some(({ name, value }) => name === 'remote.storage.enable' && value === 'true'),
    )
    for (const { resourceName: name } of tiered) {
      if (!isTiered(context.metadata(), name)) untiered.push(name)
    }
  }
  if (untiered.length > 0) {
    const fix = 'all records come to the disks here, until you set remote.storage.enable=true'
    found.leftOut.unshift(`the tiering of ${named(untiered.sort())}: ${fix}`)
  }
  return found
}

const mustCover = (topic: string) =>
  `the pattern and the rights of the mirror's user must cover ${topic}`

interface Described {
  /** Null if the source has no API for them. */
  readonly results: Awaited<ReturnType<typeof describe>> | null
  readonly settings: Settings
  readonly isMirrored: (topic: string) => boolean
  readonly context: MirrorContext
}

function addTopic({ name, id, partitions }: Topic, described: Described, found: SourceTopics) {
  const { results, settings, isMirrored, context } = described
  const known = context.metadata().mirrorTopics.get(name)
  const isWhole = known?.mirror === settings.name ? known.isWhole : settings.extras !== null
  const result = results?.find(({ resourceName }) => resourceName === name)
  let configs = keepingConfigs
  if (result?.errorCode === errorCodes.NONE) {
    const followed = followedConfigs(name, result.configs, context.config(), isMirrored)
    for (const config of followed.leftOut) found.leftOut.push(`${config} of topic ${name}`)
    if (followed.holdsRecords && !(isWhole && followed.delivers)) found.holding.push(name)
    configs = followed.configs
  } else if (result?.errorCode === errorCodes.UNSUPPORTED_VERSION) {
    found.leftOut.push(
      `the configs of topic ${name}, which the source does not tell: all records stay`,
    )
  } else if (results !== null) {
    // With this cluster's defaults, retention could delete what the source keeps.
    found.problems.push(new KafkaError(result?.errorCode ?? -1, `configs of ${name}`).reason)
    return
  }
  found.topics.push({
    name,
    sourceTopicId: id,
    isWhole,
    partitionCount: partitions.length,
    replicationFactor: partitions[0]?.replicas.length ?? 1,
    configs: [...configs].map(([key, value]) => ({ name: key, value })),
  })
}

export function isUpToDate({ name, partitionCount, configs }: SourceTopic, image: MetadataImage) {
  const overrides = configOverrides(image, 'topic', name)
  const followed = [...overrides.keys()].filter((key) => !isOwnConfig(key))
  return (
    (image.topicsByName.get(name)?.partitions.length ?? 0) >= partitionCount &&
    followed.length === configs.length &&
    configs.every((config) => overrides.get(config.name) === config.value)
  )
}

/** Null if the source has no delayed records or half messages left in this topic. */
export async function whyHeld({ cluster }: Source, topic: string): Promise<string | null> {
  const held = await readableHeld(cluster, topic, { name: null, limit: 0 })
  if (held === null) return null
  if (held.unread.length > 0) return `topic ${topic} may have undelivered records at the source`
  if (held.count === 0) return null
  const records = counted(held.count, 'undelivered record')
  return `topic ${topic} has ${records} at the source: wait, or cancel by samsa topic held`
}
