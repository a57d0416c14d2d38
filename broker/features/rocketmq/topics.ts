// The topic in which the brokers ask for the outcome of transactional messages.

import { rocketMqChecksTopic } from '@samsa/controller/topic-names'
import { queueReplicas } from '@samsa/controller/topology/state'
import type { InternalTopic } from '../../config/internal-topics.ts'

const mebibyte = 1024 * 1024

export const checks: InternalTopic = {
  name: rocketMqChecksTopic,
  contents: "the checks of RocketMQ's transactional messages",
  readRight: 'explicit, or no denial',
  writer: 'any broker',
  isRepairable: false,
  hasFixedPartitions: true,
  routesQuestions: true,
  // A question that is lost is asked again.
  backup: 'never',
  isMirrored: false,
  settings: () => ({
    partitions: 1,
    replicationFactor: queueReplicas,
    configs: {
      'cleanup.policy': 'delete',
      'max.message.bytes': 16 * mebibyte,
      'min.insync.replicas': 1,
      'retention.ms': 3_600_000,
      'segment.bytes': 64 * mebibyte,
    },
  }),
}
