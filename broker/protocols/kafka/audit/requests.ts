// Converts served requests to audit events.

import { errorByCode } from '@samsa/proto/kafka/errors'
import type { Audit } from '../../../access/audit/audit.ts'
import type { Decision } from '../../../access/authorization/authorizer.ts'
import type { Change } from './change.ts'

interface Caller {
  readonly principal: string
  readonly clientHost: string
  readonly listener: string
}

/** Errors of authorization, which are recorded as decisions of the authorizer instead. */
const refusals: ReadonlySet<string> = new Set([
  'TOPIC_AUTHORIZATION_FAILED',
  'GROUP_AUTHORIZATION_FAILED',
  'CLUSTER_AUTHORIZATION_FAILED',
])

export function recordDecisions(
  audit: Audit,
  api: string,
  { principal, clientHost: host, listener }: Caller,
  decisions: readonly Decision[],
): void {
  for (const { operation, type, name, isAllowed } of decisions) {
    const event = isAllowed ? 'allowed' : 'denied'
    const resource = `${type}:${name}`
    audit.record({ event, principal, host, listener, api, operation, resource })
  }
}

export function recordChanges(
  audit: Audit,
  api: string,
  { principal, clientHost: host, listener }: Caller,
  changes: readonly Change[],
): void {
  for (const { errorCode, ...change } of changes) {
    const { name: error } = errorByCode(errorCode)
    if (refusals.has(error)) continue
    const event = { event: 'change', principal, host, listener, api, ...change } as const
    audit.record(error === 'NONE' ? event : { ...event, error })
  }
}
