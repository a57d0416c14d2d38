// The addresses that brokers put into the routes of RocketMQ's clients.

import { expect, it, onTestFinished } from 'vitest'
import { giveOutNodePorts } from '../../../support/kube-api/node-ports.ts'
import { poolOf, Stage, specOf } from '../../../support/operator/stage.ts'

const kafka = { name: 'plain', port: 9092, type: 'internal' }

async function stageWith(listener: object): Promise<Stage> {
  const stage = await Stage.open()
  onTestFinished(() => stage.close())
  giveOutNodePorts(stage.server.store)
  const listeners = [kafka, { name: 'rocket', protocol: 'rocketmq', port: 9876, ...listener }]
  stage.create(specOf({ nodePools: [poolOf(2)], listeners }))
  return stage
}

const advertised = (stage: Stage) =>
  ['c-nodes-0', 'c-nodes-1'].map(
    (pod) => /^advertised.listeners=.*ROCKET:\/\/([^,]*)/m.exec(stage.properties(pod))?.[1],
  )

it.each([
  [{ type: 'internal' }, 'c-kafka-bootstrap.ns.svc:9876'],
  [{ type: 'cluster-ip' }, 'c-kafka-rocket-bootstrap.ns.svc:9876'],
])('all brokers advertise the one Service of %j', async (listener, address) => {
  const stage = await stageWith({ ...listener, authentication: { type: 'scram-sha-512' } })
  await stage.settle()
  expect(advertised(stage)).toEqual([address, address])
  expect(stage.properties('c-nodes-0')).toContain('samsa.listener.protocol.map=ROCKET:rocketmq\n')
  expect(stage.properties('c-nodes-0')).toContain('ROCKET:SASL_PLAINTEXT')
  expect(stage.names('v1/services').filter((name) => /-\d$/.test(name))).toEqual([])
  const status = { name: 'rocket', bootstrap: address, addresses: [address, address] }
  expect(stage.status().listeners?.[1]).toEqual(status)
})

it('pods wait for the load balancer, and advertise its address and port', async () => {
  const stage = await stageWith({ type: 'loadbalancer', bootstrap: { port: 443 } })
  await stage.passes(2)
  expect(stage.condition('PodsReady')?.reason).toBe('WaitingForAddresses')
  const place = { collection: 'v1/services', namespace: 'ns', name: 'c-kafka-rocket-bootstrap' }
  const status = { loadBalancer: { ingress: [{ hostname: 'lb.test' }] } }
  stage.server.store.mergePatch(place, { status }, 'status')
  await stage.settle()
  expect(advertised(stage)).toEqual(['lb.test:443', 'lb.test:443'])
})

it('a host in the spec takes the place of the load balancer', async () => {
  const stage = await stageWith({ type: 'loadbalancer', advertisedHostTemplate: 'mq.test' })
  await stage.settle()
  expect(advertised(stage)).toEqual(['mq.test:9876', 'mq.test:9876'])
})

const portsOf = (stage: Stage, collection: string, name: string) =>
  JSON.stringify(stage.server.store.get({ collection, namespace: 'ns', name })?.['spec'])
const vipOf = (stage: Stage, name = 'c-kafka-rocket-bootstrap') =>
  JSON.parse(portsOf(stage, 'v1/services', name)).ports.filter((one: { name: string }) =>
    one.name.endsWith('-vip'),
  )
const vip = { name: 'rocket-vip', port: 9874, targetPort: 'vip-rocket', protocol: 'TCP' }
const notes = (stage: Stage) => JSON.stringify(stage.status().conditions)

it.each([
  [{ type: 'internal' }, 'c-kafka-bootstrap', vip],
  [{ type: 'cluster-ip' }, undefined, vip],
  [
    { type: 'loadbalancer', advertisedHostTemplate: 'mq.test', bootstrap: { port: 443 } },
    undefined,
    { ...vip, port: 441 },
  ],
  [{ type: 'nodeport', bootstrap: { nodePort: 31_002 } }, undefined, { ...vip, nodePort: 31_000 }],
  [{ type: 'nodeport' }, undefined, { ...vip, nodePort: 29_999 }],
])('the Service of %j leads to the VIP port of the pods', async (listener, name, expected) => {
  const stage = await stageWith(listener)
  await stage.settle()
  expect(vipOf(stage, name)).toEqual([expected])
  const named = '{"name":"vip-rocket","containerPort":9874}'
  expect(portsOf(stage, 'v1/pods', 'c-nodes-0')).toContain(named)
  expect(notes(stage)).not.toContain('VIP')
})

it.each([
  [9094, 'another listener'],
  [8082, 'the metrics'],
])('a listener at %i leaves its VIP port to %s', async (port) => {
  const stage = await stageWith({ type: 'internal', port })
  await stage.settle()
  expect(vipOf(stage, 'c-kafka-bootstrap')).toEqual([])
  expect(portsOf(stage, 'v1/pods', 'c-nodes-0')).not.toContain('vip-')
  expect(notes(stage)).toContain('the listener rocket has no VIP port')
})

it('a listener works although another Service has the node port for its VIP channel', async () => {
  const stage = await stageWith({ type: 'nodeport', bootstrap: { nodePort: 31_002 } })
  const spec = { type: 'NodePort', ports: [{ port: 80, nodePort: 31_000 }] }
  const other = { apiVersion: 'v1', kind: 'Service', metadata: { name: 'other' }, spec }
  stage.server.store.create({ collection: 'v1/services', namespace: 'ns', name: 'other' }, other)
  await stage.settle()
  expect(stage.condition('Ready')?.status).toBe('True')
  expect(vipOf(stage)).toEqual([])
  expect(notes(stage)).toContain('choose its port and bootstrap.nodePort 2 above a free one')
})

it("the VIP port is open to the listener's peers, unless it is another listener's", async () => {
  const networkPolicyPeers = [{ podSelector: { matchLabels: { app: 'shop' } } }]
  const openToShop = async (port: number) => {
    const stage = await stageWith({ type: 'internal', port, networkPolicyPeers })
    await stage.settle()
    const rules = stage.server.store
      .list('networking.k8s.io/v1/networkpolicies')
      .flatMap((policy) => (policy['spec'] as { ingress: { ports: { port: number }[] }[] }).ingress)
    return rules
      .filter((rule) => JSON.stringify(rule).includes('shop'))
      .flatMap(({ ports }) => ports.map((one) => one.port))
  }
  expect([await openToShop(9876), await openToShop(9094)]).toEqual([[9876, 9874], [9094]])
})
