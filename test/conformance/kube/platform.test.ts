// What platforms ask for: arbitrary user ids, the chart's values for its pod, labels on claims and
// Secrets, `kubectl scale` and autoscalers. Nothing assigns ids here, so templates name what
// OpenShift would.

import { afterAll, beforeAll, expect, it } from 'vitest'
import { type KubeObject, kinds } from '../../../operator/kube/objects.ts'
import type { KafkaCluster } from '../../../operator/resources/kafka-cluster.ts'
import { run } from '../../support/conformance/processes.ts'
import {
  dropNamespace,
  kubectl,
  kubectlApply,
  makeNamespace,
  read,
} from '../../support/kube/kube.ts'
import { chart, helmInstall, leadingPod, releaseNamespace } from '../../support/kube/release.ts'
import { combined, separate, TestCluster } from '../../support/kube/test-cluster.ts'

const namespace = 'platform'
const cluster = new TestCluster(namespace)
const userId = 1_000_680_000
const soon = { timeout: 60_000, interval: 400 }

const pod = { securityContext: { runAsUser: userId, fsGroup: userId } }
const given = { metadata: { labels: { team: 'a' }, annotations: { 'example.org/backup': 'no' } } }
const listeners = [{ name: 'plain', port: 9092, type: 'internal' }]

const objectOf = (kind: string, name: string, spec: object) => ({
  apiVersion: 'samsa.io/v1',
  kind,
  metadata: { name },
  spec,
})

/** A node with both roles would be scaled in steps of two. */
function manifest(brokers: number, template?: object) {
  const nodePools = separate(1, brokers).map((pool) => ({
    ...pool,
    template: { pod, persistentVolumeClaim: template },
  }))
  const secrets = template && { secret: template }
  const spec = { nodePools, listeners, console: { template: { pod } }, template: secrets }
  return objectOf('KafkaCluster', cluster.name, spec)
}

const userOf = (secret?: object) =>
  objectOf('KafkaUser', 'alice', {
    clusterRef: { name: cluster.name },
    authentication: { type: 'scram-sha-512' },
    template: { secret },
  })

const paused = (name: string, nodePools: object[], more: object = {}) =>
  objectOf('KafkaCluster', name, { nodePools, listeners, paused: true, ...more })

async function apply(...objects: object[]): Promise<void> {
  const { code, text } = await kubectlApply(namespace, objects)
  expect(code, text).toBe(0)
}

const refusalOf = async (object: object) => (await kubectlApply(namespace, [object])).text

async function scale(name: string, replicas: number): Promise<string> {
  const args = ['-n', namespace, 'scale', 'kafkacluster', name, `--replicas=${replicas}`]
  return (await run('kubectl', args, { allowFailure: true })).text
}

async function sizesOf(name: string) {
  const { spec } = (await read<KafkaCluster>(kinds.kafkaCluster, namespace, name)) ?? {}
  return { pools: spec?.nodePools.map(({ replicas }) => replicas), scaleTo: spec?.scaleTo }
}

beforeAll(async () => {
  await helmInstall({
    values: [
      'replicas=1',
      'assignedUserIds=true',
      `podSecurityContext.runAsUser=${userId}`,
      'priorityClassName=system-cluster-critical',
      'podLabels.team=streams',
    ],
  })
  await makeNamespace(namespace)
  await apply(manifest(1), userOf())
  await cluster.ready(180_000)
}, 360_000)
afterAll(() => dropNamespace(namespace))

it('runs the operator, the nodes and the console under an arbitrary user id', async () => {
  const operator = await leadingPod()
  expect(operator).toMatchObject({
    metadata: { labels: { team: 'streams' } },
    spec: { priorityClassName: 'system-cluster-critical' },
  })
  const idsOf = async (where: string, name: string) =>
    kubectl('-n', where, 'exec', name, '--', 'sh', '-c', 'echo $(id -u):$(id -g)')
  expect(await idsOf(releaseNamespace, operator.metadata.name)).toBe(`${userId}:0\n`)
  for (const name of ['samsa-controllers-0', 'samsa-brokers-1', 'deploy/samsa-kafka-console']) {
    expect(await idsOf(namespace, name)).toBe(`${userId}:0\n`)
  }
  await cluster.topic('orders', { partitions: 1, replicas: 1 })
})

it('leaves a release on OpenShift the user ids that it has', async () => {
  const isAssigned = async (where: string) => {
    const openShift = ['--dry-run=server', '--api-versions', 'security.openshift.io/v1']
    const values = ['-n', where, '--set', 'clusterWide=false', '--kube-version', 'v1.34.1']
    const { text } = await run('helm', ['template', 'samsa', chart, ...openShift, ...values])
    return text.includes('--assigned-user-ids')
  }
  expect(await isAssigned(releaseNamespace)).toBe(true)
  expect(await isAssigned(namespace)).toBe(true)
  const fixed = ['deployment', 'samsa-operator', '--image=samsa', '--replicas=0']
  await kubectl('-n', namespace, 'create', ...fixed)
  expect(await isAssigned(namespace)).toBe(false)
})

