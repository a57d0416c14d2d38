// Routes that change a topic's replication factor and brokers, by the plan that `samsa partition
// reassign` makes; and that list and cancel its reassignments. The brokers do the copying.

import { integers, listOf, objectOf, wholeNumber } from '@samsa/base/json-shape'
import { counted } from '@samsa/kafka-client/counted'
import { describeCluster } from '@samsa/kafka-client/nodes/cluster-state'
import { replicaSizes } from '@samsa/kafka-client/nodes/log-dirs'
import { machinesOf } from '@samsa/kafka-client/nodes/machines'
import { makePlan } from '@samsa/kafka-client/plan/plan'
import { topicConfig } from '@samsa/kafka-client/topics/configs'
import {
  alterReassignments,
  describePartitions,
  listReassignments,
  type Reassignment,
  type Refused,
} from '@samsa/kafka-client/topics/partitions'
import { nodeCount } from '@samsa/proto/node-brokers'
import { HttpError, statusOf } from '../http/errors.ts'
import { fieldsOf } from '../http/fields.ts'
import { type Call, change, get, query, type Route } from '../http/routes.ts'
import { changedPartitionsMax } from '../limits.ts'
import type { ReplicaPlan } from '../model.ts'
import { latestSurvey } from './visibility.ts'

const path = '/api/topics/:topic/reassignments'

export const replicaRoutes: readonly Route[] = [
  get(path, list),
  query(`${path}/preview`, preview),
  change(path, { action: 'change-replicas', fields: ['moves.partition', 'moves.to'] }, start),
  change(`${path}/cancel`, { action: 'cancel-reassignment', fields: ['moves.partition'] }, cancel),
]

/** Empty for a user without Describe on the cluster, who still sees the rest of the topic. */
async function list(call: Call): Promise<Reassignment[]> {
  const survey = await latestSurvey(call)
  // Spares the controller a request from every open page.
  if (survey?.reassigning === 0 && survey.controller !== 'refuses') return []
  try {
    return await inProgress(call)
  } catch (error) {
    if (statusOf(error) === 403) return []
    throw error
  }
}

async function inProgress({ cluster, names }: Call): Promise<Reassignment[]> {
  const name = names.topic ?? ''
  // Fails unless the user may see the topic.
  await cluster.refresh([name])
  return (await listReassignments(cluster)).filter(({ topic }) => topic === name)
}

/** During a reassignment a partition lists its old and new replicas, which no plan can start from. */
async function settledPartitions(call: Call) {
  if ((await inProgress(call)).length > 0) {
    throw new HttpError(409, 'this topic is being reassigned: wait for that, or cancel it')
  }
  return await describePartitions(call.cluster, [call.names.topic ?? ''])
}

const brokerIds = listOf(integers(-(2 ** 31), 2 ** 31 - 1), 0, 1_000)

async function preview(call: Call): Promise<ReplicaPlan> {
  const { cluster, names, fields } = call
  const topic = names.topic ?? ''
  const { replicationFactor, ...selected } = fieldsOf(fields, {
    replicationFactor: wholeNumber,
    brokers: brokerIds,
  })
  const targets = [...new Set(selected.brokers)]
  if (replicationFactor < 1 || replicationFactor > targets.length) {
    const most = counted(targets.length, 'selected broker')
    throw new HttpError(400, `the replication factor must be from 1 to the ${most}`)
  }
  const partitions = await settledPartitions(call)
  const leaderless = partitions.find(({ leader }) => leader < 0)
  if (leaderless !== undefined) {
    throw new HttpError(409, `partition ${leaderless.index} has no leader to copy it from`)
  }
  const { brokers } = await describeCluster(cluster)
  const up = brokers.filter(({ fenced }) => !fenced).map(({ id }) => id)
  const indexes = partitions.map(({ index }) => index)
  const sizes = await replicaSizes(cluster, up, [{ topic, partitions: indexes }])
  const away = [...targets, ...partitions.map(({ leader }) => leader)].find((id) => !sizes.has(id))
  if (away !== undefined) throw new HttpError(409, `broker ${away} is not available`)
  const nodes = nodeCount(brokers.filter(({ id }) => targets.includes(id)))
  if (replicationFactor > nodes) {
    const has = `the selected brokers are on ${counted(nodes, 'node')}`
    throw new HttpError(400, `each replica needs a node of its own, and ${has}`)
  }
  const machines = await machinesOf(cluster, [...sizes.keys()])
  const { moves, copiedBytes } = makePlan({
    brokers: brokers.map((broker) => ({ ...broker, machine: machines.get(broker.id) })),
    partitions: partitions.map(({ index, replicas, leader, isr }) => {
      const sizeBytes = sizes.get(leader)?.sizes.get(`${topic}-${index}`) ?? 0
      return { topic, index, replicas, leader, inSync: isr, sizeBytes }
    }),
    targets,
    replicationFactor,
  })
  const minInsync = (await topicConfig(cluster, [topic], 'min.insync.replicas')).get(topic)
  return {
    moves: moves.map(({ partition: { index, replicas }, to }) => {
      return { partition: index, from: replicas, to }
    }),
    copiedBytes,
    warning: warningOf(replicationFactor, Number(minInsync ?? 1)),
  }
}

function warningOf(replicationFactor: number, minInsync: number): string | null {
  if (replicationFactor === 1) return 'with one replica, a failed disk loses messages'
  if (replicationFactor > minInsync) return null
  return `min.insync.replicas is ${minInsync}: producers with acks=all fail while one replica is down`
}

async function start(call: Call): Promise<void> {
  const topic = call.names.topic ?? ''
  const move = objectOf({ partition: wholeNumber, from: brokerIds, to: brokerIds })
  const request = fieldsOf(call.fields, { moves: listOf(move, 0, changedPartitionsMax) })
  const moves = request.moves.map(({ partition, from, to }) => ({
    topic,
    index: partition,
    from,
    to,
  }))
  const present = new Map((await settledPartitions(call)).map((one) => [one.index, one.replicas]))
  if (moves.some(({ index, from }) => present.get(index)?.join() !== from.join())) {
    throw new HttpError(409, 'the replicas have changed since the preview: preview again')
  }
  const refused = await alterReassignments(call.cluster, moves)
  call.watch?.changed()
  throwIfRefused(refused, moves.length)
}

async function cancel({ cluster, names, fields, watch }: Call): Promise<void> {
  const move = objectOf({ partition: wholeNumber })
  const request = fieldsOf(fields, { moves: listOf(move, 0, changedPartitionsMax) })
  const topic = names.topic ?? ''
  const moves = request.moves.map(({ partition }) => ({ topic, index: partition, to: null }))
  const refused = await alterReassignments(cluster, moves)
  watch?.changed()
  throwIfRefused(refused, moves.length)
}

function throwIfRefused(refused: readonly Refused[], requested: number): void {
  const [first] = refused
  if (first === undefined) return
  if (refused.length === requested) throw first.error
  const done = `done for ${requested - refused.length} of ${requested} partitions`
  throw new HttpError(409, `${done}; ${first.error.message}`)
}
