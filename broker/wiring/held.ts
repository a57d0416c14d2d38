// Wires the topics that hold records for later delivery (those with delivery.target or
// queue.enable; docs/DELAYS.md) to the replicas of a broker, the partitions that their records go
// to, and the other brokers.

import { hasHeldVersion } from '@samsa/controller/features'
import type { Logger } from '@samsa/proto/logger'
import type { BrokerClients } from '../peer/broker-clients.ts'
import type { ClusterTime } from '../peer/cluster-time.ts'
import type { ControllerClient } from '../peer/controller-client.ts'
import type { GrpcServer } from '../peer/grpc-server.ts'
import { countNamed, serveHeldLeaders } from '../peer/held-leaders.ts'
import { HeldTopics } from '../queues/held/held-topics.ts'
import { registerHeldMetrics } from '../queues/held/metrics.ts'
import { Targets } from '../queues/held/targets.ts'
import { HeldThread } from '../queues/held-thread/held-thread.ts'
import type { TraceEvent } from '../queues/trace/event.ts'
import type { MetricsRegistry } from '../runtime/prometheus.ts'
import type { NodeServices } from './services.ts'

export interface HeldWiring {
  readonly client: Pick<ControllerClient, 'subscribe'>
  readonly time: Pick<ClusterTime, 'reachedMs'>
  readonly brokers: BrokerClients
  readonly grpc: GrpcServer
  readonly registry: MetricsRegistry
  readonly logger: Logger
  readonly traceSink: (event: TraceEvent) => void
}

/** Runs until the returned `close` is called. */
export function holdRecords(
  services: NodeServices,
  { client, time, brokers, grpc, registry, logger, traceSink }: HeldWiring,
): { readonly held: HeldTopics; readonly close: () => Promise<void> } {
  const { nodeId, timers, replicas, ownAppends, producerIds } = services
  const image = () => services.metadata()
  const targets = new Targets({
    timers,
    append: ownAppends.append,
    exists: ({ topicId, partition }) => {
      return image().topicsById.get(topicId)?.partitions[partition] !== undefined
    },
  })
  const thread = new HeldThread(timers, services.config().memory.heldIndexes)
  const here = (topicId: string, partitions: readonly number[]): Promise<number> =>
    held.countNamed(topicId, partitions)
  const held = new HeldTopics({
    timers,
    image,
    replicas,
    indexes: thread,
    targets,
    appends: services.appends,
    mayCarry: () => hasHeldVersion(image()),
    traceSink,
    countNamed: (topic) => countNamed(topic, { nodeId, brokers, here }),
    topicConfig: (topic) => services.topicConfig(topic),
    nextProducerId: () => producerIds.next(),
    reachedMs: () => time.reachedMs(),
    onFault: ({ topic, index: partition }, error) => {
      logger.warn({ topic, partition, error }, 'an error delays held records; trying again')
    },
    onRefused: ({ topic, index: partition }, error) => {
      logger.warn({ topic, partition, error }, 'a target refuses a record: it is offered again')
    },
  })
  serveHeldLeaders(grpc, here)
  registerHeldMetrics(registry, held)
  held.start(image())
  const unsubscribe = client.subscribe((changed, delta) => held.onMetadata(changed, delta))
  const close = async () => {
    unsubscribe()
    await held.close()
    await thread.close()
  }
  return { held, close }
}