it('labels claims and Secrets that exist, and removes only its own labels again', async () => {
  const all = async () => {
    const text = await kubectl('-n', namespace, 'get', 'pvc,secrets', '-o', 'json')
    return (JSON.parse(text) as { items: KubeObject[] }).items.map(({ metadata }) => metadata)
  }
  const marks = async () => {
    const each = (await all()).map(
      ({ labels, annotations }) => `${labels?.['team']} ${annotations?.['example.org/backup']}`,
    )
    return [...new Set(each)]
  }
  await expect.poll(async () => (await all()).map(({ name }) => name), soon).toContain('alice')
  const pods = await cluster.incarnations()
  await apply(manifest(1, given), userOf(given))
  await expect.poll(marks, soon).toEqual(['a no'])
  await kubectl('-n', namespace, 'label', 'pvc,secrets', '--all', 'other=tool')
  await apply(manifest(1), userOf())
  await expect.poll(marks, soon).toEqual(['undefined undefined'])
  expect((await all()).filter(({ labels }) => labels?.['other'] !== 'tool')).toEqual([])
  await cluster.ready()
  expect(await cluster.incarnations()).toEqual(pods)
  const own = { metadata: { labels: { 'samsa.io/cluster': 'other' } } }
  expect(await refusalOf(manifest(1, own))).toContain('choose other keys')
})

it('adds a broker by kubectl scale, and follows a later kubectl apply of the pool', async () => {
  expect(await scale(cluster.name, 2)).toContain('scaled')
  const { status } = await cluster.ready(120_000)
  expect(status).toMatchObject({ readyBrokers: 2, voters: [0] })
  expect(await sizesOf(cluster.name)).toEqual({ pools: [1, 2] })
  await apply(manifest(1))
  expect((await cluster.ready(120_000)).status).toMatchObject({ brokers: 1, voters: [0] })
})

it('follows a HorizontalPodAutoscaler, whose number no sync undoes', async () => {
  const here = (...args: string[]) => kubectl('-n', namespace, ...args)
  const sync = (more: object) => {
    const input = JSON.stringify({ ...manifest(1), spec: { ...manifest(1).spec, ...more } })
    return run(
      'kubectl',
      ['-n', namespace, 'apply', '--server-side', '--force-conflicts', '-f', '-'],
      { input },
    )
  }
  await sync({ autoscaled: true })
  await cluster.ready()
  const path = `/apis/samsa.io/v1/namespaces/${namespace}/kafkaclusters/${cluster.name}/scale`
  const { spec, status } = JSON.parse(await kubectl('get', '--raw', path))
  expect([spec.replicas, status.replicas]).toEqual([1, 1])
  expect(await here('get', 'pods', '-l', status.selector, '-o', 'name')).toBe(
    'pod/samsa-brokers-1\n',
  )
  await here('autoscale', 'kafkacluster', cluster.name, '--min=2', '--max=3')
  await cluster.until((one) => one.status?.readyBrokers === 2, 'a second broker', 120_000)
  // It has found the pods, and lacks only a server of metrics.
  const active = ['-o', 'jsonpath={..conditions[?(@.type=="ScalingActive")].reason}']
  await expect.poll(() => here('get', 'hpa', ...active), soon).toBe('FailedGetResourceMetric')
  await here('delete', 'hpa', '--all')
  await sync({ autoscaled: true })
  expect(await sizesOf(cluster.name)).toEqual({ pools: [1, 1], scaleTo: 2 })
  expect((await cluster.ready(120_000)).status).toMatchObject({ brokers: 2 })
  await sync({})
  await expect.poll(() => sizesOf(cluster.name), soon).toEqual({ pools: [1, 2] })
})

it('admits autoscaled only for one pool of brokers alone, and any revert of it', async () => {
  const autoscaled = { autoscaled: true }
  expect(await refusalOf(paused('auto', [combined(3)], autoscaled))).toContain('a pool of its own')
  await apply(paused('auto', separate(1, 1), autoscaled))
  expect(await scale('auto', 4)).toContain('scaled')
  await apply(paused('auto', [...separate(1, 2), combined(1, { name: 'more', roles: ['broker'] })]))
  await expect.poll(() => sizesOf('auto'), soon).toEqual({ pools: [1, 2, 1] })
  // As a backup has it.
  await apply(paused('restored', separate(1, 1), { ...autoscaled, scaleTo: 4 }))
})

it('refuses to scale where an edit of the spec would be refused, or unclear', async () => {
  const config = { 'default.replication.factor': 3 }
  const more = combined(1, { name: 'more', roles: ['broker'] })
  await apply(paused('both', [combined(3)], { config }), paused('two', [combined(3), more]))
  expect(await scale('two', 5)).toContain('change replicas of a pool in spec.nodePools')
  expect(await scale('both', 4)).toContain('there must be 1, 3, 5 or 7')
  expect(await scale('both', 1)).toContain('fewer brokers than default.replication.factor')
  expect(await scale('both', 0)).toContain('greater than or equal to 1')
  expect(await scale('both', 5)).toContain('scaled')
  await expect.poll(() => sizesOf('both'), soon).toEqual({ pools: [5] })
  const input = JSON.stringify(paused('both', [combined(3)], { config }))
  const serverSide = ['-n', namespace, 'apply', '--server-side', '--force-conflicts', '-f', '-']
  await run('kubectl', serverSide, { input })
  expect(await sizesOf('both')).toEqual({ pools: [3] })
  for (const name of ['both', 'new']) {
    const refusal = await refusalOf(paused(name, [combined(5)], { scaleTo: 7 }))
    expect(refusal).toContain('cannot go with new replicas of the pool')
  }
})
