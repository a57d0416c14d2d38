// StreamsGroupDescribe (key 89), version 0: state, epochs, topology, members and tasks of Kafka
// Streams groups (KIP-1071).
// Differs from Kafka: nothing known.

import { undescribed } from '../../../coordinator/group/kind.ts'
import { servesStreamsGroups } from '../../shared/group-features.ts'
import type { Handler } from './handler.ts'
import { withGroupOperations } from './shared/authorized-operations.ts'

export const streamsGroupDescribe: Handler<'streamsGroupDescribe'> = async (
  request,
  services,
  context,
) => {
  const groupIds = [...new Set(request.groupIds)]
  if (!servesStreamsGroups(services)) {
    return { groups: groupIds.map((id) => undescribed(id, 'UNSUPPORTED_VERSION')) }
  }
  const described = await services.groups.describeGroups('streams', groupIds, context)
  return { groups: withGroupOperations(described, request.includeAuthorizedOperations) }
}
