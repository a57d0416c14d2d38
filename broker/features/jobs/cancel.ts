// Removes the jobs with an id that no worker has begun. A delayed job is cancelled by a record, and
// a waiting job is finished in the queue's share partition, as by a purge. A note frees its id.

import { timedOut, withTimeout } from '@samsa/base/with-timeout'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { delayHeaders, textHeader } from '@samsa/proto/record/delay'
import { jobIdOf } from '@samsa/proto/record/jobs'
import { acked } from '../../partition/io/append.ts'
import type { Leading } from '../../partition/replica/leading.ts'
import type { BrokerServices } from '../../protocols/shared/services.ts'
import type { SharePartition } from '../../queues/share-partition/share-partition.ts'
import { BrokerError } from '../../runtime/errors.ts'
import { JobSearch } from './job-search.ts'
import { delayedPerIdMax, appendTimeoutMs as timeoutMs } from './limits.ts'
import { type LedQueue, turnOf, unavailable, withShares } from './shares.ts'
import type { Turns } from './turns.ts'

export type OnRemoved = (queue: LedQueue, id: string, offsets: readonly number[]) => Promise<void>

interface Removals {
  /** Stores that the jobs at these offsets are removed. */
  readonly note: OnRemoved
  readonly tellParents: OnRemoved
}

interface Cancellation extends LedQueue {
  readonly id: string
  readonly signal?: AbortSignal
}

export class JobCancellations {
  readonly #services: BrokerServices
  readonly #removals: Removals
  readonly #search: JobSearch
  readonly #turns: Turns

  constructor(services: BrokerServices, turns: Turns, removals: Removals) {
    this.#turns = turns
    this.#removals = removals
    this.#services = services
    this.#search = new JobSearch(services, (record) => jobIdOf(record.headers, record))
  }

  /** Resolves with true once it is synced that a job with this id does not run. */
  cancel(request: Cancellation): Promise<boolean> {
    return this.#turns.run(turnOf(request, request.id), () =>
      withShares(this.#services, request, (shares) => this.#cancel(shares, request)),
    )
  }

  async #cancel(shares: SharePartition, request: Cancellation): Promise<boolean> {
    const { leading, id, signal } = request
    if (shares.isPaused) throw unavailable(shares)
    const from = shares.deliveries?.startOffset ?? 0
    const end = leading.log.highWatermark
    const wasDelayed = await this.#cancelDelayed(request)
    const offsets = await this.#search.find(leading, { id, from, signal })
    const isFinished = (offset: number) => shares.deliveries?.isFinished(offset) === true
    const open = offsets.filter((offset) => !isFinished(offset))
    const outcome = shares.isPaused ? null : shares.change((core) => core.cancel(offsets))
    if (outcome === 'reserved') {
      const text = `the leader has changed, and does not know yet whether the job ${id} is running`
      throw new BrokerError('COORDINATOR_LOAD_IN_PROGRESS', text)
    }
    if (outcome === 'full') {
      const text =
        'the queue has too many gaps in its backlog: cancel again when more jobs have run'
      throw new BrokerError('POLICY_VIOLATION', text)
    }
    if (outcome === null) throw unavailable(shares)
    // Not after the state is stored: a failure in between would keep the id of a job that is gone.
    const removed = open.filter(isFinished)
    await this.#removals.note(request, id, removed)
    await this.#removals.tellParents(request, id, removed)
    if (!(await shares.stored())) throw unavailable(shares)
    const error = outcome > 0 ? await this.#services.queueReplicas.syncState(shares.key) : null
    if (error !== null) {
      throw new BrokerError(error, `the job ${id} is cancelled, but that is not on all disks yet`)
    }
    // A delayed job that has fallen due meanwhile is at the end of the log.
    return outcome > 0 || (wasDelayed && offsets.every((offset) => offset < end))
  }

  async #appendCancel(leading: Leading, id: string): Promise<void> {
    const { appends, clock } = this.#services
    const named = { key: delayHeaders.id, value: Buffer.from(id) }
    const headers = [named, textHeader(delayHeaders.cancel, 1)]
    const batch = encodeBatch([{ key: null, value: null, headers, timestampMs: clock.nowMs() }])
    const append = await appends.append(leading, { batch, acks: 'all' })
    await acked(leading, append, { acks: 'all', timeoutMs })
  }

  /**
   * Resolves with whether a job was delayed. That job is then cancelled, or it is in the log as a
   * waiting job.
   */
  async #cancelDelayed(request: Cancellation): Promise<boolean> {
    const { topic, leading, id } = request
    const { timers } = this.#services
    const held = this.#services.held()?.find(topic.id, leading.index)
    if (held === undefined) return false
    const { records } = await held.describe({ name: id, limit: delayedPerIdMax })
    if (records.length === 0) return false
    const delayed = records.filter(({ isOnItsWay }) => !isOnItsWay).map(({ offset }) => offset)
    const isDelayed = delayed.length > 0
    // First, because a call that is repeated after a failure would no longer find the job.
    await this.#removals.tellParents(request, id, delayed)
    if (isDelayed)
      await Promise.all([
        this.#appendCancel(leading, id),
        this.#removals.note(request, id, delayed),
      ])
    if ((await withTimeout(held.delivered(), timeoutMs, timers)) !== timedOut) return isDelayed
    throw new BrokerError('REQUEST_TIMED_OUT', 'the delivery of delayed jobs is stuck')
  }
}
