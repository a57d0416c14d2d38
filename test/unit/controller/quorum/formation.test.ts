// Which failed requests to join a quorum a node reports, on a fake clock.

import { Formation } from '@samsa/controller/quorum/formation'
import type { Peers } from '@samsa/controller/quorum/peers'
import type { VoterId } from '@samsa/raft/core/types'
import { describe, expect, it, onTestFinished } from 'vitest'
import { FakeTime } from '../../../support/disk/log-fixture.ts'
import { turns } from '../../../support/turns.ts'

const notActive = 'This node is not the active controller.'
const otherCluster = 'This is another cluster.'

function start(method: 'join' | 'keepFollowing') {
  const time = new FakeTime()
  const stop = new AbortController()
  onTestFinished(() => stop.abort())
  const quorum = { leader: '1@a', refusal: notActive as string | null, asked: 0 }
  const peers = {
    describe: async () => ({ leader: quorum.leader, leaderHost: 'one', leaderPort: 9093 }),
    join: async () => {
      quorum.asked++
      return quorum.refusal
    },
  }
  const formation = new Formation({
    nodeId: 2,
    voters: [],
    bootstrapServers: [{ host: 'one', port: 9093 }],
    members: () => [],
    peers: peers as unknown as Peers,
    clock: {
      nowMs: () => time.nowMs(),
      after: (delayMs, call) => {
        const timer = time.schedule(delayMs, call)
        return () => timer.cancel()
      },
      soon: setImmediate,
    },
    signal: stop.signal,
  })
  const node = { isFollowing: false }
  const reported: string[] = []
  const joining = {
    self: '2@a' as VoterId,
    isVoter: () => false,
    isFollowing: () => node.isFollowing,
    ownAddress: () => ({ host: 'two', port: 9093 }),
    clusterId: () => 'cluster',
    refused: (reason: string) => void reported.push(reason),
  }
  void formation[method](joining, { waitsForLeader: false })
  const pass = async (ms: number) => {
    for (let passed = 0; passed < ms; passed += 100) {
      await turns(1)
      time.advance(100)
    }
  }
  return { quorum, node, reported, pass }
}

describe.each(['join', 'keepFollowing'] as const)('%s', (method) => {
  it('reports a lasting refusal, once for each reason', async () => {
    const { quorum, reported, pass } = start(method)
    await pass(10_000)
    quorum.refusal = otherCluster
    await pass(10_000)
    expect(reported).toEqual([notActive, otherCluster])
  })

  it('does not report the refusals of a former leader during elections', async () => {
    const { quorum, reported, pass } = start(method)
    for (const between of [{ refusal: null }, { leader: '' }, { refusal: null }]) {
      const { asked } = quorum
      Object.assign(quorum, { leader: '1@a', refusal: notActive })
      await pass(3_000)
      expect(quorum.asked).toBeGreaterThan(asked + 1)
      Object.assign(quorum, between)
      await pass(10_000)
    }
    expect(reported).toEqual([])
  })
})

it('forgets refusals once a leader sends to it', async () => {
  const { quorum, node, reported, pass } = start('keepFollowing')
  await pass(1_000)
  node.isFollowing = true
  await pass(10_000)
  const { asked } = quorum
  node.isFollowing = false
  await pass(4_000)
  expect(quorum.asked).toBeGreaterThan(asked)
  expect(reported).toEqual([])
})
