// A job queue (docs/guides/jobs.md): a topic with a share group and a dead-letter topic. Checks the
// application's arguments, and owns the workers that it has started.

import { Jobs, type Queue as QueueDescription } from '@samsa/proto/grpc/gen/jobs'
import type { JobChange, ListedState } from '@samsa/proto/jobs'
import type { Awaits } from '@samsa/proto/record/flows'
import { type AdminContext, callAnyBroker } from '../admin.ts'
import {
  type Checks,
  checkBoolean,
  checkCount,
  checkedLater,
  checkFunction,
  checkInteger,
  checkOptions,
  checkSignal,
  checkText,
  checkTimeout,
  invalid,
  shown,
} from '../arguments.ts'
import { byDeadline, type CloseOptions, checkClose } from '../closing.ts'
import type { Warn } from '../warnings.ts'
import type { WorkRecord } from '../work-record.ts'
import { Worker } from '../worker.ts'
import { callLeader, callWithin } from './calls.ts'
import type { DeadJob, DeadJobs } from './dead-jobs.ts'
import { type AddedFlow, Flow, type FlowJob, type FlowQueue } from './flow.ts'
import {
  type AddOptions,
  addChecks,
  type Codec,
  checkedId,
  headersOf,
  idLengthMax,
  jsonCodec,
} from './job.ts'
import { type EventsOptions, eventsChecks, JobEvents } from './job-events.ts'
import type { AddedJob, JobSender, OutgoingJob } from './job-sender.ts'
import {
  type JobPage,
  type JobStatus,
  type ListOptions,
  listChecks,
  statusOf,
} from './job-status.ts'
import type { JobWaits } from './job-waits.ts'
import { type Failure, type Handler, JobWorker } from './job-worker.ts'
import { prefetchWaitMsMax } from './limits.ts'
import { Patience, type WaitOptions, waitChecks } from './patience.ts'
import { type LimitOptions, limitChecks, limitsIn, setLimits } from './queue-limits.ts'
import type { QueueParts } from './queue-parts.ts'
import { type Backoff, errorText, retryHeaders, retryRules } from './retries.ts'
import { Spans, type Telemetry } from './telemetry.ts'

export interface QueueOptions<Data> extends LimitOptions {
  /** Jobs with the same `orderKey` run one after the other. An ordered queue has no priorities. */
  readonly ordered?: boolean | undefined
  /** Of a new queue. Default: 1. */
  readonly partitions?: number | undefined
  /** Default: JSON. */
  readonly codec?: Codec<Data> | undefined
  /** The module `@opentelemetry/api`, for spans of adding and running jobs. */
  readonly telemetry?: Telemetry | undefined
}

export interface WorkOptions {
  /** Jobs that run at the same time. Default: 1. */
  readonly concurrency?: number | undefined
  /** Further attempts after the first. Default: 3. */
  readonly retries?: number | undefined
  /** Default: a second, doubling up to an hour. */
  readonly backoff?: Backoff | undefined
  /** Milliseconds after which an attempt has failed. Default: none. */
  readonly timeout?: number | undefined
  /** Closes the worker, as `close()` does. */
  readonly signal?: AbortSignal | undefined
  /** Called for each failed attempt. Default: a warning for each dead job. */
  readonly onError?: ((error: unknown, failure: Failure) => unknown) | undefined
}

export interface ScheduleOptions
  extends Pick<
    AddOptions,
    'name' | 'attempts' | 'backoff' | 'priority' | 'orderKey' | 'ttl' | 'headers'
  > {
  /** Such as 'Europe/Berlin'. Default: UTC. */
  readonly timeZone?: string | undefined
}

export interface Schedule {
  readonly name: string
  readonly cron: string
  readonly timeZone: string
  readonly nextRun: Date
}

export interface JobCounts {
  readonly ready: number
  readonly running: number
  /** Also jobs that wait for a retry. */
  readonly delayed: number
  readonly dead: number
}

export interface QueueContext extends AdminContext {
  readonly parts: QueueParts
  readonly warn: Warn
}

