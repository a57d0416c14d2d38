// What a queue tells of its jobs, and the changes by id: by @samsa/client, HTTP and the commands.

import { AsyncLocalStorage } from 'node:async_hooks'
import { readFileSync } from 'node:fs'
import * as telemetry from '@opentelemetry/api'
import {
  connect,
  type FlowChild,
  type Job,
  type JobEvent,
  type Queue,
  type SamsaClient,
} from '@samsa/client/client'
import type { ListedState } from '@samsa/proto/jobs'
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import { runSamsaAt, samsaOutput } from '../../support/cli/run-cli.ts'
import { freePort } from '../../support/conformance/ports.ts'
import { startTestNode, type TestNode } from '../../support/node.ts'

vi.setConfig({ testTimeout: 300_000 })

let node: TestNode
let client: SamsaClient
let url: string
const warnings: string[] = []

beforeAll(async () => {
  const [bootstrap, web] = [`127.0.0.1:${await freePort()}`, `127.0.0.1:${await freePort()}`]
  url = `http://${web}/queues`
  node = await startTestNode([
    `samsa.grpc.listener=${bootstrap}`,
    `listeners=PLAINTEXT://127.0.0.1:0,WEB://${web}`,
    'samsa.listener.protocol.map=WEB:rest',
    'log.retention.check.interval.ms=200',
    'share.coordinator.state.topic.num.partitions=2',
  ])
  client = await connect({ bootstrap, onWarning: ({ code }) => warnings.push(code) })
})
afterAll(async () => {
  await client?.close()
  await node?.close()
})

const samsa = (...args: string[]) => samsaOutput(node.port, args)
const until = <T>(read: () => T) => expect.poll(read, { timeout: 30_000 })
const quiet = { onError() {} }
const hour = 3_600_000
const fail = (text: string) => Promise.reject(new Error(text))

async function listed<Data>(
  queue: Queue<Data>,
  state: ListedState,
  limit = 100,
): Promise<string[]> {
  const ids: string[] = []
  let cursor: string | undefined
  do {
    const page = await queue.getJobs(state, { limit, cursor })
    expect(page.jobs.length).toBeLessThanOrEqual(limit)
    ids.push(...page.jobs.map(({ id }) => id))
    cursor = page.cursor
  } while (cursor !== undefined)
  return ids
}

