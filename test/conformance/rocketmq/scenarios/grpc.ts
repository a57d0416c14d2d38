// Declares the scenarios of the gRPC protocol for a client, on the system that SAMSA_TEST_TARGET
// and SAMSA_TEST_NODES ask for. A scenario that fails on RocketMQ is wrong.

import { randomBytes } from 'node:crypto'
import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import { conformanceSuite } from '../../../support/conformance/suite.ts'
import { targetIsRocketMq } from '../../../support/conformance/target.ts'
import { until } from '../../../support/rocketmq/clients.ts'
import { Driver, type GrpcKind } from '../../../support/rocketmq/driver.ts'
import { GrpcScene, type Received } from '../../../support/rocketmq/grpc/scene.ts'
import { type GrpcBroker, startGrpcBroker } from '../../../support/rocketmq/start-broker.ts'

type Scenario = (name: string, steps: (scene: GrpcScene) => Promise<void>) => void

const numbers = (count: number) => Array.from({ length: count }, (_, at) => String(at))
const bodiesOf = (messages: readonly Received[]) => messages.map(({ body }) => body)
const has = (list: readonly Received[], count: number) =>
  until(`${count} deliveries`, () => list.length >= count).catch((cause: unknown) => {
    throw new Error(`it has only got [${bodiesOf(list).join()}]`, { cause })
  })

export function grpcScenariosWith(name: string, kind: GrpcKind): void {
  // Most wait for timers.
  vi.setConfig({ maxConcurrency: 8 })
  conformanceSuite(name, [kind], () => {
    let broker: GrpcBroker
    let driver: Driver
    beforeAll(async () => {
      broker = await startGrpcBroker()
      driver = await Driver.start(kind, broker.endpoint)
    })
    afterAll(async () => {
      await driver?.kill9()
      await broker?.close()
    })
    const scenario: Scenario = (title, steps) =>
      it.concurrent(title, () => new GrpcScene(broker, driver).play(steps))
    // Node's client reads no list of delays, and so gives a message up at its first failure. Only
    // Samsa retries in its place.
    const keepsOrder = kind !== 'grpc-node' || !targetIsRocketMq()
    if (keepsOrder) ordering(scenario)
    // Python's client ignores a missing route at its start.
    if (kind !== 'grpc-python') starting(scenario)
    for (const declare of [pushing, holding, receiving, sending]) declare(scenario)
  })
}

function starting(scenario: Scenario): void {
  scenario('a consumer of a missing topic fails at its start', async (scene) => {
    const pushing = scene.push(scene.name('misspelt'), await scene.group())
    await expect(pushing).rejects.toThrow(/40402|FAILED|Failed to fetch topic/)
  })
}

function pushing(scenario: Scenario): void {
  scenario('a push consumer keeps a message for as long as it works on it', async (scene) => {
    const [topic, group] = [await scene.topic(3, 'DELAY'), await scene.group()]
    const producer = await scene.producer(topic)
    const alarm = Promise.withResolvers<'done'>()
    const received = await scene.push(topic, group, ({ body }) => {
      if (body === 'alarm') alarm.resolve('done')
      return alarm.promise
    })
    await producer.send('slow', { deliverAtMs: Date.now() })
    await has(received, 1)
    await producer.send('alarm', { deliverAtMs: Date.now() + 35_000 })
    await has(received, 2)
    expect(bodiesOf(received)).toEqual(['slow', 'alarm'])
  })

  scenario('a push consumer retries a message, which then becomes a dead letter', async (scene) => {
    const [topic, group] = [await scene.topic(), await scene.group({ retriesMax: 2 })]
    const producer = await scene.producer(topic)
    const { id } = await producer.send('bad', { tag: 'a', properties: { city: 'Bern' } })
    const received = await scene.push(topic, group, () => 'later')
    await has(received, 3)
    await scene.route(`%DLQ%${group}`)
    const letter = await (await scene.simple(`%DLQ%${group}`)).next()
    expect(letter).toMatchObject({ id, body: 'bad', tag: 'a', properties: { city: 'Bern' } })
    expect(received.map(({ attempt }) => attempt)).toEqual([1, 2, 3])
  })
}

