// The rows of DescribeConfigs (API 32): all configs of a resource with their value, its source, and
// the values of lower precedence. Secrets are returned as null. The handler selects keys, and
// removes synonyms and documentation that were not requested.

import type { BrokerConfig } from './broker-config.ts'
import { brokerSynonyms, dynamicOnlyConfigs, listenerBaseName } from './broker-configs.ts'
import { type ConfigDefinition, defaultText, formatConfig } from './definition.ts'
import {
  clientMetricsConfigs,
  groupConfigs,
  groupServerDefault,
  groupValue,
} from './group-configs.ts'
import type { Overrides } from './layers.ts'
import { topicConfigs, topicServerDefaults, topicText } from './topic-configs.ts'
import type { ConfigType } from './value.ts'

/** Kafka's codes for the source of a value. */
export const configSources = {
  topic: 1,
  dynamicBroker: 2,
  dynamicDefaultBroker: 3,
  staticBroker: 4,
  default: 5,
  clientMetrics: 7,
  group: 8,
} as const

/** Kafka's codes for the type of a config. */
export const configTypeCodes: Readonly<Record<ConfigType, number>> = {
  boolean: 1,
  string: 2,
  int: 3,
  short: 4,
  long: 5,
  double: 6,
  list: 7,
  class: 8,
  password: 9,
}

export interface ConfigSynonymRow {
  readonly name: string
  readonly value: string | null
  readonly source: number
}

export interface ConfigRow {
  readonly name: string
  readonly value: string | null
  readonly source: number
  readonly isSensitive: boolean
  readonly readOnly: boolean
  readonly configType: number
  readonly documentation: string | null
  /** All settings of the value, highest precedence first. */
  readonly synonyms: readonly ConfigSynonymRow[]
}

/** `ofQueues`: see queues.ts. */
export function describeTopic(
  broker: BrokerConfig,
  overrides: Overrides,
  ofQueues: Overrides = new Map(),
): ConfigRow[] {
  const all = new Map([...ofQueues, ...overrides])
  return shown(topicConfigs.definitions).map((definition) => {
    const { name } = definition
    const server = topicServerDefaults[name]
    const inherited =
      queueRows(name, ofQueues) ??
      (server === undefined ? [] : brokerSynonymRows(broker, server, false))
    const value = topicText(broker, all, name)
    const own = { name, value, source: configSources.topic }
    return row(definition, value, overrides.has(name) ? [own, ...inherited] : inherited)
  })
}

/** Config resource `broker` with this node's id. */
export function describeBroker(broker: BrokerConfig): ConfigRow[] {
  return brokerNames(broker).map((name) => {
    const definition = broker.catalog.definitionOf(name)
    const sensitive = isSensitive(definition)
    const synonyms = brokerSynonymRows(broker, name, sensitive)
    return brokerRow(name, definition, brokerText(broker, name, definition), synonyms)
  })
}

/** Config resource `broker` with an empty name: only configs set for the whole cluster. */
export function describeBrokerDefaults(broker: BrokerConfig): ConfigRow[] {
  const { dynamicDefault } = broker.values.layers
  return [...dynamicDefault].map(([name, text]) => {
    const definition = broker.catalog.definitionOf(name)
    const value = isSensitive(definition) ? null : text
    const synonym = { name, value, source: configSources.dynamicDefaultBroker }
    return brokerRow(name, definition, value, [synonym])
  })
}

export function describeGroup(
  broker: BrokerConfig,
  overrides: Overrides,
  ofQueues: Overrides = new Map(),
): ConfigRow[] {
  const all = new Map([...ofQueues, ...overrides])
  return shown(groupConfigs.definitions).map((definition) => {
    const { name } = definition
    const value = formatConfig(definition, groupValue(broker, all, name))
    const server = groupServerDefault(name)
    const inherited =
      queueRows(name, ofQueues) ??
      (server === undefined
        ? [{ name, value: defaultText(definition), source: configSources.default }]
        : brokerSynonymRows(broker, server, false))
    const own = { name, value, source: configSources.group }
    return row(definition, value, overrides.has(name) ? [own, ...inherited] : inherited)
  })
}

