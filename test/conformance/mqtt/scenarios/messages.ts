// The three levels of QoS, order and flow control.

import { expect } from 'vitest'
import { numbers, type Scenario } from '../../../support/mqtt/scene.ts'

const levels = [0, 1, 2] as const

export function messages(scenario: Scenario): void {
  scenario(
    'delivers at the lower QoS of message and subscription',
    {
      3: '',
      4: '2.3.1-5..6 3.3.4-1 3.8.4-6 4.3.1-1',
      5: '2.2.1-2 2.2.1-5 3.3.4-1 3.6.2-1 3.8.4-8 4.3.1-1 4.3.2-2 4.3.3-2 4.3.3-4',
    },
    async (scene) => {
      for (const granted of levels) {
        const client = await scene.subscriber(`~/${granted}`, { qos: granted })
        for (const qos of levels) await scene.publish(`~/${granted}`, `${qos}`, { qos })
        await scene.receives(
          client,
          levels.map((qos) => ({
            payload: `${qos}`,
            qos: qos < granted ? qos : granted,
            dup: false,
          })),
        )
      }
    },
  )

  scenario("returns a client's own QoS 2 after its PUBREL", { 4: '', 5: '' }, async (scene) => {
    const client = await scene.connect({ isPersistent: false, node: 0 })
    await client.subscribe('~', { qos: 2 })
    const packet = client.message('~', 'own', { qos: 2 })
    client.send(packet)
    await client.accepted('pubrec', packet)
    // A subscription begins when all earlier messages have been matched.
    await client.subscribe('~/other')
    expect(await client.ping()).toEqual([])
    await client.release(packet)
    await scene.receives(client, ['own'])
  })

  scenario('passes on any payload', { 4: '', 5: '' }, async (scene) => {
    const client = await scene.subscriber()
    const everyByte = Buffer.from(numbers(256).map(Number))
    const payloads = [0, 1, 256, 16_384, 500_000].map((size) => Buffer.alloc(size, everyByte))
    for (const payload of payloads) await scene.publish('~', payload)
    await scene.receives(
      client,
      payloads.map((payload) => payload.toString('latin1')),
    )
  })

  scenario(
    'keeps the order of messages and of their answers',
    { 4: '4.6.0-2 4.6.0-5..6', 5: '4.6.0-5..6' },
    async (scene) => {
      const client = await scene.subscriber()
      await scene.publishAll(numbers(300).map((one) => [`~/${one.at(-1)}`, one]))
      await scene.receives(client, numbers(300))
    },
  )

  scenario(
    'keeps the order of each step of QoS 2',
    { 4: '4.6.0-3..4', 5: '3.6.2-2..3' },
    async (scene) => {
      const [client, publisher] = [await scene.subscriber('~', { qos: 2 }), await scene.publisher()]
      const sent = numbers(10).map((one) => publisher.message('~', one, { qos: 2 }))
      publisher.send(...sent)
      for (const packet of sent) await publisher.accepted('pubrec', packet)
      for (const packet of sent) await publisher.release(packet)
      const held = []
      while (held.length < sent.length) held.push(await client.hold())
      expect(held.map(({ payload }) => payload)).toEqual(numbers(10))
      for (const message of held) client.respond('pubrec', message)
      for (const { messageId } of held)
        expect(await client.next('pubrel')).toMatchObject({ messageId, length: 2 })
    },
  )

  scenario(
    'keeps the order across levels of QoS',
    { 4: '', mosquitto: 'holds QoS 2 until PUBREL' },
    async (scene) => {
      const [client, publisher] = [await scene.subscriber(), await scene.connect()]
      publisher.send(
        ...numbers(15).map((one, at) => publisher.message('~', one, { qos: levels[at % 3] ?? 0 })),
      )
      await scene.receives(client, numbers(15))
    },
  )

  scenario(
    'takes an acknowledged packet id as new, and does not pass on DUP',
    { 4: '3.3.1-3 4.3.2-2', 5: '3.3.1-3 4.3.2-4..5' },
    async (scene) => {
      const client = await scene.subscriber()
      for (const dup of [false, true]) await scene.publish('~', 'a', { messageId: 65_535, dup })
      await scene.receives(client, ['a', { payload: 'a', dup: false }])
    },
  )

  scenario(
    'takes QoS 2 once until its release',
    { 4: '4.3.3-2', 5: '4.3.3-8 4.3.3-10..12' },
    async (scene) => {
      const [client, publisher] = [await scene.subscriber(), await scene.publisher()]
      const packet = publisher.message('~', 'a', { qos: 2 })
      publisher.send(packet, { ...packet, dup: true })
      await publisher.accepted('pubrec', packet)
      await publisher.accepted('pubrec', packet)
      await publisher.release(packet)
      await publisher.publish('~', 'b', { qos: 2, messageId: packet.messageId })
      await scene.receives(client, ['a', 'b'])
    },
  )

  scenario(
    'gives unacknowledged messages different packet ids',
    { 4: '2.3.1-4', 5: '2.2.1-4 4.3.2-1 4.3.3-1' },
    async (scene) => {
      const client = await scene.subscriber('~', { qos: 2 })
      const ids = new Set([0])
      for (const qos of [1, 2, 1, 2] as const) {
        await scene.publish('~', 'a', { qos, messageId: 1 })
        ids.add((await client.hold()).messageId)
      }
      expect(ids.size).toBe(5)
    },
  )
}

