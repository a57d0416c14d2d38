// The life of a node or of one of its brokers, from the start to a clean stop.

import { setTimeout } from '@samsa/base/timers'
import { ConfigError } from '@samsa/broker/config/value'
import {
  type NodeOptions,
  needsRestart,
  type RunningNode,
  startNode,
} from '@samsa/broker/wiring/node'
import { aborted, type Io } from '../command/io.ts'
import { CommandError } from '../errors.ts'
import type { Beside } from './beside.ts'
import type { NodeLogger } from './logger.ts'

export type StartedNode = Omit<RunningNode, 'report'>

export interface RunOptions<Node> {
  readonly log: NodeLogger
  /** Resolves with undefined if the process was told to stop meanwhile. */
  readonly start: () => Promise<Node | undefined>
  readonly onReady: (node: Node) => Promise<void>
  /** Opened once the node is ready. */
  readonly beside?: (() => Promise<Beside>) | undefined
  /** Called once the node is ready, which stops when this resolves. Default: with the signal. */
  readonly until?: () => Promise<unknown>
}

/** Resolves when the node has stopped cleanly; throws when it cannot start or fails. */
export async function runNode<Node extends StartedNode>(
  options: RunOptions<Node>,
  io: Io,
): Promise<void> {
  const { logger, flush } = options.log
  try {
    const node = await options.start()
    if (node === undefined) return logger.info({}, 'stopped before it had started')
    try {
      await options.onReady(node)
      logger.info({ clusterId: node.clusterId }, 'ready')
      const beside = await options.beside?.()
      try {
        await Promise.race([options.until?.() ?? aborted(io.signal), failure(node)])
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
  }
}

/** A node starts anew when `samsa quorum recover` has replaced its controllers. */
export async function againIfReplaced(run: () => Promise<void>): Promise<void> {
  for (;;) {
    try {
      return await run()
    } catch (error) {
      if (!needsRestart((error as Error).cause)) throw error
    }
  }
}

/**
 * A node stopped during its start first completes the start. If that takes longer than this, as it
 * does without the other controllers, the process ends at once: the node has not accepted any data
 * yet.
 */
const giveUpMs = 3_000

type StartOptions = Pick<NodeOptions, 'config' | 'clusterId' | 'supervised'>

/** Starts the node in this process. */
export async function startHere(
  options: StartOptions,
  logger: NodeLogger['logger'],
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
    return await Promise.race([start(options, logger, io), givenUp])
  } finally {
    clearTimeout(timer)
  }
}

async function start(
  options: StartOptions,
  logger: NodeLogger['logger'],
  { signal, env }: Io,
): Promise<RunningNode | undefined> {
  try {
    const onLogLevel = (level: string) => {
      logger.level = level
    }
    // Has its own level, so that samsa.log.level does not suppress audit events.
    const auditLogger = logger.child({ name: 'samsa.audit' }, { level: 'info' })
    const nodeOptions = env?.['NODE_OPTIONS'] ?? ''
    return await startNode({ ...options, logger, auditLogger, onLogLevel, signal, nodeOptions })
  } catch (error) {
    if (signal.aborted) return undefined
    if (!(error instanceof ConfigError)) logger.debug({ error }, 'the node did not start')
    throw startError(error)
  }
}

export function startError(error: unknown): unknown {
  if (!(error instanceof Error)) return error
  const cause = { cause: error }
  if (error instanceof ConfigError) return new CommandError(error.message, 2, cause)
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

async function failure(node: StartedNode): Promise<never> {
  const error = await node.failed
  throw new CommandError(`the node cannot go on: ${error.message}`, 1, { cause: error })
}
