// The questions about jobs, for all protocols and on any node: checks their rights, asks the
// leaders of the queue and of its dead letters, and joins the answers.

import type { TopicImage } from '@samsa/controller/image'
import {
  hasEnded,
  type JobEventView,
  type JobPage,
  type JobView,
  jobChanges,
  listedStates,
} from '@samsa/proto/jobs'
import { jobGroupOf, jobsPerCallMax } from '@samsa/proto/record/jobs'
import type { Schedule } from '../../config/schedules.ts'
import { Leaders } from '../../peer/gateway/leaders.ts'
import type { LinksOf } from '../../peer/gateway/service.ts'
import type { TypeOf } from '../../peer/gateway/shapes.ts'
import type { Caller } from '../../protocols/shared/rules/caller.ts'
import { refuseInternal } from '../../protocols/shared/rules/topics.ts'
import type { PartitionReader } from '../../queues/read/reader.ts'
import { BrokerError, isRetriable } from '../../runtime/errors.ts'
import { pause } from '../../runtime/pause.ts'
import type { FeatureServices, LoadedGateway } from '../feature.ts'
import { type Answer, type ChildEnd, calls, type Question } from './calls.ts'
import { DeadJobs } from './dead-jobs.ts'
import { checkExisting, isJobQueue } from './declare.ts'
import { bytesOf } from './job-view.ts'
import type { LedJobs } from './led-jobs.ts'
import { callsPerPageMax, eventsWaitMsMax, letterWaitMsMax, pageBytesMax } from './limits.ts'

type Named<Fields> = Readonly<{ queue: string } & Fields>
type Get = Question & { type: 'get' }

const invalid = (text: string) => new BrokerError('INVALID_REQUEST', text)

export class Jobs {
  readonly #services: FeatureServices
  readonly #led: LedJobs
  readonly #dead: DeadJobs
  readonly #reader: PartitionReader
  readonly #leaders: Leaders
  readonly #links: LinksOf<typeof calls.jobs>
  readonly #unsubscribe: () => void

  constructor(services: FeatureServices, loaded: LoadedGateway, led: LedJobs) {
    const { clock, timers, controller, metadata: image } = services
    this.#services = services
    this.#led = led
    this.#dead = new DeadJobs(services, loaded.producer)
    this.#reader = loaded.reader
    this.#leaders = new Leaders({ image, clock, timers })
    this.#links = loaded.gateway.serve(calls.jobs, { onCall: (_, call) => this.#answer(call) })
    this.#unsubscribe = controller.subscribe(() => this.#leaders.onMetadata())
  }

  /** Leaves out unknown jobs. With a cursor, it was full before it had looked at all. */
  async get(caller: Caller, request: Named<Omit<Get, 'type'>>): Promise<JobPage> {
    const topic = this.#queue(caller, 'READ', request.queue)
    const { ids, withoutValues } = request
    if (ids.length > jobsPerCallMax) throw invalid(`ask for up to ${jobsPerCallMax} ids at once`)
    const found = await this.#find(topic, topic, { type: 'get', ids, withoutValues })
    // The brokers give up jobs without a note, and dead letters outlast the queue's retention.
    const unknown = ids.filter((id) => (found.jobs.get(id)?.state ?? 'unknown') === 'unknown')
    const letters = unknown.length > 0 && !found.isCut ? this.#lettersOf(topic) : undefined
    const question = { type: 'get', ids: unknown, withoutValues } as const
    const dead = letters && (await this.#find(topic, letters, question))
    const isCut = found.isCut || dead?.isCut === true
    const jobs = [...new Map([...found.jobs, ...(dead?.jobs ?? [])]).values()]
    // An id may have come too late for the question about its dead letter.
    const sure = jobs.filter(({ state }) => !isCut || state !== 'unknown')
    return { jobs: sure, cursor: isCut ? '' : null }
  }

  async #find(queue: TopicImage, topic: TopicImage, question: Get) {
    const answers = await this.#askAll(queue, topic, question)
    const jobs = new Map<string, JobView>()
    for (const job of answers.flatMap((one) => one.jobs ?? [])) {
      // Jobs of one id and different keys can be in several partitions.
      const other = jobs.get(job.id)
      if (other === undefined || hasEnded(other.state)) jobs.set(job.id, job)
    }
    return { jobs, isCut: answers.some(({ next }) => next !== undefined) }
  }

