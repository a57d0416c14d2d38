// A node's server.properties. Pure. Tells apart dynamic configs, which running nodes take over, and
// those that need a restart. The list of controllers needs none: nodes read it at their first
// start, and later learn the voters from the quorum.

import { configTexts } from '../config-texts.ts'
import type { KafkaCluster } from '../resources/kafka-cluster.ts'
import { type Exposed, hostPlaceholder } from './addresses.ts'
import { type BucketInputs, bucketProperties, catalogClientKeys } from './bucket.ts'
import { encryptionSettings } from './encryption.ts'
import { innerSettings } from './inner-security.ts'
import { authorizerSettings, protocolOf, securitySettings } from './listener-security.ts'
import { metricsSettings } from './metrics-access.ts'
import {
  type ClusterNode,
  hasRole,
  hostOf,
  isAdvertised,
  isKafka,
  type Listener,
  listenersOf,
  type NodeName,
  needsAddresses,
  operatorListener,
  ports,
} from './names.ts'
import { brokerCountKey, furtherAdvertisedKey, portOffset } from './node-brokers.ts'

export interface NodeFacts {
  readonly cluster: KafkaCluster
  readonly node: ClusterNode
  /** Includes those being removed: with new ones only, a new node would found another cluster. */
  readonly controllers: readonly NodeName[]
  /** Null until the cluster has been founded. */
  readonly clusterId: string | null
  readonly exposed: Exposed
  /** Whether brokers apply a config without a restart. */
  readonly isDynamic: (name: string) => boolean
  /** Absent if the spec is only checked. */
  readonly bucket?: BucketInputs
}

export interface NodeProperties {
  readonly text: string
  /** Settings with the machine's address, or for further brokers, as arguments: key=value. */
  readonly overrides: readonly string[]
  /** The settings that need a restart, in a canonical form. */
  readonly restartKey: string
  /** Names of the spec's configs that need none. */
  readonly dynamic: readonly string[]
  /** Files beside server.properties that it names. */
  readonly files: Readonly<Record<string, string>>
  /** Like `restartKey`, for a restore: it counts only until the cluster is founded. */
  readonly restoreKey: string | undefined
}

export const dataRoot = '/var/lib/samsa'

export function serverProperties(facts: NodeFacts): NodeProperties {
  const own = identitySettings(facts)
  const isPlaced = ([, value]: readonly [string, string]) => value.includes(hostPlaceholder)
  const overrides = [...own.filter(isPlaced), ...furtherSettings(facts)].map(
    ([name, value]) => `${name}=${value}`,
  )
  const identity = own.filter((setting) => !isPlaced(setting))
  const configured = Object.entries(configTexts(facts.cluster.spec.config))
    .filter(([name]) => hasRole(facts.node.pool, 'broker') || !catalogClientKeys.includes(name))
    .sort(([a], [b]) => (a < b ? -1 : 1))
  const quorum = quorumSettings(facts)
  const fixed = [...identity, ...configured.filter(([name]) => !facts.isDynamic(name))]
  const { cluster, node, bucket = { credentials: null, files: {}, isFounding: false } } = facts
  const { settings, restartsFor, files, restoreKey } = bucketProperties(cluster, node, bucket)
  const all = [...identity, ...quorum, ...settings, ...configured]
  const dynamic = configured.map(([name]) => name).filter(facts.isDynamic)
  const restartKey = lines([...fixed, ...restartsFor])
  return { text: lines(all), overrides, restartKey, dynamic, files, restoreKey }
}

function identitySettings(facts: NodeFacts): [string, string][] {
  const { cluster, node } = facts
  const { pool, zone } = node
  const isBroker = hasRole(pool, 'broker')
  const isController = hasRole(pool, 'controller')
  const listeners = isBroker ? listenersOf(cluster) : []
  const opened = [
    ...listeners.map((listener) => `${nameOf(listener)}://0.0.0.0:${listener.port}`),
    ...(isBroker ? [`${operatorListener}://0.0.0.0:${ports.operator}`] : []),
    ...(isController ? [`CONTROLLER://0.0.0.0:${ports.controller}`] : []),
  ]
  const protocols = listeners.map((listener) => `${nameOf(listener)}:${protocolOf(listener)}`)
  return [
    ['node.id', String(node.id)],
    [
      'process.roles',
      [isBroker && 'broker', isController && 'controller'].filter(Boolean).join(','),
    ],
    ['listeners', opened.join(',')],
    ['advertised.listeners', advertised(facts)],
    [
      'listener.security.protocol.map',
      [...protocols, `${operatorListener}:SSL`, 'CONTROLLER:SSL'].join(','),
    ],
    ...protocolSettings(listeners),
    ...securitySettings(listeners),
    ...innerSettings(node),
    ...authorizerSettings(cluster),
    ...encryptionSettings(cluster),
    ['controller.listener.names', 'CONTROLLER'],
    ['log.dirs', pool.volumes.map(({ id }) => `${dataRoot}/${id}`).join(',')],
    ['metadata.log.dir', `${dataRoot}/${pool.volumes[0]?.id ?? 0}`],
    ['samsa.grpc.listener', `0.0.0.0:${ports.grpc}`],
    ['samsa.grpc.advertised.listener', `${hostOf(cluster, node)}:${ports.grpc}`],
    ['samsa.http.listener', `0.0.0.0:${ports.http}`],
    ...metricsSettings(cluster),
    ...(zone === null ? [] : [['broker.rack', zone] as [string, string]]),
  ]
}

