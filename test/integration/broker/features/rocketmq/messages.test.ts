// Sending and pulling by raw commands: order, bounds, errors, and what Kafka's clients see.

import { once } from 'node:events'
import { deflateSync, zstdCompressSync } from 'node:zlib'
import { compress } from '@samsa/proto/record/compression/codecs'
import { bodyBytesMax, plainBytesMax } from '@samsa/proto/rocketmq/limits'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { samsaOutput } from '../../../../support/cli/run-cli.ts'
import { startTestNode, type TestNode } from '../../../../support/node.ts'
import {
  decodeStored,
  locatorIn,
  type Message,
  succeeded,
  WireClient,
} from '../../../../support/rocketmq/wire-client.ts'

let node: TestNode
let client: WireClient
const errors: unknown[] = []

const samsa = (line: string, input = '') => samsaOutput(node.port, line.split(' '), { input })
const connect = () => WireClient.connect(node.portOf('ROCKETMQ'))
const texts = (messages: Message[]) => messages.map(({ text }) => text)
const range = (count: number) => Array.from({ length: count }, (_, index) => String(index))

beforeAll(async () => {
  node = await startTestNode(
    [
      'listeners=PLAINTEXT://127.0.0.1:0,ROCKETMQ://127.0.0.1:0',
      'samsa.listener.protocol.map=ROCKETMQ:rocketmq',
      'samsa.rocketmq.delay.levels=1h 1h 0s',
      'samsa.rocketmq.recall.enable=true',
      'offsets.topic.num.partitions=1',
    ],
    { logger: { error: (...line) => void errors.push(line) } },
  )
  client = await connect()
})

afterAll(async () => {
  client?.close()
  await node?.close()
  expect(errors).toEqual([])
})

