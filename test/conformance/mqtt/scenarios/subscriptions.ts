// Filters, their options, and when a subscription begins and ends.

import { expect } from 'vitest'
import { numbers, type Scenario } from '../../../support/mqtt/scene.ts'

const names = [
  '~',
  '~/',
  '~/a',
  '~/A',
  '~/a/b',
  '~//b',
  '/~',
  '~/\ufeffa',
  '\ufeff~',
  '~/\u00e9',
  '~/e\u0301',
  '$own/~',
]
const matches = {
  '~': ['~'],
  '~/a': ['~/a'],
  '~/a/#': ['~/a', '~/a/b'],
  '~/+': ['~/', '~/a', '~/A', '~/\ufeffa', '~/\u00e9', '~/e\u0301'],
  '~/+/b': ['~/a/b', '~//b'],
  '~/\u00e9': ['~/\u00e9'],
  '\ufeff~': ['\ufeff~'],
  '+/~': ['/~'],
  '$own/~/#': ['$own/~'],
}

export function subscriptions(scenario: Scenario): void {
  scenario(
    'matches by levels, and changes no character',
    { 4: '1.5.3-3 3.3.2-3 4.7.2-1 4.7.3-4', 5: '1.5.4-3 3.3.2-3 4.7.2-1 4.7.3-4' },
    async (scene) => {
      const clients = await Promise.all(
        Object.entries(matches).map(
          async ([filter, topics]) => [await scene.subscriber(filter), topics] as const,
        ),
      )
      await scene.publishAll(names.map((name) => [name, 'x']))
      for (const [client, topics] of clients)
        await scene.receives(
          client,
          topics.map((topic) => ({ topic })),
        )
    },
  )

  scenario(
    'answers many filters in one packet, in their order',
    {
      4: '2.3.1-7 3.8.4-1..2 3.8.4-4..5 3.9.3-1 3.10.4-4..6',
      5: '2.2.1-6 3.8.4-1..2 3.8.4-5..7 3.9.3-1 3.10.4-4..6 3.11.3-1..2',
    },
    async (scene) => {
      const client = await scene.connect()
      const granted = [2, 0, 1, 0] as const
      const filters = granted.map((qos, at) => ({ topic: `${scene.root}/${at}`, qos }))
      client.send({ cmd: 'subscribe', messageId: 300, subscriptions: filters })
      expect(await client.next('suback')).toMatchObject({ messageId: 300, granted })
      expect(await client.unsubscribe('~/9')).toMatchObject({ messageId: 1 })
      const { granted: codes } = await client.unsubscribe('~/0', '~/3', '~/0')
      expect(codes).toEqual(scene.version === 5 ? [0, 0, 0x11] : undefined)
      await scene.publishAll(numbers(4).map((one) => [`~/${one}`, one]))
      await scene.receives(client, ['1', '2'])
    },
  )

  scenario(
    'sends all that follows SUBACK, and nothing from before SUBSCRIBE',
    { 4: '' },
    async (scene) => {
      const client = await scene.connect()
      for (const one of numbers(10)) {
        await scene.publish(`~/${one}`, 'before')
        await client.publish(`~/${one}`, 'its own', { qos: 0 })
        await client.subscribe(`~/${one}`)
        await scene.publish(`~/${one}`, one)
      }
      await scene.receives(client, numbers(10))
    },
  )

  scenario(
    'replaces a subscription without a gap',
    { 4: '3.8.4-3', 5: '3.8.4-3..4' },
    async (scene) => {
      const client = await scene.subscriber('~')
      for (const one of numbers(10))
        await Promise.all([scene.publish('~', one), client.subscribe('~')])
      await scene.receives(client, numbers(10))
      await client.subscribe('~', { qos: 0 })
      await scene.publish('~', 'a')
      await scene.receives(client, [{ payload: 'a', qos: 0 }])
    },
  )

  scenario(
    'sends one copy for overlapping filters, at their highest QoS',
    { 4: '3.3.5-1', 5: '3.3.4-2..4', mosquitto: 'sends a copy for each, or takes the first' },
    async (scene) => {
      const client = await scene.subscriber('~/a', { qos: 0, id: 1 })
      await client.subscribe('~/#', { qos: 2, id: 268_435_455 })
      await client.subscribe('~/+')
      await scene.publish('~/a', 'a', { qos: 2 })
      const subscriptionIdentifier = expect.toBeOneOf([
        [1, 268_435_455],
        [268_435_455, 1],
      ]) as number[]
      await scene.receives(client, [
        { qos: 2, ...(scene.version === 5 && { properties: { subscriptionIdentifier } }) },
      ])
    },
  )

  scenario("sends a subscription's current identifier", { 5: '3.3.4-3' }, async (scene) => {
    const client = await scene.subscriber('~', { id: 1 })
    await scene.publish('~', 'a', { retain: true })
    await scene.receives(client, [{ properties: { subscriptionIdentifier: 1 } }])
    await client.subscribe('~', { id: 2 })
    await scene.receives(client, [{ retain: true, properties: { subscriptionIdentifier: 2 } }])
  })

  scenario("leaves out a client's own messages with No Local", { 5: '3.8.3-3' }, async (scene) => {
    const client = await scene.subscriber('~', { nl: true })
    for (const qos of [0, 1, 2] as const) await client.publish('~', 'its own', { qos })
    await scene.publish('~', 'a')
    await scene.receives(client, ['a'])
  })

  scenario(
    'unsubscribes the exact filter, and completes what it has begun',
    { 3: '', 4: '3.10.4-1..3', 5: '3.10.4-1..3' },
    async (scene) => {
      const client = await scene.subscriber('~/+', { qos: 2 })
      await client.unsubscribe('~/#', '~/a')
      await scene.publish('~/a', 'a', { qos: 2 })
      const begun = await client.hold()
      await client.unsubscribe('~/+')
      await scene.publish('~/a', 'b')
      await client.acknowledge(begun)
      await scene.receives(client, [])
    },
  )
}