function ordering(scenario: Scenario): void {
  scenario('the consumers of a FIFO group keep the order of each message group', async (scene) => {
    const [topic, group] = [await scene.topic(3, 'FIFO'), await scene.group({ isOrdered: true })]
    const producer = await scene.producer(topic)
    const done: Received[] = []
    const failed = new Set<string>()
    const listener = (message: Received) => {
      if (message.body === '3' && !failed.has(message.id) && failed.add(message.id)) return 'later'
      done.push(message)
      return 'done'
    }
    await Promise.all([scene.push(topic, group, listener), scene.push(topic, group, listener)])
    const groups = ['a', 'b', 'c']
    for (const body of numbers(10)) {
      await Promise.all(groups.map((messageGroup) => producer.send(body, { messageGroup })))
    }
    await has(done, 30)
    for (const one of groups) {
      expect(bodiesOf(done.filter(({ messageGroup }) => messageGroup === one))).toEqual(numbers(10))
    }
  })

  scenario('a FIFO group goes on after it has given a message up', async (scene) => {
    const topic = await scene.topic(3, 'FIFO')
    const group = await scene.group({ isOrdered: true, retriesMax: 1 })
    const producer = await scene.producer(topic)
    for (const body of ['bad', 'good']) await producer.send(body, { messageGroup: 'a' })
    const received = await scene.push(topic, group, ({ body }) =>
      body === 'bad' ? 'later' : 'done',
    )
    await has(received, 3)
    expect(bodiesOf(received)).toEqual(['bad', 'bad', 'good'])
    await scene.route(`%DLQ%${group}`)
    expect(await (await scene.simple(`%DLQ%${group}`)).bodies(1)).toEqual(['bad'])
  })
}

function holding(scenario: Scenario): void {
  scenario('a transactional message is delivered if it is committed', async (scene) => {
    const topic = await scene.topic(1, 'TRANSACTION')
    const checked: Received[] = []
    const check = (message: Received) => {
      checked.push(message)
      return message.body.includes('yes') ? 'commit' : 'rollback'
    }
    const producer = await scene.producer(topic, { check })
    await producer.send('no', { outcome: 'rollback' })
    await producer.send('no, when asked', { outcome: 'open' })
    await producer.send('yes', { outcome: 'commit' })
    const { id } = await producer.send('yes, when asked', {
      outcome: 'open',
      properties: { n: '7' },
    })
    const consumer = await scene.simple(topic)
    expect(await consumer.bodies(2)).toEqual(['yes', 'yes, when asked'])
    expect(checked.find((one) => one.id === id)).toMatchObject({ topic, properties: { n: '7' } })
    await until('both checks', () => bodiesOf(checked).includes('no, when asked'))
    expect(await consumer.receive(5)).toEqual([])
  })

  scenario('a timed message comes when it is due, unless it is recalled', async (scene) => {
    const topic = await scene.topic(1, 'DELAY')
    const [producer, consumer] = [await scene.producer(topic), await scene.simple(topic)]
    const deliverAtMs = Date.now() + 15_000
    const recalled = await producer.send('recalled', { deliverAtMs })
    expect(await producer.recall(recalled.handle)).toBe(recalled.id)
    await producer.send('later', { deliverAtMs: deliverAtMs + 2_000 })
    await producer.send('overdue', { deliverAtMs: Date.now() - 60_000 })
    expect((await consumer.next()).body).toBe('overdue')
    expect((await consumer.next()).body).toBe('later')
    expect(Date.now()).toBeGreaterThan(deliverAtMs)
  })
}

