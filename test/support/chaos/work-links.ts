// One connection of each protocol to a queue, behind the same three calls. A link is used until a
// call fails, and sends nothing twice. A task is a JSON string, which all protocols can carry.

import { setTimeout as delay } from 'node:timers/promises'
import { connect } from '@samsa/client/client'
import { Cluster } from '@samsa/kafka-client/cluster'
import { ShareConsumer } from '@samsa/kafka-client/queues/share-consumer'
import { jobGroupOf } from '@samsa/proto/record/jobs'
import amqp from 'amqplib'
import type { ClusterNode } from '../conformance/cluster-node.ts'
import { samsaGrpcPort } from '../conformance/samsa-server.ts'
import { internalsOf } from '../rabbit/amqplib-internals.ts'
import { restAt } from '../rest.ts'
import { GrpcWireClient } from '../rocketmq/grpc/wire-client.ts'
import { StompClient } from '../stomp-client.ts'
import { within } from './deadline.ts'
import { type Answer, scheduleName } from './work-events.ts'

export interface Worker {
  isOpen(): boolean
  /** Called before a request for tasks. Protocols that push do not call it. */
  onAsking(): void
  take(task: string): Answer
  onFinished(task: string): void
}

export interface Link {
  /** Resolves once the task is stored. Kafka's link has none. */
  send?(task: string): Promise<void>
  /** Resolves when the worker has closed, and has given back what it holds. */
  work(worker: Worker): Promise<void>
  /** At once, without a word to the broker. */
  destroy(): void
}

type Open = (node: ClusterNode, queue: string, requestMsMax: number) => Promise<Link>

export const callMsMax = 20_000
const prefetch = 20
const lockSeconds = 10
const taskOf = (body: unknown) => JSON.parse(String(body)) as string

async function whileOpen(worker: Worker, isConnected = () => true): Promise<void> {
  while (worker.isOpen() && isConnected()) await delay(100)
}

const openAmqp: Open = async (node, queue) => {
  const url = `amqp://chaos:chaos@${node.bootstrapOf('AMQP')}?heartbeat=5`
  const connection = await amqp.connect(url, { timeout: callMsMax, noDelay: true })
  const { stream } = internalsOf(connection.on('error', () => {}))
  const channel = await connection.createConfirmChannel()
  let isConnected = true
  channel.on('error', () => {}).on('close', () => (isConnected = false))
  await channel.assertQueue(queue)
  return {
    async send(task) {
      channel.sendToQueue(queue, Buffer.from(JSON.stringify(task)), { persistent: true })
      await channel.waitForConfirms()
    },
    async work(worker) {
      await channel.prefetch(prefetch)
      await channel.consume(queue, (message) => {
        if (message === null || !worker.isOpen()) return
        const answer = worker.take(taskOf(message.content))
        if (answer === 'finish') channel.ack(message)
        if (answer === 'release') channel.reject(message, true)
      })
      await whileOpen(worker, () => isConnected)
      await channel.close()
    },
    destroy: () => stream.destroy(new Error('the client is done')),
  }
}

const openStomp: Open = async (node, queue) => {
  const { hostname, port } = new URL(`stomp://${node.bootstrapOf('STOMP')}`)
  const client = StompClient.to(Number(port), hostname)
  await client.logIn({ login: 'chaos', passcode: 'chaos', host: '/' })
  const destination = `/queue/${queue}`
  return {
    async send(task) {
      await client.call('SEND', { destination, persistent: 'true' }, JSON.stringify(task))
    },
    async work(worker) {
      const terms = { id: '1', ack: 'client-individual', 'prefetch-count': String(prefetch) }
      await client.call('SUBSCRIBE', { destination, ...terms })
      const isConnected = () => !client.socket.destroyed
      void whileOpen(worker, isConnected).then(() => client.send('DISCONNECT', { receipt: 'end' }))
      for (
        let frame = await client.next();
        frame.command === 'MESSAGE';
        frame = await client.next()
      ) {
        const answer = worker.isOpen() ? worker.take(taskOf(frame.body)) : 'hold'
        if (answer === 'hold') continue
        client.send(answer === 'finish' ? 'ACK' : 'NACK', { id: frame['ack'] ?? '' })
      }
    },
    destroy: () => client.close(),
  }
}

