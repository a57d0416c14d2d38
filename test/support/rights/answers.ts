// Reduces a response to the parts relevant to authorization: error codes, the elements that carry
// them or are listed, and authorized operations. A refused element is kept whole, so that any leak
// in it is detected; other elements lose their irrelevant fields.

import { errorByCode } from '@samsa/proto/kafka/errors'
import { zeroUuid } from '@samsa/proto/wire/types'

/** Throttle times and messages are not part of an authorization decision. */
const never = new Set(['throttleTimeMs', 'errorMessage'])
/** Fields that identify an element. */
const names = new Set([
  'groupId',
  'key',
  'name',
  'partition',
  'partitionIndex',
  'principalName',
  'resourceName',
  'resourceType',
  'topic',
  'topicId',
  'transactionalId',
  'user',
])
/** Lists that are irrelevant to authorization. */
const unseen = new Set([
  'apiKeys',
  'brokers',
  'configs',
  'finalizedFeatures',
  'members',
  'nodes',
  'records',
  'supportedFeatures',
  'topology',
])
const codes = /^(e|.*E)rrorCode$/
const operations = /AuthorizedOperations$|^authorizedOperations$/

export type Told =
  string | number | boolean | null | readonly Told[] | { readonly [key: string]: Told }

/** Reduces a response. Replaces topic ids, which differ between clusters, by names. */
export function toldBy(response: unknown, topicIds: ReadonlyMap<string, string>): Told {
  const topicsById = new Map([...topicIds].map(([name, id]) => [id, `id of ${name}`]))
  return told(response, { topicsById: topicsById.set(zeroUuid, 'no id'), isWhole: false }) ?? {}
}

interface Reading {
  readonly topicsById: ReadonlyMap<string, string>
  readonly isWhole: boolean
}

function told(value: unknown, reading: Reading): Told | undefined {
  if (typeof value === 'bigint') return String(value)
  if (Buffer.isBuffer(value)) return `${value.length} bytes`
  if (Array.isArray(value)) {
    const all = value.flatMap((one: unknown) => told(one, reading) ?? [])
    return all.toSorted((one, other) => (JSON.stringify(one) < JSON.stringify(other) ? -1 : 1))
  }
  if (typeof value !== 'object' || value === null) return value as Told
  return toldByFields(value, reading)
}

function toldByFields(value: object, { topicsById, isWhole }: Reading): Told | undefined {
  const entries = Object.entries(value).filter(([key, part]) => {
    // Tagged fields of our own, which Kafka's answers lack.
    const isEmpty =
      part === null || part === 0 || part === -1 || (Array.isArray(part) && part.length === 0)
    const isUnusedField = key.startsWith('samsa') && isEmpty
    return !never.has(key) && !isUnusedField
  })
  const isRefused = isWhole || entries.some(([key, code]) => codes.test(key) && refuses(code))
  const reading = { topicsById, isWhole: isRefused }
  const kept = entries.flatMap(([key, part]) => {
    if (codes.test(key)) return [[key, errorByCode(Number(part)).name] as const]
    const isNested = typeof part === 'object' && part !== null && !unseen.has(key)
    if (!isRefused && !isNested && !names.has(key) && !operations.test(key)) return []
    const inside = key === 'topicId' ? idTold(part, topicsById) : told(part, reading)
    return inside === undefined ? [] : [[key, inside] as const]
  })
  return kept.length === 0 ? undefined : Object.fromEntries(kept)
}

function idTold(id: unknown, topicsById: ReadonlyMap<string, string>): string {
  return topicsById.get(String(id)) ?? 'another id'
}

function refuses(code: unknown): boolean {
  return errorByCode(Number(code)).name.endsWith('AUTHORIZATION_FAILED')
}
