// Definitions in the metadata: their replay, and what follows from them for topics.

import { decodeTable } from '@samsa/proto/amqp/field-table'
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

/** The groups in a topic's own queue.groups. */
export function namedGroups(overrides: ConfigOverrides): string[] {
  const named = overrides.get('queue.groups')?.split(',') ?? []
  return named.map((group) => group.trim()).filter((group) => group !== '')
}

/** A view (`x-topic`) only reads a topic, and asks nothing of it. */
export function isView(queue: RecordOf<'queue'>): boolean {
  return decodeTable(queue.arguments).has('x-topic')
}

export function queuesOnTopic({ queuesByGroup }: MetadataImage, topic: string) {
  return queuesByGroup.valuesBy(byTopic, topic)
}

/** The queue that was created with the topic. */
export function ownerOfTopic(image: MetadataImage, topic: string) {
  return queuesOnTopic(image, topic).find(ownsTopic)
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

/** No change of a topic's configs may take its messages from an AMQP queue. */
export function checkQueueConfigs(
  image: MetadataImage,
  topic: string,
  { before, after }: { readonly before: ConfigOverrides; readonly after: ConfigOverrides },
): void {
  const compacts = (configs: ConfigOverrides) => configs.get('cleanup.policy')?.includes('compact')
  const isNewlyCompacted = compacts(after) && !compacts(before)
  const [stored] = isNewlyCompacted ? queuesOnTopic(image, topic).filter((one) => !isView(one)) : []
  if (stored !== undefined) {
    const why = `compaction would remove messages of the queue '${stored.name}': delete that first`
    throw new Refusal('POLICY_VIOLATION', `Topic ${topic} needs cleanup.policy=delete, as ${why}.`)
  }
  for (const group of namedGroups(before)) {
    const queue = image.queuesByGroup.get(group)
    if (queue?.topic !== topic || queue.isAdopted) continue
    if (namedGroups(after).includes(group) && after.get('queue.enable') === 'true') continue
    const fix = `keep queue.enable=true, and ${group} in queue.groups`
    throw new Refusal('POLICY_VIOLATION', `Topic ${topic} belongs to a queue: ${fix}.`)
  }
}
