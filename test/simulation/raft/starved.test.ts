// Three voters on a starved machine, on virtual time: each of them stalls again and again, for up
// to 3 s, and none fails. They learn to keep their leader, and still replace one that ends.

import type { Input } from '@samsa/raft/core/inputs'
import { allowedSilenceMaxMs, defaultRaftOptions } from '@samsa/raft/core/options'
import { type VoterId, voterId } from '@samsa/raft/core/types'
import { Voter } from '@samsa/raft/core/voter'
import { describe, expect, it } from 'vitest'
import { Random } from '../shared/random.ts'

const ids = [1, 2, 3].map((node) => voterId(node, '0'))
const options = {
  ...defaultRaftOptions,
  heartbeatMs: 60,
  electionTimeoutMinMs: 300,
  electionTimeoutMaxMs: 600,
}
const stepMs = 20
const minutes = 60_000

interface Node {
  readonly voter: Voter
  inbox: Input[]
  stalledUntilMs: number
}

class Quorum {
  readonly nodes: ReadonlyMap<VoterId, Node>
  readonly #random: Random
  nowMs = 0
  elections = 0

  constructor(seed: number) {
    this.#random = new Random(seed)
    const restored = {
      hardState: null,
      snapshot: null,
      entries: [],
      base: { index: 0, term: 0 },
      commit: 0,
      bootstrap: { voters: ids, outgoing: [], learners: [] },
      damaged: false,
    }
    const random = () => this.#random.between(0, 1)
    const setup = { options, restored, nowMs: 0, random, checksum: () => 0 }
    this.nodes = new Map(
      ids.map((id) => [id, { voter: new Voter({ id, ...setup }), inbox: [], stalledUntilMs: 0 }]),
    )
  }

  /** The leader, once all voters run. */
  leader(): Node {
    this.run(2 * allowedSilenceMaxMs)
    const found = [...this.nodes.values()].find(({ voter }) => voter.status.role === 'leader')
    if (found === undefined) throw new Error('no leader')
    return found
  }

  /** Each voter stalls about every `stallEveryMs`, mostly for a short time. */
  run(ms: number, stallEveryMs = Number.POSITIVE_INFINITY): void {
    for (const untilMs = this.nowMs + ms; this.nowMs < untilMs; this.nowMs += stepMs) {
      for (const node of this.nodes.values()) {
        if (this.nowMs < node.stalledUntilMs) continue
        this.#step(node)
        if (!this.#random.chance(stepMs / stallEveryMs)) continue
        node.stalledUntilMs = this.nowMs + 3_000 * this.#random.between(0, 1) ** 3
      }
    }
  }

  msUntilElection(): number {
    const { elections, nowMs } = this
    while (this.elections === elections && this.nowMs < nowMs + minutes) this.run(stepMs)
    return this.nowMs - nowMs
  }

  #step(node: Node): void {
    const { voter, inbox } = node
    if (this.nowMs >= voter.nextDeadlineMs) inbox.push({ type: 'tick' })
    if (inbox.length === 0) return
    node.inbox = []
    for (const effect of voter.stepAll(this.nowMs, inbox)) {
      if (effect.type === 'becameLeader') this.elections++
      if (effect.type === 'persist') node.inbox.push({ type: 'durable', token: effect.token })
      if (effect.type !== 'send') continue
      const { to, message } = effect
      this.nodes.get(to)?.inbox.push({ type: 'message', from: voter.id, message })
    }
  }
}

function starved(seed: number): Quorum {
  const quorum = new Quorum(seed)
  quorum.run(5 * minutes, 5_000)
  return quorum
}

describe.each([1, 2, 3])('a starved quorum with seed %i', (seed) => {
  it('elects a few times at first, and then keeps its leader', () => {
    const quorum = starved(seed)
    const { elections } = quorum
    quorum.run(25 * minutes, 5_000)
    expect(elections).toBeLessThanOrEqual(5)
    expect(quorum.elections).toBe(elections)
  })

  it('replaces a leader whose process has ended at once', () => {
    const quorum = starved(seed)
    const leader = quorum.leader()
    leader.stalledUntilMs = Number.POSITIVE_INFINITY
    const peer = leader.voter.id
    for (const { inbox } of quorum.nodes.values()) inbox.push({ type: 'peerDown', peer })
    expect(quorum.msUntilElection()).toBeLessThan(options.electionTimeoutMaxMs)
  })

  it('replaces a leader that hangs within the limit', () => {
    const quorum = starved(seed)
    quorum.leader().stalledUntilMs = Number.POSITIVE_INFINITY
    const limitMs = allowedSilenceMaxMs + 4 * options.electionTimeoutMaxMs
    expect(quorum.msUntilElection()).toBeLessThan(limitMs)
  })

  it('returns to the usual timeout when the machine is well again', () => {
    const quorum = starved(seed)
    const allowed = () =>
      [...quorum.nodes.values()].map(({ voter }) => voter.status.allowedSilenceMs)
    expect(Math.min(...allowed())).toBeGreaterThan(3_000)
    quorum.run(42 * minutes)
    expect(allowed()).toEqual([300, 300, 300])
  })
})
