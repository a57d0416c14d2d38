// Runs log compaction in a thread, which starts with the first job and ends when idle, to free its
// memory. If the thread fails, so does its job; the next job uses a new thread.

import { Worker } from 'node:worker_threads'
import type { Encryption } from '../../disk/encryption/encrypted-disk.ts'
import type { Timers } from '../../runtime/clock.ts'
import { threadEntry } from '../../runtime/thread-entry.ts'
import type { CleanHost, CleanJob, CleanResult } from '../cleaner/clean-job.ts'
import type { FailedClean, FromCleanerThread, ToCleanerThread } from './messages.ts'

export class CleanFailedError extends Error {
  readonly code: string | undefined

  constructor({ name, message, stack, code }: FailedClean) {
    super(message)
    this.name = name
    this.code = code
    // The stack in the other thread.
    if (stack !== undefined) this.stack = stack
  }
}

/**
 * Limits of the heap; the key map and buffers are outside of it, and limited by the job. Rewritten
 * batches are short-lived.
 */
const resourceLimits = { maxYoungGenerationSizeMb: 4, maxOldGenerationSizeMb: 128 }
const idleMsMax = 60_000
/** Interval of checks whether a job should be aborted. */
const abortCheckMs = 100

const entry = threadEntry(import.meta.url, 'cleaner-thread')

interface RunningJob {
  readonly host: CleanHost
  readonly resolve: (result: CleanResult | null) => void
  readonly reject: (error: Error) => void
}

export class CleanerThread {
  readonly #timers: Timers
  readonly #encryption: Encryption
  #worker: Worker | null = null
  #job: RunningJob | null = null
  #idle: { cancel(): void } | null = null
  #watch: { cancel(): void } | null = null

  constructor(timers: Timers, encryption: Encryption) {
    this.#timers = timers
    this.#encryption = encryption
  }

  /** One job at a time. */
  run(job: CleanJob, host: CleanHost): Promise<CleanResult | null> {
    this.#idle?.cancel()
    const worker = this.#worker ?? this.#start()
    return new Promise<CleanResult | null>((resolve, reject) => {
      this.#job = { host, resolve, reject }
      const { keys, isOn } = this.#encryption
      const encryption = { known: keys?.known ?? null, isOn }
      post(worker, { type: 'clean', job, seed: host.random(), encryption })
      this.#watchFor(worker, host)
    }).finally(() => {
      this.#job = null
      this.#watch?.cancel()
      this.#idle = this.#timers.schedule(idleMsMax, () => void this.close())
    })
  }

  #start(): Worker {
    const worker = new Worker(entry, { name: 'log-cleaner', resourceLimits })
    this.#worker = worker
    worker.on('message', (message: FromCleanerThread) => void this.#take(worker, message))
    worker.on('error', (error) => this.#end(worker, error as Error))
    worker.on('exit', (code) => {
      this.#end(worker, new Error(`the cleaner's thread ended with ${code}`))
    })
    return worker
  }

  /** Later messages of an ended thread are ignored: another job may run in a new thread. */
  #end(worker: Worker, reason: Error): void {
    if (this.#worker !== worker) return
    this.#worker = null
    this.#job?.reject(reason)
    void worker.terminate()
  }

  async #take(worker: Worker, message: FromCleanerThread): Promise<void> {
    const job = this.#job
    if (job === null || this.#worker !== worker) return
    if (message.type === 'done') return job.resolve(message.result)
    if (message.type === 'failed') return job.reject(new CleanFailedError(message.error))
    try {
      post(worker, { type: 'swapped', shouldContinue: await job.host.swap(message.group) })
    } catch (error) {
      this.#end(worker, error as Error)
    }
  }

  #watchFor(worker: Worker, host: CleanHost): void {
    this.#watch = this.#timers.schedule(abortCheckMs, () => {
      if (host.aborted) post(worker, { type: 'abort' })
      else this.#watchFor(worker, host)
    })
  }

  /** A job in progress fails. */
  async close(): Promise<void> {
    this.#idle?.cancel()
    this.#watch?.cancel()
    const worker = this.#worker
    if (worker === null) return
    this.#end(worker, new Error('the cleaner is ended'))
    await worker.terminate()
  }
}

function post(worker: Worker, message: ToCleanerThread): void {
  worker.postMessage(message)
}
