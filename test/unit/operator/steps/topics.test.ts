// The topics in the spec of a cluster.

import { afterEach, beforeEach, expect, it } from 'vitest'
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
