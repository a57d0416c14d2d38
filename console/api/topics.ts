// Routes for topics: the list, one topic with its partitions and consumer groups, creation, adding
// partitions, and deletion.

import { listOf, objectOf, text, wholeNumber } from '@samsa/base/json-shape'
import { uploadBeforeDeletion } from '@samsa/kafka-client/bucket/deletion'
import { bucketStatusIfAny } from '@samsa/kafka-client/bucket/requests'
import { isTiered } from '@samsa/kafka-client/bucket/tiers'
import { waitUntilDone } from '@samsa/kafka-client/bucket/wait'
import { KafkaError } from '@samsa/kafka-client/errors'
import { logEnds } from '@samsa/kafka-client/records/log-ends'
import { earliestTimestamp, latestTimestamp } from '@samsa/kafka-client/records/offsets'
import { plainChanges } from '@samsa/kafka-client/topics/config-units'
import { describeConfigs } from '@samsa/kafka-client/topics/configs'
import { describePartitions, type PartitionState } from '@samsa/kafka-client/topics/partitions'
import { missingUnitWarnings } from '@samsa/kafka-client/topics/retention'
import {
  addPartitions,
  createTopics,
  deleteTopics,
  type NewTopic,
  type TopicOutcome,
  waitForLeaders,
} from '@samsa/kafka-client/topics/topics'
import { leaderSizes } from '../history/rates.ts'
import { rowsOf } from '../history/summary.ts'
import { withoutSilent } from '../history/survey.ts'
import { HttpError } from '../http/errors.ts'
import { type Fields, fieldsOf } from '../http/fields.ts'
import { type Call, change, get, query, type Route } from '../http/routes.ts'
import type { CheckedConfigs, ConfigRow, Reader, TopicRow, TopicView } from '../model.ts'
import { groupsOf } from './outage.ts'
import { ownOperations } from './own-rights.ts'
import { latestSurvey } from './visibility.ts'

export const topicRoutes: readonly Route[] = [
  get('/api/topics', list),
  get('/api/topics/:topic', view),
  query('/api/new-topic/check', check),
  change(
    '/api/topics',
    { action: 'create-topic', fields: ['name', 'partitions', 'replicationFactor', 'configs.name'] },
    create,
  ),
  change('/api/topics/:topic/partitions', { action: 'add-partitions', fields: ['count'] }, grow),
  { ...change('/api/topics/:topic', { action: 'delete-topic' }, remove), method: 'DELETE' },
]

/**
 * Uses the latest survey, as requesting thousands of topics for each visitor is expensive. Topics
 * that the logged-in user sees and the console's user does not are requested as the logged-in user.
 */
async function list(call: Call): Promise<TopicRow[]> {
  const { cluster, watch, isOther, seen } = call
  const survey = await latestSurvey(call)
  const known = survey === undefined ? null : (watch?.summary?.topics ?? null)
  if (known === null) return rowsOf(await partitionsIn(cluster))
  if (!isOther) return [...known.values()]
  const names = [...(await seen.topics())]
  const others = names.every((name) => known.has(name)) ? [] : await partitionsIn(cluster)
  return [
    ...names.flatMap((name) => known.get(name) ?? []),
    ...rowsOf(others.filter(({ topic }) => !known.has(topic))),
  ]
}

async function partitionsIn(cluster: Call['cluster']) {
  const topics = await cluster.retrying(() => cluster.listTopics())
  return topics.flatMap(({ name, isInternal, partitions }) =>
    partitions.map((one) => ({ ...one, topic: name, isInternal })),
  )
}

