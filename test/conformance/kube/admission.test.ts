// The API server rejects, with a reason, KafkaCluster changes that would lose votes or records, and
// names that are invalid for the generated objects.

import { afterAll, beforeAll, expect, it } from 'vitest'
import { dropNamespace, kubectlApply, makeNamespace } from '../../support/kube/kube.ts'
import { helmInstall } from '../../support/kube/release.ts'

const namespace = 'admission'
const volumes = [{ id: 0, size: '1Gi' }]
const nodes = { name: 'nodes', roles: ['broker', 'controller'], replicas: 3, volumes }

const plain = { name: 'plain', port: 9092, type: 'internal' }
const outside = { name: 'out', port: 9094, type: 'loadbalancer', authentication: { type: 'none' } }

/** Applies a paused cluster, so that the operator creates nothing for it. */
const applyAs = (name: string, nodePools: object[], listeners: object[] = [plain]) => {
  const spec = { nodePools, listeners, paused: true }
  return kubectlApply(namespace, [
    { apiVersion: 'samsa.io/v1', kind: 'KafkaCluster', metadata: { name }, spec },
  ])
}
const apply = (...nodePools: object[]) => applyAs('c', nodePools)

beforeAll(async () => {
  await helmInstall()
  await makeNamespace(namespace)
  expect((await apply(nodes)).code).toBe(0)
})
afterAll(() => dropNamespace(namespace))

it('refuses to change the roles of a pool, even if a new pool takes over the old', async () => {
  const controllers = { ...nodes, name: 'controllers', roles: ['controller'] }
  const { code, text } = await apply({ ...nodes, roles: ['broker'] }, controllers)
  expect(code).not.toBe(0)
  expect(text).toContain('the roles of a pool cannot change')
  expect((await apply({ ...nodes, roles: ['controller', 'broker'] })).code).toBe(0)
})

it('admits an outside listener without a log-in only if it says so, or is open already', async () => {
  const silent = { ...outside, authentication: undefined }
  const secured = { ...outside, authentication: { type: 'scram-sha-512' } }
  const admits = async (listener: object) => {
    const { code, text } = await applyAs('open', [nodes], [listener])
    if (code !== 0) expect(text).toContain('authentication: { type: none }')
    return code === 0
  }
  const edits = [
    silent,
    { ...silent, type: 'internal' },
    silent,
    outside,
    silent,
    { ...silent, port: 9095 },
    secured,
    silent,
  ]
  const admitted = []
  for (const listener of edits) admitted.push(await admits(listener))
  expect(admitted).toEqual([false, true, false, true, true, true, true, false])
})

it('refuses to change the first volume of a pool, but accepts a volume after it', async () => {
  const more = { id: 1, size: '1Gi' }
  const { code, text } = await apply({ ...nodes, volumes: [more, ...volumes] })
  expect(code).not.toBe(0)
  expect(text).toContain('the first volume of a pool holds the metadata log')
  expect((await apply({ ...nodes, volumes: [...volumes, more] })).code).toBe(0)
})

it('refuses cluster and pool names that would make invalid service or pod names', async () => {
  for (const name of ['my.shop', '1shop']) {
    const { code, text } = await applyAs(name, [nodes])
    expect(code).not.toBe(0)
    expect(text).toContain('the name of a cluster is part of host names')
  }
  const long = { ...nodes, name: 'p'.repeat(25) }
  expect((await applyAs('p'.repeat(36), [long])).text).toContain('the names of pods')
  expect((await applyAs('p'.repeat(35), [long])).code).toBe(0)
  expect((await applyAs('s'.repeat(54), [nodes])).text).toContain('the names of services')
  expect((await applyAs('s'.repeat(53), [nodes])).code).toBe(0)
  expect((await applyAs('s'.repeat(53), [nodes], [plain, outside])).text).toContain('services')
})

it('refuses a console on a listener with mTLS authentication, or with an invalid URL', async () => {
  const closed = {
    ...plain,
    name: 'closed',
    port: 9093,
    tls: true,
    authentication: { type: 'tls' },
  }
  const withConsole = (listeners: object[], console: object) => {
    const spec = { nodePools: [nodes], listeners, console, paused: true }
    const metadata = { name: 'with-console' }
    return kubectlApply(namespace, [
      { apiVersion: 'samsa.io/v1', kind: 'KafkaCluster', metadata, spec },
    ])
  }
  const reason = 'the console needs a listener with authentication scram-sha-512'
  expect((await withConsole([closed], {})).text).toContain(reason)
  expect((await withConsole([plain, closed], { listener: 'closed' })).text).toContain(reason)
  expect((await withConsole([plain, closed], { listener: 'plain' })).code).toBe(0)
  expect((await withConsole([plain, closed], { url: 'console.example.com' })).code).not.toBe(0)
})
