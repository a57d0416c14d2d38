// A leader's request for a new ISR: the responses, in Kafka's order of checks.

import { lostDirectoryId, type MetadataImage } from '@samsa/controller/image'
import { MetadataDraft } from '@samsa/controller/image/draft'
import { alterPartition } from '@samsa/controller/replication/alter-partition'
import type { AlterPartitionItem } from '@samsa/controller/requests'
import { describe, expect, it } from 'vitest'
import { applied } from '../../../support/controller/controllers.ts'
import {
  context,
  epochOf,
  fence,
  partition,
  restart,
  shutDown,
  topicId,
  withPartition,
} from '../../../support/controller/partitions.ts'

type Wish = Partial<Omit<AlterPartitionItem, 'newIsr'>> & { readonly isr?: readonly number[] }

/** The request of a leader that is up to date with this image. */
function wish(image: MetadataImage, { isr, ...rest }: Wish): AlterPartitionItem {
  const { leaderEpoch, partitionEpoch, isr: present, recovering } = partition(image)
  const newIsr = (isr ?? present).map((id) => ({ brokerId: id, brokerEpoch: epochOf(image, id) }))
  const known = { topicId, partitionIndex: 0, leaderEpoch, partitionEpoch, recovering }
  return { ...known, newIsr, ...rest }
}

function alter(image: MetadataImage, wanted: Wish, brokerId = partition(image).leader) {
  const partitions = [wish(image, wanted)]
  const brokerEpoch = epochOf(image, brokerId)
  const decision = alterPartition(image, { brokerId, brokerEpoch, partitions }, context)
  return { error: decision.response[0]?.error, image: applied(image, decision.records), decision }
}

const led = withPartition({ replicas: [1, 2, 3], isr: [1, 2] })

describe('an ISR', () => {
  it('grows and shrinks as its leader says, in the same leader epoch', () => {
    const grown = alter(led, { isr: [1, 2, 3] })
    expect(grown.error).toBe('NONE')
    expect(partition(grown.image)).toMatchObject({
      leader: 1,
      isr: [1, 2, 3],
      leaderEpoch: 5,
      partitionEpoch: 10,
    })
    const shrunk = alter(grown.image, { isr: [1] })
    expect(partition(shrunk.image)).toMatchObject({ isr: [1], leaderEpoch: 5, partitionEpoch: 11 })
  })

  it('that is unchanged writes no record', () => {
    const { error, decision } = alter(led, {})
    expect([error, decision.records]).toEqual(['NONE', []])
  })

  it('below min.insync.replicas moves the removed replicas to the ELR', () => {
    const image = withPartition({ replicas: [1, 2, 3] }, { elr: true, minInsync: 2 })
    const shrunk = alter(image, { isr: [1] }).image
    expect(partition(shrunk)).toMatchObject({ isr: [1], elr: [2, 3] })
    expect(partition(alter(shrunk, { isr: [1, 3] }).image)).toMatchObject({ isr: [1, 3], elr: [] })
  })
})

describe('a change of an ISR is refused', () => {
  it.each<[string, Wish, string]>([
    ['for an unknown topic', { topicId: 'other'.padEnd(22, 'A') }, 'UNKNOWN_TOPIC_ID'],
    ['for an unknown partition', { partitionIndex: 1 }, 'UNKNOWN_TOPIC_OR_PARTITION'],
    ['by a leader of a later epoch', { leaderEpoch: 6 }, 'NOT_CONTROLLER'],
    ['with a future partition epoch', { partitionEpoch: 10 }, 'NOT_CONTROLLER'],
    ['by a leader of an earlier epoch', { leaderEpoch: 4 }, 'FENCED_LEADER_EPOCH'],
    ['with a stale partition epoch', { partitionEpoch: 8 }, 'INVALID_UPDATE_VERSION'],
    ['with a broker that is not a replica', { isr: [1, 4] }, 'INVALID_REQUEST'],
    ['with one member twice', { isr: [1, 2, 2] }, 'INVALID_REQUEST'],
    ['without the leader', { isr: [2, 3] }, 'INVALID_REQUEST'],
    ['that restarts leader recovery', { isr: [1], recovering: true }, 'INVALID_REQUEST'],
  ])('%s', (_, wanted, error) => {
    const { error: response, decision } = alter(led, wanted)
    expect([response, decision.records]).toEqual([error, []])
  })

  it('from a broker that is not the leader', () => {
    expect(alter(led, { isr: [1, 2, 3] }, 2).error).toBe('INVALID_REQUEST')
  })

  it('as a whole if the broker epoch is stale', () => {
    const request = { brokerId: 1, brokerEpoch: 0, partitions: [wish(led, {})] }
    expect(() => alterPartition(led, request, context)).toThrow(
      expect.objectContaining({ kafkaError: 'STALE_BROKER_EPOCH' }),
    )
  })

  it('for the second occurrence of a partition in one request', () => {
    const item = wish(led, { isr: [1] })
    const request = { brokerId: 1, brokerEpoch: 1, partitions: [item, item] }
    const { response, records } = alterPartition(led, request, context)
    expect(response.map(({ error }) => error)).toEqual(['NONE', 'INVALID_REQUEST'])
    expect(records).toHaveLength(1)
  })
})

