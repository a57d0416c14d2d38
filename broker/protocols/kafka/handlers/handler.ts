// The interface of request handlers: one file per API, listed in registry.ts. A handler gets the
// decoded request and the services, and returns the response, independent of the encoded version.
// Errors for the client belong in the response: an exception closes the connection.

import type { ApiName, apis } from '@samsa/proto/kafka/apis'
import type { Decoded, Encodable } from '@samsa/proto/wire/message'
import type { Connection } from '../../../network/connection.ts'
import type { Services } from '../services.ts'

export interface RequestContext {
  readonly apiVersion: number
  readonly clientId: string | null
  /** The client's address without the port. */
  readonly clientHost: string
  /** The listener of the connection. */
  readonly listener: string
  /** In Kafka's form; 'User:ANONYMOUS' on a plaintext listener. */
  readonly principal: string
  /** Aborts when the connection closes; a waiting handler should then return. */
  readonly signal: AbortSignal
  readonly connection: Connection
  /** Whether the response may have ranges of files in the place of records. */
  readonly sendsFiles?: boolean
  /** Pooled memory, returned automatically after the response is sent. Do not keep it longer. */
  allocate(sizeBytes: number): Buffer
  /** Bytes that `allocate` may take now: fewer when memory is short, null when it is used up. */
  allocatableBytes(): number | null
  /**
   * Whether a read that was planned by `allocatableBytes` may still have its memory. `isFirst`: the
   * client cannot continue without it.
   */
  hasMemoryFor?(sizeBytes: number, isFirst: boolean): boolean
  /** Returns the allocated memory early; undefined if there is none. */
  readonly release: (() => void) | undefined
}

export type RequestOf<N extends ApiName> = Decoded<(typeof apis)[N]['request']>
export type ResponseOf<N extends ApiName> = Encodable<(typeof apis)[N]['response']>

/**
 * Adds what a request leaves out, such as the topics of its fetch session, before authorization.
 * Not called without an authorizer: a handler that needs the complete request then builds it.
 */
export type Completion<N extends ApiName> = (
  request: RequestOf<N>,
  services: Services,
  context: RequestContext,
) => Promise<RequestOf<N>>

/** Null: no response (Produce with acks=0). */
export type Handler<N extends ApiName> = (
  request: RequestOf<N>,
  services: Services,
  context: RequestContext,
) => ResponseOf<N> | null | Promise<ResponseOf<N> | null>
