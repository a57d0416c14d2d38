// `npm run bench -- jobs`: adds and runs jobs with @samsa/client on one node, and with BullMQ on a
// Redis that syncs every write. See --help.

import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { rmSync } from 'node:fs'
import { createRequire } from 'node:module'
import { parseArgs } from 'node:util'
import { connect } from '@samsa/client/client'
import { quantile } from '../test/support/chaos/check-progress.ts'
import { startCluster } from '../test/support/conformance/cluster.ts'
import { installed, isInstalled } from '../test/support/conformance/installed.ts'
import { startRedis } from '../test/support/conformance/redis.ts'
import { samsaGrpcPort } from '../test/support/conformance/samsa-server.ts'
import { chosen, printMachine } from './micro.ts'
import { cpuSeconds, memory } from './process-stats.ts'
import { printMedians } from './rounds.ts'

const help = `Adds jobs of 1 KiB and runs them with a handler that only returns a number, on
Samsa and on BullMQ. Both keep each job and each result, and sync them to disk: Redis runs with
appendfsync always.

Usage: npm run bench -- jobs [options]

  --seconds N         of each row (default 5)
  --rounds N          each on a new server; their medians are shown (default 3)
  --systems NAME,...  samsa, bullmq (default both)
  --memory N          instead: the peak memory of a node under a limit of 768 MiB, with N small
                      jobs that have ids and results

Rows: adding with 1 and 100 calls in flight, also with ids; running those jobs with a concurrency
of 1 and 100; and 200 jobs a second, with the time from the call of add to the handler. The CPU time
is that of the server and the client. Data goes to TMPDIR, which should be on a disk.
Needs: npm run setup -- rabbit redis bullmq`

const { values: options } = parseArgs({
  options: {
    seconds: { type: 'string', default: '5' },
    rounds: { type: 'string', default: '3' },
    systems: { type: 'string', default: 'samsa,bullmq' },
    memory: { type: 'string' },
    help: { type: 'boolean', default: false },
  },
})
const rowMs = 1_000 * Number(options.seconds)
const host = '127.0.0.1'
const text = randomBytes(750).toString('base64')
const steadyPerSecond = 200

interface Data {
  readonly text: string
  readonly addedMs: number
}

interface JobQueue {
  add(data: Data, id: string | undefined): Promise<unknown>
  /** Closing waits until the results are stored. */
  work(handler: (data: Data) => number, concurrency: number): { close(): Promise<void> }
}

interface System {
  readonly pid: number
  queue(name: string): Promise<JobQueue>
  close(): Promise<void>
}

async function startSamsa(): Promise<System> {
  const cluster = await startCluster({ kind: 'samsa', nodes: 1 })
  const client = await connect({ bootstrap: `${host}:${samsaGrpcPort(cluster.port)}` })
  return {
    pid: cluster.pid,
    async queue(name) {
      const queue = await client.queue<Data>(name)
      return {
        add: (data, id) => queue.add(data, { id }),
        work: (handler, concurrency) => queue.work((job) => handler(job.data), { concurrency }),
      }
    },
    async close() {
      await client.close()
      await cluster.close()
    },
  }
}

interface Closable {
  close(): Promise<void>
}

interface BullMq {
  Queue: new (
    name: string,
    options: object,
  ) => Closable & { add(name: string, data: Data, options: object): Promise<unknown> }
  Worker: new (
    name: string,
    handler: (job: { data: Data }) => Promise<number>,
    options: object,
  ) => Closable
}

async function startBullMq(): Promise<System> {
  if (!isInstalled('redis') || !isInstalled('bullmq'))
    throw new Error('run: npm run setup -- rabbit redis bullmq')
  const { Queue, Worker } = createRequire(installed('bullmq', 'package.json'))('bullmq') as BullMq
  const { redis, dir, connection } = await startRedis()
  const queues: Closable[] = []
  return {
    pid: redis.pid,
    async queue(name) {
      const queue = new Queue(name, { connection })
      queues.push(queue)
      return {
        add: (data, jobId) => queue.add('job', data, { jobId }),
        work: (handler, concurrency) =>
          new Worker(name, async (job) => handler(job.data), { connection, concurrency }),
      }
    },
    async close() {
      await Promise.all(queues.map((queue) => queue.close()))
      await redis.kill9()
      rmSync(dir, { recursive: true })
    },
  }
}

/** Resolves with the number of jobs. */
async function fill(queue: JobQueue, inFlight: number, { withIds = false, forMs = rowMs }) {
  const endMs = performance.now() + forMs
  let count = 0
  const addAll = async () => {
    while (performance.now() < endMs) {
      count++
      await queue.add({ text, addedMs: 0 }, withIds ? `job-${count}` : undefined)
    }
  }
  await Promise.all(Array.from({ length: inFlight }, addAll))
  return count
}

