// Listeners for other protocols than Kafka's.

import { expect, it } from 'vitest'
import { loadBrokerConfig } from '../../../support/broker-config.ts'

const text = `node.id=1
process.roles=broker,controller
listeners=AMQP://127.0.0.1:5672,INSIDE://127.0.0.1:9092
listener.security.protocol.map=INSIDE:PLAINTEXT
samsa.listener.protocol.map=amqp:AMQP`
const load = (...overrides: string[]) => loadBrokerConfig({ text, overrides })
const open = 'listeners=AMQP://:5672,INSIDE://:9092'

it("are hidden from Kafka's clients and other brokers", () => {
  const { config, warnings } = load()
  expect([...config.listenerProtocols]).toEqual([['AMQP', 'amqp']])
  expect(config.advertisedListeners).toMatchObject([{ listener: 'INSIDE' }])
  expect([config.interBrokerListenerName, warnings]).toEqual(['INSIDE', []])
})

it('are not chosen by their name', () => {
  const { config, warnings } = load(
    'samsa.listener.protocol.map=AMPQ:amqp',
    'listener.security.protocol.map=INSIDE:PLAINTEXT,AMQP:PLAINTEXT',
  )
  expect(config.advertisedListeners).toHaveLength(2)
  expect(warnings.join()).toContain('AMPQ, which is missing in listeners')
})

it('take passwords in clear beyond loopback only if that is allowed', () => {
  expect(() => load(open)).toThrow('would take passwords unencrypted')
  expect(load(open, 'samsa.sasl.plain.without.tls.enable=true').warnings).toEqual([])
})

it.each([
  ['samsa.listener.protocol.map=AMQP:smtp', 'one of amqp'],
  ['samsa.listener.protocol.map=AMQP:amqp,AMQP:stomp', 'once for a listener'],
  ['controller.listener.names=AMQP', 'only listeners for clients'],
  ['listeners=AMQP://127.0.0.1:5672', "one for Kafka's clients"],
  ['samsa.websocket.allowed.origins=http://localhost:3000/', 'without a path'],
])('%s is refused', (override, message) => {
  expect(() => load(override)).toThrow(message)
})
