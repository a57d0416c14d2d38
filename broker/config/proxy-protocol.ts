// Which listeners stand behind a load balancer that speaks the PROXY protocol, and from which
// addresses they believe it. Pure.

import { type Network, parseNetwork } from '@samsa/base/networks'
import { grpcListenerName } from '@samsa/controller/image'
import type { BrokerValues } from './layers.ts'
import { ListenerValues } from './listener-values.ts'
import { httpName, type Listeners } from './listeners.ts'
import { ConfigError } from './value.ts'

export const proxyListenersKey = 'samsa.proxy.protocol.listeners'
export const proxyAddressesKey = 'samsa.proxy.protocol.trusted.addresses'

/** The trusted networks by listener name. Throws a ConfigError for invalid settings. */
export function readProxyListeners(
  values: BrokerValues,
  { broker }: Listeners,
): ReadonlyMap<string, readonly Network[]> {
  const names = proxyListenerNames(values)
  const controllers = values.list('controller.listener.names').map((name) => name.toUpperCase())
  const other = [...controllers, grpcListenerName, httpName].find((name) => names.includes(name))
  if (other !== undefined) {
    throw new ConfigError(`${proxyListenersKey} has ${other}: name only listeners for clients`)
  }
  const trusted = new Map<string, readonly Network[]>()
  for (const { listener } of broker) {
    const ofListener = new ListenerValues(values, listener)
    const key = ofListener.keyOf(proxyAddressesKey)
    const networks = ofListener.list(proxyAddressesKey).map((text) => trustedNetwork(text, key))
    if (!names.includes(listener)) continue
    if (networks.length === 0) {
      throw new ConfigError(
        `${proxyListenersKey} has ${listener}, and nobody could connect to it: name the ` +
          `addresses or networks of its load balancers in ${key}`,
      )
    }
    trusted.set(listener, networks)
  }
  return trusted
}

export function proxyListenerNames(values: BrokerValues): string[] {
  return values.list(proxyListenersKey).map((name) => name.toUpperCase())
}

function trustedNetwork(text: string, key: string): Network {
  const network = parseNetwork(text)
  if (network !== null) return network
  throw new ConfigError(`${key} has ${text}: write an IP address, or a network as 10.0.0.0/24`)
}
