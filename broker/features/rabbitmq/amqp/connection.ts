// An AMQP 0-9-1 connection: its states from the protocol header to the close, and the frames of
// channel 0. Whatever a client sends, only its own connection fails.

import type { Duplex } from 'node:stream'
import type { Logger } from '@samsa/base/logger'
import { withTimeout } from '@samsa/base/with-timeout'
import { tableToJson } from '@samsa/proto/amqp/field-values'
import {
  type Frame,
  FrameReader,
  frameTypes,
  heartbeatFrame,
  messageFrames,
  methodFrame,
  protocolHeader,
} from '@samsa/proto/amqp/frames'
import type { Message } from '@samsa/proto/amqp/message'
import {
  type Method,
  type MethodInput,
  type MethodName,
  readMethod,
} from '@samsa/proto/amqp/methods'
import { DecodeError } from '@samsa/proto/wire/errors'
import { Reader } from '@samsa/proto/wire/reader'
import type { Admitted, LogInEnd } from '../../../access/security/admissions.ts'
import type { Peer } from '../../../network/protocol-server.ts'
import { PushConnection } from '../../../network/push-connection.ts'
import type { BrokerServices } from '../../../protocols/shared/services.ts'
import { isTurnOver } from '../../../runtime/turns.ts'
import { MessagingError } from '../errors.ts'
import type { Session } from '../session/session.ts'
import type { Sessions } from '../session/sessions.ts'
import type { Client } from '../session/types.ts'
import { AmqpChannel, type ChannelHost } from './channel.ts'
import {
  accepted,
  agreedTuning,
  announces,
  logIn,
  proposedTuning,
  startMethod,
} from './handshake.ts'
import { closeFields } from './refusals.ts'

/** The method, header and body of a small message: so many of a read never wait for a turn. */
const framesOfMessage = 3

/** A connection is not read while this much waits behind the requests of its channels. */
const backlogBytesMax = 256 * 1024
/** The wait for a client's close-ok, and for the frames that a lost client left in a backlog. */
const closeMaxMs = 5000

export interface AmqpOptions {
  readonly services: Pick<
    BrokerServices,
    'admissions' | 'passwordLogIn' | 'config' | 'metadata' | 'clock' | 'timers' | 'unread'
  >
  readonly sessions: Sessions
  readonly logger: Logger
  readonly version: string
}

type User = Pick<Client, 'user' | 'principal' | 'mechanism' | 'properties'>

type State =
  | { readonly kind: 'greeting'; readonly received: Buffer }
  | { readonly kind: 'starting' | 'logging in' }
  | { readonly kind: 'tuning' | 'opening'; readonly user: User }
  | { readonly kind: 'running'; readonly host: ChannelHost }
  /** `finishing`: the client has closed, and its work is completed. `failed`: the server has. */
  | { readonly kind: 'finishing' | 'failed' }

export class AmqpConnection implements Admitted {
  readonly #options: AmqpOptions
  readonly #peer: Peer
  readonly #socket: PushConnection
  readonly #frames = new FrameReader()
  readonly #channels = new Map<number, AmqpChannel>()
  #state: State = { kind: 'greeting', received: Buffer.alloc(0) }
  #session: Session | null = null
  /** Set if the log-in has a time limit. */
  #expiringUser: string | null = null
  #isRenewing = false
  #tuning = proposedTuning
  #takesCancel = false
  #takesBlocked = false
  #isBlocked = false
  #backlogBytes = 0
  #arrivingBytes = 0
  #closeTimer: { cancel(): void } | undefined

  constructor(stream: Duplex, peer: Peer, options: AmqpOptions) {
    this.#options = options
    this.#peer = peer
    const handler = {
      onData: (bytes: Buffer) => this.#read(bytes),
      onRoom: () => this.#session?.flow.onRoom(),
      isBusy: () => this.#session?.hasUnacked === true,
      // Never rejects.
      onClosed: (fault: Error | null) => void this.#onLost(fault),
    }
    this.#socket = new PushConnection(stream, handler, options.services)
  }

