// Where Samsa differs on purpose, or RabbitMQ needs a plugin.

import { expect } from 'vitest'
import { consume, letters, type Scenario } from '../../../support/rabbit/scene.ts'

export function differences(scenario: Scenario): void {
  scenario('has delayed exchanges, which route a message when it is due', async (scene) => {
    const options = { arguments: { 'x-delayed-type': 'topic' } }
    const exchange = await scene.exchange('x-delayed-message', options)
    const inbox = await consume(scene.consumer, await scene.bound(exchange, 'a.*'))
    await scene.send([exchange, 'a.b'], 'x', { headers: { 'x-delay': 600_000 } })
    await scene.send([exchange, 'a.b'], 'a')
    const sentAtMs = Date.now()
    await scene.send([exchange, 'a.b'], 'b', { headers: { 'x-delay': 300 } })
    expect(letters(await inbox.has(2))).toBe('ab')
    expect(Date.now() - sentAtMs).toBeGreaterThanOrEqual(300)
    expect((await inbox.at(1)).fields).toMatchObject({ exchange, routingKey: 'a.b' })
  })

  scenario('lets a Celery worker raise its prefetch for tasks that wait', async (scene) => {
    const worker = await scene.channel({ clientProperties: { product: 'py-amqp' } })
    await worker.prefetch(1)
    const inbox = await consume(worker, await scene.queue({}, 'abc'))
    await worker.prefetch(2)
    expect(letters(await inbox.has(2))).toBe('ab')
  })

  scenario('counts on in an x-death that a publisher has sent', async (scene) => {
    const queue = await scene.queue({ deadLetterExchange: '' }, 'a')
    scene.consumer.reject(await scene.get(queue), false)
    await scene.send(queue, 'a', (await scene.get(queue)).properties)
    scene.consumer.reject(await scene.get(queue), false)
    expect((await scene.get(queue)).properties.headers?.['x-death']).toMatchObject([{ count: 2 }])
  })

  scenario("closes only the channel of a stream's consumer that it cannot serve", async (scene) => {
    const queue = await scene.queue({ arguments: { 'x-queue-type': 'stream' } })
    for (const options of [{ exclusive: true }, { arguments: { 'x-stream-offset': 'soon' } }]) {
      const channel = await scene.channel()
      await channel.prefetch(1)
      await expect(consume(channel, queue, options)).rejects.toThrow('406')
    }
  })
}