describe('a job by id', () => {
  it.each([{ id: 'é/1' }, {}])('goes through its states with %j', async (options) => {
    const queue = await client.queue(`life-${Object.keys(options).length}`, { partitions: 2 })
    const events = await queue.events()
    const before = Date.now()
    const { id } = await queue.add('mail', { to: 1 }, { ...options, headers: { a: 'b' } })
    const job = { id, name: 'mail', data: { to: 1 }, headers: { a: 'b' } }
    expect(await queue.getJob(id)).toMatchObject({ ...job, state: 'waiting', attempts: 0 })
    const gate = Promise.withResolvers<void>()
    const handler: Parameters<Queue['work']>[0] = async ({ name, attempt, updateProgress }) => {
      if (attempt === 1) throw new Error('first')
      await updateProgress({ done: 5 })
      await gate.promise
      return { name }
    }
    queue.work(handler, { backoff: hour, ...quiet })
    const error = expect.stringContaining('first')
    await until(() => queue.getJob(id)).toMatchObject({ state: 'delayed', attempts: 1, error })
    expect((await queue.getJob(id))?.runAt).toBeGreaterThan(before + 0.9 * hour)
    expect(await queue.promote(id)).toBe(true)
    const running = { state: 'active', progress: { done: 5 }, attempts: 2, error }
    await until(() => queue.getJob(id)).toMatchObject(running)
    expect(await listed(queue, 'active')).toEqual([id])
    expect([await queue.promote(id), await queue.remove(id)]).toEqual([false, false])
    const result = queue.waitFor(id)
    gate.resolve()
    expect(await result).toEqual({ name: 'mail' })
    const done = await queue.getJob(id)
    expect(done).toMatchObject({ ...job, ...running, state: 'completed', error: undefined })
    const times = [before, done?.timestamp, done?.processedOn, done?.finishedOn, Date.now()]
    expect(times.map(Number).sort((a, b) => a - b)).toEqual(times)
    expect(await queue.remove(id)).toBe(true)
    expect(await queue.getJob(id)).toBeUndefined()

    const seen: JobEvent[] = []
    for await (const event of events) if (seen.push(event) && event.event === 'removed') break
    expect(seen).toMatchObject([
      { event: 'waiting', jobId: id },
      { event: 'active', jobId: id },
      { event: 'retrying', error },
      { event: 'active' },
      { event: 'progress', progress: { done: 5 } },
      { event: 'completed', result: { name: 'mail' } },
      { event: 'removed', jobId: id },
    ])
    expect((await queue.add(1, options)).isDuplicate).toBe(false)
  })

  it('runs a delayed job now, once, even one that would wait for a year', async () => {
    const queue = await client.queue('promoted')
    const { id } = await queue.add(7, { delay: 365 * 24 * hour })
    expect(await queue.getJob(id)).toMatchObject({ state: 'delayed', data: 7 })
    const runs: unknown[] = []
    queue.work(({ data }) => runs.push(data))
    await Promise.all([queue.promote(id), queue.promote(id)])
    expect(await queue.waitFor(id)).toBe(1)
    await queue.waitFor((await queue.add(8)).id)
    expect(runs).toEqual([7, 8])
  })

  it('reads a large batch once for a worker that takes its jobs one by one over HTTP', async () => {
    const queue = await client.queue('batched')
    const text = 'x'.repeat(200)
    await queue.addBulk(Array.from({ length: 1_000 }, (_, n) => ({ data: text, id: `job-${n}` })))
    const post = async (path: string, body = {}) => {
      const headers = { 'content-type': 'application/json' }
      const how = { method: 'POST', headers, body: JSON.stringify(body) }
      return (await fetch(`${url}/batched/${path}`, how)).json()
    }
    const workOne = async () => {
      const { messages } = (await post('receive?waitMs=20000')) as {
        messages: { receipt: string }[]
      }
      await post('acknowledge', { receipts: messages.map(({ receipt }) => receipt) })
    }
    const readBytes = () => Number(/rchar: (\d+)/.exec(readFileSync('/proc/self/io', 'utf8'))?.[1])
    await workOne()
    const before = readBytes()
    for (let count = 0; count < 40; count++) await workOne()
    expect((readBytes() - before) / 40).toBeLessThan((1_000 * text.length) / 2)
    expect(await queue.getJob('job-40')).toMatchObject({ state: 'completed' })
  })

  it('no longer counts a job as delayed once it has run', async () => {
    const queue = await client.queue('counted')
    await queue.add(1, { delay: hour })
    queue.work(() => {})
    await queue.waitFor((await queue.add(2, { delay: 50 })).id)
    expect(await queue.counts()).toMatchObject({ delayed: 1 })
  })

  it("refuses an id that could be another job's, which has none of its own", async () => {
    const queue = await client.queue('places')
    const { id } = await queue.add('first')
    const [taken, other] = await Promise.allSettled([
      queue.add(undefined, 'second', { id }),
      queue.add(undefined, 'third', { id: '17:4' }),
    ])
    expect(taken).toMatchObject({ reason: { message: expect.stringContaining('add a prefix') } })
    expect(other.status).toBe('fulfilled')
    expect(await queue.getJob(id)).toMatchObject({ data: 'first' })
  })

  it('tells of a failure, also after the retention of the queue, and of a retry', async () => {
    const queue = await client.queue('failing')
    let isBroken = true
    queue.work(() => (isBroken ? fail('503') : 'fine'), { retries: 1, backoff: 1, ...quiet })
    await queue.addBulk([
      { data: 1, id: 'a' },
      { data: 2, id: 'b' },
    ])
    for (const id of ['a', 'b']) {
      const error = { code: 'JOB_FAILED', message: expect.stringContaining('503') }
      await expect(queue.waitFor(id)).rejects.toMatchObject(error)
    }
    expect(await queue.remove('b')).toBe(true)
    await until(() => listed(queue, 'failed')).toEqual(['a'])
    expect([await queue.getJob('b'), (await queue.counts()).dead]).toEqual([undefined, 1])
    const end = (await client.listOffsets('failing', 'latest'))[0]?.offset
    await samsa('topic', 'trim', 'failing', '--before', String(end), '--yes')
    expect(await queue.getJob('a')).toMatchObject({ state: 'failed', data: 1, attempts: 2 })
    isBroken = false
    await queue.retryDead(['a'])
    expect(await queue.waitFor('a')).toBe('fine')
  })

  it('ends every wait with its reason', async () => {
    const queue = await client.queue('waits')
    const codeOf = (wait: Promise<unknown>) => wait.then(String, ({ code }) => code)
    await queue.addBulk(['removed', 'slow', 'purged'].map((id) => ({ data: 0, id })))
    const waits = [
      queue.waitFor('0:99'),
      queue.waitFor('removed'),
      queue.waitFor('slow', { timeout: 50 }),
      queue.waitFor('slow', { signal: AbortSignal.timeout(50) }),
      queue.waitFor('purged'),
    ].map(codeOf)
    await Promise.all([waits[2], waits[3], queue.cancel('removed')])
    await samsa('group', 'purge', 'waits.queue', '--yes')
    expect(await Promise.all(waits)).toEqual([
      'JOB_NOT_FOUND',
      'JOB_NOT_FOUND',
      'REQUEST_TIMED_OUT',
      'REQUEST_ABORTED',
      'JOB_RESULT_UNKNOWN',
    ])
  })

  it('no longer waits once its ttl has ended, though nobody works or counts', async () => {
    const [asked, shown] = [await client.queue('expired'), await client.queue('expired-list')]
    for (const queue of [asked, shown]) {
      await queue.addBulk([
        { data: 0, id: 'kept' },
        { data: 0, id: 'late', ttl: 1 },
      ])
    }
    const wait = asked.waitFor('late', { timeout: 15_000 })
    await expect(wait).rejects.toMatchObject({ code: 'JOB_RESULT_UNKNOWN' })
    await until(() => listed(shown, 'waiting')).toEqual(['kept'])
  })

  it('is found and promoted as it is listed, if it was delayed without an id', async () => {
    const queue = await client.queue('nameless')
    await fetch(`${url}/nameless?delayMs=${hour}`, { method: 'POST', body: '7' })
    await queue.add(8, { id: 'named', delay: 2 * hour })
    expect(await listed(queue, 'delayed')).toEqual(['0:0', 'named'])
    expect(await queue.getJob('0:0')).toMatchObject({ state: 'delayed', data: 7 })
    expect(await queue.getJob('0:1')).toBeUndefined()
    expect(await runSamsaAt(node.port, ['job', 'remove', 'nameless', '0:0'])).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('without an id of its own'),
    })
    expect(await queue.promote('0:0')).toBe(true)
    await until(async () => (await queue.getJobs('waiting')).jobs).toMatchObject([{ data: 7 }])
  })

  it('keeps the error of an HTTP worker, though it has no id and no dead letter', async () => {
    const post = async (path: string, body = {}) => {
      const headers = { 'content-type': 'application/json' }
      const how = { method: 'POST', headers, body: JSON.stringify(body) }
      return JSON.parse(await (await fetch(`${url}/plain${path}`, how)).text())
    }
    const settle = async (outcome: string, error: string) => {
      const [{ receipt }] = (await post('/receive?waitMs=20000')).messages
      await post(`/${outcome}`, { receipts: [receipt], error })
      return (await fetch(`${url}/plain/jobs/0:0`)).json()
    }
    await post('')
    expect(await settle('release', 'busy')).toMatchObject({ state: 'waiting', error: 'busy' })
    expect(await settle('reject', 'wrong')).toMatchObject({ state: 'failed', error: 'wrong' })
  })

  it('fails without a retry if its result cannot be stored, and says why', async () => {
    const queue = await client.queue<number>('results')
    const odd = [1n, () => {}]
    queue.work(({ data }) => odd[data] ?? 'x'.repeat(data), { concurrency: 30 })
    const sizes = [0, 1, 131_071, ...Array(30).fill(131_070)]
    const added = await queue.addBulk(sizes.map((data) => ({ data })))
    const results = await Promise.allSettled(added.map(({ id }) => queue.waitFor(id)))
    const shown = results.map((one) => ('value' in one ? String(one.value).length : one.reason))
    const failures = ['BigInt', 'not a function', '131073 bytes'].map((why) => {
      return { code: 'JOB_FAILED', message: expect.stringContaining(why) }
    })
    expect(shown).toMatchObject([...failures, ...sizes.slice(3)])
    expect(await queue.getJob(added[0]?.id ?? '')).toMatchObject({ state: 'failed', attempts: 1 })
    expect(warnings.splice(0)).toEqual(Array(3).fill('SAMSA_JOB_FAILED'))
    expect(await listed(queue, 'completed')).toHaveLength(30)
  })

  it('refuses a string that can be its name or its data, and names both forms', async () => {
    const queue = await client.queue('forms')
    for (const second of [{ id: 'u17' }, { name: 'a', priority: 1 }, {}, { to: 'ann' }, 17, null]) {
      await expect(queue.add('sync', second as object)).rejects.toThrow(
        /add\("sync", data, \{\}\).*add\(undefined, "sync", options\)/,
      )
    }
    await queue.add('sync', { id: 'u17' }, {})
    await queue.add(undefined, 'text', { name: 'note' })
    await queue.add('alone', { attempts: 2 })
    await queue.add('too long for a name'.repeat(11), { id: 'long' })
    expect((await queue.getJobs('waiting')).jobs).toMatchObject([
      { name: 'sync', data: { id: 'u17' } },
      { name: 'note', data: 'text' },
      { name: '', data: 'alone' },
      { name: '', id: 'long' },
    ])
  })

  it('frees its id when it is purged, unlike those that have run, run or are delayed', async () => {
    const queue = await client.queue('purges')
    const ids = ['retrying', 'done', 'running', 'waiting', 'delayed']
    const { promise: isOver, resolve: end } = Promise.withResolvers<void>()
    onTestFinished(() => end())
    const handler = ({ id }: Job) => (id === 'retrying' ? fail('later') : id === 'done' || isOver)
    const worker = queue.work(handler, { ...quiet, backoff: hour })
    await queue.addBulk(ids.slice(0, 3).map((id) => ({ id, data: 0 })))
    const states = () => Promise.all(ids.map(async (id) => (await queue.getJob(id))?.state))
    await until(states).toEqual(['delayed', 'completed', 'active', undefined, undefined])
    const closed = worker.close()
    await queue.addBulk([
      { id: 'waiting', data: 0 },
      { id: 'delayed', data: 0, delay: hour },
    ])
    await until(async () => (await queue.counts()).running).toBe(1)
    await samsa('group', 'purge', 'purges.queue', '--yes')
    end()
    await closed
    const again = await queue.addBulk(ids.map((id) => ({ id, data: 1 })))
    expect(ids.filter((_, at) => !again[at]?.isDuplicate)).toEqual(['retrying', 'waiting'])
    expect(await queue.add(2, { id: 'waiting' })).toMatchObject({ isDuplicate: true })
  })
})

