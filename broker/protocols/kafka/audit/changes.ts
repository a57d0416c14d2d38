// Describes the changes of admin requests for the audit log, per API. Only fields named here are
// logged, so that no secret is included by accident; config values are left out if they are
// passwords or unknown. New topics are recorded where they are created, for all protocols.

import type { ApiName } from '@samsa/proto/kafka/apis'
import {
  operations,
  patternTypes,
  permissionTypes,
  resourceTypes,
} from '../../../access/authorization/acl.ts'
import type { ConfigCatalog } from '../../../config/catalog.ts'
import { type ConfigValue, shownConfig } from '../../shared/rules/changes.ts'
import type { RequestOf, ResponseOf } from '../handlers/handler.ts'
import { type Change, cluster } from './change.ts'

type ChangesOf<N extends ApiName> = (
  request: RequestOf<N>,
  response: ResponseOf<N>,
  catalog: ConfigCatalog,
) => readonly Change[]

export const changes: { readonly [N in ApiName]?: ChangesOf<N> } = {
  deleteTopics: (_, { responses }) =>
    responses.map(({ name, topicId, errorCode }) => ({
      resource: `TOPIC:${name ?? topicId}`,
      change: 'deleted',
      errorCode,
    })),
  createPartitions: ({ topics, validateOnly }, { results }) => {
    const counts = new Map(topics.map(({ name, count }) => [name, count]))
    return results
      .map(({ name, errorCode }) => ({
        resource: `TOPIC:${name}`,
        change: `partitions=${counts.get(name)}`,
        errorCode,
      }))
      .filter(() => !validateOnly)
  },
  deleteRecords: (_, { topics }) =>
    topics.flatMap(({ name, partitions }) =>
      partitions.map(({ partitionIndex, lowWatermark, errorCode }) => ({
        resource: `TOPIC:${name}`,
        change: `records of partition ${partitionIndex} deleted up to ${lowWatermark}`,
        errorCode,
      })),
    ),
  deleteGroups: (_, { results }) =>
    results.map(({ groupId, errorCode }) => ({
      resource: `GROUP:${groupId}`,
      change: 'deleted',
      errorCode,
    })),
  alterConfigs: ({ resources, validateOnly }, { responses }, catalog) =>
    validateOnly ? [] : ofConfigs(resources, responses, (one) => shownConfig(one, catalog)),
  incrementalAlterConfigs: ({ resources, validateOnly }, { responses }, catalog) =>
    validateOnly ? [] : ofConfigs(resources, responses, (one) => shownAlteration(one, catalog)),
  createAcls: ({ creations }, { results }) =>
    creations.map((creation, index) => ({
      resource: resourceOf(creation),
      change: `added: ${entryText(creation, creation.resourcePatternType)}`,
      errorCode: results[index]?.errorCode ?? 0,
    })),
  deleteAcls: (_, { filterResults }) =>
    filterResults.flatMap(({ matchingAcls }) =>
      matchingAcls.map((acl) => ({
        resource: resourceOf(acl),
        change: `removed: ${entryText(acl, acl.patternType)}`,
        errorCode: acl.errorCode,
      })),
    ),
  alterUserScramCredentials: ({ deletions, upsertions }, { results }) => {
    const requested = [
      ...upsertions.map(({ name }) => ({ name, text: 'credentials set' })),
      ...deletions.map(({ name }) => ({ name, text: 'credentials deleted' })),
    ]
    const byUser = Map.groupBy(requested, ({ name }) => name)
    return results.map(({ user, errorCode }) => ({
      resource: `USER:${user}`,
      change: (byUser.get(user) ?? []).map(({ text }) => text).join(', '),
      errorCode,
    }))
  },
  alterClientQuotas: ({ entries, validateOnly }, response) => {
    const errors = new Map(response.entries.map((one) => [entityText(one.entity), one.errorCode]))
    return entries
      .map(({ entity, ops }) => ({
        resource: `QUOTA:${entityText(entity)}`,
        change: ops.map(({ key, value, remove }) => `${key}=${remove ? '' : value}`).join(' '),
        errorCode: errors.get(entityText(entity)) ?? 0,
      }))
      .filter(() => !validateOnly)
  },
  alterPartitionReassignments: ({ topics }, { errorCode: ofAll, responses }) => {
    const codes = new Map(
      responses.flatMap(({ name, partitions }) =>
        partitions.map((one) => [`${name}-${one.partitionIndex}`, one.errorCode] as const),
      ),
    )
    return topics.flatMap(({ name, partitions }) =>
      partitions.map(({ partitionIndex, replicas }) => ({
        resource: `TOPIC:${name}`,
        change: `replicas of partition ${partitionIndex}: ${replicas?.join(',') ?? 'as they were'}`,
        errorCode: ofAll === 0 ? (codes.get(`${name}-${partitionIndex}`) ?? 0) : ofAll,
      })),
    )
  },
  alterReplicaLogDirs: ({ dirs }, { results }) => {
    const paths = new Map(
      dirs.flatMap(({ path, topics }) =>
        topics.flatMap(({ name, partitions }) =>
          partitions.map((partition) => [`${name}-${partition}`, path] as const),
        ),
      ),
    )
    return results.flatMap(({ topicName, partitions }) =>
      partitions.map(({ partitionIndex, errorCode }) => {
        const path = paths.get(`${topicName}-${partitionIndex}`)
        const change = `replica of partition ${partitionIndex} moves to ${path}`
        return { resource: `TOPIC:${topicName}`, change, errorCode }
      }),
    )
  },
  electLeaders: ({ electionType }, { replicaElectionResults }) =>
    replicaElectionResults.flatMap(({ topic, partitionResult }) =>
      partitionResult.map(({ partitionId, errorCode }) => ({
        resource: `TOPIC:${topic}`,
        change: `${electionType === 1 ? 'unclean ' : ''}election for partition ${partitionId}`,
        errorCode,
      })),
    ),
  updateFeatures: ({ featureUpdates, validateOnly }, { errorCode }) => {
    const levels = featureUpdates.map((one) => `${one.feature}=${one.maxVersionLevel}`)
    return validateOnly ? [] : [{ resource: cluster, change: levels.join(' '), errorCode }]
  },
  unregisterBroker: ({ brokerId }, { errorCode }) => [
    { resource: cluster, change: `broker ${brokerId} unregistered`, errorCode },
  ],
  addRaftVoter: ({ voterId }, { errorCode }) => [
    { resource: cluster, change: `voter ${voterId} added`, errorCode },
  ],
  removeRaftVoter: ({ voterId }, { errorCode }) => [
    { resource: cluster, change: `voter ${voterId} removed`, errorCode },
  ],
  alterShareGroupOffsets: ({ groupId, topics }, { errorCode: ofAll, responses }) => {
    const byTopic = Map.groupBy(responses, ({ topicName }) => topicName)
    return topics.map(({ topicName, partitions, samsaPurge }) => {
      const replies = byTopic.get(topicName)?.[0]?.partitions ?? []
      const offsets = partitions.map((one) => `${one.partitionIndex}:${one.startOffset}`)
      return {
        resource: `GROUP:${groupId}`,
        change:
          samsaPurge >= 0
            ? `purged in ${topicName}-${samsaPurge}`
            : `starts in ${topicName} at ${offsets.join(' ')}`,
        errorCode: ofAll || (replies.find(({ errorCode }) => errorCode !== 0)?.errorCode ?? 0),
      }
    })
  },
  deleteShareGroupOffsets: ({ groupId, topics }, { errorCode: ofAll, responses }) => {
    const byTopic = Map.groupBy(responses, ({ topicName }) => topicName)
    return topics.map(({ topicName }) => ({
      resource: `GROUP:${groupId}`,
      change: `offsets in ${topicName} deleted`,
      errorCode: ofAll || (byTopic.get(topicName)?.[0]?.errorCode ?? 0),
    }))
  },
  createDelegationToken: (_, { tokenId, principalType, principalName, errorCode }) => [
    {
      resource: `DELEGATION_TOKEN:${tokenId}`,
      change: `created for ${principalType}:${principalName}`,
      errorCode,
    },
  ],
  // These two requests identify the token only by its secret, so no token id is logged.
  renewDelegationToken: (_, { errorCode }) => [
    { resource: 'DELEGATION_TOKEN', change: 'renewed', errorCode },
  ],
  expireDelegationToken: (_, { errorCode }) => [
    { resource: 'DELEGATION_TOKEN', change: 'expired', errorCode },
  ],
}

