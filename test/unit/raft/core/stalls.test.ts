// An overloaded machine: stalled voters, late heartbeats and slow disks do not depose a leader, but
// a dead leader or one with a dead disk is still replaced in time.

import { ElectionTimeoutScale } from '@samsa/raft/core/election-timer'
import { defaultRaftOptions as options } from '@samsa/raft/core/options'
import { type VoterId, voterId } from '@samsa/raft/core/types'
import { Voter } from '@samsa/raft/core/voter'
import { describe, expect, it } from 'vitest'

const self = voterId(1, 'a')
const other = voterId(2, 'a')
const third = voterId(3, 'a')
const { heartbeatMs, electionTimeoutMinMs, electionTimeoutMaxMs } = options

function makeVoter(voters: readonly VoterId[] = [self, other, third]): Voter {
  return new Voter({
    id: self,
    options,
    restored: {
      hardState: null,
      snapshot: null,
      entries: [],
      base: { index: 0, term: 0 },
      commit: 0,
      bootstrap: { voters, outgoing: [], learners: [] },
      damaged: false,
    },
    nowMs: 0,
    random: () => 0.5,
    checksum: () => 0,
  })
}

/** A voter elected in term 1, with its disk writes completed at once. */
function makeLeader(nowMs: number): Voter {
  const voter = makeVoter()
  const give = (...inputs: Parameters<Voter['stepAll']>[1]) => {
    const effects = voter.stepAll(nowMs, inputs)
    const persist = effects.findLast((effect) => effect.type === 'persist')
    if (persist !== undefined) voter.step(nowMs, { type: 'durable', token: persist.token })
  }
  give({ type: 'campaign' })
  for (const preVote of [true, false]) {
    const message = { type: 'vote', term: 1, preVote, granted: true } as const
    give({ type: 'message', from: other, message })
  }
  expect(voter.status.role).toBe('leader')
  return voter
}

function heartbeat(voter: Voter, nowMs: number, from: VoterId = other): void {
  const message = { type: 'heartbeat', term: 1, commit: 0, round: 1 } as const
  voter.step(nowMs, { type: 'message', from, message })
}

/** Ticks at each deadline until the voter stands for election; returns how long it waited. */
function silenceUntilItStands(voter: Voter, fromMs: number): number {
  for (;;) {
    const nowMs = voter.nextDeadlineMs
    voter.step(nowMs, { type: 'tick' })
    if (voter.status.role !== 'follower') return nowMs - fromMs
  }
}

describe('a leader that stalled', () => {
  it('does not step down because of its own stall', () => {
    const voter = makeLeader(0)
    voter.step(3_000, { type: 'tick' })
    expect(voter.status.role).toBe('leader')
  })

  it('steps down if its followers stay silent afterwards', () => {
    const voter = makeLeader(0)
    voter.step(3_000, { type: 'tick' })
    const endMs = 3_000 + electionTimeoutMinMs + heartbeatMs
    while (voter.nextDeadlineMs <= endMs && voter.status.role === 'leader') {
      voter.step(voter.nextDeadlineMs, { type: 'tick' })
    }
    expect(voter.status.role).not.toBe('leader')
  })
})

/**
 * Runs the leader under load, with `writeMs` per disk write and followers that acknowledge at once.
 * Returns when it stepped down, or null if it still leads at the end.
 */
function leadOnDisk(voter: Voter, writeMs: number, endMs: number): number | null {
  let [asked, writing, written, writtenAtMs] = [0, 0, 0, 0]
  for (let nowMs = 0; nowMs < endMs; nowMs += 20) {
    const { term, last } = voter.status
    const appended = { type: 'appended', term, matchIndex: last.index } as const
    const inputs: Parameters<Voter['stepAll']>[1][number][] = [
      { type: 'message', from: other, message: appended },
      { type: 'message', from: third, message: appended },
      { type: 'propose', requestId: nowMs, data: [Buffer.from('x')] },
    ]
    if (writing > written && nowMs >= writtenAtMs) {
      written = writing
      inputs.push({ type: 'durable', token: written })
    }
    if (asked > written && writing === written) {
      writing = asked
      writtenAtMs = nowMs + writeMs
    }
    const effects = voter.stepAll(nowMs, [...inputs, { type: 'tick' }])
    if (voter.status.role !== 'leader') return nowMs
    for (const effect of effects) if (effect.type === 'persist') asked = effect.token
  }
  return null
}

describe('a leader whose disk', () => {
  it('hangs steps down', () => {
    const steppedDownMs = leadOnDisk(makeLeader(0), Number.POSITIVE_INFINITY, 60_000)
    expect(steppedDownMs).toBeGreaterThan(2 * electionTimeoutMaxMs)
    expect(steppedDownMs).toBeLessThan(5 * electionTimeoutMaxMs)
  })

  it.each([200, 500, 2_000])('takes %i ms per write stays leader', (writeMs) => {
    const voter = makeLeader(0)
    expect(leadOnDisk(voter, writeMs, 60_000)).toBeNull()
    expect(voter.status.applied).toBeLessThan(voter.status.commit)
  })

  it('hangs stays leader if it is the only voter', () => {
    const voter = makeVoter([self])
    const [persist] = voter.step(0, { type: 'tick' }).filter(({ type }) => type === 'persist')
    if (persist?.type !== 'persist') throw new Error('it votes for itself')
    voter.step(0, { type: 'durable', token: persist.token })
    expect(leadOnDisk(voter, Number.POSITIVE_INFINITY, 60_000)).toBeNull()
  })
})

