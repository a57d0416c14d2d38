// The configs of a table become spec.table in an export, and the operator makes the same of them.

import { Exported } from '@samsa/cli/kube/export/exported'
import { exportTopics } from '@samsa/cli/kube/export/topics'
import { desiredConfigs } from '@samsa/operator/reconcile/topic-table'
import { expect, it } from 'vitest'

const others = { 'table.value.format': 'bytes', 'table.commit.interval.ms': '5000' }
const fields = { valueFormat: 'bytes', commitInterval: '5000ms' }

it.each([
  [{ 'table.enable': 'false', 'table.wait.max.bytes': '7' }, { enabled: false }],
  [
    { 'table.enable': 'true', ...others },
    { enabled: true, ...fields },
  ],
  [others, undefined],
])('exports %o', (config, table) => {
  const cluster = { apiVersion: 'samsa.io/v1', kind: 'KafkaCluster', metadata: { name: 'c' } }
  const exported = new Exported([cluster], undefined)
  const facts = new Map([['orders', { partitions: [{ replicas: [1] }], config }]])
  const topics = { facts, moving: new Set(), mirrored: new Set(), groupConfigs: new Map() }
  exportTopics(topics as never, [], exported)
  const [topic] = exported.resources
  expect(Object(topic).spec.table).toEqual(table)
  expect(desiredConfigs(topic as never)).toEqual(config)
})
