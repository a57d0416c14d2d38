// Client quotas in the metadata (KIP-546): the limits of an entity, which is a combination of user,
// client id or address, each by name or as the default. Brokers enforce them (broker/access/quota);
// client-quota-changes.ts decides changes.

import type { MetadataDraft } from './image/draft.ts'
import type { ClientQuotaImage, QuotaEntityPart } from './image.ts'
import type { NewRecord, RecordOf } from './records/record.ts'

const clientKeys: ReadonlyMap<string, 'whole' | 'any'> = new Map([
  ['producer_byte_rate', 'whole'],
  ['consumer_byte_rate', 'whole'],
  ['request_percentage', 'any'],
  ['controller_mutation_rate', 'any'],
])
const addressKeys: ReadonlyMap<string, 'whole' | 'any'> = new Map([
  ['connection_creation_rate', 'whole'],
])

/** The quota keys that an entity can have; null for an invalid combination of parts. */
export function quotaKeysOf(
  entity: readonly QuotaEntityPart[],
): ReadonlyMap<string, 'whole' | 'any'> | null {
  const ofAddress = entity.filter(({ type }) => type === 'ip').length
  if (ofAddress === 0) return entity.length === 0 ? null : clientKeys
  return ofAddress === entity.length ? addressKeys : null
}

/**
 * Whether this is an address or a syntactically valid host name; unlike Kafka, names are not
 * resolved.
 */
export function isHostName(name: string): boolean {
  return /^[0-9a-z]([0-9a-z.:-]{0,252})$/i.test(name) || /^::[0-9a-f.:]*$/i.test(name)
}

/** A key that does not depend on the order of the entity's parts. */
export function quotaEntityKey(entity: readonly QuotaEntityPart[]): string {
  const parts = entity.map(({ type, name }) => JSON.stringify([type, name]))
  return parts.toSorted().join()
}

export function replayClientQuota(draft: MetadataDraft, record: RecordOf<'clientQuota'>): void {
  const entity = record.entity.map(({ entityType, entityName }) => {
    return { type: entityType, name: entityName }
  })
  const key = quotaEntityKey(entity)
  const known = draft.clientQuotas.get(key)
  const values = new Map(known?.values)
  if (record.remove) values.delete(record.key)
  else values.set(record.key, record.value)
  if (values.size === 0) draft.clientQuotas.delete(key)
  else draft.clientQuotas.set(key, { entity: known?.entity ?? entity, values })
}

/** The records that recreate an entity's quotas, for snapshots. */
export function* clientQuotaRecords({
  entity,
  values,
}: ClientQuotaImage): Generator<NewRecord, undefined> {
  const parts = entity.map(({ type, name }) => ({ entityType: type, entityName: name }))
  for (const [key, value] of values) {
    yield { type: 'clientQuota', entity: parts, key, value, remove: false }
  }
}
