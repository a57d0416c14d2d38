// DeclareQueue: creates what is missing of a job queue. The topic comes last, so a queue whose
// topic exists is complete, also after a failure. A topic that exists is never changed.

import { configOverrides } from '@samsa/controller/image'
import { topicNameProblem } from '@samsa/controller/topic-names'
import type { DeclareQueueRequest, QueueInit } from '@samsa/proto/grpc/gen/jobs'
import { jobGroupOf } from '@samsa/proto/record/jobs'
import { type Configs, durableTopic, entriesOf, queueConfigs } from '../../shared/queue-topics.ts'
import { releaseDelayLimit } from '../../shared/share-requests.ts'
import { configureGroup, createTopic } from '../admin.ts'
import type { Call } from '../calls/call.ts'
import { StorageError } from '../failure.ts'
import type { Services } from '../services.ts'
import { beginPartitions } from './counts.ts'

type Asking = Pick<Call<unknown, unknown>, 'caller' | 'quota'>

const mebibyte = 1024 * 1024
/** Concerns only finished jobs. Their ids count for this time, whatever the size. */
const retention = {
  'retention.ms': 24 * 3_600_000,
  'retention.bytes': 256 * mebibyte,
  'segment.bytes': 64 * mebibyte,
}
/** Enough for the renewal of a yearly subscription. */
const delayMsMax = 400 * 24 * 3_600_000
const deadLetterConfig = 'errors.deadletterqueue.topic.name'
const deadLetterConfigs: Configs = {
  'errors.deadletterqueue.group.enable': true,
  'retention.ms': 30 * 24 * 3_600_000,
  'retention.bytes': -1,
}

export async function declareQueue(
  services: Services,
  request: DeclareQueueRequest,
  call: Asking,
): Promise<QueueInit> {
  const { queue } = request
  const groupId = jobGroupOf(queue)
  const isNew = !services.metadata().topicsByName.has(queue)
  if (isNew) checkNew(services, request)
  else checkExisting(services, queue)
  if (isNew && !call.caller.mayQuietly('CREATE', 'CLUSTER'))
    call.caller.require('CREATE', 'TOPIC', queue)
  await setUpGroup(services, request, { call, isNew })
  if (isNew) {
    const configs = { ...queueConfigs(groupId), ...retention, 'delivery.delay.max.ms': delayMsMax }
    await create(services, { topic: queue, partitions: request.partitions || 1, configs }, call)
    checkExisting(services, queue)
    await beginGroup(services, queue)
  }
  const topicId = services.metadata().topicsByName.get(queue)?.id ?? null
  return { ...describe(services, groupId), topicId }
}

/** So that the commands and the console show the backlog before the first worker has joined. */
async function beginGroup(services: Services, queue: string): Promise<void> {
  const topic = services.metadata().topicsByName.get(queue)
  // If this fails, the first worker does the same.
  if (topic !== undefined) await beginPartitions(services, topic, [...topic.partitions.keys()])
}

function checkNew(services: Services, { queue, partitions }: DeclareQueueRequest): void {
  const problem = topicNameProblem(queue) ?? topicNameProblem(deadLetterTopicOf(services, queue))
  if (problem !== null) throw new StorageError('INVALID_TOPIC_EXCEPTION', problem)
  if (services.config().internalTopics.has(queue)) {
    throw new StorageError('INVALID_TOPIC_EXCEPTION', `${queue} is an internal topic`)
  }
  if (partitions < 0) throw new StorageError('INVALID_PARTITIONS', 'partitions is below 0')
}

/** On another topic, delays would be ignored, and retention would delete unfinished jobs. */
export function checkExisting(services: Pick<Services, 'topicConfig'>, queue: string): void {
  const {
    backlog,
    queue: { isEnabled },
  } = services.topicConfig(queue)
  const groups = new Set(backlog?.groups)
  if (isEnabled && groups.has(jobGroupOf(queue))) return
  const configs = `queue.enable=true queue.groups=${[...groups.add(jobGroupOf(queue))].join()}`
  const fix = `samsa config set ${configs} --topic ${queue}`
  throw new StorageError(
    'INVALID_CONFIG',
    `the topic ${queue} is not a job queue. To make it one, run: ${fix}`,
  )
}