describe('a flow', () => {
  const sum = async ({ data, getChildrenValues }: Job<number>) => {
    if (data < 0) throw new Error('negative')
    return Object.values(await getChildrenValues<number>()).reduce((a, b) => a + b, data)
  }

  it('runs a parent after its children, with their results in order', async () => {
    const [top, low] = [
      await client.queue('top', { partitions: 2 }),
      await client.queue<number>('low'),
    ]
    top.work(async (job) => [await job.getChildrenValues(), await job.getIgnoredChildrenFailures()])
    const many = Array.from({ length: 200 }, () => ({ data: 1 }))
    const children = [
      { queue: low, data: 0, children: many },
      { queue: low, data: -1, attempts: 1, ignoreDependencyOnFailure: true },
      { queue: low, data: 5, priority: 9 },
    ]
    const flow = await top.addFlow({ id: 'root', data: 0, children })
    const again = await top.addFlow({ id: 'root', data: 0, children })
    expect(again.children).toMatchObject(flow.children.map(({ id }) => ({ id, isDuplicate: true })))
    expect(await top.getJob('root')).toMatchObject({ state: 'waiting-children', headers: {} })
    expect([await listed(top, 'waiting-children'), await listed(top, 'delayed')]).toEqual([
      ['root'],
      [],
    ])
    expect(await top.promote('root')).toBe(false)
    low.work(sum, { concurrency: 50, ...quiet })
    const [a, b, c] = flow.children.map(({ id }) => `low:${id}`)
    const results = (await top.waitFor('root')) as object[]
    expect(results.map(Object.entries)).toEqual([
      [
        [a, 200],
        [c, 5],
      ],
      [[b, expect.stringContaining('negative')]],
    ])
    await until(() => low.counts()).toEqual({ ready: 0, running: 0, delayed: 0, dead: 1 })
  })

  it('fails up to its root when a child fails, is removed, or has too large a result', async () => {
    const queue = await client.queue<number>('broken')
    queue.work((job) => (job.data > 99 ? 'x'.repeat(job.data) : sum(job)), { retries: 0, ...quiet })
    const over = (...children: FlowChild[]) =>
      queue.addFlow({ data: 0, children: [{ data: 0, children }] })
    const failed = await over({ data: -1 }, { data: 1, delay: hour })
    await expect(queue.waitFor(failed.id)).rejects.toThrow(/has failed.*has failed.*negative/s)
    const removed = await over({ data: 1, delay: hour })
    await queue.remove(removed.children[0]?.children[0]?.id ?? '')
    await expect(queue.waitFor(removed.id)).rejects.toThrow(/it was removed/)
    const large = await over(...Array.from({ length: 9 }, () => ({ data: 130_000 })))
    await expect(queue.waitFor(large.id)).rejects.toThrow(/exceed max.message.bytes of broken/)
  })

  it('stores nothing if one of its jobs is wrong', async () => {
    const queue = await client.queue('wrong-flow')
    for (const child of [{ data: 1n }, { data: 1, ttl: 5 }, { data: 1, queue: 'low' }]) {
      const flow = queue.addFlow({ data: 0, children: [{ data: 1 }, child as FlowChild] })
      await expect(flow).rejects.toThrow(/INVALID_REQUEST/)
    }
    expect(await queue.counts()).toEqual({ ready: 0, running: 0, delayed: 0, dead: 0 })
  })

  it('names the root that is left waiting when a broker refuses a child', async () => {
    const queue = await client.queue('half-flow')
    const flow = queue.addFlow({ data: '', children: [{ data: 'x'.repeat(2_000_000) }] })
    const error = await flow.catch((thrown: unknown) => thrown)
    const [id = 'no root'] = await listed(queue, 'waiting-children')
    expect(error).toMatchObject({ code: 'MESSAGE_TOO_LARGE', message: expect.stringContaining(id) })
  })

  it('keeps the results of its children through retention, and a parent that waits', async () => {
    const queue = await client.queue<number>('slow-flow')
    queue.work(sum)
    const { id, children } = await queue.addFlow({
      data: 1,
      children: [{ data: 2 }, { data: 4, delay: hour }],
    })
    await queue.waitFor(children[0]?.id ?? '')
    await samsa('config', 'set', 'retention.ms=1', '--topic', 'slow-flow', '--yes')
    // The same check of retention empties a queue without a flow.
    const other = await client.queue('no-flow')
    other.work(() => {})
    await other.waitFor((await other.add(1)).id)
    await samsa('config', 'set', 'retention.ms=1', '--topic', 'no-flow', '--yes')
    const startOf = async (topic: string) =>
      (await client.listOffsets(topic, 'earliest'))[0]?.offset
    await until(() => startOf('no-flow')).toBeGreaterThan(0)
    const results: unknown[] = []
    const events = await queue.events()
    expect(await startOf('slow-flow')).toBe(0)
    await samsa('config', 'set', 'retention.ms=1d', '--topic', 'slow-flow')
    await queue.promote(children[1]?.id ?? '')
    for await (const { event, jobId, result } of events) {
      if (event === 'completed' && results.push(result) && jobId === id) break
    }
    expect(results).toEqual([4, 7])
    await samsa('config', 'set', 'retention.ms=1', '--topic', 'slow-flow', '--yes')
    await until(() => startOf('slow-flow')).toBeGreaterThan(0)
  })
})

