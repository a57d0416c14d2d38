// The HTTP API on a real node: writing, reading, queues, schemas and Confluent's routes.

import { once } from 'node:events'
import { request } from 'node:http'
import { connect } from 'node:net'
import { createInterface } from 'node:readline'
import { text } from 'node:stream/consumers'
import { bodyBytesMax } from '@samsa/broker/features/rest/limits'
import { Schemas } from '@samsa/broker/features/rest/schemas'
import amqp from 'amqplib'
import avro from 'avsc'
import { CompressionTypes, Kafka, logLevel, Partitioners } from 'kafkajs'
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import { samsaOutput } from '../../../../support/cli/run-cli.ts'
import type { TestNode } from '../../../../support/node.ts'
import { registryAt } from '../../../../support/registry-nodes.ts'
import { restAt, startRestNode } from '../../../../support/rest.ts'

let node: TestNode
const faults: unknown[] = []
const url = () => `http://127.0.0.1:${node.portOf('REST')}`
const { send, call, events } = restAt(url)
const registry = registryAt(() => node.portOf('REGISTRY'))
const samsa = (line: string, input = '') => samsaOutput(node.port, line.split(' '), { input })
const asJson = { 'content-type': 'application/json' }
const patience = { timeout: 30_000 }

beforeAll(async () => {
  const transactions = ['num.partitions', 'replication.factor', 'min.isr']
  node = await startRestNode(
    transactions.map((name) => `transaction.state.log.${name}=1`),
    { logger: { error: (...line) => void faults.push(line) } },
  )
})

afterAll(async () => {
  await node?.close()
  expect(faults).toEqual([])
})

type Shown = Record<string, unknown> & { receipt: string }
const read = async (topic: string, query = ''): Promise<Shown[]> =>
  (await call(`GET /topics/${topic}/records?${query}`)).records
const valuesOf = (records: readonly Shown[]) => records.map(({ value }) => value)
const ascending = (values: readonly unknown[]) => values.map(Number).sort((a, b) => a - b)
const batchOf = (...values: unknown[]) => ({ records: values.map((value) => ({ value })) })
const metrics = async () => (await fetch(`http://127.0.0.1:${node.httpPort}/metrics`)).text()
const untilOpen = (count: number) =>
  expect.poll(metrics, patience).toContain(`\nsamsa_rest_open_requests ${count}\n`)

async function kafkaProducer(options = {}, { port } = node) {
  const kafka = new Kafka({ brokers: [`127.0.0.1:${port}`], logLevel: logLevel.NOTHING })
  const producer = kafka.producer({
    createPartitioner: Partitioners.DefaultPartitioner,
    ...options,
  })
  await producer.connect()
  onTestFinished(() => producer.disconnect())
  return producer
}

it('costs nothing until it is used', async () => {
  expect(await metrics()).not.toContain('samsa_rest')
  expect(await call('GET /')).toMatchObject({ nodeId: 1 })
  expect(await metrics()).toContain(
    'samsa_rest_requests_total{route="describeNode",status="200"} 1',
  )
})

it('keeps an idle connection longer than load balancers do', async () => {
  const { headers } = await send('GET /')
  expect(Number(headers.get('keep-alive')?.split('=')[1])).toBeGreaterThan(600)
})

