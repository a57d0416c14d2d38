// Reads what only a Samsa tells of itself (as-source.ts), and says what is left out without it.
// Owns the last definitions, which the source does not send again.

import { mqttVersion, queueVersion } from '@samsa/controller/features'
import { type Definition, decodeDefinition } from '@samsa/controller/topology/definitions'
import { throwIfError } from '@samsa/kafka-client/errors'
import { finalizedFeatures } from '@samsa/kafka-client/nodes/cluster-state'
import { errorCodes } from '@samsa/proto/kafka/errors'
import type { MirrorSourceResponse } from '@samsa/proto/kafka/mirrors'
import { mapInTimeSlices } from '../../runtime/time-slices.ts'
import type { MirrorContext } from './context.ts'
import type { Source } from './source.ts'

export interface Extras extends Omit<MirrorSourceResponse, 'errorCode' | 'definitions'> {
  readonly definitions: readonly Definition[]
}

export interface ExtrasRead {
  /** Whether this cluster can take more than topics, offsets and rights. */
  readonly isUpgraded: boolean
  /** Null unless the source tells them. */
  readonly extras: Extras | null
  readonly leftOut: readonly string[]
}

const ofAmqp = 'any exchanges, bindings, policies, arguments of queues and delayed messages of AMQP'
const notUpgraded = 'upgrade all nodes here, and run samsa cluster features samsa.mirror.version=2'
const refused = "the mirror's user needs DescribeConfigs on the source's cluster"

export class SourceExtras {
  readonly #source: Source
  readonly #context: MirrorContext
  #last: Extras | null = null

  constructor(source: Source, context: MirrorContext) {
    this.#source = source
    this.#context = context
  }

  async read({ isUpgraded }: Pick<ExtrasRead, 'isUpgraded'>): Promise<ExtrasRead> {
    // By features, which the first use finalizes: the mirror's user may see no internal topic.
    const features = await finalizedFeatures(this.#source.cluster)
    const has = (name: string) => features.some((one) => one.name === name && one.level > 0)
    const isSamsa = features.some(({ name }) => name.startsWith('samsa.'))
    const found = isUpgraded && isSamsa ? await this.#call() : notUpgraded
    const sessions = has(mqttVersion.name) ? ['the sessions of MQTT: clients subscribe again'] : []
    if (typeof found !== 'string') {
      return { isUpgraded, extras: found, leftOut: [...sessions, ...found.staying] }
    }
    const lacking = [
      ...(isUpgraded ? [] : ['any configs of groups']),
      ...(has(queueVersion.name) ? [ofAmqp] : []),
      ...(has(mqttVersion.name) ? ['the retained messages of MQTT'] : []),
    ]
    const leftOut = [...lacking.map((what) => `${what}: ${found}`), ...sessions]
    return { isUpgraded, extras: null, leftOut }
  }

  /** A text says what to do if the source does not tell. */
  async #call(): Promise<Extras | string> {
    const last = this.#last
    const { response } = await this.#source.cluster.toAny('describeCluster', {
      includeClusterAuthorizedOperations: false,
      samsaSource: { knownEdition: last?.edition ?? '' },
    })
    const { samsaSource: reply } = response
    if (reply?.errorCode === errorCodes.CLUSTER_AUTHORIZATION_FAILED) return refused
    if (reply === null || reply.errorCode === errorCodes.UNSUPPORTED_VERSION) {
      return 'upgrade all nodes of the source'
    }
    throwIfError(reply.errorCode, 'its definitions')
    const definitions =
      reply.edition === last?.edition ? last.definitions : await this.#decoded(reply.definitions)
    this.#last = { ...reply, definitions }
    return this.#last
  }

  /** All or none: a definition that is missing would be taken for deleted. */
  async #decoded(records: readonly Buffer[]): Promise<Definition[]> {
    if (records.length === 0) return []
    const check = await this.#context.loadDefinitionCheck()
    return mapInTimeSlices(records, (bytes) => {
      const definition = { ...decodeDefinition(bytes), isRemoved: false }
      check(definition)
      return definition
    })
  }
}
