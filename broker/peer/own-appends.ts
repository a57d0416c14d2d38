// Appends the batches that a node itself writes to any partition, through its leader, and those of
// other nodes to the partitions that are led here. Each batch is appended exactly once.

import type { MetadataImage } from '@samsa/controller/image'
import type { InternalTopics } from '../config/internal-topics.ts'
import {
  type AppendedOnce,
  type AppendOnceOptions,
  type AppendOnceRequest,
  appendOnce,
} from '../partition/io/append-once.ts'
import type { ReplicaManager } from '../partition/replica/replica-manager.ts'
import { BrokerError } from '../runtime/errors.ts'
import { YoungMemory } from '../runtime/young-memory.ts'
import type { BrokerCalls } from './broker-calls.ts'

export interface OwnAppendsOptions extends Pick<AppendOnceOptions, 'appends'> {
  readonly nodeId: number
  readonly internalTopics: InternalTopics
  readonly image: () => MetadataImage
  readonly replicas: Pick<ReplicaManager, 'writable'>
  readonly calls: BrokerCalls
}

export class OwnAppends {
  readonly #options: OwnAppendsOptions
  readonly #here: AppendOnceOptions
  /** Batches that pass through gRPC leave copies behind, at both ends. */
  readonly #memory = new YoungMemory()

  constructor(options: OwnAppendsOptions) {
    const { image, replicas, appends, calls } = options
    this.#options = options
    this.#here = {
      topic: (topicId) => image().topicsById.get(topicId),
      partition: (topic, index) => replicas.writable(topic, index),
      appends,
    }
    calls.serve('appendOnce', ({ topicId, partition, records, afterOffset }) => {
      this.#memory.shortLived(records.length)
      return this.#appendHere({ topicId, partition, records, afterOffset })
    })
  }

  /** Rejects if the batch was refused or its outcome is unknown; the caller then sends it again. */
  readonly append = async (request: AppendOnceRequest): Promise<AppendedOnce> => {
    const { nodeId, image, calls } = this.#options
    const topic = image().topicsById.get(request.topicId)
    const leader = topic?.partitions[request.partition]?.leader
    if (leader === undefined) {
      throw new BrokerError('UNKNOWN_TOPIC_OR_PARTITION', 'the partition does not exist')
    }
    if (leader < 0) throw new BrokerError('LEADER_NOT_AVAILABLE', 'the partition has no leader')
    if (leader === nodeId) return this.#appendHere(request)
    this.#memory.shortLived(request.records.length)
    return calls.call(leader, 'appendOnce', request)
  }

  async #appendHere(request: AppendOnceRequest): Promise<AppendedOnce> {
    const { name } = this.#here.topic(request.topicId) ?? { name: '' }
    if (this.#options.internalTopics.get(name)?.writer === 'leader') {
      throw new BrokerError('INVALID_TOPIC_EXCEPTION', 'only coordinators write to this topic')
    }
    return appendOnce(request, this.#here)
  }
}
