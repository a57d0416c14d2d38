// What a queue guarantees (docs/concepts/queues.md), for every pair of declarer and worker, on new
// topics and on topics that a Kafka client has made first. Each test is a row, and they go on with
// the same queues, on three nodes.

import { withTimeout } from '@samsa/base/with-timeout'
import { catalog } from '@samsa/broker/features/table'
import { systemTimers } from '@samsa/broker/runtime/system-time'
import type { Producer } from 'kafkajs'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { declarers, exceptions, reconcile, workers } from '../../support/queue-table/protocols.ts'
import { type Stage, startStage, syncedDuring } from '../../support/queue-table/stage.ts'

vi.setConfig({ testTimeout: 180_000, hookTimeout: 180_000 })

/** More than Kafka's default allows. */
const deliveries = 7
const atOnce = 12

const queues = Object.entries(declarers).flatMap(([by, declarer]) =>
  Object.entries(workers)
    .filter(([, worker]) => declarer.group === undefined || worker.hasOwnGroup === undefined)
    .flatMap(([to, worker]) =>
      [true, false].map((isNew) => {
        const name = `${by}-to-${to}-${isNew ? 'new' : 'old'}`
        return { name, group: declarer.group?.(name) ?? `${name}.queue`, declarer, worker, isNew }
      }),
    ),
)
type Queue = (typeof queues)[number]
/** For what does not depend on the worker. */
const ofEachDeclarer = queues.filter(({ worker }) => worker === workers['grpc'])

let stage: Stage
let producer: Producer

/** The results by the names of the queues, so that a failure names all that are wrong. */
async function each<T>(some: readonly Queue[], act: (queue: Queue) => Promise<T>, count = atOnce) {
  const [waiting, results] = [some.values(), {} as Record<string, T>]
  const next = async () => {
    for (const queue of waiting) results[queue.name] = await act(queue)
  }
  await Promise.all(Array.from({ length: count }, next))
  return results
}

const all = <T>(some: readonly Queue[], value: T) =>
  Object.fromEntries(some.map(({ name }) => [name, value]))

async function transact(topics: readonly string[], outcome: 'abort' | 'commit') {
  const transaction = await producer.transaction()
  const messages = [{ value: JSON.stringify(outcome) }]
  await transaction.sendBatch({ topicMessages: topics.map((topic) => ({ topic, messages })) })
  await transaction[outcome]()
}

/** The committed values that the topic still has. */
async function storedIn(topic: string): Promise<string> {
  const { records } = await stage.rest.call(`GET /topics/${topic}/records?from=earliest&waitMs=0`)
  return records.map(({ value }: { value: string }) => value).join()
}

/** Resolves with all that the worker has got, when it has finished a message or has got stuck. */
async function work(queue: Queue): Promise<string> {
  const got: string[] = []
  const working = queue.worker.work(stage, queue, (value) => got.push(value) >= deliveries)
  await withTimeout(working, 60_000, systemTimers)
  return got.join()
}

beforeAll(async () => {
  stage = await startStage()
  const existing = queues.filter(({ isNew }) => !isNew).map(({ name }) => name)
  await stage.samsa('topic', 'create', 'plain', 'viewed', ...existing)
  await each(queues, ({ declarer, name }) => declarer.declare(stage, name))
  await stage.withChannel((channel) =>
    channel.assertQueue('view', { arguments: { 'x-topic': 'viewed' } }),
  )
  producer = stage.kafka.producer({
    transactionalId: 'shop',
    idempotent: true,
    maxInFlightRequests: 1,
  })
  await producer.connect()
  const topics = ['plain', 'viewed', ...queues.map(({ name }) => name)]
  for (const outcome of ['abort', 'commit'] as const) await transact(topics, outcome)
})

afterAll(async () => {
  await producer?.disconnect()
  await stage?.close()
})

it.each([
  ['declarers', declarers],
  ['workers', workers],
] as const)('every listener is among the %s, or has a reason', (role, table) => {
  const listeners = ['kafka', ...catalog.listenerProtocols.map(({ protocol }) => protocol)]
  const covered = new Set(Object.values(table).map(({ listener }) => listener))
  const named: string[] = [...covered, ...Object.keys(exceptions[role])]
  expect(named.sort()).toEqual(listeners.sort())
})

