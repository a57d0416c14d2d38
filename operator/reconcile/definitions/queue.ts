// The row of KafkaQueue. A queue's messages are a topic's records, so a queue that has vanished is
// treated as a topic is: it is not declared again while the bucket can bring them back.

import { topicName } from '@samsa/broker/features/rabbitmq/topology/names'
import { path } from '@samsa/kafka-client/schema-registry/registry'
import type { QueueInfo } from '@samsa/proto/kafka/management'
import { awaitedRestore, replaced, restoreDeleted } from '../../cluster/lost-topic.ts'
import { topicLost } from '../../kube/event-recorder.ts'
import { kinds } from '../../kube/objects.ts'
import { type KafkaQueue, kafkaQueue } from '../../resources/kafka-queue.ts'
import { bad, type Finding } from '../../status/conditions.ts'
import {
  foreignNames,
  isOwnName,
  isOwnTopic,
  isOwnVhost,
  isTopicForQueues,
  type Tenant,
} from '../tenant-limits.ts'
import { declarerOf, readerOf } from '../topic-claims.ts'
import { adoptedOf, created, differenceOf, isEmpty, recreated, type Table } from './declaration.ts'
import { formerFields, formerOf, reconcileConfigs } from './queue-configs.ts'
import { attempt, management, reconcileVhost } from './requests.ts'
import type { Outcome, Pass, Row } from './row.ts'

/** For a KafkaTopic of the same `kubectl apply` to arrive. Creation times have whole seconds. */
const settleMs = 3_000

const nameOf = ({ spec, metadata }: KafkaQueue) => spec.name ?? metadata.name
const urlOf = (queue: KafkaQueue) => path`/api/queues/${queue.spec.vhost}/${nameOf(queue)}`

/** The topic that the queue has, or would take. */
export function topicOf(queue: KafkaQueue): string {
  const { spec, status } = queue
  const configured = spec.arguments?.['x-topic']
  if (status?.topicName !== undefined) return status.topicName
  return typeof configured === 'string'
    ? configured
    : topicName({ vhost: spec.vhost, name: nameOf(queue) })
}

export const queueRow: Row<KafkaQueue> = {
  kind: kinds.kafkaQueue,
  definition: kafkaQueue,
  identity: (queue) => ({ noun: 'queue', vhost: queue.spec.vhost, name: nameOf(queue) }),
  needs: () => [],
  isWithin: (tenant, queue) =>
    queue.spec.vhost === '/'
      ? isOwnTopic(tenant, nameOf(queue))
      : isOwnVhost(tenant, queue.spec.vhost),
  foreign,
  keep,

  async remove(pass, queue) {
    const { deleteIfEmpty = false, deleteIfUnused = false } = queue.spec
    // Without the counts, so that a queue without a leader can be deleted.
    const query = `?disable_stats=true&enable_queue_totals=${deleteIfEmpty || deleteIfUnused}`
    const present = await management.find<QueueInfo>(pass, urlOf(queue) + query)
    if (present === null) return null
    const { samsa_store: store, messages, consumers } = present
    const toDelete = store === null || store.is_adopted === true ? null : store.topic
    const queuesOn = (topic: string) =>
      [...pass.queuesOn(topic)].filter((one) => one.metadata.uid !== queue.metadata.uid)
    const user =
      toDelete &&
      (declarerOf(pass, pass.cluster, toDelete) ??
        readerOf({ ...pass, queuesOn }, pass.cluster, toDelete))
    if (user) return await pass.handOver(`${user}, which needs its topic`)
    if ((deleteIfEmpty && messages !== 0) || (deleteIfUnused && consumers !== 0)) {
      const has = `${pass.what} has ${messages} messages and ${consumers} consumers`
      return bad('DeletionBlocked', `${has}: it waits by deleteIfEmpty or deleteIfUnused`)
    }
    await pass.announce(toDelete === null ? pass.what : `${pass.what} with its topic ${toDelete}`)
    const conditions = `?if-empty=${deleteIfEmpty}&if-unused=${deleteIfUnused}`
    await management.remove(pass, urlOf(queue) + conditions)
    return null
  },
}

function foreign(tenant: Tenant, { spec }: KafkaQueue): string[] {
  const { vhost, arguments: table = {}, topicConfig = {}, groupConfig = {} } = spec
  const unless = (key: string, isOwn: (name: string) => boolean) => {
    const value = table[key]
    const isAllowed = value === undefined || (typeof value === 'string' && isOwn(value))
    return isAllowed ? [] : [`${key}=${JSON.stringify(value)}`]
  }
  const key = table['x-dead-letter-routing-key']
  // The default exchange reaches every queue of the vhost.
  const isOwnTarget = (exchange: string) =>
    exchange === ''
      ? typeof key === 'string' && isOwnTopic(tenant, key)
      : isOwnName(tenant, exchange)
  return [
    ...unless('x-topic', (topic) => isTopicForQueues(tenant, topic)),
    ...(vhost === '/' ? unless('x-dead-letter-exchange', isOwnTarget) : []),
    ...[topicConfig, groupConfig].flatMap((config) => foreignNames(tenant, { config })),
  ]
}

