// Adds a topic or a group of RocketMQ's for `samsa import`, as mqadmin would and with its rights.
// Changes nothing that exists. A setting that mqadmin would refuse is named and left out.

import { rocketMqPermissionConfig, topicNameProblem } from '@samsa/controller/topic-names'
import { RocketMqError } from '@samsa/proto/rocketmq/codes'
import type { Imported, ImportGroup, ImportTopic } from '@samsa/proto/rocketmq-import'
import { Caller, type Identity } from '../../../protocols/shared/rules/caller.ts'
import { changeConfigs } from '../../../protocols/shared/rules/changes.ts'
import { Quota } from '../../../protocols/shared/rules/quota.ts'
import { ensureTopic, requireCreation } from '../../../protocols/shared/rules/topics.ts'
import { topicNameOf } from '../messages/names.ts'
import { checkedName } from '../rights.ts'
import type { RocketMq } from '../rocketmq.ts'
import { ownConfigs } from '../share-groups/settings.ts'
import { askedSettings } from './group-settings.ts'
import { askedConfigs } from './groups.ts'
import { settingsOf } from './topic-settings.ts'

const leftOut = (reason: string): Imported => ({ outcome: 'left out', remarks: [reason] })

/** Null if `check` passes. */
function refusalOf(check: () => unknown): string | null {
  try {
    check()
    return null
  } catch (error) {
    if (error instanceof RocketMqError) return error.message
    throw error
  }
}

export async function importTopic(
  { services, topics }: RocketMq,
  { name, queues, perm, attributes, execute }: ImportTopic,
  who: Identity,
): Promise<Imported> {
  const caller = new Caller(services, who, 'DescribeCluster')
  const topic = topicNameOf(name)
  requireCreation(services, caller, { name: topic })
  const settingsWith = (some: readonly string[]) => {
    const sizes = { readQueueNums: queues, writeQueueNums: queues, topicSysFlag: 0 }
    return settingsOf({ ...sizes, perm, attributes: some.map((one) => `+${one}`).join() })
  }
  const problem = topicNameProblem(topic) ?? refusalOf(() => settingsWith([]))
  if (problem !== null) return leftOut(problem)
  if (services.config().internalTopics.has(topic)) return leftOut('it belongs to the brokers here')
  const known = topics.find(name)
  if (known !== undefined) {
    const [count, own] = [known.partitions.length, topics.permOf(name)]
    const remarks = [
      ...(count === queues
        ? []
        : [`it keeps its ${count} queues here, and does not get ${queues}`]),
      ...(own === perm ? [] : [`it keeps its perm ${own} here, and does not get ${perm}`]),
    ]
    return { outcome: 'exists', remarks }
  }
  const kept = attributes.filter((one) => refusalOf(() => settingsWith([one])) === null)
  const { configs } = settingsWith(kept)
  if (configs.get('retention.ms') || configs.get(rocketMqPermissionConfig)) {
    caller.require('ALTER_CONFIGS', 'TOPIC', topic)
  }
  if (execute) {
    // In one step, so that the topic is never open without its perm.
    const wanted = topics.wanted(name, queues)
    const usual = wanted.configs?.filter((one) => !configs.get(one.name)) ?? []
    const own = [...configs].flatMap(([key, value]) => (value === null ? [] : { name: key, value }))
    const quota = new Quota(services, { connection: {}, principal: who.principal, clientId: null })
    await ensureTopic(services, { caller, quota }, { ...wanted, configs: [...usual, ...own] })
  }
  const lost = attributes.filter((one) => !kept.includes(one))
  return { outcome: 'new', remarks: lost.map((one) => `its attribute ${one} is not carried over`) }
}

export async function importGroup(
  rocketMq: RocketMq,
  { name, config, execute }: ImportGroup,
  who: Identity,
): Promise<Imported> {
  const { services } = rocketMq
  const caller = new Caller(services, who, 'DescribeCluster')
  caller.require('ALTER_CONFIGS', 'GROUP', name)
  const problem = refusalOf(() => checkedName('a group', name))
  if (problem !== null) return leftOut(problem)
  if (services.metadata().queuesByGroup.has(name)) return leftOut('it belongs to a queue here')
  const isLost = ([key, value]: [string, unknown]) =>
    refusalOf(() => askedSettings({ [key]: value }, rocketMq.config.delayLevelsMs)) !== null
  const kept = Object.fromEntries(Object.entries(config).filter((one) => !isLost(one)))
  const configs = Array.from(askedConfigs(rocketMq, name, kept), ([key, value]) => {
    return { name: key, value }
  })
  const own = ownConfigs(rocketMq, name)
  if (own.size > 0 || (await services.isGroupIdTaken(name))) {
    const isSame = configs.every(
      ({ name: key, value }) => (own.get(key) ?? 'none') === (value ?? 'none'),
    )
    return {
      outcome: 'exists',
      remarks: isSame ? [] : ['it keeps the other settings that it has here'],
    }
  }
  const changes = configs.filter(({ value }) => value !== null)
  if (execute) await changeConfigs(services, caller, { type: 'group', name }, changes)
  const remarks = Object.entries(config)
    .filter(isLost)
    .map(([key, value]) => `its ${key} ${JSON.stringify(value)} is not carried over`)
  return { outcome: 'new', remarks }
}
