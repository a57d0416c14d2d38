// Who may use the HTTP API, and how much: log-ins, ACLs, the audit log, quotas and web pages.

import { once } from 'node:events'
import { get } from 'node:http'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { loadBrokerConfig } from '../../../../support/broker-config.ts'
import { samsaOutput } from '../../../../support/cli/run-cli.ts'
import { startTestNode, type TestNode } from '../../../../support/node.ts'
import { jwksOf, signed, signingKey, startIssuer } from '../../../../support/oauth/issuer.ts'
import { restAt } from '../../../../support/rest.ts'

const key = await signingKey('first', 'ES256')
const issuer = await startIssuer('http', await jwksOf([key]))
const logged: object[] = []
let node: TestNode

const samsa = (line: string, input = '') => samsaOutput(node.port, line.split(' '), { input })
const at = (listener: string, headers = {}) =>
  restAt(() => `http://127.0.0.1:${node.portOf(listener)}`, headers)
const as = (user: string, password = 'pw') =>
  at('USERS', { authorization: `Basic ${btoa(`${user}:${password}`)}` })
const byToken = async (aud: string) =>
  at('USERS', {
    authorization: `Bearer ${await signed(key, { iss: 'https://us', aud, sub: 'tom' })}`,
  })
const allow = (user: string, operation: string, resource: string) =>
  samsa(`acl add --principal User:${user} --operation ${operation} ${resource}`)
const inAuditLog = (event: object) => expect(logged).toContainEqual(expect.objectContaining(event))
const open = at('OPEN')

beforeAll(async () => {
  node = await startTestNode(
    [
      `listeners=${['PLAINTEXT', 'OPEN', 'USERS'].map((name) => `${name}://127.0.0.1:0`).join()}`,
      'listener.security.protocol.map=PLAINTEXT:PLAINTEXT,OPEN:PLAINTEXT,USERS:SASL_PLAINTEXT',
      'samsa.listener.protocol.map=OPEN:rest,USERS:rest',
      'sasl.enabled.mechanisms=SCRAM-SHA-256,OAUTHBEARER',
      `samsa.sasl.oauthbearer.allowed.urls=${issuer.url}`,
      `sasl.oauthbearer.jwks.endpoint.url=${issuer.url}`,
      'sasl.oauthbearer.expected.issuer=https://us',
      'sasl.oauthbearer.expected.audience=samsa',
      'connection.failed.authentication.delay.ms=1',
      'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users=User:ANONYMOUS;User:tom',
      'samsa.audit.events=failed-log-in,denied,change',
      'share.coordinator.state.topic.num.partitions=1',
    ],
    { logger: { info: (line) => void logged.push(line) } },
  )
  for (const user of ['ann', 'bob'])
    await samsa(`user add ${user} --mechanism SCRAM-SHA-256`, 'pw\n')
  for (const topic of ['orders', 'secrets']) await open.call(`POST /topics/${topic}`, '1')
})

afterAll(async () => {
  await node?.close()
  await issuer.close()
})

