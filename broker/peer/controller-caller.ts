// The controller's service as its clients call it, independent of the transport.
// `GrpcControllerCaller` uses gRPC; the node's own controller is called over a port between threads
// (controller-thread/).

import type { Client } from '@grpc/grpc-js'
import {
  callUnary,
  openBidiStream,
  openServerStream,
  type UnaryOptions,
} from '@samsa/proto/grpc/calls'
import type { NodeCredentials } from '@samsa/proto/grpc/credentials'
import {
  type AskAnswer,
  type AskRequestInit,
  type BrokerAnswer,
  type BrokerMessageInit,
  Controller,
  type FollowRequestInit,
  type MetadataUpdate,
} from '@samsa/proto/grpc/gen/controller'
import { grpcJs } from '@samsa/proto/grpc/grpc-js'
import { channelOptions } from '@samsa/proto/grpc/options'

/** The receiving side of a stream. Ends with 'end' or 'error'; events may still follow `cancel`. */
export interface Incoming<Message> {
  on(event: 'data', listener: (message: Message) => void): unknown
  on(event: 'error', listener: (error: Error) => void): unknown
  on(event: 'end', listener: () => void): unknown
  /** The server has closed the stream. */
  on(event: 'status', listener: () => void): unknown
  cancel(): void
}

export interface DuplexCall<Sent, Received> extends Incoming<Received> {
  write(message: Sent): unknown
  end(): unknown
}

export type SessionStream = DuplexCall<BrokerMessageInit, BrokerAnswer>
export type MetadataStream = Incoming<MetadataUpdate>

export interface ControllerCaller {
  /**
   * Waits for a connection; rejects after the timeout. Called before `call`, so that a failure to
   * connect is known to have sent no request.
   */
  ready(timeoutMs: number): Promise<void>
  /** Rejects with an error whose `code` is a gRPC status. */
  call(request: AskRequestInit, options: UnaryOptions): Promise<AskAnswer>
  session(): SessionStream
  follow(request: FollowRequestInit): MetadataStream
  close(): void
}

export class GrpcControllerCaller implements ControllerCaller {
  readonly #client: Client

  /** `target` is host:port. */
  constructor(target: string, credentials: NodeCredentials) {
    this.#client = new (grpcJs().Client)(target, credentials(null), channelOptions)
  }

  ready(timeoutMs: number): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#client.waitForReady(Date.now() + timeoutMs, (error) => {
        if (error === undefined) resolve()
        else reject(error)
      })
    })
  }

  call(request: AskRequestInit, options: UnaryOptions): Promise<AskAnswer> {
    return callUnary(this.#client, Controller.ask, request, options)
  }

  session(): SessionStream {
    return openBidiStream(this.#client, Controller.session)
  }

  follow(request: FollowRequestInit): MetadataStream {
    return openServerStream(this.#client, Controller.follow, request)
  }

  close(): void {
    this.#client.close()
  }
}
