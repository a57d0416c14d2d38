// What the operator makes of spec.schemaRegistry, and of the registry's topic.

import { X509Certificate } from 'node:crypto'
import { expect, it, onTestFinished, vi } from 'vitest'
import { syncTopic } from '../../../../operator/cluster/sync-topic.ts'
import type { Secret } from '../../../../operator/kube/objects.ts'
import { decoded } from '../../../../operator/pki/authority.ts'
import { poolOf, Stage, specOf } from '../../../support/operator/stage.ts'

it('opens a listener behind a Service of its own, and removes both again', async () => {
  const stage = await Stage.open()
  onTestFinished(() => stage.close())
  const nodePools = [poolOf(1)]
  const schemaRegistry = { port: 8081, tls: true, authentication: { type: 'scram-sha-512' } }
  const all = (kind: string) => JSON.stringify(stage.list(kind))
  stage.create(specOf({ nodePools, schemaRegistry }))
  await stage.settle()
  for (const part of ['REGISTRY://0.0.0.0:8081', 'REGISTRY:registry', 'REGISTRY:SASL_SSL']) {
    expect(stage.properties('c-nodes-0')).toContain(part)
  }
  expect(all('v1/services')).toContain('"c-kafka-registry"')
  expect(all('networking.k8s.io/v1/networkpolicies')).toContain('"port":8081')
  expect(all('samsa.io/v1/kafkaclusters')).toMatch(/"c-kafka-registry\.[\w-]+\.svc:8081"/)
  const secrets = stage.list('v1/secrets') as unknown as Secret[]
  const pems = secrets.flatMap(({ data }) => decoded(data)['node.pem'] ?? [])
  expect(pems.some((pem) => new X509Certificate(pem).checkHost('c-kafka-registry'))).toBe(true)

  stage.change(specOf({ nodePools }))
  await stage.settle()
  expect(all('v1/services')).not.toContain('registry')
  expect(stage.properties('c-nodes-0')).not.toContain('REGISTRY')
})

it('leaves the configs that the registry has given to a managed topic', async () => {
  const config = { 'samsa.schema.registry.enable': 'true', 'flush.messages': '1', 'flush.ms': '5' }
  const facts = { topicId: 'id', partitions: [], config }
  const admin = { topic: async () => facts, setTopicConfig: vi.fn() }
  await syncTopic({ admin, brokerConfig: {} } as never, { name: '_schemas' }, facts)
  expect(admin.setTopicConfig.mock.lastCall?.[1]).toEqual({ 'flush.ms': null })
})
