// A call on a connection of its own, such as a follower's of Follow. Any gRPC server can answer it.

import { EventEmitter } from 'node:events'
import { connect, type Socket } from 'node:net'
import { type Address, addressText } from '@samsa/proto/address'
import {
  type FollowerMessageInit,
  type LeaderMessage,
  Replication,
} from '@samsa/proto/grpc/gen/replication'
import { replicationBytesMax } from '@samsa/proto/grpc/options'
import { openingFrames } from './call-protocol.ts'
import { CallSocket, type CallSocketOptions } from './call-socket.ts'
import { clientPreface, headersFrame } from './frames.ts'
import type { ReceiveLimits } from './receiving.ts'

const limits: ReceiveLimits = {
  bufferBytes: 512 * 1024,
  // Holds any message of a leader but those with a larger batch, which are copied once more.
  frameBytesMax: 2 * 1024 * 1024,
  messageBytesMax: replicationBytesMax,
}

/** The first frames of a follower; a leader recognizes the call by them. */
export const followerOpening = Buffer.concat([clientPreface, openingFrames(limits)])

export interface OutgoingCallOptions
  extends Pick<CallSocketOptions<unknown>, 'timers' | 'isTolerated'> {
  /** Makes the TLS handshake; null for plaintext. */
  readonly secure: ((socket: Socket) => Promise<Socket>) | null
}

export interface DirectMethod<Sent, Received> {
  readonly path: string
  readonly limits: ReceiveLimits
  readonly opening: Buffer
  /** Who answers, for error texts. */
  readonly peer: string
  readonly requestSerialize: (message: Sent) => Buffer
  readonly responseDeserialize: (bytes: Buffer) => Received
}

interface Events<Received> {
  data: [message: Received]
  error: [error: Error]
}

/** Emits 'error' when it ends, unless it was cancelled. */
export class DirectCall<Sent, Received> extends EventEmitter<Events<Received>> {
  readonly #method: DirectMethod<Sent, Received>
  readonly #options: OutgoingCallOptions
  readonly #socket: Socket
  #call: CallSocket<Received> | null = null
  /** Messages written before the connection is established. */
  readonly #early: Parameters<CallSocket<Received>['write']>[] = []
  #hasEnded = false

  constructor(
    method: DirectMethod<Sent, Received>,
    address: Address,
    options: OutgoingCallOptions,
  ) {
    super()
    this.#method = method
    this.#options = options
    const socket = connect({ host: address.host, port: address.port, noDelay: true })
    this.#socket = socket
    socket.on('error', (error) => this.#end(error))
    socket.once('connect', () => {
      if (options.secure === null) return this.#start(socket, address)
      options.secure(socket).then(
        (tlsHandshake) => this.#start(tlsHandshake, address),
        (error: Error) => this.#end(error),
      )
    })
  }

  #start(socket: Socket, address: Address): void {
    if (this.#hasEnded) return void socket.destroy()
    const headers = headersFrame({
      ':method': 'POST',
      ':scheme': this.#options.secure === null ? 'http' : 'https',
      ':path': this.#method.path,
      ':authority': addressText(address),
      'content-type': 'application/grpc',
      te: 'trailers',
    })
    const call = new CallSocket(socket, {
      limits: this.#method.limits,
      timers: this.#options.timers,
      isTolerated: this.#options.isTolerated,
      opening: Buffer.concat([this.#method.opening, headers]),
      decode: this.#method.responseDeserialize,
      onMessage: (message) => this.emit('data', message),
      onEnd: (error) => this.#end(error),
    })
    this.#call = call
    for (const message of this.#early.splice(0)) call.write(...message)
    call.startReading()
  }

  write(message: Sent, onSent?: () => void): void {
    if (this.#hasEnded) return
    const bytes = this.#method.requestSerialize(message)
    if (this.#call === null) this.#early.push([[bytes], onSent])
    else this.#call.write([bytes], onSent)
  }

  /** Closes the connection. Idempotent. */
  cancel(): void {
    this.#hasEnded = true
    this.#call?.destroy()
    this.#socket.destroy()
  }

  #end(error: Error | null): void {
    if (this.#hasEnded) return
    this.cancel()
    this.emit('error', error ?? new Error(`the ${this.#method.peer} has ended the call`))
  }
}

const follow = { ...Replication.follow, limits, opening: followerOpening, peer: 'leader' }

export class OutgoingCall extends DirectCall<FollowerMessageInit, LeaderMessage> {
  constructor(address: Address, options: OutgoingCallOptions) {
    super(follow, address, options)
  }
}
