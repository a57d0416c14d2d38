// Puts a published message together from its header frame and its body frames. Memory grows with
// what arrives, not with the announced size.

import { bodyBytesIn, type Frame, frameTypes, propertiesIn } from '@samsa/proto/amqp/frames'
import type { Message } from '@samsa/proto/amqp/message'
import type { Method } from '@samsa/proto/amqp/methods'
import { AmqpWriter } from '@samsa/proto/amqp/writer'
import type { BrokerConfig } from '../../../config/broker-config.ts'
import { MessagingError } from '../errors.ts'
import { checkBodySize } from '../session/publishes.ts'

export class Content {
  readonly method: Method<'basic.publish'>
  /** Decoded last, because a table takes many times its bytes. */
  #header: Buffer | null = null
  #bodyBytes = 0
  #parts: AmqpWriter | null = null

  constructor(method: Method<'basic.publish'>) {
    this.method = method
  }

  /** Returns the message with its last frame. */
  add({ type, payload }: Frame, config: BrokerConfig): Message | null {
    const part = this.#header === null ? 'header' : 'body'
    if (type !== frameTypes[part]) {
      const reason = `expected content ${part} for class 60, got non content ${part} frame instead`
      throw new MessagingError('UNEXPECTED_FRAME', reason)
    }
    if (this.#header === null) {
      this.#bodyBytes = bodyBytesIn(payload)
      checkBodySize(this.#bodyBytes, config)
      // A view would keep all that the socket read with it.
      this.#header = Buffer.from(payload)
      return this.#bodyBytes === 0 ? this.#message(this.#header, Buffer.alloc(0)) : null
    }
    if (this.#parts === null && payload.length === this.#bodyBytes) {
      return this.#message(this.#header, payload)
    }
    this.#parts ??= new AmqpWriter(payload.length)
    this.#parts.bytes(payload)
    if (this.#parts.size < this.#bodyBytes) return null
    if (this.#parts.size > this.#bodyBytes) {
      throw new MessagingError('FRAME_ERROR', 'a body is larger than its content header says')
    }
    return this.#message(this.#header, this.#parts.toBuffer())
  }

  #message(header: Buffer, body: Buffer): Message {
    const { exchange, routingKey } = this.method
    return { exchange, routingKey, properties: propertiesIn(header), body }
  }
}
