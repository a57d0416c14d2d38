// ConsumerGroupDescribe (key 69), versions 0-1: state, epochs, members and assignments of consumer
// protocol groups (KIP-848), and the protocol of each member (KIP-1099, v1).
// Differs from Kafka: nothing known.

import { undescribed } from '../../../coordinator/group/kind.ts'
import { servesConsumerGroups } from '../../shared/group-features.ts'
import type { Handler } from './handler.ts'
import { withGroupOperations } from './shared/authorized-operations.ts'

export const consumerGroupDescribe: Handler<'consumerGroupDescribe'> = async (
  request,
  services,
  context,
) => {
  const groupIds = [...new Set(request.groupIds)]
  if (!servesConsumerGroups(services)) {
    return { groups: groupIds.map((id) => undescribed(id, 'UNSUPPORTED_VERSION')) }
  }
  const described = await services.groups.describeGroups('consumer', groupIds, context)
  return { groups: withGroupOperations(described, request.includeAuthorizedOperations) }
}