it('retries a job by its own options', async () => {
  const queue = await client.queue('own-retries')
  queue.work(() => fail('no'), { retries: 0, backoff: hour, ...quiet })
  const { id } = await queue.add(1, { attempts: 4, backoff: { type: 'fixed', delay: 1 } })
  await expect(queue.waitFor(id)).rejects.toThrow(/JOB_FAILED/)
  expect(await queue.getJob(id)).toMatchObject({ attempts: 4, headers: {} })
  await expect(queue.add(1, { backoff: { type: 'custom', delay: 1 } as never })).rejects.toThrow(
    /fixed/,
  )
  await expect(queue.add(1, { backoff: 1e9 })).rejects.toThrow(/share.retry.delays/)
})

it('adds a job every so many milliseconds', async () => {
  const queue = await client.queue('every')
  await expect(queue.schedule('tick', { every: 5 }, 1)).rejects.toThrow(/100 ms or more/)
  const zoned = queue.schedule('tick', { every: 24 * hour }, 1, { timeZone: 'Asia/Tokyo' })
  await expect(zoned).rejects.toThrow(/timeZone has no effect/)
  await queue.schedule('tick', { every: 150 }, 1, { name: 'beat' })
  await until(async () => (await queue.counts()).ready).toBeGreaterThan(2)
  await queue.unschedule('tick')
  const { jobs } = await queue.getJobs('waiting')
  const seen = jobs.map(({ id, name }) => `${name} ${Date.parse(id.slice('tick@'.length)) % 150}`)
  expect([...new Set(seen)]).toEqual(['beat 0'])
})

