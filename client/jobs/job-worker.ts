// Runs the jobs of a queue in a handler, several at a time: takes records, keeps their locks, and
// turns the handler's result into an acknowledgement.

import { setInterval, setTimeout, systemTimers } from '@samsa/base/timers'
import { timedOut, withTimeout } from '@samsa/base/with-timeout'
import { AcknowledgeType } from '@samsa/proto/grpc/gen/storage'
import { headerText } from '@samsa/proto/record/dead-letter'
import { resultBytesMax } from '@samsa/proto/record/jobs'
import { ttlHeader } from '@samsa/proto/record/queue-headers'
import { byDeadline, type CloseOptions, checkClose } from '../closing.ts'
import { SamsaError } from '../errors.ts'
import type { Health } from '../health.ts'
import { closeTimeoutMs, stalledMs } from '../limits.ts'
import { jobStuck, lockLost, type Warn } from '../warnings.ts'
import { type WorkRecord, wireDelayMs, wireError } from '../work-record.ts'
import type { Worker } from '../worker.ts'
import { Attempt, type Job, reportedJson } from './attempt.ts'
import { type Codec, isUnrecoverable, UnrecoverableError } from './job.ts'
import {
  interruptionsMax,
  lockCheckMs,
  prefetchAheadMs,
  prefetchMax,
  unstoredAnswersMax,
} from './limits.ts'
import { errorText, type RetryRules } from './retries.ts'

/** What it returns is the job's result. */
export type Handler<Data> = (job: Job<Data>) => unknown

export interface Failure {
  readonly id: string
  readonly attempt: number
  /** The job has no retries left, or its `ttl` would end before the next. */
  readonly isDead: boolean
}

export interface JobWorkerOptions<Data> {
  readonly records: (
    onLockLost: (record: WorkRecord, error: unknown) => void,
  ) => Pick<Worker, 'take' | 'stop' | 'close' | 'health'>
  readonly isOrdered: boolean
  /** The queue has limits, which count a job from the time when the broker hands it out. */
  readonly isLimited: boolean
  /** For `moveToDelayed`. */
  readonly delayMsMax: number
  readonly warn: Warn
  readonly handler: Handler<Data>
  readonly codec: Codec<Data>
  readonly concurrency: number
  readonly retries: RetryRules
  readonly timeoutMs: number | undefined
  readonly signal: AbortSignal | undefined
  readonly onError: (error: unknown, failure: Failure) => unknown
  readonly onClosed: () => void
}

/** Tells the broker how an attempt has ended. */
type Answer = () => Promise<void>

const { ACKNOWLEDGE_ACCEPT, ACKNOWLEDGE_REJECT, ACKNOWLEDGE_RELEASE } = AcknowledgeType

export class JobWorker<Data = unknown> implements AsyncDisposable {
  /** Resolves once the worker is closed. Rejects if it cannot go on, as without a permission. */
  readonly closed: Promise<void>
  readonly #options: JobWorkerOptions<Data>
  readonly #records: ReturnType<JobWorkerOptions<Data>['records']>
  /** The jobs whose locks are kept. */
  readonly #attempts = new Map<WorkRecord, Attempt>()
  /** Those that count for the concurrency: a handler that has timed out does not. */
  #running = 0
  /** By order key: resolves when the last handler of that key has ended. */
  readonly #lastOfKey = new Map<string, Promise<void>>()
  readonly #answering = new Set<Promise<void>>()
  #onFinished = () => {}
  #isStopped = false
  /** A moving average of the time that jobs take. */
  #durationMs = Number.POSITIVE_INFINITY

  constructor(options: JobWorkerOptions<Data>) {
    this.#options = options
    this.#records = options.records((record, error) => this.#attempts.get(record)?.loseLock(error))
    this.closed = this.#work()
  }

  get health(): Health {
    return this.#records.health
  }

