// The client listeners of the gRPC API on a real node: log-ins, the rights of every method, streams
// that lose a right or their user, quotas, limits, and the audit log.

import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import http2 from 'node:http2'
import { connect as connectTls } from 'node:tls'
import { type ClientOptions, connect } from '@samsa/client/client'
import { callUnary, openBidiStream } from '@samsa/proto/grpc/calls'
import { descriptors } from '@samsa/proto/grpc/gen/descriptors'
import { Health } from '@samsa/proto/grpc/gen/health'
import { Jobs } from '@samsa/proto/grpc/gen/jobs'
import { Replication } from '@samsa/proto/grpc/gen/replication'
import { Storage } from '@samsa/proto/grpc/gen/storage'
import type { Method } from '@samsa/proto/grpc/service'
import { status } from '@samsa/proto/grpc/status-codes'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { textHeader } from '../../../../support/balancer/headers.ts'
import { startRoundRobin } from '../../../../support/balancer/round-robin.ts'
import { loadBrokerConfig } from '../../../../support/broker-config.ts'
import { samsaOutput } from '../../../../support/cli/run-cli.ts'
import { startTestNode, type TestNode } from '../../../../support/node.ts'
import { jwksOf, signed, signingKey, startIssuer } from '../../../../support/oauth/issuer.ts'
import { collected, failureOf, StorageClient } from '../../../../support/storage/storage-client.ts'
import { certificatePath } from '../../../../support/tls/certificates.ts'

const ca = readFileSync(certificatePath('ca'))
const alice = readFileSync(certificatePath('alice'))
const key = await signingKey('first', 'ES256')
const issuer = await startIssuer('http', await jwksOf([key]))
const token = (claims = {}) =>
  signed(key, { iss: 'https://us', aud: 'samsa', sub: 'tom', ...claims })
const audited: Record<string, unknown>[] = []
const faults: object[] = []
let node: TestNode
let topicId = ''

const samsa = (line: string, input = '') => samsaOutput(node.port, line.split(' '), { input })
const at = (listener: string) => `localhost:${node.portOf(listener)}`
const basic = (user: string) => ({ authorization: `Basic ${btoa(`${user}:pw`)}` })
const addUser = (name: string) => samsa(`user add ${name} --mechanism SCRAM-SHA-256`, 'pw\n')
const acl = (verb: string, user: string, right: string) => {
  const [operation, type, name] = right.split(' ')
  return samsa(`acl ${verb} --principal User:${user} --${type} ${name} --operation ${operation}`)
}

beforeAll(async () => {
  const securities = { USERS: 'SASL_PLAINTEXT', TLS: 'SASL_SSL', CERTS: 'SSL', TOKENS: 'SASL_SSL' }
  const all = { ...securities, PROXIED: 'SASL_PLAINTEXT', ONE: 'PLAINTEXT' }
  const names = Object.keys(all)
  const map = Object.entries(all).map(([name, security]) => `${name}:${security}`)
  const log = (line: object) => void ('event' in line && audited.push({ ...line }))
  node = await startTestNode(
    [
      `listeners=${['PLAINTEXT', ...names].map((name) => `${name}://127.0.0.1:0`).join()}`,
      `listener.security.protocol.map=PLAINTEXT:PLAINTEXT,${map.join()}`,
      `samsa.listener.protocol.map=${names.map((name) => `${name}:grpc`).join()}`,
      'samsa.grpc.listener=127.0.0.1:0',
      'samsa.proxy.protocol.listeners=PROXIED',
      'samsa.proxy.protocol.trusted.addresses=127.0.0.1',
      'listener.name.one.max.connections=1',
      'ssl.keystore.type=PEM',
      `ssl.keystore.location=${certificatePath('server')}`,
      'ssl.truststore.type=PEM',
      `ssl.truststore.location=${certificatePath('ca')}`,
      'listener.name.certs.ssl.client.auth=required',
      'ssl.principal.mapping.rules=RULE:.*CN=([^,]*).*/$1/',
      'sasl.enabled.mechanisms=SCRAM-SHA-256',
      'listener.name.tokens.sasl.enabled.mechanisms=OAUTHBEARER',
      `samsa.sasl.oauthbearer.allowed.urls=${issuer.url}`,
      `sasl.oauthbearer.jwks.endpoint.url=${issuer.url}`,
      'sasl.oauthbearer.expected.issuer=https://us',
      'sasl.oauthbearer.expected.audience=samsa',
      'sasl.oauthbearer.clock.skew.seconds=0',
      'connection.failed.authentication.delay.ms=1',
      'share.coordinator.state.topic.num.partitions=1',
      'share.coordinator.state.topic.replication.factor=1',
      'share.coordinator.state.topic.min.isr=1',
      'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users=User:ANONYMOUS;User:root;User:alice;User:tom;User:slow',
      'samsa.audit.events=log-in,failed-log-in,denied,change',
    ],
    { logger: { info: log, warn: log, error: (line) => void faults.push(line) } },
  )
  for (const name of ['root', 'nobody']) await addUser(name)
  await samsa('topic create secret --config queue.enable=true --config queue.groups=secret.queue')
  const root = new StorageClient(node.portOf('USERS'), undefined, basic('root'))
  const { topics } = await root.call(Storage.describeTopics, { topics: ['secret'] })
  topicId = topics[0]?.topicId ?? ''
  root.close()
}, 120_000)