it('runs the schedules beyond those of the config once, until they are changed', async () => {
  const queue = await client.queue<string>('thousands', { partitions: 2 })
  const names = Array.from(
    { length: Number(process.env['SAMSA_SCHEDULES'] ?? 250) },
    (_, at) => `s${at}`,
  )
  // These two leave the config no room.
  for (const name of ['x', 'y']) await queue.schedule(name, '@yearly', name.repeat(16_290))
  const setAll = async () => {
    for (let at = 0; at < names.length; at += 250) {
      await Promise.all(
        names.slice(at, at + 250).map((name) => queue.schedule(name, '@yearly', name)),
      )
    }
  }
  await setAll()
  const ends = await client.listOffsets('thousands', 'latest')
  await setAll()
  expect(await client.listOffsets('thousands', 'latest')).toEqual(ends)
  expect((await queue.counts()).delayed).toBe(names.length)
  await expect(queue.schedule('leap', '0 0 29 2 *', '')).rejects.toThrow(/further apart/)

  const runs: Job<string>[] = []
  queue.work((job) => void runs.push(job))
  for (const data of ['a', 'b', 'c']) {
    await queue.schedule('s7', { every: 100 }, data, { name: 'quick', headers: { a: 'b' } })
    await until(() => runs.filter((job) => job.data === data).length).toBeGreaterThan(2)
  }
  await queue.promote('schedule:s8')
  await until(() => runs.map(({ data }) => data)).toContain('s8')
  expect([await queue.unschedule('s7'), await queue.unschedule('s7')]).toEqual([true, false])
  await until(() => queue.counts()).toEqual({
    ready: 0,
    running: 0,
    delayed: names.length - 1,
    dead: 0,
  })
  const quick = runs.filter(({ name }) => name === 'quick')
  expect(quick.map(({ data }) => data).join('')).toMatch(/^a+b+c+$/)
  expect(quick[0]).toMatchObject({ id: expect.stringMatching(/^s7@.*00Z$/), headers: { a: 'b' } })
  expect(new Set(quick.map(({ id }) => id)).size).toBe(quick.length)

  // A schedule moves to the config when that has room again.
  await queue.unschedule('x')
  await queue.schedule('s9', '@yearly', 's9')
  const schedules = await queue.schedules()
  expect(schedules.map(({ name }) => name).sort()).toEqual(
    ['y', ...names.filter((name) => name !== 's7')].sort(),
  )
  expect(new Set(schedules.map(({ nextRun }) => nextRun.getTime())).size).toBe(1)
  expect((await queue.counts()).delayed).toBe(names.length - 2)
})

