// The transactional clients of a run, with their own topic: producers that commit, abort and
// abandon transactions, and readers of committed records.

import { waitFor } from '../conformance/wait.ts'
import { ClusterView } from './cluster-view.ts'
import { CommittedPoller } from './committed-poller.ts'
import { HangingError, readAllCommitted } from './committed-reader.ts'
import type { History } from './history.ts'
import { RawTransactions } from './raw-transactions.ts'
import type { TestBed } from './test-bed.ts'

export interface TransactionalWorkloadOptions {
  readonly topic: string
  readonly partitions: number
  readonly producers: number
  readonly seed: number
}

/** Short, so that an abandoned transaction blocks readers for seconds only. */
const transactionTimeoutMs = 8_000
const startTimeoutMs = 120_000
const stopPatienceMs = 90_000

export class TransactionalWorkload {
  readonly #history: History
  readonly #view: ClusterView
  readonly #partitions: readonly number[]
  readonly #producers: readonly RawTransactions[]
  readonly #poller: CommittedPoller

  private constructor(history: History, bed: TestBed, options: TransactionalWorkloadOptions) {
    const { topic, producers, seed } = options
    const partitions = Array.from({ length: options.partitions }, (_, index) => index)
    const view = new ClusterView(topic, bed.cluster.brokers)
    this.#history = history
    this.#view = view
    this.#partitions = partitions
    this.#producers = Array.from(
      { length: producers },
      (_, index) =>
        new RawTransactions(history, view, {
          name: `transactions${index + 1}`,
          partitions,
          nodes: bed.cluster.brokers,
          seed: seed + index,
          timeoutMs: transactionTimeoutMs,
          pauseMs: 20,
          requestTimeoutMs: 1_500,
        }),
    )
    this.#poller = new CommittedPoller(history, view, partitions)
  }

  static async start(
    history: History,
    bed: TestBed,
    options: TransactionalWorkloadOptions,
  ): Promise<TransactionalWorkload> {
    await bed.admin.createTopic(options.topic, options.partitions)
    const workload = new TransactionalWorkload(history, bed, options)
    const { producers } = options
    await workload.#view.refresh()
    for (const producer of workload.#producers) producer.start()
    workload.#poller.start()
    await workload.#isAtWork(producers)
    return workload
  }

  /** The first transactions wait until the coordinators' topics exist. */
  async #isAtWork(producers: number): Promise<void> {
    const ended = new Set<string>()
    this.#history.onEvent((event) => {
      if (event.type === 'transactionEnded') ended.add(event.producer)
    })
    await waitFor(() => ended.size === producers, {
      what: 'each producer to end a transaction',
      timeoutMs: startTimeoutMs,
    })
  }

  /** Stops the producers, then reads all committed records. */
  async stop(): Promise<void> {
    await Promise.all(this.#producers.map((producer) => producer.stop(stopPatienceMs)))
    await this.#poller.stop()
    for (const partition of this.#partitions) {
      try {
        const records = await readAllCommitted(this.#view, partition)
        this.#history.add({ type: 'finalCommitted', partition, records })
      } catch (error) {
        if (!(error instanceof HangingError)) throw error
        this.#history.add({ type: 'hanging', partition, detail: error.message })
      }
    }
  }
}
