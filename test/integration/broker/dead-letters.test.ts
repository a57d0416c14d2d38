// Dead letters and their redrive on a real node, together with compaction, compression, delays,
// times to live and topics that are created again.

import { Cluster } from '@samsa/kafka-client/cluster'
import { planRedrive, redrive } from '@samsa/kafka-client/queues/redrive'
import { type BatchOptions, encodeBatch } from '@samsa/proto/record/batch-builder'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { runSamsaAt, samsaOutput } from '../../support/cli/run-cli.ts'
import { produceRaw } from '../../support/conformance/raw-produce.ts'
import type { KafkaClient } from '../../support/kafka-client.ts'
import { startTestNode, type TestNode } from '../../support/node.ts'
import { type QueueRecord, recordOf } from '../../support/queue-records.ts'
import { ShareWorker, shareNodeSettings } from '../../support/share-worker.ts'
import { createTopic } from '../../support/topics.ts'

let node: TestNode
let client: KafkaClient
let queues = 0

beforeAll(async () => {
  node = await startTestNode(shareNodeSettings)
  client = await node.connect()
})
afterAll(() => node?.close())

const samsa = (...args: string[]) => samsaOutput(node.port, args)
const patient = { timeout: 60_000 }

type Configs = Readonly<Record<string, string>>
type Sent = QueueRecord & { readonly key?: string }

interface Shown {
  readonly key: string | null
  readonly value: string | null
  readonly headers?: readonly { readonly key: string; readonly value: string }[]
}

async function read(topic: string) {
  const args = ['-t', topic, '--from-beginning', '--until-end', '--quiet', '--format', 'json']
  const lines = (await samsa('consume', ...args)).split('\n').filter((line) => line !== '')
  return lines.map((line) => {
    const { key, value, headers = [] } = JSON.parse(line) as Shown
    return { key, value, headers: Object.fromEntries(headers.map((one) => [one.key, one.value])) }
  })
}

/** A topic, a group of the same name, and its dead-letter topic. */
async function openQueue(given: { topic?: Configs; letters?: Configs; group?: string[] } = {}) {
  const name = `jobs-${++queues}`
  const letters = `dlq.${name}`
  await createTopic(client, name, { configs: given.topic ?? {} })
  const configs = { 'errors.deadletterqueue.group.enable': 'true', ...given.letters }
  await createTopic(client, letters, { configs })
  const own = ['share.auto.offset.reset=earliest', `errors.deadletterqueue.topic.name=${letters}`]
  await samsa('config', 'set', '--group', name, ...own, ...(given.group ?? []))
  const worker = await new ShareWorker(client, name, name).join()
  const send = (sent: readonly Sent[], options: BatchOptions = {}) => {
    const records = sent.map(({ key, ...rest }) => ({
      ...recordOf({ timestampMs: Date.now(), ...rest }),
      key: key === undefined ? null : Buffer.from(key),
    }))
    return produceRaw(client, { topic: name, records: encodeBatch(records, options) })
  }
  const lettersCome = (count: number) =>
    expect.poll(() => read(letters), patient).toHaveLength(count)
  const reject = async (count: number) => {
    await worker.work(count, 'reject')
    await lettersCome(count)
  }
  const sendBack = () => runSamsaAt(node.port, ['group', 'redrive', name, '--execute'])
  const values = async () => (await read(name)).map(({ value }) => value?.slice(0, 10).trim())
  return { name, letters, worker, send, lettersCome, reject, sendBack, values }
}

const copies = 'errors.deadletterqueue.copy.record.enable=true'
const queue = { 'queue.enable': 'true' }

it.each([[[copies]], [[]]])('redrives once from a compacted topic, with %j', async (group) => {
  const { name, letters, send, reject, sendBack } = await openQueue({
    letters: { 'cleanup.policy': 'compact' },
    group,
  })
  await send([{ key: 'k', value: 'a' }, { value: 'b' }])
  await reject(2)
  expect([(await sendBack()).code, (await sendBack()).code]).toEqual([0, 0])
  const all = await read(name)
  expect(all.slice(2)).toEqual(all.slice(0, 2))
  const kept = await read(letters)
  expect(
    kept.filter(({ value }) => value === null),
    'tombstones',
  ).toEqual([])
  expect(new Set(kept.map(({ key }) => key)).size).toBe(kept.length)
})

it('redrives a message that fits its topic only compressed', async () => {
  const { send, reject, sendBack, values } = await openQueue({ group: [copies] })
  const sent = ['before', 'large'.padEnd(1_600_000), 'after']
  for (const value of sent) await send([{ value }], { compression: 'gzip' })
  await reject(3)
  expect([(await sendBack()).code, (await sendBack()).code]).toEqual([0, 0])
  expect((await values()).slice(3)).toEqual(['before', 'large', 'after'])
})

it('names a message that its topic refuses, and redrives the others once', async () => {
  const { name, letters, send, reject, sendBack, values } = await openQueue({ group: [copies] })
  await send([{ key: 'a', value: 'a' }, { value: 'b' }, { key: 'c', value: 'c' }])
  await reject(3)
  await samsa('config', 'set', '--topic', name, 'cleanup.policy=compact')
  const failed = { code: 1, stderr: expect.stringMatching(`${letters}:0:1: .*INVALID_RECORD`) }
  expect([await sendBack(), await sendBack()]).toMatchObject([failed, failed])
  await samsa('config', 'set', '--topic', name, 'cleanup.policy=delete')
  expect((await sendBack()).code).toBe(0)
  expect((await values()).slice(3)).toEqual(['a', 'c', 'b'])
})

