// The state of a led partition: commits, ISR expansion and shrinking, and the effect of each
// controller response.

import { LeaderState, type LeaderStateOptions } from '@samsa/broker/partition/replica/leader-state'
import type { PartitionImage } from '@samsa/controller/image'
import { describe, expect, it } from 'vitest'

const lagTimeMaxMs = 30_000

function partition(change: Partial<PartitionImage> = {}): PartitionImage {
  return {
    index: 0,
    replicas: [1, 2, 3],
    isr: [1, 2, 3],
    leader: 1,
    leaderEpoch: 5,
    partitionEpoch: 10,
    addingReplicas: [],
    removingReplicas: [],
    directories: [],
    elr: [],
    lastKnownElr: [],
    recovering: false,
    ...change,
  }
}

interface World {
  readonly image?: Partial<PartitionImage>
  readonly minIsr?: number
  readonly logEndOffset?: number
  readonly fenced?: Set<number>
}

/** Broker n is registered in epoch 100 + n. */
function leader({ image = {}, minIsr = 1, logEndOffset = 0, fenced = new Set() }: World = {}) {
  const options: LeaderStateOptions = {
    nodeId: 1,
    image: partition(image),
    brokers: {
      nodesAmong: (ids) => new Set(ids.map((id) => id % 1000)).size,
      epochOf: (id) => 100 + id,
      isActive: (id) => !fenced.has(id),
    },
    lagTimeMaxMs: () => lagTimeMaxMs,
    minInsyncReplicas: () => minIsr,
    logEndOffset,
    highWatermark: 0,
    nowMs: 0,
  }
  return new LeaderState(options)
}

function follow(state: LeaderState, brokerId: number, logEndOffset: number, nowMs = 0) {
  return state.followed(nowMs, { brokerId, brokerEpoch: 100 + brokerId }, logEndOffset)
}

const members = (...ids: number[]) => ids.map((id) => ({ brokerId: id, brokerEpoch: 100 + id }))

describe('the high watermark', () => {
  it('is the log end offset if there is only one replica', () => {
    const state = leader({ image: { replicas: [1], isr: [1] } })
    expect(state.appended(0, 7)).toBe(true)
    expect(state.highWatermark).toBe(7)
  })

  it('waits for ISR members that have not reported yet', () => {
    const state = leader({ logEndOffset: 4 })
    expect(state.highWatermark).toBe(0)
    expect(follow(state, 2, 4)).toBe(false)
    expect(follow(state, 3, 3)).toBe(true)
    expect(state.highWatermark).toBe(3)
    expect(state.isCaughtUp).toBe(false)
    expect(state.progressed(0, 3, 4)).toBe(true)
    expect(state.isCaughtUp).toBe(true)
  })

  it('never goes back when a follower reports a lower offset', () => {
    const state = leader()
    state.appended(0, 9)
    follow(state, 2, 9)
    follow(state, 3, 9)
    expect(follow(state, 3, 2)).toBe(false)
    expect(state.highWatermark).toBe(9)
  })

  it('stands still while the ISR is smaller than min.insync.replicas', () => {
    const state = leader({ image: { isr: [1] }, minIsr: 2 })
    expect(state.appended(0, 5)).toBe(false)
    follow(state, 2, 5)
    const proposal = state.propose(0)
    expect(proposal?.newIsr).toEqual(members(1, 2))
    expect(state.highWatermark).toBe(0)
    expect(state.updated(0, partition({ isr: [1, 2], partitionEpoch: 11 }))).toBe(true)
    expect(state.highWatermark).toBe(5)
  })

  it('advances while replicas are being added, unless the ELR is not empty', () => {
    const growing = { isr: [1], addingReplicas: [2, 3] }
    const state = leader({ image: growing, minIsr: 2 })
    expect(state.isUnderMinIsr).toBe(false)
    expect(state.appended(0, 5)).toBe(true)
    expect(leader({ image: { ...growing, elr: [2] }, minIsr: 2 }).isUnderMinIsr).toBe(true)
    expect(leader({ image: { isr: [1] }, minIsr: 2 }).isUnderMinIsr).toBe(true)
  })

  it('waits for a pending member', () => {
    const state = leader({ image: { isr: [1, 3] } })
    follow(state, 3, 0)
    follow(state, 2, 0)
    expect(state.propose(0)?.newIsr).toEqual(members(1, 3, 2))
    expect(state.maximalIsr).toEqual([1, 3, 2])
    state.appended(1, 6)
    state.progressed(1, 3, 6)
    state.unfollowed(2)
    expect(state.highWatermark).toBe(0)
    state.updated(2, partition({ isr: [1, 3], partitionEpoch: 11 }))
    expect(state.highWatermark).toBe(6)
  })
})