export function describeClientMetrics(overrides: Overrides): ConfigRow[] {
  return clientMetricsConfigs.definitions.map((definition) => {
    const { name } = definition
    const own = overrides.get(name)
    if (own === undefined) return row(definition, defaultText(definition), [])
    return row(definition, own, [{ name, value: own, source: configSources.clientMetrics }])
  })
}

function queueRows(name: string, ofQueues: Overrides): ConfigSynonymRow[] | null {
  const value = ofQueues.get(name)
  return value === undefined ? null : [{ name, value, source: configSources.default }]
}

function shown(definitions: readonly ConfigDefinition[]): readonly ConfigDefinition[] {
  return definitions.filter(({ internal }) => !internal)
}

/** All plain keys, and any others that are set: those of listeners, plug-ins and dynamic ones. */
function brokerNames(broker: BrokerConfig): string[] {
  const { file, dynamicDefault, dynamicBroker } = broker.values.layers
  const plain = shown(broker.catalog.brokerConfigs.definitions)
    .map(({ name }) => name)
    .filter((name) => !dynamicOnlyConfigs.includes(name))
  const extra = [...file.keys(), ...dynamicDefault.keys(), ...dynamicBroker.keys()].filter(
    (name) =>
      broker.catalog.brokerConfigs.get(name) === undefined || dynamicOnlyConfigs.includes(name),
  )
  return [...plain, ...new Set(extra)]
}

/** A config of unknown type is treated as a secret, as in Kafka. */
function isSensitive(definition: ConfigDefinition | undefined): boolean {
  return definition === undefined || definition.type === 'password'
}

function brokerText(
  broker: BrokerConfig,
  name: string,
  definition: ConfigDefinition | undefined,
): string | null {
  if (definition === undefined || isSensitive(definition)) return null
  return formatConfig(definition, broker.values.read(definition, name))
}

/**
 * All settings of a broker config, highest precedence first: within a layer all synonyms, then the
 * next layer. As in Kafka, rows before the first one of the config itself are left out.
 */
function brokerSynonymRows(
  broker: BrokerConfig,
  name: string,
  sensitive: boolean,
): ConfigSynonymRow[] {
  const names = brokerSynonyms(name)
  const { dynamicBroker, dynamicDefault, file } = broker.values.layers
  const rows: ConfigSynonymRow[] = []
  const add = (source: number, text: (key: string) => string | null | undefined) => {
    for (const key of names) {
      const value = text(key)
      if (value === undefined || value === null) continue
      rows.push({ name: key, value: sensitive ? null : value, source })
    }
  }
  add(configSources.dynamicBroker, (key) => dynamicBroker.get(key))
  add(configSources.dynamicDefaultBroker, (key) => dynamicDefault.get(key))
  add(configSources.staticBroker, (key) => file.get(key))
  add(configSources.default, (key) => {
    const definition = dynamicOnlyConfigs.includes(key)
      ? undefined
      : broker.catalog.brokerConfigs.get(key)
    return definition === undefined ? undefined : defaultText(definition)
  })
  const first = rows.findIndex((synonym) => synonym.name === name)
  return first < 0 ? [] : rows.slice(first)
}

function brokerRow(
  name: string,
  definition: ConfigDefinition | undefined,
  value: string | null,
  synonyms: readonly ConfigSynonymRow[],
): ConfigRow {
  const ofListener = listenerBaseName(name) !== undefined
  const fixed = definition === undefined || ofListener || definition.dynamic === 'read-only'
  return {
    name,
    value,
    source: synonyms[0]?.source ?? configSources.default,
    isSensitive: isSensitive(definition),
    readOnly: fixed,
    configType: definition === undefined ? 0 : configTypeCodes[definition.type],
    documentation: definition?.doc ?? null,
    synonyms,
  }
}

function row(
  definition: ConfigDefinition,
  value: string | null,
  synonyms: readonly ConfigSynonymRow[],
): ConfigRow {
  return {
    name: definition.name,
    value,
    source: synonyms[0]?.source ?? configSources.default,
    isSensitive: false,
    readOnly: false,
    configType: configTypeCodes[definition.type],
    documentation: definition.doc,
    synonyms,
  }
}
