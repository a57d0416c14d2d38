// AlterClientQuotas (key 49), versions 0-1: sets and deletes quotas of users, client ids and
// addresses (KIP-546, KIP-612), or only validates the request (validateOnly).
// Differs from Kafka: an entity with an invalid value is refused completely, where Kafka silently
// sets the other values; host names are not resolved.

import type { AlterClientQuotasResult } from '@samsa/controller/requests'
import { callController, errorFields } from '../../shared/call-controller.ts'
import type { Handler } from './handler.ts'

/** The request has no timeout; this is Kafka's default.api.timeout.ms. */
const timeoutMs = 60_000

export const alterClientQuotas: Handler<'alterClientQuotas'> = async (request, services) => {
  const { entries, validateOnly } = request
  const alterations = entries.map(({ entity, ops }) => ({
    entity: entity.map(({ entityType, entityName }) => ({ type: entityType, name: entityName })),
    ops: ops.map(({ key, value, remove }) => ({ key, value, remove })),
  }))
  const result = await callController(services, timeoutMs, () =>
    services.controller.alterClientQuotas({ alterations, validateOnly }),
  )
  const results: readonly AlterClientQuotasResult[] =
    result.type === 'response'
      ? result.response
      : alterations.map(({ entity }) => ({ entity, ...result.outcome }))
  return { entries: results.map(entryOf) }
}

function entryOf({ entity, ...outcome }: AlterClientQuotasResult) {
  const parts = entity.map(({ type, name }) => ({ entityType: type, entityName: name }))
  return { ...errorFields(outcome), entity: parts }
}
