// DeleteAcls (key 31), versions 1-3: deletes the ACLs that match the filters (KIP-140, KIP-290
// patterns).
// Differs from Kafka: nothing known.

import { errorCodes } from '@samsa/proto/kafka/errors'
import { callController, errorFields } from '../../shared/call-controller.ts'
import { hasAuthorizer } from '../../shared/rules/caller.ts'
import type { Handler } from './handler.ts'
import { authorizerDisabled, filterOf } from './shared/acl-responses.ts'

const timeoutMs = 60_000

export const deleteAcls: Handler<'deleteAcls'> = async (request, services) => {
  const refuse = (outcome: typeof authorizerDisabled) => ({
    filterResults: request.filters.map(() => ({ ...errorFields(outcome), matchingAcls: [] })),
  })
  if (!hasAuthorizer(services)) return refuse(authorizerDisabled)
  const filters = request.filters.map(filterOf)
  const result = await callController(services, timeoutMs, () =>
    services.controller.deleteAcls({ filters }),
  )
  if (result.type === 'refused') return refuse(result.outcome)
  const filterResults = result.response.map(({ deleted, ...outcome }) => ({
    ...errorFields(outcome),
    matchingAcls: deleted.map((binding) => ({
      errorCode: errorCodes.NONE,
      errorMessage: null,
      ...binding,
    })),
  }))
  return { filterResults }
}
