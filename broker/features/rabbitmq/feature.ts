// RabbitMQ's model, with AMQP 0-9-1, STOMP and the management API.

import type { MetadataImage } from '@samsa/controller/image'
import { changedValues } from '@samsa/controller/image/persistent-map'
import type { RecordOf } from '@samsa/controller/records/record'
import { queueReplicaTargets } from '@samsa/controller/topology/state'
import { taggedOperation } from '../../protocols/kafka/admin/operation.ts'
import type { Feature } from '../feature.ts'
import { rabbitConfig } from './config.ts'
import { delayedMessages } from './publish/delayed-topic.ts'
import type { RabbitService } from './service.ts'
import { resourceName } from './topology/names.ts'

const mayBeHashed = /^(_vhost\.[^.]+\.)?_queue\./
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

/**
 * For the authorizer: the name that a topic's queue has in ACLs, if the topic is named by a digest.
 */
function queueResources(image: () => MetadataImage): (topic: string) => string | undefined {
  const resources = new Map<string, string>()
  let indexed: ReadonlyMap<string, RecordOf<'queue'>> = new Map()
  return (topic) => {
    if (!mayBeHashed.test(topic)) return undefined
    const { queuesByGroup } = image()
    if (queuesByGroup !== indexed) {
      const { removed, added } = changedValues(indexed, queuesByGroup)
      indexed = queuesByGroup
      for (const queue of removed.filter(isHashed)) resources.delete(queue.topic)
      for (const { topic: own, vhost, name } of added.filter(isHashed)) {
        resources.set(own, resourceName({ kind: 'queue', vhost, name }))
      }
    }
    return resources.get(topic)
  }
}

function isHashed({ topic, isAdopted }: RecordOf<'queue'>): boolean {
  return !isAdopted && mayBeHashed.test(topic)
}
