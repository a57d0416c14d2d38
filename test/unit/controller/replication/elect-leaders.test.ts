// Requested elections, and the automatic return to preferred leaders.

import type { MetadataImage } from '@samsa/controller/image'
import { electLeaders, rebalanceLeaders } from '@samsa/controller/replication/elect-leaders'
import type { ElectLeaders } from '@samsa/controller/requests'
import { describe, expect, it } from 'vitest'
import { applied } from '../../../support/controller/controllers.ts'
import {
  context,
  fence,
  partition,
  withPartition,
  withPartitions,
} from '../../../support/controller/partitions.ts'

type ElectionType = ElectLeaders['electionType']

function elect(image: MetadataImage, electionType: ElectionType, indexes: number[] | null) {
  const partitions = indexes?.map((partitionIndex) => ({ topic: 't', partitionIndex })) ?? null
  const { records, response } = electLeaders(image, { electionType, partitions }, context)
  return { responses: response.map(({ error }) => error), image: applied(image, records) }
}

describe('the preferred leader', () => {
  it('is elected where it is in the ISR, in a new leader epoch', () => {
    const image = withPartition({ replicas: [1, 2], leader: 2 })
    const elected = elect(image, 'preferred', [0])
    expect(elected.responses).toEqual(['NONE'])
    expect(partition(elected.image)).toMatchObject({ leader: 1, leaderEpoch: 6, isr: [1, 2] })
  })

  it('is not elected if it already leads, is out of sync or fenced, or is unknown', () => {
    const image = withPartitions([
      { replicas: [1, 2] },
      { replicas: [1, 2], isr: [2] },
      { replicas: [1, 2], leader: 2 },
    ])
    expect(elect(image, 'preferred', [0, 1, 7]).responses).toEqual([
      'ELECTION_NOT_NEEDED',
      'PREFERRED_LEADER_NOT_AVAILABLE',
      'UNKNOWN_TOPIC_OR_PARTITION',
    ])
    expect(elect(fence(image, 1), 'preferred', [2]).responses).toEqual([
      'PREFERRED_LEADER_NOT_AVAILABLE',
    ])
  })

  it('is elected once, however often it is asked for', () => {
    const image = withPartition({ replicas: [1, 2], leader: 2 })
    expect(elect(image, 'preferred', [0, 0]).responses).toEqual(['NONE', 'ELECTION_NOT_NEEDED'])
  })

  it('is elected for all partitions, omitting those that need no election', () => {
    const image = withPartitions([
      { replicas: [1, 2] },
      { replicas: [1, 2], leader: 2 },
      { replicas: [1, 2], isr: [2] },
    ])
    const elected = elect(image, 'preferred', null)
    expect(elected.responses).toEqual(['NONE', 'PREFERRED_LEADER_NOT_AVAILABLE'])
  })
})

describe('an unclean election', () => {
  const leaderless = fence(withPartition({ replicas: [1, 2, 3], isr: [1] }), 1)

  it('elects any live replica, even if the topic disables unclean elections', () => {
    const elected = elect(leaderless, 'unclean', [0])
    expect(elected.responses).toEqual(['NONE'])
    expect(partition(elected.image)).toMatchObject({ leader: 2, isr: [2], recovering: true })
  })

  it('is not needed with a leader, and not possible without a live replica', () => {
    expect(elect(withPartition({ replicas: [1, 2] }), 'unclean', [0]).responses).toEqual([
      'ELECTION_NOT_NEEDED',
    ])
    expect(elect(fence(fence(leaderless, 2), 3), 'unclean', [0]).responses).toEqual([
      'ELIGIBLE_LEADERS_NOT_AVAILABLE',
    ])
  })

  it('does not happen in a preferred election', () => {
    expect(elect(leaderless, 'preferred', [0]).responses).toEqual([
      'PREFERRED_LEADER_NOT_AVAILABLE',
    ])
  })
})

describe('rebalancing', () => {
  it('gives leadership back to preferred replicas that are in sync', () => {
    const image = withPartitions([
      { replicas: [1, 2], leader: 2 },
      { replicas: [3, 2], leader: 2, isr: [2] },
      { replicas: [2, 1] },
    ])
    const { records, response } = rebalanceLeaders(image, context)
    expect(response).toEqual({ elections: 1, more: false })
    expect(partition(applied(image, records), 0).leader).toBe(1)
  })

  it('runs at most 1,000 elections at a time, and reports that more remain', () => {
    const sketches = Array.from({ length: 1500 }, () => ({ replicas: [1, 2], leader: 2 }))
    const image = withPartitions(sketches)
    const first = rebalanceLeaders(image, context)
    expect(first.response).toEqual({ elections: 1000, more: true })
    const second = rebalanceLeaders(applied(image, first.records), context)
    expect(second.response).toEqual({ elections: 500, more: false })
  })
})
