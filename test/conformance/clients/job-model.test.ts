// Generated jobs and flows on three nodes, while brokers and workers are killed and frozen. What
// the queues tell must agree with a model, at once and after the whole cluster was killed.
// SAMSA_JOB_ROUNDS=N makes N rounds, each with a fault of a broker and one of a worker.

import { type ChildProcess, spawn } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type AddedFlow, connect, type FlowChild, type JobEvent } from '@samsa/client/client'
import { listedStates } from '@samsa/proto/jobs'
import * as fc from 'fast-check'
import { expect, it, onTestFinished } from 'vitest'
import { startCluster } from '../../support/conformance/cluster.ts'
import { samsaGrpcPort } from '../../support/conformance/samsa-server.ts'
import { freshSeed } from '../../support/fresh-seed.ts'
import type { Data } from './job-model-worker.ts'

const rounds = Number(process.env['SAMSA_JOB_ROUNDS'] ?? 2)
const until = <T>(read: () => T) => expect.poll(read, { timeout: 180_000, interval: 100 })
const always = 1_000

interface Plan {
  readonly queue: 0 | 1
  readonly failures: number
  readonly ms: number
  /** Only for a job without children. The last two are delayed for an hour. */
  readonly fate: 'plain' | 'delayed' | 'promoted' | 'removed'
  readonly isIgnored: boolean
  readonly children: readonly Plan[]
}

const often = <T>(usual: T, ...rare: T[]) => fc.constantFrom(...Array<T>(6).fill(usual), ...rare)
const planOf = (depth: number): fc.Arbitrary<Plan> =>
  fc.record({
    queue: fc.constantFrom(0, 1),
    failures: often(0, 1, always),
    ms: often(0, 20, 300),
    fate: often<Plan['fate']>('plain', 'delayed', 'promoted', 'removed'),
    isIgnored: fc.boolean(),
    children: depth === 0 ? fc.constant([]) : fc.array(planOf(depth - 1), { maxLength: 2 }),
  })

interface Modelled extends Plan {
  readonly n: number
  readonly children: readonly Modelled[]
  id: string
}

const isRemoved = (job: Modelled) => job.children.length === 0 && job.fate === 'removed'
const mayRun = (job: Modelled): boolean =>
  !isRemoved(job) && job.children.every((child) => child.isIgnored || completes(child))
const completes = (job: Modelled) => mayRun(job) && job.failures !== always
const resultOf = (job: Modelled): unknown[] => [
  job.n,
  ...job.children.filter(completes).map(resultOf),
]
const stateOf = (job: Modelled) =>
  completes(job) ? 'completed' : isRemoved(job) ? 'removed' : 'failed'

