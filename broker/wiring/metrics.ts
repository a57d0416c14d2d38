// Registers the metrics of a broker's parts.

import { registerQuotaMetrics } from '../access/quota/metrics.ts'
import { registerGroupLag } from '../coordinator/group/group-lag.ts'
import { registerGroupMetrics } from '../coordinator/group/metrics.ts'
import { sharedTopics } from '../coordinator/group/share/shared-topics.ts'
import { registerLogMetrics } from '../log/metrics.ts'
import { registerNetworkMetrics } from '../network/metrics.ts'
import type { NetworkServer } from '../network/server.ts'
import { registerPartitionMetrics } from '../partition/metrics.ts'
import { registerReplicaMetrics } from '../partition/replica/metrics.ts'
import { registerFetchSessionMetrics } from '../protocols/kafka/fetch-sessions/metrics.ts'
import type { Services } from '../protocols/kafka/services.ts'
import { shareLags } from '../protocols/shared/share-lags.ts'
import {
  registerShareCoordinatorMetrics,
  registerShareGroupMetrics,
} from '../queues/share-partition/metrics.ts'
import { registerMemoryMetrics } from '../runtime/memory-metrics.ts'
import { gaugesIn, type Sample } from '../runtime/prometheus.ts'
import { systemClock, systemTimers } from '../runtime/system-time.ts'
import type { BrokerParts } from './parts.ts'

export function registerBrokerMetrics(
  parts: BrokerParts,
  services: Services,
  server: NetworkServer,
): void {
  const { registry, image } = parts
  const { replicas, groups, transactions, shareCoordinator } = services
  registerFetchSessionMetrics(registry, parts.fetchSessions)
  registerGroupMetrics(registry, groups)
  registerShareCoordinatorMetrics(registry, { groups: groups.led, states: shareCoordinator.led })
  registerQuotaMetrics(registry, parts.quotas, systemClock.monotonicMs)
  registerNetworkMetrics(registry, server)
  registerLogMetrics(registry, replicas.logs)
  registerPartitionMetrics(registry, replicas)
  registerReplicaMetrics(registry, replicas)
  registerMemoryMetrics(registry, {
    ...groups.memory,
    transactional_ids: transactions.memory,
    producers: replicas.logs.producerMemory,
  })
  registerShareGroupMetrics(registry, services.sharePartitions, systemClock.monotonicMs)
  const shared = () =>
    [...groups.led.all()].flatMap((led) => sharedTopics([...led.groups()], image()))
  gaugesIn(registry)('samsa_share_group_paused', '1 for a paused share group.', ['group'], () =>
    [...new Set(shared().map(({ groupId }) => groupId))]
      .filter((group) => services.sharePartitions.settingsOf(group).limits?.isPaused)
      .map((group): Sample => [group, 1]),
  )
  registerGroupLag(registry, {
    committed: () => groups.committed(),
    shared,
    shareLags: (question) => shareLags(services, { ...question, withBacklog: true }),
    deadLetters: (groupId, topic) => services.groupCounts.deadLetters(groupId, topic),
    lags: (topic, positions) => services.groupCounts.lags(topic, positions),
    image,
    timers: systemTimers,
  })
}
