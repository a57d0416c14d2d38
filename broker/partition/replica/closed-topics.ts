// Chooses the topics that a broker leaves closed because their replicas would fill its heap, so
// that it starts, and topics can be deleted. The choice holds until the next start. Pure.

import type { BrokerId, MetadataImage, TopicId } from '@samsa/controller/image'
import { overloadOf } from '@samsa/controller/room'

export interface ClosedTopics {
  /** The number of replicas that the broker has of each. */
  readonly replicaCounts: ReadonlyMap<TopicId, number>
  readonly remedy: string
}

/** The largest topics stay closed, so that most are served. Null if all fit. */
export function closedTopicsOf(
  image: MetadataImage,
  broker: { readonly id: BrokerId; readonly heapBytes: number },
  isInternal: (topic: string) => boolean,
): ClosedTopics | null {
  const overload = overloadOf(image, broker)
  if (overload === null) return null
  const held = Array.from(image.replicasByBroker.get(broker.id) ?? [], ([id, { length }]) => {
    return { id, count: length, isNeeded: isInternal(image.topicsById.get(id)?.name ?? '') }
  })
  held.sort((a, b) => Number(b.isNeeded) - Number(a.isNeeded) || a.count - b.count)
  const replicaCounts = new Map<TopicId, number>()
  let countSoFar = 0
  for (const { id, count, isNeeded } of held) {
    countSoFar += count
    if (countSoFar > overload.replicaCountMax && !isNeeded) replicaCounts.set(id, count)
  }
  return { replicaCounts, remedy: overload.remedy }
}
