// The problems that a survey shows: those that `samsa cluster status` names, and a quorum that
// does not answer. Each links to the page that lists its partitions. Pure.

import {
  healthOf,
  type NodeView,
  nodesOf,
  type Problem,
  partitionProblems,
  problemsOf,
} from '@samsa/kafka-client/nodes/health'
import type { LinkedProblem } from '../model.ts'
import type { Survey } from './survey.ts'

/** A fenced broker counts as down: why it sends no heartbeats makes no difference to a reader. */
export function nodesIn(survey: Survey): NodeView[] {
  const nodes = nodesOf({ ...survey, supports: new Map() })
  return nodes.map((node) => (node.state === 'fenced' ? { ...node, state: 'down' } : node))
}

export function problemsIn(survey: Survey): LinkedProblem[] {
  const nodes = nodesIn(survey)
  const found = problemsOf(nodes, healthOf(survey.partitions, survey.minInsync), survey.quorum)
  return [
    ...(survey.controller === 'silent'
      ? [noController(nodes), ...found.map(withoutQuorum)]
      : found),
    ...(survey.bucketProblems ?? []).slice(0, 1).map(ofBucket),
  ].map((problem) => ({ ...problem, link: linkOf(problem) }))
}

function noController(nodes: readonly NodeView[]): Problem {
  const down = nodes.filter(({ state }) => state === 'down').length
  const cause = `${down} of ${nodes.length} brokers ${down === 1 ? 'is' : 'are'} down, and `
  return {
    key: 'no-controller',
    text: `${down === 0 ? '' : cause}no controller answers`,
    fix:
      'Start a majority of the controllers. Until then no leader is elected, and writes with ' +
      'acks=all fail in partitions that have a replica on a broker that is down.',
  }
}

/** The usual fix is an unclean election, which needs a controller, and may lose records in vain. */
function withoutQuorum(problem: Problem): Problem {
  const fix = 'Start the nodes that are down. Leaders are elected once a controller answers.'
  return problem.key === 'leaderless' ? { ...problem, fix } : problem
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