describe('writing', () => {
  it("creates the topic, and stores the body as it is for Kafka's consumers", async () => {
    const body = '{ "id": 12345678901234567890 }'
    const trace = { ...asJson, traceparent: '00-ab-cd-01' }
    const route = 'POST /topics/orders?key=a%20b&header=source:web:shop'
    expect(await call(route, body, trace)).toEqual({ partition: 0, offset: 0 })
    expect(JSON.parse(await samsa('consume orders -e --format json'))).toMatchObject({
      key: 'a b',
      value: body,
      headers: [
        { key: 'source', value: 'web:shop' },
        { key: 'traceparent', value: '00-ab-cd-01' },
      ],
    })
    expect((await send('GET /topics/orders/records')).text).toContain('{"id":12345678901234567890}')
    expect(await call('GET /topics')).toContain('orders')
  })

  it('returns each form of a record as it was written', async () => {
    const records = [
      { key: 'k', value: { a: [1, 'two'] }, headers: { a: 'b', none: null } },
      { keyBase64: '/w==', valueText: 'plain', headersBase64: { raw: '/g==' } },
      { key: null, valueBase64: '/wA=' },
      { key: 'gone', value: null },
      { valueText: 'null' },
    ]
    const { results } = await call('POST /topics/forms/batch', { records })
    expect(results).toEqual(records.map((_, offset) => ({ partition: 0, offset })))
    expect(await read('forms')).toMatchObject(records)
    expect(await read('forms', 'format=text&max=1')).toMatchObject([
      { valueText: '{"a":[1,"two"]}' },
    ])
    expect(await read('forms', 'format=base64&max=1')).toMatchObject([{ keyBase64: 'aw==' }])
  })

  it("sends a key to the same partition as Kafka's clients", async () => {
    await samsa('topic create keyed --partitions 7')
    const producer = await kafkaProducer()
    for (const key of ['a', 'customer-17', 'ü']) {
      const [sent] = await producer.send({ topic: 'keyed', messages: [{ key, value: '1' }] })
      const { partition } = await call(`POST /topics/keyed?key=${key}`, '2')
      expect(partition).toBe(sent?.partition)
    }
  })

  it('gives concurrent requests the offsets of their own records', async () => {
    const all = Array.from({ length: 50 }, (_, n) => call('POST /topics/crowd', { n }))
    const offsets = (await Promise.all(all)).map(({ offset }) => offset)
    const records = await read('crowd')
    expect(offsets.map((offset) => records[offset]?.value)).toEqual(all.map((_, n) => ({ n })))
  })

  it('reports the record of a batch that the topic refuses, and stores the others', async () => {
    await samsa('topic create compacted --config cleanup.policy=compact')
    const records = [{ key: 'a', value: 1 }, { value: 2 }, { key: 'c', value: 3 }]
    expect(await send('POST /topics/compacted/batch', { records })).toMatchObject({
      status: 422,
      json: {
        message: expect.stringMatching(/key/),
        results: [{ offset: 0 }, { error_code: 422 }, { offset: 1 }],
      },
    })
  })

  it.each([
    ['/topics/marked', 'json', '{"id":1}'],
    ['/topics/marked/batch', 'json', '{"records":[{"value":{"id":1}}]}'],
    ['/topics/marked', 'vnd.kafka.json.v2+json', '{"records":[{"value":{"id":1}}]}'],
    ['/v3/clusters/any/topics/marked/records', 'json', '{"value":{"type":"JSON","data":{"id":1}}}'],
  ])('drops the byte order mark of a body for %s as %s', async (path, type, body) => {
    const before = await send('GET /topics/marked/records?from=latest')
    await call(`POST ${path}`, `\ufeff${body}\r\n`, { 'content-type': `application/${type}` })
    const records = await read('marked', `from=${before.json.cursor ?? 'earliest'}`)
    expect(valuesOf(records)).toEqual([{ id: 1 }])
  })

  it('keeps the byte order mark of a body that is not sent as JSON', async () => {
    await call('POST /topics/marked-text', '\ufeffa')
    expect(await read('marked-text')).toMatchObject([{ valueText: '\ufeffa' }])
  })

  it.each([
    ['?key=jörg', 400, 'percent-encode'],
    [`?key=${'k'.repeat(17_000)}`, 431, 'too long'],
    [' and more', 400, 'not valid HTTP'],
  ])('tells why it cannot read a request (%#)', async (query, status, reason) => {
    const socket = connect(node.portOf('REST'), '127.0.0.1')
    socket.write(`POST /topics/orders${query} HTTP/1.1\r\nHost: localhost\r\n\r\n`)
    const [head, body = ''] = (await text(socket)).split('\r\n\r\n')
    expect(head).toContain(`HTTP/1.1 ${status} `)
    expect(JSON.parse(body)).toEqual({
      error_code: status,
      message: expect.stringContaining(reason),
    })
  })

  it.each([
    ['POST /topics/orders', '{', 400, 'must be JSON'],
    ['POST /topics/orders', '', 400, 'is empty'],
    ['POST /topics/orders', '{\r\n"id": 1,\r\n}', 400, 'line 3'],
    ['POST /topics/orders', '['.repeat(513) + ']'.repeat(513), 400, '512 levels'],
    ['POST /topics/orders', Buffer.from('\ufeff{}', 'utf16le'), 400, 'is in UTF-16'],
    ['POST /topics/orders', Buffer.from('{}', 'utf16le').swap16(), 400, 'is in UTF-16'],
    ['POST /topics/orders', Buffer.from('"é"', 'latin1'), 400, 'another encoding'],
    ['POST /topics/orders?kee=1', '1', 400, 'not "kee"'],
    ['POST /topics/orders?key=%ff', '1', 400, 'percent-encoded'],
    ['POST /topics/orders?partition=-1', '1', 400, 'partition must be a whole number'],
    ['POST /topics/orders?partition=1', '1', 404, 'partitions 0 to 0'],
    ['POST /topics/orders?delayMs=1', '1', 409, 'queue.enable=true --topic orders'],
    ['POST /topics/a%20b', '1', 400, 'Topic name is invalid'],
    ['POST /topics/__consumer_offsets', '1', 409, 'only brokers write'],
    ['POST /topics/orders', `"${'x'.repeat(1_100_000)}"`, 413, 'max.message.bytes'],
    ['POST /topics/orders', 'x'.repeat(bodyBytesMax + 1), 413, 'the body has more'],
    ['POST /topics/orders/batch', '{"records":[]}', 400, 'records must be an array of 1'],
    ['POST /topics/orders/batch', '{"records":[{},{"key":1}]}', 400, 'records[1].key must be a'],
    ['POST /topics/orders/batch', '{"records":[{"headers":{"a":1}}]}', 400, 'headers.a must be'],
    ['POST /topics/orders/batch', '{"records":[{"value":1,"valueText":""}]}', 422, 'exclude'],
    ['POST /topics/orders/batch', '{"records":[{"valueBase64":"*"}]}', 400, 'must be base64'],
    ['POST /topics/orders/batch', '{"records":[{"vaule":1}]}', 400, "field 'vaule': it takes key"],
    ['POST /topics/orders/batch', '{"records":[{"key":"a","key":"b"}]}', 400, 'has key twice'],
    ['POST /topics/orders/batch', '{"records":[{"priority":10}]}', 400, 'from 0 to 9'],
    ['POST /topics/orders/batch', '{"records":null}', 400, 'records is missing'],
    ['PUT /topics/orders', '1', 405, 'GET, HEAD, POST'],
    ['POST /nothing', '1', 404, '/openapi.json'],
  ])('refuses %s, and stores nothing (%#)', async (route, body, status, reason) => {
    const response = await send(route, body, asJson)
    expect([response.status, response.json.message]).toEqual([
      status,
      expect.stringContaining(reason),
    ])
    expect(await read('orders')).toHaveLength(1)
  })
})

