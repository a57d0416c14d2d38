// DescribeConfigs (key 32), versions 1-4: all configs of a resource, or the requested ones, with
// the source of each value (KIP-226), type and documentation (KIP-569). Resources: topics, this
// broker, the cluster-wide broker configs (name ''), groups, client metrics subscriptions.
// Differs from Kafka: loggers are refused with INVALID_REQUEST; an unknown resource type is an
// error of that resource only, where Kafka refuses the whole request. Resources beyond 100,000
// configs in one response get INVALID_REQUEST: ask in several requests. Topics may have 1,000,000
// (about 23,000 topics).

import { resourceTypeOf } from '@samsa/controller/configs'
import {
  type ConfigOverrides,
  type ConfigResourceType,
  configOverrides,
} from '@samsa/controller/image'
import { topicNameProblem } from '@samsa/controller/topic-names'
import { errorCodes, type KafkaErrorName } from '@samsa/proto/kafka/errors'
import {
  type ConfigRow,
  describeBroker,
  describeBrokerDefaults,
  describeClientMetrics,
  describeGroup,
  describeTopic,
} from '../../../config/describe.ts'
import { allNamedGroups, queueGroupDefaults, queueTopicDefaults } from '../../../config/queues.ts'
import { assertNever } from '../../../runtime/assert.ts'
import { BrokerError } from '../../../runtime/errors.ts'
import { mapInTimeSlices } from '../../../runtime/time-slices.ts'
import type { Services } from '../services.ts'
import type { Handler, RequestOf, ResponseOf } from './handler.ts'
import { unknownType } from './shared/config-resources.ts'
import { distinct } from './shared/distinct.ts'

/**
 * Configs in a DescribeConfigs response. Needed because any group name is valid and has default
 * configs, so a small request could ask for a huge response. That many take half a second of
 * processor time (Node 24), in time slices.
 */
const describedConfigsMax = 100_000

/**
 * Configs of topics, which are counted apart: MirrorMaker and admin tools ask for those of all
 * topics at once, and the topics must exist.
 */
const topicConfigsMax = 1_000_000

type Request = RequestOf<'describeConfigs'>
type Resource = Request['resources'][number]
type Result = ResponseOf<'describeConfigs'>['results'][number]
type Config = Result['configs'][number]

export const describeConfigs: Handler<'describeConfigs'> = async (request, services) => {
  const descriptions = new Descriptions(request, services)
  const left = { topics: topicConfigsMax, others: describedConfigsMax }
  const results = await mapInTimeSlices(await distinct(request.resources, nameOf), (resource) => {
    const kind = resourceTypeOf(resource.resourceType) === 'topic' ? 'topics' : 'others'
    const result = left[kind] > 0 ? describe(resource, descriptions) : tooMuch(resource)
    left[kind] -= result.configs.length
    return result
  })
  return { results }
}

function nameOf({ resourceType, resourceName }: Resource): string {
  return `${resourceType} ${resourceName}`
}

/**
 * Returned instead of thrown: the stack traces of a hundred thousand errors would take a second.
 */
function tooMuch({ resourceType, resourceName }: Resource): Result {
  const errorMessage = 'Too many configs: ask in several requests'
  const errorCode = errorCodes.INVALID_REQUEST
  return { errorCode, errorMessage, resourceType, resourceName, configs: [] }
}

function describe(resource: Resource, descriptions: Descriptions): Result {
  const { resourceType, resourceName, configurationKeys } = resource
  try {
    const all = descriptions.of(resource)
    const keys = new Set(configurationKeys)
    const configs = keys.size === 0 ? all : all.filter(({ name }) => keys.has(name))
    return { errorCode: errorCodes.NONE, errorMessage: '', resourceType, resourceName, configs }
  } catch (error) {
    if (!(error instanceof BrokerError)) throw error
    const { kafkaError, message: errorMessage } = error
    const errorCode = errorCodes[kafkaError]
    return { errorCode, errorMessage, resourceType, resourceName, configs: [] }
  }
}

