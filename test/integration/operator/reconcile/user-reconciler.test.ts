// KafkaUser scenarios.

import { pbkdf2Sync } from 'node:crypto'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { EventRecorder } from '../../../../operator/kube/event-recorder.ts'
import { decoded } from '../../../../operator/pki/authority.ts'
import { scramCredential } from '../../../../operator/pki/password.ts'
import { isSignedBy, readCertificate } from '../../../../operator/pki/read.ts'
import { DeletionTimeouts } from '../../../../operator/reconcile/deletion-timeouts.ts'
import type { UserReconcilerOptions } from '../../../../operator/reconcile/user-access.ts'
import { reconcileUser } from '../../../../operator/reconcile/user-reconciler.ts'
import { claimedName } from '../../../../operator/reconcile/user-rights.ts'
import type { KafkaCluster } from '../../../../operator/resources/kafka-cluster.ts'
import type { KafkaUser } from '../../../../operator/resources/kafka-user.ts'
import type { Json } from '../../../support/kube-api/field-sets.ts'
import { clusterPlace, Stage, specOf } from '../../../support/operator/stage.ts'

const collection = 'samsa.io/v1/kafkausers'
const dayMs = 86_400_000
let stage: Stage
let options: UserReconcilerOptions

const place = (name: string, namespace = 'ns') => ({ collection, namespace, name })
const secretPlace = (name: string) => ({ ...place(name), collection: 'v1/secrets' })
const user = (name: string, namespace?: string) =>
  stage.server.store.get(place(name, namespace)) as unknown as KafkaUser
const scram = { type: 'scram-sha-512' }

function create(name: string, over: object = {}, namespace?: string): void {
  const spec = { clusterRef: { name: 'c', namespace: 'ns' }, authentication: scram, ...over }
  const body = { apiVersion: 'samsa.io/v1', kind: 'KafkaUser', metadata: {}, spec }
  stage.server.store.create(place(name, namespace), body)
}

async function pass(name: string, namespace?: string) {
  await reconcileUser(options, user(name, namespace), new AbortController().signal)
  const { conditions = [] } = user(name, namespace).status ?? {}
  const reasonOf = (type: string) => conditions.find((one) => one.type === type)?.reason
  return { ready: reasonOf('Ready'), credentials: reasonOf('CredentialsReady') }
}

async function isGoneAfterPass(name: string): Promise<boolean> {
  await reconcileUser(options, user(name), new AbortController().signal)
  return stage.server.store.find(place(name)) === undefined
}

const secret = (name: string) => decoded(stage.server.store.get(secretPlace(name))['data'] as never)

function rotate(name: string, value: string): void {
  const annotations = { 'samsa.io/rotate': value }
  stage.server.store.mergePatch(place(name), { metadata: { annotations } })
}

const internal = (name: string, port: number, over: object = {}) => ({
  name,
  port,
  type: 'internal',
  ...over,
})
const listeners = [
  internal('plain', 9092),
  internal('scram', 9093, { authentication: scram }),
  internal('mtls', 9094, { tls: true, authentication: { type: 'tls' } }),
]

beforeEach(async () => {
  stage = await Stage.open()
  stage.create(specOf({ listeners }))
  const onError = (error: unknown) => stage.failures.push(error)
  const wallMs = () => stage.nowMs
  const all = () => stage.server.store.list(collection) as unknown as KafkaUser[]
  options = {
    client: stage.client,
    adminOf: () => stage.cluster,
    events: new EventRecorder({ client: stage.client, instance: 'test', wallMs, onError }),
    clusterOf: (namespace, name) =>
      stage.server.store.find({ ...clusterPlace, namespace, name }) as unknown as
        | KafkaCluster
        | undefined,
    usersNamed: (name) => all().filter((one) => claimedName(one) === name),
    deletionTimeouts: new DeletionTimeouts(),
    wallMs,
  }
})

afterEach(() => stage.close())

it("a user's Secret is enough to connect from another namespace, and stays current", async () => {
  stage.change(specOf({ listeners, topicNamespaces: ['mail'] }))
  await stage.settle()
  create('worker', {}, 'mail')
  create('tina', { authentication: { type: 'tls' } }, 'mail')
  const keys = async (name: string) => {
    await pass(name, 'mail')
    return decoded(
      stage.server.store.get({ ...secretPlace(name), namespace: 'mail' })['data'] as never,
    )
  }
  const trusted = () => secret('c-cluster-ca-cert')['ca.crt']
  const first = await keys('worker')
  expect(first).toMatchObject({
    'ca.crt': trusted(),
    'bootstrap.scram': 'c-kafka-bootstrap.ns.svc:9093',
  })
  const addresses = Object.keys(await keys('tina')).filter((key) => key.startsWith('bootstrap.'))
  expect(addresses).toEqual(['bootstrap.mtls'])
  const annotations = { 'samsa.io/force-replace': '1' }
  stage.server.store.mergePatch(secretPlace('c-cluster-ca'), { metadata: { annotations } })
  await stage.pass()
  expect(trusted()).not.toBe(first['ca.crt'])
  expect(await keys('worker')).toEqual({ ...first, 'ca.crt': trusted() })
  expect(stage.server.store.list('events.k8s.io/v1/events', 'mail')).toEqual([])
})

