// Creates topics, for every protocol and for the brokers themselves: the right, the quota, the
// defaults, the audit event, and the wait until this node knows the topic. Keeps nothing.

import type { Controller } from '@samsa/controller/controller'
import type { TopicImage } from '@samsa/controller/image'
import type { CreateTopicResult, NewTopic, Outcome } from '@samsa/controller/requests'
import { topicNameProblem } from '@samsa/controller/topic-names'
import { zeroUuid } from '@samsa/proto/wire/types'
import { topicWrittenBy } from '../../../access/authorization/acl.ts'
import { BrokerError } from '../../../runtime/errors.ts'
import { callController, errorText } from '../call-controller.ts'
import { namesAuthor } from './appends.ts'
import type { Caller } from './caller.ts'
import { type ChangeServices, changeWithinMs, shownConfig, untilKnown } from './changes.ts'
import type { Mutations, Quota } from './quota.ts'

/** A request of a client. */
export interface Asking {
  readonly caller: Caller
  readonly quota: Quota
}

/** What it leaves out is taken from this node's defaults. */
export type WantedTopic = Pick<NewTopic, 'name'> & Partial<NewTopic>

export interface Ensured {
  readonly topic: TopicImage
  /** Whether this request has created it. */
  readonly isNew: boolean
}

/** For requests that create on the side: without a controller, they must still get a response. */
export const implicitWithinMs = 5_000

/** For a client that merely uses a topic. Null if it is missing and may not be created that way. */
export async function topicForUse(
  services: ChangeServices,
  asking: Asking,
  wanted: WantedTopic,
): Promise<Ensured | null> {
  const isMissing = !services.metadata().topicsByName.has(wanted.name)
  if (isMissing && !services.config().autoCreateTopicsEnable) return null
  return await ensureTopic(services, asking, wanted)
}

/**
 * A topic that exists stays as it is, and needs no right. Rejects with a BrokerError. `isGranted`:
 * another right has sufficed, as that to a group does for the topic of its retries.
 */
export async function ensureTopic(
  services: ChangeServices,
  { caller, quota }: Asking,
  wanted: WantedTopic,
  { isGranted = false } = {},
): Promise<Ensured> {
  const found = services.metadata().topicsByName.get(wanted.name)
  if (found !== undefined) return { topic: found, isNew: false }
  const problem = topicNameProblem(wanted.name)
  if (problem !== null) throw new BrokerError('INVALID_TOPIC_EXCEPTION', problem)
  if (!isGranted) requireCreation(services, caller, wanted)
  refuseInternal(services, wanted.name)
  const topics = [withDefaults(services, wanted)]
  const [outcome] = await createTopics(services, topics, { caller, mutations: quota.mutations() })
  return { topic: await known(services, wanted.name, outcome), isNew: outcome?.error === 'NONE' }
}

/** For a topic that the brokers need themselves, such as that of a coordinator (KIP-487). */
export async function ensureOwnTopic(
  services: ChangeServices,
  wanted: WantedTopic,
): Promise<TopicImage> {
  const found = services.metadata().topicsByName.get(wanted.name)
  if (found !== undefined) return found
  const topics = [withDefaults(services, wanted)]
  const [outcome] = await createTopics(services, topics, { timeoutMs: implicitWithinMs })
  return known(services, wanted.name, outcome)
}

/** Like `ensureOwnTopic`, but resolves with the reason why the topic is missing, or with null. */
export function tryOwnTopic(services: ChangeServices, name: string): Promise<string | null> {
  return ensureOwnTopic(services, { name }).then(
    () => null,
    (error: unknown) => {
      if (error instanceof BrokerError) return error.message
      throw error
    },
  )
}

export function requireCreation(
  { config }: Pick<ChangeServices, 'config'>,
  caller: Caller,
  { name, configs = [] }: WantedTopic,
): void {
  if (!caller.mayQuietly('CREATE', 'CLUSTER')) caller.require('CREATE', 'TOPIC', name)
  for (const one of configs) {
    if (namesAuthor(one)) caller.require('ALTER', 'CLUSTER')
    const target = topicWrittenBy(name, one, config().internalTopics)
    if (target !== null) caller.require('WRITE', 'TOPIC', target)
  }
}

