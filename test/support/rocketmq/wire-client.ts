// Sends any command of RocketMQ's remoting protocol, for what real clients hide or cannot be made
// to do. It shares the broker's codec of frames, so it proves nothing about that.

import { once } from 'node:events'
import { connect, type Socket } from 'node:net'
import { signatureOf } from '@samsa/broker/features/rocketmq/remoting/server'
import { type RequestName, requestCodes, responseCodes } from '@samsa/proto/rocketmq/codes'
import { type Command, encodeHead, type Fields, flags } from '@samsa/proto/rocketmq/command'
import { decodeProperties, encodeProperties } from '@samsa/proto/rocketmq/message'
import { CommandParser } from '@samsa/proto/rocketmq/parser'
import { waitFor } from '../conformance/wait.ts'

export interface Response {
  readonly code: string
  readonly remark: string
  readonly fields: Record<string, string>
  readonly body: Buffer
}

export interface Keys {
  readonly accessKey: string
  readonly secretKey: string
}

type Body = Buffer | string | object

const codeNames = new Map<number, string>(
  Object.entries(responseCodes).map(([name, code]) => [code, name]),
)

/** In the form that all clients give it. */
const messageId = () => crypto.randomUUID().replaceAll('-', '').toUpperCase()

export class WireClient {
  /** Its requests name Go as their language, not Java. */
  isOfGo = false
  /** The requests that the broker has sent. Those that want a response get a success. */
  readonly received: Command[] = []
  readonly socket: Socket
  readonly #keys: Keys | undefined
  readonly #waiting = new Map<number, PromiseWithResolvers<Response>>()
  #opaque = 0

  /** `address` is a port on loopback, or HOST:PORT. */
  static async connect(address: number | string, keys?: Keys): Promise<WireClient> {
    const [port, host = '127.0.0.1'] = String(address).split(':').toReversed()
    const socket = connect({ port: Number(port), host, noDelay: true })
    await once(socket, 'connect')
    return new WireClient(socket, keys)
  }

  private constructor(socket: Socket, keys: Keys | undefined) {
    const parser = new CommandParser()
    this.socket = socket
    this.#keys = keys
    socket.on('data', (bytes: Buffer) => {
      parser.add(bytes)
      for (let next = parser.next(); next !== null; next = parser.next()) this.#take(next)
    })
    socket.on('error', () => {})
    socket.on('close', () => {
      for (const { reject } of this.#waiting.values()) reject(new Error('the connection closed'))
    })
  }

  #take(command: Command): void {
    const { code, opaque, flag, format, remark, fields, body } = command
    if ((flag & flags.response) === 0) {
      this.received.push(command)
      if (flag === 0) this.socket.write(encodeHead({ code: 0, opaque, flag: 1, format }))
      return
    }
    const name = codeNames.get(code) ?? String(code)
    this.#waiting
      .get(opaque)
      ?.resolve({ code: name, remark, fields: Object.fromEntries(fields), body })
    this.#waiting.delete(opaque)
  }

  request(name: RequestName | number, fields: Fields = {}, body: Body = ''): Promise<Response> {
    if (this.socket.closed) return Promise.reject(new Error('the connection closed'))
    const waiting = Promise.withResolvers<Response>()
    this.#waiting.set(this.#write(name, fields, body, 0), waiting)
    return waiting.promise
  }

  /** Throws unless the response is a success. */
  async call(name: RequestName, fields: Fields = {}, body: Body = ''): Promise<Response> {
    return succeeded(await this.request(name, fields, body))
  }

  oneWay(name: RequestName, fields: Fields = {}, body: Body = ''): void {
    this.#write(name, fields, body, flags.oneWay)
  }

