// Internal topics created when there were fewer brokers than the requested replication factor.

import {
  growInternalTopics,
  hasAllReplicas,
  hasLostReplicas,
} from '@samsa/controller/replication/replica-targets'
import { describe, expect, it } from 'vitest'
import { applied, brokerRecordOf } from '../../../support/controller/controllers.ts'
import {
  context,
  fence,
  partition,
  withPartitions,
} from '../../../support/controller/partitions.ts'

const single = { replicas: [1] }
const singles = (length: number) => Array.from({ length }, () => single)
const three = { topic: 't', replicationFactor: 3 }

function grow(image: Parameters<typeof growInternalTopics>[0], copies = three) {
  const { records, response } = growInternalTopics(image, [copies], context)
  const isWhole = hasAllReplicas(image, [copies])
  return { begun: response, isWhole, image: applied(image, records) }
}

describe('an internal topic below its replication factor', () => {
  it('gets more replicas, spread over the brokers, and keeps its leaders meanwhile', () => {
    const { begun, isWhole, image } = grow(withPartitions(singles(8)))
    expect({ begun, isWhole }).toEqual({ begun: 8, isWhole: false })
    const held = new Map<number, number>()
    const preferred = new Map<number | undefined, number>()
    for (let index = 0; index < 8; index++) {
      const { replicas, addingReplicas, leader } = partition(image, index)
      expect(replicas).toHaveLength(3)
      expect(replicas).toContain(1)
      expect(addingReplicas).toHaveLength(2)
      expect(leader).toBe(1)
      for (const id of replicas) held.set(id, (held.get(id) ?? 0) + 1)
      preferred.set(replicas[0], (preferred.get(replicas[0]) ?? 0) + 1)
    }
    for (const id of [2, 3, 4]) expect(held.get(id)).toBeGreaterThanOrEqual(5)
    expect(Math.max(...preferred.values())).toBeLessThanOrEqual(3)
  })

  it('gets them on other machines', () => {
    const brokers = ['x', 'x', 'y', 'z'].map((machine, at) => ({ id: at + 1, machine }))
    const { image } = grow(applied(withPartitions(singles(8)), brokers.map(brokerRecordOf)))
    for (let index = 0; index < 8; index++) {
      expect(new Set(partition(image, index).replicas)).toEqual(new Set([1, 3, 4]))
    }
  })

  it('is reassigned ten partitions at a time', () => {
    const first = grow(withPartitions(singles(25)))
    expect(first).toMatchObject({ begun: 10, isWhole: false })
    expect(grow(first.image)).toMatchObject({ begun: 0, isWhole: false })
  })

  it('gets no more replicas than there are unfenced brokers', () => {
    const image = fence(fence(withPartitions([single]), 3), 4)
    const grown = grow(image)
    expect(partition(grown.image).replicas).toHaveLength(2)
    expect(grow(fence(image, 2))).toMatchObject({ begun: 0, isWhole: true })
  })

  it('has a lower min.insync.replicas override raised to the configured value', () => {
    const copies = { ...three, minInsyncReplicas: 2 }
    const minInsync = (image: ReturnType<typeof grow>['image']) =>
      image.configs.get('topic:t')?.get('min.insync.replicas')
    const fewer = withPartitions([single], { minInsync: 1, elr: true })
    expect(minInsync(grow(fewer, copies).image)).toBe('2')
    const second = growInternalTopics(fewer, [three, copies], context)
    expect(second.records.filter(({ type }) => type === 'config')).toHaveLength(1)
    const more = withPartitions([single], { minInsync: 3 })
    expect(minInsync(grow(more, copies).image)).toBe('3')
    expect(minInsync(grow(withPartitions([single]), copies).image)).toBeUndefined()
  })

  it('keeps a lagging adding replica out of the ELR: the leader commits without it', () => {
    const growing = { replicas: [1, 2, 3], isr: [1, 2], adding: [2, 3] }
    const image = fence(withPartitions([growing], { minInsync: 2, elr: true }), 2)
    expect(partition(image)).toMatchObject({ isr: [1], elr: [] })
    const grown = fence(
      withPartitions([{ ...growing, adding: [] }], { minInsync: 2, elr: true }),
      2,
    )
    expect(partition(grown)).toMatchObject({ isr: [1], elr: [2] })
  })

  it('counts as having lost replicas after a cancellation or removal, not a move', () => {
    const single = withPartitions([{ replicas: [1] }])
    const growing = withPartitions([{ replicas: [1, 2, 3], isr: [1], adding: [2, 3] }])
    const whole = withPartitions([{ replicas: [1, 2, 3] }])
    const leaving = withPartitions([{ replicas: [1, 2, 3], removing: [3] }])
    const moving = withPartitions([{ replicas: [1, 2, 3, 4], adding: [4], removing: [3] }])
    const hasLost = (before: typeof single, after: typeof single) =>
      hasLostReplicas(before, after, [three])
    expect(hasLost(growing, single)).toBe(true)
    expect(hasLost(whole, leaving)).toBe(true)
    expect(hasLost(single, growing)).toBe(false)
    expect(hasLost(growing, whole)).toBe(false)
    expect(hasLost(whole, moving)).toBe(false)
    expect(hasLost(moving, whole)).toBe(false)
  })

  it('is left alone if it is fully replicated, leaderless or missing', () => {
    expect(grow(withPartitions([{ replicas: [1, 2, 3] }]))).toMatchObject({
      begun: 0,
      isWhole: true,
    })
    const leaderless = withPartitions([{ replicas: [1], isr: [1], leader: -1 }])
    expect(grow(leaderless)).toMatchObject({ begun: 0, isWhole: false })
    expect(grow(withPartitions([single]), { ...three, topic: 'none' })).toMatchObject({
      isWhole: true,
    })
  })
})
