// Appends the jobs whose ids are free. An id is taken while its job is delayed or
// unfinished, and for the topic's retention.ms, unless the job is cancelled. The partition's index
// has the committed ids (queues/held/job-ids.ts); this file owns those that are not committed yet.

import { batchHeaderBytes, compressionId, recordCount } from '@samsa/proto/record/batch'
import { encodeBatch, type RecordInput } from '@samsa/proto/record/batch-builder'
import { compressionIds } from '@samsa/proto/record/compression/codecs'
import { headerText } from '@samsa/proto/record/dead-letter'
import { delayHeaders, isHeldBack, knownDelay } from '@samsa/proto/record/delay'
import { jobIdHeader, jobsPerCallMax, placeNamedBy } from '@samsa/proto/record/jobs'
import { RecordCursor } from '@samsa/proto/record/record-cursor'
import { validateProduced } from '@samsa/proto/record/validate'
import type { TopicConfig } from '../../config/topic-configs.ts'
import { type Append, wholeLog } from '../../log/partition-log.ts'
import { acked } from '../../partition/io/append.ts'
import type { ClientAppends } from '../../partition/io/client-appends.ts'
import type { Leading } from '../../partition/replica/leading.ts'
import type { HeldTopics } from '../../queues/held/held-topics.ts'
import { idsKeptFromMs } from '../../queues/held/job-ids.ts'
import type { SharePartitions } from '../../queues/share-partition/share-partitions.ts'
import type { Clock } from '../../runtime/clock.ts'
import { BrokerError } from '../../runtime/errors.ts'
import { YoungMemory } from '../../runtime/young-memory.ts'
import { appendTimeoutMs as timeoutMs } from './limits.ts'
import { askIndex, type LedQueue, unavailable, withShares } from './shares.ts'

interface Services {
  readonly appends: Pick<ClientAppends, 'append'>
  readonly clock: Clock
  readonly sharePartitions: SharePartitions
  held(): Pick<HeldTopics, 'find'> | null
  topicConfig(topic: string): TopicConfig
}

interface UniqueJob {
  readonly record: RecordInput
  readonly id: string
}

interface Appended {
  readonly added: boolean[]
  readonly append: Append | null
  /** The highest offset of the uncommitted jobs that have kept others out; -1 for none. */
  readonly lastDuplicate: number
}

interface Waiting extends Omit<PromiseWithResolvers<Appended>, 'promise'> {
  readonly jobs: readonly UniqueJob[]
}

/** Of one leadership. */
interface Appending {
  /** The calls of the current round, then those that have come since. */
  readonly waiting: Waiting[]
  /** By id, ascending: the last offset of each job's batch, until the index has it. */
  readonly recent: Map<string, number>
}

export class UniqueAppends {
  readonly #services: Services
  readonly #partitions = new WeakMap<Leading, Appending>()
  readonly #memory = new YoungMemory()

  constructor(services: Services) {
    this.#services = services
  }

  /** Resolves, once all jobs are committed, with the offset of each; null if its id was taken. */
  async add(queue: LedQueue, jobs: readonly UniqueJob[]): Promise<(number | null)[]> {
    const { topic, leading } = queue
    for (const { id } of jobs) {
      // Who waits for the job at that place, or cancels it, would get this one.
      if ((placeNamedBy(id)?.partition ?? Number.POSITIVE_INFINITY) >= topic.partitions.length)
        continue
      const text = `the id ${id} has the form of those that the queue gives: add a prefix`
      throw new BrokerError('INVALID_RECORD', text)
    }
    const state: Appending = this.#partitions.get(leading) ?? { waiting: [], recent: new Map() }
    this.#partitions.set(leading, state)
    const { promise, resolve, reject } = Promise.withResolvers<Appended>()
    // It never rejects.
    if (state.waiting.push({ jobs, resolve, reject }) === 1) void this.#serve(queue, state)
    const { added, append, lastDuplicate } = await promise
    if (append !== null) await acked(leading, append, { acks: 'all', timeoutMs })
    else await committed(leading, lastDuplicate)
    let offset = append?.baseOffset ?? 0
    return added.map((isNew) => (isNew ? offset++ : null))
  }

