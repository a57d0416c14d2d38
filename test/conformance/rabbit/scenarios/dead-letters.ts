// Messages that are rejected, expire, overflow or fail too often.

import type { Options } from 'amqplib'
import { expect } from 'vitest'
import {
  consume,
  letters,
  quorum,
  type Scenario,
  type Scene,
  unique,
} from '../../../support/rabbit/scene.ts'

async function withDeadLetters(scene: Scene, options: Options.AssertQueue) {
  const exchange = await scene.exchange('fanout')
  const dead = await consume(scene.consumer, await scene.bound(exchange), { noAck: true })
  return { exchange, dead, queue: await scene.queue({ ...options, deadLetterExchange: exchange }) }
}

export function deadLetters(scenario: Scenario, kind: Options.AssertQueue): void {
  scenario('describes a rejection in x-death, and removes the expiration', async (scene) => {
    const { queue, exchange, dead } = await withDeadLetters(scene, kind)
    await scene.send(queue, 'a', { expiration: 600_000, messageId: 'id', CC: 'cc' })
    scene.consumer.reject(await scene.get(queue), false)
    const { fields, properties } = await dead.at(0)
    expect(fields).toMatchObject({ exchange, routingKey: queue, redelivered: false })
    const death = {
      count: 1,
      reason: 'rejected',
      queue,
      time: { '!': 'timestamp', value: expect.closeTo(Date.now() / 1000, -3) },
      exchange: '',
      'routing-keys': [queue, 'cc'],
      'original-expiration': '600000',
    }
    expect(properties).toEqual({
      messageId: 'id',
      headers: {
        CC: ['cc'],
        'x-death': [death],
        'x-first-death-queue': queue,
        'x-first-death-reason': 'rejected',
        'x-first-death-exchange': '',
        'x-last-death-queue': queue,
        'x-last-death-reason': 'rejected',
        'x-last-death-exchange': '',
      },
    })
  })

  scenario('expires messages without a consumer, by the lower of both TTLs', async (scene) => {
    for (const [messageTtl, expiration] of [
      [50, 600_000],
      [600_000, 50],
    ] as const) {
      const options = { ...kind, messageTtl, deadLetterRoutingKey: 'late' }
      const { queue, dead } = await withDeadLetters(scene, options)
      await scene.send(queue, 'abc', { expiration })
      expect(letters(await dead.has(3))).toBe('abc')
      expect(await dead.at(0)).toMatchObject({
        fields: { routingKey: 'late' },
        properties: { headers: { 'x-first-death-reason': 'expired' } },
      })
    }
  })

  scenario('expires a message when it is at the head', async (scene) => {
    const { queue, dead } = await withDeadLetters(scene, kind)
    await scene.send(queue, 'a')
    await scene.send(queue, 'b', { expiration: 1 })
    expect(await scene.ready(queue)).toBe(2)
    await scene.get(queue)
    expect(letters(await dead.has(1))).toBe('b')
  })

  scenario('gives a message with TTL 0 only to a consumer that has room', async (scene) => {
    const { queue, dead } = await withDeadLetters(scene, { ...kind, messageTtl: 0 })
    await scene.consumer.prefetch(1)
    const inbox = await consume(scene.consumer, queue)
    await scene.send(queue, 'ab')
    expect([await inbox.has(1), await dead.has(1)].map(letters)).toEqual(['a', 'b'])
  })

  scenario('makes dead letters of what overflows, and not of what is purged', async (scene) => {
    const { queue, dead } = await withDeadLetters(scene, { ...kind, maxLength: 2 })
    await scene.send(queue, 'x')
    await scene.publisher.purgeQueue(queue)
    await scene.send(queue, 'abcd')
    expect(await scene.drain(queue)).toBe('cd')
    expect(letters(await dead.has(2))).toBe('ab')
    expect((await dead.at(0)).properties.headers?.['x-first-death-reason']).toBe('maxlen')
  })

  scenario('makes dead letters of what it refuses, with reject-publish-dlx', async (scene) => {
    const options = { ...kind, maxLength: 1, overflow: 'reject-publish-dlx' }
    const { queue, dead } = await withDeadLetters(scene, options)
    await scene.send(queue, 'a')
    await expect(scene.send(queue, 'b')).rejects.toThrow('nacked')
    expect(letters(await dead.has(1))).toBe('b')
  })

  scenario('counts the rounds of a cycle with rejections', async (scene) => {
    const queue = await scene.queue({ ...kind, deadLetterExchange: '' }, 'a')
    const inbox = await consume(scene.consumer, queue)
    for (let round = 0; round < 20; round++) scene.consumer.reject(await inbox.at(round), false)
    expect((await inbox.at(20)).properties.headers?.['x-death']).toMatchObject([{ count: 20 }])
  })

  scenario('ends a cycle without a rejection', async (scene) => {
    const { queue, exchange, dead } = await withDeadLetters(scene, { ...kind, messageTtl: 1 })
    await scene.publisher.bindQueue(queue, exchange, '')
    for (const [index, letter] of ['a', 'b', 'c'].entries()) {
      await scene.send(queue, letter)
      await dead.at(index)
    }
    expect(letters(dead.messages)).toBe('abc')
  })

  scenario('goes on with other targets if one is full', async (scene) => {
    const full = await scene.queue({ maxLength: 1, overflow: 'reject-publish' }, 'x')
    const [free, exchange] = [await scene.queue(), await scene.exchange('fanout')]
    const wait = await scene.queue({ ...kind, messageTtl: 1, deadLetterExchange: '' })
    await scene.publisher.bindQueue(wait, exchange, '')
    const inbox = await consume(scene.consumer, free)
    for (const [index, letter] of ['a', 'b', 'c'].entries()) {
      await scene.send([exchange, full], 'y')
      await scene.send([exchange, free], letter)
      await inbox.at(index)
    }
    expect(letters(inbox.messages)).toBe('abc')
  })

  scenario('goes on if its exchange for dead letters is missing', async (scene) => {
    const queue = await scene.queue({ ...kind, deadLetterExchange: unique('missing') }, 'ab')
    scene.consumer.reject(await scene.get(queue), false)
    expect(await scene.drain(queue)).toBe('b')
  })
}

