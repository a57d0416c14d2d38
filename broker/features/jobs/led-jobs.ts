// The jobs in the partitions that this node leads: the parts that change them, and the answers to
// the questions of any node.

import { hasEnded, type JobChange } from '@samsa/proto/jobs'
import type { Leading } from '../../partition/replica/leading.ts'
import type { BrokerServices } from '../../protocols/shared/services.ts'
import { noteOf } from '../../queues/held/job-notes.ts'
import type { SharePartition } from '../../queues/share-partition/share-partition.ts'
import { assertNever } from '../../runtime/assert.ts'
import type { Answer, Question } from './calls.ts'
import { JobCancellations, type OnRemoved } from './cancel.ts'
import { readEvents } from './events.ts'
import { Lookup } from './lookup.ts'
import { NoteWriter } from './note-writer.ts'
import { Reports } from './reports.ts'
import { type LedQueue, unavailable, withShares } from './shares.ts'
import { UniqueAppends } from './unique-appends.ts'

export class LedJobs {
  readonly uniqueJobs: UniqueAppends
  readonly cancellations: JobCancellations
  readonly reports: Reports
  readonly #services: BrokerServices
  readonly #notes: NoteWriter
  readonly #removals = new WeakMap<Leading, Set<Promise<unknown>>>()

  constructor(services: BrokerServices) {
    this.#services = services
    this.#notes = new NoteWriter(services)
    this.uniqueJobs = new UniqueAppends(services)
    this.cancellations = new JobCancellations(services, this.#onRemoved)
    this.reports = new Reports(services, this.#notes)
  }

  answer(queue: LedQueue, question: Question): Promise<Answer> {
    const services = this.#services
    if (question.type === 'events') return readEvents(services, queue.leading.log, question.offset)
    return withShares(services, queue, async (shares) => {
      const { deliveries } = shares
      if (deliveries === null) throw unavailable(shares)
      await this.reports.recovered(shares, queue)
      if (shares.hasEnded) throw unavailable(shares)
      const lookup = new Lookup(services, queue, deliveries, this.#removalsIn(queue.leading))
      switch (question.type) {
        case 'get': {
          const { found, rest } = await lookup.find(question.ids, question)
          return { jobs: found.map(({ job }) => job), next: rest && [] }
        }
        case 'list':
          return lookup.list(question.state, question.after, question.limit)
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
      return 'dueMs' in at || shares.change((core) => core.endPause(at.offset)) === true
    }
    // That also finds the jobs whose ids the index lacks, such as AMQP's.
    if (found === undefined || !hasEnded(found.job.state)) return this.cancellations.cancel(request)
    await this.#onRemoved(request, id, [found.at.offset])
    return true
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
