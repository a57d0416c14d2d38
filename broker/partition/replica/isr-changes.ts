// Sends ISR changes to the controller. Changes that arrive while a request is in progress go with
// the next one, many partitions together. The changes are proposed by the leaders' states.

import type { Logger } from '@samsa/base/logger'
import { isInterrupted } from '@samsa/controller/errors'
import type { BrokerId } from '@samsa/controller/image'
import type { AlterPartition, AlterPartitionResult } from '@samsa/controller/requests'
import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import type { TopicId } from '../../log/partition-log.ts'
import type { IsrProposal } from './isr-state.ts'

/** Most partitions in a request: a few hundred KiB. */
const partitionsPerRequestMax = 1000
/** A change of the controller interrupts a few requests; this many in a row are a fault. */
const failuresPerWarning = 20

export interface IsrChangesOptions {
  readonly nodeId: BrokerId
  /** The current epoch of this broker's registration. */
  readonly brokerEpoch: () => number
  readonly alterPartition: (request: AlterPartition) => Promise<AlterPartitionResult[]>
  readonly logger: Logger
}

export interface IsrChange {
  readonly topicId: TopicId
  readonly partitionIndex: number
  readonly proposal: IsrProposal
  readonly onResponse: (error: KafkaErrorName) => void
}

export class IsrChanges {
  readonly #options: IsrChangesOptions
  #queue: IsrChange[] = []
  #isInProgress = false
  #failuresInRow = 0

  constructor(options: IsrChangesOptions) {
    this.#options = options
  }

  request(change: IsrChange): void {
    this.#queue.push(change)
    if (this.#isInProgress) return
    this.#isInProgress = true
    void this.#run()
  }

  async #run(): Promise<void> {
    // Collects the changes that are proposed synchronously.
    await Promise.resolve()
    while (this.#queue.length > 0) await this.#send(this.#queue.splice(0, partitionsPerRequestMax))
    this.#isInProgress = false
  }

  async #send(changes: readonly IsrChange[]): Promise<void> {
    const { nodeId, brokerEpoch, alterPartition, logger } = this.#options
    const responses = new Map<string, KafkaErrorName>()
    try {
      const results = await alterPartition({
        brokerId: nodeId,
        brokerEpoch: brokerEpoch(),
        partitions: changes.map(({ topicId, partitionIndex, proposal }) => ({
          topicId,
          partitionIndex,
          ...proposal,
          recovering: false,
        })),
      })
      this.#failuresInRow = 0
      for (const { topicId, partitionIndex, error } of results) {
        responses.set(`${topicId}-${partitionIndex}`, error)
      }
    } catch (error) {
      const isLasting = ++this.#failuresInRow % failuresPerWarning === 0
      const severity = isInterrupted(error) && !isLasting ? 'info' : 'warn'
      const partitions = changes.length
      logger[severity]({ partitions, error }, 'ISR changes could not be sent to the controller')
    }
    for (const { topicId, partitionIndex, onResponse } of changes) {
      // Without a response it is unknown whether the change was made.
      onResponse(responses.get(`${topicId}-${partitionIndex}`) ?? 'UNKNOWN_SERVER_ERROR')
    }
  }
}
