// What has never run follows the spec, so that an edit mends a wrong class or zone.

import { afterEach, beforeEach, expect, it } from 'vitest'
import { clusterPlace, poolOf, Stage, specOf } from '../../../support/operator/stage.ts'

const claims = 'v1/persistentvolumeclaims'
const ofClass = (name?: string, size = '1Gi') => ({
  volumes: [{ id: 0, size, ...(name && { class: name }) }],
})
const withPools = (...nodePools: object[]) => specOf({ nodePools })
const isWrong = (object: unknown) => JSON.stringify(object).includes('wrong')

let stage: Stage

beforeEach(async () => {
  stage = await Stage.open()
  const refusal = 'pod has unbound immediate PersistentVolumeClaims'
  stage.kubelet.isPending = isWrong
  stage.kubelet.place = (pod) => {
    const own = stage
      .list(claims)
      .filter(({ metadata }) => JSON.stringify(pod).includes(metadata.name))
    return own.length === 0 || own.some(isWrong) ? { refusal } : undefined
  }
})

afterEach(async () => {
  expect(stage.failures).toEqual([])
  await stage.close()
})

/** The scheduler tries a waiting pod again when its claim changes; the fake does not. */
async function settle() {
  await stage.passes(2)
  for (const pod of stage.list('v1/pods')) {
    if (JSON.stringify(pod['status']).includes('Unschedulable')) stage.deletePod(pod.metadata.name)
  }
  await stage.settle()
}

it.each([
  ['another class', ofClass('right')],
  ['the default class', ofClass()],
])('a claim without a volume is named, and made again for %s', async (_, mended) => {
  stage.create(withPools(poolOf(1, ofClass('wrong'))))
  await stage.passes(3)
  expect(stage.condition('StorageReady')).toMatchObject({
    status: 'False',
    message: expect.stringMatching(/data-0-c-0 has no volume yet.*StorageClass wrong/),
  })
  stage.change(withPools(poolOf(1, mended)))
  await settle()
  expect(stage.list(claims).some(isWrong)).toBe(false)
})

it('a claim that points at a volume is never deleted', async () => {
  stage.create(withPools(poolOf(1, ofClass('wrong'))))
  await stage.passes(2)
  const place = { collection: claims, namespace: 'ns', name: 'data-0-c-0' }
  const { metadata } = stage.server.store.mergePatch(place, { spec: { volumeName: 'kept' } })
  stage.change(withPools(poolOf(1, { ...ofClass('right'), name: 'other' })))
  await stage.passes(3)
  expect(stage.server.store.get(place).metadata.uid).toBe(metadata.uid)
})

it.each([
  ['its zone is corrected', { zones: ['right'] }, 'c-nodes-0'],
  ['its pool is replaced', { zones: ['right'], name: 'other' }, 'c-other-0'],
])('the first node gives way when %s', async (_, mended, pod) => {
  stage.create(withPools(poolOf(1, { zones: ['wrong'] })))
  await stage.passes(3)
  stage.change(withPools(poolOf(1, mended)))
  await settle()
  expect(stage.names('v1/pods')).toEqual([pod])
  expect(stage.status().nodes).toMatchObject([{ id: 0, zone: 'right' }])
})

it('a further node follows the spec, and those that have run keep their zone', async () => {
  const more = (zone: string) => poolOf(1, { name: 'more', roles: ['broker'], zones: [zone] })
  stage.create(withPools(poolOf(3, { zones: ['a'] })))
  await stage.settle()
  stage.change(withPools(poolOf(3, { zones: ['a'] }), more('wrong')))
  await stage.passes(3)
  stage.change(withPools(poolOf(3, { zones: ['b'] }), more('right')))
  await settle()
  expect(stage.status().nodes?.map(({ zone }) => zone)).toEqual(['a', 'a', 'a', 'right'])
})

it('a cluster that is made again with a renamed pool names the pool that has its data', async () => {
  stage.create()
  await stage.settle()
  const { store } = stage.server
  store.delete(clusterPlace)
  for (const collection of ['v1/pods', 'v1/secrets', 'v1/services']) {
    for (const name of stage.names(collection)) store.delete({ collection, namespace: 'ns', name })
  }
  stage.kubelet.isHanging = () => true
  stage.create(withPools(poolOf(3, { name: 'main' })))
  await stage.passes(3)
  expect(stage.condition('StorageReady')).toMatchObject({
    reason: 'PoolMissing',
    message: expect.stringContaining('belong to the pool nodes: add that to spec.nodePools'),
  })
})

it('the default memory limit counts for each broker of a pod', async () => {
  stage.create(withPools(poolOf(1, { brokersPerPod: 2 })))
  await stage.settle()
  expect(JSON.stringify(stage.list('v1/pods'))).toContain('"limits":{"memory":"1536Mi"}')
})
