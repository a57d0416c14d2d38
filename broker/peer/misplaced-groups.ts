// Lets a starting broker hand its misplaced groups over before clients come: a consumer that finds
// no offset skips records, and its commit then wins.

import { isPlacedAsKafka } from '@samsa/controller/features'
import type { MetadataImage } from '@samsa/controller/image'
import { epochGap } from '@samsa/controller/recovery/epochs'
import { offsetsTopic } from '@samsa/controller/topic-names'
import type { GroupCoordinator } from '../coordinator/group/group-coordinator.ts'
import type { Handover } from '../coordinator/group/misplaced/handover.ts'
import type { Clock, Timers } from '../runtime/clock.ts'
import { pause } from '../runtime/pause.ts'

/** The partitions that a broker leads have no clients during this wait. */
const startWaitMsMax = 5_000
const lookAgainMs = 10

export async function untilGroupsHandedOver(
  { nodeId, image }: { readonly nodeId: number; readonly image: () => MetadataImage },
  { groups, handover }: { readonly groups: GroupCoordinator; readonly handover: Handover },
  { clock, timers }: { readonly clock: Clock; readonly timers: Timers },
): Promise<void> {
  const partitions = () => image().topicsByName.get(offsetsTopic)?.partitions ?? []
  // Epochs jump when a cluster is founded from a copy. No other cluster needs to wait.
  const mayBeImported = partitions().some(({ leaderEpoch }) => leaderEpoch >= epochGap)
  if (!mayBeImported || isPlacedAsKafka(image())) return
  const isLoading = () =>
    partitions().some((one) => one.leader === nodeId && !groups.led.isServing(one.index))
  const endMs = clock.monotonicMs() + startWaitMsMax
  while ((isLoading() || handover.hasUnsent) && clock.monotonicMs() < endMs) {
    await pause(timers, lookAgainMs)
  }
}
