// DeleteShareGroupOffsets (key 92), version 0: deletes the offsets of a share group without
// members, for whole topics (KIP-932).
// Differs from Kafka: nothing known.

import { offsetsTopic } from '@samsa/controller/topic-names'
import { deleteOffsetsError } from '../../../coordinator/group/share/state-done.ts'
import { servesShareGroups } from '../../shared/group-features.ts'
import type { Handler } from './handler.ts'
import { untilServed } from './shared/until-served.ts'

export const deleteShareGroupOffsets: Handler<'deleteShareGroupOffsets'> = async (
  request,
  services,
  context,
) => {
  if (!servesShareGroups(services)) return deleteOffsetsError('UNSUPPORTED_VERSION')
  // franz-go does not retry this request when the coordinator is not ready.
  await untilServed(offsetsTopic, services.groups.led, [request.groupId], services)
  return services.groups.deleteShareOffsets(request, context)
}
