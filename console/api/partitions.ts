// Routes for one broker, and for the partitions of all topics that have a problem. Both need
// Describe on the cluster, and name only the topics that the user may see.

import { oneOf } from '@samsa/base/json-shape'
import { partitionProblems } from '@samsa/kafka-client/nodes/health'
import type { PartitionState } from '@samsa/kafka-client/topics/partitions'
import { nodesIn, problemsIn } from '../history/problems.ts'
import type { Survey } from '../history/survey.ts'
import { HttpError } from '../http/errors.ts'
import { fieldsOf } from '../http/fields.ts'
import { type Call, get, type Route } from '../http/routes.ts'
import { listedPartitionsMax } from '../limits.ts'
import type { BrokerView, PartitionList, PartitionProblem } from '../model.ts'
import { clusterSurvey, visibilityOf } from './visibility.ts'

export const partitionRoutes: readonly Route[] = [
  get('/api/brokers/:id', broker),
  get('/api/partitions', withProblem),
]

async function broker(call: Call): Promise<BrokerView> {
  const { survey } = await clusterSurvey(call)
  const node = nodesIn(survey).find(({ id, roles }) => {
    return String(id) === call.names.id && roles.includes('broker')
  })
  if (node === undefined) throw new HttpError(404, `there is no broker ${call.names.id ?? ''}`)
  const { id } = node
  const hosted = survey.partitions.filter(({ replicas }) => replicas.includes(id))
  return {
    node,
    isController: survey.quorum?.leaderId === id,
    problems: problemsIn(survey).filter(({ link }) => link === `/nodes/${id}`),
    directories: survey.sizes.get(id)?.disks ?? null,
    partitions: await listOf(call, survey, hosted, () => id),
  }
}

const problems = Object.keys(partitionProblems) as PartitionProblem[]

async function withProblem(call: Call): Promise<PartitionList> {
  const { problem } = fieldsOf(Object.fromEntries(call.query), { problem: oneOf(problems) })
  const { survey } = await clusterSurvey(call)
  const found = survey.partitions.filter((one) => partitionProblems[problem](one, survey.minInsync))
  return await listOf(call, survey, found, ({ leader }) => leader)
}

/** Internal topics come last. `sizedAt`: the broker whose replica gives the size. */
async function listOf(
  call: Call,
  { sizes }: Survey,
  partitions: readonly PartitionState[],
  sizedAt: (partition: PartitionState) => number,
): Promise<PartitionList> {
  const visibility = await visibilityOf(call)
  const seen = partitions
    .filter(({ topic }) => visibility.topic(topic))
    .toSorted((a, b) => Number(a.isInternal) - Number(b.isInternal))
  const rows = seen.slice(0, listedPartitionsMax).map((one) => {
    const { topic, index, leader, replicas, isr, offline } = one
    const bytes = sizes.get(sizedAt(one))?.sizes.get(`${topic}-${index}`) ?? null
    return { topic, index, leader, replicas, isr, offline, bytes }
  })
  return { rows, hidden: partitions.length - seen.length, more: seen.length - rows.length }
}
