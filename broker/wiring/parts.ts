// The parts of a broker that exist before its logs are opened. Making them opens nothing.

import type { Logger } from '@samsa/base/logger'
import { grpcListenerName } from '@samsa/controller/image'
import { refusedCertificate } from '../access/audit/event.ts'
import { ClientQuotas } from '../access/quota/client-quotas.ts'
import type { BrokerConfig } from '../config/broker-config.ts'
import { CurrentConfig } from '../config/current-config.ts'
import { ProducerIds } from '../coordinator/producer-ids.ts'
import type { OpenedKeys } from '../node/node-keys.ts'
import { LargeBatches } from '../partition/decompression-thread/large-batches.ts'
import type { ReplicaManager } from '../partition/replica/replica-manager.ts'
import { AuditTopic } from '../peer/audit-topic.ts'
import { BrokerCalls } from '../peer/broker-calls.ts'
import { BrokerClients } from '../peer/broker-clients.ts'
import { ClusterTime } from '../peer/cluster-time.ts'
import { Failovers } from '../peer/failovers.ts'
import { GrpcServer } from '../peer/grpc-server.ts'
import { FetchSessions } from '../protocols/kafka/fetch-sessions/fetch-sessions.ts'
import { ClientTelemetry } from '../protocols/kafka/telemetry/client-telemetry.ts'
import { TrafficMetrics } from '../protocols/shared/traffic-metrics.ts'
import { Patterns } from '../runtime/pattern-thread/patterns.ts'
import type { MetricsRegistry } from '../runtime/prometheus.ts'
import { Stalls } from '../runtime/stalls.ts'
import { systemClock, systemTimers } from '../runtime/system-time.ts'
import type { AuditLog } from './audit-log.ts'
import type { ClusterLink } from './cluster-link.ts'
import { Coordinators } from './coordinators.ts'
import { makeAuthorizer, type SecurityOptions } from './security.ts'

export interface PartsOptions {
  readonly staticConfig: BrokerConfig
  readonly incarnationId: string
  readonly cluster: ClusterLink
  readonly keys: OpenedKeys
  readonly registry: MetricsRegistry
  readonly heapBytesMax: number
  readonly logger: Logger
  readonly auditLog: AuditLog
}

export type BrokerParts = ReturnType<typeof makeParts>

/** `replicas` is called only once the logs are open. */
export function makeParts(options: PartsOptions, replicas: () => ReplicaManager) {
  const { staticConfig, cluster, keys, registry, heapBytesMax, logger, auditLog: log } = options
  const { nodeId } = staticConfig
  const { client } = cluster
  const { monotonicMs } = systemClock
  const image = () => client.image()
  const config = new CurrentConfig(staticConfig, image)
  const authorizer = makeAuthorizer({ staticConfig, image })
  const producerIds = new ProducerIds(nodeId, client)
  const brokers = new BrokerClients(image, keys.toBrokers)
  const grpc = new GrpcServer((host, reason) =>
    log.audit.record(refusedCertificate({ listener: grpcListenerName, host, reason })),
  )
  const calls = new BrokerCalls({ nodeId, image, clients: brokers, server: grpc })
  const patterns = new Patterns(systemTimers)
  const { tolerant: timers, prompt: promptTimers } = new Stalls(systemClock, systemTimers)
  const shared = { nodeId, config, image, authorizer, patterns, producerIds, calls, timers, logger }
  const security: SecurityOptions = { staticConfig, current: () => config.broker, image, logger }
  return {
    ...shared,
    promptTimers,
    staticConfig,
    incarnationId: options.incarnationId,
    heapBytesMax,
    client,
    registry,
    security,
    secureToBroker: keys.secureToBroker,
    traffic: new TrafficMetrics(registry, monotonicMs),
    coordinators: new Coordinators({ ...shared, replicas, heapBytesMax }),
    audit: log.audit,
    auditTopic: new AuditTopic({
      clock: systemClock,
      timers: systemTimers,
      staticConfig,
      client,
      calls,
      replicas,
      log,
      logger,
    }),
    telemetry: new ClientTelemetry({
      image,
      monotonicMs,
      bytesMax: () => config.broker.telemetryMaxBytes,
    }),
    quotas: new ClientQuotas({
      clientWindows: staticConfig.quotaWindows,
      controllerWindows: staticConfig.controllerQuotaWindows,
    }),
    failovers: new Failovers(systemTimers),
    fetchSessions: new FetchSessions({
      slots: () => config.broker.fetchSessionsMax,
      random: Math.random,
    }),
    largeBatches: new LargeBatches(systemTimers),
    time: new ClusterTime(systemClock),
    brokers,
    grpc,
  }
}
