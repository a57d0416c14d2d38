// All clients of a run for one topic: producers, pollers and watchers that report exactly what
// happens, and confluent-kafka if it is installed.

import { existsSync } from 'node:fs'
import { pythonPath } from '../conformance/target.ts'
import { waitFor } from '../conformance/wait.ts'
import { ClusterView } from './cluster-view.ts'
import { ConfluentClients } from './confluent-clients.ts'
import type { History } from './history.ts'
import { RawPoller } from './raw-poller.ts'
import { RawProducer } from './raw-producer.ts'
import type { TestBed } from './test-bed.ts'
import { WatermarkWatcher } from './watermark-watcher.ts'

export interface WorkloadOptions {
  readonly topic: string
  readonly partitions: number
  /** Number of idempotent producers; each writes to all partitions. */
  readonly producers: number
  readonly recordBytes?: number
  readonly recordsPerBatch?: number
  readonly pauseMs?: number
  readonly requestTimeoutMs?: number
  /** The first producer drops refused batches, where the others retry them. */
  readonly dropsRefused?: boolean
  /** If false, confluent-kafka is not used. */
  readonly withConfluent?: boolean
}

export class Workload {
  readonly partitions: readonly number[]
  readonly view: ClusterView
  readonly confluent: ConfluentClients | undefined
  readonly #history: History
  readonly #producers: readonly RawProducer[]
  readonly #poller: RawPoller
  readonly #watcher: WatermarkWatcher

  private constructor(history: History, bed: TestBed, options: WorkloadOptions) {
    const { topic } = options
    const partitions = Array.from({ length: options.partitions }, (_, index) => index)
    const view = new ClusterView(topic, bed.cluster.brokers)
    this.#history = history
    this.partitions = partitions
    this.view = view
    this.#producers = Array.from(
      { length: options.producers },
      (_, index) =>
        new RawProducer(history, view, {
          name: `raw${index + 1}`,
          partitions,
          recordBytes: options.recordBytes ?? 200,
          recordsPerBatch: options.recordsPerBatch ?? 5,
          pauseMs: options.pauseMs ?? 20,
          requestTimeoutMs: options.requestTimeoutMs ?? 1_000,
          dropsRefused: index === 0 && options.dropsRefused === true,
        }),
    )
    this.#poller = new RawPoller(history, view, { name: 'poller', partitions })
    this.#watcher = new WatermarkWatcher(history, view, 'watcher', partitions)
    const hasConfluent = options.withConfluent !== false && existsSync(pythonPath)
    this.confluent = hasConfluent
      ? new ConfluentClients(history, {
          bootstrap: bed.cluster.bootstrap,
          topic,
          partitions: options.partitions,
          name: 'confluent',
        })
      : undefined
  }

  /**
   * Creates the topic and starts all clients; resolves when every partition has acknowledged a
   * batch, or after a minute without that.
   */
  static async start(history: History, bed: TestBed, options: WorkloadOptions): Promise<Workload> {
    await bed.admin.createTopic(options.topic, options.partitions)
    const workload = new Workload(history, bed, options)
    await workload.view.refresh()
    for (const producer of workload.#producers) producer.start()
    workload.#poller.start()
    workload.#watcher.start()
    await workload.progresses(60_000)
    return workload
  }

  /** Waits until every partition has acknowledged another batch; false after the timeout. */
  async progresses(timeoutMs: number): Promise<boolean> {
    const isDone = this.#history.watchProgress(this.partitions)
    return waitFor(isDone, { what: 'progress', timeoutMs }).catch(() => false)
  }

  /** Stops everything quickly without completing work in progress. */
  abandon(): void {
    void this.stop(0).catch(() => {})
  }

  /** Stops the producers first, so that readers see all records. */
  async stop(patienceMs = 30_000): Promise<void> {
    const producers = this.#producers.map((one) => one.stop(patienceMs))
    await Promise.all([...producers, this.confluent?.stop()])
    await this.#poller.stop()
    await this.#watcher.stop()
  }
}
