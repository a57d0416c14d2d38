// ConsumerGroupDescribe (key 69), versions 0-1: state, epochs, members and assignments of consumer
// protocol groups (KIP-848), and the protocol of each member (KIP-1099, v1).
// Differs from Kafka: nothing known.

import { describeError } from '../../../coordinator/group/consumer/describe.ts'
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
    const refused = groupIds.map((id) => describeError(id, 'UNSUPPORTED_VERSION'))
    return { groups: refused }
  }
  const described = await services.groups.describeGroups('consumer', groupIds, context)
  return { groups: withGroupOperations(described, request.includeAuthorizedOperations) }
}
