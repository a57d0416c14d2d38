// RocketMQ's protocols, remoting and gRPC: every node is a name server
// and a broker for all topics.

import { rocketMqChecksTopic } from '@samsa/controller/topic-names'
import { queueReplicas } from '@samsa/controller/topology/state'
import { vipPortsBelow } from '@samsa/proto/address'
import type { InternalTopic } from '../../config/internal-topics.ts'
import type { Feature } from '../feature.ts'
import { rocketMqConfig } from './config.ts'
import { adminOperations } from './operations.ts'
import type { RocketMqService } from './service.ts'

const mebibyte = 1024 * 1024

/** The topic in which the brokers ask for the outcome of transactional messages. */
const checks: InternalTopic = {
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

export const rocketmq: Feature<RocketMqService> = {
  config: rocketMqConfig,
  topics: [checks],
  adminOperations,
  calls: async () => (await import('./calls.ts')).calls,
  listeners: [
    {
      protocol: 'rocketmq',
      openService: "RocketMQ's clients",
      isAdvertised: true,
      sendsNoPassword: true,
      offersHttp2: true,
      hasLastingGroups: true,
      sidePort: (port, config) =>
        config.of(rocketMqConfig).isVipEnabled ? port - vipPortsBelow : null,
      server: (service) => service.server(),
    },
  ],
  loadService: async () => (await import('./service.ts')).RocketMqService,
}
