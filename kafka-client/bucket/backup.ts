// Brings the backup up to date: groups' positions first, so that none is ahead of its records, then
// the records, then the metadata, which makes both count. Owns the goals. Each step starts from the
// brokers' reports, as leaders change meanwhile.

import type { BucketResponse } from '@samsa/proto/kafka/bucket'
import { ClientError } from '../client-error.ts'
import type { Cluster } from '../cluster.ts'
import { backupAgainMs } from '../limits.ts'
import { bucketReports, changeBucket, noBucketError } from './requests.ts'
import { type BucketStatus, otherBucket, statusOf } from './status.ts'
import type { Wait } from './wait.ts'

type Part = 'positions' | 'records'
type Responses = ReadonlyMap<number, BucketResponse>

const positionTopics = new Set(['__consumer_offsets', '__share_group_state'])
const partOf = (topic: string): Part => (positionTopics.has(topic) ? 'positions' : 'records')

/** Has all brokers accept a bucket that lacks this cluster's objects. */
export async function claimBucket(cluster: Cluster): Promise<void> {
  for (const { id } of cluster.brokers) {
    await cluster.retrying(() => changeBucket(cluster, id, { action: 'claim' }))
  }
}

export class Backup {
  readonly #cluster: Cluster
  readonly #only: ReadonlySet<string> | null
  /** By action and broker: its own time at the first request. A later one might never be met. */
  readonly #goals = new Map<string, number>()
  readonly #requestedAtMs = new Map<string, number>()

  /** With `only`, it is done once the records of those topics are uploaded. */
  constructor(cluster: Cluster, only: ReadonlySet<string> | null = null) {
    this.#cluster = cluster
    this.#only = only
  }

  /** Call it until nothing is left to wait for. */
  async step(): Promise<Wait[]> {
    const reports = await bucketReports(this.#cluster)
    const status = statusOf(reports)
    if (status === null) throw noBucketError()
    const responses = new Map<number, BucketResponse>()
    for (const [id, response] of reports.responses) {
      if (response?.bucket === status.bucket) responses.set(id, response)
      else throw new ClientError(otherBucket(id, response, status.bucket))
    }
    if (reports.silent.length > 0) return reports.silent.map((text) => ({ text }))
    if (this.#only !== null) return await this.#upload('records', responses, status)
    for (const part of ['positions', 'records'] as const) {
      const waits = await this.#upload(part, responses, status)
      if (waits.length > 0) return waits
    }
    return await this.#uploadMetadata(responses)
  }

  async #upload(part: Part, replies: Responses, status: BucketStatus): Promise<Wait[]> {
    const isRequested = ({ name }: { readonly name: string }) =>
      partOf(name) === part && (this.#only?.has(name) ?? true)
    const responses = [...replies].map(async ([id, response]) => {
      const own = this.#behind(id, response, 'completeAtMs').filter(isRequested)
      if (own.length > 0) await this.#call(id, part)
      return own.map(({ name }) => name)
    })
    const behind = new Set((await Promise.all(responses)).flat())
    return status.topics
      .filter((topic) => isRequested(topic) && !topic.isPaused)
      .filter((topic) => behind.has(topic.name) || topic.reportedCount !== topic.partitionCount)
      .toSorted((a, b) => b.pendingBytes - a.pendingBytes)
      .map(({ name, problem, pendingBytes }) => ({
        text: `topic ${name}${problem === null ? '' : `: ${problem}`}`,
        pendingBytes,
      }))
  }

  async #uploadMetadata(responses: Responses): Promise<Wait[]> {
    // This broker also makes the regular copies, so the two do not compete.
    const keeper = Math.min(...responses.keys())
    // Its response names the millisecond after the one in which the copy may have begun.
    const goalMs = this.#goalOf(keeper, 'metadata') - 1
    const isDone =
      (responses.get(keeper)?.metadataAtMs ?? 0) >= goalMs &&
      [...responses].every(
        ([id, response]) => this.#behind(id, response, 'backedUpAtMs').length === 0,
      )
    if (isDone) return []
    await this.#call(keeper, 'metadata')
    const stuck = [...responses]
      .flatMap(([id, response]) => this.#behind(id, response, 'backedUpAtMs'))
      .find(({ problem }) => problem !== null)
    return [
      { text: stuck ? `topic ${stuck.name}: ${stuck.problem}` : 'the backup of the metadata' },
    ]
  }

  #behind(broker: number, { topics }: BucketResponse, time: 'completeAtMs' | 'backedUpAtMs') {
    const led = topics.filter(({ ledCount, isPaused }) => ledCount > 0 && !isPaused)
    return led.filter((topic) => topic[time] < this.#goalOf(broker, partOf(topic.name)))
  }

  #goalOf(broker: number, action: Part | 'metadata'): number {
    return this.#goals.get(`${action} ${broker}`) ?? Number.POSITIVE_INFINITY
  }

  async #call(broker: number, action: Part | 'metadata'): Promise<void> {
    const key = `${action} ${broker}`
    if (performance.now() - (this.#requestedAtMs.get(key) ?? -Infinity) < backupAgainMs) return
    const { nowMs } = await changeBucket(this.#cluster, broker, { action })
    this.#requestedAtMs.set(key, performance.now())
    if (!this.#goals.has(key)) this.#goals.set(key, nowMs)
  }
}
