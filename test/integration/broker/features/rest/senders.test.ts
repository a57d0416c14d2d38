// Senders and workers that were written for other services: webhooks, shippers of logs, monitors,
// and users of SQS.

import { createHmac } from 'node:crypto'
import { gzipSync } from 'node:zlib'
import { connect } from '@samsa/client/client'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { samsaOutput } from '../../../../support/cli/run-cli.ts'
import type { TestNode } from '../../../../support/node.ts'
import { restAt, startRestNode } from '../../../../support/rest.ts'

let node: TestNode
const { send, call, events } = restAt(() => `http://127.0.0.1:${node.portOf('REST')}`)
const samsa = (line: string) => samsaOutput(node.port, line.split(' '))
const soon = { timeout: 30_000 }
const recordsOf = async (topic: string, format = 'json') =>
  (await call(`GET /topics/${topic}/records?format=${format}`)).records

async function clientOf() {
  const client = await connect({ bootstrap: `127.0.0.1:${node.grpcPort}`, onWarning() {} })
  onTestFinished(() => client.close())
  return client
}

beforeAll(async () => {
  node = await startRestNode(['samsa.grpc.listener=127.0.0.1:0'])
}, 60_000)
afterAll(() => node?.close())

describe('a webhook', () => {
  it('keeps the bytes that its signature is of, whatever they are', async () => {
    const sign = (body: Buffer) => createHmac('sha256', 'secret').update(body).digest('hex')
    const bodies = ['\uFEFF{ "a": 1.50 }\r\n', '{broken', 'payload=%7B%7D', ''].map((t) =>
      Buffer.from(t),
    )
    for (const body of bodies) {
      const headers = { 'content-type': 'application/json', 'X-Hub-Signature-256': sign(body) }
      await call('POST /queues/hooks/webhook', body, headers)
    }
    const codec = { encode: (data: Buffer) => data, decode: (data: Buffer) => data }
    const verified: boolean[] = []
    const hooks = await (await clientOf()).queue('hooks', { codec })
    hooks.work(({ data, headers }) =>
      verified.push(sign(data) === headers['http.x-hub-signature-256']),
    )
    await expect.poll(() => verified, soon).toEqual(bodies.map(() => true))
  })

  it('keeps its parameters and headers, which mean nothing to the queue, and no credentials', async () => {
    const query = 'data.id=123&key=k&delayMs=60000&name=j%C3%B6rg&access_token=hidden'
    await call(`POST /queues/payments/webhook?${query}`, 'paid', {
      'x-delay-ms': '60000',
      'job-id': 'a',
      authorization: 'Bearer hidden',
      cookie: 'session=hidden',
      'X-Gitlab-Token': 'hidden',
      'X-API-Key': 'hidden',
      'X-Access-Key': 'hidden',
    })
    const [message] = (await call('POST /queues/payments/receive?waitMs=20000')).messages
    expect(message).toMatchObject({ key: null, valueText: 'paid' })
    expect(message.headers).toMatchObject({
      'query.data.id': '123',
      'query.key': 'k',
      'query.name': 'jörg',
      'http.x-delay-ms': '60000',
      'content-type': 'text/plain;charset=UTF-8',
    })
    expect(JSON.stringify(message)).not.toMatch(/hidden|content-length|connection/)
  })

  it("becomes a CloudEvent of Kafka's binding, and agrees to a sender's validation", async () => {
    const event = { 'ce-id': '1', 'ce-subject': 'Euro%20%E2%82%AC', 'ce-partitionkey': 'k' }
    await call('POST /topics/events/webhook', { a: 1 }, event)
    expect(await recordsOf('events')).toMatchObject([
      {
        key: 'k',
        headers: { ce_id: '1', ce_subject: 'Euro €', 'content-type': 'application/json' },
      },
    ])
    const origin = { 'WebHook-Request-Origin': 'eventgrid.example' }
    const { headers } = await send('OPTIONS /topics/events/webhook?own=1', undefined, origin)
    expect(headers.get('WebHook-Allowed-Origin')).toBe('eventgrid.example')
  })
})

