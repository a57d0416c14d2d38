// No declaration leads around the ACLs of a topic.

import {
  operations,
  patternTypes,
  permissionTypes,
  resourceTypes,
} from '@samsa/broker/access/authorization/acl'
import { Authorizer } from '@samsa/broker/access/authorization/authorizer'
import { Rights } from '@samsa/broker/features/rabbitmq/rights'
import { Declarers } from '@samsa/broker/features/rabbitmq/topology/declarers'
import type { Topology } from '@samsa/broker/features/rabbitmq/topology/topology'
import { catalog } from '@samsa/broker/features/table'
import { describe, expect, it } from 'vitest'
import {
  admin,
  always,
  binding,
  durable,
  fanout,
  policy,
  TopologyCluster,
} from '../../../../support/messaging/topology-cluster.ts'

const eve = { ...admin, principal: 'User:eve' }
const toAny = durable('own.q', { 'x-dead-letter-exchange': '' })

function acl(
  name: string,
  operation: keyof typeof operations,
  type: keyof typeof resourceTypes = 'TOPIC',
) {
  return {
    id: `${name} ${operation} ${type}`,
    principal: eve.principal,
    host: '*',
    resourceName: name,
    resourceType: resourceTypes[type],
    patternType: /[./]$/.test(name) ? patternTypes.PREFIXED : patternTypes.LITERAL,
    operation: operations[operation],
    permissionType: permissionTypes.ALLOW as number,
  }
}

/** Eve may do everything with the names that begin with `own.`. */
async function guarded(more: ReturnType<typeof acl>[] = [], allowIfNoneFound = false) {
  const cluster = new TopologyCluster()
  const own = [acl('own.', 'ALL'), acl('own.', 'ALL', 'GROUP'), acl('/exchange/own.', 'ALL')]
  const entries = new Map([...own, ...more].map((entry) => [entry.id, entry]))
  cluster.authorizer = new Authorizer({
    internalTopics: catalog.internalTopics,
    entries: () => entries,
    superUsers: new Set([admin.principal]),
    allowIfNoneFound,
  })
  const { topology } = cluster.at(1)
  for (const name of ['secret', 'other', '__samsa_audit']) cluster.createTopic(name)
  await topology.declareQueue(admin, durable('secret'))
  await topology.declareQueue(admin, durable('own.view', { 'x-topic': 'secret' }))
  await topology.declareExchange(eve, fanout('own.x'))
  await topology.declareQueue(eve, durable('own.jobs', { 'x-dead-letter-exchange': 'own.x' }))
  await topology.bind(eve, binding('own.x', 'own.jobs'))
  return { cluster, topology }
}

