// Raw calls of RocketMQ's gRPC protocol, for what its clients hide or never send.

import { createHmac } from 'node:crypto'
import { type ChannelCredentials, Client, credentials, Metadata } from '@grpc/grpc-js'
import {
  Code,
  type Message,
  MessagingService,
  type ReceiveMessageRequestInit,
  type ReceiveMessageResponse,
  type SettingsInit,
  type Status,
  type SystemPropertiesInit,
} from '@samsa/proto/grpc/gen/rocketmq'
import type { Method } from '@samsa/proto/grpc/service'
import type { Keys } from '../wire-client.ts'

type Service = typeof MessagingService
type RequestOf<Name extends keyof Service> = Parameters<Service[Name]['requestSerialize']>[0]
type ResponseOf<Name extends keyof Service> = ReturnType<Service[Name]['responseDeserialize']>

export interface Delivered {
  readonly topic: string
  readonly group: string
  readonly text: string
  readonly handle: string
  readonly attempt: number
  readonly message: Message
}

const codeNames = new Map<number, string>(Object.entries(Code).map(([name, code]) => [code, name]))
const asItIs = (bytes: Buffer) => bytes

function shown(status: Status | null) {
  return { code: codeNames.get(status?.code ?? 0), remark: status?.message ?? '' }
}

export class GrpcWireClient {
  readonly client: Client
  readonly metadata = new Metadata()
  timeoutMs = Infinity

  /** `address` is a port on loopback, or HOST:PORT. Each client has a connection of its own. */
  constructor(address: number | string, keys?: Keys, tls?: ChannelCredentials) {
    const target = typeof address === 'number' ? `127.0.0.1:${address}` : address
    const options = { 'grpc.use_local_subchannel_pool': 1, 'grpc.max_receive_message_length': -1 }
    this.client = new Client(target, tls ?? credentials.createInsecure(), options)
    this.metadata.set('x-mq-client-id', crypto.randomUUID())
    if (keys === undefined) return
    const time = '20300101T000000Z'
    const signature = createHmac('sha1', keys.secretKey).update(time).digest('hex').toUpperCase()
    const signed = `SignedHeaders=x-mq-date-time, Signature=${signature}`
    this.metadata.set('x-mq-date-time', time)
    this.metadata.set('authorization', `MQv2-HMAC-SHA1 Credential=${keys.accessKey}, ${signed}`)
  }

  /** All responses to a single request. Rejects if gRPC's own status is an error. */
  raw(path: string, request: Buffer): Promise<Buffer[]> {
    const responses = this.client.makeServerStreamRequest(
      path,
      asItIs,
      asItIs,
      request,
      this.metadata,
      { deadline: Date.now() + this.timeoutMs },
    )
    return responses.toArray()
  }

  async #all<Init, Response>(method: Method<Init, unknown, never, Response>, request: Init) {
    const responses = await this.raw(method.path, method.requestSerialize(request))
    return responses.map((bytes) => method.responseDeserialize(bytes))
  }

  async call<Name extends keyof Service>(name: Name, request: RequestOf<Name>) {
    const [response] = await this.#all(MessagingService[name] as never, request)
    const whole = response as ResponseOf<Name>
    return { ...whole, ...shown(whole.status) }
  }

  route(name: string, resourceNamespace = '') {
    const endpoints = { scheme: 3, addresses: [{ host: 'given.example', port: 1 }] }
    return this.call('queryRoute', { topic: { name, resourceNamespace }, endpoints })
  }

  /** Sends a client's settings. Rejects if the stream ends without an answer. */
  settings(settings: SettingsInit) {
    const { path, requestSerialize, responseDeserialize } = MessagingService.telemetry
    const stream = this.client.makeBidiStreamRequest(
      path,
      requestSerialize,
      responseDeserialize,
      this.metadata,
    )
    stream.end({ settings })
    return new Promise<ReturnType<typeof shown>>((resolve, reject) => {
      stream.on('data', ({ status }) => resolve(shown(status))).on('error', reject)
    })
  }

  /** Starts as a producer of the topic, which creates it if it is missing. */
  async create(name: string, resourceNamespace = '') {
    const route = await this.route(name, resourceNamespace)
    if (route.code === 'OK')
      await this.settings({ publishing: { topics: [{ name, resourceNamespace }] } })
    return route
  }

  send(name: string, body: string | Buffer, system: SystemPropertiesInit = {}) {
    const systemProperties = { messageId: crypto.randomUUID(), ...system }
    const message = { topic: { name }, body: Buffer.from(body), systemProperties }
    return this.call('sendMessage', { messages: [message] })
  }

  /** Waits for no message, unless `fields` have a `longPollingTimeout`. */
  async receive(topic: string, group: string, fields: ReceiveMessageRequestInit = {}) {
    const responses: ReceiveMessageResponse[] = await this.#all(MessagingService.receiveMessage, {
      group: { name: group },
      messageQueue: { topic: { name: topic } },
      batchSize: 32,
      invisibleDuration: { seconds: 36_000 },
      longPollingTimeout: {},
      ...fields,
    })
    const messages = responses.flatMap(({ message }): Delivered[] => {
      if (message === null) return []
      const { receiptHandle, deliveryAttempt } = message.systemProperties ?? {}
      const [handle, attempt] = [receiptHandle ?? '', deliveryAttempt ?? 0]
      return [{ topic, group, text: message.body.toString(), handle, attempt, message }]
    })
    return { ...shown(responses[0]?.status ?? null), messages }
  }

  /** Receives until it has so many messages. */
  async take(topic: string, group: string, count: number, fields: ReceiveMessageRequestInit = {}) {
    const all: Delivered[] = []
    while (all.length < count) {
      const asked = {
        batchSize: count - all.length,
        longPollingTimeout: { seconds: 20 },
        ...fields,
      }
      const { code, remark, messages } = await this.receive(topic, group, asked)
      if (code !== 'OK' && code !== 'MESSAGE_NOT_FOUND') throw new Error(`${code}: ${remark}`)
      all.push(...messages)
    }
    return all as [Delivered, Delivered, ...Delivered[]]
  }

  async ack(...all: Delivered[]) {
    const entries = all.map(({ handle }) => ({ receiptHandle: handle }))
    return (await this.call('ackMessage', { ...named(all[0] as Delivered), entries })).code
  }

  async hide(one: Delivered, seconds: number) {
    const request = { ...named(one), receiptHandle: one.handle, invisibleDuration: { seconds } }
    return (await this.call('changeInvisibleDuration', request)).code
  }

  async reject(one: Delivered, maxDeliveryAttempts = 0) {
    const request = { ...named(one), receiptHandle: one.handle, maxDeliveryAttempts }
    return (await this.call('forwardMessageToDeadLetterQueue', request)).code
  }

  close(): void {
    this.client.close()
  }
}

const named = ({ topic, group }: Delivered) => ({ topic: { name: topic }, group: { name: group } })