it('continues the trace of an add in the span of its job', async () => {
  const { context, propagation, trace, ROOT_CONTEXT, SpanKind, SpanStatusCode } = telemetry
  const active = new AsyncLocalStorage<telemetry.Context>()
  const key = Symbol('trace')
  const ended: object[] = []
  const startActiveSpan = (
    name: string,
    options: object,
    parent: telemetry.Context,
    run: (span: object) => void,
  ) => {
    const span = { name, ...options, parent: parent.getValue(key) }
    const calls = { end: () => ended.push(span), recordException() {} }
    const setStatus = (status: object) => Object.assign(span, status)
    return active.run(parent.setValue(key, name), run, { ...calls, setStatus })
  }
  context.setGlobalContextManager({
    active: () => active.getStore() ?? ROOT_CONTEXT,
    disable() {},
  } as never)
  trace.setGlobalTracerProvider({ getTracer: () => ({ startActiveSpan }) } as never)
  propagation.setGlobalPropagator({
    inject: (from, headers) => (headers.traceparent = from.getValue(key)),
    extract: (into, headers) => into.setValue(key, headers.traceparent),
    fields: () => [],
  })
  onTestFinished(() => {
    for (const one of [context, trace, propagation]) one.disable()
  })
  const queue = await client.queue('traced', { telemetry })
  await queue.add(1, { id: 'a' })
  queue.work(() => fail('no'), { retries: 0, ...quiet })
  await until(() => ended).toMatchObject([
    { name: 'send traced', kind: SpanKind.PRODUCER },
    {
      name: 'process traced',
      kind: SpanKind.CONSUMER,
      parent: 'send traced',
      code: SpanStatusCode.ERROR,
      attributes: { 'messaging.message.id': 'a' },
    },
  ])
})

