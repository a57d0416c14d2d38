// What an earlier broker would misread is stored only once there is none.

import type { Topology } from '@samsa/broker/features/rabbitmq/topology/topology'
import { queueVersion } from '@samsa/controller/features'
import type { RecordOf } from '@samsa/controller/records/record'
import { expect, it } from 'vitest'
import { brokerRecordOf } from '../../../../../support/controller/controllers.ts'
import {
  admin,
  durable,
  fanout,
  policy,
  TopologyCluster,
} from '../../../../../support/messaging/topology-cluster.ts'

it.each<(topology: Topology) => Promise<unknown>>([
  (t) => t.declareQueue(admin, durable('s', { 'x-queue-type': 'stream' })),
  (t) => t.declareExchange(admin, { ...fanout('x'), type: 'x-consistent-hash' }),
  (t) => t.putPolicy(admin, policy('p', '', { 'max-age': '1D', 'max-length-bytes': 1 })),
  (t) => t.putPolicy(admin, policy('amq.operator:p', '', { 'max-length': 1 })),
  (t) => t.putVhost(admin, { 'max-queues': 5 }),
])('definition %# waits for the upgrade of all brokers', async (define) => {
  const cluster = new TopologyCluster()
  const { topology } = cluster.at(1)
  const current = brokerRecordOf({ id: 2, fenced: true }) as RecordOf<'registerBroker'>
  const features = current.features.map((one) =>
    one.name === queueVersion.name ? { ...one, maxSupportedVersion: 1 } : one,
  )
  cluster.apply([{ ...current, features }])
  await topology.declareQueue(admin, durable('q'))
  await topology.putVhost(admin, { description: 'harmless' })
  const { definitions } = cluster.image
  await expect(define(topology)).rejects.toThrow('Upgrade all nodes first')
  expect(cluster.image.definitions).toBe(definitions)
  cluster.apply([current])
  await define(topology)
  expect(cluster.image.features.get(queueVersion.name)).toBe(2)
})
