// Mosquitto's options as lines of server.properties, and its ACL file as ACLs.

import { mqttConfig } from '@samsa/broker/features/mqtt/config'
import { convertAcls } from '@samsa/cli/mosquitto/acls'
import { settingsOf } from '@samsa/cli/mosquitto/settings'
import { expect, it } from 'vitest'
import { loadBrokerConfig } from '../../../support/broker-config.ts'

const linesOf = (...lines: string[]) =>
  lines.map((line, at) => {
    const [key = '', ...rest] = line.split(' ')
    return { key, value: rest.join(' '), where: String(at + 1) }
  })

it('makes listeners that a node takes, each with its own security', () => {
  const { properties, leftOut, hasCertifiedUsers } = settingsOf(
    linesOf(
      'per_listener_settings true',
      'listener 1883 ::1',
      'allow_anonymous true',
      'listener 8883',
      'certfile /c.pem',
      'keyfile /k.pem',
      'cafile /ca.pem',
      'require_certificate true',
      'use_identity_as_username true',
      'max_connections 9',
      'listener 0 /run/socket',
      'persistence true',
      'connection cloud',
      'remote_password x',
    ),
  )
  const text = ['process.roles=broker,controller', 'node.id=1', 'log.dirs=/data', ...properties]
    .join('\n')
    .replace('\nlisteners=', '$&PLAINTEXT://:9092,')
    .replace('security.protocol.map=', '$&PLAINTEXT:PLAINTEXT,')
  const { config, warnings } = loadBrokerConfig({ text })
  expect(config.listeners.slice(1)).toMatchObject([
    { host: '::1', port: 1883, securityProtocol: 'PLAINTEXT' },
    { port: 8883, securityProtocol: 'SSL' },
  ])
  expect([config.of(mqttConfig).anonymousListeners, warnings, hasCertifiedUsers]).toEqual([
    ['MQTT'],
    [],
    true,
  ])
  expect([...leftOut.keys()]).toEqual(['listener 0 /run/socket', 'connection cloud'])
})

it.each([
  [[], '127.0.0.1:1883', true],
  [['allow_anonymous false'], '127.0.0.1:1883', false],
  [['port 1884'], '0.0.0.0:1884', false],
  [['listener 1', 'listener 2', 'allow_anonymous true'], '0.0.0.0:1,MQTT2://0.0.0.0:2', true],
])('opens no more than Mosquitto does for %j', (lines, address, isOpen) => {
  const { properties, allowsAnonymous } = settingsOf(linesOf(...lines))
  expect([properties[0], allowsAnonymous]).toEqual([`listeners=MQTT://${address}`, isOpen])
})

it.each([
  ['topic read a b', ['User:ANONYMOUS allow Read a b']],
  ['pattern a/%c', ['User:* allow All a/%c']],
  ['pattern write a/x%u', ['User:ann allow Write a/xann']],
  ['pattern write a/x%c', []],
  ['pattern deny a/x%c/b', ['User:* deny All a/+/b']],
  ['topic a/%u', []],
])('never allows more than `%s` does', (line, expected) => {
  const { acls, remarks } = convertAcls(linesOf(line), new Set(['ann', '+']))
  const texts = acls.map(
    (one) => `${one.principal} ${one.permission} ${one.operation} ${one.resourceName.slice(6)}`,
  )
  expect(texts).toEqual(expected)
  expect(remarks.some(({ isLeftOut }) => isLeftOut)).toBe(expected.length === 0)
})
