// Creates topics on demand: those that clients request, if auto.create.topics.enable allows it, and
// the internal topics when a coordinator is first needed (KIP-487, KIP-590).

import type { MetadataImage } from '@samsa/controller/image'
import type { ConfigEntry, CreateTopicResult, NewTopic } from '@samsa/controller/requests'
import { offsetsTopic, shareStateTopic, transactionTopic } from '@samsa/controller/topic-names'
import type { BrokerConfig } from '../../config/broker-config.ts'
import { firstCopies } from '../../config/internal-topics.ts'
import { isOfMqtt, newMqttTopic } from '../../config/mqtt.ts'
import { askController, type ControllerResult } from './ask-controller.ts'
import type { BrokerServices } from './services.ts'

/**
 * Longest time that a request waits for this: without a controller, clients must still get a
 * response about the existing topics.
 */
const createdWithinMs = 5_000

/**
 * Creates the missing topics. If another request was faster, the result is TOPIC_ALREADY_EXISTS.
 */
export function autoCreateTopics(
  services: Pick<BrokerServices, 'config' | 'metadata' | 'controller' | 'timers'>,
  names: readonly string[],
): Promise<ControllerResult<CreateTopicResult[]>> {
  const config = services.config()
  const topics = names.map((name) => newTopic(name, config, services.metadata()))
  return askController(services, createdWithinMs, () =>
    services.controller.createTopics({ topics, validateOnly: false }),
  )
}

/** The settings of a new topic; internal topics have their own. */
function newTopic(name: string, config: BrokerConfig, image: MetadataImage): NewTopic {
  if (isOfMqtt(name, config)) return newMqttTopic(name, config, image)
  switch (name) {
    case offsetsTopic:
      return {
        name,
        numPartitions: config.offsetsTopicNumPartitions,
        replicationFactor: firstCopies(config.offsetsTopicReplicationFactor, image),
        assignments: [],
        configs: entries({
          'cleanup.policy': 'compact',
          'compression.type': 'producer',
          'segment.bytes': String(config.offsetsTopicSegmentBytes),
        }),
      }
    case transactionTopic:
      return {
        name,
        numPartitions: config.transactionStateLogNumPartitions,
        replicationFactor: firstCopies(config.transactionStateLogReplicationFactor, image),
        assignments: [],
        configs: entries({
          'cleanup.policy': 'compact',
          'compression.type': 'uncompressed',
          'min.insync.replicas': String(config.transactionStateLogMinIsr),
          'segment.bytes': String(config.transactionStateLogSegmentBytes),
          'unclean.leader.election.enable': 'false',
        }),
      }
    case shareStateTopic:
      return {
        name,
        numPartitions: config.shareCoordinator.stateTopicNumPartitions,
        replicationFactor: firstCopies(config.shareCoordinator.stateTopicReplicationFactor, image),
        assignments: [],
        configs: entries({
          // The coordinator deletes old records itself, once it no longer needs them. The brokers'
          // log.retention.bytes would delete states that have not changed for a long time.
          'cleanup.policy': 'delete',
          'retention.bytes': '-1',
          'retention.ms': '-1',
          'compression.type': 'producer',
          'min.insync.replicas': String(config.shareCoordinator.stateTopicMinIsr),
          'segment.bytes': String(config.shareCoordinator.stateTopicSegmentBytes),
        }),
      }
    default:
      return {
        name,
        numPartitions: config.numPartitions,
        replicationFactor: config.defaultReplicationFactor,
        assignments: [],
        configs: [],
      }
  }
}

function entries(configs: Record<string, string>): ConfigEntry[] {
  return Object.entries(configs).map(([name, value]) => ({ name, value }))
}
