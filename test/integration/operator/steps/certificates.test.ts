// The CAs and certificates of a cluster: creation, renewal and expiry.

import { once } from 'node:events'
import type { AddressInfo } from 'node:net'
import { connect, createServer, type SecureContextOptions } from 'node:tls'
import { makeAuthority } from '@samsa/proto/key-stores/issue'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { decoded, encoded } from '../../../../operator/pki/authority.ts'
import { isSignedBy, readCertificate, splitBundle } from '../../../../operator/pki/read.ts'
import type { KafkaCluster } from '../../../../operator/resources/kafka-cluster.ts'
import { ownCredentials } from '../../../../operator/run/admins.ts'
import { run } from '../../../support/conformance/processes.ts'
import type { Json } from '../../../support/kube-api/field-sets.ts'
import { giveOutNodePorts } from '../../../support/kube-api/node-ports.ts'
import { clusterPlace, poolOf, Stage, specOf } from '../../../support/operator/stage.ts'

const dayMs = 86_400_000
const minuteMs = 60_000
let stage: Stage

beforeEach(async () => {
  stage = await Stage.open()
})

afterEach(async () => {
  expect(stage.failures).toEqual([])
  await stage.close()
})

const place = (name: string) => ({ collection: 'v1/secrets', namespace: 'ns', name })
const dataOf = (name: string) => decoded(stage.server.store.get(place(name))['data'] as never)
const bundle = () => splitBundle(dataOf('c-cluster-ca-cert')['ca.crt'] ?? '')
const signing = () => dataOf('c-cluster-ca')['ca.crt']?.trim()

function isLeafSignedBy(pem: string | undefined): boolean {
  const leaf = readCertificate(dataOf('c-nodes-0-tls')['tls.crt'])
  const authority = readCertificate(pem)
  if (leaf === null || authority === null) throw new Error('unreadable')
  return isSignedBy(leaf, authority)
}

async function comeUp(over: object = {}): Promise<void> {
  stage.create(specOf(over))
  await stage.settle()
}

const yearly = { certificates: { cluster: { validityDays: 365 } } }
const ask = (action: string, value = 'true') =>
  stage.server.store.mergePatch(place('c-cluster-ca'), {
    metadata: { annotations: { [`samsa.io/force-${action}`]: value } },
  })

