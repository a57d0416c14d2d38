// Pods: zones, external addresses, releases and the order of steps.

import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { ApiError } from '../../../support/kube-api/store.ts'
import { poolOf, Stage, specOf } from '../../../support/operator/stage.ts'

let stage: Stage

beforeEach(async () => {
  stage = await Stage.open()
})

afterEach(async () => {
  expect(stage.failures).toEqual([])
  await stage.close()
})

const needsRestart = { config: { 'socket.listen.backlog.size': 99 } }
const place = (collection: string, name: string) => ({ collection, namespace: 'ns', name })
const podPlace = (id: number) => place('v1/pods', `c-nodes-${id}`)

function propertiesOf(id: number): string {
  const secret = stage.server.store.get(place('v1/secrets', `c-nodes-${id}`))
  const { data } = secret as unknown as { data: Record<string, string> }
  return Buffer.from(data['server.properties'] ?? '', 'base64').toString()
}

describe('nodes of a pool with zones', () => {
  const zoned = (replicas: number, zones: string[]) =>
    specOf({ nodePools: [poolOf(replicas, { zones })] })

  it('are spread over the zones, pinned to them, and not moved by a scale-up', async () => {
    stage.create(zoned(3, ['a', 'b', 'c']))
    await stage.settle()
    const zones = () => stage.status().nodes?.map(({ zone }) => zone)
    expect(zones()).toEqual(['a', 'b', 'c'])
    expect(propertiesOf(1)).toContain('broker.rack=b\n')
    expect(JSON.stringify(stage.server.store.get(podPlace(1)))).toContain(
      '{"key":"topology.kubernetes.io/zone","operator":"In","values":["b"]}',
    )
    const before = stage.podUids()
    stage.change(zoned(5, ['a', 'b', 'c', 'd']))
    await stage.settle()
    expect(zones()).toEqual(['a', 'b', 'c', 'd', 'a'])
    expect(stage.podUids()).toEqual(expect.arrayContaining(before))
  })
})

describe('a listener of type nodeport', () => {
  const listeners = [
    { name: 'plain', port: 9092, type: 'internal' },
    { name: 'out', port: 9094, type: 'nodeport' },
  ]

  function giveNodePorts(): void {
    for (const [index, { metadata }] of stage.list('v1/services').entries()) {
      if (!metadata.name.startsWith('c-kafka-out')) continue
      const ports = [{ port: 9094, nodePort: 30_000 + index }]
      stage.server.store.mergePatch(place('v1/services', metadata.name), { spec: { ports } })
    }
  }

  it('gets its ports before any pod is created, so no pod is created twice', async () => {
    stage.create(specOf({ listeners }))
    await stage.pass()
    expect(stage.names('v1/pods')).toEqual([])
    expect(stage.condition('PodsReady')).toMatchObject({ reason: 'WaitingForAddresses' })
    giveNodePorts()
    await stage.settle()
    expect(stage.kubelet.started).toHaveLength(3)
    const text = JSON.stringify(stage.server.store.get(podPlace(0)))
    expect(text).toMatch(/advertised.listeners=PLAIN:[^,]*:9092,OUT:\/\/\$\(HOST_IP\):3000\d/)
    expect(text).toContain('status.hostIP')
    const out = stage.status().listeners?.find(({ name }) => name === 'out')
    expect(out?.addresses?.[0]).toMatch(/^10\.0\.0\.1:3000\d$/)
    expect(out?.bootstrap).toMatch(/^10\.0\.0\.1:3000\d$/)
    const plain = stage.status().listeners?.find(({ name }) => name === 'plain')
    expect(plain?.bootstrap).toBe('c-kafka-bootstrap.ns.svc:9092')
    expect(plain?.addresses).toHaveLength(3)
  })

  it('gets the port of an added broker before its pod is created', async () => {
    stage.create(specOf({ listeners }))
    await stage.pass()
    giveNodePorts()
    await stage.settle()
    stage.change(specOf({ listeners, nodePools: [poolOf(4)] }))
    await stage.pass()
    await stage.pass()
    expect(stage.names('v1/pods')).toHaveLength(3)
    giveNodePorts()
    await stage.settle()
    expect(stage.kubelet.started).toHaveLength(4)
  })
})