/** The configs for all resources of a request. */
class Descriptions {
  readonly #request: Request
  readonly #services: Services
  /** Cached by type, because most topics and groups have no configs of their own and are alike. */
  readonly #inherited = new Map<ConfigResourceType, readonly Config[]>()
  #namedGroups: ReadonlySet<string> | undefined

  constructor(request: Request, services: Services) {
    this.#request = request
    this.#services = services
  }

  of({ resourceType, resourceName: name }: Resource): readonly Config[] {
    const type = resourceTypeOf(resourceType)
    const config = this.#services.config()
    switch (type) {
      case 'topic': {
        const problem = topicNameProblem(name)
        if (problem !== null) refuse('INVALID_TOPIC_EXCEPTION', problem)
        const isThere = this.#services.metadata().topicsByName.has(name)
        if (!isThere) refuse('UNKNOWN_TOPIC_OR_PARTITION', '')
        return this.#overridden(type, name, (...own) => describeTopic(config, ...own))
      }
      case 'broker':
        if (name === '') return this.#shown(describeBrokerDefaults(config))
        checkBrokerName(name, this.#services.nodeId)
        return this.#shown(describeBroker(config))
      case 'group':
        if (name === '') refuse('INVALID_REQUEST', 'Group name must not be empty')
        return this.#overridden(type, name, (...own) => describeGroup(config, ...own))
      case 'client-metrics':
        if (name === '') {
          refuse('INVALID_REQUEST', 'Client metrics subscription name must not be empty')
        }
        return this.#overridden(type, name, describeClientMetrics)
      case 'broker-logger':
        return refuse('INVALID_REQUEST', 'There are no single loggers here: use samsa.log.level')
      case undefined:
        return refuse('INVALID_REQUEST', unknownType(resourceType).message ?? '')
      default:
        return assertNever(type)
    }
  }

  #overridden(
    type: ConfigResourceType,
    name: string,
    rowsOf: (overrides: ConfigOverrides, ofQueues?: ConfigOverrides) => ConfigRow[],
  ): readonly Config[] {
    const overrides = configOverrides(this.#services.metadata(), type, name)
    const inherited = this.#inherited.get(type) ?? this.#shown(rowsOf(new Map()))
    this.#inherited.set(type, inherited)
    const ofQueues = this.#queueDefaults(type, name, overrides)
    if (overrides.size + ofQueues.size === 0) return inherited
    // Only the configs that differ take memory until the response is encoded.
    return this.#shown(rowsOf(overrides, ofQueues)).map((own, index) => {
      const shared = inherited[index]
      return shared?.value === own.value && !overrides.has(own.name) ? shared : own
    })
  }

  #queueDefaults(type: ConfigResourceType, name: string, own: ConfigOverrides): ConfigOverrides {
    const image = this.#services.metadata()
    if (type === 'topic') return queueTopicDefaults(image, name, this.#services.config())
    if (type !== 'group') return new Map()
    this.#namedGroups ??= allNamedGroups(image)
    const isQueue = image.queuesByGroup.has(name) || this.#namedGroups.has(name)
    return isQueue ? queueGroupDefaults(own) : new Map()
  }

  #shown(rows: readonly ConfigRow[]): Config[] {
    const { includeSynonyms, includeDocumentation } = this.#request
    return rows.map((row) => ({
      name: row.name,
      value: row.value,
      readOnly: row.readOnly,
      configSource: row.source,
      isSensitive: row.isSensitive,
      synonyms: includeSynonyms ? row.synonyms : [],
      configType: row.configType,
      documentation: includeDocumentation ? row.documentation : null,
    }))
  }
}

function refuse(error: KafkaErrorName, message: string): never {
  throw new BrokerError(error, message)
}

function checkBrokerName(name: string, nodeId: number): void {
  if (!/^[+-]?\d{1,10}$/.test(name)) {
    refuse('INVALID_REQUEST', `Broker id must be an integer, but it is: ${name}`)
  }
  if (Number(name) !== nodeId) {
    refuse(
      'INVALID_REQUEST',
      `Unexpected broker id, expected ${nodeId} or empty string, but received ${name}`,
    )
  }
}
