// The operations that a principal may perform on a resource, as the bit field of KIP-430. Without
// an authorizer, all operations of the resource type.

import { errorCodes } from '@samsa/proto/kafka/errors'
import { type Operation, operations } from '../../../../access/authorization/acl.ts'

function bits(...names: Operation[]): number {
  return names.reduce((field, name) => field | (1 << operations[name]), 0)
}

export const allTopicOperations = bits(
  'READ',
  'WRITE',
  'CREATE',
  'DELETE',
  'ALTER',
  'DESCRIBE',
  'DESCRIBE_CONFIGS',
  'ALTER_CONFIGS',
)

export const allClusterOperations = bits(
  'CREATE',
  'ALTER',
  'DESCRIBE',
  'CLUSTER_ACTION',
  'DESCRIBE_CONFIGS',
  'ALTER_CONFIGS',
  'IDEMPOTENT_WRITE',
)

const allGroupOperations = bits('READ', 'DELETE', 'DESCRIBE', 'DESCRIBE_CONFIGS', 'ALTER_CONFIGS')

/** Adds the operations to described groups, if requested. */
export function withGroupOperations<G extends { readonly errorCode: number }>(
  groups: readonly G[],
  isRequested: boolean,
): (G | (G & { readonly authorizedOperations: number }))[] {
  return groups.map((group) =>
    isRequested && group.errorCode === errorCodes.NONE
      ? { ...group, authorizedOperations: allGroupOperations }
      : group,
  )
}
