// Decides changes of definitions. Brokers check names, arguments and rights; this file keeps the
// whole consistent: a queue and its topic come and go in one append, and nothing dangles. Pure.

import { type DecideContext, type Decision, decided, Refusal } from '../decision.ts'
import { shareVersion } from '../features.ts'
import type { MetadataImage } from '../image.ts'
import { definitionsMax } from '../limits.ts'
import type { NewRecord, RecordOf } from '../records/record.ts'
import type { Outcome } from '../requests.ts'
import { createTopics, topicRemovalRecords } from '../topics.ts'
import {
  type Definition,
  defaultVhost,
  definitionKey,
  isReplaceable,
  ownsTopic,
  reservedPrefix,
} from './definitions.ts'
import type { Define, Undefine } from './methods.ts'
import { ownerOfTopic, removalOf, removalRecords } from './state.ts'

/** AMQP's tables begin with their length. */
const emptyTableBytes = 4

export function define(
  image: MetadataImage,
  { definition: desired, topic }: Define,
  context: DecideContext,
): Decision<Outcome> {
  return decided(() => {
    const known = image.definitions.get(definitionKey(desired))
    // With another id, brokers would take the vhost for deleted.
    if (known?.type === 'vhost' && desired.arguments.length > emptyTableBytes)
      return [{ ...desired, id: known.id }]
    if (known?.type === 'queue' && desired.type === 'queue' && known.id === desired.id) {
      return [{ ...known, declarer: desired.declarer, declarerHost: desired.declarerHost }]
    }
    if (known !== undefined && !isReplaceable(desired)) return []
    if (known === undefined && image.definitions.size >= definitionsMax) {
      const why = `The cluster has ${definitionsMax} queues, exchanges and bindings: delete some.`
      throw new Refusal('POLICY_VIOLATION', why)
    }
    checkReferences(image, desired)
    const definition = { ...desired, id: context.newUuid() }
    if (definition.type !== 'queue') return [definition]
    return queueRecords(image, definition, topic, context)
  })
}

export function checkReferences({ definitions }: MetadataImage, desired: Definition): void {
  const { vhost } = desired
  const idOf = (type: Definition['type'], name: string) =>
    definitions.get(definitionKey({ type, vhost, name }))?.id
  const check = (type: 'queue' | 'exchange', name: string, id: string) => {
    if (idOf(type, name) === id || (type === 'exchange' && name.startsWith(reservedPrefix))) return
    throw new Refusal('RESOURCE_NOT_FOUND', `no ${type} '${name}' in vhost '${vhost}'`)
  }
  if (desired.type !== 'vhost' && vhost !== defaultVhost && idOf('vhost', '') === undefined) {
    throw new Refusal('RESOURCE_NOT_FOUND', `no vhost '${vhost}'`)
  }
  if (desired.type !== 'binding') return
  check('exchange', desired.source, desired.sourceId)
  check(desired.isToQueue ? 'queue' : 'exchange', desired.destination, desired.destinationId)
}

function queueRecords(
  image: MetadataImage,
  queue: RecordOf<'queue'>,
  topic: Define['topic'],
  context: DecideContext,
): NewRecord[] {
  if (!image.features.has(shareVersion.name)) {
    const why = `Queues need share groups: run samsa cluster features ${shareVersion.name}=1`
    throw new Refusal('UNSUPPORTED_VERSION', why)
  }
  if (topic === null) {
    if (image.topicsByName.get(queue.topic)?.id !== queue.topicId) {
      throw new Refusal('RESOURCE_NOT_FOUND', `no topic '${queue.topic}'`)
    }
    if (ownerOfTopic(image, queue.topic) !== undefined) {
      const why = `Topic ${queue.topic} belongs to another queue: bind both to one exchange.`
      throw new Refusal('POLICY_VIOLATION', why)
    }
    return [{ ...queue, isAdopted: true }]
  }
  const topics = [{ ...topic, name: queue.topic, numPartitions: 1, assignments: [] }]
  const { records, response } = createTopics(image, { topics, validateOnly: false }, context)
  return response.flatMap(({ error, message, topicId }) => {
    if (error !== 'NONE') throw new Refusal(error, message)
    return [...records, { ...queue, topicId, isAdopted: false }]
  })
}

export function undefine(
  image: MetadataImage,
  { definition, ifUnused }: Undefine,
  nowMs: number,
): Decision<Outcome> {
  return decided(() => {
    const known = image.definitions.get(definitionKey(definition))
    if (known?.id !== definition.id) return []
    const { type, vhost, name, id } = known
    if (type === 'binding' || isReplaceable(known)) return [removalOf(known)]
    const contents = () => [...image.definitions.values()].filter((one) => one.vhost === vhost)
    const removals = removalRecords(image, type === 'vhost' ? contents() : [known])
    if (ifUnused && removals.some((one) => one.type === 'binding' && one.sourceId === id)) {
      throw new Refusal('POLICY_VIOLATION', `exchange '${name}' in vhost '${vhost}' in use`)
    }
    const ofTopics = removals.filter(ownsTopic).flatMap(({ topicId, groupId }) => {
      const topic = image.topicsById.get(topicId)
      return topic ? topicRemovalRecords(image, topic, nowMs, image.queuesByGroup.get(groupId)) : []
    })
    return [...removals, ...ofTopics]
  })
}