describe('a listener of type loadbalancer that never has an address', () => {
  it('restarts no pod, and does not block recreating deleted pods', async () => {
    stage.create()
    await stage.settle()
    const before = stage.podUids()
    const listeners = [
      { name: 'plain', port: 9092, type: 'internal' },
      { name: 'out', port: 9094, type: 'loadbalancer' },
    ]
    stage.change(specOf({ listeners }))
    for (let count = 0; count < 3; count++) await stage.pass()
    expect(stage.podUids()).toEqual(before)
    stage.server.store.delete(podPlace(1))
    for (let count = 0; count < 3; count++) await stage.pass()
    expect(stage.names('v1/pods')).toHaveLength(3)
    for (const id of [0, 1, 2]) stage.server.store.delete(podPlace(id))
    await stage.pass()
    expect(stage.names('v1/pods')).toHaveLength(3)
  })
})

describe('a listener with tls and authentication', () => {
  const secure = {
    name: 'secure',
    port: 9093,
    type: 'internal',
    tls: true,
    authentication: { type: 'scram-sha-512' },
  }

  it('uses the certificate of the node', async () => {
    const listeners = [{ name: 'plain', port: 9092, type: 'internal' }, secure]
    stage.create(specOf({ listeners }))
    await stage.settle()
    expect(propertiesOf(0)).toContain('SECURE:SASL_SSL')
    const location = '/etc/samsa-certificates/node.pem'
    expect(propertiesOf(0)).toContain(`listener.name.secure.ssl.keystore.location=${location}`)
    expect(JSON.stringify(stage.list('v1/pods'))).toContain('node.pem')
    const secrets = stage
      .list('v1/secrets')
      .filter(({ metadata }) => metadata.name.endsWith('-tls'))
    for (const { data } of secrets) {
      const pem = Buffer.from((data as Record<string, string>)['node.pem'] ?? '', 'base64')
      expect(pem.toString()).toMatch(/PRIVATE KEY-----[^]*BEGIN CERTIFICATE-----/)
    }
  })

  it('may be the only listener: the operator has its own, with mutual TLS', async () => {
    stage.create(specOf({ listeners: [secure] }))
    await stage.settle()
    const [, asked] = /SAMSA_OPERATOR:(\w+)/.exec(propertiesOf(0)) ?? []
    expect(asked).toBe('SSL')
    expect(propertiesOf(0)).toContain('listener.name.samsa_operator.ssl.client.auth=required')
  })
})

describe('the version in the spec', () => {
  it('is the image tag of the pods', async () => {
    stage.create(specOf({ version: '1.2.3' }))
    await stage.settle()
    expect(JSON.stringify(stage.list('v1/pods')[0])).toContain('"registry:5000/samsa:1.2.3"')
    expect(stage.status().version).toBe('1.2.3')
  })
})

describe('an image from a private registry', () => {
  it('uses the pull policy and pull Secrets configured for the operator', async () => {
    stage.create()
    await stage.settle()
    const podOf = () => JSON.stringify(stage.server.store.get(podPlace(0)))
    expect(podOf()).toContain('"imagePullPolicy":"IfNotPresent"')
    expect(podOf()).not.toContain('imagePullSecrets')
    stage.image = { ...stage.image, pullPolicy: 'Always', pullSecrets: ['mine', 'other'] }
    await stage.pass()
    await stage.settle()
    expect(podOf()).toContain('"imagePullPolicy":"Always"')
    expect(podOf()).toContain('"imagePullSecrets":[{"name":"mine"},{"name":"other"}]')
  })

  it("also gets the ServiceAccount's pull Secrets, which Kubernetes would omit", async () => {
    stage.create()
    await stage.settle()
    const secrets = (name: string) => ({ imagePullSecrets: [{ name }] })
    stage.server.store.mergePatch(place('v1/serviceaccounts', 'c-kafka'), secrets('given'))
    stage.image = { ...stage.image, pullSecrets: ['mine'] }
    await stage.pass()
    await stage.settle()
    const text = JSON.stringify(stage.server.store.get(podPlace(0)))
    expect(text).toContain('"imagePullSecrets":[{"name":"mine"},{"name":"given"}]')
    const before = stage.podUids()
    stage.server.store.mergePatch(place('v1/serviceaccounts', 'c-kafka'), secrets('renewed'))
    await stage.pass()
    expect(stage.podUids()).toEqual(before)
  })
})