it(`tells the states and results of the model (seed ${freshSeed})`, {
  timeout: 3_600_000,
}, async () => {
  const configs = {
    'group.share.min.record.lock.duration.ms': '3000',
    'group.share.record.lock.duration.ms': '3000',
    'share.coordinator.state.topic.num.partitions': '3',
    'offsets.topic.num.partitions': '3',
  }
  const cluster = await startCluster({ kind: 'samsa', nodes: 3, configs })
  const dir = mkdtempSync(join(tmpdir(), 'samsa-jobs-'))
  const file = join(dir, 'runs')
  writeFileSync(file, '')
  const runs = () => readFileSync(file, 'utf8').split('\n').slice(0, -1).map(Number)
  const bootstrap = cluster.nodes.map(({ host, port }) => `${host}:${samsaGrpcPort(port)}`).join()
  const client = await connect({ bootstrap, requestTimeoutMs: 120_000 })
  const workers: ChildProcess[] = []
  onTestFinished(async () => {
    for (const worker of workers) worker.kill('SIGKILL')
    await client.close({ timeout: 1 })
    await cluster.close()
    rmSync(dir, { recursive: true })
  })
  const queues = [
    await client.queue<Data>('a', { partitions: 3 }),
    await client.queue<Data>('b', { concurrency: 10, limiter: { max: 100, duration: 200 } }),
  ] as const
  const paused = await client.queue<Data>('paused')
  await paused.pause()
  await paused.add({ n: -1, failures: 0, ms: 0 }, { id: 'last' })
  const ticks = await client.queue<string>('ticks')
  // These two leave the config no room, so the third is a delayed job.
  for (const name of ['x', 'y']) await ticks.schedule(name, '@yearly', name.repeat(16_290))
  await ticks.schedule('tick', { every: 500 }, '')
  const program = join(import.meta.dirname, 'job-model-worker.ts')
  const startWorker = () =>
    workers.push(spawn(process.execPath, [program, bootstrap, file], { stdio: 'inherit' }))
  startWorker()
  startWorker()

  const events: JobEvent[] = []
  const streams = await Promise.all(queues.map((queue) => queue.events()))
  const following = streams.map(async (stream) => {
    for await (const event of stream) events.push(event)
  })

  const jobs: Modelled[] = []
  let count = 0
  const number = (plan: Plan): Modelled => {
    const job = { ...plan, n: count++, id: '', children: plan.children.map(number) }
    jobs.push(job)
    return job
  }
  const flowOf = ({ n, failures, ms, fate, children }: Modelled) => ({
    data: { n, failures, ms },
    delay:
      children.length > 0 || fate === 'plain' ? undefined : fate === 'delayed' ? 200 : 3_600_000,
    children: children.map(
      (one): FlowChild => ({
        ...flowOf(one),
        queue: queues[one.queue],
        ignoreDependencyOnFailure: one.isIgnored,
      }),
    ),
  })
  const follow = async (job: Modelled, added: AddedFlow): Promise<void> => {
    const [queue, { id }] = [queues[job.queue], added]
    job.id = id
    const below = job.children.map((one, at) => follow(one, added.children[at] as AddedFlow))
    if (job.children.length === 0 && job.fate === 'promoted') await queue.promote(id)
    if (isRemoved(job)) await queue.remove(id)
    const outcome = await queue.waitFor(id).catch(({ code }) => code)
    const code = isRemoved(job) ? 'JOB_NOT_FOUND' : 'JOB_FAILED'
    expect(outcome, `job ${job.n}`).toEqual(completes(job) ? resultOf(job) : code)
    await Promise.all(below)
  }
  const outcomes: Promise<void>[] = []
  /** Resolves once the workers are in the middle of the new jobs. */
  const addSome = async () => {
    const before = runs().length
    for (const plan of await fc.sample(planOf(2), { numRuns: 30, seed: freshSeed + count })) {
      const job = number(plan)
      const adding = queues[job.queue].addFlow({ ...flowOf(job), id: `root-${job.n}` })
      const outcome = adding.then((added) => follow(job, added))
      // It is awaited below.
      outcome.catch(() => undefined)
      outcomes.push(outcome)
    }
    await until(() => runs().length).toBeGreaterThan(before + 10)
  }
  const partitions = async () =>
    (await client.describeTopics()).topics.flatMap((one) => one.partitions)

  for (let round = 0; round < rounds; round++) {
    const { topics } = await client.describeTopics([round % 4 < 2 ? 'b' : 'a'])
    const leader = topics[0]?.partitions[0]?.leader ?? 1
    const node = cluster.node(leader)
    await addSome()
    const worker = workers[0] as ChildProcess
    if (round % 2 === 0) {
      worker.kill('SIGSTOP')
      await node.kill9()
      await addSome()
      worker.kill('SIGCONT')
      await node.start()
    } else {
      node.pause()
      workers.shift()?.kill('SIGKILL')
      startWorker()
      await addSome()
      await until(async () => (await partitions()).some((one) => one.leader === leader)).toBe(false)
      node.resume()
    }
    await until(async () =>
      (await partitions()).every((one) => one.inSyncReplicas.length === 3),
    ).toBe(true)
  }
  await Promise.all(outcomes)

  const idsIn = (state: string, queue: number) =>
    jobs
      .filter((job) => job.queue === queue && stateOf(job) === state)
      .map(({ id }) => id)
      .sort()
  const check = async () => {
    for (const [index, queue] of queues.entries()) {
      const dead = idsIn('failed', index).length
      await until(() => queue.counts()).toEqual({ ready: 0, running: 0, delayed: 0, dead })
      for (const state of listedStates) {
        const ids: string[] = []
        for (
          let page = await queue.getJobs(state);
          ;
          page = await queue.getJobs(state, { cursor: page.cursor })
        ) {
          ids.push(...page.jobs.map(({ id }) => id))
          if (page.cursor === undefined) break
        }
        expect(ids.sort(), `${state} jobs of ${queue.name}`).toEqual(idsIn(state, index))
      }
    }
    const told = await Promise.all(jobs.map(({ queue, id }) => queues[queue].getJob(id)))
    expect(told).toMatchObject(
      jobs.map((job) => {
        if (isRemoved(job)) return undefined
        const why = mayRun(job) ? `job ${job.n} fails` : 'its child'
        const end = completes(job)
          ? { result: resultOf(job) }
          : { error: expect.stringContaining(why) }
        return { state: stateOf(job), data: { n: job.n }, ...end }
      }),
    )
  }
  await check()
  expect(new Set(runs())).toEqual(new Set(jobs.filter(mayRun).map(({ n }) => n)))
  const lastEvents = () => {
    const last = new Map(events.map(({ jobId, event }) => [jobId, event]))
    return jobs.map(({ id }) => last.get(id))
  }
  await until(lastEvents).toEqual(jobs.map(stateOf))

  const runCount = runs().length
  await cluster.kill9()
  await cluster.restart()
  await check()
  expect(runs().length, 'no finished job runs again').toBe(runCount)
  const { ready } = await ticks.counts()
  await until(async () => (await ticks.counts()).ready).toBeGreaterThan(ready)
  await ticks.unschedule('tick')
  const tickIds = (await ticks.getJobs('waiting', { limit: 1_000 })).jobs.map(({ id }) => id)
  expect([new Set(tickIds).size, (await ticks.counts()).delayed]).toEqual([tickIds.length, 0])
  await paused.resume()
  expect(await paused.waitFor('last')).toEqual([-1])
  expect(workers.map(({ exitCode }) => exitCode)).toEqual([null, null])
  await client.close()
  await Promise.all(following)
})
