// A Kubernetes node hangs, is declared dead, and returns with its pods alive: for a while two
// processes use the same volumes, which the nodes of this Kubernetes share.

import { afterAll, beforeAll, expect, it } from 'vitest'
import { waitFor } from '../../support/conformance/wait.ts'
import { freezeNode, thawNode } from '../../support/kube/harness.ts'
import { KubeLoad } from '../../support/kube/kube-load.ts'
import { helmInstall } from '../../support/kube/release.ts'
import { combined, isPodReady, type Pod, TestCluster } from '../../support/kube/test-cluster.ts'

let cluster: TestCluster

beforeAll(async () => {
  await helmInstall()
  const tolerations = ['not-ready', 'unreachable'].map((name) => ({
    key: `node.kubernetes.io/${name}`,
    operator: 'Exists',
    effect: 'NoExecute',
    tolerationSeconds: 5,
  }))
  const template = { pod: { spec: { tolerations, terminationGracePeriodSeconds: 10 } } }
  const nodePools = [combined(3, { template })]
  cluster = await TestCluster.start('frozen', { nodePools, lostNodeTimeoutSeconds: 5 })
})
afterAll(() => cluster.close())

it('a node that freezes and returns loses no record, even with a single replica', async () => {
  const load = await KubeLoad.start(cluster, 1)
  const outside = cluster.addresses[0]?.host
  const victim = (await cluster.pods()).find((pod) => hostOf(pod) !== outside)
  const node = victim?.spec.nodeName
  if (victim === undefined || node === undefined) throw new Error('the pod is nowhere')
  const { name, uid } = victim.metadata
  const replacement = async () => {
    const now = (await cluster.pods()).find(({ metadata }) => metadata.name === name)
    return now !== undefined && now.metadata.uid !== uid && isPodReady(now)
  }
  await freezeNode(node)
  try {
    const what = 'the pod to be ready on another node'
    await waitFor(replacement, { what, timeoutMs: 180_000 })
    await load.goesOn(60_000)
  } finally {
    await thawNode(node)
  }
  await load.goesOn(60_000)
  await cluster.ready()
  const { anomalies } = await load.judge('a node that hung and came back')
  expect(anomalies).toEqual([])
})

function hostOf(pod: Pod): string | undefined {
  return (pod.status as { hostIP?: string } | undefined)?.hostIP
}
