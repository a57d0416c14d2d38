// What the rooms below offer to all protocols; each protocol picks what it needs. Created in
// wiring/services.ts.

import type { Controller } from '@samsa/controller/controller'
import type { MetadataImage } from '@samsa/controller/image'
import type { Outcome } from '@samsa/controller/requests'
import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import type { Audit } from '../../access/audit/audit.ts'
import type { Authorizer } from '../../access/authorization/authorizer.ts'
import type { ClientQuotas } from '../../access/quota/client-quotas.ts'
import type { Admissions } from '../../access/security/admissions.ts'
import type { PasswordLogIn } from '../../access/security/password/log-in.ts'
import type { DelegationTokens } from '../../access/security/sasl/delegation-tokens.ts'
import type { LogIn } from '../../access/security/sasl/log-in.ts'
import type { BrokerConfig } from '../../config/broker-config.ts'
import type { TopicConfig } from '../../config/topic-configs.ts'
import type { GroupCoordinator } from '../../coordinator/group/group-coordinator.ts'
import type { ProducerIds } from '../../coordinator/producer-ids.ts'
import type { Persister } from '../../coordinator/share/persister.ts'
import type { ShareCoordinator } from '../../coordinator/share/share-coordinator.ts'
import type { TransactionCoordinator } from '../../coordinator/transaction/transaction-coordinator.ts'
import type { TransactionJoins } from '../../coordinator/transaction/transaction-joins.ts'
import type { UnreadBudget } from '../../network/unread.ts'
import type { ClientAppends } from '../../partition/io/client-appends.ts'
import type { LookUps } from '../../partition/io/look-up.ts'
import type { ReplicaManager } from '../../partition/replica/replica-manager.ts'
import type { EndOffsets } from '../../peer/end-offsets.ts'
import type { HeldTopics } from '../../queues/held/held-topics.ts'
import type { ReadCache } from '../../queues/read/cache.ts'
import type { GroupCounts } from '../../queues/share-groups/counts.ts'
import type { QueueReplicas } from '../../queues/share-groups/queue-replicas.ts'
import type { SettleShares } from '../../queues/share-groups/settle.ts'
import type {
  AcknowledgementBatch,
  JobReport,
} from '../../queues/share-partition/acknowledgements.ts'
import type { LoadOptions } from '../../queues/share-partition/load.ts'
import type { SharePartition } from '../../queues/share-partition/share-partition.ts'
import type { SharePartitions } from '../../queues/share-partition/share-partitions.ts'
import type { Clock, Timers } from '../../runtime/clock.ts'
import type { MatchPattern } from '../../runtime/pattern-thread/patterns.ts'
import type { TrafficMetrics } from './traffic-metrics.ts'

export interface BrokerServices {
  readonly nodeId: number
  /** This node's current configuration, with dynamic changes. */
  readonly config: () => BrokerConfig
  /**
   * A topic's current configs: its overrides over this node's defaults. Defaults for an unknown
   * topic.
   */
  topicConfig(topic: string): TopicConfig
  readonly metadata: () => MetadataImage
  readonly controller: Controller
  readonly replicas: ReplicaManager
  /** Appends records of clients to the partitions that this node leads. */
  readonly appends: ClientAppends
  /** Finds offsets by timestamp and log position. */
  readonly lookUps: LookUps
  /** Bounds what the node keeps of its reads. */
  readonly readCache: ReadCache
  /** Bounds what it has sent, and clients have not read. */
  readonly unread: UnreadBudget
  /** Gets the end offsets of a topic's partitions from their leaders. */
  readonly endOffsets: EndOffsets
  /** Processes expired records of a queue topic before a group's lag is reported. */
  readonly settleShares: SettleShares
  /** What groups have yet to do, as the leaders of their partitions count it. */
  readonly groupCounts: GroupCounts
  readonly matchPattern: MatchPattern
  readonly groups: GroupCoordinator
  readonly transactions: TransactionCoordinator
  readonly transactionJoins: TransactionJoins
  readonly shareCoordinator: ShareCoordinator
  /** Where the state of share partitions is kept. */
  readonly sharePersister: Persister
  /** Creates the state of a share partition, and its group, without a member. */
  readonly createShareState: LoadOptions['createState']
  /** Whether a group that is no share group has the id. */
  readonly isGroupIdTaken: (groupId: string) => Promise<boolean>
  readonly queueReplicas: QueueReplicas
  readonly producerIds: ProducerIds
  /** Null: no authorizer, everything is allowed. */
  readonly authorizer: () => Authorizer | null
  /** Records log-ins, refusals and changes. */
  readonly audit: Audit
  readonly delegationTokens: DelegationTokens
  /** The log-ins of connections on SASL listeners. */
  readonly logIn: LogIn
  /** The log-in of the other protocols. */
  readonly passwordLogIn: PasswordLogIn
  /** Ends connections whose log-in no longer holds. */
  readonly admissions: Admissions
  /** The share partitions led by this broker. */
  readonly sharePartitions: SharePartitions
  /** As `SharePartition.acknowledge` of a single record, once its worker's report is stored. */
  readonly acknowledgeWithReport: (
    partition: SharePartition,
    owner: number,
    batch: AcknowledgementBatch,
    report: JobReport,
  ) => Promise<KafkaErrorName | null>
  /**
   * Lets a topic's table take the records that are about to go. Resolves with the reason why it has
   * not, or null. `before` has offsets by partition; without it, all records go.
   */
  readonly fillTable: (
    topic: string,
    timeoutMs: number,
    before?: ReadonlyMap<number, number>,
  ) => Promise<Outcome | null>
  /** Delayed records that wait for delivery; null until the replicas exist. */
  held(): Pick<HeldTopics, 'find' | 'growthRefusal' | 'configRefusal'> | null
  /** Enforces client quotas. */
  readonly quotas: ClientQuotas
  readonly clock: Clock
  readonly timers: Timers
  readonly metrics: TrafficMetrics
}