/** Clients neither create internal topics, nor write to them, nor work on them as on queues. */
export function refuseInternal({ config }: Pick<ChangeServices, 'config'>, name: string): void {
  if (!config().internalTopics.has(name)) return
  const text = `${name} is an internal topic: only brokers write to it`
  throw new BrokerError('INVALID_TOPIC_EXCEPTION', text)
}

/** Internal topics have settings of their own. */
export function withDefaults(
  { config, metadata }: Pick<ChangeServices, 'config' | 'metadata'>,
  wanted: WantedTopic,
): NewTopic {
  const { internalTopics, numPartitions, defaultReplicationFactor: replicationFactor } = config()
  const preset = internalTopics.newTopic(wanted.name, config(), metadata())
  return preset ?? { numPartitions, replicationFactor, assignments: [], configs: [], ...wanted }
}

export type CreationServices = Pick<ChangeServices, 'config' | 'metadata' | 'timers'> & {
  readonly controller: Pick<Controller, 'createTopics'>
}

export interface Creation {
  readonly caller?: Caller
  readonly mutations?: Mutations
  readonly timeoutMs?: number
  readonly validateOnly?: boolean
}

/** For topics whose rights are checked. Has a result for each, in any order, and never rejects. */
export async function createTopics(
  services: CreationServices,
  topics: readonly NewTopic[],
  { caller, mutations, timeoutMs = changeWithinMs, validateOnly = false }: Creation = {},
): Promise<CreateTopicResult[]> {
  const { numPartitions, catalog } = services.config()
  const admitted = new Map<NewTopic, number>()
  const refused: CreateTopicResult[] = []
  for (const topic of topics) {
    const count = topic.numPartitions === -1 ? numPartitions : topic.numPartitions
    const isFree = validateOnly || services.metadata().topicsByName.has(topic.name)
    const cost = isFree ? 0 : topic.assignments.length || count
    const refusal = mutations?.refusal(cost) ?? null
    if (refusal === null) admitted.set(topic, cost)
    else refused.push(failed(topic, refusal))
  }
  const request = { topics: [...admitted.keys()], validateOnly }
  const reply = await callController(services, timeoutMs, async () =>
    admitted.size === 0 ? [] : services.controller.createTopics(request),
  )
  const isAnswered = reply.type === 'response'
  const answers = isAnswered ? reply.response : request.topics.map((t) => failed(t, reply.outcome))
  const results = [...answers, ...refused]
  const byName = new Map(topics.map((topic) => [topic.name, topic]))
  for (const { name, error, numPartitions, replicationFactor } of validateOnly ? [] : results) {
    const topic = byName.get(name)
    // After a timeout the topic may still be created.
    if (topic && isAnswered && error !== 'NONE') mutations?.refund(admitted.get(topic) ?? 0)
    // Applications make sure of their topics at every start.
    if (error === 'TOPIC_ALREADY_EXISTS') continue
    const counts = `created: partitions=${numPartitions} replicas=${replicationFactor}`
    const configs = topic?.configs.map((one) => shownConfig(one, catalog)) ?? []
    caller?.recordChange(`TOPIC:${name}`, [counts, ...configs].join(' '), error)
  }
  return results
}

function failed({ name }: NewTopic, outcome: Outcome): CreateTopicResult {
  const none = { topicId: zeroUuid, numPartitions: -1, replicationFactor: -1, configs: new Map() }
  return { name, ...none, ...outcome }
}

/** Another node may have created the topic, and hears of it sooner. */
async function known(services: ChangeServices, name: string, outcome: Outcome | undefined) {
  if (outcome && outcome.error !== 'NONE' && outcome.error !== 'TOPIC_ALREADY_EXISTS') {
    const text = `the topic ${name} cannot be created: ${errorText(outcome)}`
    throw new BrokerError(outcome.error, text)
  }
  const find = () => services.metadata().topicsByName.get(name)
  await untilKnown(services, () => find() !== undefined)
  const topic = find()
  if (topic !== undefined) return topic
  throw new BrokerError('LEADER_NOT_AVAILABLE', `the topic ${name} is being created: try again`)
}
