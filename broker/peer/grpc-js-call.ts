// A follower's call of Follow by grpc-js, with samsa.replication.transport=grpc-js. Behaves as the
// one of direct-grpc/ does, and like it has a connection of its own.

import { EventEmitter } from 'node:events'
import type { ChannelCredentials, Client, ClientDuplexStream } from '@grpc/grpc-js'
import { type Address, addressText } from '@samsa/proto/address'
import { openBidiStream } from '@samsa/proto/grpc/calls'
import {
  type FollowerMessageInit,
  type LeaderMessage,
  Replication,
} from '@samsa/proto/grpc/gen/replication'
import { grpcJs } from '@samsa/proto/grpc/grpc-js'
import { channelOptions, replicationBytesMax } from '@samsa/proto/grpc/options'

const options = { ...channelOptions, 'grpc.max_receive_message_length': replicationBytesMax }

/** Emits 'error' when it ends, unless it was cancelled. */
export class GrpcJsCall extends EventEmitter<{ data: [LeaderMessage]; error: [Error] }> {
  readonly #client: Client
  readonly #stream: ClientDuplexStream<FollowerMessageInit, LeaderMessage>
  #hasEnded = false

  constructor(address: Address, credentials: ChannelCredentials) {
    super()
    this.#client = new (grpcJs().Client)(addressText(address), credentials, options)
    this.#stream = openBidiStream(this.#client, Replication.follow)
    this.#stream.on('data', (message: LeaderMessage) => this.emit('data', message))
    this.#stream.on('error', (error) => this.#end(error))
    this.#stream.on('end', () => this.#end(new Error('the leader has ended the call')))
  }

  write(message: FollowerMessageInit): void {
    if (!this.#hasEnded) this.#stream.write(message)
  }

  /** Closes the connection. Idempotent. */
  cancel(): void {
    if (this.#hasEnded) return
    this.#hasEnded = true
    this.#stream.cancel()
    this.#client.close()
  }

  #end(error: Error): void {
    if (this.#hasEnded) return
    this.cancel()
    this.emit('error', error)
  }
}
