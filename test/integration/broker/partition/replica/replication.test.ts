// Three brokers over real gRPC: when records are committed and what followers hold, also when
// leaders change, followers lag and logs diverge.

import { messageBytesMax } from '@samsa/proto/grpc/options'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { afterEach, describe, expect, it, vi } from 'vitest'
import { readAll } from '../../../../support/disk/log-fixture.ts'
import {
  produce,
  type ReplicaCluster,
  startReplicaCluster,
  type TestBroker,
  until,
} from '../../../../support/replica/replica-cluster.ts'

let cluster: ReplicaCluster

afterEach(() => cluster.close())

async function leader(id: number): Promise<TestBroker> {
  const broker = cluster.broker(id)
  await until(`broker ${id} leads`, () => broker.partition.leading !== null)
  return broker
}

function ends(): (number | undefined)[] {
  return cluster.brokers.map(({ partition }) => partition.log?.logEndOffset)
}

async function contents(broker: TestBroker): Promise<[number, string][]> {
  const { log } = broker.partition
  return log === null ? [] : readAll(log)
}

describe('a partition of three replicas', () => {
  it('replicates its records to all of them, and commits them', async () => {
    cluster = await startReplicaCluster(3)
    const first = await leader(1)
    const results = await Promise.all(
      Array.from({ length: 100 }, (_, index) => produce(first, `record ${index}`)),
    )
    expect(results.every((error) => error === null)).toBe(true)
    expect(ends()).toEqual([100, 100, 100])
    const expected = await contents(first)
    expect(expected).toHaveLength(100)
    for (const id of [2, 3]) expect(await contents(cluster.broker(id))).toEqual(expected)
    await until('followers know what is committed', () =>
      cluster.brokers.every(({ partition }) => partition.log?.highWatermark === 100),
    )
  })

  it('replicates large batches that together exceed the in-flight limit', async () => {
    cluster = await startReplicaCluster(3)
    const first = await leader(1)
    const value = 'x'.repeat(900_000)
    const work = Array.from({ length: 30 }, () => produce(first, value, 60_000))
    expect((await Promise.all(work)).every((error) => error === null)).toBe(true)
    expect(ends()).toEqual([30, 30, 30])
  }, 120_000)

  it('replicates a batch that exceeds the usual gRPC message limit', async () => {
    cluster = await startReplicaCluster(2, { maxMessageBytes: 2 * messageBytesMax })
    const first = await leader(1)
    expect(await produce(first, 'x'.repeat(messageBytesMax), 20_000)).toBeNull()
    expect(await produce(first, 'after')).toBeNull()
    expect(ends()).toEqual([2, 2])
  }, 60_000)

  it('commits without a stopped follower once it is out of the ISR', async () => {
    cluster = await startReplicaCluster(3, { lagTimeMaxMs: 1000 })
    const first = await leader(1)
    await produce(first, 'before')
    await cluster.broker(3).stop()
    expect(await produce(first, 'after')).toBeNull()
    expect(first.leading.isr).toEqual([1, 2])
    expect(first.replicas.metrics.isrShrinks).toBe(1)
    await cluster.broker(3).start()
    await until('it is back', () => first.leading.isr.length === 3)
    expect(await contents(cluster.broker(3))).toEqual(await contents(first))
  })

  it('commits nothing while the ISR is below min.insync.replicas', async () => {
    cluster = await startReplicaCluster(3, { minInsyncReplicas: 3, lagTimeMaxMs: 1000 })
    const first = await leader(1)
    await produce(first, 'before')
    await cluster.broker(3).stop()
    expect(await produce(first, 'after', 300)).toBe('REQUEST_TIMED_OUT')
    await until('it is out', () => first.leading.isr.length === 2)
    expect(first.leading.isUnderMinIsr).toBe(true)
    expect(first.partition.log?.highWatermark).toBe(1)
    await cluster.broker(3).start()
    await until('all is committed', () => first.partition.log?.highWatermark === 2)
  })

  it('loses nothing when its leader dies, and the leader comes back as a follower', async () => {
    cluster = await startReplicaCluster(3)
    const first = await leader(1)
    for (let index = 0; index < 20; index++) await produce(first, `old ${index}`)
    const kept = await contents(first)
    await first.stop()
    cluster.controller.fence(1)
    const second = await leader(2)
    await until('it has caught up', () => second.leading.isCaughtUp)
    expect(await produce(second, 'new')).toBeNull()
    await first.start()
    await until('it follows', () => first.partition.log?.logEndOffset === 21)
    await until('it is in sync', () => second.leading.isr.length === 3)
    expect(await contents(first)).toEqual([...kept, [20, 'new']])
  })

  it('truncates records that only the former leader had', async () => {
    cluster = await startReplicaCluster(3)
    const first = await leader(1)
    await produce(first, 'kept')
    // With both followers stopped, only the leader gets the next records.
    await cluster.broker(2).stop()
    await cluster.broker(3).stop()
    cluster.controller.refuseIsrChanges = true
    expect(await produce(first, 'lost', 200)).toBe('REQUEST_TIMED_OUT')
    await first.stop()
    await cluster.broker(2).start()
    await cluster.broker(3).start()
    cluster.controller.refuseIsrChanges = false
    cluster.controller.fence(1)
    const second = await leader(2)
    await until('it has caught up', () => second.leading.isCaughtUp)
    expect(await produce(second, 'instead')).toBeNull()
    await first.start()
    await until('it is in sync', () => second.leading.isr.length === 3)
    const expected = [
      [0, 'kept'],
      [1, 'instead'],
    ]
    for (const broker of cluster.brokers) expect(await contents(broker)).toEqual(expected)
    expect(first.replicas.metrics.truncations).toBe(1)
  })

  it('gets followers in sync with a leader whose log ends in a compaction gap', async () => {
    cluster = await startReplicaCluster(2)
    const [first, second] = [await leader(1), cluster.broker(2)]
    const { topicId, log } = first.leading
    const change = { type: 'partitionChange', topicId, partitionId: 0 } as const
    cluster.controller.apply([{ ...change, leader: -1, isr: [1] }])
    for (const baseOffset of [0, 9]) {
      const batch = encodeBatch([{ key: null, value: Buffer.from('kept') }], {
        baseOffset,
        leaderEpoch: 0,
      })
      await log.appendAsFollower(batch).written
    }
    await log.truncateTo(5)
    cluster.controller.apply([{ ...change, leader: 1 }])
    await until('it is in sync', () => first.partition.leading?.isr.length === 2)
    expect(ends()).toEqual([5, 5])
    expect(await produce(first, 'after')).toBeNull()

    cluster.controller.apply([{ ...change, leader: 2 }])
    expect(await produce(await leader(2), 'last')).toBeNull()
    for (const broker of [first, second]) {
      expect((await contents(broker)).map(([offset]) => offset)).toEqual([0, 5, 6])
      expect(broker.replicas.metrics.truncations).toBe(0)
    }
    expect((await second.leading.log.check().next(1 << 20)).damage).toBeNull()
  })

  it('replicates across compaction gaps without checking the whole log', async () => {
    cluster = await startReplicaCluster(2)
    const first = await leader(1)
    const { topicId, log } = first.leading
    const change = { type: 'partitionChange', topicId, partitionId: 0 } as const
    cluster.controller.apply([{ ...change, leader: -1, isr: [1] }])
    // Batches this large are read one at a time, so each read begins in an offset gap.
    const records = [{ key: null, value: Buffer.alloc(600_000) }]
    for (const baseOffset of [3, 9, 20]) {
      await log.appendAsFollower(encodeBatch(records, { baseOffset, leaderEpoch: 0 })).written
    }
    const check = vi.spyOn(log, 'check')
    cluster.controller.apply([{ ...change, leader: 1 }])
    await until('it is in sync', () => first.partition.leading?.isr.length === 2)
    expect((await contents(cluster.broker(2))).map(([offset]) => offset)).toEqual([3, 9, 20])
    expect(check).not.toHaveBeenCalled()
  })

  it('fails waiting produces with NOT_LEADER_OR_FOLLOWER when leadership moves', async () => {
    cluster = await startReplicaCluster(3)
    const first = await leader(1)
    await cluster.broker(2).stop()
    await cluster.broker(3).stop()
    const waiting = produce(first, 'nobody knows')
    cluster.controller.apply([
      { type: 'partitionChange', topicId: first.partition.topicId, partitionId: 0, leader: 2 },
    ])
    expect(await waiting).toBe('NOT_LEADER_OR_FOLLOWER')
  })

  it('is fetched from its start by a replica that is added', async () => {
    cluster = await startReplicaCluster(3)
    const first = await leader(1)
    const { topicId } = first.partition
    const change = { type: 'partitionChange', topicId, partitionId: 0 } as const
    cluster.controller.apply([{ ...change, replicas: [1, 2], isr: [1, 2] }])
    await until('the log is gone', () => cluster.broker(3).replicas.find(topicId, 0) === undefined)
    for (let index = 0; index < 10; index++) await produce(first, `record ${index}`)
    cluster.controller.apply([{ ...change, replicas: [1, 2, 3] }])
    await until('it is in sync', () => first.leading.isr.length === 3)
    expect(await contents(cluster.broker(3))).toEqual(await contents(first))
  })

  it("restarts a follower at the leader's log start offset if it is behind that", async () => {
    cluster = await startReplicaCluster(3, { lagTimeMaxMs: 1000 })
    const first = await leader(1)
    for (let index = 0; index < 5; index++) await produce(first, `record ${index}`)
    await cluster.broker(3).stop()
    for (let index = 5; index < 10; index++) await produce(first, `record ${index}`)
    await first.partition.log?.deleteRecords(8)
    await cluster.broker(3).start()
    await until('it is in sync', () => first.leading.isr.length === 3)
    const third = cluster.broker(3).partition.log
    expect(third?.logStartOffset).toBe(8)
    expect(await contents(cluster.broker(3))).toEqual([
      [8, 'record 8'],
      [9, 'record 9'],
    ])
  })
})
