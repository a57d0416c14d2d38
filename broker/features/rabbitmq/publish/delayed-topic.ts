// The internal topic in which the messages of delayed exchanges wait.

import { delayedTopic } from '@samsa/controller/topic-names'
import { queueReplicas } from '@samsa/controller/topology/state'
import { queueGroupSuffix } from '@samsa/proto/record/jobs'
import type { InternalTopic } from '../../../config/internal-topics.ts'
import { queueConfigs } from '../../../config/queues.ts'
import { delayMsMax } from './limits.ts'

export const delayedGroup = delayedTopic + queueGroupSuffix

const mebibyte = 1024 * 1024

export const delayedMessages: InternalTopic = {
  name: delayedTopic,
  contents: 'the messages of delayed exchanges',
  readRight: 'explicit, or no denial',
  writer: 'any broker',
  // A tool could reach any queue.
  isRepairable: false,
  backup: 'once all brokers can',
  isMirrored: true,
  settings: ({ values }) => ({
    partitions: 1,
    replicationFactor: Math.max(queueReplicas, values.number('default.replication.factor')),
    configs: {
      'cleanup.policy': 'delete',
      'compression.type': 'producer',
      'delivery.delay.max.ms': delayMsMax,
      'max.message.bytes': 18 * mebibyte,
      ...queueConfigs(delayedGroup),
      // Records that still wait are copied forward when their segment is that old.
      'retention.ms': 3_600_000,
      'segment.bytes': 64 * mebibyte,
      'unclean.leader.election.enable': false,
    },
  }),
}
