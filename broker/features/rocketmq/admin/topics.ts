// Lists, describes and deletes topics.

import { isMirrored, type TopicImage } from '@samsa/controller/image'
import { refuse } from '@samsa/proto/rocketmq/codes'
import { askController, finishChange, untilKnown } from '../../../protocols/shared/rules/changes.ts'
import { forwardMs } from '../limits.ts'
import {
  brokerName,
  defaultTopic,
  groupOfRetries,
  replyTopicOf,
  retryPrefix,
  rocketMqNameOf,
  topicNameOf,
  traceTopic,
} from '../messages/names.ts'
import { type Call, jsonReply, type Reply } from '../remoting/call.ts'
import { brokersOf } from '../requests/routes.ts'
import { statsKeys } from './node/stats.ts'
import { mayDescribe, visibleGroups } from './rights.ts'
import { rateOnce } from './stats.ts'
import { bodyReply, offsetTable, rowsOf, timeBefore } from './tables.ts'

/** By RocketMQ's names. */
function visibleTopics(call: Call): [string, TopicImage][] {
  const { metadata, config } = call.rocketMq.services
  return [...metadata().topicsByName.values()].flatMap((topic) => {
    const name = rocketMqNameOf(topic.name)
    const isShown = !config().internalTopics.has(topic.name) && mayDescribe(call, name)
    return isShown ? [[name, topic]] : []
  })
}

/** consumerProgress finds the groups by their topics of retries, so each group has one here. */
export async function topicList(call: Call): Promise<Reply> {
  const retries = (await visibleGroups(call, null)).map((group) => retryPrefix + group)
  const byTopic = new Map(visibleTopics(call).map(([name, topic]) => [topic.name, name]))
  // The name of a group with a dot comes back from that of its topic with another character.
  for (const name of retries) byTopic.set(topicNameOf(name), name)
  return bodyReply({ topicList: [...byTopic.values()].sort() })
}

export function topicsOfCluster(call: Call): Promise<Reply> | Reply {
  const isOwn = call.text('cluster') === call.rocketMq.config.clusterName
  return isOwn ? topicList(call) : jsonReply({ topicList: [] })
}

/** The name server's list, and the broker's. Only that of traces is ever a topic of the cluster. */
export function systemTopics(call: Call): Reply {
  const { clusterName } = call.rocketMq.config
  const topicList = [clusterName, replyTopicOf(clusterName), defaultTopic, traceTopic]
  return jsonReply({ topicList, brokerAddr: brokersOf(call)[0]?.brokerAddrs[0] })
}

function configOf(call: Call, topicName: string, queues: number) {
  const perm = call.rocketMq.topics.permOf(topicName)
  const fixed = { topicFilterType: 'SINGLE_TAG', topicSysFlag: 0, order: false }
  return { topicName, readQueueNums: queues, writeQueueNums: queues, perm, ...fixed }
}

/** Null for the retries of a group that has had none, which have one empty queue. */
function described(call: Call, name: string): TopicImage | null {
  if (groupOfRetries(name) === null) return call.topic('DESCRIBE', name)
  call.topicName('DESCRIBE', name)
  return call.rocketMq.topics.find(name) ?? null
}

export function topicConfig(call: Call): Reply {
  const name = call.text('topic')
  return jsonReply(configOf(call, name, described(call, name)?.partitions.length ?? 1))
}

export function allTopicConfigs(call: Call): Reply {
  const all = visibleTopics(call).map(([name, { partitions }]) => [
    name,
    configOf(call, name, partitions.length),
  ])
  return bodyReply({ topicConfigTable: Object.fromEntries(all) })
}

export async function topicStatus(call: Call): Promise<Reply> {
  const name = call.text('topic')
  const topic = described(call, name)
  if (topic === null) {
    const queue = JSON.stringify({ brokerName, queueId: 0, topic: name })
    return bodyReply(`{"offsetTable":{${queue}:{"minOffset":0,"maxOffset":0}}}`)
  }
  const topicPutTps = await rateOnce(call, [statsKeys.sent(topic.name)])
  return await offsetTable(
    rowsOf(name, topic),
    async ({ queue }) => {
      const { startOffset, endOffset } = await call.rocketMq.queues.offsets(queue)
      const lastUpdateTimestamp = await timeBefore(call, queue, endOffset)
      return { minOffset: startOffset, maxOffset: endOffset, lastUpdateTimestamp }
    },
    { topicPutTps },
  )
}

