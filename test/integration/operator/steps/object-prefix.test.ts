// The name prefix of a cluster's objects: clusters created by version 0.1.0 keep their addresses,
// and new ones do not collide with an application of the same name.

import { afterEach, beforeEach, expect, it } from 'vitest'
import { newPrefix } from '../../../../operator/desired/object-prefix.ts'
import type { KafkaCluster } from '../../../../operator/resources/kafka-cluster.ts'
import { ApiError } from '../../../support/kube-api/store.ts'
import { clusterPlace, Stage, specOf } from '../../../support/operator/stage.ts'

let stage: Stage

beforeEach(async () => {
  stage = await Stage.open()
})

afterEach(async () => {
  expect(stage.failures).toEqual([])
  await stage.close()
})

const account = (name: string) => ({ collection: 'v1/serviceaccounts', namespace: 'ns', name })
const services = () => stage.names('v1/services')
const accountsOfPods = () =>
  new Set(stage.list('v1/pods').map((pod) => (pod as never as Pod).spec.serviceAccountName))
interface Pod {
  readonly spec: { readonly serviceAccountName: string }
}

/** As 0.1.0 left it: no prefix in the status, and none on volumes. */
async function comeUpAsBefore(): Promise<void> {
  stage.create()
  stage.server.store.mergePatch(clusterPlace, { status: { prefix: 'c' } }, 'status')
  await stage.settle()
  stage.server.store.mergePatch(clusterPlace, { status: { prefix: null } }, 'status')
}

it('a new cluster names its objects with a -kafka suffix, and keeps those names', async () => {
  stage.create()
  await stage.settle()
  const made = ['c-kafka-bootstrap', 'c-kafka-nodes', 'c-kafka-operator']
  expect(services()).toEqual(made)
  expect(accountsOfPods()).toEqual(new Set(['c-kafka']))
  const pods = stage.podUids()
  // The names stay the same even if the status loses the prefix.
  stage.server.store.mergePatch(clusterPlace, { status: { prefix: null } }, 'status')
  await stage.settle()
  expect(services()).toEqual(made)
  expect(stage.podUids()).toEqual(pods)
})

it('a 0.1.0 cluster keeps its names, even when recreated on its volumes', async () => {
  await comeUpAsBefore()
  const [pods, made] = [stage.podUids(), services()]
  expect(made).toEqual(['c-bootstrap', 'c-nodes', 'c-operator'])
  await stage.settle()
  expect(stage.podUids()).toEqual(pods)
  expect(services()).toEqual(made)
  stage.server.store.delete(clusterPlace)
  stage.create(specOf())
  await stage.settle()
  expect(services()).toEqual(made)
})

it("0.1.0 pods under an application's ServiceAccount move to their own, once", async () => {
  await comeUpAsBefore()
  stage.server.store.delete(account('c'))
  const body = { apiVersion: 'v1', kind: 'ServiceAccount', metadata: { labels: { app: 'c' } } }
  stage.server.store.create(account('c'), body)
  await stage.settle()
  expect(accountsOfPods()).toEqual(new Set(['c-kafka']))
  const pods = stage.podUids()
  stage.server.store.delete(account('c'))
  await stage.settle()
  expect(stage.podUids()).toEqual(pods)
})

it.each([
  ['policy/v1/poddisruptionbudgets', 'PodDisruptionBudget'],
  ['networking.k8s.io/v1/networkpolicies', 'NetworkPolicy'],
  ['monitoring.coreos.com/v1/podmonitors', 'PodMonitor'],
])('%s of 0.1.0 keep their name until they are disowned', async (collection, kind) => {
  const { store } = stage.server
  stage.create(specOf({ metrics: { podMonitor: true } }))
  store.mergePatch(clusterPlace, { status: { prefix: 'c' } }, 'status')
  const owner = { apiVersion: 'samsa.io/v1', kind: 'KafkaCluster', name: 'c' }
  const ownerReferences = [{ ...owner, uid: store.get(clusterPlace).metadata.uid }]
  const former = { collection, namespace: 'ns', name: 'c' }
  const apiVersion = collection.slice(0, collection.lastIndexOf('/'))
  store.create(former, { apiVersion, kind, metadata: { ownerReferences } })
  await stage.settle()
  expect(stage.names(collection)).toEqual(['c'])
  const pods = stage.podUids()

  const labels = { 'samsa.io/cluster': null }
  store.mergePatch(former, { metadata: { ownerReferences: null, labels } })
  const theirs = store.get(former)
  await stage.settle()
  expect(stage.names(collection)).toEqual(['c', 'c-kafka'])
  expect(store.get(former)).toEqual(theirs)
  expect(stage.condition('Ready')?.status).toBe('True')

  store.delete(former)
  await stage.settle()
  expect(stage.names(collection)).toEqual(['c-kafka'])
  expect(stage.podUids()).toEqual(pods)
})

it("waits to reuse a deleted cluster's ServiceAccount name, which may carry rights", async () => {
  await comeUpAsBefore()
  const { store } = stage.server
  store.delete(clusterPlace)
  const owner = { apiVersion: 'samsa.io/v1', kind: 'KafkaCluster', name: 'c', uid: 'former' }
  const metadata = { ownerReferences: [owner] }
  store.create(account('c'), { apiVersion: 'v1', kind: 'ServiceAccount', metadata })
  stage.create()
  for (let count = 0; count < 3; count++) await stage.pass()
  expect(stage.podUids()).toEqual([])
  expect(stage.condition('PodsReady')?.message).toContain('still going with a deleted cluster')
  store.delete(account('c'))
  await stage.settle()
  expect(accountsOfPods()).toEqual(new Set(['c']))
})

it('an operator that is newer than its CRDs still reconciles, with stable names', async () => {
  const { store } = stage.server
  const apply = store.apply.bind(store)
  store.apply = (place, manager, provided, subresource) => {
    const { status } = provided as unknown as KafkaCluster
    if (subresource === undefined || status?.prefix === undefined) {
      return apply(place, manager, provided, subresource)
    }
    const text = 'failed to create typed patch object: .status.prefix: field not declared in schema'
    throw new ApiError(500, '', text)
  }
  stage.create()
  await stage.settle()
  const pods = stage.podUids()
  // The names that its topics and users derive from a status without a prefix.
  const made = ['c-bootstrap', 'c-nodes', 'c-operator']
  expect(services()).toEqual(made)
  expect(stage.events('StatusRefused')[0]).toContain('status.prefix is not updated')
  store.apply = apply
  await stage.settle()
  expect(services()).toEqual(made)
  expect(stage.podUids()).toEqual(pods)
})

it('the suffix is added only if Service names fit 63 characters with any listener', () => {
  const longest = '-abcdefghijk-bootstrap'.length
  for (let length = 1; length <= 53; length++) {
    const cluster = { metadata: { name: 'c'.repeat(length), uid: 'u' } } as KafkaCluster
    const prefix = newPrefix(cluster)
    const isSuffixed = prefix.length > length
    if (isSuffixed) expect(prefix.length + longest).toBeLessThanOrEqual(63)
    expect(isSuffixed).toBe(length <= 35)
  }
})
