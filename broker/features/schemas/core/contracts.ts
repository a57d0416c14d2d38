// Metadata and rules: how a new version gets them, and their part in a schema's identity. Pure.

import { refuse } from '../errors.ts'
import { contractCharsMax } from '../limits.ts'
import type { Config, Metadata, Schema } from '../types.ts'

export type Contract = Pick<Schema, 'metadata' | 'ruleSet'>

/** What a request leaves out is inherited. The config's defaults and overrides go around it. */
export function contractFor(provided: Contract, latest: Contract | undefined, config: Config) {
  const { metadata = latest?.metadata, ruleSet = latest?.ruleSet } = provided
  checkContractSize([metadata, ruleSet])
  return {
    metadata: merged(config.defaultMetadata, metadata, config.overrideMetadata),
    ruleSet: merged(config.defaultRuleSet, ruleSet, config.overrideRuleSet),
  }
}

/** The property with a version's number. It gives an earlier schema a new id when that returns. */
const numberName = 'confluent:version'

export function numberIn({ metadata }: Contract): string | undefined {
  return metadata?.properties?.[numberName]
}

export function withNumber<Some extends Contract>(contract: Some, version: number): Some {
  const metadata = merged<Metadata>(contract.metadata, {
    properties: { [numberName]: `${version}` },
  })
  return { ...contract, metadata }
}

export function withoutNumber(metadata: Metadata | undefined): Metadata | undefined {
  const { [numberName]: number, ...properties } = metadata?.properties ?? {}
  return number === undefined ? metadata : { ...metadata, properties }
}

export function checkContractSize(parts: object): void {
  if (JSON.stringify(parts).length <= contractCharsMax) return
  refuse('tooLarge', `Metadata and rules can have at most ${contractCharsMax} characters.`)
}

/** Later layers replace properties, tags and rules of the same name. Empty parts are left out. */
function merged<Layer extends object>(...layers: (Layer | undefined)[]): Layer | undefined {
  const parts = new Map<string, unknown>()
  for (const [name, part] of layers.flatMap((layer) => Object.entries(layer ?? {}))) {
    const before = parts.get(name)
    if (isObject(part) && Object.keys(part).length === 0) continue
    if (Array.isArray(before) && Array.isArray(part)) {
      const replaced = new Set(part.map(nameOf))
      parts.set(name, [...before.filter((one) => !replaced.has(nameOf(one))), ...part])
    } else if (isObject(before) && isObject(part)) parts.set(name, { ...before, ...part })
    else if (part != null) parts.set(name, part)
  }
  return parts.size === 0 ? undefined : (Object.fromEntries(parts) as Layer)
}

function nameOf(item: unknown): unknown {
  return isObject(item) && 'name' in item ? item.name : item
}

function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null
}

/** Equal for equal contracts, whatever order and defaults a client or another registry wrote. */
export function contractText({ metadata, ruleSet }: Contract): string {
  const parts = [merged(metadata), merged(ruleSet)]
  if (parts.every((part) => part === undefined)) return ''
  return JSON.stringify(parts, (_, value: unknown) => {
    if (!isObject(value) || Array.isArray(value)) return value
    const fields = Object.entries(value).filter(([, one]) => one !== null && one !== false)
    return Object.fromEntries(fields.sort(([a], [b]) => (a < b ? -1 : 1)))
  })
}