  #write(name: RequestName | number, given: Fields, content: Body, flag: number): number {
    const isJson = typeof content === 'object' && !Buffer.isBuffer(content)
    const body = Buffer.from(isJson ? JSON.stringify(content) : content)
    const fields = { ...given, AccessKey: this.#keys?.accessKey, Signature: undefined as unknown }
    if (this.#keys !== undefined) {
      const texts = Object.entries(fields).flatMap(([key, value]) =>
        value === undefined ? [] : [[key, String(value as number)] as const],
      )
      fields.Signature = signatureOf({ fields: new Map(texts), body }, this.#keys.secretKey)
    }
    const [code, opaque] = [typeof name === 'number' ? name : requestCodes[name], ++this.#opaque]
    const head = encodeHead({ code, opaque, flag, format: 'json', fields: fields as Fields, body })
    if (this.isOfGo) head.write('"GO"  ', head.indexOf('"JAVA"'))
    this.socket.write(Buffer.concat([head, body]))
    return opaque
  }

  /** To the queue 0, unless `fields` have another `queueId`. */
  send(topic: string, body: Body, properties: Record<string, string> = {}, fields: Fields = {}) {
    const all = new Map(Object.entries({ UNIQ_KEY: messageId(), ...properties }))
    const usual = { producerGroup: 'producers', defaultTopicQueueNums: 2, queueId: 0 }
    const own = { topic, bornTimestamp: Date.now(), properties: encodeProperties(all) }
    return this.request('SEND_MESSAGE', { ...usual, ...own, ...fields }, body)
  }

  /** Does not wait, unless `fields` have a `suspendTimeoutMillis`. */
  async pull(topic: string, queueOffset: number, fields: Fields = {}) {
    const sysFlag = 4 | (fields.suspendTimeoutMillis ? 2 : 0) | (fields.commitOffset ? 1 : 0)
    const usual = { consumerGroup: 'group', queueId: 0, maxMsgNums: 32, subscription: '*', sysFlag }
    const response = await this.request('PULL_MESSAGE', { ...usual, topic, queueOffset, ...fields })
    const messages = decodeStored(response.body)
    return { ...response, messages, next: Number(response.fields.nextBeginOffset) }
  }

  /** Pulls until it has so many messages. */
  async messages(topic: string, count: number, fields: Fields = {}): Promise<Message[]> {
    const messages: Message[] = []
    for (let offset = 0; messages.length < count;) {
      const pulled = await this.pull(topic, offset, { suspendTimeoutMillis: 30_000, ...fields })
      if (pulled.code !== 'PULL_RETRY_IMMEDIATELY') succeeded(pulled)
      messages.push(...pulled.messages)
      offset = pulled.next
    }
    return messages
  }

  /** From all queues. Does not wait, unless `fields` have a `pollTime`. */
  async pop(topic: string, consumerGroup: string, fields: Fields = {}) {
    const usual = {
      queueId: -1,
      maxMsgNums: 32,
      invisibleTime: 3_600_000,
      pollTime: 0,
      initMode: 1,
    }
    const response = await this.request('POP_MESSAGE', {
      ...usual,
      topic,
      consumerGroup,
      ...fields,
    })
    return { ...response, messages: decodeStored(response.body) }
  }

  /** Several messages go as a batch. */
  ack(group: string, ...messages: Message[]): Promise<Response> {
    const [first, second] = messages
    if (first && !second) return this.request('ACK_MESSAGE', popped(group, first))
    const acks = messages.map(({ topic: t, queueId: q, offset: so, properties }) => {
      return { c: group, t, q, so, rq: Number(properties.POP_CK?.split(' ')[3]), b: 'AQ==' }
    })
    return this.request('BATCH_ACK_MESSAGE', {}, { acks })
  }

  hide(group: string, message: Message, invisibleTime: number): Promise<Response> {
    return this.request('CHANGE_MESSAGE_INVISIBLETIME', {
      ...popped(group, message),
      invisibleTime,
    })
  }

  /** Announces a push consumer of the group, with the topics' tags or SQL92. */
  heartbeat(clientID: string, groupName: string, topics: Record<string, string>, type = 'TAG') {
    const subscriptionDataSet = Object.entries(topics).map(([topic, subString]) => {
      return { topic, subString, expressionType: type, subVersion: 1 }
    })
    const consumerDataSet = [{ groupName, messageModel: 'CLUSTERING', subscriptionDataSet }]
    return this.request('HEART_BEAT', {}, { clientID, producerDataSet: [], consumerDataSet })
  }

  /** Waits for a request of the broker, and takes it from `received`. */
  async next(name: RequestName): Promise<Command> {
    const find = () => this.received.find(({ code }) => code === requestCodes[name])
    const command = await waitFor(find, { what: name, timeoutMs: 60_000 })
    this.received.splice(this.received.indexOf(command), 1)
    return command
  }

  close(): void {
    this.socket.destroy()
  }
}

function popped(consumerGroup: string, { topic, queueId, offset, properties }: Message): Fields {
  return { consumerGroup, topic, queueId, offset, extraInfo: properties.POP_CK }
}

export function succeeded<T extends Response>(response: T): T {
  if (response.code === 'SUCCESS') return response
  throw new Error(`${response.code}: ${response.remark}`)
}

/** What a client takes from the id in the response to a send. */
export function locatorIn({ fields }: Response): bigint {
  return BigInt(`0x${fields.msgId?.slice(-16)}`)
}

export type Message = ReturnType<typeof decodeStored>[number]

export function decodeStored(bytes: Buffer) {
  const messages = []
  for (let start = 0; start < bytes.length; start += bytes.readInt32BE(start)) {
    let at = start + 12
    const take = (count: number) => bytes.subarray(at, (at += count))
    const [int, long] = [() => take(4).readInt32BE(), () => take(8).readBigInt64BE()]
    const place = { queueId: int(), flag: int(), offset: Number(long()), locator: long() }
    const sysFlag = int()
    const born = { bornTimestamp: Number(long()), bornHost: take(sysFlag & 0x10 ? 20 : 8) }
    const store = { storeTimestamp: Number(long()), storeHost: take(sysFlag & 0x20 ? 20 : 8) }
    const reconsumeTimes = int()
    long()
    const body = take(int())
    const lengthBytes = bytes.readInt32BE(start + 4) === -626_843_481 ? 1 : 2
    const topic = take(take(lengthBytes).readUIntBE(0, lengthBytes)).toString()
    const properties = Object.fromEntries(decodeProperties(take(take(2).readInt16BE()).toString()))
    const text = body.toString()
    messages.push({
      ...place,
      ...born,
      ...store,
      sysFlag,
      reconsumeTimes,
      topic,
      properties,
      body,
      text,
    })
  }
  return messages
}
