// Persistent sessions: what they keep, what they send again, and when they and messages expire.

import { expect } from 'vitest'
import { numbers, type Scenario } from '../../../support/mqtt/scene.ts'

export function sessions(scenario: Scenario): void {
  scenario(
    'keeps subscriptions and messages for an absent client',
    {
      3: '',
      4: '3.1.2-4..5 3.1.3-2 3.2.2-2..3 4.1.0-1..2 4.5.0-1',
      5: '3.1.2-5..6 3.1.2-23 3.1.3-2 3.2.2-3 4.5.0-1',
    },
    async (scene) => {
      const first = await scene.resume()
      await first.subscribe('~', { qos: 2 })
      await first.disconnect()
      for (const qos of [1, 2] as const) await scene.publish('~', `${qos}`, { qos, retain: true })
      const second = await scene.resume()
      // 3.1 has no such flag.
      expect([first.connack.sessionPresent, second.connack.sessionPresent]).toEqual([
        false,
        scene.version > 3,
      ])
      await scene.publish('~', '3')
      await scene.receives(second, [{ qos: 1, retain: false }, { qos: 2 }, '3'])
    },
  )

  scenario('keeps a long backlog between the messages of others', { 4: '' }, async (scene) => {
    const client = await scene.resume()
    await client.subscribe('~/mine')
    await client.drop()
    await scene.publishAll(
      numbers(3_000).map((one, at) => [at % 2 === 0 ? '~/mine' : '~/other', one]),
    )
    const back = await scene.resume()
    await back.subscribe('~/other')
    await scene.receives(
      back,
      numbers(3_000).filter((_, at) => at % 2 === 0),
    )
  })

  scenario(
    'discards a session for a clean start',
    { 4: '3.1.2-6 3.1.4-3 3.2.2-1', 5: '3.1.2-4 3.1.4-4 3.2.2-2' },
    async (scene) => {
      let client = await scene.resume()
      for (const isPersistent of [false, true]) {
        await client.subscribe('~')
        await client.disconnect()
        await scene.publish('~', 'a')
        client = await scene.resume({ isPersistent })
        expect(client.connack.sessionPresent).toBe(false)
        await scene.publish('~', 'b')
        await scene.receives(client, [])
      }
    },
  )

  scenario(
    'sends again what is unacknowledged, in order and with the same ids',
    { 4: '3.3.1-1 4.3.2-1 4.4.0-1 4.6.0-1', 5: '3.3.1-1 4.3.2-3 4.3.3-3 4.4.0-1' },
    async (scene) => {
      const client = await scene.resume()
      await client.subscribe('~', { qos: 2 })
      for (const one of numbers(4)) await scene.publish('~', one, { qos: one === '2' ? 2 : 1 })
      const first = await client.hold()
      await client.take()
      const held = [first, await client.hold(), await client.hold()]
      await client.drop()
      await scene.receives(
        await scene.resume(),
        held.map((one) => ({ ...one, dup: true })),
      )
    },
  )

  scenario(
    'sends PUBREL again, and not its message',
    { 4: '4.3.3-1', 5: '4.3.3-5..6' },
    async (scene) => {
      const first = await scene.resume()
      await first.subscribe('~', { qos: 2 })
      await scene.publish('~', 'a', { qos: 2 })
      const message = await first.hold()
      first.respond('pubrec', message)
      await first.accepted('pubrel', message)
      const second = await scene.resume()
      await second.accepted('pubrel', message)
      second.respond('pubcomp', message)
      await scene.receives(second, [])
    },
  )

  scenario(
    'knows an unreleased packet id on the next connection',
    { 4: '4.3.3-2', 5: '4.3.3-10' },
    async (scene) => {
      const [watcher, first] = [await scene.subscriber(), await scene.resume()]
      const packet = first.message('~', 'a', { qos: 2 })
      first.send(packet)
      await first.accepted('pubrec', packet)
      await (await scene.resume()).publish('~', 'a', { ...packet, dup: true })
      await scene.receives(watcher, ['a'])
    },
  )

  scenario(
    'takes another message with an unreleased packet id as new, from a device that has restarted',
    { 4: '', 5: '' },
    async (scene) => {
      const [watcher, first] = [await scene.subscriber(), await scene.resume()]
      const packet = first.message('unheard/~', 'a', { qos: 2 })
      first.send(packet)
      await first.accepted('pubrec', packet)
      await (await scene.resume()).publish('~', 'b', { qos: 2, messageId: packet.messageId })
      await scene.receives(watcher, ['b'])
    },
  )

  scenario(
    'sends again within the new Receive Maximum',
    { 5: '4.9.0-1', mosquitto: 'sends all at once' },
    async (scene) => {
      const first = await scene.resume()
      await first.subscribe('~')
      for (const one of numbers(3)) await Promise.all([scene.publish('~', one), first.hold()])
      const second = await scene.resume({ properties: { receiveMaximum: 1 } })
      const message = await second.hold()
      expect(await second.ping()).toEqual([])
      await second.acknowledge(message)
      await scene.receives(second, ['1', '2'])
    },
  )

  scenario(
    'does not send again what the client has refused',
    { 5: '4.4.0-2', mosquitto: 'sends no more after the refusal' },
    async (scene) => {
      const client = await scene.resume({ properties: { receiveMaximum: 1 } })
      await client.subscribe('~', { qos: 2 })
      for (const qos of [2, 1] as const) await scene.publish('~', 'a', { qos })
      for (const cmd of ['pubrec', 'puback'] as const)
        client.respond(cmd, await client.hold(), 0x80)
      expect(await client.ping()).toEqual([])
      await client.disconnect()
      await scene.receives(await scene.resume(), [])
    },
  )
}

