// What a newcomer does with @samsa/client: sets up a queue, and makes the usual mistakes. Each
// mistake gets an error or a warning that names the fix.

import { connect, type SamsaClient } from '@samsa/client/client'
import type { RecordToSend } from '@samsa/client/producer'
import type { ReceivedRecord } from '@samsa/client/reader'
import type { SamsaWarning } from '@samsa/client/warnings'
import type { WorkerOptions } from '@samsa/client/worker'
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished } from 'vitest'
import { runSamsa } from '../../support/cli/run-cli.ts'
import { freePort } from '../../support/conformance/ports.ts'
import { run } from '../../support/conformance/processes.ts'
import { checkout, codeBlocksOf } from '../../support/docs/code-blocks.ts'
import { startTestNode, type TestNode } from '../../support/node.ts'

let node: TestNode
let client: SamsaClient
const warnings: SamsaWarning[] = []
const logged: string[] = []
const grpc = 'samsa.grpc.listener=127.0.0.1:0'

beforeAll(async () => {
  const configs = [
    grpc,
    'auto.create.topics.enable=true',
    'samsa.audit.events=change',
    'share.coordinator.state.topic.replication.factor=1',
    'share.coordinator.state.topic.min.isr=1',
    'share.coordinator.state.topic.num.partitions=2',
  ]
  const log = (...line: unknown[]) => void logged.push(JSON.stringify(line))
  node = await startTestNode(configs, { logger: { info: log, warn: log } })
  const onWarning = (warning: SamsaWarning) => void warnings.push(warning)
  client = await connect({ bootstrap: `127.0.0.1:${node.grpcPort}`, onWarning })
})
afterAll(async () => {
  await client?.close()
  await node?.close()
})
beforeEach(() => void warnings.splice(0))

async function otherNode(configs: readonly string[]): Promise<TestNode> {
  const other = await startTestNode([grpc, ...configs])
  onTestFinished(() => other.close())
  return other
}

async function firstJob(group: string, topic: string): Promise<string | undefined> {
  for await (const job of client.worker({ group, topics: [topic] })) {
    await job.acknowledge()
    return job.value?.toString()
  }
  return undefined
}

const samsa = (command: string) =>
  runSamsa([...command.split(' '), '--bootstrap-server', `127.0.0.1:${node.port}`])

it("the README's first program does its job, without warnings", async () => {
  const text = codeBlocksOf('client/README.md')[0]?.text ?? ''
  const program = text.replace('localhost:19092', `127.0.0.1:${node.grpcPort}`)
  const args = ['--input-type=module', '--eval', program]
  const { stdout, stderr } = await run(process.execPath, args, { cwd: checkout })
  expect(stdout.toString()).toBe('sending {"to":"customer-17"}\n')
  expect(stderr).not.toContain('SAMSA_')
})

describe('records from JavaScript', () => {
  it('have numbers and booleans in headers as text, and any Uint8Array as bytes', async () => {
    const headers = { n: 5000, big: 7n, flag: true, missing: undefined }
    const value = new TextEncoder().encode('-abc-').subarray(1, 4)
    await client.producer().send({ topic: 'typed', value, headers })
    const read: ReceivedRecord[] = []
    for await (const record of client.reader({ topic: 'typed', until: () => 1 })) read.push(record)
    expect(read[0]?.value?.toString()).toBe('abc')
    const texts = read[0]?.headers.map((header) => `${header.key}=${String(header.value)}`)
    expect(texts).toEqual(['n=5000', 'big=7', 'flag=true'])
  })

  it.each([
    [{ value: { total: 12 } }, 'JSON.stringify'],
    [{ value: undefined }, 'value must be'],
    [{ key: 17 }, 'key must be'],
    [{ headers: { h: {} } }, 'the header h must be'],
    [{ headers: { 'x-delay-ms': Number.NaN } }, 'x-delay-ms is NaN'],
    [{ headers: [{ key: 'h', value: 'v' }] }, 'headers must be an object'],
    [{ headers: new Map([['h', 'v']]) }, 'headers must be an object'],
    [{ timestampMs: 'today' }, 'timestampMs'],
    [{ partition: '0' }, 'partition'],
    [{ topic: undefined }, 'topic'],
  ])('fail alone if they are invalid: %o', async (change, text) => {
    const producer = client.producer()
    const valid = { topic: 'mixed', value: 'fine' }
    const invalid = { ...valid, ...change } as unknown as RecordToSend
    const sent = await Promise.allSettled([valid, invalid, valid].map((one) => producer.send(one)))
    const reason = {
      code: 'INVALID_RECORD',
      isAmbiguous: false,
      message: expect.stringContaining(text),
    }
    expect(sent).toMatchObject([{ status: 'fulfilled' }, { reason }, { status: 'fulfilled' }])
    await producer.close()
  })
})

describe('connect', () => {
  it("finds the gRPC port from a broker's Kafka port", async () => {
    const other = await connect({ bootstrap: `127.0.0.1:${node.port}` })
    onTestFinished(() => other.close())
    expect(await other.producer().send({ topic: 'found', value: 'x' })).toMatchObject({ offset: 0 })
  })

  it('says at once how to enable the API, given the Kafka port of a broker without it', async () => {
    const other = await startTestNode()
    onTestFinished(() => other.close())
    await expect(connect({ bootstrap: `127.0.0.1:${other.port}` })).rejects.toMatchObject({
      retriable: false,
      message: expect.stringMatching(/is a port of the Kafka protocol.*NAME:grpc/),
    })
  })

  it('says at once that a port of HTTP/1 is the wrong one', async () => {
    await expect(connect({ bootstrap: `127.0.0.1:${node.httpPort}` })).rejects.toMatchObject({
      retriable: false,
      message: expect.stringMatching(/speaks only HTTP\/1.*protocol grpc/),
    })
  })

  it('uses a good address that follows a Kafka port', async () => {
    const other = await connect({
      bootstrap: [node.port, node.grpcPort].map((port) => `127.0.0.1:${port}`),
    })
    await other.close()
  })

  it('says which port it needs if nothing listens', async () => {
    const options = { bootstrap: `127.0.0.1:${await freePort()}`, requestTimeoutMs: 300 }
    await expect(connect(options)).rejects.toThrow('samsa.grpc.listener')
  })

  it('says what to use on a cluster with an authorizer', async () => {
    const { grpcPort } = await otherNode([
      'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users=User:ANONYMOUS',
    ])
    await expect(connect({ bootstrap: `127.0.0.1:${grpcPort}` })).rejects.toMatchObject({
      code: 'UNSUPPORTED_VERSION',
      message: expect.stringMatching(/log-ins or authorizer\.class\.name.*NAME:grpc/),
    })
  })
})

