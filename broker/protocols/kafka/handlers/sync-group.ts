// SyncGroup (key 14), versions 0-5: the leader of a classic group sends the assignments; each
// member gets its own when all are stored. KIP-345 static members (v3), KIP-559 protocol type and
// name, both required (v5).
// Differs from Kafka: a generation that was lost in a change of the coordinator gets
// REBALANCE_IN_PROGRESS, not ILLEGAL_GENERATION, so that members keep their partitions.

import { errorCodes } from '@samsa/proto/kafka/errors'
import type { Handler } from './handler.ts'

const protocolRequiredSince = 5
const noAssignment = Buffer.alloc(0)

export const syncGroup: Handler<'syncGroup'> = (request, { groups }, context) => {
  const lacksProtocol = request.protocolType === null || request.protocolName === null
  if (context.apiVersion >= protocolRequiredSince && lacksProtocol) {
    return { errorCode: errorCodes.INCONSISTENT_GROUP_PROTOCOL, assignment: noAssignment }
  }
  return groups.syncGroup(request, context)
}
