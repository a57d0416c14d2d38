// DescribeGroups (key 15), versions 0-6: members and assignments of classic groups. A missing group
// has state Dead; from v6 on it is an error (KIP-1043).
// Differs from Kafka: nothing known.

import { mapInTimeSlices } from '../../../runtime/time-slices.ts'
import type { Handler } from './handler.ts'
import { withGroupOperations } from './shared/authorized-operations.ts'

export const describeGroups: Handler<'describeGroups'> = async (request, services, context) => {
  const described = await mapInTimeSlices([...new Set(request.groups)], (groupId) =>
    services.groups.describeGroup(groupId, context),
  )
  return { groups: withGroupOperations(described, request.includeAuthorizedOperations) }
}
