// Job queues of @samsa/client on a real node, also together with Kafka's and AMQP's clients.

import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { SchemaRegistry, SchemaType } from '@kafkajs/confluent-schema-registry'
import {
  AddBulkError,
  type AddOptions,
  connect,
  type Failure,
  type Job,
  type Queue,
  type SamsaClient,
  UnrecoverableError,
} from '@samsa/client/client'
import amqp from 'amqplib'
import { Kafka, logLevel, Partitioners } from 'kafkajs'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { samsaOutput } from '../../support/cli/run-cli.ts'
import { collect } from '../../support/collect.ts'
import { kafkaJs } from '../../support/conformance/kafkajs-client.ts'
import { freePort } from '../../support/conformance/ports.ts'
import { amqpUrl } from '../../support/messaging-nodes.ts'
import { startTestNode, type TestNode } from '../../support/node.ts'

vi.setConfig({ testTimeout: 60_000 })

let node: TestNode
let client: SamsaClient
let bootstrap: string
const warnings: string[] = []

beforeAll(async () => {
  bootstrap = `127.0.0.1:${await freePort()}`
  node = await startTestNode([
    `samsa.grpc.listener=${bootstrap}`,
    'listeners=PLAINTEXT://127.0.0.1:0,AMQP://127.0.0.1:0,REGISTRY://127.0.0.1:0,WEB://127.0.0.1:0',
    'samsa.listener.protocol.map=AMQP:amqp,REGISTRY:registry,WEB:rest',
    'samsa.guest.enable=true',
    'group.share.min.record.lock.duration.ms=1000',
    'share.coordinator.state.topic.num.partitions=2',
  ])
  client = await connect({ bootstrap, onWarning: ({ message }) => warnings.push(message) })
})
afterAll(async () => {
  await client?.close()
  await node?.close()
})

const samsa = (...args: string[]) => samsaOutput(node.port, args)
const until = <T>(read: () => T) => expect.poll(read, { timeout: 30_000 })
const none = { ready: 0, running: 0, delayed: 0, dead: 0 }
const quiet = { onError() {} }

/** Starts a worker that collects the data of its jobs. */
function startWorker<Data>(queue: Queue<Data>, options = {}) {
  const seen: Data[] = []
  return { seen, worker: queue.work((job) => void seen.push(job.data), options) }
}

