// The user ids of nodes and console, against the rules of OpenShift's constraint restricted-v2
// (bindata/bootkube/scc-manifests of openshift/cluster-kube-apiserver-operator).

import { afterEach, beforeEach, expect, it } from 'vitest'
import { poolOf, Stage, specOf } from '../../../support/operator/stage.ts'

interface PodSpec {
  readonly securityContext: object
  readonly volumes: readonly object[]
  readonly containers: readonly { readonly securityContext: object }[]
}

let stage: Stage
beforeEach(async () => {
  stage = await Stage.open()
})
afterEach(() => stage.close())

async function podSpecs(): Promise<PodSpec[]> {
  stage.create(specOf({ nodePools: [poolOf(1)], console: {} }))
  await stage.passes(4)
  const [deployment] = stage.list('apps/v1/deployments')
  const { template } = (deployment?.['spec'] ?? {}) as { template: { spec: PodSpec } }
  return [stage.list('v1/pods')[0]?.['spec'] as PodSpec, template.spec]
}

it('are 1000, in the order that the restart hash of released versions has', async () => {
  for (const { securityContext } of await podSpecs()) {
    expect(JSON.stringify(securityContext)).toBe(
      '{"runAsNonRoot":true,"runAsUser":1000,"runAsGroup":1000,"fsGroup":1000,' +
        '"fsGroupChangePolicy":"OnRootMismatch","seccompProfile":{"type":"RuntimeDefault"}}',
    )
  }
})

it('are left to a platform that assigns them, in pods that restricted-v2 admits', async () => {
  stage.image = { ...stage.image, hasAssignedUser: true }
  const allowed = [
    'configMap',
    'downwardAPI',
    'emptyDir',
    'persistentVolumeClaim',
    'projected',
    'secret',
  ]
  for (const spec of await podSpecs()) {
    expect(JSON.stringify(spec)).not.toMatch(
      /"(runAsUser|runAsGroup|fsGroup|seLinuxOptions|privileged|host(IPC|Network|PID|Port))"/,
    )
    expect(spec.securityContext).toMatchObject({ seccompProfile: { type: 'RuntimeDefault' } })
    for (const { securityContext } of spec.containers) {
      expect(securityContext).toHaveProperty('allowPrivilegeEscalation', false)
      expect(securityContext).toHaveProperty('capabilities', { drop: ['ALL'] })
    }
    const types = spec.volumes.flatMap((volume) => Object.keys(volume))
    expect(types.filter((type) => type !== 'name' && !allowed.includes(type))).toEqual([])
  }
})
