// Client quotas on a real node: set, described and enforced, as seen in responses and metrics.

import { errorCodes, type KafkaErrorName } from '@samsa/proto/kafka/errors'
import { zeroUuid } from '@samsa/proto/wire/types'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { keylessBatch } from '../../support/batches.ts'
import { sendProduce } from '../../support/conformance/raw-produce.ts'
import { KafkaClient } from '../../support/kafka-client.ts'
import { startTestNode, type TestNode } from '../../support/node.ts'

let node: TestNode
let admin: KafkaClient
const clients: KafkaClient[] = []
const topic = 'held'
const code = (name: KafkaErrorName) => errorCodes[name]

type Names = Readonly<Record<string, string | null>>

async function alter(names: Names, values: Readonly<Record<string, number | null>>) {
  const entity = Object.entries(names).map(([entityType, entityName]) => {
    return { entityType, entityName }
  })
  const ops = Object.entries(values).map(([key, value]) => {
    return { key, value: value ?? 0, remove: value === null }
  })
  const request = { entries: [{ entity, ops }], validateOnly: false }
  const { entries } = await admin.send('alterClientQuotas', 1, request)
  expect(entries[0]?.errorMessage).toBeNull()
}

async function connect(clientId: string): Promise<KafkaClient> {
  const client = await KafkaClient.connect({ port: node.port, clientId })
  clients.push(client)
  return client
}

const batch = (bytes: number) => keylessBatch([Buffer.alloc(bytes)])

const produce = (client: KafkaClient, bytes: number) =>
  sendProduce(client, { topic, records: batch(bytes), acks: 1, timeoutMs: 5_000 })

function fetch(client: KafkaClient) {
  return client.send('fetch', 12, {
    maxWaitMs: 0,
    minBytes: 1,
    maxBytes: 1 << 20,
    topics: [{ topic, partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1 << 20 }] }],
    sessionEpoch: -1,
  })
}

/** The throttle time plus the request's duration: quota that accrues meanwhile shortens it. */
async function owedMs(send: () => Promise<{ readonly throttleTimeMs: number }>): Promise<number> {
  const startedAtMs = performance.now()
  const { throttleTimeMs } = await send()
  return throttleTimeMs + performance.now() - startedAtMs
}

const newTopic = (name: string, numPartitions: number) => {
  return { name, numPartitions, replicationFactor: 1, assignments: [], configs: [] }
}
const create = (client: KafkaClient, version: number, ...topics: ReturnType<typeof newTopic>[]) =>
  client.send('createTopics', version, { topics, timeoutMs: 5_000, validateOnly: false })

beforeAll(async () => {
  node = await startTestNode()
  admin = await connect('admin')
  await create(admin, 7, newTopic(topic, 1))
})
afterAll(async () => {
  for (const client of clients) await client.close()
  await node.close()
})