  /** The cursor is a partition, and where that goes on. */
  async list(
    caller: Caller,
    request: Named<{ state: string; limit: number; cursor: string }>,
  ): Promise<JobPage> {
    const queue = this.#queue(caller, 'READ', request.queue)
    const state = oneOf('state', request.state, listedStates)
    if (!(Number.isInteger(request.limit) && request.limit >= 1 && request.limit <= jobsPerCallMax))
      throw invalid(`limit must be 1 to ${jobsPerCallMax}`)
    const topic = state === 'failed' ? this.#lettersOf(queue) : queue
    if (topic === undefined) return { jobs: [], cursor: null }
    caller.require('READ', 'TOPIC', topic.name)
    let [partition = 0, ...after] = numbersOf(request.cursor)
    const jobs: JobView[] = []
    for (let count = 0, bytes = 0; partition < topic.partitions.length; count++) {
      const limit = request.limit - jobs.length
      if (limit === 0 || bytes >= pageBytesMax || count === callsPerPageMax) {
        return { jobs, cursor: [partition, ...after].join('.') }
      }
      const answer = await this.#ask(queue, topic, partition, { type: 'list', state, after, limit })
      for (const job of answer.jobs ?? []) bytes += bytesOf(job)
      jobs.push(...(answer.jobs ?? []))
      after = [...(answer.next ?? [])]
      if (answer.next === undefined) partition++
    }
    return { jobs, cursor: null }
  }

