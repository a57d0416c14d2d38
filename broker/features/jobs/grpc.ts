// The Jobs service (proto/grpc/jobs.proto) as a table of methods with their guards.

import { type AddJobsRequest, type JobInit, Jobs } from '@samsa/proto/grpc/gen/jobs'
import type { JobPage } from '@samsa/proto/jobs'
import { jobGroupOf } from '@samsa/proto/record/jobs'
import type { Operation } from '../../access/authorization/acl.ts'
import type { Caller } from '../../protocols/grpc/calls/caller.ts'
import { type ApiService, type ServedMethod, unary } from '../../protocols/grpc/calls/methods.ts'
import type { Guard } from '../../protocols/grpc/calls/rules.ts'
import { StorageError } from '../../protocols/grpc/failure.ts'
import { ledPartition, topicNamed } from '../../protocols/grpc/partitions.ts'
import type { Services } from '../../protocols/grpc/services.ts'
import { checkAuthor } from '../../protocols/shared/rules/appends.ts'
import { refuseInternal } from '../../protocols/shared/rules/topics.ts'
import { countJobs } from './counts.ts'
import { checkExisting, declareQueue, describe } from './declare.ts'
import type { Jobs as Questions } from './jobs.ts'
import type { LedJobs } from './led-jobs.ts'
import { ScheduleChanges } from './schedules/changes.ts'
import { setLimits } from './set-limits.ts'
import { uniqueJobsIn } from './unique-appends.ts'

interface Named {
  readonly queue: string
}

function needs(...operations: Operation[]): Guard<Named> {
  return ({ queue }, caller) => {
    for (const operation of operations) caller.require(operation, 'TOPIC', queue)
  }
}

interface Home {
  readonly led: LedJobs
  open(): Promise<Questions>
}

/** jobs.ts checks the further rights that dead jobs need. */
function askingMethods(home: Home): ServedMethod[] {
  return [
    unary(Jobs.getJobs, {
      guard: needs('READ'),
      fetches: () => true,
      run: async (request, { caller }) => pageOf(await (await home.open()).get(caller, request)),
    }),
    unary(Jobs.listJobs, {
      guard: needs('READ'),
      fetches: () => true,
      run: async (request, { caller }) => pageOf(await (await home.open()).list(caller, request)),
    }),
    unary(Jobs.changeJob, {
      guard: needs('WRITE'),
      run: async (request, { caller }) => ({
        changed: await (await home.open()).change(caller, request),
      }),
    }),
    unary(Jobs.readJobEvents, {
      guard: needs('READ'),
      fetches: ({ events }) => events?.length !== 0,
      run: async ({ queue, cursor, waitMs }, { caller, signal }) =>
        (await home.open()).events(caller, { queue, cursor, waitMs, signal }),
    }),
  ]
}

function pageOf({ jobs, cursor }: JobPage) {
  const all = jobs.map(
    ({ valueBase64, headers, ...job }): JobInit => ({
      ...job,
      value: valueBase64 === null ? null : Buffer.from(valueBase64, 'base64'),
      headers: Object.entries(headers).map(([key, value]) => ({ key, value })),
    }),
  )
  return { jobs: all, cursor }
}

export class JobsApi implements ApiService {
  readonly name = 'samsa.jobs.v1.Jobs'
  readonly methods: readonly ServedMethod[]
  readonly #services: Services
  readonly #home: Home

  constructor(services: Services, home: Home) {
    this.#home = home
    this.#services = services
    const changes = new ScheduleChanges(services, () => home.open())
    this.methods = [
      unary(Jobs.declareQueue, {
        // declare.ts asks for the rights to what it creates.
        guard: needs('DESCRIBE'),
        run: (request, call) => declareQueue(services, request, call),
      }),
      unary(Jobs.setLimits, {
        // set-limits.ts asks for the right to a change.
        guard: needs('DESCRIBE'),
        run: async (request, { caller }) => {
          const [topic, { limits }] = [this.#queue(request), request]
          this.#led({ ...request, partition: 0 }, caller)
          if (limits !== null) await setLimits(services, caller, topic, limits)
          return { ...describe(services, topic.name), topicId: topic.id }
        },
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
          return { cancelled: await home.led.cancellations.cancel({ topic, leading, id, signal }) }
        },
      }),
      unary(Jobs.countJobs, {
        guard: (request, caller, isFirst) => {
          needs('DESCRIBE')(request, caller, isFirst)
          caller.require('DESCRIBE', 'GROUP', jobGroupOf(request.queue))
        },
        run: async (request) => countJobs(services, this.#queue(request)),
      }),
      ...askingMethods(home),
      unary(Jobs.setSchedule, {
        // A schedule does nothing that its caller could not do by writing.
        guard: needs('WRITE'),
        run: async (request, { caller }) => {
          this.#led({ ...request, partition: 0 }, caller)
          return { existed: await changes.apply(this.#queue(request), request, caller) }
        },
      }),
      unary(Jobs.listSchedules, {
        guard: (request, caller, isFirst) => {
          if (caller.mayQuietly('WRITE', 'TOPIC', request.queue)) return
          needs('DESCRIBE_CONFIGS')(request, caller, isFirst)
        },
        run: async (request) => ({ schedules: await changes.list(this.#queue(request)) }),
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
    return (await this.#home.led.uniqueJobs.add(queue, jobs)).map((offset) => offset !== null)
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