/** Ends when the queue is empty, or the time is over. Resolves with the number of jobs. */
async function drain(queue: JobQueue, concurrency: number, available: number, forMs = rowMs) {
  const endMs = performance.now() + forMs
  const { promise, resolve } = Promise.withResolvers<void>()
  let count = 0
  const worker = queue.work(() => {
    if (++count === available || performance.now() > endMs) resolve()
    return count
  }, concurrency)
  await promise
  await worker.close()
  return count
}

async function steady(queue: JobQueue, waitsMs: number[]): Promise<number> {
  const count = Math.ceil((steadyPerSecond * rowMs) / 1_000)
  const { promise, resolve, reject } = Promise.withResolvers<void>()
  const worker = queue.work(({ addedMs }) => {
    if (waitsMs.push(performance.now() - addedMs) === count) resolve()
    return waitsMs.length
  }, 10)
  // The worker connects meanwhile.
  await new Promise((done) => setTimeout(done, 1_000))
  let added = 0
  const timer = setInterval(() => {
    queue.add({ text, addedMs: performance.now() }, undefined).catch(reject)
    if (++added === count) clearInterval(timer)
  }, 1_000 / steadyPerSecond)
  await promise
  await worker.close()
  return count
}

async function measure(system: System): Promise<string[]> {
  const lines: string[] = []
  const row = async (name: string, work: () => Promise<number>, more = () => '') => {
    const used = () => [system.pid, process.pid].map(cpuSeconds)
    const [before, startMs] = [used(), performance.now()]
    const count = await work()
    const rate = Math.round((count * 1_000) / (performance.now() - startMs))
    const [server = 0, client = 0] = used().map((now, at) =>
      Math.round((1e6 * (now - (before[at] ?? 0))) / count),
    )
    const speed = more() || `${rate} jobs/s`
    lines.push(`${name}: ${speed}, CPU per job ${server + client} µs (the server ${server})`)
    return count
  }
  const warm = await system.queue('warm')
  await drain(warm, 100, await fill(warm, 100, { forMs: 2_000 }), 2_000)
  const [few, many] = [await system.queue('few'), await system.queue('many')]
  const [withIds, paced] = [await system.queue('ids'), await system.queue('steady')]
  let available = await row('add, one in flight', () => fill(few, 1, {}))
  const manyCount = await row('add, many in flight', () => fill(many, 100, {}))
  await row('add with ids, many in flight', () => fill(withIds, 100, { withIds: true }))
  available += await fill(few, 100, {})
  await row('run, one at a time', () => drain(few, 1, available))
  await row('run, many at a time', () => drain(many, 100, manyCount))
  const waitsMs: number[] = []
  const waits = () =>
    `median ${quantile(waitsMs, 0.5).toFixed(1)} ms, p99 ${quantile(waitsMs, 0.99).toFixed(1)} ms`
  await row(`add and run ${steadyPerSecond} a second`, () => steady(paced, waitsMs), waits)
  return lines
}

async function measureMemory(count: number): Promise<void> {
  process.env['SAMSA_MEMORY_LIMIT'] = '768MiB'
  const cluster = await startCluster({ kind: 'samsa', nodes: 1 })
  const client = await connect({ bootstrap: `${host}:${samsaGrpcPort(cluster.port)}` })
  const peak = (when: string) =>
    console.log(`${when}: ${Math.round(memory(cluster.pid).peakMb)} MB`)
  try {
    const queue = await client.queue<number>('many')
    for (let from = 0; from < count; from += 1_000) {
      const numbers = Array.from({ length: Math.min(1_000, count - from) }, (_, at) => from + at)
      await queue.addBulk(numbers.map((data) => ({ data, id: `job-${data}` })))
    }
    peak('added')
    const worker = queue.work(({ data }) => data, { concurrency: 100 })
    await queue.waitFor(`job-${count - 1}`)
    await worker.close()
    peak('run')
    await cluster.kill9()
    await cluster.first.start()
    for (const data of [0, count >> 1]) assert.equal(await queue.waitFor(`job-${data}`), data)
    peak('looked up after kill -9')
  } finally {
    await client.close()
    await cluster.close()
  }
}

if (options.help) console.log(help)
else if (options.memory !== undefined) await measureMemory(Number(options.memory))
else {
  printMachine()
  for (const name of options.systems.split(',')) {
    const lines: string[] = []
    for (let round = 0; round < Number(options.rounds); round++) {
      const system = await chosen({ samsa: startSamsa, bullmq: startBullMq }, name)()
      lines.push(...(await measure(system).finally(() => system.close())))
    }
    printMedians(name, lines)
  }
}
