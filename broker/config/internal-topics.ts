// The replication factor of each internal topic: the configured one, and the one that it is created
// with, which is lower if there are too few brokers.

import type { MetadataImage } from '@samsa/controller/image'
import type { InternalTopicCopies } from '@samsa/controller/replication/internal-copies'
import {
  auditTopic,
  offsetsTopic,
  shareStateTopic,
  traceTopic,
  transactionTopic,
} from '@samsa/controller/topic-names'
import type { BrokerConfig } from './broker-config.ts'

type CopiesConfig = Pick<
  BrokerConfig,
  | 'offsetsTopicReplicationFactor'
  | 'transactionStateLogReplicationFactor'
  | 'transactionStateLogMinIsr'
> & {
  readonly shareCoordinator: Pick<
    BrokerConfig['shareCoordinator'],
    'stateTopicReplicationFactor' | 'stateTopicMinIsr'
  >
}

export function internalTopicCopies(config: CopiesConfig): InternalTopicCopies[] {
  const { offsetsTopicReplicationFactor, transactionStateLogReplicationFactor } = config
  const { shareCoordinator } = config
  return [
    { topic: offsetsTopic, replicationFactor: offsetsTopicReplicationFactor },
    {
      topic: transactionTopic,
      replicationFactor: transactionStateLogReplicationFactor,
      minInsyncReplicas: config.transactionStateLogMinIsr,
    },
    {
      topic: shareStateTopic,
      replicationFactor: shareCoordinator.stateTopicReplicationFactor,
      minInsyncReplicas: shareCoordinator.stateTopicMinIsr,
    },
    { topic: auditTopic, replicationFactor: offsetsTopicReplicationFactor },
    { topic: traceTopic, replicationFactor: offsetsTopicReplicationFactor },
  ]
}

/**
 * At most as many replicas as there are brokers now, so that clients that need a coordinator do not
 * wait for further brokers. The controller adds the other replicas when more brokers join.
 */
export function firstCopies(replicationFactor: number, { brokers }: MetadataImage): number {
  return Math.max(1, Math.min(replicationFactor, brokers.size))
}