  /**
   * Takes no more jobs, and resolves once those that have begun are finished. At the timeout their
   * signals abort, and a job whose handler then throws goes to another worker.
   */
  async close(options: CloseOptions = {}): Promise<void> {
    checkClose(options)
    this.#stop()
    const interrupt = () => {
      const reason = new DOMException('the worker is closing', 'AbortError')
      for (const attempt of this.#attempts.values()) attempt.interrupt(reason)
    }
    const timer = options.timeout === undefined ? undefined : setTimeout(interrupt, options.timeout)
    // A failure is for those who wait for `closed`.
    const ended = this.closed.catch(() => undefined)
    await byDeadline(ended, options)
    clearTimeout(timer)
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  async #work(): Promise<void> {
    const [records, { signal }] = [this.#records, this.#options]
    const stop = () => this.#stop()
    signal?.addEventListener('abort', stop, { once: true })
    if (signal?.aborted === true) stop()
    const keepLocks = setInterval(() => {
      for (const attempt of this.#attempts.values()) attempt.keepLock()
    }, lockCheckMs).unref()
    try {
      await this.#takeJobs()
    } finally {
      signal?.removeEventListener('abort', stop)
      await this.#until(() => this.#attempts.size === 0)
      clearInterval(keepLocks)
      await withTimeout(Promise.all(this.#answering), closeTimeoutMs, systemTimers)
      await records.close()
      this.#options.onClosed()
    }
  }

  async #takeJobs(): Promise<void> {
    const { concurrency, retries, warn, isLimited } = this.#options
    for (;;) {
      if (this.#running >= concurrency) await this.#until(() => this.#running < concurrency)
      if (this.#answering.size >= unstoredAnswersMax) await this.#until(this.#mayGoOn)
      // Fast jobs need a supply; slow ones would be kept from idle workers.
      const ahead = Math.ceil((concurrency * prefetchAheadMs) / this.#durationMs)
      const room = isLimited ? concurrency - this.#running : prefetchMax
      const record = await this.#records.take(Math.max(1, Math.min(ahead, room)))
      if (record === null) return
      const attempt: Attempt = new Attempt(record, () => warn(lockLost(nameOf(attempt))))
      this.#attempts.set(record, attempt)
      this.#running++
      // Deliveries beyond the last retry were interrupted. If a job crashes its workers, those
      // beside it are interrupted as often, so each runs alone until the guilty one is given up.
      const isSuspect = record.deliveryCount > retries.of(record.headers).count + 2
      if (isSuspect) await this.#until(() => this.#running === 1)
      // It never rejects.
      void this.#run(attempt)
      if (isSuspect) await this.#until(() => this.#running === 0)
    }
  }

  readonly #mayGoOn = () => this.#isStopped || this.#answering.size < unstoredAnswersMax

  #stop(): void {
    this.#records.stop()
    this.#isStopped = true
    this.#onFinished()
  }

  async #until(isMet: () => boolean): Promise<void> {
    while (!isMet()) await new Promise<void>((resolve) => (this.#onFinished = resolve))
  }

  /** A handler may outlast its timeout or its lock, and its key stays taken until it ends. */
  async #run(attempt: Attempt): Promise<void> {
    const key = this.#options.isOrdered ? attempt.record.key?.toString('latin1') : undefined
    if (key === undefined) {
      return this.#answer(attempt, await this.#outcome(attempt, this.#handle(attempt)))
    }
    const before = this.#lastOfKey.get(key)
    const { promise: ended, resolve } = Promise.withResolvers<void>()
    this.#lastOfKey.set(key, ended)
    if (before !== undefined) await before
    const handling = this.#handle(attempt)
    void handling.then(
      () => resolve(),
      () => resolve(),
    )
    const answer = await this.#outcome(attempt, handling)
    if (attempt.hasTimedOut && (await withTimeout(ended, stalledMs, systemTimers)) === timedOut) {
      this.#options.warn(jobStuck(nameOf(attempt)))
    }
    await ended
    if (this.#lastOfKey.get(key) === ended) this.#lastOfKey.delete(key)
    this.#answer(attempt, answer)
  }

  /** Resolves when the handler has ended or timed out, which makes room for another job. */
  async #outcome(attempt: Attempt, handling: Promise<unknown>): Promise<Answer> {
    const { record } = attempt
    const startMs = performance.now()
    try {
      const result = await this.#withinTimeout(attempt, handling)
      return putBack(attempt) ?? this.#complete(attempt, result)
    } catch (error) {
      const delayed = (error as Partial<Error> | null)?.name === 'DelayedError' && putBack(attempt)
      if (delayed) return delayed
      return attempt.isInterrupted ? () => record.giveBack() : this.#fail(attempt, error)
    } finally {
      const tookMs = performance.now() - startMs
      const isFirst = this.#durationMs === Number.POSITIVE_INFINITY
      this.#durationMs = isFirst ? tookMs : 0.9 * this.#durationMs + 0.1 * tookMs
      this.#running--
      this.#onFinished()
    }
  }

  async #handle(attempt: Attempt): Promise<unknown> {
    const { codec, handler, retries, delayMsMax } = this.#options
    const { value, deliveryCount, headers } = attempt.record
    if (attempt.isInterrupted) throw new Error('the job was interrupted before its turn')
    if (deliveryCount > retries.of(headers).count + 1 + interruptionsMax) {
      const why = 'its workers have crashed or lost its lock each time'
      throw new UnrecoverableError(`the job was started ${deliveryCount - 1} times: ${why}`)
    }
    const { failure } = attempt.children
    if (failure !== undefined) throw new UnrecoverableError(failure)
    if (value === null) throw new UnrecoverableError('the record has no value')
    return handler(attempt.job(await codec.decode(value), delayMsMax))
  }

  #withinTimeout(attempt: Attempt, work: Promise<unknown>): Promise<unknown> {
    const { timeoutMs } = this.#options
    if (timeoutMs === undefined) return work
    return new Promise((resolve, reject) => {
      const timer = setTimeout(() => {
        const error = new DOMException(`the job took over ${timeoutMs} ms`, 'TimeoutError')
        reject(error)
        attempt.timeOut(error)
      }, timeoutMs)
      void work.then(resolve, reject).finally(() => clearTimeout(timer))
    })
  }

  /** Without its result a job has failed. A retry would repeat the work, and fail the same way. */
  #complete(attempt: Attempt, result: unknown): Answer {
    try {
      const json = reportedJson('result', result, resultBytesMax)
      return () => attempt.report({ type: ACKNOWLEDGE_ACCEPT }, json)
    } catch (cause) {
      const why = (cause as SamsaError).message.replace(/^\w+: /, '')
      const fix = 'Return nothing, or a reference to where the result is stored'
      return this.#fail(
        attempt,
        new UnrecoverableError(`the handler has ended, but ${why}. ${fix}`),
      )
    }
  }

  #fail(attempt: Attempt, error: unknown): Answer {
    const [{ onError }, { record }] = [this.#options, attempt]
    const retries = this.#options.retries.of(record.headers)
    const failures = record.deliveryCount - record.interruptions
    const isLast = failures > retries.count || isUnrecoverable(error)
    const delayMs = isLast ? 0 : retries.delayMs(failures, error)
    const isDead = isLast || Date.now() + delayMs > expiryMsOf(record)
    // A crash here would come before the acknowledgement, and again with each delivery.
    Promise.resolve({ id: attempt.id, attempt: record.deliveryCount, isDead })
      .then((failure) => onError(error, failure))
      .catch((thrown: unknown) => process.emitWarning(`onError has failed: ${errorText(thrown)}`))
    const text = wireError(errorText(error))
    if (isDead) return () => attempt.report({ type: ACKNOWLEDGE_REJECT, error: text })
    const release = { type: ACKNOWLEDGE_RELEASE, error: text }
    return () =>
      attempt.report({ ...release, delayMs: wireDelayMs(delayMs) }).catch((cause: unknown) => {
        // The group's longest delay was lowered since the queue was declared.
        if (cause instanceof SamsaError && cause.code === 'INVALID_REQUEST')
          return attempt.report(release)
        throw cause
      })
  }

  /** The next job does not wait for it. If it fails, the job is delivered again. */
  #answer(attempt: Attempt, answer: Answer): void {
    attempt.isAnswered = true
    const forget = () => {
      this.#answering.delete(settled)
      if (this.#answering.size === unstoredAnswersMax - 1) this.#onFinished()
    }
    const settled: Promise<void> = answer().then(forget, () => {
      forget()
      if (!attempt.hasLostLock) this.#options.warn(lockLost(nameOf(attempt)))
    })
    this.#answering.add(settled)
    this.#attempts.delete(attempt.record)
    this.#onFinished()
  }
}

/** Null unless the handler has asked for that. */
function putBack({ record, delayedUntilMs }: Attempt): Answer | null {
  if (delayedUntilMs === null) return null
  return () => record.giveBack(Math.max(1, delayedUntilMs - Date.now()))
}

function nameOf({ id, record }: Attempt): string {
  return `The job ${id} of ${record.topic}`
}

/** When the job's `ttl` ends. */
function expiryMsOf({ headers, timestampMs }: WorkRecord): number {
  const ttl = headerText(headers, ttlHeader)
  return ttl === null || timestampMs < 0 ? Number.POSITIVE_INFINITY : timestampMs + Number(ttl)
}
