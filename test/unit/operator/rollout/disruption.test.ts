// When a pod may be evicted.

import { expect, it } from 'vitest'
import { type DisruptionFacts, decideDisruption } from '../../../../operator/rollout/disruption.ts'
import type { PodState } from '../../../../operator/rollout/facts.ts'

const podsOf = (...states: PodState[]) => states.map((state, id) => ({ pod: `c-${id}`, state }))
const partition = {
  topic: 't',
  index: 0,
  replicas: [0, 1, 2],
  isr: [0, 1, 2],
  minInsyncReplicas: 2,
}
const live = {
  partitions: [partition],
  quorum: { voters: [0, 1, 2], leaderId: 0, caughtUp: [0, 1, 2] },
  reassigning: 0,
}
const whole: DisruptionFacts = { pods: podsOf('ready', 'ready', 'ready'), live, isForced: false }

it('allows one eviction in a healthy cluster', () => {
  expect(decideDisruption(whole)).toEqual({ podCount: 3, minAvailable: 2, blockedBy: [] })
})

it.each<[string, Partial<DisruptionFacts>, string]>([
  [
    'a replica is not in sync, though enough are',
    { live: { ...live, partitions: [{ ...partition, isr: [0, 2], minInsyncReplicas: 1 }] } },
    't-0 is not in sync on 1',
  ],
  [
    'a voter is behind',
    { live: { ...live, quorum: { ...live.quorum, caughtUp: [0, 1] } } },
    'controller 2 is behind',
  ],
  ['a pod is starting', { pods: podsOf('ready', 'starting', 'ready') }, 'c-1 is not ready yet'],
  ['the cluster does not answer', { live: null }, 'cannot be asked'],
])('allows no eviction, unless forced, while %s', (_, over, why) => {
  const { minAvailable, blockedBy } = decideDisruption({ ...whole, ...over })
  expect(minAvailable).toBe(3)
  expect(blockedBy.join()).toContain(why)
  expect(decideDisruption({ ...whole, ...over, isForced: true }).minAvailable).toBe(0)
})

it('allows the eviction of a stuck pod, and of no other', () => {
  const pods = podsOf('ready', 'stuck', 'ready')
  expect(decideDisruption({ ...whole, pods })).toMatchObject({ minAvailable: 2, podCount: 3 })
})

it('always allows the eviction of the only node', () => {
  const lacking = { ...live, partitions: [{ ...partition, isr: [0] }] }
  expect(decideDisruption({ ...whole, pods: podsOf('ready'), live: lacking }).minAvailable).toBe(0)
})

it('does not wait for replicas that a reassignment is adding', () => {
  const partitions = [{ ...partition, replicas: [3, 0, 1, 2] }]
  const moving = { ...live, partitions, reassigning: 1 }
  expect(decideDisruption({ ...whole, live: moving }).minAvailable).toBe(2)
})