describe('an idempotency key', () => {
  const keyed = (key: string) => ({ 'idempotency-key': key })

  it('stores a request once, also if its attempts overlap', async () => {
    await samsa('topic create once --partitions 4')
    const attempts = [1, 2, 3, 4].map(() => call('POST /topics/once', { id: 1 }, keyed('a')))
    const results = await Promise.all(attempts)
    expect(results.filter(({ repeated }) => repeated)).toHaveLength(3)
    expect(new Set(results.map(({ partition, offset }) => `${partition}/${offset}`)).size).toBe(1)
    await call('POST /topics/once', { id: 1 }, keyed('b'))
    expect(await read('once')).toHaveLength(2)
  })

  it('is refused for other content', async () => {
    const { json } = await send('POST /topics/once', { id: 2 }, keyed('a'))
    expect(json.error_code).toBe(42210)
    expect(await read('once')).toHaveLength(2)
  })

  it('also covers a delayed message, whose batch the leader rewrites', async () => {
    const add = () => call('POST /queues/later?delayMs=1&header=X-Priority:1', '1', keyed('a'))
    expect([await add(), await add()]).toMatchObject([{ offset: 0 }, { offset: 0, repeated: true }])
  })

  it('covers a batch over several partitions, and outlasts a restart', async () => {
    const records = [0, 1, 1, 3].map((partition, value) => ({ partition, value }))
    const write = async () =>
      (await call('POST /topics/once/batch', { records }, keyed('c'))).results
    const first: object[] = await write()
    await node.restart()
    expect(await write()).toEqual(first.map((one) => ({ ...one, repeated: true })))
    expect(await read('once')).toHaveLength(6)
  })
})

it('refuses new idempotency keys that have no memory, and nothing else', async () => {
  const small = await startRestNode([], { nodeOptions: '--max-old-space-size=1' })
  onTestFinished(() => small.close())
  const rest = restAt(() => `http://127.0.0.1:${small.portOf('REST')}`)
  const write = (key: number) => rest.send('POST /topics/a', '1', { 'idempotency-key': `${key}` })
  let stored = 0
  while (stored < 1_000 && (await write(stored)).status === 200) stored++
  const refused = await write(stored)
  expect([refused.status, refused.headers.get('retry-after')]).toEqual([503, '1'])
  expect(refused.json.message).toContain('lower samsa.rest.idempotency.window.ms')
  expect((await write(0)).json).toEqual({ partition: 0, offset: 0, repeated: true })
  expect(await rest.call('POST /topics/a', '1')).toEqual({ partition: 0, offset: stored })
  const producer = await kafkaProducer({ idempotent: true, retry: { retries: 1 } }, small)
  const [sent] = await producer.send({ topic: 'a', messages: [{ value: '1' }] })
  expect(sent?.baseOffset).toBe(`${stored + 1}`)
})

