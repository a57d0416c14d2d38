// Every rollout terminates and never takes down a node that cannot be spared.

import { brokerIdStep, brokerIdsOf } from '@samsa/proto/node-brokers'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { decideRollout } from '../../../../operator/rollout/decide.ts'
import type { RolloutFacts, RolloutNode } from '../../../../operator/rollout/facts.ts'

const ids = fc.uniqueArray(fc.integer({ min: 0, max: 6 }), { minLength: 1, maxLength: 7 })

const factsWith = (brokerCount: number): fc.Arbitrary<RolloutFacts> =>
  ids.chain((all) => {
    const node = (id: number): fc.Arbitrary<RolloutNode> =>
      fc.record({
        id: fc.constant(id),
        brokerIds: fc.constant(brokerIdsOf(id, brokerCount)),
        pod: fc.constant(`p-${id}`),
        isBroker: fc.boolean(),
        isController: fc.boolean(),
        state: fc.constantFrom(
          'missing',
          'terminating',
          'stuck',
          'pending',
          'starting',
          'ready',
          'ready',
          'ready',
        ),
        restartReason: fc.constantFrom(null, 'config', 'image'),
      })
    const holders = fc
      .subarray(all, { minLength: 1 })
      .chain((some) =>
        fc.tuple(...some.map((id) => fc.constantFrom(...brokerIdsOf(id, brokerCount)))),
      )
    const partition = holders.chain((replicas) =>
      fc.record({
        topic: fc.constant('t'),
        index: fc.nat(9),
        replicas: fc.constant(replicas),
        isr: fc.subarray(replicas, { minLength: 1 }),
        minInsyncReplicas: fc.integer({ min: 1, max: 3 }),
      }),
    )
    const quorum = fc.subarray(all, { minLength: 1 }).chain((voters) =>
      fc.record({
        voters: fc.constant(voters),
        leaderId: fc.constantFrom(...voters),
        caughtUp: fc.subarray(voters),
      }),
    )
    return fc.record({
      nodes: fc.tuple(...all.map(node)),
      live: fc.option(fc.record({ partitions: fc.array(partition, { maxLength: 6 }), quorum })),
      heldBack: fc.option(fc.constant('window'), { freq: 8 }),
      parallelMax: fc.integer({ min: 1, max: 3 }),
    })
  })

describe.each([1, 2])('any rollout with %i brokers in each pod', (brokerCount) => {
  const facts = factsWith(brokerCount)

  it('restarts no ready pod that a partition or the quorum needs', async () => {
    await fc.assert(
      fc.property(facts, (given) => {
        const { restart, create } = decideRollout(given)
        const nodes = new Map(given.nodes.map((node) => [node.id, node]))
        const running = restart.filter((id) => nodes.get(id)?.state === 'ready')
        for (const id of restart) expect(nodes.get(id)?.restartReason).not.toBeNull()
        for (const id of create) expect(nodes.get(id)?.state).toBe('missing')
        if (running.length === 0) return
        expect(given.heldBack).toBeNull()
        expect(given.nodes.every(({ state }) => state === 'ready')).toBe(true)
        const stops = (id: number) => running.includes(id % brokerIdStep)
        for (const { replicas, isr, minInsyncReplicas } of given.live?.partitions ?? []) {
          if (!replicas.some(stops)) continue
          const left = isr.filter((id) => !stops(id)).length
          expect(left).toBeGreaterThanOrEqual(Math.min(minInsyncReplicas, replicas.length - 1))
        }
        const { voters = [], caughtUp = [] } = given.live?.quorum ?? {}
        const stopped = running.filter((id) => voters.includes(id))
        expect(stopped.length).toBeLessThanOrEqual(1)
        const [voter] = stopped
        if (voter === undefined || voters.length < 3) return
        const others = caughtUp.filter((id) => id !== voter).length
        expect(others).toBeGreaterThan(voters.length / 2)
      }),
      { numRuns: 2_000 },
    )
  })

  it('terminates if every requested restart succeeds', async () => {
    await fc.assert(
      fc.property(facts, (given) => {
        const healthy = given.nodes.map((node) => ({ ...node, state: 'ready' as const }))
        const voters = given.live?.quorum.voters ?? []
        const live = given.live && {
          partitions: given.live.partitions.map((p) => ({ ...p, isr: p.replicas })),
          quorum: { ...given.live.quorum, caughtUp: voters },
        }
        if (live === null || voters.length === 0) return
        let nodes: RolloutNode[] = healthy
        for (let turn = 0; turn <= healthy.length; turn++) {
          const { restart, remaining } = decideRollout({ ...given, nodes, live, heldBack: null })
          if (remaining === 0) return
          expect(restart.length).toBeGreaterThan(0)
          nodes = nodes.map((n) => (restart.includes(n.id) ? { ...n, restartReason: null } : n))
        }
        expect.unreachable('the roll never ends')
      }),
      { numRuns: 1_000 },
    )
  })
})