/** Whether a handshake with node 0 succeeds for a client that trusts only `ca`. */
async function isAcceptedBy(ca: SecureContextOptions['ca']): Promise<boolean> {
  const { 'tls.crt': cert, 'tls.key': key } = dataOf('c-nodes-0-tls')
  const server = createServer({ cert, key }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  const socket = connect({ host: '127.0.0.1', port, ca, servername: 'c-kafka-bootstrap.ns.svc' })
  const isAccepted = await once(socket, 'secureConnect').then(
    () => true,
    () => false,
  )
  socket.destroy()
  server.close()
  return isAccepted
}

describe('the certificates of a cluster', () => {
  it('are created at the start, for every node and its host names', async () => {
    await comeUp()
    expect(stage.condition('CertificatesReady')?.status).toBe('True')
    expect(stage.names('v1/secrets')).toEqual(
      expect.arrayContaining([
        'c-clients-ca',
        'c-clients-ca-cert',
        'c-cluster-ca',
        'c-nodes-2-tls',
      ]),
    )
    expect(isLeafSignedBy(signing())).toBe(true)
    const leaf = readCertificate(dataOf('c-nodes-1-tls')['tls.crt'])
    expect(leaf?.hosts).toContain('c-nodes-1.c-kafka-nodes.ns.svc')
    expect(leaf?.hosts).toContain('c-kafka-bootstrap.ns.svc')
    expect(leaf?.hosts).toContain('c-kafka-bootstrap.ns.svc.cluster.local')
    expect(Object.keys(dataOf('c-cluster-ca-cert'))).toEqual(['ca.crt', 'ca.p12', 'ca.password'])
    const pods = stage.podUids()
    stage.clusterDomain = 'example.org'
    await stage.settle()
    const renewed = readCertificate(dataOf('c-nodes-1-tls')['tls.crt'])
    expect(renewed?.hosts).toContain('c-kafka-bootstrap.ns.svc.example.org')
    expect(stage.podUids()).toEqual(pods)
  })

  it('include the bootstrap addresses on every broker', async () => {
    const listeners = [
      { name: 'ports', port: 9094, type: 'nodeport', tls: true },
      { name: 'lb', port: 9095, type: 'loadbalancer', tls: true },
    ]
    giveOutNodePorts(stage.server.store)
    stage.create(specOf({ listeners }))
    await stage.pass()
    const set = (collection: string, name: string, status: Json) =>
      stage.server.store.mergePatch({ ...place(name), collection }, { status }, 'status')
    for (const [index, of] of ['0', '1', '2', 'bootstrap'].entries()) {
      const loadBalancer = { ingress: [{ ip: `192.0.2.${index}` }] }
      set('v1/services', `c-kafka-lb-${of}`, { loadBalancer })
    }
    await stage.settle()
    set('v1/pods', 'c-nodes-1', { hostIP: '10.0.0.2' })
    await stage.pass()
    for (const id of [0, 1, 2]) {
      const { hosts = [] } = readCertificate(dataOf(`c-nodes-${id}-tls`)['tls.crt']) ?? {}
      const addresses = hosts.filter((host) => /^[0-9.]+$/.test(host))
      expect(addresses).toEqual(['10.0.0.1', '10.0.0.2', `192.0.2.${id}`, '192.0.2.3'])
    }
  })

  it('authenticate the operator with a CA of its own', async () => {
    await comeUp()
    const cluster = stage.server.store.get(clusterPlace) as unknown as KafkaCluster
    const { signal } = new AbortController()
    const { tls } = await ownCredentials(stage.client, cluster, stage.nowMs, signal)
    const own = readCertificate(String(tls?.cert))
    const authority = readCertificate(dataOf('c-operator-ca-cert')['ca.crt'])
    const node = readCertificate(dataOf('c-nodes-1-identity')['tls.crt'])
    const [trusted] = splitBundle(String(tls?.ca)).map((pem) => readCertificate(pem))
    if (!own || !authority || !node || !trusted) throw new Error('unreadable')
    expect(own.commonName).toBe('samsa:operator')
    expect([isSignedBy(own, authority), isSignedBy(node, trusted)]).toEqual([true, true])
    expect(isSignedBy(node, authority)).toBe(false)
    expect(node.hosts).toEqual([
      'samsa-node-1',
      'c-nodes-1.c-kafka-nodes.ns.svc',
      'c-kafka-operator.ns.svc',
    ])
  })

  it('stay valid for years for a client that has loaded the CA once', async () => {
    stage.nowMs -= 3 * 340 * dayMs
    await comeUp()
    const [pods, copy] = [stage.podUids(), dataOf('c-cluster-ca-cert')['ca.crt']]
    for (let year = 0; year < 3; year++) {
      stage.nowMs += 340 * dayMs
      await stage.pass()
    }
    expect(await isAcceptedBy(copy)).toBe(true)
    const leaf = readCertificate(dataOf('c-nodes-0-tls')['tls.crt'])
    expect(Math.round(((leaf?.untilMs ?? 0) - stage.nowMs) / dayMs)).toBe(365)
    expect(stage.podUids()).toEqual(pods)
  })

  it('keep the key of a CA that is renewed, so that its former copy works', async () => {
    stage.nowMs -= 340 * dayMs
    await comeUp(yearly)
    const [first, leaf] = [signing(), dataOf('c-nodes-0-tls')['tls.crt']]
    stage.nowMs += 340 * dayMs
    await stage.pass()
    expect(signing()).not.toBe(first)
    expect(bundle()).toEqual([signing()])
    expect(dataOf('c-nodes-0-tls')['tls.crt']).not.toBe(leaf)
    expect([await isAcceptedBy(first), await isAcceptedBy(signing())]).toEqual([true, true])
    expect(stage.events('AuthorityChanged')).toEqual([expect.stringContaining('again before')])
  })

  it('keep the name and the RSA key of a CA that another operator made', async () => {
    const request = 'req -x509 -newkey rsa:2048 -nodes -days 9 -subj /O=io.strimzi/CN=ca -keyout -'
    const text = (await run('openssl', request.split(' '))).stdout.toString()
    const [copy = ''] = splitBundle(text)
    await comeUp()
    const data = encoded({ 'ca.crt': copy, 'ca.key': text.replace(copy, '') })
    stage.server.store.mergePatch(place('c-cluster-ca'), { data })
    await stage.pass()
    expect(readCertificate(signing())?.untilMs).toBeGreaterThan(stage.nowMs + 365 * dayMs)
    expect([await isAcceptedBy(copy), await isAcceptedBy(signing())]).toEqual([true, true])
  })

  it('come from a new key only on request, and after an overlap of days', async () => {
    stage.nowMs -= 14 * dayMs
    await comeUp()
    const [pods, first] = [stage.podUids(), signing()]
    ask('replace')
    await stage.passes(2)
    const both = bundle()
    expect(both).toHaveLength(2)
    expect(stage.events('AuthorityChanged')).toEqual([expect.stringContaining('a new key')])
    const signsAt = new Date(stage.nowMs + 14 * dayMs).toISOString()
    expect(stage.condition('CertificatesReady')?.message).toContain(`signs from ${signsAt}`)
    stage.nowMs += 13 * dayMs
    await stage.pass()
    expect(await isAcceptedBy(first)).toBe(true)
    stage.nowMs += dayMs
    await stage.pass()
    expect([await isAcceptedBy(first), await isAcceptedBy(both)]).toEqual([false, true])
    expect(bundle()).toContain(first)
    stage.nowMs += 365 * dayMs
    await stage.pass()
    expect(bundle()).toEqual([signing()])
    expect(stage.podUids()).toEqual(pods)
  })

  it('are not reissued on every pass, whatever their CA and host names', async () => {
    const bootstrap = { alternativeNames: ['2001:db8::1', '*.example.org'] }
    await comeUp({
      certificates: { cluster: { validityDays: 3650, renewalDays: 90 } },
      listeners: [{ name: 'plain', port: 9092, type: 'internal', bootstrap }],
    })
    const made = () => ['c-nodes-0-tls', 'c-nodes-0-identity'].map((name) => dataOf(name))
    const first = made()
    await stage.pass()
    expect(made()).toEqual(first)
    // The last days of the node authority, which is valid for a year.
    stage.nowMs += 340 * dayMs
    await stage.pass()
    const second = made()
    await stage.pass()
    expect(made()).toEqual(second)
  })

  it('resume an interrupted replacement without creating another CA', async () => {
    await comeUp({ certificates: { cluster: { overlapDays: 0 } } })
    ask('replace')
    let writes = 0
    stage.server.fault = ({ method, path }) => {
      if (method !== 'PATCH' || !path.includes('/secrets/')) return undefined
      return ++writes > 1 ? { status: 500 } : undefined
    }
    await stage.pass()
    expect(stage.failures.splice(0)).not.toEqual([])
    const next = dataOf('c-cluster-ca')['next.crt']?.trim()
    expect(bundle()).not.toContain(next)
    stage.server.fault = () => undefined
    stage.nowMs += 10 * minuteMs
    await stage.pass()
    expect(bundle()).toContain(next)
    expect(signing()).not.toBe(next)
    stage.nowMs += 6 * minuteMs
    await stage.pass()
    expect(signing()).toBe(next)
  })

  it('wait for a maintenance window to renew, unless expiry is near', async () => {
    const windows = [{ schedule: '0 3 * * 0', durationMinutes: 60 }]
    stage.nowMs = Date.parse('2026-01-05T12:00:00Z')
    await comeUp({ certificates: { ...yearly.certificates, windows } })
    const first = signing()
    stage.nowMs += 340 * dayMs
    await stage.pass()
    expect(bundle()).toEqual([first])
    expect(stage.condition('CertificatesReady')?.message).toContain('waits for a window')
    stage.nowMs += 20 * dayMs
    await stage.pass()
    expect(signing()).not.toBe(first)
  })

  it('are created and renewed in time even if a window schedule is invalid', async () => {
    const windows = [{ schedule: '0 3 * * SON', durationMinutes: 60 }]
    stage.create(specOf({ certificates: { ...yearly.certificates, windows } }))
    await stage.pass()
    expect(stage.names('v1/secrets')).toContain('c-nodes-0-identity')
    expect(stage.condition('CertificatesReady')?.status).toBe('False')
    expect(stage.condition('CertificatesReady')?.message).toContain("'SON' in '0 3 * * SON'")
    const first = signing()
    stage.nowMs += 340 * dayMs
    await stage.pass()
    expect(signing()).toBe(first)
    stage.nowMs += 20 * dayMs
    await stage.pass()
    expect(signing()).not.toBe(first)
  })

  it('are renewed for a node that is to be removed and still holds replicas', async () => {
    const topics = [{ name: 't', partitions: 1, replicas: 1 }]
    await comeUp({ nodePools: [poolOf(5)], topics })
    stage.cluster.topics.get('t')?.replicas.splice(0, 1, [4])
    stage.change(specOf({ rebalance: { onScaleDown: false } }))
    stage.nowMs += 340 * dayMs
    await stage.pass()
    stage.nowMs += 6 * minuteMs
    await stage.pass()
    const leaf = readCertificate(dataOf('c-nodes-4-identity')['tls.crt'])
    expect(leaf?.untilMs).toBeGreaterThan(stage.nowMs + 300 * dayMs)
  })

  it('are reissued if they have expired or were deleted', async () => {
    await comeUp(yearly)
    const first = signing()
    stage.nowMs += 400 * dayMs
    await stage.pass()
    expect(signing()).not.toBe(first)
    expect(isLeafSignedBy(signing())).toBe(true)
    const second = signing()
    stage.server.store.delete(place('c-nodes-0-tls'))
    stage.server.store.delete(place('c-cluster-ca'))
    await stage.pass()
    expect(bundle()).toContain(second)
    expect(isLeafSignedBy(signing())).toBe(true)
    expect(stage.condition('CertificatesReady')?.status).toBe('True')
  })

  it('reuse a restored CA that is still valid, and leave an unlabelled one alone', async () => {
    const labels = {
      'app.kubernetes.io/name': 'samsa',
      'app.kubernetes.io/instance': 'c',
      'app.kubernetes.io/managed-by': 'samsa-operator',
      'samsa.io/cluster': 'c',
    }
    const restore = async (name: string, lastDays: number, metadata = {}) => {
      const validity = { fromMs: stage.nowMs - 90 * dayMs, untilMs: stage.nowMs + lastDays * dayMs }
      const { certificate, key } = await makeAuthority(name, validity)
      const data = {
        'ca.crt': Buffer.from(certificate).toString('base64'),
        'ca.key': Buffer.from(key).toString('base64'),
      }
      stage.server.store.create(place(name), { apiVersion: 'v1', kind: 'Secret', metadata, data })
      return certificate.trim()
    }
    const good = await restore('c-cluster-ca', 90, { labels })
    const over = await restore('c-nodes-ca', -1, { labels })
    const foreign = await restore('c-clients-ca', -1, {})
    stage.create(specOf({}))
    for (let count = 0; count < 3; count++) await stage.pass()
    expect(signing()).toBe(good)
    expect(isLeafSignedBy(good)).toBe(true)
    expect(dataOf('c-nodes-ca')['ca.crt']?.trim()).not.toBe(over)
    expect(dataOf('c-clients-ca')['ca.crt']?.trim()).toBe(foreign)
    const { ownerReferences } = stage.server.store.get(place('c-cluster-ca')).metadata
    expect(ownerReferences).toHaveLength(1)
    expect(stage.condition('CertificatesReady')?.message).toContain('c-clients-ca belongs to')
  })

  it.each(['renew', 'replace'])(
    'follow force-%s once, even if the operator dies before removing it',
    async (action) => {
      await comeUp()
      const first = signing()
      ask(action)
      await stage.pass()
      const next = bundle()
      expect(next).not.toEqual([first])
      // The state left by an operator that acted and then died.
      ask(action)
      await stage.passes(2)
      const { metadata } = stage.server.store.get(place('c-cluster-ca'))
      expect(metadata.annotations).not.toHaveProperty(`samsa.io/force-${action}`)
      expect(bundle()).toEqual(next)
      expect(await isAcceptedBy(first)).toBe(true)
    },
  )

  it('are signed by a user-provided CA, whose Secret is not modified', async () => {
    const provided = await makeAuthority('ours', {
      fromMs: stage.nowMs,
      untilMs: stage.nowMs + dayMs * 90,
    })
    const data = {
      'ca.crt': Buffer.from(provided.certificate).toString('base64'),
      'ca.key': Buffer.from(provided.key).toString('base64'),
    }
    const secret = { apiVersion: 'v1', kind: 'Secret', metadata: {}, data }
    stage.server.store.create(place('our-ca'), secret)
    await comeUp({ certificates: { cluster: { generate: false, secretName: 'our-ca' } } })
    expect(isLeafSignedBy(provided.certificate)).toBe(true)
    expect(bundle()).toEqual([provided.certificate.trim()])
    expect(stage.server.store.get(place('our-ca'))['data']).toEqual(data)
  })

  it('are signed by a cert-manager CA, which is trusted along with its root', async () => {
    const validity = { fromMs: stage.nowMs, untilMs: stage.nowMs + dayMs * 90 }
    const [root, provided] = [
      await makeAuthority('root', validity),
      await makeAuthority('a', validity),
    ]
    const base64 = (text: string) => Buffer.from(text).toString('base64')
    const data = {
      'tls.crt': base64(provided.certificate),
      'tls.key': base64(provided.key),
      'ca.crt': base64(root.certificate),
    }
    const secret = {
      apiVersion: 'v1',
      kind: 'Secret',
      type: 'kubernetes.io/tls',
      metadata: {},
      data,
    }
    stage.server.store.create(place('our-ca'), secret)
    await comeUp({ certificates: { cluster: { generate: false, secretName: 'our-ca' } } })
    expect(isLeafSignedBy(provided.certificate)).toBe(true)
    expect(bundle()).toEqual([provided.certificate.trim(), root.certificate.trim()])
  })

  it('are still issued if one of them cannot be', async () => {
    await comeUp()
    stage.server.store.delete(place('c-nodes-2-identity'))
    const bootstrap = { alternativeNames: ['12:34'] }
    stage.change(
      specOf({ listeners: [{ name: 'plain', port: 9092, type: 'internal', bootstrap }] }),
    )
    await stage.pass()
    expect(stage.condition('CertificatesReady')?.message).toContain('Secret c-nodes-0-tls: ')
    expect(dataOf('c-nodes-2-identity')).toHaveProperty(['tls.crt'])
  })

  it('never overwrite a Secret that the cluster does not own', async () => {
    const secret = { apiVersion: 'v1', kind: 'Secret', metadata: {}, data: { own: 'eA==' } }
    stage.server.store.create(place('c-cluster-ca'), secret)
    stage.create()
    for (let count = 0; count < 4; count++) await stage.pass()
    expect(stage.condition('CertificatesReady')?.message).toContain('belongs to somebody else')
    expect(stage.server.store.get(place('c-cluster-ca'))['data']).toEqual({ own: 'eA==' })
    expect(stage.condition('PodsReady')?.status).toBe('True')
  })
})
