// An application with the same name as the cluster: its objects are neither written nor deleted.

import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import type { StoredObject } from '../../../support/kube-api/store.ts'
import { clusterPlace, Stage, specOf } from '../../../support/operator/stage.ts'

let stage: Stage

beforeEach(async () => {
  stage = await Stage.open()
})

afterEach(async () => {
  expect(stage.failures).toEqual([])
  await stage.close()
})

const apps = [
  ['v1/serviceaccounts', 'ServiceAccount', 'c-kafka', 'PodsReady'],
  ['policy/v1/poddisruptionbudgets', 'PodDisruptionBudget', 'c-kafka', 'ListenersReady'],
  ['networking.k8s.io/v1/networkpolicies', 'NetworkPolicy', 'c-kafka', 'ListenersReady'],
  ['v1/services', 'Service', 'c-kafka-bootstrap', 'ListenersReady'],
  ['v1/services', 'Service', 'c-kafka-out-1', 'ListenersReady'],
  ['monitoring.coreos.com/v1/podmonitors', 'PodMonitor', 'c-kafka', 'MonitoringReady'],
  ['v1/secrets', 'Secret', 'c-nodes-1', 'PodsReady'],
  ['v1/pods', 'Pod', 'c-nodes-1', 'PodsReady'],
] as const

const listeners = [
  { name: 'plain', port: 9092, type: 'internal' },
  { name: 'out', port: 9094, type: 'cluster-ip' },
]
const spec = specOf({ listeners, metrics: { podMonitor: true } })

function put(collection: string, kind: string, name: string, metadata: object = {}): StoredObject {
  const apiVersion = collection.slice(0, collection.lastIndexOf('/'))
  const place = { collection, namespace: 'ns', name }
  const object = { apiVersion, kind, metadata: { labels: { app: 'shop' }, ...metadata } }
  // The application's pod is already running, so the fake kubelet leaves it alone.
  const provided = kind === 'Pod' ? { ...object, status: { phase: 'Running' } } : object
  return stage.server.store.create(place, provided)
}

describe('a foreign object with a name that the cluster needs', () => {
  it.each(apps)(
    '%s: %s %s is left alone, and %s names it',
    async (collection, kind, name, type) => {
      const theirs = put(collection, kind, name)
      stage.create(spec)
      for (let count = 0; count < 4; count++) await stage.pass()
      const find = () => stage.server.store.find({ collection, namespace: 'ns', name })
      expect(find()).toEqual(theirs)
      expect(stage.condition(type)).toMatchObject({ status: 'False', reason: 'NameTaken' })
      expect(stage.condition(type)?.message).toContain(`${kind} ${name} belongs to somebody else`)
      stage.change(specOf())
      await stage.pass()
      stage.server.store.delete(clusterPlace)
      expect(find()).toEqual(theirs)
    },
  )

  it('blocks no other object, and is not advertised to clients', async () => {
    put('v1/services', 'Service', 'c-kafka-bootstrap')
    stage.create(spec)
    for (let count = 0; count < 4; count++) await stage.pass()
    expect(stage.podUids()).toHaveLength(3)
    expect(stage.names('v1/services')).toContain('c-kafka-out-2')
    const [plain, out] = stage.status().listeners ?? []
    expect(plain).not.toHaveProperty('bootstrap')
    expect(out).toHaveProperty('bootstrap')
  })

  it("is replaced by the cluster's own once it is deleted", async () => {
    put('v1/serviceaccounts', 'ServiceAccount', 'c-kafka')
    stage.create(spec)
    expect(await stage.pass()).toBeLessThanOrEqual(60_000)
    // No pod is created under a foreign service account.
    expect(stage.podUids()).toEqual([])
    const place = { collection: 'v1/serviceaccounts', namespace: 'ns', name: 'c-kafka' }
    stage.server.store.delete(place)
    await stage.settle()
    expect(stage.names('v1/serviceaccounts')).toEqual(['c-kafka'])
  })
})

describe('an object created for an earlier cluster of the same name', () => {
  const labels = {
    'app.kubernetes.io/name': 'samsa',
    'app.kubernetes.io/instance': 'c',
    'app.kubernetes.io/managed-by': 'samsa-operator',
    'samsa.io/cluster': 'c',
  }

  it('is adopted if it has no owner', async () => {
    put('v1/serviceaccounts', 'ServiceAccount', 'c-kafka', { labels })
    stage.create(spec)
    await stage.settle()
    const [account] = stage.list('v1/serviceaccounts')
    expect(account?.metadata.ownerReferences).toHaveLength(1)
  })

  it('is adopted without a restart if it is a pod, but not if it is a copy of one', async () => {
    stage.create(spec)
    await stage.settle()
    const pods = stage.list('v1/pods')
    stage.server.store.delete(clusterPlace)
    const restore = (name: string, { metadata }: StoredObject) =>
      put('v1/pods', 'Pod', name, { labels: metadata.labels, annotations: metadata['annotations'] })
    for (const pod of pods) restore(pod.metadata.name, pod)
    restore('debug', pods[0] as StoredObject)
    const restored = stage.podUids()
    stage.create(spec)
    await stage.passes(2)
    expect(stage.condition('PodsReady')?.reason).toBe('PodsNotReady')
    expect(stage.podUids()).toEqual(restored)
    expect(stage.events('PodAdopted')).toHaveLength(3)
    stage.server.store.delete(clusterPlace)
    expect(stage.names('v1/pods')).toEqual(['debug'])
  })

  it('is waited for while it is being deleted with that cluster', async () => {
    const ownerReferences = [{ kind: 'KafkaCluster', name: 'c', uid: 'former' }]
    put('v1/serviceaccounts', 'ServiceAccount', 'c-kafka', { labels, ownerReferences })
    stage.create(specOf())
    await stage.pass()
    expect(stage.condition('PodsReady')?.message).toContain('is still going with a deleted')
  })
})
