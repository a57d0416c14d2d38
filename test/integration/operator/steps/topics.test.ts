// The topics in the spec of a cluster.

import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { Stage, specOf } from '../../../support/operator/stage.ts'

const spec = (replicas: number) => specOf({ topics: [{ name: 't', partitions: 2, replicas }] })

let stage: Stage

beforeEach(async () => {
  stage = await Stage.open()
  stage.create(spec(2))
  await stage.settle()
})

afterEach(async () => {
  expect(stage.failures).toEqual([])
  await stage.close()
})

function addReplica(): void {
  const topic = stage.cluster.topics.get('t')
  if (topic !== undefined) topic.replicas = topic.replicas.map(() => [0, 1, 2])
}

it('topics stay ready and report ReplicasDiffer if their replica count is off', async () => {
  stage.change(spec(3))
  await stage.pass()
  expect(stage.condition('TopicsReady')).toMatchObject({ status: 'True', reason: 'ReplicasDiffer' })
  expect(stage.condition('TopicsReady')?.message).toContain('t: 2 partitions do not have 3')
  addReplica()
  await stage.settle()
  expect(stage.condition('TopicsReady')?.reason).toBe('TopicsReady')
})

it('topics stay ready with the extra replicas of a reassignment', async () => {
  addReplica()
  stage.cluster.reassigning = 2
  await stage.pass()
  expect(stage.condition('TopicsReady')?.reason).toBe('TopicsReady')
})

it('a topic that exists keeps the configs that the spec does not name', async () => {
  const config = { 'retention.ms': '-1' }
  await stage.cluster.createTopic({ name: 'old', partitions: 1, replicas: 1, config })
  stage.change(specOf({ topics: [{ name: 'old', config: { 'segment.ms': 5 } }] }))
  await stage.passes(2)
  const adopted = [{ name: 'old', topicId: 'old', adoptedConfigs: config }]
  expect(stage.status().topics).toEqual(adopted)
  // What is adopted and what is owned is remembered while the cluster does not answer.
  vi.spyOn(stage.cluster, 'describe').mockRejectedValueOnce(new Error('down'))
  stage.change(specOf({ topics: [{ name: 'old' }] }))
  await stage.passes(2)
  expect(stage.cluster.topics.get('old')?.config).toEqual(config)
  stage.change(specOf({ topics: [{ name: 'old', pruneAdopted: true }] }))
  await stage.pass()
  expect(stage.cluster.topics.get('old')?.config).toEqual({})
  expect(stage.events('RecordsWillBeDeleted')).toEqual([expect.stringContaining('topic old')])
})

it('a topic that has vanished waits for its restore, or for the word to start empty', async () => {
  await stage.cluster.deleteBackedUp('t')
  await stage.passes(2)
  expect(stage.cluster.topics.has('t')).toBe(false)
  expect(stage.condition('Ready')?.message).toContain('samsa topic restore t')
  stage.annotate({ 'samsa.io/recreate-topic': 'other,t' })
  await stage.settle()
  expect(stage.events('TopicRecreated')).toHaveLength(1)
})

it('an internal topic is refused', async () => {
  stage.change(specOf({ topics: [{ name: '__transaction_state' }] }))
  await stage.pass()
  expect(stage.condition('TopicsReady')?.message).toContain('is an internal topic')
  expect(stage.cluster.topics.has('__transaction_state')).toBe(false)
})

it('a shorter default retention is announced, and a longer one is not', async () => {
  stage.change(specOf({ config: { 'log.retention.ms': -1 } }))
  await stage.settle()
  expect(stage.events('RecordsWillBeDeleted')).toEqual([])
  stage.change(specOf())
  await stage.settle()
  expect(stage.events('RecordsWillBeDeleted')).toEqual([
    expect.stringContaining('retention.ms falls from no limit to 604800000'),
  ])
})

it('so is one that takes a restart, before any pod is replaced', async () => {
  stage.change(specOf({ config: { 'log.retention.hours': 1_000 } }))
  await stage.settle()
  expect(stage.events('RecordsWillBeDeleted')).toEqual([])
  stage.change(specOf({ config: { 'log.retention.hours': 1 } }))
  await stage.pass()
  expect(stage.events('RecordsWillBeDeleted')).toEqual([
    expect.stringContaining('retention.ms falls from 3600000000 to 3600000'),
  ])
})