it("redrives a message without a copy whose producer's clock was ahead", async () => {
  const { send, reject, sendBack, values } = await openQueue()
  await send([{ value: 'a', timestampMs: Date.now() + 1_800_000 }])
  await reject(1)
  expect((await sendBack()).code).toBe(0)
  expect(await values()).toEqual(['a', 'a'])
})

it('redrives no other message from a topic that was created again', async () => {
  const { name, send, reject, sendBack, values } = await openQueue()
  await send([{ value: 'a' }])
  await reject(1)
  await client.send('deleteTopics', 5, { topicNames: [name], timeoutMs: 30_000 })
  await createTopic(client, name)
  await send([{ value: 'other', timestampMs: Date.now() - 60_000 }])
  expect(await sendBack()).toMatchObject({ code: 1, stderr: expect.stringMatching('no copy') })
  expect(await values()).toEqual(['other'])
})

it('lets no header hold, replace or expire a letter, and gives them back to a plain topic', async () => {
  const { name, letters, send, reject, sendBack } = await openQueue({
    letters: queue,
    group: [copies],
  })
  await send([
    { headers: { 'x-delay-ms': '3600000', 'x-delay-id': 'one' } },
    { headers: { 'x-delay-cancel': 'yes', 'x-delay-id': 'one' } },
    { headers: { 'x-half-id': 'two', 'x-ttl-ms': '1', 'x-priority': '3' } },
  ])
  await reject(3)
  const { headers } = (await read(letters))[2] ?? {}
  expect(headers).toMatchObject({ '__dlq.original.x-ttl-ms': '1', 'x-priority': '3' })
  expect(headers).not.toHaveProperty('x-ttl-ms')
  await sendBack()
  const all = await read(name)
  expect(all.slice(3)).toEqual(all.slice(0, 3))
})

it('redrives to a queue without the headers that would expire it or replace another', async () => {
  const { name, send, reject, sendBack } = await openQueue({ topic: queue, group: [copies] })
  await send([{ headers: { 'x-delay-id': 'one', 'x-delay-ms': '1', 'x-ttl-ms': '600000' } }])
  await reject(1)
  await sendBack()
  expect(Object.keys((await read(name))[1]?.headers ?? {}).toSorted()).toEqual([
    '__dlq.original.x-delay-id',
    '__dlq.original.x-deliver-at',
    '__dlq.original.x-ttl-ms',
    'x-created-at',
  ])
})

it('redrives a message with a priority that its topic has come to refuse', async () => {
  const { name, send, reject, sendBack } = await openQueue()
  await send([{ headers: { 'x-priority': 'high' } }])
  await reject(1)
  await samsa('config', 'set', '--topic', name, 'queue.enable=true')
  expect((await sendBack()).code).toBe(0)
  expect((await read(name))[1]?.headers).toEqual({ '__dlq.original.x-priority': 'high' })
})

it('redrives nothing if it cannot take notes', async () => {
  const { letters, send, reject, sendBack, values } = await openQueue()
  await send([{ value: 'a' }])
  await reject(1)
  await samsa('config', 'set', '--topic', letters, 'max.message.bytes=70')
  expect(await sendBack()).toMatchObject({ code: 1, stderr: expect.stringMatching(letters) })
  expect(await values()).toEqual(['a'])
})

it('makes letters of expired messages though no worker fetches and nobody asks', async () => {
  const group = [copies, 'errors.deadletterqueue.expired.enable=true']
  const { letters, worker, send, lettersCome } = await openQueue({ topic: queue, group })
  await worker.leave()
  await send([{ value: 'stays' }, { value: 'late', headers: { 'x-ttl-ms': '1' } }])
  await lettersCome(1)
  const headers = { '__dlq.errors.reason': 'expired' }
  expect(await read(letters)).toMatchObject([{ value: 'late', headers }])
})

it('counts the hops of letters that flow back by delivery.target, and redrives none', async () => {
  const letters = { 'delivery.target': `jobs-${queues + 1}` }
  const { name, worker, send, sendBack } = await openQueue({ letters, group: [copies] })
  await send([{ value: 'poison' }])
  await worker.work(17, 'reject')
  const hops = (await read(name)).map(({ headers }) => Number(headers['__dlq.errors.hops'] ?? 0))
  expect(hops).toEqual(Array.from({ length: 17 }, (_, index) => index))
  expect(await sendBack()).toMatchObject({ code: 1, stderr: expect.stringMatching('forwards') })
})

it('redrives only the chosen letters, each once', async () => {
  const { name: group, letters, send, reject, values } = await openQueue()
  await send([{ value: 'a' }, { value: 'b' }, { value: 'c' }])
  await reject(3)
  const { signal } = new AbortController()
  const bootstrap = [{ host: '127.0.0.1', port: node.port }]
  const cluster = new Cluster({ bootstrap, requestTimeoutMs: 30_000, signal })
  const sendBack = async (...offsets: number[]) => {
    const only = offsets.map((offset) => ({ partition: 0, offset }))
    const filter = { group, topics: [], reasons: [], fromMs: -Infinity, toMs: Infinity, only }
    const plan = await planRedrive(cluster, letters, filter)
    return (await redrive(cluster, plan, { perSecondMax: 1_000, signal, onSent() {} })).sent
  }
  try {
    expect([await sendBack(1), await sendBack(1), await sendBack(0, 1)]).toEqual([1, 0, 1])
  } finally {
    cluster.close()
  }
  expect((await values()).slice(3)).toEqual(['b', 'a'])
})
