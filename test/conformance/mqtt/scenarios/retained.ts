// Retained messages.

import { expect } from 'vitest'
import { numbers, type Scenario } from '../../../support/mqtt/scene.ts'

const retain = true

export function retained(scenario: Scenario): void {
  scenario(
    'retains the last flagged message of a name, with its QoS',
    { 3: '', 4: '3.3.1-5..8 3.3.1-12', 5: '3.3.1-5 3.3.1-8' },
    async (scene) => {
      for (const qos of [2, 1, 0] as const) {
        await scene.publish('~/a', `${qos}`, { qos, retain })
        await scene.publish('~/a', 'not flagged')
        await scene.receives(await scene.subscriber('~/+', { qos: 2 }), [
          { payload: `${qos}`, qos, retain },
        ])
      }
    },
  )

  scenario("retains beyond the publisher's session", { 4: '3.1.2-7' }, async (scene) => {
    await (await scene.connect({ clientId: '~' })).publish('~', 'a', { retain })
    await scene.connect({ clientId: '~', clean: true })
    await scene.receives(await scene.subscriber('~/#', { qos: 0 }), [{ payload: 'a', qos: 0 }])
  })

  scenario(
    'deletes by an empty payload, which subscribers get',
    { 4: '3.3.1-9..11', 5: '3.3.1-6..7 3.3.1-12' },
    async (scene) => {
      const client = await scene.subscriber()
      for (const payload of ['a', '']) await scene.publish('~', payload, { retain })
      await scene.receives(
        client,
        ['a', ''].map((payload) => ({ payload, retain: false })),
      )
      await scene.receives(await scene.subscriber(), [])
    },
  )

  scenario('retains a message of several megabytes', { 4: '' }, async (scene) => {
    await scene.publish('~', Buffer.alloc(3_000_000), { retain })
    expect((await (await scene.subscriber()).hold()).payload).toHaveLength(3_000_000)
    await scene.publish('~', '', { retain })
  })

  scenario(
    'sends a client its own retained message in spite of No Local',
    { 5: '' },
    async (scene) => {
      const client = await scene.connect()
      await client.publish('~', 'a', { retain })
      await client.subscribe('~', { nl: true })
      await scene.receives(client, [{ payload: 'a', retain }])
    },
  )

  scenario('keeps the flag with Retain As Published', { 5: '3.3.1-13' }, async (scene) => {
    const client = await scene.subscriber('~', { rap: true })
    const flags = [{ retain }, { retain: false }]
    for (const flag of flags) await scene.publish('~', 'a', flag)
    await scene.receives(client, flags)
  })

  scenario(
    'sends retained messages as Retain Handling says',
    { 4: '3.8.4-3', 5: '3.3.1-9..11 3.8.4-4' },
    async (scene) => {
      await scene.publish('~', 'a', { retain })
      for (const rh of scene.version === 5 ? [0, 1, 2] : [0]) {
        const client = await scene.subscriber('~', { rh })
        await scene.receives(client, rh < 2 ? ['a'] : [])
        await client.subscribe('~', { rh })
        await scene.receives(client, rh < 1 ? ['a'] : [])
      }
    },
  )

  scenario(
    'hides retained names with $ from a leading wildcard',
    { 4: '4.7.2-1' },
    async (scene) => {
      for (const first of ['$own', 'own']) await scene.publish(`${first}/~`, first, { retain })
      await scene.receives(await scene.subscriber('+/~'), ['own'])
      await scene.receives(await scene.subscriber('$own/~'), ['$own'])
    },
  )

  scenario('sends all retained messages before a live one', { 4: '' }, async (scene) => {
    const all = numbers(1_200)
    await scene.publishAll(all.map((one) => [`~/${one}/config`, one, { retain }]))
    const client = await scene.subscriber('~/+/config')
    await scene.publish('~/999/config', 'live')
    const payloads = (await client.take(all.length)).map(({ payload }) => payload)
    expect(payloads.toSorted()).toEqual(all.toSorted())
    await scene.receives(client, ['live'])
  })

  scenario('never goes back to an older value while a name changes', { 4: '' }, async (scene) => {
    const clients = []
    for (const one of numbers(10)) {
      const client = await scene.connect()
      await Promise.all([
        client.subscribe('~'),
        scene.publishAll(numbers(3).map((step) => ['~', one + step, { retain }])),
      ])
      clients.push(client)
    }
    await scene.publish('~', 'last')
    for (const client of clients) {
      const seen: string[] = []
      while (seen.at(-1) !== 'last')
        seen.push(...(await client.take()).map(({ payload }) => payload))
      expect(seen).toEqual([...new Set([...seen, '92'])].toSorted())
    }
  })
}
