// The interface for requests to a Samsa cluster, used by steps and tests. Every call has a timeout,
// and rejects with an AdminError that says whether a retry can help.

import type { Acl } from '@samsa/kafka-client/access/acls'
import type { ScramCredential, ScramName } from '@samsa/kafka-client/access/users'
import type { BucketStatus } from '@samsa/kafka-client/bucket/status'
import type { Promotion } from '@samsa/kafka-client/mirror/promotion'
import type { MirrorSettings } from '@samsa/kafka-client/mirror/requests'
import type { MirrorStatus } from '@samsa/kafka-client/mirror/status'
import type { BrokerSizes } from '@samsa/kafka-client/nodes/log-dirs'
import type { Address } from '@samsa/proto/address'
import type { NodeBroker } from '@samsa/proto/node-brokers'
import type { PartitionFacts, QuorumFacts } from '../rollout/facts.ts'

export class AdminError extends Error {
  override readonly name = 'AdminError'
  /**
   * Kafka's name of the error; 'UNREACHABLE' for a retriable one, and for any failure that is not a
   * broker's error response, such as a timeout. For an ApiRequest: NOT_FOUND, INCOMPATIBLE,
   * REFUSED, or UNSUPPORTED if the cluster does not serve that API.
   */
  readonly code: string

  constructor(code: string, message: string, options?: ErrorOptions) {
    super(message, options)
    this.code = code
  }
}

export interface BrokerFacts extends NodeBroker {
  readonly isFenced: boolean
  readonly rack: string | null
}

export interface ClusterFacts {
  readonly clusterId: string
  readonly brokers: readonly BrokerFacts[]
  readonly quorum: QuorumFacts & {
    readonly voterDirectories: ReadonlyMap<number, string>
    /** The directories of the controllers that follow the quorum without a vote. */
    readonly observerDirectories: ReadonlyMap<number, string>
  }
  readonly partitions: readonly (PartitionFacts & { readonly leader: number })[]
  readonly reassigning: number
  /** The level of samsa.metadata.version. */
  readonly level: number
}

export interface TopicFacts {
  readonly topicId: string
  readonly partitions: readonly { readonly replicas: readonly number[] }[]
  /** Configs set for this topic, without replication throttles. */
  readonly config: Readonly<Record<string, string>>
}

export interface Reassignment {
  readonly topic: string
  readonly partition: number
  readonly replicas: readonly number[]
}

export interface ScramChange {
  readonly set: readonly ScramCredential[]
  readonly remove: readonly ScramName[]
}

export type BrokerDisks = Pick<BrokerSizes, 'disks' | 'failedDirs'>

export interface ApiRequest {
  /** RabbitMQ's management API, or Confluent's for schemas. */
  readonly api: 'management' | 'registry'
  readonly method: 'GET' | 'PUT' | 'POST' | 'DELETE'
  readonly url: string
  readonly json?: object | undefined
}

export interface ClusterAdmin {
  describe(signal: AbortSignal): Promise<ClusterFacts>
  /** What the node with this HTTP port says in /readyz; null if it does not answer. */
  nodeReport(address: Address, signal: AbortSignal): Promise<string | null>
  /** Fingerprints by listener; empty from a release that cannot tell, null without a response. */
  servedCertificates(
    address: Address,
    signal: AbortSignal,
  ): Promise<ReadonlyMap<string, string> | null>
  /** Leaves out brokers that cannot be reached. */
  disks(brokers: readonly number[], signal: AbortSignal): Promise<ReadonlyMap<number, BrokerDisks>>
  /** For plans, by `TOPIC-INDEX`; empty if the cluster does not know it. */
  traffic(signal: AbortSignal): Promise<ReadonlyMap<string, number>>
  /** Those of the topics that have samsa.balance.enable=false. */
  pinnedTopics(topics: readonly string[], signal: AbortSignal): Promise<ReadonlySet<string>>
  /** Null if no broker has one. Brokers answer without asking the store. */
  bucket(signal: AbortSignal): Promise<BucketStatus | null>

