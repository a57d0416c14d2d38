// For any order of controller requests and broker events: partitions stay consistent, the leader
// has all committed records, and a snapshot equals the image.

import { encodedSnapshot, imageOfSnapshot } from '@samsa/controller/image/snapshot'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { ClusterInvariants } from '../../support/controller/cluster-invariants.ts'
import { ClusterLife, kinds, type Step } from '../../support/controller/cluster-life.ts'
import { applied } from '../../support/controller/controllers.ts'
import { plainImage } from '../../support/controller/plain-image.ts'

const steps: fc.Arbitrary<Step> = fc.record({
  kind: fc.constantFrom(...kinds),
  picks: fc.array(fc.nat(), { minLength: 4, maxLength: 4 }),
})
const lives = fc.array(steps, { minLength: 1, maxLength: 80, size: 'max' })

/** Regression cases that random generation rarely produces. */
const onceBroken: [Step[]][] = [
  // ELR is disabled while the partition has no leader, and an eligible replica comes back.
  [
    [
      { kind: 'alterConfig', picks: [0, 0, 0, 43271683] },
      { kind: 'register', picks: [853041131, 0, 0, 0] },
      { kind: 'register', picks: [126744577, 0, 735268803, 80138805] },
      { kind: 'fence', picks: [0, 0, 0, 0] },
      { kind: 'updateFeature', picks: [0, 0, 108899777, 0] },
      { kind: 'unfence', picks: [0, 0, 0, 0] },
    ],
  ],
  // A reassignment is cancelled while only its new, offline replica has the committed records.
  [
    [
      { kind: 'createTopic', picks: [249504297, 0, 0, 536276627] },
      { kind: 'reassign', picks: [0, 0, 1830542390, 0] },
      { kind: 'register', picks: [2037865207, 0, 0, 0] },
      { kind: 'alterConfig', picks: [1740187190, 0, 525339605, 314628797] },
      { kind: 'fence', picks: [0, 0, 0, 0] },
      { kind: 'reassign', picks: [429850561, 0, 0, 0] },
    ],
  ],
]

function live(
  life: readonly Step[],
  parents?: ReadonlyMap<number, number>,
): { life: ClusterLife; invariants: ClusterInvariants } {
  const cluster = new ClusterLife(parents)
  const invariants = new ClusterInvariants(cluster.image)
  for (const step of life) cluster.image = invariants.advance(cluster.image, cluster.call(step))
  return { life: cluster, invariants }
}

describe('a random cluster history', () => {
  it('keeps partition invariants after every record, and its image survives a snapshot', async () => {
    await fc.assert(
      fc.property(lives, (life) => {
        const { image } = live(life).life
        const copy = imageOfSnapshot(encodedSnapshot(image), image.offset, image.controllerId)
        expect(plainImage(copy)).toEqual(plainImage(image))
      }),
      { examples: onceBroken },
    )
  })

  it('keeps them, and replicas on different nodes, if nodes run several brokers', async () => {
    const nodes = fc.constantFrom(0, 1, 2)
    await fc.assert(
      fc.property(lives, nodes, nodes, (life, third, fourth) => {
        const { image } = live(life, new Map<number, number>().set(3, third).set(4, fourth)).life
        const copy = imageOfSnapshot(encodedSnapshot(image), image.offset, image.controllerId)
        expect(plainImage(copy)).toEqual(plainImage(image))
      }),
    )
  })

  it('replaces a leader that could go on only once it has handed over', async () => {
    await fc.assert(
      fc.property(lives, (life) => {
        const cluster = new ClusterLife()
        for (const step of life) {
          const before = cluster.image
          cluster.image = applied(before, cluster.call(step).records)
          if (!['shutDown', 'elect', 'rebalance', 'alterPartition'].includes(step.kind)) continue
          for (const { id, partitions } of before.topicsById.values()) {
            for (const { index, leader, leaderEpoch, recovering } of partitions) {
              if (leader < 0 || recovering) continue
              const after = cluster.image.topicsById.get(id)?.partitions[index]
              expect(after).toMatchObject({ leader, leaderEpoch })
            }
          }
        }
      }),
    )
  })

  it('covers every kind of election, and completed reassignments', async () => {
    const seen = { clean: 0, eligible: 0, lastKnown: 0, unclean: 0, reassigned: 0 }
    for (const life of await fc.sample(lives, { numRuns: 80, seed: 1 })) {
      const { elections, completedReassignments } = live(life).invariants
      seen.clean += elections.clean
      seen.eligible += elections.eligible
      seen.lastKnown += elections.lastKnown
      seen.unclean += elections.unclean
      seen.reassigned += completedReassignments
    }
    for (const [what, count] of Object.entries(seen)) {
      expect(count, what).toBeGreaterThan(3)
    }
  })
})
