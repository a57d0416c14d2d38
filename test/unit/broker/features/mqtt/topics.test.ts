// MQTT's rules as a config, and the topics that it creates.

import { replaceOverrides } from '@samsa/broker/config/alter'
import { mqttReplicaTargets, newMqttTopics } from '@samsa/broker/features/mqtt/topics'
import type { MetadataImage } from '@samsa/controller/image'
import { formatRules, parseRules, rulesConfig } from '@samsa/proto/mqtt/rules'
import { expect, it } from 'vitest'
import { loadBrokerConfig } from '../../../../support/broker-config.ts'

const text = 'node.id=1\nprocess.roles=broker,controller\nlisteners=PLAINTEXT://127.0.0.1:0'
const load = (...overrides: string[]) => loadBrokerConfig({ text, overrides }).config
const config = load()
const messagesTopic = (...args: Parameters<typeof newMqttTopics>) =>
  newMqttTopics(...args).find(({ name }) => name === 'mqtt') ?? expect.unreachable()
const set = (value: string, name = '') => {
  const outcome = replaceOverrides(config, { type: 'broker', name }, [{ name: rulesConfig, value }])
  return outcome.type === 'refused' ? outcome.message : 'accepted'
}

it.each(['', 'a/#=t', 'a=b/0:1/+=t:3+1,#=rest'])('accepts and prints "%s"', (rules) => {
  expect([set(rules), formatRules(parseRules(rules))]).toEqual(['accepted', rules])
})

it.each([
  ['a/#', 'FILTER=TOPIC'],
  ['a#=t', 'a filter such as'],
  ['$share/g/a=t', 'a filter such as'],
  ['a/+=t:3', 'levels from 1 to 2'],
  ['a=..', 'not allowed'],
  ['a=__consumer_offsets', 'internal'],
  ['a=_schemas', 'schema registry'],
])('refuses %s', (rules, why) => expect(set(rules)).toContain(why))

it('refuses rules that only one node would have', () => {
  expect(set('a=t', '1')).toContain('the same on all nodes')
  expect(() => load(`${rulesConfig}=a=t`)).toThrow('the same on all nodes')
})

it('adds replicas to the topic mqtt only if that asks for several in sync', () => {
  const own = new Map<string, string | null>([['cleanup.policy', 'delete']])
  const image = {
    topicsByName: new Map([['__mqtt_sessions', {}]]),
    brokers: new Map(),
    configs: new Map([['topic:mqtt', own]]),
  } as unknown as MetadataImage
  const grown = () => mqttReplicaTargets(image).map(({ topic }) => topic)
  expect(grown()).toEqual(['__mqtt_sessions', '__mqtt_retained'])
  for (const { name, value } of messagesTopic(config, image).configs) own.set(name, value)
  expect(grown()).toContain('mqtt')
})

it('lets the topic mqtt take large messages, unless the brokers have a limit of their own', () => {
  const limitOf = (...overrides: string[]) =>
    messagesTopic(load(...overrides), { brokers: new Map() } as unknown as MetadataImage)
      .configs.filter(({ name }) => name === 'max.message.bytes')
      .map(({ value }) => value)
  expect([limitOf(), limitOf('message.max.bytes=5000')]).toEqual([['16777216'], []])
})
