// The records for new queues and bindings, and where a queue keeps its messages: in memory, in a
// topic of its own, or in one that it adopts.

import type { MetadataImage } from '@samsa/controller/image'
import type { RecordOf } from '@samsa/controller/records/record'
import { unifiedName } from '@samsa/controller/topic-names'
import type { Define } from '@samsa/controller/topology/methods'
import {
  emptyTable,
  encodeTable,
  type FieldTable,
  type FieldValue,
} from '@samsa/proto/amqp/field-table'
import { integerOf, textOf, valueToJson } from '@samsa/proto/amqp/field-values'
import { queueGroupSuffix } from '@samsa/proto/record/jobs'
import { zeroUuid } from '@samsa/proto/wire/types'
import {
  type Configs,
  durableTopic,
  queueConfigs,
  type ReplicaDefaults,
} from '../../../config/queues.ts'
import { randomUuid } from '../../../runtime/uuid.ts'
import { queueType } from './declarations.ts'
import type { Actor, BindingDeclaration, Exchange, Queue, QueueDeclaration } from './model.ts'
import { digestOf, groupName, hashedTopicName, topicName } from './names.ts'
import { retentionOf } from './retention.ts'

const mebibyte = 1024 * 1024

export function commonFields(vhost: string, name: string, table = emptyTable) {
  return {
    vhost,
    name,
    id: randomUuid(),
    arguments: encodeTable(table),
    isRemoved: false,
    mirrorId: '',
  }
}

/** Unless it `mayTakeName`, it gets a topic and a group that no client of Kafka would choose. */
export function queueRecord(
  { vhost, connectionId = '' }: Actor,
  desired: QueueDeclaration,
  image: MetadataImage,
  { mayTakeName }: { readonly mayTakeName: boolean },
): RecordOf<'queue'> {
  const { name, isDurable, isAutoDelete, isExclusive, arguments: table } = desired
  const declared = textOf(table.get('x-topic'))
  const isShortLived = isExclusive || (!isDurable && (isAutoDelete || table.has('x-expires')))
  const plain = topicName({ vhost, name })
  const hashed = hashedTopicName({ vhost, name })
  const isTaken = !mayTakeName || image.collidingNames.has(unifiedName(plain))
  const own = isTaken && !image.topicsByName.has(plain) ? hashed : plain
  const group = mayTakeName ? groupName({ vhost, name }) : hashed + queueGroupSuffix
  const topic = declared ?? (isShortLived ? '' : own)
  const adopted = image.topicsByName.get(topic)
  return {
    type: 'queue',
    ...commonFields(vhost, name, table),
    isDurable,
    isAutoDelete,
    topic,
    topicId: adopted?.id ?? zeroUuid,
    groupId: topic === '' ? '' : group,
    isAdopted: declared !== null || adopted !== undefined,
    exclusiveTo: isExclusive ? connectionId : '',
    declarer: '',
    declarerHost: '',
  }
}

export function ownTopic(
  { groupId }: RecordOf<'queue'>,
  table: FieldTable,
  image: MetadataImage,
  defaults: ReplicaDefaults,
): Define['topic'] {
  const isStream = queueType(table) === 'stream'
  const sizeKey = isStream ? 'x-initial-cluster-size' : 'x-quorum-initial-group-size'
  const requested = integerOf(table.get(sizeKey)) ?? 0
  return durableTopic(image, defaults, ownTopicConfigs(groupId, table), requested)
}

export function ownTopicConfigs(groupId: string, table: FieldTable): Configs {
  const isStream = queueType(table) === 'stream'
  const ofQueue = {
    ...queueConfigs(groupId),
    // What is acknowledged stays a little, for Kafka's consumers.
    'retention.ms': 600_000,
    'retention.bytes': 256 * mebibyte,
    'segment.bytes': 64 * mebibyte,
  }
  return {
    ...(isStream ? retentionOf({ arguments: table, policy: null, operatorPolicy: null }) : ofQueue),
    'compression.type': 'producer',
    // RabbitMQ's largest message, and its properties.
    'max.message.bytes': 17 * mebibyte,
  }
}

export function bindingRecord(
  { source, destination, destinationKind, routingKey, arguments: table }: BindingDeclaration,
  { id: sourceId, vhost }: Exchange,
  { id: destinationId }: Queue | Exchange,
): RecordOf<'binding'> {
  const ids = { sourceId, destinationId }
  const identity = [sourceId, destinationId, routingKey, canonical({ type: 'F', value: table })]
  const common = commonFields(vhost, digestOf(JSON.stringify(identity)), table)
  const isToQueue = destinationKind === 'queue'
  return { type: 'binding', ...common, ...ids, source, destination, isToQueue, routingKey }
}

/** The same text for equal values, whatever the types of numbers and the order of fields. */
function canonical(field: FieldValue): string {
  if (field.type === 'A') return `[${field.value.map(canonical).join()}]`
  if (field.type === 'F') {
    const fields = [...field.value].map(([name, value]) => JSON.stringify(name) + canonical(value))
    return `{${fields.sort().join()}}`
  }
  const { value } = field
  if (Buffer.isBuffer(value)) return `'${value.toString('hex')}'`
  return typeof value === 'bigint' ? String(value) : JSON.stringify(valueToJson(field))
}
