// A broker loses a replica's disk and keeps serving from another disk: the other replicas continue
// without it at once.

import { registerBroker } from '@samsa/controller/cluster'
import { expect, it } from 'vitest'
import { decideContext } from '../../../../support/controller/controllers.ts'
import {
  produce,
  startReplicaCluster,
  topicId,
  until,
} from '../../../../support/replica/replica-cluster.ts'

it('a broker whose disk failed stays out of the ISR after it registers again', async () => {
  const cluster = await startReplicaCluster(3, { minInsyncReplicas: 2 })
  const { controller } = cluster
  const partition = () => {
    const found = controller.image.topicsById.get(topicId)?.partitions[0]
    if (found === undefined) throw new Error('there is no partition')
    return found
  }
  try {
    const first = cluster.broker(1)
    await until('it leads', () => first.partition.leading !== null)
    expect(await produce(first, 'a')).toBeNull()
    await until('directories are known', () => !partition().directories[0]?.startsWith('AAAAAA'))
    first.disk.onOperation = () => ({ kind: 'error', code: 'EIO' })
    await expect(produce(first, 'lost')).rejects.toThrow()
    const known = controller.image.brokers.get(1)
    const registration = {
      ...known,
      brokerId: 1,
      clusterId: controller.image.clusterId,
      logDirs: ['ZZZZZZZZZZZZZZZZZZZZZQ'],
      previousBrokerEpoch: -1,
    }
    const decision = registerBroker(controller.image, registration as never, decideContext())
    controller.apply(decision.records)
    await until('another leads', () => partition().leader > 1)
    const next = cluster.broker(partition().leader)
    await until('it has begun', () => next.partition.leading !== null)
    for (const value of ['b', 'c', 'd']) {
      expect(await produce(next, value)).toBeNull()
      expect(partition().isr).not.toContain(1)
    }
  } finally {
    await cluster.close()
  }
})