describe('adding', () => {
  it('runs the jobs that were added before the first worker, urgent ones first', async () => {
    const queue = await client.queue('first')
    expect(await queue.counts()).toEqual(none)
    await queue.addBulk([{ data: 'a' }, { data: { b: null } }, { data: 'c', priority: 9 }])
    expect(await queue.counts()).toEqual({ ...none, ready: 3 })
    const { seen } = startWorker(queue)
    await until(() => seen).toEqual(['c', 'a', { b: null }])
    await until(() => queue.counts()).toEqual(none)
  })

  it('keeps the order of the calls, with ids and without, whatever the codec takes', async () => {
    const encode = async (data: number) => {
      if (data % 3 === 0) await new Promise((resolve) => setImmediate(resolve))
      return String(data)
    }
    const queue = await client.queue('order', { codec: { encode, decode: Number } })
    const all = [...Array(60).keys()]
    await Promise.all(all.map((n) => queue.add(n, n % 7 < 3 ? { id: `job-${n}` } : {})))
    const { seen } = startWorker(queue)
    await until(() => seen).toEqual(all)
  })

  it('drops a job whose id is known, from any client and after a restart', async () => {
    const queue = await client.queue('once', { partitions: 3 })
    const other = await connect({ bootstrap })
    const same = await other.queue('once')
    const ids = [...Array(20).keys()].map((n) => `id-${n}`)
    const results = await Promise.all(
      [queue, same, queue].flatMap((one) => ids.map((id) => one.add(undefined, id, { id }))),
    )
    expect(results.filter(({ isDuplicate }) => !isDuplicate)).toHaveLength(20)
    await other.close()
    await node.restart()
    expect(await queue.add(undefined, 'again', { id: 'id-3' })).toEqual({
      id: 'id-3',
      isDuplicate: true,
    })
    expect(await queue.counts()).toEqual({ ...none, ready: 20 })
  })

  it('has one rule for ids, with a delay or without, which a cancellation frees', async () => {
    const queue = await client.queue('one-rule')
    const ways = [{}, { delay: 3_600_000 }, { delay: new Date(0) }]
    const isNew = async (options: AddOptions) => !(await queue.add(0, options)).isDuplicate
    for (const [at, first] of ways.entries()) {
      const id = `é ${at}`
      for (const second of ways) {
        expect([await isNew({ id, ...first }), await isNew({ id, ...second })]).toEqual([
          true,
          false,
        ])
        expect(await queue.cancel(id)).toBe(true)
      }
    }
    await node.restart()
    expect(await isNew({ id: 'é 0' })).toBe(true)
    const { seen } = startWorker(queue)
    await until(() => queue.counts()).toEqual(none)
    expect([seen, await isNew({ id: 'é 0', delay: 1 })]).toEqual([[0], false])
  })

  it('keeps an id while its job waits, and afterwards for the retention of the queue', async () => {
    const queue = await client.queue('kept')
    await queue.add(undefined, 'finished', { id: 'finished' })
    const { worker } = startWorker(queue)
    await until(() => queue.counts()).toEqual(none)
    await worker.close()
    await queue.add(undefined, 'waiting', { id: 'waiting' })
    // As retention does for the size of a busy queue.
    const admin = kafkaJs(`127.0.0.1:${node.port}`).admin()
    await admin.fetchTopicOffsets('kept')
    await admin.deleteTopicRecords({ topic: 'kept', partitions: [{ partition: 0, offset: '1' }] })
    await admin.disconnect()
    const isTaken = async (id: string) => (await queue.add(undefined, id, { id })).isDuplicate
    expect(await isTaken('finished')).toBe(true)
    await samsa('config', 'set', 'retention.ms=1', '--topic', 'kept')
    await until(() => isTaken('finished')).toBe(false)
    expect(await isTaken('waiting')).toBe(true)
    startWorker(queue)
    await until(() => isTaken('waiting')).toBe(false)
  })

  it('fails only the job that is too large', async () => {
    const queue = await client.queue('large')
    await samsa('config', 'set', 'max.message.bytes=2000', '--topic', 'large')
    const sizes = [900, 3_000, 900, 900]
    const results = await Promise.allSettled(
      sizes.map((size, n) => queue.add(undefined, 'x'.repeat(size), { id: String(n) })),
    )
    expect(results.map((one) => ('reason' in one ? one.reason.code : undefined))).toEqual([
      undefined,
      'MESSAGE_TOO_LARGE',
      undefined,
      undefined,
    ])
  })

  it('stores no job of a bulk with a wrong one, and tells which after a refusal', async () => {
    const encode = async (data: string) =>
      data === 'wrong' ? Promise.reject(new Error(data)) : data
    const queue = await client.queue('bulk', { codec: { encode, decode: String } })
    const statesAfter = async (...all: string[]) => {
      const error = await queue.addBulk(all.map((data) => ({ data }))).catch((thrown) => thrown)
      expect(error).toBeInstanceOf(AddBulkError)
      return [error.code, ...error.results.map(({ status }: { status: string }) => status[0])]
    }
    expect(await statesAfter('a', 'wrong', 'c')).toEqual(['INVALID_RECORD', 'r', 'r', 'r'])
    expect(await statesAfter('a', 'x'.repeat(2e6), 'c')).toEqual([
      'MESSAGE_TOO_LARGE',
      'f',
      'r',
      'f',
    ])
    expect(await queue.counts()).toEqual({ ...none, ready: 2 })
  })

  it('delays, cancels and expires jobs', async () => {
    const queue = await client.queue('later', { partitions: 2 })
    await queue.add('expired', { ttl: 1 })
    const { id } = await queue.add('cancelled', { delay: 366 * 86_400_000 })
    await queue.add(undefined, 'replaced', { delay: 3_600_000, id: 'x' })
    await until(async () => (await queue.counts()).delayed).toBe(2)
    expect([await queue.cancel(id), await queue.cancel(id)]).toEqual([true, false])
    expect(await queue.cancel('x')).toBe(true)
    const dueMs = Date.now() + 300
    await queue.add(undefined, 'due', { delay: new Date(dueMs), id: 'x' })
    const seen: unknown[] = []
    queue.work((job) => void seen.push([job.id, job.data, Date.now() >= dueMs]))
    await until(() => seen).toEqual([['x', 'due', true]])
    await until(() => queue.counts()).toEqual(none)
  })

  it('encodes with a registered schema, also where brokers validate the jobs', async () => {
    const registry = new SchemaRegistry({ host: `http://127.0.0.1:${node.portOf('REGISTRY')}` })
    const schema = {
      type: 'record',
      name: 'Order',
      namespace: 'shop',
      fields: [{ name: 'n', type: 'int' }],
    }
    const subject = 'orders-value'
    const { id } = await registry.register(
      { type: SchemaType.AVRO, schema: JSON.stringify(schema) },
      { subject },
    )
    const codec = {
      encode: (data: { n: unknown }) => registry.encode(id, data),
      decode: (value: Buffer) => registry.decode(value),
    }
    const queue = await client.queue('orders', { codec })
    const validation = [
      'confluent.value.schema.validation=true',
      'samsa.schema.validation.mode=full',
    ]
    await samsa('config', 'set', ...validation, '--topic', 'orders')
    await expect(queue.add({ n: 'one' })).rejects.toThrow(/int/)
    const plain = await client.queue('orders')
    for (const options of [{}, { id: 'plain' }, { delay: 1 }]) {
      await expect(plain.add({ n: 0 }, options)).rejects.toThrow(/INVALID_RECORD/)
    }
    await queue.add({ n: 0 }, { delay: 3_600_000, id: 'cancelled' })
    expect(await queue.cancel('cancelled')).toBe(true)
    await queue.add({ n: 1 }, { id: 'first' })
    await queue.schedule('often', '* * * * * *', { n: -100 })
    const { seen } = startWorker(queue)
    await until(() => seen.slice(0, 2).map(({ n }) => n)).toEqual([1, -100])
    await queue.unschedule('often')
    await queue.add({ n: 2 }, { delay: 1 })
    await until(() => seen.map(({ n }) => n)).toContain(2)
  })
})

