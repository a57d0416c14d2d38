// The problems that a survey shows: those that `samsa cluster status` names, and a quorum that
// does not answer. Pure.

import { healthOf, nodesOf, type Problem, problemsOf } from '@samsa/kafka-client/health'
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
  return [
    ...(survey.controller === 'silent' ? [noController] : []),
    ...problemsOf(nodes, healthOf(survey.partitions, survey.minInsync), survey.quorum),
  ]
}