  /** Tells the client why, and closes when it has agreed. */
  fail(error: unknown, failed: MethodName | null = null): void {
    const refusal = this.#refusalOf(error)
    if (this.#state.kind === 'failed') return
    if (this.#state.kind === 'greeting') return this.#socket.end()
    this.#options.logger.debug(
      { ...this.#peer, reason: refusal.message },
      'closing an AMQP connection',
    )
    this.#send(0, { name: 'connection.close', ...closeFields(refusal, failed) })
    this.#state = { kind: 'failed' }
    // Never rejects.
    void this.#session?.close()
    this.#adjustReading()
    this.#closeTimer = this.#options.services.timers.schedule(closeMaxMs, () => this.#socket.end())
  }

  onLogInEnded({ text }: LogInEnd): void {
    this.fail(new MessagingError('CONNECTION_FORCED', text))
  }

  #refusalOf(error: unknown): MessagingError {
    if (error instanceof MessagingError) return error
    if (error instanceof DecodeError) return new MessagingError('FRAME_ERROR', error.message)
    this.#options.logger.error({ error, ...this.#peer }, 'an AMQP request failed')
    return new MessagingError('INTERNAL_ERROR', "see the node's log")
  }

  #read(bytes: Buffer): void {
    const { clock } = this.#options.services
    const beganMs = clock.monotonicMs()
    const state = this.#state
    const rest =
      state.kind === 'greeting'
        ? this.#readProtocolHeader(Buffer.concat([state.received, bytes]))
        : bytes
    if (rest === null) return
    this.#frames.push(rest)
    let count = 0
    try {
      for (let frame = this.#frames.next(); frame !== null; frame = this.#frames.next()) {
        if (frame.channel === 0) this.#onOwnFrame(frame)
        else this.#channelOf(frame)?.onFrame(frame, ++count > framesOfMessage && isTurnOver())
      }
    } catch (error) {
      this.fail(error)
      // The start of the next frame is not known, so a close-ok could not be found.
      this.#socket.end()
    }
    this.#session?.flow.onBusy(clock.monotonicMs() - beganMs)
  }

  /** Returns what follows a right protocol header. */
  #readProtocolHeader(received: Buffer): Buffer | null {
    const { services, version } = this.#options
    this.#state = { kind: 'greeting', received }
    if (received.length < protocolHeader.length) return null
    if (!received.subarray(0, protocolHeader.length).equals(protocolHeader)) {
      this.#socket.send(protocolHeader)
      this.#socket.end()
      return null
    }
    const { clusterId } = services.metadata()
    const takesCertificate = services.passwordLogIn.takesCertificate(this.#peer)
    this.#state = { kind: 'starting' }
    this.#send(0, startMethod({ version, clusterId, takesCertificate }))
    return received.subarray(protocolHeader.length)
  }

