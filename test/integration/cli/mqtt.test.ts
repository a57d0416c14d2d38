// `samsa mqtt` and rights by filter, on three nodes with an authorizer.

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pageItemsMax } from '@samsa/broker/features/mqtt/admin/page'
import type { SessionInfo } from '@samsa/kafka-client/mqtt'
import { connectAsync, type IClientOptions } from 'mqtt'
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest'
import { questionOf, runSamsaAt, samsaOutput } from '../../support/cli/run-cli.ts'
import { propertiesText } from '../../support/conformance/server.ts'
import { startThreeNodes, type ThreeNodes } from '../../support/replica/three-nodes.ts'

vi.setConfig({ testTimeout: 180_000, hookTimeout: 180_000 })
const patience = { timeout: 60_000, interval: 200 }
const dir = mkdtempSync(join(tmpdir(), 'samsa-mqtt-'))
const ann = { username: 'ann', password: 'secret' }
let nodes: ThreeNodes

const run = (line: string) => runSamsaAt(nodes.port(1), line.split(' '))
const samsa = (line: string) => samsaOutput(nodes.port(1), line.split(' '))
const json = async (line: string) => JSON.parse(await samsa(`${line} --json`))
const asAnn = (line: string) =>
  runSamsaAt(nodes.portOf(1, 'SASL_PLAINTEXT'), [
    ...line.split(' '),
    '--command-config',
    join(dir, 'ann'),
  ])

async function connect(id: number, options: IClientOptions = {}) {
  const url = `mqtt://127.0.0.1:${nodes.portOf(id, 'MQTT')}`
  const client = await connectAsync(
    url,
    { protocolVersion: 5, reconnectPeriod: 0, ...options },
    false,
  )
  onTestFinished(() => client.endAsync(true))
  return client
}

beforeAll(async () => {
  const configs = [
    'samsa.listener.protocol.map=MQTT:mqtt',
    'samsa.mqtt.anonymous.listeners=MQTT',
    'advertised.listeners=PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:0',
    'listener.security.protocol.map=' +
      'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,MQTT:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT',
    'broker.session.timeout.ms=60000',
    'sasl.enabled.mechanisms=SCRAM-SHA-256',
    'samsa.bootstrap.scram=SCRAM-SHA-256=[name=ann,password=secret]',
    'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users=User:ANONYMOUS',
  ]
  const listeners = ['MQTT://127.0.0.1:0', 'SASL_PLAINTEXT://127.0.0.1:0']
  nodes = await startThreeNodes(configs, () => [], listeners)
  const logIn = {
    'security.protocol': 'SASL_PLAINTEXT',
    'sasl.mechanism': 'SCRAM-SHA-256',
    'sasl.username': ann.username,
    'sasl.password': ann.password,
  }
  writeFileSync(join(dir, 'ann'), propertiesText(logIn), { mode: 0o600 })
  await samsa('acl add --principal User:* --mqtt own/%u/# --operation All')
  await samsa('acl add --principal User:ann --mqtt own/news --operation Read')
})

afterAll(async () => {
  await nodes?.close()
  rmSync(dir, { recursive: true })
})

it('creates nothing by looking at a cluster that does not use MQTT', async () => {
  for (const list of ['clients', 'retained', 'rules'])
    expect(await json(`mqtt ${list}`)).toEqual([])
  expect(await samsa('topic list --internal')).not.toContain('mqtt')
})

