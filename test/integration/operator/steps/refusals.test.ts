// What Kubernetes or the brokers refuse for one node or config holds back no other.

import { afterEach, beforeEach, expect, it } from 'vitest'
import { kafkaCluster } from '../../../../operator/resources/kafka-cluster.ts'
import { schemaProblems } from '../../../../operator/resources/schema-problems.ts'
import { ApiError } from '../../../support/kube-api/store.ts'
import { poolOf, Stage, specOf } from '../../../support/operator/stage.ts'

let stage: Stage
const pods = () =>
  stage
    .list('v1/pods')
    .map(({ metadata }) => metadata.name)
    .sort()
const members = ['c-nodes-0', 'c-nodes-1', 'c-nodes-2']

beforeEach(async () => {
  stage = await Stage.open()
  stage.create(specOf({ config: { 'min.insync.replicas': 2 } }))
  await stage.settle()
})
afterEach(() => stage.close())

it.each([
  ["a new node's Secret", 'c-more-3'],
  ['every Secret of a node', 'c-'],
])('a lost member returns while Kubernetes refuses %s', async (_, refused) => {
  const { store } = stage.server
  const { admit } = store
  store.admit = (collection, object) => {
    if (collection !== 'v1/secrets' || !object.metadata.name.startsWith(refused))
      return admit(collection, object)
    throw new ApiError(403, 'Forbidden', 'exceeded quota')
  }
  stage.change(specOf({ nodePools: [poolOf(3), poolOf(1, { name: 'more', roles: ['broker'] })] }))
  stage.deletePod('c-nodes-1')
  await stage.passes(3)
  expect(pods()).toEqual(members)
  expect(stage.condition('PodsReady')?.message).toMatch(
    /Secret c-more-3 is refused.*exceeded quota/,
  )
  store.admit = admit
  await stage.settle()
  expect([pods().length, stage.condition('Ready')?.status]).toEqual([4, 'True'])
})

it('min.insync.replicas can be taken out of the spec', async () => {
  stage.change(specOf({ config: {} }))
  await stage.settle()
  expect(stage.cluster.defaults['min.insync.replicas']).toBe('1')
  expect(stage.condition('Ready')?.status).toBe('True')
})

it('a config that the brokers refuse is named, and the others apply', async () => {
  stage.cluster.refusedDefaults.add('compression.type')
  stage.change(specOf({ config: { 'compression.type': 'lz4', 'log.retention.ms': 2_592_000_000 } }))
  await stage.pass()
  expect(stage.cluster.defaults['log.retention.ms']).toBe('2592000000')
  expect(stage.condition('ConfigApplied')).toMatchObject({
    status: 'False',
    message: 'compression.type: the brokers refuse that',
  })
})

it('an outside listener without a log-in is named', async () => {
  expect(stage.condition('ListenersSecured')?.status).toBe('True')
  stage.change(specOf({ listeners: [{ name: 'out', port: 9094, type: 'nodeport' }] }))
  await stage.pass()
  expect(stage.condition('ListenersSecured')).toMatchObject({
    status: 'False',
    message: expect.stringMatching(/: out$/),
  })
})

it('the status fits its definition, or Kubernetes would refuse all of it', () => {
  expect(schemaProblems(kafkaCluster.status, stage.status(), 'status')).toEqual([])
})
