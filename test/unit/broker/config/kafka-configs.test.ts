// Compares our tables with Apache Kafka 4.3.1: kafka-4.3.1-configs.json holds the output of its
// ConfigDefs and their results for sample values. Each deliberate difference is listed below with
// its reason.

import { readFileSync } from 'node:fs'
import { brokerSynonyms, dynamicOnlyConfigs } from '@samsa/broker/config/broker-configs'
import {
  type ConfigTable,
  defaultText,
  formatConfig,
  parseConfig,
} from '@samsa/broker/config/definition'
import {
  clientMetricsConfigs,
  groupConfigs,
  groupServerDefault,
} from '@samsa/broker/config/group-configs'
import { topicConfigs, topicServerDefaults } from '@samsa/broker/config/topic-configs'
import { ConfigError } from '@samsa/broker/config/value'
import { catalog } from '@samsa/broker/features/table'
import { describe, expect, it } from 'vitest'
import { isOwnConfigName } from '../../../support/admin/own-configs.ts'

interface Row {
  name: string
  type: string
  default?: string | null
  required?: true
  validator?: string
  importance: string
  internal?: true
  dynamic?: string
}

interface SampleValues {
  /** `broker`, `topic` or `group`, a space, and the name. */
  configs: string[]
  /** Maps an input text to the value that Kafka prints for it. */
  accepts: Record<string, string>
  refuses: string[]
}

interface Oracle {
  broker: Row[]
  dynamicOnly: Row[]
  topic: Row[]
  group: Row[]
  clientMetrics: Row[]
  topicSynonyms: Record<string, { name: string; unit: number }[]>
  groupSynonyms: Record<string, string | null>
  brokerSynonyms: Record<string, string[]>
  values: SampleValues[]
}

const oracle: Oracle = JSON.parse(
  readFileSync(new URL('kafka-4.3.1-configs.json', import.meta.url), 'utf8'),
)

const openedOnce = 'listeners are opened at the start, and change with a restart'

/** Fields in which our row differs from Kafka's; null if ours lacks the field. */
const differences: Readonly<
  Record<string, { row: { [K in keyof Row]?: Row[K] | null }; reason: string }>
> = {
  listeners: { row: { dynamic: null }, reason: openedOnce },
  'listener.security.protocol.map': { row: { dynamic: null }, reason: openedOnce },
  'controller.listener.names': {
    row: { default: '', required: null },
    reason: 'controllers talk over samsa.grpc.listener, so that a node needs no listener for them',
  },
}

function ourRow(table: ConfigTable, name: string): Row | undefined {
  const definition = table.get(name)
  if (definition === undefined) return undefined
  const { type, check, importance, internal, dynamic } = definition
  return {
    name,
    type,
    ...(definition.default === undefined
      ? { required: true }
      : { default: defaultText(definition) }),
    ...(check === undefined || check.description === '' ? {} : { validator: check.description }),
    importance,
    ...(internal ? { internal } : {}),
    ...(dynamic === 'read-only' ? {} : { dynamic }),
  }
}

function expected(row: Row): object {
  const different = { ...row, ...differences[row.name]?.row }
  return Object.fromEntries(
    Object.entries(different).filter(([field, value]) => field === 'default' || value !== null),
  )
}

// Kafka's regular expression accepts empty entries; we refuse them, as they name no replica.
const refusedHereOnly: Readonly<Record<string, readonly string[]>> = {
  'topic leader.replication.throttled.replicas': [','],
  'topic follower.replication.throttled.replicas': [','],
}

describe.each([
  { of: 'brokers', table: catalog.brokerConfigs, rows: [...oracle.broker, ...oracle.dynamicOnly] },
  { of: 'topics', table: topicConfigs, rows: oracle.topic },
  { of: 'groups', table: groupConfigs, rows: oracle.group },
  { of: 'client metrics', table: clientMetricsConfigs, rows: oracle.clientMetrics },
])('the configs of $of', ({ table, rows }) => {
  it.each(rows)('define $name as Kafka does', (row) => {
    expect(ourRow(table, row.name)).toEqual(expected(row))
  })

  it('add only Samsa’s own configs, the authorizer’s and those for schemas to Kafka’s', () => {
    const known = new Set(rows.map(({ name }) => name))
    const others = table.definitions.map(({ name }) => name).filter((name) => !known.has(name))
    // Kafka's authorizer reads these directly; they are in none of Kafka's tables.
    const ofAuthorizer = ['super.users', 'allow.everyone.if.no.acl.found']
    // Kafka 4.3.1 has constants for these names, but defines them in none of its tables.
    const isOnlyNamed = (name: string) => name.endsWith('.assignor.offload.enable')
    const foreign = others.filter(
      (name) =>
        !/^(samsa|confluent\.(key|value))\./.test(name) &&
        !isOwnConfigName(name) &&
        !isOnlyNamed(name),
    )
    expect(foreign.filter((name) => !ofAuthorizer.includes(name))).toEqual([])
  })

  it('have unique names', () => {
    const names = table.definitions.map(({ name }) => name)
    expect(new Set(names).size).toBe(names.length)
  })

  it('each have a short description that ends in a period', () => {
    for (const { name, doc } of table.definitions) {
      expect(doc, name).toMatch(/^\S.{8,118}\.$/)
    }
  })
})

describe('the synonyms', () => {
  it.each(Object.entries(oracle.topicSynonyms))('of topic config %s are Kafka’s', (name, names) => {
    const server = topicServerDefaults[name] ?? ''
    expect(brokerSynonyms(server)).toEqual(names.map((synonym) => synonym.name))
  })

  it('give a broker default to the same topic configs as in Kafka', () => {
    expect(Object.keys(topicServerDefaults).toSorted()).toEqual(
      Object.keys(oracle.topicSynonyms).toSorted(),
    )
  })

  it.each(Object.entries(oracle.groupSynonyms))(
    'of group config %s are Kafka’s',
    (name, server) => {
      expect(groupServerDefault(name) ?? null).toBe(server)
    },
  )

  it('of broker configs are Kafka’s', () => {
    for (const { name } of oracle.broker) {
      expect(brokerSynonyms(name), name).toEqual(oracle.brokerSynonyms[name] ?? [name])
    }
  })

  it('have the same dynamic-only broker configs as Kafka', () => {
    expect(dynamicOnlyConfigs.toSorted()).toEqual(
      oracle.dynamicOnly.map(({ name }) => name).toSorted(),
    )
  })
})

const tables: Readonly<Record<string, ConfigTable>> = {
  broker: catalog.brokerConfigs,
  topic: topicConfigs,
  group: groupConfigs,
}

describe('sample values', () => {
  const samples = oracle.values.flatMap(({ configs, accepts, refuses }) =>
    configs
      .filter((config) => config !== 'broker controller.listener.names')
      .map((config) => ({ config, accepts, refuses })),
  )

  it.each(samples)('of $config parse as in Kafka', ({ config, accepts, refuses }) => {
    const [kind = '', name = ''] = config.split(' ')
    const definition = tables[kind]?.expect(name)
    if (definition === undefined) throw new Error(`no table of ${kind}`)
    for (const [text, printed] of Object.entries(accepts)) {
      if (refusedHereOnly[config]?.includes(text)) continue
      expect(formatConfig(definition, parseConfig(definition, text)), text).toBe(printed)
    }
    for (const text of refuses) {
      expect(() => parseConfig(definition, text), text).toThrow(ConfigError)
    }
  })
})
