// Nodes with several brokers: their registrations, and replicas that move within a node.

import { registerBroker } from '@samsa/controller/cluster'
import type { MetadataImage } from '@samsa/controller/image'
import { createPartitions } from '@samsa/controller/partitions'
import { alterReassignments } from '@samsa/controller/replication/reassignments'
import { growInternalTopics, hasAllReplicas } from '@samsa/controller/replication/replica-targets'
import type { BrokerRegistration } from '@samsa/controller/requests'
import { describe, expect, it } from 'vitest'
import {
  applied,
  directoryOf,
  imageWith,
  nodesWith,
  registration,
} from '../../support/controller/controllers.ts'
import {
  context,
  fence,
  partition,
  restart,
  unregister,
  withPartition,
} from '../../support/controller/partitions.ts'

const further = { parentNodeId: 1 }

describe('a registration', () => {
  const brokers = nodesWith(3, 2)
  const image = withPartition({ replicas: [1001, 2] }, { brokers })

  it('cannot take the id of a broker of another node', () => {
    expect(() => restart(image, 1001)).toThrow(/as a part of node 1, so this node .* node.id/)
    expect(() => restart(image, 1002, further)).toThrow('as a part of node 2, so node 1 cannot')
    expect(() => restart(imageWith([{ id: 1001 }]), 1001, further)).toThrow(
      /as a node of its own.*samsa cluster unregister 1001/,
    )
  })

  it('cannot take the id of a controller, or bring two replicas together', () => {
    const ids = { incarnationId: directoryOf(1), directoryId: directoryOf(1) }
    const controller = { controllerId: 3001, ...ids, endpoints: [], features: [] }
    const withController = applied(image, [{ type: 'registerController', ...controller }])
    expect(() => restart(withController, 3001, further)).toThrow('a controller has that id')
    const apart = withPartition({ replicas: [1, 1001] }, { brokers: [{ id: 1 }, { id: 1001 }] })
    expect(() => restart(unregister(apart, 1001), 1001, further)).toThrow('two replicas of t-0')
  })

  it("with a lower count unregisters the node's fenced brokers that have no replicas", () => {
    const left = (before: MetadataImage, options: Partial<BrokerRegistration>) =>
      [...restart(before, 1, options).brokers.keys()].sort((a, b) => a - b)
    const stopped = [1001, 2001, 1002].reduce(fence, image)
    expect(left(stopped, { brokerCount: 1 })).toEqual([1, 2, 1001, 1002])
    expect(left(stopped, { brokerCount: 3 })).toContain(2001)
    expect(left(stopped, {})).toContain(2001)
    expect(left(image, { brokerCount: 1 })).toContain(2001)
  })

  it('of a node with one broker writes what it would without the count', () => {
    const records = (options: Partial<BrokerRegistration>) =>
      registerBroker(imageWith([]), registration(options), context).records
    expect(records({ brokerCount: 1 })).toEqual(records({}))
  })
})

describe('replicas', () => {
  const world = { brokers: nodesWith(2, 2, 2), minInsync: 2, elr: true }
  const reassign = (image: MetadataImage, replicas: number[] | null) => {
    const reassignments = [{ topic: 't', partitionIndex: 0, replicas }]
    const request = { reassignments, allowReplicationFactorChange: true }
    const { records, response } = alterReassignments(image, request, context)
    return { message: response[0]?.message, image: applied(image, records) }
  }

  it('move within a node, but never end on the same one', () => {
    const image = withPartition({ replicas: [1, 2, 3] }, world)
    expect(reassign(image, [1, 1001, 3]).message).toContain('1 and 1001, which are both on node 1')
    const moving = reassign(image, [1001, 2, 3]).image
    expect(partition(moving).replicas).toEqual([1001, 2, 3, 1])
    const topics = [{ name: 't', count: 2, assignments: null }]
    const { records } = createPartitions(moving, { topics, validateOnly: false }, context)
    expect(partition(applied(moving, records), 1).replicas).toHaveLength(3)
  })

  it('stay eligible leaders when the rest of the ISR is on too few nodes', () => {
    const sketch = { replicas: [1001, 1002, 1, 2], adding: [1001, 1002], removing: [1, 2] }
    const image = fence(withPartition({ ...sketch, isr: [1, 2, 1001] }, world), 2)
    expect(partition(image)).toMatchObject({ isr: [1, 1001], elr: [2] })
  })

  it('are not left on one node by a cancellation', () => {
    const sketch = { replicas: [1001, 1002, 1, 2], adding: [1001, 1002], removing: [1, 2] }
    const { image } = reassign(withPartition({ ...sketch, isr: [1001] }, world), [3, 2])
    expect(partition(image).removingReplicas).toContain(1001)
    expect(reassign(image, null).message).toContain('two replicas would stay on one node')
  })

  it('of internal topics grow to the number of nodes', () => {
    const desired = [{ topic: 't', replicationFactor: 3 }]
    const on = (...counts: number[]) =>
      withPartition({ replicas: [1001] }, { brokers: nodesWith(...counts) })
    expect(hasAllReplicas(on(3), desired)).toBe(true)
    const { records } = growInternalTopics(on(3, 3), desired, context)
    expect(partition(applied(on(3, 3), records)).replicas).toEqual([1001, 2])
  })
})