describe('a body in gzip', () => {
  const gzip = { 'content-encoding': 'gzip' }

  it.each([
    ['/topics/zipped-1', 'application/json', '{"a":1}'],
    ['/topics/zipped-2/batch', 'application/jsonl', '{"a":1}'],
    ['/topics/zipped-3', 'application/vnd.kafka.json.v2+json', '{"records":[{"value":{"a":1}}]}'],
    [
      '/v3/clusters/c/topics/zipped-4/records',
      'application/json',
      '{"value":{"type":"JSON","data":{"a":1}}}',
    ],
    ['/topics/zipped-5/webhook', 'application/json', '{"a":1}'],
  ])('is stored by %s', async (path, type, text) => {
    await call(`POST ${path}`, gzipSync(text), { ...gzip, 'content-type': type })
    expect(await recordsOf(/zipped-\d/.exec(path)?.[0] ?? '')).toMatchObject([{ value: { a: 1 } }])
  })

  it.each([
    [Buffer.from('plain'), 400, 'not in the format gzip'],
    [gzipSync('cut off'.repeat(99)).subarray(0, -9), 400, 'not in the format gzip'],
    [gzipSync(Buffer.alloc(200 * 1024 * 1024)), 413, 'more than 4194304 bytes'],
  ])('is refused if it is broken or too large (%#)', async (body, status, text) => {
    const { json } = await send('POST /topics/never', body, gzip)
    expect(json).toMatchObject({ error_code: status, message: expect.stringContaining(text) })
    expect(await call('GET /topics')).not.toContain('never')
  })
})

describe('JSON lines', () => {
  const lines = { 'content-type': 'application/x-ndjson' }

  it('are records, however they are saved', async () => {
    await call('POST /topics/logs/batch', '\uFEFF{"a":1}\r\n\r\n  \n9007199254740993\n"ö"', lines)
    const values = (await recordsOf('logs', 'text')).map(
      (one: { valueText: string }) => one.valueText,
    )
    expect(values).toEqual(['{"a":1}', '9007199254740993', '"ö"'])
  })

  it.each([
    ['{}\n\n{oops}\n', 400, 'line 3 must be JSON'],
    [' \n', 400, 'no line'],
    ['1\n'.repeat(10_001), 413, 'at most 10000 lines'],
  ])('are refused as a whole (%#)', async (body, status, text) => {
    const { json } = await send('POST /topics/never/batch', body, lines)
    expect(json).toMatchObject({ error_code: status, message: expect.stringContaining(text) })
  })
})

it("tells a sender for Confluent's v2 to try again if only some records are stored", async () => {
  const limited = 'queue.enable=true queue.groups=g queue.length.max=1 queue.overflow=reject'
  await samsa(`topic create narrow --config ${limited.replaceAll(' ', ' --config ')}`)
  const type = { 'content-type': 'application/vnd.kafka.json.v2+json' }
  const { status, json } = await send('POST /topics/narrow', { records: [{}, {}] }, type)
  expect([status, json.error_code]).toEqual([429, 42910])
  expect(json.offsets).toMatchObject([{ offset: 0 }, { error_code: 50003 }])
})

it('answers HEAD like GET, without a body', async () => {
  await call('POST /topics/watched', '1')
  for (const path of ['/openapi.json', '/', '/topics/watched', '/topics/watched/events']) {
    expect(await send(`HEAD ${path}`), path).toMatchObject({ status: 200, text: '' })
  }
  expect((await send('HEAD /topics/missing')).status).toBe(404)
  expect((await send('HEAD /queues/watched/receive')).status).toBe(405)
})

