// What a namespace in spec.tenants gets, and the warning about other namespaces.

import { afterEach, beforeEach, expect, it } from 'vitest'
import { vhostPrefix } from '../../../../broker/features/rabbitmq/topology/names.ts'
import { EventRecorder } from '../../../../operator/kube/event-recorder.ts'
import { DeletionTimeouts } from '../../../../operator/reconcile/deletion-timeouts.ts'
import { nameInKafka } from '../../../../operator/reconcile/topic-claims.ts'
import { reconcileTopic } from '../../../../operator/reconcile/topic-reconciler.ts'
import { reconcileUser } from '../../../../operator/reconcile/user-reconciler.ts'
import { claimedName } from '../../../../operator/reconcile/user-rights.ts'
import type { KafkaTopic } from '../../../../operator/resources/kafka-topic.ts'
import type { KafkaUser } from '../../../../operator/resources/kafka-user.ts'
import { clusterPlace, poolOf, Stage, specOf } from '../../../support/operator/stage.ts'

let stage: Stage

beforeEach(async () => {
  stage = await Stage.open()
})

afterEach(async () => {
  expect(stage.failures).toEqual([])
  await stage.close()
})

const authentication = { type: 'scram-sha-512' }
const tenants = [{ namespace: 'team', prefix: 'team-', quotas: { producerByteRate: 1_000 } }]
const specWith = (over: object) =>
  specOf({
    nodePools: [poolOf(1)],
    listeners: [{ name: 'secure', port: 9093, type: 'internal', authentication }],
    authorization: { superUsers: ['User:team-root'] },
    ...over,
  })
const reconcilers = { KafkaTopic: reconcileTopic, KafkaUser: reconcileUser }
type Kind = keyof typeof reconcilers

const collectionOf = (kind: Kind) => `samsa.io/v1/${kind.toLowerCase()}s`
const locationOf = (kind: Kind, name: string, namespace = 'team') => ({
  collection: collectionOf(kind),
  namespace,
  name,
})

/** Creates the resource if there is a spec, reconciles it, and returns its condition Ready. */
async function pass(kind: Kind, name: string, spec?: object, namespace?: string) {
  const [{ client }, { store }, wallMs] = [stage, stage.server, () => stage.nowMs]
  const place = locationOf(kind, name, namespace)
  if (spec !== undefined) {
    const whole = { clusterRef: { name: 'c', namespace: 'ns' }, ...spec }
    store.create(place, { apiVersion: 'samsa.io/v1', kind, metadata: {}, spec: whole })
  }
  const all = <T>(of: Kind) => store.list(collectionOf(of)) as T[]
  const options = {
    client,
    wallMs,
    adminOf: () => stage.cluster,
    clusterOf: () => store.get(clusterPlace) as never,
    queuesOn: () => [],
    topicsNamed: (one: string) =>
      all<KafkaTopic>('KafkaTopic').filter((topic) => nameInKafka(topic) === one),
    usersNamed: (one: string) =>
      all<KafkaUser>('KafkaUser').filter((user) => claimedName(user) === one),
    events: new EventRecorder({ client, instance: 'test', wallMs, onError() {} }),
    deletionTimeouts: new DeletionTimeouts(),
  }
  await reconcilers[kind](options, store.get(place) as never, new AbortController().signal)
  return (store.find(place) as KafkaUser | undefined)?.status?.conditions?.[0]
}

const right = (type: string, name: string, operation = 'Read', patternType = 'literal') => ({
  resource: { type, name, patternType },
  operations: [operation],
})
const granted = () => stage.cluster.acls.map(({ resourceName }) => resourceName)

