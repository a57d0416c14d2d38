// `startSamsa` with clients of other projects: addresses, options, failover, and what is left when
// a start fails or the test's process dies. test/conformance/packages uses it from the tarball.

import { once } from 'node:events'
import { existsSync, readdirSync } from 'node:fs'
import { connect } from '@samsa/client/client'
import amqp from 'amqplib'
import { Kafka, type KafkaConfig, logLevel, Partitioners } from 'kafkajs'
import { connectAsync } from 'mqtt'
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import { type Samsa, startSamsa } from '../../../../cli/testing/testing.ts'
import { samsaOutput } from '../../../support/cli/run-cli.ts'
import { watchLeftovers } from '../../../support/cli/test-clusters.ts'
import { exitOf, run, start } from '../../../support/conformance/processes.ts'

const leftovers = watchLeftovers()
const poll = { timeout: 60_000 }

const kafkaOf = ({ brokers }: { brokers: string[] }, more: Partial<KafkaConfig> = {}) =>
  new Kafka({ brokers, logLevel: logLevel.NOTHING, ...more })

async function send(kafka: Kafka, topic: string, partition = 0): Promise<string | undefined> {
  const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner })
  try {
    await producer.connect()
    return (await producer.send({ topic, messages: [{ value: 'v', partition }] }))[0]?.baseOffset
  } finally {
    await producer.disconnect()
  }
}

async function adminOf(kafka: Kafka) {
  const admin = kafka.admin()
  await admin.connect()
  onTestFinished(() => admin.disconnect())
  return admin
}

it('starts a node from a few files, because each file adds to the wait', async () => {
  const before = process.env['NODE_DEBUG']
  vi.stubEnv('NODE_DEBUG', 'esm')
  onTestFinished(() => void vi.stubEnv('NODE_DEBUG', before))
  const lines: string[] = []
  const samsa = await startSamsa({ topics: ['one'], log: (line) => lines.push(line) })
  await samsa.stop()
  const files = new Set(lines.join('\n').match(/(?<=file:\S+\/builds\/\S+\/)[\w.-]+\.js/g))
  expect(files).toContain('node.second.js')
  expect(files.size).toBeLessThan(40)
  // The first start in a checkout builds it.
}, 180_000)

describe('a single node, started under fake timers', () => {
  const lines: string[] = []
  let samsa: Samsa
  beforeAll(async () => {
    vi.useFakeTimers()
    samsa = await startSamsa({
      topics: ['plain', { name: 'wide', partitions: 4, configs: { 'retention.ms': '2d' } }],
      configs: { 'num.partitions': 2, 'auto.create.topics.enable': false },
      bucket: true,
      log: (line) => lines.push(line),
    }).finally(() => vi.useRealTimers())
  })
  afterAll(() => samsa.stop())

  it('has its topics and configs, and passes on its log', async () => {
    const admin = await adminOf(kafkaOf(samsa))
    const { topics } = await admin.fetchTopicMetadata({ topics: ['plain', 'wide'] })
    const counts = topics.map(({ name, partitions }) => [name, partitions.length])
    expect(Object.fromEntries(counts)).toEqual({ plain: 2, wide: 4 })
    const resources = [{ type: 2, name: 'wide', configNames: ['retention.ms'] }]
    const described = await admin.describeConfigs({ resources, includeSynonyms: false })
    expect(described.resources[0]?.configEntries[0]?.configValue).toBe('172800000')
    expect(lines).toContainEqual(expect.stringMatching(/^node-1 \| samsa ready/))
  })

  it('serves each protocol at its address', async () => {
    expect(await send(kafkaOf(samsa), 'plain')).toBe('0')
    const client = await connect({ bootstrap: samsa.grpcServers })
    expect((await client.listOffsets('plain', 'latest'))[0]?.offset).toBe(1)
    await client.close()
    await (await amqp.connect(samsa.amqpUrl)).close()
    await (await connectAsync(samsa.mqttUrl, {}, false)).endAsync()
    expect(await (await fetch(`${samsa.registryUrl}/subjects`)).json()).toEqual([])
    expect(await (await fetch(samsa.metricsUrl)).text()).toContain('samsa_')
    const listeners = lines.find((line) => line.includes('samsa ready'))
    for (const name of ['management', 'stomp', 'rest'] as const) {
      expect(listeners).toContain(`${name.toUpperCase()}://${new URL(samsa[`${name}Url`]).host}`)
    }
  })

  it('writes backups to its temporary bucket', async () => {
    await samsaOutput(Number(samsa.bootstrapServers.split(':')[1]), ['backup', 'now'])
    await expect.poll(() => readdirSync(samsa.bucket ?? ''), poll).not.toEqual([])
  })

  it('leaves nothing after its stop, and cannot be started again', async () => {
    expect(await leftovers()).not.toEqual([])
    await samsa[Symbol.asyncDispose]()
    expect(await leftovers()).toEqual([])
    await expect(samsa.node(1).start()).rejects.toThrow('its cluster has been stopped')
  })
})