export function flowControl(scenario: Scenario): void {
  scenario(
    "keeps to the client's Receive Maximum, and answers meanwhile",
    { 5: '3.3.4-9..10 4.9.0-1..3' },
    async (scene) => {
      const [client, other] = [
        await scene.connect({ properties: { receiveMaximum: 2 } }),
        await scene.subscriber(),
      ]
      await client.subscribe('~', { qos: 2 })
      for (const one of numbers(4)) await scene.publish('~', one, { qos: one === '0' ? 2 : 1 })
      await scene.receives(other, numbers(4))
      const [first, second] = [await client.hold(), await client.hold()]
      client.respond('pubrec', first)
      await client.accepted('pubrel', first)
      await client.publish('other/~', 'a')
      await client.subscribe('other/~')
      expect(await client.ping()).toEqual([])
      client.respond('pubcomp', first)
      expect(await client.hold()).toMatchObject({ payload: '2' })
      expect(await client.ping()).toEqual([])
      client.respond('puback', second)
      await scene.receives(client, ['3'])
    },
  )

  scenario(
    'skips a message that is too large for the client',
    { 5: '3.1.2-24..25' },
    async (scene) => {
      // In Mosquitto a skipped message keeps its place in the window.
      const receiveMaximum = scene.broker.isMosquitto ? 3 : 1
      const client = await scene.connect({ properties: { maximumPacketSize: 100, receiveMaximum } })
      await client.subscribe('~', { qos: 2 })
      const fits = 'x'.repeat(100 - client.encode(client.message('~', '')).length)
      // Mosquitto does not count the first byte.
      const large = fits + (scene.broker.isMosquitto ? 'xx' : 'x')
      for (const qos of [1, 2] as const) await scene.publish('~', large, { qos })
      await scene.publish('~', fits)
      await scene.receives(client, [fits])
    },
  )

  scenario(
    'lets a client that does not read hold up nobody, and lose nothing',
    { 4: '' },
    async (scene) => {
      const [slow, fast] = [await scene.subscriber(), await scene.subscriber()]
      slow.stream.pause()
      await scene.publishAll(numbers(120).map((one) => [`~/${one}`, Buffer.alloc(65_536)]))
      const expected = numbers(120).map((one) => ({ topic: `~/${one}` }))
      await scene.receives(fast, expected)
      slow.stream.resume()
      await scene.receives(slow, expected)
    },
  )
}