afterAll(async () => {
  await node?.close()
  await issuer.close()
  expect(faults).toEqual([])
})

async function client(listener: string, options: Partial<ClientOptions>) {
  const connected = await connect({ bootstrap: at(listener), ...options })
  onTestFinished(() => connected.close())
  return connected
}

const as = (user: string) => client('USERS', { user, password: 'pw' })

function raw(metadata: object, port = node.portOf('USERS')): StorageClient {
  const opened = new StorageClient(port, undefined, metadata)
  onTestFinished(() => opened.close())
  return opened
}

/** Any method with one request: the name of the first error in its first response, or NONE. */
async function outcomeOf(caller: StorageClient, method: unknown, request: object): Promise<string> {
  const stream = openBidiStream(caller.client, method as Method<object, never, never, object>)
  stream.write(request)
  const response = once(stream, 'data').finally(() => stream.on('error', () => {}).cancel())
  return await response.then(
    ([first]) => /"name":"([A-Z_]+)"/.exec(JSON.stringify(first))?.[1] ?? 'NONE',
    async () => (await failureOf(response)).failure?.name ?? 'no Failure',
  )
}

it('counts connections, calls and open streams', async () => {
  const metric = async (name: string) => {
    const text = await (await fetch(`http://127.0.0.1:${node.httpPort}/metrics`)).text()
    const line = text.split('\n').find((one) => one.startsWith(`${name} `))
    return Number(line?.slice(name.length) ?? 0)
  }
  const patiently = { timeout: 20_000 }
  await expect.poll(() => metric('samsa_connections'), patiently).toBe(0)
  const stream = openBidiStream(raw(basic('root')).client, Storage.appendStream)
  stream.on('error', () => {})
  await expect.poll(() => metric('samsa_grpc_open_streams'), patiently).toBe(1)
  expect(await metric('samsa_grpc_calls_total{method="AppendStream"}')).toBe(1)
  expect(await metric('samsa_connections')).toBe(1)
  stream.cancel()
  await expect.poll(() => metric('samsa_grpc_open_streams'), patiently).toBe(0)
})

