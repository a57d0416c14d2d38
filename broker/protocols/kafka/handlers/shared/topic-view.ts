// Topics and brokers as returned to the clients of a listener: only brokers that are alive and have
// the listener count. Used by Metadata, DescribeTopicPartitions and DescribeCluster. If no broker
// is alive according to the metadata, this broker is returned: with an empty list, clients may
// forget all addresses and never reconnect (librdkafka 2.10 to 2.16).

import type {
  BrokerId,
  BrokerImage,
  Endpoint,
  MetadataImage,
  PartitionImage,
  TopicImage,
} from '@samsa/controller/image'
import { topicNameProblem } from '@samsa/controller/topic-names'
import { errorCodes } from '@samsa/proto/kafka/errors'
import { zeroUuid } from '@samsa/proto/wire/types'
import type { InternalTopics } from '../../../../config/internal-topics.ts'

export interface BrokerView {
  readonly broker: BrokerImage
  readonly endpoint: Endpoint
}

export interface PartitionView {
  readonly errorCode: number
  readonly partitionIndex: number
  /** -1 if the leader is not reachable on this listener. */
  readonly leaderId: number
  readonly leaderEpoch: number
  readonly replicaNodes: readonly BrokerId[]
  readonly isrNodes: readonly BrokerId[]
  readonly offlineReplicas: readonly BrokerId[]
}

const noBrokers: readonly BrokerId[] = []

export class ListenerView {
  readonly image: MetadataImage
  readonly listener: string
  readonly #alive = new Map<BrokerId, BrokerView>()

  constructor(image: MetadataImage, listener: string, respondingId: BrokerId) {
    this.image = image
    this.listener = listener
    for (const broker of image.brokers.values()) if (!broker.fenced) this.#add(broker)
    const answering = image.brokers.get(respondingId)
    if (this.#alive.size === 0 && answering !== undefined) this.#add(answering)
  }

  #add(broker: BrokerImage): void {
    const endpoint = endpointOf(broker, this.listener)
    if (endpoint !== undefined) this.#alive.set(broker.id, { broker, endpoint })
  }

  aliveBrokers(): BrokerView[] {
    return [...this.#alive.values()]
  }

  /** Those of the given brokers that have the listener, but are not alive. */
  fencedBrokers(ids: readonly BrokerId[]): BrokerView[] {
    return ids.flatMap((id) => {
      const broker = this.#alive.has(id) ? undefined : this.image.brokers.get(id)
      const endpoint = broker && endpointOf(broker, this.listener)
      return broker && endpoint ? [{ broker, endpoint }] : []
    })
  }

  /**
   * The broker to which clients send requests for the controller: the quorum's leader if it is a
   * broker, otherwise any.
   */
  controllerId(): BrokerId {
    const { controllerId } = this.image
    if (this.#alive.has(controllerId)) return controllerId
    const [any] = this.#alive.keys()
    return any ?? -1
  }

  partition(partition: PartitionImage): PartitionView {
    const { index, leader, leaderEpoch, replicas, isr } = partition
    const reachable = this.#alive.has(leader)
    return {
      errorCode: reachable ? errorCodes.NONE : this.#leaderError(leader),
      partitionIndex: index,
      leaderId: reachable ? leader : -1,
      leaderEpoch,
      replicaNodes: replicas,
      isrNodes: isr,
      offlineReplicas: this.#offline(partition),
    }
  }

  #leaderError(leader: BrokerId): number {
    const broker = this.image.brokers.get(leader)
    return broker === undefined || broker.fenced
      ? errorCodes.LEADER_NOT_AVAILABLE
      : errorCodes.LISTENER_NOT_FOUND
  }

  #offline({ replicas, directories }: PartitionImage): readonly BrokerId[] {
    const offline = replicas.filter((id, position) => {
      const view = this.#alive.get(id)
      return view === undefined || !isOnline(view.broker, directories[position])
    })
    return offline.length === 0 ? noBrokers : offline
  }

  /** Only the live replicas, for version 0 of Metadata. */
  alive(brokerIds: readonly BrokerId[]): readonly BrokerId[] {
    return brokerIds.filter((id) => this.#alive.has(id))
  }
}

/** An unknown directory counts as online. */
function isOnline(broker: BrokerImage, directory: string | undefined): boolean {
  if (directory === undefined || directory === zeroUuid || broker.logDirs.length === 0) return true
  return broker.logDirs.includes(directory)
}

export function endpointOf(broker: BrokerImage, listener: string): Endpoint | undefined {
  return broker.endpoints.find((endpoint) => endpoint.listener === listener)
}

export interface TopicFields {
  readonly errorCode: number
  readonly name: string
  readonly topicId: string
  readonly isInternal: boolean
}

export function topicFields({ name, id }: TopicImage, internalTopics: InternalTopics): TopicFields {
  return { errorCode: errorCodes.NONE, name, topicId: id, isInternal: internalTopics.has(name) }
}

/** For a missing topic: the error depends on whether the name is valid. */
export function missingTopicFields(name: string, internalTopics: InternalTopics): TopicFields {
  const isBad = topicNameProblem(name) !== null
  return {
    errorCode: isBad ? errorCodes.INVALID_TOPIC_EXCEPTION : errorCodes.UNKNOWN_TOPIC_OR_PARTITION,
    name,
    topicId: zeroUuid,
    isInternal: internalTopics.has(name),
  }
}
