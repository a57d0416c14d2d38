// The ways to send, and what a message looks like when it arrives.

import { randomBytes } from 'node:crypto'
import { crc32 } from 'node:zlib'
import { expect } from 'vitest'
import { bodies, first, numbers, queueName } from '../../../support/rocketmq/messages.ts'
import { javaClients, type Scenario } from '../../../support/rocketmq/scene.ts'

const bodyBytesMax = 4 * 2 ** 20
const messageIllegal = 13

/** The id begins with an address, which in Samsa is that of the node that responds. */
const place = (offsetId: string) => offsetId.slice(-16)

export function sending(scenario: Scenario): void {
  scenario('creates a topic at the first send', async (scene) => {
    const topic = scene.name('topic')
    const sent = await (await scene.producer()).sendEach(topic, numbers(10))
    expect(sent.map(({ status }) => status)).toEqual(sent.map(() => 'SEND_OK'))
    expect((await scene.queues(topic)).length).toBeGreaterThanOrEqual(4)
    expect(await (await scene.push(topic)).takeBodies(10)).toEqual(numbers(10))
  })

  scenario('sends asynchronously, and numbers each queue from 0', async (scene) => {
    const [topic, producer] = [await scene.topic(4), await scene.admin()]
    await producer.send(topic, '0000')
    await Promise.all(numbers(199, 1).map((body) => producer.sendAsync(topic, body)))
    const received = await (await scene.push(topic, { threads: 8 })).take(200)
    expect(bodies(received).toSorted()).toEqual(numbers(200))
    for (const ofQueue of Map.groupBy(received, queueName).values()) {
      expect(ofQueue.map(({ offset }) => offset).toSorted((a, b) => a - b)).toEqual([
        ...ofQueue.keys(),
      ])
    }
    expect(new Set(received.map(({ offsetId }) => offsetId)).size).toBe(200)
  })

  scenario('sends one way', async (scene) => {
    const [topic, producer] = [await scene.topic(2), await scene.admin()]
    for (const body of numbers(20)) await producer.sendOneWay(topic, body)
    expect(await (await scene.push(topic)).takeBodies(20)).toEqual(numbers(20))
  })

  scenario('sends a batch, whose messages keep their own properties', async (scene) => {
    const [queue, producer] = [await scene.queue(), await scene.admin()]
    const batch = numbers(5).map((body, flag) => ({
      body,
      flag,
      properties: { TAGS: `tag${body}`, KEYS: `key${body}`, own: body },
    }))
    await producer.send(queue.topic, 'before', queue)
    const sent = await producer.sendBatch(queue.topic, batch, queue)
    expect(sent).toMatchObject({ status: 'SEND_OK', offset: 1, queue })
    const all = await (await scene.push(queue.topic)).take(6)
    const received = all.toSorted((a, b) => a.offset - b.offset).slice(1)
    expect(received).toMatchObject(batch.map((one, at) => ({ ...one, offset: at + 1 })))
    expect(sent.offsetId.split(',').map(place)).toEqual(
      received.map(({ offsetId }) => place(offsetId)),
    )
  })

  scenario(
    'gathers single sends into a batch, and gets a result for each',
    async (scene) => {
      const topic = await scene.topic()
      const producer = await scene.producer({ settings: { autoBatch: true } })
      const sent = await Promise.all(numbers(6).map((body) => producer.sendAsync(topic, body)))
      const received = await (await scene.push(topic)).take(6)
      const offsets = new Map(received.map(({ body, offset }) => [body, offset]))
      expect(sent.map(({ offset }) => offset)).toEqual(numbers(6).map((body) => offsets.get(body)))
    },
    ['client-5'],
  )

  scenario('sends to a chosen queue', async (scene) => {
    const [topic, producer] = [await scene.topic(4), await scene.admin()]
    const queues = await scene.queues(topic)
    for (const queue of queues) {
      // The same key: the choice counts, not the key.
      const message = { body: queueName(queue), properties: { KEYS: 'same' } }
      expect(await producer.send(topic, message, queue)).toMatchObject({ queue, offset: 0 })
    }
    const received = await (await scene.push(topic)).take(queues.length)
    expect(received.map(queueName)).toEqual(bodies(received))
    expect(bodies(received).toSorted()).toEqual(queues.map(queueName).toSorted())
  })

  scenario('is refused for a queue that the topic does not have', async (scene) => {
    const [queue, producer] = [await scene.queue(), await scene.admin()]
    const missing = { ...queue, queueId: 99 }
    await expect(producer.send(queue.topic, 'lost', missing)).rejects.toThrow(/99/)
    expect(await producer.send(queue.topic, 'kept', queue)).toMatchObject({ offset: 0 })
  })

  scenario("uses topics and groups with each character of RocketMQ's names", async (scene) => {
    const suffix = scene.name('')
    const topics = ['a|b', 'a%b', 'c_d', 'A-b'].map((name) => name + suffix)
    const producer = await scene.admin()
    for (const topic of topics) await producer.send(await scene.topic(1, topic), topic)
    const received = await (await scene.push(topics, { group: `G|_%${suffix}` })).take(4)
    expect(received.map(({ topic }) => topic)).toEqual(bodies(received))
    expect(bodies(received).toSorted()).toEqual(topics.toSorted())
  })
}