describe('byte quotas', () => {
  it('respond first, then throttle only the client that exceeded them', async () => {
    await alter({ 'client-id': 'slow' }, { producer_byte_rate: 10_000 })
    const [slow, free] = [await connect('slow'), await connect('free')]
    const startedAtMs = performance.now()
    const first = await produce(slow, 8_000)
    expect(first.responses[0]?.partitionResponses[0]?.errorCode).toBe(0)
    // Quota that accrued while the request was processed shortens the throttle time.
    expect(first.throttleTimeMs + performance.now() - startedAtMs).toBeGreaterThan(300)
    expect(first.throttleTimeMs).toBeLessThanOrEqual(850)
    expect((await produce(free, 8_000)).throttleTimeMs).toBe(0)
    expect((await produce(slow, 1)).throttleTimeMs).toBeLessThan(100)
    expect(performance.now() - startedAtMs).toBeGreaterThan(first.throttleTimeMs - 1)
  })

  it('are the same for a hundred connections as for one', async () => {
    const rate = 1_000_000
    await alter({ 'client-id': 'crowd' }, { producer_byte_rate: rate })
    const crowd = await Promise.all(Array.from({ length: 100 }, () => connect('crowd')))
    const startedAtMs = performance.now()
    const endMs = startedAtMs + 4_000
    let bytes = 0
    const run = async (client: KafkaClient) => {
      while (performance.now() < endMs) {
        const { responses } = await produce(client, 20_000)
        expect(responses[0]?.partitionResponses[0]?.errorCode).toBe(0)
        bytes += 20_000
      }
    }
    await Promise.all(crowd.map(run))
    const seconds = (performance.now() - startedAtMs) / 1000
    // As for one connection: a second of quota may be saved up, and the last requests are throttled
    // only afterwards.
    expect(bytes / rate).toBeLessThan(seconds + 3)
  }, 30_000)

  it('limit the size of a fetch response, and charge the bytes returned', async () => {
    await produce(await connect('free'), 30_000)
    await alter({ user: 'ANONYMOUS', 'client-id': 'reader' }, { consumer_byte_rate: 10_000 })
    const reader = await connect('reader')
    const startedAtMs = performance.now()
    const fetched = await fetch(reader)
    const tookMs = performance.now() - startedAtMs
    const bytes = fetched.responses[0]?.partitions[0]?.records?.length ?? 0
    // The first batch is returned whole, but no second one that exceeds a second of quota.
    expect(bytes).toBeGreaterThan(8_000)
    expect(bytes).toBeLessThan(12_000)
    // Quota that accrued between the read and the response shortens the throttle time.
    expect(fetched.throttleTimeMs + tookMs).toBeGreaterThan(bytes / 10 - 300)
  })

  it('end at once when they are removed', async () => {
    await alter({ 'client-id': 'brief' }, { producer_byte_rate: 10_000 })
    const brief = await connect('brief')
    expect(await owedMs(() => produce(brief, 5_000))).toBeGreaterThan(490)
    await alter({ 'client-id': 'brief' }, { producer_byte_rate: null })
    expect((await produce(brief, 5_000)).throttleTimeMs).toBe(0)
  })

  it('throttle a producer with acks=0', async () => {
    await alter({ 'client-id': 'mute' }, { producer_byte_rate: 10_000 })
    const mute = await connect('mute')
    const startedAtMs = performance.now()
    const unanswered = mute.send('produce', 9, {
      acks: 0,
      timeoutMs: 5_000,
      topicData: [{ name: topic, partitionData: [{ index: 0, records: batch(3_000) }] }],
    })
    unanswered.catch(() => undefined)
    await mute.send('apiVersions', 3, { clientSoftwareName: 't', clientSoftwareVersion: '1' })
    expect(performance.now() - startedAtMs).toBeGreaterThan(290)
  })

  it('appear in the metrics', async () => {
    const text = await (await globalThis.fetch(`http://127.0.0.1:${node.httpPort}/metrics`)).text()
    expect(text).toMatch(/samsa_quota_throttled_responses_total\{type="Produce"\} [1-9]/)
    expect(text).toContain('samsa_quota_limit{type="Produce",user="",client_id="slow"} 10000')
    expect(text).toContain(
      'samsa_quota_limit{type="Fetch",user="ANONYMOUS",client_id="reader"} 10000',
    )
  })
})

describe('request_percentage (KIP-124)', () => {
  it('charges the whole time of a request that spans several event loop turns', async () => {
    await alter({ 'client-id': 'curious' }, { request_percentage: 1 })
    const resources = Array.from({ length: 3_000 }, (_, group) => {
      return { resourceType: 32, resourceName: `g${group}`, configurationKeys: null }
    })
    const request = { resources, includeSynonyms: true, includeDocumentation: true }
    const described = await (await connect('curious')).send('describeConfigs', 4, request)
    expect(described.results).toHaveLength(resources.length)
    // The request took over 10 ms, mostly for the response; 10 ms is one second of quota.
    expect(described.throttleTimeMs).toBeGreaterThan(1_000)
  })
})

describe('controller_mutation_rate (KIP-599)', () => {
  it('refuses single topics in new API versions, and only throttles older ones', async () => {
    await alter({ 'client-id': 'maker' }, { controller_mutation_rate: 0.5 })
    const maker = await connect('maker')
    const startedAtMs = performance.now()
    const made = await create(maker, 6, newTopic('m1', 5), newTopic('m2', 2), newTopic('m3', 1))
    const errors = new Map(made.topics.map(({ name, errorCode }) => [name, errorCode]))
    // The bucket holds 5.5 tokens: the second topic overdraws it, so the third is refused.
    expect([errors.get('m1'), errors.get('m2')]).toEqual([0, 0])
    expect(errors.get('m3')).toBe(code('THROTTLING_QUOTA_EXCEEDED'))
    // Tokens that accrued while the request was processed shorten the throttle time.
    expect(made.throttleTimeMs + performance.now() - startedAtMs).toBeGreaterThan(2_500)
    await alter({ 'client-id': 'maker' }, { controller_mutation_rate: 50_000 })
    const other = await connect('maker')
    const request = { topics: [{ name: 'm2', topicId: zeroUuid }], timeoutMs: 5_000 }
    const deleted = await other.send('deleteTopics', 6, request)
    expect(deleted.responses.map(({ errorCode }) => errorCode)).toEqual([0])
    await alter({ 'client-id': 'maker' }, { controller_mutation_rate: 1 })
    const late = await other.send('createPartitions', 1, {
      topics: [{ name: 'm1', count: 40, assignments: null }],
      timeoutMs: 5_000,
      validateOnly: false,
    })
    expect(late.results.map(({ errorCode }) => errorCode)).toEqual([0])
    expect(late.throttleTimeMs).toBeGreaterThan(1_000)
  })
})

