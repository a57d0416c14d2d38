// Decides AlterConfigs and IncrementalAlterConfigs, and replays their records. The broker defines
// the valid names and values (ConfigRules); this file checks that the resource exists.

import { disablingRecords } from './bucket/state.ts'
import {
  type ConfigOutcome,
  type ConfigRules,
  type DecideContext,
  type Decision,
  outcomeOf,
  Refusal,
} from './decision.ts'
import { checkDeliveryTarget } from './delivery-target.ts'
import { MetadataRecordError } from './errors.ts'
import { checkNewConfigs } from './features.ts'
import type { MetadataDraft } from './image/draft.ts'
import {
  type ConfigOverrides,
  type ConfigResource,
  type ConfigResourceType,
  configKey,
  configOverrides,
  type MetadataImage,
} from './image.ts'
import { checkMirroredConfigs } from './mirrors/state.ts'
import type { NewRecord, RecordOf } from './records/record.ts'
import { hasEligibleLeaders, minInsyncReplicasConfig } from './replication/topic-rules.ts'
import type { AlterConfigs, AlterConfigsResult, IncrementalAlterConfigs } from './requests.ts'
import { Room } from './room.ts'
import { checkClaim } from './schemas-topic.ts'
import { topicNameProblem } from './topic-names.ts'
import { checkQueueConfigs } from './topology/state.ts'

const resourceTypeCodes = {
  topic: 2,
  broker: 4,
  'broker-logger': 8,
  'client-metrics': 16,
  group: 32,
} as const satisfies Record<ConfigResourceType, number>

const resourceTypes = new Map(
  Object.entries(resourceTypeCodes).map(([type, code]) => [code as number, type]),
) as ReadonlyMap<number, ConfigResourceType>

/** The protocol's code for a resource type. */
export function resourceTypeCode(type: ConfigResourceType): number {
  return resourceTypeCodes[type]
}

/** The resource type with this code in the protocol; undefined if there is none. */
export function resourceTypeOf(code: number): ConfigResourceType | undefined {
  return resourceTypes.get(code)
}

export function configRecord(
  resource: ConfigResource,
  name: string,
  value: string | null,
): NewRecord {
  return {
    type: 'config',
    resourceType: resourceTypeCode(resource.type),
    resourceName: resource.name,
    name,
    value,
  }
}

/** Returns the overrides, or throws the refusal. */
export function accepted(outcome: ConfigOutcome): ConfigOverrides {
  if (outcome.type === 'accepted') return outcome.overrides
  throw new Refusal(outcome.error, outcome.message)
}

function checkName({ type, name }: ConfigResource): void {
  if (type !== 'topic' || name === '') return
  const problem = topicNameProblem(name)
  if (problem !== null) throw new Refusal('INVALID_TOPIC_EXCEPTION', problem)
}

function checkExists(image: MetadataImage, { type, name }: ConfigResource): void {
  if (type === 'topic' && !image.topicsByName.has(name)) {
    throw new Refusal('UNKNOWN_TOPIC_OR_PARTITION', `The topic '${name}' does not exist.`)
  }
  if (type === 'broker' && name !== '' && !image.brokers.has(Number(name))) {
    throw new Refusal('BROKER_ID_NOT_REGISTERED', `No node with id ${Number(name)} found.`)
  }
}

/**
 * With eligible leader replicas (KIP-966) the controller and all brokers must use the same value:
 * the topic's or the cluster's.
 */
function checkMinInsyncReplicas(
  image: MetadataImage,
  { type, name }: ConfigResource,
  { before, after }: { before: ConfigOverrides; after: ConfigOverrides },
): void {
  if (type !== 'broker' || !hasEligibleLeaders(image)) return
  if (name === '' && before.has(minInsyncReplicasConfig) && !after.has(minInsyncReplicasConfig)) {
    throw new Refusal(
      'INVALID_CONFIG',
      'Cluster-level min.insync.replicas cannot be removed while ELR is enabled.',
    )
  }
  if (name !== '' && after.has(minInsyncReplicasConfig)) {
    throw new Refusal(
      'INVALID_CONFIG',
      'Broker-level min.insync.replicas cannot be altered while ELR is enabled.',
    )
  }
}

