// The names of all configs, from the node's own tables: a cluster cannot be asked for those of a
// topic that does not exist yet.

import { clientMetricsConfigs } from '@samsa/broker/config/tables/client-metrics'
import { groupConfigs } from '@samsa/broker/config/tables/per-group-configs'
import { topicConfigs } from '@samsa/broker/config/tables/per-topic-configs'
import { catalog } from '@samsa/broker/features/table'
import type { ConfigResource } from '@samsa/kafka-client/topics/configs'

const tables = {
  topic: topicConfigs,
  group: groupConfigs,
  broker: catalog.brokerConfigs.definitions,
  'client-metrics': clientMetricsConfigs,
}

export function configNames(type: ConfigResource['type']): string[] {
  return tables[type].map(({ name }) => name)
}
