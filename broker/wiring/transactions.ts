// Connects the transaction coordinator to its partitions and to other brokers: markers are sent to
// leaders, and AddPartitionsToTxn to coordinators; this broker calls itself directly.

import type { Logger } from '@samsa/base/logger'
import { isPlacedAsKafka } from '@samsa/controller/features'
import type { MetadataImage } from '@samsa/controller/image'
import { transactionTopic } from '@samsa/controller/topic-names'
import type { CurrentConfig } from '../config/current-config.ts'
import type { ProducerIds } from '../coordinator/producer-ids.ts'
import { MarkerSender } from '../coordinator/transaction/marker-sender.ts'
import { transactionConfig } from '../coordinator/transaction/transaction-config.ts'
import { TransactionCoordinator } from '../coordinator/transaction/transaction-coordinator.ts'
import { TransactionJoins } from '../coordinator/transaction/transaction-joins.ts'
import { InternalTopic } from '../partition/io/internal-topic.ts'
import type { ReplicaManager } from '../partition/replica/replica-manager.ts'
import type { BrokerCalls } from '../peer/broker-calls.ts'
import { addPartitionsCall, writeMarkersCall } from '../peer/transaction-calls.ts'
import { addForSeveral } from '../protocols/kafka/handlers/add-partitions-to-txn.ts'
import { writeMarkers } from '../protocols/kafka/handlers/write-txn-markers.ts'
import type { Services } from '../protocols/kafka/services.ts'
import type { Timers } from '../runtime/clock.ts'
import { systemClock } from '../runtime/system-time.ts'

export interface NodeTransactionsOptions {
  readonly config: CurrentConfig
  readonly image: () => MetadataImage
  readonly replicas: () => ReplicaManager
  readonly producerIds: ProducerIds
  readonly heapBytesMax: number
  readonly timers: Timers
  readonly logger: Logger
  readonly calls: BrokerCalls
}

/**
 * A coordinator's write ends when it is committed or the leadership ends: if given up earlier, it
 * could be committed later.
 */
const commitTimeoutMs = 2 ** 31

const hint =
  'find the clients that use ever new ids (samsa txn list), ' +
  'lower transactional.id.expiration.ms and restart, ' +
  'or give the node a larger heap (NODE_OPTIONS=--max-old-space-size=MiB)'

export class NodeTransactions {
  readonly coordinator: TransactionCoordinator
  readonly joins: TransactionJoins
  readonly #options: NodeTransactionsOptions

  constructor(options: NodeTransactionsOptions) {
    const { image, replicas, config, producerIds, calls, logger } = options
    const time = { clock: systemClock, timers: options.timers }
    this.#options = options
    const topic = () => image().topicsByName.get(transactionTopic)
    const partitionCount = () =>
      topic()?.partitions.length ?? config.broker.transactionStateLogNumPartitions
    this.coordinator = new TransactionCoordinator({
      ...time,
      config: () => transactionConfig(config.broker),
      partitionCount,
      isPlacedAsKafka: () => isPlacedAsKafka(image()),
      writer: new InternalTopic(topic, replicas, commitTimeoutMs),
      markers: this.#makeMarkers(),
      newProducerId: () => producerIds.next(),
      heapBytesMax: options.heapBytesMax,
      onFull: (shortage) =>
        logger.warn({ ...shortage, hint }, 'new transactional ids are refused for lack of memory'),
      onFault: (partition, error) =>
        logger.error({ topic: transactionTopic, partition, error }, 'transactions are not served'),
    })
    this.joins = new TransactionJoins({
      ...time,
      coordinatorOf: (id) =>
        calls.liveLeaderOf(transactionTopic, this.coordinator.led.partitionFor(id)),
      call: (brokerId, request) => addPartitionsCall.call(calls, brokerId, request),
      retry: () => ({
        backoffMs: config.broker.addPartitionsToTxnRetryBackoffMs,
        totalMs: config.broker.addPartitionsToTxnRetryBackoffMaxMs,
      }),
    })
  }

  #makeMarkers(): MarkerSender {
    const { logger, image, calls } = this.#options
    return new MarkerSender({
      clock: systemClock,
      timers: this.#options.timers,
      leaderOf: (topic, partition) =>
        // A recreated topic may have fewer partitions.
        image().topicsByName.get(topic)?.partitions[partition] === undefined
          ? 'gone'
          : calls.liveLeaderOf(topic, partition),
      send: (brokerId, request) => writeMarkersCall.call(calls, brokerId, request),
      onFault: (error) => logger.debug({ error }, 'markers were not taken, and are sent again'),
    })
  }

  /** Answers other brokers, and this one. */
  serve(services: Services): void {
    const { calls } = this.#options
    writeMarkersCall.serve(calls, (request) => writeMarkers(request, services))
    addPartitionsCall.serve(calls, (request) => addForSeveral(request, services))
  }

  close(): void {
    this.coordinator.close()
  }
}
