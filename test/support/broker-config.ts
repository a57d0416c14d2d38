// A broker's resolved configuration with the features of a release, for tests of what is derived
// from it.

import { resolveBrokerConfig } from '@samsa/broker/config/broker-config'
import type { Findings } from '@samsa/broker/config/findings'
import { fileLayer } from '@samsa/broker/config/layers'
import * as properties from '@samsa/broker/config/server-properties'
import { catalog } from '@samsa/broker/features/table'

type Source = Omit<properties.ConfigSource, 'catalog'>

/** The required settings, and these. */
export function brokerWith(settings: Record<string, string> = {}) {
  const least = { 'node.id': '1', 'process.roles': 'broker' }
  return resolveBrokerConfig(fileLayer(catalog, new Map(Object.entries({ ...least, ...settings }))))
}

export function loadBrokerConfig(source: Source) {
  return properties.loadBrokerConfig({ catalog, ...source })
}

export function examineBrokerConfig(source: Source, findings: Findings) {
  return properties.examineBrokerConfig({ catalog, ...source }, findings)
}