async function keep(
  pass: Pass,
  queue: KafkaQueue,
  predecessor: KafkaQueue | undefined,
): Promise<Outcome<KafkaQueue>> {
  const { spec, status: before = {} } = queue
  const { 'x-queue-type': typeArgument, ...named } = spec.arguments ?? {}
  const type = spec.type ?? typeArgument
  if (type !== (typeArgument ?? type)) {
    return { finding: bad('Refused', 'type and the argument x-queue-type differ') }
  }
  const url = `${urlOf(queue)}?disable_stats=true`
  const found = await management.find<QueueInfo>(pass, url)
  const table = { ...before.adoptedArguments, ...named }
  const waitsFor = found === null ? await declare(pass, queue, type, table) : null
  if (waitsFor !== null) return { finding: waitsFor }
  const present = found ?? (await management.call<QueueInfo>(pass, 'GET', url))
  const { 'x-queue-type': _type, ...has } = present.arguments
  const known = { isKnown: before.name !== undefined, adopted: before.adoptedArguments }
  const adopted = adoptedOf(has, named, known)
  const { durable, auto_delete: autoDelete, exclusive, samsa_store: store } = present
  const difference = differenceOf(
    pass.what,
    { ...has, type: present.type, durable, autoDelete, exclusive },
    {
      ...adopted,
      ...named,
      type: type ?? present.type,
      durable: spec.durable ?? durable,
      autoDelete: spec.autoDelete ?? autoDelete,
      exclusive: false,
    },
  )
  if (difference !== null) return { finding: difference }
  const topic = store && (await pass.admin.topic(store.topic, pass.signal))
  // The broker that was asked is behind.
  if (store !== null && topic === null) return { finding: topicNotFound(store.topic) }
  const isStream = present.type === 'stream' && store?.is_adopted !== true
  const stored = store && { ...store, config: topic?.config ?? {}, isStream }
  const former = formerOf(predecessor?.status ?? before)
  const finding = await attempt(pass, reconcileConfigs(pass, queue, stored, former))
  const status = {
    name: present.name,
    type: present.type,
    ...(!isEmpty(adopted) && { adoptedArguments: adopted }),
    ...(store && topic && { topicName: store.topic, topicId: topic.topicId }),
    ...formerFields(former),
  }
  return { finding, status, loss: lossOf(pass, queue, status.topicId, found === null) }
}

/** Such a queue is meant to go by itself. */
function isShortLived({ spec }: KafkaQueue): boolean {
  return spec.autoDelete === true || spec.arguments?.['x-expires'] !== undefined
}

function lossOf({ what }: Pass, queue: KafkaQueue, newId: string | undefined, isNew: boolean) {
  const { name, topicName: topic = '', topicId } = queue.status ?? {}
  if (name === undefined || isShortLived(queue)) return null
  const isOtherTopic = topicId !== undefined && newId !== undefined && topicId !== newId
  if (!isNew) return isOtherTopic ? replaced({ name: topic, topicId }, newId) : null
  const { reason, note } = recreated('Queue', what)
  const rest = isOtherTopic ? `, on a restored or empty topic ${topic} in place of ${topicId}` : ''
  return { reason, note: note + rest }
}

function topicNotFound(topic: string): Finding {
  return bad('TopicNotFound', `the queue waits for its topic ${topic}`)
}

/** Returns what it has to wait for instead; null when done. */
async function declare(pass: Pass, queue: KafkaQueue, type: unknown, table: Table) {
  const { admin, cluster, signal } = pass
  const { metadata, spec, status = {} } = queue
  const configured = table['x-topic']
  const topic = typeof configured === 'string' ? configured : topicOf(queue)
  if ((await admin.topic(topic, signal)) === null) {
    const { topicId } = status
    const lost = topicId === undefined || isShortLived(queue) ? null : { name: topic, topicId }
    const awaited = lost && (await awaitedRestore(admin, lost, metadata.annotations, signal))
    if (awaited !== null) return bad(awaited.reason, `${pass.what} is gone: ${awaited.note}`)
    // Or the queue would create that topic as its own, with a retention of minutes.
    if (configured !== undefined || declarerOf(pass, cluster, topic) !== null)
      return topicNotFound(topic)
    if (Math.abs(pass.nowMs - Date.parse(metadata.creationTimestamp)) < settleMs) {
      return bad('Settling', `the queue waits a moment for a KafkaTopic that may name ${topic}`)
    }
    // The queue returns with its topic, and the next pass adopts it.
    const isNew = status.name === undefined && !isShortLived(queue)
    const found =
      isNew && (await restoreDeleted({ ...pass, annotations: metadata.annotations }, topic))
    if (found && found.reason === 'TopicRestored') await pass.record(topicLost(found))
    if (found)
      return bad(found.reason === 'TopicVanished' ? found.reason : 'TopicRestoring', found.note)
  }
  const queueType = type ?? status.type
  await reconcileVhost(pass, spec.vhost)
  await management.call(pass, 'PUT', urlOf(queue), {
    durable: spec.durable ?? true,
    auto_delete: spec.autoDelete ?? false,
    arguments: { ...table, ...(queueType !== undefined && { 'x-queue-type': queueType }) },
  })
  await pass.record(created('Queue', pass.what))
  return null
}
