// Reads what a mirror follows besides records, offsets and rights: topics with their configs. Also
// finds what the source has, and no mirror brings. Changes nothing.

import { mqttVersion, queueVersion } from '@samsa/controller/features'
import { configOverrides, type MetadataImage, type MirrorImage } from '@samsa/controller/image'
import { isOwnConfig } from '@samsa/controller/mirrors/state'
import type { SourceTopic } from '@samsa/controller/requests'
import { isInternalTopic } from '@samsa/controller/topic-names'
import { InputError } from '@samsa/kafka-client/client-error'
import type { Topic } from '@samsa/kafka-client/cluster'
import { finalizedFeatures } from '@samsa/kafka-client/cluster-state'
import { resourceTypes } from '@samsa/kafka-client/configs'
import { counted } from '@samsa/kafka-client/counted'
import { KafkaError } from '@samsa/kafka-client/errors'
import { readableHeld } from '@samsa/kafka-client/held'
import { errorCodes } from '@samsa/proto/kafka/errors'
import type { BrokerConfig } from '../../config/broker-config.ts'
import type { MirrorContext } from './context.ts'
import { followedConfigs } from './followed-configs.ts'
import type { Source } from './source.ts'

/** Some milliseconds of decoding. */
const topicsAtOnce = 100

export interface SourceTopics {
  readonly topics: SourceTopic[]
  /** Those that may hold records back, which a consumer does not get. */
  readonly holding: string[]
  readonly leftOut: string[]
  readonly problems: string[]
}

/** The topics that the mirror has, and those that it would get. */
export async function readTopics(
  source: Source,
  { name: mirror, pattern }: Pick<MirrorImage, 'name' | 'pattern'>,
  context: MirrorContext,
): Promise<SourceTopics> {
  const all = (await source.topics(null)).filter(
    (one) => !one.isInternal && !isInternalTopic(one.name),
  )
  const names = all.map(({ name }) => name)
  const { problem, texts } = await context.matchPattern(pattern, names)
  if (problem !== null) throw new InputError(`the pattern of topics is invalid: ${problem}`)
  const matching = new Set(texts)
  const { mirrorTopics, topicsByName } = context.metadata()
  const found: SourceTopics = {
    topics: [],
    holding: [],
    leftOut: await unmirrored(source),
    problems: [],
  }
  const chosen = all.filter(({ name }) => {
    const known = mirrorTopics.get(name)
    if (known?.mirror === mirror) return known.state === 'mirroring' || known.state === 'paused'
    const isTaken = known !== undefined || topicsByName.has(name)
    if (isTaken && matching.has(name)) {
      found.problems.push(`topic ${name} exists here: delete it, or take it out of the pattern`)
    }
    return matching.has(name) && !isTaken
  })
  for (let from = 0; from < chosen.length; from += topicsAtOnce) {
    await addTopics(source, chosen.slice(from, from + topicsAtOnce), context.config(), found)
  }
  return found
}

/** By features, which the first use finalizes: the mirror's user may see no internal topic. */
async function unmirrored({ cluster }: Source): Promise<string[]> {
  const features = await finalizedFeatures(cluster)
  const kinds = [
    [
      queueVersion,
      'any exchanges, bindings, policies, arguments of queues and delayed messages of AMQP',
    ],
    [mqttVersion, 'the retained messages and sessions of MQTT'],
  ] as const
  const used = kinds.filter(([{ name }]) =>
    features.some((one) => one.name === name && one.level > 0),
  )
  return used.map(([, what]) => what)
}

async function addTopics(
  { cluster }: Source,
  topics: readonly Topic[],
  broker: BrokerConfig,
  found: SourceTopics,
): Promise<void> {
  const resources = topics.map(({ name }) => ({
    resourceType: resourceTypes.topic,
    resourceName: name,
    configurationKeys: null,
  }))
  const body = { resources, includeSynonyms: false, includeDocumentation: false }
  const { results } = (await cluster.toAny('describeConfigs', body)).response
  for (const { name, id, partitions } of topics) {
    const result = results.find(({ resourceName }) => resourceName === name)
    // With this cluster's defaults, retention could delete what the source keeps.
    if (result?.errorCode !== errorCodes.NONE) {
      found.problems.push(new KafkaError(result?.errorCode ?? -1, `configs of ${name}`).reason)
      continue
    }
    const { configs, leftOut, holdsRecords } = followedConfigs(name, result.configs, broker)
    for (const config of leftOut) found.leftOut.push(`${config} of topic ${name}`)
    if (holdsRecords) found.holding.push(name)
    found.topics.push({
      name,
      sourceTopicId: id,
      partitionCount: partitions.length,
      replicationFactor: partitions[0]?.replicas.length ?? 1,
      configs: [...configs].map(([key, value]) => ({ name: key, value })),
    })
  }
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
