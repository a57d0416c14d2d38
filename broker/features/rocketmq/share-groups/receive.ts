// Locks the next messages of a topic for a gRPC or POP consumer, and waits for some if there are
// none. Knows neither protocol's format.

import type { TopicImage } from '@samsa/controller/image'
import { refuse } from '@samsa/proto/rocketmq/codes'
import type { StoredMessage } from '@samsa/proto/rocketmq/message'
import type { Message } from '../../../protocols/shared/receives/receiver.ts'
import type { QueueId } from '../../../protocols/shared/receives/shapes.ts'
import { sizeOf } from '../../../queues/read/page.ts'
import { topicGone } from '../cluster/queues.ts'
import { refusalOf } from '../errors.ts'
import { leftRetriesEveryMs, patienceMs, pullBytes, pullMessagesMax } from '../limits.ts'
import { filterOf } from '../messages/filters.ts'
import { groupOfRetries, retryPrefix, topicNameOf } from '../messages/names.ts'
import { messageOf } from '../messages/records.ts'
import type { Rights } from '../rights.ts'
import type { Lock, Take } from './locks.ts'
import { checkShareable, setUp } from './settings.ts'
import type { Use } from './uses.ts'

export interface Asked extends Omit<Take, 'topicId' | 'bytesMax'> {
  /** RocketMQ's name of the topic. */
  readonly name: string
  /** The receive may instead bring retries that the group's consumers left while they pulled. */
  readonly takesRetries: boolean
  readonly untilMs: number
  readonly signal: AbortSignal
  readonly storeHost: Buffer
  /** Throws unless so many bytes can go out now. */
  readonly claim: (sizeBytes: number) => void
}

export interface Received {
  readonly queue: QueueId
  /** Whether they are from the group's own topic of retries. */
  readonly areRetries: boolean
  /** `reconsumeTimes` counts the earlier deliveries of both kinds. */
  readonly messages: readonly { readonly lock: Lock; readonly message: StoredMessage }[]
}

const everything = { type: 'TAG', expression: '' }

/** Null if no message has come. */
export async function receiveMessages(call: Rights, asked: Asked): Promise<Received | null> {
  const { rocketMq } = call
  const group = call.group('READ', asked.groupId)
  const topic = call.topic('READ', asked.name)
  rocketMq.topics.demand('read', asked.name)
  if (rocketMq.services.config().internalTopics.has(topic.name)) {
    refuse('NO_PERMISSION', `${topic.name} is an internal topic`)
  }
  // The leaders compile it again.
  filterOf(asked.filter.type, asked.filter.expression)
  let isSetUp = false
  try {
    checkShareable(rocketMq, group)
    return await rocketMq.uses.during(
      group,
      () => makeShared(call, group),
      async (use) => {
        await setUp(call, group)
        isSetUp = true
        const received =
          (await leftRetries(call, asked, use)) ?? (await receiveFrom(call, topic, asked))
        if (received === null) rocketMq.stats.missed()
        return received
      },
    )
  } catch (error) {
    // A push consumer only logs it, and asks again.
    const fields = { group, reason: refusalOf(error)?.message }
    if (!isSetUp) rocketMq.warn(fields, "a group cannot serve RocketMQ's gRPC or POP consumers")
    throw error
  }
}

/** A group that is refused stays as it is, and one that has moved is known as RocketMQ's. */
async function makeShared(call: Rights, group: string): Promise<void> {
  const { services, groups } = call.rocketMq
  if (!(await services.isGroupIdTaken(group))) return
  await groups.share(group, { isCheck: true })
  await setUp(call, group)
  await groups.share(group)
}

async function leftRetries(call: Rights, asked: Asked, use: Use): Promise<Received | null> {
  const { topics, services } = call.rocketMq
  const name = retryPrefix + asked.groupId
  const nowMs = services.clock.monotonicMs()
  const topic = asked.takesRetries && nowMs >= use.retriesDueMs ? topics.find(name) : undefined
  if (topic === undefined || name === asked.name) return null
  use.retriesDueMs = nowMs + leftRetriesEveryMs
  // They have passed their filters. A failure here must not hold up the topic's own messages.
  const retries = { ...asked, name, filter: everything, untilMs: 0 }
  const received = await receiveFrom(call, topic, retries).catch((error: unknown) => {
    if (refusalOf(error) === null) throw error
    use.retriesDueMs = services.clock.monotonicMs() + patienceMs
    return null
  })
  if (received !== null) use.retriesDueMs = 0
  return received
}

async function receiveFrom(
  call: Rights,
  topic: TopicImage,
  asked: Asked,
): Promise<Received | null> {
  const { locks, services, config } = call.rocketMq
  const { name, takesRetries: _, untilMs, signal, storeHost, claim: __, ...terms } = asked
  const areRetries = groupOfRetries(name) === asked.groupId
  const queue = { topicId: topic.id, groupId: asked.groupId }
  const take = {
    ...terms,
    ...queue,
    recordsMax: Math.min(asked.recordsMax, pullMessagesMax),
    bytesMax: Math.min(pullBytes, call.quota.fetchBytesMax),
    startsAtFirst: areRetries || asked.startsAtFirst,
  }
  const waitMs = Math.max(0, Math.ceil(untilMs - services.clock.monotonicMs()))
  const records = (await locks.receiver.receive(take, waitMs, signal)) ?? topicGone()
  if (records.length === 0) return null
  const all = records.map((lock) => {
    const { partition, deliveryCount } = lock
    const message = messageOf(lock, {
      topic,
      partition,
      name,
      storeHost,
      clusterName: config.clusterName,
    })
    return {
      lock,
      message: { ...message, reconsumeTimes: message.reconsumeTimes + deliveryCount - 1 },
    }
  })
  const { open = [], closed = [] } = Object.groupBy(all, ({ message }) =>
    mayRead(call, message) ? 'open' : 'closed',
  )
  const locksOf = (some: typeof all) => some.map(({ lock }) => lock)
  if (closed.length > 0) await locks.change(queue, locksOf(closed), 'unseen')
  try {
    claim(call, asked, locksOf(open))
  } catch (error) {
    await locks.change(queue, locksOf(open), 'unseen')
    throw error
  }
  return { queue, areRetries, messages: open }
}

/** The right to a group must not open the copies of another topic's messages. */
function mayRead({ caller }: Rights, { topic, properties }: StoredMessage): boolean {
  const origin = groupOfRetries(topic) === null ? undefined : properties.get('RETRY_TOPIC')
  return origin === undefined || caller.may('READ', 'TOPIC', topicNameOf(origin))
}

/** Throws unless the messages can go out: much may have changed during the wait. */
function claim(call: Rights, asked: Asked, records: readonly Message[]): void {
  if (records.length === 0)
    refuse('NO_PERMISSION', 'the retries are of topics that you may not read')
  call.group('READ', asked.groupId)
  const topic = call.topic('READ', asked.name)
  call.rocketMq.topics.demand('read', asked.name)
  const sizeBytes = records.reduce((sum, one) => sum + sizeOf(one), 0)
  asked.claim(sizeBytes)
  call.quota.charge('fetchBytes', sizeBytes)
  call.rocketMq.stats.pulled(topic.name, asked.groupId, {
    messages: records.length,
    bytes: sizeBytes,
  })
}
