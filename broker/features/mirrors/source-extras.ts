// Reads what only a Samsa tells of itself (as-source.ts), and says what is left out without it.
// Owns the last definitions, which the source does not send again.

import { type Definition, decodeDefinition } from '@samsa/controller/topology/definitions'
import { throwIfError } from '@samsa/kafka-client/errors'
import { isSamsa } from '@samsa/kafka-client/nodes/cluster-state'
import { errorCodes } from '@samsa/proto/kafka/errors'
import type { MirrorSourceResponse } from '@samsa/proto/kafka/mirrors'
import { mapInTimeSlices } from '../../runtime/time-slices.ts'
import type { MirrorContext } from './context.ts'
import type { Source } from './source.ts'

export interface Extras extends Omit<MirrorSourceResponse, 'errorCode' | 'definitions'> {
  readonly definitions: readonly Definition[]
}

export interface ExtrasRead {
  /** Null unless the source tells them. */
  readonly extras: Extras | null
  readonly leftOut: readonly string[]
}

const refused =
  'any exchanges, bindings, policies, arguments of queues and delayed messages of AMQP, and ' +
  "retained messages of MQTT: the mirror's user needs DescribeConfigs on the source's cluster"

export class SourceExtras {
  readonly #source: Source
  readonly #context: MirrorContext
  #last: Extras | null = null

  constructor(source: Source, context: MirrorContext) {
    this.#source = source
    this.#context = context
  }

  async read(): Promise<ExtrasRead> {
    if (!(await isSamsa(this.#source.cluster))) return { extras: null, leftOut: [] }
    const extras = await this.#call()
    return { extras, leftOut: extras?.staying ?? [refused] }
  }

  /** Null if the source does not tell. */
  async #call(): Promise<Extras | null> {
    const last = this.#last
    const { response } = await this.#source.cluster.toAny('describeCluster', {
      includeClusterAuthorizedOperations: false,
      samsaSource: { knownEdition: last?.edition ?? '' },
    })
    const { samsaSource: reply } = response
    if (reply === null || reply.errorCode === errorCodes.CLUSTER_AUTHORIZATION_FAILED) return null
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
