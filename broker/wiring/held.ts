// Wires the topics that hold records for later delivery (those with delivery.target or
// queue.enable; docs/guides/delayed-messages.md) to the replicas of a broker, the partitions that
// their records go to, and the other brokers.

import type { Logger } from '@samsa/base/logger'
import type { BrokerCalls } from '../peer/broker-calls.ts'
import type { ClusterTime } from '../peer/cluster-time.ts'
import type { ControllerClient } from '../peer/controller-client.ts'
import { HeldTopics } from '../queues/held/held-topics.ts'
import { registerHeldMetrics } from '../queues/held/metrics.ts'
import { Targets } from '../queues/held/targets.ts'
import { serveWaitingCounts } from '../queues/held/waiting-counts.ts'
import { HeldThread } from '../queues/held-thread/held-thread.ts'
import type { TraceEvent } from '../queues/trace/event.ts'
import type { MetricsRegistry } from '../runtime/prometheus.ts'
import type { NodeServices } from './services.ts'

export interface HeldWiring {
  readonly client: Pick<ControllerClient, 'subscribe'>
  readonly time: Pick<ClusterTime, 'reachedMs'>
  readonly calls: BrokerCalls
  readonly registry: MetricsRegistry
  readonly logger: Logger
  readonly traceSink: (event: TraceEvent) => void
}

/** Runs until the returned `close` is called. */
export function holdRecords(
  services: NodeServices,
  { client, time, calls, registry, logger, traceSink }: HeldWiring,
): { readonly held: HeldTopics; readonly close: () => Promise<void> } {
  const { timers, replicas, ownAppends, producerIds } = services
  const image = () => services.metadata()
  const targets = new Targets({
    timers,
    append: ownAppends.append,
    exists: ({ topicId, partition }) => {
      return image().topicsById.get(topicId)?.partitions[partition] !== undefined
    },
  })
  const thread = new HeldThread(timers, services.config().memory.heldIndexes)
  const held: HeldTopics = new HeldTopics({
    timers,
    image,
    replicas,
    indexes: thread,
    targets,
    appends: services.appends,
    traceSink,
    countWaiting: serveWaitingCounts(calls, (...asked) => held.countWaiting(...asked)),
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