export function bodySizes(scenario: Scenario): void {
  for (const compression of ['ZLIB', 'LZ4', 'ZSTD']) {
    scenario(
      `sends a body that it has compressed by ${compression}`,
      async (scene) => {
        const [topic, body] = [await scene.topic(), 'grüß dich '.repeat(10_000)]
        await (await scene.producer({ compression })).send(topic, body)
        expect((await (await scene.push(topic)).next()).body === body).toBe(true)
      },
      // The others write only ZLIB correctly.
      compression === 'ZLIB' ? undefined : ['client-5'],
    )
  }

  scenario(
    'sends and receives a larger body that it has compressed',
    async (scene) => {
      const queue = await scene.queue()
      const producer = await scene.producer({ settings: { maxMessageSize: 3 * bodyBytesMax } })
      const body = Buffer.alloc(2 * bodyBytesMax, 'tea')
      await producer.sendEach(queue.topic, [{ body }], queue)
      const received = await (await scene.push(queue.topic)).take(1)
      expect(received.map(({ bytes }) => bytes.equals(body))).toEqual([true])
    },
    javaClients,
  )

  scenario(
    'sends and receives bodies of 4 MiB, and is refused a larger one',
    async (scene) => {
      const queue = await scene.queue()
      const settings = { maxMessageSize: 2 * bodyBytesMax, compressMsgBodyOverHowmuch: 2 ** 30 }
      const producer = await scene.producer({ settings })
      const tooLarge = { body: Buffer.alloc(bodyBytesMax + 1) }
      await expect(producer.send(queue.topic, tooLarge)).rejects.toMatchObject({
        code: messageIllegal,
      })
      // Together they exceed the largest frame that a client accepts.
      const body = randomBytes(bodyBytesMax)
      await producer.sendEach(
        queue.topic,
        numbers(5).map(() => ({ body })),
        queue,
      )
      const received = await (await scene.push(queue.topic)).take(5)
      expect(received.map(({ bytes }) => bytes.equals(body))).toEqual(Array(5).fill(true))
    },
    javaClients,
  )
}

export function fields(scenario: Scenario): void {
  scenario('receives each field of a message', async (scene) => {
    const [queue, producer] = [await scene.queue(), await scene.admin()]
    const body = Buffer.from([0, 255, 1, 2, 0xc3, 0x28])
    const properties = { TAGS: 'paid', KEYS: 'order-1 shop-2', colour: 'grün 绿 🙂', 'a b': 'c=d' }
    const startMs = Date.now()
    await producer.send(queue.topic, 'before', queue)
    const sent = await producer.send(queue.topic, { body, flag: -7, properties }, queue)
    const endMs = Date.now()
    const all = await (await scene.push(queue.topic)).take(2)
    const received = first(all.filter(({ offset }) => offset === 1))
    expect(received).toMatchObject({
      ...queue,
      bytes: body,
      flag: -7,
      id: sent.id,
      retries: 0,
      sysFlag: 0,
      bodyCrc: crc32(body) & 0x7fffffff,
      properties: { ...properties, UNIQ_KEY: sent.id, MIN_OFFSET: '0', MAX_OFFSET: '2' },
      bornHost: expect.stringMatching(/^127\.0\.0\.1:\d+$/),
    })
    expect(sent.offsetId).toMatch(/^7F000001[0-9A-F]{24}$/)
    expect(place(received.offsetId)).toBe(place(sent.offsetId))
    expect(scene.broker.brokers).toContain(received.storeHost)
    const times = [startMs, received.bornMs, received.storeMs, endMs]
    expect(times).toEqual(times.toSorted((a, b) => a - b))
    expect(received.storeSize).toBeGreaterThan(body.length)
    const added = Object.keys(received.properties).filter((name) => !(name in properties))
    expect(added.filter((name) => !/^[A-Z_]+$/.test(name))).toEqual([])
  })

  scenario(
    "receives properties that are named like Samsa's headers as they were",
    async (scene) => {
      const topic = await scene.topic()
      const properties = {
        'x-delay-ms': '3600000',
        'x-deliver-at': 'never',
        'x-half-id': 'one',
        'x-tag': 'other',
        'x-priority': 'high',
        TAGS: 'own',
      }
      await (await scene.admin()).send(topic, { body: 'now', properties })
      expect(await (await scene.push(topic, { tags: 'own' })).next()).toMatchObject({ properties })
    },
  )

  scenario('sends 30 KB of properties, and is refused 40 KB', async (scene) => {
    const [topic, producer] = [await scene.topic(), await scene.admin()]
    const of = (count: number) => ({
      body: String(count),
      properties: Object.fromEntries(numbers(count).map((name) => [name, 'v'.repeat(94)])),
    })
    await expect(producer.send(topic, of(400))).rejects.toThrow()
    await producer.send(topic, of(300))
    expect(await (await scene.push(topic)).next()).toMatchObject(of(300))
  })
}