/** A group that names its dead-letter topic counts as set up, so its other configs can be changed. */
async function setUpGroup(
  services: Services,
  { queue, ordered }: DeclareQueueRequest,
  { call, isNew }: { readonly call: Asking; readonly isNew: boolean },
): Promise<void> {
  const { caller } = call
  const groupId = jobGroupOf(queue)
  const own = configOverrides(services.metadata(), 'group', groupId)
  const wanted: Record<string, string | boolean> = {}
  // Configs outlive their topic, and an existing queue may have running jobs.
  const isOrdered = own.get('share.delivery.order') === 'key'
  if (isNew && ordered && !isOrdered) wanted['share.delivery.order'] = 'key'
  const named = own.get(deadLetterConfig)
  const topic = named ?? deadLetterTopicOf(services, queue)
  if (named === undefined) {
    for (const [name, value] of Object.entries(groupConfigs(topic))) {
      if (!own.has(name)) wanted[name] = value
    }
  }
  const hasChanges = Object.keys(wanted).length > 0
  if (hasChanges) caller.require('ALTER_CONFIGS', 'GROUP', groupId)
  if (topic !== '' && !services.metadata().topicsByName.has(topic)) {
    if (!caller.mayQuietly('CREATE', 'CLUSTER')) caller.require('CREATE', 'TOPIC', topic)
    await create(services, { topic, partitions: 1, configs: deadLetterConfigs }, call)
  }
  if (topic !== '' && !services.topicConfig(topic).takesDeadLetters) {
    const fix = `samsa config set errors.deadletterqueue.group.enable=true --topic ${topic}`
    throw new StorageError(
      'INVALID_CONFIG',
      `the topic ${topic} takes no dead letters. Run: ${fix}`,
    )
  }
  if (hasChanges) await configureGroup(services, { groupId, configs: entriesOf(wanted) }, caller)
}

function deadLetterTopicOf(services: Services, queue: string): string {
  return (services.config().shareGroups.deadLetters.topicPrefix || 'dlq.') + queue
}

function groupConfigs(deadLetterTopic: string): Readonly<Record<string, string | boolean>> {
  return {
    [deadLetterConfig]: deadLetterTopic,
    'errors.deadletterqueue.copy.record.enable': true,
    // Workers give up jobs themselves, so that a crash of theirs is not a failure of the job.
    'share.delivery.count.limit.enable': false,
    // Makes pauses durable. Workers of @samsa/client choose their own, up to the longest.
    'share.retry.delays': '1s,5s,30s,2m,10m,1h,1d',
    'share.partition.max.record.locks.enable': false,
    // Running jobs then outlast a change of the leader, as in every rolling restart.
    'share.record.lock.mode': 'connection',
    'share.isolation.level': 'read_committed',
    // The default, but only a set one holds when AMQP clients declare the queue.
    'share.priority.enable': true,
  }
}

async function create(
  services: Services,
  { configs, ...topic }: { topic: string; partitions: number; configs: Configs },
  call: Asking,
): Promise<void> {
  await createTopic(
    services,
    { ...topic, ...durableTopic(services, configs), isAutomatic: false },
    call,
  )
  // Another broker has created it at the same moment.
  if (services.metadata().topicsByName.has(topic.topic)) return
  throw new StorageError(
    'UNKNOWN_TOPIC_OR_PARTITION',
    `this broker does not know ${topic.topic} yet`,
  )
}

function describe(services: Services, groupId: string): QueueInit {
  const settings = services.sharePartitions.settingsOf(groupId)
  const { deliveryCountLimit: limit } = settings
  return {
    groupId,
    deadLetterTopic: settings.deadLetters?.topic ?? '',
    ordered: settings.isOrdered,
    hasPriorities: settings.hasPriorities,
    retryDelayMaxMs: releaseDelayLimit(services, groupId).maxMs,
    deliveryLimit: Number.isFinite(limit) ? limit : 0,
  }
}
