// Replication as clients see it, with raw frames: redirects, reads from followers, and errors while
// too few replicas are in sync.

import { errorCodes } from '@samsa/proto/kafka/errors'
import { decodeRecords } from '@samsa/proto/record/records'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { LeaderLink } from '../../../../../broker/peer/leader-link.ts'
import { sendProduce } from '../../../../support/conformance/raw-produce.ts'
import { batchOf } from '../../../../support/disk/log-fixture.ts'
import type { KafkaClient } from '../../../../support/kafka-client.ts'
import { startThreeNodes, type ThreeNodes } from '../../../../support/replica/three-nodes.ts'
import { createTopic } from '../../../../support/topics.ts'

let nodes: ThreeNodes
let clients: Map<number, KafkaClient>

beforeAll(async () => {
  nodes = await startThreeNodes([
    'replica.selector.class=org.apache.kafka.common.replica.RackAwareReplicaSelector',
  ])
  clients = new Map()
  for (const id of nodes.ids) clients.set(id, await nodes.connect(id))
}, 60_000)
afterAll(() => nodes.close())

function client(id: number): KafkaClient {
  const found = clients.get(id)
  if (found === undefined) throw new Error(`no client of node ${id}`)
  return found
}

/** A topic of one partition: its first replica leads it. */
async function ledTopic(name: string, replicas: number[], configs: Record<string, string> = {}) {
  const { topicId } = await createTopic(client(1), name, { replicas, configs })
  await vi.waitFor(async () => {
    for (const id of nodes.ids) {
      const response = await client(id).send('metadata', 12, {
        topics: [{ name, topicId }],
        allowAutoTopicCreation: false,
      })
      expect(response.topics[0]?.partitions[0]?.leaderId).toBe(replicas[0])
    }
  })
  return topicId
}

async function produce(id: number, topic: string, values: string[], version = 12) {
  const request = { topic, records: batchOf(values), version, timeoutMs: 5_000 }
  const { responses, nodeEndpoints } = await sendProduce(client(id), request)
  return { row: responses[0]?.partitionResponses[0], nodeEndpoints }
}

interface Fetch {
  readonly rackId?: string
  readonly fetchOffset?: number
  readonly version?: number
  readonly currentLeaderEpoch?: number
}

async function fetch(id: number, topicId: string, name: string, options: Fetch = {}) {
  const { rackId = '', fetchOffset = 0, version = 16, currentLeaderEpoch = -1 } = options
  const response = await client(id).send('fetch', version, {
    maxWaitMs: 500,
    minBytes: 1,
    maxBytes: 1_000_000,
    rackId,
    topics: [
      {
        topicId,
        topic: name,
        partitions: [
          { partition: 0, fetchOffset, currentLeaderEpoch, partitionMaxBytes: 1_000_000 },
        ],
      },
    ],
    forgottenTopicsData: [],
  })
  const row = response.responses[0]?.partitions[0]
  if (row === undefined) throw new Error('no answer for the partition')
  const records = row.records === null ? [] : [...decodeRecords(row.records)]
  return {
    row,
    nodeEndpoints: response.nodeEndpoints,
    values: records.map(({ value }) => value?.toString()),
  }
}

describe('a broker that does not lead the partition', () => {
  it('returns the leader and its endpoint in the Produce response', async () => {
    await ledTopic('hinted', [2, 3])
    const { row, nodeEndpoints } = await produce(3, 'hinted', ['a'])
    expect(row?.errorCode).toBe(errorCodes.NOT_LEADER_OR_FOLLOWER)
    expect(row?.currentLeader).toEqual({ leaderId: 2, leaderEpoch: 0 })
    expect(nodeEndpoints).toEqual([
      { nodeId: 2, host: '127.0.0.1', port: nodes.port(2), rack: 'rack-2' },
    ])
    expect((await produce(2, 'hinted', ['a'])).row?.errorCode).toBe(errorCodes.NONE)
  })

  it('returns the leader and its endpoint in a Fetch response if it has no replica', async () => {
    const topicId = await ledTopic('hinted-fetch', [2, 3])
    const { row, nodeEndpoints } = await fetch(1, topicId, 'hinted-fetch')
    expect(row.errorCode).toBe(errorCodes.NOT_LEADER_OR_FOLLOWER)
    expect(row.currentLeader).toEqual({ leaderId: 2, leaderEpoch: 0 })
    expect(nodeEndpoints.map(({ nodeId, port }) => [nodeId, port])).toEqual([[2, nodes.port(2)]])
  })

  it('returns no leader endpoint in Produce version 9', async () => {
    await ledTopic('older', [2])
    const { row, nodeEndpoints } = await produce(1, 'older', ['a'], 9)
    expect(row?.errorCode).toBe(errorCodes.NOT_LEADER_OR_FOLLOWER)
    expect(nodeEndpoints).toEqual([])
  })
})