it('a new password names the pods that have read the former one, until they restart', async () => {
  const podPlace = (name: string) => ({ ...place(name), collection: 'v1/pods' })
  const running = () => {
    const state = { running: { startedAt: new Date(stage.nowMs).toISOString() } }
    return { status: { containerStatuses: [{ state }] } }
  }
  const specs = {
    mounts: { volumes: [{ name: 'a', secret: { secretName: 'alice' } }] },
    reads: { containers: [{ env: [{ valueFrom: { secretKeyRef: { name: 'alice' } } }] }] },
    other: { containers: [{ name: 'alice', envFrom: [{ secretRef: { name: 'bob' } }] }] },
  }
  for (const [name, spec] of Object.entries(specs)) {
    stage.server.store.create(podPlace(name), { metadata: {}, spec, ...running() })
  }
  const condition = async () => {
    stage.nowMs += 60_000
    expect((await pass('alice')).ready).toBe('Ready')
    return user('alice').status?.conditions?.find(({ type }) => type === 'PodsRestarted')
  }
  const nextPassMs = () => reconcileUser(options, user('alice'), new AbortController().signal)
  create('alice')
  expect(await condition()).toBeUndefined()
  rotate('alice', '1')
  const message = expect.stringContaining('restart mounts, reads, whose')
  expect(await condition()).toMatchObject({ status: 'False', message })
  expect(await nextPassMs()).toBe(30_000)
  stage.server.store.mergePatch(podPlace('reads'), running(), 'status')
  expect((await condition())?.message).toContain('restart mounts, whose')
  stage.deletePod('mounts')
  expect((await condition())?.status).toBe('True')
  expect(await nextPassMs()).toBe(600_000)
  expect(stage.events('PasswordChanged')).toEqual([message])
  rotate('alice', '2')
  expect((await condition())?.message).toContain('restart reads, whose')
})

describe('a KafkaUser with an access key', () => {
  const withKey = (accessKey: boolean) => ({ authentication: { ...scram, accessKey } })

  it('has the keys in its Secret and at the brokers, also after a rotation or a loss', async () => {
    const isInStep = () => {
      const { accessKey, secretKey, password } = secret('alice')
      expect([accessKey, secretKey]).toEqual(['alice', password])
      expect(stage.cluster.secretKeys.get('alice')).toBe(password)
      return password
    }
    create('alice', withKey(true))
    for (const _ of [1, 2]) expect((await pass('alice')).ready).toBe('Ready')
    const first = isInStep()
    expect(stage.cluster.calls.filter((call) => call === 'access key alice')).toHaveLength(1)
    rotate('alice', '1')
    await pass('alice')
    expect(isInStep()).not.toBe(first)
    stage.cluster.secretKeys.clear()
    await pass('alice')
    isInStep()
    stage.server.store.delete(place('alice'))
    expect(await isGoneAfterPass('alice')).toBe(true)
    expect(await stage.cluster.scramOf('alice')).toEqual([])
  })

  it('keeps its password when the key is turned on and off, or was set by hand', async () => {
    create('alice')
    await pass('alice')
    const before = secret('alice')
    stage.server.store.mergePatch(place('alice'), { spec: withKey(true) })
    await pass('alice')
    expect(stage.cluster.secretKeys.get('alice')).toBe(before['password'])
    stage.server.store.mergePatch(place('alice'), { spec: withKey(false) })
    await pass('alice')
    expect(secret('alice')).toEqual(before)
    expect(await stage.cluster.scramOf('alice')).toEqual(['SCRAM-SHA-512'])
    await stage.cluster.setAccessKey('alice', 'by hand')
    await pass('alice')
    expect(await stage.cluster.scramOf('alice')).toEqual(['SCRAM-SHA-512'])
  })
})