describe('a follower that stalled', () => {
  it('waits for queued messages to be read before it starts an election', () => {
    const voter = makeVoter()
    heartbeat(voter, 0)
    voter.step(5_000, { type: 'tick' })
    expect(voter.status.role).toBe('follower')
    expect(voter.status.leader).toBe(other)
    expect(voter.nextDeadlineMs).toBeLessThanOrEqual(5_000 + electionTimeoutMinMs)
  })

  it('gives a leader that stalled with it a whole timeout, however little its timer was late', () => {
    const voter = makeVoter()
    heartbeat(voter, 0)
    const wokenMs = voter.nextDeadlineMs + heartbeatMs
    voter.step(wokenMs, { type: 'tick' })
    expect(silenceUntilItStands(voter, wokenMs)).toBe(electionTimeoutMinMs)
  })

  it('eventually starts an election, even if its timers are always late', () => {
    const voter = makeVoter()
    heartbeat(voter, 0)
    voter.step(2_000, { type: 'tick' })
    voter.step(voter.nextDeadlineMs + 500, { type: 'tick' })
    expect(voter.status.role).toBe('preCandidate')
  })
})

describe('a follower whose leader has sent late heartbeats', () => {
  it('waits twice as long before an election as one with a punctual leader', () => {
    const [calm, busy] = [makeVoter(), makeVoter()]
    for (let ms = 0; ms <= 1_000; ms += heartbeatMs) heartbeat(calm, ms)
    for (const ms of [0, 80, 160, 500, 580, 660, 1_000]) heartbeat(busy, ms)
    const calmMs = silenceUntilItStands(calm, 960)
    expect(calmMs).toBeLessThanOrEqual(electionTimeoutMaxMs)
    expect(silenceUntilItStands(busy, 1_000)).toBe(2 * calmMs)
  })

  it('grants no pre-vote during the longer timeout', () => {
    const voter = makeVoter()
    for (const ms of [0, 350]) heartbeat(voter, ms)
    const message = {
      type: 'requestVote',
      term: 2,
      lastIndex: 9,
      lastTerm: 9,
      preVote: true,
      transfer: false,
    } as const
    const respond = (nowMs: number) => voter.step(nowMs, { type: 'message', from: third, message })
    expect(respond(350 + electionTimeoutMinMs + 1)).toEqual([])
    expect(respond(350 + 2 * electionTimeoutMinMs)).toMatchObject([{ message: { granted: true } }])
  })

  it('at most doubles its timeout, and returns to the normal one after a while', () => {
    const timeoutScale = new ElectionTimeoutScale(options)
    expect(timeoutScale.factor(0)).toBe(1)
    timeoutScale.silenceEnded(1_000, 10_000)
    expect(timeoutScale.factor(1_000)).toBe(2)
    timeoutScale.silenceEnded(14_000, 200)
    expect(timeoutScale.factor(20_000)).toBe(2)
    expect(timeoutScale.factor(60_000)).toBe(1)
  })
})

describe('a peer that was given up', () => {
  const ack = { type: 'heartbeatAck', term: 1, round: 1 } as const

  function leaderWithoutQuorum(): Voter {
    const voter = makeLeader(0)
    while (voter.status.role === 'leader') voter.step(voter.nextDeadlineMs, { type: 'tick' })
    return voter
  }

  function followerWithoutLeader(): Voter {
    const voter = makeVoter()
    heartbeat(voter, 0)
    silenceUntilItStands(voter, 0)
    return voter
  }

  it('and leads after all is allowed twice that silence', () => {
    const voter = followerWithoutLeader()
    heartbeat(voter, 1_500)
    expect(silenceUntilItStands(voter, 1_500)).toBeGreaterThanOrEqual(3_000)
  })

  it('and answers late is reported, and allowed twice that silence', () => {
    const voter = leaderWithoutQuorum()
    const effects = voter.step(1_000, { type: 'message', from: other, message: ack })
    const misjudged = { type: 'misjudged', peer: other, silentMs: 1_000, allowedSilenceMs: 2_000 }
    expect(effects).toContainEqual(misjudged)
  })

  it('changes nothing if its process had ended', () => {
    const voter = followerWithoutLeader()
    voter.step(700, { type: 'peerDown', peer: other })
    heartbeat(voter, 1_500)
    expect(voter.status.allowedSilenceMs).toBe(electionTimeoutMinMs)
  })

  it('changes nothing if it did not get the heartbeats', () => {
    const voter = leaderWithoutQuorum()
    const message = { type: 'heartbeat', term: 2, commit: 0, round: 1 } as const
    voter.step(1_000, { type: 'message', from: other, message })
    expect(voter.status.allowedSilenceMs).toBe(electionTimeoutMinMs)
  })

  it('changes nothing after a long outage', () => {
    const voter = followerWithoutLeader()
    heartbeat(voter, 10_000)
    expect(voter.status.allowedSilenceMs).toBe(electionTimeoutMinMs)
  })
})
