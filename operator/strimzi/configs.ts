// The configs of a Kafka or a KafkaTopic, without those that nodes would refuse or not act on.

import { type ConfigDefinition, defaultText, parseConfig } from '@samsa/broker/config/definition'
import { topicConfigs } from '@samsa/broker/config/topic-configs'
import { ConfigError } from '@samsa/broker/config/value'
import { catalog } from '@samsa/broker/features/table'
import { forbiddenPrefixes } from '../resources/kafka-cluster.ts'
import { compact, type Fields, type PlainObject } from './fields.ts'

const protective = /^(ssl|sasl|listener)\.|authoriz|principal|policy\.class|quota|remote\..*enable/

export function brokerConfigOf(config: Fields): PlainObject | undefined {
  const isOperators = (key: string) =>
    [...forbiddenPrefixes, 'config.providers'].some((prefix) => key.startsWith(prefix))
  return configOf(config, (key) => (isOperators(key) ? undefined : catalog.definitionOf(key)))
}

export function topicConfigOf(config: Fields): PlainObject | undefined {
  return configOf(config, (key) => topicConfigs.get(key))
}

function configOf(config: Fields, definitionOf: (key: string) => ConfigDefinition | undefined) {
  const entries = config.keys.map((key) => [key, configValue(config, key, definitionOf(key))])
  return compact(Object.fromEntries(entries))
}

function configValue(config: Fields, key: string, definition: ConfigDefinition | undefined) {
  const configured = config.take(key)
  const text = Array.isArray(configured) ? config.texts(key).join() : (config.text(key) ?? '')
  if (definition?.effect !== 'effective') {
    const isDefault = definition !== undefined && text === defaultText(definition)
    const protects = !isDefault && (protective.test(key) || definition?.effect === 'refused')
    const why =
      definition === undefined ? 'has no counterpart' : `has no effect (${definition.doc})`
    return config.report(protects ? 'less safe' : 'left out', key, why)
  }
  if (/\$\{[^}]*:/.test(text)) {
    return config.report('error', key, 'comes from a config provider: write the value itself')
  }
  try {
    parseConfig(definition, text)
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error
    return config.report('error', key, error.message)
  }
  // Our schema has strings and integers, and tools may round the large ones.
  return typeof configured === 'number' && configured === (configured | 0) ? configured : text
}