it('grants the rights within the prefix, and names the others', async () => {
  stage.create(specWith({ tenants }))
  const within = [
    right('topic', 'team-', 'All', 'prefix'),
    right('topic', 'dlq.team-orders'),
    right('topic', '/exchange/team-events'),
    right('topic', '/queue/team-', 'Read', 'prefix'),
    right('topic', '_vhost.team-a.', 'All', 'prefix'),
    right('group', 'team-billing'),
    right('transactionalId', 'team-1'),
    { ...right('topic', 'secret'), type: 'deny' },
  ]
  const outside = [
    right('topic', '*'),
    right('topic', 'team', 'Read', 'prefix'),
    right('topic', '/exchange/', 'Write', 'prefix'),
    // They would reach the vhost team.eu, which is not the tenant's.
    right('topic', '_vhost.team-', 'All', 'prefix'),
    right('topic', '_vhost.team-eu', 'All', 'prefix'),
    right('topic', vhostPrefix('team.eu'), 'All', 'prefix'),
    right('group', `${vhostPrefix('team.eu')}jobs.queue`),
    right('group', 'dlq.team-a'),
    right('mqtt', '+/team-a'),
    right('cluster', 'team-a', 'Alter'),
  ]
  const acls = [...within, ...outside, right('mqtt', 'team-a/#')]
  const ready = await pass('KafkaUser', 'team-app', { authentication, acls, superUser: true })
  expect(granted()).toEqual([...within.map(({ resource }) => resource.name), '/mqtt/team-a/#'])
  expect(ready).toMatchObject({ status: 'False', reason: 'OutsideTenant' })
  expect(ready?.message.split('; ')).toHaveLength(outside.length + 1)
  expect((await pass('KafkaUser', 'team-good', { authentication, acls: within }))?.status).toBe(
    'True',
  )
})

it("keeps a tenant out of another's names, also where its prefix contains them", async () => {
  stage.create(specWith({ tenants: [...tenants, { namespace: 'eu', prefix: 'team-eu-' }] }))
  const wide = ['team-', 'dlq.team-', '/queue/team-', 'team-us-'].map((name) =>
    right('topic', name, 'All', 'prefix'),
  )
  const theirs = [
    right('topic', 'team-eu-orders'),
    right('topic', 'dlq.team-eu-', 'Read', 'prefix'),
    right('topic', '/subject/team-eu-orders-value'),
    right('topic', '_vhost.team-eu-a.', 'All', 'prefix'),
    right('transactionalId', 'team-eu-1'),
    right('mqtt', 'team-eu-a/#'),
  ]
  const acls = [...wide, right('group', 'team-e', 'Read', 'prefix'), ...theirs]
  const ready = await pass('KafkaUser', 'team-app', { authentication, acls })
  expect(ready?.message.split('; ')).toHaveLength(theirs.length)
  const denied = stage.cluster.acls.filter(({ permission }) => permission === 'deny')
  expect(
    denied.map(
      (one) => `${one.resourceType} ${one.patternType} ${one.resourceName} ${one.operation}`,
    ),
  ).toEqual([
    'topic prefixed team-eu- All',
    'topic prefixed dlq.team-eu- All',
    'topic prefixed /queue/team-eu- All',
    'group prefixed team-eu- All',
  ])
  for (const kind of ['KafkaTopic', 'KafkaUser'] as const) {
    expect((await pass(kind, 'team-eu-ledger', {}))?.message).toContain('team- without team-eu-')
    expect((await pass(kind, 'team-eu-ledger', {}, 'eu'))?.reason).toBe('Ready')
  }
})

it('gives no tenant the dead letters of another, and tells of a shared prefix', async () => {
  const others = ['d', 'e'].map((namespace) => ({ namespace, prefix: 'd' }))
  stage.create(specWith({ tenants: [...tenants, ...others] }))
  expect((await pass('KafkaTopic', 'dlq.team-orders', {}, 'd'))?.reason).toBe('OutsideTenant')
  expect((await pass('KafkaTopic', 'dlq.team-orders', {}))?.reason).toBe('Ready')
  await stage.pass()
  expect(stage.condition('TenantsLimited')).toMatchObject({
    status: 'False',
    reason: 'SharedPrefix',
  })
})

it('does not give the vhost team to the prefix team.', async () => {
  stage.create(specWith({ tenants: [{ namespace: 'team', prefix: 'team.' }] }))
  const acls = [right('topic', '_vhost.team.', 'All', 'prefix')]
  const ready = await pass('KafkaUser', 'team.app', { authentication, acls })
  expect([ready?.reason, granted()]).toEqual(['OutsideTenant', []])
})

