// The frames of one channel number: opening and closing, and their order. While a request waits,
// later frames wait in the channel's backlog, and the other channels go on.

import { type Frame, frameTypes } from '@samsa/proto/amqp/frames'
import type { Message } from '@samsa/proto/amqp/message'
import {
  type Method,
  type MethodInput,
  type MethodName,
  readMethod,
} from '@samsa/proto/amqp/methods'
import { Reader } from '@samsa/proto/wire/reader'
import type { BrokerConfig } from '../../../config/broker-config.ts'
import { isTurnOver, nextTurn } from '../../../runtime/turns.ts'
import { MessagingError, replyCodes } from '../errors.ts'
import type { Session } from '../session/session.ts'
import { Content } from './content.ts'
import { closeFields } from './refusals.ts'
import { Requests, type Send } from './requests.ts'

/** What a frame that waits takes besides its bytes. */
const frameOverheadBytes = 128

/** What a channel needs of its connection. */
export interface ChannelHost {
  readonly session: Session
  config(): BrokerConfig
  send(channel: number, method: MethodInput, message?: Message): void
  /** Changes of the bytes in backlogs, and of those in incomplete messages. */
  addBacklog(bytes: number): void
  addArriving(bytes: number): void
  /** Closes the connection. */
  fail(error: unknown, failed: MethodName | null): void
}

export class AmqpChannel {
  /** Resolves when the backlog is done; null while nothing waits. Never rejects. */
  working: Promise<void> | null = null
  readonly #host: ChannelHost
  readonly #number: number
  readonly #backlog: Frame[] = []
  /** Null unless the channel is open. */
  #requests: Requests | null = null
  /** After an error, until the client agrees. Resolves when channel.close has been sent. */
  #closing: Promise<void> | null = null
  #current: MethodName | null = null
  #content: Content | null = null
  #contentBytes = 0

  constructor(host: ChannelHost, number: number) {
    this.#host = host
    this.#number = number
  }

  /** `isLate`: the connection has had its turn. */
  onFrame(frame: Frame, isLate: boolean): void {
    if (isLate) this.working ??= this.#workAfter(nextTurn())
    if (this.working === null) {
      const request = this.#attempt(frame)
      if (request !== null) this.working = this.#workAfter(request)
      return
    }
    // A view would keep all that the socket read with it.
    this.#backlog.push({ ...frame, payload: Buffer.from(frame.payload) })
    this.#host.addBacklog(frame.payload.length + frameOverheadBytes)
  }

  /** With its connection: does what the client has sent, and confirms it. Never rejects. */
  async finish(): Promise<void> {
    await this.working
    await this.#requests?.close()
  }

  async #workAfter(first: Promise<void>): Promise<void> {
    await first
    while (this.#backlog.length > 0) {
      for (const frame of this.#backlog.splice(0)) {
        if (isTurnOver()) await nextTurn()
        this.#host.addBacklog(-frame.payload.length - frameOverheadBytes)
        const request = this.#attempt(frame)
        if (request !== null) await request
      }
    }
    this.working = null
  }

  #attempt(frame: Frame): Promise<void> | null {
    if (!this.#host.session.isOpen) return null
    try {
      return this.#handle(frame)?.catch((error) => this.#fail(error, this.#current)) ?? null
    } catch (error) {
      this.#fail(error, this.#current)
      return null
    }
  }

  #handle(frame: Frame): Promise<void> | null {
    if (this.#content !== null) return this.#addContent(this.#content, frame)
    this.#current = null
    const method = frame.type === frameTypes.method ? readMethod(new Reader(frame.payload)) : null
    this.#current = method?.name ?? null
    if (this.#closing !== null) {
      const isLast = method?.name === 'channel.close' || method?.name === 'channel.close-ok'
      return isLast ? this.#close(method) : null
    }
    if (method === null) {
      throw new MessagingError(
        'UNEXPECTED_FRAME',
        'expected method frame, got non method frame instead',
      )
    }
    if (method.name === 'channel.open') this.#open()
    // It comes late if both sides have closed at the same time.
    else if (method.name === 'channel.close-ok') return null
    else if (this.#requests === null) throw channelError("expected 'channel.open'")
    else if (method.name === 'basic.publish') this.#content = new Content(method)
    else if (method.name === 'channel.close') return this.#close(method)
    else return this.#requests.handle(method)
    return null
  }

  #addContent(content: Content, frame: Frame): Promise<void> | null {
    const message = content.add(frame, this.#host.config())
    const sizeBytes = this.#contentBytes + frame.payload.length
    if (message !== null) return this.#publish(content, message, sizeBytes)
    this.#contentBytes = sizeBytes
    this.#host.addArriving(frame.payload.length)
    return null
  }

  /** A message that waits for room still counts as arriving, which bounds all of them. */
  #publish(content: Content, message: Message, sizeBytes: number): Promise<void> | null {
    const { flow, isOpen } = this.#host.session
    if (!isOpen || this.#content !== content) return null
    const room = flow.untilRoom()
    if (room !== null)
      return room.then(() => this.#publish(content, message, sizeBytes) ?? undefined)
    this.#dropContent()
    this.#requests?.publish(content.method, message, sizeBytes)
    // The rest of a read can be a thousand messages, each for many queues.
    return flow.isPaused ? flow.resumed() : null
  }

  #dropContent(): void {
    this.#host.addArriving(-this.#contentBytes)
    this.#content = null
    this.#contentBytes = 0
  }

  #open(): void {
    if (this.#requests !== null) throw channelError("second 'channel.open' seen")
    const send: Send = (method, message) => {
      if (this.#requests === requests) this.#host.send(this.#number, method, message)
    }
    const channel = this.#host.session.channel(this.#number, {
      onReturn: (message) => {
        const { exchange, routingKey } = message
        const reply = { replyCode: replyCodes.NO_ROUTE, replyText: 'NO_ROUTE' }
        send({ name: 'basic.return', ...reply, exchange, routingKey }, message)
      },
      onFailed: (error) => this.#fail(error, null),
    })
    const requests = new Requests(channel, send)
    this.#requests = requests
    send({ name: 'channel.open-ok' })
  }

  async #close({ name }: Method): Promise<void> {
    await (this.#closing ?? this.#requests?.close())
    this.#requests = null
    this.#closing = null
    if (name === 'channel.close') this.#host.send(this.#number, { name: 'channel.close-ok' })
  }

  #fail(error: unknown, failed: MethodName | null): void {
    if (!(error instanceof MessagingError) || error.closesConnection) {
      return this.#host.fail(error, failed)
    }
    this.#dropContent()
    this.#closing ??= this.#refuse({ name: 'channel.close', ...closeFields(error, failed) })
  }

  async #refuse(close: MethodInput): Promise<void> {
    await this.#requests?.close()
    this.#requests = null
    this.#host.send(this.#number, close)
  }
}

function channelError(reason: string): MessagingError {
  return new MessagingError('CHANNEL_ERROR', reason)
}
