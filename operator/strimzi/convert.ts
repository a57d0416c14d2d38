// Turns Strimzi's resources into ours, for `samsa kube convert`. Pure; the running operator does
// not use this folder.

import { clusterProblems, topicProblems, userProblems } from './checks.ts'
import { convertTopic, convertUser } from './entities.ts'
import type { Finding, PlainObject } from './fields.ts'
import { convertKafka } from './kafka.ts'
import { type Choices, Sources } from './sources.ts'

export interface Conversion {
  readonly resources: readonly PlainObject[]
  readonly secrets: readonly PlainObject[]
  readonly findings: readonly Finding[]
}

const kinds = [
  { kind: 'Kafka', convert: convertKafka, problemsOf: clusterProblems },
  { kind: 'KafkaTopic', convert: convertTopic, problemsOf: topicProblems },
  { kind: 'KafkaUser', convert: convertUser, problemsOf: userProblems },
]

export function convertStrimzi(objects: readonly PlainObject[], choices: Choices): Conversion {
  const sources = new Sources(objects, choices)
  const resources: PlainObject[] = []
  const secrets: PlainObject[] = []
  for (const { kind, convert, problemsOf } of kinds) {
    for (const source of sources.ofKind(kind)) {
      const [resource, ...own] = convert(source, sources)
      if (resource === undefined) continue
      resources.push(resource)
      secrets.push(...own)
      for (const problem of problemsOf(resource)) {
        source.root.report('error', '', `in the result, ${problem}`)
      }
    }
  }
  for (const pool of sources.ofKind('KafkaNodePool')) {
    if (sources.kafkaOf(pool) !== undefined) continue
    pool.root.ignore()
    pool.root.report('error', '', `becomes part of Kafka ${pool.cluster}: add that to the input`)
  }
  return { resources, secrets, findings: sources.findings() }
}
