// The calls of `waitFor` on one queue. They share a stream of events, which only tells when to ask
// about a job: an event may be that of an earlier job with the same id.

import { setInterval, setTimeout } from '@samsa/base/timers'
import { Jobs, type Job as WireJob } from '@samsa/proto/grpc/gen/jobs'
import { reported } from '@samsa/proto/jobs'
import { jobsPerCallMax } from '@samsa/proto/record/jobs'
import type { AdminContext } from '../admin.ts'
import { SamsaError } from '../errors.ts'
import { callWithin } from './calls.ts'
import { JobEvents } from './job-events.ts'
import { recheckMs } from './limits.ts'
import type { WaitOptions } from './patience.ts'

/** The job of `waitFor` has ended without a result. */
export class JobError extends SamsaError {
  override readonly name = 'JobError'
  declare readonly code: 'JOB_FAILED' | 'JOB_NOT_FOUND' | 'JOB_RESULT_UNKNOWN'
}

type Waiter = PromiseWithResolvers<unknown>

export class JobWaits {
  readonly #context: AdminContext
  readonly #queue: string
  readonly #waiters = new Map<string, Set<Waiter>>()
  /** The ids to ask about. */
  readonly #due = new Set<string>()
  #wake = () => {}
  #isWatching = false

  constructor(context: AdminContext, queue: string) {
    this.#context = context
    this.#queue = queue
  }

  async waitFor(id: string, { signal, timeout }: WaitOptions): Promise<unknown> {
    const waiter = Promise.withResolvers<unknown>()
    const what = `the job ${id} of ${this.#queue} has not ended`
    const abort = () =>
      waiter.reject(new SamsaError('REQUEST_ABORTED', what, { cause: signal?.reason }))
    const expire = () =>
      waiter.reject(new SamsaError('REQUEST_TIMED_OUT', `${what} within ${timeout} ms`))
    const timer = timeout === undefined ? undefined : setTimeout(expire, timeout)
    signal?.addEventListener('abort', abort)
    if (signal?.aborted === true) abort()
    const waiters = this.#waiters.get(id) ?? new Set()
    this.#waiters.set(id, waiters.add(waiter))
    this.#ask(id)
    // It never rejects.
    if (!this.#isWatching) void this.#watch()
    try {
      return await waiter.promise
    } finally {
      clearTimeout(timer)
      signal?.removeEventListener('abort', abort)
      waiters.delete(waiter)
      if (waiters.size === 0) this.#waiters.delete(id)
    }
  }

  #ask(id: string): void {
    this.#due.add(id)
    this.#wake()
  }

  /** Goes on for a moment after the last wait, because the next often follows. */
  async #watch(): Promise<void> {
    this.#isWatching = true
    const idle = new AbortController()
    const signal = AbortSignal.any([this.#context.signal, idle.signal])
    const context = { ...this.#context, signal, requestTimeoutMs: Infinity }
    const end = () => {
      this.#isWatching = false
      clearInterval(timer)
      idle.abort()
    }
    const timer = setInterval(() => {
      if (this.#waiters.size === 0) end()
      for (const id of this.#waiters.keys()) this.#ask(id)
    }, recheckMs)
    let failure: unknown = new SamsaError('REQUEST_ABORTED', 'the client is closed')
    try {
      const events = await JobEvents.open(context, this.#queue, {})
      await Promise.all([this.#follow(events), this.#askAll(context)])
    } catch (error) {
      if (!signal.aborted) failure = error
    }
    if (idle.signal.aborted) return
    end()
    for (const waiters of this.#waiters.values()) for (const { reject } of waiters) reject(failure)
  }

  async #follow(events: JobEvents): Promise<void> {
    for await (const { event, jobId } of events) {
      const isEnd = event === 'completed' || event === 'failed' || event === 'removed'
      if (isEnd && this.#waiters.has(jobId)) this.#ask(jobId)
    }
  }

  async #askAll(context: AdminContext): Promise<void> {
    const { signal } = context
    let wake = () => {}
    signal.addEventListener('abort', () => wake())
    while (!signal.aborted) {
      const ids: string[] = []
      for (const id of this.#due) if (ids.push(id) === jobsPerCallMax) break
      if (ids.length === 0) {
        await new Promise<void>((resolve) => (this.#wake = wake = resolve))
        continue
      }
      for (const id of ids) this.#due.delete(id)
      // A later call may mean a job that is added after this question.
      const asked = ids.map((id) => [id, [...(this.#waiters.get(id) ?? [])]] as const)
      const request = { queue: this.#queue, ids, withoutValues: true }
      const { jobs, cursor } = await callWithin(context, Jobs.getJobs, request)
      const byId = new Map(jobs.map((job) => [job.id, job]))
      for (const [id, waiters] of asked) {
        const job = byId.get(id)
        if (job === undefined && cursor !== null) this.#due.add(id)
        else for (const waiter of waiters) settle(waiter, `the job ${id} of ${this.#queue}`, job)
      }
    }
  }
}

function settle({ resolve, reject }: Waiter, name: string, job: WireJob | undefined): void {
  if (job === undefined) {
    const why = "it was not added, is removed, or is older than the queue's retention"
    reject(new JobError('JOB_NOT_FOUND', `${name} is not known: ${why}`))
  } else if (job.state === 'failed') {
    reject(new JobError('JOB_FAILED', `${name} has failed: ${job.error}`))
  } else if (job.state === 'unknown') {
    const why = 'it has expired, was purged, or was finished by a worker of another protocol'
    reject(
      new JobError('JOB_RESULT_UNKNOWN', `${name} has left the queue without a result: ${why}`),
    )
  } else if (job.state === 'completed') {
    if (job.error === null) resolve(reported(job.result))
    else reject(new JobError('JOB_RESULT_UNKNOWN', `${name} is done, but ${job.error}`))
  }
}
