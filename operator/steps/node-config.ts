// The configuration of nodes, and its check by the loader that they start with.

import { loadBrokerConfig } from '@samsa/broker/config/server-properties'
import { ConfigError } from '@samsa/broker/config/value'
import { catalog } from '@samsa/broker/features/table'
import { configTexts } from '../config-texts.ts'
import { hostPlaceholder } from '../desired/addresses.ts'
import { imageOf } from '../desired/image.ts'
import { type ClusterNode, hasRole, isKafka, listenersOf } from '../desired/names.ts'
import { type NodeProperties, serverProperties } from '../desired/server-properties.ts'
import { ownFieldsIn } from '../desired/template.ts'
import { forbiddenPrefixes } from '../resources/kafka-cluster.ts'
import { brokersProblem } from './brokers-per-pod.ts'
import { memoryProblem } from './memory-limit.ts'
import type { Pass } from './step.ts'

export function isDynamicConfig(name: string): boolean {
  return catalog.definitionOf(name)?.dynamic === 'cluster-wide'
}

export function nodeProperties(pass: Pass, node: ClusterNode): NodeProperties {
  const { cluster, nodes, surplus, clusterId } = pass
  const former = surplus.filter(({ isController }) => isController)
  return serverProperties({
    cluster,
    node,
    controllers: [
      ...nodes.filter(({ pool }) => hasRole(pool, 'controller')),
      ...former.map(({ id, pool: name }) => ({ id, pool: { name } })),
    ],
    clusterId,
    exposed: pass.exposed,
    isDynamic: isDynamicConfig,
    bucket: pass.bucket,
  })
}

/** One node of each pool, and of each number of brokers in it. */
export function samplesOf({ nodes }: Pass): ClusterNode[] {
  return [...new Map(nodes.map((node) => [`${node.pool.name} ${node.brokerCount}`, node])).values()]
}

export interface ConfigVerdict {
  /** Why a node would not start; null if all would. */
  readonly problem: string | null
  /** Configs that nodes accept and do not act on. */
  readonly ignored: readonly string[]
}

/** Another release has other tables, and needs other memory. */
function checkedSamples(pass: Pass): ClusterNode[] {
  return imageOf(pass.cluster, pass.image) === pass.image.name ? samplesOf(pass) : []
}

export const memoryProblemOf = (pass: Pass) => memoryProblem(checkedSamples(pass))

export function checkConfig(pass: Pass): ConfigVerdict {
  const { cluster, bucket } = pass
  const forbidden = forbiddenConfig(pass) ?? forbiddenTemplate(pass) ?? brokersProblem(pass)
  if (forbidden !== null) return { problem: forbidden, ignored: [] }
  if (bucket.problem !== null) return { problem: bucket.problem, ignored: [] }
  const ignored = new Set<string>()
  const tooSmall = memoryProblemOf(pass)
  if (tooSmall !== null) return { problem: tooSmall, ignored: [] }
  const isPlainObject =
    pass.nodes.every(({ brokerCount }) => brokerCount === 1) &&
    (cluster.spec.config ?? cluster.spec.bucket) === undefined &&
    listenersOf(cluster).every((one) => isKafka(one) && one.proxyProtocol === undefined)
  for (const node of isPlainObject ? [] : checkedSamples(pass)) {
    const { text, overrides: configured } = nodeProperties(pass, node)
    const overrides = configured.map((setting) => setting.replaceAll(hostPlaceholder, '127.0.0.1'))
    try {
      const { warnings } = loadBrokerConfig({ catalog, text, overrides })
      for (const one of warnings) if (one.includes('has no effect here')) ignored.add(one)
    } catch (error) {
      if (!(error instanceof ConfigError)) throw error
      return { problem: problemOf(pass, error), ignored: [] }
    }
  }
  return { problem: null, ignored: [...ignored] }
}

/** For any release of the nodes. Other characters could begin a line of their file. */
function forbiddenConfig({ cluster }: Pass): string | null {
  const names = Object.keys(configTexts(cluster.spec.config))
  const odd = names.find((name) => !/^[\w.-]+$/.test(name))
  if (odd !== undefined) return `spec.config is not applied: ${JSON.stringify(odd)} is no config`
  const own = names.filter((name) => forbiddenPrefixes.some((prefix) => name.startsWith(prefix)))
  if (own.length === 0) return null
  return `spec.config is not applied: remove ${own.join(', ')}, which other fields of the spec decide`
}

/** The API server cannot check these templates. */
function forbiddenTemplate({ cluster: { spec } }: Pass): string | null {
  const owners = [
    ...spec.nodePools.map(({ name, template }) => ({ name: `pool ${name}`, template })),
    { name: 'the console', template: spec.console?.template },
  ]
  for (const { name, template } of owners) {
    for (const kind of ['pod', 'service'] as const) {
      const fields = ownFieldsIn(template?.[kind]).join(', ')
      if (fields === '') continue
      return `the spec is not applied: remove ${fields} from template.${kind} of ${name}; the operator sets that`
    }
  }
  return null
}

/** A node's advice for a listener without TLS names a config that only the operator may set. */
const tlsAdvice = /set listener\.security\.protocol\.map=\S+:SASL_SSL, or (?=samsa\.)/g

function problemOf({ cluster }: Pass, { message }: ConfigError): string {
  const advised = message.replace(tlsAdvice, 'give it tls: true, or set in spec.config ')
  const isOfListener = advised !== message || message.includes('samsa.proxy.protocol.')
  if (isOfListener) return `the spec is not applied: ${advised}`
  const field = cluster.spec.bucket === undefined ? 'spec.config' : 'spec.config or spec.bucket'
  return `${field} is not applied: ${message}`
}
