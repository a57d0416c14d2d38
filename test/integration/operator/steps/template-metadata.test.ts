// Labels and annotations of templates on claims and Secrets.

import { afterEach, beforeEach, expect, it } from 'vitest'
import { ApiError } from '../../../support/kube-api/store.ts'
import { poolOf, Stage, specOf } from '../../../support/operator/stage.ts'

const claims = 'v1/persistentvolumeclaims'
const secrets = 'v1/secrets'
let stage: Stage
beforeEach(async () => {
  stage = await Stage.open()
})
afterEach(() => stage.close())

const specWith = (metadata?: object, over: object = {}) =>
  specOf({
    nodePools: [poolOf(1, metadata && { template: { persistentVolumeClaim: { metadata } } })],
    template: metadata && { secret: { metadata } },
    ...over,
  })
const all = () => [...stage.list(claims), ...stage.list(secrets)].map(({ metadata }) => metadata)
const marks = () => all().map(({ labels, annotations }) => ({ labels, annotations }))

it('reach existing objects without a restart, and go without a trace', async () => {
  stage.create(specWith())
  await stage.settle()
  await stage.pass()
  const other = { metadata: { labels: { other: 'tool' }, annotations: { other: 'tool' } } }
  for (const collection of [claims, secrets]) {
    for (const name of stage.names(collection)) {
      stage.server.store.mergePatch({ collection, namespace: 'ns', name }, other)
    }
  }
  const [before, pods] = [marks(), stage.podUids()]
  stage.change(specWith({ labels: { team: 'a', tier: '1' }, annotations: { backup: 'no' } }))
  await stage.settle()
  for (const one of all()) {
    expect(one).toMatchObject({ labels: { team: 'a', tier: '1' }, annotations: { backup: 'no' } })
  }
  stage.change(specWith({ labels: { team: 'b' } }))
  await stage.settle()
  for (const { labels = {}, annotations = {} } of all()) {
    expect([labels['team'], labels['tier'], annotations['backup']]).toEqual([
      'b',
      undefined,
      undefined,
    ])
  }
  stage.change(specWith())
  await stage.settle()
  expect(marks()).toEqual(before)
  expect(stage.podUids()).toEqual(pods)
})

it('are on a claim when it is created, for provisioners that read them', async () => {
  const created: unknown[] = []
  stage.server.store.subscribe(({ type, collection, object }) => {
    if (type === 'ADDED' && collection === claims) created.push(object.metadata.annotations)
  })
  stage.create(specWith({ annotations: { backup: 'no' } }))
  await stage.settle()
  expect(created).toMatchObject([{ backup: 'no' }])
  await stage.pass()
  const { version } = stage.server.store
  await stage.pass()
  expect(stage.server.store.version).toBe(version)
})

it("of clusterCaCert reach no Secret with a key, and none reach the user's own", async () => {
  const place = { collection: secrets, namespace: 'ns', name: 'mine' }
  const mine = {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { labels: { 'samsa.io/cluster': 'c' } },
  }
  stage.server.store.create(place, mine)
  const secret = { metadata: { labels: { team: 'a' } } }
  const clusterCaCert = { metadata: { labels: { copy: 'yes' } } }
  stage.create(specWith(undefined, { template: { secret, clusterCaCert } }))
  await stage.settle()
  expect(all().filter(({ labels }) => labels?.['copy'] === 'yes')).toMatchObject([
    { name: 'c-cluster-ca-cert', labels: { team: 'a' } },
  ])
  expect(stage.server.store.get(place).metadata.labels).toEqual(mine.metadata.labels)
})

it('that Kubernetes refuses are named in the conditions', async () => {
  stage.create(specWith())
  await stage.settle()
  stage.server.store.admit = (_collection, object) => {
    if (object.metadata.labels?.['a b'] === undefined) return object
    throw new ApiError(422, 'Invalid', 'invalid key "a b"')
  }
  stage.change(specWith({ labels: { 'a b': 'c' } }))
  await stage.pass()
  const refused = { status: 'False', message: 'correct the template: invalid key "a b"' }
  expect(stage.condition('StorageReady')).toMatchObject(refused)
  expect(stage.condition('SecretsLabeled')).toMatchObject(refused)
})

it('cost no request while there are none', async () => {
  stage.create(specWith())
  await stage.settle()
  stage.server.requests.length = 0
  await stage.pass()
  expect(stage.server.requests).not.toContain('GET /api/v1/namespaces/ns/secrets')
})
