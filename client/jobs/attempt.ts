// One run of a job: renews its lock, reports on the run, and aborts the job's signal when the run
// must end.

import { types } from 'node:util'
import {
  type AcknowledgementInit,
  AcknowledgeType,
  type JobReportInit,
} from '@samsa/proto/grpc/gen/storage'
import { type Children, childrenOf, parentOf } from '@samsa/proto/record/flows'
import { type JobInfo, jobIdOf, jobInfo, progressBytesMax } from '@samsa/proto/record/jobs'
import { invalid, shown } from '../arguments.ts'
import { SamsaError } from '../errors.ts'
import type { TakenRecord } from '../work-record.ts'
import { UnrecoverableError } from './job.ts'
import { reportedIdLengthMax, unreportedMsMax } from './limits.ts'

export interface Job<Data = unknown> extends JobInfo {
  readonly data: Data
  /** 1 for the first run. Runs that a crash has interrupted count, too. */
  readonly attempt: number
  /** Aborts at the timeout, at the deadline of a close, and when the job has lost its lock. */
  readonly signal: AbortSignal
  /** Any JSON of up to 4 KiB. Resolves once that is stored, or can no longer be. */
  readonly updateProgress: (progress: unknown) => Promise<void>
  /**
   * When the handler ends, the job goes back until this time, in milliseconds since 1970. That run
   * does not count as an attempt.
   */
  readonly moveToDelayed: (time: number | Date) => Promise<void>
  /** The results of its children in a flow, by `QUEUE:ID` and in their order. */
  readonly getChildrenValues: <Value = unknown>() => Promise<Record<string, Value>>
  /** The errors of those with `ignoreDependencyOnFailure` that have failed. */
  readonly getIgnoredChildrenFailures: () => Promise<Record<string, string>>
}

/** Undefined for undefined. Throws if the value cannot be sent. */
export function reportedJson(what: string, value: unknown, bytesMax: number): Buffer | undefined {
  if (value === undefined) return undefined
  let text: string | undefined
  try {
    text = JSON.stringify(value)
  } catch (error) {
    throw invalid(`the ${what} cannot be written as JSON: ${(error as Error).message}`)
  }
  if (text === undefined) throw invalid(`the ${what} must be JSON, not ${shown(value)}`)
  const json = Buffer.from(text)
  if (json.length <= bytesMax) return json
  throw invalid(`the ${what} has ${json.length} bytes of JSON, and can have ${bytesMax}`)
}

const renewal = { type: AcknowledgeType.ACKNOWLEDGE_RENEW }

export class Attempt {
  readonly record: TakenRecord
  /** From then on the answer tells whether the lock has held, and not a renewal. */
  isAnswered = false
  /** Set by `moveToDelayed`. */
  delayedUntilMs: number | null = null
  readonly #onLockLost: () => void
  /** Created on demand, because most handlers never ask for the signal. */
  #controller: AbortController | null = null
  /** When the last confirmed lock began. */
  #lockedMs = performance.now()
  #isRenewing = false
  #hasLostLock = false
  #isInterrupted = false
  #hasTimedOut = false
  /** When the handler was called. */
  #startedMs: number | null = null
  #isReported = false
  /** The last progress, until it is sent. */
  #progress: Buffer | null = null
  /** Resolves once that is stored. One report is in flight, however often the handler asks. */
  #progressStored: Promise<void> = Promise.resolve()

  constructor(record: TakenRecord, onLockLost: () => void) {
    this.record = record
    this.#onLockLost = onLockLost
  }

  get id(): string {
    return jobIdOf(this.record.headers, this.record)
  }

  get children(): Children {
    return childrenOf(this.record.headers)
  }

  get hasLostLock(): boolean {
    return this.#hasLostLock
  }

  get hasTimedOut(): boolean {
    return this.#hasTimedOut
  }

  /** The run was told to end for a reason that is not the job's fault. */
  get isInterrupted(): boolean {
    return this.#isInterrupted
  }

