// What converted and exported resources share: valid names, and ACLs as a KafkaUser has them. Pure.

import { hash } from 'node:crypto'
import type { Acl } from '@samsa/kafka-client/access/acls'
import { kafkaUser } from '@samsa/operator/resources/kafka-user'
import { schemaProblems } from '@samsa/operator/resources/schema-problems'
import { isPlainObject, type PlainObject } from '@samsa/operator/strimzi/fields'
import { filterOfResource } from '@samsa/proto/mqtt/acl-filters'
import { UsageError } from '../errors.ts'

export interface ClusterRef {
  readonly name: string
  readonly namespace?: string | undefined
}

/** Reads the option --cluster. */
export function clusterRefOf(text: string | undefined): ClusterRef | undefined {
  if (text === undefined) return undefined
  const parts = text.split('/')
  if (parts.length > 2 || !parts.every(isObjectName)) {
    throw new UsageError('--cluster is the name of a KafkaCluster, or NAMESPACE/NAME')
  }
  return { name: parts.at(-1) ?? '', namespace: parts.at(-2) }
}

/** YAML reads some names as numbers. */
export function textIn(value: unknown): string | undefined {
  return typeof value === 'string' || typeof value === 'number' ? String(value) : undefined
}

export function qualifiedNameOf({ metadata }: PlainObject) {
  const [name, namespace] = ['name', 'namespace'].map((key) => {
    const value = isPlainObject(metadata) ? metadata[key] : undefined
    return typeof value === 'string' && value !== '' ? value : undefined
  })
  return { name, namespace }
}

/** How findings name an object. */
export function titleOf(object: PlainObject): string {
  const { name = '', namespace } = qualifiedNameOf(object)
  return `${String(object['kind'])} ${namespace === undefined ? '' : `${namespace}/`}${name}`
}

export const unlessEmpty = (table: PlainObject) =>
  Object.keys(table).length === 0 ? undefined : table

export function isObjectName(name: string): boolean {
  const label = /^[a-z0-9]([-a-z0-9]*[a-z0-9])?$/
  return name.length <= 253 && name.split('.').every((part) => label.test(part))
}

/** A valid name that depends only on the parts, so that it is the same in every run. */
export function derivedName(...parts: readonly string[]): string {
  const words = parts.join('-').toLowerCase().slice(0, 50)
  const digest = hash('sha256', JSON.stringify(parts)).slice(0, 8)
  return [...(words.match(/[a-z0-9]+/g) ?? []), digest].join('-')
}

function resourceOf({ resourceType, resourceName: name, patternType }: Acl): PlainObject {
  const isPrefix = patternType === 'prefixed'
  if (resourceType === 'cluster' && !isPrefix) return { type: 'cluster' }
  const filter = resourceType === 'topic' && !isPrefix ? filterOfResource(name) : null
  if (filter !== null) return { type: 'mqtt', name: filter }
  const type = resourceType === 'transactional-id' ? 'transactionalId' : resourceType
  return { type, name, ...(isPrefix && { patternType: 'prefix' }) }
}

/** One entry for each resource. Denials come first. */
export function aclEntries(acls: readonly Acl[]): PlainObject[] {
  const keyOf = (acl: Acl) => {
    const { permission, resourceType, resourceName, patternType, host } = acl
    return JSON.stringify([permission !== 'deny', resourceType, resourceName, patternType, host])
  }
  return [...Map.groupBy(acls, keyOf)]
    .toSorted(([a], [b]) => (a < b ? -1 : 1))
    .flatMap(([, same]) =>
      same.slice(0, 1).map((first) => ({
        resource: resourceOf(first),
        operations: [...new Set(same.map(({ operation }) => operation))].sort(),
        ...(first.permission === 'deny' && { type: 'deny' }),
        ...(first.host !== '*' && { host: first.host }),
      })),
    )
}

/** Whether a KafkaUser can name the ACL. */
export function fitsUser(acl: Acl): boolean {
  if (acl.resourceType === 'cluster' && acl.patternType === 'prefixed') return false
  const spec = { clusterRef: { name: 'any' }, acls: aclEntries([acl]) }
  return schemaProblems(kafkaUser.spec, spec, 'spec').length === 0
}
