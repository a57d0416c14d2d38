// Which voters count as caught up with their leader.

import { describe, expect, it } from 'vitest'
import { quorumFacts } from '../../../../operator/cluster/quorum-facts.ts'

const member = (id: number, over: object = {}) => ({
  id,
  directoryId: `dir-${id}`,
  isVoter: true,
  logEndOffset: 100,
  lastFetchMs: 50_000,
  lastCaughtUpMs: 50_000,
  listeners: [],
  ...over,
})
const quorum = (members: ReturnType<typeof member>[], leaderId = 1) => ({
  leaderId,
  epoch: 3,
  highWatermark: 100,
  members,
})

describe('a voter', () => {
  it('is caught up if it has the whole log and caught up recently', () => {
    const late = member(2, { lastCaughtUpMs: 46_000 })
    const behind = member(3, { logEndOffset: 99 })
    const level = member(4, { lastCaughtUpMs: 49_000 })
    const facts = quorumFacts(quorum([member(1), late, behind, level]))
    expect(facts.caughtUp).toEqual([1, 4])
  })

  it('is not caught up while there is no leader', () => {
    expect(quorumFacts(quorum([member(1), member(2)], -1)).caughtUp).toEqual([])
  })

  it('is distinguished from an observer', () => {
    const facts = quorumFacts(quorum([member(1), member(2, { isVoter: false })]))
    expect(facts.voters).toEqual([1])
    expect([...facts.observerDirectories]).toEqual([[2, 'dir-2']])
  })
})
