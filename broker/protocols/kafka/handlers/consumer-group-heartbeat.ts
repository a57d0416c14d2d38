// ConsumerGroupHeartbeat (key 68), versions 0-1: joins, keeps alive and removes members of consumer
// protocol groups (KIP-848); topic patterns, and member ids chosen by the members (KIP-1082, v1).
// Enabled by the feature group.version 1.
// Differs from Kafka: a pattern matches nothing if 500 topics take more than 2 s; changed racks of
// replicas alone do not bump the group epoch; a static member may rejoin if it missed the response,
// and be replaced by another process once its connection has closed.

import { errorCodes } from '@samsa/proto/kafka/errors'
import { servesConsumerGroups } from '../../shared/group-features.ts'
import type { Handler } from './handler.ts'

export const consumerGroupHeartbeat: Handler<'consumerGroupHeartbeat'> = (
  request,
  services,
  context,
) => {
  if (!servesConsumerGroups(services)) {
    return { errorCode: errorCodes.UNSUPPORTED_VERSION, memberEpoch: 0, heartbeatIntervalMs: 0 }
  }
  return services.groups.consumerHeartbeat(request, context)
}
