// AlterShareGroupOffsets (key 91), version 0: where a share group without members begins to read
// (KIP-932). Makes a group that is not there. Differs from Kafka: an offset that could not be
// stored is not left as one that is being initialized.

import { offsetsTopic } from '@samsa/controller/topic-names'
import { alterOffsetsError } from '../coordinator/group/share/state-done.ts'
import type { Handler } from './handler.ts'
import { servesShareGroups } from './shared/group-features.ts'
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
