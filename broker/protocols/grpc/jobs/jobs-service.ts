// The Jobs service (proto/grpc/jobs.proto) as a table of methods with their guards.

import { type AddJobsRequest, Jobs } from '@samsa/proto/grpc/gen/jobs'
import { jobGroupOf } from '@samsa/proto/record/jobs'
import type { Operation } from '../../../access/authorization/acl.ts'
import { countJobs } from '../../shared/jobs/counts.ts'
import { uniqueJobsIn } from '../../shared/jobs/unique-appends.ts'
import { checkAuthor } from '../../shared/rules/appends.ts'
import { refuseInternal } from '../../shared/rules/topics.ts'
import type { Caller } from '../calls/caller.ts'
import { type ApiService, type ServedMethod, unary } from '../calls/methods.ts'
import type { Guard } from '../calls/rules.ts'
import { StorageError } from '../failure.ts'
import { ledPartition, topicNamed } from '../partitions.ts'
import type { Services } from '../services.ts'
import { JobCancellations } from './cancel.ts'
import { checkExisting, declareQueue } from './declare.ts'
import { listSchedules, ScheduleChanges } from './schedules.ts'

interface Named {
  readonly queue: string
}

function needs(...operations: Operation[]): Guard<Named> {
  return ({ queue }, caller) => {
    for (const operation of operations) caller.require(operation, 'TOPIC', queue)
  }
}

export class JobsService implements ApiService {
  readonly name = 'samsa.jobs.v1.Jobs'
  readonly methods: readonly ServedMethod[]
  readonly #services: Services

  constructor(services: Services) {
    this.#services = services
    const changes = new ScheduleChanges(services)
    const cancellations = new JobCancellations(services)
    this.methods = [
      unary(Jobs.declareQueue, {
        // declare.ts asks for the rights to what it creates.
        guard: needs('DESCRIBE'),
        run: (request, call) => declareQueue(services, request, call),
      }),
      unary(Jobs.addJobs, {
        guard: needs('WRITE'),
        produces: true,
        run: async (request, { caller }) => ({ added: await this.#add(request, caller) }),
      }),
      unary(Jobs.cancelJob, {
        // As for a delayed record, which any writer can cancel.
        guard: needs('WRITE'),
        run: async (request, { caller, signal }) => {
          const [topic, { id }] = [this.#queue(request), request]
          const leading = await this.#led(request, caller).lead()
          return { cancelled: await cancellations.cancel({ topic, leading, id, signal }) }
        },
      }),
      unary(Jobs.countJobs, {
        guard: (request, caller, isFirst) => {
          needs('DESCRIBE')(request, caller, isFirst)
          caller.require('DESCRIBE', 'GROUP', jobGroupOf(request.queue))
        },
        run: async (request) => countJobs(services, this.#queue(request)),
      }),
      unary(Jobs.setSchedule, {
        // A schedule does nothing that its caller could not do by writing.
        guard: needs('WRITE'),
        run: async (request, { caller }) => {
          this.#led({ ...request, partition: 0 }, caller)
          return { existed: await changes.apply(request, caller) }
        },
      }),
      unary(Jobs.listSchedules, {
        guard: (request, caller, isFirst) => {
          if (caller.mayQuietly('WRITE', 'TOPIC', request.queue)) return
          needs('DESCRIBE_CONFIGS')(request, caller, isFirst)
        },
        run: async (request) => ({ schedules: listSchedules(services, this.#queue(request).name) }),
      }),
    ]
  }

  async #add(request: AddJobsRequest, caller: Caller): Promise<boolean[]> {
    const { maxMessageBytes } = this.#services.topicConfig(request.queue)
    const partition = this.#led(request, caller)
    const jobs = uniqueJobsIn(request.batch, maxMessageBytes)
    for (const {
      record: { headers },
    } of jobs)
      checkAuthor(this.#services, caller, { topic: request.queue, headers })
    const queue = { topic: this.#queue(request), leading: await partition.lead() }
    return (await this.#services.uniqueJobs.add(queue, jobs)).map((offset) => offset !== null)
  }

  #queue({ queue }: Named) {
    const topic = topicNamed(this.#services.metadata(), { topic: queue, topicId: '' })
    refuseInternal(this.#services, queue)
    checkExisting(this.#services, queue)
    return topic
  }

  #led(request: Named & { readonly partition: number }, { identity }: Caller) {
    const name = { topic: this.#queue(request).name, topicId: '', partition: request.partition }
    const partition = ledPartition(this.#services, name, identity.listener)
    if (this.#services.replicas.mayWrite(partition)) return partition
    const text = 'this broker has lost the controller: another may lead by now'
    throw new StorageError('NOT_LEADER_OR_FOLLOWER', text)
  }
}
