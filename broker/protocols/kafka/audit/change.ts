// A change that a request has made, as the audit log names it.

import { errorByCode } from '@samsa/proto/kafka/errors'
import type { Caller } from '../../shared/rules/caller.ts'

export interface Change {
  /** `TOPIC:orders` */
  readonly resource: string
  readonly change?: string
  readonly errorCode: number
}

export const cluster = 'CLUSTER:kafka-cluster'

export function recordChanges(caller: Caller, changes: readonly Change[]): void {
  for (const { resource, change, errorCode } of changes) {
    const { name: error } = errorByCode(errorCode)
    // These are recorded as decisions of the authorizer.
    if (!/^(TOPIC|GROUP|CLUSTER)_AUTHORIZATION_FAILED$/.test(error)) {
      caller.recordChange(resource, change, error)
    }
  }
}
