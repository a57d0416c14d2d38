// What becomes of the log of a broker that has missed a decision, or whose leader has lost its log.

import { afterEach, beforeEach, expect, it } from 'vitest'
import { readAll } from '../../../../support/disk/log-fixture.ts'
import {
  produce,
  type ReplicaCluster,
  startReplicaCluster,
  topicId,
  until,
} from '../../../../support/replica/replica-cluster.ts'

let cluster: ReplicaCluster
beforeEach(async () => {
  cluster = await startReplicaCluster(2, { fileDeleteDelayMs: 0 })
  await cluster.broker(1).partition.ready
  expect(await produce(cluster.broker(1), 'committed')).toBeNull()
  await until('the commit', () => cluster.broker(2).partition.log?.highWatermark === 1)
})
afterEach(() => cluster.close())

const change = { type: 'partitionChange', topicId, partitionId: 0 } as const

it.each([
  ['its topic was deleted', { type: 'removeTopic', topicId }],
  ['its replica was moved', { ...change, replicas: [1], isr: [1], leader: 1 }],
] as const)('a broker that was down when %s deletes the log', async (_, record) => {
  const broker = cluster.broker(2)
  await broker.stop()
  cluster.controller.apply([record])
  await broker.start()
  await until('the deletion', () => !broker.disk.files('/data').join().includes('events'))
  expect(broker.replicas.logs.strays.count).toBe(0)
  expect(broker.events.messages('info')).toContain('a log is deleted')
})

it('a follower keeps its records as a stray when its leader returns without any', async () => {
  const [leader, follower] = [cluster.broker(1), cluster.broker(2)]
  await leader.stop()
  await leader.disk.remove('/data/events-0')
  for (const file of leader.disk.files('/data')) {
    if (file.endsWith('checkpoint')) await leader.disk.remove(file)
  }
  cluster.controller.apply([{ ...change, leader: 1 }])
  await leader.start()
  await until('the leadership', () => leader.partition.leading !== null)
  expect(await produce(leader, 'new', 20_000)).toBeNull()
  const { logs } = follower.replicas
  const strays = (await logs.describe()).flatMap((directory) => directory.strays)
  expect(strays).toMatchObject([{ reason: 'diverged', logEndOffset: 1 }])
  expect(await readAll(await follower.partition.openLog())).toEqual([[0, 'new']])
})