describe.each([1, 2])('a rolling restart (%i brokers in each pod)', (brokersPerPod) => {
  beforeEach(() => {
    stage.brokersPerPod = brokersPerPod
  })

  it('restarts no caught-up voter while another is behind', async () => {
    stage.create()
    await stage.settle()
    const before = stage.podUids()
    stage.cluster.lagging.add(2)
    stage.change(specOf(needsRestart))
    for (let count = 0; count < 6; count++) await stage.pass()
    expect(stage.podUids()).toEqual(before)
    expect(stage.status().rollout?.blockedBy?.[0]).toContain('only 1 of the other voters')
    expect(stage.events('RollWaits')).not.toEqual([])
    stage.cluster.lagging.clear()
    await stage.settle()
    expect(stage.podUids().filter((uid) => before.includes(uid))).toEqual([])
  })

  it('begins with an outdated controller that has not been ready for minutes', async () => {
    const nodePools = [
      poolOf(3, { roles: ['controller'] }),
      poolOf(1, { name: 'b', roles: ['broker'] }),
    ]
    stage.create(specOf({ nodePools }))
    await stage.settle()
    const before = stage.podUids()
    const lastTransitionTime = new Date(stage.nowMs).toISOString()
    const conditions = [{ type: 'Ready', status: 'False', lastTransitionTime }]
    stage.server.store.mergePatch(podPlace(1), { status: { conditions } }, 'status')
    stage.change(specOf({ nodePools, ...needsRestart }))
    await stage.pass()
    expect(stage.podUids()).toEqual(before)
    stage.nowMs += 301_000
    await stage.settle()
    expect(stage.kubelet.started.slice(4, 6)).toEqual(['c-nodes-1', 'c-b-3'])
  })

  it('restarts no pod whose replica a partition needs', async () => {
    const topics = [{ name: 't', partitions: 1, replicas: 3 }]
    stage.create(specOf({ topics }))
    await stage.settle()
    const before = stage.podUids()
    const topic = stage.cluster.topics.get('t')
    if (topic !== undefined) topic.isr = () => stage.lastOf(0, 1)
    stage.change(specOf({ topics, ...needsRestart }))
    await stage.passes(3)
    expect(stage.podUids()).toEqual(before)
    expect(stage.status().rollout?.blockedBy?.[0]).toContain('t-0: 1 in-sync replicas')
  })

  it('is not blocked by a topic with a single replica', async () => {
    stage.create(specOf({ topics: [{ name: 'one', partitions: 1, replicas: 1 }] }))
    await stage.settle()
    const before = stage.podUids()
    stage.change(specOf(needsRestart))
    await stage.settle()
    expect(stage.podUids().filter((uid) => before.includes(uid))).toEqual([])
  })

  it('waits for its window', async () => {
    const windows = [{ schedule: '0 3 * * *', durationMinutes: 60 }]
    const policy = { updatePolicy: { type: 'Window', windows } }
    stage.nowMs = Date.parse('2026-11-21T12:00:00Z')
    stage.create(specOf(policy))
    await stage.settle()
    const before = stage.podUids()
    stage.change(specOf({ ...policy, ...needsRestart }))
    await stage.pass()
    await stage.pass()
    expect(stage.podUids()).toEqual(before)
    expect(stage.status().rollout?.blockedBy).toEqual(['waiting for a window'])
    stage.nowMs = Date.parse('2026-11-22T03:10:00Z')
    await stage.settle()
    expect(stage.podUids().filter((uid) => before.includes(uid))).toEqual([])
  })

  it('requeues no sooner than usual while it awaits a window or an approval', async () => {
    const windows = [{ schedule: '0 3 * * 0', durationMinutes: 60 }]
    const policy = { updatePolicy: { type: 'Window', windows } }
    // A Friday, and the evening before the window.
    stage.nowMs = Date.parse('2026-11-20T12:00:00Z')
    stage.create(specOf(policy))
    await stage.settle()
    const settledMs = await stage.pass()
    stage.change(specOf({ ...policy, ...needsRestart }))
    await stage.pass()
    expect(await stage.pass()).toBe(settledMs)
    stage.nowMs = Date.parse('2026-11-22T02:59:30Z')
    expect(await stage.pass()).toBe(30_000)
    stage.change(specOf({ updatePolicy: { type: 'OnApproval' }, ...needsRestart }))
    await stage.pass()
    expect(await stage.pass()).toBe(settledMs)
    expect(stage.status().rollout?.awaitingApproval).toBe(true)
  })

  it('is blocked by an invalid window schedule, but missing pods are recreated', async () => {
    const policyOf = (schedule: string) => ({
      updatePolicy: { type: 'Window', windows: [{ schedule, durationMinutes: 60 }] },
    })
    stage.create(specOf(policyOf('0 3 * * 0')))
    await stage.settle()
    const before = stage.podUids()
    stage.change(specOf({ ...policyOf('0 3 * * SON'), ...needsRestart }))
    stage.server.store.delete(podPlace(1))
    for (let count = 0; count < 3; count++) await stage.pass()
    expect(stage.podUids().filter((uid) => before.includes(uid))).toHaveLength(2)
    expect(stage.names('v1/pods')).toHaveLength(3)
    expect(stage.status().rollout?.blockedBy?.[0]).toContain("'SON' in '0 3 * * SON'")
  })

  it('is triggered by an annotation on the cluster or on one pod', async () => {
    stage.create()
    await stage.settle()
    const before = stage.podUids()
    const annotations = { 'samsa.io/restart-at': 'now' }
    stage.server.store.mergePatch(podPlace(1), { metadata: { annotations } })
    await stage.settle()
    expect(stage.podUids().filter((uid) => before.includes(uid))).toHaveLength(2)
    stage.annotate(annotations)
    await stage.settle()
    expect(stage.podUids().filter((uid) => before.includes(uid))).toEqual([])
  })
})

