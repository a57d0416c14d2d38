// The node of `npm run bench -- growth` and `limits`, which serves all protocols.

import { type Cluster, startCluster } from '../test/support/conformance/cluster.ts'
import { waitFor } from '../test/support/conformance/wait.ts'
import type { Kind } from './growth-kinds.ts'
import { cpuSeconds } from './process-stats.ts'

const protocols = ['AMQP', 'MANAGEMENT', 'MQTT', 'REGISTRY']

export function startNode(configs: Record<string, string> = {}): Promise<Cluster> {
  return startCluster({
    kind: 'samsa',
    nodes: 1,
    listeners: Object.fromEntries(protocols.map((name) => [name, 'PLAINTEXT'])),
    configs: {
      'samsa.listener.protocol.map': protocols.map((one) => `${one}:${one.toLowerCase()}`).join(),
      'samsa.guest.enable': 'true',
      'samsa.mqtt.anonymous.listeners': 'MQTT',
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'allow.everyone.if.no.acl.found': 'true',
      ...configs,
    },
  })
}

/** Returns the seconds and the CPU seconds from a start after kill -9 until `index` is created. */
export async function restart(node: Cluster, kind: Pick<Kind, 'connect'>, index: number) {
  await node.kill9()
  const startMs = performance.now()
  await node.first.start()
  const createOne = async () => {
    const client = await kind.connect(node.first)
    await client.create(index)
    return client
  }
  const client = await waitFor(() => createOne().catch(() => undefined), {
    what: 'the restarted node',
    timeoutMs: 300_000,
  })
  const figures = [(performance.now() - startMs) / 1000, cpuSeconds(node.pid)] as const
  await client.close()
  return figures
}
