// Which consumer gets a message. That none got too many shows in the count of ready messages.

import type { Options } from 'amqplib'
import { expect } from 'vitest'
import { internalsOf, methodsHeardBy } from '../../../support/rabbit/amqplib-internals.ts'
import { consume, letters, type Scenario, until } from '../../../support/rabbit/scene.ts'

export function consumers(scenario: Scenario, kind: Options.AssertQueue): void {
  scenario('serves consumers in turn', async (scene) => {
    const queue = await scene.queue(kind)
    const both = [await consume(scene.consumer, queue), await consume(scene.publisher, queue)]
    // A consumer's credit reaches the queue's leader after consume-ok, and before its next request.
    await Promise.all([scene.consumer, scene.publisher].map((one) => one.checkQueue(queue)))
    await scene.send(queue, 'abcdef')
    const got = await Promise.all(both.map((inbox) => inbox.has(3)))
    expect(got.map(letters).sort()).toEqual(['ace', 'bdf'])
  })

  scenario('applies a prefetch to each later consumer that acknowledges', async (scene) => {
    const [{ consumer }, queue] = [scene, await scene.queue(kind, 'abcdefgh')]
    await consumer.prefetch(1)
    const first = await consume(consumer, queue)
    await first.has(1)
    await consumer.prefetch(2)
    expect(letters(await (await consume(consumer, queue)).has(2))).toBe('bc')
    consumer.ack(await first.at(0))
    expect(letters(await first.has(2))).toBe('ad')
    expect(await scene.ready(queue)).toBe(4)
    await (await consume(consumer, queue, { noAck: true })).has(4)
  })

  scenario('applies a global prefetch to the channel, at once', async (scene) => {
    const { consumer } = scene
    const [idle, busy] = [await scene.queue(kind), await scene.queue(kind, 'abc')]
    await consumer.prefetch(3, true)
    const late = await consume(consumer, idle)
    await (await consume(consumer, busy)).has(3)
    await scene.send(idle, 'def')
    expect(await scene.ready(idle)).toBe(3)
    await consumer.prefetch(4, true)
    consumer.ack(await late.at(0))
    await late.has(2)
    expect(await scene.ready(idle)).toBe(1)
  })

  scenario('lets no message overtake a requeued one, however often', async (scene) => {
    const queue = await scene.queue(kind, 'ab')
    await scene.consumer.prefetch(1)
    const inbox = await consume(scene.consumer, queue)
    for (let index = 0; index < 30; index++) scene.consumer.nack(await inbox.at(index))
    scene.consumer.ack(await inbox.at(30))
    expect(letters(await inbox.has(32))).toBe(`${'a'.repeat(31)}b`)
  })

  scenario('requeues when a connection breaks, and not at a cancel', async (scene) => {
    const [channel, queue] = [await scene.channel(), await scene.queue(kind, 'ab')]
    const inbox = await consume(channel, queue)
    await inbox.has(2)
    await channel.cancel(inbox.consumerTag)
    channel.ack(await inbox.at(0))
    expect(await channel.checkQueue(queue)).toMatchObject({ messageCount: 0, consumerCount: 0 })
    internalsOf(channel).stream.resetAndDestroy()
    const again = await scene.get(queue)
    expect([letters([again]), again.fields.redelivered]).toEqual(['b', true])
  })

  scenario('loses nothing to a consumer without acks that cancels', async (scene) => {
    const queue = await scene.queue(kind, 'a'.repeat(500))
    const inbox = await consume(scene.consumer, queue, { noAck: true })
    await scene.consumer.cancel(inbox.consumerTag)
    await scene.untilReady(queue, 500 - inbox.messages.length)
  })

  scenario('cancels its consumers when it is deleted', async (scene) => {
    const queue = await scene.queue(kind)
    const inbox = await consume(scene.consumer, queue)
    await scene.publisher.deleteQueue(queue)
    await until('basic.cancel', () => inbox.isCancelled)
  })

  scenario('answers its deletion before it cancels a consumer of that channel', async (scene) => {
    const queue = await scene.queue(kind)
    const inbox = await consume(scene.consumer, queue)
    const heard = methodsHeardBy(scene.consumer)
    await scene.consumer.deleteQueue(queue)
    await until('basic.cancel', () => inbox.isCancelled)
    expect(heard).toEqual(['50.41', '60.30'])
  })

  scenario('serves a single active consumer, and then the next', async (scene) => {
    const queue = await scene.queue({ ...kind, arguments: { 'x-single-active-consumer': true } })
    const [first, next] = [
      await consume(scene.consumer, queue),
      await consume(scene.publisher, queue),
    ]
    await scene.send(queue, 'abc')
    await first.has(3)
    scene.consumer.ack(await first.at(0))
    await scene.consumer.close()
    await next.has(2)
    await scene.send(queue, 'd')
    expect(letters(await next.has(3))).toBe('bcd')
  })

  scenario('prefers the consumer with the higher priority while it has room', async (scene) => {
    const queue = await scene.queue(kind)
    const low = await consume(scene.publisher, queue)
    await scene.consumer.prefetch(2)
    const high = await consume(scene.consumer, queue, { priority: 5 })
    await scene.send(queue, 'abcd')
    expect([await high.has(2), await low.has(2)].map(letters)).toEqual(['ab', 'cd'])
  })

  scenario('delivers thousands in order without a prefetch or an ack', async (scene) => {
    const bodies = Array.from({ length: 5_000 }, (_, index) => `${index} `)
    const inbox = await consume(scene.consumer, await scene.queue(kind, bodies))
    expect(letters(await inbox.has(bodies.length))).toBe(bodies.join(''))
  })
}
