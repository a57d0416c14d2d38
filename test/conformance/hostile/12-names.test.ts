// Patterns, paths and built-in JavaScript property names used as topics, groups, client ids,
// transactional ids, headers and configs. Each is rejected or treated as an ordinary name, and none
// stalls the node.

import { existsSync, readdirSync } from 'node:fs'
import { dirname } from 'node:path'
import type { ApiName } from '@samsa/proto/kafka/apis'
import { errorCodes } from '@samsa/proto/kafka/errors'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { decodeRecords } from '@samsa/proto/record/records'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { AttackedNode } from '../../support/conformance/attacked-node.ts'
import { responseBytes } from '../../support/conformance/raw-connections.ts'
import { produceRaw } from '../../support/conformance/raw-produce.ts'
import { conformanceSuite } from '../../support/conformance/suite.ts'
import { KafkaClient, requestFrame } from '../../support/kafka-client.ts'

const names: readonly string[] = [
  '../../../../tmp/out',
  '..',
  'a\0b',
  '(a+)+$',
  '\u202Egnp.exe',
  '%s%n%x',
  '"><script>',
  '\r\nX: y',
  'x'.repeat(250),
  'x'.repeat(32_000),
]
const properties = ['__proto__', 'constructor', 'toString', 'hasOwnProperty']
/** A backtracking matcher would practically never finish this pattern. */
const endless = `(${'a?'.repeat(40)}){40}(a+)+(a|a)*b`

conformanceSuite('12. names', [], () => {
  let node: AttackedNode
  let client: KafkaClient

  beforeAll(async () => {
    node = await AttackedNode.start()
    client = await KafkaClient.connect({ port: node.port })
  })
  afterAll(async () => {
    await client?.close()
    await node?.close()
  })

  const create = async (name: string, admin = client) => {
    const topic = { name, numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }
    const request = { topics: [topic], timeoutMs: 10_000, validateOnly: false }
    return (await admin.send('createTopics', 7, request)).topics[0]?.errorCode
  }

  it.each(names)('%j is rejected as a topic name and creates no file', async (name) => {
    expect(await create(name)).toBe(errorCodes.INVALID_TOPIC_EXCEPTION)
    const { dataDir } = node.cluster
    expect(readdirSync(dataDir).every((entry) => /^[\w.-]+$/.test(entry))).toBe(true)
    expect(existsSync('/tmp/out-0') || existsSync(`${dirname(dataDir)}/out-0`)).toBe(false)
  })

  it.each(properties)('%s is a topic, a header and a key like any other', async (name) => {
    expect(await create(name)).toBe(errorCodes.NONE)
    const headers = [{ key: name, value: Buffer.from(name) }]
    const record = { key: Buffer.from(name), value: Buffer.from(name), headers }
    const records = encodeBatch([record])
    expect(await produceRaw(client, { topic: name, records })).toEqual({
      error: 'NONE',
      baseOffset: 0,
    })
    const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1 << 20 }]
    const fetched = await client.send('fetch', 12, {
      maxWaitMs: 0,
      minBytes: 1,
      sessionEpoch: -1,
      topics: [{ topic: name, partitions }],
    })
    const stored = fetched.responses[0]?.partitions[0]?.records ?? Buffer.alloc(0)
    expect([...decodeRecords(stored)]).toMatchObject([record])
    const set = { name, configOperation: 0, value: '1' }
    const resources = [{ resourceType: 2, resourceName: name, configs: [set] }]
    const { responses } = await client.send('incrementalAlterConfigs', 1, {
      resources,
      validateOnly: false,
    })
    expect(responses[0]?.errorCode).toBe(errorCodes.INVALID_CONFIG)
    const { topics } = await client.send('metadata', 9, { topics: [{ name }] })
    expect(topics).toMatchObject([{ errorCode: errorCodes.NONE, name }])
  })

  it('of any form get a response when used as client, group or transactional ids', async () => {
    await node.withstands({
      name: 'names of clients, groups and transactions',
      async run({ port }) {
        for (const name of [...names, ...properties]) {
          const asked: readonly (readonly [ApiName, number, object])[] = [
            ['findCoordinator', 4, { keyType: 0, coordinatorKeys: [name] }],
            ['findCoordinator', 4, { keyType: 1, coordinatorKeys: [name] }],
            ['describeGroups', 5, { groups: [name] }],
            ['describeTransactions', 0, { transactionalIds: [name] }],
            ['initProducerId', 4, { transactionalId: name, transactionTimeoutMs: 1_000 }],
          ]
          for (const [api, version, request] of asked) {
            const header = { correlationId: 1, clientId: name }
            const frame = requestFrame(api, version, request as never, header)
            expect(await responseBytes(port, frame), `${api} of ${name}`).toBeGreaterThan(0)
          }
        }
      },
    })
  })

  it('are matched against a pathological pattern without stalling the node', async () => {
    await node.prepare(async ({ port }) => {
      const admin = await KafkaClient.connect({ port })
      expect(await create('a'.repeat(200), admin)).toBe(errorCodes.NONE)
      await admin.close()
    })
    await node.withstands({
      name: 'a pattern that is made to take for ever',
      async run({ port }) {
        const attacker = await KafkaClient.connect({ port })
        const { errorCode } = await attacker.send('consumerGroupHeartbeat', 1, {
          groupId: 'patterns',
          memberId: 'a'.repeat(22),
          memberEpoch: 0,
          rebalanceTimeoutMs: 10_000,
          subscribedTopicNames: [],
          subscribedTopicRegex: endless,
          topicPartitions: [],
        })
        expect([errorCodes.NONE, errorCodes.INVALID_REGULAR_EXPRESSION]).toContain(errorCode)
        await attacker.send('listTransactions', 2, {
          stateFilters: [],
          producerIdFilters: [],
          durationFilter: -1,
          transactionalIdPattern: endless,
        })
        await attacker.close()
      },
    })
  })
})