const queueChecks: Checks<QueueOptions<unknown>> = {
  ordered: checkBoolean,
  partitions: checkCount,
  codec: checkedLater,
  ...limitChecks,
  telemetry: checkedLater,
}
const workChecks: Checks<WorkOptions> = {
  concurrency: checkCount,
  retries: checkedLater,
  backoff: checkedLater,
  timeout: checkTimeout,
  signal: checkSignal,
  onError: checkFunction,
}
const addAndWaitChecks = { ...addChecks, ...waitChecks }
const bulkChecks = { data: checkedLater, ...addChecks }
const { delay: _delay, id: _id, ...ofScheduledJobs } = addChecks
const scheduleChecks: Checks<ScheduleOptions> = { timeZone: checkText, ...ofScheduledJobs }

/**
 * `add(text, second)` is BullMQ's name and data, or our data and options. Only options that tell
 * when and how a job runs decide that: `id` and `name` are fields of most data, too.
 */
function refuseTwoMeanings(text: string, second: unknown): void {
  if (second === undefined || text === '' || text.length > idLengthMax) return
  const fields = Object.entries(second ?? {}).filter(([, value]) => value !== undefined)
  const isOnlyOption = ([field]: [string, unknown]) =>
    field !== 'id' && field !== 'name' && Object.hasOwn(addAndWaitChecks, field)
  if (fields.length > 0 && fields.every(isOnlyOption)) return
  const quoted = shown(text)
  throw invalid(
    `${quoted} can be the name of the job or its data. For a name, call ` +
      `add(${quoted}, data, {}). For data, call add(undefined, ${quoted}, options)`,
  )
}

function cronOf(times: string | { readonly every: number }): string {
  if (typeof times !== 'object' || times === null) {
    checkText('cron', times)
    return times
  }
  checkOptions('the times of a schedule', times, { every: checkedLater })
  checkInteger('every', times.every ?? null, { min: 1, max: 1e12 - 1 })
  return `@every ${times.every}ms`
}

export async function declareQueue<Data, Result>(
  context: QueueContext,
  name: string,
  options: QueueOptions<Data>,
): Promise<Queue<Data, Result>> {
  checkText('the name of a queue', name)
  checkOptions('client.queue', options, queueChecks)
  const { ordered, partitions, codec = jsonCodec<Data>() } = options
  if (typeof codec?.encode !== 'function' || typeof codec.decode !== 'function') {
    throw invalid('codec must have the functions encode and decode')
  }
  if (ordered !== undefined && options.keyConcurrency) {
    throw invalid(
      'give ordered or keyConcurrency: an ordered queue runs one job of a key at a time',
    )
  }
  const spans = options.telemetry === undefined ? null : new Spans(options.telemetry, name)
  const request = { queue: name, partitions: partitions ?? 0, ordered: ordered ?? false }
  const declared = await callAnyBroker(context, Jobs.declareQueue, request)
  context.topics.forget(name)
  const limits = limitsIn(options)
  const found = limits === null ? declared : await setLimits(context, name, limits)
  if (ordered !== undefined && ordered !== isInOrder(found)) {
    const config = `share.delivery.order=${ordered ? 'key' : 'none'} --group ${found.groupId}`
    throw invalid(
      `the queue ${name} exists, and is ${ordered ? 'not ' : ''}ordered. To change that, stop ` +
        `its workers and run: samsa config set ${config}`,
    )
  }
  return new Queue(context, { name, found, codec, spans })
}

function isInOrder({ ordered, limits }: QueueDescription): boolean {
  return ordered && (limits?.keyConcurrency ?? 0) <= 1
}

export class Queue<Data = unknown, Result = unknown> implements AsyncDisposable {
  readonly name: string
  readonly #context: QueueContext
  readonly #found: QueueDescription
  readonly #codec: Codec<Data>
  readonly #spans: Spans | null
  readonly #flowWaitMaxMs: number
  readonly #sender: JobSender
  readonly #dead: DeadJobs
  readonly #waits: JobWaits
  readonly #workers = new Set<JobWorker<Data>>()
  #isClosed = false

  constructor(
    context: QueueContext,
    {
      name,
      found,
      codec,
      spans,
    }: { name: string; found: QueueDescription; codec: Codec<Data>; spans: Spans | null },
  ) {
    this.name = name
    this.#context = context
    this.#found = found
    this.#codec = codec
    this.#spans = spans
    this.#flowWaitMaxMs = found.flowWaitMaxMs
    const { sender, dead, waits } = context.parts.of(name, found)
    this.#sender = sender
    this.#dead = dead
    this.#waits = waits
  }