describe('a share group of Kafka', () => {
  it('gets aborted messages, and gives a message up after five deliveries', async () => {
    await stage.samsa('config', 'set', 'share.auto.offset.reset=earliest', '--group', 'plain')
    const got: string[] = []
    const worker = stage.client.worker({ group: 'plain', topics: ['plain'] })
    for await (const record of worker) {
      got.push(JSON.parse(String(record.value)))
      if (got.at(-1) === 'end') break
      await record.release()
      if (got.length === 10) await stage.rest.call('POST /topics/plain', '"end"')
    }
    expect(got.sort()).toEqual([...Array(5).fill('abort'), ...Array(5).fill('commit'), 'end'])
  })

  it('is confirmed without a sync', async () => {
    const synced = await syncedDuring(() => stage.rest.call('POST /topics/plain', 'unsynced'))
    expect(synced.filter(({ text }) => text.includes('unsynced'))).toEqual([])
  })
})

describe('a queue', () => {
  it('keeps a message beyond retention, also under a KafkaTopic that names only that', async () => {
    const shorten = async (name: string) => {
      const { topicId } = (await stage.operator.topic(name, new AbortController().signal)) ?? {}
      // As for a topic that the resource has created, so that it adopts nothing.
      return (await reconcile(stage, name, { 'retention.ms': 1 }, topicId)).problem
    }
    expect(await each(queues, ({ name }) => shorten(name))).toEqual(all(queues, null))
    // One after the other, so that retention has had two turns. A view holds nothing back.
    for (const control of ['plain', 'viewed']) {
      await shorten(control)
      await expect.poll(() => storedIn(control), { timeout: 60_000 }).toBe('')
    }
    expect(await each(queues, ({ name }) => storedIn(name))).toEqual(all(queues, 'commit'))
  })

  it('delivers nothing that was aborted, and gives up nothing without a dead letter', async () => {
    const got = await each(queues, async (queue) => {
      await queue.worker.prepare?.(stage, queue.name)
      if (queue.declarer === declarers['jobs'] || queue.worker === workers['jobs']) {
        await stage.samsa('config', 'set', 'share.retry.delays=1ms', '--group', queue.group)
      }
      return work(queue)
    })
    expect(got).toEqual(all(queues, Array(deliveries).fill('commit').join()))
  })

  it('lets retention delete what is finished', async () => {
    const stored = () => each(ofEachDeclarer, ({ name }) => storedIn(name))
    await expect.poll(stored, { timeout: 60_000 }).toEqual(all(ofEachDeclarer, ''))
  })

  it('confirms a message when a majority has synced it', async () => {
    const isOnMajority = async ({ declarer, name }: Queue) => {
      const synced = await syncedDuring(() => declarer.send(stage, name, `old of ${name}`))
      const paths = synced.filter(({ text }) => text.includes(`old of ${name}`))
      const configs = await stage.samsa('config', 'get', 'min.insync.replicas', '--topic', name)
      return new Set(paths.map(({ path }) => path)).size >= 2 && /\b2\b/.test(configs)
    }
    expect(await each(ofEachDeclarer, isOnMajority, 1)).toEqual(all(ofEachDeclarer, true))
  })

  it('confirms a cancellation when all replicas have synced it', async () => {
    const queue = await stage.client.queue('cancelled')
    await queue.add(undefined, 'job', { id: 'one' })
    const synced = await syncedDuring(async () => expect(await queue.cancel('one')).toBe(true))
    const states = synced.filter(
      ({ path, text }) => path.includes('__share_group_state') && text.includes('cancelled.queue'),
    )
    expect(new Set(states.map(({ path }) => path)).size).toBe(3)
  })

  it('delivers nothing from before its deletion', async () => {
    const got = await each(ofEachDeclarer, async (queue) => {
      const { declarer, name, group } = queue
      await stage.samsa('topic', 'alter', name, '-c', 'retention.ms=-1')
      await declarer.send(stage, name, 'waiting')
      // The message of the row before is locked at the deletion.
      await stage.rest.call(`POST /queues/${name}/receive?group=${group}&waitMs=5000`)
      await declarer.remove(stage, name)
      await declarer.declare(stage, name)
      await declarer.send(stage, name, 'new')
      const { messages } = await stage.rest.call(
        `POST /queues/${name}/receive?group=${group}&waitMs=20000&max=9&format=json`,
      )
      return messages.map(({ value }: { value: string }) => value)
    })
    expect(got).toEqual(all(ofEachDeclarer, ['new']))
  })
})
