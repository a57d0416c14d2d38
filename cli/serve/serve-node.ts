// Runs a node from its configuration, for `samsa node` and `samsa dev`: in this process, or with a
// process for each of its brokers. Prints the ready line on stdout; the node's log goes to stderr.

import { dirname, join } from 'node:path'
import { systemTimers } from '@samsa/base/timers'
import type { BrokerConfig } from '@samsa/broker/config/broker-config'
import { limitText } from '@samsa/broker/config/memory-budgets'
import { bucketConfig } from '@samsa/broker/features/tiering/config'
import { constrainedBytes } from '@samsa/broker/node/kernel-limits'
import type { NodeFacts } from '@samsa/broker/wiring/node'
import { type Io, write } from '../command/io.ts'
import { restartAs, restartWith } from '../v8-flags.ts'
import type { Beside } from './beside.ts'
import { brokersOf, removeFormerBrokers, thisHost } from './brokers/division.ts'
import { untilLimitFalls } from './changed-limit.ts'
import { isDevProperties } from './dev-properties.ts'
import { openLogger } from './logger.ts'
import { flagsOfChild, heapFlags, limitVariable, memoryLimitBytes } from './memory-limit.ts'
import { loadNodeConfig, type NodeConfigOptions } from './node-config.ts'
import { portsOfBrokers, refuseTakenPorts } from './node-ports.ts'
import { pidFileName, removePidFile, writePidFile } from './pid-file.ts'
import { againIfReplaced, runNode, type StartedNode, startHere } from './run-node.ts'

export interface ServeOptions extends NodeConfigOptions {
  /** Opened once the node is ready. */
  readonly beside?: () => Promise<Beside>
  /** Takes the node's log in place of the process's stderr. */
  readonly logOutput?: Io['stderr'] | undefined
}

/** Resolves when the node has stopped cleanly; throws when it cannot start or fails. */
export function serveNode(options: ServeOptions, io: Io): Promise<void> {
  const env = io.env ?? {}
  return againIfReplaced(async () => {
    for (let limitBytes = memoryLimitBytes(env); await serveOnce(options, limitBytes, io);) {
      const formerBytes = limitBytes
      limitBytes = memoryLimitBytes(env)
      // If the program cannot be replaced, at least the buffers follow.
      restartAs(flagsOfChild(formerBytes, limitBytes, env), env)
    }
  })
}

/** Resolves with true if the node has stopped in order to follow a lower memory limit. */
async function serveOnce(options: ServeOptions, limitBytes: number | null, io: Io) {
  // A restart would lose a signal that has come.
  if (!io.signal.aborted) restartWith(heapFlags(limitBytes, io.env), io.env ?? {})
  const loaded = loadNodeConfig({ ...options, memoryLimitBytes: limitBytes }, io.env)
  const { config, clusterId, warnings, text } = loaded
  const { configFile, beside } = options
  const isDev = configFile !== undefined && isDevProperties(text ?? '')
  const brokers = brokersOf(config, thisHost(), isDev ? '--brokers ' : undefined)
  await refuseTakenPorts(portsOfBrokers(brokers), `choose another ${isDev ? '--port' : 'port'}`)
  const log = openLogger(config.logLevel, { node: config.nodeId }, options.logOutput)
  const pidFile = isDev ? join(dirname(configFile), pidFileName) : undefined
  for (const warning of warnings) log.logger.warn({ warning }, 'configuration')
  const start = async (): Promise<StartedNode | undefined> => {
    await removeFormerBrokers(config, brokers.length, log.logger)
    if (brokers.length === 1) return await startHere({ config, clusterId }, log.logger, io)
    const { startBrokers } = await import('./brokers/supervisor.ts')
    return await startBrokers({ brokers, clusterId, limitBytes, log, io })
  }
  const onReady = async (facts: NodeFacts) => {
    if (pidFile !== undefined) writePidFile(pidFile)
    for (const line of facts.restoreReport) await write(io.stdout, `restore: ${line}\n`)
    await write(io.stdout, readyLine(config, facts, brokers.length))
  }
  const ended = new AbortController()
  let hasLimitFallen = false
  const until = async () => {
    const inUseBytes = limitBytes ?? Infinity
    const currentBytes = io.env?.[limitVariable] ? () => inUseBytes : constrainedBytes
    const limits = { inUseBytes, currentBytes, problem: () => startProblem(options, io) }
    const watch = { config, ...limits, timers: systemTimers, logger: log.logger }
    hasLimitFallen = await untilLimitFalls(watch, AbortSignal.any([io.signal, ended.signal]))
  }
  try {
    await runNode({ log, start, onReady, beside, until }, io)
    return hasLimitFallen && !io.signal.aborted
  } finally {
    ended.abort()
    if (pidFile !== undefined) removePidFile(pidFile)
  }
}

/** Why the node would not start now, by its limit and its file; null if it would. */
function startProblem(options: ServeOptions, { env }: Io): string | null {
  try {
    const { config } = loadNodeConfig({ ...options, memoryLimitBytes: memoryLimitBytes(env) }, env)
    brokersOf(config, thisHost())
    return null
  } catch (error) {
    return (error as Error).message
  }
}

function readyLine(config: BrokerConfig, node: NodeFacts, brokerCount: number): string {
  const opened = config.isBroker ? config.listeners : config.controllerListeners
  const listeners = opened.map(({ listener, host, port }) => {
    const shown = host === '' ? '0.0.0.0' : host
    return `${listener}://${shown}:${node.ports.get(listener) ?? node.controllerPort ?? port}`
  })
  const http = node.httpPort === null ? '' : `, http ${config.http?.host}:${node.httpPort}`
  const { limitBytes } = config.memory
  const memory = limitBytes === null ? '' : `, memory limit ${limitText(limitBytes)}`
  // Includes the process's own start-up time.
  const seconds = (performance.now() / 1000).toFixed(2)
  const url = config.of(bucketConfig).bucket?.url
  const bucket = url === undefined ? '' : `, bucket ${url}`
  const brokers = brokerCount === 1 ? '' : `, ${brokerCount} brokers`
  const at = `${listeners.join(',')}${http}${bucket}${brokers}`
  const native = `C module ${node.nativeModule}`
  return `samsa ready: node ${config.nodeId} at ${at}${memory}, in ${seconds} s, ${native}\n`
}