  /** Resolves with false if no job of that id is in a state that allows the change. */
  async change(caller: Caller, request: Named<{ id: string; change: string }>): Promise<boolean> {
    const queue = this.#queue(caller, 'WRITE', request.queue)
    const [{ id }, change] = [request, oneOf('change', request.change, jobChanges)]
    const question = { type: 'change', id, change } as const
    const wasDead = change !== 'promote' && (await this.#changeDead(caller, queue, question))
    const answers = change === 'retry' ? [] : await this.#askAll(queue, queue, question)
    const isChanged = wasDead || answers.some((one) => one.isChanged)
    if (isChanged) caller.recordChange(`TOPIC:${queue.name}`, `${change} job ${id}`)
    return isChanged
  }

  async #changeDead(caller: Caller, queue: TopicImage, question: Question & { type: 'change' }) {
    const { clock } = this.#services
    const letters = this.#lettersOf(queue)
    if (letters === undefined) return false
    const get = { type: 'get', ids: [question.id], withoutValues: true } as const
    const stateIn = async (topic: TopicImage) =>
      (await this.#find(queue, topic, get)).jobs.get(question.id)?.state
    // A job fails a moment before its letter is written.
    const endMs = clock.monotonicMs() + letterWaitMsMax
    for (;;) {
      const isFailed = (await stateIn(queue)) === 'failed'
      if ((await stateIn(letters)) !== undefined) break
      if (!isFailed || clock.monotonicMs() >= endMs) return false
      await this.#leaders.pause()
    }
    for (const right of ['READ', 'WRITE'] as const) caller.require(right, 'TOPIC', letters.name)
    return (await this.#askAll(queue, letters, question)).some((one) => one.isChanged)
  }

  /** The cursor is the next offset of each partition. */
  async events(
    caller: Caller,
    request: Named<{ cursor: string; waitMs: number; signal: AbortSignal }>,
  ): Promise<{ events: JobEventView[]; cursor: string }> {
    const { cursor, waitMs, signal } = request
    const queue = this.#queue(caller, 'READ', request.queue)
    if (waitMs < 0 || waitMs > eventsWaitMsMax) throw invalid(`waitMs can be ${eventsWaitMsMax}`)
    const given = numbersOf(cursor)
    const offsets = queue.partitions.map((_, at) => (cursor === '' ? -1 : (given[at] ?? 0)))
    const read = async () => {
      const events: JobEventView[] = []
      const reads = offsets.map(async (offset, partition) => {
        const answer = await this.#ask(queue, queue, partition, { type: 'events', offset })
        offsets[partition] = answer.next?.[0] ?? offset
        return answer.events ?? []
      })
      return { events: events.concat(...(await Promise.all(reads))), cursor: offsets.join('.') }
    }
    const first = await read()
    if (first.events.length > 0 || cursor === '' || waitMs === 0) return first
    const wakers = new Set<() => void>()
    const woken = pause(this.#services.timers, waitMs, signal, wakers)
    const wake = () => {
      for (const waker of wakers) waker()
    }
    const watches = offsets.map((offset, partition) =>
      this.#reader.watch({ topicId: queue.id, partition, offset }, wake),
    )
    await woken
    for (const cancel of watches) cancel()
    caller.require('READ', 'TOPIC', queue.name)
    return signal.aborted ? first : read()
  }

  /** It needs no right, because only the jobs of a flow have its token. */
  async endChild(end: ChildEnd): Promise<void> {
    const { queue: name } = end.parent
    const queue = this.#services.metadata().topicsByName.get(name)
    if (queue === undefined || !isJobQueue(this.#services, name)) return
    await this.#askAll(queue, queue, { type: 'childEnd', ...end })
  }

  /** For schedules/changes.ts. Resolves with whether a delayed job was a schedule of that name. */
  async setSchedule(queue: TopicImage, name: string, schedule: Schedule | null): Promise<boolean> {
    const answers = await this.#askAll(queue, queue, { type: 'setSchedule', name, schedule })
    return answers.some((one) => one.isChanged)
  }

  /** Those that are delayed jobs. */
  async schedules(queue: TopicImage) {
    const all: NonNullable<Answer['schedules']>[number][] = []
    for (const { index } of queue.partitions) {
      for (let after: number | undefined = 0; after !== undefined;) {
        const page: Answer = await this.#ask(queue, queue, index, { type: 'listSchedules', after })
        all.push(...(page.schedules ?? []))
        after = page.next?.[0]
      }
    }
    return all
  }

  close(): void {
    this.#unsubscribe()
    this.#leaders.close()
  }

  #queue(caller: Caller, right: 'READ' | 'WRITE', name: string): TopicImage {
    caller.require(right, 'TOPIC', name)
    const topic = this.#services.metadata().topicsByName.get(name)
    if (topic === undefined) throw noQueue(name)
    refuseInternal(this.#services, name)
    checkExisting(this.#services, name)
    return topic
  }

  #lettersOf({ name }: TopicImage): TopicImage | undefined {
    const { sharePartitions, metadata } = this.#services
    const { deadLetters } = sharePartitions.settingsOf(jobGroupOf(name))
    return metadata().topicsByName.get(deadLetters?.topic ?? '')
  }

  #askAll(queue: TopicImage, topic: TopicImage, question: Question): Promise<Answer[]> {
    return Promise.all(
      topic.partitions.map(({ index }) => this.#ask(queue, topic, index, question)),
    )
  }

  async #ask(queue: TopicImage, topic: TopicImage, partition: number, question: Question) {
    const call = { ...question, queue: queue.name, topicId: topic.id, partition }
    const answer = await this.#leaders.call(call, ({ leader }) =>
      this.#links
        .linkTo(leader)
        .call(call)
        .catch((error: BrokerError) => (isRetriable(error) ? Promise.reject(error) : error)),
    )
    if (answer === null) throw noQueue(queue.name)
    if (answer instanceof BrokerError) throw answer
    return answer
  }

  async #answer(call: TypeOf<typeof calls.jobs.request>): Promise<Answer> {
    const { metadata, replicas } = this.#services
    const topic = metadata().topicsByName.get(call.queue)
    const partition = replicas.writable(metadata().topicsById.get(call.topicId), call.partition)
    const notLeader = (text: string) => new BrokerError('NOT_LEADER_OR_FOLLOWER', text)
    if (topic === undefined || typeof partition === 'string') throw notLeader('another node leads')
    const leading = await partition.lead()
    // Before that, its log may seem to end too early.
    if ((await leading.whenCaughtUp()) !== null) throw notLeader('the leadership has ended')
    const part = topic.id === call.topicId ? this.#led : this.#dead
    return part.answer({ topic, leading }, call)
  }
}

function noQueue(name: string): BrokerError {
  return new BrokerError('UNKNOWN_TOPIC_OR_PARTITION', `there is no queue ${name}`)
}

function oneOf<Word extends string>(name: string, given: string, words: readonly Word[]): Word {
  if (words.includes(given as Word)) return given as Word
  throw invalid(`${name} must be one of ${words.join(', ')}`)
}

function numbersOf(cursor: string): number[] {
  if (cursor === '') return []
  if (/^\d{1,15}(\.\d{1,15})*$/.test(cursor)) return cursor.split('.').map(Number)
  throw invalid('the cursor is not one that an earlier response had')
}