describe('createTopic and configureGroup', () => {
  it('set up a queue whose first worker gets earlier jobs, and are audited', async () => {
    const options = { partitions: 2, configs: { 'queue.enable': true } }
    expect(await client.createTopic('jobs', options)).toBe(true)
    expect(await client.createTopic('jobs', { partitions: 5 })).toBe(false)
    expect((await client.describeTopics(['jobs'])).topics[0]?.partitions).toHaveLength(2)
    await client.configureGroup('workers', { 'share.auto.offset.reset': 'earliest' })
    await client.producer().send({ topic: 'jobs', value: 'early', headers: { 'x-delay-ms': 1 } })
    expect(await firstJob('workers', 'jobs')).toBe('early')
    expect(warnings).toEqual([])
    expect(logged.join()).toMatch(/TOPIC:jobs.*created: [^"]* queue\.enable=true/)
    expect(logged.join()).toMatch(/GROUP:workers.*share\.auto\.offset\.reset=earliest/)
  })

  it('keep the configs that are not named, and remove those that are null', async () => {
    await client.configureGroup('g', {
      'share.delivery.count.limit': 3,
      'share.delivery.order': 'key',
    })
    await client.configureGroup('g', { 'share.delivery.order': null })
    const { stdout } = await samsa('config get --group g')
    expect(stdout).toMatch(/share\.delivery\.count\.limit\W+3/)
    expect(stdout).not.toMatch(/share\.delivery\.order\W+key/)
  })

  it.each([
    ['INVALID_TOPIC_EXCEPTION', () => client.createTopic('no spaces')],
    ['INVALID_TOPIC_EXCEPTION', () => client.createTopic('__transaction_state')],
    ['INVALID_TOPIC_EXCEPTION', () => client.producer().send({ topic: 'a b', value: '' })],
    ['INVALID_REQUEST', () => client.createTopic('t', { partitions: 1.5 })],
    ['INVALID_REPLICATION_FACTOR', () => client.createTopic('t', { replicationFactor: 3 })],
    ['INVALID_CONFIG', () => client.createTopic('t', { configs: { unknown: 'x' } })],
    ['INVALID_CONFIG', () => client.configureGroup('g', { 'share.delivery.count.limit': 'x' })],
    ['INVALID_GROUP_ID', () => client.configureGroup('', {})],
  ])('refuse bad input with %s', async (code, request) => {
    await expect(request()).rejects.toMatchObject({ code })
  })
})

describe('a send to a missing topic', () => {
  it.each([
    { allows: false, autoCreateTopics: true },
    { allows: true, autoCreateTopics: false },
  ])('creates it only if broker and producer agree: %o', async ({ allows, autoCreateTopics }) => {
    const { grpcPort } = await otherNode([`auto.create.topics.enable=${allows}`])
    const other = await connect({ bootstrap: `127.0.0.1:${grpcPort}` })
    onTestFinished(() => other.close())
    const sent = other.producer({ autoCreateTopics }).send({ topic: 'missing', value: 'x' })
    await expect(sent).rejects.toThrow(/UNKNOWN_TOPIC_OR_PARTITION.*samsa topic create missing/)
  })
})

describe('warnings', () => {
  it('report once that a topic ignores delays', async () => {
    const producer = client.producer()
    await producer.send({ topic: 'plain', value: 'now' })
    expect(warnings).toEqual([])
    const delayed = { topic: 'plain', value: 'later', headers: { 'X-Delay-Ms': 5000 } }
    await Promise.all([producer.send(delayed), producer.send(delayed)])
    const message = expect.stringContaining('queue.enable=true --topic plain')
    expect(warnings).toEqual([{ code: 'SAMSA_DELAY_IGNORED', message }])
  })

  it('report that a new group skips earlier jobs, with a command that delivers them', async () => {
    await client.producer().send({ topic: 'backlog', value: 'early' })
    const worker = client.worker({ group: 'late', topics: ['backlog'] })
    const next = worker[Symbol.asyncIterator]().next()
    await expect.poll(() => warnings, { timeout: 30_000 }).toHaveLength(1)
    await worker.close()
    await next
    const [warning] = warnings.splice(0)
    expect(warning?.code).toBe('SAMSA_RECORDS_SKIPPED')
    const command = `${/samsa (group reset .*? earliest)/.exec(warning?.message ?? '')?.[1]} --yes`
    // The group refuses a reset until the worker has left it.
    await expect.poll(async () => (await samsa(command)).code, { timeout: 30_000 }).toBe(0)
    expect(await firstJob('late', 'backlog')).toBe('early')
    expect(warnings).toEqual([])
  })
})

it('a worker refuses one topic in place of a list', () => {
  const options = { group: 'g', topics: 'jobs' } as unknown as WorkerOptions
  expect(() => client.worker(options)).toThrow('a list of topics')
})
