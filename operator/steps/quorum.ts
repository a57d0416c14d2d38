// Step: adds and removes voters of the controller quorum, one at a time, additions first. A
// controller is added once it follows the quorum, and gets its vote when it has caught up. A voter
// is removed only while a majority of the remaining ones has caught up; its pod stays until it is
// no longer a voter.

import { hasRole, hostOf, ports } from '../desired/names.ts'
import { bad, good } from '../status/conditions.ts'
import { whyNothingMoves } from './lost-volumes.ts'
import type { Pass, Step, StepResult } from './step.ts'

const requeueAfterMs = 1_000

export const quorum: Step = {
  condition: 'QuorumHealthy',
  async run(pass) {
    const { live } = pass
    if (live === null) {
      return { finding: bad('ClusterUnreachable', pass.adminProblem ?? ''), requeueAfterMs }
    }
    const { voters, leaderId, caughtUp } = live.quorum
    const status = { voters, leader: leaderId }
    const lagging = voters.filter((id) => !caughtUp.includes(id))
    const change = nextChange(pass)
    if (change === null) return { ...settled(pass, lagging), status }
    if (change.type === 'wait') {
      return { finding: bad('VotersChanging', change.what), requeueAfterMs, status }
    }
    await execute(pass, change)
    return {
      finding: bad('VotersChanging', `${change.type} voter ${change.id}`),
      requeueAfterMs,
      status,
    }
  },
}

type Change =
  | { readonly type: 'add' | 'remove'; readonly id: number; readonly directoryId: string }
  | { readonly type: 'wait'; readonly what: string }

function nextChange(pass: Pass): Change | null {
  const { nodes, live } = pass
  if (live === null) return null
  const { voters, voterDirectories, observerDirectories, caughtUp } = live.quorum
  const desired = nodes.filter(({ pool }) => hasRole(pool, 'controller')).map(({ id }) => id)
  const missing = desired.filter((id) => !voters.includes(id))
  for (const id of missing) {
    const directoryId = observerDirectories.get(id)
    if (directoryId !== undefined) return { type: 'add', id, directoryId }
  }
  if (missing.length > 0) {
    return { type: 'wait', what: `controllers ${missing.join(', ')} do not follow the quorum yet` }
  }
  const superfluous = voters.filter((id) => !desired.includes(id))
  // Remove lagging voters first: otherwise they could become half of the remaining voters.
  const id = superfluous.find((voter) => !caughtUp.includes(voter)) ?? superfluous[0]
  if (id === undefined) return null
  const danger = whyNothingMoves(pass)
  if (danger !== null) return { type: 'wait', what: danger.message }
  // The remaining voters must be able to commit without it.
  const able = desired.filter((voter) => caughtUp.includes(voter))
  if (able.length <= desired.length / 2) {
    return { type: 'wait', what: 'too few of the remaining voters are level with the leader' }
  }
  return { type: 'remove', id, directoryId: voterDirectories.get(id) ?? '' }
}

async function execute(
  { admin, cluster, nodes, events, signal }: Pass,
  change: Exclude<Change, { type: 'wait' }>,
): Promise<void> {
  const { id, directoryId } = change
  if (change.type === 'remove') await admin.removeVoter(id, directoryId, signal)
  else {
    const node = nodes.find((one) => one.id === id)
    if (node === undefined) return
    await admin.addVoter(id, directoryId, hostOf(cluster, node), ports.controller, signal)
  }
  const note = `${change.type === 'add' ? 'added' : 'removed'} voter ${id}`
  await events.record(cluster, { type: 'Normal', reason: 'VotersChanged', action: 'Quorum', note })
}

function settled({ live }: Pass, lagging: readonly number[]): StepResult {
  const count = live?.quorum.voters.length ?? 0
  if (live === null || live.quorum.leaderId < 0) {
    return { finding: bad('NoLeader', 'the quorum has no leader'), requeueAfterMs }
  }
  if (lagging.length === 0) {
    return {
      finding: good('QuorumHealthy', `${count} voters, all level with the leader`),
      requeueAfterMs: null,
    }
  }
  const ids = lagging.join(', ')
  const subject = lagging.length === 1 ? `controller ${ids} is` : `controllers ${ids} are`
  const message = `${subject} behind the leader`
  const isMajority = lagging.length < count / 2
  const finding = isMajority ? good('VotersLagging', message) : bad('MajorityLagging', message)
  return { finding, requeueAfterMs }
}