  /** In rounds, so that the calls of many clients share a question to the index. */
  async #serve(queue: LedQueue, state: Appending): Promise<void> {
    const { waiting } = state
    while (waiting.length > 0) {
      let count = 0
      const round = waiting.filter(({ jobs }) => (count += jobs.length) <= jobsPerCallMax)
      try {
        const ids = round.flatMap(({ jobs }) => jobs.map(({ id }) => id))
        const taken = await this.#taken(queue, state, ids)
        for (const { jobs, resolve, reject } of round) {
          await this.#appendNew(queue.leading, state, { jobs, taken }).then(resolve, reject)
        }
      } catch (error) {
        for (const { reject } of round) reject(error)
      }
      waiting.splice(0, round.length)
    }
  }

  /** Those of the ids that committed jobs have. */
  async #taken(queue: LedQueue, { recent }: Appending, ids: string[]): Promise<Set<string>> {
    const { topic, leading } = queue
    const ended = await leading.whenCaughtUp()
    if (ended !== null) throw new BrokerError(ended, 'the leadership has ended')
    const { highWatermark } = leading.log
    const lastJobs = await askIndex(this.#services, queue, { type: 'jobs', ids })
    for (const [id, offset] of recent) {
      if (offset >= highWatermark) break
      recent.delete(id)
    }
    const config = this.#services.topicConfig(topic.name)
    const keptFromMs = idsKeptFromMs(config, this.#services.clock.nowMs())
    const taken = new Set<string>()
    const old = new Map<string, number>()
    for (const [at, id] of ids.entries()) {
      const job = lastJobs[at] ?? null
      if (job === null) continue
      if ('dueMs' in job || job.timeMs >= keptFromMs) taken.add(id)
      else if (job.offset >= wholeLog(leading.log).logStartOffset) old.set(id, job.offset)
    }
    if (old.size === 0) return taken
    return withShares(this.#services, queue, (shares) => {
      const { deliveries } = shares
      if (deliveries === null || shares.hasEnded) throw unavailable(shares)
      for (const [id, offset] of old) if (!deliveries.isFinished(offset)) taken.add(id)
      return taken
    })
  }

  async #appendNew(
    leading: Leading,
    { recent }: Appending,
    { jobs, taken }: { readonly jobs: readonly UniqueJob[]; readonly taken: ReadonlySet<string> },
  ): Promise<Appended> {
    const timestampMs = this.#services.clock.nowMs()
    const fresh = new Map<string, RecordInput>()
    let lastDuplicate = -1
    const added = jobs.map(({ id, record }) => {
      lastDuplicate = Math.max(lastDuplicate, recent.get(id) ?? -1)
      if (taken.has(id) || recent.has(id) || fresh.has(id)) return false
      fresh.set(id, { ...record, timestampMs })
      return true
    })
    if (fresh.size === 0) return { added, append: null, lastDuplicate }
    const batch = encodeBatch([...fresh.values()])
    // The request, this batch, and the index's read of it.
    this.#memory.shortLived(3 * batch.length)
    const append = await this.#services.appends.append(leading, { batch, acks: 'all' })
    const ids = [...fresh.keys()]
    for (const id of ids) recent.set(id, append.lastOffset)
    // The log may go on after a failed write, and then has no such jobs.
    append.write.promise.catch(() => ids.map((id) => recent.delete(id)))
    return { added, append, lastDuplicate }
  }
}

async function committed(leading: Leading, offset: number): Promise<void> {
  const error = offset < 0 ? null : await leading.committed({ lastOffset: offset }, timeoutMs)
  if (error !== null) throw new BrokerError(error, 'an earlier job is not known to be committed')
}

/** Throws unless the request's batch is as jobs.proto says. */
export function uniqueJobsIn(batch: Buffer, bytesMax: number): UniqueJob[] {
  if (batch.length > bytesMax) {
    throw new BrokerError(
      'MESSAGE_TOO_LARGE',
      `${batch.length} bytes: max.message.bytes is ${bytesMax}`,
    )
  }
  const isPlain =
    batch.length >= batchHeaderBytes && compressionId(batch, 0) === compressionIds.none
  if (!isPlain || recordCount(batch, 0) > jobsPerCallMax) {
    throw new BrokerError(
      'INVALID_REQUEST',
      `send an uncompressed batch of up to ${jobsPerCallMax} jobs`,
    )
  }
  validateProduced(batch)
  const jobs: UniqueJob[] = []
  for (const cursor = new RecordCursor(batch.subarray(batchHeaderBytes)); cursor.next();) {
    const headers = cursor.headers()
    const id = headerText(headers, jobIdHeader)
    if (id === null)
      throw new BrokerError('INVALID_RECORD', `a job lacks the header ${jobIdHeader}`)
    const delay = knownDelay(headers)
    // The index finds a delayed job by that name.
    if (delay !== null && isHeldBack(delay, 0) && delay.id?.toString() !== id) {
      throw new BrokerError('INVALID_RECORD', `a delayed job needs its id in ${delayHeaders.id}`)
    }
    jobs.push({ record: { key: cursor.key(), value: cursor.value(), headers }, id })
  }
  return jobs
}
