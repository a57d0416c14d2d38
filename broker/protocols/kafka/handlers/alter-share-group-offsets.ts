// AlterShareGroupOffsets (key 91), version 0: sets the start offsets of a share group without
// members (KIP-932). Creates the group if it does not exist.
// Differs from Kafka: a partition whose offset could not be stored is not left marked as
// initializing.

import { offsetsTopic } from '@samsa/controller/topic-names'
import { alterOffsetsError } from '../../../coordinator/group/share/state-done.ts'
import { servesShareGroups } from '../../shared/group-features.ts'
import type { Handler } from './handler.ts'
import { untilServed } from './shared/until-served.ts'

export const alterShareGroupOffsets: Handler<'alterShareGroupOffsets'> = async (
  request,
  services,
  context,
) => {
  if (!servesShareGroups(services)) return alterOffsetsError('UNSUPPORTED_VERSION')
  // franz-go does not retry this request when the coordinator is not ready.
  await untilServed(offsetsTopic, services.groups.led, [request.groupId], services)
  return services.groups.alterShareOffsets(request, context)
}
