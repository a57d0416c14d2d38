// Has the brokers read all objects of the backup. Each step starts from their reports, so that a
// partition is read by its new leader if the former one has not finished.

import type { Cluster } from '../cluster.ts'
import { backupAgainMs } from '../limits.ts'
import { bucketReports, changeBucket, noBucketError } from './requests.ts'
import { statusOf } from './status.ts'
import type { Wait } from './wait.ts'

export interface Verified {
  readonly readBytes: number
  readonly totalBytes: number
  /** Objects that were uploaded again. */
  readonly mendedCount: number
  /** The topics by the id of the key that they need; the empty id stands for plain objects. */
  readonly keys: Readonly<Record<string, readonly string[]>>
}

export class Verification {
  progress: Verified = { readBytes: 0, totalBytes: 0, mendedCount: 0, keys: {} }
  readonly #cluster: Cluster
  readonly #bytesPerSecond: number
  /** By broker: its own time at the first request. */
  readonly #goals = new Map<number, number>()
  #requestedAtMs = Number.NEGATIVE_INFINITY

  /** The rate is that of each broker; 0 leaves it to them. */
  constructor(cluster: Cluster, bytesPerSecond: number) {
    this.#cluster = cluster
    this.#bytesPerSecond = bytesPerSecond
  }

  /** Call it until nothing is left to wait for. */
  async step(): Promise<Wait[]> {
    const reports = await bucketReports(this.#cluster)
    const status = statusOf(reports)
    if (status === null) throw noBucketError()
    const rows = [...reports.responses].flatMap(([id, response]) =>
      (response?.topics ?? []).map((topic) => {
        const isDone = topic.verified.atMs >= (this.#goals.get(id) ?? Number.POSITIVE_INFINITY)
        return { ...topic, id, isDone }
      }),
    )
    const sum = (of: (row: (typeof rows)[number]) => number) =>
      rows.reduce((total, row) => total + of(row), 0)
    const uses = rows.flatMap(({ name, verified }) => verified.keyIds.map((id) => ({ id, name })))
    const keys = [...Map.groupBy(uses, ({ id }) => id)].map(
      ([id, own]) => [id, [...new Set(own.map(({ name }) => name))].sort()] as const,
    )
    this.progress = {
      readBytes: sum(({ verified }) => verified.bytes),
      totalBytes: sum(({ remoteBytes }) => remoteBytes),
      mendedCount: sum(({ verified }) => verified.mendedCount),
      keys: Object.fromEntries(keys),
    }
    const open = rows.filter(({ isDone }) => !isDone)
    await this.#call(new Set(open.map(({ id }) => id)))
    const names = new Set(open.map(({ name }) => name))
    const waiting = status.topics
      .filter((topic) => names.has(topic.name) || topic.reportedCount !== topic.partitionCount)
      .map(({ name, problem }) => `topic ${name}${problem === null ? '' : `: ${problem}`}`)
    return [...reports.silent, ...waiting].map((text) => ({ text }))
  }

  async #call(brokers: ReadonlySet<number>): Promise<void> {
    if (performance.now() - this.#requestedAtMs < backupAgainMs) return
    for (const id of brokers) {
      const sinceMs = this.#goals.get(id) ?? 0
      const request = { action: 'verify', sinceMs, bytesPerSecond: this.#bytesPerSecond } as const
      const { nowMs } = await changeBucket(this.#cluster, id, request)
      this.#goals.set(id, sinceMs || nowMs)
    }
    this.#requestedAtMs = performance.now()
  }
}

/** Writes a copy of the metadata, which makes the repairs count, and reads it. */
export async function verifyMetadata(cluster: Cluster): Promise<void> {
  await cluster.retrying(() => {
    const keeper = Math.min(...cluster.brokers.map(({ id }) => id))
    return changeBucket(cluster, keeper, { action: 'verify-metadata' })
  })
}
