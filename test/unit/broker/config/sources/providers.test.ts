// config.providers: what is filled in, and what may not be read.

import { applyChanges } from '@samsa/broker/config/alter'
import { expect, it } from 'vitest'
import { loadBrokerConfig } from '../../../../support/broker-config.ts'
import { fakeMachine } from '../../../../support/fake-machine.ts'

const kafka = 'org.apache.kafka.common.config.provider'
const text = `node.id=1
  process.roles=broker,controller
  config.providers=env,file,dir,secrets
  config.providers.env.class=${kafka}.EnvVarConfigProvider
  config.providers.env.param.allowlist.pattern=MY_.*
  config.providers.file.class=${kafka}.FileConfigProvider
  config.providers.dir.class=${kafka}.DirectoryConfigProvider
  config.providers.dir.param.allowed.paths=/etc/other, /opt/kafka
  config.providers.secrets.class=io.strimzi.kafka.KubernetesSecretConfigProvider`
const at = (inner: string) => `\${${inner}}`
const machine = fakeMachine(
  { MY_ZONE: 'z', MY_SECRET: 'canary', MY_NESTED: at('env:MY_ZONE'), NOT_MY_ZONE: 'x' },
  { '/a.properties': 'zone = $&f', '/opt/kafka/init/rack.id': 'd\n', '/opt/kafka2/a': 'x' },
)
const load = (...overrides: string[]) => loadBrokerConfig({ text, overrides, machine })

it.each([
  [`${at('env:MY_ZONE')}-${at('file:/a.properties:zone')}`, 'z-$&f'],
  [at('dir:/opt/kafka/init:rack.id'), 'd'],
  [at('env:MY_NESTED'), at('env:MY_ZONE')],
])('fills in %s', (value, rack) => {
  expect(load(`broker.rack=${value}`).config.brokerRack).toBe(rack)
})

it.each([
  ['env:MY_OTHER', 'set MY_OTHER there'],
  ['env:NOT_MY_ZONE', 'allowlist.pattern'],
  ['file:/a.properties:other', 'set other there'],
  ['file:/none:zone', 'cannot read /none'],
  ['dir:/opt/kafka2:a', 'allowed.paths'],
  ['dir:/opt/kafka/../kafka2:a', 'allowed.paths'],
  ['dir:/opt/kafka:../kafka2/a', 'a file of that directory'],
  ['secrets:kafka/node-0:node-0.key', 'no Java class is loaded'],
])('refuses %s', (inner, message) => {
  expect(() => load(`ssl.key.password=${at(inner)}`)).toThrow(message)
})

it('warns about a placeholder of no provider, and leaves those of plug-ins alone', () => {
  const { warnings } = load(`broker.rack=${at('a:b')}`, `cruise.control.key=${at('secrets:a:b')}`)
  expect(warnings.join()).toContain('broker.rack is taken literally')
})

it('refuses a mistyped restriction', () => {
  expect(() => load('config.providers.file.param.allowed.path=/a')).toThrow('param.allowed.paths')
})

it('does not show a value that does not fit its key', () => {
  expect(() => load(`num.partitions=${at('env:MY_SECRET')}`)).toThrow(/^(?!.*canary).*no valid int/)
})

it('limits the number of placeholders', () => {
  expect(() => load(`broker.rack=${at('env:MY_ZONE').repeat(1_001)}`)).toThrow('too many')
})

it('is refused where no machine is given, as in the operator', () => {
  expect(() => loadBrokerConfig({ text })).toThrow("only read from a node's own file")
})

it('is refused in a change at run time', () => {
  const change = { name: 'sasl.jaas.config', operation: 'set', value: at('env:MY_SECRET') } as const
  const result = applyChanges(load().config, { type: 'broker', name: '1' }, new Map(), [change])
  expect(JSON.stringify(result)).toContain("work only in a node's file")
})
