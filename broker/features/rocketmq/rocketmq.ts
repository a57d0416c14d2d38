// Joins the parts of RocketMQ's model on one node. They know no connection and no request.

import type { Logger } from '@samsa/base/logger'
import { withTimeout } from '@samsa/base/with-timeout'
import { Leaders } from '../../peer/gateway/leaders.ts'
import { ByteBudget } from '../../runtime/byte-budget.ts'
import type { MetricsRegistry } from '../../runtime/prometheus.ts'
import type { FeatureServices, LoadedGateway } from '../feature.ts'
import { Admin } from './admin/node/admin.ts'
import { Stats } from './admin/node/stats.ts'
import { calls } from './calls.ts'
import { Checks } from './cluster/checks.ts'
import { Clients } from './cluster/clients.ts'
import { Queues } from './cluster/queues.ts'
import { Topics } from './cluster/topics.ts'
import { type RocketMqConfig, rocketMqConfig } from './config.ts'
import { Coordinator } from './groups/coordinator.ts'
import { Groups } from './groups/groups.ts'
import { commitEveryMs, keptBytesMax, tickMs } from './limits.ts'
import { registerRocketMqMetrics, type Totals } from './metrics.ts'
import { Search } from './search/search.ts'
import { Locks } from './share-groups/locks.ts'
import { Uses } from './share-groups/uses.ts'

export interface RocketMqOptions extends LoadedGateway {
  readonly services: FeatureServices
  readonly registry: MetricsRegistry
  readonly logger: Logger
}

const warnEveryMs = 10_000

export class RocketMq {
  readonly services: FeatureServices
  readonly logger: Logger
  readonly totals: Totals
  readonly stats: Stats
  readonly topics: Topics
  readonly queues: Queues
  readonly clients: Clients
  readonly groups: Groups
  readonly locks: Locks
  readonly uses: Uses
  readonly admin: Admin
  readonly search: Search
  /** Memory that clients hold for long: waiting requests, subscriptions and awaited replies. */
  readonly kept = new ByteBudget(keptBytesMax)
  readonly #leaders: Leaders
  readonly #coordinator: Coordinator
  readonly #checks: Checks
  readonly #warnedMs = new Map<string, number>()
  #timer: { cancel(): void } | undefined

  constructor(options: RocketMqOptions) {
    const { services, gateway, logger } = options
    const { clock, timers } = services
    const leaders = new Leaders({ image: () => services.metadata(), clock, timers })
    const totals = registerRocketMqMetrics(options.registry)
    const topics = new Topics(services)
    const queues = new Queues({ ...options, leaders })
    const clients = new Clients(services, gateway)
    const uses = new Uses(services, gateway)
    const coordinator = new Coordinator({ services, topics, queues, uses })
    this.uses = uses
    this.groups = new Groups({
      services,
      leaders,
      topics,
      clients,
      links: gateway.serve(calls.groups, {
        onCall: ({ nodeId }, call) => coordinator.of(call.group).serve(nodeId, call),
      }),
      moves: gateway.serve(calls.moves, {
        onCall: async (_, call) => {
          await coordinator.of(call.group).share(call)
          return {}
        },
      }),
      onFailed: (group, error) =>
        this.warn({ group, reason: String(error) }, "a request for RocketMQ's consumers failed"),
    })
    this.stats = new Stats(clock, totals.messages)
    const { groups, kept, stats } = this
    this.admin = new Admin({ ...options, leaders, clients, groups, kept, stats })
    this.locks = new Locks({ services, gateway, leaders })
    this.search = new Search({ services, gateway, leaders, warn: (...line) => this.warn(...line) })
    this.services = services
    this.logger = logger
    this.totals = totals
    this.topics = topics
    this.queues = queues
    this.clients = clients
    this.#leaders = leaders
    this.#coordinator = coordinator
    this.#checks = new Checks({ services, topics, queues, clients, totals, logger })
    this.#checks.onMetadata()
    this.#tick()
  }

  get config(): RocketMqConfig {
    return this.services.config().of(rocketMqConfig)
  }

  /** Logs each text at most every ten seconds. */
  warn(fields: object, text: string): void {
    const nowMs = this.services.clock.monotonicMs()
    const lastMs = this.#warnedMs.get(text) ?? Number.NEGATIVE_INFINITY
    if (nowMs - lastMs < warnEveryMs || this.#leaders.isClosed) return
    this.#warnedMs.set(text, nowMs)
    this.logger.warn(fields, text)
  }

  onMetadata(): void {
    this.#leaders.onMetadata()
    this.topics.changes.wake()
    this.#checks.onMetadata()
  }

  async close(): Promise<void> {
    this.#timer?.cancel()
    this.#checks.close()
    await withTimeout(this.groups.flushAll(), commitEveryMs, this.services.timers)
    this.#leaders.close()
    this.locks.close()
    await withTimeout(this.search.close(), commitEveryMs, this.services.timers)
  }

  #tick(): void {
    this.#timer = this.services.timers.schedule(tickMs, () => this.#tick())
    this.groups.tick()
    this.uses.tick()
    this.admin.tick()
    this.search.tick(this.queues.takeWritten())
    this.#coordinator.tick()
    this.#checks.tick()
  }
}