describe('three nodes with users', () => {
  const password = 'a, "b"]=\\ ${c} ü'
  let samsa: Samsa
  beforeAll(async () => {
    const acls = [{ topic: 'own.', prefixed: true, operations: ['Write'] }] as const
    samsa = await startSamsa({
      nodes: 3,
      topics: [{ name: 'own.orders', partitions: 3 }, 'other'],
      users: [
        { name: 'root', password },
        { name: 'shop', password: 'pw', acls },
      ],
    })
  })
  afterAll(() => samsa.stop())
  const root = { sasl: { mechanism: 'scram-sha-512', username: 'root', password } } as const
  const shop = { sasl: { mechanism: 'scram-sha-256', username: 'shop', password: 'pw' } } as const

  it('know the users and their ACLs on every node at once', async () => {
    const strict = { ...shop, retry: { retries: 0 } }
    for (const node of samsa.nodes.toReversed()) {
      await expect(send(kafkaOf(node, strict), 'other')).rejects.toThrow(/authoriz/)
    }
    expect(await send(kafkaOf(samsa, shop), 'own.orders')).toBe('0')
    expect(await send(kafkaOf(samsa, root), 'other')).toBe('0')
  })

  it('require a log-in for every protocol', async () => {
    await expect(send(kafkaOf(samsa, { retry: { retries: 0 } }), 'other')).rejects.toThrow()
    await expect(amqp.connect(samsa.amqpUrl)).rejects.toThrow('ACCESS_REFUSED')
    await (await amqp.connect(samsa.amqpUrl.replace('//', '//shop:pw@'))).close()
    await expect(connectAsync(samsa.mqttUrl, {}, false)).rejects.toThrow('Not authorized')
    const logIn = { username: 'shop', password: 'pw' }
    await (await connectAsync(samsa.node(3).mqttUrl, logIn, false)).endAsync()
    const subjects = `${samsa.registryUrl}/subjects`
    expect((await fetch(subjects)).status).toBe(401)
    const headers = { authorization: `Basic ${btoa('shop:pw')}` }
    expect((await fetch(subjects, { headers })).status).toBe(200)
  })

  it('let the users in by gRPC, with their ACLs', async () => {
    const bootstrap = samsa.node(3).grpcServers
    await expect(connect({ bootstrap })).rejects.toThrow('SASL_AUTHENTICATION_FAILED')
    const client = await connect({ bootstrap, user: 'shop', password: 'pw' })
    onTestFinished(() => client.close())
    const producer = client.producer()
    for (const partition of [1, 2]) {
      const sent = await producer.send({ topic: 'own.orders', partition, value: 'v' })
      expect(sent.offset).toBe(0)
    }
    await expect(producer.send({ topic: 'other', value: 'v' })).rejects.toThrow(/AUTHORIZATION/)
  })

  it('go on without a killed node, which comes back at its address with its data', async () => {
    const kafka = kafkaOf(samsa, { ...root, retry: { retries: 20, maxRetryTime: 500 } })
    const node = samsa.node(2)
    const { pid } = node
    await node.kill()
    expect(node.pid).toBeNull()
    expect(() => process.kill(pid ?? 0, 0)).toThrow('ESRCH')
    for (const partition of [0, 1, 2]) await send(kafka, 'own.orders', partition)
    await Promise.all([node.start(), node.start()])
    const admin = await adminOf(kafkaOf(node, root))
    const inSync = async () => {
      const { topics } = await admin.fetchTopicMetadata({ topics: ['own.orders'] })
      return topics[0]?.partitions.map(({ isr }) => isr.length)
    }
    await expect.poll(inSync, poll).toEqual([3, 3, 3])
    await samsa.node(1).stop()
    expect(Number(await send(kafka, 'other'))).toBe(1)
    expect(() => samsa.node(4)).toThrow('there is no node 4: the ids are 1, 2, 3')
  })
})

describe('a start that fails', () => {
  it.each([
    [{ configs: { 'num.partition': 2 } }, /node 1 did not start.*configs: .*num\.partition\b/],
    [{ configs: { listeners: 'PLAINTEXT://127.0.0.1:0' } }, "configs['listeners'] cannot be set"],
    [{ topics: [{ name: 'a', replicationFactor: 2 }] }, 'topic a: INVALID_REPLICATION_FACTOR'],
    [{ nodes: 2, startTimeoutMs: 1 }, 'did not start within 1 ms'],
    [{ nodes: 1.5 }, 'startSamsa: nodes must be a whole number'],
  ])('with %j says why, and leaves nothing', async (options, reason) => {
    await expect(startSamsa(options)).rejects.toThrow(reason)
    expect(await leftovers()).toEqual([])
  })
})

describe("a test's process", () => {
  const program = (body: string) => [
    '--input-type=module',
    '--eval',
    `import { startSamsa } from './cli/testing/testing.ts'\n${body}`,
  ]

  it('ends without a word although it has not stopped its clusters', async () => {
    const body = `const all = await Promise.all([startSamsa(), startSamsa()])
      await all[0].node(1).kill()
      console.log(new Set(all.map((one) => one.bootstrapServers)).size)`
    expect((await run(process.execPath, program(body))).text).toBe('2\n')
    await expect.poll(leftovers, poll).toEqual([])
  })

  it('leaves nothing when its whole group gets kill -9, although a node is frozen', async () => {
    const body = `const samsa = await startSamsa()
      process.kill(samsa.node(1).pid, 'SIGSTOP')
      console.log(samsa.dataDir)
      process.stdin.resume()`
    const child = start('setsid', [process.execPath, ...program(body)])
    const [printed] = await once(child.stdout as NodeJS.ReadableStream, 'data')
    expect(existsSync(String(printed).trim())).toBe(true)
    process.kill(-Number(child.pid), 'SIGKILL')
    await exitOf(child)
    await expect.poll(leftovers, poll).toEqual([])
  })

  it('leaves nothing when it is killed during the start', async () => {
    const child = start(process.execPath, program('await startSamsa({ nodes: 2 })'))
    const isNode = expect.stringContaining('node-2/server.properties')
    await expect.poll(leftovers, { ...poll, interval: 10 }).toContainEqual(isNode)
    child.kill('SIGKILL')
    await expect.poll(leftovers, poll).toEqual([])
  })
})