describe('a replica may not join the ISR', () => {
  const isr = [1, 2, 3]

  it('while its broker is fenced, in controlled shutdown or unregistered', () => {
    expect(alter(fence(led, 3), { isr }).error).toBe('INELIGIBLE_REPLICA')
    expect(alter(shutDown(led, 3), { isr }).error).toBe('INELIGIBLE_REPLICA')
    const gone = applied(led, [{ type: 'unregisterBroker', brokerId: 3, brokerEpoch: 3 }])
    expect(alter(gone, { isr }).error).toBe('INELIGIBLE_REPLICA')
  })

  it('and the refusal changes only the partition epoch', () => {
    const before = fence(led, 3)
    const { image } = alter(before, { isr })
    expect(partition(image)).toEqual({ ...partition(before), partitionEpoch: 10 })
  })

  it('while its log directory is lost', () => {
    const draft = new MetadataDraft(led)
    const directories = [...partition(led).directories.slice(0, 2), lostDirectoryId]
    const topic = led.topicsById.get(topicId)
    if (topic === undefined) throw new Error('there is no topic')
    draft.setPartition(topic, { ...partition(led), directories })
    const { image } = draft.finish(led.offset, 1)
    expect(alter(image, { isr }).error).toBe('INELIGIBLE_REPLICA')
  })

  it('if it caught up in an earlier broker epoch (KIP-903)', () => {
    const { newIsr } = wish(led, { isr })
    const image = restart(led, 3, { fenced: false })
    const item = { ...wish(image, { isr }), newIsr }
    const request = { brokerId: 1, brokerEpoch: 1, partitions: [item] }
    expect(alterPartition(image, request, context).response[0]).toMatchObject({
      error: 'INELIGIBLE_REPLICA',
      message: `Broker 3 is at broker epoch ${epochOf(image, 3)}, not 3.`,
    })
    const unsaid = { ...item, newIsr: newIsr.map((each) => ({ ...each, brokerEpoch: -1 })) }
    const response = alterPartition(image, { ...request, partitions: [unsaid] }, context)
    expect(response.response[0]?.error).toBe('NONE')
  })
})

describe('a leader of an unclean election', () => {
  const recovering = withPartition({ replicas: [1, 2], isr: [1], recovering: true })

  it('recovers before its ISR grows', () => {
    expect(alter(recovering, { isr: [1, 2], recovering: true }).error).toBe('INVALID_REQUEST')
    const { error, image } = alter(recovering, { isr: [1], recovering: false })
    expect(error).toBe('NONE')
    expect(partition(image)).toMatchObject({ recovering: false, leader: 1, leaderEpoch: 5 })
  })

  it('may finish recovery and grow the ISR in one request', () => {
    const { image } = alter(recovering, { isr: [1, 2], recovering: false })
    expect(partition(image)).toMatchObject({ recovering: false, isr: [1, 2] })
  })
})

describe('a reassignment', () => {
  it('completes once all target replicas are in sync, and tells a removed leader', () => {
    const image = withPartition({
      replicas: [2, 3, 1],
      isr: [1],
      adding: [2, 3],
      removing: [1],
    })
    const half = alter(image, { isr: [1, 2] })
    expect(partition(half.image)).toMatchObject({ leader: 1, replicas: [2, 3, 1] })
    const whole = alter(half.image, { isr: [1, 2, 3] })
    expect(whole.error).toBe('NEW_LEADER_ELECTED')
    expect(partition(whole.image)).toMatchObject({
      replicas: [2, 3],
      isr: [2, 3],
      leader: 2,
      leaderEpoch: 6,
      addingReplicas: [],
      removingReplicas: [],
    })
  })

  it('that keeps the leader but removes a replica bumps the leader epoch', () => {
    const sketch = { replicas: [1, 3, 2], isr: [1, 2], adding: [3], removing: [2] }
    const { error, image } = alter(withPartition(sketch), { isr: [1, 2, 3] })
    expect(error).toBe('NONE')
    expect(partition(image)).toMatchObject({ replicas: [1, 3], leader: 1, leaderEpoch: 6 })
  })
})
