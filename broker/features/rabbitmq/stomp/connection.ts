// One connection of STOMP: its frames one after the other, the log-in, flow control and the end.
// Every error is answered by ERROR and closes the connection. Frames that have arrived are carried
// out even if the client has left: it need not wait for receipts.

import { randomBytes } from 'node:crypto'
import type { Duplex } from 'node:stream'
import type { Logger } from '@samsa/base/logger'
import { encodeFrame, type Frame, StompError } from '@samsa/proto/stomp/frame'
import { FrameParser } from '@samsa/proto/stomp/parser'
import type { Admitted, LogInEnd } from '../../../access/security/admissions.ts'
import type { Peer } from '../../../network/protocol-server.ts'
import { PushConnection } from '../../../network/push-connection.ts'
import type { BrokerServices } from '../../../protocols/shared/services.ts'
import { isTurnOver, nextTurn } from '../../../runtime/turns.ts'
import { MessagingError } from '../errors.ts'
import type { Messaging } from '../messaging.ts'
import type { Session } from '../session/session.ts'
import { shutdownError } from '../session/sessions.ts'
import { Commands } from './commands.ts'
import { handshake, versions } from './handshake.ts'

/** Unprocessed input of a client that has not logged in, which is in no budget: four reads. */
const inputBytesWithoutLogInMax = 256 * 1024

export interface StompOptions {
  readonly services: Pick<
    BrokerServices,
    | 'admissions'
    | 'audit'
    | 'authorizer'
    | 'clock'
    | 'config'
    | 'passwordLogIn'
    | 'timers'
    | 'unread'
  >
  readonly messaging: Pick<Messaging, 'catalog' | 'sessions'>
  readonly logger: Logger
}

export class StompConnection implements Admitted {
  readonly #options: StompOptions
  readonly #peer: Peer
  readonly #stream: Duplex
  readonly #wire: PushConnection
  readonly #parser = new FrameParser()
  #session: Session | null = null
  #commands: Commands | null = null
  /** Whether a frame is being carried out. */
  #isBusy = false
  #hasClientLeft = false
  #isOver = false
  #arrivingBytes = 0
  /** Of the frame that is being carried out, which may wait for room. */
  #busyBytes = 0

  constructor(stream: Duplex, peer: Peer, options: StompOptions) {
    this.#options = options
    this.#peer = peer
    this.#stream = stream
    const handler = {
      onData: (bytes: Buffer) => {
        this.#parser.add(bytes)
        this.#advance()
      },
      onRoom: () => this.#session?.flow.onRoom(),
      isBusy: () => this.#session?.hasUnacked === true,
      onClosed: (fault: Error | null) => {
        this.#hasClientLeft = true
        this.#session?.flow.onLeft()
        if (fault === null) this.#advance()
        else this.#fail(fault)
      },
    }
    this.#wire = new PushConnection(stream, handler, options.services)
  }

  /** Of a WebSocket's message that is not complete yet. */
  onArriving(bytes: number): void {
    this.#arrivingBytes = bytes
    this.#limitInput()
    if (this.#isOver && bytes > inputBytesWithoutLogInMax) this.#wire.destroy()
  }

  drain(): void {
    this.#fail(shutdownError())
  }

  onLogInEnded({ text }: LogInEnd): void {
    this.#fail(new MessagingError('CONNECTION_FORCED', text))
  }

  #advance(): void {
    const { clock } = this.#options.services
    const beganMs = clock.monotonicMs()
    try {
      while (!this.#isOver && !this.#isBusy) {
        const frame = this.#parser.next()
        if (frame === null) break
        this.#start(frame)
      }
    } catch (error) {
      this.#fail(error)
    }
    this.#session?.flow.onBusy(clock.monotonicMs() - beganMs)
    this.#limitInput()
    this.#adjustReading()
    if (this.#hasClientLeft && !this.#isBusy) this.#end()
  }

  #adjustReading(): void {
    if (this.#isBusy || this.#session?.flow.isPaused) this.#wire.pause()
    else this.#wire.resume()
  }

  #start(frame: Frame): void {
    const fail = (error: unknown) => this.#fail(error, frame.headers.get('receipt'))
    const proceed = () => {
      this.#isBusy = false
      this.#advance()
    }
    this.#isBusy = true
    this.#busyBytes = frame.body.length
    try {
      const pending = this.#commands === null ? this.#connect(frame) : this.#commands.run(frame)
      if (pending instanceof Promise) pending.then(proceed, fail)
      else if (isTurnOver()) nextTurn().then(proceed, fail)
      else this.#isBusy = false
    } catch (error) {
      fail(error)
    }
  }

  async #connect(frame: Frame): Promise<void> {
    const { services, messaging } = this.#options
    const { client, admission, heartbeats, response } = await handshake(
      frame,
      this.#peer,
      services.passwordLogIn,
    )
    if (this.#isOver) return
    services.admissions.watch(this, admission)
    const wire = this.#wire
    const session = messaging.sessions.open(client, {
      roomBytes: () => wire.roomBytes,
      isAdmitted: () => wire.unread.admits(),
      onFlow: () => this.#adjustReading(),
      onForced: (error) => this.#fail(error),
    })
    const id = `session-${randomBytes(12).toString('base64url')}`
    this.#session = session
    if (this.#hasClientLeft) session.flow.onLeft()
    this.#commands = new Commands({
      id,
      session,
      wire,
      queueNamed: (name) => messaging.catalog.queue(client.vhost, name),
      fail: (error, receipt) => this.#fail(error, receipt),
      end: () => this.#end(),
    })
    wire.keepAlive(heartbeats)
    wire.send(encodeFrame('CONNECTED', Object.entries({ ...response, session: id })))
  }

  #limitInput(): void {
    const unread = this.#arrivingBytes + this.#stream.readableLength + this.#parser.pendingBytes
    const heldBytes = unread + (this.#isBusy ? this.#busyBytes : 0)
    if (this.#session !== null) this.#session.flow.setArriving(heldBytes)
    else if (heldBytes > inputBytesWithoutLogInMax) {
      this.#fail(new StompError('Frame too large', 'Wait for CONNECTED first'))
    }
  }

  #fail(error: unknown, receipt?: string): void {
    const { title, message } = this.#explained(error)
    const headers = new Map([
      ['message', title],
      ['content-type', 'text/plain'],
      ['version', versions.join(',')],
    ])
    if (receipt !== undefined) headers.set('receipt-id', receipt)
    this.#wire.send(encodeFrame('ERROR', headers, Buffer.from(`${message}\n`)))
    this.#end()
  }

  #explained(error: unknown): StompError {
    if (error instanceof StompError) return error
    if (error instanceof MessagingError) {
      const title = this.#session === null ? 'Bad CONNECT' : error.reply.toLowerCase()
      return new StompError(title, error.message)
    }
    const fields = { error, remoteHost: this.#peer.host }
    this.#options.logger.error(fields, 'a frame failed unexpectedly; its connection was closed')
    return new StompError('Processing error', "See the node's log")
  }

  #end(): void {
    if (this.#isOver) return
    this.#isOver = true
    this.#options.services.admissions.forget(this)
    this.#wire.end()
    // It never rejects.
    void this.#session?.close()
  }
}
