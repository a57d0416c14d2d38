// Nodes with listeners for AMQP, STOMP and the management API, named AMQP, STOMP and MANAGEMENT:
// one or three in the test's process, or a cluster of processes. All accept guest/guest.

import { type Cluster, type ClusterOptions, startCluster } from './conformance/cluster.ts'
import { startTestNode, type TestNode, type TestNodeOptions } from './node.ts'
import { startThreeNodes, type ThreeNodes } from './replica/three-nodes.ts'

const names = ['AMQP', 'STOMP', 'MANAGEMENT']
const listeners = names.map((name) => `${name}://127.0.0.1:0`)

export const messagingConfigs = {
  'samsa.listener.protocol.map': names.map((name) => `${name}:${name.toLowerCase()}`).join(','),
  'samsa.guest.enable': 'true',
}
const lines = [
  ...Object.entries(messagingConfigs).map(([key, value]) => `${key}=${value}`),
  'share.coordinator.state.topic.num.partitions=3',
]

/** For a single node. */
export const messagingSettings = [
  `listeners=PLAINTEXT://127.0.0.1:0,${listeners.join(',')}`,
  ...lines,
]

export function amqpUrl(port: number, logIn = 'guest:guest'): string {
  return `amqp://${logIn}@127.0.0.1:${port}`
}

/** Ports by `portOf('AMQP')`; a restart changes them. */
export function startMessagingNode(
  overrides: readonly string[] = [],
  options: TestNodeOptions = {},
): Promise<TestNode> {
  return startTestNode([...messagingSettings, ...overrides], options)
}

/** Ports by `portOf(id, 'AMQP')`. */
export function startMessagingNodes(configs: readonly string[] = []): Promise<ThreeNodes> {
  return startThreeNodes([...lines, ...configs], () => [], listeners)
}

/** Addresses by `node(id).bootstrapOf('AMQP')`; they stay the same through restarts. */
export function startMessagingCluster(options: ClusterOptions = {}): Promise<Cluster> {
  const plain = Object.fromEntries(names.map((name) => [name, 'PLAINTEXT']))
  return startCluster({
    ...options,
    kind: 'samsa',
    listeners: { ...plain, ...options.listeners },
    configs: { ...messagingConfigs, ...options.configs },
  })
}
