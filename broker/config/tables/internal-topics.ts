// The internal topics of the core: those of Kafka's coordinators, the audit log and traces.

import type { ReplicaTarget } from '@samsa/controller/replication/replica-targets'
import {
  auditTopic,
  offsetsTopic,
  shareStateTopic,
  traceTopic,
  transactionTopic,
} from '@samsa/controller/topic-names'
import type { InternalTopic, TopicDefaults, TopicSettings } from '../internal-topics.ts'

const ofCoordinator = {
  readRight: 'ordinary',
  writer: 'leader',
  isRepairable: true,
  refusesTiering: true,
  isMirrored: false,
} as const

/** One partition, so that its events have one order. */
function eventLog({ values }: TopicDefaults): TopicSettings {
  return {
    partitions: 1,
    replicationFactor: values.number('offsets.topic.replication.factor'),
    configs: {
      'cleanup.policy': 'delete',
      // Enough for weeks in an ordinary cluster; otherwise retention.ms applies.
      'retention.bytes': 1024 * 1024 * 1024,
      'unclean.leader.election.enable': false,
    },
  }
}

export const coreTopics: readonly InternalTopic[] = [
  {
    ...ofCoordinator,
    name: offsetsTopic,
    contents: 'groups and their offsets',
    backup: 'like others',
    settings: ({ values }) => ({
      partitions: values.number('offsets.topic.num.partitions'),
      replicationFactor: values.number('offsets.topic.replication.factor'),
      configs: {
        'cleanup.policy': 'compact',
        'compression.type': 'producer',
        'segment.bytes': values.number('offsets.topic.segment.bytes'),
      },
    }),
  },
  {
    ...ofCoordinator,
    name: transactionTopic,
    contents: 'the states of transactions',
    // No transaction outlives a restore.
    backup: 'never',
    settings: ({ values }) => ({
      partitions: values.number('transaction.state.log.num.partitions'),
      replicationFactor: values.number('transaction.state.log.replication.factor'),
      configs: {
        'cleanup.policy': 'compact',
        'compression.type': 'uncompressed',
        'min.insync.replicas': values.number('transaction.state.log.min.isr'),
        'segment.bytes': values.number('transaction.state.log.segment.bytes'),
        'unclean.leader.election.enable': false,
      },
    }),
  },
  {
    ...ofCoordinator,
    name: shareStateTopic,
    contents: 'the states of share partitions',
    backup: 'always',
    settings: ({ values }) => ({
      partitions: values.number('share.coordinator.state.topic.num.partitions'),
      replicationFactor: values.number('share.coordinator.state.topic.replication.factor'),
      configs: {
        // The coordinator deletes old records itself, once it no longer needs them. The brokers'
        // log.retention.bytes would delete states that have not changed for a long time.
        'cleanup.policy': 'delete',
        'retention.bytes': -1,
        'retention.ms': -1,
        'compression.type': 'producer',
        'min.insync.replicas': values.number('share.coordinator.state.topic.min.isr'),
        'segment.bytes': values.number('share.coordinator.state.topic.segment.bytes'),
      },
    }),
  },
  {
    name: auditTopic,
    contents: 'the audit log',
    readRight: 'explicit',
    writer: 'leader',
    // A tool could forge events.
    isRepairable: false,
    backup: 'like others',
    isMirrored: false,
    settings: eventLog,
  },
  {
    name: traceTopic,
    contents: 'the traces of records',
    readRight: 'ordinary',
    writer: 'any broker',
    isRepairable: true,
    backup: 'like others',
    isMirrored: false,
    settings: eventLog,
  },
]

/** The replicas that the controller adds to these topics as brokers join. */
export function coreReplicaTargets(values: TopicDefaults['values']): ReplicaTarget[] {
  return coreTopics.map((row) => {
    const { replicationFactor, configs } = row.settings({ values, listenerProtocols: new Map() })
    const minInsyncReplicas = configs['min.insync.replicas']
    const hasOwnMin = typeof minInsyncReplicas === 'number'
    return { topic: row.name, replicationFactor, ...(hasOwnMin && { minInsyncReplicas }) }
  })
}
