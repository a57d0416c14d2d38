// Nodes with a listener named MQTT that admits anonymous clients: one or three in the test's
// process, or a cluster of processes.

import { type Cluster, type ClusterOptions, startCluster } from './conformance/cluster.ts'
import { startTestNode, type TestNode, type TestNodeOptions } from './node.ts'
import { startThreeNodes, type ThreeNodes } from './replica/three-nodes.ts'

export const mqttConfigs = {
  'samsa.listener.protocol.map': 'MQTT:mqtt',
  'samsa.mqtt.anonymous.listeners': 'MQTT',
}
const lines = Object.entries(mqttConfigs).map(([key, value]) => `${key}=${value}`)
const listener = 'MQTT://127.0.0.1:0'

/** The port by `portOf('MQTT')`; a restart changes it. */
export function startMqttNode(
  overrides: readonly string[] = [],
  options: TestNodeOptions = {},
): Promise<TestNode> {
  const listeners = `listeners=PLAINTEXT://127.0.0.1:0,${listener}`
  return startTestNode([listeners, ...lines, ...overrides], options)
}

/** Ports by `portOf(id, 'MQTT')`. */
export function startMqttNodes(configs: readonly string[] = []): Promise<ThreeNodes> {
  return startThreeNodes([...lines, ...configs], () => [], [listener])
}

/** Addresses by `node(id).bootstrapOf('MQTT')`; they stay the same through restarts. */
export function startMqttCluster(options: ClusterOptions = {}): Promise<Cluster> {
  return startCluster({
    ...options,
    kind: 'samsa',
    listeners: { MQTT: 'PLAINTEXT', ...options.listeners },
    configs: { ...mqttConfigs, ...options.configs },
  })
}
