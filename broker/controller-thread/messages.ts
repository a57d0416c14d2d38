// Messages between the main thread and the controller's thread about the thread itself: its address
// and state. The broker's requests use `calls`.

import type { MessagePort } from 'node:worker_threads'

export interface ControllerThreadData {
  /** The file and the command line, from which the thread reads its configuration. */
  readonly settings: ReadonlyMap<string, string>
  /** Null before the node has joined a cluster. */
  readonly clusterId: string | null
  readonly directoryId: string
  /** Unique for each start of the process. */
  readonly incarnationId: string
  /** The port for the broker's requests; see call-messages.ts. */
  readonly calls: MessagePort
}

export type LogLevel = 'debug' | 'info' | 'warn' | 'error'

export type FromControllerThread =
  | { readonly type: 'listening'; readonly port: number }
  | { readonly type: 'failed'; readonly reason: ErrorDescription }
  | {
      readonly type: 'log'
      readonly level: LogLevel
      readonly fields: object
      readonly message: string
    }
  /** A certificate was refused. */
  | { readonly type: 'refused'; readonly host: string; readonly reason: string }
  | { readonly type: 'status'; readonly id: number; readonly status: ControllerStatus }
  /** Everything is closed: the thread may end. */
  | { readonly type: 'closed' }

export type ToControllerThread =
  { readonly type: 'status'; readonly id: number } | { readonly type: 'close' }

/** The state of the controller, for metrics. */
export interface ControllerStatus {
  readonly isActive: boolean
  readonly leaderId: number
  readonly epoch: number
  readonly highWatermark: number
  readonly voterCount: number
  /** The log has been read, and knows no quorum. */
  readonly isLogEmpty: boolean
  readonly connectedBrokers: number
  readonly followers: number
  /** The timeouts in force, which grow after a live node was taken for dead. */
  readonly sessionTimeoutMs: number
  readonly electionTimeoutMs: number
  readonly slowBrokerFencings: number
  /** How often files of the metadata log were found damaged since the start. */
  readonly damageCount: number
  /** Largest delay of the thread's event loop since the last status. */
  readonly eventLoopDelayMaxMs: number
}

/** An error as plain data, because classes and their fields are lost between threads. */
export interface ErrorDescription {
  readonly type: string
  readonly message: string
  readonly stack: string | undefined
  /** Fields of system errors. */
  readonly code: string | undefined
  readonly address: string | undefined
  readonly port: number | undefined
}

export function describeError(error: unknown): ErrorDescription {
  const known = error instanceof Error ? error : new Error(String(error))
  const { name, message, stack } = known
  const { code, address, port } = known as Partial<SystemError>
  return { type: name, message, stack, code, address, port }
}

interface SystemError extends Error {
  readonly code: string
  readonly address: string
  readonly port: number
}
