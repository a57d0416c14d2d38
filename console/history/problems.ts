// The problems that a survey shows: those that `samsa cluster status` names, and a quorum that
// does not answer. Each links to the page that lists its partitions. Pure.

import {
  healthOf,
  nodesOf,
  type Problem,
  partitionProblems,
  problemsOf,
} from '@samsa/kafka-client/health'
import type { LinkedProblem } from '../model.ts'
import type { Survey } from './survey.ts'

const noController: Problem = {
  key: 'no-controller',
  text: 'no controller answers',
  fix:
    'Start a majority of the controllers. Until then no leader is elected, and what the brokers ' +
    'say of leaders and replicas may be out of date.',
}

export function problemsIn(survey: Survey): LinkedProblem[] {
  const nodes = nodesOf({ ...survey, supports: new Map() })
  return [
    ...(survey.controller === 'silent' ? [noController] : []),
    ...problemsOf(nodes, healthOf(survey.partitions, survey.minInsync), survey.quorum),
    ...(survey.bucketProblems ?? []).slice(0, 1).map(ofBucket),
  ].map((problem) => ({ ...problem, link: linkOf(problem) }))
}

function ofBucket(text: string): Problem {
  const fix = 'The Backup page lists all problems, and samsa bucket check tries the store.'
  return { key: 'bucket', text: `bucket: ${text}`, fix }
}

function linkOf({ key }: Problem): string | null {
  if (key === 'bucket') return '/backup'
  if (Object.hasOwn(partitionProblems, key)) return `/partitions/${key}`
  const broker = /^(?:broker|full|strays)-(\d+)/.exec(key)?.[1]
  return broker === undefined ? null : `/nodes/${broker}`
}
