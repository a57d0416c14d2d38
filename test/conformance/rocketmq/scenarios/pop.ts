// Push consumers that the broker tells to POP. Only the Java client 5 can.

import { expect } from 'vitest'
import { until } from '../../../support/rocketmq/clients.ts'
import { first, type Received } from '../../../support/rocketmq/messages.ts'
import type { Scenario, Scene } from '../../../support/rocketmq/scene.ts'
import { WireClient } from '../../../support/rocketmq/wire-client.ts'

const settings = { clientRebalance: false }

async function setMode(scene: Scene, topic: string, consumerGroup: string, mode: string) {
  const client = await WireClient.connect(first(scene.broker.brokers))
  await client.call('UPDATE_AND_CREATE_SUBSCRIPTIONGROUP', {}, { groupName: consumerGroup })
  await client.call('SET_MESSAGE_REQUEST_MODE', {}, { topic, consumerGroup, mode })
  client.close()
}

export function pop(scenario: Scenario): void {
  scenario(
    'POP acknowledges single messages, and retries a failed one',
    async (scene) => {
      const [queue, producer, group] = [
        await scene.queue(),
        await scene.admin(),
        scene.name('group'),
      ]
      const { topic } = queue
      await setMode(scene, topic, group, 'POP')
      await producer.sendEach(topic, ['bad', 'good'], queue)
      const listener = ({ body, retries }: Received) =>
        body === 'bad' && retries === 0 ? 'later' : 'done'
      const consumer = await scene.push(topic, { group, listener, from: 'FIRST_OFFSET', settings })
      expect(await consumer.take(3)).toMatchObject([
        { body: 'bad', retries: 0, properties: { POP_CK: expect.any(String) } },
        { body: 'good', retries: 0 },
        { body: 'bad', retries: 1, topic },
      ])
      await producer.send(topic, 'last', queue)
      expect(await consumer.upTo('last')).toEqual(['bad', 'good', 'bad', 'last'])
    },
    ['client-5'],
  )

  scenario(
    'a running group is switched to POP, with a message that waits for its retry',
    async (scene) => {
      const [queue, producer, group] = [
        await scene.queue(),
        await scene.admin(),
        scene.name('group'),
      ]
      const { topic } = queue
      await scene.topic(1, `%RETRY%${group}`)
      let isSwitched = false
      const listener = ({ body }: Received) => (body === 'bad' && !isSwitched ? 5 : 'done')
      const consumer = await scene.push(topic, { group, listener, from: 'FIRST_OFFSET', settings })
      await producer.send(topic, 'bad', queue)
      await consumer.upTo('bad')
      await setMode(scene, topic, group, 'POP')
      await until(
        'the end of its pulls',
        async () => (await consumer.assignment(topic)).length === 0,
      )
      const before = consumer.received.length
      isSwitched = true
      await producer.send(topic, 'popped', queue)
      const later = () => consumer.received.slice(before)
      await consumer.until('both', () => new Set(later().map(({ body }) => body)).size === 2)
      expect(later().find(({ body }) => body === 'popped')?.properties).toHaveProperty('POP_CK')
      expect(later().map((one) => one.topic)).toEqual(later().map(() => topic))
    },
    ['client-5'],
  )
}
