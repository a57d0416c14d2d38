// Entry point of the controller's thread, which is separate so that a garbage collection or a
// blocked event loop in the broker does not cost the quorum its leader. Reads its configuration,
// runs a ControllerNode, and answers the main thread.

import { flushCompileCache } from 'node:module'
import { getPriority, setPriority } from 'node:os'
import { parentPort, workerData } from 'node:worker_threads'
import type { Logger } from '@samsa/base/logger'
import { resolveBrokerConfig } from '../config/broker-config.ts'
import { fileLayer } from '../config/layers.ts'
import { catalog } from '../features/table.ts'
import { openKeys } from '../node/node-keys.ts'
import { ControllerNode } from './controller-node.ts'
import {
  type ControllerThreadData,
  describeError,
  type FromControllerThread,
  type LogLevel,
  type ToControllerThread,
} from './messages.ts'

function post(message: FromControllerThread): void {
  parentPort?.postMessage(message)
}

/** Errors lose their class between threads, so they are sent as descriptions. */
function logged(level: LogLevel) {
  return (fields: object, message: string) => {
    const plain = Object.entries(fields).map(([name, value]: [string, unknown]) => [
      name,
      value instanceof Error ? describeError(value) : value,
    ])
    post({ type: 'log', level, fields: Object.fromEntries(plain) as object, message })
  }
}

const logger: Logger = {
  debug: logged('debug'),
  info: logged('info'),
  warn: logged('warn'),
  error: logged('error'),
}

function fail(error: unknown): void {
  post({ type: 'failed', reason: describeError(error) })
}

/**
 * On Linux each thread has its own nice value, and these calls concern the calling thread. This
 * thread needs little processor time, but at once: with 20 busy processes per core, quorums lost
 * their leader every second for lack of a heartbeat.
 */
const aheadBy = 10
const niceValueMin = -20

function goFirst(): void {
  if (process.platform !== 'linux') return
  try {
    setPriority(Math.max(niceValueMin, getPriority() - aheadBy))
  } catch (error) {
    // Requires root or CAP_SYS_NICE; optional.
    logger.debug({ error }, "the controller's thread has no priority over others")
  }
}

async function run(): Promise<void> {
  goFirst()
  const { settings, ...identity } = workerData as ControllerThreadData
  const config = resolveBrokerConfig(fileLayer(catalog, settings))
  // Threads cannot share loaded keys, so this one reads the controllers' key files itself.
  const nodeSecurity = { ...config.nodeSecurity, brokers: config.nodeSecurity.controllers }
  const keys = await openKeys({ ...config, nodeSecurity }, logger)
  const onRefused = (host: string, reason: string) => post({ type: 'refused', host, reason })
  const node = new ControllerNode({ config, ...identity, keys, logger, onRefused, onFault: fail })
  let closing: Promise<void> | null = null
  const close = async () => {
    try {
      await node.close()
    } catch (error) {
      logger.error({ error }, 'the controller did not close cleanly')
    }
    post({ type: 'closed' })
  }
  parentPort?.on('message', (message: ToControllerThread) => {
    if (message.type === 'close') closing ??= close()
    else post({ type: 'status', id: message.id, status: node.status() })
  })
  post({ type: 'listening', port: await node.listen() })
  // For the nodes of test clusters, which end by being killed; others have no such cache.
  flushCompileCache()
  await node.start()
}

run().catch(fail)
