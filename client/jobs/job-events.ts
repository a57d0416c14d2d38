// The events of a queue's jobs, as an async iterable. It asks from a cursor on, so it misses none
// through an outage.

import { Jobs } from '@samsa/proto/grpc/gen/jobs'
import { type JobEventView, reported } from '@samsa/proto/jobs'
import type { AdminContext } from '../admin.ts'
import { type Checks, checkSignal, checkText } from '../arguments.ts'
import { callWithin } from './calls.ts'
import { eventsWaitMs } from './limits.ts'

export interface JobEvent<Result = unknown> {
  readonly event: JobEventView['event']
  readonly jobId: string
  readonly timestamp: number
  readonly progress?: unknown
  readonly result?: Result
  readonly error?: string
}

export interface EventsOptions {
  /** The `cursor` of an earlier stream. Default: now. */
  readonly cursor?: string | undefined
  /** Ends the iteration. */
  readonly signal?: AbortSignal | undefined
}

export const eventsChecks: Checks<EventsOptions> = { cursor: checkText, signal: checkSignal }

export class JobEvents<Result = unknown> implements AsyncIterable<JobEvent<Result>> {
  readonly #context: AdminContext
  readonly #queue: string
  readonly #signal: AbortSignal | undefined
  #cursor: string

  static async open<Result>(context: AdminContext, queue: string, options: EventsOptions) {
    const now = async () => (await callWithin(context, Jobs.readJobEvents, { queue })).cursor
    return new JobEvents<Result>(context, queue, options.cursor ?? (await now()), options.signal)
  }

  private constructor(context: AdminContext, queue: string, cursor: string, signal?: AbortSignal) {
    this.#context = context
    this.#queue = queue
    this.#cursor = cursor
    this.#signal = signal
  }

  /** A stream from here has all events that the loop has not finished, and perhaps a few more. */
  get cursor(): string {
    return this.#cursor
  }

  /** Ends when the signal aborts or the client closes. */
  async *[Symbol.asyncIterator](): AsyncGenerator<JobEvent<Result>, void> {
    const signal = AbortSignal.any([this.#context.signal, ...(this.#signal ? [this.#signal] : [])])
    const context = { ...this.#context, signal, requestTimeoutMs: Infinity }
    while (!signal.aborted) {
      const request = { queue: this.#queue, cursor: this.#cursor, waitMs: eventsWaitMs }
      const page = await callWithin(context, Jobs.readJobEvents, request).catch((error) => {
        if (!signal.aborted) throw error
      })
      for (const { event, jobId, timestamp, progress, result, error } of page?.events ?? []) {
        if (signal.aborted) return
        yield {
          event: event as JobEvent['event'],
          jobId,
          timestamp,
          ...(progress !== null && { progress: reported(progress) }),
          ...(result !== null && { result: reported(result) as Result }),
          ...(error !== null && { error }),
        }
      }
      this.#cursor = page?.cursor ?? this.#cursor
    }
  }
}