describe.each([1, 2])('a pod on a node that died (%i brokers in each pod)', (brokersPerPod) => {
  beforeEach(() => {
    stage.brokersPerPod = brokersPerPod
  })

  const dying = (id: number) => {
    const finalizers = ['test/kubelet']
    stage.server.store.mergePatch(podPlace(id), { metadata: { finalizers } })
    stage.server.store.delete(podPlace(id))
    const gone = { conditions: [{ type: 'Ready', status: 'False' }] }
    stage.server.store.mergePatch(podPlace(id), { status: gone }, 'status')
  }
  const deletions = () => stage.server.requests.filter((one) => one.startsWith('DELETE')).length

  it('is force-deleted once the timeout has passed and its broker is down', async () => {
    stage.create()
    await stage.settle()
    dying(1)
    const before = deletions()
    await stage.pass()
    expect(deletions()).toBe(before)
    stage.nowMs = Date.now() + 301_000
    await stage.pass()
    expect(deletions()).toBe(before + 1)
    expect(stage.events('PodLost')[0]).toContain('c-nodes-1')
  })

  it('is not force-deleted while the cluster hears from one of its brokers', async () => {
    stage.create()
    await stage.settle()
    dying(1)
    for (const id of stage.lastOf(1)) stage.cluster.serving.add(id)
    stage.nowMs = Date.now() + 301_000
    await stage.pass()
    expect(stage.events('PodLost')).toEqual([])
  })

  it('is not force-deleted if its version may predate leases', async () => {
    const containers = [{ name: 'samsa', image: 'mirror/samsa:own' }]
    stage.create(
      specOf({ nodePools: [poolOf(3, { template: { pod: { spec: { containers } } } })] }),
    )
    await stage.settle()
    dying(1)
    stage.nowMs = Date.now() + 301_000
    const before = deletions()
    await stage.pass()
    expect(deletions()).toBe(before)
    expect(stage.events('PodLost')[0]).toContain('may still write to its volumes')
  })

  it('is not force-deleted if lostNodeTimeoutSeconds is 0', async () => {
    stage.create(specOf({ lostNodeTimeoutSeconds: 0 }))
    await stage.settle()
    dying(1)
    stage.nowMs += 3_000_000
    const before = deletions()
    await stage.pass()
    expect(deletions()).toBe(before)
  })
})

