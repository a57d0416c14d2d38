// Connects the share partitions of a broker to its replicas, the store of their state, and the
// configs of their groups.

import { shareVersion } from '@samsa/controller/features'
import { configOverrides, type MetadataImage } from '@samsa/controller/image'
import { shareStateTopic } from '@samsa/controller/topic-names'
import type { Logger } from '@samsa/proto/logger'
import type { BrokerConfig } from '../config/broker-config.ts'
import type { CurrentConfig } from '../config/current-config.ts'
import type { Overrides } from '../config/layers.ts'
import { type ShareGroupSettings, shareGroupSettings } from '../config/share-groups.ts'
import type { Persister } from '../coordinator/share/persister.ts'
import { heapBytesMax } from '../node/heap-limit.ts'
import type { LookUps } from '../partition/io/look-up.ts'
import type { ReplicaManager } from '../partition/replica/replica-manager.ts'
import type { BrokerClients } from '../peer/broker-clients.ts'
import type { ControllerClient } from '../peer/controller-client.ts'
import type { GrpcServer } from '../peer/grpc-server.ts'
import { serveShareCountPeers } from '../peer/share-count-peers.ts'
import {
  type SettleShares,
  type Shares,
  serveShareLeaderPeers,
  settleSharesBy,
} from '../peer/share-leader-peers.ts'
import type { Services } from '../protocols/kafka/services.ts'
import type { DeadLetterTopics } from '../queues/share-partition/dead-letters/letter-writer.ts'
import {
  SharePartitions,
  type SharePartitionsOptions,
} from '../queues/share-partition/share-partitions.ts'
import { systemClock, systemTimers } from '../runtime/system-time.ts'
import { countSharesHere } from './share-counts.ts'

export interface SharePartitionsWiring {
  readonly image: () => MetadataImage
  readonly replicas: ReplicaManager
  readonly lookUps: LookUps
  readonly persister: Persister
  readonly createState: SharePartitionsOptions['createState']
  readonly deadLetters: DeadLetterTopics
  readonly logger: Logger
}

export function makeSharePartitions(
  config: CurrentConfig,
  { image, replicas, lookUps, persister, createState, deadLetters, logger }: SharePartitionsWiring,
): SharePartitions {
  const settings = new KnownSettings()
  return new SharePartitions({
    persister,
    replicas,
    lookUps,
    deadLetters,
    createState,
    // V8's own limit, which follows NODE_OPTIONS, is exact enough here.
    heapBytesMax: heapBytesMax(''),
    isQueue: ({ groupId, topicId }) => image().queuesByGroup.get(groupId)?.topicId === topicId,
    stateBytesMax: () => {
      const { maxMessageBytes, segmentBytes } = config.topic(shareStateTopic)
      return Math.min(maxMessageBytes, segmentBytes)
    },
    settings: (groupId) => settings.of(groupId, config.broker, image()),
    queue: (topic) => config.topic(topic).queue,
    sessionsMax: () => config.broker.shareGroups.maxShareSessions,
    clock: systemClock,
    timers: systemTimers,
    onRefused: ({ groupId, topicId, partition }, error) => {
      const topic = image().topicsById.get(topicId)?.name ?? topicId
      const fields = { groupId, topic, partition, error }
      logger.warn(fields, 'a share group gets nothing of a partition: its state is not there')
    },
  })
}

export interface SettleSharesWiring extends Pick<SharePartitionsWiring, 'image'> {
  readonly nodeId: number
  readonly brokers: BrokerClients
  readonly sharePartitions: SharePartitions
}

export function makeSettleShares(options: SettleSharesWiring): SettleShares {
  const { nodeId, brokers, image, sharePartitions } = options
  return settleSharesBy({
    nodeId,
    brokers,
    here: (shares) => settle(shares, image(), sharePartitions),
  })
}

/** Answers other brokers. */
export function serveShareLeaders(services: Services, server: GrpcServer): void {
  const { sharePartitions } = services
  serveShareCountPeers(server, countSharesHere(services))
  serveShareLeaderPeers(server, (shares) => settle(shares, services.metadata(), sharePartitions))
}

async function settle(
  { groupId, topicId, partitions }: Shares,
  { topicsById }: MetadataImage,
  sharePartitions: SharePartitions,
): Promise<void> {
  const topic = topicsById.get(topicId)
  if (topic !== undefined) await sharePartitions.settle(groupId, topic, partitions)
}

/**
 * Closes all share partitions when share.version is turned off. Returns a function that also closes
 * them, for the shutdown of the broker.
 */
export function followShareVersion(
  client: Pick<ControllerClient, 'subscribe'>,
  sharePartitions: SharePartitions,
): () => Promise<void> {
  const unsubscribe = client.subscribe(({ features }, { featuresChanged }) => {
    if (featuresChanged && (features.get(shareVersion.name) ?? 0) < 1) sharePartitions.close()
  })
  return async () => {
    unsubscribe()
    sharePartitions.close()
  }
}

/** Caches the settings of groups: a fetch needs them for each partition, and they change rarely. */
class KnownSettings {
  readonly #known = new WeakMap<
    Overrides,
    { readonly broker: BrokerConfig; readonly settings: ShareGroupSettings }
  >()
  /** Saves the look-up of the overrides, which builds and hashes a string. */
  #last: LastSettings | null = null

  of(groupId: string, broker: BrokerConfig, image: MetadataImage): ShareGroupSettings {
    const last = this.#last
    if (last?.image === image && last.broker === broker && last.groupId === groupId)
      return last.settings
    const settings = this.#resolve(broker, configOverrides(image, 'group', groupId))
    this.#last = { groupId, broker, image, settings }
    return settings
  }

  #resolve(broker: BrokerConfig, overrides: Overrides): ShareGroupSettings {
    const known = this.#known.get(overrides)
    if (known?.broker === broker) return known.settings
    const settings = shareGroupSettings(broker, overrides)
    this.#known.set(overrides, { broker, settings })
    return settings
  }
}

interface LastSettings {
  readonly groupId: string
  readonly broker: BrokerConfig
  readonly image: MetadataImage
  readonly settings: ShareGroupSettings
}