describe('reading', () => {
  it('pages through all partitions by cursors, without a gap or a repetition', async () => {
    await samsa('topic create paged --partitions 3')
    const records = Array.from({ length: 25 }, (_, value) => ({ key: String(value), value }))
    await call('POST /topics/paged/batch', { records })
    const seen: unknown[] = []
    for (let page = { records: [], cursor: 'earliest' }, left = 8; left > 0; left--) {
      page = await call(`GET /topics/paged/records?max=4&from=${page.cursor}`)
      seen.push(...valuesOf(page.records))
    }
    expect(ascending(seen)).toEqual(records.map(({ value }) => value))
    expect(await read('paged', 'partition=1&from=2&max=1')).toMatchObject([
      { partition: 1, offset: 2 },
    ])
  })

  it('waits for the next record of any partition, or until its time is over', async () => {
    const { cursor, records } = await call('GET /topics/paged/records?from=latest&waitMs=20')
    expect(records).toEqual([])
    const polls = [1, 2].map(() => read('paged', `from=${cursor}&waitMs=60000`))
    await untilOpen(2)
    await call('POST /topics/paged?partition=2', '"new"')
    expect((await Promise.all(polls)).map(valuesOf)).toEqual([['new'], ['new']])
  })

  it('reads compressed batches, and leaves out aborted transactions', async () => {
    await samsa('topic create committed')
    const producer = await kafkaProducer({ transactionalId: 't', idempotent: true })
    const large = JSON.stringify('x'.repeat(400_000))
    for (const end of ['abort', 'commit'] as const) {
      const transaction = await producer.transaction()
      const messages = [{ value: `"${end}"` }, { value: large }]
      await transaction.send({ topic: 'committed', messages, compression: CompressionTypes.GZIP })
      await transaction[end]()
    }
    expect(valuesOf(await read('committed', 'waitMs=30000'))).toEqual(['commit', JSON.parse(large)])
  })

  it('streams new records, and resumes behind Last-Event-ID', async () => {
    const stream = await events('/topics/paged/events')
    // Firefox and Safari keep an id only from an event with data.
    expect(stream.first).toMatchObject({ event: 'position', data: {} })
    await call('POST /topics/paged/batch', batchOf('one', 'two\nlines'))
    const event = await stream.next()
    expect(event?.data).toMatchObject({ value: 'one' })
    stream.close()
    const resumed = await events('/topics/paged/events?from=earliest', {
      'last-event-id': event?.id ?? '',
    })
    expect((await resumed.next())?.data).toMatchObject({ value: 'two\nlines' })
    const before = await events('/topics/paged/events', { 'last-event-id': stream.first?.id ?? '' })
    expect((await before.next())?.data).toMatchObject({ value: 'one' })
  })

  it('ends a stream with its topic, and refuses its cursor for a new one of that name', async () => {
    await untilOpen(0)
    const stream = await events('/topics/paged/events')
    await samsa('topic delete paged --yes')
    expect(await stream.next()).toMatchObject({ event: 'failure', data: { error_code: 40401 } })
    expect(await stream.next()).toBeNull()
    expect((await send('GET /topics/paged/records')).status).toBe(404)
    await call('POST /topics/paged', '1')
    const { json } = await send(`GET /topics/paged/records?from=${stream.first?.id}`)
    expect(json.error_code).toBe(40911)
  })
})

