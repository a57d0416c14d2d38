// A cluster on a Kubernetes with IPv4, IPv6 or both, as SAMSA_KUBE_IP says: brokers answer at every
// address of their pods and of their Service, and replicate.

import { isIP } from 'node:net'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { connectWithin } from '../../support/chaos/deadline.ts'
import { waitFor } from '../../support/conformance/wait.ts'
import { kubectl } from '../../support/kube/kube.ts'
import { KubeLoad } from '../../support/kube/kube-load.ts'
import { helmInstall } from '../../support/kube/release.ts'
import { kcatImage, runInPod } from '../../support/kube/run-in-pod.ts'
import { TestCluster } from '../../support/kube/test-cluster.ts'

const families = { ipv4: [4], ipv6: [6], dual: [4, 6] }[process.env['SAMSA_KUBE_IP'] ?? 'ipv4']
const bootstrap = 'samsa-kafka-bootstrap'

let cluster: TestCluster

beforeAll(async () => {
  await helmInstall()
  const listeners = [
    { name: 'plain', port: 9092, type: 'internal', ipFamilyPolicy: 'PreferDualStack' },
    { name: 'outside', port: 9094, type: 'nodeport', authentication: { type: 'none' } },
  ]
  cluster = await TestCluster.start('families', { listeners })
})
afterAll(() => cluster.close())

async function brokersAt(host: string): Promise<number> {
  const connect = () => connectWithin({ host, port: 9092 }, 5_000).catch(() => undefined)
  const client = await waitFor(connect, { what: `a broker at ${host}`, timeoutMs: 60_000 })
  try {
    return (await client.send('metadata', 12, { topics: [] })).brokers.length
  } finally {
    await client.close()
  }
}

it.each([
  ['pod/samsa-nodes-0', '{.status.podIPs[*].ip}'],
  [`service/${bootstrap}`, '{.spec.clusterIPs[*]}'],
])('%s has an address of each family, and a broker answers there', async (object, path) => {
  const text = await kubectl('-n', cluster.namespace, 'get', object, '-o', `jsonpath=${path}`)
  const hosts = text.split(' ')
  expect(hosts.map((host) => isIP(host))).toEqual(families)
  for (const host of hosts) expect(await brokersAt(host)).toBe(3)
})

it('clients outside and in a pod write and read', async () => {
  const load = await KubeLoad.start(cluster)
  expect((await load.judge('at rest')).anomalies).toEqual([])
  await cluster.topic('greetings', { partitions: 1, replicas: 3 })
  const where = ['-b', `${bootstrap}:9092`, '-t', 'greetings']
  const produce = ['-P', ...where, '-X', 'acks=all', '-l', '/input/lines']
  await runInPod(cluster.namespace, { image: kcatImage, args: produce, input: 'hello\n' })
  const consume = ['-C', ...where, '-o', 'beginning', '-e', '-q']
  const read = await runInPod(cluster.namespace, { image: kcatImage, args: consume })
  expect(read.trim()).toBe('hello')
})
