// What a queue does with its messages: content, order, counts and limits.

import { randomBytes } from 'node:crypto'
import type { Options } from 'amqplib'
import { expect } from 'vitest'
import { consume, letters, type Scenario } from '../../../support/rabbit/scene.ts'

const properties = {
  contentType: 'text/plain',
  contentEncoding: 'utf-8',
  deliveryMode: 2,
  priority: 200,
  correlationId: 'ü',
  replyTo: 'answers',
  expiration: '600000',
  messageId: '',
  timestamp: 1_700_000_000,
  type: 'order',
  userId: 'guest',
  appId: 'shop',
  headers: {
    text: '12',
    numbers: [-1, 300, 70_000, 2 ** 40, 0.1],
    long: -(2 ** 50),
    no: false,
    nothing: null,
    bytes: Buffer.from([0, 255]),
    time: { '!': 'timestamp', value: 5 },
    price: { '!': 'decimal', value: { places: 2, digits: 199 } },
    nested: { list: [{ empty: {} }, []] },
    // These mean something in Samsa's records.
    'x-delay-ms': 'soon',
    'x-ttl-ms': '0',
    'x-routing-key': 'other',
    'amqp.types': '?',
    'content-type': 'other',
  },
}

export function messages(scenario: Scenario, kind: Options.AssertQueue): void {
  scenario('keeps properties and headers, and adds none', async (scene) => {
    const queue = await scene.queue(kind, [''])
    await scene.send(queue, 'a', properties)
    expect(await scene.get(queue)).toEqual({
      fields: {
        deliveryTag: 1,
        redelivered: false,
        exchange: '',
        routingKey: queue,
        messageCount: 1,
      },
      properties: { headers: {} },
      content: Buffer.alloc(0),
    })
    expect((await scene.get(queue)).properties).toEqual(properties)
  })

  scenario('takes a message of 16 MiB', async (scene) => {
    const [queue, body] = [await scene.queue(kind), randomBytes(2 ** 24)]
    const inbox = await consume(scene.consumer, queue, { noAck: true })
    scene.publisher.sendToQueue(queue, body)
    await scene.publisher.waitForConfirms()
    expect((await inbox.at(0)).content.equals(body)).toBe(true)
  })

  scenario('shows a channel its own unconfirmed publishes', async (scene) => {
    const [{ consumer }, queue] = [scene, await scene.queue(kind)]
    for (const [call, response] of [
      [() => scene.drain(queue), 'a'],
      [() => scene.ready(queue), 1],
      [() => consumer.purgeQueue(queue), { messageCount: 2 }],
      [() => consumer.deleteQueue(queue), { messageCount: 1 }],
    ] as const) {
      consumer.sendToQueue(queue, Buffer.from('a'))
      expect(await call()).toEqual(response)
    }
  })

  scenario('keeps publishes and acks that come just before a close', async (scene) => {
    const [channel, queue] = [await scene.channel(), await scene.queue(kind, 'ab')]
    const inbox = await consume(channel, queue)
    channel.ack(await inbox.at(1))
    channel.sendToQueue(queue, Buffer.from('c'))
    await channel.close()
    await scene.untilReady(queue, 2)
    expect(await scene.drain(queue)).toBe('ac')
  })

  scenario('puts requeued messages back in their places, and marks them', async (scene) => {
    const queue = await scene.queue(kind, 'abc')
    const [a, b] = [await scene.get(queue), await scene.get(queue)]
    scene.consumer.nack(b)
    scene.consumer.reject(a)
    const got = await (await consume(scene.consumer, queue)).has(3)
    expect(letters(got)).toBe('abc')
    expect(got.map(({ fields }) => fields.redelivered)).toEqual([true, true, false])
    expect(got[0]?.properties.headers).toEqual({})
  })

  scenario('settles many messages by one tag, and all by tag 0', async (scene) => {
    const queue = await scene.queue(kind, 'abcd')
    const inbox = await consume(scene.consumer, queue)
    await inbox.has(4)
    scene.consumer.ack(await inbox.at(1), true)
    scene.consumer.nackAll()
    expect(letters(await inbox.has(6))).toBe('abcdcd')
    await scene.consumer.cancel(inbox.consumerTag)
    scene.consumer.ackAll()
    await scene.consumer.recover()
    expect(await scene.drain(queue)).toBe('')
  })

  scenario('counts and purges only what is ready', async (scene) => {
    const queue = await scene.queue(kind, 'abc')
    const held = await scene.get(queue)
    expect(await scene.ready(queue)).toBe(2)
    expect(await scene.publisher.purgeQueue(queue)).toEqual({ messageCount: 2 })
    scene.consumer.nack(held)
    expect(await scene.drain(queue)).toBe('a')
  })

  scenario('orders by priority only up to x-max-priority', async (scene) => {
    for (const [options, order] of [
      [{}, 'abcde'],
      [{ maxPriority: 5 }, 'cdeba'],
      [{ maxPriority: 10 }, 'edcba'],
    ] as const) {
      const queue = await scene.queue({ ...kind, ...options }, 'a')
      for (const [letter, priority] of Object.entries({ b: 1, c: 5, d: 9, e: 10 })) {
        await scene.send(queue, letter, { priority })
      }
      expect(await scene.drain(queue)).toBe(order)
    }
  })

  scenario('refuses exactly what exceeds its length, with reject-publish', async (scene) => {
    const queue = await scene.queue({ ...kind, maxLength: 2, overflow: 'reject-publish' })
    await expect(scene.send(queue, 'abc')).rejects.toThrow('nacked')
    await scene.get(queue)
    await scene.send(queue, 'd')
    expect(await scene.drain(queue)).toBe('bd')
  })

  scenario('refuses nothing of a burst that its consumer has room for', async (scene) => {
    for (const limit of [{ 'x-max-length': 2 }, { 'x-max-length-bytes': 2 }]) {
      const queue = await scene.queue({ ...kind, overflow: 'reject-publish', arguments: limit })
      const channel = await scene.channel()
      await channel.prefetch(7)
      const inbox = await consume(channel, queue)
      await scene.send(queue, 'a')
      await inbox.has(1)
      await scene.send(queue, 'bcdefg')
      expect(letters(await inbox.has(7))).toBe('abcdefg')
      await expect(scene.send(queue, 'hij')).rejects.toThrow('nacked')
      expect(await scene.drain(queue)).toBe('hi')
    }
  })

  scenario('drops its head beyond x-max-length-bytes', async (scene) => {
    const queue = await scene.queue({ ...kind, arguments: { 'x-max-length-bytes': 25_000 } })
    const bodies = ['a', 'b', 'c'].map((letter) => letter.repeat(10_000))
    await scene.send(queue, bodies)
    expect((await scene.drain(queue)).replace(/(.)\1*/g, '$1')).toBe('bc')
  })
}