describe('cancelling', () => {
  it('removes waiting jobs by any kind of id, for good, and leaves the others', async () => {
    const queue = await client.queue<number>('cancel', { partitions: 2 })
    // Many pages of a search, each with several batches.
    const headers = { filler: 'x'.repeat(2_000) }
    const ids: string[] = []
    for (let first = 0; first < 300; first += 10) {
      const jobs = Array.from({ length: 10 }, (_, at) => first + at).map((data) => {
        return { data, headers, id: first % 20 === 0 ? `job-${data}` : undefined }
      })
      ids.push(...(await queue.addBulk(jobs)).map(({ id }) => id))
    }
    const gone = [150, 0, 299, 17, 140, 141]
    for (const at of gone) expect(await queue.cancel(ids[at] ?? '')).toBe(true)
    const again = [ids[0] ?? '', ids[17] ?? '', 'unknown', '0:100000']
    expect(await Promise.all(again.map((id) => queue.cancel(id)))).toEqual(again.map(() => false))
    expect(await queue.counts()).toEqual({ ...none, ready: 294 })
    await node.restart()
    const { seen } = startWorker(queue)
    await until(() => queue.counts()).toEqual(none)
    expect(seen.sort((a, b) => a - b)).toEqual([...ids.keys()].filter((at) => !gone.includes(at)))
    expect(await queue.cancel(ids[1] ?? '')).toBe(false)
  })

  it('leaves a running job, and frees the key of a job that waits for a retry', async () => {
    const queue = await client.queue<string>('cancel-keys', { ordered: true })
    await queue.addBulk(['a', 'b', 'c'].map((id) => ({ id, data: id, orderKey: 'key' })))
    const fail = Promise.withResolvers<void>()
    const runs: string[] = []
    const handler = ({ data }: Job<string>) => runs.push(data) === 1 && fail.promise
    queue.work(handler, { ...quiet, concurrency: 3, backoff: 3_600_000 })
    await until(() => runs).toEqual(['a'])
    expect([await queue.cancel('a'), await queue.cancel('b')]).toEqual([false, true])
    fail.reject(new Error('later'))
    await until(() => queue.counts()).toEqual({ ...none, ready: 1, delayed: 1 })
    expect(await queue.cancel('a')).toBe(true)
    await until(() => queue.counts()).toEqual(none)
    expect(runs).toEqual(['a', 'c'])
  })

  it('says true for exactly the jobs that never run, while jobs fall due and start', async () => {
    const queue = await client.queue<string>('cancel-race')
    const { seen } = startWorker(queue, { concurrency: 2 })
    const kept: string[] = []
    const race = async (lane: number) => {
      for (let delay = 0; delay < 40; delay += 2) {
        const id = `${lane}-${delay}`
        await queue.add(undefined, id, { id, delay: lane % 2 === 0 ? delay : 0 })
        if (!(await queue.cancel(id))) kept.push(id)
      }
    }
    await Promise.all([...Array(8).keys()].map(race))
    await queue.add('last', { delay: 100 })
    await until(() => seen).toContain('last')
    await until(() => seen.toSorted()).toEqual([...kept, 'last'].sort())
  })

  it('keeps its place among the calls for the same id', async () => {
    const queue = await client.queue('cancel-order')
    const add = (data: string) => queue.add(undefined, data, { id: 'x', delay: 3_600_000 })
    const [, cancelled] = await Promise.all([add('old'), queue.cancel('x'), add('new')])
    expect([cancelled, await queue.cancel('x')]).toEqual([true, true])
  })

  it('removes a message that an AMQP client has published', async () => {
    const queue = await client.queue('cancel-amqp')
    const connection = await amqp.connect(amqpUrl(node.portOf('AMQP')))
    const channel = await connection.createConfirmChannel()
    await channel.assertQueue('cancel-amqp')
    for (const messageId of ['a', 'b', 'c']) {
      channel.sendToQueue('cancel-amqp', Buffer.from(messageId), { messageId })
    }
    await channel.waitForConfirms()
    await channel.get('cancel-amqp')
    expect([await queue.cancel('a'), await queue.cancel('b')]).toEqual([false, true])
    expect(await channel.get('cancel-amqp')).toMatchObject({ content: Buffer.from('c') })
    await connection.close()
  })
})

