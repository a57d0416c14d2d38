// Why the API server or the operator would refuse a converted resource. Of the rules in CEL, those
// are repeated here that a resource can break although it works in Strimzi.

import { loadBrokerConfig } from '@samsa/broker/config/server-properties'
import { ConfigError } from '@samsa/broker/config/value'
import { catalog } from '@samsa/broker/features/table'
import { bootstrapServiceName, type ClusterNode, hasRole, podName } from '../desired/names.ts'
import { planNodes } from '../desired/node-ids.ts'
import { serverProperties } from '../desired/server-properties.ts'
import { type KafkaCluster, kafkaCluster } from '../resources/kafka-cluster.ts'
import { type KafkaTopic, kafkaTopic } from '../resources/kafka-topic.ts'
import { kafkaUser } from '../resources/kafka-user.ts'
import { schemaProblems } from '../resources/schema-problems.ts'
import { memoryProblem } from '../steps/memory-limit.ts'
import type { PlainObject } from './fields.ts'

export function clusterProblems(resource: PlainObject): string[] {
  const problems = schemaProblems(kafkaCluster.spec, resource['spec'] ?? {}, 'spec')
  if (problems.length > 0) return problems
  // It lacks only defaults and what the API server adds to its metadata.
  const cluster = resource as unknown as KafkaCluster
  const { desired: nodes } = planNodes(cluster.spec.nodePools, [], [])
  const broken = rulesOf(cluster, nodes).flatMap(([holds, text]) => (holds ? [] : [text]))
  if (broken.length > 0) return broken
  const problem = memoryProblem(nodes) ?? configProblem(cluster, nodes)
  return problem === null ? [] : [problem]
}

function rulesOf(cluster: KafkaCluster, nodes: readonly ClusterNode[]): [boolean, string][] {
  const { listeners, config = {}, certificates } = cluster.spec
  const count = (role: 'broker' | 'controller') =>
    nodes.filter(({ pool }) => hasRole(pool, role)).length
  const { 'default.replication.factor': factor, 'min.insync.replicas': inSync } = config
  const names = [
    ...nodes.map((node) => podName(cluster.metadata.name, node)),
    ...listeners.map((listener) => bootstrapServiceName(cluster, listener)),
  ]
  const authorities = [certificates?.cluster, certificates?.clients]
  return [
    [[1, 3, 5, 7].includes(count('controller')), 'there must be 1, 3, 5 or 7 controllers'],
    [count('broker') >= Number(factor ?? 1), 'there are too few brokers for the default replicas'],
    [!(Number(inSync) > Number(factor)), 'min.insync.replicas is above default.replication.factor'],
    [
      names.every((name) => /^[a-z][-a-z0-9]{0,62}$/.test(name)),
      'names of pods and Services need a letter first, no dots, and 63 characters at most',
    ],
    [
      listeners.every(({ name }) => name !== 'controller' && name !== 'grpc'),
      'a listener cannot be named controller or grpc',
    ],
    [
      listeners.every(({ tls, authentication }) => tls || authentication?.type !== 'oauth'),
      'a listener with oauth needs tls: true',
    ],
    [
      listeners.every(({ tls, type }) => tls || (type !== 'tlsroute' && type !== 'ingress')),
      'a listener of type ingress or tlsroute needs tls: true',
    ],
    [
      authorities.every((one) => (one?.renewalDays ?? 30) < (one?.validityDays ?? 365)),
      'renewalDays must be below validityDays',
    ],
  ]
}

function configProblem(cluster: KafkaCluster, nodes: readonly ClusterNode[]): string | null {
  const controllers = nodes.filter(({ pool }) => hasRole(pool, 'controller'))
  const facts = { cluster, controllers, clusterId: null, exposed: new Map() }
  try {
    for (const node of new Map(nodes.map((one) => [one.pool, one])).values()) {
      loadBrokerConfig({ catalog, ...serverProperties({ ...facts, node, isDynamic: () => false }) })
    }
    return null
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error
    return error.message
  }
}

export function topicProblems(resource: PlainObject): string[] {
  const problems = schemaProblems(kafkaTopic.spec, resource['spec'], 'spec')
  if (problems.length > 0) return problems
  const { config, replicas } = resource['spec'] as KafkaTopic['spec']
  const isAbove = Number(config?.['min.insync.replicas']) > Number(replicas)
  return isAbove ? ['min.insync.replicas is above replicas'] : []
}

export function userProblems(resource: PlainObject): string[] {
  return schemaProblems(kafkaUser.spec, resource['spec'], 'spec')
}
