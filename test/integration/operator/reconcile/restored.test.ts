// Resources that are applied again adopt what a real node has restored.

import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { KafkaAdmin } from '../../../../operator/cluster/kafka-admin.ts'
import { EventRecorder } from '../../../../operator/kube/event-recorder.ts'
import { exchangeRow } from '../../../../operator/reconcile/definitions/exchange.ts'
import { queueRow } from '../../../../operator/reconcile/definitions/queue.ts'
import {
  type DefinitionOptions,
  reconcileDefinition,
} from '../../../../operator/reconcile/definitions/reconciler.ts'
import type { Row } from '../../../../operator/reconcile/definitions/row.ts'
import { schemaRow } from '../../../../operator/reconcile/definitions/schema.ts'
import { DeletionTimeouts } from '../../../../operator/reconcile/deletion-timeouts.ts'
import { reconcileMirror } from '../../../../operator/reconcile/mirror-reconciler.ts'
import { reconcileTopic } from '../../../../operator/reconcile/topic-reconciler.ts'
import { reconcileUser } from '../../../../operator/reconcile/user-reconciler.ts'
import type { KafkaCluster } from '../../../../operator/resources/kafka-cluster.ts'
import { samsaOutput } from '../../../support/cli/run-cli.ts'
import { startTestNode } from '../../../support/node.ts'
import { clusterPlace, Stage, specOf } from '../../../support/operator/stage.ts'

const { signal } = new AbortController()
const patiently = { timeout: 120_000, interval: 500 }
const by = (row: Row) => (options: DefinitionOptions, resource: never) =>
  reconcileDefinition(options, row, resource, signal)
const reconcilers = {
  KafkaQueue: by(queueRow),
  KafkaExchange: by(exchangeRow),
  KafkaSchema: by(schemaRow),
  KafkaTopic: reconcileTopic,
  KafkaUser: reconcileUser,
  KafkaMirror: reconcileMirror,
}

/** A node, and a Kubernetes of its own that knows nothing of others. */
async function start(settings: readonly string[]) {
  const [node, stage] = [await startTestNode(settings), await Stage.open()]
  const admin = new KafkaAdmin({ bootstrap: `127.0.0.1:${node.port}`, timeoutMs: 30_000 })
  onTestFinished(async () => {
    admin.close()
    for (const one of [node, stage]) await one.close()
  })
  stage.create(specOf({ authorization: {} }))
  const [{ client }, { store }, wallMs] = [stage, stage.server, () => Date.now() + 5_000]
  const options = {
    client,
    wallMs,
    adminOf: () => admin,
    clusterOf: () => store.get(clusterPlace) as unknown as KafkaCluster,
    queuesOn: () => [],
    topicsNamed: () => [],
    claiming: () => [],
    usersNamed: () => [],
    events: new EventRecorder({ client, instance: 'test', wallMs, onError() {} }),
    deletionTimeouts: new DeletionTimeouts(),
  }
  const apply = async (kind: keyof typeof reconcilers, name: string, fields: object) => {
    const place = { collection: `samsa.io/v1/${kind.toLowerCase()}s`, namespace: 'ns', name }
    const spec = { clusterRef: { name: 'c' }, ...fields }
    store.create(place, { apiVersion: 'samsa.io/v1', kind, metadata: {}, spec })
    const pass = async () => {
      await reconcilers[kind](options, store.get(place) as never, signal)
      return store.get(place)['status']
    }
    await expect.poll(pass, patiently).toHaveProperty('conditions.0.status', 'True')
    return store.get(place)['status']
  }
  const samsa = (line: string, input = '') => samsaOutput(node.port, line.split(' '), { input })
  return { port: node.port, admin, apply, samsa }
}

it('topics and queues keep their records, schemas their ids, users their rights, and mirrors go on', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'samsa-bucket-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const settings = [
    `samsa.bucket=${folder}`,
    'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users=User:ANONYMOUS',
  ]
  const source = await start([])
  expect(await source.admin.bucket(signal)).toBeNull()
  await source.samsa('produce -t orders', 'first\n')
  const mirror = {
    source: { bootstrapServers: `127.0.0.1:${source.port}` },
    topics: '.*',
    rights: false,
  }
  const config = { 'remote.storage.enable': 'true' }

  const shop = async (apply: (typeof source)['apply']) => [
    await apply('KafkaQueue', 'jobs', { vhost: 'shop', type: 'quorum', topicConfig: config }),
    await apply('KafkaExchange', 'work', { vhost: 'shop', bindings: [{ destination: 'jobs' }] }),
    await apply('KafkaSchema', 'jobs-value', { type: 'avro', schema: '"long"' }),
  ]

  const old = await start(settings)
  await shop(old.apply)
  await old.samsa('produce -t _vhost.shop.jobs', 'job\n')
  await old.apply('KafkaTopic', 'events', { config })
  await old.apply('KafkaMirror', 'east', mirror)
  await old.samsa('acl add --principal User:alice --topic events --operation Read')
  await old.samsa('produce -t events', 'one\ntwo\n')
  await expect.poll(() => old.samsa('consume orders -e'), patiently).toBe('first\n')
  await old.samsa('backup now')

  const { admin, apply, samsa } = await start([...settings, 'samsa.restore.from=latest'])
  const { clusterId } = await old.admin.describe(signal)
  expect(await admin.bucket(signal)).toMatchObject({ restoredFrom: clusterId })
  expect(await apply('KafkaTopic', 'events', {})).toMatchObject({ adoptedConfigs: config })
  expect(await samsa('consume events -e')).toBe('one\ntwo\n')
  expect(await shop(apply)).toMatchObject([{}, {}, { id: 1, version: 1 }])
  const url = '/api/queues/shop/jobs?partial=true'
  const counted = () => admin.request({ api: 'management', method: 'GET', url }, signal)
  await expect.poll(counted, patiently).toMatchObject({ messages: 1, type: 'quorum' })
  const user = await apply('KafkaUser', 'alice', { quotas: { producerByteRate: 1_000 } })
  expect(user).toMatchObject({ adopted: [expect.stringContaining('events')] })
  await apply('KafkaMirror', 'east', mirror)
  await source.samsa('produce -t orders', 'second\n')
  await expect.poll(() => samsa('consume orders -e'), patiently).toBe('first\nsecond\n')
}, 400_000)
