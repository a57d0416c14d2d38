// Shared subscriptions. They have an order of their own, so a last message shows what was left out.

import { expect } from 'vitest'
import { numbers, type Scenario } from '../../../support/mqtt/scene.ts'

const filter = '$share/workers/~/#'

export function shared(scenario: Scenario): void {
  scenario(
    'deals each message to one member of each group, at its QoS',
    { 4: '', 5: '4.8.2-3' },
    async (scene) => {
      const [low, high] = [
        await scene.subscriber(filter, { qos: 0 }),
        await scene.subscriber(filter, { qos: 2 }),
      ]
      const others = [await scene.subscriber('$share/others/~/#'), await scene.subscriber()]
      for (const one of numbers(6)) await scene.publish('~', one, { qos: 2 })
      const dealt = [...(await low.take(3)), ...(await high.take(3))]
      expect(dealt.map(({ qos }) => qos)).toEqual([0, 0, 0, 2, 2, 2])
      expect(dealt.map(({ payload }) => payload).toSorted()).toEqual(numbers(6))
      for (const client of others) await scene.receives(client, numbers(6))
    },
  )

  scenario('sends a group no retained messages', { 5: '' }, async (scene) => {
    await scene.publish('~', 'a', { retain: true })
    const member = await scene.subscriber(filter)
    await scene.publish('~', 'b')
    await scene.receives(member, ['b'])
  })

  scenario(
    'sends separate copies for a shared and an own subscription',
    { 5: '3.3.4-5' },
    async (scene) => {
      const client = await scene.subscriber(filter, { id: 1 })
      await client.subscribe('~', { id: 2 })
      await scene.publish('~', 'a')
      const ids = (await client.take(2)).map(({ properties }) => properties?.subscriptionIdentifier)
      expect(new Set(ids)).toEqual(new Set([1, 2]))
    },
  )

  scenario('ends a group with its last member', { 5: '' }, async (scene) => {
    await (await scene.subscriber(filter)).unsubscribe(filter)
    await scene.publish('~', 'a')
    const member = await scene.subscriber(filter)
    for (const one of numbers(2)) await scene.publish('~', one)
    await scene.receives(member, numbers(2))
  })

  scenario(
    "deals a lost member's QoS 1 again, but not QoS 2 or what it refused",
    { 5: '4.8.2-5..6', mosquitto: 'loses QoS 1, too' },
    async (scene) => {
      const lost = await scene.subscriber(filter, { qos: 2 })
      await scene.publish('~', 'refused')
      const refused = await lost.hold()
      for (const qos of [2, 1] as const)
        await Promise.all([scene.publish('~', `${qos}`, { qos }), lost.hold()])
      const heir = await scene.subscriber(filter, { qos: 2 })
      lost.respond('puback', refused, 0x80)
      await lost.disconnect({ properties: { sessionExpiryInterval: 0 } })
      await scene.receives(heir, ['1'])
    },
  )

  scenario('completes QoS 2 with the member that returns', { 5: '4.8.2-4' }, async (scene) => {
    const member = await scene.resume()
    await member.subscribe(filter, { qos: 2 })
    await scene.publish('~', 'a', { qos: 2 })
    const begun = await member.hold()
    await member.drop()
    await scene.publish('~', 'b')
    await scene.receives(await scene.resume(), [{ ...begun, dup: true }, 'b'])
  })

  scenario(
    'deals nothing to an absent member while another is there',
    { 5: '', mosquitto: 'deals to all in turn' },
    async (scene) => {
      const [absent, present] = [await scene.resume(), await scene.subscriber(filter)]
      await absent.subscribe(filter)
      await absent.disconnect()
      await scene.publishAll(numbers(6).map((one) => ['~', one]))
      expect((await present.take(6)).map(({ payload }) => payload).toSorted()).toEqual(numbers(6))
    },
  )
}