describe('log-ins', () => {
  const tls = { ca }
  it.each([
    ['root', 'Basic', 'TLS', { tls, user: 'root', password: 'pw' }],
    ['tom', 'OAUTHBEARER', 'TOKENS', { tls, token }],
    ['alice', 'EXTERNAL', 'CERTS', { tls: { ca, cert: alice, key: alice } }],
  ])(
    'of %s by %s are audited once, with its changes',
    async (user, mechanism, listener, options) => {
      const connected = await client(listener, options)
      await connected.createTopic(user)
      await connected.createTopic(user)
      const origin = { principal: `User:${user}`, listener, host: '127.0.0.1' }
      expect(audited.filter((line) => line['listener'] === listener)).toMatchObject([
        { event: 'log-in', mechanism, ...origin },
        { event: 'change', api: 'CreateTopic', resource: `TOPIC:${user}`, ...origin },
      ])
    },
  )

  it.each([
    ['TLS', { tls }, 'needs a user and a password'],
    ['TLS', { tls, user: 'root', password: 'wrong' }, 'SASL_AUTHENTICATION_FAILED'],
    ['TLS', { tls, token }, 'OAUTHBEARER'],
    ['TOKENS', { tls, token: () => token({ aud: 'other' }) }, 'SASL_AUTHENTICATION_FAILED'],
    ['TOKENS', { tls, user: 'root', password: 'pw' }, 'tokens only'],
    ['TLS', {}, 'set the option tls'],
    ['TLS', { tls: { ca, servername: '192.0.2.1' } }, 'tls.servername'],
    ['TLS', { tls: true }, 'tls.ca'],
    ['TLS', { tls: { ca, servername: 'other' } }, 'tls.servername'],
    ['USERS', { tls }, 'that the listener has TLS'],
    ['TLS', { tls: { ca: 'ca.pem' } }, 'contents of a PEM file'],
    ['TLS', { tls, user: 'root' }, 'user and password'],
  ])('fail at once on %s, case %#', async (listener, options, text) => {
    const refusal = { retriable: false, message: expect.stringContaining(text) }
    await expect(client(listener, options)).rejects.toMatchObject(refusal)
  })

  it('need a certificate where one is required', async () => {
    await expect(client('CERTS', { tls, requestTimeoutMs: 300 })).rejects.toThrow('NETWORK_EXC')
  })

  it('are not needed for a health check', async () => {
    expect(await raw({}).call(Health.check, {})).toMatchObject({ status: 1 })
    const refusal = await failureOf(raw({}).call(Storage.describeTopics, {}))
    expect(refusal.code).toBe(status.UNAUTHENTICATED)
  })

  it('follow a handshake that agrees on HTTP/2', async () => {
    const port = node.portOf('TLS')
    const socket = connectTls({ host: '127.0.0.1', port, ca, ALPNProtocols: ['h2'] })
    await once(socket, 'secureConnect')
    expect(socket.alpnProtocol).toBe('h2')
    socket.destroy()
  })

  it('are found from the Kafka port, on the listener that fits', async () => {
    const bootstrap = `localhost:${node.port}`
    const connected = await client('', { bootstrap, tls, user: 'root', password: 'pw' })
    await connected.createTopic('found')
    expect(audited.at(-1)).toMatchObject({ resource: 'TOPIC:found', listener: 'TLS' })
  })

  it("have the address of a balancer's PROXY header", async () => {
    const balancer = await startRoundRobin(() => [node.portOf('PROXIED')], textHeader('192.0.2.7'))
    onTestFinished(() => balancer.close())
    await raw(basic('root'), balancer.port).call(Storage.createTopic, { topic: 'proxied' })
    expect(audited.at(-1)).toMatchObject({ resource: 'TOPIC:proxied', host: '192.0.2.7' })
  })
})