  /** Resolves once the job is stored. */
  add(data: Data, options?: AddOptions & WaitOptions): Promise<AddedJob>
  /** BullMQ's form. It needs its options, because a string and an object are also the other form. */
  add(name: string | undefined, data: Data, options: AddOptions & WaitOptions): Promise<AddedJob>
  async add(...given: unknown[]): Promise<AddedJob> {
    if (given.length === 2 && typeof given[0] === 'string') refuseTwoMeanings(given[0], given[1])
    const [name, data, own = {}] = given.length > 2 ? given : [undefined, ...given]
    checkOptions('queue.add', own, addAndWaitChecks)
    if (name !== undefined) addChecks.name('name', name)
    const options = (name === undefined ? own : { ...(own as object), name }) as AddOptions &
      WaitOptions
    return this.#adding(options, (patience): Promise<AddedJob> => {
      return this.#sender.add(this.#outgoing(data as Data, options), patience)
    })
  }

  /** A wrong job stores none. After other failures, an AddBulkError tells which jobs are stored. */
  async addBulk(
    jobs: readonly ({ readonly data: Data } & AddOptions)[],
    options: WaitOptions = {},
  ): Promise<AddedJob[]> {
    if (!Array.isArray(jobs) || jobs.some((job) => typeof job !== 'object' || job === null)) {
      throw invalid('addBulk takes an array of objects, such as [{ data, delay: 1000 }]')
    }
    checkOptions('queue.addBulk', options, waitChecks)
    for (const job of jobs) checkOptions('a job of addBulk', job, bulkChecks)
    return this.#adding(options, (patience) => {
      const outgoing = jobs.map(({ data, ...ofJob }) => this.#outgoing(data, ofJob))
      return this.#sender.addAll(outgoing, patience)
    })
  }

  /** Adds a job with its children, and theirs. A parent runs when its children have completed. */
  async addFlow(root: FlowJob<Data>, options: WaitOptions = {}): Promise<AddedFlow> {
    checkOptions('queue.addFlow', options, waitChecks)
    const partsOf = (queue: unknown) => {
      if (queue instanceof Queue) return queue.#forFlows()
      throw invalid(`the queue of a child must come from client.queue, not be ${shown(queue)}`)
    }
    return this.#adding(options, (patience) => new Flow(partsOf, patience).add(partsOf(this), root))
  }

  #forFlows(): FlowQueue {
    const [context, queue] = [this.#context, this.name]
    return {
      name: queue,
      sender: this.#sender,
      outgoing: (data, options) => this.#outgoing(data as Data, options),
      delayMaxMs: this.#flowWaitMaxMs,
      awaits: async (id) => {
        const request = { queue, ids: [id], withoutValues: true }
        const [job] = (await callWithin(context, Jobs.getJobs, request)).jobs
        return job?.awaits ? (JSON.parse(job.awaits) as Awaits) : null
      },
    }
  }

  #adding<T>(options: WaitOptions, work: (patience?: Patience) => Promise<T>): Promise<T> {
    return this.#spans?.send(() => Patience.during(options, work)) ?? Patience.during(options, work)
  }

  /**
   * Removes a job that is delayed, or waits for a worker or a retry. That frees its id. Resolves
   * with false if no such job has this id: a job that is running is not stopped.
   */
  async cancel(id: string): Promise<boolean> {
    this.#checkOpen()
    return this.#sender.cancel(checkedId(id))
  }

  /** Undefined if the job is unknown, removed, or older than the queue's retention. */
  async getJob(id: string): Promise<JobStatus<Data, Result> | undefined> {
    checkText('id', id)
    const request = { queue: this.name, ids: [id] }
    const [job] = (await callWithin(this.#context, Jobs.getJobs, request)).jobs
    return job && statusOf(job, this.#codec)
  }

  /** A page of the jobs in a state. Pass its `cursor` on for the next, until that is undefined. */
  async getJobs(state: ListedState, options: ListOptions = {}): Promise<JobPage<Data, Result>> {
    checkText('the state', state)
    checkOptions('queue.getJobs', options, listChecks)
    const { limit = 100, cursor = '' } = options
    const request = { queue: this.name, state, limit, cursor }
    const page = await callWithin(this.#context, Jobs.listJobs, request)
    const jobs = await Promise.all(page.jobs.map((job) => statusOf<Data, Result>(job, this.#codec)))
    return { jobs, cursor: page.cursor ?? undefined }
  }

  /** Resolves with the job's result, and rejects with a JobError if it does not complete. */
  async waitFor(id: string, options: WaitOptions = {}): Promise<Result> {
    checkText('id', id)
    checkOptions('queue.waitFor', options, waitChecks)
    return (await this.#waits.waitFor(id, options)) as Result
  }

  /** Resolves once no later event can be missed. */
  async events(options: EventsOptions = {}): Promise<JobEvents<Result>> {
    checkOptions('queue.events', options, eventsChecks)
    return JobEvents.open(this.#context, this.name, options)
  }

  /** Removes a job in any state but active, and frees its id. False if there is no such job. */
  remove(id: string): Promise<boolean> {
    return this.#change(id, 'remove')
  }

  /** Has a job run now that is delayed, or waits for a retry. False if there is no such job. */
  promote(id: string): Promise<boolean> {
    return this.#change(id, 'promote')
  }

  async #change(id: string, change: JobChange): Promise<boolean> {
    this.#checkOpen()
    checkText('id', id)
    const request = { queue: this.name, id, change }
    return (await callAnyBroker(this.#context, Jobs.changeJob, request)).changed
  }

  /** Starts a worker. A job is done when the handler returns, and has failed when it throws. */
  work(handler: Handler<Data>, options: WorkOptions = {}): JobWorker<Data> {
    this.#checkOpen()
    if (typeof handler !== 'function') {
      throw invalid(`the handler must be a function, not ${shown(handler)}`)
    }
    checkOptions('queue.work', options, workChecks)
    const { concurrency = 1, timeout: timeoutMs, signal, onError = this.#warnOfDead } = options
    const retries = retryRules(options, this.#found)
    const records = (onLockLost: (record: WorkRecord, error: unknown) => void) =>
      new Worker(
        { ...this.#context, onStartAtEnd: () => {}, onLockLost, prefetchWaitMsMax },
        // A worker outlasts any outage.
        { group: this.#found.groupId, topics: [this.name], retryTimeoutMs: Infinity },
      )
    const [codec, isOrdered, { warn }] = [this.#codec, isInOrder(this.#found), this.#context]
    const { limits, retryDelayMaxMs: delayMsMax } = this.#found
    const isLimited = Boolean(limits?.rateMax || limits?.concurrency)
    const spans = this.#spans
    const run: Handler<Data> = spans ? (job) => spans.process(job, () => handler(job)) : handler
    const parts = { records, handler: run, codec, concurrency, retries, timeoutMs, signal, onError }
    const owners = [this.#workers, this.#context.parts.workers]
    const onClosed = () => {
      for (const owner of owners) owner.delete(worker)
    }
    const worker = new JobWorker({ ...parts, isOrdered, isLimited, delayMsMax, warn, onClosed })
    for (const owner of owners) owner.add(worker)
    return worker
  }

  /** No worker begins another job until `resume`. Running jobs go on, and jobs can be added. */
  async pause(): Promise<void> {
    await setLimits(this.#context, this.name, { paused: true })
  }

  async resume(): Promise<void> {
    await setLimits(this.#context, this.name, { paused: false })
  }

  async isPaused(): Promise<boolean> {
    return (await setLimits(this.#context, this.name, null)).limits?.paused === true
  }

  /** From now on the brokers add this job at these times. Replaces one of that name. */
  async schedule(
    name: string,
    times: string | { readonly every: number },
    data: Data,
    options: ScheduleOptions = {},
  ): Promise<void> {
    checkText('the name of a schedule', name)
    const cron = cronOf(times)
    checkOptions('queue.schedule', options, scheduleChecks)
    const { timeZone = 'UTC', ...ofJob } = options
    if (typeof times === 'object' && timeZone !== 'UTC') {
      throw invalid('timeZone has no effect with every: for a time of day, give a cron expression')
    }
    const job = this.#outgoing(data, ofJob, null)
    const value = await job.value
    const schedule = {
      name,
      cron,
      timeZone,
      value: Buffer.from(value),
      key: job.key,
      headers: Object.entries(job.headers).map(([key, text]) => ({ key, value: text })),
    }
    const place = { topic: this.name, partition: 0 }
    await callLeader(this.#context, place, Jobs.setSchedule, { queue: this.name, schedule })
  }

  /** Resolves with false if there was no such schedule. */
  async unschedule(name: string): Promise<boolean> {
    checkText('the name of a schedule', name)
    const request = { queue: this.name, schedule: { name }, remove: true }
    const place = { topic: this.name, partition: 0 }
    return (await callLeader(this.#context, place, Jobs.setSchedule, request)).existed
  }

  async schedules(): Promise<Schedule[]> {
    // At the broker that changes them, whose metadata has the last change.
    const place = { topic: this.name, partition: 0 }
    const { schedules } = await callLeader(this.#context, place, Jobs.listSchedules, {
      queue: this.name,
    })
    return schedules.map(({ name, cron, timeZone, nextRunMs }) => {
      return { name, cron, timeZone: timeZone || 'UTC', nextRun: new Date(nextRunMs) }
    })
  }

  async counts(): Promise<JobCounts> {
    const counts = await callAnyBroker(this.#context, Jobs.countJobs, { queue: this.name })
    const { ready, locked, held, dying } = counts
    // A broker does not know their number until it has read the letters once.
    const dead = counts.dead ?? (await this.#dead.count())
    // A job runs until its dead letter is written, so that `dead` counts what `retryDead` finds.
    return { ready, running: locked + dying, delayed: held, dead }
  }

  /** The jobs that have failed for good and were not retried, oldest first. */
  deadJobs(): AsyncIterable<DeadJob<Data>> {
    return this.#dead.list(this.#codec)
  }

  /** Adds all dead jobs again, or those with these ids. Resolves with their number. */
  async retryDead(ids?: readonly string[]): Promise<number> {
    this.#checkOpen()
    if (ids !== undefined && (!Array.isArray(ids) || ids.some((id) => typeof id !== 'string'))) {
      throw invalid(`retryDead takes an array of ids, not ${shown(ids)}`)
    }
    return this.#dead.retry(ids === undefined ? null : new Set(ids))
  }

  /** Closes the workers, and waits for the jobs that are running or being added. */
  async close(options: CloseOptions = {}): Promise<void> {
    checkClose(options)
    await byDeadline(this.#close(options), options)
  }

  async #close(options: CloseOptions): Promise<void> {
    await Promise.all(Array.from(this.#workers, (worker) => worker.close(options)))
    this.#isClosed = true
    await this.#sender.flush()
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  #outgoing(data: Data, options: AddOptions, spans = this.#spans): OutgoingJob {
    this.#checkOpen()
    const { delay, orderKey = null } = options
    // A time that has passed, as in `runAt - Date.now()`, is no delay.
    const isDelayed = delay !== undefined && !(typeof delay === 'number' && delay <= 0)
    const id = options.id === undefined && isDelayed ? crypto.randomUUID() : options.id
    const { ordered, hasPriorities } = this.#found
    const queue = { name: this.name, ordered, hasPriorities }
    const headers = headersOf({ ...options, id, delay: isDelayed ? delay : undefined }, queue)
    Object.assign(headers, retryHeaders(options, this.#found), spans?.headers())
    const isUnique = options.id !== undefined
    return { id, isUnique, key: orderKey, value: this.#codec.encode(data), headers }
  }

  #checkOpen(): void {
    if (this.#isClosed || this.#context.signal.aborted)
      throw invalid(`the queue ${this.name} is closed`)
  }

  readonly #warnOfDead = (error: unknown, { id, attempt, isDead }: Failure): void => {
    if (!isDead) return
    const what = `The job ${id} of ${this.name} is dead after attempt ${attempt}`
    const message = `${what}: ${errorText(error)}`
    this.#context.warn({ code: 'SAMSA_JOB_FAILED', message })
  }
}
