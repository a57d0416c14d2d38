// What other tools read from the metadata of pods.

import { afterAll, beforeAll, expect, it } from 'vitest'
import { poolOf, Stage, specOf } from '../../../support/operator/stage.ts'

let stage: Stage

beforeAll(async () => {
  stage = await Stage.open()
  const labels = { 'app.kubernetes.io/managed-by': 'Helm', 'app.kubernetes.io/name': 'mine' }
  stage.create(specOf({ nodePools: [poolOf(1, { template: { pod: { metadata: { labels } } } })] }))
  await stage.settle()
})
afterAll(() => stage.close())

it("the cluster's NetworkPolicy admits pods whose template has changed their labels", () => {
  const [policy] = stage.list('networking.k8s.io/v1/networkpolicies')
  const spec = policy?.['spec'] as {
    ingress: { from: { podSelector: { matchLabels: object } }[] }[]
  }
  const [pod] = stage.list('v1/pods')
  const wanted = spec.ingress[0]?.from[0]?.podSelector.matchLabels
  expect(wanted).toHaveProperty(['samsa.io/cluster'], 'c')
  expect(pod?.metadata.labels).toMatchObject({ ...wanted, 'app.kubernetes.io/name': 'mine' })
})

it('kubectl exec finds the node beside a sidecar', () => {
  const [pod] = stage.list('v1/pods')
  expect(pod?.metadata.annotations?.['kubectl.kubernetes.io/default-container']).toBe('samsa')
})
