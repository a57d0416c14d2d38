// All that a node's configuration can name: the keys, listener protocols and internal topics of the
// core, and those that features add. features/table.ts makes the catalog of a release.

import { coreConfigs, listenerBaseName } from './broker-configs.ts'
import { type ConfigDefinition, ConfigTable } from './definition.ts'
import { type InternalTopic, InternalTopics, type PresetTopic } from './internal-topics.ts'
import type { MemoryBudgets } from './memory-budgets.ts'
import { coreTopics } from './tables/internal-topics.ts'
import type { TypedValues } from './typed-values.ts'
import type { ConfigValue } from './value.ts'

/** Notes the problem unless the rule holds; the check goes on. */
export type Demand = (holds: boolean, message: string) => void

/** A feature's broker configs. `BrokerConfig.of(section)` returns what `read` has made of them. */
export interface ConfigSection<Typed = unknown> {
  keys(internalTopics: InternalTopics): readonly ConfigDefinition[]
  /** Throws a ConfigError for a value that cannot be parsed. */
  read(values: TypedValues, memory: MemoryBudgets): Typed
  /** The rules between keys. */
  check?(typed: Typed, values: TypedValues, demand: Demand): void
  /** Throws a ConfigError if a topic may not have these configs. */
  checkTopic?(typed: Typed, topicValue: (name: string) => ConfigValue): void
  /** Whether the topic's retention must ask the feature's `neededFrom` before it deletes. */
  keepsTopic?(typed: Typed, topic: string): boolean
}

export interface ListenerProtocol {
  /** As in samsa.listener.protocol.map. */
  readonly protocol: string
  /** What a PLAINTEXT listener serves without a log-in. If absent, clients send a password. */
  readonly openService?: string
  /** Its clients are told the nodes' addresses, so nodes register those of advertised.listeners. */
  readonly isAdvertised?: true
  /** Its clients sign their requests, so a listener with SASL may do without TLS. */
  readonly sendsNoPassword?: true
  /** Most gRPC clients refuse a TLS server that does not agree on HTTP/2. */
  readonly offersHttp2?: true
}

/** The core's protocol beside Kafka's. */
export const grpcProtocol = {
  protocol: 'grpc',
  openService: 'the gRPC API',
  isAdvertised: true,
  offersHttp2: true,
} as const

/** What one feature adds. */
export interface CatalogEntry {
  readonly config?: ConfigSection
  readonly listeners?: readonly ListenerProtocol[]
  readonly topics?: readonly (InternalTopic | PresetTopic)[]
}

export class ConfigCatalog {
  readonly sections: readonly ConfigSection[]
  readonly listenerProtocols: readonly ListenerProtocol[]
  readonly internalTopics: InternalTopics
  readonly brokerConfigs: ConfigTable

  constructor(entries: readonly CatalogEntry[]) {
    this.sections = entries.flatMap(({ config }) => config ?? [])
    this.listenerProtocols = [grpcProtocol, ...entries.flatMap(({ listeners }) => listeners ?? [])]
    const topics = entries.flatMap((entry) => entry.topics ?? [])
    this.internalTopics = new InternalTopics([...coreTopics, ...topics])
    const keys = this.sections.flatMap((section) => section.keys(this.internalTopics))
    this.brokerConfigs = new ConfigTable([...coreConfigs.definitions, ...keys])
  }

  /** The definition of a broker config, or for a listener's key that of its plain key. */
  definitionOf(name: string): ConfigDefinition | undefined {
    return this.brokerConfigs.get(listenerBaseName(name) ?? name)
  }
}
