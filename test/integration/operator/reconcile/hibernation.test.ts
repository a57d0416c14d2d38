// A hibernated cluster has no pods, and loses nothing.

import { afterEach, beforeEach, expect, it } from 'vitest'
import { suspensionOf } from '../../../../operator/reconcile/suspension.ts'
import { kafkaTopic } from '../../../../operator/resources/kafka-topic.ts'
import { clusterPlace, poolOf, Stage, specOf } from '../../../support/operator/stage.ts'

let stage: Stage

beforeEach(async () => {
  stage = await Stage.open()
})

afterEach(async () => {
  expect(stage.failures).toEqual([])
  await stage.close()
})

const kept = () =>
  ['v1/persistentvolumeclaims', 'v1/secrets', 'v1/services'].flatMap((collection) =>
    stage.list(collection).map(({ metadata }) => metadata.uid),
  )

it('stops brokers before controllers, and wakes as the same cluster', async () => {
  const nodePools = [
    poolOf(1, { name: 'controllers', roles: ['controller'] }),
    poolOf(2, { name: 'brokers', roles: ['broker'] }),
  ]
  const spec = specOf({ nodePools, console: {}, deletionPolicy: 'Delete' })
  const consoleReplicas = () => stage.list('apps/v1/deployments')[0]?.['spec']
  stage.create(spec)
  await stage.settle()
  const before = kept()

  stage.change({ ...spec, hibernated: true })
  await stage.pass()
  expect(stage.names('v1/pods')).toEqual(['c-controllers-0'])
  expect(stage.condition('Ready')).toMatchObject({ status: 'False', reason: 'Hibernating' })
  await stage.passes(2)
  expect(stage.names('v1/pods')).toEqual([])
  expect(consoleReplicas()).toMatchObject({ replicas: 0 })
  expect(stage.condition('Ready')).toMatchObject({ status: 'False', reason: 'Hibernated' })
  expect(stage.condition('QuorumHealthy')?.status).toBe('Unknown')
  expect(stage.status()).toMatchObject({ readyBrokers: 0, clusterId: 'cluster-id' })
  const cluster = stage.server.store.get(clusterPlace) as never
  expect(suspensionOf(kafkaTopic, { metadata: {}, spec: {} } as never, cluster)?.reason).toBe(
    'Hibernated',
  )

  stage.change(spec)
  await stage.pass()
  expect(stage.properties('c-controllers-0')).not.toContain('controller.quorum.voters=')
  await stage.settle()
  expect(consoleReplicas()).toMatchObject({ replicas: 1 })
  expect(kept()).toEqual(before)
})

it('stops no pod while a claim is deleted', async () => {
  stage.create()
  await stage.settle()
  stage.deleteClaim('data-0-c-1')
  stage.change(specOf({ hibernated: true }))
  await stage.passes(2)
  expect(stage.podUids()).toHaveLength(3)
  expect(stage.condition('Ready')?.reason).toBe('ClaimDeleted')
})