function receiving(scenario: Scenario): void {
  scenario('a FIFO receive brings a batch of a message group', async (scene) => {
    const [topic, group] = [await scene.topic(1, 'FIFO'), await scene.group({ isOrdered: true })]
    const producer = await scene.producer(topic)
    for (const body of numbers(10)) await producer.send(body, { messageGroup: 'a' })
    // Without an acknowledgement, a later receive would bring nothing.
    expect(bodiesOf(await (await scene.simple(topic, { group })).take(10))).toEqual(numbers(10))
  })

  scenario(
    'a message comes again after its invisible time, unless it is acknowledged',
    async (scene) => {
      const topic = await scene.topic()
      const [producer, consumer] = [await scene.producer(topic), await scene.simple(topic)]
      await producer.send('done')
      await consumer.ack(await consumer.next(10_000))
      await producer.send('forgotten')
      const sinceMs = Date.now()
      const forgotten = await consumer.next(10_000)
      const again = await consumer.next()
      expect(again).toMatchObject({ id: forgotten.id, body: 'forgotten', attempt: 2 })
      expect(Date.now() - sinceMs).toBeGreaterThanOrEqual(10_000)
      await expect(consumer.ack(forgotten)).rejects.toThrow(/40013/)
      await consumer.ack(again)
    },
  )

  scenario('a consumer makes an invisible time longer or shorter', async (scene) => {
    const topic = await scene.topic()
    const [producer, consumer] = [await scene.producer(topic), await scene.simple(topic)]
    await producer.send('longer')
    const longer = await consumer.next(10_000)
    await consumer.hide(longer, 3_600_000)
    await producer.send('shorter')
    await consumer.hide(await consumer.next(), 12_000)
    expect(await consumer.next()).toMatchObject({ body: 'shorter', attempt: 2 })
    await consumer.ack(longer)
    await expect(consumer.receive(1, 1_000)).rejects.toThrow(/40011/)
  })

  scenario(
    'the consumers of a group share the messages, and each group gets all',
    async (scene) => {
      const [topic, group] = [await scene.topic(), await scene.group()]
      const producer = await scene.producer(topic)
      await Promise.all(numbers(60).map((body) => producer.send(body)))
      const sharing = [await scene.simple(topic, { group }), await scene.simple(topic, { group })]
      const shared = await Promise.all(sharing.map((one) => one.bodies(30)))
      expect(shared.flat().sort()).toEqual(numbers(60).sort())
      expect(await (await scene.simple(topic)).bodies(60)).toEqual(numbers(60).sort())
    },
  )

  scenario('the server filters by tags and by SQL92', async (scene) => {
    const topic = await scene.topic(1)
    const producer = await scene.producer(topic)
    for (const n of numbers(9)) {
      await producer.send(n, { tag: 'abc'.charAt(Number(n) % 3), properties: { n } })
    }
    const byTags = await scene.simple(topic, { tags: 'a || c' })
    expect(await byTags.bodies(6)).toEqual(['0', '2', '3', '5', '6', '8'])
    const bySql = await scene.simple(topic, { sql: "n > 3 AND TAGS = 'b'" })
    expect([(await bySql.next()).body, (await bySql.next()).body]).toEqual(['4', '7'])
    expect(await Promise.all([byTags.receive(9), bySql.receive(9)])).toEqual([[], []])
  })
}

function sending(scenario: Scenario): void {
  scenario('a message keeps its id, tag, keys, properties and bytes', async (scene) => {
    const topic = await scene.topic()
    const [producer, consumer] = [await scene.producer(topic), await scene.simple(topic)]
    const fields = { tag: 'paid', keys: ['k1', 'k2'], properties: { city: 'Zürich 苏州', n: '1' } }
    const bytes = randomBytes(3 * 2 ** 20)
    const { id } = await producer.send(bytes, fields)
    const message = await consumer.next()
    expect(message).toMatchObject({ id, topic, tag: 'paid', attempt: 1 })
    expect(message.keys?.toSorted()).toEqual(fields.keys)
    expect(message.properties).toEqual(fields.properties)
    expect(message.bytes.equals(bytes)).toBe(true)
  })

  scenario('a property cannot have a name of the system', async (scene) => {
    const producer = await scene.producer(await scene.topic())
    await expect(producer.send('x', { properties: { TAGS: 'a' } })).rejects.toThrow(/40007/)
  })

  scenario('the messages of each protocol reach the consumers of the other', async (scene) => {
    const topic = await scene.topic(1)
    const [producer, consumer] = [await scene.producer(topic), await scene.simple(topic)]
    const id = 'AC1100020001000000000000000000AB'
    const properties = `TAGS\x01old\x02KEYS\x01k\x02UNIQ_KEY\x01${id}\x02n\x011\x02`
    const header = { a: 'p', b: topic, c: 'TBW102', d: 4, e: 0, f: 0, g: Date.now(), h: 0 }
    await scene.request('SEND_MESSAGE_V2', { ...header, i: properties }, 'from remoting')
    const expected = { id, body: 'from remoting', tag: 'old', keys: ['k'], properties: { n: '1' } }
    expect(await consumer.next()).toMatchObject(expected)

    const sent = await producer.send('from gRPC', { tag: 'new' })
    const pull = { consumerGroup: await scene.group(), topic, queueId: 0, queueOffset: 1 }
    const rest = { maxMsgNums: 1, sysFlag: 6, commitOffset: 0, suspendTimeoutMillis: 20_000 }
    const filter = { subscription: 'new', subVersion: 0, expressionType: 'TAG' }
    const { body } = await scene.request('PULL_MESSAGE', { ...pull, ...rest, ...filter })
    expect(body.toString()).toContain('from gRPC')
    expect(body.toString()).toContain(`UNIQ_KEY\x01${sent.id}`)
  })
}
