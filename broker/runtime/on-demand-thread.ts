// A thread that processes one request at a time, and ends when idle. Owns the thread and the queue
// of requests.

import { Worker } from 'node:worker_threads'
import type { Timers } from './clock.ts'

/** Limits of the heap; buffers are outside of it and limited by the callers. */
const resourceLimits = { maxYoungGenerationSizeMb: 4, maxOldGenerationSizeMb: 128 }
const idleMsMaxDefault = 60_000
/** How often a request's processor time is read. Requests that end sooner are not measured. */
const cpuCheckMs = 100

export class ThreadEndedError extends Error {
  override readonly name = 'ThreadEndedError'
  /** Closed by `close()`; otherwise the thread ended during this request. */
  readonly wasClosed: boolean

  constructor(wasClosed: boolean) {
    super(wasClosed ? 'the thread is closed' : 'the thread broke off')
    this.wasClosed = wasClosed
  }
}

interface Job<Request, Response> {
  readonly makeRequest: () => Request | Promise<Request>
  readonly isShort: boolean
  readonly resolve: (response: Response) => void
  readonly reject: (error: unknown) => void
}

export interface ThreadOptions<Request> {
  /** The thread's file; it must reply to each message with one message. */
  readonly entry: URL
  readonly name: string
  readonly timers: Timers
  /** Options of Node for the thread. */
  readonly execArgv?: string[]
  readonly workerData?: unknown
  /** Idle time after which the thread ends; if infinite, it ends with the broker. */
  readonly idleMsMax?: number
  /** Processor time of one request, after which the thread is ended. */
  readonly cpuMsMax?: number
  /** Buffers to transfer to the thread instead of copying them. */
  readonly moved?: (request: Request) => ArrayBuffer[]
}

export class OnDemandThread<Request, Response> {
  readonly #options: ThreadOptions<Request>
  /** The first one is being processed. */
  readonly #jobs: Job<Request, Response>[] = []
  #worker: Worker | null = null
  /** Ends an idle thread, or watches a busy one. */
  #timer: { cancel(): void } | null = null
  #isClosed = false

  constructor(options: ThreadOptions<Request>) {
    this.#options = options
  }

  /**
   * `makeRequest` is called when the request is next; short requests come first. Rejects with a
   * ThreadEndedError, or with the error of `makeRequest` or of the thread's creation.
   */
  call(makeRequest: () => Request | Promise<Request>, isShort = false): Promise<Response> {
    return new Promise((resolve, reject) => {
      if (this.#isClosed) return reject(new ThreadEndedError(true))
      const job = { makeRequest, isShort, resolve, reject }
      const firstLong = isShort ? this.#jobs.findIndex((one, at) => at > 0 && !one.isShort) : -1
      this.#jobs.splice(firstLong < 0 ? this.#jobs.length : firstLong, 0, job)
      if (this.#jobs.length === 1) void this.#next()
    })
  }

  async #next(): Promise<void> {
    this.#timer?.cancel()
    const [job] = this.#jobs
    if (job === undefined) {
      const { timers, idleMsMax = idleMsMaxDefault } = this.#options
      if (idleMsMax === Number.POSITIVE_INFINITY) return
      this.#timer = timers.schedule(idleMsMax, () => void this.#stopThread())
      return
    }
    try {
      const request = await job.makeRequest()
      // The thread, or this object, may have ended meanwhile.
      if (this.#jobs[0] !== job) return
      // Throws at the system's limit of threads.
      this.#worker ??= this.#start()
      this.#worker.postMessage(request, this.#options.moved?.(request) ?? [])
      this.#limitCpu(this.#worker, job)
    } catch (error) {
      this.#abort(job, error)
    }
  }

  /** Elapsed time would also end cheap requests, on a machine that is busy or was paused. */
  #limitCpu(worker: Worker, job: Job<Request, Response>, startMs?: number): void {
    const { timers, cpuMsMax } = this.#options
    if (cpuMsMax === undefined) return
    const check = async () => {
      // Fails while the thread starts or ends.
      const usage = await worker.cpuUsage().catch(() => null)
      if (this.#jobs[0] !== job) return
      if (usage === null) return this.#limitCpu(worker, job, startMs)
      const usedMs = (usage.user + usage.system) / 1000
      startMs ??= usedMs
      if (usedMs - startMs <= cpuMsMax) return this.#limitCpu(worker, job, startMs)
      // Native code ends late, and such threads must not pile up.
      await this.#stopThread()
      this.#abort(job, new ThreadEndedError(false))
    }
    this.#timer = timers.schedule(cpuCheckMs, () => void check())
  }

  #start(): Worker {
    const { entry, name, execArgv, workerData } = this.#options
    const options = { name, resourceLimits, workerData, ...(execArgv && { execArgv }) }
    const worker = new Worker(entry, options)
    worker.on('message', (response: Response) => {
      if (this.#worker !== worker) return
      this.#jobs.shift()?.resolve(response)
      void this.#next()
    })
    // An `exit` event follows.
    worker.on('error', () => {})
    worker.on('exit', () => {
      if (this.#worker !== worker) return
      this.#worker = null
      this.#abort(this.#jobs[0], new ThreadEndedError(false))
    })
    return worker
  }

  /** Fails only the current request; the others continue with a new thread. */
  #abort(job: Job<Request, Response> | undefined, error: unknown): void {
    if (job === undefined || this.#jobs[0] !== job) return
    this.#jobs.shift()
    job.reject(error)
    if (this.#jobs.length > 0 || this.#worker !== null) void this.#next()
  }

  /** Fails all pending and future requests. */
  async close(): Promise<void> {
    this.#isClosed = true
    this.#timer?.cancel()
    for (const { reject } of this.#jobs.splice(0)) reject(new ThreadEndedError(true))
    await this.#stopThread()
  }

  async #stopThread(): Promise<void> {
    const worker = this.#worker
    // Requests that arrive before it has ended use a new thread.
    this.#worker = null
    await worker?.terminate()
  }
}