describe('a queue', () => {
  const receive = async (queue: string, query = ''): Promise<Shown[]> =>
    (await call(`POST /queues/${queue}/receive?${query}`)).messages
  const settle = (route: string, ...messages: (Shown | undefined)[]) =>
    send(`POST /queues/${route}`, { receipts: messages.map((one) => one?.receipt) })

  it('gives each message to one worker until it is acknowledged', async () => {
    await call('POST /queues/mails/batch', batchOf('a', 'b', 'c'))
    const [first, rest] = [await receive('mails'), await receive('mails', 'max=10')]
    expect([valuesOf(first), valuesOf(rest), await receive('mails')]).toEqual([
      ['a'],
      ['b', 'c'],
      [],
    ])
    expect((await settle('mails/acknowledge', ...rest)).json).toEqual({ results: [{}, {}] })
    expect((await settle('mails/acknowledge', ...rest)).status).toBe(200)
    expect((await settle('mails/renew', ...rest)).status).toBe(409)
    await settle('mails/release', ...first)
    const again = await receive('mails', 'max=10')
    expect(again).toMatchObject([{ value: 'a', deliveryCount: 2 }])
    expect(await settle('mails/acknowledge', ...first, ...again, { receipt: 'x' })).toMatchObject({
      status: 409,
      json: { results: [{ error_code: 40910 }, {}, { error_code: 422 }] },
    })
    expect(await samsa('group describe mails.queue --json')).toMatch(/"lag":\s*0/)
  })

  it('that a request has created drops no message after five deliveries', async () => {
    await call('POST /queues/stubborn/batch', batchOf('a'))
    for (let deliveryCount = 1; deliveryCount <= 6; deliveryCount++) {
      const messages = await receive('stubborn', 'waitMs=10000')
      expect(messages).toMatchObject([{ value: 'a', deliveryCount }])
      await settle('stubborn/release', ...messages)
    }
  })

  it('has all messages for another group, which takes no receipt of the first', async () => {
    const messages = await receive('mails', 'group=audit&max=10')
    expect(valuesOf(messages)).toEqual(['a', 'b', 'c'])
    expect((await settle('mails/acknowledge', ...messages)).status).toBe(422)
    expect((await settle('mails/acknowledge?group=audit', ...messages)).status).toBe(200)
  })

  it('follows a reset of its group', async () => {
    await samsa('group reset audit --topic mails --to earliest --yes')
    const messages = await receive('mails', 'group=audit&max=10&waitMs=30000')
    expect(valuesOf(messages)).toEqual(['a', 'b', 'c'])
  })

  it('shares new messages among the receives that wait', async () => {
    const waiting = [1, 2, 3].map(() => receive('fresh', 'waitMs=60000'))
    await untilOpen(3)
    await call('POST /queues/fresh/batch', batchOf(1, 2, 3))
    const messages = (await Promise.all(waiting)).flat()
    expect(ascending(valuesOf(messages))).toEqual([1, 2, 3])
  })

  it('gives each of many workers that ask at once a message of a backlog', async () => {
    await call('POST /queues/crowded/batch', batchOf(...Array.from({ length: 300 }, (_, at) => at)))
    const all = await Promise.all(Array.from({ length: 200 }, () => receive('crowded')))
    expect(new Set(valuesOf(all.flat())).size).toBe(200)
  })

  it('says that a group has too many locks, not that its queue is empty', async () => {
    await call('POST /queues/held/batch', batchOf(...Array.from({ length: 101 }, (_, at) => at)))
    await samsa('group alter held.queue --config share.partition.max.record.locks=100')
    const { messages } = await call('POST /queues/held/receive?max=100')
    const { status, json } = await send('POST /queues/held/receive')
    expect([messages.length, status]).toEqual([100, 503])
    expect(json.message).toContain('share.partition.max.record.locks')
    const waiting = call('POST /queues/held/receive?waitMs=60000')
    await call('POST /queues/held/acknowledge', { receipts: [messages[0].receipt] })
    expect((await waiting).messages).toHaveLength(1)
  })

  it('locks nothing for a receive whose client has left', async () => {
    const leaving = new AbortController()
    const route = 'POST /queues/left/receive?waitMs=60000'
    const left = send(route, undefined, {}, { signal: leaving.signal }).catch(() => null)
    await untilOpen(1)
    leaving.abort()
    await Promise.all([left, untilOpen(0)])
    await call('POST /queues/left', '4')
    expect(await receive('left')).toMatchObject([{ value: 4, deliveryCount: 1 }])
  })

  it('gives back, uncounted, the messages whose client leaves before the response', async () => {
    await call('POST /queues/too-late/batch', batchOf(1, 2))
    const [locked, resumed] = [Promise.withResolvers<void>(), Promise.withResolvers<[]>()]
    const decode = vi.spyOn(Schemas.prototype, 'decode').mockImplementationOnce(() => {
      locked.resolve()
      return resumed.promise
    })
    onTestFinished(() => decode.mockRestore())
    const socket = connect(node.portOf('REST'), '127.0.0.1').resume()
    const path = '/queues/too-late/receive?max=2&waitMs=60000&lockMs=60000'
    socket.write(`POST ${path} HTTP/1.1\r\nHost: localhost\r\n\r\n`)
    await locked.promise
    await once(socket.end(), 'close')
    expect(await receive('too-late')).toEqual([])
    resumed.resolve([])
    await untilOpen(0)
    expect(await receive('too-late', 'max=2')).toMatchObject([
      { value: 1, deliveryCount: 1 },
      { value: 2, deliveryCount: 1 },
    ])
  })

  it.each(['timeout', 'connection'])('ends a lock after the time asked for: %s', async (mode) => {
    const config = `share.record.lock.mode=${mode} --group ${mode}.queue`
    if (mode === 'connection') await samsa(`config set ${config}`)
    await call(`POST /queues/${mode}/batch`, batchOf('kept', 'renewed', 'short'))
    const [kept, renewed] = await receive(mode, 'max=2&lockMs=60000')
    await receive(mode, 'lockMs=1000')
    expect((await settle(`${mode}/renew?lockMs=1000`, renewed)).status).toBe(200)
    const next = () => receive(mode, 'waitMs=20000')
    const again = [...(await next()), ...(await next())]
    expect(again.map(({ value, deliveryCount }) => [value, deliveryCount])).toEqual(
      expect.arrayContaining([
        ['renewed', 2],
        ['short', 2],
      ]),
    )
    expect((await settle(`${mode}/acknowledge`, kept, ...again)).status).toBe(200)
  })

  it('has delays, priorities, pauses before a retry, and dead letters', async () => {
    await samsa('topic create dlq.jobs --config errors.deadletterqueue.group.enable=true')
    const letters = ['topic.name=dlq.jobs', 'copy.record.enable=true']
    await samsa(
      `config set ${letters.map((one) => `errors.deadletterqueue.${one}`).join(' ')} --group jobs.queue`,
    )
    await call('POST /queues/jobs?delayMs=3600000', '"much later"')
    await call('POST /queues/jobs', '"plain"')
    await call('POST /queues/jobs?priority=9', '"urgent"')
    const [urgent, plain] = [...(await receive('jobs')), ...(await receive('jobs'))]
    expect([urgent?.value, plain?.value]).toEqual(['urgent', 'plain'])
    await settle('jobs/release?delayMs=60000', urgent)
    await settle('jobs/reject', plain)
    await call('POST /queues/jobs?delayMs=50', '"soon"')
    expect(valuesOf(await receive('jobs', 'max=10&waitMs=30000'))).toEqual(['soon'])
    expect(valuesOf(await read('dlq.jobs', 'waitMs=30000'))).toEqual(['plain'])
    const { json } = await settle('jobs/release?delayMs=43200001', urgent)
    expect(json.message).toContain('share.retry.delays')
  })

  it('gives back, uncounted, what a response has no room for', async () => {
    await samsa('topic create large')
    const messages = Array.from({ length: 5 }, () => ({ value: 'x'.repeat(600_000) }))
    await (await kafkaProducer()).send({
      topic: 'large',
      messages,
      compression: CompressionTypes.GZIP,
    })
    const pages = [1, 2, 3].map(() => () => receive('large', 'max=5'))
    const counts: unknown[] = []
    for (const page of pages) counts.push((await page()).map(({ deliveryCount }) => deliveryCount))
    expect(counts).toEqual([[1, 1], [1, 1], [1]])
  })

  it("is the same as an AMQP client's queue of that name", async () => {
    const connection = await amqp.connect(`amqp://127.0.0.1:${node.portOf('AMQP')}`)
    onTestFinished(() => connection.close())
    const channel = await connection.createConfirmChannel()
    await channel.assertQueue('tasks')
    channel.sendToQueue('tasks', Buffer.from('"from AMQP"'))
    await channel.waitForConfirms()
    const messages = await receive('tasks', 'waitMs=30000')
    expect(valuesOf(messages)).toEqual(['from AMQP'])
    expect((await settle('tasks/acknowledge', ...messages)).status).toBe(200)
    await call('POST /queues/tasks', 'from HTTP')
    expect(await channel.get('tasks', { noAck: true })).toMatchObject({
      content: Buffer.from('from HTTP'),
    })
    expect((await channel.checkQueue('tasks')).messageCount).toBe(0)
  })

  it('names the fix for a group of another kind', async () => {
    await samsa('consume mails --group readers -n 1')
    const { status, json } = await send('POST /queues/mails/receive?group=readers')
    expect([status, json.message]).toEqual([
      409,
      'readers is not a share group: name another group',
    ])
  })
})

