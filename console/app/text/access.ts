// Puts ACLs and quotas into the words that the page shows. Pure.

import type { AclRow, QuotaRow } from '../../model.ts'
import { count, size, visible } from './format.ts'

/** 'User:billing is allowed to Read topics that begin with orders'. */
export function aclText(acl: AclRow): string {
  const { principal, permission, operation, resourceType, resourceName, patternType, host } = acl
  const what =
    patternType === 'prefixed'
      ? `${resourceType}s that begin with ${resourceName}`
      : resourceName === '*'
        ? `every ${resourceType}`
        : `${resourceType} ${resourceName}`
  const may = permission === 'allow' ? 'is allowed to' : 'is denied to'
  return visible(`${principal} ${may} ${operation} ${what}${host === '*' ? '' : ` from ${host}`}`)
}

export const quotaKinds = [
  { key: 'producer_byte_rate', label: 'Bytes written a second', isOfAddress: false },
  { key: 'consumer_byte_rate', label: 'Bytes read a second', isOfAddress: false },
  { key: 'request_percentage', label: 'Percent of a request thread', isOfAddress: false },
  { key: 'controller_mutation_rate', label: 'Changes of partitions a second', isOfAddress: false },
  { key: 'connection_creation_rate', label: 'New connections a second', isOfAddress: true },
] as const

export function quotaText(key: string, value: number): string {
  if (key === 'request_percentage') return `${value} %`
  return `${key.endsWith('byte_rate') ? size(value) : count(value)}/s`
}

/** 'user billing, every other client-id'. */
export function entityText(entity: QuotaRow['entity']): string {
  return entity
    .map(({ type, name }) => (name === null ? `every other ${type}` : `${type} ${visible(name)}`))
    .join(', ')
}
