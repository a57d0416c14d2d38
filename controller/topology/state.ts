// Definitions in the metadata: their replay, and what follows from them for topics.

import { Refusal } from '../decision.ts'
import type { MetadataDraft } from '../image/draft.ts'
import type { ConfigOverrides, MetadataImage } from '../image.ts'
import type { RecordOf } from '../records/record.ts'
import { delayedTopic } from '../topic-names.ts'
import { type Definition, definitionKey, detached, ownsTopic } from './definitions.ts'

/** As for RabbitMQ's quorum queues. */
export const queueReplicas = 3

export function replayDefinition(draft: MetadataDraft, record: Definition): void {
  const definition = detached(record)
  if (record.isRemoved) draft.definitions.delete(definitionKey(record))
  else draft.definitions.set(definitionKey(record), definition)
  if (definition.type !== 'queue') return
  if (record.isRemoved) draft.queuesByGroup.delete(definition.groupId)
  else draft.queuesByGroup.set(definition.groupId, definition)
}

const byBoundIds = (one: Definition) =>
  one.type === 'binding' ? [one.sourceId, one.destinationId] : []
const byTopic = ({ topic }: RecordOf<'queue'>) => [topic]

/** The records that remove the definitions, and their bindings. */
export function removalRecords(
  { definitions }: MetadataImage,
  removed: readonly Definition[],
): Definition[] {
  const toDelete = new Set(removed)
  for (const { type, id } of removed) {
    if (type === 'binding') continue
    for (const binding of definitions.valuesBy(byBoundIds, id)) toDelete.add(binding)
  }
  return [...toDelete].map(removalOf)
}

export function removalOf(definition: Definition): Definition {
  return { ...definition, arguments: Buffer.alloc(0), isRemoved: true }
}

/** The queue that was created with the topic. */
export function ownerOfTopic({ queuesByGroup }: MetadataImage, topic: string) {
  return queuesByGroup.valuesBy(byTopic, topic).find(ownsTopic)
}

/** The topics that were created with a queue. */
export function ownedTopics({ queuesByGroup }: MetadataImage): ReadonlySet<string> {
  const queues = [...queuesByGroup.values()].filter(ownsTopic)
  return new Set(queues.map(({ topic }) => topic))
}

/** A queue that was declared before all brokers had joined gets its other replicas later. */
export function queueReplicaTargets(image: MetadataImage) {
  const topics = [...ownedTopics(image), delayedTopic]
  return topics.map((topic) => ({ topic, replicationFactor: queueReplicas }))
}

/** Without its group in queue.groups, retention would delete the messages of a queue. */
export function checkQueueConfigs(
  { queuesByGroup }: MetadataImage,
  topic: string,
  { before, after }: { readonly before: ConfigOverrides; readonly after: ConfigOverrides },
): void {
  const groupsOf = (configs: ConfigOverrides) =>
    configs
      .get('queue.groups')
      ?.split(',')
      .map((group) => group.trim()) ?? []
  for (const group of groupsOf(before)) {
    const queue = queuesByGroup.get(group)
    if (queue?.topic !== topic || queue.isAdopted) continue
    if (groupsOf(after).includes(group) && after.get('queue.enable') === 'true') continue
    const fix = `keep queue.enable=true, and ${group} in queue.groups`
    throw new Refusal('POLICY_VIOLATION', `Topic ${topic} belongs to a queue: ${fix}.`)
  }
}
