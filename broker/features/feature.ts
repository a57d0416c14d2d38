// What a feature brings to a node, and what the node offers to it. The core knows these interfaces,
// and no feature's name. Types only.

import type { Logger } from '@samsa/base/logger'
import type { Controller } from '@samsa/controller/controller'
import type { MetadataImage } from '@samsa/controller/image'
import type { ReplicaTarget } from '@samsa/controller/replication/replica-targets'
import type { BrokerConfig } from '../config/broker-config.ts'
import type { CatalogEntry, ListenerProtocol } from '../config/catalog.ts'
import type { TopicConfig } from '../config/topic-configs.ts'
import type { ProtocolServer } from '../network/protocol-server.ts'
import type { LargeBatches } from '../partition/decompression-thread/large-batches.ts'
import type { AppendedOnce, AppendOnceRequest } from '../partition/io/append-once.ts'
import type { ClientAppendsOptions } from '../partition/io/client-appends.ts'
import type { PartitionTiering } from '../partition/replica/partition-context.ts'
import type { ReplicaManager } from '../partition/replica/replica-manager.ts'
import type { Producer } from '../peer/gateway/producer.ts'
import type { Gateway } from '../peer/gateway/service.ts'
import type { ApiService } from '../protocols/grpc/calls/methods.ts'
import type { AdminOperation } from '../protocols/kafka/admin/operation.ts'
import type { BrokerServices } from '../protocols/shared/services.ts'
import type { NeededFrom, TieredRetention } from '../queues/backlog/finished.ts'
import type { Lengths } from '../queues/backlog/lengths.ts'
import type { PartitionReader } from '../queues/read/reader.ts'
import type { SharePartitionOptions } from '../queues/share-partition/share-partition.ts'
import type { MetricsRegistry } from '../runtime/prometheus.ts'

/**
 * A feature's declaration. Commands, the operator and the controller's thread load it too, so it
 * reaches the rest of its folder by `import()`.
 */
export interface Feature<Service extends FeatureService = FeatureService> extends CatalogEntry {
  readonly listeners?: readonly FeatureListener<Service>[]
  /** The gateway's services that it serves. The first message of another node opens the feature. */
  calls?(): Promise<Readonly<Record<string, { readonly name: string }>>>
  readonly adminOperations?: readonly AdminOperation<Service>[]
  /** The replicas that the controller adds to its topics as brokers join. */
  replicaTargets?(image: MetadataImage): readonly ReplicaTarget[]
  /** The returned function names the resource whose ACLs also apply to a topic, if there is one. */
  aclResources?(image: () => MetadataImage): (topic: string) => string | undefined
  /** For `samsa config check`: rejects if the first start of a broker would fail. Changes nothing. */
  checkFirstStart?(config: BrokerConfig, env: Environment | undefined): Promise<void>
  /** Lets remote storage decide between forced recoveries: the time of a rival's, or 0 if none. */
  claimRecovery?(config: BrokerConfig, claim: RecoveryClaim): Promise<number>
  /** Every broker creates the service before it opens its logs, so that must cost little. */
  loadService(): Promise<new (node: FeatureContext) => Service>
}

export interface RecoveryClaim {
  /** The cluster's name in the bucket. */
  readonly name: string
  /** Of the latest quorum that the recovery has seen; 0 for the cluster's first. */
  readonly seenAtMs: number
  /** Of the quorum to be founded; 0 only looks. */
  readonly recoveredAtMs: number
  /** The claim stays even if there is a rival. */
  readonly insists: boolean
}

export type Environment = Readonly<Record<string, string | undefined>>

export interface FeatureListener<Service> extends ListenerProtocol {
  /** Its consumers have classic groups with `protocol` as their assignor, whose offsets last. */
  readonly hasLastingGroups?: boolean
  /** A further port that clients derive from the listener's. It is opened if it is free. */
  sidePort?(port: number, config: BrokerConfig): number | null
  /** Called for the first connection. */
  server(service: Service): Promise<ProtocolServer>
  /** Awaited for each connection, which is closed if it rejects. */
  ready?(service: Service): Promise<unknown>
}

/** A feature on a running broker, which calls these methods in the order of this list. */
export interface FeatureService {
  /** At most one feature has it. */
  readonly remoteStorage?: RemoteStorage
  /** Is served beside the storage API. The logs are open. */
  grpcService?(): ApiService
  /** The broker is unfenced and restored. Clients can connect once all features have started. */
  start?(): Promise<void> | void
  /** Awaited before the first message of another node to any service of the gateway. */
  beforeCalls?(): Promise<void>
  /** Serves the feature's `calls` once it resolves. It must not wait for other nodes. */
  open?(): Promise<unknown>
  /** Called for each append of a client. Throws a BrokerError if the topic is closed to it. */
  checkTopic?(topic: string): void
  /** Checks a batch for a topic that demands schemas. At most one feature has it. */
  readonly checkSchemas?: NonNullable<ClientAppendsOptions['checkSchemas']>
  /** Exactly one feature has it. */
  readonly acknowledgeWithReport?: BrokerServices['acknowledgeWithReport']
  /** Exactly one feature has it. */
  readonly fillTable?: BrokerServices['fillTable']
  readonly onPurged?: NonNullable<SharePartitionOptions['onPurged']>
  /** Asked by the retention of the topics that its config's `keepsTopic` names. */
  readonly neededFrom?: NeededFrom
  /** The reason why /readyz fails; null if it has none. */
  notReady?(): string | null
  /** The node is about to hand over its leaderships, and can still write. */
  drain?(): Promise<void>
  /** The listeners are closed, and the logs are still open. */
  close?(): Promise<void>
}

/** Keeps logs beyond the disks (KIP-405). */
export interface RemoteStorage extends TieredRetention {
  readonly partitions: PartitionTiering
  /** Runs before any feature starts. Resolves with what was restored and lost, in sentences. */
  restore(): Promise<readonly string[]>
  /** The logs are closed. */
  close(): Promise<void>
}

export interface FeatureServices extends BrokerServices {
  /** Appends a batch of the node itself to any partition, through its leader. */
  readonly appendOnce: (request: AppendOnceRequest) => Promise<AppendedOnce>
  readonly lengths: Lengths
}

/** With these a feature calls other nodes, and writes to and reads from any partition. */
export interface LoadedGateway {
  readonly gateway: Gateway
  readonly producer: Producer
  readonly reader: PartitionReader
}

export interface FeatureContext {
  readonly nodeId: number
  readonly incarnationId: string
  readonly heapBytesMax: number
  readonly config: () => BrokerConfig
  readonly topicConfig: (topic: string) => TopicConfig
  readonly metadata: () => MetadataImage
  readonly controller: Controller
  readonly largeBatches: LargeBatches
  /** Where a feature registers its metrics. */
  readonly registry: MetricsRegistry
  readonly logger: Logger
  readonly brokerEpoch: () => number
  /** Whether the metadata has the registration of this process. */
  readonly isRegistered: () => boolean
  /** A time that the cluster has surely reached, whatever this node's clock says. */
  readonly reachedMs: () => number
  /** Stops the node. */
  readonly onFault: (error: Error) => void
  /** The service of a feature that stands above this one in the table. */
  readonly serviceOf: <Service extends FeatureService>(feature: Feature<Service>) => Service
  /** These three throw until the logs are open. */
  readonly replicas: () => ReplicaManager
  readonly services: () => FeatureServices
  readonly loadGateway: () => Promise<LoadedGateway>
}