const openHttp: Open = async (node, queue, requestMsMax) => {
  const { call } = restAt(() => `http://${node.bootstrapOf('REST')}`)
  const closing = new AbortController()
  const json = { 'content-type': 'application/json' }
  const post = (path: string, body?: object | string) =>
    call(`POST /queues/${queue}${path}`, JSON.stringify(body), json, {
      signal: AbortSignal.any([closing.signal, AbortSignal.timeout(requestMsMax)]),
    })
  return {
    async send(task) {
      await post('', task)
    },
    async work(worker) {
      while (worker.isOpen()) {
        worker.onAsking()
        const { messages } = await post(`/receive?waitMs=1000&max=5&lockMs=${lockSeconds}000`)
        for (const { value, receipt } of messages as { value: string; receipt: string }[]) {
          const answer = worker.take(value)
          if (answer === 'hold') continue
          const verb = answer === 'finish' ? 'acknowledge' : 'release'
          const { results } = await post(`/${verb}`, { receipts: [receipt] })
          if (answer === 'finish' && Object.keys(results[0]).length === 0) worker.onFinished(value)
        }
      }
    },
    destroy: () => closing.abort(),
  }
}

const openJobs: Open = async (node, name) => {
  const bootstrap = `${node.host}:${samsaGrpcPort(node.port)}`
  const client = await connect({ bootstrap, onWarning() {} })
  // Its errors are those of the faults.
  const destroy = () => void client.close({ timeout: 0 }).catch(() => {})
  const queue = await client.queue<string>(name).catch((error: unknown) => {
    destroy()
    throw error
  })
  return {
    async send(task) {
      await queue.add(undefined, task, { id: task, timeout: callMsMax })
    },
    async work(worker) {
      const working = queue.work(
        async ({ id, data, signal }) => {
          const answer = worker.take(data === scheduleName ? id : data)
          if (answer === 'hold') await delay(3_600_000, undefined, { signal })
          if (answer === 'release') throw new Error('not this time')
        },
        { concurrency: prefetch, retries: 1_000, backoff: () => 200, onError() {} },
      )
      await Promise.race([whileOpen(worker), working.closed])
      await working.close({ timeout: 500 })
    },
    destroy,
  }
}

export async function scheduleJobs(node: ClusterNode, name: string): Promise<void> {
  const client = await connect({ bootstrap: `${node.host}:${samsaGrpcPort(node.port)}` })
  await (await client.queue(name)).schedule(scheduleName, '* * * * *', scheduleName)
  await client.close()
}

export function kafkaAt({ host, port }: ClusterNode, requestTimeoutMs = 5_000): Cluster {
  const { signal } = new AbortController()
  return new Cluster({ bootstrap: [{ host, port }], requestTimeoutMs, signal })
}

const openKafka: Open = async (node, queue, requestMsMax) => {
  const cluster = kafkaAt(node, requestMsMax)
  return {
    async work(worker) {
      const terms = { groupId: jobGroupOf(queue), topics: [queue], onRefused() {} }
      const consumer = new ShareConsumer(cluster, { ...terms, acknowledgement: 'explicit' })
      try {
        while (worker.isOpen()) {
          for (const record of await consumer.poll(500)) {
            const isDone = worker.take(taskOf(record.value)) === 'finish'
            consumer.acknowledge(record, isDone ? 'accept' : 'release')
          }
          await delay(100)
        }
      } finally {
        await within(callMsMax, consumer.close())
      }
    },
    destroy: () => cluster.close(),
  }
}

const openRocketMq: Open = async (node, topic, requestMsMax) => {
  const client = new GrpcWireClient(node.bootstrapOf('ROCKETMQ'))
  client.timeoutMs = requestMsMax
  const terms = {
    batchSize: 5,
    invisibleDuration: { seconds: lockSeconds },
    longPollingTimeout: { seconds: 1 },
  }
  return {
    async send(task) {
      await client.route(topic)
      const { code } = await client.send(topic, JSON.stringify(task))
      if (code !== 'OK') throw new Error(code)
    },
    async work(worker) {
      while (worker.isOpen()) {
        worker.onAsking()
        const { code, remark, messages } = await client.receive(topic, topic, terms)
        if (code !== 'OK' && code !== 'MESSAGE_NOT_FOUND') throw new Error(`${code}: ${remark}`)
        // Side by side: with one round trip after the other, the workers are no faster than the
        // sender, and never work off what a fault has left.
        const answers = messages.map(async (one) => {
          const task = taskOf(one.text)
          const answer = worker.take(task)
          if (answer === 'release') await client.hide(one, 1)
          if (answer === 'finish' && (await client.ack(one)) === 'OK') worker.onFinished(task)
        })
        await Promise.all(answers)
      }
    },
    destroy: () => client.close(),
  }
}

export const protocols = {
  amqp: openAmqp,
  stomp: openStomp,
  http: openHttp,
  jobs: openJobs,
  kafka: openKafka,
  rocketmq: openRocketMq,
} as const
export type Protocol = keyof typeof protocols
