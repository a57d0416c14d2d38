// Nodes with a listener named MQTT that admits anonymous clients: one or three in the test's
// process. For a cluster of processes see mqtt/start-broker.ts.

import { mqttConfigs } from './mqtt/start-broker.ts'
import { startTestNode, type TestNode, type TestNodeOptions } from './node.ts'
import { startThreeNodes, type ThreeNodes } from './replica/three-nodes.ts'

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
