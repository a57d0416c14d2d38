// One table of rules, run over every protocol. An exception is a row with its reason. The rule for
// readers that stall is in stalled-readers.test.ts.

import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { catalog } from '@samsa/broker/features/table'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import {
  type Client,
  type Protocol,
  protocols,
  type Stage,
  startStage,
} from '../../../support/rights/protocols.ts'

const bucket = mkdtempSync(join(tmpdir(), 'samsa-rules-'))
const logged: object[] = []
const clients: Client[] = []
const soon = { timeout: 30_000 }
let stage: Stage
let withoutAutoCreation: Stage
let sceneCount = 0

beforeAll(async () => {
  const logger = { info: (line: object) => void logged.push(line) }
  stage = await startStage(['samsa.audit.events=denied,change', `samsa.bucket=${bucket}`], {
    logger,
  })
  withoutAutoCreation = await startStage(['auto.create.topics.enable=false'])
}, 120_000)

afterAll(async () => {
  await Promise.all(clients.map((client) => client.close()))
  for (const one of [stage, withoutAutoCreation]) await one?.node.close()
  rmSync(bucket, { recursive: true })
})

/** A user and a queue of their own, which have the same name. */
async function sceneOf(protocol: Protocol) {
  const name = `case${sceneCount++}x`
  const { samsa, http, addUser, node } = stage
  await addUser(name)
  await http('MANAGEMENT').call(`PUT /api/queues/%2F/${name}`, { durable: true })
  await protocol.expose?.(stage, name)
  const acl = (verb: string, operation: string, resource = `--topic ${name} --prefixed`) =>
    samsa(`acl ${verb} --principal User:${name} --operation ${operation} ${resource}`)
  // Some protocols admit nobody without any right.
  await acl('add', 'Describe')
  await acl('add', 'Read', '--group *')
  return {
    protocol,
    name,
    allow: (operation: string) => acl('add', operation),
    fromSubnet: (operation: string, subnet: string) => acl('add', `${operation} --host ${subnet}`),
    revoke: (operation: string) => acl('remove --yes', operation),
    limit: (quota: string) => samsa(`quota set --user ${name} ${quota}`),
    connect: async (user = name, at = stage) => {
      const client = await protocol.connect(at, user)
      clients.push(client)
      return client
    },
    /** Writes as the administrator until the reader has an outcome: it may subscribe late. */
    feed: async <T>(reading: Promise<T>, value = 'news'): Promise<T> => {
      let isOver = false
      const outcome = reading.finally(() => (isOver = true))
      outcome.catch(() => {})
      const isDone = async () => isOver || !(await http('REST').call(`POST /topics/${name}`, value))
      await vi.waitUntil(isDone, { ...soon, interval: 200 })
      return outcome
    },
    stored: async (topic = name) =>
      (await http('REST').call(`GET /topics/${topic}/records?from=earliest`)).records,
    topics: (at = stage) => at.http('REST').call('GET /topics'),
    inAuditLog: (event: object) => {
      const own = () => logged.filter((line) => Object(line).principal === `User:${name}`)
      return vi.waitFor(() => expect(own()).toContainEqual(expect.objectContaining(event)), soon)
    },
    throttledSeconds: async (type: string) => {
      const page = await (await fetch(`http://127.0.0.1:${node.httpPort}/metrics`)).text()
      const line = `samsa_quota_throttle_seconds\\{type="${type}",user="${name}".*\\} (.*)`
      return Number(new RegExp(line).exec(page)?.[1] ?? 0)
    },
  }
}

type Scene = Awaited<ReturnType<typeof sceneOf>>

interface Rule {
  readonly rule: string
  /** By protocol, the reason why the rule does not apply. */
  readonly exceptions?: Readonly<Record<string, string>>
  readonly check: (scene: Scene) => Promise<unknown>
}

const isReadOnly = { 'the catalog of tables': 'It only tells where the files of tables are.' }
const hasNoRecords = {
  ...isReadOnly,
  'the schema registry': 'It stores schemas, within limits of its own.',
}
const createsNoTopic = { ...hasNoRecords, MQTT: 'Its rules name topics that exist.' }
const declares = 'A queue is declared on purpose, like a topic by CreateTopics.'

/** The time is a lower bound, which a slow machine cannot break. */
async function expectHeldBack(first: () => Promise<unknown>, second: () => Promise<unknown>) {
  const beganMs = performance.now()
  await first()
  const outcome = await second().then(
    () => (performance.now() - beganMs > 1_000 ? 'delayed' : 'served at once'),
    String,
  )
  // Kafka's Metadata has no error for a quota.
  expect(outcome).toMatch(/delayed|is used up|UNKNOWN_TOPIC_OR_PARTITION/)
}