it('charges no mutation quota for requests that are refused for another reason', async () => {
  await alter({ 'client-id': 'typist' }, { controller_mutation_rate: 1 })
  const typist = await connect('typist')
  const typo = await create(typist, 7, newTopic('typo', 1_000_000_000))
  expect(typo.topics.map(({ errorCode }) => errorCode)).not.toEqual([0])
  const more = await typist.send('createPartitions', 3, {
    topics: [{ name: topic, count: 1_000_000_000, assignments: null }],
    timeoutMs: 5_000,
    validateOnly: false,
  })
  expect(more.results.map(({ errorCode }) => errorCode)).not.toEqual([0])
  const { topics } = await create(typist, 7, newTopic('typed', 1))
  expect(topics.map(({ errorCode }) => errorCode)).toEqual([0])
})

describe('DescribeClientQuotas', () => {
  const find = async (
    components: readonly (readonly [string, number, string | null])[],
    strict = false,
  ) => {
    const { errorCode, errorMessage, entries } = await admin.send('describeClientQuotas', 1, {
      components: components.map(([entityType, matchType, match]) => {
        return { entityType, matchType, match }
      }),
      strict,
    })
    if (entries === null) return { errorCode, errorMessage }
    return entries
      .map(({ entity }) => entity.map((part) => `${part.entityType}=${part.entityName}`).join())
      .filter((text) => text.includes('d-') || text === 'ip=null')
      .toSorted()
  }

  it('finds by name, by default and by type, strictly or not', async () => {
    await alter({ user: 'd-ada' }, { producer_byte_rate: 1 })
    await alter({ user: 'd-ada', 'client-id': 'd-app' }, { producer_byte_rate: 2 })
    await alter({ user: null, 'client-id': 'd-app' }, { producer_byte_rate: 3 })
    await alter({ ip: null }, { connection_creation_rate: 1_000_000 })
    expect(await find([['user', 0, 'd-ada']])).toEqual(['user=d-ada', 'user=d-ada,client-id=d-app'])
    expect(await find([['user', 0, 'd-ada']], true)).toEqual(['user=d-ada'])
    expect(await find([['user', 1, null]])).toEqual(['user=null,client-id=d-app'])
    expect(
      await find([
        ['user', 2, null],
        ['client-id', 0, 'd-app'],
      ]),
    ).toEqual(['user=d-ada,client-id=d-app', 'user=null,client-id=d-app'])
    expect(await find([['ip', 2, null]])).toEqual(['ip=null'])
    expect(await find([])).toHaveLength(4)
    expect(await find([], true)).toEqual([])
  })

  it("refuses invalid filters with Kafka's errors", async () => {
    expect(await find([['group', 2, null]])).toEqual({
      errorCode: code('UNSUPPORTED_VERSION'),
      errorMessage: 'Unsupported entity type group',
    })
    const invalid = { errorCode: code('INVALID_REQUEST') }
    expect(await find([['', 2, null]])).toMatchObject(invalid)
    expect(await find([['user', 0, null]])).toMatchObject(invalid)
    expect(await find([['user', 1, 'a']])).toMatchObject(invalid)
    expect(await find([['user', 2, 'a']])).toMatchObject(invalid)
    expect(await find([['user', 7, null]])).toMatchObject(invalid)
    expect(
      await find([
        ['user', 2, null],
        ['user', 1, null],
      ]),
    ).toMatchObject(invalid)
    expect(
      await find([
        ['user', 2, null],
        ['ip', 2, null],
      ]),
    ).toMatchObject(invalid)
  })
})

it('keeps quotas over a restart', async () => {
  await node.restart()
  const slow = await connect('slow')
  expect(await owedMs(() => produce(slow, 8_000))).toBeGreaterThan(790)
})
