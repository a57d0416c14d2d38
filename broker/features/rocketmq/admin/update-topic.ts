// Creates, grows and configures a topic. Clients send the request to both brokers of a route, and
// applications at every start, so one that changes nothing succeeds.

import { configOverrides } from '@samsa/controller/image'
import { rocketMqPermissionConfig } from '@samsa/controller/topic-names'
import { refuse } from '@samsa/proto/rocketmq/codes'
import {
  askController,
  changeConfigs,
  finishChange,
  untilKnown,
} from '../../../protocols/shared/rules/changes.ts'
import { ensureTopic, requireCreation } from '../../../protocols/shared/rules/topics.ts'
import { deadLetterPrefix, defaultTopic, groupOfRetries, topicNameOf } from '../messages/names.ts'
import { type Call, type Reply } from '../remoting/call.ts'
import { checkedName } from '../rights.ts'
import { mayDescribe } from './rights.ts'
import { listed } from './tables.ts'
import { settingsOf, type TopicSettings } from './topic-settings.ts'

export async function updateTopic(call: Call): Promise<Reply> {
  const settings = settingsOf({
    readQueueNums: call.integer('readQueueNums'),
    writeQueueNums: call.integer('writeQueueNums'),
    perm: call.integer('perm'),
    topicSysFlag: call.integer('topicSysFlag', 0),
    attributes: call.text('attributes', ''),
  })
  await apply(call, call.text('topic'), settings)
  return {}
}

/** Checks all topics before it changes the first. */
export async function updateTopics(call: Call): Promise<Reply> {
  const all = listed(call, 'topicConfigList').map((one) => {
    const attributes = Object.entries(Object(one.attributes)).map(([key, value]) =>
      typeof value === 'string' && value !== '' ? `${key}=${value}` : key,
    )
    const settings = settingsOf({
      readQueueNums: Number(one.readQueueNums),
      writeQueueNums: Number(one.writeQueueNums),
      perm: Number(one.perm),
      topicSysFlag: Number(one.topicSysFlag ?? 0),
      attributes: attributes.join(),
    })
    return { name: checkedName('a topic', one.topicName), settings }
  })
  for (const { name, settings } of all) await apply(call, name, settings)
  return {}
}

async function apply(call: Call, name: string, settings: TopicSettings): Promise<void> {
  const { services, topics } = call.rocketMq
  const topic = topicNameOf(name)
  // For a caller without either right, the refusal does not tell whether the topic exists.
  if (topics.find(name) === undefined || !mayDescribe(call, name)) {
    requireCreation(services, call.caller, { name: topic })
  }
  if (services.config().internalTopics.has(topic) || name === defaultTopic) {
    refuse('INVALID_PARAMETER', `the topic ${name} belongs to the brokers`)
  }
  const isOfGroup = groupOfRetries(name) !== null || name.startsWith(deadLetterPrefix)
  const { partitions } = settings
  if (isOfGroup && partitions > (topics.find(name)?.partitions.length ?? 1)) {
    refuse('INVALID_PARAMETER', 'retries and dead letters have one queue: add -r 1 -w 1')
  }
  const isLimited = Boolean(settings.configs.get(rocketMqPermissionConfig))
  if (isLimited && groupOfRetries(name) !== null) {
    refuse('INVALID_PARAMETER', 'retries keep the permission 6: use updateSubGroup -s false')
  }
  // Rights are checked early, so that the request is not carried out by half.
  if (topics.find(name) === undefined) {
    if (isLimited || settings.configs.get('retention.ms')) {
      call.caller.require('ALTER_CONFIGS', 'TOPIC', topic)
    }
    await ensureTopic(services, call, topics.wanted(name, partitions))
  }
  const count = topics.find(name)?.partitions.length ?? partitions
  if (partitions < count) {
    const fix = `add -r ${count} -w ${count}`
    refuse('INVALID_PARAMETER', `${name} has ${count} queues, and cannot have fewer: ${fix}`)
  }
  const own = configOverrides(services.metadata(), 'topic', topic)
  const configs = Array.from(settings.configs, ([key, value]) => ({ name: key, value })).filter(
    (one) => (own.get(one.name) ?? null) !== one.value,
  )
  if (partitions > count) call.caller.require('ALTER', 'TOPIC', topic)
  if (configs.length > 0) call.caller.require('ALTER_CONFIGS', 'TOPIC', topic)
  if (partitions > count) await grow(call, name, partitions - count)
  if (configs.length > 0) {
    await changeConfigs(services, call.caller, { type: 'topic', name: topic }, configs)
  }
}

async function grow(call: Call, name: string, added: number): Promise<void> {
  const { services, topics } = call.rocketMq
  const topic = topicNameOf(name)
  const countNow = () => topics.find(name)?.partitions.length ?? 0
  const count = countNow() + added
  const request = { topics: [{ name: topic, count, assignments: null }], validateOnly: false }
  const { holdsRecords } = services.topicConfig(topic)
  const outcome =
    (holdsRecords ? await services.held()?.growthRefusal(topic) : null) ??
    (await call.quota
      .mutations()
      .within(added, () =>
        askController(services, () => services.controller.createPartitions(request)),
      ))
  const mayHaveGrown = outcome.error === 'NONE' || outcome.error === 'INVALID_PARTITIONS'
  const hasGrown = mayHaveGrown && (await untilKnown(services, () => countNow() === count))
  // The other broker of the route has done it.
  if (hasGrown && outcome.error !== 'NONE') return
  finishChange(call.caller, `TOPIC:${topic}`, `partitions=${count}`, outcome)
}