  job<Data>(data: Data, delayMsMax: number): Job<Data> {
    const controller = () => this.#aborter()
    this.#startedMs = performance.now()
    return {
      ...jobInfo(this.record),
      data,
      attempt: this.record.deliveryCount,
      get signal() {
        return controller().signal
      },
      updateProgress: (progress) => this.#updateProgress(progress),
      moveToDelayed: async (time) => {
        const timeMs = types.isDate(time) ? time.getTime() : time
        // A duration in place of a time would have the job come back at once, without end.
        if (!Number.isFinite(timeMs) || timeMs < 1e11) {
          throw invalid(`moveToDelayed takes a time, such as Date.now() + 5000, not ${shown(time)}`)
        }
        if (timeMs - Date.now() > delayMsMax) {
          throw invalid(`a job can be put back for ${delayMsMax} ms at most`)
        }
        this.delayedUntilMs = timeMs
      },
      getChildrenValues: async <Value>() => this.#whole('values') as Record<string, Value>,
      getIgnoredChildrenFailures: async () => this.#whole('ignored') as Record<string, string>,
    }
  }

  #whole(field: 'values' | 'ignored'): object {
    const { lack, [field]: found } = this.children
    if (lack !== undefined && (field === 'values' || !found)) throw new UnrecoverableError(lack)
    return found ?? {}
  }

  /** Sends an acknowledgement, with what the broker does not know of this run. */
  report(what: AcknowledgementInit, result: Buffer | null = null): Promise<void> {
    const report: JobReportInit = {
      id: this.id.slice(0, reportedIdLengthMax),
      runningMs: this.#startedMs === null ? null : Math.round(performance.now() - this.#startedMs),
      isFirst: !this.#isReported,
      isChild: parentOf(this.record.headers) !== null,
      progress: this.#progress,
      result,
    }
    this.#isReported = true
    this.#progress = null
    return this.record.send({ ...what, report })
  }

  async #updateProgress(progress: unknown): Promise<void> {
    const json = reportedJson('progress', progress, progressBytesMax)
    if (json === undefined) throw invalid(`the progress must be JSON, not ${shown(progress)}`)
    const isWaiting = this.#progress !== null
    this.#progress = json
    if (!isWaiting) this.#progressStored = this.#progressStored.then(() => this.#reportRunning())
    return this.#progressStored
  }

  /** Never rejects: handlers seldom await their progress, and renewals tell of a lost lock. */
  async #reportRunning(): Promise<void> {
    if (!this.isAnswered && !this.#hasLostLock) await this.report(renewal).catch(() => undefined)
  }

  timeOut(reason: Error): void {
    this.#hasTimedOut = true
    this.#aborter().abort(reason)
  }

  interrupt(reason: Error): void {
    this.#isInterrupted = true
    this.#aborter().abort(reason)
  }

  /** Call often, compared with the duration of a lock. */
  keepLock(): void {
    const nowMs = performance.now()
    const { lockDurationMs } = this.record
    const isLong = nowMs - (this.#startedMs ?? nowMs) >= unreportedMsMax
    if (isLong && !this.#isReported) void this.#reportRunning()
    if (this.#hasLostLock || nowMs - this.#lockedMs < lockDurationMs / 3) return
    if (this.#isRenewing) {
      if (nowMs - this.#lockedMs > lockDurationMs) this.loseLock(undefined)
      return
    }
    this.#isRenewing = true
    const renewed = () => {
      this.#lockedMs = nowMs
      this.#isRenewing = false
    }
    this.record.renew().then(renewed, (error: unknown) => this.loseLock(error))
  }

  loseLock(cause: unknown): void {
    if (this.#hasLostLock || this.isAnswered) return
    this.#hasLostLock = true
    this.#onLockLost()
    const text = 'the job has lost its lock, and another worker may run it'
    this.interrupt(new SamsaError('INVALID_RECORD_STATE', text, { cause }))
  }

  #aborter(): AbortController {
    this.#controller ??= new AbortController()
    return this.#controller
  }
}
