// Tells the mirror of another cluster what Kafka's requests do not. Owns the encoded definitions,
// which mirrors ask for in each round and which rarely change.

import { configOverrides, isFollowing, type MetadataImage } from '@samsa/controller/image'
import { groupsIn, mqttRulesConfig } from '@samsa/controller/mirrors/configs'
import { encodeRecord } from '@samsa/controller/records/record'
import { mqttSessionsTopic, schemasTopic, transactionTopic } from '@samsa/controller/topic-names'
import { errorCodes } from '@samsa/proto/kafka/errors'
import type { MirrorSourceResponse } from '@samsa/proto/kafka/mirrors'
import type { InternalTopics } from '../../config/internal-topics.ts'
import { mapInTimeSlices } from '../../runtime/time-slices.ts'
import { PasswordMarks } from './source-users.ts'

type Encoded = Pick<MirrorSourceResponse, 'edition' | 'definitions'>

export class AsSource {
  readonly #encoded = new WeakMap<MetadataImage['definitions'], Promise<Encoded>>()
  readonly #marks = new PasswordMarks()
  readonly #mirroredTopics: readonly string[]

  constructor(internalTopics: InternalTopics) {
    this.#mirroredTopics = internalTopics.all().flatMap((row) => (row.isMirrored ? row.name : []))
  }

  async respond(image: MetadataImage, knownEdition: string): Promise<MirrorSourceResponse> {
    const encoding = this.#encoded.get(image.definitions) ?? encoded(image)
    this.#encoded.set(image.definitions, encoding)
    const { edition, definitions } = await encoding
    const mirrors = [...image.mirrors.values()].filter(isFollowing)
    return {
      errorCode: errorCodes.NONE,
      edition,
      definitions: edition === knownEdition ? [] : definitions,
      mirrorIds: mirrors.map(({ id }) => id).filter((id) => id !== ''),
      followedGroups: groupsIn(mirrors.flatMap(({ configKeys }) => configKeys)),
      mqttRules: configOverrides(image, 'broker', '').get(mqttRulesConfig) ?? '',
      internalTopics: [...this.#mirroredTopics, schemasTopic].filter((name) =>
        image.topicsByName.has(name),
      ),
      staying: stayingIn(image),
      passwordMarks: [...(await this.#marks.of(image)).values()],
    }
  }
}

/** What a cluster has, and no mirror brings. */
function stayingIn({ configs, delegationTokens, topicsByName }: MetadataImage): string[] {
  const namesOf = (type: string) =>
    [...configs].flatMap(([key, values]) => (key.startsWith(`${type}:`) ? [...values.keys()] : []))
  const ofBrokers = new Set(namesOf('broker').filter((name) => name !== mqttRulesConfig))
  return [
    ofBrokers.size > 0 && `dynamic configs of brokers: ${[...ofBrokers].sort().join(', ')}`,
    namesOf('client-metrics').length > 0 && 'the subscriptions to client metrics',
    topicsByName.has(mqttSessionsTopic) && 'the sessions of MQTT: clients subscribe again',
    delegationTokens.size > 0 && 'delegation tokens: their owners create new ones',
    topicsByName.has(transactionTopic) && 'transactional ids: producers begin anew',
  ].filter((what) => what !== false)
}

async function encoded(image: MetadataImage): Promise<Encoded> {
  const definitions = await mapInTimeSlices([...image.definitions.values()], encodeRecord)
  return { edition: `${image.recoveredAtMs} ${image.offset}`, definitions }
}
