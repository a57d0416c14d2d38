// Every way to add something to the metadata ends in a refusal before a node's heap is full.

import { createAcls } from '@samsa/controller/acls'
import { adoptTopic } from '@samsa/controller/adoption'
import { restoreTopic } from '@samsa/controller/bucket/restore'
import { alterClientQuotas } from '@samsa/controller/client-quota-changes'
import { alterConfigs } from '@samsa/controller/configs'
import { registerController } from '@samsa/controller/controllers'
import type { Decision } from '@samsa/controller/decision'
import { createDelegationToken } from '@samsa/controller/delegation-tokens'
import type { MetadataImage } from '@samsa/controller/image'
import { encodedSnapshot, imageOfSnapshot } from '@samsa/controller/image/snapshot'
import { followTopics } from '@samsa/controller/mirrors/follow'
import { createPartitions } from '@samsa/controller/partitions'
import { alterReassignments } from '@samsa/controller/replication/reassignments'
import type { NewTopic } from '@samsa/controller/requests'
import { overloadOf } from '@samsa/controller/room'
import { alterScramCredentials, setPasswordHash } from '@samsa/controller/scram-credentials'
import { createTopics, deleteTopics } from '@samsa/controller/topics'
import { describe, expect, it } from 'vitest'
import {
  applied,
  brokerRecordOf,
  decideContext,
  directoryOf,
  imageWith,
  newTopic,
} from '../../support/controller/controllers.ts'

const MiB = 2 ** 20
const context = decideContext()
/** It has 16 MiB for partitions. */
const small = { id: 1, heapBytes: 64 * MiB }
const alone = imageWith([small])
const long = (index: number) => `${index}`.padEnd(8_000, 'x')

const create = (image: MetadataImage, ...topics: NewTopic[]) =>
  createTopics(image, { topics, validateOnly: false }, context)
const withTopics = (image: MetadataImage, ...topics: NewTopic[]) =>
  applied(image, create(image, ...topics).records)
const large = (name: string, numPartitions = 1_000) => newTopic(name, { numPartitions })
const on = (brokerId: number, name: string, length: number) => {
  const assignments = Array.from({ length }, (_, partitionIndex) => {
    return { partitionIndex, brokerIds: [brokerId] }
  })
  return newTopic(name, { numPartitions: -1, replicationFactor: -1, assignments })
}
const errorsOf = ({ response }: Decision<readonly { error: string }[]>) =>
  response.map(({ error }) => error)

const setUser = (image: MetadataImage, name: string) => {
  const [salt, key] = [Buffer.alloc(16), Buffer.alloc(32)]
  const upsertion = { name, mechanism: 1, iterations: 4_096, salt, storedKey: key, serverKey: key }
  return alterScramCredentials(image, { deletions: [], upsertions: [upsertion] })
}
const setHash = (image: MetadataImage, name: string, fill = 0) => {
  const hash = { algorithm: 'sha256', salt: Buffer.alloc(4), digest: Buffer.alloc(32, fill) }
  return setPasswordHash(image, { name, hash })
}
const setQuota = (image: MetadataImage, name: string, value = 1) => {
  const ops = [{ key: 'producer_byte_rate', value, remove: false }]
  const alterations = [{ entity: [{ type: 'user', name }], ops }]
  return alterClientQuotas(image, { alterations, validateOnly: false })
}
const setGroupConfig = (image: MetadataImage, name: string, value = '1') => {
  const resources = [{ type: 'group', name, configs: [{ name: 'a', value }] } as const]
  return alterConfigs(image, { resources, validateOnly: false }, context)
}

type Add = (image: MetadataImage, index: number) => Decision<unknown>

