// The programs of docs/guides/migrate-from-bullmq.md, as they are written there, beside BullMQ.

import { rmSync } from 'node:fs'
import { createRequire } from 'node:module'
import { connect, type Queue, type SamsaClient } from '@samsa/client/client'
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest'
import { installed } from '../../support/conformance/installed.ts'
import { freePort } from '../../support/conformance/ports.ts'
import { startRedis } from '../../support/conformance/redis.ts'
import { conformanceSuite } from '../../support/conformance/suite.ts'
import { codeBlocksOf } from '../../support/docs/code-blocks.ts'
import { startTestNode, type TestNode } from '../../support/node.ts'

const blocks = codeBlocksOf('docs/guides/migrate-from-bullmq.md').map(({ text }) => text)
const hour = 3_600_000
const until = <T>(read: () => T) => expect.poll(read, { timeout: 60_000 })
const AsyncFunction = (async () => {}).constructor as FunctionConstructor

/** Runs the page's block that contains `text`, and then `after`. */
function runBlock(text: string, names: Record<string, unknown>, after = '') {
  const block = blocks.find((code) => code.includes(text))
  if (block === undefined) throw new Error(`the guide has no program with ${text}`)
  return new AsyncFunction(...Object.keys(names), `${block}\n${after}`)(...Object.values(names))
}

const idsIn = async (queue: Queue, state: 'waiting' | 'delayed') =>
  (await queue.getJobs(state)).jobs.map(({ id }) => id)

conformanceSuite('the guide for BullMQ', ['redis', 'bullmq'], () => {
  let node: TestNode
  let client: SamsaClient
  let server: Awaited<ReturnType<typeof startRedis>>

  beforeAll(async () => {
    const bootstrap = `127.0.0.1:${await freePort()}`
    server = await startRedis()
    node = await startTestNode([`samsa.grpc.listener=${bootstrap}`])
    client = await connect({ bootstrap, onWarning() {} })
  })
  afterAll(async () => {
    await client?.close()
    await node?.close()
    await server?.redis.stop()
    rmSync(server.dir, { recursive: true })
  })

  function bullMq(name: string) {
    const load = createRequire(installed('bullmq', 'package.json'))
    const { Queue, Worker, FlowProducer } = load('bullmq')
    const options = { connection: server.connection }
    const closing = <T extends { close(): Promise<void> }>(one: T) => {
      onTestFinished(() => one.close())
      return one
    }
    const redis = new (load('ioredis').Redis)(server.connection)
    onTestFinished(() => redis.disconnect())
    return {
      redis,
      bullQueue: closing(new Queue(name, options)),
      flows: closing(new FlowProducer(options)),
      work: (handler: () => unknown) => closing(new Worker(name, async () => handler(), options)),
    }
  }

  it('moves delayed, rescheduled and retried jobs with their due times, and no others', async () => {
    const { redis, bullQueue, flows, work } = bullMq('moved')
    const queue = await client.queue('moved')
    const old = { timestamp: Date.now() - 48 * hour }
    const earliestMs = Date.now() + hour / 2
    const backoff = { type: 'exponential', delay: hour, jitter: 0.5 }
    await bullQueue.add('retried', { id: 1 }, { ...old, attempts: 3, backoff })
    const worker = work(() => Promise.reject(new Error('later')))
    await until(() => bullQueue.getDelayedCount()).toBe(1)
    await worker.close()
    await (await bullQueue.add('rescheduled', 'text', { ...old, delay: 99 * hour })).changeDelay(
      2 * hour,
    )
    await bullQueue.add('delayed', {}, { delay: 3 * hour, backoff: { type: 'custom' } })
    await bullQueue.upsertJobScheduler('yearly', { pattern: '0 0 29 2 *' })
    const child = { name: 'child', queueName: 'moved', opts: { delay: hour } }
    await flows.add({ name: 'parent', queueName: 'moved', children: [child] })
    const latestMs = Date.now() + 3 * hour

    for (const _ of [1, 2]) await runBlock('getDelayed', { redis, bullQueue, queue })
    const { jobs } = await queue.getJobs('delayed')
    expect(jobs).toMatchObject([
      { name: 'retried', data: { id: 1 } },
      { name: 'rescheduled', data: 'text' },
      { name: 'delayed' },
    ])
    for (const { runAt = 0 } of jobs) expect(runAt >= earliestMs && runAt <= latestMs).toBe(true)
    const left = (await bullQueue.getDelayed()).map(({ name }: { name: string }) => name)
    expect(left).toEqual(['child', 'yearly'])

    const id = jobs[0]?.id ?? ''
    queue.work(() => Promise.reject(new Error('never')), { onError() {} })
    const promoted = async () => (await queue.promote(id)) || (await queue.getJob(id))
    await until(promoted).toMatchObject({ state: 'failed', attempts: 2 })
  })

  it('adds a job again when the last has ended, as deduplication does', async () => {
    const { bullQueue, work } = bullMq('syncs')
    const queue = await client.queue<string>('syncs')
    const [there, here]: [number[], string[]] = [[], []]
    const addUnlessPending = await runBlock('function addUnless', {}, 'return addUnlessPending')
    for (const round of [1, 2, 3]) {
      for (const data of [`${round}`, 'while it waits']) {
        await bullQueue.add('sync', data, { deduplication: { id: 'account' } })
        await addUnlessPending(queue, 'account', data)
      }
      const end = () => (round === 2 ? Promise.reject(new Error('failed')) : undefined)
      const workers = [
        work(() => there.push(round) && end()),
        queue.work(({ data }) => here.push(data) && end(), { retries: 0 }),
      ]
      await until(() => bullQueue.getJobCountByTypes('completed', 'failed')).toBe(round)
      await queue.waitFor('account').catch(({ code }) => expect(code).toBe('JOB_FAILED'))
      await Promise.all(workers.map((one) => one.close()))
    }
    expect([there, here]).toEqual([
      [1, 2, 3],
      ['1', '2', '3'],
    ])
  })

  it('drains the waiting jobs, frees their ids, and keeps retries, as drain does', async () => {
    const { bullQueue, work } = bullMq('drained')
    const queue = await client.queue('drained')
    const fail = () => Promise.reject(new Error('later'))
    const retries = { attempts: 2, backoff: hour }
    await bullQueue.add('a', {}, { jobId: 'retried', ...retries })
    await queue.add({}, { id: 'retried', ...retries })
    const workers = [work(fail), queue.work(fail)]
    await until(() => bullQueue.getDelayedCount()).toBe(1)
    await until(() => idsIn(queue, 'delayed')).toEqual(['retried'])
    await Promise.all(workers.map((one) => one.close()))
    await bullQueue.add('a', {}, { jobId: 'waiting' })
    await queue.addBulk([
      { data: 0, id: 'waiting' },
      ...Array.from({ length: 120 }, () => ({ data: 0 })),
    ])

    await bullQueue.drain()
    await runBlock("getJobs('waiting'", { queue })
    expect(await bullQueue.getJobCounts('waiting', 'delayed')).toMatchObject({
      waiting: 0,
      delayed: 1,
    })
    expect(await bullQueue.getJob('waiting')).toBeUndefined()
    expect([await idsIn(queue, 'waiting'), await idsIn(queue, 'delayed')]).toEqual([
      [],
      ['retried'],
    ])
    expect(await queue.add({}, { id: 'waiting' })).toMatchObject({ isDuplicate: false })
  })
})