describe('wrong arguments', () => {
  it.each([
    [{ delay: '1h' }, /delay must be a number of milliseconds, 0 or more, not "1h"/],
    [{ delay: new Date('never') }, /delay is an invalid Date/],
    [{ delay: 1e12 }, /delivery.delay.max.ms/],
    [{ priority: 10 }, /priority must be a whole number from 0 to 9/],
    [{ id: 17 }, /id must be a string/],
    [{ jobId: 'a' }, /has no option jobId: use id/],
    [{ orderKey: 'a' }, /orderKey needs an ordered queue/],
    [{ headers: { n: 1 } }, /the header n must be a string/],
    [{ headers: { 'X-Delay-Ms': '5' } }, /use the option delay/],
  ])('%j fails that call alone', async (options, message) => {
    const queue = await client.queue('wrong')
    const [before, wrong, after] = [queue.add(1), queue.add(2, options as AddOptions), queue.add(3)]
    await expect(wrong).rejects.toThrow(message)
    await Promise.all([before, after])
  })

  it('names what is wrong with data, workers, schedules and queues', async () => {
    const queue = await client.queue('wrong')
    await expect(queue.add(undefined)).rejects.toThrow(/the data must be JSON/)
    await expect(queue.add('name', { to: 1 } as AddOptions)).rejects.toThrow(
      /add\("name", data, {}\)/,
    )
    await expect(queue.add(1n)).rejects.toThrow(/BigInt/)
    expect(() => queue.work(() => {}, { concurrency: 0 })).toThrow(/concurrency/)
    expect(() => queue.work(() => {}, { backoff: 1e9 })).toThrow(/share.retry.delays/)
    await expect(queue.schedule('a', 'daily', 1)).rejects.toThrow(/five fields/)
    await expect(queue.schedule('a', '0 3 * * *', 1, { timeZone: 'Mars' })).rejects.toThrow(/Mars/)
    await expect(client.queue('wrong', { ordered: true })).rejects.toThrow(/is not ordered/)
    await expect(client.queue('a:b')).rejects.toThrow(/INVALID_TOPIC/)
    const ordered = await client.queue('wrong-order', { ordered: true })
    await expect(ordered.add(1, { priority: 1 })).rejects.toThrow(/because it is ordered/)
  })

  it('names the command that makes a queue of a topic that forbids delays', async () => {
    await client.createTopic('plain', { configs: { 'queue.enable': false } })
    const error = await client.queue('plain').catch((thrown) => thrown)
    await samsa(...error.message.split('run: samsa ')[1].split(' '))
    await expect((await client.queue('plain')).add(1)).resolves.toMatchObject({ id: '0:0' })
  })
})

