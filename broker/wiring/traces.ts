// Connects the trace events of sampled records (queue.trace.sample) to their writer, whose topic
// is created on first use. Callers never wait: events are dropped if the buffer is full.

import type { Logger } from '@samsa/base/logger'
import { traceTopic } from '@samsa/controller/topic-names'
import { TopicQueue } from '../access/audit/topic-queue.ts'
import type { BrokerConfig } from '../config/broker-config.ts'
import { createInternalTopic } from '../config/create-internal-topic.ts'
import type { ControllerClient } from '../peer/controller-client.ts'
import { type TraceEvent, traceKey } from '../queues/trace/event.ts'
import { TraceWriter } from '../queues/trace/trace-writer.ts'
import { Counter, type MetricsRegistry } from '../runtime/prometheus.ts'
import type { NodeServices } from './services.ts'

export interface TracesWiring {
  readonly staticConfig: BrokerConfig
  readonly client: ControllerClient
  readonly registry: MetricsRegistry
  readonly logger: Logger
}

export interface Traces {
  readonly emit: (event: TraceEvent) => void
  readonly close: () => Promise<void>
}

export function writeTraces(
  services: NodeServices,
  { staticConfig, client, registry, logger }: TracesWiring,
): Traces {
  const { clock, timers, sharePartitions, ownAppends, producerIds } = services
  const dropped = new Counter({
    name: 'samsa_trace_dropped_events_total',
    help: 'Events of traced records that could not be written.',
    registers: [registry],
  })
  const writer = new TraceWriter({
    topicId: async () => {
      const find = () => services.metadata().topicsByName.get(traceTopic)?.id
      if (find() === undefined) await createInternalTopic(traceTopic, staticConfig, client)
      return find()
    },
    append: ownAppends.append,
    nextProducerId: () => producerIds.next(),
    nowMs: () => clock.nowMs(),
  })
  const queue = new TopicQueue({
    append: (records) => writer.write(records),
    timers,
    onDropped: () => dropped.inc(),
    onFailing: (error) => {
      logger.warn({ topic: traceTopic, error }, 'traces of records cannot be written yet')
    },
  })
  const emit = (event: TraceEvent) => {
    const entry = { time: new Date(clock.nowMs()), node: staticConfig.nodeId, ...event }
    queue.push({ key: Buffer.from(traceKey(event)), value: Buffer.from(JSON.stringify(entry)) })
  }
  sharePartitions.setTraceSink(emit)
  return { emit, close: () => queue.close() }
}