describe('isFollowedByAll, which rules out another leader,', () => {
  const lagMsMax = 1000

  it('is true only while all other replicas follow', () => {
    const state = leader()
    expect(state.isFollowedByAll(0, lagMsMax)).toBe(false)
    follow(state, 2, 0)
    expect(state.isFollowedByAll(0, lagMsMax)).toBe(false)
    follow(state, 3, 0)
    expect(state.isFollowedByAll(99_000, lagMsMax)).toBe(true)
    state.unfollowed(2)
    expect(state.isFollowedByAll(99_000, lagMsMax)).toBe(false)
  })

  it("is false while a follower's acknowledgement is overdue", () => {
    const state = leader()
    follow(state, 2, 0)
    follow(state, 3, 0)
    state.appended(5_000, 4)
    state.progressed(5_010, 2, 4)
    expect(state.isFollowedByAll(6_000, lagMsMax)).toBe(true)
    expect(state.isFollowedByAll(6_001, lagMsMax)).toBe(false)
    state.progressed(6_002, 3, 4)
    expect(state.isFollowedByAll(99_000, lagMsMax)).toBe(true)
  })

  it('is true if the leader is the only replica', () => {
    const state = leader({ image: { replicas: [1], isr: [1] } })
    state.appended(5_000, 4)
    expect(state.isFollowedByAll(99_000, lagMsMax)).toBe(true)
  })
})

describe('joining the ISR', () => {
  it('requires reaching the high watermark and the log end at the election', () => {
    const state = leader({ image: { isr: [1] }, logEndOffset: 10 })
    follow(state, 2, 9)
    expect(state.highWatermark).toBe(10)
    expect(state.propose(0)).toBeNull()
    state.progressed(0, 2, 10)
    expect(state.propose(0)).toEqual({
      leaderEpoch: 5,
      partitionEpoch: 10,
      newIsr: members(1, 2),
    })
    expect(state.propose(1_000_000)).toBeNull()
  })

  it('is not proposed for a fenced broker or a stale broker epoch', () => {
    const state = leader({ image: { isr: [1] }, fenced: new Set([2]) })
    follow(state, 2, 0)
    state.followed(0, { brokerId: 3, brokerEpoch: 99 }, 0)
    expect(state.propose(0)).toBeNull()
  })

  it('is not proposed for a broker that is not a replica', () => {
    const state = leader({ image: { replicas: [1, 2], isr: [1] } })
    follow(state, 3, 0)
    expect(state.propose(0)).toBeNull()
  })
})

describe('leaving the ISR', () => {
  it('happens to a member that has not reported for the lag time', () => {
    const state = leader()
    state.appended(1, 1)
    follow(state, 2, 1, 2)
    expect(state.propose(lagTimeMaxMs)).toBeNull()
    expect(state.propose(lagTimeMaxMs + 2)?.newIsr).toEqual(members(1, 2))
  })

  it('does not happen to a silent member that is fully caught up', () => {
    const state = leader()
    follow(state, 2, 0, 1)
    follow(state, 3, 0, 1)
    expect(state.propose(10 * lagTimeMaxMs)).toBeNull()
    state.appended(10 * lagTimeMaxMs, 1)
    expect(state.propose(11 * lagTimeMaxMs)).toBeNull()
    expect(state.propose(11 * lagTimeMaxMs + 1)?.newIsr).toEqual(members(1))
  })

  it('does not happen to a member that keeps up but never reaches the log end', () => {
    const state = leader()
    follow(state, 3, 0, 0)
    follow(state, 2, 0, 0)
    let nowMs = 0
    for (let end = 10; end < 200; end += 10) {
      nowMs += lagTimeMaxMs / 3
      state.appended(nowMs, end)
      state.progressed(nowMs, 2, end - 10)
      state.progressed(nowMs, 3, 0)
    }
    expect(state.propose(nowMs)?.newIsr).toEqual(members(1, 2))
  })

  it('advances the high watermark only once the metadata has the smaller ISR', () => {
    const state = leader()
    state.appended(1, 8)
    follow(state, 2, 8, 2)
    const nowMs = 2 * lagTimeMaxMs
    state.progressed(nowMs, 2, 8)
    const proposal = state.propose(nowMs)
    if (proposal === null) throw new Error('nothing was proposed')
    state.onResponse(nowMs, proposal, 'NONE')
    expect(state.highWatermark).toBe(0)
    state.updated(nowMs, partition({ isr: [1, 2], partitionEpoch: 11 }))
    expect(state.highWatermark).toBe(8)
  })
})

