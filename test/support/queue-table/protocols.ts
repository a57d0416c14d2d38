// Every way to declare a queue, and every way to work one, by the protocol of its listener.

import { Cluster } from '@samsa/kafka-client/cluster'
import { ShareConsumer } from '@samsa/kafka-client/queues/share-consumer'
import { syncTopic } from '../../../operator/cluster/sync-topic.ts'
import type { Stage } from './stage.ts'

export interface Declarer {
  readonly listener: string
  declare(stage: Stage, name: string): Promise<unknown>
  /** Resolves once the message is confirmed. */
  send(stage: Stage, name: string, value: string): Promise<unknown>
  remove(stage: Stage, name: string): Promise<unknown>
  /** The default is the name with `.queue`. */
  readonly group?: (name: string) => string
}

/** Gets each value, and tells whether it is finished; else the worker has it delivered again. */
export type Handler = (value: string) => boolean

export interface Worker {
  readonly listener: string
  /** Why it can work no other group than `NAME.queue`. */
  readonly hasOwnGroup?: string
  /** What it declares itself before it works. */
  prepare?(stage: Stage, name: string): Promise<unknown>
  /** Until it has finished one message. */
  work(stage: Stage, queue: { name: string; group: string }, handle: Handler): Promise<unknown>
}

const json = JSON.stringify
const otherGroup = (name: string) => `workers:${name}`

const ofRabbit = {
  send: (stage: Stage, name: string, value: string) =>
    stage.withChannel((channel) => {
      channel.sendToQueue(name, Buffer.from(json(value)), { persistent: true })
      return channel.waitForConfirms()
    }),
  remove: (stage: Stage, name: string) => stage.withChannel((channel) => channel.deleteQueue(name)),
}
const ofTopic = {
  send: ({ rest }: Stage, name: string, value: string) =>
    rest.call(`POST /topics/${name}`, json(value)),
  remove: (stage: Stage, name: string) => stage.samsa('topic', 'delete', name, '--yes'),
}
const assertQueue = (stage: Stage, name: string) =>
  stage.withChannel((channel) => channel.assertQueue(name))
const subscription = (name: string) => ({
  id: 's',
  destination: `/queue/${name}`,
  ack: 'client-individual',
  'prefetch-count': '1',
})

export function reconcile({ operator }: Stage, name: string, config: object, topicId?: string) {
  const { signal } = new AbortController()
  const keeper = { admin: operator, brokerConfig: {}, nowMs: 0, announce: async () => {}, signal }
  return syncTopic(keeper, { name, config: { ...config } }, topicId ? { topicId } : {})
}

export const declarers: Readonly<Record<string, Declarer>> = {
  amqp: { listener: 'amqp', ...ofRabbit, declare: assertQueue },
  stomp: {
    listener: 'stomp',
    ...ofRabbit,
    declare: (stage, name) =>
      stage.withStomp((stomp) => stomp.call('SUBSCRIBE', subscription(name))),
    send: (stage, name, value) =>
      stage.withStomp((stomp) =>
        stomp.call('SEND', { destination: `/queue/${name}` }, json(value)),
      ),
  },
  management: {
    listener: 'management',
    ...ofRabbit,
    declare: ({ management }, name) => management(`PUT queues/%2F/${name}`, { durable: true }),
  },
  // A KafkaQueue makes the same calls.
  command: {
    listener: 'kafka',
    ...ofRabbit,
    declare: (stage, name) => stage.samsa('queue', 'create', name),
    remove: (stage, name) => stage.samsa('queue', 'delete', name, '--yes'),
  },
  resource: {
    listener: 'kafka',
    ...ofTopic,
    group: otherGroup,
    declare: (stage, name) => reconcile(stage, name, { 'queue.groups': otherGroup(name) }),
  },
  http: {
    listener: 'rest',
    ...ofTopic,
    declare: ({ rest }, name) => rest.call(`POST /queues/${name}/receive`),
    send: ({ rest }, name, value) => rest.call(`POST /queues/${name}`, json(value)),
  },
  'http-group': {
    listener: 'rest',
    ...ofTopic,
    group: otherGroup,
    declare: ({ rest }, name) =>
      rest.call(`POST /queues/${name}/receive?group=${otherGroup(name)}`),
  },
  jobs: {
    listener: 'grpc',
    ...ofTopic,
    declare: ({ client }, name) => client.queue(name),
    send: async ({ client }, name, value) => (await client.queue(name)).add(value),
  },
}

