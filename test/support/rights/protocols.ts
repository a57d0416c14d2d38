// One client for each protocol, behind one interface, and a node that serves them all. The listener
// PLAINTEXT is the administrator's. Every user has the password, or secret key, `pw`.

import { connect as connectSamsa } from '@samsa/client/client'
import { errorByCode } from '@samsa/proto/kafka/errors'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import amqp from 'amqplib'
import { connectAsync } from 'mqtt'
import { valuesIn } from '../batches.ts'
import { samsaOutput } from '../cli/run-cli.ts'
import { produceRow } from '../conformance/raw-produce.ts'
import { KafkaClient } from '../kafka-client.ts'
import { startTestNode, type TestNodeOptions } from '../node.ts'
import { restAt } from '../rest.ts'
import { GrpcWireClient } from '../rocketmq/grpc/wire-client.ts'
import { succeeded, WireClient } from '../rocketmq/wire-client.ts'
import { logInByScram } from '../scram-client.ts'
import { StompClient } from '../stomp-client.ts'

type Headers = Record<string, string>

/** Each method rejects if the node refuses it. */
export interface Client {
  write(topic: string, value: string, headers?: Headers): Promise<unknown>
  /** Waits for messages, on a subscription that lasts if there are such. Resolves with them. */
  read(topic: string): Promise<unknown>
  /** By the first use of the name, or else by the protocol's declaration. */
  create(topic: string): Promise<unknown>
  close(): unknown
}

export interface Protocol {
  readonly name: string
  /** As in samsa.listener.protocol.map. */
  readonly listener: string
  connect(stage: Stage, user: string): Promise<Client>
  /** What the administrator does so that the protocol's clients reach a topic that exists. */
  expose?(stage: Stage, topic: string): Promise<unknown>
}

export type Stage = Awaited<ReturnType<typeof startStage>>

export async function startStage(overrides: string[] = [], options: TestNodeOptions = {}) {
  const secured = [...new Set(protocols.map(({ listener }) => listener.toUpperCase()))]
  const spoken = secured.filter((name) => name !== 'KAFKA')
  const node = await startTestNode(
    [
      `listeners=${['PLAINTEXT', ...secured].map((name) => `${name}://127.0.0.1:0`).join()}`,
      `listener.security.protocol.map=PLAINTEXT:PLAINTEXT,${secured.join(':SASL_PLAINTEXT,')}:SASL_PLAINTEXT`,
      `samsa.listener.protocol.map=${spoken.map((name) => `${name}:${name.toLowerCase()}`).join()}`,
      'sasl.enabled.mechanisms=SCRAM-SHA-256',
      'share.coordinator.state.topic.num.partitions=1',
      'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users=User:ANONYMOUS;User:root',
      ...overrides,
    ],
    options,
  )
  const samsa = (line: string, input = '') => samsaOutput(node.port, line.split(' '), { input })
  const http = (listener: string, user = 'root') =>
    restAt(() => `http://127.0.0.1:${node.portOf(listener)}`, {
      authorization: `Basic ${btoa(`${user}:pw`)}`,
    })
  const addUser = (name: string) => samsa(`user add ${name} --access-key`, 'pw')
  await addUser('root')
  return { node, samsa, http, addUser }
}

const batchOf = (value: string, headers: Headers = {}) => ({
  key: null,
  value: Buffer.from(value),
  headers: Object.entries(headers).map(([key, text]) => ({ key, value: Buffer.from(text) })),
  timestampMs: Date.now(),
})

function check(code: number | undefined, message?: string | null): void {
  if (code !== 0) throw new Error(`${errorByCode(code ?? -1).name} ${message ?? ''}`)
}

/** Asks until there is something. */
async function some<T>(ask: () => Promise<readonly T[]>): Promise<readonly T[]> {
  for (;;) {
    const found = await ask()
    if (found.length > 0) return found
  }
}

/** Messages that a node pushes, and the end of the subscription. */
class Inbox {
  readonly #texts: string[] = []
  #error: unknown = null
  #wake = () => {}

