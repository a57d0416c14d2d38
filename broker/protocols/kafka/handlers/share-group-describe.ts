// ShareGroupDescribe (key 77), version 1: state, epochs, members and assignments of share groups
// (KIP-932).
// Differs from Kafka: nothing known.

import { describeShareError } from '../../../coordinator/group/share/describe.ts'
import { servesShareGroups } from '../../shared/group-features.ts'
import type { Handler } from './handler.ts'
import { withGroupOperations } from './shared/authorized-operations.ts'

export const shareGroupDescribe: Handler<'shareGroupDescribe'> = async (
  request,
  services,
  context,
) => {
  const groupIds = [...new Set(request.groupIds)]
  if (!servesShareGroups(services)) {
    return { groups: groupIds.map((id) => describeShareError(id, 'UNSUPPORTED_VERSION')) }
  }
  const described = await services.groups.describeGroups('share', groupIds, context)
  return { groups: withGroupOperations(described, request.includeAuthorizedOperations) }
}
