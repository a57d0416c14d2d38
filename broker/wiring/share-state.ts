// Connects the share coordinator to its partitions and to other brokers: requests of this node go
// to the broker that coordinates the share partition, and requests of other brokers are answered.

import type { Logger } from '@samsa/base/logger'
import type { MetadataImage } from '@samsa/controller/image'
import { shareStateTopic } from '@samsa/controller/topic-names'
import type { CurrentConfig } from '../config/current-config.ts'
import { ShareCoordinator } from '../coordinator/share/share-coordinator.ts'
import { StatePersister } from '../coordinator/share/state-persister.ts'
import { InternalTopic } from '../partition/io/internal-topic.ts'
import type { ReplicaManager } from '../partition/replica/replica-manager.ts'
import type { BrokerCalls } from '../peer/broker-calls.ts'
import { respondToAll } from '../peer/share-state-messages.ts'
import type { Services } from '../protocols/kafka/services.ts'
import { tryOwnTopic } from '../protocols/shared/rules/topics.ts'
import type { Timers } from '../runtime/clock.ts'
import { systemClock } from '../runtime/system-time.ts'

export interface NodeShareStateOptions {
  readonly nodeId: number
  readonly config: CurrentConfig
  readonly image: () => MetadataImage
  readonly replicas: () => ReplicaManager
  readonly timers: Timers
  readonly logger: Logger
  readonly calls: BrokerCalls
}

/**
 * In effect no timeout (25 days): a write that was given up could still be committed later. It ends
 * when it is committed or the leadership ends.
 */
const commitTimeoutMs = 2 ** 31

export class NodeShareState {
  readonly coordinator: ShareCoordinator
  readonly persister: StatePersister
  readonly #options: NodeShareStateOptions
  #services: Services | null = null
  #making: Promise<void> | null = null

  constructor(options: NodeShareStateOptions) {
    const { nodeId, config, image, replicas, logger, calls } = options
    this.#options = options
    const time = { clock: systemClock, timers: options.timers }
    const topic = () => image().topicsByName.get(shareStateTopic)
    const hasPartition = (topicId: string, partition: number) =>
      image().topicsById.get(topicId)?.partitions[partition] !== undefined
    const settings = () => config.broker.shareCoordinator
    const coordinator = new ShareCoordinator({
      ...time,
      config: settings,
      pruneIntervalMs: () => settings().pruneIntervalMs,
      partitionCount: () => topic()?.partitions.length ?? settings().stateTopicNumPartitions,
      hasPartition,
      writer: new InternalTopic(topic, replicas, commitTimeoutMs),
      onFault: (partition, error) =>
        logger.error({ topic: shareStateTopic, partition, error }, 'share groups are not served'),
    })
    this.coordinator = coordinator
    this.persister = new StatePersister({
      ...time,
      nodeId,
      partitionFor: (key) => coordinator.led.partitionFor(key),
      leaderOf: (partition) => topic() && calls.liveLeaderOf(shareStateTopic, partition),
      makeTopic: () => this.#makeTopic(),
      hasPartition,
      callLocally: (question) => coordinator.call(question),
      callBroker: (broker, questions) => calls.call(broker, 'askShareCoordinator', questions),
    })
  }

  /** Answers other brokers, and enables creating the state topic. */
  serve(services: Services): void {
    this.#services = services
    this.#options.calls.serve('askShareCoordinator', (questions) =>
      respondToAll(questions, (question) => this.coordinator.call(question)),
    )
  }

  close(): void {
    this.persister.close()
    this.coordinator.close()
  }

  /** Concurrent callers share one request. */
  #makeTopic(): Promise<void> {
    this.#making ??= this.#createTopic().finally(() => {
      this.#making = null
    })
    return this.#making
  }

  async #createTopic(): Promise<void> {
    if (this.#services === null) return
    const reason = await tryOwnTopic(this.#services, shareStateTopic)
    if (reason === null) return
    this.#options.logger.warn({ topic: shareStateTopic, reason }, 'the topic cannot be made yet')
  }
}
