// Share groups at this broker, under Kafka's names in the help texts (the MBeans ShareGroupMetrics,
// SharePartitionMetrics and ShareSessionCache of kafka.server, and the coordinators' metrics).
// Read when they are scraped.

import type { Group } from '../../coordinator/group/group.ts'
import type { LedShareState } from '../../coordinator/share/led-share-state.ts'
import { Counter, Gauge, type MetricsRegistry } from '../../runtime/prometheus.ts'
import type { GroupCounts } from './share-metrics.ts'
import type { SharePartition } from './share-partition.ts'
import type { SharePartitions } from './share-partitions.ts'

const minuteMs = 60_000

export function registerShareGroupMetrics(
  registry: MetricsRegistry,
  shared: SharePartitions,
  monotonicMs: () => number,
): void {
  const { metrics, sessions } = shared
  const registers = [registry]
  const gauge = (name: string, help: string, read: () => number) => {
    const metric: InstanceType<typeof Gauge> = new Gauge({
      name: `samsa_share_${name}`,
      help,
      registers,
      collect: () => metric.set(read()),
    })
  }
  const counter = (name: string, help: string, read: () => number) => {
    const metric: InstanceType<typeof Counter> = new Counter({
      name: `samsa_share_${name}_total`,
      help,
      registers,
      collect: () => {
        metric.reset()
        metric.inc(read())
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
  gauge('waiting_fetches', 'Fetches that wait for records.', () => {
    return new Set([...shared.all()].flatMap(({ waiting }) => [...waiting.all])).size
  })
  counter(
    'empty_fetches',
    'DelayedShareFetchMetrics ExpiresPerSec: fetches that ended without records.',
    () => metrics.emptyFetches,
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
  gauge(
    'state_write_seconds_max',
    'write-latency-max: the longest recent write.',
    longestWrite(shared, monotonicMs),
  )
  registerAcknowledgements(registry, shared)
  registerGroupCounts(registry, shared)
  registerInFlight(registry, shared)
}

/**
 * The longest recent write in seconds. Kept for at least a minute, so that every scraper sees it.
 */
function longestWrite({ metrics }: SharePartitions, monotonicMs: () => number): () => number {
  let [beforeMs, sinceMs] = [0, monotonicMs()]
  return () => {
    if (monotonicMs() - sinceMs >= minuteMs) {
      beforeMs = metrics.writeMsMax
      metrics.writeMsMax = 0
      sinceMs = monotonicMs()
    }
    return Math.max(beforeMs, metrics.writeMsMax) / 1000
  }
}

function registerGroupCounts(registry: MetricsRegistry, shared: SharePartitions): void {
  const counter = (name: string, field: keyof GroupCounts, help: string) => {
    const gauge: InstanceType<typeof Counter<'group'>> = new Counter({
      name: `samsa_share_${name}_total`,
      help,
      labelNames: ['group'] as const,
      registers: [registry],
      collect: () => {
        gauge.reset()
        // A series begins at 0, or a rate would miss its first events.
        for (const { key } of shared.all()) gauge.inc({ group: key.groupId }, 0)
        for (const [group, counts] of shared.metrics.groups) gauge.inc({ group }, counts[field])
      },
    })
  }
  counter(
    'lock_timeouts',
    'expiredLocks',
    'AcquisitionLockTimeoutPerSec: records that were held for too long.',
  )
  counter(
    'dead_letters',
    'deadLetters',
    'DeadLetterQueueRecordCount: dead letters that are committed.',
  )
  counter(
    'dead_letter_writes',
    'deadLetterWrites',
    'DeadLetterQueueTotalProduceRequestsPerSec: attempts to write a batch of them.',
  )
  counter(
    'dead_letter_failures',
    'failedDeadLetterWrites',
    'DeadLetterQueueFailedProduceRequestsPerSec: batches of them that have to wait.',
  )
}

/** The partitions of the group and share coordinators that this broker leads. */
export interface LedCoordinators {
  readonly groups: { all(): Iterable<{ groups(): Iterable<Group> }> }
  readonly states: { all(): Iterable<Pick<LedShareState, 'pruned'>> }
}

export function registerShareCoordinatorMetrics(
  registry: MetricsRegistry,
  { groups, states }: LedCoordinators,
): void {
  const rebalances: InstanceType<typeof Counter<'group'>> = new Counter({
    name: 'samsa_share_rebalances_total',
    help: 'share-group-rebalance-count: changes of the members or topics of a group.',
    labelNames: ['group'] as const,
    registers: [registry],
    collect: () => {
      rebalances.reset()
      for (const group of [...groups.all()].flatMap((led) => [...led.groups()])) {
        if (group.type === 'share') rebalances.inc({ group: group.groupId }, group.groupEpoch)
      }
    },
  })
  const pruned: InstanceType<typeof Gauge<'partition'>> = new Gauge({
    name: 'samsa_share_state_pruned_offset',
    help: 'last-pruned-offset: the offset before which __share_group_state was last deleted.',
    labelNames: ['partition'] as const,
    registers: [registry],
    collect: () => {
      pruned.reset()
      for (const led of states.all()) {
        const { partition, offset } = led.pruned
        if (offset > 0) pruned.set({ partition }, offset)
      }
    },
  })
}

function registerAcknowledgements(registry: MetricsRegistry, { metrics }: SharePartitions): void {
  const gauge: InstanceType<typeof Counter<'type'>> = new Counter({
    name: 'samsa_share_acknowledged_records_total',
    help: 'RecordAcknowledgementsPerSec: records by what members said of them.',
    labelNames: ['type'] as const,
    registers: [registry],
    collect: () => {
      gauge.reset()
      for (const [type, count] of metrics.acknowledgedRecords) gauge.inc({ type }, count)
    },
  })
}

/** Aggregated by group and topic: a series per partition would be too many. */
function registerInFlight(registry: MetricsRegistry, shared: SharePartitions): void {
  const gauge = (name: string, help: string, read: (partition: SharePartition) => number) => {
    const metric: InstanceType<typeof Gauge<'group' | 'topic'>> = new Gauge({
      name: `samsa_share_${name}`,
      help,
      labelNames: ['group', 'topic'] as const,
      registers: [registry],
      collect: () => {
        metric.reset()
        for (const partition of shared.all()) {
          const { key, topic } = partition
          metric.inc({ group: key.groupId, topic }, read(partition))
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
    ({ deliveries }) => deliveries?.size ?? 0,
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
