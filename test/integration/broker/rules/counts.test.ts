// A queue has the same exact counts in every protocol, command, metric and page, with and without
// workers, and after a restart. Nothing that waits, and no marker, counts as lag.

import { connect, type SamsaClient, UnrecoverableError } from '@samsa/client/client'
import { listen } from '@samsa/console/listen'
import { Console } from '@samsa/console/server'
import { noSecurity } from '@samsa/kafka-client/security'
import amqp from 'amqplib'
import { Kafka, logLevel, Partitioners } from 'kafkajs'
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import { samsaOutput } from '../../../support/cli/run-cli.ts'
import { freePort } from '../../../support/conformance/ports.ts'
import { managementAt } from '../../../support/management.ts'
import { amqpUrl } from '../../../support/messaging-nodes.ts'
import { startTestNode, type TestNode } from '../../../support/node.ts'
import { WireClient } from '../../../support/rocketmq/wire-client.ts'

vi.setConfig({ testTimeout: 60_000, hookTimeout: 60_000 })

const patience = { timeout: 30_000 }
const host = '127.0.0.1'
const week = 7 * 86_400_000
let node: TestNode
let client: SamsaClient

beforeAll(async () => {
  const bootstrap = `${host}:${await freePort()}`
  const names = ['AMQP', 'MANAGEMENT', 'ROCKETMQ']
  node = await startTestNode([
    `samsa.grpc.listener=${bootstrap}`,
    `listeners=${['PLAINTEXT', ...names].map((name) => `${name}://${host}:0`).join()}`,
    `samsa.listener.protocol.map=${names.map((name) => `${name}:${name.toLowerCase()}`).join()}`,
    'samsa.guest.enable=true',
    'share.coordinator.state.topic.num.partitions=1',
    'transaction.state.log.num.partitions=1',
  ])
  client = await connect({ bootstrap, onWarning() {} })
})
afterAll(async () => {
  await client?.close()
  await node?.close()
})

const samsa = (line: string) => samsaOutput(node.port, line.split(' '))
const samsaJson = async (line: string) => JSON.parse(await samsa(`${line} --json`))

async function metric(series: string): Promise<number> {
  const lines = (await (await fetch(`http://${host}:${node.httpPort}/metrics`)).text()).split('\n')
  return Number(lines.find((line) => line.startsWith(`${series} `))?.slice(series.length))
}

async function openConsole() {
  const options = {
    bootstrap: [{ host, port: node.port }],
    requestTimeoutMs: 30_000,
    signal: new AbortController().signal,
    security: noSecurity,
    mechanism: null,
    isReadOnly: true,
    registry: null,
    names: new Set<string>(),
    isSecure: false,
    onError: console.error,
    onAudit: () => undefined,
  }
  const running = await listen({ host, port: 0 }, async () => new Console(options))
  onTestFinished(() => running.close())
  return async (path: string) => {
    return JSON.parse(await (await fetch(`http://${host}:${running.port}/api${path}`)).text())
  }
}

/** Each transaction writes one record. */
async function transact(topic: string, ends: readonly ('commit' | 'abort')[]): Promise<void> {
  const kafka = new Kafka({ brokers: [`${host}:${node.port}`], logLevel: logLevel.NOTHING })
  const createPartitioner = Partitioners.DefaultPartitioner
  const producer = kafka.producer({ transactionalId: topic, createPartitioner })
  await producer.connect()
  for (const end of ends) {
    const transaction = await producer.transaction()
    await transaction.send({ topic, messages: [{ value: '"m"', partition: 0 }] })
    await transaction[end]()
  }
  await producer.disconnect()
}

async function openChannel() {
  const connection = await amqp.connect(amqpUrl(node.portOf('AMQP')))
  onTestFinished(() => connection.close())
  return connection.createConfirmChannel()
}

/** The lag of a group that reads one topic, by everything that shows it. */
async function expectLag(group: string, topic: string, lag: number): Promise<void> {
  const read = await openConsole()
  const rocketMq = await WireClient.connect(node.portOf('ROCKETMQ'))
  onTestFinished(() => rocketMq.close())
  const isIt = ({ groupId }: { groupId: string }) => groupId === group
  const progress = async () => {
    const { body } = await rocketMq.call('GET_CONSUME_STATS', { consumerGroup: group })
    const [, end, at] = /"brokerOffset":(\d+),"consumerOffset":(\d+)/.exec(String(body)) ?? []
    return Number(end) - Number(at)
  }
  const ask = async () => ({
    describe: (await samsaJson(`group describe ${group}`))[0].partitions[0].lag,
    list: (await samsaJson('group list -l')).find(isIt)?.lag,
    metric: await metric(`samsa_group_lag_records{group="${group}",topic="${topic}"}`),
    page: (await read(`/groups/${group}`)).lag.lag,
    pages: (await read('/groups')).find(isIt)?.lag,
    // Its names of groups have no dots.
    rocketMq: group.includes('.') ? lag : await progress(),
  })
  await expect
    .poll(ask, patience)
    .toEqual({ describe: lag, list: lag, metric: lag, page: lag, pages: lag, rocketMq: lag })
}

type Counts = Record<'ready' | 'locked' | 'held' | 'dead', number>