describe('a send', () => {
  it('keeps the order of the connection through a new topic and large compressed bodies', async () => {
    const large = 'x'.repeat(1_000_000)
    const bodies = [
      ['first', 'first', 0],
      [large, deflateSync(large), 0x301],
      ['plain', 'plain', 0],
      [large, zstdCompressSync(large), 0x201],
      ['lz4', compress('lz4', Buffer.from('lz4')), 0x101],
      ['zlib', deflateSync('zlib'), 1],
    ] as const
    const sent = bodies.map(([, body, sysFlag]) => client.send('ordered', body, {}, { sysFlag }))
    const offsets = (await Promise.all(sent)).map(({ fields }) => fields.queueOffset)
    expect(offsets).toEqual(range(6))
    expect(texts(await client.messages('ordered', 6))).toEqual(bodies.map(([text]) => text))
  })

  it('counts a body as it is sent, also for its retries and checks', async () => {
    const large = Buffer.alloc(plainBytesMax, 'tea')
    const send = (properties = {}) =>
      client.send('reports', deflateSync(large), properties, { sysFlag: 1 })
    const sent = succeeded(await send())
    await client.call('CONSUMER_SEND_MSG_BACK', { group: 'reports', offset: locatorIn(sent) })
    for (const topic of ['reports', '%RETRY%reports']) {
      const [message] = await client.messages(topic, 1, { consumerGroup: 'reports' })
      expect(message?.body.equals(large)).toBe(true)
    }
    await samsa('config set delivery.questions.first.ms=100 --topic reports')
    succeeded(await send({ TRAN_MSG: 'true', PGROUP: 'reporters' }))
    const { body } = await client.next('CHECK_TRANSACTION_STATE')
    expect(body.length).toBeGreaterThan(plainBytesMax)
    await samsa('topic delete reports --yes')
  })

  it('is stored even if its client has left', async () => {
    const leaving = await connect()
    const fields = { producerGroup: 'p', topic: 'left', queueId: 0, bornTimestamp: 1 }
    for (const text of range(50)) leaving.oneWay('SEND_MESSAGE', fields, text)
    leaving.socket.end()
    await expect.poll(async () => (await client.pull('left', 0)).code).toBe('SUCCESS')
    expect(texts(await client.messages('left', 50))).toEqual(range(50))
  })

  it.each([
    ['a body that is too large', 'ordered', Buffer.alloc(bodyBytesMax + 1), {}, {}, /more than/],
    [
      'a body that is cut',
      'ordered',
      zstdCompressSync('some text').subarray(0, -1),
      {},
      { sysFlag: 0x201 },
      /decompressed/,
    ],
    ['a bomb', 'ordered', deflateSync(Buffer.alloc(plainBytesMax + 1)), {}, { sysFlag: 1 }, /more/],
    ['a queue that is not there', 'ordered', 'x', {}, { queueId: 2 }, /queues 0 to 1/],
    ['an internal topic', '__consumer_offsets', 'x', {}, {}, /only brokers/],
    ['a bad name', 'a b', 'x', {}, {}, /invalid/],
    ['a delay that is no number', 'ordered', 'x', { DELAY: 'soon' }, {}, /DELAY/],
    ['a delay of years', 'ordered', 'x', { TIMER_DELAY_SEC: '99999999' }, {}, /delay.max.ms/],
    ['a batch that is cut', 'ordered', 'x', {}, { batch: true }, /ends within/],
  ])('is refused with %s', async (_, topic, body, properties, fields, reason) => {
    const { code, remark } = await client.send(topic, body, properties, fields)
    expect(code).toMatch(/MESSAGE_ILLEGAL|INVALID_PARAMETER|NO_PERMISSION/)
    expect(remark).toMatch(reason)
  })

  it('is delayed on a topic that a Kafka tool has made, unless that is compacted', async () => {
    await samsa('topic create bare')
    succeeded(await client.send('bare', 'later', { DELAY: '1' }))
    succeeded(await client.send('bare', 'now'))
    expect(texts(await client.messages('bare', 1))).toEqual(['now'])
    expect(JSON.parse(await samsa('topic held bare --json'))).toMatchObject({ count: 1 })
    await samsa('topic create latest --config cleanup.policy=compact')
    expect((await client.send('latest', 'x', { DELAY: '1' })).remark).toContain('is compacted')
  })

  it('is refused with the fix if a Kafka topic cannot ask about it, and the fix works', async () => {
    await samsa('topic create plain')
    const { remark: half } = await client.send('plain', 'x', { TRAN_MSG: 'true' })
    await samsa(`config set ${half?.match(/\S+=\S+/g)?.join(' ')} --topic plain`)
    succeeded(await client.send('plain', 'held', { TRAN_MSG: 'true' }))
    succeeded(await client.send('plain', 'due'))
    expect(texts(await client.messages('plain', 1))).toEqual(['due'])
  })

  it("keeps properties as text that have the names of the broker's headers", async () => {
    const properties = { 'X-Delay-Ms': '99999999', 'x-priority': 'high', 'x-tag': 'a', TAGS: 'b' }
    succeeded(await client.send('names', 'x', { ...properties, 'rocketmq.flag': '7' }))
    const [message] = await client.messages('names', 1)
    expect(message).toMatchObject({ flag: 0, properties: { ...properties, 'rocketmq.flag': '7' } })
  })
})

