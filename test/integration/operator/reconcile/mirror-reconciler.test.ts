// A KafkaMirror between two real nodes, with the API server in memory.

import { afterAll, beforeAll, expect, it } from 'vitest'
import { KafkaAdmin } from '../../../../operator/cluster/kafka-admin.ts'
import { EventRecorder } from '../../../../operator/kube/event-recorder.ts'
import { DeletionTimeouts } from '../../../../operator/reconcile/deletion-timeouts.ts'
import { reconcileMirror } from '../../../../operator/reconcile/mirror-reconciler.ts'
import type { KafkaCluster } from '../../../../operator/resources/kafka-cluster.ts'
import type { KafkaMirror } from '../../../../operator/resources/kafka-mirror.ts'
import { samsaOutput } from '../../../support/cli/run-cli.ts'
import { startTestNode, type TestNode } from '../../../support/node.ts'
import { clusterPlace, Stage } from '../../../support/operator/stage.ts'

const place = { collection: 'samsa.io/v1/kafkamirrors', namespace: 'ns', name: 'old' }
const secretPlace = { ...place, collection: 'v1/secrets' }
const deletionTimeouts = { timeout: 60_000, interval: 300 }
let stage: Stage
let source: TestNode
let target: TestNode
let admin: KafkaAdmin

beforeAll(async () => {
  stage = await Stage.open()
  stage.create()
  source = await startTestNode([
    'listeners=PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:0',
    'sasl.enabled.mechanisms=SCRAM-SHA-512',
  ])
  target = await startTestNode()
  admin = new KafkaAdmin({ bootstrap: `127.0.0.1:${target.port}`, timeoutMs: 20_000 })
}, 120_000)
afterAll(async () => {
  admin.close()
  for (const one of [target, source, stage]) await one.close()
})

const run = ({ port }: TestNode, line: string, input = '') =>
  samsaOutput(port, line.split(' '), { input })
const mirror = () => stage.server.store.find(place) as unknown as KafkaMirror

async function pass() {
  const { client, server } = stage
  const wallMs = () => stage.nowMs
  const options = {
    client,
    wallMs,
    adminOf: () => admin,
    clusterOf: () => server.store.get(clusterPlace) as unknown as KafkaCluster,
    events: new EventRecorder({ client, instance: 'test', wallMs, onError() {} }),
    deletionTimeouts: new DeletionTimeouts(),
  }
  await reconcileMirror(options, mirror(), new AbortController().signal)
  const { conditions = [], ...fields } = mirror()?.status ?? {}
  return { ...fields, ...conditions[0] }
}

it('creates the mirror with its Secret, promotes it, and leaves the topics when it goes', async () => {
  const { store } = stage.server
  await run(source, 'user add mirror', 'the right password')
  for (const topic of ['orders', 'payments']) await run(source, `produce -t ${topic}`, 'old\n')
  const password = { name: 'old', key: 'password' }
  const authentication = { type: 'scram-sha-512', username: 'mirror', password }
  const from = { bootstrapServers: `127.0.0.1:${source.portOf('SASL_PLAINTEXT')}`, authentication }
  const spec = { clusterRef: { name: 'c' }, source: from, topics: '.*', rights: true }
  store.create(place, { apiVersion: 'samsa.io/v1', kind: 'KafkaMirror', metadata: {}, spec })
  expect(await pass()).toMatchObject({ status: 'False', reason: 'SecretNotFound' })
  store.create(secretPlace, {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: {},
    data: { password: btoa('wrong') },
  })
  expect(await pass()).toMatchObject({
    reason: 'Refused',
    message: expect.stringContaining('does not let mirror in'),
  })
  store.mergePatch(secretPlace, { data: { password: btoa('the right password') } })
  const following = { status: 'True', reason: 'Mirroring', topics: 2, lag: 0 }
  await expect
    .poll(pass, deletionTimeouts)
    .toMatchObject({ ...following, usersWithoutPassword: ['mirror'] })

  store.mergePatch(place, { spec: { promote: { topics: ['odrers'] } } })
  expect(await pass()).toMatchObject({
    reason: 'Refused',
    message: 'mirror old has no topic odrers',
  })
  store.mergePatch(place, { spec: { promote: { topics: ['orders'] } } })
  await expect.poll(pass, deletionTimeouts).toMatchObject({ ...following, promoted: 1 })
  store.mergePatch(clusterPlace, { spec: { paused: true } })
  store.mergePatch(secretPlace, { data: { password: null } })
  store.mergePatch(place, { spec: { promote: { topics: null, force: true } } })
  expect(await pass()).toMatchObject({ reason: 'Paused', promoted: 1 })
  store.mergePatch(clusterPlace, { spec: { paused: false } })
  await expect
    .poll(pass, deletionTimeouts)
    .toMatchObject({ status: 'True', reason: 'Promoted', promoted: 2 })

  store.mergePatch(clusterPlace, { spec: { paused: true } })
  store.delete(place)
  expect(await pass()).toMatchObject({ reason: 'Paused' })
  store.mergePatch(clusterPlace, { spec: { paused: false } })
  await pass()
  expect(mirror()).toBeUndefined()
  expect(stage.events('DeletingMirror')).toHaveLength(1)
  expect(await run(target, 'mirror status --json')).toBe('[]\n')
  await run(target, 'produce -t payments', 'new\n')
  expect(await run(target, 'consume -t payments -e')).toBe('old\nnew\n')
}, 240_000)
