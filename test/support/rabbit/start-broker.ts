// Starts the system that SAMSA_TEST_TARGET and SAMSA_TEST_NODES ask for.

import type { Cluster, ClusterOptions } from '../conformance/cluster.ts'
import { nodeCount, targetIsRabbitMq } from '../conformance/target.ts'
import { startMessagingCluster } from '../messaging-nodes.ts'
import type { Broker } from './broker.ts'
import { startRabbitMq } from './rabbitmq.ts'

/** The options are for Samsa. */
export async function startBroker(options: ClusterOptions = {}): Promise<Broker> {
  if (targetIsRabbitMq()) return await startRabbitMq(nodeCount())
  return asBroker(await startMessagingCluster(options))
}

export function asBroker(cluster: Cluster): Broker {
  return {
    nodes: cluster.nodes.map((node) => ({
      amqp: node.bootstrapOf('AMQP'),
      stomp: node.bootstrapOf('STOMP'),
      management: node.bootstrapOf('MANAGEMENT'),
      stompWebSocketUrl: `ws://${node.bootstrapOf('STOMP')}/ws`,
      pid: node.pid,
    })),
    close: () => cluster.close(),
  }
}
