// Metrics of the cluster according to this node, and of its controller if it has one, named after
// Kafka's (ActiveControllerCount, ActiveBrokerCount, FencedBrokerCount, ...). Read when they are
// scraped.

import { isUpgradeFinalized } from '@samsa/controller/features'
import type { MetadataImage } from '@samsa/controller/image'
import { gaugesIn, type MetricsRegistry } from '../runtime/prometheus.ts'

export interface ClusterMetricsSources {
  readonly client: { image(): MetadataImage }
  /** Null if the node has no controller. */
  readonly controller: ControllerMetricsSource | null
}

export interface ControllerMetricsSource {
  status(): Promise<ControllerStats | null>
}

interface ControllerStats {
  readonly isActive: boolean
  readonly epoch: number
  readonly highWatermark: number
  readonly voterCount: number
  readonly connectedBrokers: number
  readonly followers: number
  readonly sessionTimeoutMs: number
  readonly electionTimeoutMs: number
  readonly slowBrokerFencings: number
  readonly damageCount: number
  readonly eventLoopDelayMaxMs: number
}

export function registerClusterMetrics(
  registry: MetricsRegistry,
  { client, controller }: ClusterMetricsSources,
): void {
  const gauge = gaugesIn(registry)
  const brokers = () => [...client.image().brokers.values()]
  const status = controller === null ? null : sharedStatus(controller)
  // Not from the metadata, which still names the last active controller when the quorum is lost.
  gauge('samsa_active_controller_count', '1 where this node is the active controller.', async () =>
    (await status?.())?.isActive === true ? 1 : 0,
  )
  gauge('samsa_active_broker_count', 'Brokers that are registered and not fenced.', () => {
    return brokers().filter(({ fenced }) => !fenced).length
  })
  gauge('samsa_fenced_broker_count', 'Brokers that are registered and fenced.', () => {
    return brokers().filter(({ fenced }) => fenced).length
  })
  gauge('samsa_controlled_shutdown_broker_count', 'Brokers that are about to stop.', () => {
    return brokers().filter(({ inControlledShutdown }) => inControlledShutdown).length
  })
  gauge(
    'samsa_metadata_applied_offset',
    'The last metadata record that this node has applied.',
    () => client.image().offset,
  )
  gauge('samsa_upgrade_finalized', '0 while the nodes can go back to the previous release.', () =>
    Number(isUpgradeFinalized(client.image())),
  )
  gauge('samsa_global_topic_count', 'Topics of the cluster.', () => client.image().topicsById.size)
  gauge('samsa_global_partition_count', 'Partitions of the cluster.', () => {
    return sum(client.image(), ({ partitions }) => partitions.length)
  })
  gauge('samsa_offline_partitions_count', 'Partitions of the cluster without a leader.', () => {
    return sum(
      client.image(),
      ({ partitions }) => partitions.filter(({ leader }) => leader < 0).length,
    )
  })
  if (status !== null) registerController(registry, status)
}

function sum(
  image: MetadataImage,
  of: (topic: { readonly partitions: readonly { readonly leader: number }[] }) => number,
): number {
  let total = 0
  for (const topic of image.topicsById.values()) total += of(topic)
  return total
}

type StatusOf = ControllerMetricsSource['status']

/** One request to the controller's thread per scrape: all metrics are collected together. */
function sharedStatus(controller: ControllerMetricsSource): StatusOf {
  let pending: Promise<ControllerStats | null> | null = null
  return () => {
    pending ??= controller.status().finally(() => {
      pending = null
    })
    return pending
  }
}

function registerController(registry: MetricsRegistry, statusOf: StatusOf): void {
  const gauge = (name: string, help: string, read: (status: ControllerStats) => number) => {
    let last = 0
    gaugesIn(registry)(name, help, async () => {
      const status = await statusOf()
      if (status !== null) last = read(status)
      return last
    })
  }
  gauge('samsa_controller_epoch', 'The epoch of the leader of the controller quorum.', (status) => {
    return status.epoch
  })
  gauge(
    'samsa_controller_high_watermark',
    'What is committed in the metadata log, as far as this controller knows.',
    (status) => status.highWatermark,
  )
  gauge('samsa_controller_voter_count', 'Voters of the controller quorum.', (status) => {
    return status.voterCount
  })
  gauge(
    'samsa_controller_broker_session_count',
    'Brokers with an open session at this controller.',
    (status) => status.connectedBrokers,
  )
  gauge(
    'samsa_controller_broker_session_timeout_seconds',
    'How long a broker may be silent; it grows for a while after a live broker was fenced.',
    (status) => status.sessionTimeoutMs / 1000,
  )
  gauge(
    'samsa_controller_election_timeout_seconds',
    'How long a controller may be silent; it grows for a while after a live one was given up.',
    (status) => status.electionTimeoutMs / 1000,
  )
  gauge(
    'samsa_controller_slow_broker_fencing_count',
    'How often this controller fenced a broker that was only slow, since the start.',
    (status) => status.slowBrokerFencings,
  )
  gauge(
    'samsa_controller_follower_count',
    'Nodes that follow the metadata of this controller.',
    (status) => status.followers,
  )
  gauge(
    'samsa_controller_damaged_log_count',
    'How often the metadata log was found damaged, and healed from the others, since the start.',
    (status) => status.damageCount,
  )
  gauge(
    'samsa_controller_event_loop_delay_max_seconds',
    "How late the controller's event loop was at most, since the last scrape.",
    (status) => status.eventLoopDelayMaxMs / 1000,
  )
}
