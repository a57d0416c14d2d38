// brokersPerPod: raising and lowering it, the addresses of further brokers, and what is refused.

import { mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { brokerConfigsOf } from '@samsa/broker/config/node-brokers'
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest'
import { brokersOf, thisHost } from '../../../../cli/serve/brokers/division.ts'
import { brokerCountIn } from '../../../../operator/desired/node-brokers.ts'
import type { Pod, Service } from '../../../../operator/kube/objects.ts'
import { decoded } from '../../../../operator/pki/authority.ts'
import { readCertificate } from '../../../../operator/pki/read.ts'
import { loadBrokerConfig } from '../../../support/broker-config.ts'
import type { Json } from '../../../support/kube-api/field-sets.ts'
import { giveOutNodePorts } from '../../../support/kube-api/node-ports.ts'
import { ApiError } from '../../../support/kube-api/store.ts'
import { poolOf, Stage, specOf } from '../../../support/operator/stage.ts'

let stage: Stage

beforeEach(async () => {
  stage = await Stage.open()
  giveOutNodePorts(stage.server.store)
})

afterEach(async () => {
  expect(stage.failures).toEqual([])
  await stage.close()
})

const spec = (brokersPerPod: number | undefined, over: object = {}, pool: object = {}) =>
  specOf({
    nodePools: [poolOf(3, { ...(brokersPerPod && { brokersPerPod }), ...pool })],
    topics: [{ name: 't', partitions: 12, replicas: 3 }],
    ...over,
  })
const plain = { name: 'plain', port: 9092, type: 'internal' }
const withListener = (listener: object) => ({
  listeners: [plain, { name: 'out', port: 9094, ...listener }],
})

async function running(...args: Parameters<typeof spec>): Promise<string[]> {
  stage.create(spec(...args))
  await stage.settle()
  return stage.podUids()
}

const place = (collection: string, name: string) => ({ collection, namespace: 'ns', name })
const podOf = (id: number) =>
  stage.server.store.find(place('v1/pods', `c-nodes-${id}`)) as Pod | undefined
const setStatus = (id: number, status: Json) =>
  stage.server.store.mergePatch(place('v1/pods', `c-nodes-${id}`), { status }, 'status')
const counts = () => [0, 1, 2].map((id) => brokerCountIn(podOf(id)))
const replicas = () => stage.cluster.topics.get('t')?.replicas ?? []
const holders = () => [...new Set(replicas().flat())].sort((a, b) => a - b)
const portsOf = (name: string) =>
  (stage.server.store.get(place('v1/services', name)) as unknown as Service).spec?.ports ?? []
const notReady = { conditions: [{ type: 'Ready', status: 'False' }] }

function certifies(secret: string, host: string): boolean {
  const data = stage.server.store.get(place('v1/secrets', secret))['data'] as Record<string, string>
  return readCertificate(decoded(data)['tls.crt'])?.certificate.checkHost(host) !== undefined
}

/** The second broker of node 1, as the node derives it from its file and arguments. */
function secondBroker() {
  const args = podOf(1)?.spec?.containers?.[0]?.args ?? []
  const overrides = args
    .filter((_, at) => args[at - 1] === '--override')
    .map((one) => one.replaceAll('$(HOST_IP)', '10.0.0.1'))
  const { config } = loadBrokerConfig({ text: stage.properties('c-nodes-1'), overrides })
  const division = { count: config.brokerCount, memoryLimitBytes: null, sharesPorts: true }
  const broker = brokerConfigsOf(config, division)[1]
  const out = [broker?.advertisedListeners, broker?.advertisedOtherListeners]
    .flat()
    .find((one) => one?.listener === 'OUT')
  return {
    advertised: `${out?.host}:${out?.port}`,
    port: broker?.listeners.find(({ listener }) => listener === 'OUT')?.port,
  }
}

const portNamed = (target: unknown) =>
  podOf(1)?.spec?.containers?.[0]?.ports?.find(({ name }) => name === target)?.containerPort

it('1 is the same as none', async () => {
  const pods = await running(undefined)
  stage.change(spec(1))
  await stage.settle()
  expect(stage.podUids()).toEqual(pods)
  const all = [stage.list('v1/pods'), stage.status(), stage.properties('c-nodes-0')]
  expect(JSON.stringify(all)).not.toMatch(/samsa\.brokers|brokerCount/)
})

describe('a higher number', () => {
  it('rolls each pod once, and spreads the replicas over different nodes', async () => {
    await running(1)
    stage.change(spec(2))
    await stage.settle()
    expect(counts()).toEqual([2, 2, 2])
    expect(stage.kubelet.started).toHaveLength(6)
    expect(holders()).toEqual([0, 1, 2, 1000, 1001, 1002])
    for (const ids of replicas()) expect(new Set(ids.map((id) => id % 1000)).size).toBe(3)
    expect(stage.status()).toMatchObject({ brokers: 3, readyBrokers: 3 })
    expect(stage.status().listeners?.[0]?.addresses).toContain(
      'c-nodes-1.c-kafka-nodes.ns.svc:9102',
    )
  })

  it('replaces no pod before its certificate names the new brokers', async () => {
    const pods = await running(1)
    const { store } = stage.server
    const { admit } = store
    store.admit = (collection, object, before) => {
      if (!object.metadata.name.endsWith('-identity')) return admit(collection, object, before)
      throw new ApiError(403, 'Forbidden', 'no')
    }
    stage.change(spec(2))
    await stage.passes(2)
    expect(stage.podUids()).toEqual(pods)
    expect(stage.condition('PodsReady')?.message).toContain('until its certificate names')
    stage.failures.length = 0
    store.admit = admit
    await stage.settle()
    expect(certifies('c-nodes-1-identity', 'samsa-node-1001')).toBe(true)
  })

  it('is taken back although its first pod has never started', async () => {
    await running(1)
    stage.kubelet.isBad = (pod) => brokerCountIn(pod as unknown as Pod) > 1
    stage.change(spec(2))
    await stage.passes(4)
    stage.change(spec(1))
    await stage.settle()
    expect(counts()).toEqual([1, 1, 1])
  })

  it('gives internal topics no more replicas than there are nodes', async () => {
    await running(1, { topics: [] }, { replicas: 1 })
    const name = '__consumer_offsets'
    await stage.cluster.createTopic({ name, partitions: 2, replicas: 1, config: {} })
    stage.change(spec(2, { topics: [] }, { replicas: 1 }))
    await stage.settle()
    expect(stage.cluster.topics.get(name)?.replicas.toSorted()).toEqual([[0], [1000]])
  })
})

describe('a lower number', () => {
  const byHand = { rebalance: { onScaleDown: false } }

  it('empties the brokers that go, then rolls each pod once, and unregisters them', async () => {
    const pods = await running(3)
    stage.cluster.reassigning = 1
    stage.change(spec(undefined))
    await stage.passes(3)
    expect(stage.podUids()).toEqual(pods)
    expect(stage.condition('ScaleSettled')?.reason).toBe('Draining')
    stage.cluster.reassigning = 0
    await stage.settle()
    expect(holders()).toEqual([0, 1, 2])
    expect(counts()).toEqual([1, 1, 1])
    expect(stage.kubelet.started).toHaveLength(6)
    expect([...stage.cluster.registered]).toEqual([0, 1, 2])
  })

  it('keeps brokers with replicas through a roll, a lost pod and hibernation', async () => {
    await running(2)
    stage.change(spec(1, byHand))
    stage.annotate({ 'samsa.io/restart-at': 'now' })
    await stage.passes(8)
    expect(stage.kubelet.started).toHaveLength(6)
    expect(counts()).toEqual([2, 2, 2])
    stage.deletePod('c-nodes-1')
    await stage.pass()
    expect(counts()).toEqual([2, 2, 2])
    stage.change(spec(1, { ...byHand, hibernated: true }))
    await stage.passes(2)
    stage.change(spec(1, byHand))
    await stage.passes(2)
    expect(counts()).toEqual([2, 2, 2])
    expect(stage.condition('ScaleSettled')?.reason).toBe('BrokersNotEmpty')
  })

  it('works on a single node, whose cluster is silent during the restart', async () => {
    const topics = [{ name: 't', partitions: 2, replicas: 1 }]
    await running(2, { topics }, { replicas: 1 })
    stage.change(spec(1, { topics }, { replicas: 1 }))
    await stage.settle()
    expect([holders(), stage.kubelet.started.length]).toEqual([[0], 2])
  })

  it('gets less memory only when the brokers have gone', async () => {
    const pods = await running(2)
    const small = { resources: { limits: { memory: '200Mi' } } }
    stage.change(spec(1, byHand, small))
    await stage.passes(3)
    expect(stage.podUids()).toEqual(pods)
    stage.change(spec(1, {}, small))
    await stage.settle()
    expect(counts()).toEqual([1, 1, 1])
  })

  it('gives a node the brokers back whose partitions it finds on its volume', async () => {
    const dir = mkdtempSync(join(tmpdir(), 'samsa-brokers-'))
    onTestFinished(() => rmSync(dir, { recursive: true }))
    mkdirSync(join(dir, 'brokers/2001/t-0'), { recursive: true })
    const { config } = loadBrokerConfig({
      text: `node.id=1\nprocess.roles=broker,controller\nlog.dirs=${dir}`,
    })
    const refusal = await Promise.try(brokersOf, config, thisHost()).catch((error) => error)
    await running(1)
    vi.spyOn(stage.cluster, 'describe').mockRejectedValue(new Error('no leader'))
    const terminated = { exitCode: 2, message: `samsa: ${refusal.message}` }
    setStatus(1, { ...notReady, containerStatuses: [{ state: { terminated } }] })
    await stage.passes(3)
    expect(counts()).toEqual([1, 3, 1])
    vi.restoreAllMocks()
    await stage.settle()
    expect(counts()).toEqual([1, 1, 1])
  })
})

it('a pod that is not ready stays while a partition needs its other broker', async () => {
  const pods = await running(2)
  const topic = stage.cluster.topics.get('t')
  if (topic !== undefined) topic.isr = () => [1000, 1001]
  setStatus(1, notReady)
  stage.cluster.serving.add(1001)
  stage.annotate({ 'samsa.io/restart-at': 'now' })
  await stage.passes(2)
  expect(stage.podUids()).toEqual(pods)
  expect(stage.status().rollout?.blockedBy?.[0]).toContain('1 in-sync replicas would be left')
})

describe('the address of a further broker', () => {
  it("is another port of its pod's Service, which the network policy opens", async () => {
    const networkPolicyPeers = [{ podSelector: {} }]
    await running(2, withListener({ type: 'cluster-ip', networkPolicyPeers }))
    expect(secondBroker()).toEqual({ advertised: 'c-kafka-out-1.ns.svc:9104', port: 9104 })
    const ports = portsOf('c-kafka-out-1').map((one) => [one.port, portNamed(one.targetPort)])
    expect(ports).toEqual([
      [9094, 9094],
      [9104, 9104],
    ])
    expect(stage.names('v1/services')).not.toContain('c-kafka-out-1001')
    const policy = stage.server.store.get(place('networking.k8s.io/v1/networkpolicies', 'c-kafka'))
    const { ingress } = policy['spec'] as { ingress: { from?: []; ports: { port: number }[] }[] }
    const peersOf = (port: number) =>
      ingress.filter((rule) => rule.ports.some((one) => one.port === port)).map(({ from }) => from)
    for (const port of [9092, 9094, 19_092, 19_094])
      expect(peersOf(port + 10)).toEqual(peersOf(port))
  })

  it('stays open at its former port until the pod is replaced', async () => {
    const updatePolicy = { type: 'OnApproval' }
    await running(2, { ...withListener({ type: 'cluster-ip' }), updatePolicy })
    stage.change(spec(2, { ...withListener({ type: 'cluster-ip', port: 9095 }), updatePolicy }))
    await stage.pass()
    const ports = portsOf('c-kafka-out-1').map((one) => `${one.port}:${portNamed(one.targetPort)}`)
    expect(ports.toSorted()).toEqual(['9094:9094', '9095:9094', '9104:9104', '9105:9104'])
  })

  it('is a node port of its own, which outlives its Service and goes with the broker', async () => {
    const listeners = withListener({ type: 'nodeport' })
    const pods = await running(2, listeners)
    const [port] = portsOf('c-kafka-out-1001')
    expect(secondBroker()).toEqual({
      advertised: `10.0.0.1:${port?.nodePort}`,
      port: portNamed(port?.targetPort),
    })
    stage.server.store.delete(place('v1/services', 'c-kafka-out-1001'))
    await stage.settle()
    expect([portsOf('c-kafka-out-1001'), stage.podUids()]).toEqual([[port], pods])
    stage.change(spec(1, listeners))
    await stage.settle()
    expect(stage.names('v1/services')).not.toContain('c-kafka-out-1001')
  })

  it('is a route of its own, whose host the certificate names', async () => {
    const hosts = { bootstrap: { host: 'kafka.test' }, hostTemplate: 'b{nodeId}.test' }
    stage.create(spec(2, withListener({ type: 'ingress', tls: true, ...hosts })))
    await stage.passes(2)
    expect(secondBroker().advertised).toBe('b1001.test:443')
    expect(stage.names('networking.k8s.io/v1/ingresses')).toContain('c-kafka-out-1001')
    expect(portsOf('c-kafka-out-1001')).toMatchObject([{ port: 9094, targetPort: 'b1-out' }])
    expect(certifies('c-nodes-1-tls', 'b1001.test')).toBe(true)
  })

  it('is the shared Service for RocketMQ', async () => {
    await running(2, withListener({ type: 'cluster-ip', protocol: 'rocketmq' }))
    expect(secondBroker().advertised).toBe('c-kafka-out-bootstrap.ns.svc:9094')
  })
})

const overridden = { type: 'nodeport', brokers: [{ nodeId: 1, advertisedPort: 1 }] }

it.each([
  ['to 896Mi or more', spec(7, {}, { resources: { limits: { memory: '768Mi' } } })],
  ['9102 is that of listener out', spec(2, withListener({ type: 'internal', port: 9102 }))],
  ['8080 is that of the nodes', spec(2, withListener({ type: 'internal', port: 8070 }))],
  ['add nodeId 1001 to brokers of listener out', spec(2, withListener(overridden))],
  ['remove samsa.brokers', spec(1, { config: { 'samsa.brokers': 2 } })],
])('refuses a spec, and a lost pod returns as it was: %s', async (message, refused) => {
  const pods = await running(1)
  stage.change(refused)
  await stage.passes(2)
  expect(stage.condition('PodsReady')?.message).toContain(message)
  expect(stage.podUids()).toEqual(pods)
  stage.deletePod('c-nodes-1')
  await stage.pass()
  expect([stage.podUids().length, counts()]).toEqual([3, [1, 1, 1]])
})

it('refuses a cluster that has a node with the id of a further broker', async () => {
  stage.server.store.create(place('v1/persistentvolumeclaims', 'data-0-c-1001'), {
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: {
      labels: { 'samsa.io/cluster': 'c', 'samsa.io/node-id': '1001', 'samsa.io/pool': 'nodes' },
    },
  })
  stage.create(spec(2))
  await stage.pass()
  expect(stage.condition('PodsReady')?.message).toContain('needs node ids below 1000')
})

it('a recovery asks every broker of the other nodes', async () => {
  await running(2)
  vi.spyOn(stage.cluster, 'describe').mockRejectedValue(new Error('no leader'))
  stage.annotate({ 'samsa.io/recover': 'true' })
  await stage.passes(3)
  const command = podOf(0)?.spec?.initContainers?.[0]?.args?.join(' ')
  expect(command).toMatch(/--members 0,1,1001,2,1002 .* --from c-nodes-2\S+:19102$/)
})

it('a restore waits for all pods, because it counts nodes', async () => {
  stage.create(spec(2, { bucket: { url: 's3://logs/c' }, restore: {} }))
  await stage.pass()
  expect(stage.properties('c-nodes-0')).toContain('samsa.restore.brokers=3\n')
})

it('further brokers are on the machines of their pods', async () => {
  stage.kubelet.place = ({ metadata }) => ({ nodeName: metadata.name === 'c-nodes-0' ? 'a' : 'b' })
  await running(2)
  await stage.pass()
  expect(stage.condition('ReplicasApart')?.message).toContain('t-0 (2 of 3 on b)')
})