const user = {
  type: 'record' as const,
  name: 'shop.User',
  fields: [
    { name: 'name', type: 'string' },
    { name: 'mail', type: ['null', 'string'], default: null },
  ],
}
const schemaOf = (schema: object | string, schemaType = 'AVRO') => {
  return { schemaType, schema: typeof schema === 'string' ? schema : JSON.stringify(schema) }
}

describe('a registered schema', () => {
  it("encodes JSON in Confluent's wire format, and decodes it", async () => {
    const { id } = (await registry('POST /subjects/users-value/versions', schemaOf(user))).json
    await call('POST /topics/users?schema=users-value', { name: 'Ann', mail: 'a@b' })
    const [stored] = await read('users', 'format=base64')
    const bytes = Buffer.from(String(stored?.valueBase64), 'base64')
    expect([bytes[0], bytes.readInt32BE(1)]).toEqual([0, id])
    expect(avro.Type.forSchema(user).fromBuffer(bytes.subarray(5))).toEqual({
      name: 'Ann',
      mail: 'a@b',
    })
    expect(valuesOf(await read('users'))).toEqual([{ name: 'Ann', mail: 'a@b' }])
    const { messages } = await call('POST /queues/users/receive')
    expect(valuesOf(messages)).toEqual([{ name: 'Ann', mail: 'a@b' }])
    const { json } = await send(
      `POST /topics/users/batch?schema=${id}`,
      batchOf({ name: 'Bo' }, { name: 1 }),
    )
    expect(json).toMatchObject({
      error_code: 42203,
      message: expect.stringMatching(/records\[1\].*name/),
    })
    expect((await send('POST /topics/users?schema=nobody', {})).json.error_code).toBe(40403)
    expect(await read('users')).toHaveLength(1)
  })

  it('is used without a parameter by a topic that demands it, for keys too', async () => {
    const message = 'syntax = "proto3"; message Sale { int32 amount = 1; }'
    await registry('POST /subjects/sales-value/versions', schemaOf(message, 'PROTOBUF'))
    await registry('POST /subjects/sales-key/versions', schemaOf({ type: 'integer' }, 'JSON'))
    const demands = ['key', 'value'].map(
      (part) => `--config confluent.${part}.schema.validation=true`,
    )
    await samsa(`topic create sales ${demands.join(' ')}`)
    const records = [{ keyJson: 7, value: { amount: 3 } }]
    await call('POST /topics/sales/batch', { records })
    expect(await read('sales')).toMatchObject(records)
    expect((await send('POST /topics/sales', 'no JSON')).json.message).toContain('no schema id')
  })

  it('leaves bytes alone that only resemble an id, and tells why others do not fit', async () => {
    const records = [{ valueBase64: 'AH8AAAD/' }, { valueBase64: 'AAAAAAH/' }]
    await call('POST /topics/lookalikes/batch', { records })
    const [unknown, unfit] = await read('lookalikes')
    expect([unknown?.valueBase64, unknown?.valueError]).toEqual(['AH8AAAD/', undefined])
    expect(unfit).toMatchObject({ ...records[1], valueError: expect.stringContaining('schema 1') })
  })
})

