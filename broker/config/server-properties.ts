// Reads a node's configuration: Kafka's server.properties, and `key=value` overrides from the
// command line. An unknown key stops the start, unless it belongs to a plug-in of Kafka. A key
// without effect here gets a warning, or stops the start if ignoring its value would be unsafe.

import { visible } from '@samsa/proto/text'
import { type BrokerConfig, resolveBrokerConfig } from './broker-config.ts'
import {
  brokerConfigs,
  brokerDefinition,
  dynamicOnlyConfigs,
  listenerBaseName,
} from './broker-configs.ts'
import { checkBrokerConfig } from './cross-checks.ts'
import { type ConfigDefinition, defaultText, formatConfig, parseConfig } from './definition.ts'
import { fileLayer } from './layers.ts'
import { parseProperties } from './properties.ts'
import { ConfigError } from './value.ts'

export interface ConfigSource {
  /** The text of a server.properties. */
  readonly text: string
  /** `key=value`, in order; they take precedence over the text. */
  readonly overrides?: readonly string[]
  /** Default: no limit. */
  readonly memoryLimitBytes?: number | null
}

/** Throws a ConfigError whose message tells the operator what to change. */
export function loadBrokerConfig(source: ConfigSource): {
  config: BrokerConfig
  warnings: string[]
} {
  const warnings: string[] = []
  const settings = readSettings(source, warnings)
  for (const [name, text] of settings) checkSetting(name, text, warnings)
  unifyNodeId(settings)
  const { memoryLimitBytes = null } = source
  const config = resolveBrokerConfig({ ...fileLayer(settings), memoryLimitBytes })
  checkBrokerConfig(config)
  return { config, warnings }
}

function readSettings(source: ConfigSource, warnings: string[]): Map<string, string> {
  const settings = new Map<string, string>()
  for (const { key, value, line } of parseProperties(source.text)) {
    if (settings.has(key)) warnings.push(`${key} is given again on line ${line}, which wins`)
    settings.set(key, value)
  }
  for (const override of source.overrides ?? []) {
    const separator = override.indexOf('=')
    if (separator < 1) throw new ConfigError(`Expected key=value, but found ${override}`)
    settings.set(override.slice(0, separator).trim(), override.slice(separator + 1))
  }
  return settings
}

/** Kafka's plug-ins have keys of their own, which are not in the tables. */
const pluginPrefixes: readonly string[] = ['rsm.config.', 'rlmm.config.', 'metrics.jmx.']

function checkSetting(name: string, text: string, warnings: string[]): void {
  const definition = brokerDefinition(name)
  if (definition === undefined) {
    if (!isPluginKey(name)) throw unknownKey(name)
    warnings.push(`${name} has no effect here: it belongs to a plug-in of Kafka`)
    return
  }
  const value = parseConfig(definition, text)
  if (dynamicOnlyConfigs.includes(name)) {
    warnings.push(`${name} has no effect in a file: it is set on a running broker`)
  } else if (listenerBaseName(name) !== undefined && !isOfListener(definition)) {
    warnings.push(`${name} has no effect here: it counts for all listeners or none`)
  } else if (definition.effect === 'accepted') {
    warnings.push(`${name} has no effect here (${definition.doc})`)
  } else if (definition.effect === 'refused') {
    assertDefault(definition, formatConfig(definition, value))
  }
}

/** Whether a listener may override the config: those of TLS and SASL, and connection limits. */
function isOfListener({ name, effect }: ConfigDefinition): boolean {
  const isSecurity = /^(ssl|sasl)\./.test(name) || name === 'connections.max.reauth.ms'
  const isLimit = name === 'max.connections' || name === 'max.connection.creation.rate'
  return effect === 'effective' && (isSecurity || isLimit)
}

function isPluginKey(name: string): boolean {
  return pluginPrefixes.some((prefix) => name.startsWith(prefix))
}

function assertDefault(definition: ConfigDefinition, text: string | null): void {
  if (text !== defaultText(definition) && text !== '') {
    throw new ConfigError(
      `${definition.name}=${text} cannot be followed here, and to run without it is not safe: ` +
        definition.doc,
    )
  }
}

/** node.id and its older name broker.id are equivalent. */
function unifyNodeId(settings: Map<string, string>): void {
  const id = settings.get('node.id') ?? settings.get('broker.id')
  if (id === undefined) return
  if (!settings.has('node.id')) settings.set('node.id', id)
  if (!settings.has('broker.id')) settings.set('broker.id', id)
}

// Keys of Kafka 3 that were removed in 4, to distinguish them from typing errors.
const removedPrefixes: readonly string[] = ['zookeeper.', 'password.encoder.', 'control.plane.']
const removedKeys: readonly string[] = [
  'inter.broker.protocol.version',
  'log.message.format.version',
  'log.message.downconversion.enable',
  'log.message.timestamp.difference.max.ms',
  'broker.id.generation.enable',
  'reserved.broker.max.id',
  'offsets.commit.required.acks',
  'leader.imbalance.per.broker.percentage',
  'delegation.token.master.key',
  'controlled.shutdown.max.retries',
  'controlled.shutdown.retry.backoff.ms',
]

/** Anything else may be a line of a secret, such as a private key in PEM, and must not be shown. */
const keyForm = /\.|^[a-z-]+$/

function unknownKey(name: string): ConfigError {
  if (!keyForm.test(name)) {
    return new ConfigError(
      'A line does not start with a configuration name. To continue a value on the next line, ' +
        'end the line with a backslash; for a line break within the value, write \\n',
    )
  }
  const removed =
    removedKeys.includes(name) || removedPrefixes.some((prefix) => name.startsWith(prefix))
  const reason = removed ? 'it was removed in Kafka 4' : 'no such config'
  const base = listenerBaseName(name)
  const nearest = nearestName(base ?? name)
  const shown = name.length > nameCharsMax ? `${name.slice(0, nameCharsMax)}...` : name
  return new ConfigError(
    `Unknown configuration ${visible(shown)}: ${reason}; the nearest one is ${nearest}`,
  )
}

/** Longer than any key; the rest is ignored in the search for similar names. */
const nameCharsMax = 200

/** The known key with the smallest edit distance. */
export function nearestName(given: string): string {
  const name = given.slice(0, nameCharsMax)
  let nearest = ''
  let fewest = Number.POSITIVE_INFINITY
  for (const definition of brokerConfigs.definitions) {
    if (definition.internal) continue
    const distance = editDistance(name, definition.name)
    if (distance < fewest) {
      fewest = distance
      nearest = definition.name
    }
  }
  return nearest
}

/** Levenshtein distance: letters to add, remove or change. */
function editDistance(from: string, to: string): number {
  let previous = Array.from({ length: to.length + 1 }, (_, index) => index)
  for (let row = 1; row <= from.length; row++) {
    const current = [row]
    for (let column = 1; column <= to.length; column++) {
      const change = from[row - 1] === to[column - 1] ? 0 : 1
      current.push(
        Math.min(
          (previous[column] ?? 0) + 1,
          (current[column - 1] ?? 0) + 1,
          (previous[column - 1] ?? 0) + change,
        ),
      )
    }
    previous = current
  }
  return previous[to.length] ?? 0
}