/**
 * Of a list of voters, the one with the lowest id founds a cluster if all their volumes are empty.
 * Once the cluster exists that node gets only addresses (KIP-853), so that no node of any release
 * can found another, whether or not the operator is running.
 */
function quorumSettings({ cluster, node, controllers, clusterId }: NodeFacts): [string, string][] {
  const addressOf = (one: NodeName) => `${hostOf(cluster, one)}:${ports.controller}`
  const isFirst = node.id === Math.min(...controllers.map(({ id }) => id))
  const voters = controllers.map((one) => `${one.id}@${addressOf(one)}`)
  return [
    isFirst && clusterId !== null
      ? ['controller.quorum.bootstrap.servers', controllers.map(addressOf).join(',')]
      : ['controller.quorum.voters', voters.join(',')],
    // A new controller must ask to become a voter: only it knows the id of its directory.
    ['controller.quorum.auto.join.enable', 'true'],
  ]
}

const nameOf = ({ name }: Listener) => name.toUpperCase()

/** Left out unless needed: older nodes refuse the keys, and adding one restarts the pods. */
function protocolSettings(listeners: readonly Listener[]): [string, string][] {
  const map = listeners.flatMap((one) => (isKafka(one) ? [] : `${nameOf(one)}:${one.protocol}`))
  const anonymous = listeners.filter(
    (one) => one.protocol === 'mqtt' && (one.authentication?.type ?? 'none') === 'none',
  )
  const proxied = listeners.filter((one) => one.proxyProtocol !== undefined)
  const trusted = proxied.map(({ name, proxyProtocol }): [string, string] => [
    `listener.name.${name}.samsa.proxy.protocol.trusted.addresses`,
    proxyProtocol?.trustedAddresses.join(',') ?? '',
  ])
  return Object.entries({
    'samsa.listener.protocol.map': map.join(','),
    'samsa.mqtt.anonymous.listeners': anonymous.map(nameOf).join(','),
    'samsa.proxy.protocol.listeners': proxied.map(nameOf).join(','),
    ...Object.fromEntries(trusted),
  }).filter(([, value]) => value !== '')
}

function furtherSettings(facts: NodeFacts): [string, string][] {
  const { brokerIds, brokerCount } = facts.node
  if (brokerCount === 1) return []
  const listeners = listenersOf(facts.cluster).filter(needsAddresses)
  const entries = brokerIds
    .slice(1, brokerCount)
    .flatMap((id) => listeners.map((listener) => `${id}@${endpointOf(facts, listener, id)}`))
  const settings = { [brokerCountKey]: String(brokerCount), [furtherAdvertisedKey]: entries.join() }
  return Object.entries(settings).filter(([, value]) => value !== '')
}

function endpointOf({ cluster, node, exposed }: NodeFacts, listener: Listener, id: number): string {
  const own = { host: hostOf(cluster, node), port: listener.port + portOffset(node, id) }
  const { host, port } = exposed.get(listener.name)?.get(id) ?? own
  return `${nameOf(listener)}://${host}:${port}`
}

function advertised(facts: NodeFacts): string {
  const { cluster, node } = facts
  const isBroker = hasRole(node.pool, 'broker')
  const clientListeners = isBroker ? listenersOf(cluster) : []
  const reported = clientListeners
    .filter(isAdvertised)
    .map((one) => endpointOf(facts, one, node.id))
  if (isBroker) reported.push(`${operatorListener}://${hostOf(cluster, node)}:${ports.operator}`)
  if (hasRole(node.pool, 'controller')) {
    // The default is the pod's short name, which other pods cannot resolve.
    reported.push(`CONTROLLER://${hostOf(cluster, node)}:${ports.controller}`)
  }
  return reported.join(',')
}

function lines(settings: readonly (readonly [string, string])[]): string {
  return settings.map(([name, value]) => `${name}=${escaped(value)}\n`).join('')
}

/** Escaped for java.util.Properties. */
function escaped(value: string): string {
  return value.replaceAll('\\', '\\\\').replaceAll('\n', '\\n').replaceAll('\r', '\\r')
}