it.each([
  [undefined, 1_000, 'Ready'],
  [500, 500, 'Ready'],
  [5_000, 1_000, 'OutsideTenant'],
])('gives a user who asks for a rate of %s the rate %i', async (asked, rate, reason) => {
  stage.create(specWith({ tenants }))
  const spec = asked === undefined ? {} : { quotas: { producerByteRate: asked } }
  expect((await pass('KafkaUser', 'team-app', spec))?.reason).toBe(reason)
  expect(stage.cluster.quotas.get('team-app')).toEqual({ producer_byte_rate: rate })
})

it.each([
  ['KafkaUser', 'alice', { authentication }],
  ['KafkaUser', 'team-root', { authentication }],
  ['KafkaUser', 'team-a', { username: 'alice' }],
  ['KafkaTopic', 'team-a', { topicName: 'orders' }],
  ['KafkaTopic', 'team-a', { config: { 'delivery.target': 'orders' } }],
  ['KafkaTopic', 'team-a', { groups: [{ name: 'billing', config: {} }] }],
  [
    'KafkaTopic',
    'team-a',
    { groups: [{ name: 'team-a', config: { 'errors.deadletterqueue.topic.name': 'dlq.a' } }] },
  ],
] as const)('refuses the %s %s with %j', async (kind, name, spec) => {
  stage.create(specWith({ tenants, topicNamespaces: ['*'] }))
  expect((await pass(kind, name, spec))?.reason).toBe('OutsideTenant')
  const { topics, groups, scram, quotas } = stage.cluster
  expect([...topics, ...groups, ...scram, ...quotas]).toEqual([])
})

it("admits a topic for RocketMQ's transactional messages", async () => {
  stage.create(specWith({ tenants }))
  const config = { 'queue.enable': true, 'delivery.questions.topic': '__rocketmq_checks' }
  expect((await pass('KafkaTopic', 'team-a', { config }))?.status).toBe('True')
})

it('takes from a namespace what it had before its limits, and deletes no topic', async () => {
  stage.create(specWith({ topicNamespaces: ['team'] }))
  await pass('KafkaTopic', 'orders', { deletionPolicy: 'Delete', deletionDelaySeconds: 0 })
  await pass('KafkaUser', 'alice', { authentication, superUser: true })
  await pass('KafkaUser', 'team-app', { authentication, superUser: true })
  const password = { valueFrom: { name: 'missing', key: 'password' } }
  const { store } = stage.server
  store.mergePatch(locationOf('KafkaUser', 'team-app'), { spec: { authentication: { password } } })
  expect(granted()).toContain('kafka-cluster')

  stage.change(specWith({ tenants }))
  for (const name of ['alice', 'team-app']) await pass('KafkaUser', name)
  expect(granted()).toEqual([])
  expect([...stage.cluster.scram.keys()]).toEqual(['team-app'])
  store.delete(locationOf('KafkaTopic', 'orders'))
  stage.nowMs += 60_000
  expect(await pass('KafkaTopic', 'orders')).toBeUndefined()
  expect(stage.cluster.topics.has('orders')).toBe(true)
})

it("lets no refused resource stand in the way of the owner's", async () => {
  stage.create(specWith({ tenants }))
  for (const kind of ['KafkaTopic', 'KafkaUser'] as const) {
    await pass(kind, 'orders', {})
    expect((await pass(kind, 'orders', {}, 'ns'))?.reason).toBe('Ready')
  }
  expect((await pass('KafkaTopic', 'team-orders', {}))?.reason).toBe('Ready')
})

it('warns once of a namespace without limits, and is Ready', async () => {
  stage.create(specWith({ tenants, topicNamespaces: ['team', 'other'] }))
  await stage.settle()
  await stage.pass()
  expect(stage.events('NamespacesUnlimited')).toEqual([expect.stringMatching(/: other$/)])
  for (const [authorization, reason] of [
    [undefined, 'NoAuthorization'],
    [{}, 'TenantsLimited'],
  ]) {
    stage.change(specWith({ tenants, authorization }))
    await stage.pass()
    expect(stage.condition('TenantsLimited')?.reason).toBe(reason)
  }
})