  readonly add = (content: Buffer) => {
    this.#texts.push(String(content))
    this.#wake()
  }

  readonly end = (error: unknown) => {
    this.#error ??= error ?? new Error('closed')
    this.#wake()
  }

  get isEmpty(): boolean {
    return this.#texts.length === 0
  }

  async next() {
    while (this.isEmpty) {
      if (this.#error !== null) throw this.#error
      await new Promise<void>((resolve) => (this.#wake = resolve))
    }
    return this.#texts.shift()
  }
}

/** Produce of version 9 takes the fast path, and that of version 8 the general one. */
const kafkaOf = (name: string, version: number): Protocol => ({
  name,
  listener: 'kafka',
  async connect({ node }, user) {
    const client = await KafkaClient.connect({ port: node.portOf('KAFKA') })
    check((await logInByScram(client, { name: user, password: 'pw' })).errorCode)
    let fetchOffset = 0
    return {
      async write(topic, value, headers) {
        const records = encodeBatch([batchOf(value, headers)])
        const row = await produceRow(client, { topic, records, version })
        check(row.errorCode, row.errorMessage)
      },
      async read(topic) {
        const partitions = [{ partition: 0, fetchOffset, partitionMaxBytes: 1 << 20 }]
        const topics = [{ topic, partitions }]
        const request = { maxWaitMs: 500, minBytes: 1, maxBytes: 1 << 20, topics, sessionEpoch: -1 }
        const values = await some(async () => {
          const row = (await client.send('fetch', version + 3, request)).responses[0]?.partitions[0]
          check(row?.errorCode)
          return valuesIn(row?.records ?? Buffer.alloc(0))
        })
        fetchOffset += values.length
        return values
      },
      async create(name) {
        const request = { topics: [{ name }], allowAutoTopicCreation: true }
        check((await client.send('metadata', 9, request)).topics[0]?.errorCode)
      },
      close: () => client.close(),
    }
  },
})

const grpc: Protocol = {
  name: 'gRPC',
  listener: 'grpc',
  async connect({ node }, user) {
    const bootstrap = `127.0.0.1:${node.portOf('GRPC')}`
    const client = await connectSamsa({ bootstrap, user, password: 'pw', onWarning() {} })
    const producer = client.producer()
    let records: AsyncIterator<{ value: Buffer | null }> | undefined
    return {
      write: (topic, value, headers = {}) => producer.send({ topic, partition: 0, value, headers }),
      async read(topic) {
        records ??= client.reader({ topic })[Symbol.asyncIterator]()
        return String((await records.next()).value.value)
      },
      create: (topic) => producer.send({ topic, value: 'first' }),
      close: () => client.close({ timeout: 0 }).catch(() => {}),
    }
  },
}

const rest: Protocol = {
  name: 'HTTP',
  listener: 'rest',
  async connect({ http }, user) {
    const { call } = http('REST', user)
    return {
      write(topic, value, headers = {}) {
        const query = Object.entries(headers).map((one) => `header=${one.join(':')}`)
        return call(`POST /topics/${topic}?${query.join('&')}`, value)
      },
      read: (topic) =>
        some(async () => (await call(`POST /queues/${topic}/receive?waitMs=500`)).messages),
      create: (topic) => call(`POST /topics/${topic}`, 'first'),
      close() {},
    }
  },
}

const keysOf = (accessKey: string) => ({ accessKey, secretKey: 'pw' })

const remoting: Protocol = {
  name: 'RocketMQ',
  listener: 'rocketmq',
  async connect({ node }, user) {
    const client = await WireClient.connect(node.portOf('ROCKETMQ'), keysOf(user))
    const write = async (topic: string, value: string, headers: Headers = {}) =>
      succeeded(await client.send(topic, value, headers, { defaultTopicQueueNums: 1 }))
    let offset = 0
    return {
      write,
      read: (topic) =>
        some(async () => {
          const pulled = await client.pull(topic, offset, { suspendTimeoutMillis: 500 })
          if (!pulled.code.startsWith('PULL_')) succeeded(pulled)
          offset = pulled.next
          return pulled.messages.map(({ body }) => String(body))
        }),
      create: (topic) => write(topic, 'first'),
      close: () => client.close(),
    }
  },
}

const rocketMqGrpc: Protocol = {
  name: "RocketMQ's gRPC",
  listener: 'rocketmq',
  async connect({ node }, user) {
    const client = new GrpcWireClient(node.portOf('ROCKETMQ'), keysOf(user))
    const ok = ({ code, remark }: { code: string | undefined; remark: string }) => {
      if (code !== 'OK') throw new Error(`${code} ${remark}`)
    }
    return {
      async write(name, value, headers = {}) {
        const userProperties = Object.entries(headers).map(([key, text]) => ({ key, value: text }))
        const systemProperties = { messageId: crypto.randomUUID() }
        const message = { topic: { name }, body: Buffer.from(value), systemProperties }
        ok(await client.call('sendMessage', { messages: [{ ...message, userProperties }] }))
      },
      read: async (topic) => (await client.take(topic, `of-${topic}`, 1))[0].text,
      async create(topic) {
        ok(await client.route(topic))
        ok(await client.send(topic, 'first'))
      },
      close: () => client.close(),
    }
  },
}

/** Topics of the tests are queues already, except for internal ones. */
const asQueue: Protocol['expose'] = async ({ http }, topic) => {
  const { send, call } = http('MANAGEMENT')
  if ((await send(`GET /api/queues/%2F/${topic}`)).status === 200) return
  await call(`PUT /api/queues/%2F/${topic}`, { durable: true, arguments: { 'x-topic': topic } })
}

const amqpProtocol: Protocol = {
  name: 'AMQP',
  listener: 'amqp',
  expose: asQueue,
  async connect({ node }, user) {
    const connection = await amqp.connect(`amqp://${user}:pw@127.0.0.1:${node.portOf('AMQP')}`)
    const channel = await connection.on('error', () => {}).createConfirmChannel()
    const inbox = new Inbox()
    channel.on('error', inbox.end).on('close', inbox.end)
    let consuming: Promise<unknown> | undefined
    return {
      async write(queue, value, headers) {
        channel.sendToQueue(queue, Buffer.from(value), { headers })
        await channel.waitForConfirms()
      },
      async read(queue) {
        const onMessage = (message: amqp.Message | null) =>
          message === null ? inbox.end(null) : inbox.add(message.content)
        await (consuming ??= channel.consume(queue, onMessage, { noAck: true }))
        return inbox.next()
      },
      create: (queue) => channel.assertQueue(queue, { durable: true }),
      close: () => connection.close().catch(() => {}),
    }
  },
}

const stomp: Protocol = {
  name: 'STOMP',
  listener: 'stomp',
  expose: asQueue,
  async connect({ node }, login) {
    const client = StompClient.to(node.portOf('STOMP'))
    await client.logIn({ login, passcode: 'pw' })
    let subscribing: Promise<unknown> | undefined
    return {
      write: (queue, value, headers) =>
        client.call('SEND', { destination: `/amq/queue/${queue}`, ...headers }, value),
      async read(queue) {
        const headers = { id: '1', destination: `/amq/queue/${queue}` }
        await (subscribing ??= client.call('SUBSCRIBE', headers))
        const { command, body } = await client.next()
        if (command !== 'MESSAGE') throw new Error(`${command} ${body}`)
        return body
      },
      create: (queue) => client.call('SEND', { destination: `/queue/${queue}` }, 'first'),
      close: () => client.close(),
    }
  },
}

const management: Protocol = {
  name: "RabbitMQ's management API",
  listener: 'management',
  expose: asQueue,
  async connect({ http }, user) {
    const { call } = http('MANAGEMENT', user)
    const get = { count: 1, ackmode: 'ack_requeue_false', encoding: 'auto' }
    return {
      write: (queue, payload, headers = {}) =>
        call('POST /api/exchanges/%2F/amq.default/publish', {
          routing_key: queue,
          payload,
          payload_encoding: 'string',
          properties: { headers },
        }),
      read: (queue) => some(() => call(`POST /api/queues/%2F/${queue}/get`, get)),
      create: (queue) => call(`PUT /api/queues/%2F/${queue}`, { durable: true }),
      close() {},
    }
  },
}

const mqtt: Protocol = {
  name: 'MQTT',
  listener: 'mqtt',
  expose: ({ samsa }, topic) => samsa(`mqtt add-rule ${topic}/# ${topic}`),
  async connect({ node }, user) {
    const open = async (username: string) => {
      const options = { username, password: 'pw', protocolVersion: 5, reconnectPeriod: 0 } as const
      const url = `mqtt://127.0.0.1:${node.portOf('MQTT')}`
      return (await connectAsync(url, options, false)).on('error', () => {})
    }
    // A subscriber is not told what it misses. The witness knows when that would have come.
    const [client, witness] = await Promise.all([open(user), open('root')])
    const [inbox, witnessed] = [new Inbox(), new Inbox()]
    client.on('message', (_, payload) => inbox.add(payload))
    witness.on('message', (_, payload) => witnessed.add(payload))
    let subscribing: Promise<unknown> | undefined
    const write = (topic: string, value: string, userProperties?: Headers) =>
      client.publishAsync(`${topic}/a`, value, {
        qos: 1,
        ...(userProperties && { properties: { userProperties } }),
      })
    return {
      write,
      async read(topic) {
        const subscribe = (one: typeof client) => one.subscribeAsync(`${topic}/#`, { qos: 1 })
        await (subscribing ??= subscribe(client).then(() => subscribe(witness)))
        await witnessed.next()
        await client.unsubscribeAsync('nothing')
        if (inbox.isEmpty) throw new Error('the message was not delivered')
        return inbox.next()
      },
      create: (topic) => write(topic, 'first'),
      close: () => Promise.all([client, witness].map((one) => one.endAsync(true))),
    }
  },
}

const schemaOf = (doc: string) => ({
  schema: JSON.stringify({ type: 'record', name: 'A', doc, fields: [] }),
})

const registry: Protocol = {
  name: 'the schema registry',
  listener: 'registry',
  expose: ({ http }, topic) =>
    http('REGISTRY').call(`POST /subjects/${topic}-value/versions`, schemaOf('')),
  async connect({ http }, user) {
    const { call } = http('REGISTRY', user)
    const write = (topic: string, value: string) =>
      call(`POST /subjects/${topic}-value/versions`, schemaOf(value))
    return {
      write,
      read: (topic) => call(`GET /subjects/${topic}-value/versions/latest`),
      create: (topic) => write(topic, 'first'),
      close() {},
    }
  },
}

/** Needs a stage with a bucket. */
const tableCatalog: Protocol = {
  name: 'the catalog of tables',
  listener: 'catalog',
  async expose({ samsa }, topic) {
    await samsa(`topic alter ${topic} -c table.enable=true`)
    await samsa(`table flush ${topic}`)
  },
  async connect({ http }, user) {
    const { call } = http('CATALOG', user)
    const [[namespace]] = (await call('GET /v1/namespaces')).namespaces
    const tables = `/v1/namespaces/${namespace}/tables`
    return {
      write: (topic) => call(`POST ${tables}/${topic}`, { requirements: [], updates: [] }),
      read: (topic) => call(`GET ${tables}/${topic}`),
      create: (name) => call(`POST ${tables}`, { name }),
      close() {},
    }
  },
}

export const protocols: readonly Protocol[] = [
  kafkaOf('Kafka', 9),
  kafkaOf("Kafka's older versions", 8),
  grpc,
  rest,
  remoting,
  rocketMqGrpc,
  amqpProtocol,
  stomp,
  management,
  mqtt,
  registry,
  tableCatalog,
]
