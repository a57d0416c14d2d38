// Puts ACLs and quotas into the words that the page shows. Pure.

import type { AclRow, QuotaRow } from '../../model.ts'
import { count, size, visible } from './format.ts'

/** 'Allow Read on topics with prefix orders for User:billing'. */
export function aclText(acl: AclRow): string {
  const { principal, permission, operation, resourceType, resourceName, patternType, host } = acl
  const what =
    patternType === 'prefixed'
      ? `${resourceType}s with prefix ${resourceName}`
      : resourceName === '*'
        ? `any ${resourceType}`
        : `${resourceType} ${resourceName}`
  const verb = permission === 'allow' ? 'Allow' : 'Deny'
  const from = host === '*' ? '' : ` from ${host}`
  return visible(`${verb} ${operation} on ${what} for ${principal}${from}`)
}

export const quotaKinds = [
  {
    key: 'producer_byte_rate',
    label: 'Producer rate',
    unit: 'Bytes per second',
    isOfAddress: false,
  },
  {
    key: 'consumer_byte_rate',
    label: 'Consumer rate',
    unit: 'Bytes per second',
    isOfAddress: false,
  },
  {
    key: 'request_percentage',
    label: 'Request time',
    unit: 'Percent of one request thread',
    isOfAddress: false,
  },
  {
    key: 'controller_mutation_rate',
    label: 'Controller mutation rate',
    unit: 'Partitions created or deleted per second',
    isOfAddress: false,
  },
  {
    key: 'connection_creation_rate',
    label: 'Connection rate',
    unit: 'New connections per second',
    isOfAddress: true,
  },
] as const

export function quotaText(key: string, value: number): string {
  if (key === 'request_percentage') return `${value} %`
  return `${key.endsWith('byte_rate') ? size(value) : count(value)}/s`
}

/** 'user billing, default client-id'. */
export function entityText(entity: QuotaRow['entity']): string {
  return entity
    .map(({ type, name }) => (name === null ? `default ${type}` : `${type} ${visible(name)}`))
    .join(', ')
}
