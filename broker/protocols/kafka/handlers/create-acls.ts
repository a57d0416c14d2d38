// CreateAcls (key 30), versions 1-3: creates ACLs (KIP-140, KIP-290 patterns).
// Differs from Kafka: nothing known.

import type { AclBinding } from '@samsa/controller/requests'
import { callController, errorFields } from '../../shared/call-controller.ts'
import { hasAuthorizer } from '../../shared/rules/caller.ts'
import type { Handler } from './handler.ts'
import { authorizerDisabled } from './shared/acl-responses.ts'

const timeoutMs = 60_000

export const createAcls: Handler<'createAcls'> = async ({ creations }, services) => {
  if (!hasAuthorizer(services)) {
    return { results: creations.map(() => errorFields(authorizerDisabled)) }
  }
  const bindings: AclBinding[] = creations.map(
    ({ resourcePatternType: patternType, ...binding }) => ({ ...binding, patternType }),
  )
  const result = await callController(services, timeoutMs, () =>
    services.controller.createAcls({ bindings }),
  )
  if (result.type === 'refused') {
    return { results: creations.map(() => errorFields(result.outcome)) }
  }
  return { results: result.response.map(errorFields) }
}
