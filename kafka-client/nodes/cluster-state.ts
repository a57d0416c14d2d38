// The cluster's brokers, including fenced ones (KIP-1073), and its feature levels.

import type { Address } from '@samsa/proto/address'
import { type NodeBroker } from '@samsa/proto/node-brokers'
import type { Cluster } from '../cluster.ts'
import { ConnectionError, TimeoutError, throwIfError } from '../errors.ts'
import { version } from '../version.ts'

export interface BrokerState extends Address, NodeBroker {
  readonly rack: string | null
  readonly fenced: boolean
}

export interface ClusterState {
  readonly clusterId: string
  readonly brokers: readonly BrokerState[]
  readonly features: readonly { readonly name: string; readonly level: number }[]
}

/** The first version of DescribeCluster that includes fenced brokers. */
const fencedSince = 2
const brokerEndpoints = 1
const software = { clientSoftwareName: 'samsa', clientSoftwareVersion: version() }

export async function describeCluster(cluster: Cluster): Promise<ClusterState> {
  return await cluster.retrying(async () => {
    await cluster.refresh([])
    const { response } = await cluster.toAny('describeCluster', (version) => ({
      includeClusterAuthorizedOperations: false,
      endpointType: brokerEndpoints,
      ...(version >= fencedSince ? { includeFencedBrokers: true } : {}),
    }))
    throwIfError(response.errorCode, 'the cluster', response.errorMessage)
    return {
      clusterId: response.clusterId,
      brokers: response.brokers
        .map(({ brokerId, host, port, rack, isFenced, samsaParentNodeId }) => ({
          id: brokerId,
          host,
          port,
          rack,
          fenced: isFenced,
          ...(samsaParentNodeId >= 0 && { parentNodeId: samsaParentNodeId }),
        }))
        .sort((a, b) => a.id - b.id),
      features: await finalizedFeatures(cluster),
    }
  })
}

export const samsaFeature = 'samsa.metadata.version'

/** Otherwise it is Apache Kafka, or another system with its protocol. */
export async function isSamsa(cluster: Cluster): Promise<boolean> {
  return samsaLevelIn(await finalizedFeatures(cluster)) > 0
}

export async function finalizedFeatures(cluster: Cluster): Promise<ClusterState['features']> {
  const { response } = await cluster.toAny('apiVersions', software)
  return response.finalizedFeatures.map(({ name, maxVersionLevel: level }) => ({ name, level }))
}

export interface SupportedFeature {
  readonly name: string
  readonly min: number
  readonly max: number
}

/** The feature levels that each broker supports; brokers that do not answer are left out. */
export async function supportedFeatures(
  cluster: Cluster,
  brokers: readonly number[],
): Promise<Map<number, readonly SupportedFeature[]>> {
  const responses = brokers.map(async (id): Promise<[number, SupportedFeature[]][]> => {
    try {
      const { response } = await cluster.toBroker(id, 'apiVersions', software)
      const features = response.supportedFeatures.map(({ name, minVersion, maxVersion }) => ({
        name,
        min: minVersion,
        max: maxVersion,
      }))
      return [[id, features]]
    } catch (error) {
      if (error instanceof ConnectionError || error instanceof TimeoutError) return []
      throw error
    }
  })
  return new Map((await Promise.all(responses)).flat())
}

export interface Feature {
  readonly name: string
  /** 0: off. */
  readonly level: number
  /** The highest level that all brokers which answer support. */
  readonly supported: number
}

/** The features that any running broker offers. */
export async function listFeatures(cluster: Cluster): Promise<Feature[]> {
  const { brokers, features } = await describeCluster(cluster)
  const up = brokers.filter(({ fenced }) => !fenced).map(({ id }) => id)
  const ofBrokers = [...(await supportedFeatures(cluster, up)).values()]
  const names = new Set(
    (ofBrokers.length === 0 ? features : ofBrokers.flat()).map(({ name }) => name),
  )
  return [...names].sort().map((name) => {
    const highest = ofBrokers.map((all) => all.find((one) => one.name === name)?.max ?? 0)
    const level = features.find((one) => one.name === name)?.level ?? 0
    return { name, level, supported: highest.length === 0 ? level : Math.min(...highest) }
  })
}

const upgradeTypes = { upgrade: 1, safeDowngrade: 2, unsafeDowngrade: 3 } as const

/** Sets all these levels, or none. */
export async function updateFeatures(
  cluster: Cluster,
  levels: ClusterState['features'],
  type: keyof typeof upgradeTypes,
): Promise<void> {
  const featureUpdates = levels.map(({ name, level }) => {
    return { feature: name, maxVersionLevel: level, upgradeType: upgradeTypes[type] }
  })
  await cluster.retrying(async () => {
    const response = await cluster.toController('updateFeatures', { featureUpdates })
    throwIfError(response.errorCode, 'the features', response.errorMessage)
  })
}

/** Samsa's own level, and the highest that a running broker has. Null for another system. */
export async function upgradeLevels(cluster: Cluster) {
  const { brokers, features } = await describeCluster(cluster)
  const level = samsaLevelIn(features)
  if (level === 0) return null
  const up = brokers.filter(({ fenced }) => !fenced).map(({ id }) => id)
  const ranges = [...(await supportedFeatures(cluster, up)).values()].flat()
  const highest = ranges.filter(({ name }) => name === samsaFeature).map(({ max }) => max)
  return { level, highest: Math.max(level, ...highest) }
}

export function samsaLevelIn(features: ClusterState['features']): number {
  return features.find(({ name }) => name === samsaFeature)?.level ?? 0
}

/** The controller refuses, and names the nodes, unless all support the level. */
export function finalizeUpgrade(cluster: Cluster, level: number): Promise<void> {
  return updateFeatures(cluster, [{ name: samsaFeature, level }], 'upgrade')
}

export async function unregisterBroker(cluster: Cluster, brokerId: number): Promise<void> {
  await cluster.retrying(async () => {
    const response = await cluster.toController('unregisterBroker', { brokerId })
    throwIfError(response.errorCode, `broker ${brokerId}`, response.errorMessage)
  })
}
