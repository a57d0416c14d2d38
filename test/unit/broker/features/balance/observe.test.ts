// What keeps the cluster from acting, as the metadata shows it; and which throttles it removes.

import { observe, type Report } from '@samsa/broker/features/balance/observe'
import { ownThrottles, throttlesFor } from '@samsa/broker/features/balance/throttles'
import { configRecord } from '@samsa/controller/configs'
import type { MetadataImage } from '@samsa/controller/image'
import { alterReassignments } from '@samsa/controller/replication/reassignments'
import { describe, expect, it } from 'vitest'
import { applied } from '../../../../support/controller/controllers.ts'
import { context, fence, withPartition } from '../../../../support/controller/partitions.ts'

const plain = { ...withPartition({ replicas: [1, 2, 3] }), controllerId: 1 }
const traffic = { writes: 1, writtenBytes: 1, reads: 0, readBytes: 0, sizeBytes: 1 }
const stats = {
  cpuFraction: 0.5,
  busyFraction: 0.5,
  partitions: [{ topic: 't', index: 0, ...traffic }],
}

function seen(image: MetadataImage, { staleId = -1, isInternal = false } = {}) {
  const reports = Array.from(image.brokers.keys(), (id): [number, Report] => {
    return [id, { stats: id === staleId ? null : stats, spareBytes: 1 }]
  })
  return observe(image, new Map(reports), () => isInternal)
}

describe('an observation', () => {
  it('has the brokers with replicas, and each partition as its present leader reports it', () => {
    expect(seen(plain)).toMatchObject({
      obstacle: null,
      brokers: [{ id: 1 }, { id: 2 }, { id: 3 }],
      partitions: [{ leader: 1, freedom: 'replicas' }],
    })
    expect(seen(plain, { isInternal: true }).partitions).toMatchObject([{ freedom: 'none' }])
    expect(seen({ ...plain, controllerId: 2 }).membership).not.toBe(seen(plain).membership)
  })

  it('leaves a topic where its owner has put it', () => {
    const pin = configRecord({ type: 'topic', name: 't' }, 'samsa.balance.enable', 'false')
    expect(seen(applied(plain, [pin])).partitions).toMatchObject([{ freedom: 'none' }])
  })

  it('names a missing controller, broker or report, and a reassignment', () => {
    expect(seen({ ...plain, controllerId: -1 }).obstacle).toContain('no active controller')
    expect(seen(fence(plain, 3)).obstacle).toContain('broker 3 is down')
    expect(seen(plain, { staleId: 2 }).obstacle).toContain('broker 2 reports no load')
    const reassignments = [{ topic: 't', partitionIndex: 0, replicas: [1, 2, 4] }]
    const request = { reassignments, allowReplicationFactorChange: false }
    const moving = applied(plain, alterReassignments(plain, request, context).records)
    expect(seen(moving).obstacle).toContain('being reassigned')
  })
})

describe('a throttle', () => {
  const changed = (image: MetadataImage, resources: ReturnType<typeof throttlesFor>) =>
    applied(
      image,
      resources.flatMap((one) =>
        one.changes.map(({ name, value }) => configRecord(one, name, value)),
      ),
    )
  const own = throttlesFor(2, [{ topic: 't', index: 0 }], 5000)

  const at = (throttleBytesPerSecond: number, mode: 'leaders' | 'replicas' = 'leaders') => {
    return { mode, throttleBytesPerSecond }
  }

  it("is an administrator's by default, if it has another rate", () => {
    expect(ownThrottles(changed(plain, own), at(9000))).toEqual([])
    expect(ownThrottles(changed(plain, own), at(5000))).toHaveLength(2)
  })

  it('keeps further replicas away, and is found without memory, also at another rate', () => {
    const image = changed(plain, own)
    expect(seen(image).brokers[1]?.spareBytes).toBe(0)
    expect(seen(image).partitions).toMatchObject([{ freedom: 'leaders' }])
    expect([...changed(image, ownThrottles(image, at(9000, 'replicas'))).configs]).toEqual([
      ...plain.configs,
    ])
  })

  it('is found after its topic was deleted', () => {
    expect(ownThrottles(changed(plain, own.slice(0, 1)), at(5000))).toHaveLength(1)
  })

  it('is left alone if a command or a user has set it', () => {
    const image = changed(plain, own)
    const others = [
      configRecord({ type: 'broker', name: '2' }, 'leader.replication.throttled.rate', '5000'),
      configRecord({ type: 'topic', name: 't' }, 'follower.replication.throttled.replicas', '*'),
    ]
    for (const record of others)
      expect(ownThrottles(applied(image, [record]), at(5000))).toEqual([])
  })
})
