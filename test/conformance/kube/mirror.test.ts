// A KafkaMirror follows a cluster under load, and is promoted.

import { afterAll, beforeAll, expect, it } from 'vitest'
import { type KubeObject, kinds } from '../../../operator/kube/objects.ts'
import { kubeClient, kubectl } from '../../support/kube/kube.ts'
import { KubeLoad } from '../../support/kube/kube-load.ts'
import { helmInstall } from '../../support/kube/release.ts'
import { combined, TestCluster } from '../../support/kube/test-cluster.ts'

const clusters: TestCluster[] = []
beforeAll(() => helmInstall())
afterAll(() => Promise.all(clusters.map((cluster) => cluster.close())))

async function start(namespace: string): Promise<TestCluster> {
  const cluster = await TestCluster.start(namespace, { nodePools: [combined(1)], config: {} })
  clusters.push(cluster)
  return cluster
}

it('has every acknowledged record at its offset once it is promoted', async () => {
  const [east, west] = await Promise.all([start('mirror-east'), start('mirror-west')])
  const { namespace } = west
  const here = (verb: string, ...args: string[]) =>
    kubectl('-n', namespace, verb, 'kafkamirror', 'east', ...args)
  const reason = () => here('get', '-o', 'jsonpath={.status.conditions[0].reason}')
  const patiently = { timeout: 120_000, interval: 1_000 }
  const load = await KubeLoad.start(east, 1)
  const bootstrapServers = (await east.status()).listeners?.find(
    ({ name }) => name === 'plain',
  )?.bootstrap
  await kubeClient().create(kinds.kafkaMirror, {
    apiVersion: 'samsa.io/v1',
    kind: 'KafkaMirror',
    metadata: { name: 'east', namespace },
    spec: { clusterRef: { name: west.name }, source: { bootstrapServers } },
  } as KubeObject)
  await expect.poll(reason, patiently).toBe('Mirroring')
  const { acked } = await load.judge('while it is mirrored')
  await here('patch', '--type=merge', '-p', '{"spec":{"promote":{}}}')
  await expect.poll(reason, patiently).toBe('Promoted')
  await here('delete')
  expect(await load.readAgain(west)).toEqual({ anomalies: [], records: acked })
})
