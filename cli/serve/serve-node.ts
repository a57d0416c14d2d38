// Runs one node in this process, from reading its configuration to its clean stop. Used by `samsa
// node` and `samsa dev`. Prints the ready line on stdout; the node's log goes to stderr.

import { dirname, join } from 'node:path'
import { setTimeout } from '@samsa/base/timers'
import type { BrokerConfig } from '@samsa/broker/config/broker-config'
import { limitText } from '@samsa/broker/config/memory-budgets'
import type { LoadedConfig } from '@samsa/broker/config/server-properties'
import { ConfigError } from '@samsa/broker/config/value'
import { bucketConfig } from '@samsa/broker/features/tiering/config'
import { needsRestart, type RunningNode, startNode } from '@samsa/broker/wiring/node'
import { aborted, type Io, write } from '../command/io.ts'
import { CommandError } from '../errors.ts'
import { restartWith } from '../v8-flags.ts'
import type { Beside } from './beside.ts'
import { isDevProperties } from './dev-properties.ts'
import { openLogger } from './logger.ts'
import { heapFlags, memoryLimitBytes } from './memory-limit.ts'
import { loadNodeConfig, type NodeConfigOptions } from './node-config.ts'
import { portsOf, refuseTakenPorts } from './node-ports.ts'
import { pidFileName, removePidFile, writePidFile } from './pid-file.ts'

export interface ServeOptions extends NodeConfigOptions {
  /** Opened once the node is ready. */
  readonly beside?: () => Promise<Beside>
  /** Takes the node's log in place of the process's stderr. */
  readonly logOutput?: Io['stderr'] | undefined
}

/** Resolves when the node has stopped cleanly; throws when it cannot start or fails. */
export async function serveNode(options: ServeOptions, io: Io): Promise<void> {
  for (;;) {
    try {
      return await serveOnce(options, io)
    } catch (error) {
      if (!needsRestart((error as Error).cause)) throw error
    }
  }
}

async function serveOnce(options: ServeOptions, io: Io): Promise<void> {
  const limitBytes = memoryLimitBytes(io.env)
  // A restart would lose a signal that has come.
  if (!io.signal.aborted) restartWith(heapFlags(limitBytes, io.env), io.env ?? {})
  const loaded = loadNodeConfig({ ...options, memoryLimitBytes: limitBytes }, io.env)
  const { config, warnings, text } = loaded
  const { configFile } = options
  const isDev = configFile !== undefined && isDevProperties(text ?? '')
  await refuseTakenPorts(portsOf(config), `choose another ${isDev ? '--port' : 'port'}`)
  const { logger, flush } = openLogger(config.logLevel, { node: config.nodeId }, options.logOutput)
  const pidFile = isDev ? join(dirname(configFile), pidFileName) : undefined
  for (const warning of warnings) logger.warn({ warning }, 'configuration')
  try {
    const node = await startOrGiveUp(loaded, logger, io)
    if (node === undefined) return logger.info({}, 'stopped before it had started')
    try {
      if (pidFile !== undefined) writePidFile(pidFile)
      for (const line of node.restoreReport) await write(io.stdout, `restore: ${line}\n`)
      await write(io.stdout, readyLine(config, node))
      logger.info({ clusterId: node.clusterId }, 'ready')
      const beside = await options.beside?.()
      try {
        await Promise.race([aborted(io.signal), failure(node)])
      } finally {
        await beside?.close()
      }
      logger.info({}, 'stopping')
    } finally {
      await node.close()
    }
    logger.info({}, 'stopped')
  } finally {
    flush()
    if (pidFile !== undefined) removePidFile(pidFile)
  }
}

/**
 * A node stopped during its start first completes the start. If that takes longer than this, as it
 * does without the other controllers, the process ends at once: the node has not accepted any data
 * yet.
 */
const giveUpMs = 3_000

async function startOrGiveUp(
  loaded: LoadedConfig,
  logger: ReturnType<typeof openLogger>['logger'],
  io: Io,
): Promise<RunningNode | undefined> {
  let timer: NodeJS.Timeout | undefined
  const givenUp = aborted(io.signal).then(
    () =>
      new Promise<undefined>((resolve) => {
        timer = setTimeout(() => resolve(undefined), giveUpMs)
      }),
  )
  try {
    return await Promise.race([start(loaded, logger, io), givenUp])
  } finally {
    clearTimeout(timer)
  }
}

async function start(
  { config, clusterId }: LoadedConfig,
  logger: ReturnType<typeof openLogger>['logger'],
  { signal, env }: Io,
): Promise<RunningNode | undefined> {
  try {
    const onLogLevel = (level: string) => {
      logger.level = level
    }
    // Has its own level, so that samsa.log.level does not suppress audit events.
    const auditLogger = logger.child({ name: 'samsa.audit' }, { level: 'info' })
    const nodeOptions = env?.['NODE_OPTIONS'] ?? ''
    return await startNode({
      config,
      clusterId,
      logger,
      auditLogger,
      onLogLevel,
      signal,
      nodeOptions,
    })
  } catch (error) {
    if (signal.aborted) return undefined
    if (error instanceof ConfigError) throw new CommandError(error.message, 2, { cause: error })
    logger.debug({ error }, 'the node did not start')
    throw startError(error)
  }
}

function startError(error: unknown): unknown {
  if (!(error instanceof Error)) return error
  const cause = { cause: error }
  const { code, address, port } = error as NodeJS.ErrnoException & {
    address?: string
    port?: number
  }
  if (code === 'EADDRINUSE') {
    const fix = 'stop the process that listens there, or choose another port'
    return new CommandError(`${address ?? ''}:${port ?? ''} is in use already; ${fix}`, 1, cause)
  }
  if (code === 'EACCES' || code === 'EROFS' || code === 'ENOSPC') {
    return new CommandError(`the node cannot start: ${error.message}`, 1, cause)
  }
  // Errors with a class of their own explain the problem to the user; others are bugs and keep
  // their stack.
  const isBug = error.constructor === Error || error instanceof TypeError
  return isBug ? error : new CommandError(`the node cannot start: ${error.message}`, 1, cause)
}

function readyLine(config: BrokerConfig, node: RunningNode): string {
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
  const at = `${listeners.join(',')}${http}${bucket}`
  const native = `C module ${node.nativeModule}`
  return `samsa ready: node ${config.nodeId} at ${at}${memory}, in ${seconds} s, ${native}\n`
}

async function failure(node: RunningNode): Promise<never> {
  const error = await node.failed
  throw new CommandError(`the node cannot go on: ${error.message}`, 1, { cause: error })
}
