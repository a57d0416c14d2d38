// RocketMQ's protocols, remoting and gRPC: every node is a name server
// and a broker for all topics.

import { vipPortsBelow } from '@samsa/proto/address'
import type { Feature } from '../feature.ts'
import { rocketMqConfig } from './config.ts'
import { adminOperations } from './operations.ts'
import type { RocketMqService } from './service.ts'
import { checks } from './topics.ts'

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
