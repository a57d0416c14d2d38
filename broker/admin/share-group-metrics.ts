// Share groups at this broker, under Kafka's names in the help texts (the MBeans ShareGroupMetrics,
// SharePartitionMetrics and ShareSessionCache of kafka.server). Owns nothing; reads it off when
// asked.

import type { SharePartition } from '../share-partition/share-partition.ts'
import type { SharePartitions } from '../share-partition/share-partitions.ts'
import { Counter, Gauge, type MetricsRegistry } from './prometheus.ts'

export function registerShareGroupMetrics(
  registry: MetricsRegistry,
  shared: SharePartitions,
): void {
  const { metrics, sessions } = shared
  const registers = [registry]
  const gauge = (name: string, help: string, read: () => number) => {
    const made: InstanceType<typeof Gauge> = new Gauge({
      name: `samsa_share_${name}`,
      help,
      registers,
      collect: () => made.set(read()),
    })
  }
  const counter = (name: string, help: string, read: () => number) => {
    const made: InstanceType<typeof Counter> = new Counter({
      name: `samsa_share_${name}_total`,
      help,
      registers,
      collect: () => {
        made.reset()
        made.inc(read())
      },
    })
  }
  gauge('sessions', 'ShareSessionsCount: members that fetch here.', () => sessions.count)
  gauge(
    'session_partitions',
    'SharePartitionsCount: partitions of all share sessions.',
    () => sessions.partitionCount,
  )
  gauge('partitions', 'Share partitions that this broker leads.', () => shared.count)
  counter(
    'session_evictions',
    'ShareSessionEvictionsPerSec: sessions that ended with their connections.',
    () => metrics.evictedSessions,
  )
  counter(
    'lock_timeouts',
    'AcquisitionLockTimeoutPerSec: records that were held for too long.',
    () => metrics.expiredLocks,
  )
  counter(
    'dead_letters',
    'DeadLetterQueueRecordCount: dead letters that are committed.',
    () => metrics.deadLetters,
  )
  counter(
    'dead_letter_failures',
    'DeadLetterQueueFailedProduceRequestsPerSec: batches of them that have to wait.',
    () => metrics.failedDeadLetterWrites,
  )
  counter('acquired_records', 'Records given to members.', () => metrics.acquiredRecords)
  counter('partition_loads', 'Share partitions taken over.', () => metrics.loads)
  counter(
    'partition_load_seconds',
    'PartitionLoadTimeMs: what that took in all.',
    () => metrics.loadMs / 1000,
  )
  counter('state_writes', 'write-total: writes of share state.', () => metrics.writes)
  counter('state_write_seconds', 'write-latency: their time.', () => metrics.writeMs / 1000)
  counter('state_write_failures', 'Failed writes of share state.', () => metrics.failedWrites)
  registerAcknowledgements(registry, shared)
  registerInFlight(registry, shared)
}

function registerAcknowledgements(registry: MetricsRegistry, { metrics }: SharePartitions): void {
  const made: InstanceType<typeof Counter<'type'>> = new Counter({
    name: 'samsa_share_acknowledged_records_total',
    help: 'RecordAcknowledgementsPerSec: records by what members said of them.',
    labelNames: ['type'] as const,
    registers: [registry],
    collect: () => {
      made.reset()
      for (const [type, count] of metrics.acknowledgedRecords) made.inc({ type }, count)
    },
  })
}

/** Of a group's partitions of a topic together: one series for each would be too many. */
function registerInFlight(registry: MetricsRegistry, shared: SharePartitions): void {
  const gauge = (name: string, help: string, read: (partition: SharePartition) => number) => {
    const made: InstanceType<typeof Gauge<'group' | 'topic'>> = new Gauge({
      name: `samsa_share_${name}`,
      help,
      labelNames: ['group', 'topic'] as const,
      registers: [registry],
      collect: () => {
        made.reset()
        for (const partition of shared.all()) {
          const { key, topic } = partition
          made.inc({ group: key.groupId, topic }, read(partition))
        }
      },
    })
  }
  gauge(
    'in_flight_records',
    'InFlightMessageCount: records that members have, or that are to be delivered again.',
    ({ deliveries }) => deliveries?.locks ?? 0,
  )
  gauge(
    'in_flight_batches',
    'InFlightBatchCount: ranges of records that are kept apart.',
    ({ deliveries }) => deliveries?.runs.length ?? 0,
  )
  gauge(
    'delayed_records',
    'RedeliveryDelayedRecordCount: released records that wait for their next delivery.',
    ({ deliveries }) => deliveries?.delayed ?? 0,
  )
  gauge(
    'archiving_records',
    'Records that wait for their dead letters to be committed.',
    ({ deliveries }) => deliveries?.archiving ?? 0,
  )
}
