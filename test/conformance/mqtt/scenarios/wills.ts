// Wills: when they are sent, and their order among other messages.

import { expect } from 'vitest'
import { numbers, type Scenario } from '../../../support/mqtt/scene.ts'

const will = { topic: '~', payload: 'gone' }
const after = (willDelayInterval: number) => ({
  will: { ...will, properties: { willDelayInterval } },
})

export function wills(scenario: Scenario): void {
  scenario(
    "sends a will once, after the connection's messages",
    { 3: '', 4: '3.1.2-8 3.1.2-10 3.1.2-12 3.1.2-16', 5: '3.1.2-7..8 3.1.2-10 3.1.2-14' },
    async (scene) => {
      const watcher = await scene.subscriber('~', { qos: 2 })
      const client = await scene.connect({ clientId: '~', will: { ...will, qos: 2 } })
      client.send(...numbers(20).map((one) => client.message('~', one, { qos: 0 })))
      await client.drop()
      await scene.receives(watcher, [...numbers(20), { payload: 'gone', qos: 2 }])
      await (await scene.connect({ clientId: '~' })).drop()
      await scene.connect({ clientId: '~', clean: true })
      for (const one of [watcher, await scene.subscriber()]) await scene.receives(one, [])
    },
  )

  scenario('retains a will', { 4: '3.1.2-17', 5: '3.1.2-15' }, async (scene) => {
    const watcher = await scene.subscriber()
    await (await scene.connect({ will: { ...will, retain: true } })).drop()
    await watcher.take()
    await scene.receives(await scene.subscriber(), [{ payload: 'gone', retain: true }])
  })

  scenario('discards a will at DISCONNECT', { 4: '3.14.4-3', 5: '3.14.4-3' }, async (scene) => {
    const watcher = await scene.subscriber()
    for (const _ of numbers(5)) await (await scene.connect({ clientId: '~', will })).disconnect()
    await scene.connect({ clientId: '~', clean: true })
    await scene.receives(watcher, [])
  })

  scenario(
    'carries out all that a connection has sent before the next one takes over',
    { 4: '', 5: '', mosquitto: 'reads a packet of each in turn, so a CONNECT can overtake a few' },
    async (scene) => {
      const watcher = await scene.subscriber()
      for (const one of numbers(10)) {
        const client = await scene.connect({ clientId: '~', will, node: 0 })
        const subscriptions = [{ topic: `other/${scene.root}`, qos: 0 as const }]
        // Each of them waits for the one before.
        client.send(
          { cmd: 'subscribe', messageId: 99, subscriptions },
          client.message('~', `${one}a`, { qos: 0 }),
          { cmd: 'unsubscribe', messageId: 100, unsubscriptions: ['other'] },
          client.message('~', `${one}b`, { qos: 2 }),
          { cmd: 'pubrel', messageId: 2 },
          { cmd: 'disconnect' },
        )
      }
      await scene.receives(
        watcher,
        numbers(10).flatMap((one) => [`${one}a`, `${one}b`]),
      )
    },
  )

  scenario('sends a will if DISCONNECT asks for it', { 5: '3.1.2-8' }, async (scene) => {
    const watcher = await scene.subscriber()
    await (await scene.connect({ will })).disconnect({ reasonCode: 4 })
    await scene.receives(watcher, ['gone'])
  })

  scenario(
    "sends a will before the messages of the client's next connection",
    { 4: '', 5: '', mosquitto: 'sends none when a persistent session is taken over' },
    async (scene) => {
      const watcher = await scene.subscriber()
      for (const one of numbers(3)) {
        const client = await scene.connect({ clientId: '~', will: { ...will, retain: true } })
        await client.publish('~', one, { retain: true })
        if (one === '0') client.stream.destroy()
      }
      await scene.receives(watcher, ['0', 'gone', '1', 'gone', '2'])
      await scene.receives(await scene.subscriber(), ['2'])
    },
  )
}

export function delayedWills(scenario: Scenario): void {
  scenario(
    'cancels a delayed will when the session is resumed',
    { 5: '3.1.3-9' },
    async (scene) => {
      const watcher = await scene.subscriber()
      await (await scene.resume(after(600))).drop()
      await scene.resume(after(1))
      const last = await scene.resume()
      await scene.passes(2)
      await last.disconnect({ properties: { sessionExpiryInterval: 0 } })
      await scene.resume()
      await scene.receives(watcher, [])
    },
  )

  for (const sessionExpiryInterval of [0, 1]) {
    scenario(
      `sends a delayed will when the session ends after ${sessionExpiryInterval} s`,
      { 5: '3.1.2-8', ...(sessionExpiryInterval === 0 && { mosquitto: 'does not send it then' }) },
      async (scene) => {
        const watcher = await scene.subscriber()
        await (await scene.connect({ ...after(600), properties: { sessionExpiryInterval } })).drop()
        await scene.receives(watcher, ['gone'])
      },
    )
  }

  scenario(
    'sends a delayed will at a clean start',
    { 5: '3.1.2-8', mosquitto: 'drops it' },
    async (scene) => {
      const watcher = await scene.subscriber()
      await (await scene.resume(after(600))).drop()
      await scene.receives(watcher, [])
      await scene.resume({ clean: true })
      await scene.receives(watcher, ['gone'])
    },
  )

  scenario("counts a will's expiry from when it is sent", { 5: '' }, async (scene) => {
    const watcher = await scene.subscriber()
    const properties = { willDelayInterval: 3, messageExpiryInterval: 1_000 }
    const startMs = performance.now()
    await (await scene.resume({ will: { ...will, properties } })).drop()
    const left = (await watcher.hold()).properties?.messageExpiryInterval
    expect(left).toBeGreaterThan(1_001.5 - (performance.now() - startMs) / 1_000)
  })
}
