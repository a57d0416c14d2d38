// A broker's resolved configuration, for tests of what is derived from it.

import { resolveBrokerConfig } from '@samsa/broker/config/broker-config'
import { fileLayer } from '@samsa/broker/config/layers'

/** The required settings, and these. */
export function brokerWith(settings: Record<string, string> = {}) {
  const least = { 'node.id': '1', 'process.roles': 'broker' }
  return resolveBrokerConfig(fileLayer(new Map(Object.entries({ ...least, ...settings }))))
}
