// A node with a small heap whose clients fill it with offsets, members, transactional ids or
// producers: it refuses them before the heap is full, serves its other clients, and starts again
// with all that it stored.

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { errorByCode } from '@samsa/proto/kafka/errors'
import { expect, it, onTestFinished } from 'vitest'
import { SamsaProcess } from '../../support/cli/samsa-process.ts'
import { freePort } from '../../support/conformance/ports.ts'
import { sequencedBatch } from '../../support/disk/log-fixture.ts'
import { KafkaClient } from '../../support/kafka-client.ts'

const heapMebibytes = 160
const httpOffset = 20_000
const topic = 'orders'
const partitions = Array.from({ length: 100 }, (_, index) => index)
/** One character outside Latin-1 doubles the memory of the string. */
const longMetadata = 'ā'.padEnd(4_000, 'x')
const refused = 'COORDINATOR_NOT_AVAILABLE'
const patience = { timeout: 60_000 }

async function start(folder: string, port: number) {
  const file = join(folder, 'server.properties')
  const settings = [
    'node.id=1',
    'process.roles=broker,controller',
    `listeners=PLAINTEXT://127.0.0.1:${port}`,
    `samsa.http.listener=127.0.0.1:${port + httpOffset}`,
    `log.dirs=${join(folder, 'logs')}`,
    `num.partitions=${partitions.length}`,
    'offsets.topic.replication.factor=1',
    'offsets.topic.num.partitions=1',
    'transaction.state.log.replication.factor=1',
    'transaction.state.log.min.isr=1',
    'transaction.state.log.num.partitions=1',
    'group.initial.rebalance.delay.ms=0',
  ]
  writeFileSync(file, settings.join('\n'))
  const command = ['cli/from-source.js', 'node', '--config', file]
  const variable = `NODE_OPTIONS=--max-old-space-size=${heapMebibytes}`
  const node = new SamsaProcess('env', variable, process.execPath, ...command)
  onTestFinished(async () => void (await node.stop('SIGKILL')))
  await node.ready()
  const client = await KafkaClient.connect({ port })
  await client.send('metadata', 4, { topics: [{ name: topic }], allowAutoTopicCreation: true })
  await client.send('findCoordinator', 4, { keyType: 0, coordinatorKeys: ['steady'] })
  await expect.poll(() => commit(client, 'steady', ''), patience).toEqual(['NONE'])
  const metrics = async () => (await fetch(`http://127.0.0.1:${port + httpOffset}/metrics`)).text()
  return { node, client, metrics }
}

/** Commits all partitions; returns the different error names. */
async function commit(client: KafkaClient, groupId: string, metadata: string): Promise<string[]> {
  const offsets = partitions.map((partitionIndex) => {
    return { partitionIndex, committedOffset: 1, committedMetadata: metadata }
  })
  const { topics } = await client.send('offsetCommit', 8, {
    groupId,
    generationIdOrMemberEpoch: -1,
    memberId: '',
    groupInstanceId: null,
    topics: [{ name: topic, partitions: offsets }],
  })
  return [...new Set(topics[0]?.partitions.map(({ errorCode }) => errorByCode(errorCode).name))]
}

async function joinLarge(client: KafkaClient, groupId: string): Promise<string> {
  const { errorCode } = await client.send('joinGroup', 3, {
    groupId,
    sessionTimeoutMs: 300_000,
    rebalanceTimeoutMs: 300_000,
    memberId: '',
    protocolType: 'other',
    protocols: [{ name: 'large', metadata: Buffer.alloc(2 * 1024 * 1024) }],
  })
  return errorByCode(errorCode).name
}

function newFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'samsa-small-heap-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  return folder
}

it('refuses transactional ids before a small heap is full', { timeout: 180_000 }, async () => {
  const { node, client, metrics } = await start(newFolder(), await freePort([httpOffset]))
  const init = async (index: number) => {
    const transactionalId = `${index}ā`.padEnd(32_000, 'x')
    const request = { transactionalId, transactionTimeoutMs: 60_000 }
    return errorByCode((await client.send('initProducerId', 1, request)).errorCode).name
  }
  await client.send('findCoordinator', 4, { keyType: 1, coordinatorKeys: ['any'] })
  await expect.poll(() => init(0), patience).toBe('NONE')
  let ids = 1
  while ((await init(ids)) === 'NONE') ids++
  expect([await init(ids), await init(0)]).toEqual([refused, 'NONE'])
  const logged = () => node.stdout + node.stderr
  await expect.poll(logged, patience).toContain('new transactional ids are refused')
  const text = await metrics()
  expect(text).toContain('samsa_state_memory_refusals_total{kind="transactional_ids"} 2')
})