const ofPartitions: Record<string, Add> = {
  CreateTopics: (image, index) => create(image, large(`t${index}`)),
  CreatePartitions: (image, index) => {
    if (index === 0) return create(image, newTopic('t'))
    const topics = [{ name: 't', count: 1_000 * index, assignments: null }]
    return createPartitions(image, { topics, validateOnly: false }, context)
  },
  'an adoption': (image, index) => {
    const replicas = Array.from({ length: 1_000 }, () => [1])
    const topic = { name: `t${index}`, topicId: context.newUuid(), leaderEpoch: 0, replicas }
    return adoptTopic(image, { ...topic, configs: [], validateOnly: false }, context, 0)
  },
  'a restore': (image, index) => {
    const topic = { name: `t${index}`, topicId: context.newUuid(), configs: [], leaderEpoch: 0 }
    const counts = { partitionCount: 1_000, replicationFactor: 1, deletedAtMs: 1, expiredAtMs: 0 }
    const before = applied(image, [{ type: 'deletedTopic', ...topic, ...counts }])
    return restoreTopic(before, { ...topic, keepsAll: false }, context)
  },
  'a mirror': (image, index) => {
    const source = { source: 'there:9092', sourceClusterId: 'there', access: Buffer.alloc(0) }
    const scope = { pattern: '.*', bytesPerSecond: 0, followsRights: false, isFinished: false }
    const mirror = { name: 'm', aclIds: [], quotaKeys: [], ...source, ...scope }
    const before = applied(image, [{ type: 'mirror', ...mirror }])
    const shape = { isWhole: false, partitionCount: 1_000, replicationFactor: 1, configs: [] }
    const topics = ['a', 'b'].map((name) => {
      return { name: name + index, sourceTopicId: context.newUuid(), ...shape }
    })
    return followTopics(before, { mirror: 'm', topics }, context)
  },
}

const ofSettings: Record<string, Add> = {
  users: (image, index) => setUser(image, long(index)),
  'hashes of passwords': (image, index) => setHash(image, long(index)),
  quotas: (image, index) => setQuota(image, long(index)),
  'configs of groups': (image, index) => setGroupConfig(image, long(index)),
  ACLs: (image, index) => {
    const resource = { resourceType: 2, resourceName: long(index), patternType: 3 }
    const entry = { principal: 'User:ada', host: '*', operation: 3, permissionType: 3 }
    return createAcls(image, { bindings: [{ ...resource, ...entry }] }, context.newUuid)
  },
  tokens: (image, index) => {
    const request = { owner: long(index), requester: 'User:ada', renewers: [] }
    const times = { maxLifetimeMs: 1, renewPeriodMs: 1 }
    return createDelegationToken(image, { ...request, ...times }, { ...context, nowMs: 0 })
  },
}

/** Adds until something is refused. */
function filled(add: Add, heapBytes = 16 * MiB, countMax = 100) {
  let image = imageWith([{ id: 1, heapBytes }])
  for (let count = 0; count < countMax; count++) {
    const { records, response } = add(image, count)
    image = applied(image, records)
    const text = JSON.stringify(response)
    if (text.includes('The memory of')) return { image, count, text, records }
  }
  throw new Error('nothing was refused')
}

