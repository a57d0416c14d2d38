// RabbitMQ's model, with AMQP 0-9-1, STOMP and the management API.

import { queueReplicaTargets } from '@samsa/controller/topology/state'
import { taggedOperation } from '../../protocols/kafka/admin/operation.ts'
import type { Feature } from '../feature.ts'
import { rabbitConfig } from './config.ts'
import { delayedMessages } from './publish/delayed-topic.ts'
import { queueResources } from './queue-resources.ts'
import type { RabbitService } from './service.ts'

const ready = (service: RabbitService) => service.ready()

export const rabbitmq: Feature<RabbitService> = {
  config: rabbitConfig,
  topics: [delayedMessages],
  replicaTargets: queueReplicaTargets,
  aclResources: queueResources,
  calls: async () => (await import('./calls.ts')).servedCalls,
  listeners: [
    { protocol: 'amqp', ready, server: (service) => service.amqpServer() },
    { protocol: 'stomp', ready, server: (service) => service.stompServer() },
    { protocol: 'management', server: (service) => service.managementServer() },
  ],
  adminOperations: [
    // Each route of the management API checks its own right, and records its own changes.
    taggedOperation(
      'describeCluster',
      'samsaManagement',
      'samsaManagement',
    )<RabbitService>({
      right: () => null,
      changes: () => [],
      refusal: ({ errorMessage }) => ({ status: 500, body: Buffer.from(errorMessage) }),
      run: (service, request, caller) => service.management(caller, request),
    }),
  ],
  loadService: async () => (await import('./service.ts')).RabbitService,
}