describe("Confluent's REST Proxy", () => {
  const v2 = (format: string) => ({ 'content-type': `application/vnd.kafka.${format}.v2+json` })
  const v3 = '/v3/clusters/any/topics/three/records'

  it('takes JSON and binary records by v2', async () => {
    const records = [
      { key: 'k', value: { a: 1 } },
      { value: null, partition: 0 },
    ]
    const { json, headers } = await send('POST /topics/two', { records }, v2('json'))
    expect(headers.get('content-type')).toBe('application/vnd.kafka.v2+json')
    expect(json).toEqual({
      offsets: [0, 1].map((offset) => ({ partition: 0, offset, error_code: null, error: null })),
      key_schema_id: null,
      value_schema_id: null,
    })
    await call('POST /topics/two/partitions/0', batchOf('aGk='), v2('binary'))
    expect(await read('two')).toMatchObject([
      { key: '"k"', value: { a: 1 } },
      { value: null },
      { valueText: 'hi' },
    ])
    expect(
      (await send('POST /topics/two/partitions/1', batchOf(1), v2('json'))).json.error_code,
    ).toBe(40402)
    expect((await send('POST /topics/two', batchOf(1), v2('xml'))).status).toBe(415)
  })

  it('registers the schema of a v2 request, and takes its id in the next', async () => {
    const { records } = batchOf({ name: 'Cy', mail: { string: 'c@d' } })
    const route = 'POST /topics/people'
    const first = await call(route, { value_schema: JSON.stringify(user), records }, v2('avro'))
    await call(route, { value_schema_id: first.value_schema_id, records }, v2('avro'))
    expect((await registry('GET /subjects/people-value/versions')).json).toEqual([1])
    expect(valuesOf(await read('people'))).toEqual([1, 2].map(() => ({ name: 'Cy', mail: 'c@d' })))
    expect((await send(route, { records }, v2('avro'))).json.error_code).toBe(42202)
  })

  it('stores keys and values with the bytes of the proxy, by v2 and v3', async () => {
    const decimal = JSON.stringify({
      type: 'bytes',
      logicalType: 'decimal',
      precision: 9,
      scale: 2,
    })
    const cases = [
      [
        'json',
        null,
        String.raw`{"a": 1, "\u00e9\/": 1.50, "a": "😀"}`,
        '{"a":"\\uD83D\\uDE00","é/":1.5}',
      ],
      ['avro', decimal, '"12"', '12'],
      ['jsonschema', '{"properties":{"a":{"default":1}}}', '{"c":1e7}', '{"a":1,"c":1.0E+7}'],
      ['jsonschema', '{}', 'null', 'null'],
      ['jsonschema', '{"type":"object"}', 'null', null],
      ['protobuf', 'syntax = "proto3"; message M { string id = 1; }', '{"id":7}', '\0\n\x017'],
    ] as const
    for (const [at, [format, schema, data, expected]] of cases.entries()) {
      const text = JSON.stringify(schema)
      const records = `"records":[{"key":${data},"value":${data}}]`
      const body = `{"key_schema":${text},"value_schema":${text},${records}}`
      await call(`POST /topics/same-${at}`, body, v2(format))
      const part = `{"type":"${format}","schema":${text},"data":${data}}`
      await call(
        `POST ${v3.replace('three', `same-${at}`)}`,
        `{"key":${part},"value":${part}}`,
        asJson,
      )
      const stored = (await read(`same-${at}`, 'format=base64'))
        .flatMap(({ keyBase64, valueBase64 }) => [keyBase64, valueBase64])
        .map((one) =>
          one ? Buffer.from(one as string, 'base64').toString('utf8', schema ? 5 : 0) : null,
        )
      expect(stored).toEqual(Array(4).fill(expected))
    }
  })

  it("stores a chunk of Fluent Bit's short lines in order, or none if one is wrong", async () => {
    await samsa('topic create chunks --partitions 3')
    const records = Array.from({ length: 25_000 }, (_, at) => ({ value: [at, 'x'.repeat(170)] }))
    const wrong = { records: [...records, { partition: 3 }] }
    expect((await send('POST /topics/chunks', wrong, v2('json'))).json.error_code).toBe(40402)
    const { offsets } = await call('POST /topics/chunks', { records }, v2('json'))
    const [{ partition }] = offsets
    const expected = records.map((_, offset) => ({
      partition,
      offset,
      error_code: null,
      error: null,
    }))
    expect(JSON.stringify(offsets)).toBe(JSON.stringify(expected))
    const last = await read('chunks', `partition=${partition}&from=24999`)
    expect(valuesOf(last)).toEqual([records.at(-1)?.value])
  })

  it('answers 200 for a v2 request only if some record is stored', async () => {
    const some = await call('POST /topics/compacted', { records: [{ key: 1 }, {}] }, v2('json'))
    expect(some.offsets).toMatchObject([{ error_code: null }, { offset: null, error_code: 50002 }])
    expect((await send('POST /topics/compacted', batchOf(1), v2('json'))).status).toBe(422)
  })

  it('takes a record by v3, with its headers, timestamp and schema', async () => {
    const timestamp = '2024-05-06T07:08:09.000Z'
    const value = {
      type: 'AVRO',
      subject_name_strategy: 'RECORD_NAME',
      schema: JSON.stringify(user),
      data: { name: 'Di' },
    }
    const headers = [{ name: 'h', value: 'aGk=' }]
    expect(
      await call(`POST /kafka${v3}`, {
        key: { type: 'STRING', data: 'k' },
        value,
        headers,
        timestamp,
      }),
    ).toEqual({
      error_code: 200,
      cluster_id: (await call('GET /v3/clusters')).data[0].cluster_id,
      topic_name: 'three',
      partition_id: 0,
      offset: 0,
      timestamp,
      key: { type: 'STRING', size: 1 },
      value: { type: 'AVRO', subject: 'shop.User', schema_id: 1, schema_version: 1, size: 9 },
    })
    expect(await read('three')).toMatchObject([
      { key: 'k', value: { name: 'Di' }, headers: { h: 'hi' }, timestamp: Date.parse(timestamp) },
    ])
    const { json } = await send(`POST ${v3}`, { timestamp: '2999-01-01T00:00:00Z' })
    expect(json.message).toContain('message.timestamp.after.max.ms')
  })

  it('reports each record of a v3 stream before the next is sent', async () => {
    const sent = request(url() + v3, { method: 'POST', headers: asJson })
    sent.write('{"value":{"type":"JSON","data":"}"}}{"value":')
    const [response] = await once(sent, 'response')
    const lines = createInterface(response)[Symbol.asyncIterator]()
    const next = async () => JSON.parse((await lines.next()).value ?? '')
    expect(await next()).toMatchObject({ error_code: 200, offset: 1 })
    sent.end('{"type":"BINARY","data":1}}\n{"value":{"type":"STRING","data":"last"}} [')
    expect([await next(), await next(), await next()]).toMatchObject([
      { error_code: 400, message: 'value.data must be a string' },
      { error_code: 200, offset: 2 },
      { error_code: 400 },
    ])
  })

  it('takes a batch by v3', async () => {
    const entries = [
      { id: 'a', value: { type: 'JSON', data: 1 } },
      { id: 'b', partition_id: 9 },
    ]
    expect(await send(`POST ${v3}:batch`, { entries })).toMatchObject({
      status: 207,
      json: { successes: [{ id: 'a', offset: 3 }], failures: [{ id: 'b', error_code: 40402 }] },
    })
  })
})

it('answers long polls and ends streams when the node stops', async () => {
  const stream = await events('/topics/orders/events')
  const polls = [
    read('orders', 'from=latest&waitMs=60000'),
    call('POST /queues/tasks/receive?waitMs=60000'),
  ]
  await untilOpen(3)
  await node.restart()
  expect(await Promise.all([stream.next(), ...polls])).toMatchObject([null, [], { messages: [] }])
})
