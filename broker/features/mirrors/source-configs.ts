// Reads the configs of a source's groups (KIP-1142). Changes nothing. What the source does not
// tell is left out, and so is a value that only the source understands.

import type { FollowConfigs } from '@samsa/controller/mirrors/methods'
import type { Cluster } from '@samsa/kafka-client/cluster'
import { throwIfError } from '@samsa/kafka-client/errors'
import { resourceTypes } from '@samsa/kafka-client/topics/configs'
import { errorCodes } from '@samsa/proto/kafka/errors'
import { acceptedOverrides } from '../../config/alter.ts'
import type { BrokerConfig } from '../../config/broker-config.ts'
import { configsPerRequestMax } from './limits.ts'
import { ifServed, type Source } from './source.ts'

export interface GroupConfigs {
  /** Null if the source does not list them. */
  readonly groups: FollowConfigs['groups'] | null
  readonly leftOut: readonly string[]
}

/** The protocol's code for a config that is set on the group. */
const ofGroup = 8
const typesSince = 1

/** `skipped` are those that the source has from a mirror of its own. */
export async function readGroupConfigs(
  { cluster }: Source,
  skipped: readonly string[],
  broker: BrokerConfig,
): Promise<GroupConfigs> {
  const listed = await listGroups(cluster)
  if (typeof listed === 'string') {
    // They came with the consumer protocol (KIP-848).
    const mayHaveAny = await cluster.serves('consumerGroupHeartbeat')
    return { groups: null, leftOut: mayHaveAny ? [`any configs of groups: ${listed}`] : [] }
  }
  const isSkipped = new Set(skipped)
  const names = listed.filter((name) => !isSkipped.has(name))
  const groups: FollowConfigs['groups'][number][] = []
  const leftOut: string[] = []
  for (let from = 0; from < names.length; from += configsPerRequestMax) {
    const part = names.slice(from, from + configsPerRequestMax)
    const results = await describe(cluster, resourceTypes.group, part)
    for (const name of part) {
      const result = results.find(({ resourceName }) => resourceName === name)
      if (result?.errorCode !== errorCodes.NONE) {
        leftOut.push(`the configs of group ${name}: the mirror's user needs DescribeConfigs on it`)
        groups.push({ name, configs: null })
        continue
      }
      const set = result.configs.filter(({ configSource }) => configSource === ofGroup)
      const provided = new Map(set.map((one) => [one.name, one.value ?? '']))
      const { accepted, refused } = acceptedOverrides(broker, { type: 'group', name }, provided)
      for (const key of refused.keys()) leftOut.push(`${key}=${provided.get(key)} of group ${name}`)
      groups.push({ name, configs: Array.from(accepted, ([key, value]) => ({ name: key, value })) })
    }
  }
  return { groups, leftOut }
}

export async function describe(cluster: Cluster, resourceType: number, names: readonly string[]) {
  const resources = names.map((resourceName) => ({
    resourceType,
    resourceName,
    configurationKeys: null,
  }))
  const body = { resources, includeSynonyms: false, includeDocumentation: false }
  return (await cluster.toAny('describeConfigs', body)).response.results
}

/** A text says why the source does not list them. */
async function listGroups(cluster: Cluster): Promise<string[] | string> {
  const listed = await ifServed(cluster, 'listConfigResources', async () => {
    const { response, version } = await cluster.toAny('listConfigResources', (agreed) =>
      agreed >= typesSince ? { resourceTypes: [resourceTypes.group] } : {},
    )
    if (version < typesSince || !(await cluster.serves('describeConfigs'))) return null
    if (response.errorCode === errorCodes.CLUSTER_AUTHORIZATION_FAILED) {
      return "the mirror's user needs DescribeConfigs on the source's cluster"
    }
    throwIfError(response.errorCode, 'the groups with configs')
    return response.configResources.map(({ resourceName }) => resourceName)
  })
  return listed ?? 'the source has no API that lists them'
}
