// An imported policy applies to the types of queues to which it applies in RabbitMQ.

import { supportedPart } from '@samsa/broker/features/rabbitmq/admin/import-policy'
import { expect, it } from 'vitest'
import {
  admin,
  durable,
  policy,
  TopologyCluster,
} from '../../../../../support/messaging/topology-cluster.ts'

it.each([
  [{ 'ha-mode': 'all', 'message-ttl': 5 }, ['classic']],
  [{ 'target-group-size': 3, 'max-length': 5 }, ['quorum']],
  [{ 'max-age': '7D', 'max-length-bytes': 5 }, ['stream']],
  [{ 'federation-upstream-set': 'all' }, ['classic', 'quorum', 'stream']],
])('%j applies to %j', async (table, types) => {
  const { topology, catalog } = new TopologyCluster().at(1)
  for (const type of ['classic', 'quorum', 'stream']) {
    await topology.declareQueue(admin, durable(type, { 'x-queue-type': type }))
  }
  const given = policy('p', '', table)
  await topology.putPolicy(admin, {
    ...given,
    definition: supportedPart(given.definition).definition,
  })
  const reached = catalog.queues('/').filter((queue) => queue.policy !== null)
  expect(reached.map(({ name }) => name)).toEqual(types)
})
