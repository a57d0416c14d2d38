// A node with a small heap whose clients fill it with offsets and members: it refuses them before
// the heap is full, serves its other clients, and starts again with all that it stored.

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { errorByCode } from '@samsa/proto/kafka/errors'
import { expect, it, onTestFinished } from 'vitest'
import { SamsaProcess } from '../../support/cli/samsa-process.ts'
import { freePort } from '../../support/conformance/ports.ts'
import { KafkaClient } from '../../support/kafka-client.ts'

const heapMebibytes = 160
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
    `log.dirs=${join(folder, 'logs')}`,
    `num.partitions=${partitions.length}`,
    'offsets.topic.replication.factor=1',
    'offsets.topic.num.partitions=1',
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
  return { node, client }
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

it('refuses offsets and members before a small heap is full', { timeout: 180_000 }, async () => {
  const folder = mkdtempSync(join(tmpdir(), 'samsa-groups-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const port = await freePort()
  const { node, client } = await start(folder, port)

  let groups = 0
  while ((await commit(client, `full-${groups}`, longMetadata)).join() === 'NONE') groups++
  expect(await commit(client, 'new', longMetadata)).toEqual([refused])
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
  expect(await commit(again, 'new', longMetadata)).toEqual([refused])
  await again.send('deleteGroups', 2, { groupsNames: ['full-0', 'full-1'] })
  await expect.poll(() => commit(again, 'new', longMetadata), patience).toEqual(['NONE'])
})