export function deliveryLimits(scenario: Scenario): void {
  const unlimited = { arguments: { ...quorum, 'x-delivery-limit': -1 } }

  scenario('a quorum queue delivers a priority of 5 before lower ones', async (scene) => {
    const queue = await scene.queue({ arguments: quorum }, 'a')
    await scene.send(queue, 'b', { priority: 4 })
    await scene.send(queue, 'c', { priority: 5 })
    expect(await scene.drain(queue)).toBe('cab')
  })

  scenario('a quorum queue without a limit requeues at its end', async (scene) => {
    const queue = await scene.queue(unlimited, 'abcd')
    await scene.consumer.prefetch(1)
    const inbox = await consume(scene.consumer, queue)
    for (let index = 0; index < 8; index++) {
      const message = await inbox.at(index)
      if ('ac'.includes(letters([message]))) scene.consumer.reject(message)
      else scene.consumer.ack(message)
    }
    expect(letters(await inbox.has(9))).toBe('abcdacaca')
    await scene.untilReady(queue, 1)
  })

  scenario('and what a closed channel held at its start', async (scene) => {
    const [queue, channel] = [await scene.queue(unlimited, 'ab'), await scene.channel()]
    await channel.get(queue)
    await channel.close()
    await scene.untilReady(queue, 2)
    expect(await scene.drain(queue)).toBe('ab')
  })

  for (const [limit, deliveries] of [
    [undefined, 21],
    [2, 3],
  ] as const) {
    scenario(`a quorum queue with limit ${limit} delivers ${deliveries} times`, async (scene) => {
      const options = { arguments: { ...quorum, 'x-delivery-limit': limit } }
      const { queue, dead } = await withDeadLetters(scene, options)
      const inbox = await consume(scene.consumer, queue)
      await scene.send(queue, 'a')
      for (let index = 0; index < deliveries; index++) {
        const message = await inbox.at(index)
        expect(message.properties.headers?.['x-delivery-count'] ?? 0).toBe(index)
        scene.consumer.reject(message)
      }
      expect((await dead.at(0)).properties.headers?.['x-first-death-reason']).toBe('delivery_limit')
    })
  }
}