const rules: readonly Rule[] = [
  {
    rule: 'refuses a write without the right, stores nothing, and audits that',
    exceptions: isReadOnly,
    async check({ name, connect, stored, inAuditLog }) {
      await expect((await connect()).write(name, 'no')).rejects.toThrow()
      await inAuditLog({ event: 'denied', operation: 'WRITE' })
      expect(await stored()).toEqual([])
    },
  },
  {
    rule: 'refuses a read without the right, and audits that',
    async check({ protocol, name, connect, revoke, feed, inAuditLog }) {
      const operation = protocol.listener === 'registry' ? 'DESCRIBE' : 'READ'
      if (operation === 'DESCRIBE') await revoke('Describe')
      await expect(feed((await connect()).read(name))).rejects.toThrow()
      await inAuditLog({ event: 'denied', operation })
    },
  },
  {
    rule: 'allows and denies by the subnet of the client',
    exceptions: isReadOnly,
    async check({ name, connect, fromSubnet }) {
      await fromSubnet('Write', '127.0.0.0/8')
      await fromSubnet('Write --deny', '10.0.0.0/8')
      const client = await connect()
      await client.write(name, 'yes')
      await fromSubnet('Write --deny', '127.0.0.0/24')
      await expect(client.write(name, 'no')).rejects.toThrow()
    },
  },
  {
    rule: 'refuses the next write of a connection whose right was revoked',
    exceptions: isReadOnly,
    async check({ name, connect, allow, revoke }) {
      await allow('Write')
      const client = await connect()
      await client.write(name, 'yes')
      await revoke('Write')
      await expect(client.write(name, 'no')).rejects.toThrow()
    },
  },
  {
    rule: 'gives a reader whose right was revoked no later message',
    async check({ name, connect, allow, revoke, feed }) {
      await allow('Read')
      const client = await connect()
      await feed(client.read(name))
      await Promise.all([revoke('Read'), revoke('Describe')])
      const got: unknown[] = []
      const readAll = async () => {
        while (!JSON.stringify(got).includes('secret')) got.push(await client.read(name))
      }
      await expect(feed(readAll(), 'secret')).rejects.toThrow()
    },
  },
  {
    rule: 'creates a topic only with the right, and audits both',
    exceptions: createsNoTopic,
    async check({ name, connect, allow, topics, inAuditLog }) {
      const topic = `${name}-new`
      await allow('Write')
      await expect((await connect()).create(topic)).rejects.toThrow()
      await inAuditLog({ event: 'denied', operation: 'CREATE', resource: `TOPIC:${topic}` })
      expect(await topics()).not.toContain(topic)
      await allow('Create')
      await (await connect()).create(topic)
      await inAuditLog({ event: 'change', resource: `TOPIC:${topic}` })
      expect(await topics()).toContain(topic)
    },
  },
  {
    rule: 'holds a user to producer_byte_rate, also on another connection',
    exceptions: hasNoRecords,
    async check({ name, connect, allow, limit }) {
      await allow('Write')
      await limit('producer_byte_rate=10000')
      const [first, second] = [await connect(), await connect()]
      // A second's worth may have been saved up.
      await expectHeldBack(
        () => first.write(name, 'x'.repeat(25_000)),
        () => second.write(name, 'x'),
      )
    },
  },
  {
    rule: 'charges consumer_byte_rate',
    exceptions: hasNoRecords,
    async check({ name, connect, allow, limit, feed, throttledSeconds }) {
      await allow('Read')
      await limit('consumer_byte_rate=10000')
      await feed((await connect()).read(name), 'x'.repeat(25_000))
      await vi.waitUntil(async () => (await throttledSeconds('Fetch')) > 0, soon)
    },
  },
  {
    rule: 'holds a user to controller_mutation_rate, also on another connection',
    exceptions: createsNoTopic,
    async check({ name, connect, allow, limit }) {
      await allow('All')
      // Eleven seconds' worth are granted, so one partition leaves a debt of 1.5 s.
      await limit('controller_mutation_rate=0.08')
      const [first, second] = [await connect(), await connect()]
      await expectHeldBack(
        () => first.create(`${name}-1`),
        () => second.create(`${name}-2`),
      )
    },
  },
  {
    rule: 'lets not even a super user write to an internal topic',
    exceptions: hasNoRecords,
    async check({ protocol, connect, stored }) {
      const topic = '__mqtt_retained'
      await (await protocols.find(({ name }) => name === 'MQTT')?.connect(stage, 'root'))?.close()
      const write = async () => {
        await protocol.expose?.(stage, topic)
        await (await connect('root')).write(topic, 'forged')
      }
      await expect(write()).rejects.toThrow()
      expect(JSON.stringify(await stored(topic))).not.toContain('forged')
    },
  },
  {
    rule: 'creates nothing by a first use with auto.create.topics.enable=false',
    exceptions: {
      ...createsNoTopic,
      AMQP: declares,
      STOMP: `${declares} The destination /queue/NAME is STOMP's declaration.`,
      "RabbitMQ's management API": declares,
    },
    async check({ name, connect, topics }) {
      await expect((await connect('root', withoutAutoCreation)).create(name)).rejects.toThrow()
      expect(await topics(withoutAutoCreation)).not.toContain(name)
    },
  },
  {
    rule: "lets nobody pass a message off as another user's",
    exceptions: hasNoRecords,
    async check({ name, connect, allow }) {
      await allow('Write')
      await (await connect()).write(name, 'forged', { 'amqp.user-id': 'root' }).catch(() => {})
      await (await connect()).write(name, 'own', { 'amqp.user-id': name })
      const get = { count: 9, ackmode: 'ack_requeue_true', encoding: 'auto' }
      const got = await stage.http('MANAGEMENT').call(`POST /api/queues/%2F/${name}/get`, get)
      expect(got.at(-1).payload).toBe('own')
      expect(got).not.toContainEqual(
        expect.objectContaining({ properties: expect.objectContaining({ user_id: 'root' }) }),
      )
    },
  },
]

it('has a client for every kind of listener, and no exception for an unknown one', () => {
  const served = ['kafka', ...catalog.listenerProtocols.map(({ protocol }) => protocol)]
  expect(new Set(protocols.map(({ listener }) => listener))).toEqual(new Set(served))
  const excepted = rules.flatMap(({ exceptions = {} }) => Object.keys(exceptions))
  expect(protocols.map(({ name }) => name)).toEqual(expect.arrayContaining(excepted))
})

describe.each(rules)('$rule', ({ check, exceptions = {} }) => {
  const bound = protocols.filter(({ name }) => !(name in exceptions))
  it.concurrent.each(bound)('$name', { timeout: 90_000 }, async (protocol) => {
    await check(await sceneOf(protocol))
  })
})
