// The stored locks of RocketMQ's consumers, on a real share partition whose store is slow.

import { LockLeader } from '@samsa/broker/features/rocketmq/share-groups/lock-leader'
import { expect, it } from 'vitest'
import { openSharePartitions, sharedTopic } from '../../../../../support/share-partition.ts'
import { turns } from '../../../../../support/turns.ts'

it('delivers and acknowledges through the longest pause that the cluster tolerates', async () => {
  const { sharePartitions, partition, persister, time } = await openSharePartitions()
  const leader = new LockLeader({
    sharePartitions,
    metadata: () => ({ topicsById: new Map([[sharedTopic.id, sharedTopic]]) }),
    metrics: { onFetched() {} },
    clock: time,
    timers: time,
  } as never)
  const paused = async <T>(begin: () => Promise<T>) => {
    persister.isHolding = true
    const result = begin()
    await turns(20)
    time.advance(8_000)
    await turns(20)
    persister.isHolding = false
    persister.letGo()
    return result
  }
  persister.isInitialized = true
  await partition.produce(1)
  const queue = { topicId: sharedTopic.id, groupId: 'group' }
  await leader.queues.partitionOf({ ...queue, partition: 0 })
  const filter = { type: 'TAG', expression: '*' }
  const take = { ...queue, partitions: [0], filter, recordsMax: 1, bytesMax: 1e6, lockMs: 60_000 }
  const { parts } = await paused(() => leader.take(take as never))
  expect(parts).toEqual([{ partition: 0, deliveryCounts: [1] }])
  const locks = [{ offset: 0, deliveryCount: 1 }]
  const accept = { ...queue, partition: 0, change: 'accept', durationMs: 0, locks } as const
  expect(await paused(() => leader.change(accept))).toEqual({ wasHeld: [true] })
})
