// Queues for which the brokers' heaps have no room are refused before they are made.

import { expect, it } from 'vitest'
import {
  admin,
  durable,
  exclusive,
  TopologyCluster,
} from '../../../../../support/messaging/topology-cluster.ts'

/** Half of it holds ten durable queues. */
const heapBytesMax = 2 * 10 * 48 * 1024
const refusal = /memory for queues of .* is used up: delete queues, or raise/

/** Returns how many of these queues are made, one after the other. */
async function declare(cluster: TopologyCluster, queue: typeof durable): Promise<number> {
  for (let count = 0; count < 100; count++) {
    const declared = cluster.at(1).topology.declareQueue(admin, queue(`q${count}`))
    const error = await cluster.run(declared.then(() => null, String))
    if (error === null) continue
    expect(error).toMatch(refusal)
    return count
  }
  return Infinity
}

it('makes no topic beyond the limit, and takes existing queues, and new ones after a deletion', async () => {
  const cluster = new TopologyCluster([1], { heapBytesMax })
  const { topology } = cluster.at(1)
  expect(await declare(cluster, durable)).toBe(10)
  expect(cluster.image.topicsByName.size).toBe(10)
  await cluster.run(topology.declareQueue(admin, durable('q0')))
  await cluster.run(topology.deleteQueue(admin, 'q0', { ifUnused: false, ifEmpty: false }))
  await cluster.run(topology.declareQueue(admin, durable('next')))
})

it('counts the declarations that still wait for the controller', async () => {
  const cluster = new TopologyCluster([1], { heapBytesMax })
  const declared = Array.from({ length: 30 }, (_, index) =>
    cluster.at(1).topology.declareQueue(admin, durable(`q${index}`)),
  )
  await cluster.run(Promise.allSettled(declared))
  expect(cluster.image.topicsByName.size).toBe(10)
})

it('has room for more queues if they are in memory, or spread over more brokers', async () => {
  expect(await declare(new TopologyCluster([1], { heapBytesMax }), exclusive)).toBe(40)
  const nine = new TopologyCluster([1, 2, 3, 4, 5, 6, 7, 8, 9], { heapBytesMax })
  Object.assign(nine.context, { random: (bound: number) => nine.image.topicsByName.size % bound })
  const count = await declare(nine, durable)
  expect(count).toBeGreaterThan(10)
  expect(count).toBeLessThanOrEqual(20)
})
