// A cluster grows from one node to three and shrinks back: consumer groups and transactions must
// survive the loss of any node, and their added replicas must not block the removal of a node.

import { afterAll, beforeAll, expect, it } from 'vitest'
import { waitFor } from '../../support/conformance/wait.ts'
import { helmInstall } from '../../support/kube/release.ts'
import { kcatImage, runInPod } from '../../support/kube/run-in-pod.ts'
import { combined, TestCluster } from '../../support/kube/test-cluster.ts'

const namespace = 'growth'
const bootstrap = 'samsa-kafka-bootstrap:9092'
const topic = 'orders'
let cluster: TestCluster

beforeAll(async () => {
  await helmInstall()
  cluster = await TestCluster.start(namespace, { nodePools: [combined(1)], config: {} })
  await cluster.topic(topic, { partitions: 1, replicas: 1 })
  expect(await consumedAfter('one')).toEqual(['one'])
})
afterAll(() => cluster?.close())

it('growing to three nodes gives __consumer_offsets a replica on each', async () => {
  await scaleTo(3)
  await waitFor(async () => (await copiesOf('__consumer_offsets')).every((n) => n === 3), {
    what: 'three copies of __consumer_offsets',
    timeoutMs: 120_000,
  })
  expect(await consumedAfter('two')).toEqual(['two'])
})

it('shrinking back to one node keeps the committed offsets of a group', async () => {
  await scaleTo(1)
  expect(new Set(await copiesOf('__consumer_offsets'))).toEqual(new Set([1]))
  expect(await consumedAfter('three')).toEqual(['three'])
})

async function scaleTo(nodes: number): Promise<void> {
  await cluster.change({ nodePools: [combined(nodes)] })
  await cluster.until(
    async ({ status }) => status?.readyBrokers === nodes && (await cluster.pods()).length === nodes,
    `${nodes} nodes`,
    240_000,
  )
  await cluster.ready()
  await cluster.findBrokers()
}

async function copiesOf(name: string): Promise<number[]> {
  const partitions = await cluster.admin.partitions(name)
  return partitions.map(({ replicas }) => replicas.length)
}

/** Sends `value`, then returns the records that a caught-up consumer group receives. */
async function consumedAfter(value: string): Promise<string[]> {
  const produce = ['-P', '-b', bootstrap, '-t', topic, '-X', 'acks=all', '-l', '/input/lines']
  await runInPod(namespace, { image: kcatImage, args: produce, input: `${value}\n` })
  const from = ['-X', 'auto.offset.reset=earliest', '-c', '1', '-q']
  const consume = ['-b', bootstrap, ...from, '-G', 'readers', topic]
  const text = await runInPod(namespace, { image: kcatImage, args: consume })
  return text.trim().split('\n')
}