async function view(call: Call): Promise<TopicView> {
  const { cluster, names } = call
  const name = names.topic ?? ''
  const described = await describePartitions(cluster, [name])
  const survey = await latestSurvey(call)
  const partitions = survey === undefined ? described : withoutSilent(described, survey)
  const led = partitions.map(({ topic, index, leader }) => ({ topic, partition: index, leader }))
  const [starts, ends] = await Promise.all([
    logEnds(cluster, led, earliestTimestamp),
    logEnds(cluster, led, latestTimestamp),
  ])
  const sizes = survey === undefined ? new Map<string, number>() : leaderSizes(survey)
  const configs = await configsOf(cluster, name)
  const bucket = isTiered(configs) ? await bucketStatusIfAny(cluster, [name]) : null
  const key = ({ topic, index }: PartitionState) => `${topic}-${index}`
  return {
    name,
    id: cluster.knownTopic(name)?.id ?? '',
    isInternal: partitions[0]?.isInternal ?? false,
    partitions: partitions.map((one) => ({
      index: one.index,
      leader: one.leader,
      replicas: one.replicas,
      isr: one.isr,
      offline: one.offline,
      start: starts.offsets.get(key(one)) ?? null,
      end: ends.offsets.get(key(one)) ?? null,
      bytes: sizes.get(key(one)) ?? null,
    })),
    configs,
    tiers: bucket?.topics.find((topic) => topic.name === name) ?? null,
    readers: survey === undefined ? null : await readersOf(call, name),
    brokers: cluster.brokers.map(({ id }) => id).toSorted((a, b) => a - b),
    hasRegistry: call.schemas !== null,
    operations: await ownOperations(cluster, { resourceType: 'topic', resourceName: name }),
  }
}

async function configsOf(cluster: Call['cluster'], name: string): Promise<readonly ConfigRow[]> {
  try {
    return await describeConfigs(cluster, { type: 'topic', name }, null, true)
  } catch (error) {
    // The rest of the topic is still shown without the DescribeConfigs right.
    if (error instanceof KafkaError) return []
    throw error
  }
}

/** The groups that read the topic, among those that this user may see. */
async function readersOf(call: Call, topic: string): Promise<Reader[]> {
  const lags = call.watch?.summary?.lags
  return (await groupsOf(call)).flatMap(({ groupId }) => {
    const found = lags?.get(groupId)?.find((one) => one.topic === topic)
    if (found === undefined) return []
    return [{ groupId, partitions: found.partitions, lag: found.lag, isPartial: found.isPartial }]
  })
}

/** Has the cluster validate a new topic. */
async function check({ cluster, fields }: Call): Promise<CheckedConfigs> {
  throwIfRefused(await createTopics(cluster, [newTopicOf(fields)], true))
  const overrides = configsIn(fields)
  const converted = plainChanges(overrides).filter(
    ({ value }, at) => value !== overrides[at]?.value,
  )
  return { converted, warnings: missingUnitWarnings(overrides) }
}

async function create({ cluster, watch, fields }: Call): Promise<void> {
  const topic = newTopicOf(fields)
  throwIfRefused(await createTopics(cluster, [topic], false))
  await waitForLeaders(cluster, [topic.name])
  watch?.changed()
}

function newTopicOf(fields: Fields): NewTopic {
  const { name, partitions, replicationFactor } = fieldsOf(fields, {
    name: text,
    partitions: wholeNumber,
    replicationFactor: wholeNumber,
  })
  const configs = plainChanges(configsIn(fields)).map(({ name, value }) => [name, value] as const)
  return { name, partitions, replicationFactor, assignments: [], configs }
}

function configsIn(fields: Fields): { name: string; value: string }[] {
  return fieldsOf(fields, { configs: listOf(objectOf({ name: text, value: text }), 0, 100) })
    .configs
}

async function grow({ cluster, watch, names, fields }: Call): Promise<void> {
  await addPartitions(cluster, names.topic ?? '', fieldsOf(fields, { count: wholeNumber }).count)
  watch?.changed()
}

async function remove({ cluster, watch, names, fields }: Call): Promise<void> {
  const name = names.topic ?? ''
  if (fields.confirm !== name) {
    throw new HttpError(400, 'type the topic name to confirm')
  }
  await uploadBeforeDeletion(cluster, [name], (timeoutMs, step) =>
    waitUntilDone(step, { timeoutMs, signal: cluster.signal, onWait: () => {} }),
  )
  throwIfRefused(await deleteTopics(cluster, [name]))
  watch?.changed()
}

function throwIfRefused([outcome]: readonly TopicOutcome[]): void {
  if (outcome?.error !== undefined) throw outcome.error
}