describe('working', () => {
  it('retries a throw, keeps the last error, and runs the dead job again', async () => {
    const queue = await client.queue('failing')
    const headers = { traceparent: '00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01' }
    await queue.add(undefined, 'bad', { id: 'bad-1', headers })
    const runs: unknown[] = []
    let isMended = false
    const handler = (job: Job) => {
      runs.push([job.id, job.attempt, job.headers])
      if (!isMended) throw new RangeError(`attempt ${job.attempt}`)
    }
    queue.work(handler, { retries: 2, backoff: 10 })
    await until(() => queue.counts()).toEqual({ ...none, dead: 1 })
    expect(await collect(queue.deadJobs())).toMatchObject([
      {
        id: 'bad-1',
        data: 'bad',
        attempts: 3,
        error: expect.stringMatching(/^RangeError: attempt 3\n +at /),
      },
    ])
    expect(warnings.at(-1)).toMatch(/The job bad-1 of failing is dead after attempt 3/)
    isMended = true
    expect(await queue.retryDead(['other'])).toBe(0)
    expect(await queue.retryDead()).toBe(1)
    await until(() => runs).toEqual([1, 2, 3, 1].map((attempt) => ['bad-1', attempt, headers]))
    await until(() => queue.counts()).toEqual(none)
    expect(await queue.retryDead()).toBe(0)
  })

  it('agrees with the commands on which dead jobs were sent back', async () => {
    const queue = await client.queue('redriven')
    await queue.addBulk(['a', 'b', 'c'].map((id) => ({ id, data: id })))
    const failing = queue.work(() => Promise.reject(new UnrecoverableError('no')), quiet)
    await until(() => queue.counts()).toEqual({ ...none, dead: 3 })
    await failing.close()
    await queue.retryDead(['b'])
    await samsa('group', 'redrive', 'redriven.queue', '--execute')
    expect(await queue.counts()).toEqual({ ...none, ready: 3 })
  })

  it('gives many jobs that fail together their own errors', async () => {
    const queue = await client.queue<number>('burst')
    await queue.addBulk(Array.from({ length: 300 }, (_, data) => ({ data })))
    const handler = ({ data }: Job<number>) => Promise.reject(`${data} `.repeat(3_000))
    queue.work(handler, { ...quiet, retries: 0, concurrency: 300 })
    await until(() => queue.counts()).toEqual({ ...none, dead: 300 })
    for await (const { data, error } of queue.deadJobs()) {
      expect(error).toBe(`${data} `.repeat(3_000).slice(0, 4_096))
    }
  })

  it('keeps the data of a dead job that is too large for the dead-letter topic', async () => {
    const queue = await client.queue('large-dead')
    await samsa('config', 'set', 'max.message.bytes=4000000', '--topic', 'large-dead')
    const data = 'x'.repeat(2_000_000)
    await until(() => queue.add(data)).toBeDefined()
    const worker = queue.work(() => Promise.reject(new Error('no')), { ...quiet, retries: 0 })
    await until(() => queue.counts()).toEqual({ ...none, dead: 1 })
    await worker.close()
    expect((await collect(queue.deadJobs()))[0]?.data === data).toBe(true)
    expect(await queue.retryDead()).toBe(1)
  })

  it('makes a failed job dead whose ttl ends before a worker is back', async () => {
    const queue = await client.queue('failed-ttl')
    const failed = Promise.withResolvers<unknown>()
    const onError = (_: unknown, failure: unknown) => failed.resolve(failure)
    const handler = ({ data }: Job) => data === 'code' && Promise.reject(worker.close())
    const worker = queue.work(handler, { backoff: 0, onError })
    await until(() => worker.health.isHealthy).toBe(true)
    await queue.add('code', { ttl: 3_000 })
    expect(await failed.promise).toMatchObject({ isDead: false })
    await until(() => queue.counts()).toEqual({ ...none, dead: 1 })
    expect(await collect(queue.deadJobs())).toMatchObject([
      { data: 'code', error: expect.stringMatching(/expired/) },
    ])
  })

  it('uses up no retry by deploys, also across a restart of the broker', async () => {
    const queue = await client.queue('deploys')
    await queue.add('long')
    for (const isDeaf of [true, false]) {
      const own = await connect({ bootstrap, onWarning() {} })
      const started = Promise.withResolvers<void>()
      const handler = ({ signal }: Job) =>
        new Promise((_, reject) => {
          started.resolve()
          if (!isDeaf) signal.addEventListener('abort', () => reject(signal.reason))
        })
      ;(await own.queue('deploys')).work(handler, { retries: 0 })
      await started.promise
      await own.close({ timeout: 0 })
      await until(() => queue.counts()).toEqual({ ...none, ready: 1 })
    }
    await client.configureGroup('deploys.queue', { 'share.record.lock.duration.ms': 1_000 })
    await node.restart()
    const failures: unknown[] = []
    const onError = (_: unknown, { attempt, isDead }: Failure) => failures.push([attempt, isDead])
    queue.work(() => Promise.reject(new Error('503')), { retries: 1, backoff: 0, onError })
    await until(() => failures).toEqual([
      [2, false],
      [3, true],
    ])
  })

  it('goes on after an onError that fails', async () => {
    const queue = await client.queue('bad-logger')
    await queue.add(1)
    const onError = () => Promise.reject(new Error('the logger is down'))
    queue.work(() => Promise.reject(new Error('no')), { retries: 1, backoff: 0, onError })
    await until(() => queue.counts()).toEqual({ ...none, dead: 1 })
  })

  it('sees the dead jobs of a queue that was created again', async () => {
    const old = await client.queue('again')
    const fail = async (...data: string[]) => {
      await old.addBulk(data.map((one) => ({ data: one })))
      const worker = old.work(() => Promise.reject(new UnrecoverableError('no')), quiet)
      const same = await connect({ bootstrap })
      const fresh = await same.queue('again')
      await until(() => fresh.counts()).toEqual({ ...none, dead: data.length })
      await Promise.all([worker.close(), same.close()])
    }
    await fail('a')
    await old.retryDead()
    await old.counts()
    for (const topic of ['again', 'dlq.again']) await samsa('topic', 'delete', topic, '--yes')
    await client.queue('again')
    await fail('b', 'c', 'd', 'e')
    expect(await old.counts()).toEqual({ ...none, dead: 4 })
  })

  it('fails an attempt at its timeout, and aborts its signal', async () => {
    const queue = await client.queue('slow')
    await queue.add(1)
    const signals: AbortSignal[] = []
    const handler = (job: Job) => new Promise(() => signals.push(job.signal))
    queue.work(handler, { ...quiet, timeout: 20, retries: 1, backoff: () => 0 })
    await until(() => queue.counts()).toEqual({ ...none, dead: 1 })
    expect(signals.map(({ reason }) => reason.name)).toEqual(['TimeoutError', 'TimeoutError'])
  })

  it('keeps the lock of a long job, also while it closes, and leaves the rest to others', async () => {
    const queue = await client.queue('long')
    await client.configureGroup('long.queue', {
      'share.record.lock.mode': 'timed',
      'share.record.lock.duration.ms': 3_000,
    })
    await queue.addBulk([{ data: 'long' }, { data: 'next' }])
    const [started, finish] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()]
    const worker = queue.work(() => (started.resolve(), finish.promise))
    await started.promise
    let isClosed = false
    const closed = worker.close().then(() => (isClosed = true))
    const { seen } = startWorker(queue)
    // By the broker's clock, this comes after the first lock would have ended.
    await queue.add('after the lock', { delay: 3_500 })
    await until(() => seen).toEqual(['next', 'after the lock'])
    expect(isClosed).toBe(false)
    finish.resolve()
    await closed
    expect(await queue.counts()).toMatchObject({ ready: 0, dead: 0 })
    await until(() => queue.counts()).toEqual(none)
    expect(seen).toHaveLength(2)
  })

  it('leaves jobs to idle workers when its own jobs become slow', async () => {
    const queue = await client.queue('fair')
    const finish = Promise.withResolvers<void>()
    let fast = 0
    queue.work(({ data }) => (data === 'fast' ? fast++ : finish.promise))
    await queue.addBulk(Array.from({ length: 500 }, () => ({ data: 'fast' })))
    await until(() => fast).toBe(500)
    await queue.addBulk(Array.from({ length: 10 }, () => ({ data: 'slow' })))
    const { seen } = startWorker(queue)
    // Well before the 30 s of a lock.
    await expect.poll(() => seen.length, { timeout: 15_000 }).toBeGreaterThanOrEqual(9)
    finish.resolve()
  })

  it('runs a job once, though its broker restarts meanwhile', async () => {
    const queue = await client.queue('restarted')
    await queue.add('long')
    const finish = Promise.withResolvers<void>()
    const runs: unknown[] = []
    const handler = ({ data }: Job) => runs.push(data) === 1 && finish.promise
    queue.work(handler, { concurrency: 2 })
    await until(() => runs).toEqual(['long'])
    await node.restart()
    await queue.add('next')
    await until(() => runs).toEqual(['long', 'next'])
    finish.resolve()
    await until(() => queue.counts()).toEqual(none)
    expect(runs).toHaveLength(2)
  })

  it('runs the jobs of a key in order, through retries, and other keys beside them', async () => {
    const queue = await client.queue<string>('keys', { ordered: true, partitions: 2 })
    await queue.addBulk(['a1', 'a2', 'b1', 'a3'].map((data) => ({ data, orderKey: data[0] })))
    const done: string[] = []
    const handler = ({ data }: Job<string>) => {
      if (data === 'a1' && !done.includes('b1')) throw new Error('not yet')
      done.push(data)
    }
    queue.work(handler, { ...quiet, concurrency: 4, retries: 1_000, backoff: () => 10 })
    await until(() => done).toEqual(['b1', 'a1', 'a2', 'a3'])
  })

  it('lets handlers add jobs while the client closes', async () => {
    const own = await connect({ bootstrap })
    const [queue, next] = [await own.queue('closing'), await own.queue('closing-next')]
    await queue.add(1)
    const [started, finish] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()]
    queue.work(async () => {
      started.resolve()
      await finish.promise
      await next.add(2, { id: 'follow-up' })
    })
    await started.promise
    const closed = own.close()
    finish.resolve()
    await closed
    expect(await (await client.queue('closing')).counts()).toEqual(none)
    expect(await (await client.queue('closing-next')).counts()).toEqual({ ...none, ready: 1 })
  })
})

