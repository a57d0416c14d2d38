// The shell around the decider. Every broker reports its load, and alerts the live broker with the
// lowest id while it is busy. That broker then collects all reports in each interval, and executes
// the moves by ordinary requests to the controller. Owns the last status.

import { isActive } from '@samsa/controller/replication/partition-context'
import type { Outcome } from '@samsa/controller/requests'
import type { BalanceStatus, ClusterLoad } from '@samsa/proto/kafka/describe-load'
import type { Gateway, LinksOf } from '../../peer/gateway/service.ts'
import { BrokerError } from '../../runtime/errors.ts'
import type { FeatureContext } from '../feature.ts'
import { calls } from './calls.ts'
import { type BalanceConfig, balanceConfig, modeKey } from './config.ts'
import { calm, Decider } from './decider.ts'
import { samplesPerWindow } from './limits.ts'
import type { Stats } from './meter.ts'
import { hasReassignments, observe, type Report } from './observe.ts'
import { ownThrottles, throttlesFor } from './throttles.ts'
import type { Moves } from './types.ts'

/** Short, because a command waits for it. */
const reportTimeoutMs = 3_000
/** The replicas of one step may take this fraction of a disk's free space: they go on growing. */
const diskFractionMax = 0.25

const off: BalanceStatus = { state: 'off', message: `Nothing moves by itself: ${modeKey} is off.` }

type FullReport = Report & { readonly status: BalanceStatus }

export class Balancer {
  readonly moved = { leaders: 0, replicas: 0 }
  readonly #node: FeatureContext
  readonly #stats: (ageMaxMs: number) => Stats | null
  readonly #links: LinksOf<typeof calls.loads>
  readonly #decider = new Decider()
  #status = calm
  #round = 0
  #alertedRound = Number.NEGATIVE_INFINITY
  #isInRound = false
  #isClosed = false

