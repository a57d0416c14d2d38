// Fixture for tests with faults under load: starts a cluster with producers, a poller and a
// watcher, and finally checks the history and all replicas.

import { type Anomaly, anomalyLines } from './anomaly.ts'
import { eventsOf } from './check-progress.ts'
import { checkHistory } from './checker.ts'
import { readFiles, readLeaders } from './final-copies.ts'
import { MemoryHistory } from './history.ts'
import { TestBed, type TestBedOptions } from './test-bed.ts'
import { Workload, type WorkloadOptions } from './workload.ts'

const inSyncPatienceMs = 90_000

export class UnderLoad {
  readonly bed: TestBed
  readonly history: MemoryHistory
  readonly workload: Workload
  readonly topic: string

  private constructor(
    topic: string,
    parts: { bed: TestBed; history: MemoryHistory; workload: Workload },
  ) {
    this.topic = topic
    this.bed = parts.bed
    this.history = parts.history
    this.workload = parts.workload
  }

  static async start(
    options: TestBedOptions & {
      readonly load?: Partial<WorkloadOptions>
      /** Called before the topic is created. */
      readonly before?: (bed: TestBed) => Promise<void>
      /** Awaited before the test starts; if it fails, everything is cleaned up. */
      readonly until?: (load: UnderLoad) => Promise<unknown>
    },
  ): Promise<UnderLoad> {
    const bed = await TestBed.start(options)
    let load: UnderLoad | undefined
    try {
      await options.before?.(bed)
      const history = new MemoryHistory()
      const topic = 'loaded'
      const workload = await Workload.start(history, bed, {
        topic,
        partitions: 6,
        producers: 1,
        requestTimeoutMs: 500,
        withConfluent: false,
        ...options.load,
      })
      load = new UnderLoad(topic, { bed, history, workload })
      await options.until?.(load)
      return load
    } catch (error) {
      await (load ?? bed).close().catch(() => {})
      throw error
    }
  }

  /** Waits until all replicas are in sync and the preferred ones lead, so that the load is even. */
  async settled(): Promise<void> {
    await this.inSync()
    const deadlineMs = performance.now() + inSyncPatienceMs
    const { admin } = this.bed
    for (;;) {
      await admin.electPreferred()
      const patienceMs = performance.now() < deadlineMs ? 2_000 : 0
      const isDone = await admin
        .partitionsWhere(this.topic, patienceMs, (all) =>
          all.every(({ leader, replicas }) => leader === replicas[0]),
        )
        .catch((error: unknown) => {
          if (patienceMs === 0) throw error
          return false
        })
      if (isDone !== false) return
    }
  }

  inSync() {
    return this.bed.admin.partitionsWhere(this.topic, inSyncPatienceMs, (all) =>
      all.every(({ leader, isr, replicas }) => leader >= 0 && isr.length === replicas.length),
    )
  }

  /** Runs a fault, records it in the history, and ends it. */
  async during(fault: string, detail: string, work: () => Promise<void>): Promise<void> {
    this.history.add({ type: 'fault', fault, phase: 'begins', detail })
    await work()
    this.history.add({ type: 'fault', fault, phase: 'healed', detail })
  }

  /** Stops the load, reads every replica and returns all anomalies. */
  async judge(): Promise<readonly Anomaly[]> {
    await this.workload.stop()
    const partitions = await this.inSync()
    await readLeaders(this.history, this.workload.view, this.workload.partitions)
    await this.bed.cluster.stop()
    const replicas = new Map(partitions.map((one) => [one.partition, one.replicas]))
    readFiles(this.history, this.bed.cluster.brokers, this.topic, replicas)
    const anomalies = checkHistory(this.history.events, this.workload.partitions)
    const acked = eventsOf(this.history.events, 'acked').reduce((sum, { count }) => sum + count, 0)
    console.log(`${acked} records acknowledged, ${anomalies.length} anomalies`)
    for (const line of anomalyLines(anomalies)) console.log(`  ${line}`)
    return anomalies
  }

  /** Also called after a failed test, when the clients are still running. */
  async close(): Promise<void> {
    this.workload.abandon()
    await this.bed.close()
  }
}