describe('rights', () => {
  const topic = 'secret'
  const groupId = 'hidden'
  const append = { topic, records: { records: [{ value: Buffer.from('v') }] } }
  const member = () => ({ groupId, memberId: crypto.randomUUID() })
  const [write, read, describes] = ['Write', 'Read', 'Describe'].map((one) => `${one} topic secret`)
  const target = [{ name: 'delivery.target', value: topic }]
  const queue = topic
  const job = { key: null, value: null, headers: [{ key: 'job-id', value: Buffer.from('1') }] }
  const schedules = [{ name: 'queue.schedules', value: '{"a": {"cron": "@yearly"}}' }]
  /** A method, a request, and the rights that it needs: each of them, and no other. */
  const cases: [{ path: string }, () => object, ...(string | undefined)[]][] = [
    [Storage.append, () => append, write],
    [Storage.append, () => ({ ...append, topic: '', topicId }), write],
    [Storage.appendStream, () => ({ appends: [{ id: 1, append }] }), write],
    [Storage.cancel, () => ({ topic, delayId: 'x' }), write],
    [Storage.initProducer, () => ({}), write],
    [Storage.read, () => ({ topicId }), read],
    [Storage.read, () => ({ topic, group: { groupId } }), read, 'Describe group hidden'],
    [Storage.listOffsets, () => ({ topic, partitions: [{}] }), describes],
    [Storage.describeTopics, () => ({ topics: [topic] }), describes],
    [Storage.createTopic, () => ({ topic: 'new', configs: target }), 'Create topic new', write],
    [Storage.createTopic, () => ({ topic }), describes],
    [
      Storage.createTopic,
      () => ({ topic: 'cron', configs: schedules }),
      'Create topic cron',
      'Write topic cron',
    ],
    [
      Jobs.declareQueue,
      () => ({ queue: 'made' }),
      'Describe topic made',
      'Create topic made',
      'Create topic dlq.made',
      'AlterConfigs group made.queue',
    ],
    [Jobs.declareQueue, () => ({ queue: 'made' }), 'Describe topic made'],
    [Jobs.setLimits, () => ({ queue }), describes],
    [
      Jobs.setLimits,
      () => ({ queue: 'made', limits: { paused: true } }),
      'Describe topic made',
      'AlterConfigs group made.queue',
    ],
    [Jobs.addJobs, () => ({ queue, batch: encodeBatch([job]) }), write],
    [Jobs.cancelJob, () => ({ queue, id: 'none' }), write],
    [Jobs.countJobs, () => ({ queue }), describes, 'Describe group secret.queue'],
    [Jobs.getJobs, () => ({ queue, ids: ['none'] }), read],
    [Jobs.listJobs, () => ({ queue, state: 'waiting', limit: 1 }), read],
    [Jobs.changeJob, () => ({ queue, id: 'none', change: 'remove' }), write],
    [Jobs.readJobEvents, () => ({ queue }), read],
    [Jobs.setSchedule, () => ({ queue, schedule: { name: 'a', cron: '@yearly' } }), write],
    [Jobs.listSchedules, () => ({ queue }), write],
    [Jobs.listSchedules, () => ({ queue }), 'DescribeConfigs topic secret'],
    [Storage.configureGroup, () => ({ groupId }), 'AlterConfigs group hidden'],
    [
      Storage.fetchCommittedOffsets,
      () => ({ groupId, partitions: [{ topic }] }),
      'Describe group hidden',
      describes,
    ],
    [
      Storage.joinConsumerGroup,
      () => ({
        ...member(),
        groupId: 'readers',
        topics: [topic],
        commit: { offsets: [{ topicId }] },
      }),
      'Read group readers',
      read,
    ],
    [
      Storage.joinShareGroup,
      () => ({ ...member(), topics: [topic] }),
      'Read group hidden',
      describes,
    ],
    [
      Storage.work,
      () => ({ ...member(), acknowledgements: [{ topicId }] }),
      'Read group hidden',
      read,
    ],
  ]

  it('are tested for every method of the public services', () => {
    const symbols = descriptors.flatMap((file) => file.symbols)
    const tested = new Set(cases.map(([{ path }]) => path.slice(1).replace('/', '.')))
    const methods = symbols.filter((symbol) => /^samsa\.\w+\.v\d+\.\w+\.\w+$/.test(symbol))
    expect([...tested].sort()).toEqual(methods.sort())
  })

  it.each(cases.map(([method, request, ...rights], index) => ({ method, request, rights, index })))(
    '$method.path needs $rights',
    async ({ method, request, rights, index }) => {
      const user = `user-${index}`
      await addUser(user)
      const outcome = () => outcomeOf(raw(basic(user)), method, request())
      expect(await outcome()).toMatch(/_AUTHORIZATION_FAILED$/)
      const api = method.path.split('/')[2]
      expect(audited.at(-1)).toMatchObject({ event: 'denied', principal: `User:${user}`, api })
      for (const only of rights.length > 1 ? rights : []) {
        await acl('add', user, only ?? '')
        expect(await outcome()).toMatch(/_AUTHORIZATION_FAILED$/)
        await acl('remove --yes', user, only ?? '')
      }
      for (const right of rights) await acl('add', user, right ?? '')
      // The acknowledgement is for a record that the member does not hold.
      await expect.poll(outcome).toBe(method === Storage.work ? 'INVALID_RECORD_STATE' : 'NONE')
    },
  )

  it('hide topics, their names and whether they exist', async () => {
    const nobody = await as('nobody')
    expect((await nobody.describeTopics()).topics).toEqual([])
    const { topics } = await nobody.describeTopics([topic, 'missing'])
    expect(topics.map(({ error }) => error?.code)).toEqual([29, 29])
    const { failure } = await failureOf(raw(basic('nobody')).append({ topicId }))
    expect(failure?.message).toBe(
      `User:nobody needs an ACL that allows WRITE on the topic ${topicId}`,
    )
  })

  it('end open streams when they are removed, or their user', async () => {
    await addUser('brief')
    const rights = ['Read topic work', 'Write topic work', 'Read group brief']
    for (const right of rights) await acl('add', 'brief', right)
    const [root, brief] = [await as('root'), await as('brief')]
    await root.createTopic('work')
    await root.configureGroup('brief', { 'share.auto.offset.reset': 'earliest' })
    const producer = brief.producer()
    const send = () => producer.send({ topic: 'work', value: 'v' })
    await send()
    const waiting = async (records: AsyncIterable<unknown>) => {
      const iterator = records[Symbol.asyncIterator]()
      await iterator.next()
      return { error: iterator.next().catch((error: unknown) => error) }
    }
    const worker = await waiting(brief.worker({ group: 'brief', topics: ['work'] }))
    const reader = await waiting(brief.reader({ topic: 'work' }))
    await acl('remove --yes', 'brief', 'Read group brief')
    expect(await worker.error).toMatchObject({ code: 'GROUP_AUTHORIZATION_FAILED' })
    await acl('remove --yes', 'brief', 'Write topic work')
    await expect(send()).rejects.toMatchObject({ code: 'TOPIC_AUTHORIZATION_FAILED' })
    await acl('remove --yes', 'brief', 'Read topic work')
    expect(await reader.error).toMatchObject({ code: 'TOPIC_AUTHORIZATION_FAILED' })
    await acl('add', 'brief', 'Read topic work')
    const last = await waiting(brief.reader({ topic: 'work' }))
    await samsa('user remove brief --yes')
    expect(await last.error).toMatchObject({ code: 'SASL_AUTHENTICATION_FAILED' })
    await expect(brief.describeTopics()).rejects.toThrow('SASL_AUTHENTICATION_FAILED')
  })

  it('end a stream with its token, unless the client has shown a newer one', async () => {
    const brief = () => token({ exp: Math.floor(Date.now() / 1000) + 3 })
    const options = { tls: { ca }, requestTimeoutMs: 1_000 }
    const renewing = await client('TOKENS', { ...options, token: brief })
    await renewing.createTopic('tokens')
    await renewing.configureGroup('tokens', { 'share.auto.offset.reset': 'earliest' })
    await renewing.producer().send({ topic: 'tokens', value: 'v' })
    for await (const job of renewing.worker({ group: 'tokens', topics: ['tokens'] })) {
      const fixed = await client('TOKENS', { ...options, token: await brief() })
      const reading = collected(fixed.reader({ topic: 'tokens' }))
      await expect(reading).rejects.toMatchObject({ code: 'SASL_AUTHENTICATION_FAILED' })
      // The lock would have ended with its stream.
      await job.acknowledge()
      break
    }
  }, 30_000)
})

