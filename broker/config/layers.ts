// The layers of a broker's configuration, highest precedence first: dynamic configs of this broker,
// dynamic configs of the cluster, the configuration file, Kafka's defaults. Stores the original
// text and returns typed values.

import type { ConfigCatalog } from './catalog.ts'
import { type ConfigDefinition, parseConfig } from './definition.ts'
import type { TypedValues } from './typed-values.ts'
import { ConfigError, type ConfigValue } from './value.ts'

export type Overrides = ReadonlyMap<string, string>

export interface ConfigLayers {
  /** The keys that exist, with their defaults. */
  readonly catalog: ConfigCatalog
  /** Config resource `broker` with this node's id. */
  readonly dynamicBroker: Overrides
  /** Config resource `broker` with an empty name. */
  readonly dynamicDefault: Overrides
  /** The configuration file and the command line. */
  readonly file: Overrides
  /** Some defaults follow from it: see memory-budgets.ts. Default: no limit. */
  readonly memoryLimitBytes?: number | null
  /** Of a broker that is not the first of its node: see node-brokers.ts. */
  readonly parent?: { readonly nodeId: number; readonly isGrpcDerived: boolean }
  /** Other brokers of the node listen at some of the same ports. */
  readonly sharesPorts?: boolean
}

const none: Overrides = new Map()

export function fileLayer(catalog: ConfigCatalog, file: Overrides): ConfigLayers {
  return { catalog, dynamicBroker: none, dynamicDefault: none, file }
}

/** The text in effect for a key; undefined if it has its default. */
export function layeredText(layers: ConfigLayers, name: string): string | undefined {
  return layers.dynamicBroker.get(name) ?? layers.dynamicDefault.get(name) ?? layers.file.get(name)
}

/** Typed values of the plain broker keys. The caller handles synonyms. */
export class BrokerValues implements TypedValues {
  readonly layers: ConfigLayers

  constructor(layers: ConfigLayers) {
    this.layers = layers
  }

  get(name: string): ConfigValue {
    return this.read(this.layers.catalog.brokerConfigs.expect(name))
  }

  /** Reads any key with a definition, including those of listeners. */
  read(definition: ConfigDefinition, name = definition.name): ConfigValue {
    const text = layeredText(this.layers, name)
    if (text !== undefined) return parseConfig(definition, text)
    if (definition.default !== undefined) return definition.default
    throw new ConfigError(
      `Missing required configuration "${definition.name}" which has no default value.`,
    )
  }

  isSet(name: string): boolean {
    return layeredText(this.layers, name) !== undefined
  }

  isSetForNode(name: string): boolean {
    return Boolean(this.layers.file.get(name)) || this.layers.dynamicBroker.has(name)
  }

  flag(name: string): boolean {
    return this.get(name) === true
  }

  string(name: string): string | null {
    const value = this.get(name)
    return value === null ? null : String(value)
  }

  list(name: string): readonly string[] {
    const value = this.get(name)
    return value !== null && typeof value === 'object' ? value : []
  }

  number(name: string): number {
    return toNumber(this.get(name)) ?? 0
  }

  numberOrNull(name: string): number | null {
    return toNumber(this.get(name))
  }
}

/**
 * A long as a plain number. Above 2^53 it becomes the largest exact integer, which is as good as
 * "no limit": 285,616 years.
 */
export function toNumber(value: ConfigValue): number | null {
  if (value === null) return null
  if (typeof value !== 'bigint') return Number(value)
  return value > 0n ? Number.MAX_SAFE_INTEGER : Number.MIN_SAFE_INTEGER
}

/**
 * The valid dynamic configs. Unknown, read-only and invalid ones are dropped, because a wrong
 * record in the metadata log must not keep a node from starting.
 */
export function usableDynamic(
  catalog: ConfigCatalog,
  overrides: Overrides,
): { usable: Overrides; dropped: string[] } {
  const usable = new Map<string, string>()
  const dropped: string[] = []
  for (const [name, text] of overrides) {
    const reason = unusable(catalog.definitionOf(name), text)
    if (reason === undefined) usable.set(name, text)
    else dropped.push(`${name} is ignored: ${reason}`)
  }
  return { usable, dropped }
}

function unusable(definition: ConfigDefinition | undefined, text: string): string | undefined {
  if (definition === undefined) return 'no such config'
  if (definition.dynamic === 'read-only') return 'it cannot change on a running broker'
  try {
    parseConfig(definition, text)
  } catch (error) {
    if (error instanceof ConfigError) return error.message
    throw error
  }
  return undefined
}