function shownAlteration(
  config: ConfigValue & { readonly configOperation: number },
  catalog: ConfigCatalog,
): string {
  const words = ['set', 'deleted', 'appended to', 'subtracted from']
  if (config.configOperation === 0) return shownConfig(config, catalog)
  const word = words[config.configOperation] ?? 'altered'
  return config.configOperation === 1
    ? `${config.name} ${word}`
    : `${word} ${shownConfig(config, catalog)}`
}

interface ConfigResource {
  readonly resourceType: number
  readonly resourceName: string
}

/** The protocol's numbers of config resources. */
const configResources: Readonly<Record<number, string>> = {
  2: 'TOPIC',
  4: 'BROKER',
  8: 'BROKER_LOGGER',
  16: 'CLIENT_METRICS',
  32: 'GROUP',
}

function ofConfigs<C>(
  resources: readonly (ConfigResource & { readonly configs: readonly C[] })[],
  responses: readonly (ConfigResource & { readonly errorCode: number })[],
  shown: (config: C) => string,
): Change[] {
  const name = ({ resourceType, resourceName }: ConfigResource) =>
    `${configResources[resourceType] ?? resourceType}:${resourceName}`
  const codes = new Map(responses.map((response) => [name(response), response.errorCode]))
  return resources.map((resource) => ({
    resource: name(resource),
    change: resource.configs.map(shown).join(' '),
    errorCode: codes.get(name(resource)) ?? 0,
  }))
}

function resourceOf({ resourceType, resourceName }: ConfigResource): string {
  return `${nameOf(resourceTypes, resourceType)}:${resourceName}`
}

function entryText(
  entry: {
    readonly principal: string
    readonly host: string
    readonly operation: number
    readonly permissionType: number
  },
  patternType: number | undefined,
): string {
  const pattern = patternType === patternTypes.PREFIXED ? ' by prefix' : ''
  const permission = nameOf(permissionTypes, entry.permissionType)
  return `${permission} ${entry.principal} ${nameOf(operations, entry.operation)} from ${entry.host}${pattern}`
}

function nameOf(names: Readonly<Record<string, number>>, code: number): string {
  return Object.keys(names).find((name) => names[name] === code) ?? String(code)
}

function entityText(
  entity: readonly { readonly entityType: string; readonly entityName: string | null }[],
): string {
  return entity.map((one) => `${one.entityType}=${one.entityName ?? '(default)'}`).join(' ')
}
