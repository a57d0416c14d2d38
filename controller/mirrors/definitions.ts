// Decides how vhosts, exchanges, queues, bindings and policies follow a mirror's source. They keep
// their ids, which bindings and delayed messages name. A mirror changes and removes only those that
// carry its id, and never deletes a topic. Brokers find the changes; this file checks them. Pure.

import { type DecideContext, type Decision, outcomeOf, Refusal } from '../decision.ts'
import { isFollowing, isMirrored, type MetadataImage, type MirrorImage } from '../image.ts'
import { definitionsMax } from '../limits.ts'
import type { NewRecord } from '../records/record.ts'
import { checkReferences } from '../topology/changes.ts'
import { type Definition, definitionKey } from '../topology/definitions.ts'
import { removalOf } from '../topology/state.ts'
import type { FollowDefinitions } from './methods.ts'

export function describedDefinition(definition: Definition): string {
  const { type, vhost, name } = definition
  if (type === 'vhost') return `vhost ${vhost}`
  const what = type === 'binding' ? `${definition.source} -> ${definition.destination}` : name
  return `${type} ${what} in vhost ${vhost}`
}

/** Answers with what it has refused. */
export function followDefinitions(
  image: MetadataImage,
  { mirror: name, definitions, takesOver }: FollowDefinitions,
  context: DecideContext,
): Decision<string[]> {
  const known = image.mirrors.get(name)
  const records: NewRecord[] = []
  const response: string[] = []
  if (!isFollowing(known)) return { records, response }
  const mirror = { ...known, id: known.id || context.newUuid() }
  const used = definitions.some(({ isRemoved }) => isRemoved) ? inUse(image) : new Set<string>()
  for (const desired of definitions) {
    const { error, message } = outcomeOf(() => {
      const present = image.definitions.get(definitionKey(desired))
      if (takesOver) {
        if (present?.id === desired.id) records.push({ ...present, mirrorId: mirror.id })
      } else if (present !== undefined && present.mirrorId !== mirror.id) {
        throw new Refusal('POLICY_VIOLATION', 'this cluster has its own')
      } else if (!desired.isRemoved) {
        checkNew(image, mirror, desired, image.definitions.size + records.length)
        records.push({ ...desired, mirrorId: mirror.id })
      } else if (present?.id === desired.id) {
        if (used.has(present.type === 'vhost' ? vhostUse(present.vhost) : present.id)) {
          throw new Refusal('POLICY_VIOLATION', 'the source has deleted it, but it is in use here')
        }
        checkQueue(image, mirror, present)
        records.push(removalOf(present))
      }
    })
    if (error !== 'NONE') response.push(`${describedDefinition(desired)}: ${message ?? error}`)
  }
  if (records.length === 0) return { records, response }
  const named: NewRecord[] = known.id === '' ? [{ type: 'mirror', ...mirror }] : []
  return { records: [...named, ...records], response }
}

const vhostUse = (vhost: string) => `vhost ${vhost}`

/** The ids that bindings name, and the vhosts that have anything in them. */
function inUse({ definitions }: MetadataImage): Set<string> {
  const used = new Set<string>()
  for (const one of definitions.values()) {
    if (one.type !== 'vhost') used.add(vhostUse(one.vhost))
    if (one.type === 'binding') used.add(one.sourceId).add(one.destinationId)
  }
  return used
}

function checkNew(image: MetadataImage, mirror: MirrorImage, desired: Definition, count: number) {
  const key = definitionKey(desired)
  if (count >= definitionsMax && !image.definitions.has(key)) {
    throw new Refusal('POLICY_VIOLATION', `this cluster has ${definitionsMax} definitions`)
  }
  checkReferences(image, desired)
  checkQueue(image, mirror, desired)
  const other = desired.type === 'queue' ? image.queuesByGroup.get(desired.groupId) : undefined
  if (other !== undefined && definitionKey(other) !== key) {
    throw new Refusal('POLICY_VIOLATION', `its group belongs to queue ${other.name} here`)
  }
}

/** A promoted queue is this cluster's. */
function checkQueue(image: MetadataImage, mirror: MirrorImage, queue: Definition): void {
  if (queue.type !== 'queue') return
  const { topic, topicId } = queue
  const isOwn = image.mirrorTopics.get(topic)?.mirror === mirror.name && isMirrored(image, topic)
  if (isOwn && image.topicsByName.get(topic)?.id === topicId) return
  throw new Refusal('POLICY_VIOLATION', `its topic ${topic} is not mirrored`)
}