  /** Null if it does not exist. */
  topic(name: string, signal: AbortSignal): Promise<TopicFacts | null>
  createTopic(
    topic: {
      readonly name: string
      /** -1: the cluster's default. */
      readonly partitions: number
      readonly replicas: number
      readonly config: Readonly<Record<string, string>>
    },
    signal: AbortSignal,
  ): Promise<void>
  createPartitions(topic: string, count: number, signal: AbortSignal): Promise<void>
  /** null removes a config; others stay as they are. */
  setTopicConfig(
    topic: string,
    changes: Readonly<Record<string, string | null>>,
    signal: AbortSignal,
  ): Promise<void>
  deleteTopic(topic: string, signal: AbortSignal): Promise<void>
  /** From the bucket, under a new id. */
  restoreTopic(
    deleted: { readonly name: string; readonly topicId: string },
    signal: AbortSignal,
  ): Promise<void>
  /** null removes a config; others stay as they are. Resolves with those that the group had. */
  setGroupConfig(
    group: string,
    config: Readonly<Record<string, string | null>>,
    signal: AbortSignal,
  ): Promise<Readonly<Record<string, string>>>

  /** The cluster-wide dynamic broker configs. */
  brokerDefaults(signal: AbortSignal): Promise<Readonly<Record<string, string>>>
  setBrokerDefaults(
    changes: Readonly<Record<string, string | null>>,
    signal: AbortSignal,
  ): Promise<void>

  /** `throttle`: bytes per second that each broker may copy; null: no limit. */
  reassign(
    moves: readonly Reassignment[],
    throttle: number | null,
    signal: AbortSignal,
  ): Promise<void>
  /** Removes all replication throttles of topics and running brokers, also those set by others. */
  removeThrottles(signal: AbortSignal): Promise<void>
  /** False if no broker runs the release of that level. */
  finalizeUpgrade(level: number, signal: AbortSignal): Promise<boolean>
  unregisterBroker(id: number, signal: AbortSignal): Promise<void>
  addVoter(
    id: number,
    directoryId: string,
    host: string,
    port: number,
    signal: AbortSignal,
  ): Promise<void>
  removeVoter(id: number, directoryId: string, signal: AbortSignal): Promise<void>

  /** The SCRAM mechanisms for which the user has credentials. */
  scramOf(user: string, signal: AbortSignal): Promise<readonly ScramName[]>
  alterScram(user: string, change: ScramChange, signal: AbortSignal): Promise<void>
  hasAccessKey(user: string, signal: AbortSignal): Promise<boolean>
  /** Replaces all passwords of the user. */
  setAccessKey(user: string, secretKey: string, signal: AbortSignal): Promise<void>

  /** All ACLs for the principal. */
  aclsOf(principal: string, signal: AbortSignal): Promise<readonly Acl[]>
  alterAcls(
    change: { readonly add: readonly Acl[]; readonly remove: readonly Acl[] },
    signal: AbortSignal,
  ): Promise<void>
  /** Quotas of the user alone, not of combinations with a client id. */
  quotasOf(user: string, signal: AbortSignal): Promise<Readonly<Record<string, number>>>
  /** null removes one. */
  alterQuotas(
    user: string,
    changes: Readonly<Record<string, number | null>>,
    signal: AbortSignal,
  ): Promise<void>

  mirror(name: string, signal: AbortSignal): Promise<MirrorStatus | null>
  putMirror(settings: MirrorSettings, signal: AbortSignal): Promise<void>
  /** One attempt; resolves with what the next waits for. */
  promoteMirror(promotion: Promotion, signal: AbortSignal): Promise<string[]>
  deleteMirror(name: string, signal: AbortSignal): Promise<void>

  /** Resolves with the JSON of the response. */
  request<T>(request: ApiRequest, signal: AbortSignal): Promise<T>
}