it('lists each job once, in the pages of its state', async () => {
  const queue = await client.queue<string>('pages', { partitions: 3 })
  const idsOf = (kind: string) => Array.from({ length: 23 }, (_, at) => `${kind}-${at + 10}`)
  const add = (data: string, delay = 0) =>
    queue.addBulk(idsOf(data).map((id) => ({ data, id, delay })))
  const worker = queue.work(({ data }) => data === 'completed' || fail(data), {
    retries: 2,
    backoff: (_, error) => (String(error).includes('retry') ? hour : 0),
    ...quiet,
  })
  await Promise.all([add('completed'), add('failed'), add('retry'), add('later', hour)])
  await until(() => queue.counts()).toEqual({ ready: 0, running: 0, delayed: 46, dead: 23 })
  await worker.close()
  await add('waiting')
  for (const limit of [1, 7, 1_000]) {
    for (const state of ['waiting', 'completed', 'failed'] as const) {
      expect((await listed(queue, state, limit)).sort()).toEqual(idsOf(state))
    }
    const delayed = await listed(queue, 'delayed', limit)
    expect(delayed.sort()).toEqual([...idsOf('later'), ...idsOf('retry')])
  }
  await expect(queue.getJobs('dead' as never)).rejects.toThrow(/one of waiting, active/)
  await expect(queue.getJobs('failed', { cursor: 'x' })).rejects.toThrow(/cursor/)
})

