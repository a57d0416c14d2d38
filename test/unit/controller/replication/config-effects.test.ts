// Changed configs and features, and what they do to partitions in the same decision.

import { alterConfigs, incrementalAlterConfigs } from '@samsa/controller/configs'
import { updateFeatures } from '@samsa/controller/feature-updates'
import { bootstrapRecords, eligibleLeaders } from '@samsa/controller/features'
import { type ConfigResource, configOverrides, type MetadataImage } from '@samsa/controller/image'
import { emptyImage } from '@samsa/controller/image/draft'
import { withPartitionChanges } from '@samsa/controller/replication/config-effects'
import { describe, expect, it } from 'vitest'
import { applied } from '../../../support/controller/controllers.ts'
import {
  context,
  fence,
  partition,
  type Sketch,
  withPartition,
} from '../../../support/controller/partitions.ts'

const topic: ConfigResource = { type: 'topic', name: 't' }
const cluster: ConfigResource = { type: 'broker', name: '' }
const minInsync = 'min.insync.replicas'

function configure(image: MetadataImage, on: ConfigResource, name: string, value: string | null) {
  const operation = value === null ? 'delete' : 'set'
  const changes = [{ name, operation, value } as const]
  const request = { resources: [{ ...on, changes }], validateOnly: false }
  const decided = incrementalAlterConfigs(image, request, context)
  const { records, response } = withPartitionChanges(image, decided, context.topicDefaults)
  return { image: applied(image, records), response: response[0], records }
}

describe('min.insync.replicas', () => {
  const world = { elr: true, minInsync: 2 }
  const short = fence(withPartition({ replicas: [1, 2] }, world), 2)

  it('that is lowered to the ISR size clears the ELR', () => {
    expect(partition(short)).toMatchObject({ isr: [1], elr: [2] })
    expect(partition(configure(short, topic, minInsync, '1').image).elr).toEqual([])
    expect(partition(configure(short, topic, minInsync, null).image).elr).toEqual([])
  })

  it('of the cluster applies to topics without an override', () => {
    expect(partition(configure(short, cluster, minInsync, '1').image).elr).toEqual([2])
    const image = configure(configure(short, cluster, minInsync, '2').image, topic, minInsync, null)
    expect(partition(image.image).elr).toEqual([2])
    expect(partition(configure(image.image, cluster, minInsync, '1').image).elr).toEqual([])
  })

  it('cannot be set per broker or removed from the cluster while ELR is enabled', () => {
    const one: ConfigResource = { type: 'broker', name: '1' }
    expect(configure(short, one, minInsync, '1').response).toMatchObject({
      error: 'INVALID_CONFIG',
      message: 'Broker-level min.insync.replicas cannot be altered while ELR is enabled.',
    })
    const image = configure(short, cluster, minInsync, '2').image
    expect(configure(image, cluster, minInsync, null).response).toMatchObject({
      error: 'INVALID_CONFIG',
      message: 'Cluster-level min.insync.replicas cannot be removed while ELR is enabled.',
    })
    const without = { resources: [{ ...cluster, configs: [] }], validateOnly: false }
    expect(alterConfigs(image, without, context).response[0]?.error).toBe('INVALID_CONFIG')
    const free = withPartition({ replicas: [1] })
    expect(configure(free, one, minInsync, '1').response?.error).toBe('NONE')
  })
})

describe('unclean.leader.election.enable', () => {
  it('elects a leader for a leaderless partition at once', () => {
    const image = fence(withPartition({ replicas: [1, 2], isr: [1] }), 1)
    const unclean = configure(image, topic, 'unclean.leader.election.enable', 'true').image
    expect(partition(unclean)).toMatchObject({ leader: 2, isr: [2], recovering: true })
    const everywhere = configure(image, cluster, 'unclean.leader.election.enable', ' TRUE ').image
    expect(partition(everywhere).leader).toBe(2)
  })

  it('changes no partition that has a leader', () => {
    const image = withPartition({ replicas: [1, 2], isr: [1] })
    const { records } = configure(image, topic, 'unclean.leader.election.enable', 'true')
    expect(records.map(({ type }) => type)).toEqual(['config'])
  })
})

describe('a config unrelated to replication', () => {
  it('changes no partition, not even one that could get a leader', () => {
    const image = withPartition({ replicas: [1, 2], leader: -1 })
    for (const [on, name] of [
      [cluster, 'log.retention.ms'],
      [topic, 'retention.ms'],
    ] as const) {
      expect(configure(image, on, name, '1').records.map(({ type }) => type)).toEqual(['config'])
      // A config that does concern replication elects one.
      expect(partition(configure(image, on, minInsync, '2').image).leader).toBe(1)
    }
  })
})

describe('eligible leader replicas', () => {
  function turn(image: MetadataImage, level: number, options: { minInsyncReplicas?: number } = {}) {
    const upgradeType = level === 0 ? ('safe-downgrade' as const) : ('upgrade' as const)
    const updates = [{ name: eligibleLeaders.name, maxVersionLevel: level, upgradeType }]
    const topicDefaults = { ...context.topicDefaults, ...options }
    const decided = updateFeatures(image, { updates, validateOnly: false }, { topicDefaults })
    expect(decided.response[0]).toMatchObject({ error: 'NONE' })
    return applied(image, decided.records)
  }
  const founded = applied(emptyImage, bootstrapRecords('c', { minInsyncReplicas: 1 }))
  const image = (sketch: Sketch) => withPartition(sketch, { elr: true, minInsync: 2 })

  it('that are disabled become the ISR if the ISR is empty', () => {
    const short = image({ replicas: [1, 2], isr: [], leader: -1, elr: [2, 1], lastKnownElr: [1] })
    expect(partition(turn(short, 0))).toMatchObject({
      isr: [2, 1],
      elr: [],
      lastKnownElr: [],
      leader: 1,
    })
    const one = image({ replicas: [1, 2], isr: [1], elr: [2] })
    expect(partition(turn(one, 0))).toMatchObject({ isr: [1], elr: [], leader: 1 })
  })

  it('that are disabled elect the last known leader, in recovery', () => {
    const lost = image({ replicas: [1, 2], isr: [], leader: -1, lastKnownElr: [2] })
    expect(partition(turn(lost, 0))).toMatchObject({ isr: [2], leader: 2, recovering: true })
  })

  it('that are enabled set a cluster-level min.insync.replicas if the default is not 1', () => {
    const off = applied(founded, [
      { type: 'featureLevel', name: eligibleLeaders.name, featureLevel: 0 },
    ])
    expect(configOverrides(turn(off, 1), 'broker', '').has(minInsync)).toBe(false)
    const two = turn(off, 1, { minInsyncReplicas: 2 })
    expect(configOverrides(two, 'broker', '').get(minInsync)).toBe('2')
    expect(turn(two, 1).offset).toBe(two.offset)
  })
})
