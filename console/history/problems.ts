// The problems that a survey shows: those that `samsa cluster status` names, and those of the
// controllers. Pure.

import { healthOf, nodesOf, type Problem, problemsOf } from '@samsa/kafka-client/health'
import { voterSilenceMs } from '../limits.ts'
import type { Survey } from './survey.ts'

const noController: Problem = {
  key: 'no-controller',
  text: 'no controller answers',
  fix:
    'Start a majority of the controllers. Until then no leader is elected, and what the brokers ' +
    'say of leaders and replicas may be out of date.',
}

export function problemsIn(survey: Survey): Problem[] {
  const nodes = nodesOf({ ...survey, supports: new Map() })
  const silent = silentVoters(survey)
  // A node that is also a broker is reported as one.
  const controllers = nodes
    .filter(({ id, state }) => state === 'controller' && silent.includes(id))
    .map(({ id }) => ({
      key: `controller-${id}`,
      text: `controller ${id} is down`,
      fix: 'Start it again, or look at its log if it runs. The cluster needs a majority of them.',
    }))
  return [
    ...(survey.controller === 'silent' ? [noController] : []),
    ...problemsOf(nodes, healthOf(survey.partitions, survey.minInsync)),
    ...controllers,
  ]
}

/** By the clock of the quorum's leader, which reports the time of its answer as its own fetch. */
function silentVoters({ quorum }: Survey): number[] {
  const voters = quorum?.members.filter(({ isVoter }) => isVoter) ?? []
  const nowMs = Math.max(...voters.map(({ lastFetchMs }) => lastFetchMs))
  return voters
    .filter(
      ({ id, lastFetchMs }) => id !== quorum?.leaderId && nowMs - lastFetchMs > voterSilenceMs,
    )
    .map(({ id }) => id)
}
