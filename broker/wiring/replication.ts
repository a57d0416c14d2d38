// Connects the replicas of a broker with those of others: the replica manager, the links to
// leaders, and the service for followers.

import type { Logger } from '@samsa/base/logger'
import type { MetadataDelta, MetadataImage } from '@samsa/controller/image'
import type { NodeCredentials } from '@samsa/proto/grpc/credentials'
import type { CurrentConfig } from '../config/current-config.ts'
import type { LogManager } from '../log/log-manager.ts'
import {
  DirectoryAssignments,
  type DirectoryAssignmentsOptions,
} from '../partition/replica/directory-assignments.ts'
import { type EpochRaiserOptions, epochRaiser } from '../partition/replica/other-recovery.ts'
import { ReplicaManager, type ReplicaManagerOptions } from '../partition/replica/replica-manager.ts'
import { Scrubber } from '../partition/replica/scrubber.ts'
import type { Failovers } from '../peer/failovers.ts'
import { GrpcJsCall } from '../peer/grpc-js-call.ts'
import type { GrpcServer } from '../peer/grpc-server.ts'
import { ReplicationClient, type ReplicationClientOptions } from '../peer/replication-client.ts'
import { ReplicationServer } from '../peer/replication-server.ts'
import { systemClock } from '../runtime/system-time.ts'
import { YoungMemory } from '../runtime/young-memory.ts'

type FromNode =
  | 'nodeId'
  | 'image'
  | 'brokerEpoch'
  | 'isRegistered'
  | 'alterPartition'
  | 'inContact'
  | 'untilSure'
  | 'timers'
  | 'leadership'
  | 'tiering'
  | 'closedTopics'

export interface ReplicationOptions extends Pick<ReplicaManagerOptions, FromNode> {
  readonly logs: LogManager
  readonly config: CurrentConfig
  readonly grpc: GrpcServer
  readonly failovers: Failovers
  readonly logger: Logger
  readonly secure: ReplicationClientOptions['secure']
  readonly credentials: NodeCredentials
  readonly assignDirectories: DirectoryAssignmentsOptions['assign']
  readonly raiseLeaderEpoch: EpochRaiserOptions['raiseLeaderEpoch']
}

export class Replication {
  readonly replicas: ReplicaManager
  readonly #links: ReplicationClient
  readonly #service: ReplicationServer
  readonly #scrubber: Scrubber
  readonly #directories: DirectoryAssignments

  constructor(options: ReplicationOptions) {
    const { nodeId, image, brokerEpoch, logger, config } = options
    const time = { clock: systemClock, timers: options.timers }
    const shared = { nodeId, image, brokerEpoch, logger, ...time }
    const memory = new YoungMemory()
    this.#links = new ReplicationClient({
      ...shared,
      secure: options.secure,
      failovers: options.failovers,
      openStream: config.broker.followsByGrpcJs
        ? (address, leaderId) => new GrpcJsCall(address, options.credentials(leaderId))
        : undefined,
      memory,
      throttledRate: () => config.broker.followerReplicationThrottledRate,
      throttledReplicas: (topic) => config.topic(topic).followerThrottledReplicas,
    })
    this.replicas = new ReplicaManager({
      ...shared,
      logs: options.logs,
      topicConfig: (topic) => config.topic(topic),
      lagTimeMaxMs: () => config.broker.replicaLagTimeMaxMs,
      isRegistered: options.isRegistered,
      alterPartition: options.alterPartition,
      inContact: options.inContact,
      untilSure: options.untilSure,
      leadership: options.leadership,
      tiering: options.tiering,
      closedTopics: options.closedTopics,
      raiseEpoch: epochRaiser({ ...shared, raiseLeaderEpoch: options.raiseLeaderEpoch }),
      links: this.#links,
    })
    this.#service = new ReplicationServer({
      ...shared,
      memory,
      unacknowledgedBytesMax: config.broker.memory.followerBytes,
      replicas: this.replicas,
      hasFollowerReads: Boolean(config.broker.replicaSelectorClass),
      isNode: (call, brokerId) => options.grpc.isNode(call, brokerId),
      throttledRate: () => config.broker.leaderReplicationThrottledRate,
      throttledReplicas: (topic) => config.topic(topic).leaderThrottledReplicas,
    })
    this.#scrubber = new Scrubber({
      partitions: () => this.replicas.all(),
      timers: options.timers,
      logger,
      metrics: this.replicas.metrics,
      bytesPerSecond: () => config.broker.logScrubBytesPerSecond,
      onDamage: (partition, error) => this.replicas.onDamage(partition, error),
    })
    this.#scrubber.start()
    this.#service.addTo(options.grpc)
    this.#directories = new DirectoryAssignments({
      ...shared,
      partitions: () => this.replicas.all(),
      givesUp: (partition) => this.replicas.givesUp(partition),
      logChangeCount: () => this.replicas.logChangeCount,
      assign: options.assignDirectories,
    })
    options.logs.onMoved(() => this.#directories.reportNow())
  }

  onMetadata(image: MetadataImage, delta: MetadataDelta): void {
    this.replicas.apply(image, delta)
    this.#links.onMetadata(delta)
  }

  /**
   * Disconnects the followers, which then find another leader; this broker continues to follow
   * others.
   */
  closeService(): void {
    this.#service.close()
  }

  async close(): Promise<void> {
    this.#directories.close()
    await this.#scrubber.close()
    this.#service.close()
    await this.replicas.close()
    this.#links.close()
  }
}
