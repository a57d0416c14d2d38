// Starts the system that SAMSA_TEST_TARGET and SAMSA_TEST_NODES ask for.

import type { Cluster } from '../conformance/cluster.ts'
import { nodeCount, targetIsRabbitMq } from '../conformance/target.ts'
import { startMessagingCluster } from '../messaging-nodes.ts'
import type { Broker } from './broker.ts'
import { startRabbitMq } from './rabbitmq.ts'

/** Cheaper to create than the usual 50 each. */
export const fewInternalPartitions = {
  'offsets.topic.num.partitions': '3',
  'share.coordinator.state.topic.num.partitions': '3',
}

/** The configs are for Samsa. */
export async function startBroker(configs: Record<string, string> = {}): Promise<Broker> {
  if (targetIsRabbitMq()) return await startRabbitMq(nodeCount())
  return asBroker(
    await startMessagingCluster({ configs: { ...fewInternalPartitions, ...configs } }),
  )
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
