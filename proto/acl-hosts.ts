// The host of an ACL: * for all clients, an IP address, or a subnet (KIP-1276). Whatever enforces,
// checks or explains an ACL reads its host here.

import { isIP, isIPv6, SocketAddress } from 'node:net'
import { familyOf, type Network, parseNetwork, withinNetworks } from '@samsa/base/networks'

const everyHost = '*'
/** Before the IPv4 address in an IPv4-mapped IPv6 address. */
const mappedBits = 96

export const isSubnet = (host: string) => host.includes('/')

/** Why no client can have this host; null if one can. */
export function aclHostProblem(host: string): string | null {
  if (host === everyHost || isIP(host) !== 0 || networkOf(host) !== null) return null
  return (
    `the host '${host}' is not an IP address or a subnet: write an address such as 10.0.0.1, ` +
    'a subnet such as 10.0.0.0/24, or * for all'
  )
}

const always = () => true

/** Returns a test of whether the ACL's host includes a client's address, as Node reports it. */
export function hostMatcher(host: string): (address: string) => boolean {
  if (host === everyHost) return always
  const network = networkOf(host)
  // An address with a zone, such as fe80::1%eth0, is that of one link only.
  if (network === null) return (address) => address === host
  const family = familyOf(network.address)
  if (!isSubnet(host)) {
    const onLink = `${network.address}%`
    return (address) => address === network.address || address.startsWith(onLink)
  }
  // A native object, so only for the ACLs that are consulted.
  let isWithin: ((address: string) => boolean) | undefined
  return (address) => {
    // As in Kafka, ::/0 has no IPv4 clients. For Node it has all of them.
    if (familyOf(address) !== family) return false
    isWithin ??= withinNetworks([network])
    return isWithin(address)
  }
}

/** Whether `outer` includes every client of `inner`. Hosts that overlap are always nested. */
export function includesHost(outer: string, inner: string): boolean {
  if (outer === everyHost || outer === inner) return true
  const [wide, narrow] = [networkOf(outer), networkOf(inner)]
  if (wide === null || narrow === null) return false
  return wide.prefixBits <= narrow.prefixBits && hostMatcher(outer)(narrow.address)
}

/** In the notation of clients' addresses. */
function networkOf(host: string): Network | null {
  // Java reads leading zeros as decimal, so an ACL from Kafka may have them.
  const network = parseNetwork(host.includes(':') ? host : host.replaceAll(/\b0+(?=\d)/g, ''))
  if (network === null || !isIPv6(network.address)) return network
  const { prefixBits } = network
  const { address } = new SocketAddress({ address: network.address, family: 'ipv6' })
  const mapped = /^::ffff:(\d+\..*)$/.exec(address)?.[1]
  return mapped !== undefined && prefixBits >= mappedBits
    ? { address: mapped, prefixBits: prefixBits - mappedBits }
    : { address, prefixBits }
}
