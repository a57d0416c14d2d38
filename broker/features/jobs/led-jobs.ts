// The jobs in the partitions that this node leads: the parts that change them, and the answers to
// the questions of any node.

import { hasEnded, type JobChange } from '@samsa/proto/jobs'
import { headerText } from '@samsa/proto/record/dead-letter'
import { parentOf } from '@samsa/proto/record/flows'
import { type JobRecord, jobGroupOf, jobIdHeader, jobIdOf } from '@samsa/proto/record/jobs'
import type { Leading } from '../../partition/replica/leading.ts'
import type { BrokerServices } from '../../protocols/shared/services.ts'
import { noteOf } from '../../queues/held/job-notes.ts'
import type { SharePartition } from '../../queues/share-partition/share-partition.ts'
import { assertNever } from '../../runtime/assert.ts'
import type { Answer, ChildEnd, Question } from './calls.ts'
import { JobCancellations, type OnRemoved } from './cancel.ts'
import { readEvents } from './events.ts'
import { Flows } from './flows.ts'
import { JobSearch } from './job-search.ts'
import { JobReader } from './log-reads.ts'
import { Lookup } from './lookup.ts'
import { NoteWriter } from './note-writer.ts'
import { type EndChild, Reports } from './reports.ts'
import { Repeats } from './schedules/repeats.ts'
import { type LedQueue, unavailable, withShares } from './shares.ts'
import { Turns } from './turns.ts'
import { UniqueAppends } from './unique-appends.ts'

export class LedJobs {
  readonly uniqueJobs: UniqueAppends
  readonly cancellations: JobCancellations
  readonly reports: Reports
  readonly #services: BrokerServices
  readonly #notes: NoteWriter
  readonly #removals = new WeakMap<Leading, Set<Promise<unknown>>>()
  readonly #flows: Flows
  readonly #repeats: Repeats
  /** Not that of the cancellations, which forgets the finished jobs. */
  readonly #search: JobSearch
  readonly #tell: (end: ChildEnd) => Promise<void>

  /** `tell` takes the end of a child to the leader of its parent. */
  constructor(services: BrokerServices, tell: (end: ChildEnd) => Promise<void>) {
    const turns = new Turns()
    this.#tell = tell
    this.#services = services
    this.#notes = new NoteWriter(services)
    this.#search = new JobSearch(services, unindexedIdOf)
    this.#flows = new Flows(services, this.#notes, turns)
    this.uniqueJobs = new UniqueAppends(services)
    this.cancellations = new JobCancellations(services, turns, {
      note: this.#onRemoved,
      tellParents: this.#tellParents,
    })
    this.#repeats = new Repeats(services, this.cancellations)
    this.reports = new Reports(services, this.#notes, this.#endChild)
  }

  answer(queue: LedQueue, question: Question): Promise<Answer> {
    const services = this.#services
    if (question.type === 'events') return readEvents(services, queue.leading.log, question.offset)
    if (question.type === 'childEnd') return this.#flows.endChild(queue, question).then(() => ({}))
    if (question.type === 'listSchedules') return this.#repeats.list(queue, question.after)
    if (question.type === 'setSchedule') {
      const { name, schedule } = question
      return this.#repeats.set(queue, name, schedule).then((isChanged) => ({ isChanged }))
    }
    return withShares(services, queue, async (shares) => {
      const { deliveries } = shares
      if (deliveries === null) throw unavailable(shares)
      await this.reports.recovered(shares, queue)
      if (shares.hasEnded) throw unavailable(shares)
      const { topic, leading } = queue
      const context = { removals: this.#removalsIn(leading), search: this.#search }
      const lookup = new Lookup(services, queue, { ...context, window: deliveries })
      // Without a worker, expired jobs leave the queue only when somebody asks.
      const withoutExpired = async <T>(read: () => Promise<T>) => {
        const first = await read()
        if (!lookup.hasMetExpired) return first
        await services.sharePartitions.settle(jobGroupOf(topic.name), topic, [leading.index])
        return read()
      }
      switch (question.type) {
        case 'get': {
          const { found, rest } = await withoutExpired(() => lookup.find(question.ids, question))
          return { jobs: found.map(({ job }) => job), next: rest && [] }
        }
        case 'list':
          return withoutExpired(() => lookup.list(question.state, question.after, question.limit))
        case 'change':
          return { isChanged: await this.#change({ ...queue, ...question }, shares, lookup) }
        default:
          return assertNever(question)
      }
    })
  }

  async #change(
    request: LedQueue & { readonly id: string; readonly change: JobChange },
    shares: SharePartition,
    lookup: Lookup,
  ): Promise<boolean> {
    const { id, change, leading } = request
    const [found] = (await lookup.find([id], { withoutValues: true })).found
    if (change === 'promote') {
      if (found?.job.state !== 'delayed') return false
      const { at } = found
      if ('dueMs' in at) await this.#notes.write(leading, noteOf('promoted', at.offset, id))
      else if (shares.change((core) => core.endPause(at.offset)) !== true) return false
      else if (!(await shares.stored())) throw unavailable(shares)
      return true
    }
    // That also finds the jobs whose ids the index lacks, such as those of transactions.
    if (found === undefined || !hasEnded(found.job.state)) return this.cancellations.cancel(request)
    if (found.job.state === 'unknown') await this.#tellParents(request, id, [found.at.offset])
    await this.#onRemoved(request, id, [found.at.offset])
    return true
  }

  readonly #endChild: EndChild = async ({ topic, leading }, { kind, offset, result, error }) => {
    const record = await new JobReader(this.#services, leading).record(offset, {
      isStored: true,
    })
    const parent = record && parentOf(record.headers)
    if (!record || !parent) return
    await this.#tell({
      parent,
      key: `${topic.name}:${jobIdOf(record.headers, record)}`,
      hasFailed: kind !== 'completed',
      result: result?.toString() ?? null,
      error: kind === 'removed' ? 'it was removed' : (error?.toString() ?? null),
    })
  }

  readonly #tellParents: OnRemoved = async (queue, id, offsets) => {
    for (const offset of offsets) await this.#endChild(queue, noteOf('removed', offset, id))
  }

  readonly #onRemoved: OnRemoved = async ({ leading }, id, offsets) => {
    const removals = this.#removalsIn(leading)
    const notes = offsets.map((offset) => noteOf('removed', offset, id))
    const written = Promise.all(notes.map((note) => this.#notes.write(leading, note)))
    removals.add(written)
    await written.finally(() => removals.delete(written))
  }

  #removalsIn(leading: Leading): Set<Promise<unknown>> {
    const removals = this.#removals.get(leading) ?? new Set()
    this.#removals.set(leading, removals)
    return removals
  }
}

/** Empty for a job that the index knows, or has forgotten on purpose. */
function unindexedIdOf(record: JobRecord): string {
  return headerText(record.headers, jobIdHeader) === null ? jobIdOf(record.headers, record) : ''
}
