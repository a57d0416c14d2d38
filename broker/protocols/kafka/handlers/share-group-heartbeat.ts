// ShareGroupHeartbeat (key 76), version 1: joins, keeps alive and removes members of share groups
// (KIP-932). Enabled by the feature share.version 1.
// Differs from Kafka: a member that is about to get partitions gets a heartbeat interval of 500 ms
// instead of share.heartbeat.interval.ms; a group accepts no members while it is being deleted.

import { errorByName } from '@samsa/proto/kafka/errors'
import { shareHeartbeatError } from '../../../coordinator/group/share/request-check.ts'
import { servesShareGroups } from '../../shared/group-features.ts'
import type { Handler } from './handler.ts'

export const shareGroupHeartbeat: Handler<'shareGroupHeartbeat'> = async (
  request,
  services,
  context,
) => {
  if (servesShareGroups(services)) return services.groups.shareHeartbeat(request, context)
  return shareHeartbeatError('UNSUPPORTED_VERSION', errorByName('UNSUPPORTED_VERSION').text)
}