describe('a rack-aware consumer', () => {
  it('is redirected to the follower in its rack, and reads committed records there', async () => {
    const topicId = await ledTopic('racks', [1, 2, 3])
    expect((await produce(1, 'racks', ['a', 'b'])).row?.errorCode).toBe(errorCodes.NONE)
    const sent = await fetch(1, topicId, 'racks', { rackId: 'rack-3' })
    expect(sent.row).toMatchObject({ errorCode: 0, preferredReadReplica: 3 })
    expect(sent.values).toEqual([])
    const read = await fetch(3, topicId, 'racks', { rackId: 'rack-3' })
    expect(read.row).toMatchObject({ errorCode: 0, preferredReadReplica: -1, highWatermark: 2 })
    expect(read.values).toEqual(['a', 'b'])
  })

  it('stays with the leader if no follower is in its rack', async () => {
    const topicId = await ledTopic('stays', [1, 2])
    await produce(1, 'stays', ['a'])
    for (const rackId of ['rack-1', 'rack-3', '']) {
      const read = await fetch(1, topicId, 'stays', { rackId })
      expect(read.row.preferredReadReplica).toBe(-1)
      expect(read.values).toEqual(['a'])
    }
  })

  it('gets errors from a follower for a future offset or epoch, or an old version', async () => {
    const topicId = await ledTopic('ahead', [1, 2])
    await produce(1, 'ahead', ['a'])
    const ahead = await fetch(2, topicId, 'ahead', { fetchOffset: 100 })
    expect(ahead.row.errorCode).toBe(errorCodes.OFFSET_NOT_AVAILABLE)
    const newer = await fetch(2, topicId, 'ahead', { currentLeaderEpoch: 9 })
    expect(newer.row.errorCode).toBe(errorCodes.UNKNOWN_LEADER_EPOCH)
    const old = await fetch(2, topicId, 'ahead', { version: 10 })
    expect(old.row.errorCode).toBe(errorCodes.NOT_LEADER_OR_FOLLOWER)
  })
})

it('accepts a write if min.insync.replicas exceeds the replication factor', async () => {
  await ledTopic('few', [1, 2], { 'min.insync.replicas': '3' })
  expect((await produce(1, 'few', ['a'])).row?.errorCode).toBe(errorCodes.NONE)
})

it('reports replication in the metrics', async () => {
  await ledTopic('measured', [1, 2, 3])
  await produce(1, 'measured', ['x'.repeat(1000)])
  const response = await globalThis.fetch(`http://127.0.0.1:${nodes.httpPort(1)}/metrics`)
  const text = await response.text()
  expect(text).toMatch(/^samsa_under_replicated_partitions 0$/m)
  expect(text).toMatch(/^samsa_under_min_isr_partitions 0$/m)
  const out = /^samsa_replication_bytes_out_total (\d+)$/m.exec(text)?.[1]
  expect(Number(out)).toBeGreaterThan(2000)
})

describe('DeleteRecords', () => {
  async function deleteBefore(name: string, offset: number, timeoutMs: number) {
    const topics = [{ name, partitions: [{ partitionIndex: 0, offset }] }]
    const response = await client(1).send('deleteRecords', 2, { topics, timeoutMs })
    return response.topics[0]?.partitions[0]
  }

  it('returns when no follower has the records any more', async () => {
    const topicId = await ledTopic('trimmed', [1, 2, 3])
    await produce(1, 'trimmed', ['a', 'b', 'c'])
    const done = { errorCode: errorCodes.NONE, lowWatermark: 2 }
    expect(await deleteBefore('trimmed', 2, 30_000)).toMatchObject(done)
    for (const id of [2, 3]) {
      const { row } = await fetch(id, topicId, 'trimmed', { rackId: `rack-${id}` })
      expect(row).toMatchObject({ errorCode: errorCodes.OFFSET_OUT_OF_RANGE })
    }
    expect(await deleteBefore('trimmed', 1, 0)).toMatchObject(done)
  })

  it('times out while followers do not report the deletion', async () => {
    await ledTopic('untrimmed', [1, 2, 3])
    await produce(1, 'untrimmed', ['a'])
    const mute = vi.spyOn(LeaderLink.prototype, 'logStart').mockReturnValue()
    const response = await deleteBefore('untrimmed', 1, 1).finally(() => mute.mockRestore())
    expect(response).toMatchObject({ errorCode: errorCodes.REQUEST_TIMED_OUT })
  })
})