describe('the services for nodes', () => {
  const relay = { ...Storage.describeTopics, path: '/samsa.relay.v1.Relay/Call' }
  const identity = { principal: 'User:root', host: '127.0.0.1', listener: 'USERS', clientId: null }
  const relayed = Buffer.from(JSON.stringify({ path: Storage.describeTopics.path, identity }))

  it.each([relay, ...Object.values(Replication)])('lack $path here', async ({ path }) => {
    const { client: root } = raw({ ...basic('root'), 'samsa-relayed-bin': relayed })
    const call = callUnary(root, { ...relay, path }, {}, { timeoutMs: 10_000 })
    expect((await failureOf(call)).code).toBe(status.UNIMPLEMENTED)
  })

  it('cannot be imitated by metadata', async () => {
    const nobody = raw({ ...basic('nobody'), 'samsa-relayed-bin': relayed })
    expect((await nobody.call(Storage.describeTopics, {})).topics).toEqual([])
  })
})

describe('quotas', () => {
  it('delay appends and reads, and refuse topics', async () => {
    await addUser('slow')
    const rates = 'producer_byte_rate=100000 consumer_byte_rate=100000 controller_mutation_rate=0.1'
    await samsa(`quota set --user slow ${rates}`)
    const slow = await as('slow')
    await slow.createTopic('slow', { partitions: 3 })
    const refused = await failureOf(raw(basic('slow')).call(Storage.createTopic, { topic: 'more' }))
    expect(refused.failure?.name).toBe('THROTTLING_QUOTA_EXCEEDED')
    // An account saves up to a second of its rate, so 150 kB take half a second at least.
    const timed = async (work: () => Promise<unknown>) => {
      const beganMs = performance.now()
      await work()
      return performance.now() - beganMs
    }
    const record = { topic: 'slow', partition: 0, value: Buffer.alloc(150_000) }
    expect(await timed(() => slow.producer().send(record))).toBeGreaterThan(450)
    const reader = slow.reader({ topic: 'slow', partitions: [0], until: () => 1 })
    expect(await timed(() => collected(reader))).toBeGreaterThan(450)
  }, 30_000)
})