describe.each([1, 2])('an evicted pod (%i brokers in each pod)', (brokersPerPod) => {
  beforeEach(() => {
    stage.brokersPerPod = brokersPerPod
  })

  const evict = (id: number) => {
    const conditions = [{ type: 'Ready', status: 'False' }]
    const status = { phase: 'Failed', reason: 'Evicted', conditions }
    stage.server.store.mergePatch(podPlace(id), { status }, 'status')
  }

  it('is recreated after a delay, even if restarts need approval', async () => {
    stage.create(specOf({ updatePolicy: { type: 'OnApproval' } }))
    await stage.settle()
    const before = stage.podUids()
    evict(1)
    // The pod is not replaced at once: the Kubernetes node that evicted it would refuse the next
    // one too.
    await stage.pass()
    expect(stage.podUids()).toEqual(before)
    stage.nowMs += 60_000
    await stage.pass()
    expect(stage.condition('PodsReady')?.message).toBe('c-nodes-1 is terminating: Evicted')
    await stage.settle()
    expect(stage.podUids().filter((uid) => before.includes(uid))).toHaveLength(2)
    expect(stage.events('PodEnded')).toEqual(['c-nodes-1 has ended: Evicted'])
  })
})

describe('a pod that the API server refuses', () => {
  it('is reported, and does not block creating other pods', async () => {
    stage.create()
    await stage.settle()
    const { store } = stage.server
    const create = store.create.bind(store)
    store.create = (where, body) => {
      if (where.name !== 'c-nodes-0') return create(where, body)
      throw new ApiError(403, 'Forbidden', 'exceeded quota: pods')
    }
    for (const id of [0, 1]) store.delete(podPlace(id))
    await stage.pass()
    expect(stage.names('v1/pods')).toEqual(['c-nodes-1', 'c-nodes-2'])
    const message = 'Pod c-nodes-0 is refused: exceeded quota: pods'
    expect(stage.condition('PodsReady')).toMatchObject({ reason: 'Refused', message })
    store.create = create
    await stage.settle()
  })
})

describe('an object that is deleted externally', () => {
  it('is recreated without restarting any pod', async () => {
    stage.create()
    await stage.settle()
    const before = stage.podUids()
    const made: [string, string][] = [
      ['v1/services', 'c-kafka-bootstrap'],
      ['v1/secrets', 'c-nodes-0'],
      ['v1/serviceaccounts', 'c-kafka'],
      ['policy/v1/poddisruptionbudgets', 'c-kafka'],
      ['networking.k8s.io/v1/networkpolicies', 'c-kafka'],
    ]
    for (const [collection, name] of made) stage.server.store.delete(place(collection, name))
    await stage.settle()
    for (const [collection, name] of made) {
      expect(stage.server.store.get(place(collection, name)).kind).toBeTruthy()
    }
    expect(stage.podUids()).toEqual(before)
  })
})
