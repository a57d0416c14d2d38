// The schema registry's listeners on a real node: log-ins, web pages, bad requests, the audit log.

import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import http from 'node:http'
import https from 'node:https'
import { text } from 'node:stream/consumers'
import { bodyBytesMax } from '@samsa/broker/features/schemas/rest-api/limits'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { loadBrokerConfig } from '../../../../../support/broker-config.ts'
import { startTestNode, type TestNode } from '../../../../../support/node.ts'
import { jwksOf, signed, signingKey, startIssuer } from '../../../../../support/oauth/issuer.ts'
import { certificatePath } from '../../../../../support/tls/certificates.ts'

const ca = readFileSync(certificatePath('ca'))
const alice = readFileSync(certificatePath('alice'))
const key = await signingKey('first', 'ES256')
const issuer = await startIssuer('http', await jwksOf([key]))
const token = (aud: string) => signed(key, { iss: 'https://us', aud, sub: 'tom' })
const logged: object[] = []
let node: TestNode

beforeAll(async () => {
  const names = ['PLAINTEXT', 'OPEN', 'SSL', 'USERS']
  node = await startTestNode(
    [
      `listeners=${names.map((name) => `${name}://127.0.0.1:0`).join(',')}`,
      'listener.security.protocol.map=PLAINTEXT:PLAINTEXT,OPEN:PLAINTEXT,SSL:SSL,USERS:SASL_SSL',
      'samsa.listener.protocol.map=OPEN:registry,SSL:registry,USERS:registry',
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
      'samsa.audit.events=change',
    ],
    { logger: { info: (line) => void logged.push(line) } },
  )
}, 120_000)

afterAll(async () => {
  await node?.close()
  await issuer.close()
})

const pat = { auth: 'pat:plain' }
const bearer = async (aud: string) => ({ headers: { authorization: `Bearer ${await token(aud)}` } })
const schema = JSON.stringify({ schema: '"string"' })

async function call(listener: string, route: string, options: https.RequestOptions, body = '') {
  const [method, path] = route.split(' ')
  const target = { host: '127.0.0.1', servername: 'localhost', port: node.portOf(listener), ca }
  const sent = (listener === 'OPEN' ? http : https).request({ ...target, method, path, ...options })
  const [response] = await once(sent.end(body), 'response')
  const json = JSON.parse(await text(response))
  return { code: json.error_code ?? response.statusCode, json, headers: response.headers }
}

it.each([
  ['a password', 200, 'USERS', pat],
  ['a token', 200, 'USERS', await bearer('samsa')],
  ['a certificate', 200, 'SSL', { key: alice, cert: alice }],
  ['nothing on SASL_SSL', 401, 'USERS', {}],
  ['a wrong password', 401, 'USERS', { auth: 'pat:wrong' }],
  ['a token for another', 401, 'USERS', await bearer('other')],
  ['a token on SSL', 401, 'SSL', await bearer('samsa')],
  ['nothing on SSL', 40301, 'SSL', {}],
  ['a password on PLAINTEXT', 40301, 'OPEN', pat],
  ["a page's origin", 403, 'USERS', { ...pat, headers: { origin: 'http://localhost:3000' } }],
  ["a page's name for this machine", 403, 'OPEN', { headers: { host: 'page.example' } }],
])('answers %s with %i', async (_, code, listener, options) => {
  expect(await call(listener, 'POST /subjects/s/versions', options, schema)).toMatchObject({ code })
})

it.each([
  ['GET /associations', 404, ''],
  ['PUT /subjects', 405, ''],
  ['GET /subjects/%ff/versions', 400, ''],
  ['GET /subjects/s/versions/0', 42202, ''],
  ['GET //subjects/?deleted=False&limit=-1&unknown=1', 200, ''],
  ['DELETE /subjects/s?permanent=yes', 400, ''],
  ['POST /subjects/s', 400, '{"schema":{}}'],
  ['POST /subjects/s', 400, `{"ruleSet":{"a":{"b":${'['.repeat(99)}${']'.repeat(99)}}}}`],
  ['POST /subjects/s', 413, ' '.repeat(bodyBytesMax + 1)],
  ['PUT /config', 42205, '{"validateFields":true}'],
])('answers %s with %i', async (route, code, body) => {
  expect(await call('USERS', route, pat, body)).toMatchObject({ code })
})

it('answers in the media type that is asked for', async () => {
  const typeFor = async (accept: string) =>
    (await call('OPEN', 'GET /', { headers: { accept } })).headers['content-type']
  expect(await typeFor('application/json')).toBe('application/json')
  expect(await typeFor('*/*')).toBe('application/vnd.schemaregistry.v1+json')
})

it('audits changes and failed ones, but no registration that changes nothing', async () => {
  const route = 'POST /contexts/.test/subjects/a%2Fb/versions'
  await call('USERS', route, pat, schema)
  await call('USERS', route, await bearer('samsa'), schema)
  await call('OPEN', route, {}, schema)
  expect(logged.filter((line) => Object.values(line).includes('SUBJECT::.test:a/b'))).toMatchObject(
    [
      { principal: 'User:pat', change: 'register version=1 id=1' },
      { principal: 'User:ANONYMOUS', error: '40301' },
    ],
  )
})

it('is open beyond loopback only if the configuration says so', () => {
  const text = `node.id=1
process.roles=broker,controller
listeners=PLAINTEXT://127.0.0.1:9092,R://0.0.0.0:8081
samsa.listener.protocol.map=R:registry`
  expect(() => loadBrokerConfig({ text })).toThrow('without a log-in')
  const overrides = ['listener.security.protocol.map=PLAINTEXT:PLAINTEXT,R:PLAINTEXT']
  expect(() => loadBrokerConfig({ text, overrides })).not.toThrow()
})
