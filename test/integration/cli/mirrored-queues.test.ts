// A queue is the same after a mirror's promotion, and after the way back, whoever works it: what is
// finished, counted, waiting for a retry, delayed, scheduled and dead.

import { connect, type Job, type Queue, UnrecoverableError } from '@samsa/client/client'
import amqp from 'amqplib'
import { expect, it, onTestFinished, vi } from 'vitest'
import type { MirrorStatus } from '../../../kafka-client/mirror/status.ts'
import { samsaOutput } from '../../support/cli/run-cli.ts'
import { collect } from '../../support/collect.ts'
import { freePort } from '../../support/conformance/ports.ts'
import { amqpUrl } from '../../support/messaging-nodes.ts'
import { startTestNode } from '../../support/node.ts'
import { restAt } from '../../support/rest.ts'
import { GrpcWireClient } from '../../support/rocketmq/grpc/wire-client.ts'

vi.setConfig({ testTimeout: 300_000 })
const patience = { timeout: 60_000, interval: 100 }
const hourMs = 3_600_000

async function startRegion() {
  const bootstrap = `127.0.0.1:${await freePort()}`
  const names = ['PLAINTEXT', 'AMQP', 'REST', 'ROCKETMQ']
  const node = await startTestNode([
    `samsa.grpc.listener=${bootstrap}`,
    `listeners=${names.map((name) => `${name}://127.0.0.1:0`).join()}`,
    'samsa.listener.protocol.map=AMQP:amqp,REST:rest,ROCKETMQ:rocketmq',
    'samsa.guest.enable=true',
    'offsets.topic.num.partitions=1',
    'share.coordinator.state.topic.num.partitions=1',
  ])
  const client = await connect({ bootstrap })
  const rocket = new GrpcWireClient(node.portOf('ROCKETMQ'))
  onTestFinished(async () => {
    rocket.close()
    await client.close()
    await node.close()
  })
  const samsa = (line: string) => samsaOutput(node.port, line.split(' '))
  const { call } = restAt(() => `http://127.0.0.1:${node.portOf('REST')}`)
  return {
    client,
    rocket,
    call,
    samsa,
    address: `127.0.0.1:${node.port}`,
    async amqp<T>(use: (channel: amqp.ConfirmChannel) => Promise<T>): Promise<T> {
      const connection = await amqp.connect(amqpUrl(node.portOf('AMQP')))
      const channel = await connection.createConfirmChannel()
      const result = await use(channel)
      await channel.close()
      await connection.close()
      return result
    },
  }
}
type Region = Awaited<ReturnType<typeof startRegion>>

async function move(from: Region, to: Region, name: string, option = ''): Promise<void> {
  await to.samsa(`mirror create ${name} --source ${from.address}${option} --execute`)
  const status = async () =>
    (JSON.parse(await to.samsa('mirror status --json')) as MirrorStatus[]).at(-1)
  await expect.poll(status, patience).toMatchObject({ lag: 0, problems: [], leftOut: [] })
  await to.samsa(`mirror promote ${name} --execute`)
}

/** Adds a last job, and returns the ids of those that run until that one has. */
async function workOff(queue: Queue, last: string): Promise<string[]> {
  await queue.add({}, { id: last })
  const ids: string[] = []
  const worker = queue.work(
    ({ id }) => {
      ids.push(id.replace(/@.*/, ''))
      if (id === 'failing') throw new Error('later')
      if (id === 'dead') throw new UnrecoverableError('never')
    },
    { backoff: () => hourMs, onError() {} },
  )
  await expect.poll(() => ids, patience).toContain(last)
  await worker.close()
  return ids.slice(0, -1)
}

/**
 * Each of these takes all that its queue has, finishes `finished`, and gives the others back. It
 * returns each body with the number of its delivery.
 */
