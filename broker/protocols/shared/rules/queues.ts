// Declares queues: records that a share group is a queue of a topic, which is created if necessary.
// What follows from that is in config/queues.ts. An AMQP queue is recorded by its own definition.

import { configOverrides, type TopicImage } from '@samsa/controller/image'
import { namedGroups } from '@samsa/controller/topology/state'
import { type Configs, durableTopic, queueConfigs, unfitness } from '../../../config/queues.ts'
import { BrokerError } from '../../../runtime/errors.ts'
import type { BrokerServices } from '../services.ts'
import type { Caller } from './caller.ts'
import { askController, type ChangeServices, finishChange, untilKnown } from './changes.ts'
import { type Asking, ensureTopic, refuseInternal, requireCreation } from './topics.ts'

type QueueServices = ChangeServices &
  Pick<BrokerServices, 'topicConfig' | 'queueReplicas' | 'isGroupIdTaken'>

export interface WantedQueue {
  readonly name: string
  readonly groupId: string
  /** Whether headers must count, such as those of delays. */
  readonly needsHeaders?: boolean
  /** These two are only for a new topic. */
  readonly numPartitions?: number
  readonly configs?: Configs
}

export function isQueue(
  services: Pick<QueueServices, 'topicConfig' | 'metadata'>,
  { name, groupId, needsHeaders = false }: WantedQueue,
): boolean {
  const { backlog, queue } = services.topicConfig(name)
  const isKept = backlog?.groups.includes(groupId) === true
  if (needsHeaders) return isKept && queue.isEnabled
  // Or the group is that of a view, whose user has chosen that retention does not wait.
  return isKept || services.metadata().queuesByGroup.get(groupId)?.topic === name
}

/** A queue that exists needs no right. Rejects with a BrokerError. */
export async function ensureQueue(
  services: QueueServices,
  asking: Asking,
  wanted: WantedQueue,
): Promise<TopicImage> {
  const { name, groupId, numPartitions } = wanted
  const found = services.metadata().topicsByName.get(name)
  if (found !== undefined && isQueue(services, wanted)) return found
  await checkDeclaration(services, asking.caller, wanted)
  const configs = { ...queueConfigs(groupId), ...wanted.configs }
  const { topic } = await ensureTopic(services, asking, {
    name,
    ...(numPartitions !== undefined && { numPartitions }),
    ...durableTopic(services.metadata(), services.config(), configs),
  })
  if (isQueue(services, wanted)) return topic
  // The topic was there, or another client has created it meanwhile.
  checkTopic(services, asking.caller, wanted)
  await enableQueues(services, asking.caller, name, groupId)
  const error = await services.queueReplicas.catchUp(name)
  if (error === null) return topic
  throw new BrokerError(error, `a leader of ${name} does not know the queue yet: try again`)
}

/** Rejects as `ensureQueue` would for a queue that does not exist, and changes nothing. */
export async function checkDeclaration(
  services: QueueServices,
  caller: Caller,
  wanted: WantedQueue,
): Promise<void> {
  const { name, groupId } = wanted
  refuseInternal(services, name)
  if (services.metadata().topicsByName.has(name)) checkTopic(services, caller, wanted)
  else requireCreation(services, caller, { name })
  if (groupId.includes(',') || groupId !== groupId.trim()) {
    const text = "the name of a queue's group can have no comma, and no space at either end"
    throw new BrokerError('INVALID_CONFIG', text)
  }
  if (!(await services.isGroupIdTaken(groupId))) return
  const text = `${groupId} is not a share group: name another group`
  throw new BrokerError('INCONSISTENT_GROUP_PROTOCOL', text)
}

/** A queue can fill the disk, so the rights to read and write do not suffice. */
function checkTopic(services: QueueServices, caller: Caller, wanted: WantedQueue): void {
  const { name, needsHeaders = false } = wanted
  const config = services.topicConfig(name)
  const unfit = unfitness(config)
  if (unfit !== null) {
    const text = `the topic ${name} cannot be a queue, because it ${unfit}: choose another name`
    throw new BrokerError('INVALID_CONFIG', text)
  }
  const isSwitchedOff = config.holdsRecords && !config.queue.isEnabled
  if (needsHeaders && isSwitchedOff) throw notAQueue(services, wanted)
  const mayCreate =
    caller.mayQuietly('CREATE', 'CLUSTER') || caller.mayQuietly('CREATE', 'TOPIC', name)
  if (mayCreate || caller.may('ALTER_CONFIGS', 'TOPIC', name)) return
  const { kafkaError, message } = caller.refusal('ALTER_CONFIGS', 'TOPIC', name)
  throw new BrokerError(kafkaError, `${message}, as ${notAQueue(services, wanted).message}`)
}

export function notAQueue(
  { metadata }: Pick<QueueServices, 'metadata'>,
  { name, groupId }: WantedQueue,
): BrokerError {
  const groups = new Set(namedGroups(configOverrides(metadata(), 'topic', name))).add(groupId)
  const configs = `queue.enable=true queue.groups=${[...groups].join()}`
  const text =
    `the topic ${name} is not a queue of the group ${groupId}. ` +
    `To make it one, run: samsa config set ${configs} --topic ${name}`
  return new BrokerError('INVALID_CONFIG', text)
}

/**
 * Lets headers count unless the topic forbids that, and adds the group to its queues. Checks no
 * right. Resolves when this node knows the change, which the leaders of the topic may not yet.
 */
export async function enableQueues(
  services: Omit<QueueServices, 'queueReplicas' | 'isGroupIdTaken'>,
  caller: Caller,
  name: string,
  groupId?: string,
): Promise<void> {
  const own = () => configOverrides(services.metadata(), 'topic', name)
  // Appended, so that no declaration undoes another.
  const missing = () => [
    ...(own().has('queue.enable')
      ? []
      : [{ name: 'queue.enable', value: 'true', operation: 'set' } as const]),
    ...(groupId === undefined || namedGroups(own()).includes(groupId)
      ? []
      : [{ name: 'queue.groups', value: groupId, operation: 'append' } as const]),
  ]
  const changes = missing()
  if (changes.length === 0) return
  const request = { resources: [{ type: 'topic', name, changes } as const], validateOnly: false }
  const outcome = await askController(services, () =>
    services.controller.incrementalAlterConfigs(request),
  )
  const shown = changes.map(
    (one) => `${one.name}${one.operation === 'set' ? '' : '+'}=${one.value}`,
  )
  finishChange(caller, `TOPIC:${name}`, shown.join(' '), outcome)
  if (await untilKnown(services, () => missing().length === 0)) return
  throw new BrokerError('REQUEST_TIMED_OUT', `the topic ${name} is being changed: try again`)
}
