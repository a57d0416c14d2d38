// Why the operator leaves a resource alone: its cluster is paused or hibernated, or it or its
// cluster has fields of a newer release. Acting without such a field could undo it, as by removing
// the configs that it protects. Pure.

import { annotationKeys } from '../desired/names.ts'
import { type KafkaCluster, kafkaCluster } from '../resources/kafka-cluster.ts'
import type { Resource, ResourceDefinition } from '../resources/resource.ts'
import { unknownFields } from '../resources/unknown-fields.ts'
import { bad, type Finding, unknown } from '../status/conditions.ts'

/** For a topic, user or mirror; null if the operator may act. */
export function suspensionOf(
  definition: ResourceDefinition,
  resource: Resource<unknown, unknown>,
  cluster: KafkaCluster | undefined,
): Finding | null {
  const own = newerFields(definition, resource)
  if (own !== null || cluster === undefined) return own
  const waits = `nothing is changed while KafkaCluster ${cluster.metadata.name}`
  if (cluster.spec.paused) return unknown('Paused', `${waits} has spec.paused`)
  if (cluster.spec.hibernated === true) return unknown('Hibernated', `${waits} is hibernated`)
  if (newerFields(kafkaCluster, cluster) === null && !reportsNewerFields(cluster)) return null
  return unknown('NewerFields', `${waits} has fields of a newer release: see its conditions`)
}

/**
 * A watch that began before the definition changed drops the new fields, so the cached cluster may
 * lack them. The cluster's own pass reads it afresh.
 */
export function reportsNewerFields(cluster: KafkaCluster | null): boolean {
  return cluster?.status?.conditions?.some(({ reason }) => reason === 'NewerFields') ?? false
}

export function newerFields(
  definition: ResourceDefinition,
  { metadata, spec, status }: Resource<unknown, unknown>,
): Finding | null {
  const found = [
    ...unknownFields(definition.spec, spec, 'spec'),
    ...unknownFields(definition.status, status, 'status'),
  ]
  const ignored = metadata.annotations?.[annotationKeys.ignoreFields]?.split(',') ?? []
  if (found.every((path) => ignored.includes(path))) return null
  return bad(
    'NewerFields',
    `this ${definition.kind} is left alone, because only a newer operator knows ` +
      `${found.join(', ')}: upgrade the operator, or go on without them by the annotation ` +
      `${annotationKeys.ignoreFields}=${found.join(',')}`,
  )
}
