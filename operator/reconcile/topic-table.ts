// Turns spec.table of a KafkaTopic into configs, and decides whether the cluster can have it. Pure.

import { configTexts, type SpecConfigs } from '../config-texts.ts'
import type { KafkaCluster } from '../resources/kafka-cluster.ts'
import type { KafkaTopic } from '../resources/kafka-topic.ts'
import { tableConfigNames } from '../resources/topic-table.ts'
import { bad, type Finding } from '../status/conditions.ts'

function tableFields({ spec }: KafkaTopic) {
  const table: SpecConfigs = spec.table ?? {}
  return Object.entries(tableConfigNames)
    .filter(([field]) => field in table)
    .map(([field, name]) => ({ field, name, value: table[field] }))
}

/** Those of spec.config and of spec.table. */
export function desiredConfigs(topic: KafkaTopic): Record<string, string> {
  const ofTable = tableFields(topic).map(({ name, value }) => [name, value] as const)
  return configTexts({ ...topic.spec.config, ...Object.fromEntries(ofTable) })
}

export function tableRefusal(topic: KafkaTopic, cluster: KafkaCluster): Finding | null {
  const config = configTexts(topic.spec.config)
  const twice = tableFields(topic).find(({ name }) => name in config)
  if (twice !== undefined) {
    const text = `spec.config may not have ${twice.name} beside spec.table.${twice.field}`
    return bad('InvalidConfig', `${text}: remove one of them`)
  }
  if (desiredConfigs(topic)[tableConfigNames.enabled] !== 'true' || cluster.spec.bucket) return null
  const fix = `set spec.bucket of KafkaCluster ${cluster.metadata.name}`
  return bad('NoBucket', `the spec is not applied, because a table needs a bucket: ${fix}`)
}