describe('a KafkaUser with a password', () => {
  it('gets its own Secret with the password, and becomes Ready', async () => {
    create('alice')
    const reasons = await pass('alice')
    expect(reasons).toEqual({ ready: 'Ready', credentials: 'CredentialsReady' })
    const { password, username } = secret('alice')
    expect(username).toBe('alice')
    expect(password).toHaveLength(32)
    expect(secret('alice')['sasl.jaas.config']).toContain(`password="${password}";`)
    expect(user('alice').status).toMatchObject({ username: 'alice', secretName: 'alice' })
  })

  it("keeps its template's labels on the Secret, until they are taken out", async () => {
    const metadataOf = () => stage.server.store.get(secretPlace('alice')).metadata
    const metadata = { labels: { team: 'a' }, annotations: { copy: 'yes' } }
    create('alice', { template: { secret: { metadata } } })
    await pass('alice')
    expect(metadataOf()).toMatchObject(metadata)
    rotate('alice', '1')
    await pass('alice')
    expect(metadataOf()).toMatchObject(metadata)
    const { password } = secret('alice')
    stage.server.store.mergePatch(place('alice'), { spec: { template: null } })
    expect((await pass('alice')).ready).toBe('Ready')
    expect(JSON.stringify(metadataOf())).not.toMatch(/team|copy/)
    expect(secret('alice')['password']).toBe(password)
  })

  it('gets a SCRAM credential on the brokers that matches the password', async () => {
    create('alice')
    await pass('alice')
    const { password = '' } = secret('alice')
    const known = stage.cluster.scram.get('alice')?.get('SCRAM-SHA-512')
    if (known === undefined) throw new Error('brokers do not know it')
    const { salt, iterations, saltedPassword } = known
    expect(pbkdf2Sync(password, salt, iterations, 64, 'sha512')).toEqual(saltedPassword)
    expect(iterations).toBeGreaterThanOrEqual(4_096)
  })

  it('has its credential set again if brokers lost it or it changed', async () => {
    create('alice')
    await pass('alice')
    await pass('alice')
    expect(stage.cluster.calls).toEqual(['scram alice +1 -0'])
    stage.cluster.scram.clear()
    await pass('alice')
    expect(stage.cluster.scram.has('alice')).toBe(true)
    const first = stage.cluster.scram.get('alice')?.get('SCRAM-SHA-512')?.saltedPassword
    rotate('alice', '1')
    await pass('alice')
    const second = stage.cluster.scram.get('alice')?.get('SCRAM-SHA-512')?.saltedPassword
    expect(second).not.toEqual(first)
    const type = 'scram-sha-256'
    stage.server.store.mergePatch(place('alice'), { spec: { authentication: { type } } })
    expect(await pass('alice')).toMatchObject({ ready: 'NoListener' })
    expect([...(stage.cluster.scram.get('alice')?.keys() ?? [])]).toEqual(['SCRAM-SHA-256'])
  })

  it('has its credential deleted with it, unless the cluster is gone', async () => {
    for (const name of ['alice', 'bob']) {
      create(name)
      await pass(name)
      stage.server.store.delete(place(name))
    }
    const signal = new AbortController().signal
    await reconcileUser(options, user('alice'), signal)
    expect(stage.server.store.find(place('alice'))).toBeUndefined()
    expect(stage.cluster.scram.has('alice')).toBe(false)
    const calls = [...stage.cluster.calls]
    await reconcileUser({ ...options, clusterOf: () => undefined }, user('bob'), signal)
    expect(stage.server.store.find(place('bob'))).toBeUndefined()
    expect(stage.cluster.calls).toEqual(calls)
  })

  it('loses its credential on a change to TLS or to no authentication', async () => {
    for (let count = 0; count < 3; count++) await stage.pass()
    for (const [name, authentication] of [
      ['alice', { type: 'tls' }],
      ['bob', null],
    ] as const) {
      create(name, { quotas: { producerByteRate: 1 } })
      await pass(name)
      expect(stage.cluster.scram.has(name)).toBe(true)
      stage.server.store.mergePatch(place(name), { spec: { authentication } })
      expect(await pass(name)).toMatchObject({ ready: 'Ready' })
      expect(stage.cluster.scram.has(name)).toBe(false)
    }
    expect(stage.cluster.quotas.get('bob')).toEqual({ producer_byte_rate: 1 })
  })

  it('loses its credential if it is deleted in the middle of a pass', async () => {
    create('alice')
    const abort = new AbortController()
    const quotas = vi.spyOn(stage.cluster, 'quotasOf').mockResolvedValueOnce({})
    quotas.mockImplementationOnce(() => {
      abort.abort()
      return Promise.reject(abort.signal.reason)
    })
    await expect(reconcileUser(options, user('alice'), abort.signal)).rejects.toThrow()
    expect(stage.cluster.scram.has('alice')).toBe(true)
    stage.server.store.delete(place('alice'))
    await reconcileUser(options, user('alice'), new AbortController().signal)
    expect(stage.server.store.find(place('alice'))).toBeUndefined()
    expect(stage.cluster.scram.has('alice')).toBe(false)
  })

  it('awaits an unreachable cluster on deletion, only 30 s in other namespaces', async () => {
    stage.server.store.mergePatch(clusterPlace, { spec: { topicNamespaces: ['apps'] } })
    const everywhere = [
      ['alice', 'ns'],
      ['bob', 'apps'],
    ] as const
    for (const [name, namespace] of everywhere) {
      create(name, {}, namespace)
      await pass(name, namespace)
      stage.server.store.delete(place(name, namespace))
    }
    const nobody = vi.spyOn(stage.cluster, 'scramOf').mockRejectedValue(new Error('no answer'))
    // The operator may have been down during this time.
    stage.nowMs += 60_000
    for (const [name, namespace] of everywhere) {
      expect(await pass(name, namespace)).toMatchObject({ ready: 'ClusterUnreachable' })
    }
    stage.nowMs += 31_000
    expect(await pass('alice')).toMatchObject({ ready: 'ClusterUnreachable' })
    await reconcileUser(options, user('bob', 'apps'), new AbortController().signal)
    expect(stage.server.store.find(place('bob', 'apps'))).toBeUndefined()
    nobody.mockRestore()
    await reconcileUser(options, user('alice'), new AbortController().signal)
    expect(stage.server.store.find(place('alice'))).toBeUndefined()
    expect([...stage.cluster.scram.keys()]).toEqual(['bob'])
  })

  it('keeps the password, even if the Secret is deleted, until it is rotated', async () => {
    create('alice')
    await pass('alice')
    const { password } = secret('alice')
    const before = stage.server.store.version
    await pass('alice')
    expect(stage.server.store.version).toBe(before)
    stage.server.store.delete(secretPlace('alice'))
    await pass('alice')
    expect(secret('alice')['password']).toBe(password)
    rotate('alice', '1')
    await pass('alice')
    const second = secret('alice')['password']
    expect(second).not.toBe(password)
    await pass('alice')
    expect(secret('alice')['password']).toBe(second)
  })

  it('has a different password than other users or a later user of its name', async () => {
    create('alice')
    create('bob')
    await pass('alice')
    await pass('bob')
    const { password } = secret('alice')
    expect(secret('bob')['password']).not.toBe(password)
    stage.server.store.delete(place('alice'))
    await reconcileUser(options, user('alice'), new AbortController().signal)
    expect(stage.server.store.find(secretPlace('alice'))).toBeUndefined()
    create('alice')
    await pass('alice')
    expect(secret('alice')['password']).not.toBe(password)
  })

  it('never overwrites a Secret that it does not own', async () => {
    const data = { password: 'b3Vycw==' }
    const body = { apiVersion: 'v1', kind: 'Secret', metadata: {}, data }
    stage.server.store.create(secretPlace('alice'), body)
    create('alice')
    expect(await pass('alice')).toEqual({ ready: 'SecretConflict', credentials: 'SecretConflict' })
    rotate('alice', '1')
    await pass('alice')
    expect(stage.server.store.get(secretPlace('alice'))['data']).toEqual(data)
  })

  it('adopts a Secret restored from a backup, and keeps its password', async () => {
    create('alice')
    await pass('alice')
    const { data, metadata } = stage.server.store.get(secretPlace('alice'))
    const { labels = {}, annotations = {} } = metadata
    stage.server.store.delete(place('alice'))
    await reconcileUser(options, user('alice'), new AbortController().signal)
    const restored = { apiVersion: 'v1', kind: 'Secret', metadata: { labels, annotations }, data }
    stage.server.store.create(secretPlace('alice'), restored as never)
    create('alice')
    expect(await pass('alice')).toMatchObject({ ready: 'Ready' })
    const now = stage.server.store.get(secretPlace('alice'))
    expect(now['data']).toEqual(data)
    expect(now.metadata.ownerReferences).toMatchObject([{ uid: user('alice').metadata.uid }])
  })

  it('keeps the password of a restored Secret with labels but no annotations', async () => {
    const labels = { 'app.kubernetes.io/managed-by': 'samsa-operator', 'samsa.io/user': 'alice' }
    const data = { password: Buffer.from('former').toString('base64') }
    const restored = { apiVersion: 'v1', kind: 'Secret', metadata: { labels }, data }
    stage.server.store.create(secretPlace('alice'), restored)
    create('alice')
    await pass('alice')
    expect(secret('alice')['password']).toBe('former')
    rotate('alice', '1')
    await pass('alice')
    expect(secret('alice')['password']).not.toBe('former')
  })

  it('uses a password from valueFrom, and waits for that Secret', async () => {
    const valueFrom = { name: 'given', key: 'pw' }
    create('alice', { authentication: { ...scram, password: { valueFrom } } })
    expect(await pass('alice')).toMatchObject({ credentials: 'NoCredentials' })
    const data = { pw: Buffer.from('chosen').toString('base64') }
    const body = { apiVersion: 'v1', kind: 'Secret', metadata: {}, data }
    stage.server.store.create(secretPlace('given'), body)
    expect(await pass('alice')).toMatchObject({ credentials: 'CredentialsReady' })
    expect(secret('alice')['password']).toBe('chosen')
  })
})

