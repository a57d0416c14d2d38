// Share groups at this broker, under Kafka's names in the help texts (the MBeans ShareGroupMetrics,
// SharePartitionMetrics and ShareSessionCache of kafka.server, and the coordinators' metrics).
// Read when they are scraped.

import type { Group } from '../../coordinator/group/group.ts'
import type { LedShareState } from '../../coordinator/share/led-share-state.ts'
import { countersIn, gaugesIn, type MetricsRegistry } from '../../runtime/prometheus.ts'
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
  const gauge = (name: string, help: string, read: () => number) =>
    gaugesIn(registry)(`samsa_share_${name}`, help, read)
  const counter = (name: string, help: string, read: () => number) =>
    countersIn(registry)(`samsa_share_${name}_total`, help, read)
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
  countersIn(registry)(
    'samsa_share_acknowledged_records_total',
    'RecordAcknowledgementsPerSec: records by what members said of them.',
    ['type'],
    () => metrics.acknowledgedRecords,
  )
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
  const counter = (name: string, field: keyof GroupCounts, help: string) =>
    countersIn(registry)(`samsa_share_${name}_total`, help, ['group'], function* () {
      // A series begins at 0, or a rate would miss its first events.
      for (const { key } of shared.all()) yield [key.groupId, 0]
      for (const [group, counts] of shared.metrics.groups) yield [group, counts[field]]
    })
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
  countersIn(registry)(
    'samsa_share_rebalances_total',
    'share-group-rebalance-count: changes of the members or topics of a group.',
    ['group'],
    function* () {
      for (const group of [...groups.all()].flatMap((led) => [...led.groups()])) {
        if (group.type === 'share') yield [group.groupId, group.groupEpoch]
      }
    },
  )
  gaugesIn(registry)(
    'samsa_share_state_pruned_offset',
    'last-pruned-offset: the offset before which __share_group_state was last deleted.',
    ['partition'],
    function* () {
      for (const { pruned } of states.all()) {
        if (pruned.offset > 0) yield [pruned.partition, pruned.offset]
      }
    },
  )
}

/** Aggregated by group and topic: a series per partition would be too many. */
function registerInFlight(registry: MetricsRegistry, shared: SharePartitions): void {
  const gauge = (name: string, help: string, read: (partition: SharePartition) => number) =>
    gaugesIn(registry)(`samsa_share_${name}`, help, ['group', 'topic'], function* () {
      for (const one of shared.all()) yield [one.key.groupId, one.topic, read(one)]
    })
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
