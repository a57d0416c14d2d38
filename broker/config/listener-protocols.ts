// Which listeners speak another protocol than Kafka's. Pure. A listener's name never decides that:
// a configuration of Kafka may have any names.

import type { BrokerValues } from './layers.ts'
import { ConfigError } from './value.ts'

export const protocolMapKey = 'samsa.listener.protocol.map'

/** By listener name. Throws a ConfigError for an invalid entry. */
export function readListenerProtocols(values: BrokerValues): ReadonlyMap<string, string> {
  const listenerProtocols = values.layers.catalog.listenerProtocols
    .map(({ protocol }) => protocol)
    .sort()
  const map = new Map<string, string>()
  for (const entry of values.list(protocolMapKey)) {
    const [, name = '', text] = /^([^:\s]+)\s*:\s*(\S+)$/.exec(entry.toUpperCase()) ?? []
    const protocol = listenerProtocols.find((one) => one.toUpperCase() === text)
    if (protocol === undefined || map.has(name)) {
      throw new ConfigError(
        `${protocolMapKey} has ${entry}: write LISTENER:PROTOCOL once for a listener, with one ` +
          `of ${listenerProtocols.join(', ')}; listeners that are left out speak Kafka's protocol`,
      )
    }
    map.set(name, protocol)
  }
  return map
}
