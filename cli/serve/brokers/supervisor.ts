// Runs the brokers of a node as child processes, and makes them look like one: the node has started
// when all have, and a broker that ends later is started again.

import { backoffMs } from '@samsa/base/backoff'
import { systemTimers } from '@samsa/base/timers'
import { timedOut, withTimeout } from '@samsa/base/with-timeout'
import type { BrokerConfig } from '@samsa/broker/config/broker-config'
import { checkDirectories } from '@samsa/broker/node/identity'
import { pause } from '@samsa/broker/runtime/pause'
import type { NodeFacts } from '@samsa/broker/wiring/node'
import type { BrokerReport } from '@samsa/broker/wiring/node-status'
import { aborted, type Io } from '../../command/io.ts'
import { CommandError } from '../../errors.ts'
import { missingFlags } from '../../v8-flags.ts'
import type { NodeLogger } from '../logger.ts'
import { flagsOfChild } from '../memory-limit.ts'
import { exitText, NodeProcess, stopInTurn } from '../node-process.ts'
import { type StartedNode, startError } from '../run-node.ts'
import { type BrokerCalls, Channel } from './channel.ts'

const restartDelaysMs = [250, 30_000] as const
/** A broker that has run so long is restarted as quickly as the first time. */
const settledMs = 60_000
const answerMs = 3_000
const othersStopMs = 10_000

export interface SupervisorOptions {
  readonly brokers: readonly BrokerConfig[]
  readonly clusterId: string | undefined
  /** Of the whole node. */
  readonly limitBytes: number | null
  readonly log: NodeLogger
  readonly io: Io
}

/** Resolves with undefined if the node is told to stop before all its brokers are ready. */
export async function startBrokers(options: SupervisorOptions): Promise<StartedNode | undefined> {
  const stop = new AbortController()
  const reports = (withMetrics: boolean): Promise<BrokerReport[]> =>
    Promise.all(others.map((one) => one.report(withMetrics)))
  const all = options.brokers.map((config) => new Broker(config, options, reports))
  const [first, ...others] = all
  if (first === undefined) return undefined
  // The others must not write into a directory that the first will refuse.
  await checkDirectories(first.config, options.clusterId).catch((error: unknown) => {
    throw startError(error)
  })
  const kept = all.map((one) => one.keepRunning(stop.signal))
  const close = async () => {
    stop.abort()
    // Brokers need a controller to stop quickly, so the only one goes last.
    const order = first.config.isOnlyController ? [others, [first]] : [all]
    const turns = order.map((turn) => turn.flatMap((one) => one.process ?? []))
    await stopInTurn(turns, othersStopMs, (child) =>
      all.find((one) => one.process === child)?.stop(),
    )
    await Promise.allSettled(kept)
  }
  try {
    const started = Promise.all(all.map((one) => one.started.promise))
    const [facts] = (await Promise.race([started, aborted(options.io.signal), ...kept])) ?? []
    // A broker that fails does not end the node.
    if (facts !== undefined) return { ...facts, failed: new Promise(() => {}), close }
  } catch (error) {
    await close()
    throw error
  }
  await close()
  return undefined
}

class Broker {
  readonly config: BrokerConfig
  readonly started = Promise.withResolvers<NodeFacts>()
  process: NodeProcess | undefined
  readonly #options: SupervisorOptions
  readonly #others: (withMetrics: boolean) => Promise<BrokerReport[]>
  #channel: Channel<BrokerCalls> | undefined
  #hasStarted = false
  #restarts = 0

  constructor(
    config: BrokerConfig,
    options: SupervisorOptions,
    others: (withMetrics: boolean) => Promise<BrokerReport[]>,
  ) {
    this.config = config
    this.#options = options
    this.#others = others
  }

  /** Rejects if the broker ends before it has been ready once. */
  async keepRunning(stopping: AbortSignal): Promise<undefined> {
    const broker = this.config.nodeId
    for (let failures = 0; !stopping.aborted; failures++, this.#restarts++) {
      const startedMs = performance.now()
      const child = this.#spawn()
      const ended = await child.ended
      if (stopping.aborted) return
      const reason = child.reason === '' ? exitText(ended) : child.reason
      if (!this.#hasStarted) {
        throw new CommandError(`broker ${broker}: ${reason}`, ended.code === 2 ? 2 : 1)
      }
      if (performance.now() - startedMs > settledMs) failures = 0
      const delayMs = backoffMs(failures, restartDelaysMs)
      const { logger } = this.#options.log
      logger.error({ broker, reason, delayMs }, 'a broker has ended, and is started again')
      await pause(systemTimers, delayMs, stopping)
    }
  }

  #spawn(): NodeProcess {
    const { clusterId, log, io, limitBytes } = this.#options
    const { nodeId: id, memory, values } = this.config
    const env = io.env ?? {}
    const flags = flagsOfChild(limitBytes, memory.limitBytes, env)
    const program = [process.argv[1] ?? '', '__broker', String(id)]
    const child = new NodeProcess({
      id,
      command: [...flags, ...missingFlags(['node'], flags), ...program],
      limitBytes: memory.limitBytes,
      env,
      // The reason for an exit is told above, with the broker's id.
      onLine: (line) => line.startsWith('samsa: ') || log.pass(line),
    })
    const { catalog: _, ...layers } = values.layers
    this.process = child
    this.#channel = new Channel<BrokerCalls>(child.channel, {
      assignment: () => ({ ...layers, clusterId, restarts: this.#restarts }),
      started: (facts) => {
        this.#hasStarted = true
        this.started.resolve(facts)
      },
      others: this.#others,
    })
    return child
  }

  stop(): void {
    // It may have ended already.
    this.#channel?.call('stop').catch(() => {})
  }

  async report(withMetrics: boolean): Promise<BrokerReport> {
    const absent = { brokerId: this.config.nodeId, metrics: '' }
    const asked = this.#channel?.call('report', withMetrics).catch(() => undefined)
    const report = await withTimeout(Promise.resolve(asked), answerMs, systemTimers)
    if (report === timedOut) return { ...absent, notReady: 'it does not answer', isSilent: true }
    return report ?? { ...absent, notReady: 'it has ended, and is started again' }
  }
}