  constructor(node: FeatureContext, gateway: Gateway, stats: (ageMaxMs: number) => Stats | null) {
    this.#node = node
    this.#stats = stats
    this.#links = gateway.serve(calls.loads, {
      onMessage: () => {
        this.#alertedRound = this.#round
      },
      onCall: () => this.#report(),
    })
  }

  get status(): BalanceStatus {
    return this.#config.mode === 'off' ? off : this.#status
  }

  /** Called after each sample. */
  tick(isBusy: boolean): void {
    const { nodeId, logger } = this.#node
    const deciderId = this.#deciderId
    if (isBusy) this.#links.linkTo(deciderId).send({})
    if (this.#isInRound) return
    this.#round++
    if (deciderId !== nodeId) {
      this.#status = calm
      return
    }
    this.#isInRound = true
    // Not awaited: the samples go on meanwhile. No failure of a round is worth stopping a node.
    void this.#runRound()
      .catch((error: unknown) => {
        if (!this.#isClosed) logger.warn({ error }, 'the load is not spread; trying again later')
      })
      .finally(() => {
        this.#isInRound = false
      })
  }

  async describe(): Promise<ClusterLoad> {
    const reports = await this.#collect()
    const live = [...this.#node.metadata().brokers.values()].filter(({ fenced }) => !fenced)
    const ids = live.map(({ id }) => id).sort((a, b) => a - b)
    return {
      brokers: ids.flatMap((id) => {
        const stats = reports.get(id)?.stats
        return stats ? { id, ...stats } : []
      }),
      unmeasured: ids.filter((id) => !reports.get(id)?.stats),
      status: reports.get(this.#deciderId)?.status ?? null,
    }
  }

  close(): void {
    this.#isClosed = true
  }

  get #config(): BalanceConfig {
    return this.#node.config().of(balanceConfig)
  }

  get #deciderId(): number {
    const active = [...this.#node.metadata().brokers.values()].filter(isActive)
    return Math.min(...active.map(({ id }) => id))
  }

  async #report(): Promise<FullReport> {
    const { mode, intervalMs } = this.#config
    const directories = mode === 'replicas' ? await this.#node.replicas().logs.describe() : []
    // The least, because any of them may get the replica.
    const spare = directories
      .filter(({ online, isCordoned }) => online && !isCordoned)
      .map(({ usableBytes }) => diskFractionMax * usableBytes)
    const spareBytes = spare.length === 0 ? 0 : Math.max(0, Math.min(...spare))
    return { stats: this.#stats(samplesPerWindow * intervalMs), spareBytes, status: this.status }
  }

  /** Leaves out the brokers that do not respond. */
  async #collect(): Promise<Map<number, FullReport>> {
    const image = this.#node.metadata()
    const reports = new Map<number, FullReport>()
    const responses = Array.from(image.brokers.values(), async ({ id, fenced }) => {
      if (fenced) return
      try {
        reports.set(id, await this.#links.linkTo(id).call({}, reportTimeoutMs))
      } catch (error) {
        if (!(error instanceof BrokerError)) throw error
        this.#node.logger.debug({ error, broker: id }, 'a broker has not reported its load')
      }
    })
    await Promise.all(responses)
    return reports
  }

  async #runRound(): Promise<void> {
    const { metadata, config, logger } = this.#node
    await this.#removeThrottles()
    const isAlerted = this.#round - this.#alertedRound <= samplesPerWindow
    if (this.#config.mode === 'off' || !(isAlerted || this.#decider.isUnfinished)) {
      this.#status = calm
      return
    }
    const reports = await this.#collect()
    if (this.#isClosed || this.status === off) return
    const seen = observe(metadata(), reports, (topic) => config().internalTopics.has(topic))
    const { moves, ...status } = this.#decider.decide({ ...seen, round: this.#round }, this.#config)
    const isWorthALine = !['calm', 'watching', this.#status.state].includes(status.state)
    if (isWorthALine) logger.info({ state: status.state }, status.message)
    this.#status = status
    if (moves !== undefined) await this.#execute(moves)
  }

  /** A new leader becomes the preferred one, so that no later election takes the move back. */
  async #execute(step: Moves): Promise<void> {
    const { controller, logger } = this.#node
    if (step.kind === 'replicas') {
      const partitions = step.moves.map(({ partition }) => partition)
      const resources = throttlesFor(step.target, partitions, this.#config.throttleBytesPerSecond)
      const results = await controller.incrementalAlterConfigs({ resources, validateOnly: false })
      if (this.#accepted(results).length < resources.length) return
    }
    // With the epoch, a reassignment that somebody has begun meanwhile is not replaced.
    const reassignments = step.moves.map(({ partition: { topic, index, partitionEpoch }, to }) => {
      return { topic, partitionIndex: index, replicas: to, partitionEpoch }
    })
    const request = { reassignments, allowReplicationFactorChange: false }
    let partitions = this.#accepted(await controller.alterReassignments(request))
    if (step.kind === 'leaders') {
      const elections = await controller.electLeaders({ electionType: 'preferred', partitions })
      partitions = this.#accepted(elections)
    }
    this.moved[step.kind] += partitions.length
    const names = partitions.map(({ topic, partitionIndex }) => `${topic}-${partitionIndex}`)
    logger.info({ partitions: names.join() }, `${step.kind} move to spread the load`)
  }

  async #removeThrottles(): Promise<void> {
    const image = this.#node.metadata()
    const resources = ownThrottles(image, this.#config)
    if (resources.length === 0 || hasReassignments(image)) return
    const request = { resources, validateOnly: false }
    this.#accepted(await this.#node.controller.incrementalAlterConfigs(request))
  }

  #accepted<Result extends Outcome>(results: readonly Result[]): Result[] {
    const refused = results.find(({ error }) => error !== 'NONE')
    if (refused) this.#node.logger.info({ refused }, 'a change to spread the load was refused')
    return results.filter(({ error }) => error === 'NONE')
  }
}
