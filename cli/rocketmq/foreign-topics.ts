// Finds out whether a user would get more here than it had in RocketMQ, where "all topics" and a
// prefix had none of other protocols.

import { rocketMqNameOf } from '@samsa/broker/features/rocketmq/messages/names'
import { rocketMqChecksTopic } from '@samsa/controller/topic-names'
import type { Cluster } from '@samsa/kafka-client/cluster'
import { topicConfig } from '@samsa/kafka-client/topics/configs'
import { describePartitions } from '@samsa/kafka-client/topics/partitions'
import { allowsTopics, covers, type Grantee } from './grantee.ts'

/** Those that are not `named` by the imported files, and that RocketMQ's clients did not create. */
export async function foreignTopics(
  cluster: Cluster,
  named: ReadonlySet<string>,
): Promise<string[]> {
  const partitions = (await describePartitions(cluster, null)).filter((one) => !one.isInternal)
  const others = [...new Set(partitions.map(({ topic }) => topic))].filter(
    (topic) => !named.has(topic) && !rocketMqNameOf(topic).startsWith('%'),
  )
  const asking = await topicConfig(cluster, others, 'delivery.questions.topic')
  return others.filter((topic) => asking.get(topic) !== rocketMqChecksTopic)
}

/** The first of these topics that its ACLs would open. */
export function openedBy({ acls }: Grantee, topics: readonly string[]): string | undefined {
  const allows = acls.filter(allowsTopics)
  return topics.find((resourceName) =>
    allows.some((acl) => covers(acl, { patternType: 'literal', resourceName })),
  )
}
