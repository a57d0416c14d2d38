// Appends to partitions: batches of clients to those led here, and batches of the node itself to
// any partition, through its leader.

import { hasHeldVersion } from '@samsa/controller/features'
import type { MetadataImage } from '@samsa/controller/image'
import { claimedMessage, isClaimed } from '@samsa/controller/schemas-topic'
import { delayedTopic, isInternalTopic, traceTopic } from '@samsa/controller/topic-names'
import type { LogConfig } from '../log/log-config.ts'
import {
  type AppendedOnce,
  type AppendOnceOptions,
  type AppendOnceRequest,
  appendOnce,
} from '../partition/io/append-once.ts'
import { ClientAppends, type ClientAppendsOptions } from '../partition/io/client-appends.ts'
import type { ReplicaManager } from '../partition/replica/replica-manager.ts'
import type { LargeBatches } from '../partition/unpacking-thread/large-batches.ts'
import { appendAtPeer, serveAppends } from '../peer/append-peers.ts'
import type { BrokerClients } from '../peer/broker-clients.ts'
import type { GrpcServer } from '../peer/grpc-server.ts'
import type { TrafficMetrics } from '../protocols/shared/traffic-metrics.ts'
import { BrokerError } from '../runtime/errors.ts'
import { YoungMemory } from '../runtime/young-memory.ts'

export interface AppendsOptions extends Pick<ClientAppendsOptions, 'admitOf'> {
  readonly checkSchemas: NonNullable<ClientAppendsOptions['checkSchemas']>
  readonly nodeId: number
  readonly image: () => MetadataImage
  readonly topicConfig: (topic: string) => LogConfig
  readonly replicas: ReplicaManager
  readonly brokers: BrokerClients
  readonly grpc: GrpcServer
  readonly largeBatches: LargeBatches
  readonly metrics: Pick<TrafficMetrics, 'onProduced'>
}

/** Also serves the appends of other nodes. */
export function makeAppends(options: AppendsOptions) {
  const { replicas, largeBatches, metrics, grpc, image, topicConfig } = options
  const appends = new ClientAppends({
    largeBatches,
    admitOf: (log, isCopy) => options.admitOf?.(log, isCopy),
    checkSchemas: options.checkSchemas,
    checkTopic(topic) {
      if (isClaimed(image(), topic)) throw new BrokerError('POLICY_VIOLATION', claimedMessage)
    },
    mayWrite: (leading) => replicas.mayWrite({ leading }),
    onProduced: (topic, bytes, records) => metrics.onProduced(topic, bytes, records),
    holdContext: ({ deliveryTarget }) => ({
      target: deliveryTarget === '' ? null : topicConfig(deliveryTarget),
      hasKeyedNames: hasHeldVersion(image()),
    }),
  })
  const ownAppends = new OwnAppends(options, appends)
  serveAppends(grpc, ownAppends.appendForPeer)
  return { appends, ownAppends }
}

/** Appends batches of this node, each exactly once. */
export class OwnAppends {
  readonly #options: AppendsOptions
  readonly #here: AppendOnceOptions
  /** Batches that pass through gRPC leave copies behind, at both ends. */
  readonly #memory = new YoungMemory()

  constructor(options: AppendsOptions, appends: ClientAppends) {
    const { image, replicas } = options
    this.#options = options
    this.#here = {
      topic: (topicId) => image().topicsById.get(topicId),
      partition: (topic, index) => replicas.writable(topic, index),
      appends,
    }
  }

  /** Rejects if the batch was refused or its outcome is unknown; the caller then sends it again. */
  readonly append = async (request: AppendOnceRequest): Promise<AppendedOnce> => {
    const { nodeId, image, brokers } = this.#options
    const topic = image().topicsById.get(request.topicId)
    const leader = topic?.partitions[request.partition]?.leader
    if (leader === undefined) {
      throw new BrokerError('UNKNOWN_TOPIC_OR_PARTITION', 'the partition does not exist')
    }
    if (leader < 0) throw new BrokerError('LEADER_NOT_AVAILABLE', 'the partition has no leader')
    if (leader === nodeId) return this.#appendHere(request)
    this.#memory.shortLived(request.records.length)
    return appendAtPeer(brokers, leader, request)
  }

  readonly appendForPeer = (request: AppendOnceRequest): Promise<AppendedOnce> => {
    this.#memory.shortLived(request.records.length)
    return this.#appendHere(request)
  }

  async #appendHere(request: AppendOnceRequest): Promise<AppendedOnce> {
    const { name } = this.#here.topic(request.topicId) ?? { name: '' }
    if (isInternalTopic(name) && name !== traceTopic && name !== delayedTopic) {
      throw new BrokerError('INVALID_TOPIC_EXCEPTION', 'only coordinators write to this topic')
    }
    return appendOnce(request, this.#here)
  }
}