describe('a listener with SASL', () => {
  it('takes a password or a token, and nothing else', async () => {
    const clients = [
      as('ann'),
      await byToken('samsa'),
      at('USERS'),
      as('ann', 'x'),
      await byToken('x'),
    ]
    const responses = await Promise.all(clients.map(({ send }) => send('GET /')))
    expect(responses.map(({ status }) => status)).toEqual([200, 200, 401, 401, 401])
    expect(responses[2]?.headers.get('www-authenticate')).toContain('Basic')
    inAuditLog({ event: 'failed-log-in', principal: 'User:ann', listener: 'USERS' })
  })

  it.each([
    ['POST /topics/orders', 'WRITE'],
    ['POST /topics/missing/batch', 'WRITE'],
    ['POST /topics/orders/partitions/0', 'WRITE', 'vnd.kafka.json.v2+'],
    ['POST /v3/clusters/c/topics/orders/records', 'WRITE'],
    ['POST /kafka/v3/clusters/c/topics/orders/records:batch', 'WRITE'],
    ['POST /queues/orders', 'WRITE'],
    ['GET /topics/orders', 'DESCRIBE'],
    ['GET /topics/missing/records', 'READ'],
    ['GET /topics/orders/events', 'READ'],
    ['POST /queues/orders/receive', 'READ'],
    ['POST /queues/orders/acknowledge', 'READ'],
  ])('refuses %s without %s', async (route, operation, type = '') => {
    const { status, json } = await as('ann').send(route, undefined, {
      'content-type': `application/${type}json`,
    })
    expect([status, json.error_code]).toEqual([403, 40301])
    expect(json.message).toContain(`User:ann needs an ACL that allows ${operation} on the topic `)
  })

  it('grants what the ACLs allow, and records refusals and new topics', async () => {
    const ann = as('ann')
    for (const topic of ['orders', 'new']) await allow('ann', 'write', `--topic ${topic}`)
    await allow('ann', 'read', '--topic orders')
    await ann.call('POST /topics/orders', '2')
    expect(await ann.call('GET /topics')).toEqual(['orders'])
    expect((await ann.send('POST /topics/new', '1')).json.message).toContain(
      'CREATE on the topic new',
    )
    await allow('ann', 'create', '--topic new')
    await ann.call('POST /topics/new', '1')
    expect((await ann.send('POST /queues/orders/receive')).json.message).toContain(
      'READ on the group orders.queue',
    )
    await allow('ann', 'read', '--group orders.queue')
    // A queue holds back retention, which a reader or a writer must not bring about.
    const refusals = ['/receive', ''].map((route) => ann.send(`POST /queues/orders${route}`, ''))
    const [refused, ofWrite] = await Promise.all(refusals)
    expect([refused?.status, ofWrite?.status]).toEqual([403, 403])
    inAuditLog({ event: 'denied', operation: 'ALTER_CONFIGS', resource: 'TOPIC:orders' })
    await samsa(refused?.json.message.split('run: samsa ')[1])
    expect((await ann.call('POST /queues/orders/receive')).messages).toHaveLength(1)
    inAuditLog({ event: 'denied', api: 'http.receive', resource: 'GROUP:orders.queue' })
    inAuditLog({ event: 'change', principal: 'User:ann', api: 'http.write', resource: 'TOPIC:new' })
  })

  it("keeps each user's idempotency keys apart", async () => {
    await allow('bob', 'write', '--topic orders')
    const write = (user: string) =>
      as(user).call('POST /topics/orders', '3', { 'idempotency-key': 'k' })
    expect([await write('ann'), await write('bob')].map(({ offset }) => offset)).toEqual([2, 3])
  })

  it('neither encodes nor decodes with a schema that the user may not read', async () => {
    const body = { value_schema: '"int"', records: [{ value: 1 }] }
    const asAvro = { 'content-type': 'application/vnd.kafka.avro.v2+json' }
    const { value_schema_id: id } = await open.call('POST /topics/secrets', body, asAvro)
    expect((await as('ann').send(`POST /topics/orders?schema=${id}`, '1')).status).toBe(403)
    const { offset } = await open.call(`POST /topics/orders?schema=${id}`, '1')
    const route = `GET /topics/orders/records?from=${offset}`
    expect((await open.call(route)).records).toMatchObject([{ value: 1 }])
    expect((await as('ann').call(route)).records).toMatchObject([
      { valueError: expect.stringContaining('Not authorized') },
    ])
  })

  it('ends a stream when its right is taken, or its user is deleted', async () => {
    await allow('bob', 'read', '--topic orders')
    const [ofAnn, ofBob] = await Promise.all(
      ['ann', 'bob'].map((user) => as(user).events('/topics/orders/events')),
    )
    await samsa('user remove bob --yes')
    expect(await ofBob?.next()).toBeNull()
    await samsa('acl remove --principal User:ann --operation read --topic orders --yes')
    await open.call('POST /topics/orders', '4')
    expect(await ofAnn?.next()).toMatchObject({ event: 'failure', data: { error_code: 40301 } })
  })

  it('refuses a user far beyond its quota, also on a new connection, and no other', async () => {
    await samsa('quota set producer_byte_rate=1000 --user ann')
    const write = (body: string) =>
      as('ann').send('POST /topics/orders', body, { connection: 'close' })
    expect((await write('x'.repeat(200_000))).status).toBe(200)
    const { status, headers } = await write('1')
    expect([status, headers.get('retry-after')]).toEqual([429, '5'])
    expect((await open.send('POST /topics/orders', '1')).status).toBe(200)
    await samsa('quota set consumer_byte_rate=1000 --user tom')
    const read = async () => (await byToken('samsa')).send('GET /topics/orders/records?from=6')
    expect([(await read()).status, (await read()).status]).toEqual([200, 429])
  })
})

