// Volumes: ownership, reuse, and that they grow but never shrink.

import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { clusterPlace, poolOf, Stage, specOf } from '../../../support/operator/stage.ts'

const claims = 'v1/persistentvolumeclaims'
const claim = (id: number, volume = 0) => ({
  collection: claims,
  namespace: 'ns',
  name: `data-${volume}-c-${id}`,
})
const withVolumes = (volumes: object[], replicas = 3) =>
  specOf({ nodePools: [poolOf(replicas, { volumes })] })

let stage: Stage

beforeEach(async () => {
  stage = await Stage.open()
})

afterEach(async () => {
  expect(stage.failures).toEqual([])
  await stage.close()
})

const sizeOf = (id: number) => JSON.stringify(stage.server.store.get(claim(id))['spec'])

it('ReadWriteOncePod applies to new volumes, and existing ones are unchanged', async () => {
  stage.create()
  await stage.settle()
  stage.change(withVolumes([{ id: 0, size: '10Gi', accessMode: 'ReadWriteOncePod' }], 4))
  await stage.settle()
  const specs = [2, 3].map((id) => stage.server.store.get(claim(id))['spec'])
  expect(specs).toMatchObject([
    { accessModes: ['ReadWriteOnce'] },
    { accessModes: ['ReadWriteOncePod'] },
  ])
  expect(stage.condition('StorageReady')?.status).toBe('True')
})

describe('the volumes of a cluster that is deleted', () => {
  it('are kept, and reused with their cluster id by a cluster of the same name', async () => {
    stage.create()
    await stage.settle()
    const before = stage.list(claims).map(({ metadata }) => metadata.uid)
    stage.server.store.delete(clusterPlace)
    expect(stage.names('v1/pods')).toEqual([])
    expect(stage.list(claims).map(({ metadata }) => metadata.uid)).toEqual(before)
    stage.create()
    await stage.settle()
    expect(stage.list(claims).map(({ metadata }) => metadata.uid)).toEqual(before)
    expect(stage.names('v1/pods')).toEqual(['c-nodes-0', 'c-nodes-1', 'c-nodes-2'])
    expect(stage.status().clusterId).toBe('cluster-id')
    expect(stage.list(claims)[0]?.metadata.annotations?.['samsa.io/cluster-id']).toBe('cluster-id')
  })

  it('are deleted with it under deletionPolicy Delete, even if set later', async () => {
    stage.create()
    await stage.settle()
    stage.change(specOf({ deletionPolicy: 'Delete' }))
    await stage.settle()
    expect(stage.list(claims)[0]?.metadata.ownerReferences).toHaveLength(1)
    stage.change(specOf({ deletionPolicy: 'Retain' }))
    await stage.settle()
    expect(stage.list(claims)[0]?.metadata.ownerReferences).toEqual([])
    stage.change(specOf({ deletionPolicy: 'Delete' }))
    await stage.settle()
    stage.server.store.delete(clusterPlace)
    expect(stage.names(claims)).toEqual([])
  })

  it.each([true, false])(
    'are kept under Retain for nodes being removed too (onScaleDown: %s)',
    async (onScaleDown) => {
      const topics = [{ name: 't', partitions: 1, replicas: 1 }]
      stage.create(specOf({ nodePools: [poolOf(5)], topics, deletionPolicy: 'Delete' }))
      await stage.settle()
      stage.cluster.topics.get('t')?.replicas.splice(0, 1, [4])
      stage.change(specOf({ deletionPolicy: 'Retain', rebalance: { onScaleDown } }))
      for (let count = 0; count < 8; count++) await stage.pass()
      stage.server.store.delete(clusterPlace)
      expect(stage.names(claims)).toHaveLength(5)
    },
  )
})

describe('the volumes of a node that was scaled away', () => {
  it('are reused by a node with the same id', async () => {
    stage.create(specOf({ nodePools: [poolOf(5)] }))
    await stage.settle()
    const { uid } = stage.server.store.get(claim(4)).metadata
    stage.change(specOf())
    await stage.settle()
    const released = stage.server.store.get(claim(4)).metadata
    expect(released.labels).toMatchObject({ 'samsa.io/released': 'true' })
    expect(stage.names('v1/pods')).toHaveLength(3)
    stage.change(specOf({ nodePools: [poolOf(5)] }))
    await stage.settle()
    const { metadata } = stage.server.store.get(claim(4))
    expect(metadata.uid).toBe(uid)
    expect(metadata.labels).toMatchObject({ 'samsa.io/cluster': 'c', 'samsa.io/node-id': '4' })
    expect(metadata.labels).not.toHaveProperty(['samsa.io/released'])
    expect(stage.events('VolumeAdopted')).toHaveLength(2)
  })

  it('are not reused by a node of another pool or zone', async () => {
    const pools = (a: number, b: number) => {
      const zoneA = poolOf(a, { name: 'a', zones: ['a'], roles: ['broker'] })
      const zoneB = poolOf(b, { name: 'b', zones: ['b'], roles: ['broker'] })
      const controllers = poolOf(1, { name: 'q', roles: ['controller'] })
      return specOf({ nodePools: [controllers, zoneA, zoneB] })
    }
    stage.create(pools(2, 1))
    await stage.settle()
    stage.change(pools(1, 1))
    await stage.settle()
    stage.change(pools(1, 2))
    await stage.settle()
    expect(stage.names('v1/pods')).toEqual(['c-a-1', 'c-b-3', 'c-b-4', 'c-q-0'])
    stage.change(pools(2, 2))
    await stage.settle()
    expect(stage.names('v1/pods')).toContain('c-a-2')
    expect(stage.events('VolumeAdopted')).toHaveLength(1)
  })

  it('are left alone where they hold the records of another cluster', async () => {
    stage.create(specOf({ nodePools: [poolOf(5)] }))
    await stage.settle()
    stage.change(specOf())
    await stage.settle()
    const annotations = { 'samsa.io/cluster-id': 'another' }
    stage.server.store.mergePatch(claim(4), { metadata: { annotations } })
    stage.change(specOf({ nodePools: [poolOf(5)] }))
    await stage.pass()
    await stage.pass()
    expect(stage.condition('StorageReady')?.message).toContain('data-0-c-4: a claim of that name')
  })
})

