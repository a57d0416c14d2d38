// Tells the authorizer the queue of a topic that is named by a digest, not like its queue.

import type { MetadataImage } from '@samsa/controller/image'
import { resourceName } from './topology/names.ts'

const mayBeHashed = /^(_vhost\.[^.]+\.)?_queue\./

/** The function returns the name that a topic's queue has in ACLs, if that differs. */
export function queueResources(image: () => MetadataImage): (topic: string) => string | undefined {
  const indexes = new WeakMap<object, ReadonlyMap<string, string>>()
  return (topic) => {
    if (!mayBeHashed.test(topic)) return undefined
    const { queuesByGroup } = image()
    const index = indexes.get(queuesByGroup) ?? indexOf(queuesByGroup)
    indexes.set(queuesByGroup, index)
    return index.get(topic)
  }
}

function indexOf(queues: MetadataImage['queuesByGroup']): ReadonlyMap<string, string> {
  const index = new Map<string, string>()
  for (const { topic, vhost, name, isAdopted } of queues.values()) {
    if (isAdopted || !mayBeHashed.test(topic)) continue
    index.set(topic, resourceName({ kind: 'queue', vhost, name }))
  }
  return index
}
