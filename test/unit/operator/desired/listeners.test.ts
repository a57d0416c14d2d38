// External listeners: the names requested from external DNS, and the status of large clusters.

import { expect, it } from 'vitest'
import {
  type Exposed,
  exposedAddresses,
  hostPlaceholder,
} from '../../../../operator/desired/addresses.ts'
import { consoleListener } from '../../../../operator/desired/console.ts'
import { listenerStatuses } from '../../../../operator/desired/listener-status.ts'
import { type ClusterNode, hostOf } from '../../../../operator/desired/names.ts'
import { services } from '../../../../operator/desired/network.ts'
import { routes } from '../../../../operator/desired/routes.ts'
import { serverProperties } from '../../../../operator/desired/server-properties.ts'
import type { KubeObject } from '../../../../operator/kube/objects.ts'
import { type KafkaCluster, kafkaCluster } from '../../../../operator/resources/kafka-cluster.ts'
import { follows } from '../../../fuzz/generate/resource.ts'
import { loadBrokerConfig } from '../../../support/broker-config.ts'
import { withDefaults } from '../../../support/operator/defaults.ts'
import { poolOf, specOf } from '../../../support/operator/stage.ts'

const dns = 'external-dns.alpha.kubernetes.io/hostname'

function clusterWith(listener: object, brokers: number) {
  const spec = specOf({ listeners: [{ name: 'out', port: 9094, ...listener }] })
  const metadata = { name: 'c', namespace: 'ns', uid: 'uid' }
  const cluster = {
    apiVersion: 'samsa.io/v1',
    kind: 'KafkaCluster',
    metadata,
    spec: withDefaults(kafkaCluster.spec, spec),
  } as unknown as KafkaCluster
  const pool = poolOf(brokers) as unknown as ClusterNode['pool']
  const nodes = Array.from({ length: brokers }, (_, id) => ({
    id,
    pool,
    zone: null,
    brokerCount: 1,
    brokerIds: [id],
  }))
  return { cluster, nodes }
}

it('each broker Service and the bootstrap Service get their own DNS annotation', () => {
  const annotations = { [dns]: 'b{nodeId}.example.org', pool: 'public' }
  const bootstrap = { annotations: { [dns]: 'kafka.example.org' } }
  const told = (listener: object) => {
    const { cluster, nodes } = clusterWith({ type: 'loadbalancer', ...listener }, 2)
    const made = services(
      { cluster, reached: nodes, pods: new Map(), services: new Map() },
      nodes,
      new Map(),
    )
    return Object.fromEntries(made.map(({ metadata }) => [metadata.name, metadata.annotations]))
  }
  expect(told({ annotations, bootstrap })).toMatchObject({
    'c-out-bootstrap': { [dns]: 'kafka.example.org', pool: 'public' },
    'c-out-0': { [dns]: 'b0.example.org', pool: 'public' },
    'c-out-1': { [dns]: 'b1.example.org', pool: 'public' },
  })
  expect(told({ annotations })['c-out-bootstrap']).toEqual({ pool: 'public' })
})

it("IPv6 addresses are bracketed, and Services get their listener's IP families", () => {
  const families = { ipFamilyPolicy: 'PreferDualStack', ipFamilies: ['IPv6', 'IPv4'] }
  const { cluster, nodes } = clusterWith({ type: 'loadbalancer', ...families }, 1)
  const made = services(
    { cluster, reached: nodes, pods: new Map(), services: new Map() },
    nodes,
    new Map(),
  ) as (KubeObject & { spec: object })[]
  const outside = made.filter(({ metadata }) => metadata.name.startsWith('c-out-'))
  expect(outside).toHaveLength(2)
  for (const { spec } of outside) expect(spec).toMatchObject(families)
  const balanced = outside.map((one) => {
    const status = { loadBalancer: { ingress: [{ ip: 'fd00::1' }] } }
    return [one.metadata.name, { ...one, status }] as const
  })
  const exposed: Exposed = new Map([['out', new Map([[0, { host: 'fd00::2', port: 9094 }]])]])
  const [listener] = listenerStatuses(cluster, nodes, new Map(balanced), exposed, () => null)
  expect(listener).toMatchObject({ bootstrap: '[fd00::1]:9094', addresses: ['[fd00::2]:9094'] })
})

it('the status of a large cluster behind node ports fits its schema', () => {
  for (const count of [3, 60, 500]) {
    const { cluster, nodes } = clusterWith({ type: 'nodeport' }, count)
    const addresses = nodes.map(
      ({ id }) => [id, { host: hostPlaceholder, port: 30_000 + id }] as const,
    )
    const exposed: Exposed = new Map([['out', new Map(addresses)]])
    const service = {
      apiVersion: 'v1',
      kind: 'Service',
      metadata: { name: 'c-out-bootstrap' },
      spec: { ports: [{ port: 9094, nodePort: 32_000 }] },
    }
    const found = new Map([['c-out-bootstrap', service]])
    const machineOf = (id: number) => `192.168.${100 + (id >> 7)}.${100 + (id & 127)}`
    const listeners = listenerStatuses(cluster, nodes, found, exposed, machineOf)
    expect(follows(kafkaCluster.status, { listeners })).toBe(true)
    expect(listeners[0]?.addresses).toHaveLength(count)
    const bootstrap = listeners[0]?.bootstrap?.split(',') ?? []
    expect(bootstrap.length).toBeGreaterThanOrEqual(Math.min(count, 40))
    for (const one of bootstrap) expect(one).toMatch(/^[\d.]+:32000$/)
  }
})