export function expiry(scenario: Scenario): void {
  scenario('counts the expiry of a session from its close', { 5: '4.1.0-1..2' }, async (scene) => {
    const client = await scene.resume({ properties: { sessionExpiryInterval: 1 } })
    await client.subscribe('~')
    await scene.passes(2)
    await scene.publish('~', 'a')
    await scene.receives(client, ['a'])
    await client.disconnect()
    await scene.passes(3)
    expect((await scene.resume()).connack.sessionPresent).toBe(false)
  })

  scenario('takes a new session expiry from DISCONNECT', { 5: '' }, async (scene) => {
    await (await scene.resume()).disconnect({ properties: { sessionExpiryInterval: 0 } })
    const client = await scene.resume({ properties: { sessionExpiryInterval: 1 } })
    expect(client.connack.sessionPresent).toBe(false)
    await client.disconnect({ properties: { sessionExpiryInterval: 0xffff_ffff } })
    await scene.passes(3)
    expect((await scene.resume()).connack.sessionPresent).toBe(true)
  })

  scenario(
    'resumes a session for a last connection without expiry',
    { 5: '3.1.2-5' },
    async (scene) => {
      const first = await scene.resume()
      await first.subscribe('~')
      await first.disconnect()
      await scene.publish('~', 'a')
      const last = await scene.resume({ properties: { sessionExpiryInterval: 0 } })
      await scene.receives(last, ['a'])
      await last.disconnect()
      expect((await scene.resume()).connack.sessionPresent).toBe(false)
    },
  )

  scenario(
    'drops expired messages, and passes on the time that others have left',
    { 5: '3.3.2-5..6' },
    async (scene) => {
      const absent = await scene.resume()
      await absent.subscribe('~/+')
      await absent.disconnect()
      for (const seconds of [1, 1_000]) {
        await scene.publish(`~/${seconds}`, 'a', {
          retain: true,
          properties: { messageExpiryInterval: seconds },
        })
      }
      await scene.passes(3)
      const messageExpiryInterval = expect.toSatisfy(
        (left: number) => left > 500 && left < 999,
      ) as number
      for (const client of [await scene.resume(), await scene.subscriber()]) {
        await scene.receives(client, [{ topic: '~/1000', properties: { messageExpiryInterval } }])
      }
    },
  )

  scenario(
    'completes QoS 2 for a message that expires on its way',
    { 5: '4.3.3-7 4.3.3-13', mosquitto: 'drops it' },
    async (scene) => {
      const [client, publisher] = [await scene.resume(), await scene.connect()]
      await client.subscribe('~', { qos: 2 })
      // On a busy machine a message may expire before it is sent; the marker then comes first.
      for (let seconds = 2; ; seconds *= 2) {
        const packet = publisher.message('~', 'a', {
          qos: 2,
          properties: { messageExpiryInterval: seconds },
        })
        publisher.send(packet, publisher.message('~', 'marker', { qos: 0 }))
        await publisher.accepted('pubrec', packet)
        const { payload, messageId } = await client.hold()
        if (payload === 'marker') continue
        await scene.passes(seconds + 1)
        await publisher.release(packet)
        return await scene.receives(await scene.resume(), [{ payload, messageId, dup: true }])
      }
    },
  )
}