describe('a web page', () => {
  const origin = 'https://shop.example'
  const allowOrigins = (list: string) =>
    samsa(`config set --all-brokers samsa.rest.allowed.origins=${list}`)
  const preflight = { origin, 'access-control-request-method': 'POST' }

  it.each([
    ['POST /topics/pages', { origin }],
    ['POST /topics/pages', { origin: 'null' }],
    ['OPTIONS /topics/pages', preflight],
    ['GET /topics', { 'sec-fetch-site': 'cross-site' }],
    ['GET /topics', { 'sec-fetch-site': 'same-origin' }],
  ])('is refused %s with %o', async (route, headers) => {
    const response = await open.send(route, undefined, headers)
    expect([response.status, response.headers.get('access-control-allow-origin')]).toEqual([
      403,
      null,
    ])
    expect(response.json.message).toContain('samsa.rest.allowed.origins')
    expect(await open.call('GET /topics')).not.toContain('pages')
  })

  it('cannot read by making its own name resolve to this machine', async () => {
    const options = {
      host: '127.0.0.1',
      port: node.portOf('OPEN'),
      headers: { host: 'shop.example' },
    }
    const [response] = await once(get({ ...options, path: '/topics', agent: false }), 'response')
    expect(response.resume().statusCode).toBe(403)
  })

  it('is served once its origin is allowed, and can read refusals', async () => {
    await allowOrigins(origin)
    const { status, headers } = await at('USERS').send(
      'OPTIONS /topics/pages',
      undefined,
      preflight,
    )
    expect([status, headers.get('access-control-allow-headers')]).toEqual([
      204,
      expect.stringContaining('Idempotency-Key'),
    ])
    for (const [client, expected] of [
      [open, 200],
      [at('USERS'), 401],
    ] as const) {
      const response = await client.send('POST /topics/pages', '1', { origin })
      expect([response.status, response.headers.get('access-control-allow-origin')]).toEqual([
        expected,
        origin,
      ])
    }
    expect((await open.send('GET /', undefined, { origin: `${origin}.evil` })).status).toBe(403)
    inAuditLog({ event: 'denied', reason: expect.stringContaining(`${origin}.evil`) })
    await expect(allowOrigins(`${origin}/`)).rejects.toThrow('without a path')
  })

  it('that only * allows cannot use a password that the browser remembers', async () => {
    await allowOrigins('*')
    const clients = [open, await byToken('samsa'), as('ann')]
    const responses = await Promise.all(
      clients.map(({ send }) => send('GET /', undefined, { origin })),
    )
    expect(responses.map(({ status }) => status)).toEqual([200, 200, 403])
    expect(responses[0]?.headers.get('access-control-allow-credentials')).toBeNull()
  })
})

it('needs consent for a listener without log-ins beyond loopback', () => {
  const text = `node.id=1
process.roles=broker,controller
listeners=PLAINTEXT://127.0.0.1:9092,WEB://0.0.0.0:8082
samsa.listener.protocol.map=WEB:rest`
  expect(() => loadBrokerConfig({ text, overrides: [] })).toThrow('the HTTP API without a log-in')
})
