// IP networks in CIDR notation (RFC 4632). Node checks and compares the addresses.

import { BlockList, isIP } from 'node:net'

export interface Network {
  readonly address: string
  readonly prefixBits: number
}

/** An address alone is a network of one. Null if the text is neither. */
export function parseNetwork(text: string): Network | null {
  const [, address = '', prefix] = /^([\da-f.:]+)(?:\/(\d{1,3}))?$/i.exec(text) ?? []
  const bits = isIP(address) === 4 ? 32 : 128
  const prefixBits = Number(prefix ?? bits)
  return isIP(address) === 0 || prefixBits > bits ? null : { address, prefixBits }
}

export const familyOf = (address: string) => (address.includes(':') ? 'ipv6' : 'ipv4')

/** Returns a test of whether an IP address is in one of the networks. */
export function withinNetworks(networks: readonly Network[]): (host: string) => boolean {
  const list = new BlockList()
  for (const { address, prefixBits } of networks) {
    list.addSubnet(address, prefixBits, familyOf(address))
  }
  return (host) => list.check(host, familyOf(host))
}
