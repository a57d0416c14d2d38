// Share groups on three nodes: the groups of queues, purging, and a worker whose locks, order and
// retries outlive the leader, as do the cancellations of jobs.

import { connect, type SamsaClient } from '@samsa/client/client'
import type { WorkRecord } from '@samsa/client/worker'
import { Cluster } from '@samsa/kafka-client/cluster'
import { deleteGroup } from '@samsa/kafka-client/groups/groups'
import amqp from 'amqplib'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { samsaOutput } from '../../support/cli/run-cli.ts'
import { freePort } from '../../support/conformance/ports.ts'
import { amqpUrl, messagingConfigs } from '../../support/messaging-nodes.ts'
import { startThreeNodes, type ThreeNodes } from '../../support/replica/three-nodes.ts'
import { createTopicAt } from '../../support/topics.ts'

const patience = { timeout: 180_000 }
let nodes: ThreeNodes
let client: SamsaClient

beforeAll(async () => {
  const bootstrap = `127.0.0.1:${await freePort()}`
  nodes = await startThreeNodes(
    [
      ...Object.entries(messagingConfigs).map(([key, value]) => `${key}=${value}`),
      'share.coordinator.state.topic.num.partitions=3',
      // Longer than any test, so that a backlog goes on only if nobody is waited for.
      'group.share.record.lock.duration.ms=3600000',
      'group.share.max.record.lock.duration.ms=3600000',
    ],
    (id) => (id === 1 ? [`samsa.grpc.listener=${bootstrap}`] : []),
    ['AMQP', 'STOMP', 'MANAGEMENT'].map((name) => `${name}://127.0.0.1:0`),
  )
  client = await connect({ bootstrap })
}, patience.timeout)
afterAll(async () => {
  await client?.close()
  await nodes?.close()
}, patience.timeout)

const samsa = (line: string) => samsaOutput(nodes.port(1), line.split(' '))

function workerOf(group: string, topic: string) {
  const worker = client.worker({ group, topics: [topic], prefetch: 1 })
  const records = worker[Symbol.asyncIterator]()
  const next = async (value: string) => {
    const record = (await records.next()).value as WorkRecord
    expect(String(record.value)).toBe(value)
    return record
  }
  return { next, close: () => worker.close() }
}

it('a queue has a group that members can join, and that goes only with it', patience, async () => {
  const connection = await amqp.connect(amqpUrl(nodes.portOf(2, 'AMQP')))
  const channel = await connection.createConfirmChannel()
  await channel.assertQueue('jobs')
  for (const body of ['a', 'b', 'c', 'd']) channel.sendToQueue('jobs', Buffer.from(body))
  await channel.waitForConfirms()
  await channel.get('jobs', { noAck: true })
  await expect(samsa('group delete jobs.queue --yes')).rejects.toThrow(/belongs to queue jobs/)
  // The brokers refuse other clients, too.
  const cluster = new Cluster({
    bootstrap: [{ host: '127.0.0.1', port: nodes.portOf(1, 'PLAINTEXT') }],
    requestTimeoutMs: 30_000,
    signal: new AbortController().signal,
  })
  await expect(deleteGroup(cluster, 'jobs.queue').finally(() => cluster.close())).rejects.toThrow(
    /NON_EMPTY_GROUP/,
  )
  const worker = workerOf('jobs.queue', 'jobs')
  const locked = await worker.next('b')
  expect(await samsa('group purge jobs.queue --yes')).toContain('2 messages')
  await locked.acknowledge()
  await worker.close()
  await expect.poll(() => samsa('group list'), patience).toMatch(/jobs\.queue.*empty/i)
  await channel.deleteQueue('jobs')
  await expect.poll(() => samsa('group list'), patience).not.toContain('jobs.queue')
  await connection.close()
})

it('cancelled jobs stay so at a new leader, which cancels no running job', patience, async () => {
  const configs = { 'queue.enable': 'true', 'queue.groups': 'mails.queue' }
  await createTopicAt(nodes.port(1), 'mails', { replicas: [3, 2, 1], configs, timeoutMs: 60_000 })
  const queue = await client.queue<string>('mails')
  await queue.addBulk(['running', 'before', 'after', 'kept'].map((id) => ({ id, data: id })))
  await queue.add(undefined, 'delayed', { id: 'delayed', delay: 3_600_000 })
  const finish = Promise.withResolvers<void>()
  const runs: string[] = []
  queue.work(({ data }) => runs.push(data) === 1 && finish.promise)
  await expect.poll(() => runs, patience).toEqual(['running'])
  expect(await queue.cancel('before')).toBe(true)
  await nodes.stop(3)
  const results = ['running', 'before', 'after', 'delayed'].map((id) => queue.cancel(id))
  const cancelled = await Promise.all(results).finally(finish.resolve)
  expect(cancelled).toEqual([false, false, true, true])
  const again = ['kept', 'before'].map((id) => ({ id, data: id, delay: 3_600_000 }))
  expect((await queue.addBulk(again)).map(({ isDuplicate }) => isDuplicate)).toEqual([true, false])
  expect(await queue.cancel('before')).toBe(true)
  await nodes.start(3)
  const none = { ready: 0, running: 0, delayed: 0, dead: 0 }
  await expect.poll(() => queue.counts(), patience).toEqual(none)
  expect(runs).toEqual(['running', 'kept'])
  await queue.close()
})

it('a worker keeps its locks at a new leader, and a retry its time', patience, async () => {
  const topic = 'orders'
  const configs = 'share.delivery.order=key share.record.lock.mode=connection share.retry.delays=1h'
  await samsa(`config set --group billing share.auto.offset.reset=earliest ${configs}`)
  await createTopicAt(nodes.port(1), topic, { replicas: [3, 2, 1], timeoutMs: 60_000 })
  const producer = client.producer()
  for (const value of ['a1', 'a2', 'b1', 'b2', 'c1']) {
    await producer.send({ topic, key: value.slice(0, 1), value })
  }
  const worker = workerOf('billing', topic)
  await (await worker.next('a1')).release()
  const [first, other] = [await worker.next('b1'), await worker.next('c1')]
  await nodes.stop(3)
  const metrics = async () => {
    const page = await fetch(`http://127.0.0.1:${nodes.httpPort(2)}/metrics`)
    return await page.text()
  }
  // The retry, and the two locks that the worker has renewed by itself.
  await expect.poll(metrics, patience).toMatch(/share_in_flight_records\{group="billing".* 3\n/)
  expect(await metrics()).toMatch(/share_delayed_records\{group="billing".* 1\n/)
  await producer.send({ topic, key: 'd', value: 'd1' })
  await worker.next('d1')
  await Promise.all([first.acknowledge(), other.acknowledge()])
  await worker.next('b2')
  await worker.close()
})
