// Group handlers beyond the recorded responses: the coordinator is elsewhere or unavailable.

import { offsetsTopic } from '@samsa/controller/topic-names'
import type { ApiName } from '@samsa/proto/kafka/apis'
import { errorCodes } from '@samsa/proto/kafka/errors'
import { afterEach, describe, expect, it, vi } from 'vitest'
import { type LocalGroups, startLocalGroups } from '../../../../../support/groups/local-groups.ts'
import { settle } from '../../../../../support/memory-partition-writer.ts'

let node: LocalGroups
afterEach(async () => {
  node.groups.close()
  await node.close()
})

function call(api: ApiName, version: number, request: unknown, listener = 'PLAINTEXT') {
  const { signal } = new AbortController()
  const context = { clientHost: '127.0.0.1', signal, listener }
  return node.call(api, version, request, context)
}

const find = (version: number, keyType = 0, listener?: string) =>
  call(
    'findCoordinator',
    version,
    version >= 4 ? { keyType, coordinatorKeys: ['g'] } : { keyType, key: 'g' },
    listener,
  )

async function groupsInService(): Promise<void> {
  node = await startLocalGroups([])
  await find(4)
  await settle()
  await createT()
}

async function createT(): Promise<void> {
  await node.controller.createTopics({
    topics: [{ name: 't', numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }],
    validateOnly: false,
  })
}

describe('FindCoordinator', () => {
  it('creates __consumer_offsets on the first request, and answers at once', async () => {
    node = await startLocalGroups(['offsets.topic.num.partitions=7'])
    expect(await find(3)).toMatchObject({ errorCode: errorCodes.NONE, nodeId: 1 })
    const topic = node.controller.image().topicsByName.get(offsetsTopic)
    expect(topic?.partitions).toHaveLength(7)
  })

  it('creates __consumer_offsets once for concurrent requests, and answers them all', async () => {
    node = await startLocalGroups([])
    const topicIds = new Set<string>()
    node.controller.subscribe(({ topicsById }) => {
      for (const { id, name } of topicsById.values()) if (name === offsetsTopic) topicIds.add(id)
    })
    const responses = await Promise.all([find(3), find(4), find(2), find(6)])
    for (const response of responses) {
      const { errorCode, coordinators } = response as {
        errorCode: number
        coordinators: { errorCode: number }[]
      }
      expect(coordinators[0]?.errorCode ?? errorCode).toBe(errorCodes.NONE)
    }
    expect(topicIds.size).toBe(1)
  })

  it('waits for a coordinator that is loading, and polls it rarely', async () => {
    node = await startLocalGroups([])
    const { groups, services, time, writer } = node
    Object.assign(services, { clock: time, timers: time })
    writer.reading = new Promise(() => undefined)
    const looks = vi.spyOn(groups.led, 'isServing')
    let response: unknown
    void find(3).then((found) => {
      response = found
    })
    await settle()
    expect(response).toBeUndefined()
    for (let ms = 0; ms < 6_000; ms += 10) {
      time.advance(10)
      await settle()
    }
    expect(response).toMatchObject({ errorCode: errorCodes.NONE, nodeId: 1 })
    expect(looks.mock.calls.length).toBeLessThan(20)
  })

  it('says why __consumer_offsets cannot be created', async () => {
    node = await startLocalGroups(['offsets.topic.num.partitions=10001'])
    const response = (await find(4)) as { coordinators: { errorMessage: string }[] }
    expect(response).toMatchObject({
      coordinators: [
        { key: 'g', nodeId: -1, port: -1, errorCode: errorCodes.COORDINATOR_NOT_AVAILABLE },
      ],
    })
    expect(response.coordinators[0]?.errorMessage).toMatch(/number of partitions/)
    expect(await find(0)).toMatchObject({ errorCode: errorCodes.COORDINATOR_NOT_AVAILABLE })
  })

  it('finds no coordinator if the leader lacks the client’s listener', async () => {
    node = await startLocalGroups([])
    expect(await find(3, 0, 'INTERNAL')).toMatchObject({
      errorCode: errorCodes.COORDINATOR_NOT_AVAILABLE,
      nodeId: -1,
    })
  })
})

describe('OffsetFetch at a broker that is not the coordinator', () => {
  const topics = [{ name: 't', partitionIndexes: [0, 1] }]
  const notCoordinator = errorCodes.NOT_COORDINATOR

  it('has the error in every partition in version 1', async () => {
    node = await startLocalGroups([])
    expect(await call('offsetFetch', 1, { groupId: 'g', topics })).toMatchObject({
      topics: [
        {
          name: 't',
          partitions: [
            { partitionIndex: 0, committedOffset: -1, errorCode: notCoordinator },
            { partitionIndex: 1, committedOffset: -1, errorCode: notCoordinator },
          ],
        },
      ],
    })
  })

  it('has a top-level error from version 2 on', async () => {
    node = await startLocalGroups([])
    expect(await call('offsetFetch', 2, { groupId: 'g', topics: null })).toMatchObject({
      errorCode: notCoordinator,
      topics: [],
    })
  })

  it.each([8, 9, 10])('has a group-level error in version %i', async (version) => {
    node = await startLocalGroups([])
    const groups = [{ groupId: 'g', topics: null }]
    expect(await call('offsetFetch', version, { groups })).toMatchObject({
      groups: [{ groupId: 'g', errorCode: notCoordinator, topics: [] }],
    })
  })
})