describe('a pull', () => {
  beforeAll(async () => {
    await samsa('topic create of.kafka')
    await samsa('produce --topic of.kafka --key k --header x-tag=t', range(100).join('\n'))
  })

  it("gets a Kafka producer's batch in parts, under either name of its topic", async () => {
    const messages = await client.messages('of%kafka', 100, { maxMsgNums: 7 })
    expect(texts(messages)).toEqual(range(100))
    expect(messages[9]).toMatchObject({ topic: 'of%kafka', properties: { KEYS: 'k', TAGS: 't' } })
    const [again] = (await client.pull('of.kafka', 9)).messages
    expect(again?.properties.UNIQ_KEY).toBe(messages[9]?.properties.UNIQ_KEY)
    expect(new Set(messages.map(({ properties }) => properties.UNIQ_KEY)).size).toBe(100)
  })

  it('moves on past messages that its filter rejects', async () => {
    const pulled = await client.pull('of.kafka', 0, { subscription: 'a || b' })
    expect(pulled).toMatchObject({ code: 'PULL_RETRY_IMMEDIATELY', next: 100, messages: [] })
  })

  it('is sent to the nearest offset if its own is outside the log', async () => {
    await samsa('topic create trimmed')
    await samsa('produce --topic trimmed', range(9).join('\n'))
    await samsa('topic trim trimmed --before 4 --yes')
    expect(await client.pull('trimmed', 1)).toMatchObject({ code: 'PULL_OFFSET_MOVED', next: 4 })
    expect(await client.pull('trimmed', 10)).toMatchObject({ code: 'PULL_OFFSET_MOVED', next: 9 })
    expect(await client.pull('trimmed', 9)).toMatchObject({ code: 'PULL_NOT_FOUND', next: 9 })
    const offset = { consumerGroup: 'new', topic: 'trimmed', queueId: 0 }
    expect((await client.request('QUERY_CONSUMER_OFFSET', offset)).code).toBe('QUERY_NOT_FOUND')
  })

  it("uses its own connection's subscription, and no SQL92 that it does not know", async () => {
    for (const size of ['1', '9']) succeeded(await client.send('sizes', size, { size }))
    const [small, large] = [await connect(), await connect()]
    const fields = { sysFlag: 0, expressionType: 'SQL92', subVersion: 1, consumerGroup: 'sql' }
    expect((await small.pull('sizes', 0, fields)).code).toBe('SUBSCRIPTION_NOT_EXIST')
    await small.heartbeat('small', 'sql', { sizes: 'size < 5' }, 'SQL92')
    await large.heartbeat('large', 'sql', { sizes: 'size > 5' }, 'SQL92')
    expect(texts((await small.pull('sizes', 0, fields)).messages)).toEqual(['1'])
    expect(texts((await large.pull('sizes', 0, fields)).messages)).toEqual(['9'])
    const newer = await large.pull('sizes', 0, { ...fields, subVersion: 2 })
    expect(newer.code).toBe('SUBSCRIPTION_NOT_LATEST')
    for (const one of [small, large]) one.close()
  })

  it("gives Go's client nothing before its heartbeat, as its pulls never say SQL92", async () => {
    for (const size of ['1', '9']) succeeded(await client.send('weights', size, { size }))
    const go = await connect()
    go.isOfGo = true
    const fields = { sysFlag: 0, expressionType: 'TAG', subVersion: 0, consumerGroup: 'go' }
    expect((await go.pull('weights', 0, fields)).code).toBe('SUBSCRIPTION_NOT_EXIST')
    await go.heartbeat('go', 'go', { weights: 'size > 5' }, 'SQL92')
    expect(texts((await go.pull('weights', 0, fields)).messages)).toEqual(['9'])
    go.close()
  })
})

describe('a message that is sent back', () => {
  const sendBack = ({ locator, properties }: Message, fields: object = {}) =>
    client.request('CONSUMER_SEND_MSG_BACK', {
      group: 'ns%back',
      offset: locator,
      originMsgId: properties.UNIQ_KEY,
      maxReconsumeTimes: 1,
      ...fields,
    })

  it('reaches a pull that waited before the retries had a topic, and then the dead letters', async () => {
    await samsa('topic create work')
    await samsa(
      'produce --topic work --key k --header x-priority=high --header x-delay-ms=1h',
      'job',
    )
    const retried = client.messages('%RETRY%ns%back', 1)
    const [first] = (await client.messages('work', 1)) as [Message]
    expect((await sendBack(first, { originMsgId: 'another' })).code).toBe('SYSTEM_ERROR')
    succeeded(await sendBack(first))
    const [second] = (await retried) as [Message]
    const { UNIQ_KEY } = first.properties
    const properties = { UNIQ_KEY, RETRY_TOPIC: 'work', KEYS: 'k', 'x-priority': 'high' }
    expect(second).toMatchObject({ text: 'job', reconsumeTimes: 1, properties })
    succeeded(await sendBack(second))
    const dead = await client.messages('%DLQ%ns%back', 1)
    expect(dead).toMatchObject([{ text: 'job', reconsumeTimes: 2, properties }])
    expect(await samsa('consume --topic rocketmq.dlq.ns.back --from-beginning -n 1')).toContain(
      'job',
    )
  })

  it('waits also if somebody has created the retries as an ordinary topic', async () => {
    await samsa('topic create rocketmq.retry.hasty')
    const [message] = (await client.messages('work', 1)) as [Message]
    succeeded(await sendBack(message, { group: 'hasty', delayLevel: 1 }))
    const held = JSON.parse(await samsa('topic held rocketmq.retry.hasty --json'))
    expect(held).toMatchObject({ count: 1 })
  })
})

