// Lists, configures and deletes groups, and shows their progress. A group exists once it has
// consumers or offsets, or updateSubGroup has configured it.

import { errorByName } from '@samsa/proto/kafka/errors'
import { refuse } from '@samsa/proto/rocketmq/codes'
import { finishChange } from '../../../protocols/shared/rules/changes.ts'
import { anyLeader, shareLags } from '../../../protocols/shared/share-lags.ts'
import { BrokerError } from '../../../runtime/errors.ts'
import type { QueueOffset } from '../calls.ts'
import type { Queue } from '../messages/locator.ts'
import { retryPrefix, rocketMqNameOf, topicNameOf } from '../messages/names.ts'
import { type Call, jsonReply, type Reply } from '../remoting/call.ts'
import { isPaused } from '../rights.ts'
import {
  configure,
  delaysKey,
  delaysText,
  orderKey,
  ownConfigs,
  settingsOf,
} from '../share-groups/settings.ts'
import { askedSettings, groupConfigOf } from './group-settings.ts'
import { statsKeys } from './node/stats.ts'
import { mayDescribe, visibleGroups } from './rights.ts'
import { rateOnce } from './stats.ts'
import { bodyReply, listed, offsetTable, rowsOf, timeBefore } from './tables.ts'

const pausedKey = 'share.paused'

export async function groupsOfTopic(call: Call): Promise<Reply> {
  const topic = call.topicName('DESCRIBE', call.text('topic'))
  return bodyReply({ groupList: await visibleGroups(call, topic) })
}

export function groupConfig(call: Call): Reply {
  return jsonReply(configOf(call, call.group('DESCRIBE', call.text('group'))))
}

function configOf({ rocketMq }: Call, group: string): object {
  const consumeEnable = !isPaused(rocketMq, group)
  return { ...groupConfigOf(group, settingsOf(rocketMq, group)), consumeEnable }
}

export async function allGroupConfigs(call: Call): Promise<Reply> {
  const all = (await visibleGroups(call, null)).map((group) => [group, configOf(call, group)])
  return bodyReply({ subscriptionGroupTable: Object.fromEntries(all), forbiddenTable: {} })
}

/** `orderKey` is stored with either value, because it also puts a new group on the lists. */
export function askedConfigs(
  rocketMq: Call['rocketMq'],
  group: string,
  config: Record<string, unknown>,
): Map<string, string | null> {
  const { isOrdered, delaysMs } = askedSettings(config, rocketMq.config.delayLevelsMs)
  const configs = new Map([
    [orderKey, isOrdered ? 'key' : 'none'],
    [pausedKey, config.consumeEnable === false ? 'true' : null],
  ])
  const delays = delaysText(delaysMs)
  const isSame = delays === delaysText(settingsOf(rocketMq, group).delaysMs)
  if (!isSame || ownConfigs(rocketMq, group).has(delaysKey)) configs.set(delaysKey, delays)
  return configs
}

async function update(call: Call, config: Record<string, unknown>): Promise<void> {
  const { rocketMq } = call
  const group = call.group('ALTER_CONFIGS', config.groupName)
  const configs = askedConfigs(rocketMq, group, config)
  if (configs.get(pausedKey) && (await rocketMq.admin.hasKafkaMembers(group))) {
    refuse('ILLEGAL_OPERATION', `Kafka's consumers use ${group}, and cannot be paused: stop them`)
  }
  await configure(call, group, configs)
}

export async function updateGroup(call: Call): Promise<Reply> {
  await update(call, call.json())
  return {}
}

export async function updateGroups(call: Call): Promise<Reply> {
  for (const config of listed(call, 'groupConfigList')) await update(call, config)
  return {}
}

/** As in RocketMQ, the offsets stay unless `cleanOffset` is true. */
export async function deleteGroup(call: Call): Promise<Reply> {
  const { admin, clients } = call.rocketMq
  const group = call.group('DELETE', call.text('groupName'))
  // mqadmin would go on to delete the retries that they wait for.
  if ((await clients.list(group)).length > 0) {
    refuse('ILLEGAL_OPERATION', `the group ${group} has consumers: stop them first`)
  }
  const error = call.text('cleanOffset', '') === 'true' ? await admin.deleteGroup(group) : null
  if (error !== null && error !== 'GROUP_ID_NOT_FOUND') {
    const message = `${group}: ${errorByName(error).text}`
    finishChange(call.caller, `GROUP:${group}`, 'deleted', { error, message })
  }
  // The right to delete must not change a group that stays.
  if (error !== null || call.caller.mayQuietly('ALTER_CONFIGS', 'GROUP', group)) {
    await configure(call, group, new Map([orderKey, pausedKey].map((key) => [key, null])))
  }
  return {}
}

