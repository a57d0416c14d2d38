// Listeners of types ingress and tlsroute: their objects, addresses, certificates and conditions.

import { afterEach, beforeEach, expect, it } from 'vitest'
import { decoded } from '../../../../operator/pki/authority.ts'
import { readCertificate } from '../../../../operator/pki/read.ts'
import type { Json } from '../../../support/kube-api/field-sets.ts'
import { poolOf, Stage, specOf } from '../../../support/operator/stage.ts'

const ingresses = 'networking.k8s.io/v1/ingresses'
const tlsRoutes = 'gateway.networking.k8s.io/v1/tlsroutes'
const plain = { name: 'plain', port: 9092, type: 'internal' }
const out = {
  name: 'out',
  port: 9094,
  tls: true,
  bootstrap: { host: 'kafka.test' },
  hostTemplate: 'b{nodeId}.kafka.test',
}
const parentRefs = [{ name: 'shared', sectionName: 'kafka' }]
const byIngress = { ...out, type: 'ingress', class: 'nginx' }
const byGateway = { ...out, type: 'tlsroute', parentRefs }
const all = ['c-kafka-out-0', 'c-kafka-out-1', 'c-kafka-out-2', 'c-kafka-out-bootstrap']
let stage: Stage

beforeEach(async () => {
  stage = await Stage.open()
})

afterEach(async () => {
  expect(stage.failures).toEqual([])
  await stage.close()
})

const specWith = (listener: object, over = {}) => specOf({ listeners: [plain, listener], ...over })
const place = (collection: string, name: string) => ({ collection, namespace: 'ns', name })
const objectOf = (collection: string, name: string) =>
  stage.server.store.get(place(collection, name))

async function finding(): Promise<string> {
  await stage.pass()
  const { status, reason, message } = stage.condition('ListenersReady') ?? {}
  return `${status} ${reason}: ${message}`
}

function setStatus(collection: string, status: Json): void {
  for (const name of stage.names(collection)) {
    stage.server.store.mergePatch(place(collection, name), { status }, 'status')
  }
}

function respond(...conditions: Record<string, string | number>[]): void {
  const parentRef = { kind: 'Gateway', name: 'shared', namespace: 'ns', sectionName: 'kafka' }
  setStatus(tlsRoutes, { parents: [{ parentRef, conditions }] })
}

const accepted = { type: 'Accepted', status: 'True', observedGeneration: 1 }

it('an Ingress leads to each Service, and brokers advertise and certify its host', async () => {
  const annotations = { dns: 'b{nodeId}', pool: 'public' }
  stage.create(specWith({ ...byIngress, annotations, brokers: [{ nodeId: 2, host: 'two.test' }] }))
  expect(await finding()).toMatch(/^False RouteNotAccepted: Ingress .* no address.*and 1 more$/)
  expect(stage.names(ingresses)).toEqual(all)
  const backend = { service: { name: 'c-kafka-out-1', port: { number: 9094 } } }
  expect(objectOf(ingresses, 'c-kafka-out-1')).toMatchObject({
    metadata: { annotations: { 'nginx.ingress.kubernetes.io/ssl-passthrough': 'true', dns: 'b1' } },
    spec: {
      ingressClassName: 'nginx',
      rules: [{ host: 'b1.kafka.test', http: { paths: [{ backend }] } }],
    },
  })
  expect(objectOf('v1/services', 'c-kafka-out-1')['spec']).toMatchObject({ type: 'ClusterIP' })
  setStatus(ingresses, { loadBalancer: { ingress: [{ ip: '192.0.2.1' }] } })
  await stage.settle()
  expect(stage.status().listeners?.[1]).toEqual({
    name: 'out',
    bootstrap: 'kafka.test:443',
    addresses: ['b0.kafka.test:443', 'b1.kafka.test:443', 'two.test:443'],
  })
  expect(stage.properties('c-nodes-1')).toContain('OUT://b1.kafka.test:443')
  const secret = decoded(objectOf('v1/secrets', 'c-nodes-1-tls')['data'] as never)
  const hosts = readCertificate(secret['tls.crt'])?.hosts.filter((host) => host.endsWith('.test'))
  expect(hosts).toEqual(['b1.kafka.test', 'kafka.test'])
  expect(stage.events('PodReplaced')).toEqual([])
})