describe('rights', () => {
  it.each<[string, (topology: Topology) => unknown]>([
    ['READ TOPIC:other', (t) => t.declareQueue(eve, durable('other'))],
    ['READ TOPIC:secret', (t) => t.declareQueue(eve, durable('own.q', { 'x-topic': 'secret' }))],
    ['READ TOPIC:secret', (t) => t.findQueue(eve, 'own.view', 'read', 'basic.get')],
    ['WRITE TOPIC:secret', (t) => t.exchangeToPublish(eve, '', ['own.jobs', 'secret'])],
    ['WRITE TOPIC:secret', (t) => t.bind(eve, binding('own.x', 'secret'))],
    ['READ TOPIC:/exchange/amq.topic', (t) => t.bind(eve, binding('amq.topic', 'own.jobs'))],
    ['WRITE TOPIC:/exchange/amq.topic', (t) => t.exchangeToPublish(eve, 'amq.topic', [''])],
    ['DELETE TOPIC:secret', (t) => t.deleteQueue(eve, 'secret', always)],
    ['WRITE TOPIC:*', (t) => t.declareQueue(eve, toAny)],
    [
      'WRITE TOPIC:secret',
      (t) =>
        t.declareQueue(
          eve,
          durable('own.q', { 'x-dead-letter-exchange': '', 'x-dead-letter-routing-key': 'secret' }),
        ),
    ],
    [
      'WRITE TOPIC:/exchange/x',
      (t) => t.declareQueue(eve, durable('own.q', { 'x-dead-letter-exchange': 'x' })),
    ],
    ['WRITE TOPIC:*', (t) => t.declareExchange(eve, fanout('own.y', { 'alternate-exchange': '' }))],
    [
      'CREATE TOPIC:_vhost.v.own.q',
      (t) => t.declareQueue({ ...eve, vhost: 'v' }, durable('own.q')),
    ],
    ['ALTER CLUSTER:kafka-cluster', (t) => t.putPolicy(eve, policy('p', '', { expires: 1 }))],
    ['ALTER CLUSTER:kafka-cluster', (t) => t.deleteVhost({ ...eve, vhost: 'v' })],
  ])('refuse request %# for lack of %s, and record that', async (lack, attempt) => {
    const { cluster, topology } = await guarded([acl('other', 'CREATE')])
    await expect(async () => attempt(topology)).rejects.toMatchObject({ code: 403 })
    const [operation, resource] = lack.split(' ')
    expect(cluster.audited.at(-1)).toMatchObject({ event: 'denied', operation, resource })
  })

  it('allow dead letters for any queue only to one who may write to all', async () => {
    const all = acl('*', 'WRITE')
    await (await guarded([all])).topology.declareQueue(eve, toAny)
    const denied = await guarded([
      all,
      { ...acl('secret', 'WRITE'), permissionType: permissionTypes.DENY },
    ])
    await expect(denied.topology.declareQueue(eve, toAny)).rejects.toThrow("topic 'secret'")
    const open = await guarded([acl('kafka-cluster', 'DESCRIBE', 'CLUSTER')], true)
    await expect(open.topology.declareQueue(eve, toAny)).rejects.toThrow('ALTER')
  })

  it("let x-topic only read, and neither an internal topic nor another queue's", async () => {
    const { topology } = await guarded()
    const over = (topic: string) => topology.declareQueue(admin, durable('q', { 'x-topic': topic }))
    expect(() => topology.exchangeToPublish(admin, '', ['own.view'])).toThrow('only reads')
    await expect(topology.bind(admin, binding('own.x', 'own.view'))).rejects.toThrow('only reads')
    await expect(over('__samsa_audit')).rejects.toThrow('not internal')
    await expect(over('own.jobs')).rejects.toThrow('belongs to another queue')
    await expect(over('missing')).rejects.toThrow("NOT_FOUND - no topic 'missing'")
  })

  const allQueues = [acl('/queue/', 'ALL'), acl('/queue/', 'ALL', 'GROUP')]

  it("to all queues take no name of Kafka's, and open none of its topics", async () => {
    const { cluster, topology } = await guarded(allQueues)
    const queue = await topology.declareQueue(eve, durable('later'))
    expect(queue.store).toMatchObject({ groupId: expect.stringMatching(/^_queue\.later--/) })
    expect(cluster.image.topicsByName.has('later')).toBe(false)
    expect(topology.findQueue(eve, 'later', 'read', 'basic.get')).toBe(queue)
    for (const attempt of [
      () => topology.declareQueue(eve, durable('other')),
      () => topology.declareQueue(eve, durable('q', { 'x-topic': 'other' })),
      () => topology.findQueue(eve, 'secret', 'read', 'basic.get'),
      () => topology.exchangeToPublish(eve, '', ['secret']),
      () => topology.deleteQueue(eve, 'secret', always),
      () => topology.declareQueue(eve, toAny),
    ]) {
      await expect(async () => attempt()).rejects.toMatchObject({ code: 403 })
    }
  })

  it('to all queues let no dead letters into a topic that is adopted later', async () => {
    const { cluster, topology } = await guarded(allQueues)
    await topology.deleteQueue(admin, 'secret', always)
    const queue = await topology.declareQueue(eve, toAny)
    const audit = { record() {}, isEnabledFor: () => false }
    const rights = new Rights({ authorizer: () => cluster.authorizer, audit })
    const declarers = new Declarers({ ...cluster.at(1), rights, image: () => cluster.image })
    expect(declarers.whyDeadLettersWait(queue)).toBeNull()
    await topology.declareQueue(admin, durable('other'))
    expect(declarers.whyDeadLettersWait(queue)).toContain("topic 'other'")
  })

  it('to a queue end by a denial of either name, and need an ACL on the second', async () => {
    const deny = (name: string) => ({ ...acl(name, 'READ'), permissionType: permissionTypes.DENY })
    const ofAnother = { ...acl('own.q', 'READ'), principal: 'User:ann' }
    for (const [{ topology }, actor] of [
      [await guarded([...allQueues, deny('own.q')]), eve],
      [await guarded([deny('/queue/own.q')]), eve],
      [await guarded([ofAnother], true), { ...eve, principal: 'User:stranger' }],
    ] as const) {
      expect(() => topology.findQueue(actor, 'own.q', 'read', 'basic.get')).toThrow('REFUSED')
    }
  })

  it('record changes, but no declaration that changes nothing', async () => {
    const { cluster, topology } = await guarded()
    await topology.declareExchange(eve, fanout('own.x'))
    const ofEve = cluster.audited.filter(({ principal }) => principal === eve.principal)
    expect(ofEve.map(({ event, api, resource }) => `${event} ${api} ${resource}`)).toEqual([
      'change exchange.declare TOPIC:/exchange/own.x',
      'change queue.declare TOPIC:own.jobs',
      'change queue.bind TOPIC:/exchange/own.x',
    ])
  })
})