describe('a KafkaUser with a certificate', () => {
  it('gets one signed by the clients CA, renewed before it expires', async () => {
    create('tina', { authentication: { type: 'tls' } })
    expect(await pass('tina')).toMatchObject({ credentials: 'NoCredentials' })
    for (let count = 0; count < 3; count++) await stage.pass()
    expect(await pass('tina')).toMatchObject({ credentials: 'CredentialsReady' })
    const leaf = readCertificate(secret('tina')['user.crt'])
    const authority = readCertificate(secret('c-clients-ca')['ca.crt'])
    if (leaf === null || authority === null) throw new Error('unreadable')
    expect(isSignedBy(leaf, authority)).toBe(true)
    expect(leaf.commonName).toBe('tina')
    expect(user('tina').status).toMatchObject({ username: 'CN=tina' })
    const first = secret('tina')['user.crt']
    await pass('tina')
    expect(secret('tina')['user.crt']).toBe(first)
    // No renewal yet: a new certificate from the same authority would expire with it too.
    stage.nowMs += 340 * dayMs
    await pass('tina')
    expect(secret('tina')['user.crt']).toBe(first)
    await stage.pass()
    await pass('tina')
    expect(secret('tina')['user.crt']).not.toBe(first)
  })

  it('gains PKCS12 stores for the certificate that it has, and writes them once', async () => {
    create('tina', { authentication: { type: 'tls' } })
    await stage.settle()
    await pass('tina')
    const { store } = stage.server
    const stores = ['user.p12', 'user.password', 'ca.p12', 'ca.password']
    const names = ['tina', 'c-cluster-ca-cert', 'c-clients-ca-cert']
    // As an earlier release has left them.
    const data = Object.fromEntries(stores.map((key) => [key, null]))
    const before = names.map((name) => store.mergePatch(secretPlace(name), { data }))
    const passes = async () => {
      stage.nowMs += 60_000
      await stage.pass()
      await pass('tina')
      return names.map((name) => store.get(secretPlace(name)))
    }
    const after = await passes()
    expect(after).toMatchObject(
      before.map((one) => ({
        data: one['data'],
        metadata: { annotations: one.metadata.annotations },
      })),
    )
    expect(Object.keys(secret('tina'))).toEqual(expect.arrayContaining(stores))
    expect(Object.keys(secret('c-cluster-ca-cert'))).toEqual(['ca.crt', 'ca.p12', 'ca.password'])
    stage.server.requests.length = 0
    expect(await passes()).toEqual(after)
    expect(
      stage.server.requests.filter((one) => /^PATCH .*secrets.(tina|.*-cert)$/.test(one)),
    ).toEqual([])

    const first = secret('tina')
    rotate('tina', '1')
    await pass('tina')
    expect(secret('tina')['user.p12']).not.toBe(first['user.p12'])
    expect(secret('tina')['user.password']).toBe(first['user.password'])
  })

  it('is not ready once its CA has expired', async () => {
    create('tina', { authentication: { type: 'tls' } })
    for (let count = 0; count < 3; count++) await stage.pass()
    expect(await pass('tina')).toMatchObject({ ready: 'Ready' })
    stage.nowMs += 366 * dayMs
    expect(await pass('tina')).toMatchObject({ ready: 'NoCredentials' })
    await stage.pass()
    expect(await pass('tina')).toMatchObject({ ready: 'Ready' })
  })

  it('renews a short-lived certificate after half of its lifetime', async () => {
    create('tina', { authentication: { type: 'tls', validityDays: 20 } })
    for (let count = 0; count < 3; count++) await stage.pass()
    await pass('tina')
    const first = secret('tina')['user.crt']
    stage.nowMs += 9 * dayMs
    await pass('tina')
    expect(secret('tina')['user.crt']).toBe(first)
    stage.nowMs += 2 * dayMs
    await pass('tina')
    expect(secret('tina')['user.crt']).not.toBe(first)
  })
})

