// Lists, sets and removes client quotas (KIP-546).

import type { Cluster } from '../cluster.ts'
import { throwIfError } from '../errors.ts'

export const quotaEntityTypes = ['user', 'client-id', 'ip'] as const
export type QuotaEntityType = (typeof quotaEntityTypes)[number]

export interface QuotaEntityPart {
  readonly type: QuotaEntityType
  /** null: the default for this entity type. */
  readonly name: string | null
}

export interface ClientQuota {
  readonly entity: readonly QuotaEntityPart[]
  readonly values: Readonly<Record<string, number>>
}

/** The protocol's codes for matching a part of an entity. */
const byName = 0
const byDefault = 1

/**
 * Quotas of entities that have all these parts; with `strict`, only of those without further parts.
 */
export async function describeQuotas(
  cluster: Cluster,
  parts: readonly QuotaEntityPart[],
  { strict }: { readonly strict: boolean },
): Promise<ClientQuota[]> {
  return await cluster.retrying(async () => {
    const components = parts.map(({ type, name }) => {
      return { entityType: type, matchType: name === null ? byDefault : byName, match: name }
    })
    const { response } = await cluster.toAny('describeClientQuotas', { components, strict })
    throwIfError(response.errorCode, 'client quotas', response.errorMessage)
    return (response.entries ?? []).map(({ entity, values }) => ({
      entity: entity.map(({ entityType, entityName }) => {
        return { type: entityType as QuotaEntityType, name: entityName }
      }),
      values: Object.fromEntries(values.map(({ key, value }) => [key, value])),
    }))
  })
}

/** A null value removes a quota. All changes are made, or none. */
export async function alterQuota(
  cluster: Cluster,
  entity: readonly QuotaEntityPart[],
  changes: Readonly<Record<string, number | null>>,
): Promise<void> {
  await cluster.retrying(async () => {
    const entry = {
      entity: entity.map(({ type, name }) => ({ entityType: type, entityName: name })),
      ops: Object.entries(changes).map(([key, value]) => {
        return { key, value: value ?? 0, remove: value === null }
      }),
    }
    const request = { entries: [entry], validateOnly: false }
    const response = await cluster.toController('alterClientQuotas', request)
    for (const { errorCode, errorMessage } of response.entries) {
      throwIfError(errorCode, `quotas of ${entityText(entity)}`, errorMessage)
    }
  })
}

/** Formats an entity, such as 'user alice, default client-id'. */
export function entityText(entity: readonly QuotaEntityPart[]): string {
  const parts = entity.map(({ type, name }) =>
    name === null ? `default ${type}` : `${type} ${name}`,
  )
  return parts.join(', ')
}