describe('schedules', () => {
  it('keeps all that are set at the same time, and changes nothing for a repeated one', async () => {
    const queue = await client.queue('many-schedules')
    const names = ['a', 'b', 'c', 'd']
    const set = (name: string) =>
      queue.schedule(name, '0 3 1 1 *', name, { timeZone: 'Asia/Tokyo' })
    await Promise.all(names.map(set))
    const config = () => samsa('config', 'get', 'queue.schedules', '--topic', 'many-schedules')
    const before = await config()
    await set('a')
    expect(await config()).toBe(before)
    expect([await queue.unschedule('b'), await queue.unschedule('b')]).toEqual([true, false])
    const schedules = await queue.schedules()
    expect(schedules.map(({ name }) => name).sort()).toEqual(['a', 'c', 'd'])
    expect(schedules[0]?.nextRun.toISOString()).toMatch(/-12-31T18:00:00.000Z$/)
  })

  it('adds each run once, also through a restart', async () => {
    const queue = await client.queue('ticks')
    await queue.schedule('tick', '* * * * * *', { n: 1 }, { headers: { from: 'cron' } })
    await until(async () => (await queue.counts()).ready).toBeGreaterThan(0)
    await node.restart()
    const { ready } = await queue.counts()
    await until(async () => (await queue.counts()).ready).toBeGreaterThan(ready)
    await queue.unschedule('tick')
    const jobs: Job[] = []
    queue.work((job) => void jobs.push(job))
    await until(() => queue.counts()).toEqual(none)
    expect(jobs[0]).toMatchObject({ data: { n: 1 }, headers: { from: 'cron' } })
    const ids = jobs.map(({ id }) => id)
    expect(ids[0]).toMatch(/^tick@.*\.000Z$/)
    expect(ids).toEqual([...new Set(ids)].sort((a, b) => a.localeCompare(b)))
  })
})

