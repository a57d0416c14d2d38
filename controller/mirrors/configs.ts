// Decides how the configs of groups and MQTT's rules follow a mirror's source. A mirror changes and
// removes only what it has made itself, and answers with what it had to leave out. Pure.

import { accepted, configRecord } from '../configs.ts'
import { type DecideContext, type Decision, outcomeOf } from '../decision.ts'
import {
  type ConfigOverrides,
  type ConfigResource,
  configKey,
  configOverrides,
  isFollowing,
  type MetadataImage,
} from '../image.ts'
import type { NewRecord } from '../records/record.ts'
import type { ConfigEntry } from '../requests.ts'
import type { FollowConfigs } from './methods.ts'

export const mqttRulesConfig = 'samsa.mqtt.rules'

const cluster = { type: 'broker', name: '' } as const
const groupPrefix = configKey('group', '')
export const mqttRulesKey = configKey(cluster.type, cluster.name)

/** The groups among the keys of configs. */
export function groupsIn(keys: Iterable<string>): string[] {
  return [...keys].flatMap((key) =>
    key.startsWith(groupPrefix) ? key.slice(groupPrefix.length) : [],
  )
}

export function followConfigs(
  image: MetadataImage,
  request: FollowConfigs,
  { configRules }: DecideContext,
): Decision<string[]> {
  const mirror = image.mirrors.get(request.mirror)
  const records: NewRecord[] = []
  const response: string[] = []
  if (!isFollowing(mirror)) return { records, response }
  const owned = new Set(mirror.configKeys)
  for (const [resource, entries] of desiredOf(request, mirror.configKeys)) {
    const { type, name } = resource
    const key = configKey(type, name)
    const { error, message } = outcomeOf(() => {
      const before = followedPart(image, resource)
      const after = accepted(configRules.replace(resource, entries))
      const changed = [...new Set([...before.keys(), ...after.keys()])].filter(
        (config) => before.get(config) !== after.get(config),
      )
      if (before.size > 0 && !owned.has(key)) {
        if (changed.length > 0 && after.size > 0)
          response.push(`${described(resource)}: this cluster has its own`)
        return
      }
      records.push(...changed.map((one) => configRecord(resource, one, after.get(one) ?? null)))
      if (after.size > 0) owned.add(key)
      else owned.delete(key)
    })
    if (error !== 'NONE') response.push(`${described(resource)}: ${message ?? error}`)
  }
  if (records.length > 0 || owned.size !== mirror.configKeys.length) {
    records.push({ type: 'mirror', ...mirror, configKeys: [...owned] })
  }
  return { records, response }
}

function* desiredOf(
  { groups, mqttRules }: FollowConfigs,
  ownedKeys: readonly string[],
): Generator<[ConfigResource, readonly ConfigEntry[]]> {
  const desired = new Map([
    ...groupsIn(ownedKeys).map((name) => [name, []] as const),
    ...groups.map(({ name, configs }) => [name, configs] as const),
  ])
  for (const [name, configs] of desired)
    if (configs !== null) yield [{ type: 'group', name }, configs]
  if (mqttRules === null) return
  yield [cluster, mqttRules === '' ? [] : [{ name: mqttRulesConfig, value: mqttRules }]]
}

function followedPart(image: MetadataImage, { type, name }: ConfigResource): ConfigOverrides {
  const all = configOverrides(image, type, name)
  return type === 'group' ? all : new Map([...all].filter(([key]) => key === mqttRulesConfig))
}

function described({ type, name }: ConfigResource): string {
  return type === 'group' ? `the configs of group ${name}` : mqttRulesConfig
}
