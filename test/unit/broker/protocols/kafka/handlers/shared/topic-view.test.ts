// What one listener's clients see of brokers and partitions.

import { catalog } from '@samsa/broker/features/table'
import type { BrokerImage, MetadataImage, PartitionImage } from '@samsa/controller/image'
import { emptyImage } from '@samsa/controller/image/draft'
import { errorCodes } from '@samsa/proto/kafka/errors'
import { describe, expect, it } from 'vitest'
import {
  ListenerView,
  missingTopicFields,
} from '../../../../../../../broker/protocols/kafka/handlers/shared/topic-view.ts'

const plain = { listener: 'PLAINTEXT', securityProtocol: 'PLAINTEXT' } as const

function broker(id: number, overrides: Partial<BrokerImage> = {}): BrokerImage {
  return {
    id,
    incarnationId: '',
    epoch: id,
    endpoints: [{ ...plain, host: `b${id}`, port: 9092 }],
    features: [],
    rack: null,
    logDirs: [`dir-${id}`],
    fenced: false,
    inControlledShutdown: false,
    ...overrides,
  }
}

function view(
  brokers: readonly BrokerImage[],
  { controllerId = -1, respondingId = 1 } = {},
): ListenerView {
  const image: MetadataImage = {
    ...emptyImage,
    controllerId,
    brokers: new Map(brokers.map((each) => [each.id, each])),
  }
  return new ListenerView(image, 'PLAINTEXT', respondingId)
}

const partition: PartitionImage = {
  index: 3,
  replicas: [1, 2],
  isr: [2, 1],
  leader: 2,
  leaderEpoch: 7,
  partitionEpoch: 9,
  addingReplicas: [],
  removingReplicas: [],
  directories: ['dir-1', 'dir-2'],
  elr: [],
  lastKnownElr: [],
  recovering: false,
}

describe('ListenerView', () => {
  it('shows a partition whose brokers are all alive', () => {
    expect(view([broker(1), broker(2)]).partition(partition)).toEqual({
      errorCode: errorCodes.NONE,
      partitionIndex: 3,
      leaderId: 2,
      leaderEpoch: 7,
      replicaNodes: [1, 2],
      isrNodes: [2, 1],
      offlineReplicas: [],
    })
  })

  it('shows no leader if the leader is fenced, unknown or -1', () => {
    const lost = { leaderId: -1, leaderEpoch: 7, errorCode: errorCodes.LEADER_NOT_AVAILABLE }
    const fenced = view([broker(1), broker(2, { fenced: true })])
    expect(fenced.partition(partition)).toMatchObject({ ...lost, offlineReplicas: [2] })
    expect(view([broker(1)]).partition(partition)).toMatchObject({ ...lost, offlineReplicas: [2] })
    const both = view([broker(1), broker(2)])
    expect(both.partition({ ...partition, leader: -1 })).toMatchObject(lost)
  })

  it('distinguishes a leader without the listener from an unavailable one (KIP-302)', () => {
    const inside = broker(2, { endpoints: [{ ...plain, listener: 'INSIDE', host: 'x', port: 1 }] })
    expect(view([broker(1), inside]).partition(partition)).toMatchObject({
      leaderId: -1,
      errorCode: errorCodes.LISTENER_NOT_FOUND,
      offlineReplicas: [2],
    })
    expect(view([broker(1), inside]).aliveBrokers()).toHaveLength(1)
  })

  it('reports a replica in an offline log directory as offline (KIP-858)', () => {
    const moved = broker(1, { logDirs: ['other-dir'] })
    expect(view([moved, broker(2)]).partition(partition).offlineReplicas).toEqual([1])
    const unassigned = { ...partition, directories: ['AAAAAAAAAAAAAAAAAAAAAA', 'dir-2'] }
    expect(view([moved, broker(2)]).partition(unassigned).offlineReplicas).toEqual([])
  })

  it('names a live broker as the controller', () => {
    expect(view([broker(1), broker(2)], { controllerId: 2 }).controllerId()).toBe(2)
    expect(view([broker(1), broker(2, { fenced: true })], { controllerId: 2 }).controllerId()).toBe(
      1,
    )
    expect(view([], { controllerId: 2 }).controllerId()).toBe(-1)
  })

  it('lists the responding broker if no broker is alive', () => {
    const idsOf = (...args: Parameters<typeof view>) =>
      view(...args)
        .aliveBrokers()
        .map((one) => one.broker.id)
    const fenced = [broker(1, { fenced: true }), broker(2, { fenced: true })]
    expect(idsOf(fenced, { respondingId: 2 })).toEqual([2])
    expect(idsOf([...fenced, broker(3)], { respondingId: 2 })).toEqual([3])
    const leaderless = view(fenced, { respondingId: 2 }).partition({ ...partition, leader: -1 })
    expect(leaderless).toMatchObject({ errorCode: errorCodes.LEADER_NOT_AVAILABLE })
  })

  it('flags internal topics that do not exist yet', () => {
    expect(missingTopicFields('__consumer_offsets', catalog.internalTopics)).toMatchObject({
      isInternal: true,
      errorCode: errorCodes.UNKNOWN_TOPIC_OR_PARTITION,
    })
  })
})
