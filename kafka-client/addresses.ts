// Parses --bootstrap-server: one or more host:port, with Kafka's default port if omitted.

import { isIPv6 } from 'node:net'
import type { Address } from '@samsa/proto/address'
import { InputError } from './client-error.ts'

const defaultPort = 9092

export function parseAddresses(text: string): Address[] {
  const addresses = text
    .split(',')
    .map((part) => part.trim())
    .filter((part) => part !== '')
    .map(parseAddress)
  if (addresses.length === 0) throw new InputError('no address is given: write host:port')
  return addresses
}

function parseAddress(text: string): Address {
  // [::1]:9092, host:9092 or host; an IPv6 address without brackets has no port.
  const match = /^(?:\[([^\]]+)\]|([^:]+))(?::(\d+))?$/.exec(text)
  const host = match?.[1] ?? match?.[2] ?? (isIPv6(text) ? text : undefined)
  const port = Number(match?.[3] ?? defaultPort)
  if (host === undefined || port < 1 || port > 65_535) {
    throw new InputError(`'${text}' is not an address: write host:port`)
  }
  return { host, port }
}
