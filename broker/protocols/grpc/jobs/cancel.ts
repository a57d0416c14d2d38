// CancelJob: removes the jobs with an id that no worker has begun. A delayed job is cancelled by a
// record, and a waiting job is finished in the queue's share partition, as by a purge. A
// hidden record then frees its id (queues/held/job-ids.ts).

import { randomUUID } from 'node:crypto'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { delayHeaders, textHeader } from '@samsa/proto/record/delay'
import { jobCancelledHeader, jobIdHeader } from '@samsa/proto/record/jobs'
import type { RecordHeader } from '@samsa/proto/record/record-cursor'
import { timedOut, withTimeout } from '@samsa/proto/with-timeout'
import { acked } from '../../../partition/io/append.ts'
import type { Leading } from '../../../partition/replica/leading.ts'
import type { SharePartition } from '../../../queues/share-partition/share-partition.ts'
import { type LedQueue, unavailable, withShares } from '../../shared/jobs/shares.ts'
import { StorageError } from '../failure.ts'
import { appendTimeoutMsDefault as timeoutMs } from '../limits.ts'
import type { Services } from '../services.ts'
import { JobSearch } from './job-search.ts'
import { delayedPerIdMax } from './limits.ts'

interface Cancellation extends LedQueue {
  readonly id: string
  readonly signal: AbortSignal
}

export class JobCancellations {
  readonly #services: Services
  readonly #search: JobSearch

  constructor(services: Services) {
    this.#services = services
    this.#search = new JobSearch(services)
  }

  /** Resolves with true once it is synced that a job with this id does not run. */
  cancel(request: Cancellation): Promise<boolean> {
    return withShares(this.#services, request, (shares) => this.#cancel(shares, request))
  }

  async #cancel(shares: SharePartition, request: Cancellation): Promise<boolean> {
    const { leading, id, signal } = request
    if (shares.isPaused) throw unavailable(shares)
    const from = shares.deliveries?.startOffset ?? 0
    const end = leading.log.highWatermark
    const wasDelayed = await this.#cancelDelayed(request)
    const offsets = await this.#search.find(leading, { id, from, signal })
    const outcome = shares.isPaused ? null : shares.change((core) => core.cancel(offsets))
    if (outcome === 'reserved') {
      const text = `the leader has changed, and does not know yet whether the job ${id} is running`
      throw new StorageError('COORDINATOR_LOAD_IN_PROGRESS', text)
    }
    if (outcome === 'full') {
      const text =
        'the queue has too many gaps in its backlog: cancel again when more jobs have run'
      throw new StorageError('POLICY_VIOLATION', text)
    }
    if (outcome === null) throw unavailable(shares)
    // Not after the state is stored: a failure in between would keep the id of a job that is gone.
    if (outcome > 0) await this.#freeId(shares, request, (offsets.at(-1) ?? 0) + 1)
    if (!(await shares.stored())) throw unavailable(shares)
    const error = outcome > 0 ? await this.#services.queueReplicas.syncState(shares.key) : null
    if (error !== null) {
      throw new StorageError(error, `the job ${id} is cancelled, but that is not on all disks yet`)
    }
    // A delayed job that has fallen due meanwhile is at the end of the log.
    return outcome > 0 || (wasDelayed && offsets.every((offset) => offset < end))
  }

  async #freeId(shares: SharePartition, { leading, id }: Cancellation, below: number) {
    const headers = [
      { key: jobIdHeader, value: Buffer.from(id) },
      textHeader(jobCancelledHeader, below),
    ]
    // With a name of its own, so that it cancels no later job.
    const offset = await this.#appendCancel(leading, randomUUID(), headers)
    // Or it would count as a job until a worker has passed it.
    shares.change((core) => core.cancel([offset]))
  }

  /** Resolves with the record's offset. */
  async #appendCancel(leading: Leading, name: string, more: readonly RecordHeader[] = []) {
    const { appends, clock } = this.#services
    const named = { key: delayHeaders.id, value: Buffer.from(name) }
    const headers = [named, textHeader(delayHeaders.cancel, 1), ...more]
    const batch = encodeBatch([{ key: null, value: null, headers, timestampMs: clock.nowMs() }])
    const append = await appends.append(leading, { batch, acks: 'all' })
    await acked(leading, append, { acks: 'all', timeoutMs })
    return append.lastOffset
  }

  /**
   * Resolves with whether a job was delayed. That job is then cancelled, or it is in the log as a
   * waiting job.
   */
  async #cancelDelayed({ topic, leading, id }: Cancellation): Promise<boolean> {
    const { timers } = this.#services
    const held = this.#services.held()?.find(topic.id, leading.index)
    if (held === undefined) return false
    const { records } = await held.describe({ name: id, limit: delayedPerIdMax })
    if (records.length === 0) return false
    const isDelayed = records.some(({ isOnItsWay }) => !isOnItsWay)
    if (isDelayed) await this.#appendCancel(leading, id)
    if ((await withTimeout(held.delivered(), timeoutMs, timers)) !== timedOut) return isDelayed
    throw new StorageError('REQUEST_TIMED_OUT', 'the delivery of delayed jobs is stuck')
  }
}
