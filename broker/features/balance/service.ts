// Balance on a broker: takes a sample in each interval. The rest of the folder is loaded, and other
// brokers are called, only when a broker is busy or somebody asks for the load.

import { balanceStates } from '@samsa/proto/kafka/describe-load'
import { countersIn, gaugesIn } from '../../runtime/prometheus.ts'
import { threadTimes } from '../../runtime/thread-times.ts'
import type { FeatureContext, FeatureService } from '../feature.ts'
import { OnFirstUse } from '../on-first-use.ts'
import type { Balancer } from './balancer.ts'
import { balanceConfig } from './config.ts'
import { Meter } from './meter.ts'
import { ownThrottles } from './throttles.ts'

export class BalanceService implements FeatureService {
  readonly #node: FeatureContext
  readonly #balancer = new OnFirstUse(() => this.#load())
  #meter = new Meter(threadTimes)
  #timer: { cancel(): void } | null = null

  constructor(node: FeatureContext) {
    this.#node = node
    this.#registerMetrics()
  }

  start(): void {
    // The work of the start is no load.
    this.#meter = new Meter(threadTimes)
    this.#balancer.start()
    this.#schedule()
  }

  open(): Promise<Balancer> {
    return this.#balancer.open()
  }

  close(): Promise<void> {
    this.#timer?.cancel()
    return this.#balancer.close()
  }

  #schedule(): void {
    const { intervalMs } = this.#node.config().of(balanceConfig)
    this.#timer = this.#node.services().timers.schedule(intervalMs, () => {
      this.#schedule()
      this.#tick()
    })
  }

  #tick(): void {
    const { replicas, config, metadata, onFault } = this.#node
    const meter = this.#meter
    meter.sample(replicas().all())
    const settings = config().of(balanceConfig)
    // The latest sample counts, too, so that the cluster is watched while the average rises.
    const busiest = Math.max(meter.fractions(1).busyFraction, meter.fractions().busyFraction)
    const isBusy = settings.mode !== 'off' && busiest >= settings.busyFraction
    if (this.#balancer.part !== null) this.#balancer.part.tick(isBusy)
    else if (isBusy || ownThrottles(metadata(), settings).length > 0) {
      // Never rejects.
      void this.#balancer.openOr(onFault)
    }
  }

  async #load(): Promise<() => Balancer> {
    const loading = [import('./balancer.ts'), this.#node.loadGateway()] as const
    const [{ Balancer }, { gateway }] = await Promise.all(loading)
    return () => new Balancer(this.#node, gateway, (ageMaxMs) => this.#meter.stats(ageMaxMs))
  }

  #registerMetrics(): void {
    const gauge = gaugesIn(this.#node.registry)
    gauge(
      'samsa_main_thread_cpu_ratio',
      'Processor time of the main thread, as a fraction of a core.',
      () => this.#meter.fractions().cpuFraction,
    )
    gauge(
      'samsa_main_thread_busy_ratio',
      'The fraction of time in which the main thread had work.',
      () => this.#meter.fractions().busyFraction,
    )
    gauge('samsa_balance_state', '1 for what keeps a broker busy, if any is.', ['state'], () => {
      const present = this.#balancer.part?.status.state
      const states = balanceStates.filter((state) => state !== 'off' && state !== 'calm')
      return states.map((state) => [state, Number(state === present)])
    })
    countersIn(this.#node.registry)(
      'samsa_balance_moves_total',
      'Leaders and replicas that this broker has decided to move.',
      ['kind'],
      () => Object.entries(this.#balancer.part?.moved ?? { leaders: 0, replicas: 0 }),
    )
  }
}
