// Which queues get a message, and what its publisher hears.

import type { Message } from 'amqplib'
import { expect } from 'vitest'
import { call } from '../../../support/rabbit/amqplib-internals.ts'
import type { Scenario } from '../../../support/rabbit/scene.ts'

export function routing(scenario: Scenario): void {
  scenario('unbinding what could never be bound succeeds', async (scene) => {
    const queue = await scene.queue()
    await scene.consumer.unbindQueue(queue, 'amq.headers', '', { 'x-match': 'most' })
  })

  scenario('a topic exchange matches words', async (scene) => {
    const exchange = await scene.exchange('topic')
    const keys = ['', 'a', 'a.b', 'a.b.c', 'a..c', 'c', 'a.']
    const wanted = {
      '': '0',
      '#': '0123456',
      '*': '15',
      'a.*': '26',
      'a.#': '12346',
      '#.c': '345',
      'a.*.c': '34',
      '#.#.b.#': '23',
      'a*': '',
    }
    const queues = new Map<string, string>()
    for (const key of Object.keys(wanted)) queues.set(key, await scene.bound(exchange, key))
    for (const [index, key] of keys.entries()) await scene.send([exchange, key], `${index}`)
    const got: Record<string, string> = {}
    for (const [key, queue] of queues) got[key] = await scene.drain(queue)
    expect(got).toEqual(wanted)
  })

  scenario('a returned message has no BCC', async (scene) => {
    const returned = new Promise<Message>((resolve) => scene.publisher.once('return', resolve))
    await scene.send([await scene.exchange('direct'), ''], 'a', { mandatory: true, BCC: ['b'] })
    expect((await returned).properties.headers).toEqual({})
  })

  scenario('a missing exchange is named before a bad property', async (scene) => {
    scene.consumer.publish('missing', '', Buffer.from('a'), { expiration: 'soon' })
    await expect(scene.consumer.checkExchange('amq.direct')).rejects.toThrow()
    expect(scene.errors).toMatchObject([{ code: 404 }])
  })

  scenario('a headers exchange matches all or any, and x- only if asked', async (scene) => {
    const exchange = await scene.exchange('headers')
    const all = { a: 1, b: 'two', 'x-c': true }
    const queues = []
    for (const match of [undefined, 'any', 'all-with-x', 'any-with-x']) {
      queues.push(await scene.bound(exchange, '', { 'x-match': match, ...all }))
    }
    const long = { '!': 'long', value: 1 }
    const sent = [all, { a: long, b: 'two' }, { a: 1 }, { 'x-c': true }, { a: '1' }]
    for (const [index, headers] of sent.entries()) {
      await scene.send([exchange, ''], `${index}`, { headers })
    }
    const got = await Promise.all(queues.map((queue) => scene.drain(queue)))
    expect(got).toEqual(['01', '012', '0', '0123'])
  })

  scenario('a queue gets a message once, through many bindings and a cycle', async (scene) => {
    const [outer, inner] = [await scene.exchange('topic'), await scene.exchange('fanout')]
    await scene.consumer.bindExchange(inner, outer, '#')
    await scene.consumer.bindExchange(outer, inner, '')
    const queue = await scene.bound(inner)
    for (const key of ['#', '*']) await scene.consumer.bindQueue(queue, outer, key)
    await scene.send([outer, 'key'], 'a')
    expect(await scene.drain(queue)).toBe('a')
  })

  scenario('a binding counts from bind-ok to unbind-ok', async (scene) => {
    const exchange = await scene.exchange('direct')
    for (const queue of [await scene.queue(), await scene.bound(exchange)]) {
      for (const key of 'abc') {
        await scene.consumer.bindQueue(queue, exchange, key)
        await scene.send([exchange, key], key)
        await scene.consumer.unbindQueue(queue, exchange, key)
        await scene.send([exchange, key], 'x')
      }
      expect(await scene.drain(queue)).toBe('abc')
    }
  })

  scenario('CC and BCC add keys, and BCC is removed', async (scene) => {
    const exchange = await scene.exchange('direct')
    const queues = await Promise.all(['to', 'cc', 'bcc'].map((key) => scene.bound(exchange, key)))
    await scene.send([exchange, 'to'], 'a', { CC: 'cc', BCC: 'bcc' })
    for (const queue of queues) {
      const { fields, properties } = await scene.get(queue)
      expect([fields.routingKey, properties.headers]).toEqual(['to', { CC: ['cc'] }])
    }
  })

  scenario('an unroutable message is returned if mandatory, before its ack', async (scene) => {
    await scene.send('missing', 'a')
    const heard: unknown[] = []
    scene.publisher.on('return', (message) => heard.push(message))
    scene.publisher.on('ack', ({ deliveryTag }) => heard.push(deliveryTag))
    await scene.send('missing', 'b', { mandatory: true, messageId: 'id' })
    const fields = { replyCode: 312, replyText: 'NO_ROUTE', exchange: '', routingKey: 'missing' }
    expect(heard).toMatchObject([{ fields, properties: { messageId: 'id' } }, 2])
  })

  scenario('an alternate exchange takes what is unroutable', async (scene) => {
    const alternateExchange = await scene.exchange('fanout', { internal: true })
    const exchange = await scene.exchange('direct', { alternateExchange })
    const rest = await scene.bound(alternateExchange)
    await scene.bound(exchange, 'known')
    let returns = 0
    scene.publisher.on('return', () => returns++)
    for (const key of ['known', 'other'])
      await scene.send([exchange, key], 'a', { mandatory: true })
    expect((await scene.get(rest)).fields).toMatchObject({ exchange, routingKey: 'other' })
    expect(returns).toBe(0)
  })

  scenario('the default exchange routes nothing as an alternate one', async (scene) => {
    const exchange = await scene.exchange('direct', { arguments: { 'alternate-exchange': '' } })
    let returns = 0
    scene.publisher.on('return', () => returns++)
    await scene.send([exchange, await scene.queue()], 'a', { mandatory: true })
    expect(returns).toBe(1)
  })

  scenario('one full queue causes a nack, and the others get the message', async (scene) => {
    const exchange = await scene.exchange('fanout')
    const full = await scene.queue({ maxLength: 1, overflow: 'reject-publish' }, 'a')
    await scene.publisher.bindQueue(full, exchange, '')
    const other = await scene.bound(exchange)
    await expect(scene.send([exchange, ''], 'b')).rejects.toThrow('nacked')
    await scene.untilReady(other, 1)
  })

  scenario('a transaction holds publishes and acks until its commit', async (scene) => {
    const { consumer } = scene
    const [from, to] = [await scene.queue({}, 'ab'), await scene.queue()]
    await call(consumer, 'tx.select')
    for (const end of ['tx.rollback', 'tx.commit'] as const) {
      const message = await scene.get(from)
      consumer.sendToQueue(to, message.content)
      consumer.ack(message)
      expect(await scene.ready(to)).toBe(0)
      await call(consumer, end)
    }
    // A rollback does not requeue.
    expect([await scene.drain(from), await scene.drain(to)]).toEqual(['', 'b'])
    await consumer.recover()
    expect(await scene.drain(from)).toBe('a')
  })
}
