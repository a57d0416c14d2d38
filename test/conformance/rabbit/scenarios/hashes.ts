// Exchanges of the type x-consistent-hash. Which queue gets a key differs from RabbitMQ.

import type { Options } from 'amqplib'
import { expect } from 'vitest'
import type { Scenario } from '../../../support/rabbit/scene.ts'

const type = 'x-consistent-hash'
const keys = Array.from('abcdefghijklmnopqrstuvwxyz0123456789')

export function hashes(scenario: Scenario): void {
  const kinds: [object, (key: string) => Options.Publish][] = [
    [{}, () => ({})],
    [{ 'hash-header': 'user' }, (user) => ({ headers: { user } })],
    [{ 'hash-property': 'message_id' }, (messageId) => ({ messageId })],
    [{ 'hash-property': 'correlation_id' }, (correlationId) => ({ correlationId })],
    [{ 'hash-property': 'timestamp' }, (key) => ({ timestamp: key.charCodeAt(0) })],
  ]
  for (const [table, propertiesOf] of kinds) {
    scenario(`each key has one queue, by ${JSON.stringify(table)}`, async (scene) => {
      const exchange = await scene.exchange(type, { arguments: table })
      const queues = [await scene.bound(exchange, '1'), await scene.bound(exchange, '1')]
      for (const round of '12') {
        for (const key of keys) {
          const routingKey = Object.keys(table).length === 0 ? key : round
          scene.publisher.publish(exchange, routingKey, Buffer.from(key), propertiesOf(key))
        }
      }
      await scene.publisher.waitForConfirms()
      const halves = []
      for (const queue of queues) {
        const got = await scene.drain(queue)
        expect(got).toMatch(/^(.+)\1$/)
        halves.push(...Array.from(got.slice(got.length / 2)))
      }
      expect(halves.toSorted()).toEqual(keys.toSorted())
    })
  }

  scenario('a binding key that is no weight is refused', async (scene) => {
    const [exchange, queue] = [await scene.exchange(type), await scene.queue()]
    for (const key of ['', 'a', '0', '-1']) {
      await expect((await scene.channel()).bindQueue(queue, exchange, key)).rejects.toThrow('406')
    }
  })

  scenario('an exchange hashes one known part', async (scene) => {
    for (const table of [
      { 'hash-property': 'type' },
      { 'hash-property': 'timestamp', 'hash-header': 'a' },
    ]) {
      const declared = (await scene.channel()).assertExchange('never', type, { arguments: table })
      await expect(declared).rejects.toThrow('406')
    }
  })
}
