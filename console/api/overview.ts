// Routes for the cluster's health and its history of the last hours. They use the console's shared
// survey, reduced to what the brokers let the logged-in user see; without one, the cluster is
// surveyed as that user.

import { counted } from '@samsa/kafka-client/counted'
import { findCoordinator } from '@samsa/kafka-client/groups/groups'
import { diskWarnings, healthOf, topicsBelow } from '@samsa/kafka-client/nodes/health'
import { lettersOf } from '@samsa/kafka-client/queues/share-backlog'
import { nodeCount } from '@samsa/proto/node-brokers'
import { lacksGroups, lagsOf } from '../history/lags.ts'
import { nodesIn, problemsIn } from '../history/problems.ts'
import type { Survey } from '../history/survey.ts'
import { HttpError } from '../http/errors.ts'
import { type Call, get, type Route } from '../http/routes.ts'
import type { History, LastingProblem, Overview } from '../model.ts'
import {
  clusterSurvey,
  latestSurvey,
  maySee,
  maySeeTrend,
  refuseWithoutDescribe,
  type Visibility,
  visibilityOf,
} from './visibility.ts'

export const overviewRoutes: readonly Route[] = [
  get('/api/overview', overview),
  get('/api/history', history),
]

async function overview(call: Call): Promise<Overview> {
  const { survey, isShared } = await clusterSurvey(call)
  const watch = isShared ? call.watch : null
  const visibility = await visibilityOf(call)
  const health = healthOf(survey.partitions, survey.minInsync)
  const nodes = nodesIn(survey)
  const internal = new Set(
    survey.partitions.filter(({ isInternal }) => isInternal).map(({ topic }) => topic),
  )
  const found: LastingProblem[] = problemsIn(survey).map((problem) => {
    return { ...problem, sinceMs: survey.timeMs, isOlder: true }
  })
  const lags = [...lagsOf(survey, visibility.topic)]
    .filter(([groupId]) => visibility.group(groupId))
    .map(([groupId, { lag, isPartial, uncommittedRecords }]) => {
      return { groupId, lag, isPartial, lagMax: lag + uncommittedRecords }
    })
  return {
    clusterId: survey.state.clusterId,
    nodes,
    controller: survey.quorum?.leaderId ?? null,
    health,
    internalTopics: internal.size,
    problems: watch?.problems ?? found,
    hints: [
      ...diskWarnings(survey.sizes),
      ...hintsOf(survey, visibility, nodeCount(nodes.filter(({ state }) => state === 'up'))),
    ],
    reassigning: survey.reassigning,
    disks: [...survey.sizes].map(([broker, { usedBytes, usableBytes }]) => {
      return { broker, usedBytes, usableBytes }
    }),
    groups: survey.groups.length,
    mayLackGroups: lacksGroups(survey),
    rates: watch?.measured?.total ?? null,
    busiest: [...(watch?.measured?.topics ?? [])]
      .filter(([name, { records }]) => records > 0 && !internal.has(name) && visibility.topic(name))
      .map(([name, { records }]) => ({ name, recordsIn: records }))
      .toSorted((a, b) => b.recordsIn - a.recordsIn)
      .slice(0, firstMax),
    behind: furthestBehind(lags),
    isLagWhole: !lacksGroups(survey) && lags.every(({ isPartial }) => !isPartial),
    dead: mostDead(survey, visibility),
    events: (watch?.events ?? []).filter((event) => maySee(visibility, event)),
    watchedSinceMs: watch?.sinceMs ?? null,
    surveyedMs: survey.timeMs,
  }
}

/** Length of the lists of busiest topics and of groups with the largest lag. */
const firstMax = 6

/**
 * A consumer that hangs on its first message has committed nothing. But neither has one that has
 * begun at the end of an idle partition, so such groups come last, and crowd out no known lag.
 */
function furthestBehind(lags: Overview['behind']): Overview['behind'] {
  const first = (groups: Overview['behind'], key: 'lag' | 'lagMax') =>
    groups.filter((one) => one[key] > 0).toSorted((a, b) => b[key] - a[key])
  const known = first(lags, 'lag').slice(0, firstMax)
  const unknown = lags.filter((one) => one.lagMax > one.lag && !known.includes(one))
  return [...known, ...first(unknown, 'lagMax').slice(0, firstMax / 2)]
}

function mostDead({ committed }: Survey, visibility: Visibility): Overview['dead'] {
  return [...committed]
    .filter(([groupId]) => visibility.group(groupId))
    .map(([groupId, offsets]) => {
      const known = offsets.filter((one) => visibility.topic(one.topic) && one.letters)
      return { groupId, letters: lettersOf(known) ?? 0 }
    })
    .filter(({ letters }) => letters > 0)
    .toSorted((a, b) => b.letters - a.letters)
    .slice(0, firstMax)
}

/** Warnings about settings that work but may be unintended. */
function hintsOf({ partitions }: Survey, visibility: Visibility, upNodes: number): string[] {
  const own = partitions.filter(({ isInternal, topic }) => !isInternal && visibility.topic(topic))
  const single = upNodes < 2 ? [] : topicsBelow(own, 2)
  if (single.length === 0) return []
  const named = single.slice(0, 3).join(', ') + (single.length > 3 ? ', …' : '')
  return [`${counted(single.length, 'topic')} with only one replica, so without failover: ${named}`]
}

const seriesInResponseMax = 20

async function history(call: Call): Promise<History> {
  const { watch, query } = call
  const names = query.getAll('series')
  if (names.length > seriesInResponseMax) {
    throw new HttpError(400, `at most ${seriesInResponseMax} series at once`)
  }
  if (watch === null) return { times: [], series: {} }
  const survey = await latestSurvey(call)
  for (const name of names) await refuseUnseen(call, survey, name)
  const { times, series } = watch.timeline.read(names)
  for (const name of names.filter((one) => one.startsWith('lag:'))) {
    const groupId = name.slice('lag:'.length)
    // A series that has not begun reads as 0, which is no lag that anybody has measured.
    const isMeasured = Boolean(watch.summary?.lags.get(groupId)?.length)
    if (!isMeasured || !(await maySeeTrend(call, groupId))) series[name] = times.map(() => null)
  }
  return { times, series }
}

/**
 * Throws if the user may not see the series' subject, by sending a request that needs this right.
 */
async function refuseUnseen(call: Call, survey: Survey | undefined, series: string): Promise<void> {
  const { cluster } = call
  const [kind = '', ...rest] = series.split(':')
  const subject = rest.join(':')
  if (kind === 'topic') await cluster.refresh([subject])
  else if (kind === 'lag' && subject !== '') await findCoordinator(cluster, subject)
  else await refuseWithoutDescribe(call, survey)
}