it('does the same by HTTP', async () => {
  const call = async (path: string, body?: unknown) => {
    const post = { method: 'POST', headers: { 'Content-Type': 'application/json' } }
    const text = typeof body === 'string' ? body : JSON.stringify(body)
    const response = await fetch(`${url}/web${path}`, body ? { ...post, body: text } : {})
    return Object.assign(JSON.parse(await response.clone().text()), { text: await response.text() })
  }
  const receive = async () => [(await call('/receive?waitMs=20000', {})).messages[0].receipt]
  const queue = await client.queue('web')
  const { cursor } = await call('/events')
  await call('?id=a%2Fb&delayMs=3600000', { to: 1 })
  expect((await call('/jobs?state=delayed')).jobs).toMatchObject([{ id: 'a/b', value: { to: 1 } }])
  expect(await call('/jobs/a%2Fb/promote', {})).toMatchObject({ changed: true })
  await call('/reject', { receipts: await receive(), error: 'no' })
  expect(await call('/jobs/a%2Fb')).toMatchObject({ state: 'failed', error: 'no' })
  expect(await call('/jobs/a%2Fb/retry', {})).toMatchObject({ changed: true })
  expect(await call('/jobs/a%2Fb/retry', {})).toMatchObject({ changed: false })
  const receipts = await receive()
  await call('/renew', { receipts, progress: 50 })
  expect(await queue.getJob('a/b')).toMatchObject({ state: 'active', progress: 50 })
  const ended = call('/jobs/a%2Fb?waitMs=20000')
  await call('/acknowledge', `{"receipts":["${receipts[0]}"],"result":[12345678901234567891]}`)
  expect((await ended).text).toMatch(/"state":"completed".*"result":\[12345678901234567891\]/)
  const { events } = await call(`/events?cursor=${cursor}`)
  const names = events.map(({ event }: JobEvent) => event)
  expect(names).toEqual(['waiting', 'failed', 'waiting', 'progress', 'completed'])
  expect(await call('/jobs/a%2Fb/remove', {})).toMatchObject({ changed: true })
  expect(await call('/jobs/a%2Fb')).toMatchObject({ error_code: 40404 })
})

it('does the same by commands', async () => {
  const queue = await client.queue<string>('typed')
  let isBroken = true
  const handler = ({ data }: { data: string }) =>
    isBroken && data === 'bad' ? fail('503') : [data]
  queue.work(handler, { retries: 0, ...quiet })
  await queue.addBulk([
    { data: 'good', id: 'a', name: 'mail' },
    { data: 'bad', id: 'b' },
    { data: 'later', id: 'c', delay: hour },
  ])
  await until(() => queue.counts()).toEqual({ ready: 0, running: 0, delayed: 1, dead: 1 })
  expect(await samsa('job', 'list', 'typed')).toMatch(
    /c .*delayed.*\na +mail +completed +1 .*\["good"\]\nb .*failed +1 .*Error: 503\n$/,
  )
  expect(await samsa('job', 'describe', 'typed', 'b')).toMatch(
    /Data: +"bad"\nError: +Error: 503\n +at /,
  )
  isBroken = false
  await samsa('job', 'retry', 'typed', 'b')
  await samsa('job', 'promote', 'typed', 'c')
  expect(await Promise.all([queue.waitFor('b'), queue.waitFor('c')])).toEqual([['bad'], ['later']])
  expect(await runSamsaAt(node.port, ['job', 'retry', 'typed', 'a', 'z'])).toMatchObject({
    code: 1,
    stderr: expect.stringMatching(/job a is completed, and only a failed .* has no job z/),
  })
  await samsa('job', 'remove', 'typed', 'a', 'c')
  const left = JSON.parse(await samsa('job', 'list', 'typed', '--json'))
  expect(left).toMatchObject([{ id: 'b', data: 'bad', result: ['bad'] }])
})