describe('OffsetCommit', () => {
  const partition = (partitionIndex: number) => ({
    partitionIndex,
    committedOffset: 1,
    committedMetadata: '',
  })

  it('returns NOT_COORDINATOR for existing partitions at another broker', async () => {
    await groupsInService()
    node.groups.led.onResigned(node.groups.led.partitionFor('g'))
    const topics = [{ name: 't', partitions: [partition(0), partition(9)] }]
    expect(await call('offsetCommit', 8, { groupId: 'g', memberId: '', topics })).toMatchObject({
      topics: [
        {
          name: 't',
          partitions: [
            { partitionIndex: 9, errorCode: errorCodes.UNKNOWN_TOPIC_OR_PARTITION },
            { partitionIndex: 0, errorCode: errorCodes.NOT_COORDINATOR },
          ],
        },
      ],
    })
  })

  it('stores the topic id for a commit by topic name', async () => {
    await groupsInService()
    const topics = [{ name: 't', partitions: [partition(0)] }]
    await call('offsetCommit', 8, { groupId: 'g', memberId: '', topics })
    const topic = node.controller.image().topicsByName.get('t')
    const stored = node.writer.log(node.groups.led.partitionFor('g')).at(-1)?.value
    expect(stored?.toString('hex')).toContain(
      Buffer.from(topic?.id ?? '?', 'base64url').toString('hex'),
    )
  })

  it('accepts a topic that is named twice', async () => {
    await groupsInService()
    const topics = [
      { name: 't', partitions: [partition(0)] },
      { name: 't', partitions: [partition(0)] },
    ]
    expect(await call('offsetCommit', 8, { groupId: 'g', memberId: '', topics })).toMatchObject({
      topics: [
        {
          name: 't',
          partitions: [
            { partitionIndex: 0, errorCode: errorCodes.NONE },
            { partitionIndex: 0, errorCode: errorCodes.NONE },
          ],
        },
      ],
    })
  })
})

it.each([
  ['offsetCommit', 8, {}],
  ['txnOffsetCommit', 3, { transactionalId: 'x', producerId: 1, producerEpoch: 0 }],
] as const)('%s merges 50,000 rows of one topic quickly', async (api, version, rest) => {
  await groupsInService()
  Object.assign(node.services, { replicas: { leader: () => 'NOT_LEADER_OR_FOLLOWER' } })
  // A quadratic merge of these rows would take minutes.
  const topics = Array.from({ length: 50_000 }, (_, row) => ({
    name: 't',
    partitions: [{ partitionIndex: row % 2, committedOffset: 1, committedMetadata: '' }],
  }))
  const response = await call(api, version, { groupId: 'g', memberId: '', ...rest, topics })
  const answered = response as { topics: { name: string; partitions: unknown[] }[] }
  expect(answered.topics.map(({ name, partitions }) => [name, partitions.length])).toEqual([
    ['t', 50_000],
  ])
})

it('OffsetFetch of all topics omits deleted topics in version 10, which uses ids', async () => {
  await groupsInService()
  const topics = [
    { name: 't', partitions: [{ partitionIndex: 0, committedOffset: 1, committedMetadata: '' }] },
  ]
  await call('offsetCommit', 8, { groupId: 'g', memberId: '', topics })
  const topicsByName = new Map()
  const image = { ...node.controller.image(), topicsByName }
  const asked = { groups: [{ groupId: 'g', topics: null }] }
  const { services } = node
  Object.assign(services, { metadata: () => image })
  expect(await call('offsetFetch', 10, asked)).toMatchObject({ groups: [{ topics: [] }] })
  expect(await call('offsetFetch', 9, asked)).toMatchObject({
    groups: [{ topics: [{ name: 't' }] }],
  })
})

describe('a committed leader epoch', () => {
  async function commitAndExpect(committedLeaderEpoch: number, expected: number): Promise<void> {
    const offset = { partitionIndex: 0, committedOffset: 2_068 }
    const partitions = [{ ...offset, committedMetadata: '', committedLeaderEpoch }]
    const topics = [{ name: 't', partitions }]
    await call('offsetCommit', 8, { groupId: 'g', memberId: '', topics })
    const response = { topics: [{ partitions: [{ ...offset, committedLeaderEpoch: expected }] }] }
    expect(await call('offsetFetch', 7, { groupId: 'g', topics: null })).toMatchObject(response)
    for (const version of [9, 10]) {
      const asked = { groups: [{ groupId: 'g', topics: null }] }
      expect(await call('offsetFetch', version, asked)).toMatchObject({ groups: [response] })
    }
  }

  it('is returned as it is, even if the partition has not reached it', async () => {
    await groupsInService()
    await commitAndExpect(10, 10)
  })

  it('is dropped if only a deleted topic with that name can have reached it', async () => {
    await groupsInService()
    await node.controller.deleteTopics({ topics: [{ name: 't', topicId: null }] })
    await createT()
    await commitAndExpect(10, -1)
    await commitAndExpect(0, 0)
  })
})

describe('OffsetDelete', () => {
  it('answers each row of a topic that is named twice with its own partitions', async () => {
    await groupsInService()
    const committed = [
      { name: 't', partitions: [{ partitionIndex: 0, committedOffset: 5, committedMetadata: '' }] },
    ]
    await call('offsetCommit', 8, { groupId: 'g', memberId: '', topics: committed })
    const topics = [[0], [7], [0, 0]].map((indexes) => ({
      name: 't',
      partitions: indexes.map((partitionIndex) => ({ partitionIndex })),
    }))
    const response = await call('offsetDelete', 0, { groupId: 'g', topics })
    expect(response).toMatchObject({ errorCode: errorCodes.NONE, topics })
  })
})
