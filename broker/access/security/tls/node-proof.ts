// How nodes prove themselves to each other on a new connection: by certificates (node-keys.ts), or
// by a shared secret (node-secrets.ts). Both are TLS handshakes.

import type { Socket } from 'node:net'
import type { ConnectionOptions } from 'node:tls'
import type { Logger } from '@samsa/base/logger'
import type { Clock } from '../../../runtime/clock.ts'

export const handshakeTimeoutMs = 10_000
/** The ALPN name of gRPC; some implementations require it. */
export const applicationProtocols = ['h2']
/** A refused node retries several times a second. */
const logIntervalMs = 10_000

/** What a connection has proven. */
export interface Proven {
  /** Why the caller is no node; null if it is one. */
  readonly noNode: string | null
  mayActAs(nodeId: number): boolean
}

export interface ProofOutcome {
  /** The socket is paused, and takes the place of the accepted one. */
  readonly onProven: (socket: Socket, proven: Proven) => void
  readonly onFailed: (error: Error) => void
}

export interface NodeProof {
  /** Takes an accepted connection that has not been read; calls one of the callbacks. */
  accept(socket: Socket, outcome: ProofOutcome): void
  /** For the next connection to that node, or to any node if `nodeId` is null. */
  connectOptions(nodeId: number | null): ConnectionOptions
  /** Logs a connection that was refused, or that failed in its handshake. */
  refused(remoteHost: string, error: Error): void
}

export interface RefusalLogOptions {
  readonly clock: Clock
  readonly logger: Logger
  readonly listener: string
}

/** A `NodeProof.refused` that logs at most once per interval. */
export function refusalLog({ clock, logger, listener }: RefusalLogOptions): NodeProof['refused'] {
  let loggedAtMs = Number.NEGATIVE_INFINITY
  let untold = 0
  return (remoteHost, { message: reason }) => {
    const nowMs = clock.monotonicMs()
    if (nowMs - loggedAtMs < logIntervalMs) {
      untold++
      return
    }
    logger.warn({ listener, remoteHost, reason, untold }, 'a connection between nodes was refused')
    loggedAtMs = nowMs
    untold = 0
  }
}
