// The adoption of stray logs: which copies become replicas, and the topic that is created for them.

import { adoptTopic } from '@samsa/controller/adoption'
import type { MetadataImage } from '@samsa/controller/image'
import type { AdoptTopic } from '@samsa/controller/requests'
import { copiesByPartition } from '@samsa/kafka-client/nodes/stray-logs'
import { expect, it } from 'vitest'
import { applied, decideContext, imageWith } from '../../support/controller/controllers.ts'

const topicId = 'p2ld-KYhRh22RKkx56N1rA'
const brokers = imageWith([{ id: 1 }, { id: 2 }, { id: 3, fenced: true }])

function adopt(image: MetadataImage, changes: Partial<AdoptTopic> = {}) {
  const topic = { name: 'orders', topicId, leaderEpoch: 8, replicas: [[2, 1], [1]], configs: [] }
  const request = { ...topic, validateOnly: false, ...changes }
  const { records, response } = adoptTopic(image, request, decideContext(), 0)
  return { ...response, records, image: applied(image, records) }
}

it('only the first copy is in sync, and leads in an epoch above those of the logs', () => {
  expect(adopt(brokers).image.topicsById.get(topicId)?.partitions).toMatchObject([
    { replicas: [2, 1], isr: [2], leader: 2, leaderEpoch: 8 },
    { replicas: [1], isr: [1], leader: 1, leaderEpoch: 8 },
  ])
})

it('is refused if the broker of the first copy cannot lead', () => {
  const refused = adopt(brokers, { replicas: [[1], [3, 1]] })
  expect(refused).toMatchObject({ error: 'INVALID_REPLICA_ASSIGNMENT', records: [] })
})

it('never uses the id of a topic that exists or was deleted, and proposes another', () => {
  const existing = adopt(brokers).image
  for (const image of [existing, applied(existing, [{ type: 'removeTopic', topicId }])]) {
    expect(adopt(image, { name: 'old' })).toMatchObject({ error: 'INVALID_REQUEST', records: [] })
    const checked = adopt(image, { name: 'old', validateOnly: true })
    expect(checked).toMatchObject({ error: 'NONE', records: [] })
    expect(checked.topicId).not.toBe(topicId)
  }
})

it('takes the furthest copy first, equal ones in turn, and no follower that may be cut', () => {
  const rest = { path: '', topic: 'orders', topicId, sizeBytes: 1, logStartOffset: 0, heldBy: '' }
  const log = (partition: number, broker: number, changes = {}) => {
    const end = { logEndOffset: 10, latestEpoch: 3 }
    return { ...rest, partition, broker, reason: 'unknown-topic', ...end, ...changes }
  }
  const copies = copiesByPartition([
    log(0, 1),
    log(0, 2),
    log(1, 1),
    log(1, 2),
    log(3, 1, { logEndOffset: 20 }),
    log(3, 2, { latestEpoch: 4 }),
    log(3, 2),
    log(4, 1, { reason: 'diverged' }),
    log(4, 2, { reason: 'diverged', logEndOffset: 11 }),
    log(5, 1, { logEndOffset: -1, latestEpoch: -1 }),
    log(5, 2),
  ])
  const brokersOf = copies.map((logs) => logs.map(({ broker }) => broker))
  expect(brokersOf).toEqual([[1, 2], [2, 1], [], [2, 1], [2], [2]])
})