  /** Null: the frame is discarded. */
  #channelOf({ channel: number, type }: Frame): AmqpChannel | null {
    const state = this.#state
    if (state.kind === 'finishing' || state.kind === 'failed') return null
    if (state.kind !== 'running' || type === frameTypes.heartbeat) {
      throw new MessagingError('UNEXPECTED_FRAME', `type ${type} on channel ${number}`)
    }
    const known = this.#channels.get(number)
    if (known !== undefined) return known
    const { channelMax } = this.#tuning
    if (number > channelMax) {
      const reason = `channel ${number} is above the negotiated channel_max (${channelMax})`
      throw new MessagingError('NOT_ALLOWED', reason)
    }
    const channel = new AmqpChannel(state.host, number)
    this.#channels.set(number, channel)
    return channel
  }

  #onOwnFrame({ type, payload }: Frame): void {
    if (type === frameTypes.heartbeat || this.#state.kind === 'finishing') return
    if (type !== frameTypes.method) {
      throw new MessagingError('UNEXPECTED_FRAME', `type ${type} on channel 0`)
    }
    const method = readMethod(new Reader(payload))
    try {
      this.#onMethod(method)?.catch((error) => this.fail(error))
    } catch (error) {
      this.fail(error, method.name)
    }
  }

  #onMethod(method: Method): Promise<void> | null {
    const state = this.#state
    if (method.name === 'connection.close') return this.#close()
    if (state.kind === 'starting' && method.name === 'connection.start-ok')
      return this.#logIn(method)
    if (state.kind === 'tuning' && method.name === 'connection.tune-ok') {
      this.#tuning = agreedTuning(method)
      this.#frames.payloadBytesMax = this.#tuning.frameMax
      this.#state = { kind: 'opening', user: state.user }
    } else if (state.kind === 'opening' && method.name === 'connection.open') {
      this.#open(state.user, method.virtualHost)
    } else if (state.kind === 'running' && method.name === 'connection.update-secret') {
      return this.#renew(state, method.newSecret)
    } else if (state.kind !== 'failed') {
      const reason = `unexpected method in connection state ${state.kind}`
      throw new MessagingError('CHANNEL_ERROR', reason)
    } else if (method.name === 'connection.close-ok') this.#socket.end()
    return null
  }

  async #logIn(method: Method<'connection.start-ok'>): Promise<void> {
    const state: State = { kind: 'logging in' }
    this.#state = state
    const { user, principal, admission } = await logIn(
      this.#options.services.passwordLogIn,
      this.#peer,
      method,
    )
    if (this.#state !== state) return
    this.#options.services.admissions.watch(this, admission)
    if (admission.sessionMs) this.#expiringUser = user
    const { mechanism, clientProperties } = method
    const properties = tableToJson(clientProperties)
    this.#takesCancel = announces(method, 'consumer_cancel_notify')
    this.#takesBlocked = announces(method, 'connection.blocked')
    this.#state = { kind: 'tuning', user: { user, principal, mechanism, properties } }
    this.#send(0, { name: 'connection.tune', ...proposedTuning })
  }

  /** A session without an end has nothing to renew, so any secret will do, as in RabbitMQ. */
  async #renew(state: State, secret: Buffer): Promise<void> {
    const { admissions, passwordLogIn } = this.#options.services
    const user = this.#expiringUser
    if (this.#isRenewing) throw new MessagingError('NOT_ALLOWED', 'wait for update-secret-ok')
    if (user !== null) {
      this.#isRenewing = true
      const credentials = { mechanism: 'PLAIN', user, password: secret.toString() }
      const { admission } = accepted(
        await passwordLogIn.byPassword(this.#peer, credentials),
        'PLAIN',
      )
      this.#isRenewing = false
      if (this.#state !== state) return
      admissions.watch(this, admission)
    }
    this.#send(0, { name: 'connection.update-secret-ok' })
  }

  #open(user: User, vhost: string): void {
    const { sessions, services } = this.#options
    const heartbeatSeconds = this.#tuning.heartbeat
    const client = { ...user, protocol: 'AMQP 0-9-1', peer: this.#peer, vhost, heartbeatSeconds }
    const session = sessions.open(client, {
      roomBytes: () => this.#socket.roomBytes,
      isAdmitted: () => this.#socket.unread.admits(),
      onFlow: () => this.#onFlow(),
      onForced: (error) => this.fail(error),
    })
    const host: ChannelHost = {
      session,
      config: () => services.config(),
      send: (channel, method, message) => this.#send(channel, method, message),
      fail: (error, failed) => this.fail(error, failed),
      addBacklog: (bytes) => {
        this.#backlogBytes += bytes
        this.#adjustReading()
      },
      addArriving: (bytes) => {
        this.#arrivingBytes += bytes
        session.flow.setArriving(this.#arrivingBytes)
      },
    }
    this.#session = session
    this.#state = { kind: 'running', host }
    const everyMs = heartbeatSeconds * 1000
    this.#socket.keepAlive({ frame: heartbeatFrame, sendMs: everyMs / 2, silenceMs: everyMs * 2 })
    this.#send(0, { name: 'connection.open-ok' })
  }

  #send(channel: number, method: MethodInput, message?: Message): void {
    if (this.#state.kind === 'failed') return
    if (method.name === 'basic.cancel' && !this.#takesCancel) return
    const bytes =
      message === undefined
        ? methodFrame(channel, method)
        : messageFrames({ channel, frameBytesMax: this.#tuning.frameMax }, method, message)
    if (method.name === 'basic.deliver') this.#socket.push(bytes)
    else this.#socket.send(bytes)
  }

  #onFlow(): void {
    this.#adjustReading()
    const reason = this.#session?.flow.blockedBy ?? null
    if (!this.#takesBlocked || this.#isBlocked === (reason !== null)) return
    this.#isBlocked = reason !== null
    if (reason === null) this.#send(0, { name: 'connection.unblocked' })
    else this.#send(0, { name: 'connection.blocked', reason })
  }

  #adjustReading(): void {
    const mustWait = this.#session?.flow.isPaused || this.#backlogBytes > backlogBytesMax
    if (mustWait && this.#state.kind === 'running') this.#socket.pause()
    else this.#socket.resume()
  }

  async #close(): Promise<void> {
    if (this.#state.kind !== 'failed') {
      this.#state = { kind: 'finishing' }
      await Promise.all([...this.#channels.values()].map((channel) => channel.finish()))
      await this.#session?.close()
    }
    this.#socket.send(methodFrame(0, { name: 'connection.close-ok' }))
    this.#socket.end()
  }

  /** Publishes and acknowledgements that have arrived count, also without a proper close. */
  async #onLost(fault: Error | null): Promise<void> {
    if (fault !== null) this.fail(fault)
    this.#state = { kind: 'failed' }
    this.#closeTimer?.cancel()
    this.#options.services.admissions.forget(this)
    // A message that waits for room is in no backlog.
    const hasWork = this.#backlogBytes > 0 || this.#session?.flow.isPaused === true
    this.#session?.flow.onLeft()
    const backlogs = [...this.#channels.values()].flatMap(({ working }) => working ?? [])
    if (hasWork) await withTimeout(Promise.all(backlogs), closeMaxMs, this.#options.services.timers)
    await this.#session?.close()
  }
}
