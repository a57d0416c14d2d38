// The defaults that follow from being a queue.

import { CurrentConfig } from '@samsa/broker/config/current-config'
import { queueGroupDefaults } from '@samsa/broker/config/queues'
import { shareGroupSettings } from '@samsa/broker/config/share-groups'
import { incrementalAlterConfigs } from '@samsa/controller/configs'
import { createTopics } from '@samsa/controller/topics'
import { tableFromJson } from '@samsa/proto/amqp/field-values'
import { describe, expect, it } from 'vitest'
import { loadBrokerConfig } from '../../../support/broker-config.ts'
import { admin, durable, TopologyCluster } from '../../../support/messaging/topology-cluster.ts'

const text = 'node.id=1\nprocess.roles=broker,controller\nlog.dirs=/data'
const { config: broker } = loadBrokerConfig({ text, overrides: [] })
const never = Number.MAX_SAFE_INTEGER

function withTopic(own: Record<string, string> = {}) {
  const cluster = new TopologyCluster()
  const configs = Object.entries(own).map(([name, value]) => ({ name, value }))
  const topics = [{ name: 't', numPartitions: 1, replicationFactor: 1, assignments: [], configs }]
  cluster.commit(createTopics(cluster.image, { topics, validateOnly: false }, cluster.context))
  const current = new CurrentConfig(broker, () => cluster.image)
  const { topology } = cluster.at(1)
  return {
    cluster,
    declare: (name: string, table = {}, isDurable = true) => {
      const desired = { ...durable(name), isDurable, arguments: tableFromJson(table) }
      return cluster.run(topology.declareQueue(admin, desired))
    },
    remove: () =>
      cluster.run(topology.deleteQueue(admin, 't', { ifUnused: false, ifEmpty: false })),
    now: () => {
      const { backlog, flushMessages, minInsyncReplicas } = current.topic('t')
      return [backlog?.groups ?? [], flushMessages, minInsyncReplicas]
    },
  }
}

describe('a topic', () => {
  it('has the guarantees of an AMQP queue for as long as that exists', async () => {
    const { declare, remove, now } = withTopic()
    expect(now()).toEqual([[], never, 1])
    await declare('t')
    expect(now()).toEqual([['t.queue'], 1, 2])
    await remove()
    expect(now()).toEqual([[], never, 1])
  })

  it.each([
    ['a view', 'v', { 'x-topic': 't' }, true, [[], never, 1]],
    ['a stream', 't', { 'x-queue-type': 'stream' }, true, [[], 1, 2]],
    ['a queue that is not durable', 't', {}, false, [['t.queue'], never, 1]],
  ])('gets from %s only what that needs', async (_, name, table, isDurable, expected) => {
    const { declare, now } = withTopic()
    await declare(name, table, isDurable)
    expect(now()).toEqual(expected)
  })

  it('follows its own configs, but keeps the messages of all its queues', async () => {
    const own = { 'queue.groups': 'g', 'flush.messages': '9', 'min.insync.replicas': '1' }
    const { declare, now } = withTopic(own)
    await declare('t')
    expect(now()).toEqual([['g', 't.queue'], 9, 1])
  })

  it('needs a majority of the replicas that it has now', async () => {
    const { cluster, declare, now } = withTopic()
    await declare('t')
    const topicId = cluster.image.topicsByName.get('t')?.id ?? ''
    const change = (fields: object) => {
      cluster.apply([{ type: 'partitionChange', topicId, partitionId: 0, ...fields }])
      return now()[2]
    }
    expect(change({ replicas: [1, 2, 3] })).toBe(2)
    expect(change({ replicas: [1, 2, 3, 4, 5], addingReplicas: [4, 5] })).toBe(2)
    expect(change({ addingReplicas: [] })).toBe(3)
  })

  it('syncs dead letters', () => {
    expect(withTopic({ 'errors.deadletterqueue.group.enable': 'true' }).now()).toEqual([[], 1, 1])
  })

  it.each([
    ['t', {}, 'POLICY_VIOLATION'],
    ['v', { 'x-topic': 't' }, 'NONE'],
  ])('with the queue %s %j answers compaction with %s', async (name, table, error) => {
    const { cluster, declare } = withTopic()
    await declare(name, table)
    const changes = [{ name: 'cleanup.policy', operation: 'set', value: 'compact' } as const]
    const resources = [{ type: 'topic', name: 't', changes } as const]
    const request = { resources, validateOnly: true }
    const { response } = incrementalAlterConfigs(cluster.image, request, cluster.context)
    expect(response).toMatchObject([{ error }])
  })
})

it.each([
  [{}, Infinity],
  [{ 'share.retry.delays': '1s,2s' }, Infinity],
  [{ 'share.delivery.count.limit': '3' }, 3],
  [{ 'share.delivery.count.limit.enable': 'true' }, 5],
  [{ 'errors.deadletterqueue.topic.name': 'dlq.t' }, 5],
  [{ 'errors.deadletterqueue.topic.name': 'dlq.t', 'share.retry.delays': '1s,2s' }, 3],
])('the group of a queue with %j has the delivery limit %d', (configs, deliveryCountLimit) => {
  const own = new Map(Object.entries(configs))
  const settings = shareGroupSettings(broker, new Map([...queueGroupDefaults(own), ...own]))
  expect(settings).toMatchObject({ deliveryCountLimit, isReadCommitted: true })
})

it.each([
  [{}, 250_000],
  [{ 'share.partition.max.record.locks': '100' }, 100],
])('the group of a queue with %j takes %d locks', (configs, recordLocksMax) => {
  const own = new Map(Object.entries(configs))
  const settings = shareGroupSettings(broker, new Map([...queueGroupDefaults(own), ...own]))
  expect(settings).toMatchObject({ recordLocksMax })
})