/**
 * A share group finishes messages in any order, so its offset is the end less its lag, or with
 * `isFirstUnfinished` the one from which another group would miss nothing.
 */
export async function offsetsOf(
  { rocketMq: { services, groups } }: Call,
  groupId: string,
  shareTopics: readonly string[] | null,
  { isFirstUnfinished = false } = {},
): Promise<readonly QueueOffset[]> {
  if (shareTopics === null)
    return (await groups.call(groupId, { type: 'fetch', queues: null })).offsets
  const offsets: QueueOffset[] = []
  for (const name of shareTopics) {
    const topic = services.metadata().topicsByName.get(name)
    if (topic === undefined) continue
    for (const { index: partition } of topic.partitions) {
      const key = { groupId, topicId: topic.id, partition }
      const state = await services.sharePersister.readSummary(key, anyLeader)
      if (typeof state === 'string') throw new BrokerError(state, errorByName(state).text)
      const finished = isFirstUnfinished ? 0 : Math.max(0, state.deliveryCompleteCount)
      const offset = state.startOffset + finished
      if (state.startOffset >= 0) offsets.push({ topic: name, partition, offset })
    }
  }
  return offsets
}

async function shareLag({ rocketMq }: Call, groupId: string, { topic, partition }: Queue) {
  const question = { groupId, topic, partitions: [partition], withBacklog: true }
  const [found] = await shareLags(rocketMq.services, question)
  const backlog = typeof found === 'object' ? found?.backlog : null
  return backlog && backlog.ready + backlog.locked
}

export async function progress(call: Call): Promise<Reply> {
  const { admin, clients, queues, services, topics } = call.rocketMq
  const group = call.group('DESCRIBE', call.text('consumerGroup'))
  const asked = (call.text('topicList', '') || call.text('topic', '')).split(';').filter(Boolean)
  for (const name of asked) call.topicName('DESCRIBE', name)
  const shareTopics = await admin.shareTopics(group)
  const offsets = await offsetsOf(call, group, shareTopics)
  const consumers = asked.length > 0 ? [] : await clients.list(group)
  const subscribed = consumers
    .flatMap(({ consumer }) => (consumer?.messageModel === 'BROADCASTING' ? [] : (consumer ?? [])))
    .flatMap(({ subscriptions }) => subscriptions.map(({ topic }) => topic))
  const retries = retryPrefix + group
  const committed = offsets.map(({ topic }) =>
    topic === topicNameOf(retries) ? retries : rocketMqNameOf(topic),
  )
  const names = new Set(asked.length > 0 ? asked : [...committed, ...subscribed])
  const rows = [...new Map([...names].map((name) => [topics.find(name), name]))].flatMap(
    ([topic, name]) => (topic !== undefined && mayDescribe(call, name) ? rowsOf(name, topic) : []),
  )
  const stored = new Map(offsets.map((one) => [`${one.partition} ${one.topic}`, one.offset]))
  const pulled = new Set(rows.map(({ queue }) => statsKeys.pulled(queue.topic.name, group)))
  const consumeTps = await rateOnce(call, [...pulled])
  return await offsetTable(
    rows,
    async ({ queue }) => {
      const { topic, partition } = queue
      const { startOffset, endOffset } = await queues.offsets(queue)
      const position = stored.get(`${partition} ${topic.name}`)
      const isShared = shareTopics !== null && position !== undefined
      const lag = isShared
        ? await shareLag(call, group, queue)
        : (
            await services.groupCounts.lags(topic, [{ partition, offset: position ?? startOffset }])
          )[0]
      if (typeof lag !== 'number')
        refuse('SYSTEM_ERROR', `the lag in ${topic.name} is not known now`)
      // Tools subtract the two offsets. Only the one that consumers commit must be the real one.
      const offset = isShared ? Math.max(0, endOffset - lag) : (position ?? startOffset)
      return {
        brokerOffset: Math.min(endOffset, offset + lag),
        consumerOffset: offset,
        pullOffset: offset,
        lastTimestamp: await timeBefore(call, queue, offset),
      }
    },
    { consumeTps },
  )
}
