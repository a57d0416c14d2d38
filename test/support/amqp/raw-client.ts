// An AMQP client that sends any frames in any order, and shows all that it receives.

import { connect, type Socket } from 'node:net'
import { tableFromJson } from '@samsa/proto/amqp/field-values'
import {
  bodyBytesIn,
  type Frame,
  FrameReader,
  frameTypes,
  messageFrames,
  methodFrame,
  propertiesIn,
  protocolHeader,
} from '@samsa/proto/amqp/frames'
import { frameBytesMax } from '@samsa/proto/amqp/limits'
import type { Properties } from '@samsa/proto/amqp/message'
import {
  type Method,
  type MethodInput,
  type MethodName,
  readMethod,
} from '@samsa/proto/amqp/methods'
import { Reader } from '@samsa/proto/wire/reader'

interface Content {
  readonly properties?: Properties
  readonly body?: Buffer
}

const withContent: readonly MethodName[] = ['basic.deliver', 'basic.get-ok', 'basic.return']

/** To the default exchange. */
export function publishFrames(
  routingKey: string,
  body: string | Buffer,
  properties: Properties = {},
  channel = 1,
): Buffer {
  const message = { properties, body: Buffer.from(body) }
  return messageFrames({ channel, frameBytesMax }, { name: 'basic.publish', routingKey }, message)
}

export class RawClient {
  readonly socket: Socket
  readonly #frames = new FrameReader()
  readonly #chunks: AsyncIterator<Buffer>

  /** It reads only within `next`. */
  constructor(port: number) {
    this.socket = connect({ port, host: '127.0.0.1', noDelay: true })
    this.#chunks = this.socket[Symbol.asyncIterator]()
    this.#frames.payloadBytesMax = frameBytesMax
    this.send(protocolHeader)
  }

  /** Logs in as guest. */
  async logIn(properties = {}): Promise<void> {
    await this.expect('connection.start')
    const capabilities = { consumer_cancel_notify: true, 'connection.blocked': true }
    const clientProperties = tableFromJson({ capabilities, ...properties })
    const response = Buffer.from('\0guest\0guest')
    this.send({ name: 'connection.start-ok', mechanism: 'PLAIN', response, clientProperties })
    await this.expect('connection.tune')
  }

  /** Logs in, and opens channel 1. */
  async open(properties = {}): Promise<this> {
    await this.logIn(properties)
    this.send({ name: 'connection.tune-ok' })
    await this.call({ name: 'connection.open', virtualHost: '/' })
    await this.call({ name: 'channel.open' })
    return this
  }

  /** In one write. Methods go to channel 1, or to 0 if they belong to the connection. */
  send(...parts: readonly (MethodInput | Buffer)[]): void {
    const frames = parts.map((part) =>
      'name' in part ? methodFrame(part.name.startsWith('connection.') ? 0 : 1, part) : part,
    )
    this.socket.write(Buffer.concat(frames))
  }

  call<Name extends MethodName>(method: MethodInput & { readonly name: Name }) {
    this.send(method)
    return this.expect(`${method.name}-ok` as Extract<MethodName, `${Name}-ok`>)
  }

  async expect<Name extends MethodName>(name: Name): Promise<Method<Name> & Content> {
    const method = await this.next()
    if (method.name === name) return method as object as Method<Name>
    throw new Error(
      `expected ${name}, got ${'replyText' in method ? method.replyText : method.name}`,
    )
  }

  async next(): Promise<Method & Content> {
    const method = readMethod(new Reader((await this.#frame()).payload))
    if (!withContent.includes(method.name)) return method
    const { payload: header } = await this.#frame()
    const parts = []
    for (let left = bodyBytesIn(header); left > 0;) {
      const { payload } = await this.#frame()
      parts.push(payload)
      left -= payload.length
    }
    return { ...method, properties: propertiesIn(header), body: Buffer.concat(parts) }
  }

  async #frame(): Promise<Frame> {
    for (;;) {
      const frame = this.#frames.next()
      if (frame?.type === frameTypes.heartbeat) continue
      if (frame !== null) return frame
      const chunk = await this.#chunks.next()
      if (chunk.done === true) throw new Error('the server has closed the socket')
      this.#frames.push(chunk.value)
    }
  }
}