describe('a held message', () => {
  const half = { TRAN_MSG: 'true', PGROUP: 'shop', UNIQ_KEY: 'same' }
  const end = (commitLogOffset: bigint | string | undefined, commitOrRollback: number) =>
    client.call('END_TRANSACTION', { commitLogOffset, commitOrRollback, msgId: 'same' })

  it('is decided alone, even if another has its id, and only once', async () => {
    const send = (text: string) => client.send('tx', text, half)
    const [a, b, c] = await Promise.all([send('a'), send('b'), send('c')])
    await end(locatorIn(b), 12)
    await end(locatorIn(b), 8)
    await end(locatorIn(c), 0)
    await end(locatorIn(a), 8)
    await end(locatorIn(a), 8)
    expect(texts(await client.messages('tx', 1))).toEqual(['a'])
    await end(locatorIn(c), 8)
    expect(texts(await client.messages('tx', 2))).toEqual(['a', 'c'])
  })

  it('is checked with another producer of its group if its own has gone', async () => {
    succeeded(await client.send('checked', 'first'))
    const times = 'delivery.questions.first.ms=100 delivery.questions.interval.ms=1000'
    await samsa(`config set ${times} --topic checked`)
    const [crashing, other] = [await connect(), await connect()]
    succeeded(await crashing.send('checked', 'paid', { ...half, PGROUP: 'checkers' }))
    crashing.close()
    await other.call(
      'HEART_BEAT',
      {},
      { clientID: 'o', producerDataSet: [{ groupName: 'checkers' }] },
    )
    const { fields, body } = await other.next('CHECK_TRANSACTION_STATE')
    expect(decodeStored(body)).toMatchObject([{ topic: 'checked', text: 'paid' }])
    await end(fields.get('commitLogOffset'), 8)
    expect(texts(await client.messages('checked', 2))).toEqual(['first', 'paid'])
    other.close()
  })

  it("is checked under its own topic, whatever a Kafka producer's headers claim", async () => {
    const asked = await connect()
    await asked.call('HEART_BEAT', {}, { clientID: 'a', producerDataSet: [{ groupName: 'bank' }] })
    const claims = ['x-half-id=a.1', 'PGROUP=bank', 'REAL_TOPIC=tx', 'x-half-topic=tx']
    await samsa(`produce --topic checked --header ${claims.join(' --header ')}`, 'forged')
    expect((await asked.next('CHECK_TRANSACTION_STATE')).fields.get('topic')).toBe('checked')
    asked.close()
  })

  it('is recalled by its handle', async () => {
    const { fields } = await client.send('timed', 'never', { TIMER_DELAY_SEC: '3600', KEYS: 'k' })
    expect(await samsa('topic held timed')).toContain(fields.transactionId)
    await client.call('RECALL_MESSAGE', { topic: 'timed', recallHandle: fields.recallHandle })
    await expect.poll(() => samsa('topic held timed')).not.toContain(fields.transactionId)
  })
})

it('has a route to the topic for traces before the first trace', async () => {
  const { body } = await client.call('GET_ROUTEINFO_BY_TOPIC', { topic: 'RMQ_SYS_TRACE_TOPIC' })
  expect(JSON.parse(body.toString()).queueDatas).toMatchObject([{ writeQueueNums: 1 }])
  expect((await client.pull('RMQ_SYS_TRACE_TOPIC', 0)).code).toBe('PULL_NOT_FOUND')
})

describe('a connection', () => {
  it('is told the name of a request that is not served', async () => {
    expect(await client.request('POP_LITE_MESSAGE')).toMatchObject({
      code: 'REQUEST_CODE_NOT_SUPPORTED',
      remark: expect.stringContaining('POP_LITE_MESSAGE'),
    })
  })

  it('is closed if it speaks another protocol', async () => {
    const { socket } = await connect()
    socket.write('GET / HTTP/1.1\r\n\r\n')
    await once(socket, 'close')
    succeeded(await client.request('GET_ROUTEINFO_BY_TOPIC', { topic: 'TBW102' }))
  })

  it('gets all of its pulls, also those that waited while it did not read', async () => {
    succeeded(await client.send('large', Buffer.alloc(2_000_000)))
    const slow = await connect()
    slow.socket.pause()
    const pulls = range(20).map(() => slow.pull('large', 0, { suspendTimeoutMillis: 60_000 }))
    expect((await client.pull('large', 0)).messages).toHaveLength(1)
    slow.socket.resume()
    expect((await Promise.all(pulls)).map(({ next }) => next)).toEqual(range(20).map(() => 1))
    slow.close()
  })
})