it('refuses producers before a small heap is full', { timeout: 180_000 }, async () => {
  const folder = newFolder()
  const port = await freePort([httpOffset])
  const { node, client, metrics } = await start(folder, port)
  const produce = async (to: KafkaClient, producerId: number, sequence = 0) => {
    const records = sequencedBatch({ producerId, sequence })
    const partitionData = partitions.map((index) => ({ index, records }))
    const request = { acks: 1, timeoutMs: 30_000, topicData: [{ name: topic, partitionData }] }
    const [answered] = (await to.send('produce', 9, request)).responses
    const names = answered?.partitionResponses.map(({ errorCode }) => errorByCode(errorCode).name)
    return [...new Set(names)].join()
  }
  await expect.poll(() => produce(client, 0), patience).toBe('NONE')
  let producers = 1
  while ((await produce(client, producers)) === 'NONE') producers++
  expect(producers).toBe(1_035)
  expect(await produce(client, 0, 1)).toBe('NONE')
  expect(await metrics()).toMatch(/^samsa_state_memory_refusals_total\{kind="producers"\} [1-9]/m)

  await node.stop('SIGKILL')
  const { client: again } = await start(folder, port)
  await expect.poll(() => produce(again, 0, 2), patience).toBe('NONE')
  expect(await produce(again, producers + 1)).toBe('NOT_ENOUGH_REPLICAS')
})

it('counts producers whose transactions are refused', { timeout: 180_000 }, async () => {
  const { client } = await start(newFolder(), await freePort([httpOffset]))
  const transactionalId = 'unknown'
  const produce = async (producerId: number) => {
    const records = sequencedBatch({ producerId, sequence: 0, isTransactional: true })
    const topicData = [
      { name: topic, partitionData: partitions.map((index) => ({ index, records })) },
    ]
    const request = { transactionalId, acks: -1, timeoutMs: 30_000, topicData }
    const [answered] = (await client.send('produce', 9, request)).responses
    const names = answered?.partitionResponses.map(({ errorCode }) => errorByCode(errorCode).name)
    return [...new Set(names)].join()
  }
  const unverified = 'INVALID_PRODUCER_ID_MAPPING'
  await client.send('findCoordinator', 4, { keyType: 1, coordinatorKeys: [transactionalId] })
  await expect.poll(() => produce(0), patience).toBe(unverified)
  let producers = 1
  while (producers < 2_000 && (await produce(producers)) === unverified) producers++
  expect(producers).toBe(1_035)
  expect([await produce(2_000), await produce(0)]).toEqual(['NOT_ENOUGH_REPLICAS', unverified])

  const { topics } = await client.send('txnOffsetCommit', 2, {
    transactionalId,
    groupId: 'steady',
    producerId: 2_000,
    producerEpoch: 0,
    topics: [
      {
        name: topic,
        partitions: [{ partitionIndex: 0, committedOffset: 1, committedMetadata: '' }],
      },
    ],
  })
  expect(topics[0]?.partitions.map(({ errorCode }) => errorByCode(errorCode).name)).toEqual([
    refused,
  ])
  expect(await commit(client, 'steady', '')).toEqual(['NONE'])
})

it('refuses offsets and members before a small heap is full', { timeout: 180_000 }, async () => {
  const folder = newFolder()
  const port = await freePort([httpOffset])
  const { node, client } = await start(folder, port)

  let groups = 0
  while ((await commit(client, `full-${groups}`, longMetadata)).join() === 'NONE') groups++
  expect(await commit(client, 'new', longMetadata)).toContain(refused)
  let members = 0
  while (members < groups && (await joinLarge(client, `full-${members}`)) === 'NONE') members++
  expect(members).toBe(heapMebibytes / 4 / 2 - 1)
  expect(await commit(client, 'steady', '')).toEqual(['NONE'])
  const logged = () => node.stdout + node.stderr
  await expect.poll(logged, patience).toContain('new groups and offsets are refused')
  await expect.poll(logged, patience).toContain('group members are refused')

  await node.stop('SIGKILL')
  const { client: again } = await start(folder, port)
  const last = await again.send('offsetFetch', 7, { groupId: `full-${groups - 1}`, topics: null })
  const stored = last.topics?.[0]?.partitions.filter(({ metadata }) => metadata === longMetadata)
  expect(stored).toHaveLength(partitions.length)
  expect(await commit(again, 'new', longMetadata)).toContain(refused)
  await again.send('deleteGroups', 2, { groupsNames: ['full-0', 'full-1'] })
  await expect.poll(() => commit(again, 'new', longMetadata), patience).toEqual(['NONE'])
})
