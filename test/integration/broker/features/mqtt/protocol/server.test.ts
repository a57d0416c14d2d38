// MQTT's listeners on a real node: the ways to log in, TLS, WebSocket and metrics.

import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { connectAsync, type IClientOptions } from 'mqtt'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { WebSocket } from 'ws'
import { startMqttNode } from '../../../../../support/mqtt-nodes.ts'
import type { TestNode } from '../../../../../support/node.ts'
import { jwksOf, signed, signingKey, startIssuer } from '../../../../../support/oauth/issuer.ts'
import { certificatePath } from '../../../../../support/tls/certificates.ts'

const ca = readFileSync(certificatePath('ca'))
const alice = readFileSync(certificatePath('alice'))
const key = await signingKey('first', 'ES256')
const issuer = await startIssuer('http', await jwksOf([key]))
const token = (aud: string) => signed(key, { iss: 'https://us', aud, sub: 'tom' })
let node: TestNode

beforeAll(async () => {
  const names = ['PLAINTEXT', 'MQTT', 'SSL', 'USERS']
  node = await startMqttNode([
    `listeners=${names.map((name) => `${name}://127.0.0.1:0`).join(',')}`,
    'listener.security.protocol.map=PLAINTEXT:PLAINTEXT,MQTT:PLAINTEXT,SSL:SSL,USERS:SASL_SSL',
    'samsa.listener.protocol.map=MQTT:mqtt,SSL:mqtt,USERS:mqtt',
    'ssl.keystore.type=PEM',
    `ssl.keystore.location=${certificatePath('server')}`,
    'ssl.truststore.type=PEM',
    `ssl.truststore.location=${certificatePath('ca')}`,
    'ssl.client.auth=requested',
    'ssl.principal.mapping.rules=RULE:.*CN=([^,]*).*/$1/',
    'sasl.enabled.mechanisms=PLAIN,OAUTHBEARER',
    'listener.name.users.plain.sasl.jaas.config=a.PlainLoginModule required user_pat="plain";',
    `samsa.sasl.oauthbearer.allowed.urls=${issuer.url}`,
    `sasl.oauthbearer.jwks.endpoint.url=${issuer.url}`,
    'sasl.oauthbearer.expected.issuer=https://us',
    'sasl.oauthbearer.expected.audience=samsa',
    'connection.failed.authentication.delay.ms=1',
    'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users=User:alice;User:pat;User:tom',
  ])
}, 120_000)

afterAll(async () => {
  await node?.close()
  await issuer.close()
})

function connect(scheme: string, listener: string, options: IClientOptions = {}) {
  const url = `${scheme}://localhost:${node.portOf(listener)}/any`
  return connectAsync(url, { ca, reconnectPeriod: 0, ...options }, false)
}

it.each([
  ['password', 'mqtts', 'USERS', { username: 'pat', password: 'plain' }],
  ['token', 'wss', 'USERS', { username: 'anyone', password: await token('samsa') }],
  ['certificate', 'mqtts', 'SSL', { key: alice, cert: alice }],
])('a user by %s gets a large message over %s', async (name, scheme, listener, options) => {
  const client = await connect(scheme, listener, options)
  const payload = Buffer.alloc(500_000, name)
  const received = new Promise<Buffer>((resolve) => client.on('message', (_, got) => resolve(got)))
  await client.subscribeAsync(name)
  await client.publishAsync(name, payload, { qos: 1 })
  expect((await received).equals(payload)).toBe(true)
  await client.endAsync()
})

it.each([
  ['a wrong password', 'mqtts', 'USERS', { username: 'pat', password: 'wrong' }],
  ['a token for another', 'mqtts', 'USERS', { username: 'tom', password: await token('other') }],
  ['an anonymous client', 'mqtts', 'SSL', {}],
  ['a mere name among anonymous clients', 'mqtt', 'MQTT', { username: 'pat' }],
])('refuses %s', async (_, scheme, listener, options) => {
  await expect(connect(scheme, listener, options)).rejects.toMatchObject({ code: 5 })
})

it('refuses and counts a publish without the right', async () => {
  const client = await connect('ws', 'MQTT', { protocolVersion: 5 })
  await expect(client.publishAsync('a', '', { qos: 1 })).rejects.toMatchObject({ code: 0x87 })
  const metrics = await fetch(`http://127.0.0.1:${node.httpPort}/metrics`)
  expect(await metrics.text()).toMatch(/^samsa_mqtt_messages_total\{.*"refused".*\} 1$/m)
  await client.endAsync()
})

it('admits a client whose will is denied, and counts the will as dropped', async () => {
  const client = await connect('mqtt', 'MQTT', { will: { topic: 'a', payload: 'gone' } })
  const metrics = await fetch(`http://127.0.0.1:${node.httpPort}/metrics`)
  expect(await metrics.text()).toMatch(/^samsa_mqtt_messages_total\{.*"dropped".*\} 1$/m)
  await client.endAsync()
})

it('admits pages from localhost only, and no text frames', async () => {
  const visit = (origin: string) =>
    new WebSocket(`ws://127.0.0.1:${node.portOf('MQTT')}`, 'mqtt', { origin })
  await expect(once(visit('http://localhost.example'), 'open')).rejects.toThrow('403')
  const page = visit('http://localhost:3000')
  await once(page, 'open')
  page.send('\x10\x0c\0\x04MQTT\x04\x02\0\0\0\0')
  await once(page, 'close')
})

it('admits a client that names the server as its origin, unless it is a browser', async () => {
  const visit = (more = {}) =>
    new WebSocket(`ws://127.0.0.1:${node.portOf('MQTT')}`, 'mqtt', {
      origin: 'http://broker.example:1883',
      headers: { host: 'broker.example:1883', ...more },
    })
  await expect(once(visit({ 'user-agent': 'Mozilla/5.0' }), 'open')).rejects.toThrow('403')
  const library = visit()
  await once(library, 'open')
  library.terminate()
})