describe('limits', () => {
  /** Sends these bytes as the body of a call, and keeps it open. */
  async function statusAfter(user: string, path: string, hex: string, ends = false) {
    const session = http2.connect(`http://127.0.0.1:${node.portOf('USERS')}`)
    onTestFinished(() => session.destroy())
    const type = { 'content-type': 'application/grpc', ...basic(user) }
    const stream = session.request({ ':method': 'POST', ':path': path, ...type })
    stream[ends ? 'end' : 'write'](Buffer.from(hex, 'hex'))
    const [headers] = await once(stream, 'response')
    return decodeURI(headers['grpc-message'])
  }

  it.each([
    ['root', Storage.describeTopics.path, '0000100000', false, 'at most 262144'],
    ['root', Storage.append.path, '0010000000', false, 'at most 67108864'],
    ['nobody', Storage.append.path, '0000100000', false, 'has no rights'],
    ['root', Storage.append.path, '0100000001', false, 'cannot be compressed'],
    ['root', Storage.appendStream.path, '00000000020aff', false, 'cannot be read'],
    ['root', Storage.append.path, '000000000500', true, 'ends within a request'],
    ['root', Storage.append.path, '', true, 'has no request'],
  ])('refuse a request of %s to %s that begins with %s', async (user, path, hex, ends, text) => {
    expect(await statusAfter(user, path, hex, ends)).toContain(text)
  })

  it('let large records and many streams through', async () => {
    const root = await as('root')
    await root.createTopic('wide', { partitions: 120 })
    const producer = root.producer()
    const value = Buffer.alloc(900_000, 'large')
    const sent = Array.from({ length: 120 }, (_, partition) =>
      producer.send({ topic: 'wide', partition, value: partition < 5 ? value : 'small' }),
    )
    await Promise.all(sent)
    const seen: Buffer[] = []
    for await (const record of root.reader({ topic: 'wide' })) {
      if (seen.push(record.value ?? Buffer.alloc(0)) === 120) break
    }
    expect(seen.filter((one) => one.equals(value))).toHaveLength(5)
  }, 30_000)

  it('count connections', async () => {
    await raw({}, node.portOf('ONE')).call(Storage.describeTopics, {})
    const second = raw({}, node.portOf('ONE')).call(Storage.describeTopics, {})
    expect((await failureOf(second)).code).toBe(status.UNAVAILABLE)
    expect(audited.at(-1)).toMatchObject({ listener: 'ONE', reason: 'max.connections' })
  })

  it.each([
    ['', 'would serve the gRPC API without a log-in'],
    [',APPS:SASL_PLAINTEXT', 'would take passwords unencrypted'],
  ])('keep a listener beyond loopback from being open by mistake', (security, text) => {
    const lines = [
      'node.id=1',
      'process.roles=broker,controller',
      'listeners=PLAINTEXT://127.0.0.1:9092,APPS://0.0.0.0:9095',
      `listener.security.protocol.map=PLAINTEXT:PLAINTEXT${security}`,
      'samsa.listener.protocol.map=APPS:grpc',
    ]
    expect(() => loadBrokerConfig({ text: lines.join('\n') })).toThrow(text)
  })
})
