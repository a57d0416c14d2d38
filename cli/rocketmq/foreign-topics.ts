// Finds out whether an account would get more here than it had in RocketMQ, where "all topics" had
// none of other protocols.

import { rocketMqNameOf, topicNameOf } from '@samsa/broker/features/rocketmq/messages/names'
import { rocketMqChecksTopic } from '@samsa/controller/topic-names'
import type { Acl } from '@samsa/kafka-client/acls'
import type { Cluster } from '@samsa/kafka-client/cluster'
import { topicConfig } from '@samsa/kafka-client/configs'
import { describePartitions } from '@samsa/kafka-client/partitions'
import { convertAccount } from './acls.ts'
import type { Account } from './plain-acl.ts'

/** Those that no account names, and that RocketMQ's clients did not create. */
export async function foreignTopics(
  cluster: Cluster,
  accounts: readonly Account[],
): Promise<string[]> {
  const listed = accounts.flatMap(({ permissions }) => permissions.map(({ name }) => name))
  const own = new Set(listed.map(topicNameOf))
  const partitions = (await describePartitions(cluster, null)).filter((one) => !one.isInternal)
  const others = [...new Set(partitions.map(({ topic }) => topic))].filter(
    (topic) => !own.has(topic) && !rocketMqNameOf(topic).startsWith('%'),
  )
  const asking = await topicConfig(cluster, others, 'delivery.questions.topic')
  return others.filter((topic) => asking.get(topic) !== rocketMqChecksTopic)
}

export function getsAllTopics(account: Account): boolean {
  const isOfAll = (acl: Acl) => acl.resourceType === 'topic' && acl.resourceName === '*'
  return convertAccount(account).acls.some(isOfAll)
}