describe('other clients', () => {
  it('runs the jobs of Kafka and AMQP producers, and keeps what is not JSON', async () => {
    const queue = await client.queue('mixed')
    const kafka = new Kafka({ brokers: [`127.0.0.1:${node.port}`], logLevel: logLevel.NOTHING })
    const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner })
    await producer.connect()
    await producer.send({ topic: 'mixed', messages: [{ value: '"kafka"' }, { value: '<xml/>' }] })
    await producer.disconnect()
    const connection = await amqp.connect(amqpUrl(node.portOf('AMQP')))
    const channel = await connection.createConfirmChannel()
    await channel.assertQueue('mixed')
    channel.sendToQueue('mixed', Buffer.from('"amqp"'))
    await channel.waitForConfirms()
    await connection.close()
    const { seen } = startWorker(queue, quiet)
    await until(() => seen).toEqual(['kafka', 'amqp'])
    await until(() => queue.counts()).toEqual({ ...none, dead: 1 })
    const [dead] = await collect(queue.deadJobs())
    expect(dead).toMatchObject({ data: undefined, value: Buffer.from('<xml/>') })
    expect(dead?.error).toMatch(/the data is not JSON/)
  })

  it('does not run finished jobs again after an AMQP client has deleted its queue', async () => {
    const queue = await client.queue('deleted')
    await queue.add('finished')
    const first = startWorker(queue)
    await until(() => first.seen).toEqual(['finished'])
    await first.worker.close()
    const connection = await amqp.connect(amqpUrl(node.portOf('AMQP')))
    const channel = await connection.createChannel()
    await channel.assertQueue('deleted')
    await channel.deleteQueue('deleted')
    await connection.close()
    await queue.add('new')
    const { seen } = startWorker(queue)
    await until(() => seen).toEqual(['new'])
  })

  it('follows a message of an AMQP client by the id that its list shows', async () => {
    const queue = await client.queue('follow-amqp')
    const connection = await amqp.connect(amqpUrl(node.portOf('AMQP')))
    const channel = await connection.createConfirmChannel()
    await channel.assertQueue('follow-amqp')
    for (const messageId of ['a', 'b']) {
      channel.sendToQueue('follow-amqp', Buffer.from('7'), { messageId })
    }
    await channel.waitForConfirms()
    await connection.close()
    expect((await queue.getJobs('waiting')).jobs).toMatchObject([{ id: 'a' }, { id: 'b' }])
    expect(await queue.getJob('b')).toMatchObject({ state: 'waiting', data: 7 })
    expect([await queue.remove('b'), await queue.getJob('b')]).toEqual([true, undefined])
    const handler = ({ attempt }: { attempt: number }) => {
      if (attempt === 1) throw new Error('first')
      return 'sent'
    }
    queue.work(handler, { backoff: 3_600_000 })
    await until(() => queue.promote('a')).toBe(true)
    expect(await queue.waitFor('a')).toBe('sent')
    expect([await queue.remove('a'), await queue.getJob('a')]).toEqual([true, undefined])
  })

  it('shares a queue that an HTTP client has created', async () => {
    const post = async (path: string, json?: unknown) => {
      const url = `http://127.0.0.1:${node.portOf('WEB')}/queues/web${path}`
      return (await fetch(url, { method: 'POST', body: JSON.stringify(json) })).json()
    }
    await post('', 'by HTTP')
    const queue = await client.queue('web')
    await queue.add('by the client')
    const { messages } = (await post('/receive?waitMs=20000')) as {
      messages: { receipt: string }[]
    }
    await post('/reject', { receipts: messages.map(({ receipt }) => receipt) })
    const { seen } = startWorker(queue)
    await until(() => queue.counts()).toEqual({ ...none, dead: 1 })
    expect(seen).toEqual(['by the client'])
    expect(await collect(queue.deadJobs())).toMatchObject([{ data: 'by HTTP' }])
  })

  it.each(['the job queue', 'the AMQP queue'])(
    'has priorities and dead jobs with AMQP consumers, if %s is first',
    async (first) => {
      const name = first.replaceAll(' ', '-')
      const connection = await amqp.connect(amqpUrl(node.portOf('AMQP')))
      const channel = await connection.createChannel()
      if (first === 'the job queue') await client.queue(name)
      await channel.assertQueue(name)
      const queue = await client.queue(name)
      await queue.addBulk([{ data: 'plain' }, { data: 'urgent', priority: 5 }])
      const seen: string[] = []
      await channel.prefetch(1)
      await channel.consume(name, (message) => {
        if (message === null) return
        seen.push(JSON.parse(String(message.content)))
        if (seen.length === 1) channel.ack(message)
        else channel.reject(message, false)
      })
      await until(() => queue.counts()).toEqual({ ...none, dead: 1 })
      await connection.close()
      expect(seen).toEqual(['urgent', 'plain'])
      expect(await collect(queue.deadJobs())).toMatchObject([{ data: 'plain' }])
    },
  )
})

it('runs the example', async () => {
  const env = { ...process.env, SAMSA_GRPC: bootstrap }
  const { stdout } = await promisify(execFile)(process.execPath, ['examples/jobs/jobs.js'], { env })
  expect(stdout.trim().split('\n').sort()).toEqual([
    'dead: {"to":"nobody"}',
    ...[1, 2, 3].map((attempt) => `failed: no address in attempt ${attempt}`),
    'sent to customer-17',
    'sent to customer-18',
  ])
})