it('a TLSRoute counts only if its Gateway has accepted what it says now', async () => {
  const spec = specWith({ ...byGateway, advertisedPortTemplate: '9443' })
  stage.create(spec)
  expect(await finding()).toContain('has no answer from Gateway shared')
  expect(objectOf(tlsRoutes, 'c-kafka-out-bootstrap')['spec']).toEqual({
    parentRefs,
    hostnames: ['kafka.test'],
    rules: [{ backendRefs: [{ name: 'c-kafka-out-bootstrap', port: 9094 }] }],
  })
  respond({ ...accepted, status: 'False', reason: 'NoMatchingParent', message: 'no listener' })
  expect(await finding()).toContain(
    'not accepted by Gateway shared (NoMatchingParent: no listener)',
  )
  respond(accepted, { type: 'ResolvedRefs', status: 'False', reason: 'BackendNotFound' })
  expect(await finding()).toContain('BackendNotFound')
  respond(accepted)
  await stage.settle()
  expect(stage.status().listeners?.[1]?.bootstrap).toBe('kafka.test:9443')
  stage.change(specWith({ ...byGateway, hostTemplate: 'n{nodeId}.kafka.test' }))
  expect(await finding()).toContain('c-kafka-out-0 has no answer')
})

it.each([
  [404, /^False GatewayApiMissing: [^;]*Gateway API 1.5 or later$/],
  [403, /^False Refused: .*tlsRoutes=true/],
])('status %i for TLSRoutes is explained, and stops nothing else', async (status, text) => {
  stage.server.fault = ({ path }) => (path.includes('/tlsroutes') ? { status } : undefined)
  stage.create(specWith(byGateway))
  await stage.passes(2)
  expect(await finding()).toMatch(text)
  expect(stage.names('v1/pods')).toHaveLength(3)
  stage.change(specOf())
  expect(await finding()).toMatch(/^True/)
})

it('routes go with their broker, type and listener; then none is asked for', async () => {
  const pools = (brokers: number) => ({
    nodePools: [poolOf(3), poolOf(brokers, { name: 'more', roles: ['broker'] })],
  })
  stage.create(specWith(byGateway, pools(1)))
  await stage.pass()
  expect(stage.names(tlsRoutes)).toHaveLength(5)
  respond(accepted)
  await stage.settle()
  stage.change(specWith(byGateway, pools(0)))
  await stage.settle()
  await stage.pass()
  expect(stage.names(tlsRoutes)).toEqual(all)
  stage.change(specWith(byIngress))
  await stage.pass()
  expect([stage.names(tlsRoutes), stage.names(ingresses)]).toEqual([[], all])
  stage.change(specOf())
  stage.server.fault = ({ method, path }) =>
    method === 'DELETE' && path.includes('/ingresses') ? { status: 503 } : undefined
  await stage.pass()
  expect(stage.failures.splice(0)).toHaveLength(1)
  stage.server.fault = () => undefined
  await stage.pass()
  expect(stage.names(ingresses)).toEqual([])
  stage.server.requests.length = 0
  await stage.pass()
  expect(stage.server.requests.filter((one) => /ingresses|tlsroutes/.test(one))).toEqual([])
})

it("another's Ingress stays as it is, and another's Service gets none", async () => {
  const { store } = stage.server
  const foreign = store.create(place(ingresses, 'c-kafka-out-0'), { kind: 'Ingress', metadata: {} })
  store.create(place('v1/services', 'c-kafka-out-1'), { kind: 'Service', metadata: {} })
  stage.create(specWith(byIngress))
  expect(await finding()).toContain('NameTaken: Service c-kafka-out-1')
  expect(stage.names(ingresses)).not.toContain('c-kafka-out-1')
  store.delete(place('v1/services', 'c-kafka-out-1'))
  setStatus(ingresses, { loadBalancer: { ingress: [{ ip: '192.0.2.1' }] } })
  expect(await finding()).toContain('NameTaken: Ingress c-kafka-out-0')
  stage.change(specOf())
  await stage.pass()
  expect(stage.list(ingresses).map(({ metadata }) => metadata.uid)).toEqual([foreign.metadata.uid])
  expect(stage.list(ingresses)[0]?.['spec']).toBeUndefined()
})

it('a broker without a host of its own is named', async () => {
  const brokers = [0, 1].map((nodeId) => ({ nodeId, host: 'same.test' }))
  stage.create(specWith({ ...byIngress, hostTemplate: undefined, brokers }))
  const text = await finding()
  expect(text).toContain('InvalidHost: c-kafka-out-0 and c-kafka-out-1 both have host same.test')
  expect(text).toContain('c-kafka-out-2 has no host: set hostTemplate of listener out')
  expect(stage.names('v1/pods')).toEqual([])
})