const workers = {
  amqp: (region: Region, finished: string) =>
    region.amqp(async (channel) => {
      const seen: string[] = []
      for (let one = await channel.get('amqp'); one; one = await channel.get('amqp')) {
        const body = one.content.toString()
        seen.push(`${body}${(one.properties.headers?.['x-delivery-count'] ?? 0) + 1}`)
        if (finished.includes(body)) channel.ack(one)
      }
      return seen
    }),
  async http({ call }: Region, finished: string) {
    const { messages } = await call('POST /queues/http/receive?waitMs=20000&max=10')
    for (const { value, receipt } of messages) {
      const verb = finished.includes(value.body) ? 'acknowledge' : 'release'
      await call(`POST /queues/http/${verb}`, { receipts: [receipt] })
    }
    return messages.map(
      (one: { value: { body: string }; deliveryCount: number }) =>
        `${one.value.body}${one.deliveryCount}`,
    )
  },
  async rocketmq({ rocket }: Region, finished: string) {
    const waiting = { longPollingTimeout: { seconds: 20 } }
    const { messages } = await rocket.receive('rocket', 'rockets', waiting)
    for (const one of messages) {
      await (finished.includes(one.text) ? rocket.ack(one) : rocket.hide(one, 0))
    }
    return messages.map(({ text, attempt }) => `${text}${attempt}`)
  },
}

it('keeps the state of every kind of queue through a promotion and a failing back', async () => {
  const [east, west] = await Promise.all([startRegion(), startRegion()])
  const work = async (region: Region, finished: string, expected: string) => {
    for (const [name, worker] of Object.entries(workers)) {
      expect((await worker(region, finished)).join(' '), name).toBe(expected)
    }
  }
  const jobs = await east.client.queue('jobs')
  const at = new Date(Date.now() + 1_500)
  const daily = `${at.getUTCSeconds()} ${at.getUTCMinutes()} ${at.getUTCHours()} * * *`
  await jobs.schedule('daily', daily, {})
  for (const id of ['failing', 'dead', 'done']) await jobs.add({}, { id })
  await jobs.add({}, { id: 'delayed', delay: hourMs })
  await east.rocket.route('rocket')
  await east.rocket.send('rocket', 'locked')
  await east.rocket.take('rocket', 'rockets', 1)
  await east.amqp(async (channel) => {
    await channel.assertQueue('amqp', { arguments: { 'x-queue-type': 'quorum' } })
    for (const body of 'abcd') {
      channel.sendToQueue('amqp', Buffer.from(body))
      await east.call('POST /queues/http', { body })
      await east.rocket.send('rocket', body)
    }
    await channel.waitForConfirms()
  })
  await work(east, 'b', 'a1 b1 c1 d1')
  const written = () => east.samsa('consume -t jobs -e --json')
  await expect.poll(written, patience).toContain('daily@')
  expect((await workOff(jobs, 'east')).sort()).toEqual(['daily', 'dead', 'done', 'failing'])

  const expectSameJobs = async (region: Region, last: string) => {
    const queue = await region.client.queue('jobs')
    expect(await workOff(queue, last)).toEqual([])
    for (const id of ['failing', 'done', 'delayed', 'east']) {
      expect(await queue.add({}, { id })).toEqual({ id, isDuplicate: true })
    }
    expect(await collect(queue.deadJobs())).toMatchObject([{ id: 'dead' }])
    expect(await region.samsa('topic held jobs')).toContain('delayed')
  }
  await move(east, west, 'east')
  await work(west, 'd', 'a2 c2 d2')
  await expectSameJobs(west, 'west')

  // Only this region gets it, so its log is cut, and the state with it.
  await jobs.add({}, { id: 'lost' })
  await move(west, east, 'west', ' --fail-back')
  await work(east, 'ac', 'a3 c3')
  await expectSameJobs(east, 'back')
})

it('keeps the results of jobs, and a flow that is half done, through a promotion', async () => {
  const [east, west] = await Promise.all([startRegion(), startRegion()])
  const sum = async ({ data, getChildrenValues }: Job<number>) =>
    Object.values(await getChildrenValues<number>()).reduce((a, b) => a + b, data)
  const before = await east.client.queue<number>('flows')
  before.work(sum)
  const flow = await before.addFlow({
    data: 1,
    children: [{ data: 2 }, { data: 4, delay: hourMs }],
  })
  const [done = '', late = ''] = flow.children.map(({ id }) => id)
  await before.waitFor(done)
  await before.close()
  await move(east, west, 'results')
  const after = await west.client.queue<number>('flows')
  expect(await after.getJob(done)).toMatchObject({ state: 'completed', result: 2 })
  after.work(sum)
  await after.promote(late)
  expect(await after.waitFor(flow.id)).toBe(7)
})