describe('volumes in use', () => {
  it('grow, also together with the resources of the pods', async () => {
    stage.create()
    await stage.settle()
    const resources = { requests: { cpu: '1' } }
    const volumes = [{ id: 0, size: '20Gi' }]
    stage.change(specOf({ nodePools: [poolOf(3, { volumes, resources })] }))
    await stage.settle()
    expect([0, 1, 2].every((id) => sizeOf(id).includes('20Gi'))).toBe(true)
    expect(JSON.stringify(stage.list('v1/pods')[0])).toContain('"requests":{"cpu":"1"}')
  })

  it('that cannot grow are reported, and block nothing else', async () => {
    stage.create()
    await stage.settle()
    stage.server.fault = ({ method, path }) =>
      method === 'PATCH' && path.includes('persistentvolumeclaims') ? { status: 403 } : undefined
    const before = stage.podUids()
    stage.change({
      ...withVolumes([{ id: 0, size: '20Gi' }]),
      config: { 'socket.listen.backlog.size': 99 },
      topics: [{ name: 't', partitions: 2 }],
    })
    for (let count = 0; count < 20; count++) await stage.pass()
    expect(stage.condition('StorageReady')).toMatchObject({ status: 'False' })
    expect(stage.condition('StorageReady')?.message).toContain('data-0-c-0')
    expect(stage.condition('PodsReady')?.status).toBe('True')
    expect(stage.podUids().filter((uid) => before.includes(uid))).toEqual([])
    expect(stage.cluster.topics.has('t')).toBe(true)
  })

  it('grow from a size that Kubernetes has written in milli-bytes', async () => {
    stage.create(withVolumes([{ id: 0, size: '1.2Ti' }]))
    await stage.settle()
    const requests = { storage: '1319413953331200m' }
    for (const id of [0, 1, 2]) {
      stage.server.store.mergePatch(claim(id), { spec: { resources: { requests } } })
    }
    await stage.settle()
    // It is the same size: nothing is written again.
    expect(sizeOf(0)).toContain('1319413953331200m')
    stage.change(withVolumes([{ id: 0, size: '2Ti' }]))
    await stage.settle()
    expect(sizeOf(0)).toContain('2Ti')
  })

  it('report why a resize is pending or has failed', async () => {
    stage.create()
    await stage.settle()
    stage.kubelet.stop()
    stage.change(withVolumes([{ id: 0, size: '20Gi' }]))
    await stage.pass()
    const tell = (type: string, message: string) => {
      const conditions = [{ type, status: 'True', message }]
      stage.server.store.mergePatch(claim(1), { status: { conditions } }, 'status')
    }
    tell('FileSystemResizePending', 'Waiting for a pod')
    await stage.pass()
    expect(stage.condition('StorageReady')).toMatchObject({ reason: 'VolumesGrowing' })
    expect(stage.condition('StorageReady')?.message).toContain('data-0-c-1 (Waiting for a pod)')
    tell('ControllerResizeError', 'the pool is full')
    await stage.pass()
    const message = 'data-0-c-1 cannot grow to 20Gi: the pool is full'
    expect(stage.condition('StorageReady')).toMatchObject({ reason: 'VolumeProblem', message })
  })

  it('that were expanded externally are not an error, and are not shrunk', async () => {
    stage.create()
    await stage.settle()
    const requests = { storage: '30Gi' }
    stage.server.store.mergePatch(claim(0), { spec: { resources: { requests } } })
    await stage.settle()
    expect(sizeOf(0)).toContain('30Gi')
  })

  it('can be added to an existing node', async () => {
    stage.create(withVolumes([{ id: 0, size: '10Gi' }]))
    await stage.settle()
    const two = [
      { id: 0, size: '10Gi' },
      { id: 1, size: '5Gi' },
    ]
    stage.change(withVolumes(two))
    await stage.settle()
    expect(stage.names(claims)).toHaveLength(6)
    const secret = stage.server.store.get({
      collection: 'v1/secrets',
      namespace: 'ns',
      name: 'c-nodes-0',
    })
    const { data } = secret as unknown as { data: Record<string, string> }
    const text = Buffer.from(data['server.properties'] ?? '', 'base64').toString()
    expect(text).toContain('log.dirs=/var/lib/samsa/0,/var/lib/samsa/1\n')
  })
})