describe('a queue', () => {
  it('has the same job ids as @samsa/client', async () => {
    const mails = await (await clientOf()).queue('mails', { partitions: 3 })
    await mails.add(undefined, 'first', { id: 'a' })
    expect(await call('POST /queues/mails?id=a', 'again')).toMatchObject({ repeated: true })
    const records = [{ id: 'b' }, { id: 'b' }, { id: 'c', delayMs: 600_000 }, { id: 'a' }]
    const { results } = await call('POST /queues/mails/batch', { records })
    const [stored, repeated] = [{ offset: expect.toSatisfy((at) => at >= 0) }, { repeated: true }]
    expect(results).toMatchObject([stored, repeated, stored, repeated])
    expect(await mails.add(undefined, 'again', { id: 'b' })).toMatchObject({ isDuplicate: true })
    const counts = { ready: 2, running: 0, delayed: 1, dead: 0 }
    await expect.poll(() => call('GET /queues/mails'), soon).toEqual(counts)
    expect(await mails.counts()).toEqual(counts)
    expect(await mails.cancel('c')).toBe(true)
    expect(await call('POST /queues/mails?id=c', '1')).not.toHaveProperty('repeated')
  })

  it.each([
    ['/topics/ids/batch', [{ id: 'a' }], 'under /queues'],
    ['/queues/ids/batch', [{ id: 'a' }, {}], 'to all records'],
    ['/queues/ids/batch', [{ id: 'a', partition: 0 }], 'chooses the partition'],
    ['/queues/ids/batch', [{ id: 'a', headers: { 'job-id': 'b' } }], 'sets the header'],
    ['/queues/ids/batch', [{ id: '' }], '1 to 200 characters'],
  ])('refuses ids that would not count: %s %j', async (path, records, text) => {
    expect((await send(`POST ${path}`, { records })).json.message).toContain(text)
  })

  it('is not created by counting it', async () => {
    await call('POST /topics/plain', '1')
    expect((await send('GET /queues/plain')).status).toBe(404)
    expect(await samsa('group list')).not.toContain('plain')
  })

  it('locks and pauses for twelve hours, and the pause outlasts a restart', async () => {
    const hours = (count: number) => count * 3_600_000
    await call('POST /queues/videos/batch', { records: [{ value: 1 }, { value: 2 }] })
    const { messages } = await call(`POST /queues/videos/receive?waitMs=20000&lockMs=${hours(12)}`)
    const receipts = [messages[0].receipt]
    expect(
      (await send(`POST /queues/videos/release?delayMs=${hours(13)}`, { receipts })).status,
    ).toBe(409)
    await call(`POST /queues/videos/release?delayMs=${hours(12)}`, { receipts })
    await node.restart()
    const after = await call('POST /queues/videos/receive?waitMs=20000&max=9')
    expect(after.messages).toMatchObject([{ value: 2 }])
    expect(await call('GET /queues/videos')).toMatchObject({ ready: 0, running: 1, delayed: 1 })
  })

  it("puts the error of a reject into the job's dead letter", async () => {
    const reports = await (await clientOf()).queue('reports')
    await reports.add('broken')
    const [{ receipt }] = (await call('POST /queues/reports/receive?waitMs=20000')).messages
    await call('POST /queues/reports/reject', { receipts: [receipt], error: 'no such customer' })
    const dead = async () => (await reports.deadJobs()[Symbol.asyncIterator]().next()).value
    await expect.poll(dead, soon).toMatchObject({ error: 'no such customer' })
  })
})

it('streams only the records of a key', async () => {
  const write = (...keys: (string | null)[]) =>
    call('POST /topics/orders/batch', { records: keys.map((key, value) => ({ key, value })) })
  await write('ann', 'bob', null, 'anna', ...Array(300).fill('bob'), 'ann')
  const stream = await events('/topics/orders/events?from=earliest&key=ann')
  const [first, second] = [await stream.next(), await stream.next()]
  expect([first?.data.value, second?.data.value]).toEqual([0, 304])
  await write('bob', 'ann')
  const again = await events('/topics/orders/events?key=ann', { 'Last-Event-ID': second?.id ?? '' })
  expect((await again.next())?.data).toMatchObject({ key: 'ann', value: 1 })
})
