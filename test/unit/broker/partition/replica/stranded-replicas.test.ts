// Replicas whose log directory is offline are not recreated elsewhere while they may be the ones
// that hold acknowledged records.

import type { LogActionOf, LogManager } from '@samsa/broker/log/log-manager'
import {
  ReplicaManager,
  type ReplicaManagerOptions,
} from '@samsa/broker/partition/replica/replica-manager'
import type { MetadataDelta, MetadataImage, PartitionImage } from '@samsa/controller/image'
import { emptyImage } from '@samsa/controller/image/draft'
import { describe, expect, it } from 'vitest'

const [online, offline, unassigned] = ['disk-online', 'disk-offline', ''].map((name) => {
  return name.padEnd(22, 'A')
}) as [string, string, string]
const topicId = 'topic'.padEnd(22, 'A')

const partition: PartitionImage = {
  index: 0,
  replicas: [1, 2],
  isr: [2],
  leader: 2,
  leaderEpoch: 3,
  partitionEpoch: 3,
  addingReplicas: [],
  removingReplicas: [],
  directories: [offline, 'elsewhere'],
  elr: [],
  lastKnownElr: [],
  recovering: false,
}

function imageOf(changes: Partial<PartitionImage>): MetadataImage {
  const topic = { name: 't', id: topicId, partitions: [{ ...partition, ...changes }] }
  return {
    ...emptyImage,
    removals: [{ topicId, partition: 0, brokerId: 1, leaderEpoch: 3 }],
    topicsById: new Map([[topicId, topic]]),
    topicsByName: new Map([['t', topic]]),
  }
}

/** Records which logs the manager opens and deletes, without opening real ones. */
function start(changes: Partial<PartitionImage>, { present = false, isRegistered = true } = {}) {
  const opened: string[] = []
  const deleted: string[] = []
  const registration = { isRegistered }
  const logs = {
    onlineDirectoryIds: [online],
    damaged: [],
    getDamaged: () => undefined,
    get: () => (present ? {} : undefined),
    getOrCreate: (topic: string) => {
      opened.push(topic)
      return new Promise(() => undefined)
    },
    all: () => [],
    release: (topic: string, index: number, actionOf: LogActionOf) => {
      if (actionOf({ topic, partition: index, topicId, assignedEpoch: 0 }) === 'delete')
        deleted.push(topic)
      return Promise.resolve()
    },
    onDirectoryFailure: () => undefined,
  } as unknown as LogManager
  const manager = new ReplicaManager({
    nodeId: 1,
    logs,
    topicConfig: () => ({}),
    logger: { info: () => undefined, error: () => undefined },
    isRegistered: () => registration.isRegistered,
    timers: { schedule: () => ({ cancel: () => undefined }) },
    leadership: { onElected: () => undefined, onResigned: () => undefined },
  } as unknown as ReplicaManagerOptions)
  const delta = { deletedTopics: [], changedTopics: new Set([topicId]) } as unknown as MetadataDelta
  const apply = async (next: Partial<PartitionImage>) => {
    manager.apply(imageOf(next), delta)
    await new Promise<void>((resolve) => setImmediate(resolve))
    return opened.length
  }
  return { apply: () => apply(changes), becomes: apply, manager, registration, deleted }
}

describe('a replica in a directory that is offline', () => {
  it.each<[string, Partial<PartitionImage>]>([
    ['in sync', { isr: [1], leader: -1 }],
    ['eligible to lead', { elr: [1] }],
    ['the last known leader', { isr: [], leader: -1, lastKnownElr: [1] }],
  ])('stays there while it is %s', async (_, changes) => {
    const { apply, manager } = start(changes)
    expect(await apply()).toBe(0)
    const held = manager.find(topicId, 0)
    await held?.opened
    expect(held?.openError).toMatchObject({ kafkaError: 'KAFKA_STORAGE_ERROR' })
  })

  it('is recreated as soon as it is in neither the ISR nor the ELR', async () => {
    expect(await start({}).apply()).toBe(1)
    const { apply, becomes } = start({ elr: [1] })
    expect(await apply()).toBe(0)
    expect(await becomes({ elr: [] })).toBe(1)
    expect(await becomes({ elr: [] })).toBe(1)
  })

  it('is recreated when the metadata assigns it to an online directory', async () => {
    const { apply, becomes } = start({ isr: [1], leader: -1 })
    expect(await apply()).toBe(0)
    expect(await becomes({ isr: [1], leader: -1, directories: [online, 'elsewhere'] })).toBe(1)
  })
})

describe('a replica whose directory is not offline', () => {
  it('is opened', async () => {
    expect(await start({ isr: [1], directories: [unassigned, 'elsewhere'] }).apply()).toBe(1)
    expect(await start({ isr: [1], directories: [online, 'elsewhere'] }).apply()).toBe(1)
    // The metadata does not have the replica's new directory yet.
    expect(await start({ isr: [1] }, { present: true }).apply()).toBe(1)
  })
})

describe('metadata that is older than the process', () => {
  it('does not cause a replica to be recreated', async () => {
    const { apply, registration } = start({}, { isRegistered: false })
    expect(await apply()).toBe(0)
    registration.isRegistered = true
    expect(await apply()).toBe(1)
  })

  it('does not cause a reassigned replica to be deleted: it may have moved back', async () => {
    const here = { directories: [online, 'elsewhere'] }
    const { apply, becomes, registration, deleted } = start(here, { isRegistered: false })
    await apply()
    await becomes({ replicas: [2, 3] })
    await becomes(here)
    registration.isRegistered = true
    await becomes(here)
    expect(deleted).toEqual([])
    await becomes({ replicas: [2, 3] })
    expect(deleted).toEqual(['t'])
  })

  it('leaves the deletion of a reassigned replica until newer metadata confirms it', async () => {
    const here = { directories: [online, 'elsewhere'] }
    const { apply, becomes, registration, deleted } = start(here, { isRegistered: false })
    await apply()
    await becomes({ replicas: [2, 3] })
    expect(deleted).toEqual([])
    registration.isRegistered = true
    await becomes({ replicas: [2, 3] })
    expect(deleted).toEqual(['t'])
  })
})
