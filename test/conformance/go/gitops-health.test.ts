// What Argo CD, by the shipped script, and Flux, by kstatus, make of the statuses that the operator
// writes.

import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { load } from 'js-yaml'
import { expect, it, onTestFinished } from 'vitest'
import { run } from '../../support/conformance/processes.ts'
import { conformanceSuite } from '../../support/conformance/suite.ts'
import { repositoryDir } from '../../support/conformance/target.ts'
import { clusterPlace, poolOf, Stage, specOf } from '../../support/operator/stage.ts'

const kinds = [
  'KafkaCluster',
  'KafkaTopic',
  'KafkaUser',
  'KafkaMirror',
  'KafkaQueue',
  'KafkaExchange',
  'KafkaPolicy',
  'KafkaSchema',
]

async function judge(objects: readonly object[]): Promise<Record<string, string>[]> {
  const patch = readFileSync(join(repositoryDir, 'manifests/argocd-health.yaml'), 'utf8')
  const { data } = load(patch) as { data: Record<string, string> }
  const scripts = Object.fromEntries(
    kinds.map((kind) => [kind, data[`resource.customizations.health.samsa.io_${kind}`]]),
  )
  const input = JSON.stringify({ scripts, objects })
  const cwd = join(repositoryDir, 'test/gitops')
  const { stdout } = await run('go', ['run', '.'], { cwd, input, timeoutMs: 600_000 })
  return JSON.parse(stdout.toString()) as Record<string, string>[]
}

conformanceSuite('the health of resources', ['go'], () => {
  it('follows a cluster through its life', async () => {
    const stage = await Stage.open()
    onTestFinished(() => stage.close())
    const spec = specOf({ nodePools: [poolOf(1)] })
    const steps: [() => unknown, argo: string, flux: string][] = [
      [() => stage.pass(), 'Progressing', 'InProgress'],
      [() => stage.settle(), 'Healthy', 'Current'],
      [() => stage.change({ ...spec, config: { 'no.such': 1 } }), 'Progressing', 'InProgress'],
      [() => stage.pass(), 'Degraded', 'InProgress'],
      [() => stage.change({ ...spec, paused: true }), 'Progressing', 'InProgress'],
      [() => stage.pass(), 'Suspended', 'InProgress'],
      [() => stage.change({ ...spec, hibernated: true }), 'Progressing', 'InProgress'],
      [() => stage.passes(2), 'Suspended', 'InProgress'],
    ]
    stage.create(spec)
    const seen: object[] = []
    for (const [step] of steps) {
      await step()
      seen.push(stage.server.store.get(clusterPlace))
    }
    const verdicts = await judge(seen)
    expect(verdicts).toMatchObject(steps.map(([, argo, flux]) => ({ argo, flux })))
    expect(verdicts[3]?.['message']).toContain('no.such')
  }, 700_000)

  it('waits for a new resource of each kind, and tells of a restore that is held back', async () => {
    const of = (kind: string, status: object) => ({
      apiVersion: 'samsa.io/v1',
      kind,
      metadata: { name: 'a', generation: 1 },
      status,
    })
    const conditions = Object.entries({ Ready: 'PodsNotReady', BackupReady: 'RestoreBlocked' }).map(
      ([type, reason]) => ({ type, reason, status: 'False', message: type, observedGeneration: 1 }),
    )
    const verdicts = await judge([
      ...kinds.map((kind) => of(kind, { observedGeneration: -1 })),
      of('KafkaCluster', { observedGeneration: 1, conditions }),
    ])
    expect(verdicts).toMatchObject([
      ...kinds.map(() => ({ argo: 'Progressing', flux: 'InProgress' })),
      { argo: 'Degraded', message: 'BackupReady', flux: 'InProgress' },
    ])
  }, 700_000)
})
