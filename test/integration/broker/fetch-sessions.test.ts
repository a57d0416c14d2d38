// Fetch sessions (KIP-227) against a real node, with raw frames: the partitions in each response,
// the errors, and that current ACLs apply to each fetch.

import { errorByCode } from '@samsa/proto/kafka/errors'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { produceRaw } from '../../support/conformance/raw-produce.ts'
import type { KafkaClient } from '../../support/kafka-client.ts'
import { startTestNode, type TestNode } from '../../support/node.ts'

const byId = 17
const byName = 12
const names = ['one', 'other'] as const
const ids = new Map<string, string>()

let node: TestNode
let client: KafkaClient

beforeAll(async () => {
  node = await startTestNode([
    'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'allow.everyone.if.no.acl.found=true',
  ])
  client = await node.connect()
  const { topics } = await client.send('createTopics', 7, {
    topics: names.map((name) => {
      return { name, numPartitions: 2, replicationFactor: 1, assignments: [], configs: [] }
    }),
    timeoutMs: 10_000,
  })
  for (const { name, topicId } of topics) ids.set(name, topicId)
}, 60_000)
afterAll(() => node?.close())

interface Asked {
  readonly id?: number
  readonly epoch: number
  readonly version?: number
  readonly topics?: readonly string[]
  readonly forgotten?: readonly string[]
  readonly fetchOffset?: number
}

/**
 * The response's error and session, and each row as `topic-partition` plus any error or records.
 */
async function fetch(asked: Asked) {
  const { id = 0, epoch, version = byId, fetchOffset = 0 } = asked
  const nameOf = (topic: string) =>
    version < 13 ? { topic } : { topicId: ids.get(topic) ?? 'AAAAAAAAAAAAAAAAAAAAAQ' }
  const partitions = [0, 1].map((partition) => {
    return { partition, fetchOffset, partitionMaxBytes: 1 << 20 }
  })
  const response = await client.send('fetch', version, {
    maxWaitMs: 0,
    minBytes: 1,
    sessionId: id,
    sessionEpoch: epoch,
    topics: (asked.topics ?? []).map((topic) => ({ ...nameOf(topic), partitions })),
    forgottenTopicsData: (asked.forgotten ?? []).map((topic) => {
      return { ...nameOf(topic), partitions: [0, 1] }
    }),
  })
  const rows = response.responses.flatMap(({ topic, topicId, partitions }) =>
    partitions.map(({ partitionIndex, errorCode, records }) => {
      const name = topic || names.find((name) => ids.get(name) === topicId)
      const said = errorCode === 0 ? '' : ` ${errorByCode(errorCode).name}`
      const sizeText = (records?.length ?? 0) > 0 ? ' with records' : ''
      return `${name}-${partitionIndex}${said}${sizeText}`
    }),
  )
  return { error: errorByCode(response.errorCode).name, id: response.sessionId, rows }
}

async function produce(topic: string, partition: number): Promise<void> {
  const record = { key: null, value: Buffer.from('value'), timestampMs: Date.now() }
  const records = encodeBatch([record])
  expect((await produceRaw(client, { topic, partition, records })).error).toBe('NONE')
}

const all = ['one-0', 'one-1', 'other-0', 'other-1']

it('an incremental fetch returns only the partitions that have changed', async () => {
  const { id, rows } = await fetch({ epoch: 0, topics: names })
  expect([id > 0, rows]).toEqual([true, all])
  expect(await fetch({ id, epoch: 1 })).toEqual({ error: 'NONE', id, rows: [] })
  await produce('other', 1)
  expect((await fetch({ id, epoch: 2 })).rows).toEqual(['other-1 with records'])
  // The fetch offset has not advanced, so the node returns the records again.
  expect((await fetch({ id, epoch: 3 })).rows).toEqual(['other-1 with records'])
  expect((await fetch({ id, epoch: 4, forgotten: ['other'] })).rows).toEqual([])
  expect((await fetch({ id, epoch: 5, topics: ['other'], fetchOffset: 1 })).rows).toEqual([
    'other-0 OFFSET_OUT_OF_RANGE',
    'other-1',
  ])
  expect(await fetch({ id, epoch: 6, forgotten: names })).toEqual({
    error: 'NONE',
    id: 0,
    rows: [],
  })
  expect((await fetch({ id, epoch: 7 })).error).toBe('FETCH_SESSION_ID_NOT_FOUND')
})

it('refuses a wrong session epoch, id or version, and a closed session', async () => {
  const { id } = await fetch({ epoch: 0, topics: ['one'] })
  expect((await fetch({ id, epoch: 2 })).error).toBe('INVALID_FETCH_SESSION_EPOCH')
  expect((await fetch({ id, epoch: 1, version: byName })).error).toBe(
    'FETCH_SESSION_TOPIC_ID_ERROR',
  )
  expect((await fetch({ id: id + 1, epoch: 1 })).error).toBe('FETCH_SESSION_ID_NOT_FOUND')
  // A full fetch request closes the session that it names.
  expect((await fetch({ id, epoch: -1, topics: ['one'] })).id).toBe(0)
  expect((await fetch({ id, epoch: 1 })).error).toBe('FETCH_SESSION_ID_NOT_FOUND')
})

it('reports UNKNOWN_TOPIC_ID in every fetch of the session', async () => {
  const { id, rows } = await fetch({ epoch: 0, topics: ['gone'] })
  expect(rows).toEqual(['undefined-0 UNKNOWN_TOPIC_ID', 'undefined-1 UNKNOWN_TOPIC_ID'])
  expect((await fetch({ id, epoch: 1 })).rows).toEqual(rows)
})

it.each([byId, byName])('applies current ACLs to each fetch (version %i)', async (version) => {
  const { id } = await fetch({ epoch: 0, version, topics: names })
  const entry = {
    resourceType: 2,
    resourceName: 'other',
    resourcePatternType: 3,
    principal: 'User:ANONYMOUS',
    host: '*',
    operation: 3,
    permissionType: 2,
  }
  const { results } = await client.send('createAcls', 3, { creations: [entry] })
  expect(results[0]?.errorCode).toBe(0)
  const refused = ['other-0', 'other-1'].map((row) => `${row} TOPIC_AUTHORIZATION_FAILED`)
  expect((await fetch({ id, epoch: 1, version })).rows).toEqual(refused)
  expect((await fetch({ id, epoch: 2, version })).rows).toEqual(refused)
  const { resourceType: resourceTypeFilter, resourceName: resourceNameFilter } = entry
  await client.send('deleteAcls', 3, {
    filters: [
      {
        resourceTypeFilter,
        resourceNameFilter,
        patternTypeFilter: 3,
        principalFilter: null,
        hostFilter: null,
        operation: 1,
        permissionType: 1,
      },
    ],
  })
  const { rows } = await fetch({ id, epoch: 3, version })
  expect(rows.map((row) => row.split(' ')[0])).toEqual(['other-0', 'other-1'])
  expect(rows.join()).not.toContain('FAILED')
})

it('reports sessions and their partitions in the metrics', async () => {
  const metrics = await (await globalThis.fetch(`http://127.0.0.1:${node.httpPort}/metrics`)).text()
  expect(metrics).toMatch(/^samsa_fetch_sessions [1-9]/m)
  expect(metrics).toMatch(/^samsa_fetch_session_partitions [1-9]/m)
})
