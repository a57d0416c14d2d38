// The ports at which pods listen. Pure. A listener's new port takes effect in a pod only when that
// is replaced, which may be days later. So each pod names its ports, Services lead to those names,
// and whatever has a number follows the pods.

import type { V1ContainerPort } from '@kubernetes/client-node'
import { vipPortsBelow } from '@samsa/proto/address'
import type { Pod, Service } from '../kube/objects.ts'
import type { KafkaCluster } from '../resources/kafka-cluster.ts'
import {
  bootstrapServiceName,
  type ClusterNode,
  isKafka,
  isRocketMq,
  type Listener,
  labelKeys,
  listenersOf,
  ports as ownPorts,
} from './names.ts'
import { furtherPorts } from './node-brokers.ts'

export interface PortFacts {
  readonly cluster: KafkaCluster
  readonly reached: readonly ClusterNode[]
  readonly pods: ReadonlyMap<number, Pod>
  readonly services: ReadonlyMap<string, Service>
}

/**
 * A listener may be called http, as another port is. With this, a name has 15 characters at most.
 */
const prefix = 'for-'
const vipPrefix = 'vip-'

/** The name of a listener's port at a broker after the first of its pod. */
export const furtherPortName = (listener: string, index: number) => `b${index}-${listener}`

/** Whether all brokers of a pod listen at the same port. */
export const isSharedPort = (one: Listener) =>
  !isKafka(one) && !isRocketMq(one) && one.protocol !== 'grpc'

/** All ports of a pod with one broker. */
export function firstPorts(cluster: KafkaCluster) {
  const ofNodes = Object.values(ownPorts).map((port) => ({
    port,
    owner: 'the nodes themselves',
    isShared: port === ownPorts.http || port === ownPorts.controller,
  }))
  const ofListeners = listenersOf(cluster).flatMap((one) =>
    [one.port, ...(isRocketMq(one) ? [one.port - vipPortsBelow] : [])].map((port) => ({
      port,
      owner: `listener ${one.name}`,
      isShared: isSharedPort(one),
    })),
  )
  return [...ofListeners, ...ofNodes]
}

/**
 * The port, and those that it has at the further brokers of any pod. One that is also another
 * listener's, in a spec that is refused, stays that listener's.
 */
export function atAllBrokers({ cluster, reached }: PortFacts, port: number): number[] {
  const taken = new Set(firstPorts(cluster).map((one) => one.port))
  const count = Math.max(1, ...reached.map(({ brokerIds }) => brokerIds.length))
  return [port, ...furtherPorts(port, count).filter((one) => !taken.has(one))]
}

/** By the node's server.properties, which can be older than the spec. */
export function namedPorts(properties: string, brokerCount: number): V1ContainerPort[] {
  const opened = /^listeners=(.*)$/m.exec(properties)?.[1] ?? ''
  const protocols = /^samsa\.listener\.protocol\.map=(.*)$/m.exec(properties)?.[1]?.split(',')
  const all = [...opened.matchAll(/(?:^|,)([A-Z\d]+):\/\/[^,]*:(\d+)/g)]
    .filter(([, name]) => name !== 'CONTROLLER')
    .map(([, name = '', port]) => ({ name, port: Number(port) }))
  const taken = [...all.map(({ port }) => port), ...Object.values(ownPorts)]
  return all.flatMap(({ name, port }) => {
    const own = { name: prefix + name.toLowerCase(), containerPort: port }
    const vip = { name: vipPrefix + name.toLowerCase(), containerPort: port - vipPortsBelow }
    const hasVip = protocols?.includes(`${name}:rocketmq`) && !taken.includes(vip.containerPort)
    // Only Kafka's listeners have Services that lead to single brokers.
    const isOther = protocols?.some((one) => one.startsWith(`${name}:`))
    const further = furtherPorts(port, isOther ? 1 : brokerCount).map((containerPort, at) => ({
      name: furtherPortName(name.toLowerCase(), at + 1),
      containerPort,
    }))
    return [own, ...(hasVip ? [vip] : []), ...further]
  })
}

export interface VipPorts {
  /** What a Service leads to. */
  readonly target: string
  /** That of the spec, and those of pods that are still to be replaced. */
  readonly ports: readonly number[]
}

/** The ports of RocketMQ's VIP channel, without those that are another listener's in any pod. */
export function vipPortsOf(facts: PortFacts, listener: Listener): VipPorts {
  const portsOf = (one: Listener) => [one.port, ...listeningOf(facts, one).former]
  const taken = [...listenersOf(facts.cluster).flatMap(portsOf), ...Object.values(ownPorts)]
  const wanted = isRocketMq(listener) ? portsOf(listener).map((port) => port - vipPortsBelow) : []
  return {
    target: vipPrefix + listener.name,
    ports: wanted.filter((port) => !taken.includes(port)),
  }
}

function portIn(pod: Pod | undefined, { name }: Pick<Listener, 'name'>): number | undefined {
  const ports = pod?.spec?.containers?.flatMap((container) => container.ports ?? [])
  return ports?.find((port) => port.name === prefix + name)?.containerPort
}

export interface Listening {
  /** What a Service leads to. */
  readonly target: number | string
  /** The ports of pods that are still to be replaced. */
  readonly former: readonly number[]
}

/** For all brokers, or for one. */
export function listeningOf(facts: PortFacts, listener: Listener, nodeId?: number): Listening {
  const named = [...facts.pods]
    .filter(([id]) => id === (nodeId ?? id))
    .filter(([, pod]) => pod.metadata.labels?.[labelKeys.isBroker] === 'true')
    .map(([, pod]) => portIn(pod, listener))
  // A pod lacks the name up to format 9, or if the listener is new or renamed.
  const service = facts.services.get(bootstrapServiceName(facts.cluster, listener))
  const { targetPort } = service?.spec?.ports?.find(({ name }) => name === listener.name) ?? {}
  const unnamed = typeof targetPort === 'number' ? targetPort : listener.port
  const ports = new Set(named.map((port) => port ?? unnamed))
  // Another listener's port is that listener's, with its rules.
  for (const { port } of listenersOf(facts.cluster)) ports.delete(port)
  return {
    target: named.includes(undefined) ? unnamed : prefix + listener.name,
    former: [...ports],
  }
}

/** The cluster with the ports of this pod, for the file that its container reads if it restarts. */
export function withPortsOf(cluster: KafkaCluster, pod: Pod | undefined): KafkaCluster {
  const { listeners, schemaRegistry: registry } = cluster.spec
  const spec = {
    ...cluster.spec,
    listeners: listeners.map((one) => ({ ...one, port: portIn(pod, one) ?? one.port })),
    ...(registry && {
      schemaRegistry: { ...registry, port: portIn(pod, { name: 'registry' }) ?? registry.port },
    }),
  }
  const ports = listenersOf({ ...cluster, spec }).map(({ port }) => port)
  return new Set(ports).size === ports.length ? { ...cluster, spec } : cluster
}