it('lists the sessions of all brokers once each, and ends them', async () => {
  const stored = { clean: false, properties: { sessionExpiryInterval: 600 } }
  const away = await connect(1, { clientId: 'c-away', ...stored })
  await away.subscribeAsync('a/#', { qos: 1 })
  await away.endAsync()
  const clean = await connect(2, { clientId: 'c-clean' })
  await clean.subscribeAsync('b/+')
  await connect(3, { clientId: 'c-kept', ...stored, ...ann })
  await expect.poll(() => samsa('mqtt clients c-away'), patience).toContain('offline')
  await clean.publishAsync('a/1', 'x', { qos: 1 })
  await expect
    .poll(() => json('mqtt clients c-'), patience)
    .toMatchObject([
      { clientId: 'c-away', connection: null, queued: 1, expirySeconds: 600 },
      { clientId: 'c-clean', connection: { nodeId: 2 } },
      { clientId: 'c-kept', connection: { nodeId: 3 }, principal: 'User:ann' },
    ])
  expect(await samsa('mqtt subscriptions')).toMatch(/c-away +a\/# +1\nc-clean +b\/\+ +0\n/)

  expect((await asAnn('mqtt clients')).stderr).toContain('DESCRIBE on the cluster')
  expect((await asAnn('mqtt end-session c-away')).stderr).toContain('ALTER on the cluster')
  const told = new Promise((resolve) => clean.once('disconnect', resolve))
  for (const id of ['c-away', 'c-clean', 'c-kept']) await samsa(`mqtt end-session ${id}`)
  expect(await told).toMatchObject({ reasonCode: 0x98 })
  await expect.poll(() => json('mqtt clients c-'), patience).toEqual([])
  expect((await run('mqtt end-session c-away')).stderr).toContain('has no session')
})

it('ends sessions by pattern, user and age, and by the config', async () => {
  const stored = { clean: false, protocolVersion: 4 } as const
  const ids = async () => (await json('mqtt clients e-')).map((one: SessionInfo) => one.clientId)
  for (const clientId of ['e-app-1', 'e-app-2', 'e-lamp']) {
    await (await connect(1, { clientId, ...stored })).endAsync()
  }
  await connect(2, { clientId: 'e-app-3', ...stored })
  await connect(3, { clientId: 'e-phone', ...stored, ...ann })
  const chosen = async (options: string) =>
    (await json(`mqtt end-session --dry-run ${options}`)).chosen
  await expect.poll(() => chosen('--offline-for 1ms'), patience).toHaveLength(3)
  expect(await chosen('--offline-for 1d')).toEqual([])
  expect(await chosen('--match e-*p*-*2')).toEqual(['e-app-2'])
  const question = await questionOf(nodes.port(1), ['mqtt', 'end-session', '--match', 'e-app-*'])
  expect(question).toContain('3 clients (1 connected)')
  const old = await json('mqtt end-session --match e-app-* --offline-for 1ms')
  expect(old).toEqual({ ended: ['e-app-1', 'e-app-2'] })
  expect(await samsa('mqtt end-session --user ann')).toBe('1 session ended\n')
  await expect.poll(ids, patience).toEqual(['e-app-3', 'e-lamp'])
  await samsa('config set --all-brokers samsa.mqtt.session.expiry.ms=1')
  await expect.poll(ids, patience).toEqual(['e-app-3'])
})

it('lists and deletes retained messages, page by page and within the rights', async () => {
  const client = await connect(2)
  const many = Array.from({ length: pageItemsMax + 1 }, (_, at) => `own/bob/${at}`)
  const retain = (name: string) => client.publishAsync(name, '21 °C\u001b', { retain: true })
  for (const name of [...many, 'own/ann/a']) await retain(name)
  await client.publishAsync('own/news', Buffer.of(0xff), { retain: true, qos: 1 })
  const { stdout } = await asAnn('mqtt retained')
  expect(stdout).toMatch(/^NAME.*\nown\/ann\/a .* 21 °C\\u001b\nown\/news .*\(binary\)\n$/)
  expect((await asAnn('mqtt retained own/bob/#')).stderr).toContain('needs Read')
  expect((await asAnn('mqtt delete-retained #')).stderr).toContain("Write on 'own/news'")
  const question = await questionOf(nodes.port(1), ['mqtt', 'delete-retained', '#'])
  expect(question).toContain(`${many.length + 2} retained messages`)
  expect(await json('mqtt delete-retained own/bob/#')).toEqual({ deleted: many.toSorted() })
  expect(await json('mqtt retained')).toMatchObject([{ name: 'own/ann/a' }, { name: 'own/news' }])
})

it('applies a denial to a connection and a subscription that exist', async () => {
  const [device, admin] = [await connect(3, ann), await connect(1)]
  await device.subscribeAsync('own/+/live/#', { qos: 1, nl: true })
  const first = new Promise((resolve) => device.once('message', resolve))
  const publish = () => device.publishAsync('own/ann/live/old', 'x', { qos: 1 })
  await publish()
  await samsa('acl add --principal User:ann --mqtt +/+/live/old --operation All --deny')
  await vi.waitFor(() => expect(publish()).rejects.toThrow('Not authorized'), patience)
  for (const name of ['bob/live/new', 'ann/live/old', 'ann/live/new']) {
    await admin.publishAsync(`own/${name}`, 'x', { qos: 1 })
  }
  expect(await first).toBe('own/ann/live/new')
})

it('shows the figures of all brokers under $SYS, and arrivals once they have a rule', async () => {
  const first = await connect(1)
  await connect(2, { clientId: 'f-kept', clean: false, protocolVersion: 4 })
  const latest = new Map<string, string>()
  first.on('message', (name, payload) => latest.set(name, String(payload)))
  const figure = async (name: string) => {
    await first.subscribeAsync(`$SYS/broker/${name}`)
    return latest.get(`$SYS/broker/${name}`)
  }
  await expect.poll(() => figure('clients/connected'), patience).toBe('2')
  await expect.poll(() => figure('retained messages/count'), patience).toBe('2')
  await expect.poll(() => figure('uptime'), patience).toMatch(/^\d+ seconds$/)
  await expect.poll(() => figure('load/publish/received/1min'), patience).toMatch(/^[1-9]/)
  await expect((await connect(3, ann)).subscribeAsync('$SYS/#')).rejects.toThrow('Not authorized')

  await samsa('mqtt add-rule $SYS/clients/# mqtt')
  await first.subscribeAsync('$SYS/clients/f-new')
  const visit = async () => {
    await (await connect(3, { clientId: 'f-new', ...ann })).endAsync()
    return JSON.parse(latest.get('$SYS/clients/f-new') ?? 'null')
  }
  await expect.poll(visit, patience).toMatchObject({ user: 'ann', host: '127.0.0.1', broker: 3 })
  await samsa('mqtt remove-rule $SYS/clients/#')
})

it('adds, moves and removes rules', async () => {
  await samsa('topic create fleet')
  await samsa('mqtt add-rule s/# fleet --levels 2')
  expect((await run('mqtt add-rule s/alarm mqtt')).stderr).toContain('--position 1')
  await samsa('mqtt add-rule s/alarm mqtt --position 1')
  expect(await samsa('mqtt rules')).toMatch(/1 +s\/alarm +mqtt +all\n +2 +s\/# +fleet +2\n +- +#/)
  const question = (line: string) => questionOf(nodes.port(1), line.split(' '))
  expect(await question('mqtt remove-rule s/#')).toContain('in topic fleet: none at the moment')
  const stored = { clean: false, properties: { sessionExpiryInterval: 600 } }
  const away = await connect(1, { clientId: 'r-away', ...stored })
  await away.subscribeAsync('s/#', { qos: 1 })
  await away.endAsync()
  await expect.poll(() => samsa('mqtt clients r-away'), patience).toContain('offline')
  const sender = await connect(1)
  for (const name of ['s/a', 's/alarm', 's/b']) await sender.publishAsync(name, 'x', { qos: 1 })
  await expect.poll(() => json('mqtt clients r-away'), patience).toMatchObject([{ queued: 3 }])
  for (const line of ['mqtt add-rule s/# mqtt', 'mqtt remove-rule s/#']) {
    expect(await question(line)).toContain('in topic fleet: up to 2 messages of 1 session.')
  }
  expect((await run('mqtt remove-rule s/#')).stderr).toMatch(/warning: .* up to 2 messages/)
  await samsa('mqtt add-rule s/# fleet --levels 2')
  await samsa('mqtt end-session r-away')
  await samsa('mqtt remove-rule s/alarm')
  expect(await json('mqtt rules')).toEqual([{ filter: 's/#', topic: 'fleet', levels: [2] }])
})

it('warns of a rule on a compacted topic', async () => {
  const [topic, warning] = ['latest', 'is compacted']
  await samsa(`topic create ${topic} -c cleanup.policy=compact`)
  expect((await run(`mqtt add-rule ${topic}/# ${topic}`)).stderr).toContain(warning)
  await expect.poll(async () => (await run('mqtt rules')).stderr, patience).toContain(warning)
  await samsa(`mqtt remove-rule ${topic}/#`)
  await expect.poll(async () => (await run('mqtt rules')).stderr, patience).toBe('')
})

it("lets a rule's topic take large messages, unless its limit was chosen", async () => {
  await samsa('topic create photos')
  await samsa('topic create small -c max.message.bytes=1000')
  await samsa('topic create films -c max.message.bytes=20000000')
  expect((await run('mqtt add-rule photos/# photos')).stderr).toContain('=16777216')
  for (const topic of ['small', 'films']) {
    expect((await run(`mqtt add-rule ${topic}/# ${topic}`)).stderr).toBe('')
  }
  const client = await connect(1)
  const publish = (name: string, bytes: number, retain = false) =>
    client.publishAsync(name, Buffer.alloc(bytes), { qos: 1, retain })
  await publish('photos/a', 2e6)
  await expect(publish('small/a', 2e3)).rejects.toMatchObject({ code: 0x97 })
  await expect(publish('films/a', 17e6, true)).rejects.toMatchObject({ code: 0x97 })
  const will = { topic: 'small/a', payload: Buffer.alloc(2e3) }
  await expect(connect(1, { will })).rejects.toMatchObject({ code: 0x95 })
  for (const topic of ['photos', 'small', 'films']) await samsa(`mqtt remove-rule ${topic}/#`)
})

it('names a topic that a rule has lost', async () => {
  await samsa('topic create gone')
  await samsa('mqtt add-rule gone/# gone')
  const client = await connect(1)
  await client.publishAsync('gone/a', 'x', { qos: 1, retain: true })
  expect((await run('mqtt rules')).stderr).toBe('')
  await samsa('topic delete gone')
  await expect
    .poll(async () => (await run('mqtt rules')).stderr, patience)
    .toContain('samsa topic create gone')
  const { stderr } = await run('mqtt delete-retained gone/a')
  expect(stderr).toContain('topic gone does not exist')
  expect(stderr).not.toContain('UNKNOWN_SERVER_ERROR')
})

it('keeps the rules that other commands add or remove at the same moment', async () => {
  const filters = async () =>
    (await json('mqtt rules')).map(({ filter }: { filter: string }) => filter).sort()
  const atOnce = (lines: string[]) => Promise.all(lines.map((line) => samsa(`mqtt ${line}`)))
  const spelled = 'samsa.mqtt.rules=a=mqtt, b/#=mqtt:02'
  await samsaOutput(nodes.port(1), ['config', 'set', '--all-brokers', spelled])
  await expect.poll(filters, patience).toEqual(['a', 'b/#'])
  await atOnce(['add-rule c mqtt', 'add-rule d mqtt', 'remove-rule b/#', 'add-rule e mqtt'])
  await expect.poll(filters, patience).toEqual(['a', 'c', 'd', 'e'])
  await atOnce(['a', 'c', 'd', 'e'].map((filter) => `remove-rule ${filter}`))
  await expect.poll(filters, patience).toEqual([])
})

it.each([
  ['mqtt add-rule a/# absent', 'samsa topic create'],
  ['mqtt add-rule a# mqtt', 'needs a filter'],
  ['mqtt add-rule a/* mqtt', 'no wildcard'],
  ['mqtt remove-rule a/#', 'no rule has'],
  ['topic alter __mqtt_sessions --partitions 9', 'fixed number'],
  ['mqtt end-session', 'either a client id'],
  ['mqtt end-session a --user b', 'either a client id'],
  ['mqtt retained a#', 'a filter such as'],
  ['acl add --principal User:a --operation Read --mqtt dev-%u', 'whole levels'],
  ['acl add --principal User:a --operation Read --mqtt a/ --prefixed', 'end it with /#'],
  ['acl add --principal User:a --operation Read --topic a/#', 'use --mqtt'],
])('%s names the fix', async (line, fix) => {
  expect((await run(line)).stderr).toContain(fix)
})