export async function earliestTime(call: Call): Promise<Reply> {
  const queue = call.queue('DESCRIBE')
  const { queues } = call.rocketMq
  const record = queue && (await queues.recordFrom(queue, (await queues.offsets(queue, 0)).offset))
  return { fields: { timestamp: record?.timestampMs ?? -1 } }
}

/** Below the 5 s for which mqadmin waits. */
const fillTableMs = 3_000

/** As in RocketMQ, it succeeds for a topic that does not exist. */
export async function deleteTopic(call: Call): Promise<Reply> {
  const { services, topics } = call.rocketMq
  const name = call.text('topic')
  const topic = topics.find(name)
  if (!call.caller.mayQuietly('DELETE', 'CLUSTER')) {
    call.topicName(topic === undefined && mayDescribe(call, name) ? 'DESCRIBE' : 'DELETE', name)
  }
  if (topic === undefined) return {}
  const { deleteTopicEnable, internalTopics } = services.config()
  if (!deleteTopicEnable) refuse('NO_PERMISSION', 'delete.topic.enable is false')
  if (internalTopics.has(topic.name) && !isMirrored(services.metadata(), topic.name)) {
    refuse('INVALID_PARAMETER', `the topic ${name} belongs to the brokers`)
  }
  const unfilled = await services.fillTable(topic.name, fillTableMs)
  if (unfilled !== null) refuse('SYSTEM_ERROR', unfilled.message ?? '')
  const request = { topics: [{ name: null, topicId: topic.id }] }
  const outcome = await call.quota
    .mutations()
    .within(topic.partitions.length, () =>
      askController(services, () => services.controller.deleteTopics(request)),
    )
  // Otherwise another request was faster.
  if (outcome.error !== 'UNKNOWN_TOPIC_ID') {
    finishChange(call.caller, `TOPIC:${topic.name}`, 'deleted', outcome)
  }
  return {}
}

/** Another node may have made the change a moment ago. Tools wait 3 s for a response. */
function isSoonKnown(call: Call, isKnown: () => boolean): Promise<boolean> {
  return untilKnown(call.rocketMq.services, isKnown, forwardMs / 2)
}

/** Tools tell every name server after the broker. A route goes with its topic, and only then. */
export function deleteRoute(call: Call): Promise<Reply> {
  return goneWithTopic(call, call.text('topic'))
}

async function goneWithTopic(call: Call, name: string): Promise<Reply> {
  if (!mayDescribe(call, name)) return {}
  const id = call.rocketMq.topics.find(name)?.id
  if (id === undefined) return {}
  if (await isSoonKnown(call, () => call.rocketMq.topics.find(name)?.id !== id)) return {}
  return refuse('ILLEGAL_OPERATION', `the topic ${name} exists, so it has a route: use deleteTopic`)
}

/**
 * `updateTopic -o true` stores the list of queues at the name server, so that it stays the same
 * when a broker fails. Here it always does, so that one value is accepted.
 */
function fixedQueues(call: Call): string {
  return `${brokerName}:${call.topic('DESCRIBE', orderedTopic(call)).partitions.length}`
}

function orderedTopic(call: Call): string {
  if (call.text('namespace') === 'ORDER_TOPIC_CONFIG') return call.text('key')
  return refuse('REQUEST_CODE_NOT_SUPPORTED', `Samsa supports ${call.name} only for updateTopic -o`)
}

export function getOrder(call: Call): Reply {
  return { fields: { value: fixedQueues(call) } }
}

export async function putOrder(call: Call): Promise<Reply> {
  const [name, value] = [orderedTopic(call), call.text('value')]
  // The topic may have been created or grown at another node.
  const isKnown = () => {
    const count = call.rocketMq.topics.find(name)?.partitions.length
    return value === `${brokerName}:${count}`
  }
  await isSoonKnown(call, isKnown)
  const fixed = fixedQueues(call)
  return value === fixed ? {} : refuse('INVALID_PARAMETER', `the queues of the topic are ${fixed}`)
}

export function deleteOrder(call: Call): Promise<Reply> {
  return goneWithTopic(call, orderedTopic(call))
}
