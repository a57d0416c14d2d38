// The pause and the limits of a queue hold for all workers together, of any protocol, and across a
// restart of the broker.

import { connect, DelayedError, type SamsaClient } from '@samsa/client/client'
import amqp from 'amqplib'
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest'
import { runSamsaAt, samsaOutput } from '../../support/cli/run-cli.ts'
import { freePort } from '../../support/conformance/ports.ts'
import { amqpUrl } from '../../support/messaging-nodes.ts'
import { startTestNode, type TestNode } from '../../support/node.ts'

vi.setConfig({ testTimeout: 60_000, hookTimeout: 60_000 })

let node: TestNode
let client: SamsaClient
let url: string

beforeAll(async () => {
  const [bootstrap, web] = [`127.0.0.1:${await freePort()}`, `127.0.0.1:${await freePort()}`]
  url = `http://${web}/queues`
  node = await startTestNode([
    `samsa.grpc.listener=${bootstrap}`,
    `listeners=PLAINTEXT://127.0.0.1:0,WEB://${web},AMQP://127.0.0.1:0`,
    'samsa.listener.protocol.map=WEB:rest,AMQP:amqp',
    'samsa.guest.enable=true',
    'share.coordinator.state.topic.num.partitions=1',
  ])
  client = await connect({ bootstrap, onWarning() {} })
})
afterAll(async () => {
  await client?.close()
  await node?.close()
})

const until = <T>(read: () => T) => expect.poll(read, { timeout: 30_000 })
const jobs = (count: number, options = {}) =>
  Array.from({ length: count }, (_, data) => ({ data, ...options }))
const hour = 3_600_000

async function received(queue: string): Promise<number> {
  const response = await fetch(`${url}/${queue}/receive?max=100`, { method: 'POST' })
  expect(response.ok).toBe(true)
  return ((await response.json()) as { messages: unknown[] }).messages.length
}

it('begins no more jobs in any window than the limiter allows', async () => {
  const queue = await client.queue('rate', { limiter: { max: 5, duration: 400 } })
  await queue.addBulk(jobs(20))
  const starts: number[] = []
  const begun = performance.now()
  for (let count = 0; count < 3; count++) {
    queue.work(() => void starts.push(performance.now() - begun), { concurrency: 4 })
  }
  await until(() => starts.length).toBe(20)
  // A busy machine can only make a job later.
  for (const [at, ms] of starts.entries()) expect(ms).toBeGreaterThan(Math.floor(at / 5) * 400)
  await queue.close()
})

it('gives no fresh allowance after a restart, and follows a new limit at once', async () => {
  const queue = await client.queue('hourly', { limiter: { max: 3, duration: hour } })
  await queue.addBulk(jobs(3))
  const worker = queue.work(() => {})
  await until(() => queue.counts()).toMatchObject({ ready: 0, running: 0 })
  await worker.close()
  await queue.addBulk(jobs(4))
  await node.restart()
  await until(() => queue.counts()).toMatchObject({ ready: 4 })
  expect(await received('hourly')).toBe(0)
  await client.queue('hourly', { limiter: null })
  await until(() => received('hourly')).toBe(4)
})

it('runs only so many jobs at a time, in all and of each key', async () => {
  const queue = await client.queue('tenants', { concurrency: 3, keyConcurrency: 2 })
  await queue.addBulk([...jobs(30, { orderKey: 'big' }), ...jobs(5, { orderKey: 'small' })])
  const running: (string | null)[] = []
  const [most, gate] = [{ all: 0, big: 0, done: 0 }, Promise.withResolvers<void>()]
  const handler = async ({ orderKey }: { orderKey: string | null }) => {
    running.push(orderKey)
    most.all = Math.max(most.all, running.length)
    most.big = Math.max(most.big, running.filter((key) => key === 'big').length)
    await gate.promise
    running.splice(running.indexOf(orderKey), 1)
    most.done++
  }
  for (let count = 0; count < 2; count++) queue.work(handler, { concurrency: 10 })
  await until(() => running.map(String).sort()).toEqual(['big', 'big', 'small'])
  gate.resolve()
  await until(() => most).toEqual({ all: 3, big: 2, done: 35 })
  await queue.close()
})

it('is paused for the workers of every protocol, and shows that', async () => {
  const queue = await client.queue('paused')
  const connection = await amqp.connect(amqpUrl(node.portOf('AMQP')))
  onTestFinished(() => connection.close())
  const channel = await connection.createChannel()
  await channel.assertQueue('paused')
  await queue.pause()
  await queue.addBulk(jobs(4))
  const got: unknown[] = []
  queue.work(({ data }) => void got.push(data))
  await channel.consume('paused', (message) => void got.push(message), { noAck: true })
  expect([await received('paused'), await channel.get('paused')]).toEqual([0, false])
  expect([await queue.isPaused(), await queue.counts(), got]).toMatchObject([
    true,
    { ready: 4 },
    [],
  ])
  const metrics = await (await fetch(`http://127.0.0.1:${node.httpPort}/metrics`)).text()
  expect(metrics).toContain('samsa_share_group_paused{group="paused.queue"} 1')
  await samsaOutput(node.port, ['group', 'resume', 'paused.queue'])
  await until(() => got.length).toBe(4)
  await samsaOutput(node.port, ['group', 'pause', 'paused.queue'])
  expect(await queue.isPaused()).toBe(true)
  expect((await runSamsaAt(node.port, ['group', 'pause', 'paused'])).stderr).toContain('NAME.queue')
  await queue.close()
})

it('puts a job back without spending an attempt, however often, and across a restart', async () => {
  const queue = await client.queue('back')
  const { id } = await queue.add('job')
  const attempts: number[] = []
  queue.work(
    async ({ attempt, moveToDelayed }) => {
      if (attempts.push(attempt) > 30) return 'done'
      await moveToDelayed(Date.now() + (attempts.length < 30 ? 1 : hour))
      if (attempts.length % 2 === 0) throw new DelayedError()
      return 'ignored'
    },
    { retries: 0 },
  )
  const later = async () => ((await queue.getJob(id))?.runAt ?? 0) > Date.now() + hour / 2
  await until(later).toBe(true)
  await node.restart()
  await until(later).toBe(true)
  await queue.promote(id)
  expect(await queue.waitFor(id)).toBe('done')
  expect(attempts).toEqual(Array.from({ length: 31 }, () => 1))
  await queue.close()
})

it('keeps the promotion of a retry while no worker runs', async () => {
  const queue = await client.queue('promoted')
  const { id } = await queue.add('job')
  const worker = queue.work(() => Promise.reject(new Error('no')), { backoff: hour, onError() {} })
  await until(() => queue.counts()).toMatchObject({ delayed: 1 })
  await worker.close()
  expect(await queue.promote(id)).toBe(true)
  await node.restart()
  expect(await queue.getJob(id)).toMatchObject({ state: 'waiting', attempts: 1 })
})

it.each([
  [{ limiter: { max: 5 } }, 'limiter needs max and duration'],
  [{ concurrency: 0 }, 'concurrency must be a whole number'],
  [{ ordered: true, keyConcurrency: 2 }, 'give ordered or keyConcurrency'],
  [{ ordered: false, keyConcurrency: 1 }, 'give ordered or keyConcurrency'],
  [{ partitions: 4, concurrency: 3 }, 'it must be at least 4'],
])('refuses %j', async (options, message) => {
  await expect(client.queue('refused', options as object)).rejects.toThrow(message)
})
