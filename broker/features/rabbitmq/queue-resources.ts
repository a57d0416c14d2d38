// Tells the authorizer the queue of a topic that is named by a digest, not like its queue.

import type { MetadataImage } from '@samsa/controller/image'
import { changedValues } from '@samsa/controller/image/persistent-map'
import type { RecordOf } from '@samsa/controller/records/record'
import { resourceName } from './topology/names.ts'

const mayBeHashed = /^(_vhost\.[^.]+\.)?_queue\./

/** The function returns the name that a topic's queue has in ACLs, if that differs. */
export function queueResources(image: () => MetadataImage): (topic: string) => string | undefined {
  const resources = new Map<string, string>()
  let indexed: ReadonlyMap<string, RecordOf<'queue'>> = new Map()
  return (topic) => {
    if (!mayBeHashed.test(topic)) return undefined
    const { queuesByGroup } = image()
    if (queuesByGroup !== indexed) {
      const { removed, added } = changedValues(indexed, queuesByGroup)
      indexed = queuesByGroup
      for (const queue of removed.filter(isHashed)) resources.delete(queue.topic)
      for (const { topic: own, vhost, name } of added.filter(isHashed)) {
        resources.set(own, resourceName({ kind: 'queue', vhost, name }))
      }
    }
    return resources.get(topic)
  }
}

function isHashed({ topic, isAdopted }: RecordOf<'queue'>): boolean {
  return !isAdopted && mayBeHashed.test(topic)
}
