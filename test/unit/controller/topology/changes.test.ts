// Definitions and imported passwords in the metadata: nothing dangles, and nothing is forgotten.

import { catalog } from '@samsa/broker/features/table'
import { restoreParts } from '@samsa/broker/features/tiering/restore-plan'
import { restorePart } from '@samsa/controller/bucket/restore'
import { incrementalAlterConfigs } from '@samsa/controller/configs'
import { encodedSnapshot, imageOfSnapshot } from '@samsa/controller/image/snapshot'
import { createPartitions } from '@samsa/controller/partitions'
import { growInternalTopics } from '@samsa/controller/replication/replica-targets'
import { alterScramCredentials, setPasswordHash } from '@samsa/controller/scram-credentials'
import { deleteTopics } from '@samsa/controller/topics'
import { define, undefine } from '@samsa/controller/topology/changes'
import { queueReplicaTargets } from '@samsa/controller/topology/state'
import { describe, expect, it } from 'vitest'
import { plainImage } from '../../../support/controller/plain-image.ts'
import {
  admin,
  always,
  binding,
  durable,
  exclusive,
  fanout,
  policy,
  TopologyCluster,
} from '../../../support/messaging/topology-cluster.ts'

const actor = { ...admin, vhost: 'v' }
const bytes = Buffer.alloc(32, 1)
const imported = { name: 'ann', hash: { algorithm: 'sha256', salt: bytes, digest: bytes } }

async function filled() {
  const cluster = new TopologyCluster()
  const { topology, catalog } = cluster.at(1)
  cluster.createTopic('_vhost.v.adopted')
  await topology.putVhost(actor)
  await topology.putPolicy(actor, policy('p', '', { expires: 1 }))
  await topology.declareExchange(actor, fanout('x'))
  for (const queue of [durable('own'), durable('adopted'), exclusive('soft')]) {
    await topology.declareQueue(actor, queue)
    await topology.bind(actor, binding('x', queue.name))
  }
  cluster.commit(setPasswordHash(cluster.image, imported))
  return { cluster, topology, catalog }
}

describe('definitions', () => {
  it('of a queue and its bindings go with a topic that a Kafka client deletes', async () => {
    const { cluster, catalog } = await filled()
    const topics = [...cluster.image.topicsByName.keys()].map((name) => ({ name, topicId: null }))
    cluster.commit(deleteTopics(cluster.image, { topics }, 0))
    expect(catalog.queues('v').map(({ name }) => name)).toEqual(['soft'])
    expect(catalog.bindings('v').map(({ destination }) => destination)).toEqual(['soft'])
    expect(cluster.image.queuesByGroup.size).toBe(0)
  })

  it('go with their vhost, which leaves only adopted topics', async () => {
    const { cluster, topology, catalog } = await filled()
    await topology.deleteVhost(actor)
    expect([...cluster.image.topicsByName.keys()]).toEqual(['_vhost.v.adopted'])
    expect([
      ...cluster.image.definitions,
      ...catalog.queues('v'),
      ...catalog.exchanges('v'),
    ]).toEqual([])
    expect(cluster.disconnected).toEqual([1])
  })

  it('of a new queue are not touched by late requests about an earlier one', async () => {
    const { cluster, topology } = await filled()
    const old = [...cluster.image.definitions.values()].filter(
      (one) => (one.type === 'binding' ? one.destination : one.name) === 'own',
    )
    await topology.deleteQueue(actor, 'own', always)
    expect(cluster.image.topicsByName.has('_vhost.v.own')).toBe(false)
    await topology.declareQueue(actor, durable('own'))
    expect(old).toHaveLength(2)
    for (const definition of old) {
      expect(undefine(cluster.image, { definition, ifUnused: false }, 0).records).toEqual([])
      expect(define(cluster.image, { definition, topic: null }, cluster.context).records).toEqual(
        [],
      )
    }
  })

  it("give a queue's own topic replicas on new brokers, but no more partitions", async () => {
    const { cluster } = await filled()
    for (const id of [2, 3]) cluster.setFenced(id, false)
    cluster.commit(
      growInternalTopics(cluster.image, queueReplicaTargets(cluster.image), cluster.context),
    )
    const { image, context } = cluster
    const names = ['_vhost.v.own', '_vhost.v.adopted']
    expect(
      names.map((name) => image.topicsByName.get(name)?.partitions[0]?.replicas.length),
    ).toEqual([3, 1])
    const topics = names.map((name) => ({ name, count: 2, assignments: null }))
    const { response } = createPartitions(image, { topics, validateOnly: false }, context)
    expect(response.map(({ error }) => error)).toEqual(['POLICY_VIOLATION', 'NONE'])
  })

  it.each([
    ['other', 'POLICY_VIOLATION'],
    ['other, _vhost.v.own.queue', 'NONE'],
  ])("answer queue.groups=%s on a queue's topic with %s", async (value, error) => {
    const { image, context } = (await filled()).cluster
    const changes = [{ name: 'queue.groups', operation: 'set', value } as const]
    const resources = [{ type: 'topic', name: '_vhost.v.own', changes } as const]
    const { response } = incrementalAlterConfigs(image, { resources, validateOnly: true }, context)
    expect(response).toMatchObject([{ error }])
  })

  it('are kept by a snapshot, and by a restore from the bucket', async () => {
    const { image } = (await filled()).cluster
    expect(plainImage(imageOfSnapshot(encodedSnapshot(image), image.offset, -1))).toEqual(
      plainImage(image),
    )
    const fresh = new TopologyCluster()
    for (const part of restoreParts(image, 1, [], catalog.internalTopics))
      fresh.commit(restorePart(fresh.image, part, fresh.context, 0))
    expect(new Map(fresh.image.definitions)).toEqual(new Map(image.definitions))
    expect([...fresh.image.topicsById.keys()]).toEqual([...image.topicsById.keys()])
    expect(fresh.image.passwordHashes.has('ann')).toBe(true)
  })
})

describe('an imported password', () => {
  it('and SCRAM keys replace each other, and either is deleted with the user', () => {
    const cluster = new TopologyCluster()
    const keys = {
      name: 'ann',
      mechanism: 1,
      salt: bytes,
      storedKey: bytes,
      serverKey: bytes,
      iterations: 4096,
    }
    const counts = () => [cluster.image.passwordHashes.size, cluster.image.scramCredentials.size]
    cluster.commit(setPasswordHash(cluster.image, imported))
    cluster.commit(alterScramCredentials(cluster.image, { deletions: [], upsertions: [keys] }))
    expect(counts()).toEqual([0, 1])
    cluster.commit(setPasswordHash(cluster.image, imported))
    expect(counts()).toEqual([1, 0])
    cluster.commit(
      alterScramCredentials(cluster.image, {
        deletions: [{ name: 'ann', mechanism: 2 }],
        upsertions: [],
      }),
    )
    expect(counts()).toEqual([0, 0])
  })
})