async function expectCounts(name: string, counts: Counts): Promise<void> {
  const [group, read] = [`${name}.queue`, await openConsole()]
  const { ready, locked, held, dead } = counts
  const series = `samsa_share_backlog_records{group="${group}",topic="${name}"`
  const ask = async () => {
    const metrics: Record<string, number> = {}
    for (const state in counts) metrics[state] = await metric(`${series},state="${state}"}`)
    const page = await read(`/groups/${group}`)
    return {
      client: await (await client.queue(name)).counts(),
      command: /^messages: (.*) \(/m.exec(await samsa(`group describe ${group}`))?.[1],
      metrics,
      page: { ...page.backlog, dead: page.deadLetters.letters },
      overview: (await read('/overview')).dead,
    }
  }
  await expect.poll(ask, patience).toEqual({
    client: { ready, running: locked, delayed: held, dead },
    command: `${ready} ready, ${locked} locked, ${held} held, ${dead} dead`,
    metrics: counts,
    page: counts,
    overview: [{ groupId: group, letters: dead }],
  })
  await expectLag(group, name, ready + locked)
}

async function expectRabbitCounts(name: string, ready: number, unacked: number): Promise<void> {
  const [channel, read] = [await openChannel(), await openConsole()]
  const management = managementAt(() => node.portOf('MANAGEMENT'))
  const of = (queue: Record<string, number>) => [
    queue.messages_ready,
    queue.messages_unacknowledged,
  ]
  const isIt = (queue: { name: string }) => queue.name === name
  const series = (state: string) => `samsa_queue_messages_${state}{vhost="/",queue="${name}"}`
  const ask = async () => [
    [(await channel.checkQueue(name)).messageCount, unacked],
    of((await management(`GET queues/%2F/${name}`)).json),
    of((await samsaJson('queue list')).find(isIt)),
    of((await read('/queues')).find(isIt)),
    [await metric(series('ready')), await metric(series('unacked'))],
  ]
  await expect.poll(ask, patience).toEqual(Array.from({ length: 5 }, () => [ready, unacked]))
}

describe('a queue of jobs', () => {
  /** Of 3 dead jobs one is added again; 1 pauses before a retry, 4 are delayed, and 9 are ready. */
  it('is counted without workers', async () => {
    const queue = await client.queue<string>('mails')
    await queue.addBulk(
      ['dead', 'dead', 'dead', 'failing'].map((data, at) => ({ data, id: `${at}` })),
    )
    await queue.addBulk(Array.from({ length: 4 }, () => ({ data: 'later', delay: week })))
    const worker = queue.work(
      ({ data }) => {
        throw data === 'dead' ? new UnrecoverableError('no address') : new Error('it is full')
      },
      { backoff: () => 3_600_000, onError() {} },
    )
    await expect.poll(() => queue.counts(), patience).toMatchObject({ delayed: 5, dead: 3 })
    await worker.close()
    await queue.retryDead(['1'])
    await queue.cancel((await queue.add('cancelled', { delay: week })).id)
    await queue.addBulk(['a', 'b', 'c', 'd'].map((id) => ({ data: 'now', id })))
    await queue.cancel('c')
    await queue.addBulk(Array.from({ length: 3 }, () => ({ data: 'due', delay: 50 })))
    await transact('mails', ['commit', 'abort', 'commit'])
    await expectCounts('mails', { ready: 9, locked: 0, held: 5, dead: 2 })
  })

  it('is counted after a restart', async () => {
    await node.restart()
    await expectCounts('mails', { ready: 9, locked: 0, held: 5, dead: 2 })
  })

  it("is counted alike for RabbitMQ's clients, which take some", async () => {
    const channel = await openChannel()
    await channel.assertQueue('mails')
    await expectRabbitCounts('mails', 9, 0)
    const first = await channel.get('mails')
    expect(await channel.get('mails')).toMatchObject({ fields: { messageCount: 7 } })
    if (first !== false) channel.ack(first)
    await expectRabbitCounts('mails', 7, 1)
    await expectCounts('mails', { ready: 7, locked: 1, held: 5, dead: 2 })
    // With the job that pauses.
    expect(await channel.purgeQueue('mails')).toEqual({ messageCount: 8 })
  })
})

it("counts only what passes the group's filter, also when the filter changes", async () => {
  await samsa('queue create alerts')
  const setFilter = (filter: string) =>
    samsaOutput(node.port, ['config', 'set', '--group', 'alerts.queue', `share.filter=${filter}`])
  await setFilter('level >= 7')
  const channel = await openChannel()
  for (let level = 9; level >= 0; level--) {
    channel.sendToQueue('alerts', Buffer.from('m'), { headers: { level: String(level) } })
  }
  await channel.waitForConfirms()
  await expectRabbitCounts('alerts', 3, 0)
  await setFilter('level >= 4')
  await expectRabbitCounts('alerts', 6, 0)
  expect(await channel.get('alerts')).toMatchObject({ fields: { messageCount: 5 } })
  await expectRabbitCounts('alerts', 5, 1)
})

it('drops the head of a queue only for messages, not for markers', async () => {
  const channel = await openChannel()
  await channel.assertQueue('pay', { maxLength: 3 })
  await transact('pay', ['commit', 'abort', 'commit', 'commit'])
  await expectRabbitCounts('pay', 3, 0)
  await transact('pay', ['commit', 'commit'])
  await expectRabbitCounts('pay', 3, 0)
})

it('has no markers, aborted, waiting or deleted records in the lag of a consumer group', async () => {
  await samsa('topic create orders --partitions 1 --config queue.enable=true')
  await samsa('group reset ledger --topic orders --to earliest')
  await transact('orders', ['commit', 'commit', 'abort', 'commit'])
  await samsaOutput(node.port, ['produce', 'orders', '--delay', '2h'], { input: 'later\n' })
  await expectLag('ledger', 'orders', 3)
  await samsa('topic trim orders --before 1')
  await expectLag('ledger', 'orders', 2)
  // Where a client stays that commits the offset after its last record.
  await samsa('group reset ledger --topic orders --to 7')
  await expectLag('ledger', 'orders', 0)
})