describe('a follower that always has several writes in flight', () => {
  /** A record is appended every 10 ms, and follower 2 reports each of them `behindMs` later. */
  function run(state: LeaderState, behindMs: number): number {
    follow(state, 2, 0, behindMs)
    let nowMs = behindMs
    while (nowMs < 3 * lagTimeMaxMs) {
      nowMs += 10
      state.appended(nowMs, nowMs / 10)
      state.progressed(nowMs, 2, (nowMs - behindMs) / 10)
    }
    return nowMs
  }
  const inSync = { replicas: [1, 2], isr: [1, 2] }
  const outside = { replicas: [1, 2], isr: [1] }

  it.each([50, 5_000])('stays in the ISR when it is %i ms behind', (behindMs) => {
    const state = leader({ image: inSync, logEndOffset: behindMs / 10 })
    expect(state.propose(run(state, behindMs))).toBeNull()
  })

  it('leaves the ISR when it is further behind than the lag time', () => {
    const state = leader({ image: inSync, logEndOffset: 3_100 })
    expect(state.propose(run(state, 31_000))?.newIsr).toEqual(members(1))
  })

  it('joins the ISR when it is a round trip behind', () => {
    const state = leader({ image: outside, logEndOffset: 5 })
    expect(state.propose(run(state, 50))?.newIsr).toEqual(members(1, 2))
  })

  it('delays no commit from outside the ISR while it is seconds behind', () => {
    const state = leader({ image: outside, logEndOffset: 500 })
    expect(state.propose(run(state, 5_000))).toBeNull()
    expect(state.highWatermark).toBe(state.logEndOffset)
  })
})

describe('an AlterPartition response', () => {
  function pending() {
    const state = leader({ image: { isr: [1] } })
    follow(state, 2, 0)
    const proposal = state.propose(0)
    if (proposal === null) throw new Error('nothing was proposed')
    return { state, proposal }
  }

  it('that refuses the member undoes the change, which is proposed again later', () => {
    const { state, proposal } = pending()
    state.onResponse(10, proposal, 'INELIGIBLE_REPLICA')
    expect(state.maximalIsr).toEqual([1])
    expect(state.propose(11)).toBeNull()
    expect(state.propose(1_000)).not.toBeNull()
  })

  it('that refuses the member delays further changes even if the metadata came first', () => {
    const { state, proposal } = pending()
    state.updated(5, partition({ isr: [1], partitionEpoch: 11 }))
    state.onResponse(10, proposal, 'INELIGIBLE_REPLICA')
    expect(state.propose(11)).toBeNull()
    expect(state.propose(1_000)).toMatchObject({ partitionEpoch: 11 })
  })

  it('with an unknown outcome keeps the change pending, and retries it unchanged', () => {
    const { state, proposal } = pending()
    state.onResponse(10, proposal, 'REQUEST_TIMED_OUT')
    expect(state.maximalIsr).toEqual([1, 2])
    expect(state.propose(11)).toBeNull()
    expect(state.propose(1_000)).toBe(proposal)
    expect(state.propose(2_000)).toBeNull()
  })

  it.each(['NONE', 'INVALID_UPDATE_VERSION', 'FENCED_LEADER_EPOCH'] as const)(
    '%s waits for the metadata',
    (error) => {
      const { state, proposal } = pending()
      state.onResponse(10, proposal, error)
      expect(state.maximalIsr).toEqual([1, 2])
      expect(state.propose(100_000)).toBeNull()
      state.updated(0, partition({ isr: [1, 2], partitionEpoch: 11 }))
      expect(state.isr).toEqual([1, 2])
      expect(state.pendingProposal).toBeNull()
    },
  )

  it('to a change that the metadata has superseded is ignored', () => {
    const { state, proposal } = pending()
    state.updated(0, partition({ isr: [1, 3], partitionEpoch: 11 }))
    const next = state.propose(0)
    expect(next?.newIsr).toEqual(members(1, 3, 2))
    state.onResponse(10, proposal, 'INELIGIBLE_REPLICA')
    expect(state.pendingProposal).toBe(next)
  })
})

it('a leader from an unclean election proposes its ISR to report its recovery', () => {
  const state = leader({ image: { isr: [1], recovering: true } })
  expect(state.propose(0)?.newIsr).toEqual(members(1))
})

describe('a move within a node', () => {
  const moving = { replicas: [1001, 1002, 1, 2], addingReplicas: [1001, 1002] }
  const image = { ...moving, removingReplicas: [1, 2], isr: [1, 1001] }

  it('commits nothing while the ISR is on fewer nodes than min.insync.replicas', () => {
    const state = leader({ image, minIsr: 2, logEndOffset: 4 })
    follow(state, 1001, 4)
    expect([state.isUnderMinIsr, state.highWatermark]).toEqual([true, 0])
    follow(state, 2, 4)
    state.updated(0, partition({ ...image, isr: [1, 1001, 2], partitionEpoch: 11 }))
    expect([state.isUnderMinIsr, state.highWatermark]).toEqual([false, 4])
  })

  it('needs no more nodes than have replicas', () => {
    expect(leader({ image: { ...image, elr: [2] }, minIsr: 3 }).isrSizeMin).toBe(2)
  })
})