export function incrementalAlterConfigs(
  image: MetadataImage,
  request: IncrementalAlterConfigs,
  { configRules }: DecideContext,
): Decision<AlterConfigsResult[]> {
  return alterEach(image, request, configRules, (resource, before) => ({
    given: resource.changes.map(({ name }) => name),
    after: accepted(configRules.change(resource, before, resource.changes)),
  }))
}

/** Replaces all overrides: those missing from the request are removed. */
export function alterConfigs(
  image: MetadataImage,
  request: AlterConfigs,
  { configRules }: DecideContext,
): Decision<AlterConfigsResult[]> {
  return alterEach(image, request, configRules, (resource) => ({
    given: resource.configs.map(({ name }) => name),
    after: accepted(configRules.replace(resource, resource.configs)),
  }))
}

interface Altered {
  /** Config names that the request has for the resource, in order. */
  readonly given: readonly string[]
  readonly after: ConfigOverrides
}

function alterEach<R extends ConfigResource>(
  image: MetadataImage,
  request: { readonly resources: readonly R[]; readonly validateOnly: boolean },
  configRules: ConfigRules,
  alter: (resource: R, before: ConfigOverrides) => Altered,
): Decision<AlterConfigsResult[]> {
  const records: NewRecord[] = []
  const seen = new Set<string>()
  const pending = new Map<string, ConfigOverrides>()
  const room = new Room(image)
  const response = request.resources.map((resource) => {
    const { type, name } = resource
    const outcome = outcomeOf(() => {
      const key = configKey(type, name)
      if (seen.has(key)) throw new Refusal('INVALID_REQUEST', 'Duplicate resource.')
      seen.add(key)
      checkName(resource)
      const before = configOverrides(image, type, name)
      const altered = alter(resource, before)
      checkExists(image, resource)
      checkMinInsyncReplicas(image, resource, { before, after: altered.after })
      checkNewConfigs(image, altered.after)
      // Clients choose the names of these freely.
      const isUnbounded = type === 'group' || type === 'client-metrics'
      if (isUnbounded && before.size === 0 && altered.after.size > 0) {
        room.takeForSetting([name, altered.after])
      }
      if (type === 'topic') {
        checkMirroredConfigs(image, name, { before, after: altered.after })
        checkClaim(name, { before, after: altered.after })
        checkQueueConfigs(image, name, { before, after: altered.after })
        checkDeliveryTarget({ image, pending, configRules }, name, { before, after: altered.after })
        records.push(...disablingRecords(image, name, altered.after))
        pending.set(name, altered.after)
      }
      records.push(...recordsOf(resource, before, altered))
    })
    return { type, name, ...outcome }
  })
  return { records: request.validateOnly ? [] : records, response }
}

function recordsOf(
  resource: ConfigResource,
  before: ConfigOverrides,
  { given, after }: Altered,
): NewRecord[] {
  // The names in the request, and for AlterConfigs also the overrides that it removes by omission.
  const requested = new Set(given)
  const names = new Set([...given, ...before.keys()])
  const records: NewRecord[] = []
  for (const name of names) {
    const value = after.get(name) ?? null
    const unchanged = value === (before.get(name) ?? null)
    // Logged even when unchanged: it makes the broker reload, for example, a key store whose path
    // is the same (KAFKA-14136).
    const reload = resource.type === 'broker' && requested.has(name)
    if (!unchanged || reload) records.push(configRecord(resource, name, value))
  }
  return records
}

export function replayConfig(draft: MetadataDraft, record: RecordOf<'config'>): void {
  const type = resourceTypeOf(record.resourceType)
  if (type === undefined) {
    throw new MetadataRecordError(
      `a config of resource type ${record.resourceType}, which does not exist`,
    )
  }
  draft.setConfig({ type, name: record.resourceName }, record.name, record.value)
}
