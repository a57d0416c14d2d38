// Starts and stops the controller's thread, and reports its failures. The broker's calls to the
// controller use a port of their own.

import { MessageChannel, type MessagePort, Worker } from 'node:worker_threads'
import type { Logger } from '@samsa/base/logger'
import { setTimeout } from '@samsa/base/timers'
import type { BrokerConfig } from '../config/broker-config.ts'
import { threadEntry } from '../runtime/thread-entry.ts'
import type {
  ControllerStatus,
  ControllerThreadData,
  ErrorDescription,
  FromControllerThread,
  ToControllerThread,
} from './messages.ts'

export class ControllerThreadError extends Error {
  override readonly name = 'ControllerThreadError'
  readonly code: string | undefined
  readonly address: string | undefined
  readonly port: number | undefined

  constructor({ message, stack, code, address, port }: ErrorDescription) {
    super(message)
    this.code = code
    this.address = address
    this.port = port
    // The stack in the other thread.
    if (stack !== undefined) this.stack = stack
  }
}

export interface ControllerThreadOptions extends Omit<ControllerThreadData, 'settings' | 'calls'> {
  readonly config: BrokerConfig
  readonly logger: Logger
  /** Learns of every refused certificate. */
  readonly onRefused: (host: string, reason: string) => void
}

/**
 * Limits V8's young generation, which the garbage of the start would enlarge permanently: 4 MB of a
 * node's idle memory.
 */
const resourceLimits = { maxYoungGenerationSizeMb: 3 }
/** Longer than handing over the leadership and ending calls together. */
const closeTimeoutMs = 5_000

const entry = threadEntry(import.meta.url, 'controller-thread')

export class ControllerThread {
  readonly #logger: Logger
  readonly #onRefused: ControllerThreadOptions['onRefused']
  readonly #worker: Worker
  readonly #exited: Promise<void>
  #hasExited = false
  readonly #statusRequests = new Map<number, (status: ControllerStatus | null) => void>()
  #lastStatusId = 0
  #closing = false
  #listening: { resolve(port: number): void; reject(error: Error): void } | null = null
  #fail: (error: Error) => void = () => {}
  /** Resolves with the reason when the controller cannot continue. */
  readonly failed = new Promise<Error>((resolve) => {
    this.#fail = resolve
  })
  /** The port for the broker's calls; see OwnController. */
  readonly calls: MessagePort
  /** Resolves with the port of its gRPC server once that is open. */
  readonly listening: Promise<number>

  constructor({ config, logger, onRefused, ...identity }: ControllerThreadOptions) {
    this.#logger = logger
    this.#onRefused = onRefused
    this.listening = new Promise((resolve, reject) => {
      this.#listening = { resolve, reject }
    })
    // The error is reported where the promise is awaited.
    this.listening.catch(() => {})
    const settings = config.values.layers.file
    const { port1, port2: calls } = new MessageChannel()
    this.calls = port1
    const workerData: ControllerThreadData = { settings, ...identity, calls }
    const transferList = [calls]
    const options = { name: 'controller', workerData, transferList, resourceLimits }
    this.#worker = new Worker(entry, options)
    this.#worker.on('message', (message: FromControllerThread) => this.#take(message))
    this.#worker.on('error', (error) => this.#failed(error as Error))
    this.#exited = new Promise((resolve) => {
      this.#worker.on('exit', (code) => {
        if (!this.#closing) this.#failed(new Error(`the controller's thread ended with ${code}`))
        this.#hasExited = true
        for (const respond of this.#statusRequests.values()) respond(null)
        resolve()
      })
    })
  }

  /** Null if the thread has ended. */
  status(): Promise<ControllerStatus | null> {
    if (this.#hasExited) return Promise.resolve(null)
    const id = ++this.#lastStatusId
    return new Promise((resolve) => {
      this.#statusRequests.set(id, resolve)
      this.#post({ type: 'status', id })
    })
  }

  /** Idempotent and limited in time. */
  async close(): Promise<void> {
    if (!this.#closing) this.#post({ type: 'close' })
    this.#closing = true
    const timer = setTimeout(() => {
      this.#logger.error({}, "the controller's thread did not end in time and is stopped")
      void this.#worker.terminate()
    }, closeTimeoutMs)
    await this.#exited
    clearTimeout(timer)
  }

  #post(message: ToControllerThread): void {
    this.#worker.postMessage(message)
  }

  #take(message: FromControllerThread): void {
    switch (message.type) {
      case 'listening':
        return this.#listening?.resolve(message.port)
      case 'failed':
        return this.#failed(new ControllerThreadError(message.reason))
      case 'log':
        return this.#logger[message.level](message.fields, message.message)
      case 'refused':
        return this.#onRefused(message.host, message.reason)
      case 'status':
        this.#statusRequests.get(message.id)?.(message.status)
        this.#statusRequests.delete(message.id)
        return
      case 'closed':
        // Connections of its clients may linger; nothing depends on them.
        void this.#worker.terminate()
    }
  }

  #failed(error: Error): void {
    this.#listening?.reject(error)
    this.#fail(error)
  }
}
