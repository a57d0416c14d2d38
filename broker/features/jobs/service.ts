// Job queues on a broker. What needs other nodes is loaded for the first question about a job.

import { Caller, type Identity } from '../../protocols/shared/rules/caller.ts'
import type { FeatureContext, FeatureService, FeatureServices } from '../feature.ts'
import { OnFirstUse } from '../on-first-use.ts'
import { JobsApi } from './grpc.ts'
import type { Jobs } from './jobs.ts'
import { LedJobs } from './led-jobs.ts'
import { ScheduleService } from './schedules/service.ts'

export class JobsService implements FeatureService {
  readonly #node: FeatureContext
  readonly #schedules: ScheduleService
  readonly #jobs = new OnFirstUse(() => this.#load())
  #led: LedJobs | null = null

  constructor(node: FeatureContext) {
    this.#node = node
    this.#schedules = new ScheduleService(node)
  }

  get led(): LedJobs {
    this.#led ??= new LedJobs(this.#node.services(), async (end) =>
      (await this.open()).endChild(end),
    )
    return this.#led
  }

  readonly acknowledgeWithReport: FeatureServices['acknowledgeWithReport'] = (...given) =>
    this.led.reports.acknowledge(...given)

  readonly onPurged: NonNullable<FeatureService['onPurged']> = (shares, ranges) =>
    this.led.reports.notePurge(shares, ranges)

  grpcService(): JobsApi {
    return new JobsApi(this.#node.services(), this)
  }

  /** Of an admin operation. */
  caller(identity: Identity): Caller {
    return new Caller(this.#node.services(), identity, 'DescribeCluster')
  }

  start(): void {
    this.#schedules.start()
    this.#jobs.start()
  }

  open(): Promise<Jobs> {
    return this.#jobs.open()
  }

  async drain(): Promise<void> {
    this.#schedules.stop()
  }

  close(): Promise<void> {
    this.#schedules.stop()
    return this.#jobs.close()
  }

  async #load(): Promise<() => Jobs> {
    const { loadGateway, services } = this.#node
    const [{ Jobs }, gateway] = await Promise.all([import('./jobs.ts'), loadGateway()])
    return () => new Jobs(services(), gateway, this.led)
  }
}
