// The parts of the HTTP API that know no HTTP: they take a request's work to the leaders, and do it
// for other nodes where this node leads.

import { FairTasks } from '@samsa/base/limited-tasks'
import { Leaders } from '../../peer/gateway/leaders.ts'
import { QueueLeader } from '../../protocols/shared/receives/leader.ts'
import { Receiver } from '../../protocols/shared/receives/receiver.ts'
import type { PartitionReader } from '../../queues/read/reader.ts'
import type { FeatureServices, LoadedGateway } from '../feature.ts'
import type { JobsService } from '../jobs/service.ts'
import { calls } from './calls.ts'
import { concurrentPagesMax } from './limits.ts'
import { Outcomes } from './queues/outcomes.ts'
import { type Registry, Schemas } from './schemas.ts'
import { appendJobs } from './write/job-appends.ts'
import { appendKeyed } from './write/keyed-appends.ts'
import { Writer } from './write/writer.ts'

export class Rest {
  readonly services: FeatureServices
  readonly writer: Writer
  readonly reader: PartitionReader
  readonly receiver: Receiver
  readonly outcomes: Outcomes
  readonly schemas: Schemas
  readonly jobs: JobsService['open']
  /** Responses that are being read and decoded. Users take turns. */
  readonly pages = new FairTasks(concurrentPagesMax)
  readonly #leaders: Leaders
  readonly #queueLeader: QueueLeader
  readonly #unsubscribe: () => void

  constructor(
    services: FeatureServices,
    { gateway, producer, reader }: LoadedGateway,
    registry: Registry,
    jobQueues: JobsService,
  ) {
    const { clock, timers, controller } = services
    const leaders = new Leaders({ image: () => services.metadata(), clock, timers })
    const here = new QueueLeader(services)
    const keyedAppends = gateway.serve(calls.keyedAppends, {
      onCall: (_, call) => appendKeyed(call, services),
    })
    const jobs = gateway.serve(calls.jobs, {
      onCall: (_, call) => appendJobs(call, services, jobQueues.led.uniqueJobs),
    })
    this.jobs = () => jobQueues.open()
    this.services = services
    this.writer = new Writer({ services, producer, leaders, keyedAppends, jobs })
    this.reader = reader
    this.receiver = new Receiver({
      services,
      leaders,
      takes: gateway.serve(calls.takes, { onCall: (_, call) => here.take(call) }),
      waits: gateway.serve(calls.waits, { onCall: (_, call) => here.wait(call) }),
    })
    this.outcomes = new Outcomes({
      services,
      gateway,
      leaders,
      here,
      reports: jobQueues.led.reports,
    })
    this.schemas = new Schemas(registry, services)
    this.#leaders = leaders
    this.#queueLeader = here
    this.#unsubscribe = controller.subscribe(() => leaders.onMetadata())
  }

  close(): Promise<void> {
    this.#unsubscribe()
    this.#leaders.close()
    this.#queueLeader.close()
    return this.schemas.close()
  }
}