describe('partitions that do not fit', () => {
  it.each(Object.entries(ofPartitions))('are refused for %s', (_, add) => {
    const { image, text } = filled(add, small.heapBytes, 4)
    expect(text).toContain('The memory of broker 1 for topics and partitions is 16 MiB')
    expect([...image.topicsById.values()].flatMap(({ partitions }) => partitions)).toHaveLength(
      1_000,
    )
  })

  it('are refused with a remedy that is enough', () => {
    const topic = large('t', 3_000)
    const [{ error, message } = { error: '', message: '' }] = create(alone, topic).response
    expect([error, message]).toEqual([
      'POLICY_VIOLATION',
      'The memory of broker 1 for topics and partitions is 16 MiB, and they would take 26 MiB. ' +
        'Delete topics, spread the partitions over more brokers, or raise the memory limit of its ' +
        'node by at least 31%.',
    ])
    const raised = (by: number) =>
      imageWith([{ id: 1, heapBytes: Math.ceil(small.heapBytes * by) }])
    expect(errorsOf(create(raised(1.3), topic))).toEqual(['POLICY_VIOLATION'])
    expect(errorsOf(create(raised(1.31), topic))).toEqual(['NONE'])
    expect(errorsOf(create(imageWith([small, { ...small, id: 2 }]), topic))).toEqual(['NONE'])
  })

  it('name the flag for a heap that no memory limit gives', () => {
    const indexes = Array.from({ length: 120_000 }, (_, index) => index)
    const replicasByBroker = new Map([[1, new Map([['large', indexes]])]])
    const image = { ...imageWith([{ id: 1, heapBytes: 2_000 * MiB }]), replicasByBroker }
    expect(create(image, large('t', 5_000)).response[0]?.message).toContain(
      'NODE_OPTIONS=--max-old-space-size=2110 or more',
    )
  })

  it('count with the others of their request, also if it only validates', () => {
    const topics = [large('a'), large('b'), newTopic('c')]
    for (const validateOnly of [false, true]) {
      const decision = createTopics(alone, { topics, validateOnly }, context)
      expect(errorsOf(decision)).toEqual(['NONE', 'POLICY_VIOLATION', 'NONE'])
    }
  })

  it('fit once others are deleted, also after a snapshot', () => {
    const full = imageOfSnapshot(encodedSnapshot(withTopics(alone, large('a'))), 0, -1)
    expect(errorsOf(create(full, large('b')))).toEqual(['POLICY_VIOLATION'])
    const { records } = deleteTopics(full, { topics: [{ name: 'a', topicId: null }] }, 0)
    expect(errorsOf(create(applied(full, records), large('b')))).toEqual(['NONE'])
  })

  it('are created for an internal topic', () => {
    expect(errorsOf(create(alone, large('__consumer_offsets', 3_000)))).toEqual(['NONE'])
  })

  it('are refused for the active controller, which holds their metadata', () => {
    const ids = { directoryId: directoryOf(7), incarnationId: directoryOf(7) }
    const registration = { nodeId: 7, ...ids, endpoints: [], heapBytes: 4 * MiB }
    const brokers = imageWith([{ id: 1 }])
    const image = applied(brokers, registerController(brokers, registration).records)
    expect(errorsOf(create(image, large('t', 2_000)))).toEqual(['NONE'])
    const [refused] = create({ ...image, controllerId: 7 }, large('t', 2_000)).response
    expect(refused?.message).toContain('The memory of controller 7')
  })

  it('can be moved off a broker that has too many, but not onto it', () => {
    const unlimited = imageWith([{ id: 1 }, { id: 2 }])
    const placed = withTopics(unlimited, on(1, 'a', 3_000), on(2, 'b', 1))
    const image = applied(placed, [brokerRecordOf(small)])
    const reassignments = [
      { topic: 'a', partitionIndex: 0, replicas: [2] },
      { topic: 'a', partitionIndex: 1, replicas: [1, 2] },
      { topic: 'b', partitionIndex: 0, replicas: [1] },
    ]
    const request = { reassignments, allowReplicationFactorChange: true }
    const decision = alterReassignments(image, request, context)
    expect(errorsOf(decision)).toEqual(['NONE', 'NONE', 'POLICY_VIOLATION'])
    expect(decision.records).toHaveLength(2)
  })

  it('overload a broker only when they would fill its whole heap', () => {
    const withCount = (count: number) => withTopics(imageWith([{ id: 1 }]), large('t', count))
    expect(overloadOf(withCount(3_700), small)).toBeNull()
    expect(overloadOf(withCount(3_800), small)).toEqual({
      replicaCountMax: 1_797,
      remedy: 'raise the memory limit of its node by at least 52%',
    })
  })
})

describe('what every node holds', () => {
  it.each(Object.entries(ofSettings))('has a limit for %s', (_, add) => {
    const { count, text, records } = filled(add)
    expect(text).toContain('for users, ACLs, tokens, quotas and configs is 1 MiB')
    expect(records).toEqual([])
    expect(count).toBeGreaterThan(55)
    expect(count).toBeLessThan(65)
  })

  it.each<
    [string, (image: MetadataImage, name: string, value?: never) => Decision<unknown>, unknown]
  >([
    ['a password', setUser, undefined],
    ['a hash', setHash, 1],
    ['a quota', setQuota, 2],
    ['a config', setGroupConfig, '2'],
  ])('lets %s be changed at that limit', (_, set, value) => {
    const { image } = filled((before, index) => set(before, long(index)))
    expect(set(image, long(0), value as never).records).toHaveLength(1)
  })
})