describe('a KafkaUser for the tokens of an issuer', () => {
  it('gives rights to its username, which no other KafkaUser can have', async () => {
    stage.change(specOf({ listeners, authorization: {} }))
    const acls = [{ resource: { type: 'topic', name: 'orders' }, operations: ['Read'] }]
    const named = (username: string) => ({ authentication: undefined, username, acls })
    create('alice', named('alice@example.org'))
    expect(await pass('alice')).toMatchObject({ ready: 'Ready' })
    create('bob')
    await pass('bob')
    for (const [name, username] of Object.entries({ twin: 'alice@example.org', zed: 'bob' })) {
      create(name, named(username))
      expect(await pass(name)).toMatchObject({ ready: 'ResourceConflict' })
    }
    expect(stage.cluster.acls.map(({ principal }) => principal)).toEqual(['User:alice@example.org'])
    stage.server.store.delete(place('alice'))
    expect(await pass('alice')).toMatchObject({ ready: 'DeletionDelayed' })
    expect(await pass('twin')).toMatchObject({ ready: 'Ready' })
    expect(await isGoneAfterPass('alice')).toBe(true)
    expect(stage.cluster.calls.filter((call) => call.startsWith('acls'))).toEqual(['acls +1 -0'])
  })
})

describe('a KafkaUser in another namespace', () => {
  it('needs an allowed namespace, a unique name and an existing cluster', async () => {
    create('alice', {}, 'apps')
    expect(await pass('alice', 'apps')).toMatchObject({ ready: 'NamespaceNotAllowed' })
    expect(user('alice', 'apps').status?.conditions?.[0]?.message).toBe(
      'KafkaCluster c does not admit the namespace apps: add it to spec.tenants, ' +
        'or to spec.topicNamespaces, which grants all permissions',
    )
    stage.server.store.mergePatch(clusterPlace, { spec: { topicNamespaces: ['apps'] } })
    expect(await pass('alice', 'apps')).toMatchObject({ credentials: 'CredentialsReady' })
    create('alice')
    const both = [await pass('alice'), await pass('alice', 'apps')]
    expect(both.filter(({ ready }) => ready === 'ResourceConflict')).toHaveLength(1)
    create('lost', { clusterRef: { name: 'nobody' } })
    expect(await pass('lost')).toMatchObject({ ready: 'ClusterNotFound' })
  })

  it('loses its credential, quotas and name when its namespace is disallowed', async () => {
    const allow = (topicNamespaces: string[]) =>
      stage.server.store.mergePatch(clusterPlace, { spec: { topicNamespaces } })
    allow(['apps'])
    create('alice', { quotas: { producerByteRate: 1 } }, 'apps')
    await pass('alice', 'apps')
    create('alice')
    expect(await pass('alice')).toMatchObject({ ready: 'ResourceConflict' })
    allow([])
    // The conflict lasts until the other user is removed from the brokers.
    expect(await pass('alice')).toMatchObject({ ready: 'ResourceConflict' })
    expect(await pass('alice', 'apps')).toMatchObject({ ready: 'NamespaceNotAllowed' })
    expect(stage.cluster.scram.has('alice')).toBe(false)
    expect(stage.cluster.quotas.get('alice')).toEqual({})
    expect(await pass('alice')).toMatchObject({ ready: 'Ready' })
    stage.server.store.delete(place('alice', 'apps'))
    await reconcileUser(options, user('alice', 'apps'), new AbortController().signal)
    expect(stage.cluster.scram.has('alice')).toBe(true)
  })

  it("cannot delete another user's credential by carrying the finalizer", async () => {
    create('alice')
    await pass('alice')
    create('alice', {}, 'apps')
    const theirs = place('alice', 'apps')
    stage.server.store.mergePatch(theirs, { metadata: { finalizers: ['samsa.io/user'] } })
    expect(await pass('alice', 'apps')).toMatchObject({ ready: 'NamespaceNotAllowed' })
    stage.server.store.delete(theirs)
    await reconcileUser(options, user('alice', 'apps'), new AbortController().signal)
    expect(stage.server.store.find(theirs)).toBeUndefined()
    expect(stage.cluster.scram.has('alice')).toBe(true)
  })
})

