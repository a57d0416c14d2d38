// The coordinators of a broker: for groups, transactions, and the state of share groups. Each one
// serves the partitions of its internal topic that this node leads.

import type { Logger } from '@samsa/base/logger'
import { isPlacedAsKafka } from '@samsa/controller/features'
import type { MetadataDelta, MetadataImage } from '@samsa/controller/image'
import { offsetsTopic, shareStateTopic, transactionTopic } from '@samsa/controller/topic-names'
import type { Authorizer } from '../access/authorization/authorizer.ts'
import type { CurrentConfig } from '../config/current-config.ts'
import type { GroupCoordinator } from '../coordinator/group/group-coordinator.ts'
import { GroupTopics } from '../coordinator/group/group-topics.ts'
import { Handover } from '../coordinator/group/misplaced/handover.ts'
import type { CoordinatorPartitions } from '../coordinator/led-partitions.ts'
import type { ProducerIds } from '../coordinator/producer-ids.ts'
import { OrderedPersister } from '../coordinator/share/ordered-persister.ts'
import type { ReplicaManager } from '../partition/replica/replica-manager.ts'
import type { BrokerCalls } from '../peer/broker-calls.ts'
import type { Services } from '../protocols/kafka/services.ts'
import type { Timers } from '../runtime/clock.ts'
import type { Patterns } from '../runtime/pattern-thread/patterns.ts'
import { makeGroups } from './groups.ts'
import { NodeShareState } from './share-state.ts'
import { NodeTransactions } from './transactions.ts'

export interface CoordinatorsOptions {
  readonly nodeId: number
  readonly config: CurrentConfig
  readonly image: () => MetadataImage
  readonly replicas: () => ReplicaManager
  readonly authorizer: Authorizer | null
  readonly patterns: Patterns
  readonly producerIds: ProducerIds
  readonly calls: BrokerCalls
  readonly heapBytesMax: number
  readonly timers: Timers
  readonly logger: Logger
}

interface LedPartitionKey {
  readonly topic: string
  readonly index: number
}

export class Coordinators {
  readonly groups: GroupCoordinator
  readonly handover: Handover
  readonly transactions: NodeTransactions
  readonly shareState: NodeShareState
  readonly #byTopic: ReadonlyMap<string, CoordinatorPartitions>
  #groupTopics: GroupTopics

  constructor(options: CoordinatorsOptions) {
    this.#groupTopics = new GroupTopics(options.image())
    this.shareState = new NodeShareState(options)
    this.groups = makeGroups({
      ...options,
      topics: () => this.#groupTopics,
      persister: new OrderedPersister(this.shareState.persister),
      onLoaded: (led) => this.handover.onLoaded(led),
    })
    this.handover = makeHandover(options, this.groups)
    this.transactions = new NodeTransactions(options)
    this.#byTopic = new Map<string, CoordinatorPartitions>([
      [offsetsTopic, this.groups.led],
      [transactionTopic, this.transactions.coordinator.led],
      [shareStateTopic, this.shareState.coordinator.led],
    ])
  }

  /** Sets the group coordinator's view of the topics; `onMetadata` keeps it up to date. */
  start(image: MetadataImage): void {
    this.#groupTopics = new GroupTopics(image)
  }

  /** The coordinator reports a failed load itself. */
  onElected({
    topic,
    index,
    leaderEpoch,
  }: LedPartitionKey & { readonly leaderEpoch: number }): void {
    void this.#byTopic.get(topic)?.onElected(index, leaderEpoch)
  }

  onResigned({ topic, index }: LedPartitionKey): void {
    this.#byTopic.get(topic)?.onResigned(index)
  }

  /** Called before the replicas apply the new leaders. */
  onMetadata(image: MetadataImage, delta: MetadataDelta): void {
    this.#groupTopics.onMetadata(image, delta)
  }

  onTopicsDeleted({ deletedTopics }: MetadataDelta): void {
    this.groups.onTopicsDeleted(deletedTopics)
    this.shareState.coordinator.onTopicsDeleted()
  }

  /** Registers the services for other brokers. */
  serve(services: Services): void {
    this.transactions.serve(services)
    this.shareState.serve(services)
  }

  close(): void {
    this.shareState.close()
    this.transactions.close()
    this.groups.close()
    this.handover.close()
  }
}

interface MisplacedGroupsOptions {
  readonly image: () => MetadataImage
  readonly calls: BrokerCalls
  readonly timers: Timers
  readonly logger: Logger
}

/** Connects the handover of misplaced groups to this broker's coordinator and to other brokers. */
function makeHandover(options: MisplacedGroupsOptions, { led }: GroupCoordinator): Handover {
  const { image, calls, logger } = options
  const handover = new Handover({
    partitionCount: () => image().topicsByName.get(offsetsTopic)?.partitions.length ?? 0,
    isPlacedAsKafka: () => isPlacedAsKafka(image()),
    ledAt: (partition) => led.at(partition),
    send: (partition, groups) =>
      calls.call(calls.leaderOf(offsetsTopic, partition), 'takeMisplacedGroups', {
        partition,
        groups,
      }),
    timers: options.timers,
    onMoved: (moved) =>
      logger.info({ topic: offsetsTopic, ...moved }, 'imported groups have their offsets back'),
    onStuck(partition, error) {
      const hint = 'upgrade all brokers, and bring back those that are down (samsa cluster status)'
      const facts = { topic: offsetsTopic, partition, error, hint }
      logger.warn(facts, 'imported groups wait for their offsets')
    },
  })
  calls.serve('takeMisplacedGroups', ({ partition, groups }) => handover.take(partition, groups))
  return handover
}
