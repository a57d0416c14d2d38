// The lives of queues, exchanges and bindings.

import { expect } from 'vitest'
import {
  consume,
  quorum,
  type Scenario,
  Scene,
  unique,
  until,
} from '../../../support/rabbit/scene.ts'

async function onlyIdleExpires(scene: Scene, options: { durable: boolean; expires: number }) {
  const { publisher, consumer } = scene
  const consumed = await scene.queue(options)
  await consume(consumer, consumed)
  const [declared, asked] = [await scene.queue(options, 'a'), await scene.queue(options)]
  const idle = await scene.queue({ ...options, expires: options.expires + 1_000 })
  let isGone = false
  publisher.on('return', () => (isGone = true))
  const useOthers = async () => {
    await consumer.get(asked)
    await consumer.assertQueue(declared, options)
    // A publish does not count as use.
    await scene.send(idle, 'a', { mandatory: true })
    return isGone
  }
  await until('the idle queue to expire', useOthers, 400)
  expect([await scene.ready(consumed), await scene.ready(declared)]).toEqual([0, 1])
}

export function declarations(scenario: Scenario): void {
  scenario("a redeclaration compares only the arguments of the queue's type", async (scene) => {
    for (const [own, foreign] of [
      [{}, { 'x-quorum-initial-group-size': 3, 'x-max-age': '1h' }],
      [quorum, { 'x-queue-mode': 'lazy' }],
    ]) {
      const queue = await scene.queue({ arguments: own }, 'a')
      const again = { arguments: { ...own, ...foreign, 'x-consumer-timeout': 600_000 } }
      expect(await scene.consumer.assertQueue(queue, again)).toMatchObject({ messageCount: 1 })
    }
  })

  scenario('deleting what is missing succeeds', async (scene) => {
    const { consumer } = scene
    expect(await consumer.deleteQueue('missing')).toEqual({ messageCount: 0 })
    await consumer.deleteExchange('missing')
    await consumer.unbindQueue(await scene.queue(), 'amq.direct', 'missing')
    await consumer.unbindQueue('missing', 'missing', '')
    await consumer.unbindExchange('amq.fanout', 'amq.direct', 'missing')
    await consumer.cancel('missing')
  })

  scenario('the standard exchanges exist, and may be declared again', async ({ consumer }) => {
    for (const type of ['direct', 'fanout', 'topic', 'headers']) {
      await consumer.assertExchange(`amq.${type}`, type)
    }
    await consumer.checkExchange('amq.match')
  })

  scenario('an empty name means the last declared queue, also as a key', async (scene) => {
    const { queue } = await scene.consumer.assertQueue('', { exclusive: true })
    expect(queue).toMatch(/^amq\.gen-/)
    await scene.consumer.bindQueue('', 'amq.direct', '')
    await scene.send(['amq.direct', queue], 'a')
    expect(await scene.drain('')).toBe('a')
  })

  scenario('a second declaration is compared by the values of known arguments', async (scene) => {
    const queue = await scene.queue({ arguments: { 'x-max-length': 5, mine: 1 } }, 'a')
    const same = { 'x-max-length': { '!': 'long', value: 5 }, 'x-queue-type': 'classic', mine: 2 }
    const again = await scene.consumer.assertQueue(queue, { arguments: same })
    expect(again).toEqual({ queue, messageCount: 1, consumerCount: 0 })
  })

  scenario('names may be any 255 bytes, and do not collide', async (scene) => {
    const start = unique('name')
    const ends = ['a.b', 'a_b', ' ü/../:@*', 'x'.repeat(255 - start.length)]
    const names = [...ends.map((end) => start + end), '__proto__', '..']
    for (const name of names) {
      await scene.publisher.assertQueue(name)
      await scene.send(name, [name])
    }
    for (const name of names) expect(await scene.drain(name)).toBe(name)
  })

  for (const durable of [true, false]) {
    const kind = durable ? 'durable' : 'transient'

    scenario(`clients that declare a ${kind} queue at once get the same`, async (scene) => {
      const queue = unique('shared')
      const channels = await Promise.all([0, 1, 2].map((node) => scene.confirmChannel({ node })))
      const sent = channels.map(async (channel) => {
        await channel.assertQueue(queue, { durable, autoDelete: true })
        channel.sendToQueue(queue, Buffer.from('a'))
        await channel.waitForConfirms()
      })
      await Promise.all(sent)
      expect(await scene.drain(queue)).toBe('aaa')
    })

    scenario(`a deleted ${kind} queue leaves no messages or bindings`, async (scene) => {
      const options = { durable, autoDelete: !durable }
      const queue = await scene.queue(options, 'abc')
      await scene.publisher.bindQueue(queue, 'amq.direct', queue)
      const held = await scene.get(queue)
      expect(await scene.consumer.deleteQueue(queue)).toEqual({ messageCount: 2 })
      await scene.publisher.assertQueue(queue, options)
      await scene.send(['amq.direct', queue], 'x')
      await scene.send(queue, 'd')
      scene.consumer.ack(held)
      expect(await scene.drain(queue)).toBe('d')
    })

    scenario(`a ${kind} auto-delete queue goes with its last consumer`, async (scene) => {
      const queue = await scene.queue({ durable, autoDelete: true }, 'a')
      expect(await scene.drain(queue)).toBe('a')
      const first = await consume(scene.publisher, queue)
      await consume(scene.consumer, queue)
      await scene.publisher.cancel(first.consumerTag)
      expect(await scene.publisher.checkQueue(queue)).toMatchObject({ consumerCount: 1 })
      await scene.consumer.close()
      await scene.untilMissing((channel) => channel.checkQueue(queue))
    })

    scenario(`a ${kind} auto-delete queue can be declared again at once`, async (scene) => {
      const queue = unique('again')
      for (const letter of 'abc') {
        await scene.consumer.assertQueue(queue, { durable, autoDelete: true })
        const inbox = await consume(scene.consumer, queue, { noAck: true })
        await scene.send(queue, letter)
        expect(String((await inbox.at(0)).content)).toBe(letter)
        await scene.consumer.cancel(inbox.consumerTag)
      }
    })

    scenario(`a ${kind} queue expires unless it is consumed, asked or declared`, async (scene) => {
      // On a busy machine a queue can rightly expire between two uses. A node may also be fenced
      // there, and the next leader starts the time again: so the wait has room for three times.
      await onlyIdleExpires(scene, { durable, expires: 2_000 }).catch(() =>
        Scene.play(scene.broker, (again) => onlyIdleExpires(again, { durable, expires: 15_000 })),
      )
    })
  }

  scenario('an exclusive queue outlives its channel, and not its connection', async (scene) => {
    const [connection, queue] = [await scene.connect(), unique('exclusive')]
    const channel = await connection.createChannel()
    await channel.assertQueue(queue, { exclusive: true })
    await channel.close()
    await scene.send(queue, 'a')
    const other = await connection.createChannel()
    expect(await other.checkQueue(queue)).toMatchObject({ messageCount: 1 })
    await connection.close()
    await scene.untilMissing((asking) => asking.checkQueue(queue))
    const again = await scene.publisher.assertQueue(queue, { exclusive: true })
    expect(again.messageCount).toBe(0)
  })

  for (const last of ['durable', 'exclusive']) {
    scenario(`an auto-delete exchange goes with its last binding: ${last}`, async (scene) => {
      const exchange = await scene.exchange('fanout', { autoDelete: true })
      const [durable, exclusive] = [await scene.queue(), await scene.bound(exchange)]
      await scene.consumer.bindQueue(durable, exchange, '')
      await scene.consumer.unbindQueue(last === 'durable' ? exclusive : durable, exchange, '')
      await scene.consumer.checkExchange(exchange)
      await scene.consumer.deleteQueue(last === 'durable' ? durable : exclusive)
      await scene.untilMissing((channel) => channel.checkExchange(exchange))
    })
  }

  scenario('a deleted exchange leaves no bindings', async (scene) => {
    const exchange = await scene.exchange('fanout')
    const queue = await scene.bound(exchange)
    await scene.publisher.deleteExchange(exchange)
    await scene.publisher.assertExchange(exchange, 'fanout')
    await scene.send([exchange, ''], 'a')
    expect(await scene.drain(queue)).toBe('')
  })
}