describe('the ACLs and quotas of a KafkaUser', () => {
  const topicAcl = (name: string, operations: string[], over: Record<string, string> = {}) => ({
    resource: { type: 'topic', name, patternType: 'literal' },
    operations,
    type: 'allow',
    host: '*',
    ...over,
  })
  const authorize = () =>
    stage.server.store.mergePatch(clusterPlace, { spec: { authorization: { superUsers: [] } } })
  const texts = () =>
    stage.cluster.acls
      .map((acl) => `${acl.principal} ${acl.permission} ${acl.operation} ${acl.resourceName}`)
      .toSorted()

  it('are set, and make it ready', async () => {
    authorize()
    const acls = [
      topicAcl('orders', ['Read', 'Describe']),
      topicAcl('x', ['All'], { type: 'deny' }),
    ]
    create('alice', { acls, quotas: { producerByteRate: 1000, requestPercentage: 20 } })
    expect(await pass('alice')).toMatchObject({ ready: 'Ready' })
    expect(texts()).toEqual([
      'User:alice allow Describe orders',
      'User:alice allow Read orders',
      'User:alice deny All x',
    ])
    expect(stage.cluster.quotas.get('alice')).toEqual({
      producer_byte_rate: 1000,
      request_percentage: 20,
    })
    const calls = [...stage.cluster.calls]
    await pass('alice')
    expect(stage.cluster.calls).toEqual(calls)
  })

  it("are updated by difference, and the user's ACLs not in the spec are removed", async () => {
    authorize()
    create('alice', { acls: [topicAcl('a', ['Read'])], quotas: { consumerByteRate: 5 } })
    await pass('alice')
    const [known] = stage.cluster.acls
    if (known === undefined) throw new Error('no ACL was made')
    const theirs = { ...known, principal: 'User:bob' }
    stage.cluster.acls.push({ ...known, operation: 'Delete' }, theirs)
    stage.cluster.calls.length = 0
    const spec = { acls: [topicAcl('a', ['Read', 'Write'])], quotas: { producerByteRate: 7 } }
    stage.server.store.mergePatch(place('alice'), {
      spec: { ...spec, quotas: { ...spec.quotas, consumerByteRate: null } },
    })
    await pass('alice')
    expect(stage.cluster.calls).toEqual([
      'quotas alice {"consumer_byte_rate":null,"producer_byte_rate":7}',
      'acls +1 -1',
    ])
    expect(texts()).toEqual([
      'User:alice allow Read a',
      'User:alice allow Write a',
      'User:bob allow Read a',
    ])
  })

  it('are removed when the spec drops them or the user is deleted', async () => {
    authorize()
    for (const name of ['alice', 'bob']) {
      create(name, { acls: [topicAcl('a', ['Read'])], quotas: { producerByteRate: 1 } })
      await pass(name)
    }
    const none = { acls: null, quotas: null }
    stage.server.store.mergePatch(place('alice'), { spec: none })
    await pass('alice')
    expect(texts()).toEqual(['User:bob allow Read a'])
    expect(stage.cluster.quotas.get('alice')).toEqual({})
    stage.server.store.delete(place('bob'))
    await reconcileUser(options, user('bob'), new AbortController().signal)
    expect(texts()).toEqual([])
    expect(stage.cluster.quotas.get('bob')).toEqual({})
  })

  it('apply to CN=name for a TLS user, and need no credentials', async () => {
    authorize()
    create('guest', { authentication: undefined, quotas: { producerByteRate: 9 } })
    expect(await pass('guest')).toEqual({ ready: 'Ready', credentials: 'NoCredentials' })
    expect(stage.cluster.quotas.get('guest')).toEqual({ producer_byte_rate: 9 })
    create('tina', { authentication: { type: 'tls' }, acls: [topicAcl('a', ['Read'])] })
    for (let count = 0; count < 3; count++) await stage.pass()
    await pass('tina')
    expect(texts()).toEqual(['User:CN=tina allow Read a'])
  })

  it('move to the new principal when the authentication type changes', async () => {
    authorize()
    create('tess', { acls: [topicAcl('a', ['Read'])], quotas: { producerByteRate: 1 } })
    await pass('tess')
    for (let count = 0; count < 3; count++) await stage.pass()
    stage.server.store.mergePatch(place('tess'), { spec: { authentication: { type: 'tls' } } })
    await pass('tess')
    expect(texts()).toEqual(['User:CN=tess allow Read a'])
    expect(stage.cluster.quotas.get('tess')).toEqual({})
    expect(stage.cluster.quotas.get('CN=tess')).toEqual({ producer_byte_rate: 1 })
  })

  it('of CN=name are left alone if the user never had a certificate', async () => {
    authorize()
    create('root', { superUser: true })
    await pass('root')
    const theirs = stage.cluster.acls.map((acl) => ({ ...acl, principal: 'User:CN=bill' }))
    stage.cluster.acls = theirs
    stage.cluster.quotas.set('CN=bill', { producer_byte_rate: 1 })
    create('bill')
    await pass('bill')
    stage.server.store.delete(place('bill'))
    await reconcileUser(options, user('bill'), new AbortController().signal)
    expect(stage.cluster.acls).toEqual(theirs)
    expect(stage.cluster.quotas.get('CN=bill')).toEqual({ producer_byte_rate: 1 })
  })

  it('of a super user cover every resource type', async () => {
    authorize()
    create('root', { superUser: true })
    expect(await pass('root')).toMatchObject({ ready: 'Ready' })
    expect(stage.cluster.acls.map(({ resourceType }) => resourceType).toSorted()).toEqual([
      'cluster',
      'delegation-token',
      'group',
      'topic',
      'transactional-id',
      'user',
    ])
  })

  it('that can never match are refused, and access does not widen beside such a denial', async () => {
    authorize()
    const [a, b] = [topicAcl('a', ['Read']), topicAcl('b', ['Read'])]
    const deny = (name: string) => ({ ...topicAcl(name, ['Read']), type: 'deny' })
    create('alice', { acls: [a, deny('sales'), topicAcl('x*', ['Read'])] })
    expect(await pass('alice')).toMatchObject({ ready: 'InvalidAcl' })
    expect(texts()).toEqual(['User:alice allow Read a', 'User:alice deny Read sales'])
    stage.server.store.mergePatch(place('alice'), { spec: { acls: [b, deny('sal*')] } })
    expect(await pass('alice')).toMatchObject({ ready: 'InvalidAcl' })
    expect(texts()).toEqual(['User:alice deny Read sales'])
    stage.server.store.mergePatch(place('alice'), { spec: { acls: [b] } })
    expect(await pass('alice')).toMatchObject({ ready: 'Ready' })
    expect(texts()).toEqual(['User:alice allow Read b'])
  })

  it('report NoAuthorization without an authorizer, and only quotas are set', async () => {
    create('alice', { acls: [topicAcl('a', ['Read'])], quotas: { producerByteRate: 3 } })
    expect(await pass('alice')).toMatchObject({ ready: 'NoAuthorization' })
    expect(stage.cluster.acls).toEqual([])
    expect(stage.cluster.quotas.get('alice')).toEqual({ producer_byte_rate: 3 })
  })
})