const fromItsName = 'the protocol has no groups, and takes that of the name'

export const workers: Readonly<Record<string, Worker>> = {
  amqp: {
    listener: 'amqp',
    hasOwnGroup: fromItsName,
    prepare: assertQueue,
    work: (stage, { name }, handle) =>
      stage.withChannel(async (channel) => {
        const { promise, resolve } = Promise.withResolvers<void>()
        await channel.prefetch(1)
        await channel.consume(name, (message) => {
          if (message === null) return
          if (!handle(JSON.parse(String(message.content)))) return channel.nack(message)
          channel.ack(message)
          resolve()
        })
        await promise
      }),
  },
  stomp: {
    listener: 'stomp',
    hasOwnGroup: fromItsName,
    work: (stage, { name }, handle) =>
      stage.withStomp(async (stomp) => {
        await stomp.call('SUBSCRIBE', subscription(name))
        for (let isDone = false; !isDone;) {
          const message = await stomp.next()
          isDone = handle(JSON.parse(message.body))
          await stomp.call(isDone ? 'ACK' : 'NACK', { id: message['ack'] ?? '' })
        }
      }),
  },
  http: {
    listener: 'rest',
    async work({ rest }, { name, group }, handle) {
      const post = (verb: string, body?: object, more = '') =>
        rest.call(`POST /queues/${name}/${verb}?group=${group}${more}`, body)
      for (let isDone = false; !isDone;) {
        const [message] = (await post('receive', undefined, '&waitMs=5000&format=json')).messages
        if (message === undefined) continue
        isDone = handle(message.value)
        await post(isDone ? 'acknowledge' : 'release', { receipts: [message.receipt] })
      }
    },
  },
  kafka: {
    listener: 'kafka',
    async work({ port }, { name, group: groupId }, handle) {
      const [bootstrap, { signal }] = [[{ host: '127.0.0.1', port }], new AbortController()]
      const cluster = new Cluster({ bootstrap, requestTimeoutMs: 30_000, signal })
      const options = { groupId, topics: [name], onRefused() {} }
      const consumer = new ShareConsumer(cluster, { ...options, acknowledgement: 'explicit' })
      for (let isDone = false; !isDone; await consumer.commit()) {
        for (const record of await consumer.poll(1000)) {
          isDone = handle(JSON.parse(String(record.value)))
          consumer.acknowledge(record, isDone ? 'accept' : 'release')
        }
      }
      await consumer.close()
      cluster.close()
    },
  },
  grpc: {
    listener: 'grpc',
    async work({ client }, { name, group }, handle) {
      for await (const record of client.worker({ group, topics: [name] })) {
        if (handle(JSON.parse(String(record.value)))) return await record.acknowledge()
        await record.release()
      }
    },
  },
  jobs: {
    listener: 'grpc',
    hasOwnGroup: fromItsName,
    prepare: ({ client }, name) => client.queue(name),
    async work({ client }, { name }, handle) {
      const { promise, resolve } = Promise.withResolvers<void>()
      const run = ({ data }: { data: string }) => {
        if (!handle(data)) throw new Error('again')
        resolve()
      }
      const queue = await client.queue<string>(name)
      const worker = queue.work(run, { retries: 20, backoff: 1, onError() {} })
      await promise
      await worker.close()
    },
  },
}

/** The listeners that lack a declarer or a worker, and why. */
export const exceptions = {
  declarers: {
    catalog: 'it has tables, and no messages',
    mqtt: 'a session is a position in a topic, and has no share group',
    registry: 'it has schemas, and no messages',
    rocketmq: "a group is a position in a topic, whose retention applies, as RocketMQ's does",
  },
  workers: {
    catalog: 'it has tables, and no messages',
    management: 'its get is a look at a queue for people, by the code of basic.get',
    mqtt: 'it reads only its own topic',
    registry: 'it has schemas, and no messages',
    rocketmq: 'a group sets itself up with retries and a dead-letter topic: features/rocketmq',
  },
}
