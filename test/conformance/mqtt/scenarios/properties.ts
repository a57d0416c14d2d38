// The properties of messages in 5.0, and topic aliases.

import { expect } from 'vitest'
import { frame } from '../../../support/mqtt/raw-client.ts'
import { type Scenario } from '../../../support/mqtt/scene.ts'

const all = {
  payloadFormatIndicator: true,
  contentType: 'text/grüß',
  responseTopic: 'answers/1',
  correlationData: Buffer.of(0, 255, 1),
  // Some look like headers that have a meaning in Samsa.
  userProperties: {
    a: ['1', '1', ''],
    'x-delay-ms': '999999',
    'mqtt.qos': '0',
    'mqtt.user.a': 'b',
  },
}

export function properties(scenario: Scenario): void {
  scenario(
    'passes on the properties of live and retained messages and wills',
    { 5: '3.3.2-4 3.3.2-15..17 3.3.2-20' },
    async (scene) => {
      const [live, older] = [await scene.subscriber(), await scene.connect({ protocolVersion: 4 })]
      await older.subscribe('~')
      for (const qos of [1, 2] as const)
        await scene.publish('~', 'a', { qos, retain: true, properties: all })
      const late = await scene.subscriber()
      await (await scene.connect({ will: { topic: '~', payload: 'b', properties: all } })).drop()
      for (const message of [...(await live.take(3)), ...(await late.take(2))]) {
        expect(message.properties).toEqual(all)
      }
      await scene.receives(older, ['a', 'a', 'b'])
    },
  )

  scenario('keeps the order of user properties', { 5: '3.1.3-10 3.3.2-18' }, async (scene) => {
    const [watcher, client] = [await scene.subscriber('~', { qos: 0 }), scene.open()]
    const pairs = [21, 0x26, 'b', '1', 0x26, 'a', '2', 0x26, 'b', '0']
    const message = frame(0x30, scene.root, ...pairs, 0x78)
    watcher.chunks.length = 0
    client.send(frame(0x10, 'MQTT', 5, 0x06, 0, 0, 0, '', ...pairs, scene.root, 'x'), message)
    await watcher.take()
    await client.drop()
    await watcher.take()
    expect(Buffer.concat(watcher.chunks)).toEqual(Buffer.concat([message, message]))
  })

  scenario(
    'resolves aliases, and sends none',
    { 5: '3.1.2-26..27 3.3.2-11..12' },
    async (scene) => {
      const [client, { connack }] = [await scene.subscriber(), await scene.publisher()]
      for (const topicAlias of [1, Number(connack.properties?.topicAliasMaximum)]) {
        for (const name of ['~/a', '', '~/b', ''])
          await scene.publish(name, 'x', { properties: { topicAlias } })
        const received = await client.take(4)
        expect(received.map(({ topic }) => topic)).toEqual(['~/a', '~/a', '~/b', '~/b'])
        for (const message of received) expect(message.properties).toBeUndefined()
      }
    },
  )

  scenario('forgets aliases with the connection', { 5: '3.3.2-7' }, async (scene) => {
    const aliased = { properties: { topicAlias: 1 } }
    await (await scene.connect({ clientId: '~' })).publish('~', 'a', aliased)
    const client = await scene.connect({ clientId: '~' })
    client.send(client.message('', 'b', aliased))
    await scene.isDisconnected(client, 0x82, 0x94)
  })
}