describe('a KafkaUser for a user that exists', () => {
  const denial = {
    resourceType: 'topic',
    resourceName: 'pay',
    patternType: 'literal',
    principal: 'User:alice',
    host: '*',
    operation: 'Read',
    permission: 'deny',
  } as const
  const change = (spec: Json) => stage.server.store.mergePatch(place('alice'), { spec })
  const has = () => ({
    acls: stage.cluster.acls,
    quotas: stage.cluster.quotas.get('alice'),
    passwords: [...(stage.cluster.scram.get('alice')?.keys() ?? [])].sort(),
  })
  const everything = {
    acls: [denial],
    quotas: { producer_byte_rate: 5 },
    passwords: ['SCRAM-SHA-256', 'SCRAM-SHA-512'],
  }

  beforeEach(async () => {
    stage.change(specOf({ listeners, authorization: {} }))
    stage.cluster.acls = [denial]
    stage.cluster.quotas.set('alice', { producer_byte_rate: 5 })
    const mechanisms = ['SCRAM-SHA-256', 'SCRAM-SHA-512'] as const
    const set = await Promise.all(mechanisms.map((one) => scramCredential(one, 'old')))
    await stage.cluster.alterScram('alice', { set, remove: [] })
    create('alice')
  })

  it('keeps and lists what it does not name, until it names or prunes it', async () => {
    for (const _ of [1, 2]) expect((await pass('alice')).ready).toBe('Ready')
    expect(has()).toEqual(everything)
    expect(user('alice').status?.adopted).toEqual([
      'password for SCRAM-SHA-256',
      'deny Read on literal topic "pay" from *',
      'quota producer_byte_rate',
    ])
    expect(stage.events('PasswordReplaced')).toHaveLength(1)
    change({ quotas: { producerByteRate: 6 } })
    await pass('alice')
    change({ quotas: null })
    await pass('alice')
    expect(has()).toEqual({ ...everything, quotas: {} })
    change({ pruneAdopted: true })
    await pass('alice')
    expect(has()).toEqual({ acls: [], quotas: {}, passwords: ['SCRAM-SHA-512'] })
    expect(user('alice').status?.adopted).toBeUndefined()
  })

  it.each(['aclsOf', 'alterScram'] as const)('keeps it if %s fails at first', async (call) => {
    vi.spyOn(stage.cluster, call).mockRejectedValueOnce(new Error('down'))
    expect((await pass('alice')).ready).toBe('ClusterUnreachable')
    expect((await pass('alice')).ready).toBe('Ready')
    expect(has()).toEqual(everything)
  })

  const nothing = { acls: [], quotas: {}, passwords: [] }
  const pruned = () => stage.server.store.delete(place('alice'))
  const moved = (over: object = {}) => {
    stage.change(specOf({ listeners, authorization: {}, topicNamespaces: ['apps'] }))
    create('alice', over, 'apps')
  }

  it('removes all of it when it is deleted and no successor comes', async () => {
    await pass('alice')
    pruned()
    expect((await pass('alice')).ready).toBe('DeletionDelayed')
    stage.nowMs = Date.now() + 20_000
    expect(await isGoneAfterPass('alice')).toBe(true)
    expect(has()).toEqual(nothing)
    expect(stage.events('DeletingUser')).toEqual([expect.stringContaining('KafkaUser ns/alice')])
  })

  it.each([
    ['applied first', [moved, pruned]],
    ['pruned first', [pruned, moved]],
  ])('hands it over in a move that is %s, but not what its spec granted', async (_order, steps) => {
    change({ superUser: true })
    await pass('alice')
    for (const step of steps) {
      step()
      await pass('alice')
    }
    expect((await pass('alice', 'apps')).ready).toBe('Ready')
    expect(await isGoneAfterPass('alice')).toBe(true)
    expect(has()).toEqual(everything)
    expect(user('alice', 'apps').status?.adopted).toHaveLength(3)
    expect(stage.events('UserHandedOver')).toHaveLength(1)
  })

  it.each([
    ['cannot start', { authentication: { ...scram, password: { valueFrom: { name: 'no' } } } }],
    ['has no credentials', { authentication: undefined, quotas: { producerByteRate: 1 } }],
  ])('leaves no password to a successor that %s', async (_why, over) => {
    await pass('alice')
    moved(over)
    pruned()
    await pass('alice', 'apps')
    stage.nowMs = Date.now() + 20_000
    expect(await isGoneAfterPass('alice')).toBe(true)
    expect(has()).toEqual(nothing)
  })

  it('changes and removes nothing while its cluster is paused', async () => {
    await pass('alice')
    stage.change(specOf({ listeners, authorization: {}, paused: true }))
    change({ pruneAdopted: true })
    expect((await pass('alice')).ready).toBe('Paused')
    pruned()
    stage.nowMs = Date.now() + 20_000
    expect((await pass('alice')).ready).toBe('Paused')
    expect(has()).toEqual(everything)
    stage.change(specOf({ listeners, authorization: {} }))
    expect(await isGoneAfterPass('alice')).toBe(true)
  })
})
