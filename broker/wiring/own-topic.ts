// Creates a topic that the brokers write to themselves, on first use.

import type { MetadataImage } from '@samsa/controller/image'
import type { BrokerConfig } from '../config/broker-config.ts'
import { firstCopies } from '../config/internal-topics.ts'
import type { ControllerClient } from '../peer/controller-client.ts'
import { BrokerError } from '../runtime/errors.ts'

export interface OwnTopicOptions {
  readonly name: string
  readonly retentionBytes: number
  readonly file: Pick<BrokerConfig, 'offsetsTopicReplicationFactor'>
  readonly image: MetadataImage
  readonly client: Pick<ControllerClient, 'createTopics'>
}

/** The topic has one partition, so that its records are totally ordered. */
export async function createOwnTopic(options: OwnTopicOptions): Promise<void> {
  const { name, retentionBytes, file, image, client } = options
  const configs = {
    'cleanup.policy': 'delete',
    'retention.bytes': String(retentionBytes),
    'unclean.leader.election.enable': 'false',
  }
  const topic = {
    name,
    numPartitions: 1,
    replicationFactor: firstCopies(file.offsetsTopicReplicationFactor, image),
    assignments: [],
    configs: Object.entries(configs).map(([config, value]) => ({ name: config, value })),
  }
  const [made] = await client.createTopics({ topics: [topic], validateOnly: false })
  if (made === undefined || made.error === 'NONE' || made.error === 'TOPIC_ALREADY_EXISTS') return
  throw new BrokerError(made.error, made.message ?? made.error)
}
