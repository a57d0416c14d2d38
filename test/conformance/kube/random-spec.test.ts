// Any valid change, reverted half way or once it is done, and also after a pod was lost, leaves the
// cluster as it was, without manual help or data loss, and with the CA that its clients loaded.
// test/property tries thousands of cases in memory; this tries a few on real pods. SAMSA_KUBE_SEED
// repeats a run.

import { once } from 'node:events'
import { setTimeout as delay } from 'node:timers/promises'
import { connect } from 'node:tls'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { type KubeObject, kinds } from '../../../operator/kube/objects.ts'
import type { KafkaCluster } from '../../../operator/resources/kafka-cluster.ts'
import { SeededRandom } from '../../support/conformance/random.ts'
import { kubeClient, kubectl } from '../../support/kube/kube.ts'
import { KubeLoad } from '../../support/kube/kube-load.ts'
import { PodWatch } from '../../support/kube/pod-watch.ts'
import { helmInstall } from '../../support/kube/release.ts'
import {
  combined,
  isPodReady,
  isReady,
  TestCluster,
  volume,
} from '../../support/kube/test-cluster.ts'

const changes = process.env['SAMSA_KUBE_SCENARIOS'] === 'all' ? 8 : 4
/** An unfinished change is reverted within this time, so the operator may be at any stage of it. */
const backWithinMs = 15_000

let cluster: TestCluster

beforeAll(async () => {
  await helmInstall()
  cluster = await TestCluster.start('random', { listeners })
})
afterAll(() => cluster.close())

const listeners = [
  { name: 'plain', port: 9092, type: 'internal' },
  { name: 'outside', port: 9094, type: 'nodeport', authentication: { type: 'none' } },
  { name: 'secure', port: 9095, type: 'nodeport', tls: true, authentication: { type: 'none' } },
]

/** A spec that passes admission. Unless it `completes`, its pods may wait or be unable to run. */
function anySpec(random: SeededRandom, completes: boolean): object {
  const stalling = <T>(choice: T) => (completes ? [] : [choice])
  const over = random.pick<object>([
    {},
    { volumes: volume('2Gi') },
    { volumes: [...volume(), { id: 1, size: '1Gi' }] },
    { resources: { requests: { cpu: '50m' }, limits: { memory: '640Mi' } } },
    ...stalling({ resources: { requests: { memory: '9Ti' } } }),
    { template: { pod: { spec: { terminationGracePeriodSeconds: 60 } } } },
  ])
  const extra = random.below(2) === 0 ? [] : [{ name: 'extra', port: 9099, type: 'internal' }]
  const offset = random.pick([0, 100])
  return specOf(over, {
    version: random.pick([null, null, ...stalling('typo')]),
    more: random.below(2),
    listeners: [...listeners.map((one) => ({ ...one, port: one.port + offset })), ...extra],
    config: random.pick<object>([{}, { 'num.partitions': 2 }, { 'log.retention.ms': 7_200_000 }]),
    rebalance: { onScaleUp: random.below(2) === 0, onScaleDown: random.below(2) === 0 },
    updatePolicy: { type: random.pick(['Automatic', ...stalling('OnApproval')]) },
    paused: random.pick([false, false, false, false, ...stalling(true)]),
  })
}

interface Choice {
  readonly more: number
  readonly config: object
  readonly [field: string]: unknown
}

function specOf(over: object, { more, config, ...rest }: Choice): object {
  const added = { ...combined(more), name: 'more', roles: ['broker'] }
  const nodePools = [combined(3, over), ...(more === 0 ? [] : [added])]
  const fixed = { 'default.replication.factor': 3, 'min.insync.replicas': 2 }
  return { nodePools, config: { ...fixed, ...config }, ...rest }
}

const plain = {
  more: 0,
  version: null,
  listeners,
  config: { 'num.partitions': null, 'log.retention.ms': null },
  rebalance: { onScaleUp: true, onScaleDown: true },
  updatePolicy: { type: 'Automatic' },
  paused: false,
}

async function shakeHands(ca: string): Promise<void> {
  const { listeners: told = [] } = await cluster.status()
  const addresses = told.find(({ name }) => name === 'secure')?.addresses ?? []
  expect(addresses).toHaveLength(3)
  for (const address of addresses) {
    const port = Number(address.split(':').at(-1))
    const host = cluster.addresses[0]?.host
    const socket = connect({ host, port, ca, servername: 'samsa-kafka-secure-bootstrap' })
    await once(socket, 'secureConnect').finally(() => socket.destroy())
  }
}

async function untilDone(load: KubeLoad): Promise<void> {
  const isDone = async (now: KafkaCluster) => {
    await cluster.findBrokers()
    return isReady(now)
  }
  await cluster.until(isDone, 'the change to be done', 300_000)
  await load.goesOn()
}

it('the cluster returns to its original state once random spec changes are reverted', async () => {
  const { SAMSA_KUBE_SEED, SAMSA_TEST_SEED = Date.now() % 1_000_000 } = process.env
  const random = new SeededRandom(Number(SAMSA_KUBE_SEED ?? SAMSA_TEST_SEED))
  console.log(`the changes are those of SAMSA_KUBE_SEED=${random.seed}`)
  const here = (...args: string[]) => kubectl('-n', cluster.namespace, ...args)
  const ca = atob(
    await here('get', 'secret', 'samsa-cluster-ca-cert', '-o', 'jsonpath={.data.ca\\.crt}'),
  )
  const load = await KubeLoad.start(cluster)
  const topic = (spec: object) =>
    kubeClient().apply(kinds.kafkaTopic, cluster.topicObject(load.topic, { ...load.spec, ...spec }))
  for (let count = 1; count <= changes; count++) {
    const watch = await PodWatch.start(cluster)
    const [completes, lost] = [count % 3 === 1, count % 2]
    const spec = anySpec(random, completes)
    console.log(`change ${count}: ${JSON.stringify(spec)}`)
    await cluster.change(spec)
    const config = {
      ...load.spec.config,
      ...random.pick([{}, { 'retention.ms': '14d' }, { 'segment.bytes': 1_048_576 }]),
    }
    await topic({ partitions: load.spec.partitions + random.below(count + 1), config })
    if (completes) await untilDone(load)
    else await delay(random.next() * backWithinMs)
    await here(
      'annotate',
      '--overwrite',
      'secret',
      'samsa-cluster-ca',
      `samsa.io/force-renew=${count}`,
    )
    const victim = `samsa-nodes-${random.below(3)}`
    if (lost > 0) await here('delete', 'pod', victim, '--ignore-not-found', '--wait=false')
    // A broker that was added may lead partitions of the load.
    await cluster.findBrokers()
    await cluster.change(specOf({}, plain))
    await topic({})
    await cluster.ready(300_000)
    await cluster.topicReady(load.topic)
    const pods = await cluster.pods()
    expect(pods.map(({ metadata }) => metadata.name)).toHaveLength(3)
    expect(pods.every(isPodReady)).toBe(true)
    await cluster.findBrokers()
    await cluster.inSync(load.topic)
    await shakeHands(ca)
    watch.stop()
    // A pod that is lost during a roll takes the quorum with it, so the third is not ready either.
    expect(lost > 0 ? watch.deletedMax : watch.awayMax).toBeLessThanOrEqual(1 + lost)
  }
  const { anomalies } = await load.judge(`${changes} changes that were taken back`)
  expect(anomalies).toEqual([])
  expect((await cluster.admin.quorum()).voters).toHaveLength(3)
  const { items } = await cluster.list<KubeObject>(kinds.service)
  expect(JSON.stringify(items)).not.toContain('9099')
})