it.each([
  ['nodeport', '10.0.0.0:30001,10.0.0.1:30001'],
  ['cluster-ip', 'c-out-bootstrap.ns.svc:9094'],
  ['ingress', 'jobs.test:443'],
])('AMQP behind %s has one Service, and is not advertised', (type, address) => {
  const bootstrap = type === 'nodeport' ? { nodePort: 30_001 } : { host: 'jobs.test' }
  const { cluster, nodes } = clusterWith({ type, protocol: 'amqp', bootstrap }, 2)
  const made = new Map(
    services(
      { cluster, reached: nodes, pods: new Map(), services: new Map() },
      nodes,
      new Map(),
    ).map((one) => [one.metadata.name, one]),
  )
  expect([...made.keys()].filter((name) => name.includes('-out-'))).toEqual(['c-out-bootstrap'])
  expect(routes(cluster, nodes).problems).toEqual([])
  expect(consoleListener(cluster)).toBeNull()
  const exposed = exposedAddresses(cluster, nodes, made, new Map())
  const [status] = listenerStatuses(cluster, nodes, made, exposed, (id) => `10.0.0.${id}`)
  expect(status?.bootstrap).toBe(address)
  const facts = { cluster, controllers: nodes, clusterId: null, exposed: new Map() }
  for (const node of nodes) {
    const { text } = serverProperties({ ...facts, node, isDynamic: () => false })
    expect(text).toContain('samsa.listener.protocol.map=OUT:amqp\n')
    expect(text).not.toMatch(/^advertised.listeners=.*OUT:/m)
  }
})

it("RocketMQ's clients get a shared node port at each machine, as a list of name servers", () => {
  const listener = { type: 'nodeport', protocol: 'rocketmq', bootstrap: { nodePort: 30_001 } }
  const { cluster, nodes } = clusterWith(listener, 2)
  const made = new Map(
    services(
      { cluster, reached: nodes, pods: new Map(), services: new Map() },
      nodes,
      new Map(),
    ).map((one) => [one.metadata.name, one]),
  )
  const exposed = exposedAddresses(cluster, nodes, made, new Map())
  const [status] = listenerStatuses(cluster, nodes, made, exposed, (id) => `10.0.0.${id}`)
  expect(status?.bootstrap).toBe('10.0.0.0:30001;10.0.0.1:30001')
  const facts = { cluster, controllers: nodes, clusterId: null, isDynamic: () => false }
  for (const node of nodes) {
    const { overrides } = serverProperties({
      ...facts,
      node,
      exposed,
    })
    expect(overrides).toEqual([expect.stringContaining(`=OUT://${hostPlaceholder}:30001,`)])
  }
})

it.each([
  ['grpc', 'internal', 'c-bootstrap', true],
  ['grpc', 'loadbalancer', 'c-out-bootstrap', false],
  ['grpc', 'nodeport', 'c-out-bootstrap', false],
  ['rest', 'internal', 'c-bootstrap', false],
])('%s of type %s has the Service %s; its pods are advertised: %s', (protocol, type, name, is) => {
  const { cluster, nodes } = clusterWith({ type, protocol }, 2)
  const names = services(
    { cluster, reached: nodes, pods: new Map(), services: new Map() },
    nodes,
    new Map(),
  ).map(({ metadata }) => metadata.name)
  expect(names).toEqual(['c-nodes', 'c-operator', name])
  const facts = { cluster, controllers: nodes, clusterId: null, exposed: new Map() }
  for (const node of nodes) {
    const { text } = serverProperties({ ...facts, node, isDynamic: () => false })
    const { config } = loadBrokerConfig({ text })
    expect(config.listenerProtocols.get('OUT')).toBe(protocol)
    const own = { host: hostOf(cluster, node), port: 9094 }
    expect(config.advertisedOtherListeners).toMatchObject(is ? [own] : [])
  }
})

it('a listener with proxyProtocol trusts its balancers, and is not for the console', () => {
  const proxyProtocol = { trustedAddresses: ['10.0.4.0/24', 'fd00::7'] }
  const { cluster, nodes } = clusterWith({ type: 'loadbalancer', proxyProtocol }, 1)
  expect(consoleListener(cluster)).toBeNull()
  const facts = { cluster, controllers: nodes, clusterId: null, exposed: new Map() }
  const trusted = nodes.map((node) => {
    const { text } = serverProperties({ ...facts, node, isDynamic: () => false })
    return Object.fromEntries(loadBrokerConfig({ text }).config.proxyListeners)
  })
  const networks = [
    { address: '10.0.4.0', prefixBits: 24 },
    { address: 'fd00::7', prefixBits: 128 },
  ]
  expect(trusted).toEqual([{ OUT: networks }])
})
