// DeclareQueue: creates what is missing of a job queue: its dead-letter topic and the configs of
// its group. The queue itself comes last, so one that exists is complete, also after a failure.

import { configOverrides } from '@samsa/controller/image'
import { topicNameProblem } from '@samsa/controller/topic-names'
import type { DeclareQueueRequest, QueueInit } from '@samsa/proto/grpc/gen/jobs'
import { jobGroupOf } from '@samsa/proto/record/jobs'
import { type Configs, durableTopic, entriesOf } from '../../config/queues.ts'
import type { Services } from '../../protocols/grpc/services.ts'
import { changeConfigs } from '../../protocols/shared/rules/changes.ts'
import {
  checkDeclaration,
  ensureQueue,
  isQueue,
  notAQueue,
} from '../../protocols/shared/rules/queues.ts'
import { type Asking, ensureTopic } from '../../protocols/shared/rules/topics.ts'
import { releaseDelayLimit } from '../../protocols/shared/share-requests.ts'
import { BrokerError } from '../../runtime/errors.ts'
import { beginPartitions } from './counts.ts'
import { limitsOf } from './set-limits.ts'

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
  const { queue, partitions } = request
  const configs = { ...retention, 'delivery.delay.max.ms': delayMsMax }
  const wanted = { ...jobQueue(queue), numPartitions: partitions || 1, configs }
  const { groupId } = wanted
  const isNew = !isQueue(services, { name: queue, groupId })
  if (!isQueue(services, wanted)) {
    checkNew(services, request)
    await checkDeclaration(services, call.caller, wanted)
  }
  await setUpGroup(services, request, { call, isNew })
  const topic = await ensureQueue(services, call, wanted)
  // So that the commands and the console show the backlog before the first worker has joined. If
  // this fails, the first worker does the same.
  if (isNew) await beginPartitions(services, topic, [...topic.partitions.keys()])
  return { ...describe(services, queue), topicId: topic.id }
}

function jobQueue(name: string) {
  return { name, groupId: jobGroupOf(name), needsHeaders: true }
}

function checkNew(services: Services, { queue, partitions }: DeclareQueueRequest): void {
  const problem = topicNameProblem(queue) ?? topicNameProblem(deadLetterTopicOf(services, queue))
  if (problem !== null) throw new BrokerError('INVALID_TOPIC_EXCEPTION', problem)
  if (partitions < 0) throw new BrokerError('INVALID_PARTITIONS', 'partitions is below 0')
}

export function isJobQueue(services: Services, queue: string): boolean {
  return isQueue(services, jobQueue(queue))
}

/** On another topic, delays would be ignored, and retention would delete unfinished jobs. */
export function checkExisting(services: Services, queue: string): void {
  const wanted = jobQueue(queue)
  if (!isQueue(services, wanted)) throw notAQueue(services, wanted)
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
  if (topic !== '') {
    const settings = durableTopic(services.metadata(), services.config(), deadLetterConfigs)
    await ensureTopic(services, call, { name: topic, numPartitions: 1, ...settings })
  }
  if (topic !== '' && !services.topicConfig(topic).takesDeadLetters) {
    const fix = `samsa config set errors.deadletterqueue.group.enable=true --topic ${topic}`
    throw new BrokerError('INVALID_CONFIG', `the topic ${topic} takes no dead letters. Run: ${fix}`)
  }
  if (hasChanges)
    await changeConfigs(services, caller, { type: 'group', name: groupId }, entriesOf(wanted))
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
    // The default, but only a set one holds when AMQP clients declare the queue.
    'share.priority.enable': true,
  }
}

export function describe(services: Services, queue: string): QueueInit {
  const groupId = jobGroupOf(queue)
  const settings = services.sharePartitions.settingsOf(groupId, queue)
  const { deliveryCountLimit: limit } = settings
  return {
    groupId,
    deadLetterTopic: settings.deadLetters?.topic ?? '',
    ordered: settings.isOrdered,
    hasPriorities: settings.hasPriorities,
    retryDelayMaxMs: releaseDelayLimit(services, groupId).maxMs,
    flowWaitMaxMs: services.topicConfig(queue).deliveryDelayMaxMs,
    deliveryLimit: Number.isFinite(limit) ? limit : 0,
    limits: limitsOf(services, groupId),
  }
}
